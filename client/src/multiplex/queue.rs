//! The calls of one stream: those that wait to be sent, and those that wait for their results.

use std::{
    collections::BTreeMap,
    mem,
    pin::Pin,
    sync::{Arc, OnceLock},
    task::{Context, Poll, Waker, ready},
};

use alert_proto::{TraceContext, v1 as pb};
use bytes::Bytes;
use futures::{Stream, stream};
use parking_lot::{Mutex, MutexGuard};
use tokio::{sync::oneshot, time::Instant};
use tonic::{Code, Status};

use crate::{call::AnyCall, error::Error, limits};

/// What became of a call.
pub(crate) enum Outcome {
    /// The encoded response.
    Response(Bytes),
    /// The node rejected the call, or the stream ended after it was sent.
    Failed(Error),
    /// The stream ended before the call was sent.
    NotSent,
}

/// Why a stream is no longer usable.
#[derive(Clone, Copy)]
pub(super) enum End {
    /// It was open, and has ended.
    Closed,
    /// It failed to open at this time.
    Refused(Instant),
}

#[derive(Default)]
pub(super) struct CallQueue {
    /// Set once the stream is open.
    terms: OnceLock<pb::MultiplexTerms>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    next_id: u64,
    /// By id, which is the order of arrival. Each entry has a waiting caller.
    unsent: BTreeMap<u64, Unsent>,
    /// At most `calls_max`. A cancelled call stays until its result arrives, because the node counts it until then.
    sent: BTreeMap<u64, oneshot::Sender<Outcome>>,
    cancelled: Vec<u64>,
    /// How many results the last frame had.
    last_results: usize,
    /// Wakes the transport's task when there is something to send.
    writer: Option<Waker>,
    end: Option<End>,
}

struct Unsent {
    method: u32,
    request: Bytes,
    until: Instant,
    reply: oneshot::Sender<Outcome>,
}

impl CallQueue {
    pub fn open(&self, terms: pb::MultiplexTerms) {
        self.terms.get_or_init(|| terms);
    }

    pub fn end(&self) -> Option<End> {
        self.state.lock().end
    }

    /// Returns `None` if the stream is not open or does not carry this call.
    pub fn submit(
        self: Arc<Self>,
        request: &dyn AnyCall,
        until: Instant,
        trace: Option<TraceContext>,
    ) -> Option<PendingCall> {
        let (terms, path) = (self.terms.get()?, request.shape().path?);
        let method = terms.methods.iter().position(|method| method == path)? as u32;
        let bytes_max = limits::FRAMED_REQUEST_BYTES_MAX.min(terms.request_bytes_max as usize);
        let mut request = request.encoded(bytes_max)?;
        if let Some(trace) = trace {
            trace.add_to_message(&mut request);
        }
        if request.len() > bytes_max {
            return None;
        }
        let (reply, outcome) = oneshot::channel();
        let mut state = self.state.lock();
        if state.end.is_some() {
            return None;
        }
        let id = state.next_id;
        state.next_id += 1;
        state.unsent.insert(id, Unsent { method, request, until, reply });
        wake_writer(state);
        Some(PendingCall { queue: self, id, outcome, is_finished: false })
    }

    /// The frames to send. Each is packed when the transport has room for it, from all that waits by then.
    pub fn frames(self: Arc<Self>) -> impl Stream<Item = pb::CallFrame> + Send + 'static {
        let mut is_requeued = false;
        stream::poll_fn(move |context| self.poll_frame(context, &mut is_requeued))
    }

    fn poll_frame(&self, context: &Context<'_>, is_requeued: &mut bool) -> Poll<Option<pb::CallFrame>> {
        let mut state = self.state.lock();
        if state.end.is_some() {
            return Poll::Ready(None);
        }
        let calls_max = self.terms.get().map_or(0, |terms| terms.calls_max as usize);
        let count = state.unsent.len().min(calls_max - state.sent.len());
        if count == 0 && state.cancelled.is_empty() {
            state.writer = Some(context.waker().clone());
            return Poll::Pending;
        }
        // The runtime runs a woken task next, so each caller would get a frame of its own. If there are other callers,
        // go behind those that are runnable now.
        let has_other_callers = !state.sent.is_empty() || state.last_results > 1;
        if has_other_callers && !mem::replace(is_requeued, true) {
            drop(state);
            context.waker().wake_by_ref();
            return Poll::Pending;
        }
        *is_requeued = false;
        let (mut calls, mut bytes, now) = (Vec::with_capacity(count), 0, Instant::now());
        while calls.len() < count
            && bytes < limits::CALL_FRAME_BYTES
            && let Some((id, Unsent { method, request, until, reply })) = state.unsent.pop_first()
        {
            // Zero would ask for the node's default.
            let timeout_us = (until.saturating_duration_since(now).as_micros() as u64).max(1);
            bytes += request.len();
            calls.push(pb::FramedCall { id, method, timeout_us, request });
            state.sent.insert(id, reply);
        }
        Poll::Ready(Some(pb::CallFrame { calls, cancelled: mem::take(&mut state.cancelled) }))
    }

    /// Passes each result to its caller.
    pub fn deliver(&self, results: Vec<pb::FramedResult>) {
        let mut state = self.state.lock();
        state.last_results = results.len();
        let replies: Vec<_> = results.iter().map(|result| state.sent.remove(&result.id)).collect();
        if state.unsent.is_empty() {
            drop(state);
        } else {
            wake_writer(state);
        }
        for (reply, result) in replies.into_iter().zip(results) {
            let Some(reply) = reply.filter(|reply| !reply.is_closed()) else { continue };
            let outcome = match Code::from(result.code) {
                Code::Ok => Outcome::Response(result.response),
                code => {
                    Outcome::Failed(Error::from_status(&Status::with_details(code, result.error, result.error_details)))
                }
            };
            // The caller may have left since.
            let _ = reply.send(outcome);
        }
    }

    /// Ends the stream, unless it has ended. Calls that were sent fail with `error`.
    pub fn close(&self, end: End, error: &Error) {
        let mut state = self.state.lock();
        state.end.get_or_insert(end);
        let (unsent, sent) = (mem::take(&mut state.unsent), mem::take(&mut state.sent));
        wake_writer(state);
        sent.into_values().for_each(|reply| drop(reply.send(Outcome::Failed(error.clone()))));
        unsent.into_values().for_each(|call| drop(call.reply.send(Outcome::NotSent)));
    }

    fn cancel(&self, id: u64) {
        let mut state = self.state.lock();
        if state.unsent.remove(&id).is_none() && state.sent.contains_key(&id) {
            state.cancelled.push(id);
            wake_writer(state);
        }
    }
}

fn wake_writer(mut state: MutexGuard<'_, State>) {
    let writer = state.writer.take();
    drop(state);
    if let Some(writer) = writer {
        writer.wake();
    }
}

/// A call on the stream. Dropping it cancels the call.
pub(crate) struct PendingCall {
    queue: Arc<CallQueue>,
    id: u64,
    outcome: oneshot::Receiver<Outcome>,
    is_finished: bool,
}

impl Future for PendingCall {
    type Output = Outcome;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Outcome> {
        let outcome = ready!(Pin::new(&mut self.outcome).poll(context));
        self.is_finished = true;
        Poll::Ready(outcome.unwrap_or_else(|_| Outcome::Failed(Error::stream_broken("its task was stopped"))))
    }
}

impl Drop for PendingCall {
    fn drop(&mut self) {
        if !self.is_finished {
            self.queue.cancel(self.id);
        }
    }
}
