//! Judges each link between two members from both of its ends.

use std::time::Duration;

use alert_client::pb;
use alert_proto::NodeNames;

use super::Observed;

#[derive(Debug, PartialEq)]
pub enum State {
    Works,
    /// With the reason of each end that gives one.
    Broken(String),
    /// Neither end was heard.
    Unknown,
}

pub struct Link {
    pub ends: [String; 2],
    pub sites: [String; 2],
    /// The longer of the two measurements.
    pub round_trip: Option<Duration>,
    pub state: State,
}

pub const HEAD: [&str; 4] = ["LINK", "SITES", "ROUND TRIP", "STATE"];

impl Link {
    pub fn cells(&self) -> [String; 4] {
        let state = match &self.state {
            State::Works => "works".into(),
            State::Broken(reason) => format!("BROKEN: {reason}"),
            State::Unknown => "not known".into(),
        };
        [self.ends.join(" - "), self.sites.join(" - "), self.round_trip.map_or("?".into(), milliseconds), state]
    }
}

fn milliseconds(time: Duration) -> String {
    format!("{:.1} ms", time.as_secs_f64() * 1000.0)
}

/// Every pair of members. A link is broken if either end says so.
pub fn all(members: &[pb::TopologyNode], observed: &[Observed], names: &NodeNames) -> Vec<Link> {
    let end = |from: u64, to: u64| {
        let answer = observed.iter().find(|it| it.node_id == from)?.answer.as_ref().ok()?;
        Some((from, answer.links.iter().find(|link| link.node_id == to)?))
    };
    let link = |pair: [&pb::TopologyNode; 2]| {
        let [a, b] = pair.map(|it| it.node_id);
        let ends = Vec::from_iter([end(a, b), end(b, a)].into_iter().flatten());
        let problems = ends.iter().filter(|(_, it)| !it.problem.is_empty());
        let problems = problems.map(|(from, it)| names.in_text(&format!("at node {from}, {}", it.problem)));
        let state = match Vec::from_iter(problems) {
            _ if ends.is_empty() => State::Unknown,
            problems if problems.is_empty() => State::Works,
            problems => State::Broken(problems.join("; ")),
        };
        let round_trip = ends.iter().filter_map(|(_, it)| it.round_trip?.try_into().ok()).max();
        Link { ends: [a, b].map(|id| names.of(id)), sites: pair.map(|it| it.data_centre.clone()), round_trip, state }
    };
    members.iter().enumerate().flat_map(|(at, a)| members[at + 1..].iter().map(move |b| [a, b])).map(link).collect()
}

pub fn summary(links: &[Link]) -> String {
    let working = Vec::from_iter(links.iter().filter(|it| it.state == State::Works));
    let slowest = working.iter().filter_map(|it| Some((it.round_trip?, it.ends.join(" - ")))).max();
    let slowest = slowest.map(|(time, ends)| format!(" The slowest is {ends}, with {}.", milliseconds(time)));
    format!("{} of {} links work.{}", working.len(), links.len(), slowest.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_end_can_break_a_link_and_an_unheard_link_does_not_work() {
        let member = |node_id| pb::TopologyNode { node_id, name: format!("n{node_id}"), ..Default::default() };
        let members = [1, 2, 3, 4].map(member);
        let link = |node_id, ms, problem: &str| pb::NodeLink {
            node_id,
            round_trip: Duration::from_millis(ms).try_into().ok(),
            problem: problem.into(),
        };
        let seen = |id, links| Observed::new(id, Ok(pb::Observation { links, ..Default::default() }));
        let observed = [
            seen(1, vec![link(2, 5, ""), link(3, 9, ""), link(4, 7, "")]),
            seen(2, vec![link(1, 6, "it drops large packets")]),
        ];
        let links = all(&members, &observed, &super::super::names(&members));
        assert_eq!(links[0].cells()[2..], ["6.0 ms", "BROKEN: at n2, it drops large packets"]);
        assert_eq!(links[5].state, State::Unknown);
        assert_eq!(summary(&links), "2 of 6 links work. The slowest is n1 - n3, with 9.0 ms.");
    }
}
