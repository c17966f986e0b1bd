//! Requests and replies without their types, so that the pipeline is compiled once for all operations.

use std::any::Any;

use alert_core::{operations::Operation, pb::CallContext};
use alert_proto::Parts;
use alert_runtime::{backend::BoxFuture, limits::MESSAGE_BYTES_MAX};
use bytes::Bytes;
use prost::{DecodeError, Message};
use tonic::Status;

use super::{
    api::Api,
    unary::{Expiring, Operate, Origin},
};
use crate::{
    errors::ApiResult,
    pipeline::call::Call,
    request::public::{Encode, PublicRequest},
};

/// The reply of any operation.
pub type AnyReply = Box<dyn Encode>;

/// [`Operate`] as a trait object.
pub trait AnyOperate: PublicRequest {
    fn operation(&self) -> &'static Operation;

    /// See [`Operate::operate`].
    fn start<'a>(&'a self, api: &'a Api, call: &'a Call) -> BoxFuture<'a, ApiResult<AnyReply>>;

    /// Encodes the request with `context`, to forward it.
    fn encoded_with(&self, context: CallContext) -> Vec<u8>;

    /// Decodes the leader's reply to the forwarded request.
    fn decode_reply(&self, reply: Bytes) -> Result<AnyReply, DecodeError>;
}

impl<M: Operate> AnyOperate for M {
    fn operation(&self) -> &'static Operation {
        M::OPERATION
    }

    fn start<'a>(&'a self, api: &'a Api, call: &'a Call) -> BoxFuture<'a, ApiResult<AnyReply>> {
        Box::pin(async move { Ok(Box::new(self.operate(api, call).await?) as AnyReply) })
    }

    fn encoded_with(&self, context: CallContext) -> Vec<u8> {
        let mut message = self.clone();
        message.set_context(context);
        message.encoded()
    }

    fn decode_reply(&self, reply: Bytes) -> Result<AnyReply, DecodeError> {
        Ok(Box::new(M::Reply::decode(reply)?))
    }
}

/// Gives the reply to a request of type `M` its type back.
pub fn reply_of<M: Operate>(reply: AnyReply) -> M::Reply {
    *(reply as Box<dyn Any>).downcast().expect("a reply has the type that its request names")
}

pub type Decoded = Result<Box<dyn AnyOperate>, Status>;

/// A unary operation whose messages arrive and leave encoded.
pub struct Unary {
    pub operation: &'static Operation,
    pub decode: fn(Bytes) -> Decoded,
    pub encode: fn(AnyReply) -> Vec<u8>,
}

impl Unary {
    pub const fn of<M: Operate + Parts + Message + Default>() -> Self {
        Self {
            operation: M::OPERATION,
            decode: |request| Ok(Box::new(alert_proto::decode::<M>(request)?)),
            encode: |reply| alert_proto::encode(reply_of::<M>(reply)),
        }
    }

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
