//! Runs a group of calls concurrently on one task: the reads of one frame, or one write.

use std::{
    future::poll_fn,
    mem,
    panic::AssertUnwindSafe,
    pin::{Pin, pin},
    sync::Arc,
    task::{Poll, ready},
};

use alert_core::pb;
use alert_proto::TraceContext;
use alert_runtime::backend::{Deadline, ForwardedCaller};
use bytes::Bytes;
use futures::{
    FutureExt, StreamExt,
    future::{AbortRegistration, Abortable, Aborted},
    stream::FuturesUnordered,
};
use tokio::{
    sync::mpsc,
    time::{Sleep, sleep_until},
};
use tonic::{Code, Status};

use super::methods::Method;
use crate::{
    admission::Now,
    errors::ApiError,
    pipeline::{
        frame::Frame,
        unary::{Api, Expiring, Origin},
    },
    request::{call::next_step, observe, operations::Kind},
};

/// A call that the stream has accepted.
pub struct Accepted {
    pub id: u64,
    pub method: &'static Method,
    pub deadline: Deadline,
    pub quota_time: Now,
    pub request: Bytes,
    pub cancellation: AbortRegistration,
}

impl Accepted {
    pub fn is_read(&self) -> bool {
        matches!(self.method.operation.kind, Kind::Read(_))
    }
}

/// What the groups of one stream have in common.
pub struct Caller {
    pub api: Api,
    pub peer: ForwardedCaller,
    /// Bounded by the stream's limit on calls in flight.
    pub results: mpsc::UnboundedSender<Vec<Expiring<pb::FramedResult>>>,
}

impl Caller {
    pub fn is_padded(&self) -> bool {
        self.api.pads(&self.peer.caller)
    }
}

/// Returns when every call has sent its result. Each result is sent as soon as it is ready, except after a pass in
/// which a call began its padding. Then results and audit records are held until the first step after that pass, so
/// that their time does not reveal how long the pass took.
pub async fn run(caller: Arc<Caller>, arrived: Deadline, calls: Vec<Accepted>) {
    let earliest = calls.iter().filter(|call| call.is_read()).map(|call| call.deadline).min();
    let frame = earliest.map(|deadline| Arc::new(Frame::new(arrived, deadline)));
    let mut running: FuturesUnordered<_> = calls.into_iter().map(|call| answer(&caller, frame.clone(), call)).collect();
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
            if frame.as_ref().is_some_and(|frame| frame.take_hold_request()) {
                hold = Some(Box::pin(sleep_until(next_step(arrived))));
                continue;
            }
            hand_overs.extend(frame.as_ref().and_then(|frame| frame.hand_over(&caller.api)));
            if hand_overs.poll_next_unpin(context) != Poll::Ready(Some(())) {
                break;
            }
        }
        if !finished.is_empty() {
            report(&caller, arrived, mem::take(&mut finished));
        }
        if running.is_empty() { Poll::Ready(()) } else { Poll::Pending }
    })
    .await;
}

async fn answer(
    caller: &Caller,
    frame: Option<Arc<Frame>>,
    call: Accepted,
) -> (&'static Method, Expiring<pb::FramedResult>) {
    let Accepted { id, method, deadline, quota_time, request, cancellation } = call;
    let padded = frame.clone().filter(|_| caller.is_padded());
    let (peer, trace) = (caller.peer.clone(), TraceContext::from_message(&request));
    let origin = Origin { trace, frame, quota_time: Some(quota_time), ..Origin::new(peer, deadline) };
    // A panic fails one call, as it would fail one unary call.
    let work = AssertUnwindSafe(Box::pin(method.answer(&caller.api, origin, request))).catch_unwind();
    let mut work = pin!(Abortable::new(work, cancellation));
    let (outcome, is_immediate) = match futures::poll!(&mut work) {
        Poll::Ready(outcome) => (outcome, true),
        Poll::Pending => (work.await, false),
    };
    let result = match outcome {
        Ok(Ok(Ok(response))) => response.map(|response| pb::FramedResult { id, response, ..Default::default() }),
        Ok(Ok(Err(status))) => failure(id, &status),
        Ok(Err(_)) => failure(id, &ApiError::internal("a call panicked").into()),
        Err(Aborted) => failure(id, &Status::cancelled("the caller cancelled the call")),
    };
    // The pipeline does not pad these results. Here their time would reveal how long the frame's other calls took.
    let is_unpadded =
        is_immediate || matches!(Code::from(result.value.code), Code::Cancelled | Code::ResourceExhausted);
    if let Some(frame) = padded.filter(|_| is_unpadded) {
        frame.request_hold();
        sleep_until(next_step(frame.arrived())).await;
    }
    (method, result)
}

pub fn failure(id: u64, status: &Status) -> Expiring<pb::FramedResult> {
    Expiring::never(pb::FramedResult {
        id,
        code: status.code() as i32,
        response: Bytes::new(),
        error: status.message().into(),
        error_details: Bytes::copy_from_slice(status.details()),
    })
}

/// Records the metrics, once for each run of equal calls, and sends the results.
fn report(caller: &Caller, arrived: Deadline, finished: Vec<(&'static Method, Expiring<pb::FramedResult>)>) {
    let took = arrived.elapsed();
    for equal in finished.chunk_by(|one, next| std::ptr::eq(one.0, next.0) && one.1.value.code == next.1.value.code) {
        let (method, result) = &equal[0];
        // A unary call that its caller cancels is not counted either.
        if result.value.code != Code::Cancelled as i32 {
            observe::calls(method.operation, Code::from(result.value.code), took, equal.len());
        }
    }
    // It fails only if the stream has ended.
    let _ = caller.results.send(finished.into_iter().map(|(_, result)| result).collect());
}
