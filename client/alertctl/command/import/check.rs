//! Sends the alerts of a file to the store's preview instead of its import.

use std::{iter, pin::pin, sync::Arc, time::Duration};

use alert_client::{AlertClient, Error, pb};
use futures::{
    StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use tokio::{sync::mpsc, time::sleep};

use crate::{
    limits::CHECK_BATCHES_IN_FLIGHT,
    preview::{REQUEST_WRITES, Total, batch, validate},
};

/// A preview has a high fixed cost, so a short batch waits this long for more lines.
const GATHER: Duration = Duration::from_millis(15);

/// A valid alert counts as unchanged. A conflict with the stored alerts is only a warning.
pub fn outcomes(
    client: &AlertClient,
    alerts: mpsc::Receiver<pb::ImportLine>,
    total: Arc<Total>,
) -> BoxStream<'static, Result<pb::ImportOutcome, Error>> {
    // Each rejected line takes a call, so many of them must wait for the caller's rate limit.
    let client = client.with_deadline(client.defaults().deadline.unwrap_or(alert_client::limits::LARGE_DEADLINE));
    let (sender, mut receiver) = mpsc::unbounded_channel();
    // In a task of its own, so that a slow reader of the output cannot make a call miss its deadline.
    tokio::spawn(async move {
        let batches = stream::unfold(alerts, async |mut alerts| {
            let first = alerts.recv().await?;
            if alerts.len() < REQUEST_WRITES && !alerts.is_closed() {
                sleep(GATHER).await;
            }
            Some((batch(iter::once(first).chain(iter::from_fn(|| alerts.try_recv().ok()))), alerts))
        });
        let mut checked = pin!(batches.map(|lines| check(&client, lines, &total)).buffered(CHECK_BATCHES_IN_FLIGHT));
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
