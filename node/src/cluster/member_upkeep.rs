//! Keeps the membership in line with what the members advertise: follows new addresses, and promotes a caught-up
//! learner that was added to become a voter.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use alert_core::state::sites::read_sites;
use alert_raft::{RaftNode, transport::advertisements::moved};
use alert_runtime::{
    backend::{Level, ReadHandle, Store},
    health::{Duty, Round},
};
use alert_storage::types::{Node, NodeId};
use openraft::ChangeMembers;
use tokio::time::Instant;

const INTERVAL: Duration = Duration::from_millis(250);
/// Pause after an advertised address did not work.
const RETRY_INTERVAL: Duration = Duration::from_secs(2);

#[derive(Default)]
pub struct MemberUpkeep {
    /// Since when each candidate has kept up, in this term of leadership.
    caught_up: BTreeMap<NodeId, Instant>,
    term: u64,
    /// When an unreachable advertised address may be tried again.
    retry_at: BTreeMap<NodeId, Instant>,
}

impl MemberUpkeep {
    /// The new entry of a member that has moved. Another node's new Raft address must reach that node.
    async fn new_entry(&mut self, node: &RaftNode, id: NodeId, member: &Node) -> Option<Node> {
        let advertisements = &node.hello().advertisements;
        if id == node.id() {
            return Some(moved(member, &advertisements.own()?)).filter(|entry| entry != member);
        }
        let entry = Some(moved(member, &advertisements.of(id, member)?)).filter(|entry| entry != member)?;
        if self.retry_at.get(&id).is_some_and(|at| Instant::now() < *at) {
            return None;
        }
        if let Ok(hello) = node.peers().interview(id, &entry.raft_address).await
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

    fn is_due_for_promotion(&mut self, node: &RaftNode, id: NodeId, member: &Node) -> bool {
        let changes = node.changes();
        let wants_vote = node.hello().advertisements.of(id, member).is_some_and(|said| said.wants_vote);
        // A draining learner still keeps up.
        let is_stopping = node.peers().measured(id).is_some_and(|peer| peer.wants_to_stop);
        if is_stopping || !(wants_vote && changes.keeps_up(id)) {
            self.caught_up.remove(&id);
            return false;
        }
        self.caught_up.entry(id).or_insert_with(Instant::now).elapsed() >= node.options().promote_after
    }
}

impl Duty<RaftNode> for MemberUpkeep {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let term = node.metrics().current_term;
        if std::mem::replace(&mut self.term, term) != term {
            self.caught_up.clear();
        }
        let membership = node.view().membership();
        for (id, member) in membership.nodes() {
            let is_learner = membership.voter_ids().all(|voter| voter != *id);
            let (change, cause) = if let Some(entry) = self.new_entry(node, *id, member).await {
                // Safe, because the incarnation stays: no other node can answer for this id.
                (ChangeMembers::SetNodes(BTreeMap::from([(*id, entry)])), "its configuration has changed")
            } else if is_learner && self.is_due_for_promotion(node, *id, member) && may_be_promoted(node, *id).await {
                (ChangeMembers::AddVoterIds(BTreeSet::from([*id])), "it has caught up")
            } else {
                continue;
            };
            node.changes().change_if_idle(*membership.log_id(), change, cause).await;
            break;
        }
        Some(INTERVAL)
    }
}

/// A new leader may not have applied a demotion yet, so this needs a confirmed state.
async fn may_be_promoted(node: &RaftNode, id: NodeId) -> bool {
    let is_allowed = |state: ReadHandle| read_sites(&*state.view).is_ok_and(|sites| !sites.demoted.contains(&id));
    node.newest().is_ok_and(is_allowed)
        && node.read(Level::Linearizable, Instant::now() + RETRY_INTERVAL).await.is_ok_and(is_allowed)
}
