//! The path of an operator's call. The node that receives it answers it, and needs no quorum to do so.

use alert_core::{operations::Declared, pb};
use alert_proto::TraceContext;
use alert_runtime::{
    backend::{AdminError, Deadline, Receipt},
    limits::CALL_DEADLINE_MAX,
};
use tonic::{Request, Response, Status};
use tracing::Instrument;

use super::{
    api::Api,
    call::{Call, peer_of},
    officer::Officer,
    unary::{Change, Refusal},
};
use crate::{
    errors::ErrorCode,
    request::{deadline, public::PublicRequest},
};

/// The handler of an operator's request.
pub trait Administer: Declared + PublicRequest {
    fn administer(self, api: &Api, deadline: Deadline) -> impl Future<Output = Result<Self::Reply, AdminError>> + Send;
}

impl Api {
    /// Admits an operator, and audits who changed the cluster, and why. The connection has checked that the certificate is
    /// of the cluster's own CA: no client CA can grant the operator role.
    pub(crate) async fn administer<M: Administer>(
        &self,
        request: Request<M>,
        answer_of: fn(&mut M::Reply) -> &mut Option<pb::AnswerContext>,
    ) -> Result<Response<M::Reply>, Status> {
        let (operation, deadline) = (M::OPERATION, deadline::of_call(request.metadata(), CALL_DEADLINE_MAX));
        let peer = peer_of(&request)?;
        let trace = TraceContext::from_metadata(request.metadata());
        let (officer, mut asked) = (Officer::of(&request), request.into_inner());
        let call = Call::enter_traced(self, operation, peer, officer, deadline, trace, &mut asked).await?;
        // The cluster goes on with it whether or not the operator waits for the answer.
        let change = Change::begin(self, &call);
        let done = deadline::within(deadline, async {
            self.announce(&call).await?;
            let mut reply = asked.administer(self, deadline).await?;
            let mut answer = if operation.is_read() {
                self.answer_context(&call, 0, Receipt(String::new()))
            } else {
                tracing::info!("administrative action completed");
                self.written_all(&call, 0, Vec::new()).await?
            };
            if answer_of(&mut reply).as_ref().is_some_and(|done| done.without_quorum) {
                answer.without_quorum = true;
                answer.set_level(pb::ReadLevel::Local);
            }
            *answer_of(&mut reply) = Some(answer);
            Ok(reply)
        });
        let done = done.instrument(call.span()).await.map_err(|mut error| {
            // The cluster may have been changed by then: only the audit record may be missing.
            error.maybe_applied |= error.code == ErrorCode::DeadlineExceeded && !operation.is_read();
            tracing::info!(operation = operation.name, why = error.message, "administrative action rejected");
            Refusal::Here(error)
        });
        change.end(done).await.map(Response::new)
    }
}
