//! Reports each new leader and each change of the membership as an event, with its cause if this node knows it.

use std::time::Duration;

use alert_core::pb::NodeEventKind;
use alert_runtime::health::Health;
use alert_storage::types::{Membership, NodeId};
use parking_lot::Mutex;
use tokio::time::Instant;

/// A suspicion or a transfer that was this long before a leader's end has not caused it.
const CAUSE_LASTS: Duration = Duration::from_secs(10);

#[derive(Default)]
pub(crate) struct ChangesSeen {
    /// The term of the last leader that was reported.
    term: Mutex<Option<u64>>,
    leader_cause: Mutex<Option<(Instant, String)>>,
    /// Of the last change that this node began as the current leader.
    pub membership_cause: Mutex<&'static str>,
}

impl ChangesSeen {
    pub fn explain_next_leader(&self, cause: String) {
        *self.leader_cause.lock() = Some((Instant::now(), cause));
    }

    /// The leader that this node knew has gone.
    pub fn leader_ended(&self) {
        self.leader_cause.lock().take_if(|(at, _)| at.elapsed() > CAUSE_LASTS);
        *self.membership_cause.lock() = "";
    }

    pub fn leader(&self, health: &Health, id: NodeId, term: u64, is_own: bool) {
        let before = self.term.lock().replace(term);
        if before != Some(term) {
            let timed_out = is_own.then(|| "it had heard no leader for an election timeout".into());
            let cause = self.leader_cause.lock().take().map(|(_, cause)| cause).or(timed_out);
            // A node that has just started suspects a leader to which it has not connected yet.
            let cause = cause.filter(|_| before.is_some()).unwrap_or_default();
            health.record(NodeEventKind::Leader, &format!("node {id} is the leader in term {term}"), &cause);
        }
    }

    pub fn membership(&self, health: &Health, own_id: NodeId, before: &Membership, after: &Membership) {
        // A node that joins replays the changes from before its time.
        let is_news = |id: NodeId| id == own_id || before.get_node(&own_id).is_some();
        for (_, change) in differences(before, after).into_iter().filter(|(id, _)| is_news(*id)) {
            health.record(NodeEventKind::Membership, &change, *self.membership_cause.lock());
        }
    }
}

/// Each member that has changed, and how.
fn differences(before: &Membership, after: &Membership) -> Vec<(NodeId, String)> {
    let votes = |membership: &Membership, id: NodeId| membership.voter_ids().any(|voter| voter == id);
    let removed = before.nodes().filter(|(id, _)| after.get_node(id).is_none());
    let mut changes = Vec::from_iter(removed.map(|(id, node)| (*id, format!("{} (id {id}) was removed", node.name))));
    for (&id, node) in after.nodes() {
        let (name, site) = (&node.name, &node.data_centre);
        let kind = if votes(after, id) { "voter" } else { "learner" };
        let change = match before.get_node(&id) {
            None => format!("{name} (id {id}) was added at {site}, as a {kind}"),
            Some(_) if votes(before, id) != votes(after, id) => format!("{name} became a {kind}"),
            Some(known) if known != node => format!("{name} moved to {} at {site}", node.raft_address),
            Some(_) => continue,
        };
        changes.push((id, change));
    }
    changes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_change_of_leader_that_the_node_has_seen_has_a_cause() {
        let (seen, health) = (ChangesSeen::default(), Health::default());
        for (leader, term) in [(3, 3), (2, 4)] {
            seen.explain_next_leader("node 3 became unreachable".into());
            seen.leader(&health, leader, term, false);
        }
        let asked = alert_core::pb::ObservationRequest { events_max: 10, ..Default::default() };
        let causes = Vec::from_iter(health.observation(0, &asked).events.into_iter().map(|it| it.cause));
        assert_eq!(causes, ["", "node 3 became unreachable"]);
    }
}
