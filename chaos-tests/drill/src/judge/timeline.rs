//! Derives the leaders and the outages of nodes from the polls.

use serde::Serialize;

use crate::recording::Recording;

/// A node that is unavailable for this long had an outage. It is longer than one poll's timeout.
const OUTAGE_MIN_US: u64 = 1_500_000;

/// One node's time as the newest leader.
#[derive(Debug, Clone, Serialize)]
pub struct Leadership {
    pub node: u64,
    pub term: u64,
    pub from_us: u64,
    /// The last time that it said it leads.
    pub until_us: u64,
}

/// A time in which a node did not answer or was not ready.
#[derive(Debug, Clone, Serialize)]
pub struct Outage {
    pub node: u64,
    pub from_us: u64,
    pub until_us: u64,
}

pub(super) fn leaders(recording: &Recording) -> Vec<Leadership> {
    let (mut leaders, mut era) = (Vec::<Leadership>::new(), (0, 0));
    for (poll, status) in recording.statuses().filter(|(_, status)| status.leads) {
        if status.era() > era {
            era = status.era();
            let at_us = poll.returned_us;
            leaders.push(Leadership { node: poll.node, term: status.term, from_us: at_us, until_us: at_us });
        } else if let Some(last) = leaders.last_mut().filter(|last| last.node == poll.node) {
            last.until_us = poll.returned_us;
        }
    }
    leaders
}

/// Ordered by their start.
pub(super) fn outages(recording: &Recording) -> Vec<Outage> {
    let mut outages = Vec::new();
    for member in &recording.members {
        let polls: Vec<_> = recording.polls.iter().filter(|poll| poll.node == member.id).collect();
        for run in polls.chunk_by(|one, next| one.is_ready() == next.is_ready()).filter(|run| !run[0].is_ready()) {
            outages.push(Outage {
                node: member.id,
                from_us: run[0].called_us,
                until_us: run[run.len() - 1].returned_us,
            });
        }
    }
    outages.retain(|outage| outage.until_us >= outage.from_us + OUTAGE_MIN_US);
    outages.sort_by_key(|outage| outage.from_us);
    outages
}
