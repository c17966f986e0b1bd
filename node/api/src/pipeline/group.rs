//! Runs a group of calls concurrently on one task: reads that arrived together, or writes that did.

use std::{
    future::poll_fn,
    mem,
    panic::AssertUnwindSafe,
    pin::{Pin, pin},
    sync::Arc,
    task::{Poll, ready},
};

use alert_core::operations::Operation;
use alert_runtime::backend::Deadline;
use bytes::Bytes;
use futures::{
    FutureExt, StreamExt,
    future::{AbortRegistration, Abortable, Aborted},
    stream::FuturesUnordered,
};
use tokio::time::{Sleep, sleep_until};
use tonic::{Code, Status};

use super::erased::Unary;
use crate::{
    errors::ApiError,
    pipeline::{
        api::Api,
        call::next_step,
        frame::Frame,
        unary::{Expiring, Origin},
    },
    request::observe,
};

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

impl<To> Accepted<To> {
    pub fn is_read(&self) -> bool {
        self.method.operation.is_read()
    }
}

pub struct Finished<To> {
    pub to: To,
    pub outcome: Outcome,
    /// `None` if the request did not decode. Its code is INTERNAL, but it is no failure of the node.
    counts_for: Option<&'static Operation>,
}

impl<To> Finished<To> {
    fn code(&self) -> Code {
        self.outcome.as_ref().map_or_else(Status::code, |_| Code::Ok)
    }
}

/// Returns when every result has been passed to `deliver`. Each is passed on as soon as it is ready, except after a pass
/// in which a call began its padding. Then results and audit records are held until the first step after that pass, so
/// that their time does not reveal how long the pass took.
pub async fn run<To>(api: Api, arrived: Deadline, calls: Vec<Accepted<To>>, deliver: impl Fn(Vec<Finished<To>>)) {
    let earliest = calls.iter().filter(|call| call.is_read()).map(|call| call.origin.deadline).min();
    let frame = earliest.map(|deadline| Arc::new(Frame::new(arrived, deadline)));
    let mut running: FuturesUnordered<_> = calls.into_iter().map(|call| answer(&api, frame.as_ref(), call)).collect();
    let mut hand_overs = FuturesUnordered::new();
    let mut finished = Vec::new();
    let mut hold: Option<Pin<Box<Sleep>>> = None;
    poll_fn(|context| {
        loop {
            if let Some(step) = &mut hold {
                ready!(step.poll_unpin(context));
                hold = None;
            }
            while let Poll::Ready(Some(call)) = running.poll_next_unpin(context) {
                finished.push(call);
            }
            frame.iter().for_each(|frame| frame.forget_readings());
            if frame.as_ref().is_some_and(|frame| frame.take_hold_request()) {
                hold = Some(Box::pin(sleep_until(next_step(arrived))));
                continue;
            }
            hand_overs.extend(frame.as_ref().and_then(|frame| frame.hand_over(&api)));
            if hand_overs.poll_next_unpin(context) != Poll::Ready(Some(())) {
                break;
            }
        }
        if !finished.is_empty() {
            count(arrived, &finished);
            deliver(mem::take(&mut finished));
        }
        if running.is_empty() { Poll::Ready(()) } else { Poll::Pending }
    })
    .await;
}

async fn answer<To>(api: &Api, frame: Option<&Arc<Frame>>, call: Accepted<To>) -> Finished<To> {
    let Accepted { to, method, mut origin, request, cancellation } = call;
    let padded = frame.filter(|_| api.pads(&origin.peer.caller));
    origin.frame = frame.cloned();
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
        Err(Aborted) => Err(Status::cancelled("the caller cancelled the call")),
    };
    let finished = Finished { to, outcome, counts_for };
    // The pipeline does not pad these results. Here their time would reveal how long the frame's other calls took.
    let is_unpadded = is_immediate || matches!(finished.code(), Code::Cancelled | Code::ResourceExhausted);
    if let Some(frame) = padded.filter(|_| is_unpadded) {
        frame.request_hold();
        Box::pin(sleep_until(next_step(frame.arrived()))).await;
    }
    finished
}

/// Records the metrics, once for each run of equal calls.
fn count<To>(arrived: Deadline, finished: &[Finished<To>]) {
    let took = arrived.elapsed();
    let labels = |call: &Finished<To>| (call.counts_for.map(|operation| operation.name), call.code());
    for equal in finished.chunk_by(|one, next| labels(one) == labels(next)) {
        // No call that its caller cancels is counted.
        if let Some(operation) = equal[0].counts_for.filter(|_| equal[0].code() != Code::Cancelled) {
            observe::calls(operation, equal[0].code(), took, equal.len());
        }
    }
}
