//! Sends the alerts of a file to the store's preview instead of its import.

use std::sync::Arc;

use alert_base::{fault, limits::RECORD_BYTES_MAX};
use alert_client::{AlertClient, Error, pb, prost::Message};
use futures::{
    StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use tokio::sync::mpsc;

use crate::{
    limits::CHECK_CALLS_IN_FLIGHT,
    preview::{Total, is_full},
};

/// An alert that would be accepted counts as unchanged.
pub fn outcomes(
    client: &AlertClient,
    mut alerts: mpsc::Receiver<pb::ImportLine>,
    total: Arc<Total>,
) -> BoxStream<'static, Result<pb::ImportOutcome, Error>> {
    let (client, (sender, mut receiver)) = (client.clone(), mpsc::unbounded_channel());
    // In a task of its own, so that a slow reader of the output cannot make a call miss its deadline.
    tokio::spawn(async move {
        while let Some(first) = alerts.recv().await {
            let mut request = pb::PreviewAlertsRequest { lines: vec![first], ..Default::default() };
            while !is_full(&request)
                && let Ok(line) = alerts.try_recv()
            {
                request.lines.push(line);
            }
            if sender.send(check(&client, request, &total).await).is_err() {
                return;
            }
        }
    });
    stream::poll_fn(move |context| receiver.poll_recv(context))
        .map_ok(|all| stream::iter(all).map(Ok))
        .try_flatten()
        .boxed()
}

async fn check(
    client: &AlertClient,
    mut request: pb::PreviewAlertsRequest,
    total: &Total,
) -> Result<Vec<pb::ImportOutcome>, Error> {
    // Several oversized records would exceed the limit of one message.
    let mut singles = Vec::from_iter(
        request.lines.extract_if(.., |it| it.alert.as_ref().is_some_and(|it| it.encoded_len() > RECORD_BYTES_MAX)),
    );
    let mut found =
        Vec::from_iter(total.ask(client, request.clone()).await?.into_iter().map(|it| (it.line, it.faults)));
    if found.is_empty() {
        singles.append(&mut request.lines);
    }
    let validate = |pb::ImportLine { line, alert }| async move {
        Ok::<_, Error>((line, client.validate(pb::ValidateRequest { alert, ..Default::default() }).await?.faults))
    };
    found.extend(
        stream::iter(singles).map(validate).buffer_unordered(CHECK_CALLS_IN_FLIGHT).try_collect::<Vec<_>>().await?,
    );
    Ok(Vec::from_iter(found.into_iter().map(|(line, faults)| {
        let status = if fault::blocks(&faults) { pb::ImportStatus::Rejected } else { pb::ImportStatus::Unchanged };
        pb::ImportOutcome { line, status: status.into(), faults, ..Default::default() }
    })))
}
