//! The client's view of the node addresses and the leader.

use std::collections::BTreeMap;

use alert_proto::v1 as pb;
use tokio::time::Instant;

use super::is_same_cluster;
use crate::{error::Error, limits};

/// A view of the cluster. When topologies conflict, the higher epoch wins, then the higher term, then the one from the
/// leader.
#[derive(Debug, Clone, Default)]
pub struct TopologyView {
    topology: Option<pb::Topology>,
    /// Higher than the term of `topology` when a hint is newer than it.
    term: u64,
    leader_address: Option<String>,
    /// When the leader itself said so.
    confirmed_at: Option<Instant>,
    /// Nodes that calls cannot go to, since the last answer of any node of the cluster; and why: certificates, or another
    /// cluster than the one configured.
    refused: BTreeMap<String, Error>,
}

impl TopologyView {
    /// The newest topology received, or `None` before the first.
    pub fn topology(&self) -> Option<&pb::Topology> {
        self.topology.as_ref()
    }

    /// The leader's address, or `None` if no leader is known.
    pub fn leader_address(&self) -> Option<&str> {
        self.leader_address.as_deref()
    }

    /// Why calls cannot go to some node.
    pub(super) fn refused_by_any(&self) -> Option<&Error> {
        self.refused.values().next()
    }

    /// Why calls can go to no node of `addresses`.
    pub(super) fn refused_by_all(&self, addresses: &[String]) -> Option<&Error> {
        let mut reasons = addresses.iter().map(|address| self.refused.get(address));
        let first = reasons.next()??;
        reasons.all(|reason| reason.is_some()).then_some(first)
    }

    /// The view once calls cannot go to a node; `None` when it says nothing new.
    pub(super) fn with_refusal(&self, address: &str, why: Error) -> Option<Self> {
        let is_known =
            self.topology.is_some() || self.refused.get(address).is_some_and(|known| known.message == why.message);
        let mut refused = self.refused.clone();
        refused.insert(address.to_owned(), why);
        (!is_known).then(|| Self { refused, ..self.clone() })
    }

    /// The view once certificates are others.
    pub(super) fn without_refusals(&self) -> Self {
        Self { refused: BTreeMap::new(), ..self.clone() }
    }

    /// True for a node of another cluster than the one known, or of this one as it was before a restore from a backup.
    pub(super) fn is_foreign(&self, cluster_id: &str, epoch: u64) -> bool {
        self.topology.as_ref().is_some_and(|known| known.cluster_id != cluster_id || epoch < known.epoch)
    }

    /// The leader's term.
    pub fn term(&self) -> u64 {
        self.term
    }

    /// The addresses that calls can go to, each with its data centre where that is known: the nodes of the topology, or
    /// the seeds before there is one.
    pub(super) fn addresses<'a>(&'a self, seeds: &'a [String]) -> Vec<(&'a str, Option<&'a str>)> {
        let named: Vec<_> = self
            .topology
            .iter()
            .flat_map(|topology| &topology.nodes)
            .filter(|node| !node.client_address.is_empty())
            .map(|node| (node.client_address.as_str(), Some(node.data_centre.as_str())))
            .collect();
        if named.is_empty() { seeds.iter().map(|seed| (seed.as_str(), None)).collect() } else { named }
    }

    pub(super) fn members(&self) -> &[pb::TopologyNode] {
        self.topology.as_ref().map_or(&[], |topology| &topology.nodes)
    }

    pub(super) fn has_voter_in(&self, data_centre: &str) -> bool {
        self.members().iter().any(|it| it.voter && it.data_centre == data_centre)
    }

    /// The view after a node's answer; `None` when what is known is better.
    pub(super) fn with_answer(&self, answer: pb::Topology, now: Instant) -> Option<Self> {
        if answer.nodes.is_empty() {
            // A node that belongs to no cluster yet.
            return None;
        }
        let from_leader = answer.leader_id != 0 && answer.answered_by == answer.leader_id;
        if let Some(known) = &self.topology {
            if !is_same_cluster(known, &answer) {
                return None;
            }
            let is_older = (answer.epoch, answer.term) < (known.epoch, self.term);
            let is_hearsay = (answer.epoch, answer.term) == (known.epoch, self.term)
                && !from_leader
                && self.leader_address.is_some()
                && self.confirmed_at.is_some_and(|at| now.duration_since(at) < limits::TOPOLOGY_STALE);
            // There is no way back to an earlier epoch, and a restore that was made by mistake is fenced.
            let is_unproven = answer.epoch > known.epoch && !answer.serves_no_reads_because.is_empty();
            if is_older || is_hearsay || is_unproven {
                return None;
            }
        }
        let leader_address = address_of(&answer, answer.leader_id);
        Some(Self {
            term: answer.term,
            leader_address,
            confirmed_at: if from_leader { Some(now) } else { None },
            topology: Some(answer),
            refused: BTreeMap::new(),
        })
    }

    /// The view after a leader hint; `None` when it says nothing new.
    pub(super) fn with_hint(&self, hint: &pb::LeaderHint) -> Option<Self> {
        if hint.term < self.term {
            return None;
        }
        let address = if hint.address.is_empty() {
            self.topology.as_ref().and_then(|topology| address_of(topology, hint.node_id))
        } else {
            Some(hint.address.clone())
        }?;
        if hint.term == self.term && self.leader_address.as_ref() == Some(&address) {
            return None;
        }
        Some(Self { term: hint.term, leader_address: Some(address), confirmed_at: None, ..self.clone() })
    }
}

fn address_of(topology: &pb::Topology, node_id: u64) -> Option<String> {
    topology
        .nodes
        .iter()
        .find(|node| node.node_id == node_id && node_id != 0 && !node.client_address.is_empty())
        .map(|node| node.client_address.clone())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codes;

    fn answer(term: u64, leader: u64, answered_by: u64, nodes: u64) -> pb::Topology {
        pb::Topology {
            cluster_id: "c".into(),
            epoch: 1,
            leader_id: leader,
            term,
            nodes: (1..=nodes)
                .map(|id| pb::TopologyNode { node_id: id, client_address: format!("n{id}:1"), ..Default::default() })
                .collect(),
            answered_by,
            ..Default::default()
        }
    }

    fn view(answer: pb::Topology) -> TopologyView {
        TopologyView::default().with_answer(answer, Instant::now()).unwrap()
    }

    #[tokio::test(start_paused = true)]
    async fn a_cut_off_node_cannot_bring_an_old_leader_back() {
        let known = view(answer(5, 2, 2, 3));
        assert!(known.with_answer(answer(4, 1, 1, 3), Instant::now()).is_none());
        assert_eq!(known.leader_address(), Some("n2:1"));
    }

    #[tokio::test(start_paused = true)]
    async fn within_a_term_the_leader_is_believed_before_others_until_it_falls_silent() {
        let known = view(answer(5, 2, 2, 4));
        assert!(known.with_answer(answer(5, 2, 1, 3), Instant::now()).is_none());
        tokio::time::advance(limits::TOPOLOGY_STALE).await;
        assert!(known.with_answer(answer(5, 2, 1, 3), Instant::now()).is_some());
    }

    #[tokio::test(start_paused = true)]
    async fn a_hint_of_an_older_term_is_not_followed() {
        let known = view(answer(5, 2, 2, 3));
        let hint = |term, node_id| pb::LeaderHint { node_id, address: String::new(), term };
        assert!(known.with_hint(&hint(4, 1)).is_none());
        let after = known.with_hint(&hint(6, 3)).unwrap();
        assert_eq!((after.leader_address(), after.term()), (Some("n3:1"), 6));
        assert!(after.with_answer(answer(5, 2, 2, 3), Instant::now()).is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn calls_are_refused_when_every_seed_is_and_until_one_of_the_cluster_answers() {
        let seeds = ["a:1".to_owned(), "b:1".to_owned()];
        let foreign = Error::local(codes::OTHER_CLUSTER, "another cluster");
        let one = TopologyView::default().with_refusal("b:1", foreign).unwrap();
        assert!(one.refused_by_all(&seeds).is_none());
        let all = one.with_refusal("a:1", Error::certificate("expired")).unwrap();
        assert_eq!(all.refused_by_all(&seeds).unwrap().code, codes::CERTIFICATE);
        let known = all.with_answer(answer(5, 2, 2, 3), Instant::now()).unwrap();
        assert!(known.refused_by_all(&seeds).is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn a_node_of_another_cluster_and_one_without_a_cluster_are_not_listened_to() {
        let known = view(answer(5, 2, 2, 3));
        let mut other = answer(9, 1, 1, 3);
        other.cluster_id = "other".into();
        assert!(known.with_answer(other, Instant::now()).is_none());
        assert!(TopologyView::default().with_answer(pb::Topology::default(), Instant::now()).is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn a_later_epoch_is_followed_only_once_it_serves() {
        let (known, restored) = (view(answer(5, 2, 2, 3)), pb::Topology { epoch: 2, ..answer(1, 1, 1, 1) });
        let fenced = pb::Topology { serves_no_reads_because: "not ready".into(), ..restored.clone() };
        assert!(known.with_answer(fenced, Instant::now()).is_none());
        assert!(known.with_answer(restored, Instant::now()).is_some());
    }

    #[tokio::test(start_paused = true)]
    async fn a_node_of_another_cluster_or_from_before_a_restore_is_foreign() {
        let known = view(pb::Topology { epoch: 2, ..answer(5, 2, 2, 3) });
        assert!(known.is_foreign("other", 2) && known.is_foreign("c", 1));
        assert!(!known.is_foreign("c", 2));
        assert!(!known.is_foreign("c", 3), "the store was restored since");
        assert!(!TopologyView::default().is_foreign("c", 1), "no cluster is known yet");
    }
}
