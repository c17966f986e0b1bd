//! Merges the events of the nodes into one timeline.

use alert_client::pb::NodeEventKind;
use alert_proto::NodeNames;
use jiff::{SignedDuration, Timestamp};

use super::{Observed, timestamp};

/// Each node is asked for this many more events than are shown, so that the oldest lines name all who saw them.
pub const SPARE_EVENTS: u32 = 50;
/// Nodes that report the same within this time share a line.
const SAME_WITHIN: SignedDuration = SignedDuration::from_secs(2);
/// A smaller difference between clocks may be only the delay of an answer.
const SKEW_MIN: SignedDuration = SignedDuration::from_secs(1);

/// One event, as one or more nodes saw it.
#[derive(Debug)]
pub struct Entry {
    /// When the first node saw it.
    pub time: Timestamp,
    pub nodes: Vec<String>,
    pub kind: NodeEventKind,
    /// Empty unless it is about a condition.
    pub check: String,
    pub summary: String,
    pub causes: Vec<String>,
}

pub struct Timeline {
    /// Oldest first.
    pub entries: Vec<Entry>,
    /// What a reader must know of the nodes that answered.
    pub notes: Vec<String>,
}

impl Entry {
    pub fn cells(&self) -> [String; 3] {
        let cause = if self.causes.is_empty() { String::new() } else { format!(": {}", self.causes.join("; ")) };
        [time_text(self.time), self.nodes.join(", "), format!("{}{cause}", self.summary)]
    }

    /// Each node knows another part of why the leader or the membership changed. A condition's cause is its own.
    fn is_same(&self, other: &Self) -> bool {
        let is_about_cluster = matches!(self.kind, NodeEventKind::Leader | NodeEventKind::Membership);
        self.summary == other.summary && (is_about_cluster || self.causes == other.causes)
    }
}

fn time_text(time: Timestamp) -> String {
    time.strftime("%b %d %H:%M:%S%.3f").to_string()
}

/// The last `entries_max` entries. A node whose clock is wrong is put on the time of the median clock.
pub fn merge(observed: &[Observed], names: &NodeNames, entries_max: usize) -> Timeline {
    let answered = Vec::from_iter(observed.iter().filter_map(|it| Some((it, it.answer.as_ref().ok()?))));
    let mut offsets = Vec::from_iter(answered.iter().map(|(it, _)| it.clock_offset));
    // This machine's clock decides between two nodes.
    offsets.extend(offsets.len().is_multiple_of(2).then_some(SignedDuration::ZERO));
    offsets.sort();
    let (mut all, mut notes, mut starts) = (Vec::new(), Vec::new(), Vec::new());
    for (node, answer) in answered {
        let name = names.of(node.node_id);
        let skew = Some(node.clock_offset - offsets[offsets.len() / 2]).filter(|it| it.abs() >= SKEW_MIN);
        notes.extend(
            skew.map(|it| format!("the clock of {name} is off by {:+} s; its times are corrected", it.as_secs())),
        );
        let time = |time: Option<_>| {
            timestamp(time.unwrap_or_default()).checked_sub(skew.unwrap_or_default()).unwrap_or_default()
        };
        all.extend(answer.events.iter().map(|event| Entry {
            time: time(event.time),
            nodes: vec![name.clone()],
            kind: event.kind(),
            check: event.check.clone(),
            summary: event.summary.clone(),
            causes: Vec::from_iter(Some(event.cause.clone()).filter(|it| !it.is_empty())),
        }));
        starts.push((name, time(answer.events_since)));
    }
    all.sort_by_key(|it| it.time);
    let mut entries = all.into_iter().fold(Vec::new(), add);
    entries.drain(..entries.len().saturating_sub(entries_max));
    for (name, since) in starts {
        if entries.first().is_some_and(|first| since.duration_since(first.time) > SAME_WITHIN) {
            notes.push(format!("the events of {name} before {} are only in its log", time_text(since)));
        }
    }
    let brief: u32 = observed.iter().flat_map(|it| &it.answer).map(|it| it.brief_events).sum();
    notes.extend(
        (brief > 0).then(|| format!("{brief} brief events are left out; 'alertctl cluster events --all' has them")),
    );
    Timeline { entries, notes }
}

/// Adds one node's event. It joins no line above that node's previous one on the same matter, so the last is current.
fn add(mut entries: Vec<Entry>, new: Entry) -> Vec<Entry> {
    let is_previous = |it: &Entry| (it.kind, &it.check) == (new.kind, &new.check) && it.nodes.contains(&new.nodes[0]);
    let is_open = |it: &&mut Entry| new.time.duration_since(it.time) <= SAME_WITHIN && !is_previous(it);
    match entries.iter_mut().rev().take_while(is_open).filter(|it| it.is_same(&new)).last() {
        Some(same) => {
            same.nodes.extend(new.nodes);
            same.nodes.sort();
            same.causes.extend(new.causes.into_iter().find(|it| !same.causes.contains(it)));
        }
        None => entries.push(new),
    }
    entries
}

#[cfg(test)]
mod tests {
    use alert_client::pb;

    use super::*;

    /// A node that started at `since_s`. Each event is its time in seconds, its summary and its cause.
    fn node(node_id: u64, clock_offset_s: i64, since_s: i64, events: &[(i64, &str, &str)]) -> Observed {
        let time = |seconds: i64| Some(prost_types::Timestamp { seconds: seconds + clock_offset_s, nanos: 0 });
        let event = |&(seconds, summary, cause): &(i64, &str, &str)| pb::NodeEvent {
            time: time(seconds),
            kind: if summary.contains("leader") { NodeEventKind::Leader } else { NodeEventKind::Readiness }.into(),
            summary: summary.into(),
            cause: cause.into(),
            check: String::new(),
        };
        let events = events.iter().map(event).collect();
        let answer = Ok(pb::Observation { events, events_since: time(since_s), ..Default::default() });
        Observed { node_id, answer, clock_offset: SignedDuration::from_secs(clock_offset_s) }
    }

    fn lines(observed: &[Observed], entries_max: usize) -> Vec<String> {
        let timeline = merge(observed, &NodeNames::from_iter([(1, "a"), (2, "b"), (3, "c")]), entries_max);
        let entries = timeline.entries.iter().map(|it| it.cells().join("|").replace("Jan 01 00:00:", ""));
        entries.chain(timeline.notes).collect()
    }

    #[test]
    fn equal_events_share_a_line_and_a_wrong_clock_reorders_nothing() {
        let observed = [
            node(1, 0, 0, &[(10, "not ready", "disk"), (11, "b is the leader", "a is not fit"), (30, "ready", "")]),
            node(
                2,
                3600,
                0,
                &[(10, "not ready", "quorum"), (12, "b is the leader", "a transferred"), (20, "ready", "")],
            ),
            node(3, 0, 19, &[(20, "ready", "")]),
        ];
        let expected = [
            "10.000|a|not ready: disk",
            "10.000|b|not ready: quorum",
            "11.000|a, b|b is the leader: a is not fit; a transferred",
            "20.000|b, c|ready",
            "30.000|a|ready",
            "the clock of b is off by +3600 s; its times are corrected",
            "the events of c before Jan 01 00:00:19.000 are only in its log",
        ];
        assert_eq!(lines(&observed, 50), expected);
        assert_eq!(lines(&observed, 2), expected[3..6]);
    }

    #[test]
    fn a_node_that_flaps_keeps_the_order_of_its_events() {
        let first = node(1, 0, 0, &[(1, "ready", "")]);
        let second = node(2, 0, 0, &[(2, "not ready", ""), (2, "ready", ""), (3, "not ready", "")]);
        let expected = ["01.000|a|ready", "02.000|b|not ready", "02.000|b|ready", "03.000|b|not ready"];
        assert_eq!(lines(&[first, second], 50), expected);
    }
}
