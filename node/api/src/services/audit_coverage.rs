//! What an audit answer covers: this node's log, less its gaps. Retired records do not count as missing.

use std::time::Duration;

use alert_audit::{NOT_COMPARED, ROLLED_BACK};
use alert_cluster_config::identity::first_id;
use alert_core::{
    alert::time::{field_ms, from_ms},
    audit::Anchor,
    pb,
    state::{Meta, View, read_audit_anchors, read_retirement},
};
use alert_runtime::{
    backend::{
        Deadline, Level,
        members::{read_log_ends, read_used_node_ids},
    },
    limits::CALL_DEADLINE_MAX,
};

use crate::{errors::ApiResult, pipeline::unary::Api, request::call::Call};

/// A removed node is assumed to have written no record later than this after its last anchor, in milliseconds.
const UNANCHORED_MS: u64 = 60 * 60 * 1000;

/// The replicated time of an anchor and the node's own clock may differ by this much, in milliseconds.
const SKEW_MS: u64 = 1000;

/// How long a query waits for a quorum to confirm that this node has every committed write.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(2);

impl Api {
    /// Brings the records of all committed writes into this node's log. Returns a gap if some may be missing.
    pub(super) async fn copy_committed(&self, call: &Call) -> ApiResult<Option<pb::AuditGap>> {
        let wait = CONFIRM_TIMEOUT.min(call.deadline.saturating_duration_since(Deadline::now()) / 2);
        let confirmed = self.store().read(Level::Linearizable, Deadline::now() + wait).await;
        let here = self.store().read(Level::Local, call.deadline).await?;
        self.audit_log().copy_outbox(here.view).await?;
        Ok(confirmed.err().map(|error| pb::AuditGap {
            reason: format!("it may lack the records of the latest writes: {error}"),
            // A record has the time of its call, which may have waited before it was proposed.
            from: Some(from_ms(here.meta.time_ms.saturating_sub(CALL_DEADLINE_MAX.as_millis() as u64))),
            // No archive can fill it.
            log_id: "unconfirmed".into(),
            ..Default::default()
        }))
    }

    /// `found` are the gaps that reading the files has shown.
    /// `reads_former`: the logs of this node's former ids were read too.
    pub(super) async fn audit_coverage(
        &self,
        view: &(dyn View + Send + Sync),
        found: Vec<pb::AuditGap>,
        reads_former: bool,
    ) -> ApiResult<pb::AuditCoverage> {
        let mut coverage = self.audit_log().coverage().await?;
        let node_id = self.store().node().node_id;
        coverage.node_id = node_id;
        // Anchors from a time that was set back are out of order.
        let now_ms = Meta::read(view)?.time_ms;
        let mut anchors = read_audit_anchors(view, node_id)?;
        anchors.retain(|anchor| anchor.at_ms <= now_ms);
        add_anchored(&mut coverage.missing, &anchors);
        coverage.missing.extend(found);
        coverage.missing.iter_mut().filter(|gap| gap.node_id == 0).for_each(|gap| gap.node_id = node_id);
        coverage.removed_nodes = self.removed_nodes(view, reads_former)?;
        if let Some(retirement) = read_retirement(view)? {
            coverage.retired_before = Some(from_ms(retirement.before_ms));
            let is_needed = |gap: &pb::AuditGap| field_ms(&gap.until).is_none_or(|until| until > retirement.before_ms);
            coverage.missing.retain(is_needed);
            // The period of a node without anchors is not known. Only a person's decision can give its log up.
            coverage.removed_nodes.retain(|gap| is_needed(gap) && (gap.until.is_some() || retirement.by.is_none()));
        }
        Ok(coverage)
    }

    fn removed_nodes(&self, view: &dyn View, reads_former: bool) -> ApiResult<Vec<pb::AuditGap>> {
        let (own_id, closed) = (self.store().node().node_id, self.audit_log().closed_logs());
        let topology = self.store().topology();
        // After a restore the epoch is its time in seconds. The old nodes may have served until then.
        let restored_ms = topology.epoch.saturating_mul(1000);
        let (mut removed, mut used, mut ends) = (Vec::new(), read_used_node_ids(view)?, read_log_ends(view)?);
        for (node_id, incarnation, until_ms) in closed.iter().flat_map(|it| it.members.until(restored_ms)) {
            match used.get(&node_id) {
                None => {
                    used.insert(node_id, incarnation.into());
                    ends.entry(node_id).or_default().until_ms = until_ms;
                }
                Some(known) if known == incarnation || closed.iter().any(|it| it.incarnation == incarnation) => {}
                // It names no node, because the answer of the id's present holder must not fill it.
                Some(_) => removed.push(pb::AuditGap {
                    reason: format!("another node had the id {node_id} before a restore, and its log may be absent"),
                    until: Some(from_ms(until_ms + UNANCHORED_MS)),
                    log_id: incarnation.into(),
                    ..Default::default()
                }),
            }
        }
        for (node_id, incarnation) in used {
            // During a rejoin, the former id is still a member at this node's address.
            let is_former = node_id < own_id && first_id(node_id) == first_id(own_id);
            if is_former || topology.nodes.iter().all(|member| member.node_id != node_id) {
                let anchors = read_audit_anchors(view, node_id)?;
                let end = ends.get(&node_id);
                let last_sequence =
                    anchors.iter().map(|it| it.sequence).chain(end.map(|it| it.sequence)).max().unwrap_or(0);
                let anchored_ms = anchors.last().map(|anchor| restored_ms.max(anchor.at_ms + UNANCHORED_MS));
                let is_held = closed
                    .iter()
                    .any(|it| (it.node_id, &it.incarnation) == (node_id, &incarnation) && it.sequence > last_sequence);
                // Anchors that go back show that the node had another log too.
                if reads_former && is_held && anchors.is_sorted_by_key(|it| it.sequence) {
                    continue;
                }
                removed.push(pb::AuditGap {
                    node_id,
                    reason: "the node was removed from the cluster".into(),
                    until: anchored_ms.max(end.map(|it| it.until_ms + UNANCHORED_MS)).map(from_ms),
                    last_sequence,
                    ..Default::default()
                });
            }
        }
        Ok(removed)
    }
}

/// Adds what the node's own anchors prove: how long its other logs were, and that a log lost its end.
fn add_anchored(gaps: &mut Vec<pb::AuditGap>, anchors: &[Anchor]) {
    let mut switches_ms = Vec::new();
    let is_rollback = |gap: &pb::AuditGap| [ROLLED_BACK, NOT_COMPARED].contains(&&*gap.log_id);
    for other_log in gaps.iter_mut().filter(|gap| gap.first_sequence == 0 && gap.node_id == 0 && !is_rollback(gap)) {
        let (from, until) = (field_ms(&other_log.from).unwrap_or(0), field_ms(&other_log.until).unwrap_or(u64::MAX));
        let within =
            anchors.iter().filter(|anchor| (from + SKEW_MS..until.saturating_sub(SKEW_MS)).contains(&anchor.at_ms));
        other_log.last_sequence = within.map(|anchor| anchor.sequence).max().unwrap_or(0);
        switches_ms.extend([from, until]);
    }
    for (before, after) in anchors.iter().zip(anchors.iter().skip(1)) {
        let between = before.at_ms.saturating_sub(SKEW_MS)..=after.at_ms + SKEW_MS;
        if after.sequence < before.sequence && !switches_ms.iter().any(|at_ms| between.contains(at_ms)) {
            gaps.push(pb::AuditGap {
                reason: format!(
                    "the log went back from record {} to {}: its end was lost",
                    before.sequence, after.sequence
                ),
                until: Some(from_ms(after.at_ms)),
                // Its sequence numbers were used again, so no archive can prove that it has the lost records.
                log_id: "overwritten".into(),
                ..Default::default()
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn anchors(sequences: &[u64]) -> Vec<Anchor> {
        sequences
            .iter()
            .zip(1..)
            .map(|(&sequence, minute)| Anchor { sequence, head: [0; 32], at_ms: minute * 60_000 })
            .collect()
    }

    #[test]
    fn a_log_that_went_back_has_a_gap() {
        let mut gaps = Vec::new();
        add_anchored(&mut gaps, &anchors(&[10, 20]));
        assert_eq!(gaps, []);
        add_anchored(&mut gaps, &anchors(&[10, 20, 12, 30]));
        assert_eq!(gaps.iter().map(|gap| field_ms(&gap.until)).collect::<Vec<_>>(), [Some(180_000)]);
    }

    #[test]
    fn an_archive_of_another_log_must_reach_its_last_anchor() {
        let mut gaps = vec![pb::AuditGap { log_id: "old".into(), until: Some(from_ms(150_000)), ..Default::default() }];
        add_anchored(&mut gaps, &anchors(&[10, 20, 2, 30]));
        assert_eq!(gaps.iter().map(|gap| gap.last_sequence).collect::<Vec<_>>(), [20]);
    }
}
