//! Retires old audit records. The decision goes through the log, and then each node deletes its own files.

use std::{sync::Arc, time::Duration};

use alert_core::state::{command::Command, read_retirement};
use alert_raft::RaftNode;
use alert_runtime::{
    backend::AuditBackend,
    health::{Duty, Round},
};

/// The retirement moves forward in steps of at least this length.
const STEP: Duration = Duration::from_secs(24 * 3600);
/// The pause of the leader's task, and the pause after a failed deletion.
pub const PAUSE: Duration = Duration::from_secs(60);
/// How often a node looks for a new retirement.
const POLL: Duration = Duration::from_secs(1);

/// Proposes a retirement for records that are older than the configured time.
pub struct AuditRetention(pub Duration);

impl Duty<RaftNode> for AuditRetention {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let before_ms = node.view().time_ms().saturating_sub(self.0.as_millis() as u64);
        let command = Command::RetireAudit { before_ms };
        let last = node.inspect("the retirement of audit records", read_retirement).await?;
        if before_ms >= last.map_or(0, |last| last.before_ms) + STEP.as_millis() as u64
            && node.proposer().takes(&command)
        {
            node.commit("a retirement of audit records", command).await?;
        }
        Some(PAUSE)
    }
}

/// Deletes this node's retired files whenever the retirement has moved.
pub struct DeleteRetired {
    pub log: Arc<dyn AuditBackend>,
    pub done_ms: u64,
}

impl Duty<RaftNode> for DeleteRetired {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let retirement = node.inspect("the retirement of audit records", read_retirement).await?;
        if let Some(before_ms) = retirement.map(|it| it.before_ms).filter(|before_ms| *before_ms > self.done_ms) {
            let deleted = self.log.retire(before_ms).await;
            deleted.inspect_err(|error| tracing::warn!(%error, "failed to delete retired audit files")).ok()?;
            self.done_ms = before_ms;
        }
        Some(POLL)
    }
}
