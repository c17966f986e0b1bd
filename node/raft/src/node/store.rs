//! The node as the services' [`Store`], including the forwarding of writes to the leader.

use alert_core::{
    pb,
    search::Normalisers,
    state::command::{Answer, Proposal},
};
use alert_runtime::{
    backend::{
        Applied, BoxFuture, ClusterAbout, Deadline, ForwardError, ForwardedCaller, Leadership, Level, NodeAbout,
        ProposeError, ReadError, ReadHandle, Store, forward_answer, forward_request,
    },
    health::Effect,
};
use bytes::Bytes;
use tokio::{sync::watch, time::Instant};
use tonic::{Code, Status};

use super::RaftNode;
use crate::{RaftOptions, transport::peers::ConnectionKind};

impl Store for RaftNode {
    fn propose(&self, proposal: Proposal, deadline: Deadline) -> BoxFuture<'_, Result<Answer, ProposeError>> {
        // The result would come from the damaged or fenced state.
        if self.health().has(Effect::RefuseCalls) {
            return Box::pin(async { Err(ProposeError::NoLeader) });
        }
        Box::pin(self.0.proposer.propose(proposal, deadline))
    }

    fn read(&self, level: Level, deadline: Deadline) -> BoxFuture<'_, Result<ReadHandle, ReadError>> {
        Box::pin(self.0.reads.read(level, deadline))
    }

    fn propose_group(
        &self,
        proposal: Proposal,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<Vec<Answer>, ProposeError>> {
        if self.health().has(Effect::RefuseCalls) {
            return Box::pin(async { Err(ProposeError::NoLeader) });
        }
        Box::pin(self.0.proposer.propose_group(proposal, deadline))
    }

    fn leadership(&self) -> watch::Receiver<Leadership> {
        self.0.cluster.leadership()
    }

    fn applied(&self) -> watch::Receiver<Applied> {
        self.0.applied.subscribe()
    }

    fn ready(&self) -> watch::Receiver<bool> {
        self.0.ready.subscribe()
    }

    fn topology(&self) -> pb::Topology {
        let membership = self.0.cluster.membership();
        let voters: Vec<u64> = membership.voter_ids().collect();
        let term = self.leadership().borrow().term();
        pb::Topology {
            cluster_id: self.0.options.cluster_id.clone(),
            epoch: self.storage().state.epoch(),
            leader_id: self.0.cluster.leader_id().unwrap_or(0),
            term,
            nodes: membership
                .nodes()
                .map(|(id, node)| pb::TopologyNode {
                    node_id: *id,
                    name: node.name.clone(),
                    client_address: node.client_address.clone(),
                    data_centre: node.data_centre.clone(),
                    voter: voters.contains(id),
                })
                .collect(),
            answered_by: self.0.options.node_id,
            lineage: self.0.lineage().to_vec(),
            no_quorum: self.no_quorum().unwrap_or_default(),
            ..Default::default()
        }
    }

    fn disk_shortage(&self) -> Option<String> {
        let (cluster, is_reachable) = (&self.0.cluster, |id| self.0.peers.reachable(id));
        let shortage = cluster.low_disks.shortage(cluster.own_id(), cluster.membership().voter_ids(), is_reachable);
        shortage.filter(|_| cluster.leads())
    }

    fn normalisers(&self) -> Normalisers {
        self.0.storage.state.normalisers()
    }

    fn node(&self) -> NodeAbout {
        let RaftOptions { node_id, node, .. } = &self.0.options;
        NodeAbout { node_id: *node_id, name: node.name.clone(), data_centre: node.data_centre.clone() }
    }

    fn is_isolated(&self) -> bool {
        self.health().has(alert_runtime::health::Effect::SendAway) && self.no_quorum().is_some()
    }

    fn cluster(&self) -> ClusterAbout {
        // The epoch comes with the state: a node that joins a restored cluster learns it from the snapshot.
        ClusterAbout { cluster_id: self.0.options.cluster_id.clone(), epoch: self.storage().state.epoch() }
    }

    fn lineage(&self) -> u64 {
        self.0.lineage().first().copied().unwrap_or(0)
    }

    fn forward(
        &self,
        to: pb::LeaderHint,
        method: &'static str,
        message: Bytes,
        caller: ForwardedCaller,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<Result<Bytes, Status>, ForwardError>> {
        Box::pin(async move {
            let left = deadline.saturating_duration_since(Instant::now());
            let patience = left.min(self.options().timings.connect);
            let connection = tokio::select! {
                biased;
                connection = self.peers().connection(to.node_id, ConnectionKind::Forward, patience) => {
                    connection.map_err(|error| ForwardError::Unreachable(error.to_string()))?
                }
                _ = self.view().successor_of(to.node_id) => {
                    return Err(ForwardError::Unreachable(format!("node {} is no longer the leader", to.node_id)));
                }
            };
            let request = forward_request(method, message, &caller, deadline);
            let mut client = connection.client();
            // A leader that transferred its leadership still responds, so it gets some time. A failed one never does.
            let replaced = async {
                self.view().successor_of(to.node_id).await;
                tokio::time::sleep(self.options().timings.heartbeat + self.peers().round_trip(to.node_id)).await;
            };
            let answer = tokio::select! {
                biased;
                answer = tokio::time::timeout_at(deadline, client.forward(request)) => answer,
                () = replaced => return Err(ForwardError::Broken),
            };
            let answer = match answer {
                Ok(Ok(answer)) => answer.into_inner(),
                // Refused before anything was looked at.
                Ok(Err(status)) if matches!(status.code(), Code::PermissionDenied | Code::FailedPrecondition) => {
                    return Err(ForwardError::Unreachable(status.message().to_owned()));
                }
                Ok(Err(_)) | Err(_) => return Err(ForwardError::Broken),
            };
            self.peers().note_contact(to.node_id);
            Ok(forward_answer(answer))
        })
    }
}
