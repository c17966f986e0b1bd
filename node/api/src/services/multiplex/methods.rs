//! The methods that the stream carries. Each takes the path of its unary call.

use alert_core::pb;
use alert_proto::Parts;
use alert_runtime::limits::MESSAGE_BYTES_MAX;
use bytes::Bytes;
use prost::Message;
use tonic::Status;

use crate::{
    pipeline::{
        erased::{AnyOperate, AnyReply, reply_of},
        unary::{Api, Expiring, Operate, Origin},
    },
    request::operations::Operation,
};

pub type Decoded = Result<Box<dyn AnyOperate>, Status>;

pub struct Method {
    pub operation: &'static Operation,
    pub decode: fn(Bytes) -> Decoded,
    encode: fn(AnyReply) -> Vec<u8>,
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

pub static SEARCH: &Method = &METHODS[0];

const fn method<M: Operate + Parts + Message + Default>() -> Method {
    Method {
        operation: M::OPERATION,
        decode: |request| Ok(Box::new(alert_proto::decode::<M>(request)?)),
        encode: |reply| alert_proto::encode(&reply_of::<M>(reply)),
    }
}

impl Method {
    /// Answers a request and encodes the response.
    pub async fn answer(&self, api: &Api, origin: Box<Origin>, request: Decoded) -> Result<Expiring<Bytes>, Status> {
        let response = api.unary_from(*origin, request?).await?.map(|reply| Bytes::from((self.encode)(reply)));
        check_response_size(&response.value).map(|()| response)
    }
}

pub fn check_response_size(response: &[u8]) -> Result<(), Status> {
    let bytes = response.len();
    if bytes > MESSAGE_BYTES_MAX {
        let message = format!("the response has {bytes} bytes; at most {MESSAGE_BYTES_MAX} are allowed");
        return Err(Status::out_of_range(message));
    }
    Ok(())
}
