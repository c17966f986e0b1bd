//! Membership changes: one at a time, each validated before it is proposed.
//!
//! A node joins empty, as a learner (see `join`). It can become a voter once it has caught up. A node id is never
//! reused, even after the node is removed.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use alert_core::mutants::Mutant;
use alert_runtime::{
    backend::{AdminError, Deadline},
    health::{Duty, Round},
};
use alert_storage::types::{LogId, Node, NodeId, TypeConfig};
use openraft::{
    ChangeMembers,
    async_runtime::WatchReceiver,
    errors::{ClientWriteError, RaftError},
    raft::Precondition,
};
use tokio::{
    sync::{Mutex, OwnedMutexGuard},
    time::{Instant, sleep, timeout_at},
};

use super::{Consensus, leadership::ClusterView, transport::peers::Peers};

/// Between two looks at a member's lag.
const LAG_LOOK: Duration = Duration::from_millis(50);

/// Between two looks at whether a change is in effect.
const SETTLE_LOOK: Duration = Duration::from_millis(2);

/// How long a removal waits for the voters that stay: a new leader does not know at once how far they are.
const STAYING_PATIENCE: Duration = Duration::from_secs(1);

/// When a learner may become a voter.
#[derive(Debug, Clone, Copy)]
pub struct PromotionRule {
    /// Most entries that it may lag behind. A voter that lags more does not count when another one is removed.
    pub lag_entries_max: u64,
    /// For so long without a break.
    pub stable_for: Duration,
}

/// Between two looks for a change that was left half made.
const FINISH_LOOK: Duration = Duration::from_secs(1);

/// Patience with its other half.
const FINISH_PATIENCE: Duration = Duration::from_secs(10);

/// The cause of most changes, for their events.
pub const BY_OPERATOR: &str = "an operator asked for it";

/// The right to change the membership.
pub type Turn = OwnedMutexGuard<()>;

/// Changes the membership. Clones share the right to do so.
#[derive(Clone)]
pub struct MembershipChanges {
    pub(super) raft: Consensus,
    pub(super) cluster: Arc<ClusterView>,
    pub(super) peers: Peers,
    pub(super) promotion: PromotionRule,
    pub(super) one_at_a_time: Arc<Mutex<()>>,
    /// Held during a change that the leader makes by itself.
    pub(super) automatic: Arc<Mutex<()>>,
}

impl MembershipChanges {
    /// The change that makes a learner a voter, once it has kept up for long enough; `None` for a voter.
    ///
    /// # Errors
    /// It is no member, or its lag did not stay small before the deadline.
    pub async fn promotion(
        &self,
        id: NodeId,
        deadline: Deadline,
    ) -> Result<Option<ChangeMembers<NodeId, Node>>, AdminError> {
        let membership = self.cluster.membership();
        if membership.get_node(&id).is_none() {
            return Err(AdminError::UnknownNode(id));
        }
        if membership.voter_ids().any(|voter| voter == id) {
            return Ok(None);
        }
        if !Mutant::VoterWithoutLearner.is_planted() {
            self.wait_until_it_keeps_up(id, deadline).await?;
        }
        Ok(Some(ChangeMembers::AddVoterIds(BTreeSet::from([id]))))
    }

    /// The change that removes a member. Fails if the cluster cannot spare it.
    pub async fn removal(&self, id: NodeId, deadline: Deadline) -> Result<ChangeMembers<NodeId, Node>, AdminError> {
        let membership = self.cluster.membership();
        if membership.get_node(&id).is_none() {
            return Err(AdminError::UnknownNode(id));
        }
        if id == self.cluster.own_id() {
            return Err(AdminError::Refused(format!("node {id} is the leader: transfer leadership first")));
        }
        let voters: BTreeSet<NodeId> = membership.voter_ids().collect();
        if !voters.contains(&id) {
            return Ok(ChangeMembers::RemoveNodes(BTreeSet::from([id])));
        }
        let left: Vec<NodeId> = voters.into_iter().filter(|voter| *voter != id).collect();
        let up = self.count_keeping_up(&left, deadline).await;
        if up <= left.len() / 2 {
            return Err(AdminError::Refused(format!(
                "without node {id}, only {up} of {} voters are reachable and caught up: no quorum would be left",
                left.len()
            )));
        }
        Ok(ChangeMembers::RemoveVoters(BTreeSet::from([id])))
    }

    /// Makes a change of the leader's own, if the membership is still the one at `seen` and no other change is running.
    pub async fn change_if_idle(
        &self,
        seen: Option<LogId>,
        change: ChangeMembers<NodeId, Node>,
        retain: bool,
        cause: &'static str,
    ) {
        let _automatic = self.automatic.lock().await;
        if *self.cluster.membership().log_id() == seen
            && !self.is_half_changed()
            && let Some(turn) = self.free_turn()
            && let Err(error) = self.change(turn, change, retain, cause, Instant::now() + FINISH_PATIENCE).await
        {
            tracing::warn!(%error, "an automatic membership change failed");
        }
    }

    /// True while no membership change is running.
    pub fn is_idle(&self) -> bool {
        self.automatic.try_lock().is_ok_and(|_automatic| self.free_turn().is_some()) && !self.is_half_changed()
    }

    /// Says how many voters this node is connected to, if they are too few for a quorum.
    pub(crate) fn no_quorum(&self) -> Option<String> {
        let own_id = self.cluster.own_id();
        self.cluster.membership().membership().get_joint_config().iter().find_map(|voters| {
            let reached = voters.iter().filter(|id| **id == own_id || self.peers.reachable(**id)).count();
            let (all, needed) = (voters.len(), voters.len() / 2 + 1);
            (all > 0 && reached < needed).then(|| {
                format!(
                    "no quorum: node {own_id} reaches {reached} of {all} voters and needs {needed}; see \
                     docs/operating.md#lost-quorum"
                )
            })
        })
    }

    pub fn check_leads(&self) -> Result<(), AdminError> {
        if let Some(reason) = self.no_quorum() {
            return Err(AdminError::NotReady(reason));
        }
        self.cluster.require_leader()
    }

    /// The right to change the membership: on the leader, while no other change is under way, nor half made.
    pub async fn turn(&self) -> Result<Turn, AdminError> {
        // An operator cannot foresee an automatic change, so the command waits for it instead of failing.
        let _automatic = self.automatic.lock().await;
        self.check_leads()?;
        match self.free_turn() {
            Some(turn) if !self.is_half_changed() => Ok(turn),
            _ => {
                Err(AdminError::Refused("another membership change is in progress; retry when it has finished".into()))
            }
        }
    }

    fn free_turn(&self) -> Option<Turn> {
        let turn = self.one_at_a_time.clone().try_lock_owned().ok()?;
        let metrics = self.raft.server_metrics();
        let now = metrics.borrow_watched();
        (now.membership_config == now.committed_membership_config).then_some(turn)
    }

    /// A change of the voters is made in two entries; between them the old and the new voters both have to agree.
    fn is_half_changed(&self) -> bool {
        self.cluster.membership().membership().get_joint_config().len() > 1
    }

    /// Entries that another member lacks; `None` where this node does not know, or a snapshot has to come first.
    fn lag(&self, id: NodeId) -> Option<u64> {
        let metrics = self.raft.data_metrics();
        let now = metrics.borrow_watched();
        let matched = now.replication.as_ref()?.get(&id).copied().flatten()?;
        let last = now.last_log.map_or(0, |id| id.index);
        (Some(matched) >= now.purged).then(|| last.saturating_sub(matched.index))
    }

    /// True when another member can confirm a write at once: it is connected, and has nearly all of the log.
    pub fn keeps_up(&self, id: NodeId) -> bool {
        self.peers.reachable(id) && self.lag(id).is_some_and(|lag| lag <= self.promotion.lag_entries_max)
    }

    /// How many of `voters` keep up; waits a moment until a majority does.
    async fn count_keeping_up(&self, voters: &[NodeId], deadline: Deadline) -> usize {
        let until = deadline.min(Instant::now() + STAYING_PATIENCE);
        loop {
            let up = voters.iter().filter(|voter| **voter == self.cluster.own_id() || self.keeps_up(**voter)).count();
            if up > voters.len() / 2 || Instant::now() + LAG_LOOK >= until {
                return up;
            }
            sleep(LAG_LOOK).await;
        }
    }

    async fn wait_until_it_keeps_up(&self, id: NodeId, deadline: Deadline) -> Result<(), AdminError> {
        let mut since: Option<Instant> = None;
        loop {
            since = if self.keeps_up(id) { since.or_else(|| Some(Instant::now())) } else { None };
            if since.is_some_and(|since| since.elapsed() >= self.promotion.stable_for) {
                return Ok(());
            }
            self.cluster.require_leader()?;
            if Instant::now() + LAG_LOOK >= deadline {
                let lag =
                    self.lag(id).map_or_else(|| "an unknown number of entries".into(), |lag| format!("{lag} entries"));
                return Err(AdminError::Refused(format!(
                    "node {id} has not caught up: it lags by {lag}; it must stay within {} entries for {:?}",
                    self.promotion.lag_entries_max, self.promotion.stable_for
                )));
            }
            sleep(LAG_LOOK).await;
        }
    }

    /// Makes the change, also when the caller no longer waits for it: half of it must not be all that is made.
    pub async fn change(
        &self,
        turn: Turn,
        change: ChangeMembers<NodeId, Node>,
        retain: bool,
        cause: &'static str,
        deadline: Deadline,
    ) -> Result<(), AdminError> {
        // Nothing may have changed since the checks.
        let seen = *self.cluster.membership().log_id();
        let unchanged = [Precondition::<TypeConfig>::LastMembershipLogId { last_membership_log_id: seen }];
        *self.cluster.seen.membership_cause.lock() = cause;
        let raft = self.raft.clone();
        let changing = tokio::spawn(async move {
            let changed = raft.change_membership_if(change, retain, unchanged).await;
            drop(turn);
            changed
        });
        let changed = match timeout_at(deadline, changing).await {
            Err(_) => return Err(AdminError::DeadlineExceeded),
            Ok(changed) => changed.map_err(|error| AdminError::Failed(error.to_string()))?,
        };
        match changed {
            Ok(changed) => self.settled(changed.log_id, deadline).await,
            // The first half may have been made: whoever leads now makes the other one.
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_))) if self.last_change() != seen => {
                Err(AdminError::Unsettled)
            }
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_))) => {
                Err(AdminError::NotLeader { hint: self.cluster.hint() })
            }
            Err(RaftError::APIError(ClientWriteError::LogEntryDiscarded(_))) => Err(AdminError::Unsettled),
            Err(RaftError::APIError(ClientWriteError::ChangeMembershipError(error))) => {
                Err(AdminError::Refused(error.to_string()))
            }
            Err(error) => Err(AdminError::Failed(error.to_string())),
        }
    }

    /// The entry of the newest membership in this node's log, committed or not.
    fn last_change(&self) -> Option<LogId> {
        *self.raft.server_metrics().borrow_watched().membership_config.log_id()
    }

    /// Waits until what this node shows of the membership is not older than the change at `log_id`.
    async fn settled(&self, log_id: LogId, deadline: Deadline) -> Result<(), AdminError> {
        let metrics = self.raft.server_metrics();
        loop {
            let committed = *metrics.borrow_watched().committed_membership_config.log_id();
            if committed >= Some(log_id) && *self.cluster.membership().log_id() >= Some(log_id) {
                return Ok(());
            }
            if Instant::now() >= deadline {
                return Err(AdminError::DeadlineExceeded);
            }
            sleep(SETTLE_LOOK).await;
        }
    }
}

/// Makes the other half of a change whose leader fell in the middle of it.
impl Duty<()> for MembershipChanges {
    async fn round(&mut self, (): &()) -> Round {
        if self.is_half_changed()
            && let Some(turn) = self.free_turn()
        {
            // Towards no other voters than those that the first half names.
            let rest = ChangeMembers::AddVoterIds(BTreeSet::new());
            if let Err(error) = self
                .change(turn, rest, false, "an earlier leader began the change", Instant::now() + FINISH_PATIENCE)
                .await
            {
                tracing::warn!(%error, "failed to complete a joint-consensus membership change");
                return None;
            }
        }
        Some(FINISH_LOOK)
    }
}
