//! The nodes whose audit logs a command reads.

use std::time::Duration;

use alert_client::Error;
use futures::future::join_all;

use crate::{
    App,
    exit::{Exit, Failure},
};

const PROBE_DEADLINE: Duration = Duration::from_secs(5);

/// The client address of each node that is not `skipped`, or the one of `--node`, and whether it responds.
///
/// A query may take a minute, and would wait that long for each stopped node in turn. So all are probed first.
pub async fn probe(app: &App, skipped: &[String]) -> Result<Vec<(String, Result<(), Error>)>, Failure> {
    if let Some(address) = &app.client.defaults().only_node {
        return Ok(vec![(address.clone(), Ok(()))]);
    }
    let topology = app.client.admin().topology().await?;
    if topology.nodes.is_empty() {
        // Nobody was asked, which must not look like nothing found.
        return Err(Failure {
            exit: Exit::Unavailable,
            message: "no node belongs to a cluster, so there is no audit log to query".to_owned(),
        });
    }
    let client = &app.client.with_deadline(app.client.defaults().deadline.unwrap_or(PROBE_DEADLINE));
    let probe = |address: String| async move {
        let responded = client.at_node(&address).admin().topology().await.map(drop);
        (address, responded)
    };
    let mut addresses = Vec::from_iter(topology.nodes.into_iter().map(|node| node.client_address));
    addresses.retain(|address| !skipped.contains(address));
    Ok(join_all(addresses.into_iter().map(probe)).await)
}
