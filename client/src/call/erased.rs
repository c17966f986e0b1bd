//! A call without its message types. Retries, hedging and tracing are compiled once for all RPCs, not once for each.

use std::{any::Any, sync::Arc, time::Duration};

use alert_proto::{Gap, v1 as pb};
use bytes::Bytes;
use futures::future::BoxFuture;
use tonic::{Status, transport::Channel};

use super::{Call, Headers, Kind, keys::MetricKeys};

/// The [`Call::Answer`] of some call.
pub(crate) struct AnyAnswer {
    message: Box<dyn Any + Send>,
    pub gaps: Vec<Gap>,
}

/// The constants of a [`Call`].
#[derive(Clone, Copy)]
pub(crate) struct Shape {
    pub method: &'static str,
    /// The full gRPC name, if a multiplexed stream may carry the call.
    pub path: Option<&'static str>,
    pub kind: Kind,
    pub is_large: bool,
    pub is_scan: bool,
    pub metrics: &'static MetricKeys,
    pub answer_context: fn(&AnyAnswer) -> Option<&pb::AnswerContext>,
}

/// [`Call`] as a trait object.
pub(crate) trait AnyCall: Send + Sync {
    fn shape(&self) -> Shape;
    fn context(&mut self) -> Option<&mut Option<pb::CallContext>>;
    fn read_options(&mut self) -> Option<&mut Option<pb::ReadOptions>>;
    fn duplicate(&self) -> Box<dyn AnyCall>;
    /// The request for a multiplexed stream, unless it has more than `bytes_max` bytes.
    fn encoded(&self, bytes_max: usize) -> Option<Bytes>;
    /// Decodes a response from a multiplexed stream.
    fn decode_answer(&self, response: Bytes) -> Result<AnyAnswer, Status>;
    /// Sends it once, as an RPC of its own.
    fn send_once(
        self: Arc<Self>,
        channel: Channel,
        timeout: Duration,
        headers: Headers,
    ) -> BoxFuture<'static, Result<AnyAnswer, Status>>;
}

impl<C: Call> AnyCall for C {
    fn shape(&self) -> Shape {
        Shape {
            method: C::METHOD,
            path: C::FRAMING.filter(|_| !C::IS_LARGE).map(|framing| framing.path),
            kind: C::KIND,
            is_large: C::IS_LARGE,
            is_scan: C::IS_SCAN,
            metrics: const { &MetricKeys::of::<C>() },
            answer_context: |answer| C::answer_context(answer.message.downcast_ref()?),
        }
    }

    fn context(&mut self) -> Option<&mut Option<pb::CallContext>> {
        self.context_mut()
    }

    fn read_options(&mut self) -> Option<&mut Option<pb::ReadOptions>> {
        self.read_mut()
    }

    fn duplicate(&self) -> Box<dyn AnyCall> {
        Box::new(self.clone())
    }

    fn encoded(&self, bytes_max: usize) -> Option<Bytes> {
        (C::FRAMING?.encode)(self, bytes_max)
    }

    fn decode_answer(&self, response: Bytes) -> Result<AnyAnswer, Status> {
        let framing = C::FRAMING.expect("only an encoded call has a response");
        // The status that tonic gives a unary call.
        let answer = (framing.decode)(response).map_err(|error| Status::internal(error.to_string()))?;
        Ok(AnyAnswer { message: Box::new(answer), gaps: Vec::new() })
    }

    fn send_once(
        self: Arc<Self>,
        channel: Channel,
        timeout: Duration,
        headers: Headers,
    ) -> BoxFuture<'static, Result<AnyAnswer, Status>> {
        let mut request = headers.empty_request();
        request.set_timeout(timeout);
        let request = request.map(|()| self);
        Box::pin(async move {
            let (metadata, answer, _) = C::send(channel, request).await?.into_parts();
            Ok(AnyAnswer { message: Box::new(answer), gaps: Gap::from_metadata(&metadata) })
        })
    }
}

/// The answer to a call of type `C`, with its type again.
pub(crate) fn answer_of<C: Call>(answer: AnyAnswer) -> C::Answer {
    *answer.message.downcast().expect("a call is answered with its own answer type")
}
