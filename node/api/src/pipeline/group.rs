//! Calls that arrived together. Searches go on to `services::search_group`. The other calls of a frame run
//! concurrently on one task.

use std::{panic::AssertUnwindSafe, pin::pin, sync::Arc, task::Poll, time::Duration};

use alert_core::operations::Operation;
use alert_proto::TraceContext;
use alert_runtime::backend::{Deadline, ForwardedCaller};
use bytes::Bytes;
use futures::{
    FutureExt, StreamExt,
    future::{AbortRegistration, Abortable, Aborted, Pending},
    stream::FuturesUnordered,
};
use tonic::{Code, Status};

use super::{
    api::Api,
    arrival::Arrival,
    erased::Unary,
    officer::Officer,
    unary::{Expiring, Origin},
};
use crate::{admission::Now, errors::ApiError, request::observe};

/// The encoded response of a call, or its error.
pub type Outcome = Result<Expiring<Bytes>, Status>;

/// A call that waits for its group to start. `to` says where its result goes.
pub struct Accepted<To> {
    pub to: To,
    pub method: &'static Unary,
    pub origin: Box<Origin>,
    pub request: Bytes,
    pub cancellation: AbortRegistration,
}

/// The same for a search, whose group has the rest of its [`Origin`].
pub struct AcceptedSearch<To> {
    pub to: To,
    pub request: Bytes,
    pub officer: Officer,
    pub deadline: Deadline,
    pub trace: Option<TraceContext>,
    pub accepts_age: Option<Duration>,
    /// It ends when the caller cancels the search.
    pub cancellation: Abortable<Pending<()>>,
}

/// What the searches of a group have in common. They are one caller's, so their time reveals nothing about others.
pub struct GroupOrigin {
    pub peer: ForwardedCaller,
    pub arrival: Arc<Arrival>,
    /// See [`Origin::quota_time`].
    pub quota_time: Now,
}

pub struct Finished<To> {
    pub to: To,
    pub outcome: Outcome,
    /// `None` if the request did not decode. Its code is INTERNAL, but it is no failure of the node.
    pub counts_for: Option<&'static Operation>,
}

impl<To> Finished<To> {
    fn code(&self) -> Code {
        self.outcome.as_ref().map_or_else(Status::code, |_| Code::Ok)
    }
}

pub fn cancelled() -> Status {
    Status::cancelled("the caller cancelled the call")
}

/// Passes each result to `deliver` as soon as it is ready.
pub async fn run<To>(api: Api, arrived: Deadline, calls: Vec<Accepted<To>>, deliver: impl Fn(Vec<Finished<To>>)) {
    let most = calls.len();
    let running: FuturesUnordered<_> = calls.into_iter().map(|call| answer(&api, call)).collect();
    let mut ready = running.ready_chunks(most);
    while let Some(finished) = ready.next().await {
        count(arrived, &finished);
        deliver(finished);
    }
}

async fn answer<To>(api: &Api, call: Accepted<To>) -> Finished<To> {
    let Accepted { to, method, origin, request, cancellation } = call;
    let padded = origin.arrival.clone().filter(|_| api.pads(&origin.peer.caller));
    let request = (method.decode)(request);
    let counts_for = request.is_ok().then_some(method.operation);
    // A panic fails only its own call.
    let work = AssertUnwindSafe(Box::pin(method.answer(api, origin, request))).catch_unwind();
    let mut work = pin!(Abortable::new(work, cancellation));
    let (outcome, is_immediate) = match futures::poll!(&mut work) {
        Poll::Ready(outcome) => (outcome, true),
        Poll::Pending => (work.await, false),
    };
    let outcome = match outcome {
        Ok(Ok(outcome)) => outcome,
        Ok(Err(_)) => Err(ApiError::internal("a call panicked").into()),
        Err(Aborted) => Err(cancelled()),
    };
    let finished = Finished { to, outcome, counts_for };
    // The pipeline does not pad these results. Here their time would reveal how long the frame's other calls took.
    let is_unpadded = is_immediate || matches!(finished.code(), Code::Cancelled | Code::ResourceExhausted);
    if let Some(arrival) = padded.filter(|_| is_unpadded) {
        Box::pin(arrival.pad()).await;
    }
    finished
}

/// Records the metrics, once for each run of equal calls.
pub fn count<To>(arrived: Deadline, finished: &[Finished<To>]) {
    let took = arrived.elapsed();
    let labels = |call: &Finished<To>| (call.counts_for.map(|operation| operation.name), call.code());
    for equal in finished.chunk_by(|one, next| labels(one) == labels(next)) {
        // No call that its caller cancels is counted.
        if let Some(operation) = equal[0].counts_for.filter(|_| equal[0].code() != Code::Cancelled) {
            observe::calls(operation, equal[0].code(), took, equal.len());
        }
    }
}
