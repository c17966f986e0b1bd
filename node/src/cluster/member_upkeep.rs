//! Keeps the membership in line with what the members advertise: follows new addresses, and promotes a caught-up
//! learner that was added to become a voter.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use openraft::ChangeMembers;
use tokio::time::Instant;

use super::{Duty, Leader};
use crate::{
    raft::{node::Inner, transport::advertisements::moved},
    storage::types::{Node, NodeId},
};

const INTERVAL: Duration = Duration::from_millis(250);
/// Pause after an advertised address did not work.
const RETRY_INTERVAL: Duration = Duration::from_secs(2);

pub(in crate::raft) struct MemberUpkeep {
    node: Arc<Inner>,
    /// Since when each candidate has kept up, in this term of leadership.
    caught_up: BTreeMap<NodeId, Instant>,
    term: Option<u64>,
    /// When an unreachable advertised address may be tried again.
    retry_at: BTreeMap<NodeId, Instant>,
}

impl MemberUpkeep {
    pub fn new(node: Arc<Inner>) -> Self {
        Self { node, caught_up: BTreeMap::new(), term: None, retry_at: BTreeMap::new() }
    }

    /// The new entry of a member that has moved. Another node's new Raft address must reach that node.
    async fn new_entry(&mut self, id: NodeId, member: &Node) -> Option<Node> {
        let advertisements = &self.node.hello.advertisements;
        if id == self.node.options.node_id {
            return Some(moved(member, &advertisements.own()?)).filter(|entry| entry != member);
        }
        let entry = Some(moved(member, &advertisements.of(id, member)?)).filter(|entry| entry != member)?;
        if self.retry_at.get(&id).is_some_and(|at| Instant::now() < *at) {
            return None;
        }
        if let Ok(hello) = self.node.peers.interview(id, &entry.raft_address).await
            && hello.incarnation == member.incarnation
            && hello.advertisement.is_some_and(|now| moved(member, &now) == entry)
        {
            self.retry_at.remove(&id);
            return Some(entry);
        }
        if self.retry_at.insert(id, Instant::now() + RETRY_INTERVAL).is_none() {
            tracing::warn!(
                node_id = id,
                address = entry.raft_address,
                "cannot reach a member at its advertised address"
            );
        }
        None
    }

    fn is_due_for_promotion(&mut self, id: NodeId, member: &Node) -> bool {
        let changes = &self.node.changes;
        let wants_vote = self.node.hello.advertisements.of(id, member).is_some_and(|said| said.wants_vote);
        if !(wants_vote && changes.keeps_up(id)) {
            self.caught_up.remove(&id);
            return false;
        }
        self.caught_up.entry(id).or_insert_with(Instant::now).elapsed() >= changes.promotion.stable_for
    }
}

impl Duty for MemberUpkeep {
    async fn look(&mut self, leader: &Leader) -> Duration {
        let term = leader.term();
        if std::mem::replace(&mut self.term, term) != term {
            self.caught_up.clear();
        }
        let membership = leader.cluster.membership();
        for (id, member) in membership.nodes() {
            let is_learner = membership.voter_ids().all(|voter| voter != *id);
            let change = if let Some(entry) = self.new_entry(*id, member).await {
                // Safe, because the incarnation stays: no other node can answer for this id.
                ChangeMembers::SetNodes(BTreeMap::from([(*id, entry)]))
            } else if is_learner && self.is_due_for_promotion(*id, member) {
                ChangeMembers::AddVoterIds(BTreeSet::from([*id]))
            } else {
                continue;
            };
            self.node.changes.change_if_idle(*membership.log_id(), change).await;
            break;
        }
        INTERVAL
    }
}
