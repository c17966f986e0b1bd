//! Serves one HTTP request as an in-process gRPC call.

use std::time::Duration;

use alert_proto::{Gap, TraceContext};
use axum::{body::Body, response::Response};
use bytes::{Buf, BufMut, Bytes};
use http::{HeaderMap, StatusCode, uri::PathAndQuery};
use prost_reflect::MethodDescriptor;
use tonic::{
    Request, Status, Streaming,
    client::Grpc,
    codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder},
    service::Routes,
};

use super::{batch, failure::Failure, json, routes::Route, verdict::Verdicts};
use crate::{
    api::{
        admission::{CallerKey, Class},
        errors::{ApiError, ApiResult},
        pipeline::unary::Api,
        request::peer::Peer,
    },
    backend::Deadline,
    limits::{CALL_DEADLINE_DEFAULT, JSON_INLINE_BYTES_MAX},
    seam::Lane,
};

/// The request header with the caller's timeout, in milliseconds.
pub const TIMEOUT_HEADER: &str = "alertstore-timeout-ms";

/// The handler of one route.
#[derive(Clone)]
pub struct Transcoder {
    api: Api,
    services: Routes,
    route: &'static Route,
    method: MethodDescriptor,
    verdicts: Verdicts,
}

impl Transcoder {
    pub fn new(api: Api, services: Routes, route: &'static Route, verdicts: Verdicts) -> Self {
        Self { api, services, route, method: route.method(), verdicts }
    }

    /// Dropping the future cancels the call, as when a gRPC client disconnects.
    pub async fn call(self, peer: Peer, headers: &HeaderMap, body: Bytes) -> Result<Response, Failure> {
        let deadline = timeout(headers)?.map(|timeout| Deadline::now() + timeout);
        let request = self.decode(&peer, body, deadline).await?;
        let trace = headers.get(TraceContext::HEADER).and_then(|value| TraceContext::parse(value.to_str().ok()?));
        if self.route.is_batch() {
            let keys = batch::keys(request.clone())?;
            let responses = self.start(peer, request, deadline, trace).await?;
            return batch::respond(self, keys, responses.into_inner()).await;
        }
        let (metadata, mut responses, _) = self.start(peer, request, deadline, trace).await?.into_parts();
        let response = self.next(&mut responses).await?;
        let mut json = self.encode(response).await?;
        json.push(b'\n');
        let mut response = Response::new(Body::from(json));
        for gap in metadata.into_headers().get_all(Gap::HEADER) {
            response.headers_mut().append(Gap::HEADER, gap.clone());
        }
        Ok(response)
    }

    /// A large body waits in the fair queue of batch work, which bounds the threads and memory used for decoding.
    async fn decode(&self, peer: &Peer, body: Bytes, deadline: Option<Deadline>) -> ApiResult<Bytes> {
        let input = self.method.input();
        if body.len() <= JSON_INLINE_BYTES_MAX {
            return json::decode(input, &body).map(Bytes::from);
        }
        let deadline = deadline.unwrap_or_else(|| Deadline::now() + CALL_DEADLINE_DEFAULT);
        let turn = self.api.admission().turn(Class::Batch, CallerKey::from(&peer.0.caller), deadline).await?;
        let decode = move || {
            let _turn = turn;
            json::decode(input, &body).map(Bytes::from)
        };
        self.api.host().run(Lane::Read, decode).await
    }

    /// On the wire, a unary call is a stream of one message in each direction.
    async fn start(
        &self,
        peer: Peer,
        message: Bytes,
        deadline: Option<Deadline>,
        trace: Option<TraceContext>,
    ) -> Result<tonic::Response<Streaming<Bytes>>, Failure> {
        let mut request = Request::new(tokio_stream::once(message));
        request.extensions_mut().insert(peer);
        if let Some(trace) = trace {
            trace.add_to_metadata(request.metadata_mut());
        }
        if let Some(deadline) = deadline {
            request.set_timeout(deadline.saturating_duration_since(Deadline::now()));
        }
        let path = PathAndQuery::from_static(self.route.operation.method);
        // `Routes` is always ready.
        let response = Grpc::new(self.services.clone()).streaming(request, path, Encoded).await;
        response.map_err(|status| self.failure(&status))
    }

    /// The next response message. It is an error if there is none.
    pub async fn next(&self, responses: &mut Streaming<Bytes>) -> Result<Bytes, Failure> {
        let message = responses.message().await.map_err(|status| self.failure(&status))?;
        message.ok_or_else(|| self.lost(ApiError::internal("a call ended without its response")))
    }

    /// Converts a response message to JSON.
    pub async fn encode(&self, message: Bytes) -> Result<Vec<u8>, Failure> {
        let (output, is_small) = (self.method.output(), message.len() <= JSON_INLINE_BYTES_MAX);
        let verdicts = self.verdicts;
        let encode = move || json::encode(output, &message, verdicts);
        let json = if is_small { encode() } else { self.api.host().run(Lane::Read, encode).await };
        json.map_err(|error| self.lost(error))
    }

    fn failure(&self, status: &Status) -> Failure {
        Failure::of_service(status, self.route.is_write())
    }

    /// The service has run, but its response cannot be delivered.
    fn lost(&self, mut error: Box<ApiError>) -> Failure {
        error.maybe_applied = self.route.is_write();
        error.into()
    }
}

fn timeout(headers: &HeaderMap) -> Result<Option<Duration>, Failure> {
    let Some(value) = headers.get(TIMEOUT_HEADER) else { return Ok(None) };
    match value.to_str().ok().and_then(|text| text.parse::<u32>().ok()) {
        Some(milliseconds @ 1..) => Ok(Some(Duration::from_millis(milliseconds.into()))),
        _ => {
            let message = format!("the header {TIMEOUT_HEADER} must be a whole number from 1 to {}", u32::MAX);
            Err(Failure::request(StatusCode::BAD_REQUEST, "MALFORMED", message))
        }
    }
}

/// The codec for messages that are already encoded.
struct Encoded;

impl Codec for Encoded {
    type Encode = Bytes;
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

impl Encoder for Encoded {
    type Item = Bytes;
    type Error = Status;

    fn encode(&mut self, message: Bytes, into: &mut EncodeBuf<'_>) -> Result<(), Status> {
        into.put(message);
        Ok(())
    }
}

impl Decoder for Encoded {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, from: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(from.copy_to_bytes(from.remaining())))
    }
}
