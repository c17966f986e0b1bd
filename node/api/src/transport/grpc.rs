//! gRPC's framing around the table of methods.

use std::{
    convert::Infallible,
    task::{Context, Poll},
};

use alert_runtime::{backend::BoxFuture, limits::MESSAGE_BYTES_MAX};
use bytes::{Buf, BufMut, Bytes};
use futures::StreamExt;
use tonic::{
    Request, Status, Streaming,
    body::Body,
    codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder},
    server::Grpc,
    service::Routes,
};
use tower::{Service, service_fn};

use crate::{
    pipeline::api::Api,
    transport::{methods, methods::Handler},
};

type Answer = BoxFuture<'static, Result<http::Response<Body>, Infallible>>;

/// Serves the methods of the store, and passes every other path to `others`.
#[derive(Clone)]
pub(crate) struct Methods {
    pub api: Api,
    pub others: Routes,
}

impl Service<http::Request<Body>> for Methods {
    type Response = http::Response<Body>;
    type Error = Infallible;
    type Future = Answer;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<Body>) -> Answer {
        let Some(handler) = methods::handler(request.uri().path()) else { return Box::pin(self.others.call(request)) };
        let api = self.api.clone();
        let mut framing = Grpc::new(Encoded)
            .max_decoding_message_size(MESSAGE_BYTES_MAX)
            .max_encoding_message_size(MESSAGE_BYTES_MAX);
        match handler {
            Handler::Many(start) => Box::pin(async move {
                let method =
                    service_fn(|request: Request<Streaming<Bytes>>| start(&api, request.map(StreamExt::boxed)));
                Ok(framing.streaming(method, request).await)
            }),
            // On the wire, a unary response is a stream of one message.
            Handler::Unary(_) | Handler::Search | Handler::One(_) => Box::pin(async move {
                Ok(framing.server_streaming(service_fn(|request| handler.start(&api, request)), request).await)
            }),
        }
    }
}

/// A codec for messages that the handlers decode and encode.
struct Encoded;

impl Codec for Encoded {
    type Encode = Vec<u8>;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Decoder for Encoded {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, message: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(message.copy_to_bytes(message.remaining())))
    }
}

impl Encoder for Encoded {
    type Item = Vec<u8>;
    type Error = Status;

    fn encode(&mut self, message: Vec<u8>, into: &mut EncodeBuf<'_>) -> Result<(), Status> {
        into.put_slice(&message);
        Ok(())
    }
}
