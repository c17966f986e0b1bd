//! What an audit answer covers: this node's log, less its gaps. Retired records do not count as missing.

use alert_core::{
    alert::time::{field_ms, from_ms},
    pb,
    state::{View, read_audit_anchors, read_retirement},
};

use crate::{
    api::{errors::ApiResult, pipeline::unary::Api},
    storage::node_ids::read_used_node_ids,
};

/// A removed node is assumed to have written no record later than this after its last anchor, in milliseconds.
const UNANCHORED_MS: u64 = 60 * 60 * 1000;

impl Api {
    /// `found` are the gaps that reading the files has shown.
    pub(super) async fn audit_coverage(
        &self,
        view: &(dyn View + Send + Sync),
        found: Vec<pb::AuditGap>,
    ) -> ApiResult<pb::AuditCoverage> {
        let mut coverage = self.audit_log().coverage().await?;
        let node_id = self.store().node().node_id;
        coverage.node_id = node_id;
        coverage.missing.extend(found);
        coverage.missing.iter_mut().for_each(|gap| gap.node_id = node_id);
        coverage.removed_nodes = self.removed_nodes(view)?;
        if let Some(retirement) = read_retirement(view)? {
            coverage.retired_before = Some(from_ms(retirement.before_ms));
            let is_needed = |gap: &pb::AuditGap| field_ms(&gap.until).is_none_or(|until| until > retirement.before_ms);
            coverage.missing.retain(is_needed);
            // The period of a node without anchors is not known. Only a person's decision can give its log up.
            coverage.removed_nodes.retain(|gap| is_needed(gap) && (gap.until.is_some() || retirement.by.is_none()));
        }
        Ok(coverage)
    }

    fn removed_nodes(&self, view: &dyn View) -> ApiResult<Vec<pb::AuditGap>> {
        let topology = self.store().topology();
        // After a restore the epoch is its time in seconds. The old nodes may have served until then.
        let restored_ms = topology.epoch.saturating_mul(1000);
        let mut removed = Vec::new();
        for node_id in read_used_node_ids(view)?.into_keys() {
            if topology.nodes.iter().all(|member| member.node_id != node_id) {
                let last = read_audit_anchors(view, node_id)?.pop();
                removed.push(pb::AuditGap {
                    node_id,
                    reason: "the node was removed from the cluster".into(),
                    until: last.map(|anchor| from_ms(restored_ms.max(anchor.at_ms + UNANCHORED_MS))),
                    last_sequence: last.map_or(0, |anchor| anchor.sequence),
                    ..Default::default()
                });
            }
        }
        Ok(removed)
    }
}
