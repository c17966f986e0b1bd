//! Gathers the facts from which `alert_audit::completeness` derives the gaps that this node reports.

use std::time::Duration;

use alert_audit::completeness::{Gap, KeptLog, Member, NodeFacts};
use alert_cluster_config::identity::first_id;
use alert_core::{
    pb,
    state::{Meta, View, read_audit_anchors, read_first_audit_anchor, read_retirement},
};
use alert_runtime::{
    backend::{
        ClosedLog, Deadline, Level,
        members::{read_log_ends, read_used_node_ids},
    },
    limits::CALL_DEADLINE_MAX,
};

use crate::{
    errors::ApiResult,
    pipeline::{api::Api, call::Call},
};

/// How long a query waits for a quorum to confirm that this node has every committed write.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(2);

impl Api {
    /// Brings the records of all committed writes into this node's log. Returns a gap if some may be missing.
    pub(super) async fn copy_committed(&self, call: &Call) -> ApiResult<Option<pb::AuditGap>> {
        let wait = CONFIRM_TIMEOUT.min(call.deadline.saturating_duration_since(Deadline::now()) / 2);
        let confirmed = self.store().read(Level::Linearizable, Deadline::now() + wait).await;
        let here = self.store().read(Level::Local, call.deadline).await?;
        self.audit_log().copy_outbox(here.view).await?;
        // A record has the time of its call, which may have waited before it was proposed.
        let from_ms = here.meta.time_ms.saturating_sub(CALL_DEADLINE_MAX.as_millis() as u64);
        Ok(confirmed.err().map(|error| Gap::no_quorum(from_ms, error).into()))
    }

    /// `found` are the gaps that this call has shown.
    /// `reads_kept_logs`: the logs of this node's former ids were read too.
    pub(super) async fn audit_coverage(
        &self,
        view: &(dyn View + Send + Sync),
        found: Vec<pb::AuditGap>,
        reads_kept_logs: bool,
    ) -> ApiResult<pb::AuditCoverage> {
        let period = self.audit_log().coverage().await?;
        let (node_id, topology) = (self.store().node().node_id, self.store().topology());
        let (mut used, ends) = (read_used_node_ids(view)?, read_log_ends(view)?);
        used.entry(node_id).or_default();
        let member = |(id, incarnation)| {
            let (is_present, end) = (id == node_id || topology.nodes.iter().any(|it| it.node_id == id), ends.get(&id));
            let anchors = match is_present && first_id(id) != first_id(node_id) {
                true => Vec::from_iter(read_first_audit_anchor(view, id)?),
                false => read_audit_anchors(view, id)?,
            };
            let (dropped_ms, dropped_sequence) = (end.map(|it| it.until_ms), end.map_or(0, |it| it.sequence));
            Ok((id, Member { incarnation, is_present, anchors, dropped_ms, dropped_sequence }))
        };
        let kept = |ClosedLog { node_id, incarnation, sequence, members, .. }| KeptLog {
            node_id,
            incarnation,
            sequence,
            members,
        };
        let facts = NodeFacts {
            node_id,
            now_ms: Meta::read(view)?.time_ms,
            // After a restore, the epoch is its time in seconds.
            restored_ms: topology.epoch.saturating_mul(1000),
            retirement: read_retirement(view)?,
            members: used.into_iter().map(member).collect::<ApiResult<_>>()?,
            kept_logs: self.audit_log().closed_logs().into_iter().map(kept).collect(),
            reads_kept_logs,
            found: period.missing.iter().cloned().chain(found).map(Gap::from).collect(),
        };
        Ok(pb::AuditCoverage { has_archive: self.options().has_audit_archive, ..facts.coverage(period) })
    }
}
