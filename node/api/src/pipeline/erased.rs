//! Requests and replies without their types, so that the pipeline is compiled once for all operations.

use std::any::Any;

use alert_core::pb::CallContext;
use alert_runtime::backend::BoxFuture;
use bytes::Bytes;
use prost::{DecodeError, Message};

use super::unary::{Api, Operate};
use crate::{
    errors::ApiResult,
    request::{
        call::Call,
        context::{Encode, PublicRequest},
        operations::Operation,
    },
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
