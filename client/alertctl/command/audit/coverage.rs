//! Which nodes and periods an audit answer covers, and which it lacks.

use std::{collections::BTreeSet, ops::Range};

use alert_base::time::{field_ms, from_ms, iso_text};
use alert_client::{Timestamp, json, pb};
use alert_cluster_config::identity::first_id;

use super::{archive::Archive, copy::LogCopy};
use crate::{
    App,
    exit::Exit,
    output::{Output, say},
};

/// A former member is assumed to have written no record later than this after it left.
const LINGERING_MS: u64 = 60 * 60 * 1000;

/// Collected while the nodes and archives are read.
#[derive(Default)]
pub struct Coverage {
    from_ms: u64,
    until_ms: u64,
    nodes: Vec<pb::AuditCoverage>,
    archives: Vec<Archive>,
    gaps: Vec<pb::AuditGap>,
    /// The logs of former members, as any node reports them.
    removed: Vec<pb::AuditGap>,
    /// Pairs of a node, and a former member whose log it reports.
    reporters: BTreeSet<(u64, u64)>,
    /// The final gaps of earlier queries.
    earlier: Vec<pb::AuditGap>,
    is_of_one_node: bool,
    /// No node is asked.
    pub is_offline: bool,
    /// A node answered without stating its coverage.
    pub has_silent_node: bool,
    /// The addresses of the nodes that did not answer.
    pub unreachable: Vec<String>,
}

impl Coverage {
    /// For a time range of the running nodes alone.
    pub fn between(from: &Option<Timestamp>, until: &Option<Timestamp>) -> Self {
        Self { from_ms: field_ms(from).unwrap_or(0), until_ms: field_ms(until).unwrap_or(u64::MAX), ..Self::default() }
    }

    pub(super) fn period_ms(&self) -> Range<u64> {
        self.from_ms..self.until_ms
    }

    fn retired_ms(&self) -> u64 {
        self.nodes.iter().filter_map(|node| field_ms(&node.retired_before)).max().unwrap_or(0)
    }

    /// Grows with each new gap.
    pub(super) fn version(&self) -> usize {
        self.gaps.len() + self.reporters.len()
    }

    pub(super) fn add_archive(&mut self, archive: Archive) {
        archive.copy.marked.iter().for_each(|gap| add_gap(&mut self.gaps, gap.clone()));
        match self.archives.iter_mut().find(|it| it.copy.reader.is_some() && it.copy.name == archive.copy.name) {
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

    /// True if a node has answered for this id. A rejoined node leaves out a former id whose whole log it has read.
    fn is_served(&self, id: u64) -> bool {
        let is_current = |node: u64| !self.gaps.iter().any(|gap| gap.node_id == node && gap.log_id == "unconfirmed");
        let is_removed = self.removed.iter().any(|gap| gap.node_id == id);
        self.nodes.iter().map(|it| it.node_id).any(|node| {
            node == id
                || is_removed
                    && node > id
                    && first_id(node) == first_id(id)
                    && is_current(node)
                    && !self.reporters.contains(&(node, id))
        })
    }

    /// The gaps that are whole logs.
    fn absent_logs(&self) -> impl Iterator<Item = &pb::AuditGap> {
        self.gaps
            .iter()
            .filter(|gap| is_whole_log(gap))
            .chain(self.removed.iter().filter(|gap| !self.is_served(gap.node_id)))
    }

    pub(super) fn needs_whole(&self, copy: &LogCopy) -> bool {
        copy.reader.is_none()
            || self.absent_logs().any(|gap| gap.log_id == copy.log_id)
            || if self.is_served(copy.node_id) { copy.is_abandoned || copy.has_siblings } else { !self.is_of_one_node }
    }

    /// True if the file at `place` may have records that its node has lost, evicted or retired.
    pub(super) fn needs_file(&self, copy: &LogCopy, place: usize) -> bool {
        let first = |place: usize| copy.files.get(place).and_then(|it| it.first_sequence()).unwrap_or(u64::MAX);
        let overlaps = |gap: &pb::AuditGap| {
            gap.log_id == copy.log_id && first(place) <= gap.last_sequence && gap.first_sequence < first(place + 1)
        };
        let from_ms = copy.span(&copy.files[place]).map_or(0, |it| it.min_ms).max(self.from_ms);
        self.gaps.iter().any(overlaps)
            || self.is_served(copy.node_id) && from_ms < self.retired_ms() && place + 1 < copy.files.len()
    }

    /// Adds what a node says of itself in one page. Nodes of release 0.1.0 say nothing.
    pub fn add_node(&mut self, app: &App, node: Option<pb::AuditCoverage>) {
        let Some(mut node) = node else {
            self.has_silent_node = true;
            return;
        };
        let (missing, removed) = (std::mem::take(&mut node.missing), std::mem::take(&mut node.removed_nodes));
        self.is_of_one_node = app.client.defaults().only_node.is_some();
        missing.into_iter().for_each(|gap| add_gap(&mut self.gaps, gap));
        for gap in removed.into_iter().filter(|_| !self.is_of_one_node) {
            self.reporters.insert((node.node_id, gap.node_id));
            add_gap(&mut self.removed, gap);
        }
        self.nodes.retain(|known| known.node_id != node.node_id);
        self.nodes.push(node);
        self.nodes.sort_by_key(|node| node.node_id);
    }

    /// Adds the coverage of another query of the same logs and time range.
    pub fn merge(&mut self, later: Self) {
        let earlier = std::mem::replace(self, later);
        self.has_silent_node |= earlier.has_silent_node;
        self.earlier = earlier.gaps();
        self.unreachable.extend(earlier.unreachable);
    }

    pub fn add_unreachable(&mut self, address: &str, why: &str) {
        self.unreachable.push(address.into());
        self.gaps.push(pb::AuditGap { reason: format!("{address}: {why}"), ..Default::default() });
    }

    /// What an archive lacks, if nothing else has answered for its log.
    fn gaps_of(&self, archive: &Archive) -> Vec<pb::AuditGap> {
        let (absent, is_stored) =
            (self.absent_logs().filter(|gap| archive.is_of(gap)).last(), archive.copy.reader.is_some());
        // Of several logs under one id, its node has answered for the newest.
        let (copy, began_ms) = (&archive.copy, |it: &Archive| it.runs.first().map(|run| run.first_ms));
        let siblings =
            self.archives.iter().filter(|it| it.copy.node_id == copy.node_id && it.copy.log_id != copy.log_id);
        let unexplained = siblings.filter(|it| !self.gaps.iter().any(|gap| is_whole_log(gap) && it.is_of(gap)));
        let next_ms = unexplained.filter_map(began_ms).filter(|it| Some(*it) > began_ms(archive)).min();
        let is_answered = absent.is_none() && self.is_served(copy.node_id) && !copy.is_abandoned && next_ms.is_none();
        if is_answered || !archive.is_whole || !(self.is_offline || is_stored || absent.is_some()) {
            return Vec::new();
        }
        // An offline query of directories asks only what they hold, unless it names an end.
        let end = archive.open_end().filter(|end| {
            absent.is_some()
                || (is_stored || self.until_ms < u64::MAX) && field_ms(&end.from).unwrap_or(0) >= self.retired_ms()
        });
        let until = absent.map_or(copy.abandoned_ms.or(next_ms).map(from_ms), |gap| gap.until);
        let end =
            end.map(|end| pb::AuditGap { until: until.filter(|_| field_ms(&until) >= field_ms(&end.from)), ..end });
        archive.holes().filter(|hole| field_ms(&hole.until) > Some(self.retired_ms())).chain(end).collect()
    }

    /// The logs that a closing record names, but no node or archive accounts for.
    fn forgotten_logs(&self) -> impl Iterator<Item = pb::AuditGap> {
        // A restore may have forgotten the id, and another node may have it now.
        let is_known = |incarnation: &str, lineage: &[u64]| {
            lineage.contains(&alert_audit::fingerprint(incarnation))
                || self.archives.iter().any(|it| it.copy.incarnation == incarnation)
        };
        let archives =
            self.archives.iter().filter(|it| !self.is_of_one_node && (!self.is_offline || it.copy.reader.is_some()));
        let unknown =
            archives.flat_map(|it| it.members.until(0).filter(|(_, data, _)| !is_known(data, &it.copy.lineage)));
        let mut named = Vec::from_iter(
            unknown.map(|(id, _, until_ms)| (id, until_ms + LINGERING_MS)).filter(|it| it.1 > self.retired_ms()),
        );
        named.sort();
        named.into_iter().rev().map(|(node_id, until_ms)| pb::AuditGap {
            node_id,
            reason: "another log names it as a member, but its own log was not read".into(),
            until: Some(from_ms(until_ms)),
            ..Default::default()
        })
    }

    /// The gaps that overlap the time range and that no archive fills.
    pub fn gaps(&self) -> Vec<pb::AuditGap> {
        let absent = self.absent_logs().filter(|gap| !self.archives.iter().any(|archive| archive.accounts_for(gap)));
        let reported =
            self.gaps.iter().filter(|gap| !is_whole_log(gap)).chain(absent).cloned().chain(self.forgotten_logs());
        let (mut gaps, needed_ms) = (self.earlier.clone(), self.from_ms.max(self.retired_ms()));
        for gap in reported.chain(self.archives.iter().flat_map(|archive| self.gaps_of(archive))) {
            if field_ms(&gap.from).unwrap_or(0).max(self.retired_ms()) < self.until_ms
                && field_ms(&gap.until).is_none_or(|until| until >= self.from_ms)
                && !self.archives.iter().any(|archive| archive.fills(&gap, needed_ms))
            {
                add_gap(&mut gaps, gap);
            }
        }
        gaps
    }

    pub fn covered(&self) -> impl Iterator<Item = pb::AuditCoverage> {
        self.nodes.iter().cloned().chain(self.archives.iter().map(Archive::period))
    }

    /// Adds the keys "covered" and "missing" to a JSON answer.
    pub fn add_to(&self, answer: &mut serde_json::Value) {
        answer["covered"] = self.covered().map(|node| json::to_value(&node)).collect();
        answer["missing"] = self.gaps().iter().map(json::to_value).collect();
    }

    /// Says on standard error what is covered and what is missing, and returns the exit code for it.
    pub fn report(&self, output: Output) -> Exit {
        let time = |time: &Option<Timestamp>, unknown: &str| field_ms(time).map_or(unknown.to_owned(), iso_text);
        for node in self.covered().filter(|_| !output.is_json()) {
            let period = match node.from {
                Some(_) => format!("from {} to {}", time(&node.from, ""), time(&node.until, "")),
                None => "with no records".to_owned(),
            };
            let retired =
                field_ms(&node.retired_before).map(|ms| format!("; records before {} are retired", iso_text(ms)));
            say(format_args!("covered: {} {period}{}", node.node, retired.unwrap_or_default()));
        }
        for archive in self.archives.iter().filter(|it| self.is_offline && !it.is_closed) {
            say(format_args!(
                "open-ended: {} has no closing record, so its node may have later records",
                archive.copy.name
            ));
        }
        if self.is_offline {
            say("No node was asked, so a log that these archives lack may not be reported.");
        }
        if self.has_silent_node {
            say("warning: nodes of release 0.1.0 do not report missing records; upgrade them");
        }
        let gaps = self.gaps();
        for gap in gaps.iter().map(alert_client::present::escaped) {
            match gap.node_id {
                0 => say(format_args!("MISSING: {}", gap.reason)),
                id => {
                    let (from, until) = (time(&gap.from, "its start"), time(&gap.until, "its end"));
                    say(format_args!("MISSING: node {id} from {from} to {until}: {}", gap.reason));
                }
            }
        }
        if gaps.is_empty() {
            return Exit::Ok;
        }
        say("The answer is incomplete. Add archives with --store or --archive, or narrow the range with --from.");
        Exit::Partial
    }
}

fn is_whole_log(gap: &pb::AuditGap) -> bool {
    gap.first_sequence == 0 && !gap.log_id.is_empty()
}

fn add_gap(gaps: &mut Vec<pb::AuditGap>, gap: pb::AuditGap) {
    // The end of a gap that is still open moves from page to page. Marks with different ends are different events.
    let is_marked = [alert_audit::ROLLED_BACK, alert_audit::NOT_COMPARED].contains(&&*gap.log_id);
    let is_same = |known: &pb::AuditGap| *known == pb::AuditGap { until: known.until, ..gap.clone() };
    if !gaps.iter().any(|known| is_same(known) && (!is_marked || known.until == gap.until)) {
        gaps.push(gap);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mark_of_an_earlier_copy_hides_no_later_one() {
        for name in [alert_audit::ROLLED_BACK, alert_audit::NOT_COMPARED] {
            let mut coverage = Coverage::between(&Some(from_ms(2000)), &None);
            for mark in [b"1000", b"3000", b"3000"] {
                add_gap(&mut coverage.gaps, alert_audit::rollback_gap(name, mark));
            }
            assert_eq!(coverage.gaps(), [alert_audit::rollback_gap(name, b"3000")]);
        }
    }
}
