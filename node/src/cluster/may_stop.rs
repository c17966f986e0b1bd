//! Answers "may this node stop?" for `alertctl cluster may-stop`, the gauge and `--wait-to-stop`.

use std::{collections::BTreeSet, sync::atomic::Ordering::SeqCst, time::Duration};

use alert_cluster_config::identity::certifies;
use alert_core::pb;
use alert_runtime::{
    backend::{AdminError, Level, Store},
    health::{Condition, Effect},
};
use alert_storage::types::NodeId;
use tokio::time::{Instant, sleep};

use super::{Admin, admin::QUORUM_PATIENCE};

const POLL: Duration = Duration::from_millis(500);
/// A wait ends when it has been pointless for this long. An election takes less.
const POINTLESS_FOR: Duration = Duration::from_secs(10);

/// Nodes may stop if they have no vote, or if the other `ready` voters are a quorum. An unready voter is no exception:
/// it may still vote, or hold the last copy of a write. `configs` has two sets of voters during a membership change.
/// The `leased` nodes may stop at any time, so they do not count.
pub fn may_stop(
    ids: &[NodeId],
    configs: &[BTreeSet<NodeId>],
    ready: &BTreeSet<NodeId>,
    leased: &BTreeSet<NodeId>,
) -> Result<(), String> {
    for voters in configs.iter().filter(|voters| ids.iter().any(|id| voters.contains(id))) {
        let (up, down): (Vec<NodeId>, Vec<_>) = voters
            .iter()
            .filter(|other| !ids.contains(other))
            .partition(|other| ready.contains(other) && !leased.contains(other));
        let (up, all, needed) = (up.len(), voters.len(), voters.len() / 2 + 1);
        if up < needed {
            let state = |other| if leased.contains(other) { "in maintenance" } else { "not ready" };
            let down = String::from_iter(down.iter().map(|other| format!("; node {other} is {}", state(other))));
            let who = Vec::from_iter(ids.iter().map(|id| format!("node {id}"))).join(" and ");
            return Err(format!("without {who}, {up} of {all} voters are ready, and a quorum needs {needed}{down}"));
        }
    }
    Ok(())
}

impl Admin {
    /// The answer for all members of `sites`, and for `node_ids`, together.
    pub(super) async fn may_all_stop(
        &self,
        sites: &[String],
        node_ids: &[NodeId],
    ) -> Result<pb::MayStopTogetherResponse, AdminError> {
        if sites.is_empty() && node_ids.is_empty() {
            return Err(AdminError::Invalid("name a site or a node".into()));
        }
        // Only a confirmed membership counts: a learner may have become a voter since.
        self.node.read(Level::Linearizable, Instant::now() + QUORUM_PATIENCE).await.map_err(|error| {
            AdminError::NotReady(format!("node {} cannot confirm the membership: {error}", self.node.id()))
        })?;
        let (membership, mut ids) = (self.node.view().membership(), BTreeSet::new());
        for asked in node_ids {
            let member = membership.nodes().map(|(id, _)| *id).find(|id| certifies(*asked, *id));
            ids.insert(member.ok_or(AdminError::UnknownNode(*asked))?);
        }
        for site in sites {
            if membership.nodes().all(|(_, node)| node.data_centre != *site) {
                return Err(AdminError::Invalid(format!("no member is at the site '{site}'")));
            }
            ids.extend(membership.nodes().filter(|(_, node)| node.data_centre == *site).map(|(id, _)| *id));
        }
        let node_ids = Vec::from_iter(ids);
        let reason = self.checks.may_stop(&node_ids).await.err();
        Ok(pb::MayStopTogetherResponse {
            node_ids,
            may_stop: reason.is_none(),
            reason: reason.unwrap_or_default(),
            answer: None,
        })
    }

    /// Waits until this node may stop. The wait is pointless while the node is unready, so that a broken node can be
    /// updated, or while every connected voter waits too, so that a whole cluster can be stopped.
    pub async fn wait_to_stop(&self) {
        let (node, health, mut needed_at) = (&self.node, self.node.health(), Instant::now());
        while node.view().membership().voter_ids().count() > 1 && needed_at.elapsed() < POINTLESS_FOR {
            // First, so that two nodes that ask at the same time do not count on each other.
            self.checks.is_leaving.store(true, SeqCst);
            let Err(reason) = self.checks.may_stop(&[node.id()]).await else { return };
            self.checks.is_leaving.store(false, SeqCst);
            if health.raise(Condition::StopDelayed, &reason) {
                tracing::warn!(reason, "waiting to stop; a second signal stops the node at once");
            }
            let stays = |id| node.peers().measured(id).is_some_and(|peer| !peer.wants_to_stop);
            if !health.has(Effect::Unready) && node.view().membership().voter_ids().any(stays) {
                needed_at = Instant::now();
            }
            sleep(POLL + POLL * (node.id() % 16) as u32 / 8).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_voter_may_stop_only_if_the_other_ready_voters_are_a_quorum() {
        let spared =
            |configs: &[&[u64]], ready: &[u64]| {
                let configs = Vec::from_iter(configs.iter().map(|voters| voters.iter().copied().collect()));
                Vec::from_iter((1..=4).filter(|id| {
                    may_stop(&[*id], &configs, &ready.iter().copied().collect(), &BTreeSet::new()).is_ok()
                }))
            };
        assert_eq!(spared(&[&[1, 2, 3]], &[1, 2, 3]), [1, 2, 3, 4]);
        assert_eq!(spared(&[&[1, 2, 3]], &[1, 2, 4]), [3, 4], "a learner does not count");
        assert_eq!(spared(&[&[1, 2, 3]], &[]), [4], "a survivor of a lost quorum is needed");
        assert_eq!(spared(&[&[1, 2], &[1, 2, 3]], &[1, 2, 3]), [3, 4], "the promotion is not complete");
        assert_eq!(spared(&[&[1, 2, 3, 4, 5]], &[1, 2, 3, 5]), [1, 2, 3, 4]);
    }
}
