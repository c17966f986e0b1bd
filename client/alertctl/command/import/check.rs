//! Sends the alerts of a file to the store's preview instead of its import.

use std::{
    iter,
    sync::Arc,
    task::{Poll, ready},
};

use alert_client::{AlertClient, Error, pb};
use futures::{
    StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use tokio::sync::mpsc;

use crate::{
    limits::CHECK_BATCHES_IN_FLIGHT,
    preview::{Total, batch, validate},
};

/// A valid alert counts as unchanged. A conflict with the stored alerts is only a warning.
pub fn outcomes(
    client: &AlertClient,
    mut alerts: mpsc::Receiver<pb::ImportLine>,
    total: Arc<Total>,
) -> BoxStream<'static, Result<pb::ImportOutcome, Error>> {
    let (client, (sender, mut receiver)) = (client.clone(), mpsc::unbounded_channel());
    // In a task of its own, so that a slow reader of the output cannot make a call miss its deadline.
    tokio::spawn(async move {
        let batches = stream::poll_fn(|context| {
            let first = ready!(alerts.poll_recv(context));
            Poll::Ready(first.map(|first| batch(iter::once(first).chain(iter::from_fn(|| alerts.try_recv().ok())))))
        });
        let mut checked = batches.map(|lines| check(&client, lines, &total)).buffered(CHECK_BATCHES_IN_FLIGHT);
        while checked.next().await.is_some_and(|outcomes| sender.send(outcomes).is_ok()) {}
    });
    stream::poll_fn(move |context| receiver.poll_recv(context))
        .map_ok(|all| stream::iter(all).map(Ok))
        .try_flatten()
        .boxed()
}

async fn check(
    client: &AlertClient,
    mut lines: Vec<pb::ImportLine>,
    total: &Total,
) -> Result<Vec<pb::ImportOutcome>, Error> {
    let mut outcomes = total.import(client, lines.clone()).await?;
    let is_rejected = |all: &[pb::ImportOutcome], line| {
        all.iter().any(|it| it.line == line && it.status() == pb::ImportStatus::Rejected)
    };
    lines.retain(|it| is_rejected(&outcomes, it.line));
    let validated = validate(client, lines).await?;
    for outcome in outcomes.iter_mut().filter(|it| !is_rejected(&validated, it.line)) {
        outcome.set_status(pb::ImportStatus::Unchanged);
        for fault in outcome.faults.iter_mut().filter(|it| !it.warning) {
            (fault.warning, fault.message) = (true, format!("an import would REJECT this record: {}", fault.message));
        }
    }
    Ok(outcomes)
}
