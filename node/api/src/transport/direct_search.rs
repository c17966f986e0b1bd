//! Serves a unary search whose small message has arrived whole, without tonic's stream codec, memory reservation and
//! timer. Every other request goes on to them, so they produce all errors of the framing.

use std::{
    convert::Infallible,
    future::poll_fn,
    pin::Pin,
    task::{Context, Poll},
};

use alert_core::{operations::Declared, pb};
use alert_runtime::{backend::BoxFuture, limits::SMALL_REQUEST_BYTES_MAX};
use bytes::{BufMut, Bytes};
use futures::{StreamExt, stream};
use http::{HeaderMap, HeaderValue, Request, Response, header::CONTENT_TYPE};
use http_body_util::{BodyStream, StreamBody};
use hyper::body::{Body as _, Frame};
use tonic::{Status, body::Body, metadata::GRPC_CONTENT_TYPE};
use tower::{Service, ServiceExt};

use crate::pipeline::api::Api;

/// A gRPC message starts with a flag for compression, and its length.
const PREFIX_BYTES: usize = 5;
/// The message, an empty frame that ends the stream, and one more to see the end.
const POLLS_MAX: usize = 3;

type Polled = Result<Frame<Bytes>, Status>;

/// Wraps the services of the client port.
#[derive(Clone)]
pub(crate) struct DirectSearch<S>(pub Api, pub S);

impl<S> Service<Request<Body>> for DirectSearch<S>
where
    S: Service<Request<Body>, Response = Response<Body>, Error = Infallible> + Clone + Send + 'static,
    S: Service<Request<Body>, Future = BoxFuture<'static, Result<Response<Body>, Infallible>>>,
{
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = S::Future;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.1.poll_ready(context)
    }

    fn call(&mut self, request: Request<Body>) -> S::Future {
        if request.uri().path() != pb::SearchRequest::OPERATION.method
            || request.headers().contains_key("grpc-encoding")
        {
            return self.1.call(request);
        }
        let Self(api, others) = self.clone();
        Box::pin(async move {
            let (parts, mut body) = request.into_parts();
            let (frames, has_ended) = poll_fn(|context| Poll::Ready(arrived(&mut body, context))).await;
            if let Some(message) = only_message(&frames).filter(|_| has_ended) {
                let request = tonic::Request::from_http(Request::from_parts(parts, ()));
                return Ok(api.search_encoded(request, message).await.map_or_else(Status::into_http, respond));
            }
            let rest = stream::iter((!has_ended).then(|| BodyStream::new(body))).flatten();
            let body = Body::new(StreamBody::new(stream::iter(frames).chain(rest)));
            others.oneshot(Request::from_parts(parts, body)).await
        })
    }
}

/// The first frames of `body` that need no waiting, and whether they are all of it.
fn arrived(body: &mut Body, context: &mut Context<'_>) -> (Vec<Polled>, bool) {
    let mut frames = Vec::with_capacity(POLLS_MAX);
    while frames.len() < POLLS_MAX && frames.last().is_none_or(Result::is_ok) {
        match Pin::new(&mut *body).poll_frame(context) {
            Poll::Ready(Some(frame)) => frames.push(frame),
            Poll::Ready(None) => return (frames, true),
            Poll::Pending => break,
        }
    }
    (frames, false)
}

/// The message, if the first frame is exactly one small uncompressed message and the others are empty.
fn only_message(frames: &[Polled]) -> Option<Bytes> {
    let mut data = frames.iter().map(|frame| frame.as_ref().ok()?.data_ref());
    let first = data.next()??;
    let ([0, length @ ..], message) = first.split_first_chunk::<PREFIX_BYTES>()? else { return None };
    let is_whole = u32::from_be_bytes(*length) as usize == message.len() && message.len() <= SMALL_REQUEST_BYTES_MAX;
    (is_whole && data.all(|it| it.is_some_and(Bytes::is_empty))).then(|| first.slice(PREFIX_BYTES..))
}

fn respond(response: tonic::Response<Bytes>) -> Response<Body> {
    let (metadata, message, _) = response.into_parts();
    let mut data = Vec::with_capacity(PREFIX_BYTES + message.len());
    data.put_u8(0);
    data.put_u32(message.len() as u32);
    data.put_slice(&message);
    let trailers = HeaderMap::from_iter([(Status::GRPC_STATUS, HeaderValue::from_static("0"))]);
    let frames: [Polled; 2] = [Ok(Frame::data(data.into())), Ok(Frame::trailers(trailers))];
    let mut response = Response::new(Body::new(StreamBody::new(stream::iter(frames))));
    *response.headers_mut() = metadata.into_headers();
    response.headers_mut().insert(CONTENT_TYPE, GRPC_CONTENT_TYPE);
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message_of(frames: &[&[u8]]) -> Option<Bytes> {
        only_message(&Vec::from_iter(frames.iter().map(|data| Ok(Frame::data(Bytes::copy_from_slice(data))))))
    }

    #[test]
    fn only_one_whole_small_uncompressed_message_is_served_directly() {
        assert_eq!(message_of(&[b"\0\0\0\0\x02ab"]).unwrap(), "ab");
        assert_eq!(message_of(&[b"\0\0\0\0\x02ab", b""]).unwrap(), "ab");
        let length = SMALL_REQUEST_BYTES_MAX + 1;
        let large = [&[0][..], &(length as u32).to_be_bytes(), &vec![0; length]].concat();
        let others: [&[&[u8]]; 7] = [
            &[],
            &[b"\0\0\0"],
            &[b"\x01\0\0\0\x02ab"],
            &[b"\0\0\0\0\x02a", b"b"],
            &[b"\0\0\0\0\x02ab\0\0\0\0\0"],
            &[b"\0\0\0\0\x02ab", b"\0"],
            &[&large],
        ];
        for frames in others {
            assert_eq!(message_of(frames), None, "{frames:?}");
        }
    }
}
