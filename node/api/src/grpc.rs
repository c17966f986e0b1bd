//! gRPC's framing around the table of methods, and around the methods that take a stream of requests.

use std::{
    convert::Infallible,
    task::{Context, Poll},
};

use alert_core::pb::{alert_service_server::AlertService, search_service_server::SearchService};
use alert_proto::Parts;
use alert_runtime::{backend::BoxFuture, limits::MESSAGE_BYTES_MAX};
use bytes::{Buf, BufMut, Bytes};
use prost::Message;
use tonic::{
    Request, Response, Status, Streaming,
    body::Body,
    codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder},
    server::Grpc,
    service::Routes,
};
use tower::{Service, service_fn};

use crate::{
    methods::{self, Handler, Messages, single, streamed},
    pipeline::unary::Api,
    request::operations::{IMPORT, PUT_ATTACHMENT, SEARCH_BATCH},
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
        let (api, path) = (self.api.clone(), request.uri().path());
        if let Some(handler) = methods::handler(path) {
            serve_one(api, request, handler)
        } else if path == SEARCH_BATCH.method {
            serve_many(api, request, |api, it| Box::pin(async move { Ok(api.search_batch(it).await?.map(streamed)) }))
        } else if path == IMPORT.method {
            serve_many(api, request, |api, it| Box::pin(async move { Ok(api.import(it).await?.map(streamed)) }))
        } else if path == PUT_ATTACHMENT.method {
            serve_many(api, request, |api, it| Box::pin(async move { Ok(api.put_attachment(it).await?.map(single)) }))
        } else {
            Box::pin(self.others.call(request))
        }
    }
}

/// Serves a call with one request message. On the wire, a unary response is a stream of one message.
fn serve_one(api: Api, request: http::Request<Body>, handler: Handler) -> Answer {
    Box::pin(async move {
        let method = service_fn(|request: Request<Bytes>| {
            let (metadata, extensions, message) = request.into_parts();
            handler(&api, Request::from_parts(metadata, extensions, ()), message)
        });
        Ok(framing(Ok).server_streaming(method, request).await)
    })
}

type StreamHandler<M> = fn(Api, Request<Streaming<M>>) -> BoxFuture<'static, Result<Response<Messages>, Status>>;

/// Serves a call with a stream of request messages.
fn serve_many<M: Message + Default + Parts + 'static>(
    api: Api,
    request: http::Request<Body>,
    handler: StreamHandler<M>,
) -> Answer {
    Box::pin(async move {
        let method = service_fn(|request| handler(api.clone(), request));
        Ok(framing(alert_proto::decode).streaming(method, request).await)
    })
}

fn framing<M: Send + 'static>(decode: fn(Bytes) -> Result<M, Status>) -> Grpc<DecodeWith<M>> {
    Grpc::new(DecodeWith(decode))
        .max_decoding_message_size(MESSAGE_BYTES_MAX)
        .max_encoding_message_size(MESSAGE_BYTES_MAX)
}

/// A codec that decodes requests with this function, and sends responses that are already encoded.
struct DecodeWith<M>(fn(Bytes) -> Result<M, Status>);

impl<M: Send + 'static> Codec for DecodeWith<M> {
    type Encode = Vec<u8>;
    type Decode = M;
    type Encoder = Encoded;
    type Decoder = Self;

    fn encoder(&mut self) -> Encoded {
        Encoded
    }

    fn decoder(&mut self) -> Self {
        Self(self.0)
    }
}

impl<M> Decoder for DecodeWith<M> {
    type Item = M;
    type Error = Status;

    fn decode(&mut self, message: &mut DecodeBuf<'_>) -> Result<Option<M>, Status> {
        self.0(message.copy_to_bytes(message.remaining())).map(Some)
    }
}

struct Encoded;

impl Encoder for Encoded {
    type Item = Vec<u8>;
    type Error = Status;

    fn encode(&mut self, message: Vec<u8>, into: &mut EncodeBuf<'_>) -> Result<(), Status> {
        into.put_slice(&message);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use alert_proto::json::CONTRACT;

    use super::*;

    #[test]
    fn every_method_of_the_client_port_is_routed() {
        // The Raft port serves the first two, and the generated server the third.
        let elsewhere = ["RaftService", "PeerLinkService", "MultiplexService"];
        let streams = [SEARCH_BATCH.method, IMPORT.method, PUT_ATTACHMENT.method];
        let mut count = 0;
        for service in CONTRACT.services().filter(|service| !elsewhere.contains(&service.name())) {
            for method in service.methods() {
                let path = format!("/{}/{}", service.full_name(), method.name());
                assert_eq!(streams.contains(&&*path), method.is_client_streaming(), "add {path} to grpc.rs");
                assert_eq!(methods::handler(&path).is_none(), method.is_client_streaming(), "add {path} to methods.rs");
                count += 1;
            }
        }
        assert!(count > 100, "{count}");
    }
}
