//! Watches the space for the audit log, and logs the records that commands have left for it.

use std::{collections::BTreeMap, io, sync::Arc, time::Duration};

use alert_raft::RaftNode;
use alert_runtime::health::{Condition, Duty, Round};

use crate::audit::{
    AuditLog,
    space::{FULL, file_bytes},
};

const INTERVAL: Duration = Duration::from_secs(1);
const ROUNDS_PER_FORECAST: u32 = 60;
const WARNING_DAYS: u64 = 30;
const SHOWN_DAYS_MAX: u64 = 3650;

pub struct Upkeep {
    pub log: Arc<AuditLog>,
    pub rounds: u32,
    /// The members that were last stored beside the log.
    pub members: BTreeMap<u64, String>,
}

impl Duty<RaftNode> for Upkeep {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let done = self
            .step(node)
            .await
            .inspect_err(|error| tracing::error!(%error, "failed to maintain the audit directory"));
        self.rounds = (self.rounds + 1) % ROUNDS_PER_FORECAST;
        done.ok().map(|()| INTERVAL)
    }
}

impl Upkeep {
    async fn step(&mut self, node: &RaftNode) -> io::Result<()> {
        let (health, options) = (node.health(), node.options());
        if self.rounds == 0 && self.log.disk_usage().await?.free_bytes == 0 {
            health.raise(Condition::AuditFull, FULL);
        }
        if health.is_raised(Condition::AuditFull) {
            let usage = self.log.disk_usage().await?;
            if usage.free_bytes < file_bytes(usage.size_bytes) / 4 || usage.free_inodes == Some(0) {
                return Ok(());
            }
            health.clear(Condition::AuditFull);
        }
        if self.rounds == 0 && !options.has_audit_store {
            let (held, left) = self.log.days().await?;
            let is_bounded =
                options.audit_retention.is_some_and(|it| it.as_secs() / 86_400 + 1 < held.saturating_add(left));
            let days = if left > SHOWN_DAYS_MAX { format!("over {SHOWN_DAYS_MAX}") } else { left.to_string() };
            let detail = format!("the audit disk has room for {days} days, and there is no archive");
            health.report(Condition::AuditFills, left < WARNING_DAYS && !is_bounded, detail);
        }
        self.log.take_pending().await?;
        let members =
            BTreeMap::from_iter(node.view().membership().nodes().map(|(id, it)| (*id, it.incarnation.clone())));
        if members != self.members && self.log.head().borrow().0 > 0 {
            self.log.note_members(members.clone()).await?;
            self.members = members;
        }
        Ok(())
    }
}
