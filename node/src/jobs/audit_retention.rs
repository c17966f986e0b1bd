//! Retires old audit records. The decision goes through the log, and then each node deletes its own files.

use std::{sync::Arc, time::Duration};

use alert_core::state::{command::Command, read_retirement};
use tokio::time::sleep;

use super::{Duty, Leader};
use crate::{backend::AuditBackend, storage::state::StateStore};

/// The retirement moves forward in steps of at least this length.
const STEP: Duration = Duration::from_secs(24 * 3600);
/// The pause of the leader's task, and the pause after a failed deletion.
const PAUSE: Duration = Duration::from_secs(60);
/// How often a node looks for a new retirement.
const POLL: Duration = Duration::from_secs(1);

/// Proposes a retirement for records that are older than the configured time.
pub struct AuditRetention(pub Duration);

impl Duty for AuditRetention {
    async fn look(&mut self, leader: &Leader) -> Duration {
        let before_ms = leader.now_ms().saturating_sub(self.0.as_millis() as u64);
        let command = Command::RetireAudit { before_ms };
        if let Some(last) = leader.read("the retirement of audit records", read_retirement).await
            && before_ms >= last.map_or(0, |last| last.before_ms) + STEP.as_millis() as u64
            && leader.proposer.takes(&command)
        {
            // A failure is logged, and the next poll tries again.
            let _ = leader.propose("a retirement of audit records", command).await;
        }
        PAUSE
    }
}

/// Deletes this node's retired files whenever the retirement has moved.
pub async fn delete_retired(state: StateStore, log: Arc<dyn AuditBackend>) {
    let mut done_ms = 0;
    loop {
        let retirement = state.read().ok().and_then(|view| read_retirement(&view).ok().flatten());
        if let Some(before_ms) = retirement.map(|it| it.before_ms).filter(|before_ms| *before_ms > done_ms) {
            match log.retire(before_ms).await {
                Ok(()) => done_ms = before_ms,
                Err(error) => {
                    tracing::warn!(%error, "failed to delete retired audit files");
                    sleep(PAUSE).await;
                }
            }
        }
        sleep(POLL).await;
    }
}
