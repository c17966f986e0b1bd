//! Chooses the format of error details for each call; see [`alert_proto::status`].
//!
//! The services, and nodes among themselves, use the bare format. This layer converts it for standard gRPC clients.

use std::task::{Context, Poll};

use alert_proto::status::{FORMAT_HEADER, standard};
use alert_runtime::backend::BoxFuture;
use futures::{FutureExt, future::Either};
use http::{HeaderMap, Request, Response, header::USER_AGENT};
use http_body_util::BodyExt;
use tonic::{Status, body::Body};
use tower::Service;

/// Wraps the services of the client port.
#[derive(Clone)]
pub(super) struct ErrorFormat<S>(pub S);

impl<S> Service<Request<Body>> for ErrorFormat<S>
where
    S: Service<Request<Body>, Response = Response<Body>, Future: Send + 'static>,
{
    type Response = Response<Body>;
    type Error = S::Error;
    type Future = Either<S::Future, BoxFuture<'static, Result<Response<Body>, S::Error>>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        self.0.poll_ready(context)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        if wants_bare(request.headers()) {
            return Either::Left(self.0.call(request));
        }
        Either::Right(self.0.call(request).map(|response| response.map(convert_response)).boxed())
    }
}

/// Programs built on the client or the generated code of release 0.1.0 have "tonic/VERSION" in their user agent.
fn wants_bare(headers: &HeaderMap) -> bool {
    let is_tonic = |agent: &str| agent.split(' ').any(|product| product.starts_with("tonic/"));
    match headers.get(FORMAT_HEADER) {
        Some(format) => format == "bare",
        None => headers.get(USER_AGENT).and_then(|agent| agent.to_str().ok()).is_some_and(is_tonic),
    }
}

/// The status is in the headers if the call failed at once, and otherwise in the trailers.
fn convert_response(mut response: Response<Body>) -> Response<Body> {
    if response.headers().contains_key(Status::GRPC_STATUS) {
        convert(response.headers_mut());
        return response;
    }
    response.map(|body| {
        Body::new(body.map_frame(|mut frame| {
            frame.trailers_mut().map(convert);
            frame
        }))
    })
}

fn convert(headers: &mut HeaderMap) {
    if let Some(status) = Status::from_header_map(headers).as_ref().and_then(standard) {
        // It fails only for a message that cannot be a header, and this one came from a header.
        let _ = status.add_header(headers);
    }
}

#[cfg(test)]
mod tests {
    use http_body_util::StreamBody;
    use hyper::body::Frame;

    use super::*;
    use crate::{ApiError, ErrorCode};

    #[test]
    fn the_header_decides_and_otherwise_the_user_agent() {
        let bare = |headers: &[(&'static str, &str)]| {
            wants_bare(&headers.iter().map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap())).collect())
        };
        assert!(bare(&[("user-agent", "tonic/0.14.9")]) && bare(&[("user-agent", "gateway/2 tonic/0.14.9")]));
        assert!(!bare(&[("user-agent", "grpc-go/1.61.0")]) && !bare(&[]));
        assert!(bare(&[("user-agent", "grpc-python/1.62"), (FORMAT_HEADER, "bare")]));
        assert!(!bare(&[("user-agent", "tonic/0.14.9"), (FORMAT_HEADER, "standard")]));
    }

    #[tokio::test]
    async fn an_error_at_the_end_of_a_stream_is_converted() {
        let (status, mut trailers) = (Status::from(ApiError::plain(ErrorCode::Stopping)), HeaderMap::new());
        status.add_header(&mut trailers).unwrap();
        let frames = [Frame::data(bytes::Bytes::from_static(b"message")), Frame::trailers(trailers)];
        let body = Body::new(StreamBody::new(futures::stream::iter(frames.map(Ok::<_, Status>))));
        let received = convert_response(Response::new(body)).into_body().collect().await.unwrap();
        let converted = Status::from_header_map(received.trailers().unwrap()).unwrap();
        assert_eq!(converted.details(), standard(&status).unwrap().details());
    }
}
