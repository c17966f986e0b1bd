//! Decides who serves when a restored or recovered cluster runs beside members of the epoch before.
//!
//! The fork's leader keeps sending its former members a [`Notice`]. A former member keeps serving if it has changes
//! after the fork point, or if its quorum was already working. Otherwise it is fenced, so that old nodes that come back
//! cannot serve stale data. A fork that finds a former member serving reports a loss, and a fork of one node is fenced.
//! An old quorum that came back after the fork was made reports a loss too, if the fork has changes of its own.
//!
//! No decision is stored and consensus goes on, so stopping the wrong side and restarting the other undoes it.

use std::{sync::Arc, time::Duration};

use alert_core::{pb::PeerLoss, state::has_changed_after};
use futures::future::join_all;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

use super::{fence::Fence, node::Inner, transport::visit};
use crate::{
    seam::PeerTarget,
    storage::{fork::Fork, records::NodeRecord},
};

const INTERVAL: Duration = Duration::from_secs(1);
/// A quorum that has served for this long is not just old nodes that have come back.
const ESTABLISHED_AFTER: Duration = Duration::from_secs(10);
/// The status names the other side for this long after the last contact.
const REMEMBERED_FOR: Duration = Duration::from_secs(15);
const RUNBOOK: &str = "see docs/operating.md#separate-clusters";
/// The fence of a fork until its first round.
pub(super) const UNCHECKED: &str = "it has not yet checked that the cluster before its restore or recovery is gone";

/// What a fork tells one former member.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Notice {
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
#[derive(Default)]
pub(super) struct ForkWatch {
    /// The start and the end of the current period of service.
    served: Mutex<Option<(Instant, Instant)>>,
    /// The revision of the last notice.
    forked_at: Mutex<Option<u64>>,
    conflict: Mutex<Option<(Instant, String)>>,
}

impl ForkWatch {
    /// A short interruption, such as an election, does not end the period.
    fn serving_since(&self) -> Option<Instant> {
        self.served.lock().filter(|(_, until)| until.elapsed() < ESTABLISHED_AFTER).map(|(since, _)| since)
    }

    /// Records that this node serves with a quorum now.
    pub fn note_serving(&self) {
        let since = self.serving_since().unwrap_or_else(Instant::now);
        *self.served.lock() = Some((since, Instant::now()));
    }

    /// Describes the other side of a fork, while it runs.
    pub fn conflict(&self) -> Option<String> {
        self.conflict.lock().clone().filter(|(at, _)| at.elapsed() < REMEMBERED_FOR).map(|(_, conflict)| conflict)
    }

    fn note(&self, conflict: String) {
        if self.conflict().is_none() {
            tracing::error!("{conflict}");
        }
        *self.conflict.lock() = Some((Instant::now(), conflict));
    }
}

impl Inner {
    fn is_serving(&self) -> bool {
        self.reads.check_ready().is_ok() && !self.pump.without_quorum()
    }

    fn is_past_fork(&self) -> bool {
        self.profile.forks.forked_at.lock().is_some_and(|revision| self.has_changed_after(revision))
    }

    fn has_changed_after(&self, revision: u64) -> bool {
        self.storage.state.read().is_ok_and(|view| has_changed_after(&view, revision).unwrap_or(false))
    }

    /// Acts on a notice, and returns true if this node keeps serving beside the fork.
    pub(super) async fn hear_of_fork(&self, notice: &Notice) -> bool {
        if notice.to_incarnation != self.options.node.incarnation || notice.parent_epoch != self.epoch() {
            return false;
        }
        let (watch, age) = (&self.profile.forks, Duration::from_millis(notice.age_ms));
        let served_for = watch.serving_since().map(|since| since.elapsed());
        let is_established = served_for >= Some(age.min(ESTABLISHED_AFTER));
        *watch.forked_at.lock() = Some(notice.revision);
        let reason = format!("it was a member before this cluster was recovered or restored; {RUNBOOK}");
        let stays = notice.is_outranked || is_established || self.is_past_fork();
        self.reads.fences.set(Fence::Superseded, (!stays).then_some(&reason));
        watch.note(format!("node {} runs a restored or recovered copy of this cluster; {RUNBOOK}", notice.from_node));
        if stays && notice.has_changes && served_for < Some(age) && self.is_serving() {
            // Only the leader succeeds.
            let from_ms = self.clocks.own_ms().saturating_sub(notice.age_ms);
            let _ = self.record_loss(PeerLoss { entry: None, from_ms }).await;
        }
        self.is_serving()
    }

    /// Runs until it is cancelled.
    pub(super) async fn guard_forks(self: Arc<Self>) {
        let (watch, mut was_outranked) = (&self.profile.forks, false);
        loop {
            let is_fit = |id: &u64| self.peers.measured(*id).is_some_and(|peer| peer.leader_latency.is_some());
            // The fork has stopped, and other members were never fenced.
            let is_over = watch.conflict().is_none() && self.hello.members().keys().any(is_fit);
            if is_over || self.is_past_fork() {
                self.reads.fences.set(Fence::Superseded, None);
            }
            let is_alone = self.cluster.membership().nodes().count() == 1;
            let fork = self.storage.state.read().ok().and_then(|view| Fork::read(&view).ok().flatten());
            if let Some(fork) = fork.filter(|_| is_alone || self.cluster.leads())
                && let Some(rival) = self.find_rival(&fork, was_outranked).await
            {
                was_outranked = true;
                watch.note(format!(
                    "node {rival} still serves the cluster from before the restore or recovery; {RUNBOOK}"
                ));
                if is_alone {
                    let reason = format!("the cluster that it was restored or recovered from still works; {RUNBOOK}");
                    self.reads.fences.set(Fence::Fork, Some(&reason));
                }
                // The next round repeats a failed report.
                let _ = self.record_loss(PeerLoss { entry: None, from_ms: fork.at_ms }).await;
            }
            if !was_outranked {
                self.reads.fences.set(Fence::Fork, None);
            }
            sleep(INTERVAL).await;
        }
    }

    /// Notifies the former members, and returns one that keeps serving.
    async fn find_rival(&self, fork: &Fork, is_outranked: bool) -> Option<u64> {
        let ask = |member: NodeRecord| async move {
            let notice = Notice {
                to_incarnation: member.incarnation.clone(),
                from_node: self.options.node_id,
                parent_epoch: fork.parent_epoch,
                revision: fork.revision,
                age_ms: self.clocks.own_ms().saturating_sub(fork.at_ms),
                has_changes: self.has_changed_after(fork.revision),
                is_outranked,
            };
            let report = visit::notify(self.peers.connector(), PeerTarget::any_at(&member.raft_address), &notice).await;
            report
                .is_ok_and(|it| it.incarnation == member.incarnation && it.epoch == fork.parent_epoch && it.fit_to_lead)
                .then_some(member.id)
        };
        let members = self.hello.members();
        let mut former = fork.former_members.clone();
        former.retain(|old| members.values().all(|new| new.raft_address != old.raft_address));
        join_all(former.into_iter().map(ask)).await.into_iter().flatten().next()
    }
}
