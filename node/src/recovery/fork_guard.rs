//! Decides who serves when a restored or recovered cluster runs beside members of the epoch before.
//!
//! The fork's leader keeps sending its former members a [`Notice`]. A former member that was out of service when the
//! fork was made and when it began to serve is fenced. Any other keeps serving if it has changes after the fork point,
//! or if its quorum was already working.
//!
//! A fork that finds a former member serving reports a loss, and a fork of one node is fenced.
//! An old quorum that came back after the fork was made reports a loss too, if the fork has changes of its own.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    time::Duration,
};

use alert_core::{pb::PeerLoss, state::has_changed_after};
use alert_raft::{RaftNode, transport::visit};
use alert_runtime::{
    health::{Condition, Phase, Round},
    seam::PeerTarget,
};
use alert_storage::{fork::Fork, records::NodeRecord};
use futures::future::join_all;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use super::{
    loss::record_loss,
    outages::{OUTAGE_MIN, Outages},
};

const INTERVAL: Duration = Duration::from_secs(1);

/// The status names the other side for this long after the last contact.
const REMEMBERED_FOR: Duration = Duration::from_secs(15);
const RUNBOOK: &str = "see docs/operating.md#separate-clusters";
/// The fence of a fork until its first round.
const UNCHECKED: &str = "it has not yet checked that the cluster before its restore or recovery is gone";

/// What a fork tells one former member.
#[derive(Debug, Serialize, Deserialize)]
pub struct Notice {
    to_incarnation: String,
    from_node: u64,
    parent_epoch: u64,
    revision: u64,
    age_ms: u64,
    has_changes: bool,
    /// The fork has found the old quorum serving.
    is_outranked: bool,
}

/// What a node remembers for these decisions.
pub struct ForkWatch {
    node: RaftNode,
    was_outranked: AtomicBool,
    outages: Arc<Outages>,
    has_reported_strays: AtomicBool,
    /// The revision of the last notice, if later changes let this node serve.
    forked_at: Mutex<Option<u64>>,
}

impl ForkWatch {
    pub fn start(node: &RaftNode, outages: Arc<Outages>) -> Arc<Self> {
        let (health, node) = (node.health(), node.clone());
        health.set(Condition::Fork, (node.storage().state.epoch() > 1).then_some(UNCHECKED));
        let this = Arc::new(Self {
            node,
            was_outranked: false.into(),
            outages,
            has_reported_strays: false.into(),
            forked_at: Mutex::default(),
        });
        health.task("fork guard", Phase::Jobs).repeat(&this, Self::guard);

        this
    }

    fn note(&self, conflict: String) {
        self.node.health().raise_for(Condition::ForkConflict, conflict, REMEMBERED_FOR);
    }

    fn is_past_fork(&self) -> bool {
        self.forked_at.lock().is_some_and(|revision| self.has_changed_after(revision))
    }

    fn has_changed_after(&self, revision: u64) -> bool {
        self.node.storage().state.read().is_ok_and(|view| has_changed_after(&view, revision).unwrap_or(false))
    }

    /// Acts on the notice of a fork that began to serve `served_ms` ago. Returns whether this node keeps serving, and
    /// whether it is fenced although it has taken writes since.
    pub async fn hear_of_fork(&self, notice: &Notice, served_ms: Option<u64>) -> (bool, bool) {
        if notice.to_incarnation != self.node.options().node.incarnation
            || notice.parent_epoch != self.node.storage().state.epoch()
        {
            return (false, false);
        }
        let age = Duration::from_millis(notice.age_ms);
        let served_for = self.outages.served_for();
        let is_established = served_for >= Some(age.min(OUTAGE_MIN));
        let was_out = |ago_ms| self.outages.was_out_at(self.node.host().clock.wall_ms().saturating_sub(ago_ms));
        let was_out = served_ms.and_then(was_out).and_then(|_| was_out(notice.age_ms));
        *self.forked_at.lock() = was_out.is_none().then_some(notice.revision);
        let reason = format!("it was a member before this cluster was recovered or restored; {RUNBOOK}");
        let stays = notice.is_outranked || is_established && was_out.is_none() || self.is_past_fork();
        self.node.health().set(Condition::Superseded, (!stays).then_some(&reason));
        self.note(format!("node {} runs a restored or recovered copy of this cluster; {RUNBOOK}", notice.from_node));
        if stays && notice.has_changes && served_for < Some(age) && self.node.is_serving() {
            // Only the leader succeeds.
            let from_ms = self.node.host().clock.wall_ms().saturating_sub(notice.age_ms);
            let _ = record_loss(&self.node, PeerLoss { entry: None, from_ms }).await;
        }
        (self.node.is_serving(), !stays && was_out == Some(true))
    }

    async fn guard(self: Arc<Self>) -> Round {
        let is_fit = |id: &u64| self.node.peers().measured(*id).is_some_and(|peer| peer.leader_latency.is_some());
        // The fork has stopped, and other members were never fenced.
        let is_over =
            !self.node.health().is_raised(Condition::ForkConflict) && self.node.hello().members().keys().any(is_fit);
        if is_over || self.is_past_fork() {
            self.node.health().clear(Condition::Superseded);
        }
        let is_alone = self.node.view().membership().nodes().count() == 1;
        let fork = self.node.storage().state.read().ok().and_then(|view| Fork::read(&view).ok().flatten());
        if let Some(fork) = fork.filter(|_| is_alone || self.node.view().leads())
            && let Some(rival) = self.find_rival(&fork, self.was_outranked.load(Relaxed)).await
        {
            self.was_outranked.store(true, Relaxed);
            self.note(format!("node {rival} still serves the cluster from before the restore or recovery; {RUNBOOK}"));
            if is_alone {
                let reason = format!("the cluster that it was restored or recovered from still works; {RUNBOOK}");
                self.node.health().set(Condition::Fork, Some(&reason));
            }
            // The next round repeats a failed report.
            let _ = record_loss(&self.node, PeerLoss { entry: None, from_ms: fork.at_ms }).await;
        }
        if !self.was_outranked.load(Relaxed) {
            self.node.health().clear(Condition::Fork);
        }
        Some(INTERVAL)
    }

    /// Notifies the former members, and returns one that keeps serving.
    async fn find_rival(&self, fork: &Fork, is_outranked: bool) -> Option<u64> {
        let ask = |member: NodeRecord| async move {
            let notice = Notice {
                to_incarnation: member.incarnation.clone(),
                from_node: self.node.id(),
                parent_epoch: fork.parent_epoch,
                revision: fork.revision,
                age_ms: self.node.host().clock.wall_ms().saturating_sub(fork.at_ms),
                has_changes: self.has_changed_after(fork.revision),
                is_outranked,
            };
            let served_ms = self
                .outages
                .served_from(fork.at_ms)
                .map(|at_ms| self.node.host().clock.wall_ms().saturating_sub(at_ms));
            let target = PeerTarget::any_at(&member.raft_address);
            let (report, has_strays) =
                visit::notify(self.node.peers().connector(), target, &notice, served_ms).await.ok()?;
            if has_strays && !self.has_reported_strays.load(Relaxed) {
                tracing::error!(node = member.id, "a former member took writes before it was fenced; {RUNBOOK}");
                let reported = record_loss(&self.node, PeerLoss { entry: None, from_ms: fork.at_ms }).await;
                self.has_reported_strays.store(reported.is_ok(), Relaxed);
            }
            (report.incarnation == member.incarnation && report.epoch == fork.parent_epoch && report.fit_to_lead)
                .then_some(member.id)
        };
        let members = self.node.hello().members();
        let mut former = fork.former_members.clone();
        former.retain(|old| members.values().all(|new| new.raft_address != old.raft_address));
        join_all(former.into_iter().map(ask)).await.into_iter().flatten().next()
    }
}
