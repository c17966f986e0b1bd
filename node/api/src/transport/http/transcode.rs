//! Serves one HTTP request by a direct call of its gRPC method.

use std::{sync::Arc, time::Duration};

use alert_proto::{Gap, OlderData, TraceContext, v1::RunMetadata};
use alert_runtime::{
    backend::Deadline,
    limits::{CALL_DEADLINE_DEFAULT, JSON_INLINE_BYTES_MAX, MESSAGE_BYTES_MAX},
    seam::Lane,
};
use bytes::Bytes;
use futures::TryStreamExt;
use http::{HeaderMap, Response, StatusCode};
use http_body_util::Full;
use prost_reflect::MessageDescriptor;
use tonic::{Request, Status, body::Body};

use super::{batch, failure::Failure, json, routes::Route};
use crate::{
    admission::{Account, Class},
    errors::{ApiError, ApiResult},
    pipeline::{api::Api, officer::Officer},
    request::{deadline, peer::Peer},
    transport::methods::Messages,
};

/// The request header with the caller's timeout, in milliseconds.
pub const TIMEOUT_HEADER: &str = "alertstore-timeout-ms";

/// The handler of one route.
pub struct Transcoder {
    api: Api,
    route: &'static Route,
    input: MessageDescriptor,
    output: MessageDescriptor,
    /// The response is the first message of a stream.
    is_page: bool,
}

pub fn response(json: Vec<u8>) -> Response<Body> {
    Response::new(Body::new(Full::new(Bytes::from(json))))
}

impl Transcoder {
    pub fn new(api: Api, route: &'static Route) -> Self {
        let method = route.method();
        let is_page = method.is_server_streaming() && !route.is_batch();
        Self { api, route, input: method.input(), output: method.output(), is_page }
    }

    /// Dropping the future cancels the call, as when a gRPC client disconnects.
    pub async fn call(
        self: &Arc<Self>,
        peer: &Peer,
        headers: &HeaderMap,
        body: Vec<u8>,
    ) -> Result<Response<Body>, Failure> {
        let timeout = timeout(headers)?;
        let deadline = match self.is_page {
            true => Some(deadline::after(Deadline::now(), timeout, self.api.options().deadline_max)),
            false => timeout.map(|timeout| Deadline::now() + timeout),
        };
        let message = self.decode(peer, body, deadline).await?;
        if message.len() > MESSAGE_BYTES_MAX {
            let message = format!("the encoded request must be at most {MESSAGE_BYTES_MAX} bytes");
            return Err(Failure::of_service(&Status::out_of_range(message), false));
        }
        let keys = self.route.is_batch().then(|| batch::keys(message.clone())).transpose()?;
        let started = self.route.handler.start(&self.api, request(peer, headers, deadline).map(|()| message)).await;
        let (metadata, mut messages, _) = started.map_err(|status| self.failure(&status))?.into_parts();
        if let Some(keys) = keys {
            return Box::pin(batch::respond(self.clone(), keys, messages)).await;
        }
        let mut json = self.encode(self.next(&mut messages).await?).await?;
        json.push(b'\n');
        let mut response = response(json);
        for gap in metadata.into_headers().get_all(Gap::HEADER) {
            response.headers_mut().append(Gap::HEADER, gap.clone());
        }
        Ok(response)
    }

    /// A large body waits in the fair queue of batch work, which bounds the threads and memory used for decoding.
    async fn decode(&self, peer: &Peer, body: Vec<u8>, deadline: Option<Deadline>) -> ApiResult<Bytes> {
        let input = self.input.clone();
        if body.len() <= JSON_INLINE_BYTES_MAX {
            return json::decode(input, &body).map(Bytes::from);
        }
        let deadline = deadline.unwrap_or_else(|| Deadline::now() + CALL_DEADLINE_DEFAULT);
        let account = Account::from(&peer.0.caller);
        let turn = self.api.admission().turn(Class::Batch, account, deadline).await?;
        let decode = move || {
            let _turn = turn;
            json::decode(input, &body).map(Bytes::from)
        };
        self.api.host().run(Lane::Read, decode).await
    }

    /// The next response message. It is an error if there is none.
    pub async fn next(&self, messages: &mut Messages) -> Result<Vec<u8>, Failure> {
        let message = messages.try_next().await.map_err(|status| self.failure(&status))?;
        message.ok_or_else(|| self.lost(ApiError::internal("a call ended without its response")))
    }

    /// Converts a response message to JSON.
    pub async fn encode(self: &Arc<Self>, message: Vec<u8>) -> Result<Vec<u8>, Failure> {
        let json = if message.len() <= JSON_INLINE_BYTES_MAX {
            json::encode(self.output.name(), &message)
        } else {
            let this = self.clone();
            self.api.host().run(Lane::Read, move || json::encode(this.output.name(), &message)).await
        };
        json.map_err(|error| self.lost(error))
    }

    fn failure(&self, status: &Status) -> Failure {
        Failure::of_service(status, !self.route.operation.is_read())
    }

    /// The service has run, but its response cannot be delivered.
    fn lost(&self, mut error: Box<ApiError>) -> Failure {
        error.maybe_applied = !self.route.operation.is_read();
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

fn request(peer: &Peer, headers: &HeaderMap, deadline: Option<Deadline>) -> Request<()> {
    let mut request = Request::new(());
    request.extensions_mut().insert(peer.clone());
    if let Some(trace) = headers.get(TraceContext::HEADER).and_then(|value| TraceContext::parse(value.to_str().ok()?)) {
        trace.add_to_metadata(request.metadata_mut());
    }
    for name in [RunMetadata::HEADER, Officer::HEADER, OlderData::HEADER] {
        if let Some(value) = headers.get(name).and_then(|value| value.as_bytes().try_into().ok()) {
            request.metadata_mut().insert(name, value);
        }
    }
    if let Some(deadline) = deadline {
        request.set_timeout(deadline.saturating_duration_since(Deadline::now()));
    }
    request
}
