//! Reports a possible loss of acknowledged writes.

use std::time::Duration;

use alert_core::{
    pb,
    state::{Loss, command::Command},
};
use alert_raft::{RaftNode, transport::peers::ConnectionKind};
use alert_runtime::{
    backend::AdminError,
    health::{Condition, Phase},
    seam::Lane,
};
use alert_storage::{
    inspect,
    log::entry::proposed_at_ms,
    types::{LogId, log_id},
};
use tokio::time::{Instant, sleep, timeout};

use crate::cluster::admin::propose_loss;

/// How long a report may take.
const REPORT_TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_AFTER: Duration = Duration::from_millis(200);
/// The entries that are searched for the start of a lost period.
const SEARCHED_ENTRIES_MAX: usize = 10_000;

/// On the leader: records a loss that lasts until now.
pub async fn record_loss(node: &RaftNode, evidence: pb::PeerLoss) -> Result<(), AdminError> {
    node.changes().check_leads()?;
    let from_ms = match evidence.entry {
        Some(lost) => time_before(node, log_id(lost.term, lost.index)).await,
        None => evidence.from_ms,
    };
    let loss = Loss { from_ms, to_ms: node.view().time_ms() };
    propose_loss(node, Command::ReportLoss { loss }, Instant::now() + REPORT_TIMEOUT).await.map(drop)
}

/// The time of this log's last entry before `lost`; 0 if it is unknown.
async fn time_before(node: &RaftNode, lost: LogId) -> u64 {
    for index in (0..=lost.index.min(node.storage().log.last_index())).rev().take(SEARCHED_ENTRIES_MAX) {
        let entries = inspect::entries(&node.storage().log, index, index + 1).await.unwrap_or_default();
        if let Some(at_ms) = entries.first().filter(|entry| entry.log_id < lost).and_then(proposed_at_ms) {
            return at_ms;
        }
    }
    0
}

/// Tells whichever member leads, and returns false if none recorded it. It works after consensus has stopped here.
pub async fn report_loss(node: &RaftNode, evidence: pb::PeerLoss) -> bool {
    let members = node.hello().members();
    let report = async {
        for id in members.keys().cycle() {
            let is_recorded = match node.peers().connection(*id, ConnectionKind::Control, RETRY_AFTER).await {
                Ok(connection) => connection.link_client().report_loss(evidence).await.is_ok(),
                Err(_) => record_loss(node, evidence).await.is_ok(),
            };
            if is_recorded {
                return;
            }
            sleep(RETRY_AFTER).await;
        }
    };
    let failure = "failed to tell the cluster that it has lost writes, so its searches do not warn of that";
    timeout(REPORT_TIMEOUT, report).await.inspect_err(|_| tracing::error!("{failure}")).is_ok()
}

/// Takes a node with a diverged log out of its cluster for good. It has forgotten its promises, or holds writes that
/// the others have lost.
pub async fn leave_when_diverged(node: RaftNode) {
    let (health, stopping) = (node.health(), node.health().stopping(Phase::Jobs));
    stopping.run_until_cancelled(health.until(|health| health.reason(Condition::LogDiverged))).await;
    let Some(reason) = health.reason(Condition::LogDiverged) else { return };
    let (directory, files, stored) = (node.storage().directory.clone(), node.host().files.clone(), reason.clone());
    let mark = node.host().run(Lane::Snapshot, move || directory.mark_suspect(&*files, &stored));
    // It would still vote for itself, and lead without what was committed.
    tokio::join!(node.leave_consensus(), mark);
    if let Some(lost) = node.hello().unreported_loss.swap(None) {
        let entry = Some(pb::PeerEntry { node_id: node.id(), term: lost.leader_id.term, index: lost.index });
        report_loss(&node, pb::PeerLoss { entry, from_ms: 0 }).await;
    }
    health.raise(Condition::ConsensusStopped, format!("consensus has stopped: {reason}"));
}
