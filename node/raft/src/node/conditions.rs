//! Detects the conditions of consensus.

use std::{collections::BTreeSet, time::Duration};

use alert_cluster_config::identity::first_id;
use alert_core::{
    mutants::Mutant,
    state::{
        is_hash_in_doubt,
        layout::{Role, read_layout},
        read_loss,
        sites::read_sites,
    },
};
use alert_runtime::{backend::Store, health::Condition, limits::CUT_OFF_AFTER};
use futures::FutureExt;
use openraft::async_runtime::WatchReceiver;

use super::RaftNode;

/// A clock that differs from this node's by this much fails its check.
const SKEW_MAX_MS: u64 = 1000;

impl RaftNode {
    pub fn detect_conditions(&self) {
        let (health, peers, membership) = (self.health(), self.peers(), self.view().membership());
        // A diverged node must live until it has marked its disk and reported its loss.
        if let Some(fault) = self.fault().filter(|_| !health.is_raised(Condition::LogDiverged)) {
            health.raise(Condition::ConsensusStopped, format!("consensus has stopped: {fault}"));
        }
        let configs = membership.membership().get_joint_config();
        let votes = configs.iter().all(|voters| voters.contains(&self.id()));
        let waits = !votes && self.hello().advertisements.own().is_some_and(|own| own.wants_vote);
        let waits = waits && !self.is_demoted().unwrap_or(false) && !Mutant::ReadyBeforeVoting.is_planted();
        health.set(Condition::AwaitsPromotion, waits.then_some("this node was added as a voter, but does not vote"));

        let (leader, term) = (self.view().leader_id(), self.0.raft.metrics().borrow_watched().current_term);
        let detail = match leader {
            None => "no leader is known".to_owned(),
            Some(id) if id == self.id() => format!("this node is the leader in term {term}"),
            Some(id) => format!("node {id} is the leader in term {term}"),
        };
        health.report(Condition::NoLeader, leader.is_none(), detail);
        if leader != Some(self.id()) {
            health.clear(Condition::HashesDiffer);
        }
        let removed = || format!("node {} was removed from the cluster; stop it", self.id());
        health.set(Condition::Removed, self.was_removed().then(removed));
        let is_in_doubt = self.storage().state.read().is_ok_and(|view| is_hash_in_doubt(&view).unwrap_or(true));
        health.set(Condition::StateInDoubt, is_in_doubt.then_some("no read is complete while the state hashes differ"));
        let cut_off = match self.state_age() {
            Some(age) if self.serves_without_quorum() || age < CUT_OFF_AFTER => None,
            Some(age) => Some(format!("no quorum has confirmed this node's state for {} s", age.as_secs())),
            None => Some("no quorum has confirmed this node's state yet".into()),
        };
        health.check(Condition::CutOff, cut_off, "confirmed by a quorum");
        let failure = || Some(self.0.pump.last_failure()).filter(|it| !it.is_empty());
        let late = || self.no_quorum().or_else(failure).unwrap_or_else(|| "no quorum has answered lately".into());
        health.set(Condition::QuorumLate, self.0.pump.without_quorum().then(late));
        health.check(Condition::NoReads, self.0.reads.check_ready().err().map(|error| error.to_string()), "");
        health.check(
            Condition::TimeWrong,
            self.view().time_guard().problem(),
            "the replicated time follows the clocks",
        );
        health.set(Condition::PossibleLoss, self.possible_loss());
        health.set(Condition::QuorumLacksSpace, self.disk_shortage());
        let stall =
            |time: Duration| format!("nothing has committed for {} s: no quorum receives entries", time.as_secs());
        health.set(Condition::CommitsStalled, self.commits_stalled_for().map(stall));
        let listed = |ids: BTreeSet<u64>| {
            (!ids.is_empty()).then(|| Vec::from_iter(ids.into_iter().map(|id| format!("node {id}"))).join(" and "))
        };
        let dropped = |nodes| format!("they do not reach {nodes}, so this node should not lead; check the path's MTU");
        health.set(Condition::LargeMessagesDropped, listed(peers.blocked()).map(dropped));
        let lost = |nodes| {
            format!(
                "many pings to {nodes} are late, so this node should not lead; check that link, and the load at both ends"
            )
        };
        health.set(Condition::PacketsLost, listed(self.links().lossy).map(lost));

        let link = |id| match self.0.delivery.starves(id) {
            true => (id, true, "it receives heartbeats, but no entries; the link may drop large packets".into()),
            false => match (peers.reachable(id), peers.last_fault(id)) {
                (false, fault) if fault.is_empty() => (id, true, "there is no connection".into()),
                (is_reachable, fault) => (id, !is_reachable, fault),
            },
        };
        health.report_members(Condition::MemberUnreachable, self.other_members().into_iter().map(link).collect());
        let skew = |(id, ms): (u64, i64)| {
            let how = if ms < 0 { "behind this node's, or its messages are that late" } else { "ahead of this node's" };
            (id, ms.unsigned_abs() >= SKEW_MAX_MS, format!("{} ms {how}", ms.unsigned_abs()))
        };
        health.report_members(Condition::ClockSkew, self.0.clocks.skews_ms().into_iter().map(skew).collect());
    }

    /// True if this node's state says that it should not vote.
    fn is_demoted(&self) -> Option<bool> {
        let view = self.storage().state.read().ok()?;
        Some(match read_layout(&view).ok()? {
            Some(layout) => layout.machine(first_id(self.id()), &self.options().node.name)?.role != Role::Voter,
            None => read_sites(&view).ok()?.demoted.contains(&self.id()),
        })
    }

    /// True if this node's log or a member says that it was removed.
    pub fn was_removed(&self) -> bool {
        let refusal = crate::transport::handshake::HelloError::Removed { node_id: self.id() }.to_string();
        let used =
            self.storage().state.read().ok().and_then(|view| alert_storage::node_ids::read_used_node_ids(&view).ok());
        used.is_some_and(|it| it.get(&self.id()) == Some(&self.options().node.incarnation))
            && (self.view().membership().membership().get_node(&self.id()).is_none()
                || self.0.pump.last_failure().contains(&refusal)
                || self.other_members().into_iter().any(|id| self.peers().last_fault(id).contains(&refusal)))
    }

    /// The period whose writes may be lost, until an operator accepts that.
    pub fn possible_loss(&self) -> Option<String> {
        let loss = read_loss(&self.storage().state.read().ok()?).ok()??;
        Some(format!("{loss}; no search is complete until 'alertctl cluster accept-loss'"))
    }

    /// True if a read would be served now, and a quorum has lately confirmed the leader.
    pub fn is_serving(&self) -> bool {
        self.0.reads.check_ready().is_ok() && !self.0.pump.without_quorum()
    }

    /// What this node reaches, if that is no quorum.
    pub(super) fn no_quorum(&self) -> Option<String> {
        self.changes().no_quorum().filter(|_| self.0.pump.without_quorum())
    }

    /// Why openraft has stopped.
    fn fault(&self) -> Option<String> {
        let mut metrics = self.0.raft.metrics();
        let state = metrics.borrow_and_update().running_state.clone();
        // A panic leaves the last metrics unchanged, and closes their channel.
        let has_panicked = matches!(metrics.changed().now_or_never(), Some(Err(_)));
        state.err().map(|fatal| fatal.to_string()).or_else(|| has_panicked.then(|| "it panicked".into()))
    }
}
