//! The gaps that one node reports: those of its own logs, and the logs of former members.

use std::collections::BTreeMap;

use alert_cluster_config::identity::first_id;
use alert_core::{alert::time::from_ms, audit::Anchor, pb, state::Retirement};

use super::{Gap, GapKind, LINGERING_MS};
use crate::Members;

/// The replicated time of an anchor and the node's own clock may differ by this much.
const SKEW_MS: u64 = 1000;

/// A present or former member, from the replicated state.
#[derive(Debug, Clone, Default)]
pub struct Member {
    pub incarnation: String,
    pub is_present: bool,
    /// Oldest first. Of a present member on another machine, the first is enough.
    pub anchors: Vec<Anchor>,
    /// The time of the restore or recovery that dropped it.
    pub dropped_ms: Option<u64>,
    /// Its highest anchored sequence in the history that was dropped, or 0.
    pub dropped_sequence: u64,
}

/// A closed log of one of the node's former ids, which it still holds.
#[derive(Debug, Clone)]
pub struct KeptLog {
    pub node_id: u64,
    pub incarnation: String,
    /// Of the closing record.
    pub sequence: u64,
    pub members: Members,
}

/// All that a node knows about missing records.
#[derive(Debug, Clone, Default)]
pub struct NodeFacts {
    pub node_id: u64,
    /// The replicated time.
    pub now_ms: u64,
    /// The time of the last restore, or about 0. The old nodes may have served until then.
    pub restored_ms: u64,
    pub retirement: Option<Retirement>,
    /// By Raft id.
    pub members: BTreeMap<u64, Member>,
    pub kept_logs: Vec<KeptLog>,
    /// The answer includes the records of those logs.
    pub reads_kept_logs: bool,
    /// The gaps that its files and this call have shown. The node id 0 stands for its own.
    pub found: Vec<Gap>,
}

impl NodeFacts {
    /// Sets the node's id, its gaps and the retirement in `period`. Retired records are not missing.
    pub fn coverage(&self, period: pb::AuditCoverage) -> pb::AuditCoverage {
        let (mut missing, mut removed) = (self.found.clone(), self.former_logs());
        // Anchors from a time that was set back are out of order.
        let own = self.members.get(&self.node_id).into_iter().flat_map(|it| &it.anchors);
        add_anchored(&mut missing, &Vec::from_iter(own.copied().filter(|it| it.at_ms <= self.now_ms)));
        missing.extend(self.overwritten_in_former_logs());
        missing.iter_mut().filter(|gap| gap.node_id == 0).for_each(|gap| gap.node_id = self.node_id);
        if let Some(retirement) = &self.retirement {
            let is_needed = |gap: &Gap| gap.until_ms.is_none_or(|until_ms| until_ms > retirement.before_ms);
            missing.retain(is_needed);
            // The period of a node without anchors is not known. Only a person's decision can give its log up.
            removed.retain(|gap| is_needed(gap) && (gap.until_ms.is_some() || retirement.by.is_none()));
        }
        pb::AuditCoverage {
            node_id: self.node_id,
            retired_before: self.retirement.as_ref().map(|it| from_ms(it.before_ms)),
            missing: missing.into_iter().map(Into::into).collect(),
            removed_nodes: removed.into_iter().map(Into::into).collect(),
            ..period
        }
    }

    /// A loss outlasts the id under which it happened, and a copy of that id's log lacks the records too.
    fn overwritten_in_former_logs(&self) -> impl Iterator<Item = Gap> {
        let former = self.members.iter().filter(|(id, it)| !it.is_present || is_successor(self.node_id, **id));
        former.flat_map(|(&node_id, member)| {
            let mut gaps = Vec::new();
            add_anchored(
                &mut gaps,
                &Vec::from_iter(member.anchors.iter().copied().filter(|it| it.at_ms <= self.now_ms)),
            );
            gaps.into_iter().map(move |gap| Gap { node_id, ..gap })
        })
    }

    fn former_logs(&self) -> Vec<Gap> {
        let (mut gaps, mut forgotten) = (Vec::new(), BTreeMap::new());
        let mut named = Vec::from_iter(self.kept_logs.iter().flat_map(|it| it.members.until(self.restored_ms)));
        // Of several logs that name one member, the one that saw it last counts.
        named.sort_by_key(|(_, _, until_ms)| std::cmp::Reverse(*until_ms));
        for (id, incarnation, until_ms) in named {
            let is_kept = self.kept_logs.iter().any(|it| it.incarnation == incarnation);
            match self.members.get(&id).or(forgotten.get(&id)) {
                None => {
                    let (incarnation, dropped_ms) = (incarnation.into(), Some(until_ms));
                    forgotten.insert(id, Member { incarnation, dropped_ms, ..Member::default() });
                }
                Some(known) if known.incarnation == incarnation || is_kept => {}
                // It names no node, because the answer of the id's present holder must not fill it.
                Some(_) => gaps.push(Gap {
                    until_ms: Some(until_ms + LINGERING_MS),
                    log_id: incarnation.into(),
                    ..Gap::new(GapKind::IdReused, format_args!("{id} before a restore, and its log may be absent"))
                }),
            }
        }
        for (&node_id, member) in BTreeMap::from_iter(self.members.iter().chain(&forgotten)) {
            // During a rejoin, the former id is still a member at this node's address.
            if member.is_present && !is_successor(self.node_id, node_id) {
                continue;
            }
            let last_sequence = member.anchors.iter().map(|it| it.sequence).fold(member.dropped_sequence, u64::max);
            let is_kept = |it: &KeptLog| {
                (it.node_id, &it.incarnation) == (node_id, &member.incarnation) && it.sequence > last_sequence
            };
            // Anchors that go back show that the node had another log too.
            let had_one_log = member.anchors.is_sorted_by_key(|it| it.sequence);
            if !(self.reads_kept_logs && had_one_log && self.kept_logs.iter().any(is_kept)) {
                let until_ms = self.replaced_ms(node_id, member).or(self.estimated_end_ms(member));
                let kind = if forgotten.contains_key(&node_id) { GapKind::Forgotten } else { GapKind::Removed };
                gaps.push(Gap { node_id, until_ms, last_sequence, ..Gap::new(kind, "") });
            }
        }
        gaps
    }

    /// The first anchor of the same node under a later id. A node rejoins only after its former process has stopped. A
    /// restore proves no such thing, because the old cluster may run on.
    fn replaced_ms(&self, node_id: u64, former: &Member) -> Option<u64> {
        let successors = self.members.iter().filter(|(id, _)| is_successor(**id, node_id));
        let first_ms = successors.filter_map(|(_, it)| it.anchors.first()).map(|it| it.at_ms).min()?;
        let is_later = former.anchors.last().is_none_or(|last| last.at_ms <= first_ms);
        (is_later && former.dropped_ms.is_none_or(|dropped_ms| first_ms < dropped_ms)).then_some(first_ms)
    }

    fn estimated_end_ms(&self, former: &Member) -> Option<u64> {
        let anchored_ms = former.anchors.last().map(|last| self.restored_ms.max(last.at_ms + LINGERING_MS));
        anchored_ms.max(former.dropped_ms.map(|dropped_ms| dropped_ms + LINGERING_MS))
    }
}

/// True if both ids are of one node, and `id` is the later one.
pub(super) fn is_successor(id: u64, former_id: u64) -> bool {
    id > former_id && first_id(id) == first_id(former_id)
}

/// Adds what the node's own anchors prove: how long its other logs were, and that a log lost its end.
fn add_anchored(gaps: &mut Vec<Gap>, anchors: &[Anchor]) {
    let mut switches_ms = Vec::new();
    for other_log in gaps.iter_mut().filter(|gap| gap.kind == GapKind::OtherDirectory) {
        let (from, until) = (other_log.from_ms.unwrap_or(0), other_log.until_ms.unwrap_or(u64::MAX));
        let within =
            anchors.iter().filter(|anchor| (from + SKEW_MS..until.saturating_sub(SKEW_MS)).contains(&anchor.at_ms));
        other_log.last_sequence = within.map(|anchor| anchor.sequence).max().unwrap_or(0);
        switches_ms.extend([from, until]);
    }
    for (before, after) in anchors.iter().zip(anchors.iter().skip(1)) {
        let between = before.at_ms.saturating_sub(SKEW_MS)..=after.at_ms + SKEW_MS;
        if after.sequence < before.sequence && !switches_ms.iter().any(|at_ms| between.contains(at_ms)) {
            let reason =
                format!("the log went back from record {} to {}: its end was lost", before.sequence, after.sequence);
            gaps.push(Gap { until_ms: Some(after.at_ms), ..Gap::new(GapKind::Overwritten, reason) });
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
        assert_eq!(gaps.iter().map(|gap| gap.until_ms).collect::<Vec<_>>(), [Some(180_000)]);
    }

    #[test]
    fn an_archive_of_another_log_must_reach_its_last_anchor() {
        let mut gaps = vec![Gap::other_directory("old", 0, 150_000)];
        add_anchored(&mut gaps, &anchors(&[10, 20, 2, 30]));
        assert_eq!(gaps.iter().map(|gap| gap.last_sequence).collect::<Vec<_>>(), [20]);
    }
}
