//! Background jobs on the replicated state. The leader's jobs poll the state and propose internal commands.

pub(crate) mod audit_anchor;
mod audit_outbox;
mod audit_retention;
mod audit_upkeep;
mod expiry;
mod feed_compaction;
mod hash_check;
pub(crate) mod reindex;
mod scrub;
mod tick;

use std::{sync::Arc, time::Duration};

use alert_raft::RaftNode;

use crate::audit::AuditLog;

/// A job that works through a whole index or directory is overdue after this long.
const LONG_ROUND: Duration = Duration::from_secs(3600);

pub(crate) fn start(node: &RaftNode, audit: &Arc<AuditLog>) {
    let (health, options) = (node.health(), node.options());
    let leading = |name| health.job(name).while_leading();
    leading("expiry")
        .retry_after(Duration::from_millis(20), expiry::LOOK_INTERVAL)
        .repeat(node, expiry::Due::default());
    leading("tick").repeat(node, tick::tick);
    leading("feed compaction").repeat(node, feed_compaction::compact);
    leading("hash check").repeat(node, hash_check::HashCheck::new(options.integrity.hash_interval));
    leading("audit outbox trim").repeat(node, audit_outbox::TrimOutbox(audit.copied()));
    if let Some(retention) = options.audit_retention {
        leading("audit retention").repeat(node, audit_retention::AuditRetention(retention));
    }
    if !options.has_audit_store {
        let deletion = health.job("audit deletion").overdue_after(LONG_ROUND);
        deletion
            .retry_after(audit_retention::PAUSE, audit_retention::PAUSE)
            .repeat(node, audit_retention::DeleteRetired { log: audit.clone(), done_ms: 0 });
    }
    health.job("audit outbox copy").repeat(node, audit_outbox::CopyOutbox { log: audit.clone(), copied: None });
    let anchors =
        health.job("audit anchor").retry_after(Duration::from_secs(1), alert_runtime::limits::AUDIT_ANCHOR_INTERVAL);
    anchors.repeat(node, audit_anchor::Anchors { head: audit.head(), anchored: 0 });
    health
        .job("audit upkeep")
        .repeat(node, audit_upkeep::Upkeep { log: audit.clone(), rounds: 0, members: Default::default() });
    for sealer in audit.sealers() {
        health.job("audit sealing").overdue_after(2 * LONG_ROUND).repeat(node.host(), sealer);
    }
    health.job("index build").overdue_after(LONG_ROUND).repeat(node, reindex::IndexWork::new(node));
    health.job("index switch").repeat(node, reindex::switch);
    health
        .job("scrub")
        .retry_after(Duration::from_secs(1), Duration::from_secs(30))
        .repeat(node, scrub::Scrubber::new(node));
}
