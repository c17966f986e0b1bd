//! Anchors the head of this node's audit log in the Raft log, so that truncating or rewriting the audit log is
//! detectable. A follower sends its head to the leader.

use std::time::Duration;

use alert_core::state::command::Command;
pub use alert_raft::transport::wire::AuditHead;
use alert_raft::{RaftNode, limits::ANCHOR_PATIENCE, propose::store_proposal, transport::wire};
use alert_runtime::{
    backend::Deadline,
    health::{Duty, Round},
    limits::AUDIT_ANCHOR_INTERVAL,
};
use alert_storage::types::NodeId;
use tokio::{sync::watch, time::timeout};

/// Proposes the head whenever it has moved.
pub(super) struct Anchors {
    pub head: watch::Receiver<AuditHead>,
    /// The last sequence that this process has anchored.
    pub anchored: u64,
}

impl Duty<RaftNode> for Anchors {
    async fn round(&mut self, node: &RaftNode) -> Round {
        if timeout(AUDIT_ANCHOR_INTERVAL, self.head.wait_for(|head| head.0 > self.anchored)).await.is_err() {
            return Some(Duration::ZERO);
        }
        let head = *self.head.borrow();
        let sent = timeout(ANCHOR_PATIENCE, send(node, head)).await.ok()?;
        sent.inspect_err(|error| tracing::debug!(%error, "failed to anchor the head of the audit log")).ok()?;
        self.anchored = head.0;
        Some(AUDIT_ANCHOR_INTERVAL)
    }
}

async fn send(node: &RaftNode, head: AuditHead) -> Result<(), String> {
    let leader = node.view().leader_id().ok_or("there is no leader")?;
    if leader == node.id() {
        return propose(node, leader, head).await;
    }
    let mut client = node.peers().client(leader, ANCHOR_PATIENCE).await?;
    let sent = client.anchor_audit(wire::frame(&head)).await;
    sent.map(drop).map_err(|status| status.message().to_owned())
}

/// Proposes the head of one node's audit log.
///
/// # Errors
/// Why it was not, in words.
pub(crate) async fn propose(node: &RaftNode, node_id: NodeId, (sequence, head): AuditHead) -> Result<(), String> {
    let command = Command::AnchorAudit { node_id, sequence, head };
    match node.proposer().propose(store_proposal(command), Deadline::now() + ANCHOR_PATIENCE).await {
        Ok(Ok(_)) => Ok(()),
        Ok(Err(rejection)) => Err(format!("{rejection:?}")),
        Err(error) => Err(error.to_string()),
    }
}
