//! Node discovery for all clients, and cluster administration for operators. Neither exposes alerts.

use alert_core::{alert::Role, pb};
use alert_runtime::{
    backend::{AdminError, Deadline, Level},
    health::Effect,
};
use tonic::{Request, Response};

use super::Reply;
use crate::{
    errors::{ApiError, ErrorCode, duration},
    pipeline::{admin::Administer, api::Api, call::peer_of},
    request::deadline,
};

impl Api {
    /// It has no context and no audit record, so it is not in the table of operations.
    pub(crate) async fn topology(&self, request: Request<pb::TopologyRequest>) -> Reply<pb::Topology> {
        let peer = peer_of(&request)?;
        if peer.caller.role == Role::Node {
            let message = "a node certificate is valid only on the Raft port; use a client certificate";
            return Err(ApiError::new(ErrorCode::NotPermitted, message).into());
        }
        let mut topology = self.store().topology();
        // A client that asks where to read from learns how this node stands without having to try it.
        let deadline = deadline::of_call(request.metadata(), self.options().deadline_max);
        match self.store().read(Level::Local, deadline).await {
            Ok(state) => topology.staleness = state.age_at(self.host().clock.boot()).map(duration),
            Err(error) => topology.serves_no_reads_because = error.to_string(),
        }
        if [Effect::SendAway, Effect::Unready].into_iter().all(|it| self.health().has(it))
            && topology.serves_no_reads_because.is_empty()
        {
            topology.serves_no_reads_because = "this node is not ready".into();
        }
        Ok(Response::new(topology))
    }
}

/// Implements [`Administer`] for requests that are one call of the node's `AdminBackend`.
macro_rules! delegate {
    ($($request:ident = |$admin:ident, $asked:pat_param, $deadline:pat_param| $work:expr;)*) => {
        $(impl Administer for pb::$request {
            async fn administer(self, api: &Api, $deadline: Deadline) -> Result<Self::Reply, AdminError> {
                let ($admin, $asked) = (api.admin(), self);
                $work
            }
        })*
    };
}

delegate! {
    InitRequest = |admin, _, deadline| admin.init(deadline).await;
    StatusRequest = |admin, _, _| admin.status().await;
    ObservationRequest = |admin, asked, _| admin.observe(&asked);
    JoinRequest = |admin, node, deadline| admin.join(node, deadline).await;
    AddLearnerRequest = |admin, node, deadline| admin.add_learner(node, deadline).await;
    PromoteRequest = |admin, node, deadline| admin.promote(node.node_id, deadline).await;
    DemoteRequest = |admin, node, deadline| admin.demote(node.node_id, deadline).await;
    RemoveRequest = |admin, node, deadline| admin.remove(node.node_id, deadline).await;
    TransferLeaderRequest = |admin, to, deadline| admin.transfer_leader(to.to_node_id, deadline).await;
    SetTimeRequest = |admin, _, deadline| admin.set_time(deadline).await;
    PreviewLayoutRequest = |admin, asked, deadline| {
        admin.apply_layout(asked.layout.unwrap_or_default(), None, deadline).await
    };
    ApplyLayoutRequest = |admin, asked, deadline| {
        admin.apply_layout(asked.layout.unwrap_or_default(), Some(asked.expected_changes), deadline).await
    };
    TriggerSnapshotRequest = |admin, _, deadline| admin.trigger_snapshot(deadline).await;
    MayStopRequest = |admin, node, _| admin.may_stop(node.node_id).await;
    MayStopTogetherRequest = |admin, nodes, _| admin.may_stop_together(nodes).await;
    AcceptLossRequest = |admin, asked, deadline| admin.accept_loss(asked.loss, deadline).await;
    GetVersionsRequest = |admin, _, _| admin.versions();
    FinaliseUpgradeRequest = |admin, _, deadline| admin.finalise_upgrade(deadline).await;
}
