//! The path of a unary call.

use std::{sync::Arc, time::Duration};

use alert_core::{
    alert::{Caller, Role},
    operations::{Declared, Kind},
};
use alert_proto::{Gap, TraceContext};
use alert_runtime::{
    backend::{Deadline, ForwardedCaller},
    limits::ANSWER_MARGIN,
};
use tonic::{Request, Response, Status};
use tracing::{Instrument, Span};

use super::{
    arrival::{Arrival, next_step},
    cluster_quota::ReserveQuota,
    erased::{AnyOperate, AnyReply, reply_of},
};
use crate::{
    admission::{Class, Now, Ticket},
    errors::{ApiError, ApiResult, ErrorCode, grpc_name},
    pipeline::{
        api::Api,
        call::{Call, accepted_age, peer_of, run_of},
        officer::Officer,
    },
    request::{deadline, observe, public::PublicRequest},
};

/// The handler of a unary call.
pub trait Operate: Declared + PublicRequest + Clone {
    /// Answers the call. Runs on any node for reads; for changes on the leader, and again when the leader moves before
    /// the change is proposed.
    fn operate(&self, api: &Api, call: &Call) -> impl Future<Output = ApiResult<Self::Reply>> + Send;
}

impl Api {
    /// A unary call from a client.
    pub(crate) fn unary<M: Operate>(
        &self,
        request: Request<M>,
    ) -> impl Future<Output = Result<Response<M::Reply>, Status>> + Send {
        let request = request.map(|message| Box::new(message) as Box<dyn AnyOperate>);
        async move { Ok(self.any_unary(request).await?.map(reply_of::<M>)) }
    }

    pub(crate) async fn any_unary(&self, request: Request<Box<dyn AnyOperate>>) -> Result<Response<AnyReply>, Status> {
        let operation = request.get_ref().operation();
        let started = Deadline::now();
        let result = match Origin::of(self, &request) {
            Ok(origin) => self.unary_from(origin, request.into_inner()).await,
            Err(error) => Err(error.into()),
        };
        observe::call(operation, result.as_ref().err(), started.elapsed());
        result.map(|reply| Gap::respond(reply.value, &reply.gaps))
    }

    /// Answers a call, however it arrived.
    pub(crate) async fn unary_from(
        &self,
        origin: Origin,
        mut message: Box<dyn AnyOperate>,
    ) -> Result<Expiring<AnyReply>, Status> {
        let operation = message.operation();
        let Origin { peer, officer, deadline, trace, run, accepts_age, route, arrival, quota_time } = origin;
        let mut call = Call::enter_traced(self, operation, peer, officer, deadline, trace, &mut *message).await?;
        (call.arrival, call.run, call.accepts_age, call.quota_time) = (arrival, run, accepts_age, quota_time);
        let span = if call.defers_span() { Span::none() } else { call.span() };
        async {
            // Where the call came from its caller is counted; there too a read is let in or refused before any work.
            let let_in = match route {
                Route::FromClient => self.let_in(&call),
                Route::Forwarded if operation.is::<ReserveQuota>() => Ok(None),
                Route::Forwarded => self.admission().enter_write(call.account(), call.asked.len()),
            };
            let _ticket = match let_in {
                Ok(ticket) => ticket,
                Err(error) => return Err(self.refuse(&call, error).await.into()),
            };
            let change = Change::begin(self, &call);
            let result = match (operation.kind, route) {
                (Kind::Read | Kind::BoundedRead, _) => {
                    deadline::within(call.deadline, message.start(self, &call)).await.map_err(Refusal::Here)
                }
                (Kind::Write | Kind::KeyedWrite, Route::Forwarded) => {
                    match tokio::time::timeout_at(call.deadline, message.start(self, &call)).await {
                        Ok(done) => done.map_err(Refusal::Here),
                        Err(_) => Err(Refusal::Here(too_late_for_a_change())),
                    }
                }
                // Boxed, or the future of every read would have room for it.
                (Kind::Write | Kind::KeyedWrite, Route::FromClient) => {
                    Box::pin(self.any_through_leader(&call, &*message)).await
                }
            };
            let value = change.end(result).await?;
            self.searches().answered_scoped(&*value);
            Ok(Expiring { value, fresh_until: call.fresh_until.get().copied(), gaps: call.gaps() })
        }
        .instrument(span)
        .await
    }

    /// Counts a call against its caller's quota and the node's limits. Changes wait in the proposal queue, which has a
    /// limit of its own.
    fn let_in(&self, call: &Call) -> ApiResult<Option<Ticket>> {
        self.admission().count_caller(call.caller_key(), 1, self.quota_time(call))?;
        match call.operation.kind {
            Kind::Read | Kind::BoundedRead => self.admission().enter(Class::Search, call.account()).map(Some),
            Kind::Write | Kind::KeyedWrite => self.admission().enter_write(call.account(), call.asked.len()),
        }
    }

    /// Waits for the next step once an answer is found, where the caller is not to tell by its time what it leaves out.
    pub(crate) async fn keep_step(&self, call: &Call) {
        if self.pads(call.caller()) {
            match &call.arrival {
                Some(arrival) => arrival.pad().await,
                None => tokio::time::sleep_until(next_step(call.arrived())).await,
            }
        }
    }

    /// True if this caller's response times are padded.
    pub(crate) fn pads(&self, caller: &Caller) -> bool {
        matches!(caller.role, Role::Partner | Role::SearchOpen) || self.options().national_answers_in_steps
    }

    /// The last step of a call that failed here: the attempt goes into the audit log. For calls that
    /// were refused because there are too many, the number of records is bounded.
    pub(crate) async fn refuse(&self, call: &Call, error: Box<ApiError>) -> Box<ApiError> {
        let span = if call.defers_span() { call.span() } else { Span::none() };
        Box::pin(self.log_refusal(call, error)).instrument(span).await
    }

    async fn log_refusal(&self, call: &Call, mut error: Box<ApiError>) -> Box<ApiError> {
        if error.code == ErrorCode::NotFound {
            error.faults.extend(call.gaps().iter().map(Gap::to_fault));
        }
        observe::refused(call.operation, &error);
        let allowed = call.deadline.saturating_duration_since(call.arrived());
        self.searches().refused(call.operation, call.caller(), &error, call.counts_as, allowed);
        call.trace.fail(error.code.row().name);
        if matches!(error.code, ErrorCode::Overloaded | ErrorCode::QuotaExceeded) {
            let asked = || call.asked_for_audit.as_ref().unwrap_or(&call.asked).clone();
            self.note_refusal(call.operation, &call.peer, &call.officer, &call.context.message, asked, &error);
        } else if error.code != ErrorCode::AuditUnavailable {
            self.keep_step(call).await;
            // A refusal gives nothing out: it waits for its record while its caller waits, and no longer.
            let until = call.deadline.max(Deadline::now() + ANSWER_MARGIN / 2);
            if tokio::time::timeout_at(until, self.audit_refusal(call, &error)).await.is_err() {
                tracing::error!(
                    code = error.code.row().name,
                    "a request was rejected before its audit record was durable"
                );
            }
        }
        error
    }
}

/// A call under way. A change takes effect whether or not its caller waits for the answer: of one that hangs up the audit log is told
/// here, for nobody else is left to do it.
pub(crate) struct Change<'a> {
    api: &'a Api,
    call: &'a Call,
    is_open: bool,
}

impl<'a> Change<'a> {
    /// Before anything is done. A read that nobody waits for gives nothing out.
    pub fn begin(api: &'a Api, call: &'a Call) -> Self {
        Self { api, call, is_open: !call.operation.is_read() }
    }

    /// The answer, or the refusal with its audit record.
    pub async fn end<T>(mut self, result: Result<T, Refusal>) -> Result<T, Status> {
        let answer = match result {
            Ok(reply) => Ok(reply),
            Err(Refusal::AtLeader(status)) => {
                self.call.trace.fail(grpc_name(status.code()));
                Err(status)
            }
            Err(Refusal::Here(error)) => Err(self.api.refuse(self.call, error).await.into()),
        };
        self.is_open = false;
        // A deposed leader audits nothing, but an intent needs its outcome.
        if self.call.intent.initialized() {
            self.record_later(answer.as_ref().err().map_or(tonic::Code::Unavailable, Status::code));
        }
        answer
    }

    /// Does nothing if the call has its record.
    fn record_later(&self, outcome: tonic::Code) {
        if self.call.begin_audit()
            && let Ok(runtime) = tokio::runtime::Handle::try_current()
        {
            let (api, entry) = (self.api.clone(), self.api.audit_entry(self.call, Vec::new(), 0, outcome));
            runtime.spawn(async move {
                if let Err(error) = api.audit_sink().record(entry).await {
                    tracing::error!(%error, "failed to record the outcome of a write");
                }
            });
        }
    }
}

impl Drop for Change<'_> {
    fn drop(&mut self) {
        if self.is_open {
            self.record_later(tonic::Code::Cancelled);
        }
    }
}

/// The deadline came while a change was on its way: how far it got is not known.
pub(crate) fn too_late_for_a_change() -> Box<ApiError> {
    Box::new(ApiError { maybe_applied: true, ..*ApiError::plain(ErrorCode::DeadlineExceeded) })
}

/// A response that must be checked again if it waits in a queue.
pub struct Expiring<T> {
    pub value: T,
    /// See [`Call::fresh_until`].
    pub fresh_until: Option<Duration>,
    pub gaps: Vec<Gap>,
}

impl<T> Expiring<T> {
    /// A response that discloses no alert.
    pub fn never(value: T) -> Self {
        Self { value, fresh_until: None, gaps: Vec::new() }
    }

    /// `now` is the time since boot.
    pub(crate) fn check_fresh(&self, now: Duration) -> ApiResult<()> {
        if self.fresh_until.is_some_and(|until| now > until) {
            return Err(ApiError::new(ErrorCode::Behind, "the result became stale while it waited to be sent; retry"));
        }
        Ok(())
    }

    pub fn map<U>(self, convert: impl FnOnce(T) -> U) -> Expiring<U> {
        Expiring { value: convert(self.value), fresh_until: self.fresh_until, gaps: self.gaps }
    }
}

/// All that is known of a call before its message is read.
pub struct Origin {
    pub peer: ForwardedCaller,
    pub officer: Officer,
    pub deadline: Deadline,
    pub trace: Option<TraceContext>,
    pub run: Option<alert_core::alert::AlertId>,
    pub(crate) accepts_age: Option<Duration>,
    pub route: Route,
    /// Set for a read that runs in a group.
    pub arrival: Option<Arc<Arrival>>,
    /// Set on a multiplexed stream: when the call's frame arrived.
    pub(crate) quota_time: Option<Now>,
}

impl Origin {
    /// A client's unary call, from its connection and its headers.
    pub(crate) fn of<M>(api: &Api, request: &Request<M>) -> ApiResult<Self> {
        let (peer, run, accepts_age) = (peer_of(request)?, run_of(request)?, accepted_age(request)?);
        let deadline = deadline::of_call(request.metadata(), api.options().deadline_max);
        let (trace, officer) = (TraceContext::from_metadata(request.metadata()), Officer::of(request));
        Ok(Self { trace, run, accepts_age, officer, ..Self::new(peer, deadline) })
    }

    /// A client's call without headers.
    pub fn new(peer: ForwardedCaller, deadline: Deadline) -> Self {
        let (officer, trace, run, arrival, quota_time) = Default::default();
        Self { peer, officer, deadline, trace, run, accepts_age: None, route: Route::FromClient, arrival, quota_time }
    }
}

/// How a call came to this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Route {
    /// From the caller itself: may be sent on to the leader, once.
    FromClient,
    /// From another node, which holds the call: answered here or refused.
    Forwarded,
}

/// Why there is no answer.
pub(crate) enum Refusal {
    /// This node says so.
    Here(Box<ApiError>),
    /// The leader said so, and has logged it.
    AtLeader(Status),
}
