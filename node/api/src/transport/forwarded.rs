//! Requests forwarded by another node. They are authorised again, as the caller that the forwarding node reports. The
//! Raft port accepts them only over a connection with a node certificate.

use std::time::Duration;

use alert_core::{codec, operations::Declared, pb};
use alert_proto::TraceContext;
use alert_runtime::{
    backend::{BoxFuture, Deadline, ForwardedCaller, Leadership},
    limits::CALL_DEADLINE_MAX,
};
use bytes::Bytes;
use prost::Message;
use tonic::Status;

use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        cluster_quota::ReserveQuota,
        erased::AnyOperate,
        officer_names::NameOfficer,
        unary::{Operate, Origin, Route},
    },
    transport::methods::METHODS,
};

impl Api {
    /// Answers a call that another node sent on. Never sends it on again: if this node does not lead, it says so and
    /// the other node looks for the leader anew.
    pub fn handle_forwarded(&self, request: pb::ForwardRequest) -> BoxFuture<'_, pb::ForwardResponse> {
        // Boxed, or the calling crate would compile the pipeline again.
        Box::pin(self.answer_forwarded(request))
    }

    async fn answer_forwarded(&self, request: pb::ForwardRequest) -> pb::ForwardResponse {
        let answer: Result<Bytes, Status> = match codec::decode::<ForwardedCaller>(&request.caller) {
            Err(_) => {
                Err(ApiError::new(ErrorCode::Unauthenticated, "failed to decode the caller of the forwarded request")
                    .into())
            }
            Ok(_) if !matches!(*self.store().leadership().borrow(), Leadership::Me { .. }) => {
                Err(ApiError::plain(ErrorCode::NotLeader).into())
            }
            Ok(peer) => {
                let left = Duration::from_millis(u64::try_from(request.deadline_ms).unwrap_or(0));
                let deadline = Deadline::now() + left.min(CALL_DEADLINE_MAX);
                let trace = TraceContext::from_message(&request.message);
                let run = pb::RunMetadata::decode(&*request.message).ok().and_then(|it| it.run_id.parse().ok());
                let officer = Message::decode(&*request.message).unwrap_or_default();
                let origin = Origin { trace, run, officer, route: Route::Forwarded, ..Origin::new(peer, deadline) };
                self.dispatch(request, origin).await
            }
        };
        match answer {
            Ok(message) => pb::ForwardResponse { message, ..Default::default() },
            Err(status) => pb::ForwardResponse {
                code: status.code() as u32,
                error: status.message().into(),
                error_details: Bytes::copy_from_slice(status.details()),
                ..Default::default()
            },
        }
    }

    async fn dispatch(&self, request: pb::ForwardRequest, origin: Origin) -> Result<Bytes, Status> {
        let message = decode(&request.method, request.message)?;
        Ok(self.unary_from(origin, message).await?.value.encoded().into())
    }
}

/// Decodes the request of a method that can be forwarded.
fn decode(method: &str, message: Bytes) -> ApiResult<Box<dyn AnyOperate>> {
    if method == ReserveQuota::OPERATION.method {
        return decode_as::<ReserveQuota>(message);
    }
    if method == NameOfficer::OPERATION.method {
        return decode_as::<NameOfficer>(message);
    }
    let write = METHODS.iter().find(|it| it.operation.method == method).and_then(|it| it.forwarded.as_ref());
    let write = write.ok_or_else(|| ApiError::new(ErrorCode::Unimplemented, "this call cannot be forwarded"))?;
    (write.decode)(message).map_err(|_| undecodable())
}

/// For the requests that only nodes send.
fn decode_as<M: Operate + Message + Default>(message: Bytes) -> ApiResult<Box<dyn AnyOperate>> {
    Ok(Box::new(M::decode(message).map_err(|_| undecodable())?))
}

fn undecodable() -> Box<ApiError> {
    ApiError::new(ErrorCode::RequestInvalid, "failed to decode the request")
}

#[cfg(test)]
mod tests {
    use alert_core::alert::{Caller, Role};
    use alert_runtime::backend::forward_request;

    use super::*;

    #[test]
    fn bytes_of_a_forwarded_call_do_not_change() {
        let caller =
            Caller { country: "GB".into(), authority: "nca".into(), system: "desk".into(), role: Role::Bureau };
        let caller = ForwardedCaller { caller, certificate_serial: "0a1b".into() };
        let deadline = Deadline::now() + Duration::from_secs(5);
        let request = forward_request("/m", Bytes::from_static(b"xyz"), &caller, deadline);
        assert_eq!(request.caller[..], *b"\x01\x02GB\x03nca\x04desk\x02\x040a1b");
        assert_eq!(codec::decode::<ForwardedCaller>(&request.caller).unwrap(), caller);
        // The rest is a message of the contract, whose shape the stored descriptors keep.
        assert_eq!((request.method.as_str(), &request.message[..]), ("/m", &b"xyz"[..]));
        assert!((4_900..=5_000).contains(&request.deadline_ms), "{}", request.deadline_ms);
    }

    #[test]
    fn roles_keep_their_numbers() {
        let roles = [
            Role::Node,
            Role::Operator,
            Role::Bureau,
            Role::Search,
            Role::SearchOpen,
            Role::Partner,
            Role::Auditor,
            Role::Policy,
        ];
        for (role, number) in roles.into_iter().zip(0..) {
            assert_eq!(codec::encode(&role), [1, number], "{role:?}");
        }
    }
}
