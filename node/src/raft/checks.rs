//! The node's health checks, as the status lists them.

use alert_core::pb;
use openraft::async_runtime::WatchReceiver;

use super::{RaftNode, node::Inner};

/// A clock that differs from this node's by more fails its check.
const SKEW_MAX_MS: u64 = 1000;

impl RaftNode {
    /// The checks of consensus and of the cluster as a whole.
    pub fn checks(&self) -> Vec<pb::Check> {
        self.0.checks()
    }

    /// Why this node does not serve from its state; `None` if the state is healthy.
    pub fn damage(&self) -> Option<String> {
        self.0.storage.state.damage()
    }

    /// The period whose writes may be lost, until an operator accepts that.
    pub fn possible_loss(&self) -> Option<String> {
        self.0.loss_check()
    }

    /// What is wrong with the replicated time, seen from this node.
    pub fn time_problem(&self) -> Option<String> {
        self.0.cluster.time_guard().problem()
    }

    /// On the leader: the state hashes differ, and no majority says which is right.
    pub fn hash_disagreement(&self) -> Option<String> {
        self.0.hash_disagreement()
    }
}

impl Inner {
    fn hash_disagreement(&self) -> Option<String> {
        self.hash_disagreement.load_full().filter(|_| self.cluster.leads()).map(|reason| (*reason).clone())
    }

    /// The process's checks `leader` and `quorum` follow an election late, so the present state counts instead.
    pub(super) fn is_ready(&self) -> bool {
        self.reads.check_ready().is_ok()
            && !self.pump.without_quorum()
            && self.options.health.is_ready_apart_from(&["leader", "quorum"])
    }

    pub(super) fn checks(&self) -> Vec<pb::Check> {
        let failure = self.raft.metrics().borrow_watched().running_state.as_ref().err().map(ToString::to_string);
        let check = |name: &str, ok: bool, detail: String| pb::Check { name: name.into(), ok, detail };
        let unless = |name, problem: Option<String>| check(name, problem.is_none(), problem.unwrap_or_default());
        let mut checks = vec![
            unless("consensus", failure),
            unless("reads", self.reads.check_ready().err().map(|error| error.to_string())),
            check("quorum", !self.pump.without_quorum(), self.no_quorum().unwrap_or_else(|| self.pump.last_failure())),
            unless("state", self.storage.state.damage().or_else(|| self.hash_disagreement())),
            unless("time", self.cluster.time_guard().problem()),
        ];
        checks.extend(self.membership_check());
        checks.extend(self.cluster_checks());
        checks.extend(self.loss_check().map(|loss| check("loss", false, loss)));
        checks.extend(self.profile.forks.conflict().map(|conflict| check("fork", false, conflict)));
        if let Some(damage) = self.snapshot_damage.borrow().clone() {
            checks.push(check("snapshot", false, damage));
        }
        if let Some(shortage) = self.cluster.low_disks.own().or_else(|| self.disk_shortage()) {
            checks.push(check("space", false, shortage));
        }
        if let Some(detail) = self.next_index.describe() {
            checks.push(check("next index", true, detail));
        }
        for (id, _) in self.cluster.membership().nodes().filter(|(id, _)| **id != self.options.node_id) {
            checks.push(check(&format!("node {id}"), self.peers.reachable(*id), self.peers.last_fault(*id)));
        }
        for (id, skew_ms) in self.clocks.skews_ms() {
            let ok = skew_ms.unsigned_abs() < SKEW_MAX_MS;
            checks.push(check(&format!("clock of node {id}"), ok, format!("{skew_ms} ms ahead of this node's")));
        }
        checks
    }
}
