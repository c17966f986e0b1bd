//! Error responses: an HTTP status, and `{"error": ErrorDetail}` as the body.

use std::time::Duration;

use alert_core::pb;
use alert_runtime::{limits::HTTP_BODY_TIMEOUT, ops::metric};
use http::{Response, StatusCode, header};
use prost::Message;
use tonic::{Code, Status, body::Body};

use super::{json, transcode::response};
use crate::{
    errors::{ApiError, ErrorCode, detail_of, fault, grpc_name},
    request::peer::Peer,
};

/// A failed request.
#[derive(Debug)]
pub struct Failure {
    status: StatusCode,
    pub detail: Box<pb::ErrorDetail>,
    /// Absent if a service rejected the request, and so has already logged and counted it.
    rejected: Option<ErrorCode>,
}

impl Failure {
    /// `REQUEST_INVALID` for the request as a whole, with a more specific status than 400 where HTTP has one.
    pub fn request(status: StatusCode, fault_code: &str, message: impl Into<String>) -> Self {
        let message = message.into();
        let mut error = ApiError::new(ErrorCode::RequestInvalid, &message);
        error.faults.push(fault("", fault_code, message));
        Self { status, ..error.into() }
    }

    /// The body did not arrive in time.
    pub fn slow_body() -> Self {
        let message = format!("the body arrived too slowly, or stalled for {HTTP_BODY_TIMEOUT:?}; nothing was written");
        Self { status: StatusCode::REQUEST_TIMEOUT, ..ApiError::new(ErrorCode::DeadlineExceeded, message).into() }
    }

    /// The error of a service. If it has no detail, the outcome of a write is unknown.
    pub fn of_service(status: &Status, is_write: bool) -> Self {
        let detail = detail_of(status).unwrap_or_else(|| pb::ErrorDetail {
            code: grpc_name(status.code()).into(),
            message: status.message().into(),
            maybe_applied: is_write,
            ..Default::default()
        });
        Self { status: http_status(status.code()), detail: Box::new(detail), rejected: None }
    }

    /// Logs and counts a rejection by the HTTP layer. It omits the URL and the message, which may quote the caller.
    fn observe(&self, peer: &Peer) {
        if let Some(code) = self.rejected {
            let (code, status) = (code.row().name, self.status.as_u16());
            metrics::counter!(metric::REFUSALS, "method" => "http", "code" => code).increment(1);
            tracing::info!(caller = %peer.0.caller, code, status, "refused an HTTP request");
        }
    }
}

impl From<Box<ApiError>> for Failure {
    fn from(error: Box<ApiError>) -> Self {
        let status = http_status(error.code.row().grpc);
        Self { status, detail: Box::new(error.detail()), rejected: Some(error.code) }
    }
}

impl Failure {
    pub fn respond(self, peer: &Peer) -> Response<Body> {
        self.observe(peer);
        let detail = json::encode("ErrorDetail", &self.detail.encode_to_vec());
        let detail = detail.unwrap_or_else(|_| br#"{"code":"INTERNAL","maybeApplied":true}"#.into());
        let mut response = response([br#"{"error":"#, detail.as_slice(), b"}\n"].concat());
        *response.status_mut() = self.status;
        if let Some(wait) = self.detail.retry_after.and_then(|wait| Duration::try_from(wait).ok()) {
            let seconds = wait.as_secs() + u64::from(wait.subsec_nanos() > 0);
            response.headers_mut().insert(header::RETRY_AFTER, seconds.into());
        }
        if self.detail.code == ErrorCode::OfficerUnverified.row().name {
            response.headers_mut().insert(header::WWW_AUTHENTICATE, header::HeaderValue::from_static("Bearer"));
        }
        if self.status == StatusCode::METHOD_NOT_ALLOWED {
            response.headers_mut().insert(header::ALLOW, header::HeaderValue::from_static("POST"));
        }
        response
    }
}

/// The customary mapping of gRPC codes.
fn http_status(code: Code) -> StatusCode {
    match code {
        Code::InvalidArgument | Code::FailedPrecondition | Code::OutOfRange => StatusCode::BAD_REQUEST,
        Code::Unauthenticated => StatusCode::UNAUTHORIZED,
        Code::PermissionDenied => StatusCode::FORBIDDEN,
        Code::NotFound => StatusCode::NOT_FOUND,
        Code::AlreadyExists | Code::Aborted => StatusCode::CONFLICT,
        Code::ResourceExhausted => StatusCode::TOO_MANY_REQUESTS,
        Code::Unimplemented => StatusCode::NOT_IMPLEMENTED,
        Code::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
        Code::DeadlineExceeded => StatusCode::GATEWAY_TIMEOUT,
        Code::Ok | Code::Cancelled | Code::Unknown | Code::Internal | Code::DataLoss => {
            StatusCode::INTERNAL_SERVER_ERROR
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_documentation_gives_the_status_of_every_error_code() {
        let page = include_str!("../../../../../docs/other-languages.md");
        for code in ErrorCode::ALL {
            let grpc = code.row().grpc;
            let (status, name) = (format!("| {} |", http_status(grpc).as_u16()), format!("`{}`", grpc_name(grpc)));
            assert!(page.lines().any(|row| row.starts_with(&status) && row.contains(&name)), "{status} {name}");
        }
    }

    #[test]
    fn a_write_that_fails_without_a_detail_may_have_been_applied() {
        let status = Status::internal("broken");
        assert!(Failure::of_service(&status, true).detail.maybe_applied);
        assert_eq!(Failure::of_service(&status, false).detail.code, "INTERNAL");
    }
}
