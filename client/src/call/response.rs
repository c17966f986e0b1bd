//! Sends a request on its connection's stream if that is open and carries it, and otherwise as a unary call.

use std::{
    pin::Pin,
    sync::Arc,
    task::{Context, Poll, ready},
};

use futures::{FutureExt, future::BoxFuture};
use tokio::time::Instant;

use super::{AnyAnswer, AnyCall, Headers};
use crate::{
    error::Error,
    multiplex::{Connection, Outcome, PendingCall},
};

/// The request of one attempt.
#[derive(Clone)]
pub(super) struct Outgoing {
    pub connection: Arc<Connection>,
    pub request: Arc<dyn AnyCall>,
    pub deadline: Instant,
    pub headers: Headers,
    /// A multiplexed response has none.
    pub needs_metadata: bool,
}

impl Outgoing {
    pub fn send(self) -> Response {
        if !self.needs_metadata
            && let Some(call) = self.connection.submit(&*self.request, self.deadline, self.headers.trace)
        {
            return Response { call: Sent::Multiplexed(call), outgoing: self };
        }
        Response { call: Sent::Unary(self.clone().send_unary().boxed()), outgoing: self }
    }

    async fn send_unary(self) -> Result<AnyAnswer, Error> {
        let Self { connection, request, deadline, headers, needs_metadata } = self;
        let may_multiplex = !needs_metadata && request.shape().path.is_some();
        let time = deadline.saturating_duration_since(Instant::now());
        let result = request.send_once(connection.channel(), time, headers).await;
        // Only a node sends details.
        let has_responded = result.as_ref().err().is_none_or(|status| !status.details().is_empty());
        if may_multiplex && has_responded {
            connection.start_stream();
        }
        result.map_err(|status| match status.code() {
            // Connections keep the time that the node is told, and end the call in these words.
            tonic::Code::Cancelled if Instant::now() >= deadline => Error::attempt_timeout(time),
            _ => Error::from_status(&status),
        })
    }
}

/// A response in flight. Unlike an `async` block it is `Unpin`, so it needs no box to outlive its attempt.
pub(super) struct Response {
    call: Sent,
    outgoing: Outgoing,
}

enum Sent {
    Multiplexed(PendingCall),
    Unary(BoxFuture<'static, Result<AnyAnswer, Error>>),
}

impl Future for Response {
    type Output = Result<AnyAnswer, Error>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let Self { call, outgoing } = &mut *self;
        loop {
            let outcome = match call {
                Sent::Multiplexed(call) => ready!(call.poll_unpin(context)),
                Sent::Unary(call) => return call.poll_unpin(context),
            };
            match outcome {
                Outcome::Response(bytes) => {
                    let answer = outgoing.request.decode_answer(bytes);
                    return Poll::Ready(answer.map_err(|status| Error::from_status(&status)));
                }
                Outcome::Failed(error) => return Poll::Ready(Err(error)),
                Outcome::NotSent => *call = Sent::Unary(outgoing.clone().send_unary().boxed()),
            }
        }
    }
}
