//! Decides whether an audit answer is complete. Nothing here reads a clock, a disk or the network.
//!
//! Each node gathers [`NodeFacts`], and sends their [coverage](NodeFacts::coverage) with its records. A reader gathers
//! these and the [archives](Archive) that it has read as [`Facts`]. [`Facts::assess`] alone returns the verdict.

mod acceptance;
mod archive;
mod gap;
#[cfg(test)]
mod model;
mod node;

use std::{collections::BTreeSet, mem, ops::Range};

use alert_cluster_config::identity::first_id;
use alert_core::{alert::time::field_ms, pb};

pub use self::{
    archive::{Archive, Place, Run},
    gap::{Gap, GapKind},
    node::{KeptLog, Member, NodeFacts},
};
use crate::fingerprint;

/// A former member is assumed to have written no record later than this after it was last seen.
const LINGERING_MS: u64 = 60 * 60 * 1000;
/// A node's clock is assumed to be at most this far behind the replicated time.
const CLOCK_BEHIND_MS_MAX: u64 = 60 * 60 * 1000;

/// The logs that an answer is meant to cover.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Scope {
    /// Those of all present and former members.
    #[default]
    Cluster,
    OneNode,
    /// No node is asked.
    Archives,
}

/// All that a reader has learnt about the logs during one query.
#[derive(Debug, Clone, Default)]
pub struct Facts {
    pub scope: Scope,
    /// For a query of one alert: when it was created, in replicated time, if that is known.
    pub alert_created_ms: Option<u64>,
    pub accepted: Vec<pb::AcceptedAuditGap>,
    /// The ids of the logs that the reader has found in a store, or fetched from one. It may have needed none of them.
    pub stored_logs: BTreeSet<String>,
    period_ms: Range<u64>,
    /// Without their gaps.
    nodes: Vec<pb::AuditCoverage>,
    archives: Vec<Archive>,
    /// The gaps in the nodes' own logs, and the marks of archives.
    reported: Vec<Gap>,
    /// The logs of former members, as any node reports them.
    former_logs: Vec<Gap>,
    /// Pairs of a node, and a former member whose log it reports.
    reporters: BTreeSet<(u64, u64)>,
    /// The final gaps of earlier queries.
    earlier: Vec<Gap>,
}

/// The verdict on an answer.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Assessment {
    /// Each gap, with its acceptance if it has one.
    pub gaps: Vec<(Gap, Option<pb::AcceptedAuditGap>)>,
}

impl Assessment {
    /// True if no record can be missing. An accepted gap is still a gap.
    pub fn is_complete(&self) -> bool {
        self.gaps.is_empty()
    }

    /// True if no auditor has accepted some gap.
    pub fn has_unaccepted_gap(&self) -> bool {
        self.gaps.iter().any(|(_, acceptance)| acceptance.is_none())
    }
}

/// Gathering.
impl Facts {
    /// For the records of a period. Its end is `u64::MAX` if the query names none.
    pub fn new(scope: Scope, period_ms: Range<u64>) -> Self {
        Self { scope, period_ms, ..Self::default() }
    }

    /// For verified files of one log, which must hold its records from `from_ms` on. `first` is the sequence and time of
    /// their first record.
    pub fn of_files((first_sequence, first_ms): (u64, u64), from_ms: u64) -> Self {
        let runs = vec![Run { may_follow: true, first_sequence, first_ms, last_sequence: u64::MAX - 1, last_ms: 0 }];
        let archives = vec![Archive { log_id: "files".into(), is_whole: true, runs, ..Archive::default() }];
        Self { archives, ..Self::new(Scope::Archives, from_ms..u64::MAX) }
    }

    /// Adds what a node says of itself in one page.
    pub fn add_node(&mut self, node: Option<pb::AuditCoverage>) {
        let Some(mut node) = node else {
            return self.add_unreachable("a node", "its response does not say which records it has");
        };
        // One node answers for its earlier ids too.
        let (scope, own_id) = (self.scope, first_id(node.node_id));
        let is_in_scope = |gap: &pb::AuditGap| scope != Scope::OneNode || first_id(gap.node_id) == own_id;
        for gap in mem::take(&mut node.missing).into_iter().filter(|gap| gap.node_id == 0 || is_in_scope(gap)) {
            add_gap(&mut self.reported, gap.into());
        }
        for gap in mem::take(&mut node.removed_nodes).into_iter().filter(is_in_scope) {
            self.reporters.insert((node.node_id, gap.node_id));
            add_gap(&mut self.former_logs, gap.into());
        }
        self.nodes.retain(|known| known.node_id != node.node_id);
        self.nodes.push(node);
        self.nodes.sort_by_key(|node| node.node_id);
    }

    pub fn add_unreachable(&mut self, address: &str, why: &str) {
        self.reported.push(Gap::unreachable(address, why));
    }

    /// Adds what one pass over a copy has read.
    pub fn add_archive(&mut self, archive: Archive) {
        archive.marks.iter().for_each(|gap| add_gap(&mut self.reported, gap.clone()));
        match self.archives.iter_mut().find(|it| it.is_stored() && it.name == archive.name) {
            Some(known) => {
                known.is_whole |= archive.is_whole;
                known.is_closed |= archive.is_closed;
                known.insert(archive.runs);
                if archive.is_closed {
                    known.members = archive.members;
                }
            }
            None => self.archives.push(archive),
        }
    }

    /// Adds the gaps of an earlier query of the same logs.
    pub fn add_earlier(&mut self, earlier: Self) {
        self.earlier = earlier.gaps();
        if self.accepted.is_empty() {
            self.accepted = earlier.accepted;
        }
    }

    pub fn period_ms(&self) -> Range<u64> {
        self.period_ms.clone()
    }

    /// The nodes that have answered, by id.
    pub fn nodes(&self) -> &[pb::AuditCoverage] {
        &self.nodes
    }

    pub fn archives(&self) -> &[Archive] {
        &self.archives
    }

    /// Grows with each new gap, which may call for more of an archive.
    pub fn version(&self) -> usize {
        self.reported.len() + self.reporters.len()
    }

    /// True if the reader must read all of this copy.
    pub fn needs_whole(&self, copy: &Archive) -> bool {
        !copy.is_stored()
            || self.absent_logs().any(|gap| gap.log_id == copy.log_id)
            || match self.is_served(copy.node_id) {
                true => copy.is_abandoned || copy.has_siblings,
                false => self.scope != Scope::OneNode || self.absent_logs().any(|gap| gap.node_id == copy.node_id),
            }
    }

    /// True if a file of this copy may have records that its node has lost, evicted or retired. `sequences` ends with
    /// `u64::MAX` for the last file, and `first_ms` is 0 if it is not known.
    pub fn needs_file(&self, copy: &Archive, sequences: Range<u64>, first_ms: u64) -> bool {
        let overlaps = |gap: &Gap| {
            gap.log_id == copy.log_id && sequences.start <= gap.last_sequence && gap.first_sequence < sequences.end
        };
        let is_retired = first_ms.max(self.period_ms.start) < self.retired_ms() && sequences.end < u64::MAX;
        self.reported.iter().any(overlaps) || self.is_served(copy.node_id) && is_retired
    }
}

/// Deciding.
impl Facts {
    /// Returns the gaps that concern the query and that no archive fills.
    pub fn assess(&self) -> Assessment {
        let accepted = Vec::from_iter(self.accepted.iter().filter_map(|it| Some((Gap::from(it.gap.clone()?), it))));
        let with_acceptance = |gap: Gap| {
            let acceptance = accepted.iter().find(|(wider, _)| wider.includes(&gap)).map(|(_, it)| (*it).clone());
            let acceptance = acceptance.filter(|_| !self.has_skipped_store());
            (gap, acceptance)
        };
        let gaps = self.gaps().into_iter().map(with_acceptance).collect();
        Assessment { gaps }
    }

    /// True if a node has an archive that was not read. It may fill any gap, even one that is accepted.
    pub fn has_skipped_store(&self) -> bool {
        self.nodes.iter().any(|node| node.has_archive && !self.stored_logs.contains(&node.log_id))
    }

    fn gaps(&self) -> Vec<Gap> {
        let parts = self.reported.iter().filter(|gap| !gap.is_whole_log());
        let absent = self.absent_logs().filter(|gap| !self.archives.iter().any(|archive| archive.accounts_for(gap)));
        let of_archives = self.archives.iter().flat_map(|archive| self.gaps_of(archive));
        let (mut gaps, needed_ms) = (self.earlier.clone(), self.period_ms.start.max(self.retired_ms()));
        for gap in parts.chain(absent).cloned().chain(self.forgotten_logs()).chain(of_archives) {
            if gap.from_ms.unwrap_or(0).max(self.retired_ms()) < self.period_ms.end
                && gap.until_ms.is_none_or(|until_ms| until_ms >= self.period_ms.start)
                && !self.precedes_alert(&gap)
                && !self.archives.iter().any(|archive| archive.fills(&gap, needed_ms))
            {
                add_gap(&mut gaps, gap);
            }
        }
        gaps
    }

    /// True if the gap ended before the alert was created. No gap is too late for an alert: its history and hit notices
    /// outlast it, and a node that lags may still disclose it.
    fn precedes_alert(&self, gap: &Gap) -> bool {
        let is_end_of =
            |log: &Gap| (log.kind, log.node_id, log.until_ms) == (GapKind::Removed, gap.node_id, gap.until_ms);
        // Anchors have the replicated time, like the alert. Every other end is by a node's own clock.
        let is_by_anchor = gap.kind == GapKind::Overwritten || self.former_logs.iter().any(is_end_of);
        let margin_ms = if is_by_anchor { 0 } else { CLOCK_BEHIND_MS_MAX };
        gap.until_ms.is_some_and(|until_ms| Some(until_ms.saturating_add(margin_ms)) < self.alert_created_ms)
    }

    fn retired_ms(&self) -> u64 {
        self.nodes.iter().filter_map(|node| field_ms(&node.retired_before)).max().unwrap_or(0)
    }

    /// True if a node has answered for this id. A rejoined node leaves out a former id whose whole log it has read.
    fn is_served(&self, id: u64) -> bool {
        let is_current = |node| !self.reported.iter().any(|gap| (gap.node_id, gap.kind) == (node, GapKind::NoQuorum));
        let former = Vec::from_iter(self.former_logs.iter().filter(|gap| gap.node_id == id));
        // It also leaves out an id that a restore forgot, so it must have records from that id's time.
        let may_hold = |node: &pb::AuditCoverage, gap: &Gap| {
            let earliest_end_ms = gap.until_ms.unwrap_or(0).saturating_sub(LINGERING_MS + CLOCK_BEHIND_MS_MAX);
            gap.kind != GapKind::Forgotten || field_ms(&node.from).is_some_and(|from_ms| from_ms < earliest_end_ms)
        };
        let has_read = |node: &pb::AuditCoverage| {
            node::is_successor(node.node_id, id)
                && is_current(node.node_id)
                && !self.reporters.contains(&(node.node_id, id))
                && former.iter().any(|gap| may_hold(node, gap))
        };
        self.nodes.iter().any(|node| node.node_id == id || has_read(node))
    }

    /// The gaps that are whole logs.
    fn absent_logs(&self) -> impl Iterator<Item = &Gap> {
        let unserved = self.former_logs.iter().filter(|gap| !self.is_served(gap.node_id));
        self.reported.iter().filter(|gap| gap.is_whole_log()).chain(unserved)
    }

    /// What an archive lacks, if nothing else has answered for its log.
    fn gaps_of(&self, archive: &Archive) -> Vec<Gap> {
        let absent = self.absent_logs().filter(|gap| archive.is_of(gap)).last();
        // Of several logs under one id, its node has answered for the newest.
        let began_ms = |it: &Archive| it.runs.first().map(|run| run.first_ms);
        let siblings = self.archives.iter().filter(|it| it.node_id == archive.node_id && it.log_id != archive.log_id);
        let unexplained = siblings.filter(|it| !self.reported.iter().any(|gap| gap.is_whole_log() && it.is_of(gap)));
        let next_ms = unexplained.filter_map(began_ms).filter(|it| Some(*it) > began_ms(archive)).min();
        let is_answered =
            absent.is_none() && self.is_served(archive.node_id) && !archive.is_abandoned && next_ms.is_none();
        let is_in_scope = self.scope == Scope::Archives || archive.is_stored() || absent.is_some();
        if is_answered || !archive.is_whole || !is_in_scope {
            return Vec::new();
        }
        // An offline query of directories asks only what they hold, unless it names an end.
        let has_end = archive.is_stored() || self.period_ms.end < u64::MAX;
        let is_needed = |end: &Gap| absent.is_some() || has_end && end.from_ms.unwrap_or(0) >= self.retired_ms();
        let until_ms = absent.map_or(archive.abandoned_ms.or(next_ms), |gap| gap.until_ms);
        let bounded = |end: Gap| Gap { until_ms: until_ms.filter(|_| until_ms >= end.from_ms), ..end };
        let end = archive.open_end().filter(is_needed).map(bounded);
        archive.holes().filter(|hole| hole.until_ms > Some(self.retired_ms())).chain(end).collect()
    }

    /// The logs that a closing record names, but no node or archive accounts for.
    fn forgotten_logs(&self) -> impl Iterator<Item = Gap> {
        // A restore may have forgotten the id, and another node may have it now.
        let is_known = |incarnation: &str, lineage: &[u64]| {
            lineage.contains(&fingerprint(incarnation)) || self.archives.iter().any(|it| it.incarnation == incarnation)
        };
        let is_witness =
            |it: &&Archive| self.scope == Scope::Cluster || self.scope == Scope::Archives && it.is_stored();
        let archives = self.archives.iter().filter(is_witness);
        let unknown = archives.flat_map(|it| it.members.until(0).filter(|(_, data, _)| !is_known(data, &it.lineage)));
        let ends = unknown.map(|(id, _, until_ms)| (id, until_ms + LINGERING_MS));
        let named = BTreeSet::from_iter(ends.filter(|(_, until_ms)| *until_ms > self.retired_ms()));
        let gap = |(node_id, until_ms)| Gap { node_id, until_ms: Some(until_ms), ..Gap::new(GapKind::Forgotten, "") };
        named.into_iter().rev().map(gap)
    }
}

/// Pages and nodes may report one gap with different ends. The latest counts.
fn add_gap(gaps: &mut Vec<Gap>, gap: Gap) {
    // Marks with different ends are different events.
    let is_mark = matches!(gap.kind, GapKind::RolledBack | GapKind::NotCompared);
    let is_same =
        |known: &&mut Gap| **known == gap || !is_mark && **known == Gap { until_ms: known.until_ms, ..gap.clone() };
    match gaps.iter_mut().find(is_same) {
        Some(known) => known.until_ms = known.until_ms.zip(gap.until_ms).map(|(one, other)| one.max(other)),
        None => gaps.push(gap),
    }
}

#[cfg(test)]
mod tests {
    use alert_core::{alert::time::from_ms, audit::Anchor};

    use super::*;
    use crate::{NOT_COMPARED, ROLLED_BACK};

    #[test]
    fn the_mark_of_an_earlier_copy_hides_no_later_one() {
        for name in [ROLLED_BACK, NOT_COMPARED] {
            let mut facts = Facts::new(Scope::Archives, 2000..u64::MAX);
            for mark in [b"1000", b"3000", b"3000"] {
                facts.add_archive(Archive { marks: vec![Gap::of_mark(name, mark)], ..Archive::default() });
            }
            assert_eq!(facts.gaps(), [Gap::of_mark(name, b"3000")]);
        }
    }

    #[test]
    fn a_successor_that_is_silent_about_a_forgotten_id_must_be_old_enough_to_hold_its_log() {
        let (left_ms, node) = (10 * LINGERING_MS, |node_id| pb::AuditCoverage { node_id, ..Default::default() });
        let log = Gap { node_id: 3, until_ms: Some(left_ms + LINGERING_MS), ..Gap::new(GapKind::Forgotten, "") };
        for (first_record_ms, is_complete) in [(1, true), (left_ms + 1, false)] {
            let mut facts = Facts::new(Scope::Cluster, 0..u64::MAX);
            facts.add_node(Some(pb::AuditCoverage { removed_nodes: vec![log.clone().into()], ..node(1_000_001) }));
            facts.add_node(Some(pb::AuditCoverage { from: Some(from_ms(first_record_ms)), ..node(1_000_003) }));
            assert_eq!(facts.assess().is_complete(), is_complete);
        }
    }

    /// Node 2 was rolled back twice, and has then rejoined.
    fn after_two_rollbacks(scope: Scope) -> Facts {
        let anchor = |(sequence, minute): (u64, u64)| Anchor { sequence, head: [0; 32], at_ms: minute * 60_000 };
        let anchors = [10, 5, 12, 6, 20].into_iter().zip(1..).map(anchor).collect();
        let successor = Member { is_present: true, anchors: vec![anchor((1, 9))], ..Member::default() };
        let members = [(2, Member { anchors, ..Member::default() }), (1_000_002, successor)].into();
        let node = NodeFacts { node_id: 1_000_002, now_ms: u64::MAX, members, ..NodeFacts::default() };
        let mut facts = Facts::new(scope, 0..u64::MAX);
        facts.add_node(Some(node.coverage(Default::default())));
        facts
    }

    #[test]
    fn a_rollback_outlasts_a_rejoin_and_a_copy_of_the_log_and_each_is_accepted_alone() {
        for scope in [Scope::Cluster, Scope::OneNode] {
            let mut facts = after_two_rollbacks(scope);
            let kinds = |facts: &Facts| Vec::from_iter(facts.gaps().iter().map(|gap| gap.kind));
            assert_eq!(kinds(&facts), [GapKind::Overwritten, GapKind::Overwritten, GapKind::Removed]);
            let runs =
                vec![Run { may_follow: true, first_sequence: 1, first_ms: 0, last_sequence: 21, last_ms: 500_000 }];
            facts.add_archive(Archive { node_id: 2, is_whole: true, is_closed: true, runs, ..Archive::default() });
            assert_eq!(kinds(&facts), [GapKind::Overwritten; 2]);
            facts.accepted.push(pb::AcceptedAuditGap { gap: facts.gaps().pop().map(Into::into), ..Default::default() });
            assert_eq!(Vec::from_iter(facts.assess().gaps.iter().map(|it| it.1.is_some())), [false, true]);
        }
    }

    #[test]
    fn an_accepted_gap_counts_again_in_an_answer_that_skipped_the_archive() {
        let gap = pb::AuditGap::from(Gap::deleted("log", 1..9, None, Some(5)).unwrap());
        let mut facts = Facts::new(Scope::Cluster, 0..u64::MAX);
        let (missing, log_id) = (vec![gap.clone()], "log".into());
        facts.add_node(Some(pb::AuditCoverage { missing, log_id, has_archive: true, ..Default::default() }));
        facts.accepted.push(pb::AcceptedAuditGap { gap: Some(gap), ..Default::default() });
        assert!(facts.assess().has_unaccepted_gap());
        facts.stored_logs.insert("of another store".into());
        assert!(facts.assess().has_unaccepted_gap());
        facts.stored_logs.insert("log".into());
        assert!(!facts.assess().has_unaccepted_gap());
    }

    #[test]
    fn no_loss_is_accepted_in_advance() {
        let deleted = |end, until_ms| Gap::deleted("log", 1..end, None, until_ms).unwrap();
        assert!(deleted(9, Some(5)).includes(&deleted(9, Some(5))));
        assert!(!deleted(u64::MAX, None).includes(&deleted(9, Some(5))));
        assert!(deleted(9, Some(5)).check_acceptable(4).is_err());
        assert!(Gap::unreadable_file("log".into(), 1, 8, "corrupt").check_acceptable(u64::MAX).is_err());
    }

    #[test]
    fn files_are_complete_if_they_start_the_log_or_the_period() {
        let is_complete = |first, from_ms| Facts::of_files(first, from_ms).assess().is_complete();
        assert!(is_complete((1, 50), 0) && is_complete((7, 50), 50) && is_complete((7, 50), 51));
        assert!(!is_complete((7, 50), 49));
    }
}
