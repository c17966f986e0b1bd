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
        read_barred,
        sites::{Sites, read_sites},
    },
};
use alert_raft::{RaftNode, propose::store_proposal, transport::visit};
use alert_runtime::{
    backend::{AuditEntry, Deadline, Level, Store, record_of},
    health::{Condition, Effect},
    seam::{Connector, PeerIdentity},
};
use alert_storage::node_ids::read_used_node_ids;
use anyhow::{bail, ensure};
use futures::{StreamExt, stream::FuturesUnordered};
use prost::Message;

use crate::cluster::join::join;

const DECISION_TIMEOUT: Duration = Duration::from_secs(20);

/// Returns `pb::PeerRejoinAnswer::new_id`, or why the node must wait.
pub async fn ask(connector: &dyn Connector, seeds: &[String], request: &pb::PeerRejoin) -> Result<u64, String> {
    let others = seeds.iter().filter(|address| **address != request.raft_address);
    let mut calls =
        FuturesUnordered::from_iter(others.map(|address| visit::rejoin(connector, address, request.clone())));
    let mut reasons = Vec::new();
    while let Some(mut answer) = calls.next().await {
        if let Ok(pb::PeerRejoinAnswer { leader_address, .. }) = &answer
            && !leader_address.is_empty()
            && !seeds.contains(leader_address)
        {
            answer = visit::rejoin(connector, leader_address, request.clone()).await;
        }
        match answer {
            Ok(answer) if answer.leader_address.is_empty() => return Ok(answer.new_id),
            Ok(_) => {}
            Err(visit::VisitError::Failed { address, reason }) => reasons.push(format!("{address}: {reason}")),
            Err(error) => reasons.push(error.to_string()),
        }
    }
    reasons.sort();
    Err(if reasons.is_empty() { "no other node leads".into() } else { reasons.join("; ") })
}

/// The leader's side of a rejoin.
pub(crate) struct Readmission {
    pub node: RaftNode,
    pub deciding: tokio::sync::Mutex<()>,
}

impl Readmission {
    pub async fn decide(&self, peer: PeerIdentity, asked: pb::PeerRejoin) -> anyhow::Result<pb::PeerRejoinAnswer> {
        let Some(certified) = peer.node_id else { bail!("this port accepts only node certificates") };
        ensure!(asked.cluster_id == self.node.options().cluster_id, "it belongs to another cluster");
        if !self.node.view().leads() {
            let Some(leader) = self.node.view().leader_id().and_then(|id| self.node.view().node(id)) else {
                bail!("it knows no leader")
            };
            return Ok(pb::PeerRejoinAnswer { leader_address: leader.raft_address, new_id: 0 });
        }
        let Ok(_turn) = self.deciding.try_lock() else { bail!("it is deciding on another request") };
        let deadline = Deadline::now() + DECISION_TIMEOUT;
        let state = self.node.read(Level::Linearizable, deadline).await?;
        let membership = self.node.view().membership();
        let former = membership.nodes().find(|(id, _)| certifies(certified, **id));
        let is_member = former.is_some_and(|(_, node)| node.incarnation == asked.incarnation);
        // Healthy data gives way only to a later identity of the same node, as when a missing mount is back.
        let is_superseded = former.is_some_and(|(id, _)| *id > asked.node_id);
        if !asked.is_damaged && (is_member || !asked.is_empty && !is_superseded) {
            return Ok(pb::PeerRejoinAnswer::default());
        }
        ensure!(self.node.options().admits_rejoins, "the leader runs without --rejoin");
        ensure!(certified < REJOIN_ID_STEP, "only a node with an id below {REJOIN_ID_STEP} can rejoin");
        ensure!(
            asked.is_empty || self.node.possible_loss().is_none(),
            "the cluster may have lost writes that this disk still has"
        );
        if let Some((id, node)) = former {
            ensure!(node.name == asked.name, "node {id} has the name {}", node.name);
            ensure!(
                *id != self.node.id() && (is_member || !self.node.peers().reachable(*id)),
                "node {id} is still running"
            );
        }
        let replaces = former.map_or(0, |(id, _)| *id);
        self.check_can_spare(replaces)?;

        let last_used = read_used_node_ids(&*state.view)?.into_keys().filter(|id| certifies(certified, *id)).max();
        let needs_id = !asked.is_empty || !certifies(certified, asked.node_id) || last_used >= Some(asked.node_id);
        let barred = read_barred(&*state.view)?.into_iter().rfind(|id| certifies(certified, *id));
        let Sites { demoted, .. } = read_sites(&*state.view)?;
        let is_seed = self.node.options().cluster.initial_members.contains(&asked.raft_address);
        // An empty machine still gets an unused id, under which an operator can add it.
        if former.is_none() && barred.is_some() && barred >= last_used && !(asked.is_empty && needs_id) {
            let command =
                format!("alertctl cluster add {}{}", asked.raft_address, if is_seed { "" } else { " --read-replica" });
            bail!("an operator has removed this node; to bring it back, empty it and run '{command}'");
        }
        if needs_id {
            return Ok(pb::PeerRejoinAnswer {
                new_id: last_used.map_or(certified, |id| id + REJOIN_ID_STEP),
                ..Default::default()
            });
        }
        let votes = membership.voter_ids().any(|id| id == replaces)
            || self.awaits_promotion(replaces)
            || is_seed && !demoted.iter().any(|id| certifies(certified, *id));
        let pb::PeerRejoin { node_id, name, raft_address, .. } = asked;
        let request =
            pb::JoinRequest { node_id, name, raft_address, replaces, read_replica: !votes, ..Default::default() };
        self.audit_join(peer.clone(), &request, PROPOSED, deadline).await?;
        let cause = if node_id == certified { "it asked to join" } else { "it asked to rejoin with new data" };
        join(&self.node, &request, false, cause, deadline).await?;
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

    fn awaits_promotion(&self, id: u64) -> bool {
        let said = self.node.view().node(id).and_then(|node| self.node.hello().advertisements.of(id, &node));
        let is_demoted =
            self.node.newest().is_ok_and(|it| read_sites(&*it.view).is_ok_and(|it| it.demoted.contains(&id)));
        !is_demoted
            && said.is_some_and(|said| said.wants_vote)
            && self.node.view().membership().voter_ids().all(|voter| voter != id)
    }

    /// Fails unless the other voters are a healthy quorum, and no other node is on its way in.
    fn check_can_spare(&self, lost: u64) -> anyhow::Result<()> {
        let membership = self.node.view().membership();
        let is_healthy = |id: &u64| match self.node.peers().measured(*id).and_then(|peer| peer.condition) {
            _ if *id == self.node.id() => true,
            condition => *id != lost && self.node.changes().keeps_up(*id) && condition.is_some_and(|it| it.is_ready),
        };
        let (healthy, voters) = (membership.voter_ids().filter(is_healthy).count(), membership.voter_ids().count());
        let health = self.node.health();
        let is_fit = !health.has(Effect::DoNotLead) && !health.has(Effect::AvoidLeading);
        ensure!(is_fit && !health.is_raised(Condition::HashesDiffer), "the leader is not healthy");
        ensure!(healthy > voters / 2, "only {healthy} of {voters} voters are healthy");
        ensure!(self.node.changes().is_idle(), "the membership is changing");
        match membership.nodes().find(|(id, _)| **id != lost && self.awaits_promotion(**id)) {
            Some((id, _)) => bail!("node {id} has not been promoted yet"),
            None => Ok(()),
        }
    }
}
