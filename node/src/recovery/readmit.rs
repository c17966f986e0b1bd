//! The request of a node with an empty or damaged disk, and the leader's decision. `rejoin` acts on it.
//!
//! The leader first names an unused Raft id, and changes nothing. Once the node runs empty under that id and asks
//! again, the leader removes its former self and adds it as a learner.

use std::time::Duration;

use alert_cluster_config::identity::{REJOIN_ID_STEP, certifies};
use alert_core::{
    audit::PROPOSED,
    pb,
    state::{
        command::Command,
        layout::{Layout, Role},
    },
};
use alert_raft::{
    RaftNode,
    propose::store_proposal,
    transport::visit::{self, VisitError},
};
use alert_runtime::{
    backend::{AuditEntry, Deadline, Level, Store, record_of},
    health::{Condition, Effect},
    seam::{Connector, PeerIdentity},
};
use alert_storage::node_ids::read_used_node_ids;
use anyhow::{bail, ensure};
use futures::{StreamExt, stream::FuturesUnordered};
use prost::Message;

use crate::cluster::{
    Admin,
    join::{Cause, join},
    layout,
};

const DECISION_TIMEOUT: Duration = Duration::from_secs(20);

/// The refusal of a node that is in no cluster, or is cut off.
const NO_LEADER: &str = "it knows no leader";

/// Returns `pb::PeerRejoinAnswer::new_id`, or why the node must wait. It asks one list of `seeds` after the other, until
/// a leader answers.
pub async fn ask(connector: &dyn Connector, seeds: &[&[String]], request: &pb::PeerRejoin) -> Result<u64, String> {
    let (mut reasons, mut has_leader) = (Vec::new(), false);
    for seeds in seeds {
        let others = seeds.iter().filter(|address| **address != request.raft_address);
        let mut calls =
            FuturesUnordered::from_iter(others.map(|address| visit::rejoin(connector, address, request.clone())));
        while let Some(mut answer) = calls.next().await {
            if let Ok(pb::PeerRejoinAnswer { leader_address, .. }) = &answer
                && !leader_address.is_empty()
                && !seeds.contains(leader_address)
            {
                answer = visit::rejoin(connector, leader_address, request.clone()).await;
            }
            has_leader |= matches!(&answer, Err(VisitError::Refused { reason, .. }) if reason != NO_LEADER);
            match answer {
                Ok(answer) if answer.leader_address.is_empty() => return Ok(answer.new_id),
                Ok(_) => {}
                Err(VisitError::Failed { address, reason }) => reasons.push(format!("{address}: {reason}")),
                Err(error) => reasons.push(error.to_string()),
            }
        }
        if has_leader {
            break;
        }
    }
    reasons.sort();
    reasons.dedup();
    Err(if reasons.is_empty() { "no other node leads".into() } else { reasons.join("; ") })
}

/// A new node has the host of a former one, and the members' identity rules are out of date.
pub(super) fn other_identity(certified: u64) -> String {
    format!(
        "the leader's files take its certificate for that of node {certified}; install the new files on every member"
    )
}

/// The refusal of a removed machine, with the arguments that add it.
#[derive(Debug, thiserror::Error)]
#[error("an operator has removed this node; to bring it back, empty it and run 'alertctl cluster add {0}'")]
struct Removed(String);

/// The leader's side of a rejoin.
pub(crate) struct Readmission {
    pub node: RaftNode,
    admin: Admin,
    deciding: tokio::sync::Mutex<()>,
}

impl Readmission {
    pub fn new(admin: &Admin) -> Self {
        Self { node: admin.node.clone(), admin: admin.clone(), deciding: Default::default() }
    }

    pub async fn decide(&self, peer: PeerIdentity, asked: pb::PeerRejoin) -> anyhow::Result<pb::PeerRejoinAnswer> {
        let Some(certified) = peer.node_id else { bail!("this port accepts only node certificates") };
        ensure!(asked.cluster_id == self.node.options().cluster_id, "it belongs to another cluster");
        if !self.node.view().leads() {
            let Some(leader) = self.node.view().leader_id().and_then(|id| self.node.view().node(id)) else {
                bail!(NO_LEADER)
            };
            return Ok(pb::PeerRejoinAnswer { leader_address: leader.raft_address, new_id: 0 });
        }
        let Ok(_turn) = self.deciding.try_lock() else { bail!("it is deciding on another request") };
        let (name, is_waiting) = (asked.name.clone(), asked.is_empty || asked.is_damaged);
        let answer = self.admit(peer, certified, asked).await;
        // A removed machine that is still running is no fault of the cluster.
        let refusal = answer.as_ref().err().filter(|it| is_waiting && !it.is::<Removed>());
        self.admin.refusals.note(name, refusal.map(ToString::to_string));
        answer
    }

    async fn admit(
        &self,
        peer: PeerIdentity,
        certified: u64,
        asked: pb::PeerRejoin,
    ) -> anyhow::Result<pb::PeerRejoinAnswer> {
        let deadline = Deadline::now() + DECISION_TIMEOUT;
        let state = self.node.read(Level::Linearizable, deadline).await?;
        let layout = layout::read(&self.node, &*state.view)?;
        let membership = self.node.view().membership();
        let former = membership.nodes().find(|(id, _)| certifies(certified, **id));
        let is_member = former.is_some_and(|(_, node)| node.incarnation == asked.incarnation);
        // Healthy data gives way only to a later identity of the same node, as when a missing mount is back.
        let is_superseded = former.is_some_and(|(id, _)| *id > asked.node_id);
        if !asked.is_damaged && (is_member || !asked.is_empty && !is_superseded) {
            return Ok(pb::PeerRejoinAnswer::default());
        }
        ensure!(asked.node_id == 0 || certifies(certified, asked.node_id), other_identity(certified));
        let last_used = read_used_node_ids(&*state.view)?.into_keys().filter(|id| certifies(certified, *id)).max();
        let needs_id = !asked.is_empty || !certifies(certified, asked.node_id) || last_used >= Some(asked.node_id);
        let is_seed = self.node.options().cluster.initial_members.contains(&asked.raft_address);
        // By the certificate alone, so that a removed machine cannot return under another name.
        let known = layout.machines.iter().filter(|it| it.id == certified).map(|it| it.role);
        let role = match known.min_by_key(|role| *role == Role::Removed) {
            Some(role) => role,
            None if is_seed => Role::Voter,
            None if asked.is_listed_as_voter => Role::Undecided,
            None => Role::ReadReplica,
        };
        // An empty machine still gets an unused id, under which an operator can add it.
        if role == Role::Removed && !(former.is_none() && asked.is_empty && needs_id) {
            bail!(Removed(format!("{}{}", asked.raft_address, if is_seed { "" } else { " --read-replica" })));
        }
        ensure!(self.node.options().admits_rejoins, "the leader runs without --rejoin");
        ensure!(certified < REJOIN_ID_STEP, "only a node with an id below {REJOIN_ID_STEP} can rejoin");
        ensure!(
            asked.is_empty || self.node.possible_loss().is_none(),
            "the cluster may have lost writes that this disk still has"
        );
        if let Some((id, node)) = former {
            ensure!(node.name == asked.name, "its certificate is that of the member {}", node.name);
            ensure!(
                *id != self.node.id() && (is_member || !self.node.peers().reachable(*id)),
                "node {id} is still running"
            );
        }
        let replaces = former.map_or(0, |(id, _)| *id);
        self.check_can_spare(replaces, &layout)?;
        if needs_id {
            return Ok(pb::PeerRejoinAnswer {
                new_id: last_used.map_or(certified, |id| id + REJOIN_ID_STEP),
                ..Default::default()
            });
        }
        let pb::PeerRejoin { node_id, name, raft_address, .. } = asked;
        let request = pb::JoinRequest {
            node_id,
            name,
            raft_address,
            replaces,
            read_replica: role != Role::Voter,
            ..Default::default()
        };
        self.audit_join(peer.clone(), &request, PROPOSED, deadline).await?;
        let cause = if node_id == certified { "it asked to join" } else { "it asked to rejoin with new data" };
        join(&self.node, &request, Cause::Rejoin(cause, role), deadline).await?;
        self.audit_join(peer, &request, "Ok", deadline).await?;
        Ok(pb::PeerRejoinAnswer::default())
    }

    /// A membership entry cannot carry a record, so one record goes before it and one after it.
    async fn audit_join(
        &self,
        peer: PeerIdentity,
        request: &pb::JoinRequest,
        outcome: &str,
        deadline: Deadline,
    ) -> anyhow::Result<()> {
        let at_ms = self.node.host().clock.wall_ms();
        let entry = AuditEntry {
            search_id: self.node.host().id_at(at_ms),
            at_ms,
            caller: peer.caller,
            certificate_serial: peer.certificate_serial,
            context: pb::CallContext { officer_ref: "rejoin".into(), ..Default::default() },
            operation: "join",
            asked: request.encode_to_vec(),
            disclosed: Vec::new(),
            revision: 0,
            outcome: tonic::Code::Ok,
            officer_verified_by: String::new(),
            may_have_changed: true,
            members: Vec::new(),
        };
        let record = pb::AuditRecord { outcome: outcome.into(), ..record_of(entry, &self.node.options().node.name) }
            .encode_to_vec();
        let command = Command::Audited { node_id: self.node.id(), record, command: Box::new(Command::Tick) };
        ensure!(
            self.node.proposer().propose(store_proposal(command), deadline).await?.is_ok(),
            "the audit record was refused"
        );
        Ok(())
    }

    /// Fails unless the other voters are a healthy quorum, and no other node is on its way in.
    fn check_can_spare(&self, lost: u64, layout: &Layout) -> anyhow::Result<()> {
        let membership = self.node.view().membership();
        let is_healthy = |id: &u64| match self.node.peers().measured(*id).and_then(|peer| peer.condition) {
            _ if *id == self.node.id() => true,
            condition => *id != lost && self.node.changes().keeps_up(*id) && condition.is_some_and(|it| it.is_ready),
        };
        let (healthy, voters) = (membership.voter_ids().filter(is_healthy).count(), membership.voter_ids().count());
        let health = self.node.health();
        // Maintenance is no fault, and after a recovery no other node could lead.
        let is_fault = |it: &&Condition| {
            let avoids = |effect: &Effect| matches!(effect, Effect::DoNotLead | Effect::AvoidLeading);
            **it == Condition::HashesDiffer || **it != Condition::Drained && it.effects().iter().any(avoids)
        };
        if let Some(reason) = Condition::ALL.iter().filter(is_fault).find_map(|it| health.reason(*it)) {
            bail!("the leader is not healthy: {reason}");
        }
        ensure!(healthy > voters / 2, "only {healthy} of {voters} voters are healthy");
        ensure!(self.node.changes().is_idle(), "the membership is changing");
        // One that is down or has caught up may wait for its vote for long.
        let is_on_its_way = |id: u64, node| {
            layout::role_of(layout, id, node) == Some(Role::Voter)
                && membership.voter_ids().all(|voter| voter != id)
                && self.node.peers().reachable(id)
                && !self.node.changes().keeps_up(id)
        };
        match membership.nodes().find(|(id, node)| **id != lost && is_on_its_way(**id, node)) {
            Some((id, _)) => bail!("node {id} is still catching up"),
            None => Ok(()),
        }
    }
}
