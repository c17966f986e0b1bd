//! Cluster administration: initialisation, membership, leadership, snapshots and status.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_cluster_config::node::LiveSettings;
use alert_core::{
    alert::time::{self, iso_text},
    pb,
    state::{
        command::{Command, Outcome},
        is_founded,
        layout::Role,
        leases::Lease,
        read_loss,
    },
};
use alert_raft::{RaftNode, propose::store_proposal};
use alert_runtime::{
    backend::{AdminBackend, AdminError, BoxFuture, Deadline},
    health::{Condition, Effect},
};
use alert_storage::types::{LogId, NodeId};
use openraft::ServerState;
use tokio::time::{Instant, sleep, sleep_until, timeout_at};

use super::{
    cluster_checks::ClusterChecks,
    join::{self, Cause},
    layout,
    member_upkeep::Refusals,
    placement::Placement,
    report::Reporter,
    upgrade,
};

/// Between two looks at whether an action has come to its end.
const LOOK: Duration = Duration::from_millis(5);

/// Between two requests for a snapshot, and between two questions to a quorum.
const ASK_AGAIN: Duration = Duration::from_secs(1);

/// How long a snapshot waits for a quorum: an election may be under way.
pub(super) const QUORUM_PATIENCE: Duration = Duration::from_secs(3);

/// Administration of one node's cluster.
#[derive(Clone)]
pub struct Admin {
    pub(crate) node: RaftNode,
    pub(crate) reporter: Arc<Reporter>,
    pub(crate) checks: Arc<ClusterChecks>,
    pub(crate) placement: Arc<Placement>,
    pub(crate) refusals: Arc<Refusals>,
    /// Those of this node's file.
    pub(super) configured: Arc<LiveSettings>,
    pub(super) started_ms: u64,
}

/// For scenario tests.
#[cfg(debug_assertions)]
impl Admin {
    pub fn node(&self) -> &RaftNode {
        &self.node
    }

    pub async fn report(&self) -> pb::NodeReport {
        self.reporter.report().await
    }
}

fn failed(error: impl std::fmt::Display) -> AdminError {
    AdminError::Failed(error.to_string())
}

fn index(id: Option<LogId>) -> u64 {
    id.map_or(0, |id| id.index)
}

impl Admin {
    /// Forms a cluster of this one node. Once: repeated, and on a node that belongs to a cluster, it does nothing. A node
    /// that lost its disk is refused.
    async fn form(&self, deadline: Deadline) -> Result<pb::InitResponse, AdminError> {
        let inner = &self.node;
        let answer =
            |formed_now| pb::InitResponse { cluster_id: inner.options().cluster_id.clone(), formed_now, answer: None };
        if !inner.is_empty().await {
            return Ok(answer(false));
        }
        if !inner.options().cluster.initial_members.is_empty() {
            return self.await_formation(deadline).await.map(|()| answer(false));
        }
        self.check_unknown(deadline).await?;
        let members = BTreeMap::from([(inner.id(), inner.options().node.clone())]);
        if !inner.bootstrap(members).await.map_err(failed)? {
            return Ok(answer(false));
        }
        tracing::info!(
            cluster_id = inner.options().cluster_id,
            "initialised a cluster with this node as its only member"
        );
        // Formed means usable: the next change need not be tried twice.
        while !inner.view().leads() || !inner.is_serving() || !self.is_founded()? {
            if Instant::now() >= deadline {
                return Err(AdminError::DeadlineExceeded);
            }
            sleep(LOOK).await;
        }
        Ok(answer(true))
    }

    /// A node with initial members never forms a cluster alone: the others may be forming one, or have one already.
    async fn await_formation(&self, deadline: Deadline) -> Result<(), AdminError> {
        let until = deadline.min(Instant::now() + self.node.options().timings.called_within() * 2);
        while self.node.is_empty().await {
            if Instant::now() + ASK_AGAIN >= until {
                let waits = self.node.health().reason(Condition::FormationWaits).unwrap_or_default();
                return Err(AdminError::Refused(format!(
                    "cluster.initial_members is set, so this node forms a cluster only with those nodes: {waits}"
                )));
            }
            sleep(LOOK).await;
        }
        Ok(())
    }

    /// A node that lost its disk looks like a new one until a member calls it, which knows the disk that it had. Its
    /// cluster would be a second one, and empty.
    async fn check_unknown(&self, deadline: Deadline) -> Result<(), AdminError> {
        let called = sleep_until(self.reporter.started_at + self.node.options().timings.called_within());
        timeout_at(deadline, called).await.map_err(|_| AdminError::DeadlineExceeded)?;
        self.node.health().cause(Effect::RefuseCalls).map_or(Ok(()), |reason| Err(AdminError::Refused(reason)))
    }

    fn is_founded(&self) -> Result<bool, AdminError> {
        is_founded(&*self.node.newest()?.view).map_err(failed)
    }

    /// Builds a snapshot that holds all that was acknowledged before the call. Where no quorum is reached it holds what
    /// this node has, and the answer says so.
    async fn build_snapshot(&self, deadline: Deadline) -> Result<pb::TriggerSnapshotResponse, AdminError> {
        let own = index(self.node.metrics().last_applied);
        if own == 0 {
            return Err(AdminError::Refused("cannot build a snapshot: this node has applied no log entries".into()));
        }
        let acknowledged = self.acknowledged(deadline).await;
        let wanted = acknowledged.unwrap_or(own);
        let without_quorum = pb::AnswerContext { without_quorum: true, ..Default::default() };
        let answer = acknowledged.is_none().then_some(without_quorum);
        let mut asked: Option<Instant> = None;
        loop {
            let now = self.node.metrics();
            let (applied, built) = (index(now.last_applied), index(now.snapshot));
            if built >= wanted {
                return Ok(pb::TriggerSnapshotResponse { snapshot_index: built, answer });
            }
            if Instant::now() >= deadline {
                return Err(AdminError::DeadlineExceeded);
            }
            // Asked again now and then: a request is dropped while another snapshot is being built.
            if applied >= wanted && asked.is_none_or(|asked| asked.elapsed() >= ASK_AGAIN) {
                asked = Some(Instant::now());
                self.node.request_snapshot().await.map_err(failed)?;
            }
            sleep(LOOK).await;
        }
    }

    /// The index of the last entry that was acknowledged before the call; `None` where no quorum is reached.
    async fn acknowledged(&self, deadline: Deadline) -> Option<u64> {
        let until = deadline.min(Instant::now() + QUORUM_PATIENCE);
        loop {
            match self.node.read_index(until).await {
                Some(index) => return Some(index),
                None if Instant::now() + ASK_AGAIN < until => sleep(ASK_AGAIN).await,
                None => {
                    tracing::warn!(
                        "building a snapshot from this node's state without a quorum: later writes may be missing"
                    );
                    return None;
                }
            }
        }
    }

    fn members(&self) -> Vec<pb::MemberStatus> {
        let inner = &self.node;
        let own_id = inner.id();
        let membership = inner.view().membership();
        let voters: Vec<NodeId> = membership.voter_ids().collect();
        let now = inner.metrics();
        let (last_log, replication) = (now.last_log_index.unwrap_or(0), now.replication.unwrap_or_default());
        membership
            .nodes()
            .map(|(id, node)| {
                let own = *id == own_id;
                let contact = inner.peers().last_contact(*id).map(|at| at.elapsed());
                pb::MemberStatus {
                    node_id: *id,
                    name: node.name.clone(),
                    raft_address: node.raft_address.clone(),
                    client_address: node.client_address.clone(),
                    data_centre: node.data_centre.clone(),
                    kind: if voters.contains(id) { "voter" } else { "learner" }.into(),
                    matched_index: if own { last_log } else { index(replication.get(id).copied().flatten()) },
                    reachable: own || inner.peers().reachable(*id),
                    last_contact: if own { Some(Duration::ZERO) } else { contact }
                        .and_then(|contact| contact.try_into().ok()),
                }
            })
            .collect()
    }

    /// The node's status without its checks, which cost more than the rest.
    pub fn brief_status(&self) -> Result<pb::StatusResponse, AdminError> {
        let inner = &self.node;
        let now = inner.metrics();
        let handle = inner.newest()?;
        let role = match now.state {
            ServerState::Learner => "learner",
            ServerState::Follower => "follower",
            ServerState::Candidate => "candidate",
            ServerState::Leader => "leader",
            ServerState::Shutdown => "shutdown",
        };
        Ok(pb::StatusResponse {
            cluster_id: inner.options().cluster_id.clone(),
            epoch: inner.storage().state.epoch(),
            node_id: inner.id(),
            leader_id: now.current_leader.unwrap_or(0),
            term: now.current_term,
            role: role.into(),
            last_log_index: now.last_log_index.unwrap_or(0),
            committed_index: index(now.local_committed),
            applied_index: handle.applied_index,
            snapshot_index: index(now.snapshot),
            purged_index: index(now.purged),
            revision: handle.meta.revision,
            state_hash: format!("{:032x}", handle.meta.state_hash),
            alerts: handle.meta.alerts(),
            members: self.members(),
            version: env!("CARGO_PKG_VERSION").into(),
            data_directory_incarnation: inner.options().node.incarnation.clone(),
            ready: self.checks.is_ready(),
            checks: Vec::new(),
            answer: None,
            raft_address: inner.options().node.raft_address.clone(),
            started_at: Some(time::from_ms(self.started_ms)),
            layout: Vec::new(),
            leases: Vec::new(),
        })
    }

    /// Updates the conditions of consensus and of the cluster. Returns true if this node may stop.
    pub(crate) fn detect(&self) -> bool {
        self.detect_layout();
        self.checks.detect()
    }

    fn machines(&self) -> Vec<pb::Machine> {
        let layout =
            self.node.newest().ok().and_then(|it| layout::read(&self.node, &*it.view).ok()).unwrap_or_default();
        let machines = layout.wanted().cloned().map(|it| pb::Machine {
            settings: layout.settings.as_ref().and_then(|all| all.own.get(&it.name).cloned()).unwrap_or_default(),
            node_id: it.id,
            name: it.name,
            site: it.site,
            raft_address: it.raft_address,
            votes: it.role == Role::Voter,
        });
        machines.collect()
    }

    /// Sets the replicated time to the median of the voters' clocks, however far away that is.
    async fn set_time_to_clocks(&self, deadline: Deadline) -> Result<pb::SetTimeResponse, AdminError> {
        let inner = &self.node;
        inner.view().require_leader()?;
        let (from_ms, to_ms) = (inner.newest()?.meta.time_ms, inner.view().median_time_ms());
        // A single wrong or silent clock must not decide the median here.
        if !inner.view().clocks_agree_on(to_ms) {
            return Err(AdminError::Refused("a majority of the voters' clocks must be reachable and agree".into()));
        }
        match inner.proposer().propose(store_proposal(Command::SetTime { to_ms }), deadline).await {
            Ok(Ok(_)) => {
                tracing::warn!(from = iso_text(from_ms), to = iso_text(to_ms), "an operator set the replicated time");
                Ok(pb::SetTimeResponse {
                    previous: Some(time::from_ms(from_ms)),
                    time: Some(time::from_ms(to_ms)),
                    answer: None,
                })
            }
            Ok(Err(_)) => {
                Err(AdminError::Refused("this needs a newer release on every node; finish the upgrade first".into()))
            }
            Err(error) => Err(error.into()),
        }
    }

    async fn accept(&self, seen: String, deadline: Deadline) -> Result<pb::AcceptLossResponse, AdminError> {
        let node = &self.node;
        node.changes().check_leads()?;
        if let Some(conflict) = node.health().reason(Condition::ForkConflict) {
            return Err(AdminError::Refused(conflict));
        }
        let loss = read_loss(&*node.newest()?.view).map_err(|error| AdminError::NotReady(error.to_string()))?;
        let Some(loss) = loss else { return Ok(pb::AcceptLossResponse::default()) };
        if node.possible_loss() != Some(seen)
            || propose_loss(node, Command::AcceptLoss { loss }, deadline).await? != Outcome::Changed
        {
            return Err(AdminError::Refused("the period of the loss has changed; run the command again".into()));
        }
        Ok(pb::AcceptLossResponse { accepted_now: true, answer: None })
    }

    async fn members_after(
        &self,
        deadline: Deadline,
        change: impl Future<Output = Result<(), AdminError>>,
    ) -> Result<pb::MembershipResponse, AdminError> {
        within(deadline, change).await?;
        Ok(pb::MembershipResponse { members: self.members(), answer: None })
    }
}

impl AdminBackend for Admin {
    fn init(&self, deadline: Deadline) -> BoxFuture<'_, Result<pb::InitResponse, AdminError>> {
        Box::pin(self.form(deadline))
    }

    fn status(&self) -> BoxFuture<'_, Result<pb::StatusResponse, AdminError>> {
        Box::pin(async {
            self.detect();
            upgrade::detect(&self.node);
            let leases = super::leases::open(&self.node).unwrap_or_default().iter().map(Lease::to_proto).collect();
            let (checks, layout) = (self.node.health().ready().1, self.machines());
            Ok(pb::StatusResponse { checks, layout, leases, ..self.brief_status()? })
        })
    }

    fn join(&self, node: pb::JoinRequest, deadline: Deadline) -> BoxFuture<'_, Result<pb::JoinResponse, AdminError>> {
        Box::pin(async move {
            let node_id = within(deadline, join::join(&self.node, &node, Cause::Operator, deadline)).await?;
            Ok(pb::JoinResponse { node_id, members: self.members(), answer: None })
        })
    }

    fn add_learner(
        &self,
        node: pb::AddLearnerRequest,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<pb::MembershipResponse, AdminError>> {
        Box::pin(async move { self.members_after(deadline, join::add_learner(&self.node, &node, deadline)).await })
    }

    fn promote(&self, node_id: u64, deadline: Deadline) -> BoxFuture<'_, Result<pb::MembershipResponse, AdminError>> {
        Box::pin(self.members_after(deadline, join::promote(&self.node, node_id, deadline)))
    }

    fn remove(&self, node_id: u64, deadline: Deadline) -> BoxFuture<'_, Result<pb::MembershipResponse, AdminError>> {
        Box::pin(self.members_after(deadline, join::remove(&self.node, node_id, deadline)))
    }

    fn apply_layout(
        &self,
        layout: pb::Layout,
        expected_changes: Option<Vec<String>>,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<pb::LayoutChanges, AdminError>> {
        Box::pin(self.apply(layout, expected_changes, deadline))
    }

    fn transfer_leader(
        &self,
        to_node_id: u64,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<pb::TransferLeaderResponse, AdminError>> {
        Box::pin(async move {
            let (leader_id, term) = self.placement.transfer(to_node_id, deadline).await?;
            Ok(pb::TransferLeaderResponse { leader_id, term, answer: None })
        })
    }

    fn set_time(&self, deadline: Deadline) -> BoxFuture<'_, Result<pb::SetTimeResponse, AdminError>> {
        Box::pin(self.set_time_to_clocks(deadline))
    }

    fn enforced_revocations(&self) -> alert_core::state::Revoked {
        self.checks.revoked.lock().clone()
    }

    fn check_unused<'a>(
        &'a self,
        certificate: &'a alert_cluster_config::identity::Issued,
    ) -> BoxFuture<'a, Result<(), AdminError>> {
        Box::pin(self.checks.check_unused(certificate))
    }

    fn may_stop(&self, node_id: u64) -> BoxFuture<'_, Result<pb::MayStopResponse, AdminError>> {
        Box::pin(async move {
            let node_id = if node_id == 0 { self.node.id() } else { node_id };
            let pb::MayStopTogetherResponse { node_ids, may_stop, reason, .. } =
                self.may_all_stop(&[], &[node_id]).await?;
            Ok(pb::MayStopResponse { node_id: node_ids[0], may_stop, reason, answer: None })
        })
    }

    fn may_stop_together(
        &self,
        asked: pb::MayStopTogetherRequest,
    ) -> BoxFuture<'_, Result<pb::MayStopTogetherResponse, AdminError>> {
        Box::pin(async move { self.may_all_stop(&asked.sites, &asked.node_ids).await })
    }

    fn demote(&self, node_id: u64, deadline: Deadline) -> BoxFuture<'_, Result<pb::MembershipResponse, AdminError>> {
        Box::pin(self.members_after(deadline, join::demote(&self.node, node_id, deadline)))
    }

    fn observe(&self, asked: &pb::ObservationRequest) -> Result<pb::Observation, AdminError> {
        Ok(self.observation(asked))
    }

    fn versions(&self) -> Result<pb::Versions, AdminError> {
        upgrade::versions(&self.node)
    }

    fn accept_loss(
        &self,
        loss: String,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<pb::AcceptLossResponse, AdminError>> {
        Box::pin(self.accept(loss, deadline))
    }

    fn finalise_upgrade(&self, deadline: Deadline) -> BoxFuture<'_, Result<pb::FinaliseUpgradeResponse, AdminError>> {
        Box::pin(upgrade::finalise_upgrade(&self.node, deadline))
    }

    fn trigger_snapshot(&self, deadline: Deadline) -> BoxFuture<'_, Result<pb::TriggerSnapshotResponse, AdminError>> {
        Box::pin(self.build_snapshot(deadline))
    }
}

/// Proposes a report or an acceptance of a loss, also while the node refuses calls.
pub(crate) async fn propose_loss(node: &RaftNode, command: Command, deadline: Deadline) -> Result<Outcome, AdminError> {
    let answer = node.proposer().propose(store_proposal(command), deadline).await?;
    let advice = "this needs feature version 3: upgrade every node, and run 'alertctl cluster finalise-upgrade'";
    answer.map(|done| done.outcome).map_err(|_| AdminError::Refused(advice.into()))
}

async fn within<T>(deadline: Deadline, action: impl Future<Output = Result<T, AdminError>>) -> Result<T, AdminError> {
    timeout_at(deadline, action).await.unwrap_or(Err(AdminError::DeadlineExceeded))
}
