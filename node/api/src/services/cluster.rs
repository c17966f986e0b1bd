//! Node discovery for all clients, and cluster administration for operators. Neither exposes alerts.

use alert_core::{
    alert::Role,
    pb::{
        cluster_service_server::ClusterService,
        shutdown_service_server::ShutdownService,
        topology_service_server::TopologyService,
        {self},
    },
};
use alert_proto::TraceContext;
use alert_runtime::{
    backend::{AdminBackend, AdminError, Deadline, Level, Receipt},
    health::Effect,
    limits::CALL_DEADLINE_MAX,
};
use tonic::{Request, Response};
use tracing::Instrument;

use super::Reply;
use crate::{
    errors::{ApiError, ErrorCode, duration},
    pipeline::unary::{Api, Change, Refusal},
    request::{
        call::{Call, peer_of},
        context::PublicRequest,
        deadline,
        officer::Officer,
        operations,
        operations::{Kind, Operation},
    },
};

#[tonic::async_trait]
impl TopologyService for Api {
    async fn get(&self, request: Request<pb::TopologyRequest>) -> Reply<pb::Topology> {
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

/// An answer to an operator.
pub(super) trait AdminAnswer {
    /// Says where it comes from. What was done without a quorum stays marked as such.
    fn set_answer(&mut self, answer: pb::AnswerContext);
}

macro_rules! admin_answers {
    ($($answer:ident)*) => {
        $(impl AdminAnswer for pb::$answer {
            fn set_answer(&mut self, mut answer: pb::AnswerContext) {
                if self.answer.as_ref().is_some_and(|done| done.without_quorum) {
                    answer.without_quorum = true;
                    answer.set_level(pb::ReadLevel::Local);
                }
                self.answer = Some(answer);
            }
        })*
    };
}

admin_answers! {
    InitResponse StatusResponse JoinResponse MembershipResponse TransferLeaderResponse TriggerSnapshotResponse
    SetTimeResponse Versions FinaliseUpgradeResponse AcceptLossResponse RevokedCertificates MayStopResponse
    BeginBackupResponse AwaitBackupResponse ReadBackupResponse EndBackupResponse DiagnosticsResponse AccessReport
    MayStopTogetherResponse Observation
}

impl Api {
    /// Lets an operator in, and keeps in the audit log who changed the cluster, and why. That its certificate is of the
    /// cluster's own authority was checked with the connection: no client authority is bound to the role of operator.
    pub(super) async fn administer<'a, M, R, F>(
        &'a self,
        operation: &'static Operation,
        request: Request<M>,
        work: impl FnOnce(&'a dyn AdminBackend, M, Deadline) -> F,
    ) -> Reply<R>
    where
        M: PublicRequest,
        R: AdminAnswer,
        F: Future<Output = Result<R, AdminError>>,
    {
        let deadline = deadline::of_call(request.metadata(), CALL_DEADLINE_MAX);
        let peer = peer_of(&request)?;
        let trace = TraceContext::from_metadata(request.metadata());
        let (officer, mut asked) = (Officer::of(&request), request.into_inner());
        let call = Call::enter_traced(self, operation, peer, officer, deadline, trace, &mut asked).await?;
        // The cluster goes on with it whether or not the operator waits for the answer.
        let change = Change::begin(self, &call);
        let done = deadline::within(deadline, async {
            self.announce(&call).await?;
            let mut answer = work(self.admin(), asked, deadline).await?;
            answer.set_answer(match operation.kind {
                Kind::Read(_) => self.answer_context(&call, 0, Receipt(String::new())),
                Kind::Write | Kind::KeyedWrite => {
                    tracing::info!("administrative action completed");
                    self.written_all(&call, 0, Vec::new()).await?
                }
            });
            Ok(answer)
        });
        let done = done.instrument(call.span()).await.map_err(|mut error| {
            // The cluster may have been changed by then: only the audit record may be missing.
            error.maybe_applied |=
                error.code == ErrorCode::DeadlineExceeded && !matches!(operation.kind, Kind::Read(_));
            tracing::info!(operation = operation.name, why = error.message, "administrative action rejected");
            Refusal::Here(error)
        });
        change.end(done).await.map(Response::new)
    }
}

#[tonic::async_trait]
impl ClusterService for Api {
    async fn init(&self, request: Request<pb::InitRequest>) -> Reply<pb::InitResponse> {
        self.administer(&operations::INIT_CLUSTER, request, |admin, _, deadline| admin.init(deadline)).await
    }

    async fn status(&self, request: Request<pb::StatusRequest>) -> Reply<pb::StatusResponse> {
        self.administer(&operations::CLUSTER_STATUS, request, |admin, _, _| admin.status()).await
    }

    async fn join(&self, request: Request<pb::JoinRequest>) -> Reply<pb::JoinResponse> {
        self.administer(&operations::JOIN, request, |admin, node, deadline| admin.join(node, deadline)).await
    }

    async fn add_learner(&self, request: Request<pb::AddLearnerRequest>) -> Reply<pb::MembershipResponse> {
        self.administer(&operations::ADD_LEARNER, request, |admin, node, deadline| admin.add_learner(node, deadline))
            .await
    }

    async fn promote(&self, request: Request<pb::PromoteRequest>) -> Reply<pb::MembershipResponse> {
        self.administer(&operations::PROMOTE, request, |admin, node, deadline| admin.promote(node.node_id, deadline))
            .await
    }

    async fn remove(&self, request: Request<pb::RemoveRequest>) -> Reply<pb::MembershipResponse> {
        self.administer(&operations::REMOVE_NODE, request, |admin, node, deadline| admin.remove(node.node_id, deadline))
            .await
    }

    async fn transfer_leader(&self, request: Request<pb::TransferLeaderRequest>) -> Reply<pb::TransferLeaderResponse> {
        self.administer(&operations::TRANSFER_LEADER, request, |admin, to, deadline| {
            admin.transfer_leader(to.to_node_id, deadline)
        })
        .await
    }

    async fn set_time(&self, request: Request<pb::SetTimeRequest>) -> Reply<pb::SetTimeResponse> {
        self.administer(&operations::SET_TIME, request, |admin, _, deadline| admin.set_time(deadline)).await
    }

    async fn trigger_snapshot(
        &self,
        request: Request<pb::TriggerSnapshotRequest>,
    ) -> Reply<pb::TriggerSnapshotResponse> {
        self.administer(&operations::TRIGGER_SNAPSHOT, request, |admin, _, deadline| admin.trigger_snapshot(deadline))
            .await
    }
}

#[tonic::async_trait]
impl ShutdownService for Api {
    async fn may_stop(&self, request: Request<pb::MayStopRequest>) -> Reply<pb::MayStopResponse> {
        self.administer(&operations::MAY_STOP, request, |admin, asked, _| admin.may_stop(asked.node_id)).await
    }
}
