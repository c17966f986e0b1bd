//! The methods that the stream carries. Each takes the path of its unary call.

use alert_core::pb;
use alert_proto::Parts;
use alert_runtime::{backend::BoxFuture, limits::MESSAGE_BYTES_MAX};
use bytes::Bytes;
use tonic::Status;

use crate::{
    pipeline::unary::{Api, Expiring, Operate, Origin},
    request::operations::Operation,
};

type Encoded<'a> = BoxFuture<'a, Result<Expiring<Bytes>, Status>>;

pub struct Method {
    pub operation: &'static Operation,
    /// Decodes the request, answers it and encodes the response.
    pub answer: for<'a> fn(&'a Api, Origin, Bytes) -> Encoded<'a>,
}

/// The frequent calls with small messages. Pages and attachments stay unary: on the stream, their megabytes would delay
/// every result behind them.
pub static METHODS: [Method; 20] = [
    method::<pb::SearchRequest>(),
    method::<pb::GetRequest>(),
    method::<pb::CreateRequest>(),
    method::<pb::UpdateRequest>(),
    method::<pb::CancelRequest>(),
    method::<pb::SubmitRequest>(),
    method::<pb::ApproveRequest>(),
    method::<pb::RejectRequest>(),
    method::<pb::ExtendRequest>(),
    method::<pb::RestrictRequest>(),
    method::<pb::LiftRestrictionRequest>(),
    method::<pb::EraseRequest>(),
    method::<pb::WithdrawConsentRequest>(),
    method::<pb::LinkRequest>(),
    method::<pb::UnlinkRequest>(),
    method::<pb::TransferOwnerRequest>(),
    method::<pb::AcknowledgeRequest>(),
    method::<pb::ReportHitRequest>(),
    method::<pb::AnswerHitRequest>(),
    method::<pb::ConverseRequest>(),
];

const fn method<M: Operate + Parts>() -> Method {
    Method { operation: M::OPERATION, answer: answer::<M> }
}

fn answer<M: Operate + Parts>(api: &Api, origin: Origin, request: Bytes) -> Encoded<'_> {
    Box::pin(async move {
        let message = Box::new(alert_proto::decode::<M>(request)?);
        let response = api.unary_from(origin, message).await?.map(|reply| Bytes::from(alert_proto::encode(&reply)));
        let bytes = response.value.len();
        if bytes > MESSAGE_BYTES_MAX {
            let message = format!("the response has {bytes} bytes; at most {MESSAGE_BYTES_MAX} are allowed");
            return Err(Status::out_of_range(message));
        }
        Ok(response)
    })
}
