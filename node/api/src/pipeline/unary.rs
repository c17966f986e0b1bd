//! The state that all services share (store, audit log, caches), and the path of a unary call through it.

use std::{
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
    time::Duration,
};

use alert_cluster_config::node::{LimitsSection, PolicySection};
use alert_core::{
    alert::{Caller, Role},
    state::exchange::digest::RANGE_ENTRIES_MAX,
};
use alert_proto::{Gap, TraceContext};
use alert_runtime::{
    backend::{
        AdminBackend, AuditBackend, AuditSink, Deadline, ForwardedCaller, Store, gate::CallGate, older::OlderStates,
    },
    health::{Health, Phase},
    limits::ANSWER_MARGIN,
    seam::{Host, SourceConnector},
};
use prost::Message;
use tokio_util::sync::CancellationToken;
use tonic::{Request, Response, Status};
use tracing::{Instrument, Span};

use super::{
    caches::Caches,
    cluster_quota::Reservations,
    erased::{AnyOperate, AnyReply, reply_of},
    frame::Frame,
    officer_names::OfficerNames,
    refusals::Refusals,
};
use crate::{
    admission::{Admission, AdmissionLimits, Class, Now, Ticket, connections::Places},
    errors::{ApiError, ApiResult, ErrorCode, grpc_name},
    live::Links,
    request::{
        call::{Call, accepted_age, peer_of, run_of},
        context::PublicRequest,
        deadline, observe,
        officer::{Officer, OfficerPolicy},
        operations::{Kind, Operation, RESERVE_QUOTA},
        outcome::SearchOutcomes,
    },
    services::{callers::AccessBackend, multiplex::Gathering},
    tokens::TokenSealer,
};

/// Choices of the node's configuration that the services follow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ApiOptions {
    /// National callers who named no read level are answered from the local state, marked as such, when no quorum can
    /// be reached: rather an old answer than a dead border.
    pub local_without_quorum: bool,
    /// Answers to national callers leave at whole steps, as those to partners do.
    pub national_answers_in_steps: bool,
    /// Bound of a search that names none.
    pub bounded_default: Duration,
    /// Longest deadline of a unary call; a longer one is cut to this.
    pub deadline_max: Duration,
    /// How much work is taken on.
    pub admission: AdmissionLimits,
    /// Connections at once.
    pub connections_max: usize,
    /// Calls under way at once on one connection.
    pub calls_per_connection_max: u32,
    /// After about this time, a caller behind a load balancer is asked to reconnect.
    pub connection_age: Option<Duration>,
    /// The node copies its audit log to a store.
    pub has_audit_archive: bool,
}

impl ApiOptions {
    /// As the configuration says.
    pub fn of(limits: &LimitsSection, policy: &PolicySection) -> Self {
        Self {
            local_without_quorum: policy.local_without_quorum,
            national_answers_in_steps: policy.national_answers_in_steps,
            bounded_default: Duration::from_millis(policy.bounded_default_ms),
            deadline_max: Duration::from_millis(limits.deadline_max_ms),
            admission: limits.into(),
            connections_max: limits.connections_max as usize,
            calls_per_connection_max: u32::try_from(limits.calls_per_connection_max).unwrap_or(u32::MAX),
            connection_age: None,
            has_audit_archive: false,
        }
    }
}

impl Default for ApiOptions {
    fn default() -> Self {
        Self::of(&LimitsSection::default(), &PolicySection::default())
    }
}

/// What the services are put together from.
pub struct ApiParts {
    pub store: Arc<dyn Store>,
    pub audit: Arc<dyn AuditSink>,
    pub audit_log: Arc<dyn AuditBackend>,
    pub admin: Arc<dyn AdminBackend>,
    pub host: Host,
    pub sealer: TokenSealer,
    pub options: ApiOptions,
}

/// Every service of the node. Cheap to clone.
#[derive(Clone)]
pub struct Api {
    inner: Arc<Inner>,
}

/// It stays empty in the test kit.
type MaintenanceSlot = OnceLock<Arc<dyn alert_runtime::backend::MaintenanceBackend>>;

struct Inner {
    parts: ApiParts,
    caches: Caches,
    maintenance: MaintenanceSlot,
    officer_policy: OnceLock<Arc<dyn OfficerPolicy>>,
    access: OnceLock<Arc<dyn AccessBackend>>,
    older_states: OnceLock<Arc<dyn OlderStates>>,
    links_to_sources: Links,
    admission: Admission,
    reservations: Reservations,
    officer_names: OfficerNames,
    refusals: Refusals,
    searches: SearchOutcomes,
    gathering: Gathering,
    connections: Places,
    stopping: CancellationToken,
    awaits_load: AtomicBool,
    range_entries: AtomicUsize,
    health: Health,
}

/// A unary call: the request type says which operation it is and what it does.
pub trait Operate: PublicRequest + Clone {
    const OPERATION: &'static Operation;
    type Reply: Message + Default + 'static;

    /// Answers the call. Runs on any node for reads; for changes on the leader, and again when the leader moves before
    /// the change is proposed.
    fn operate(&self, api: &Api, call: &Call) -> impl Future<Output = ApiResult<Self::Reply>> + Send;
}

impl Api {
    /// The services on top of `parts`.
    pub fn new(parts: ApiParts) -> Self {
        Self::with_health(parts, Health::default(), usize::MAX)
    }

    /// The services of a node with these conditions, and with a proposal queue of this size.
    #[doc(hidden)]
    pub fn with_health(parts: ApiParts, health: Health, writes_waiting_max: usize) -> Self {
        let admission = Admission::new(parts.options.admission, writes_waiting_max);
        let inner = Inner {
            connections: Places::new(parts.options.connections_max),
            parts,
            caches: Caches::default(),
            reservations: Reservations::default(),
            officer_names: OfficerNames::default(),
            refusals: Refusals::default(),
            searches: SearchOutcomes::new(),
            gathering: Gathering::default(),
            maintenance: MaintenanceSlot::new(),
            officer_policy: OnceLock::new(),
            access: OnceLock::new(),
            older_states: OnceLock::new(),
            links_to_sources: Links::default(),
            admission,
            stopping: health.stopping(Phase::Calls),
            awaits_load: AtomicBool::new(false),
            range_entries: AtomicUsize::new(RANGE_ENTRIES_MAX),
            health,
        };
        Self { inner: Arc::new(inner) }
    }

    /// Gives every read a gap until a bureau declares the store loaded, even if the state does not ask for that.
    #[doc(hidden)]
    pub fn await_load(&self) {
        self.inner.awaits_load.store(true, Ordering::Relaxed);
    }

    pub(crate) fn awaits_load(&self) -> bool {
        self.inner.awaits_load.load(Ordering::Relaxed)
    }

    /// The most entries that one digest covers.
    pub(crate) fn range_entries(&self) -> usize {
        self.inner.range_entries.load(Ordering::Relaxed)
    }

    /// Gives the small store of a test several digest ranges.
    #[cfg(debug_assertions)]
    #[doc(hidden)]
    pub fn set_range_entries(&self, entries: usize) {
        self.inner.range_entries.store(entries, Ordering::Relaxed);
    }

    #[doc(hidden)]
    pub fn health(&self) -> &Health {
        &self.inner.health
    }

    #[doc(hidden)]
    pub fn store(&self) -> &dyn Store {
        &*self.inner.parts.store
    }

    pub(crate) fn audit_sink(&self) -> &dyn AuditSink {
        &*self.inner.parts.audit
    }

    pub(crate) fn audit_log(&self) -> &dyn AuditBackend {
        &*self.inner.parts.audit_log
    }

    pub(crate) fn admin(&self) -> &dyn AdminBackend {
        &*self.inner.parts.admin
    }

    #[doc(hidden)]
    pub fn maintenance(&self) -> &MaintenanceSlot {
        &self.inner.maintenance
    }

    #[doc(hidden)]
    pub fn officer_policy(&self) -> &OnceLock<Arc<dyn OfficerPolicy>> {
        &self.inner.officer_policy
    }

    #[doc(hidden)]
    pub fn access(&self) -> &OnceLock<Arc<dyn AccessBackend>> {
        &self.inner.access
    }

    #[doc(hidden)]
    pub fn older_states(&self) -> &OnceLock<Arc<dyn OlderStates>> {
        &self.inner.older_states
    }

    /// Calls live sources through `connector` from now on. Until the first call, they are all unreachable.
    pub fn connect_live_sources(&self, connector: Arc<dyn SourceConnector>) {
        self.inner.links_to_sources.connect_with(connector);
    }

    #[doc(hidden)]
    pub fn set_gate(&self, gate: Box<dyn CallGate>) {
        self.inner.links_to_sources.set_gate(gate);
    }

    pub(crate) fn links_to_sources(&self) -> &Links {
        &self.inner.links_to_sources
    }

    pub(crate) fn host(&self) -> &Host {
        &self.inner.parts.host
    }

    #[doc(hidden)]
    pub fn sealer(&self) -> &TokenSealer {
        &self.inner.parts.sealer
    }

    pub(crate) fn options(&self) -> ApiOptions {
        self.inner.parts.options
    }

    #[doc(hidden)]
    pub fn admission(&self) -> &Admission {
        &self.inner.admission
    }

    pub(super) fn refusals(&self) -> &Refusals {
        &self.inner.refusals
    }

    pub(crate) fn searches(&self) -> &SearchOutcomes {
        &self.inner.searches
    }

    pub(crate) fn gathering(&self) -> &Gathering {
        &self.inner.gathering
    }

    pub(super) fn reservations(&self) -> &Reservations {
        &self.inner.reservations
    }

    pub(super) fn officer_names(&self) -> &OfficerNames {
        &self.inner.officer_names
    }

    /// The connection slots, which the client port and the HTTP port share.
    pub(crate) fn connections(&self) -> &Places {
        &self.inner.connections
    }

    /// Now, on this node's clocks.
    pub(crate) fn now(&self) -> Now {
        Now { boot: self.host().clock.boot(), wall_ms: self.host().clock.wall_ms() }
    }

    /// The time at which `call` is charged to its quotas. The calls of a frame share one, or `retry_after` would reveal
    /// how long the earlier calls took.
    pub(crate) fn quota_time(&self, call: &Call) -> Now {
        call.quota_time.unwrap_or_else(|| self.now())
    }

    pub(crate) fn caches(&self) -> &Caches {
        &self.inner.caches
    }

    /// Ends the streams that never end of themselves; part of stopping the node.
    pub fn stop(&self) {
        self.inner.stopping.cancel();
    }

    pub(crate) fn stopping(&self) -> &CancellationToken {
        &self.inner.stopping
    }

    /// A unary call from a client.
    pub(crate) fn unary<M: Operate>(
        &self,
        request: Request<M>,
    ) -> impl Future<Output = Result<Response<M::Reply>, Status>> + Send {
        let request = request.map(|message| Box::new(message) as Box<dyn AnyOperate>);
        async move { Ok(self.any_unary(request).await?.map(reply_of::<M>)) }
    }

    async fn any_unary(&self, request: Request<Box<dyn AnyOperate>>) -> Result<Response<AnyReply>, Status> {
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
    #[doc(hidden)]
    pub async fn unary_from(
        &self,
        origin: Origin,
        mut message: Box<dyn AnyOperate>,
    ) -> Result<Expiring<AnyReply>, Status> {
        let operation = message.operation();
        let Origin { peer, officer, deadline, trace, run, accepts_age, route, frame, quota_time } = origin;
        let mut call = Call::enter_traced(self, operation, peer, officer, deadline, trace, &mut *message).await?;
        (call.frame, call.run, call.accepts_age, call.quota_time) = (frame, run, accepts_age, quota_time);
        let span = if call.defers_span() { Span::none() } else { call.span() };
        async {
            // Where the call came from its caller is counted; there too a read is let in or refused before any work.
            let let_in = match route {
                Route::FromClient => self.let_in(&call),
                Route::Forwarded if operation.is_one_of(&[&RESERVE_QUOTA]) => Ok(None),
                Route::Forwarded => self.admission().enter_write(call.account(), call.asked.len()),
            };
            let _ticket = match let_in {
                Ok(ticket) => ticket,
                Err(error) => return Err(self.refuse(&call, error).await.into()),
            };
            let change = Change::begin(self, &call);
            let result = match (operation.kind, route) {
                (Kind::Read(_), _) => {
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
            self.searches().answered(&call, &*value);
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
            Kind::Read(_) => self.admission().enter(Class::Search, call.account()).map(Some),
            Kind::Write | Kind::KeyedWrite => self.admission().enter_write(call.account(), call.asked.len()),
        }
    }

    /// Waits for the next step once an answer is found, where the caller is not to tell by its time what it leaves out.
    pub(crate) async fn keep_step(&self, call: &Call) {
        if self.pads(call.caller()) {
            if let Some(frame) = &call.frame {
                frame.request_hold();
            }
            tokio::time::sleep_until(call.next_step()).await;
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
        Self { api, call, is_open: !matches!(call.operation.kind, Kind::Read(_)) }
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
    pub frame: Option<Arc<Frame>>,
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
        let (officer, trace, run, frame, quota_time) = Default::default();
        Self { peer, officer, deadline, trace, run, accepts_age: None, route: Route::FromClient, frame, quota_time }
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
