//! The request of a node with an empty or damaged disk, and the leader's decision. `crate::rejoin` acts on it.
//!
//! The leader first names an unused Raft id, and changes nothing. Once the node runs empty under that id and asks
//! again, the leader removes its former self and adds it as a learner.

use std::{sync::Arc, time::Duration};

use alert_cluster_config::identity::{REJOIN_ID_STEP, certifies};
use alert_core::{
    alert::AlertId,
    audit::PROPOSED,
    pb,
    state::{command::Command, read_command_level},
};
use anyhow::{bail, ensure};
use futures::{StreamExt, stream::FuturesUnordered};
use prost::Message;

use super::{
    node::{Inner, RaftNode},
    tasks::store_proposal,
    transport::visit,
};
use crate::{
    backend::{AuditEntry, Deadline, Level, record_of},
    seam::{Connector, PeerIdentity},
    storage::node_ids::read_used_node_ids,
};

/// From this feature version, every member accepts a certificate for a derived id.
const REJOIN_LEVEL: u32 = 3;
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

impl RaftNode {
    /// The state of this node's disk and its damage; `None` while the node takes part in a quorum with healthy data.
    pub async fn rejoin_request(&self) -> Option<(pb::PeerRejoin, Option<String>)> {
        let damage = self.damage().or_else(|| self.0.snapshot_damage.borrow().clone());
        if damage.is_none() && self.0.reads.check_ready().is_ok() && !self.0.pump.without_quorum() {
            return None;
        }
        let (node_id, incarnation) = (self.0.options.node_id, self.0.options.node.incarnation.clone());
        let is_empty = self.0.is_empty().await;
        Some((
            pb::PeerRejoin { node_id, incarnation, is_empty, is_damaged: damage.is_some(), ..Default::default() },
            damage,
        ))
    }
}

impl Inner {
    pub(super) async fn decide_rejoin(
        self: Arc<Self>,
        peer: PeerIdentity,
        asked: pb::PeerRejoin,
    ) -> anyhow::Result<pb::PeerRejoinAnswer> {
        let Some(certified) = peer.node_id else { bail!("this port accepts only node certificates") };
        ensure!(asked.cluster_id == self.options.cluster_id, "it belongs to another cluster");
        if !self.cluster.leads() {
            let Some(leader) = self.cluster.leader_id().and_then(|id| self.cluster.node(id)) else {
                bail!("it knows no leader")
            };
            return Ok(pb::PeerRejoinAnswer { leader_address: leader.raft_address, new_id: 0 });
        }
        let Ok(_turn) = self.profile.rejoining.try_lock() else { bail!("it is deciding on another request") };
        let deadline = Deadline::now() + DECISION_TIMEOUT;
        let state = self.reads.read(Level::Linearizable, deadline).await?;
        let membership = self.cluster.membership();
        let former = membership.nodes().find(|(id, _)| certifies(certified, **id));
        let is_member = former.is_some_and(|(_, node)| node.incarnation == asked.incarnation);
        // Healthy data gives way only to a later identity of the same node, as when a missing mount is back.
        let is_superseded = former.is_some_and(|(id, _)| *id > asked.node_id);
        if !asked.is_damaged && (is_member || !asked.is_empty && !is_superseded) {
            return Ok(pb::PeerRejoinAnswer::default());
        }
        ensure!(self.options.admits_rejoins, "the leader runs without --rejoin");
        ensure!(certified < REJOIN_ID_STEP, "only a node with an id below {REJOIN_ID_STEP} can rejoin");
        ensure!(
            read_command_level(&*state.view)? >= REJOIN_LEVEL,
            "the upgrade to feature version {REJOIN_LEVEL} is not finished"
        );
        ensure!(
            asked.is_empty || self.loss_check().is_none(),
            "the cluster may have lost writes that this disk still has"
        );
        if let Some((id, node)) = former {
            ensure!(node.name == asked.name, "node {id} has the name {}", node.name);
            ensure!(
                *id != self.options.node_id && (is_member || !self.peers.reachable(*id)),
                "node {id} is still running"
            );
        }
        let replaces = former.map_or(0, |(id, _)| *id);
        self.check_can_spare(replaces)?;

        let last_used = read_used_node_ids(&*state.view)?.into_keys().filter(|id| certifies(certified, *id)).max();
        if !asked.is_empty || !certifies(certified, asked.node_id) || last_used >= Some(asked.node_id) {
            return Ok(pb::PeerRejoinAnswer {
                new_id: last_used.map_or(certified, |id| id + REJOIN_ID_STEP),
                ..Default::default()
            });
        }
        let votes = membership.voter_ids().any(|id| id == replaces)
            || self.awaits_promotion(replaces)
            || self.options.cluster.initial_members.contains(&asked.raft_address);
        let pb::PeerRejoin { node_id, name, raft_address, .. } = asked;
        let request =
            pb::JoinRequest { node_id, name, raft_address, replaces, read_replica: !votes, ..Default::default() };
        self.audit_join(peer.clone(), &request, PROPOSED, deadline).await?;
        self.changes.join(&request, deadline).await?;
        self.audit_join(peer, &request, "Ok", deadline).await?;
        tracing::warn!(node_id, replaces, "added a node that asked to join");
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
        let (at_ms, mut random) = (self.clocks.own_ms(), [0; 10]);
        self.profile.host.random.fill(&mut random);
        let entry = AuditEntry {
            search_id: AlertId::from_time_and_random(at_ms, random),
            at_ms,
            caller: peer.caller,
            certificate_serial: peer.certificate_serial,
            context: pb::CallContext { officer_ref: "rejoin".into(), ..Default::default() },
            operation: "join",
            asked: request.encode_to_vec(),
            disclosed: Vec::new(),
            revision: 0,
            outcome: tonic::Code::Ok,
            may_have_changed: true,
        };
        let record =
            pb::AuditRecord { outcome: outcome.into(), ..record_of(entry, &self.options.node.name) }.encode_to_vec();
        let command = Command::Audited { node_id: self.options.node_id, record, command: Box::new(Command::Tick) };
        ensure!(
            self.proposer.propose(store_proposal(command), deadline).await?.is_ok(),
            "the audit record was refused"
        );
        Ok(())
    }

    fn awaits_promotion(&self, id: u64) -> bool {
        let said = self.cluster.node(id).and_then(|node| self.hello.advertisements.of(id, &node));
        said.is_some_and(|said| said.wants_vote) && self.cluster.membership().voter_ids().all(|voter| voter != id)
    }

    /// Fails unless the other voters are a healthy quorum, and no other node is on its way in.
    fn check_can_spare(&self, lost: u64) -> anyhow::Result<()> {
        let membership = self.cluster.membership();
        let is_healthy = |id: &u64| match self.peers.measured(*id).and_then(|peer| peer.condition) {
            _ if *id == self.options.node_id => true,
            condition => *id != lost && self.changes.keeps_up(*id) && condition.is_some_and(|it| it.is_ready),
        };
        let (healthy, voters) = (membership.voter_ids().filter(is_healthy).count(), membership.voter_ids().count());
        ensure!(self.is_healthy() && self.hash_disagreement.load().is_none(), "the leader is not healthy");
        ensure!(healthy > voters / 2, "only {healthy} of {voters} voters are healthy");
        ensure!(self.changes.is_idle(), "the membership is changing");
        match membership.nodes().find(|(id, _)| **id != lost && self.awaits_promotion(**id)) {
            Some((id, _)) => bail!("node {id} has not been promoted yet"),
            None => Ok(()),
        }
    }
}
