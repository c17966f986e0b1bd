//! Keeps the client on one cluster when its seeds belong to several.
//!
//! The client adopts a cluster once most seeds name it, or once every seed was tried and those that responded agree.
//! Otherwise calls fail, because any choice might be the empty cluster that someone formed by mistake. After that,
//! nodes of other clusters get no calls and their responses are discarded. A cluster that most seeds have never
//! named is used only while no seed names another.
//!
//! A later epoch may be a restore made by mistake. It is followed once it serves and the earlier one has no quorum.

use std::{
    collections::BTreeSet,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use alert_proto::v1 as pb;
use tokio::time::timeout;

use super::{Node, Routing, node::Said};
use crate::{codes, error::Error, limits};

/// What the seeds say.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) enum Seeds {
    /// Too few have been tried.
    #[default]
    Pending,
    /// They name one cluster, or none.
    Agree,
    /// They name separate clusters, with this error message.
    Disagree(String),
}

/// False if both lineages are known and have nothing in common.
pub(super) fn are_related(one: &[u64], other: &[u64]) -> bool {
    one.is_empty() || other.is_empty() || one.iter().any(|fingerprint| other.contains(fingerprint))
}

/// True for two topologies of one cluster, of any epochs.
pub(crate) fn is_same_cluster(one: &pb::Topology, other: &pb::Topology) -> bool {
    one.cluster_id == other.cluster_id && are_related(&one.lineage, &other.lineage)
}

/// True if the responding node serves reads, and a quorum has recently confirmed its state.
fn has_quorum(said: &pb::Topology) -> bool {
    let staleness = said.staleness.and_then(|staleness| Duration::try_from(staleness).ok());
    said.no_quorum.is_empty() && staleness.is_some_and(|staleness| staleness < limits::QUORUM_SILENCE_MAX)
}

type Answer<'a> = (&'a str, Arc<pb::Topology>);

/// True if most of `seeds` seeds name `cluster`.
fn has_majority(answers: &[Answer<'_>], seeds: usize, cluster: &pb::Topology) -> bool {
    2 * answers.iter().filter(|(_, said)| is_same_cluster(cluster, said)).count() > seeds
}

/// The verdict on the `answers` of `seeds` seeds, and the cluster to adopt unless one is `known`. `had_majority`: most
/// seeds have named the known cluster before.
fn judge<'a>(
    answers: &'a [Answer<'_>],
    seeds: usize,
    all_tried: bool,
    known: Option<&pb::Topology>,
    had_majority: bool,
) -> (Seeds, Option<&'a pb::Topology>) {
    let of = |cluster: &pb::Topology, is_in: bool| -> Vec<&str> {
        answers.iter().filter(|(_, said)| is_same_cluster(cluster, said) == is_in).map(|(seed, _)| *seed).collect()
    };
    let disagree = |others: Vec<&str>, rest: String| {
        Seeds::Disagree(format!(
            "the seeds belong to separate clusters: {} and {rest}; see docs/operating.md#separate-clusters",
            others.join(", ")
        ))
    };
    if let Some(known) = known {
        let others = of(known, false);
        let is_confirmed = had_majority || has_majority(answers, seeds, known);
        let is_outvoted = if is_confirmed { 2 * others.len() > seeds } else { !others.is_empty() };
        return (
            if is_outvoted { disagree(others, "the cluster that this client used".into()) } else { Seeds::Agree },
            None,
        );
    }
    let Some(largest) = answers.iter().map(|(_, said)| &**said).max_by_key(|said| of(said, true).len()) else {
        return (if all_tried { Seeds::Agree } else { Seeds::Pending }, None);
    };
    let (inside, others) = (of(largest, true), of(largest, false));
    if 2 * inside.len() > seeds || all_tried && others.is_empty() {
        (Seeds::Agree, Some(largest))
    } else if all_tried {
        (disagree(others, inside.join(", ")), None)
    } else {
        (Seeds::Pending, None)
    }
}

impl Routing {
    /// Judges the seeds again, after one of them responded or failed to.
    pub(super) fn count_seeds(&self) {
        // The closure runs under the channel's lock, so two callers cannot adopt two clusters.
        self.seeds.send_if_modified(|verdict| {
            let seeds: BTreeSet<&str> = self.cluster.seeds.iter().map(String::as_str).collect();
            let said: Vec<_> = seeds.iter().map(|seed| (*seed, self.node(seed).said())).collect();
            let all_tried = said.iter().all(|(_, said)| !matches!(said, Said::NotTried));
            let answers = said.into_iter().filter_map(|(seed, said)| Some((seed, said.topology()?)));
            let mut answers: Vec<Answer> =
                answers.filter(|(seed, said)| self.check_cluster(seed, said).is_ok()).collect();
            answers.sort_by_key(|(_, said)| said.epoch);
            let (view, had_majority) = (self.view(), self.had_seed_majority.load(Ordering::Relaxed));
            let (mut now, adopted) = judge(&answers, seeds.len(), all_tried, view.topology(), had_majority);
            if view.topology().or(adopted).is_some_and(|cluster| has_majority(&answers, seeds.len(), cluster)) {
                self.had_seed_majority.store(true, Ordering::Relaxed);
            }
            for (_, said) in answers.iter().filter(|(_, said)| adopted.is_some_and(|one| is_same_cluster(one, said))) {
                self.adopt((**said).clone());
            }
            if let Some(seed) = self.view().topology().and_then(|known| self.quorum_before(known.epoch)) {
                now = Seeds::Disagree(format!(
                    "the seeds belong to separate clusters: {} still has a quorum from before the restore or recovery \
                     that this client followed; see docs/operating.md#separate-clusters",
                    seed.address()
                ));
            }
            std::mem::replace(verdict, now.clone()) != now
        });
    }

    /// A node of the known cluster that has a working quorum in an epoch before `epoch`.
    fn quorum_before(&self, epoch: u64) -> Option<Arc<Node>> {
        let view = self.view();
        let known = view.topology().filter(|_| epoch > 1)?;
        let is_earlier =
            |said: Arc<pb::Topology>| said.epoch < epoch && is_same_cluster(known, &said) && has_quorum(&said);
        self.known_nodes().into_iter().find(|node| node.responds() && node.said().topology().is_some_and(is_earlier))
    }

    /// True for a later epoch than the known one, while that still works.
    pub(super) fn is_fork(&self, epoch: u64) -> bool {
        let is_later = self.view.borrow().topology().is_some_and(|known| epoch > known.epoch);
        is_later && self.quorum_before(epoch).is_some()
    }

    /// Waits until enough seeds were tried, which takes one health check at most. Fails if they disagree.
    pub async fn hear_seeds(&self, at_most: Duration) -> Result<(), Error> {
        if *self.seeds.borrow() == Seeds::Pending {
            let _ = timeout(at_most, self.seeds.subscribe().wait_for(|seeds| *seeds != Seeds::Pending)).await;
        }
        self.check_seeds()
    }

    pub(super) fn check_seeds(&self) -> Result<(), Error> {
        match &*self.seeds.borrow() {
            Seeds::Disagree(message) => Err(Error::local(codes::OTHER_CLUSTER, message)),
            Seeds::Pending | Seeds::Agree => Ok(()),
        }
    }

    /// True for a node of another cluster than the one configured or known, or of this one before a restore or
    /// recovery.
    fn is_foreign(&self, cluster_id: &str, epoch: u64, lineage: &[u64]) -> bool {
        if self.is_fork(epoch) {
            return true;
        }
        let (expected, view) = (self.cluster.cluster_id.as_deref(), self.view.borrow());
        expected.is_some_and(|expected| expected != cluster_id)
            || view.is_foreign(cluster_id, epoch)
            || view.topology().is_some_and(|known| !are_related(&known.lineage, lineage))
    }

    pub fn is_foreign_topology(&self, topology: &pb::Topology) -> bool {
        self.is_foreign(&topology.cluster_id, topology.epoch, &topology.lineage)
    }

    pub(super) fn is_foreign_node(&self, node: &Node) -> bool {
        node.said().topology().is_some_and(|said| self.is_foreign_topology(&said))
    }

    /// Rejects a response from another cluster. The call may be repeated on another node.
    pub fn check_answer(&self, answer: &pb::AnswerContext) -> Result<(), Error> {
        let lineage = Some(answer.lineage).filter(|fingerprint| *fingerprint != 0);
        if answer.cluster.is_empty() || !self.is_foreign(&answer.cluster, answer.epoch, lineage.as_slice()) {
            return Ok(());
        }
        // The fingerprint may be that of a member that has just joined.
        self.refresh_soon();
        let mut error = separate_cluster(&format!("node '{}'", answer.node));
        (error.grpc, error.retryable, error.maybe_applied) = (tonic::Code::Unavailable, true, true);
        Err(error)
    }
}

/// The error for a node that is not of the client's cluster.
pub(crate) fn separate_cluster(node: &str) -> Error {
    let message = format!(
        "{node} belongs to a separate cluster, or is on the other side of a restore or recovery; see \
         docs/operating.md#separate-clusters"
    );
    Error::local(codes::OTHER_CLUSTER, message)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cluster(lineage: &[u64]) -> Arc<pb::Topology> {
        Arc::new(pb::Topology { cluster_id: "c".into(), lineage: lineage.to_vec(), ..Default::default() })
    }

    #[test]
    fn a_cluster_is_adopted_by_a_majority_of_the_seeds_or_by_all_that_respond() {
        let (stray, real, grown) = (("a", cluster(&[9])), ("b", cluster(&[1, 2])), ("c", cluster(&[1, 2, 3])));
        let verdict = |answers: &[Answer], all_tried, known: Option<&pb::Topology>| {
            let (seeds, adopted) = judge(answers, 3, all_tried, known, true);
            (seeds, adopted.map(|adopted| adopted.lineage[0]))
        };
        let all = [stray.clone(), real.clone(), grown];
        assert_eq!(verdict(&all[..1], false, None), (Seeds::Pending, None), "the fastest seed does not decide");
        assert_eq!(verdict(&all, true, None), (Seeds::Agree, Some(1)));
        assert_eq!(verdict(&all[1..], false, None), (Seeds::Agree, Some(1)));
        assert_eq!(verdict(&all[1..2], true, None), (Seeds::Agree, Some(1)));
        assert!(matches!(verdict(&all[..2], true, None), (Seeds::Disagree(_), None)));
        assert_eq!(verdict(&all[..2], true, Some(&real.1)), (Seeds::Agree, None), "a running client stays");
        assert!(matches!(verdict(&all, true, Some(&stray.1)), (Seeds::Disagree(_), None)), "unless it is outvoted");
        let unconfirmed = |answers: &[Answer], known: &pb::Topology| judge(answers, 3, true, Some(known), false).0;
        assert_eq!(unconfirmed(&all[..1], &stray.1), Seeds::Agree);
        assert!(matches!(unconfirmed(&all[..2], &stray.1), Seeds::Disagree(_)), "a slow seed contradicts the only one");
        assert_eq!(unconfirmed(&all, &real.1), Seeds::Agree, "a majority settles it");
        let unknown_lineage = [real, ("c", cluster(&[]))];
        assert_eq!(judge(&unknown_lineage, 3, false, None, false).0, Seeds::Agree);
    }
}
