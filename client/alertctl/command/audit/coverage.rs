//! Which nodes and periods an audit answer covers, and which it lacks.

use alert_base::time::{field_ms, iso_text};
use alert_client::{Timestamp, json, pb};

use super::archive::Archive;
use crate::{
    App,
    exit::Exit,
    output::{Output, say},
};

/// Collected while the nodes and archives are read.
#[derive(Default)]
pub struct Coverage {
    from_ms: u64,
    until_ms: u64,
    nodes: Vec<pb::AuditCoverage>,
    archives: Vec<Archive>,
    gaps: Vec<pb::AuditGap>,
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

    /// Beside running nodes, an archive needs to hold only what they lack.
    pub(super) fn add_archive(&mut self, archive: Archive, is_offline: bool) {
        if is_offline {
            self.gaps.extend(archive.coverage().missing);
            self.gaps.extend(archive.gap_at_end().filter(|_| self.until_ms < u64::MAX));
        }
        self.archives.push(archive);
    }

    /// Adds what a node says of itself in one page. Nodes of release 0.1.0 say nothing.
    pub fn add_node(&mut self, app: &App, node: Option<pb::AuditCoverage>) {
        let Some(mut node) = node else {
            self.has_silent_node = true;
            return;
        };
        let (missing, removed) = (std::mem::take(&mut node.missing), std::mem::take(&mut node.removed_nodes));
        let is_of_cluster = app.client.defaults().only_node.is_none();
        for gap in missing.into_iter().chain(removed.into_iter().filter(|_| is_of_cluster)) {
            self.add_gap(gap);
        }
        self.nodes.retain(|known| known.node_id != node.node_id);
        self.nodes.push(node);
        self.nodes.sort_by_key(|node| node.node_id);
    }

    /// Adds the coverage of another query of the same logs and time range.
    pub fn merge(&mut self, later: Self) {
        let earlier = std::mem::replace(self, later);
        self.has_silent_node |= earlier.has_silent_node;
        self.unreachable.extend(earlier.unreachable);
        earlier.gaps.into_iter().for_each(|gap| self.add_gap(gap));
    }

    fn add_gap(&mut self, gap: pb::AuditGap) {
        // The end of a gap that is still open moves from page to page.
        if !self.gaps.iter().any(|known| *known == pb::AuditGap { until: known.until, ..gap.clone() }) {
            self.gaps.push(gap);
        }
    }

    pub fn add_unreachable(&mut self, address: &str, why: &str) {
        self.unreachable.push(address.into());
        self.gaps.push(pb::AuditGap { reason: format!("{address}: {why}"), ..Default::default() });
    }

    /// The gaps that overlap the time range and that no archive fills.
    pub fn gaps(&self) -> Vec<&pb::AuditGap> {
        let retired_ms = self.nodes.iter().filter_map(|node| field_ms(&node.retired_before)).max();
        let needed_ms = self.from_ms.max(retired_ms.unwrap_or(0));
        let is_missing = |gap: &&pb::AuditGap| {
            field_ms(&gap.from).unwrap_or(0) < self.until_ms
                && field_ms(&gap.until).is_none_or(|until| until >= self.from_ms)
                && !self.archives.iter().any(|archive| archive.fills(gap, needed_ms))
        };
        self.gaps.iter().filter(is_missing).collect()
    }

    pub fn covered(&self) -> impl Iterator<Item = pb::AuditCoverage> {
        let archives =
            self.archives.iter().map(|archive| pb::AuditCoverage { missing: Vec::new(), ..archive.coverage() });
        self.nodes.iter().cloned().chain(archives)
    }

    /// Adds the keys "covered" and "missing" to a JSON answer.
    pub fn add_to(&self, answer: &mut serde_json::Value) {
        answer["covered"] = self.covered().map(|node| json::to_value(&node)).collect();
        answer["missing"] = self.gaps().into_iter().map(json::to_value).collect();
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
        if self.has_silent_node {
            say("warning: nodes of release 0.1.0 do not report missing records; upgrade them");
        }
        let gaps = self.gaps();
        for gap in gaps.iter().map(|gap| alert_client::present::escaped(*gap)) {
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
        say("The answer is incomplete. Add copies of missing logs with --archive, or narrow the range with --from.");
        Exit::Partial
    }
}
