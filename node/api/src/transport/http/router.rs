//! Routes requests, and applies the checks and response headers that are common to all paths.

use std::sync::{Arc, OnceLock};

use alert_runtime::limits::{
    HTTP_BODY_BYTES_MAX, HTTP_BODY_TIMEOUT, HTTP_DRAINED_BYTES_MAX, HTTP_TIME_PER_BYTE, SMALL_REQUEST_BYTES_MAX,
};
use http::{HeaderMap, HeaderValue, Method, Request, Response, StatusCode, header};
use http_body_util::BodyExt;
use hyper::body::Body as _;
use tokio::time::{Instant, timeout_at};
use tonic::body::Body;

use super::{failure::Failure, routes::ROUTES, transcode::Transcoder};
use crate::{
    admission::{Account, Ticket},
    errors::{ApiError, ErrorCode},
    pipeline::api::Api,
    request::peer::Peer,
};

/// The whole API.
pub struct Router {
    api: Api,
    /// One for each of [`ROUTES`], made at its first use.
    transcoders: Vec<OnceLock<Arc<Transcoder>>>,
}

impl Router {
    pub fn new(api: Api) -> Arc<Self> {
        Arc::new(Self { api, transcoders: vec![OnceLock::new(); ROUTES.len()] })
    }

    pub async fn serve(self: Arc<Self>, mut request: Request<Body>) -> Response<Body> {
        let peer = request.extensions_mut().remove::<Peer>().expect("every connection of this port has a peer");
        let mut response = self.route(&peer, request).await.unwrap_or_else(|failure| failure.respond(&peer));
        let headers = response.headers_mut();
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json"));
        headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
        headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
        response
    }

    /// The body is read before any rejection: closing an HTTP/1.1 connection with unread data resets it, and the caller
    /// would not get the error.
    async fn route(&self, peer: &Peer, request: Request<Body>) -> Result<Response<Body>, Failure> {
        let (parts, body) = request.into_parts();
        let (body, _ticket) = read_body(&self.api, peer, body).await?;
        // A browser presents its client certificate for any page that sends a request.
        if parts.headers.contains_key(header::ORIGIN) {
            let message =
                "requests from web pages are not allowed; call the API from a server, without an Origin header";
            return Err(ApiError::new(ErrorCode::NotPermitted, message).into());
        }
        if parts.uri.query().is_some() {
            let message = "query strings are not allowed, because URLs get logged; put all fields in the JSON body";
            return Err(Failure::request(StatusCode::BAD_REQUEST, "QUERY_STRING", message));
        }
        let Some(index) = ROUTES.iter().position(|route| route.path == parts.uri.path()) else {
            let message = "there is no such path; proto/openapi.json lists the paths";
            return Err(Failure::request(StatusCode::NOT_FOUND, "UNKNOWN_PATH", message));
        };
        if parts.method != Method::POST {
            return Err(Failure::request(StatusCode::METHOD_NOT_ALLOWED, "WRONG_METHOD", "use POST with a JSON body"));
        }
        require_json(&parts.headers)?;
        let new = || Arc::new(Transcoder::new(self.api.clone(), &ROUTES[index]));
        self.transcoders[index].get_or_init(new).call(peer, &parts.headers, body).await
    }
}

async fn read_body(api: &Api, peer: &Peer, mut body: Body) -> Result<(Vec<u8>, Option<Ticket>), Failure> {
    let expected = body.size_hint().exact().map_or(HTTP_BODY_BYTES_MAX, |bytes| bytes as usize);
    let (mut kept, mut received, mut ticket) = (Vec::new(), 0, Ok(None));
    let mut deadline = Instant::now() + HTTP_BODY_TIMEOUT;
    while received <= HTTP_DRAINED_BYTES_MAX
        && let Some(frame) = timeout_at(deadline, body.frame()).await.map_err(|_| Failure::slow_body())?
    {
        let broken = |_| Failure::request(StatusCode::BAD_REQUEST, "MALFORMED", "the body is incomplete");
        let data = frame.map_err(broken)?.into_data().unwrap_or_default();
        received += data.len();
        deadline = (deadline + HTTP_TIME_PER_BYTE * data.len() as u32).min(Instant::now() + HTTP_BODY_TIMEOUT);
        if received > SMALL_REQUEST_BYTES_MAX && matches!(ticket, Ok(None)) {
            ticket = api.admission().reserve(Account::from(&peer.0.caller), expected);
        }
        if received <= HTTP_BODY_BYTES_MAX && ticket.is_ok() {
            kept.extend_from_slice(&data);
        }
    }
    if received > HTTP_BODY_BYTES_MAX {
        let message = format!("the body must be at most {HTTP_BODY_BYTES_MAX} bytes");
        return Err(Failure::request(StatusCode::PAYLOAD_TOO_LARGE, "TOO_LARGE", message));
    }
    Ok((kept, ticket?))
}

/// A web page cannot send this content type to another site without a CORS preflight, and the API grants none.
fn require_json(headers: &HeaderMap) -> Result<(), Failure> {
    let content_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let content_type = content_type.to_ascii_lowercase().replace([' ', '\t', '"'], "");
    let is_compressed = headers.get(header::CONTENT_ENCODING).is_some_and(|encoding| encoding != "identity");
    if is_compressed || !["application/json", "application/json;charset=utf-8"].contains(&content_type.as_str()) {
        let message = "send uncompressed UTF-8 with 'Content-Type: application/json'";
        return Err(Failure::request(StatusCode::UNSUPPORTED_MEDIA_TYPE, "WRONG_CONTENT_TYPE", message));
    }
    Ok(())
}
