//! Reports data that a rejoin has set aside, and deletes it when its time is over.

use std::time::Duration;

use alert_core::alert::time::iso_text;
use alert_raft::RaftNode;
use alert_runtime::{
    health::{Condition, Round},
    seam::Lane,
};
use alert_storage::set_aside::{Disks, KEPT_MS};

const INTERVAL: Duration = Duration::from_secs(10);

/// Keeps the check `set aside` up to date.
pub async fn watch(node: RaftNode, disks: Disks) -> Round {
    let host = node.host().clone();
    let kept = node.host().run(Lane::Read, move || disks.expire(&host)).await;
    let failure = kept.as_ref().err().map(|error| format!("failed to delete data that was set aside: {error}"));
    node.health().set(Condition::SetAsideUndeleted, failure);
    let notice = kept.ok()?.map(|at_ms| {
        format!("the node has rejoined; its former data is in set-aside/{at_ms} until {}", iso_text(at_ms + KEPT_MS))
    });
    node.health().set(Condition::DataSetAside, notice);
    Some(INTERVAL)
}
