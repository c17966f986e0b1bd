//! The multiplexed stream: many unary calls over one HTTP/2 stream. See `multiplex.proto` for the protocol.
//!
//! The transport polls [`CallStream`] only while the client reads its results, and only then are new calls read. The
//! calls run on tasks of their own, so a client that stops reading holds no admission slot or worker thread. Dropping
//! the stream cancels its calls.

use std::{
    collections::{BTreeMap, VecDeque, btree_map::Entry},
    mem,
    sync::Arc,
    time::Duration,
};

use alert_core::pb::{
    multiplex_service_server::MultiplexService,
    {self},
};
use alert_proto::TraceContext;
use alert_runtime::{
    backend::{BoxFuture, Deadline, ForwardedCaller},
    health::Effect,
    limits::{
        FRAME_GROUP_BYTES, FRAMED_REQUEST_BYTES_MAX, FRAMES_MERGED_MAX, GROUP_SEARCHES_MAX, RESULT_FRAME_BYTES,
        RETRY_AFTER_MIN,
    },
    ops::metric,
    seam::requeue,
};
use bytes::Bytes;
use futures::{
    FutureExt, StreamExt,
    future::{AbortHandle, Abortable, pending},
    stream,
};
use prost::Message;
use tokio::{sync::mpsc, task::JoinSet};
use tonic::{Request, Response, Status, Streaming};

use super::methods::{Handler, MULTIPLEXED};
use crate::{
    admission::{Now, StreamSlot},
    errors::{ApiError, ApiResult, ErrorCode, detail_of},
    pipeline::{
        api::Api,
        arrival::Arrival,
        call::peer_of,
        group,
        group::{Accepted, AcceptedSearch, Finished, GroupOrigin},
        stream::AnswerStream,
        unary::{Expiring, Origin},
    },
    request::{
        deadline,
        peer::{Aged, Peer},
    },
    services::Reply,
};

#[tonic::async_trait]
impl MultiplexService for Api {
    type OpenStream = AnswerStream<pb::ResultFrame>;

    async fn open(&self, request: Request<Streaming<pb::CallFrame>>) -> Reply<Self::OpenStream> {
        let calls = CallStream::new(self, request)?;
        let terms = pb::MultiplexTerms {
            methods: MULTIPLEXED.iter().map(|method| method.operation.method.to_owned()).collect(),
            calls_max: self.options().calls_per_connection_max,
            request_bytes_max: FRAMED_REQUEST_BYTES_MAX as u32,
        };
        let first = pb::ResultFrame { terms: Some(terms), results: Vec::new() };
        let results = stream::try_unfold(Box::new(calls), |mut calls| async {
            Ok(calls.next_frame().await?.map(|frame| (frame, calls)))
        });
        Ok(Response::new(Box::pin(stream::iter([Ok(first)]).chain(results))))
    }
}

struct CallStream {
    api: Api,
    peer: ForwardedCaller,
    calls_max: usize,
    frames: Streaming<pb::CallFrame>,
    /// False once the client has closed its side.
    is_reading: bool,
    stopping: BoxFuture<'static, ()>,
    is_stopping: bool,
    /// Calls whose results have not been passed to the transport, by id.
    in_flight: BTreeMap<u64, AbortHandle>,
    groups: JoinSet<()>,
    /// Bounded by the limit on calls in flight.
    results: mpsc::UnboundedSender<Vec<Finished<u64>>>,
    finished: mpsc::UnboundedReceiver<Vec<Finished<u64>>>,
    /// Results for the next frames.
    ready: VecDeque<Expiring<pb::FramedResult>>,
    _slot: StreamSlot,
}

/// The accepted calls whose groups are not full yet, by their ids.
struct Unstarted {
    arrival: Arc<Arrival>,
    quota_time: Now,
    searches: Vec<AcceptedSearch<u64>>,
    others: Vec<Accepted<u64>>,
    other_bytes: usize,
}

impl Drop for CallStream {
    fn drop(&mut self) {
        self.in_flight.values().for_each(AbortHandle::abort);
    }
}

impl CallStream {
    fn new(api: &Api, request: Request<Streaming<pb::CallFrame>>) -> ApiResult<Self> {
        let peer = peer_of(&request)?;
        let connection = request.extensions().get::<Peer>().expect("`peer_of` found it");
        // The client then sends unary calls, which follow a GOAWAY to the next connection.
        if api.stopping().is_cancelled() || api.health().has(Effect::SendAway) {
            return Err(ApiError::plain(ErrorCode::Stopping));
        }
        let _slot = api.admission().enter_multiplexed(connection)?;
        let (results, finished) = mpsc::unbounded_channel();
        let Aged(aged) = request.extensions().get().cloned().unwrap_or_default();
        let should_move = aged.run_until_cancelled_owned(api.health().sends_away());
        Ok(Self {
            api: api.clone(),
            peer,
            calls_max: api.options().calls_per_connection_max as usize,
            frames: request.into_inner(),
            is_reading: true,
            stopping: api.stopping().clone().run_until_cancelled_owned(should_move).map(drop).boxed(),
            is_stopping: false,
            in_flight: BTreeMap::new(),
            groups: JoinSet::new(),
            results,
            finished,
            ready: VecDeque::new(),
            _slot,
        })
    }

    /// Starts the calls that arrive until there are results to send.
    async fn next_frame(&mut self) -> Result<Option<pb::ResultFrame>, Status> {
        while self.ready.is_empty() {
            if self.in_flight.is_empty() && !self.is_reading {
                return Ok(None);
            }
            if self.in_flight.is_empty() && self.is_stopping {
                return Err(ApiError::plain(ErrorCode::Stopping).into());
            }
            tokio::select! {
                biased;
                () = &mut self.stopping, if !self.is_stopping => self.is_stopping = true,
                Some(results) = self.finished.recv() => self.collect(results).await,
                Some(ended) = self.groups.join_next() => ended.map_err(ApiError::internal)?,
                frame = self.frames.message(), if self.is_reading => {
                    self.receive(frame?)?;
                    // A flood of empty frames must not occupy the thread.
                    tokio::task::coop::consume_budget().await;
                }
            }
        }
        Ok(Some(self.pack()))
    }

    async fn collect(&mut self, results: Vec<Finished<u64>>) {
        self.ready.extend(results.into_iter().map(framed));
        if self.ready.len() < self.in_flight.len() {
            // One fsync finishes many groups. Those that are runnable now can share this frame.
            requeue().await;
        }
        while let Ok(more) = self.finished.try_recv() {
            self.ready.extend(more.into_iter().map(framed));
        }
    }

    fn pack(&mut self) -> pb::ResultFrame {
        let (mut results, mut bytes) = (Vec::with_capacity(self.ready.len()), 0);
        let now = self.api.host().clock.boot();
        while bytes < RESULT_FRAME_BYTES
            && let Some(next) = self.ready.pop_front()
        {
            let result = match next.check_fresh(now) {
                Ok(()) => next.value,
                Err(error) => failure(next.value.id, &error.into()).value,
            };
            bytes += result.encoded_len();
            self.in_flight.remove(&result.id);
            results.push(result);
        }
        pb::ResultFrame { terms: None, results }
    }

    /// Starts the calls of a frame, and of the frames that have already arrived behind it.
    fn receive(&mut self, mut next: Option<pb::CallFrame>) -> Result<(), Status> {
        let (arrival, quota_time) = (Arrival::new(Deadline::now()), self.api.now());
        let mut unstarted = Unstarted { arrival, quota_time, searches: Vec::new(), others: Vec::new(), other_bytes: 0 };
        let (mut frames, mut calls) = (0, 0);
        loop {
            let Some(frame) = next else {
                self.is_reading = false;
                break;
            };
            frames += 1;
            calls += frame.calls.len() as u64;
            self.accept(frame, &mut unstarted)?;
            if frames == FRAMES_MERGED_MAX as u64 || !self.ready.is_empty() {
                break;
            }
            let Some(frame) = self.frames.message().now_or_never() else { break };
            next = frame?;
        }
        self.start_searches(&mut unstarted);
        self.start_others(&mut unstarted);
        metrics::counter!(metric::MULTIPLEXED_FRAMES).increment(frames);
        metrics::counter!(metric::MULTIPLEXED_CALLS).increment(calls);
        Ok(())
    }

    /// Starts the groups that become full, and leaves the remaining calls in `unstarted`.
    ///
    /// # Errors
    /// The frame violates the protocol, which ends the stream.
    fn accept(&mut self, frame: pb::CallFrame, unstarted: &mut Unstarted) -> ApiResult<()> {
        if frame.calls.len() > self.calls_max {
            let message = format!("{} calls in one frame; at most {} are allowed", frame.calls.len(), self.calls_max);
            return Err(ApiError::field("calls", "TOO_MANY", message));
        }
        let longest = self.api.options().deadline_max;
        let is_padded = self.api.pads(&self.peer.caller);
        for call in frame.calls {
            let method = self.admit(&call);
            let Entry::Vacant(place) = self.in_flight.entry(call.id) else {
                return Err(ApiError::field("calls.id", "DUPLICATE", format!("call {} is already in flight", call.id)));
            };
            let (handle, cancellation) = AbortHandle::new_pair();
            place.insert(handle);
            let method = match method {
                Ok(method) => method,
                Err(error) => {
                    self.ready.push_back(failure(call.id, &error.into()));
                    continue;
                }
            };
            let timeout = (call.timeout_us > 0).then(|| Duration::from_micros(call.timeout_us));
            let deadline = deadline::after(unstarted.arrival.at, timeout, longest);
            let (to, trace, request) = (call.id, TraceContext::from_message(&call.request), call.request);
            let Handler::Unary(method) = method else {
                let ((officer, accepts_age), cancellation) =
                    (Default::default(), Abortable::new(pending(), cancellation));
                unstarted.searches.push(AcceptedSearch {
                    to,
                    request,
                    officer,
                    deadline,
                    trace,
                    accepts_age,
                    cancellation,
                });
                if unstarted.searches.len() == GROUP_SEARCHES_MAX {
                    self.start_searches(unstarted);
                }
                continue;
            };
            let arrival = method.operation.is_read().then(|| unstarted.arrival.clone());
            let quota_time = Some(unstarted.quota_time);
            let origin = Box::new(Origin { trace, arrival, quota_time, ..Origin::new(self.peer.clone(), deadline) });
            unstarted.other_bytes += request.len();
            unstarted.others.push(Accepted { to, method, origin, request, cancellation });
            // A write is padded from its own start, which must not depend on the calls before it.
            if is_padded || unstarted.other_bytes >= FRAME_GROUP_BYTES {
                self.start_others(unstarted);
            }
        }
        frame.cancelled.iter().filter_map(|id| self.in_flight.get(id)).for_each(AbortHandle::abort);
        Ok(())
    }

    /// Checks a call against the stream's terms.
    fn admit(&self, call: &pb::FramedCall) -> ApiResult<&'static Handler> {
        if self.is_stopping {
            return Err(ApiError::plain(ErrorCode::Stopping));
        }
        if self.in_flight.len() >= self.calls_max {
            metrics::counter!(metric::OVERLOADS, "class" => "multiplexed").increment(1);
            let message = format!("the stream already has {} calls in flight; wait for a result", self.calls_max);
            let error = ApiError::new(ErrorCode::Overloaded, message);
            return Err(Box::new(ApiError { retry_after: Some(RETRY_AFTER_MIN), ..*error }));
        }
        if call.request.len() > FRAMED_REQUEST_BYTES_MAX {
            let message = format!("exceeds {FRAMED_REQUEST_BYTES_MAX} bytes; send it as a unary call");
            return Err(ApiError::field("calls.request", "TOO_LARGE", message));
        }
        let unknown = || ApiError::field("calls.method", "OUT_OF_RANGE", "is not a position in the stream's terms");
        MULTIPLEXED.get(call.method as usize).map(|method| &method.handler).ok_or_else(unknown)
    }

    fn deliver(&self) -> impl Fn(Vec<Finished<u64>>) + use<> {
        let results = self.results.clone();
        // Sending fails only if the stream has ended.
        move |finished| drop(results.send(finished))
    }

    fn start_searches(&mut self, Unstarted { arrival, quota_time, searches, .. }: &mut Unstarted) {
        if !searches.is_empty() {
            let origin = GroupOrigin { peer: self.peer.clone(), arrival: arrival.clone(), quota_time: *quota_time };
            self.groups.spawn(self.api.clone().search_group(origin, mem::take(searches), self.deliver()));
        }
    }

    fn start_others(&mut self, Unstarted { arrival, others, other_bytes, .. }: &mut Unstarted) {
        if !others.is_empty() {
            *other_bytes = 0;
            self.groups.spawn(group::run(self.api.clone(), arrival.at, mem::take(others), self.deliver()));
        }
    }
}

fn framed(Finished { to: id, outcome, .. }: Finished<u64>) -> Expiring<pb::FramedResult> {
    match outcome {
        Ok(response) => response.map(|response| pb::FramedResult { id, response, ..Default::default() }),
        Err(status) => failure(id, &status),
    }
}

fn failure(id: u64, status: &Status) -> Expiring<pb::FramedResult> {
    Expiring::never(pb::FramedResult {
        id,
        code: status.code() as i32,
        response: Bytes::new(),
        error: status.message().into(),
        error_details: detail_of(status).map(|detail| detail.encode_to_vec().into()).unwrap_or_default(),
    })
}
