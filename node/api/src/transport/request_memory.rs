//! Reserves memory for each gRPC message when its length prefix arrives, before tonic buffers it.
//!
//! A call holds the size of its longest message, until both its body and its handler have ended. A call whose
//! message has not arrived by its deadline is ended here.

use std::{
    pin::Pin,
    sync::Arc,
    task::{Context, Poll, ready},
};

use bytes::Bytes;
use futures::{FutureExt, future::BoxFuture};
use http::{Request, Response};
use hyper::body::Frame;
use parking_lot::Mutex;
use tonic::{Status, body::Body};
use tower::Service;

use crate::{
    admission::{Account, Ticket},
    pipeline::api::Api,
    request::{deadline, peer::Peer},
};

/// Wraps the services of the client port.
#[derive(Clone)]
pub(crate) struct RequestMemory<S>(pub Api, pub S);

impl<S: Service<Request<Body>, Response = Response<Body>, Future: Send + 'static>> Service<Request<Body>>
    for RequestMemory<S>
{
    type Response = S::Response;
    type Error = S::Error;
    type Future = BoxFuture<'static, Result<S::Response, S::Error>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        self.1.poll_ready(context)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let peer = request.extensions().get::<Peer>().expect("every connection of this port has a peer");
        let (api, caller, held) = (self.0.clone(), Account::from(&peer.0.caller), Arc::default());
        let (ticket, limit) = (Arc::clone(&held), deadline::timeout(request.headers()));
        let request = request.map(|body| Body::new(Metered { body, api, caller, framing: Framing::default(), ticket }));
        let response = self.1.call(request).inspect(move |_| drop(held));
        let Some(limit) = limit else { return response.boxed() };
        // Without details, a client takes the outcome of a write as unknown.
        let late = |_| Ok(Status::deadline_exceeded("the deadline of the call has passed").into_http());
        tokio::time::timeout(limit, response).map(move |response| response.unwrap_or_else(late)).boxed()
    }
}

struct Metered {
    body: Body,
    api: Api,
    caller: Account,
    framing: Framing,
    ticket: Arc<Mutex<Option<Ticket>>>,
}

impl hyper::body::Body for Metered {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let frame = ready!(Pin::new(&mut self.body).poll_frame(context)?);
        if let Some(length) = frame.as_ref().and_then(Frame::data_ref).and_then(|data| self.framing.read(data)) {
            let mut ticket = self.ticket.lock();
            *ticket = None;
            *ticket = self.api.admission().reserve(self.caller, length)?;
        }
        Poll::Ready(frame.map(Ok))
    }
}

/// Follows gRPC's framing: a flag byte, a length of four bytes, and the message.
#[derive(Default)]
struct Framing {
    prefix_bytes: u8,
    length: u32,
    message_left: usize,
    longest: usize,
}

impl Framing {
    /// Returns the length of a message in `data` that is the longest so far. tonic's buffer keeps that size.
    fn read(&mut self, mut data: &[u8]) -> Option<usize> {
        let before = self.longest;
        loop {
            let skipped = self.message_left.min(data.len());
            self.message_left -= skipped;
            let Some((byte, rest)) = data[skipped..].split_first() else {
                return (self.longest > before).then_some(self.longest);
            };
            // The flag is shifted out.
            (data, self.length, self.prefix_bytes) =
                (rest, self.length << 8 | u32::from(*byte), (self.prefix_bytes + 1) % 5);
            if self.prefix_bytes == 0 {
                self.message_left = self.length as usize;
                self.longest = self.longest.max(self.message_left);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_message_is_found_however_the_bytes_are_split() {
        let message = |length: u32| [&[1][..], &length.to_be_bytes(), &vec![0xff; length as usize]].concat();
        let bytes = [3, 0, 300, 7].map(message).concat();
        for size in 1..bytes.len() {
            let mut framing = Framing::default();
            assert_eq!(bytes.chunks(size).filter_map(|data| framing.read(data)).max(), Some(300), "{size}");
        }
    }
}
