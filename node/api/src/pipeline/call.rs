//! One request in flight: its caller, operation, purpose and deadline.

use std::{
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use alert_core::{
    alert::{AlertId, Caller, Role},
    operations::{Declared, Operation},
    pb,
    pb::{CallContext, RunMetadata},
    state::command::RequestKey,
};
use alert_proto::{Gap, OlderData, TraceContext};
use alert_runtime::{
    backend::{Deadline, ForwardedCaller},
    ops::trace::Trace,
};
use parking_lot::Mutex;
use tokio::sync::OnceCell;
use tonic::Request;
use tracing::Span;

use super::{api::Api, officer::Officer};
use crate::{
    admission::{Account, CallerKey, Now},
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{arrival::Arrival, extent::Interest},
    request::{
        context::Context,
        peer::Peer,
        public::{PublicRequest, permit},
    },
};

/// The import or sync that a request says it is part of.
pub fn run_of<M>(request: &Request<M>) -> ApiResult<Option<AlertId>> {
    let malformed = || ApiError::field(RunMetadata::HEADER, "MALFORMED", "the header must be a hyphenated UUID");
    let value = request.metadata().get(RunMetadata::HEADER);
    value.map(|it| it.to_str().ok().and_then(|it| it.parse().ok()).ok_or_else(malformed)).transpose()
}

/// The age of the oldest data that a request accepts.
pub fn accepted_age<M>(request: &Request<M>) -> ApiResult<Option<Duration>> {
    let Some(value) = request.metadata().get(OlderData::HEADER) else { return Ok(None) };
    let age = value.to_str().ok().and_then(|it| it.parse().ok()).map(Duration::from_secs);
    age.filter(|age| !age.is_zero() && *age <= OlderData::AGE_MAX).map(Some).ok_or_else(|| {
        let message = format!("the header must be a number of seconds from 1 to {}", OlderData::AGE_MAX.as_secs());
        ApiError::field(OlderData::HEADER, "MALFORMED", message)
    })
}

/// A call that was let in: its role opens the operation and its context is complete.
#[derive(Debug)]
pub struct Call {
    pub operation: &'static Operation,
    pub peer: ForwardedCaller,
    pub officer: Officer,
    /// The `Meta::rules_revision` of the callers and the officer policy under which it was admitted.
    pub(crate) access_revision: u64,
    pub context: Context,
    pub deadline: Deadline,
    /// The request without its context, encoded.
    pub asked: Vec<u8>,
    /// The same for the audit log, where that leaves something out.
    pub asked_for_audit: Option<Vec<u8>>,
    /// Calls that it counts as under an agreement's quota: as its operation says; a batch its queries; a step of a stream
    /// nothing.
    pub counts_as: u32,
    /// Set for a read that runs in a group.
    pub(crate) arrival: Option<Arc<Arrival>>,
    /// Set for a call in a group: when the group arrived.
    pub(crate) quota_time: Option<Now>,
    pub trace: Trace,
    /// From the header `alertstore-run`.
    pub run: Option<AlertId>,
    /// From the header `alertstore-accept-age`.
    pub(crate) accepts_age: Option<Duration>,
    /// Set for a search on behalf of a partner's officer.
    pub scope: OnceLock<Box<alert_core::pb::CallerScope>>,
    /// Set once alerts are disclosed: the time since boot after which the response must not leave the node.
    pub fresh_until: OnceLock<Duration>,
    /// Set once a write is proposed with its audit record.
    pub carried: OnceLock<crate::pipeline::audited::Carried>,
    /// Set once a write's intent record is durable.
    pub intent: OnceCell<alert_runtime::backend::Receipt>,
    interest: OnceLock<Option<Interest>>,
    gaps: Mutex<Vec<Gap>>,
    came: Deadline,
    caller_key: CallerKey,
    account: Account,
    audited: AtomicBool,
    counted: AtomicBool,
}

impl Call {
    /// Lets a call in, or says why not. Takes the context out of `message`.
    pub fn enter(
        operation: &'static Operation,
        peer: ForwardedCaller,
        deadline: Deadline,
        message: &mut dyn PublicRequest,
    ) -> ApiResult<Self> {
        let context = Self::check(operation, &peer.caller, message)?;
        Ok(Self::admitted(operation, peer, context, deadline, message))
    }

    /// A refused message keeps its context.
    fn check(operation: &Operation, caller: &Caller, message: &mut dyn PublicRequest) -> ApiResult<Context> {
        permit(operation, caller)?;
        let mut context = message.take_context();
        Context::check(operation, caller, &mut context)
            .inspect_err(|_| message.set_context(context.unwrap_or_default()))
    }

    /// A call whose role and context were checked.
    pub(crate) fn admitted(
        operation: &'static Operation,
        peer: ForwardedCaller,
        context: Context,
        deadline: Deadline,
        message: &dyn PublicRequest,
    ) -> Self {
        let counts_as = operation.counts_as(context.message.relayed);
        Self { counts_as, ..Self::new(operation, peer, context, deadline, message) }
    }

    fn new(
        operation: &'static Operation,
        peer: ForwardedCaller,
        context: Context,
        deadline: Deadline,
        message: &dyn PublicRequest,
    ) -> Self {
        let account = Account::new(&peer.caller, &context.message.agreement_id);
        Self {
            operation,
            account,
            context,
            deadline,
            asked: message.encoded(),
            asked_for_audit: message.for_audit(),
            counts_as: 0,
            scope: OnceLock::new(),
            arrival: None,
            quota_time: None,
            trace: Trace::default(),
            run: None,
            accepts_age: None,
            officer: Officer::default(),
            access_revision: u64::MAX,
            interest: OnceLock::new(),
            gaps: Mutex::default(),
            came: Deadline::now(),
            caller_key: account.key_of(&peer.caller),
            peer,
            audited: AtomicBool::new(false),
            fresh_until: OnceLock::new(),
            carried: OnceLock::new(),
            intent: OnceCell::new(),
            counted: AtomicBool::new(false),
        }
    }

    /// [`Call::enter`] within a new span, whose parent is the caller's. It verifies the officer, and records a refusal.
    pub(crate) async fn enter_traced(
        api: &Api,
        operation: &'static Operation,
        peer: ForwardedCaller,
        mut officer: Officer,
        deadline: Deadline,
        parent: Option<TraceContext>,
        message: &mut dyn PublicRequest,
    ) -> ApiResult<Self> {
        let trace = Trace::call(operation.method, peer.caller.role.name(), parent);
        let access_revision = api.access_revision();
        let verified = api.verify_officer(operation, &peer.caller, &mut officer).await;
        let context = Self::check_verified(api, operation, &peer, &officer, verified, message)
            .inspect_err(|error| trace.fail(error.code.row().name))?;
        Ok(Self { trace, officer, access_revision, ..Self::admitted(operation, peer, context, deadline, message) })
    }

    /// Checks a call whose officer was `verified`, and records a refusal.
    pub(crate) fn check_verified(
        api: &Api,
        operation: &'static Operation,
        peer: &ForwardedCaller,
        officer: &Officer,
        verified: ApiResult<Option<(String, String)>>,
        message: &mut dyn PublicRequest,
    ) -> ApiResult<Context> {
        let mut readable_name = String::new();
        let checked = verified.and_then(|names| {
            if let Some((officer_ref, readable)) = names
                && let Some(context) = message.take_context()
            {
                readable_name = readable;
                message.set_context(CallContext { officer_ref, ..context });
            }
            Self::check(operation, &peer.caller, message)
        });
        let context = checked.inspect_err(|error| api.refuse_entry(operation, peer, officer, message, error))?;
        api.note_officer_name(peer, officer, &context.message, readable_name);
        Ok(context)
    }

    /// One step of a stream: the same caller and context, another deadline and question.
    pub fn step(&self, deadline: Deadline, message: &dyn PublicRequest) -> Self {
        let step = Self::new(self.operation, self.peer.clone(), self.context.clone(), deadline, message);
        Self {
            scope: self.scope.clone(),
            interest: self.interest.clone(),
            trace: self.trace.clone(),
            run: self.run,
            accepts_age: self.accepts_age,
            officer: self.officer.clone(),
            access_revision: self.access_revision,
            ..step
        }
    }

    /// The same step with another question.
    pub fn about(&self, message: &dyn PublicRequest) -> Self {
        Self { came: self.came, ..self.step(self.deadline, message) }
    }

    /// Limits the call's gaps to those that could hide such alerts. Call it before the first read.
    pub(crate) fn asks_for(&self, interest: Option<Interest>) {
        self.interest.get_or_init(|| interest);
    }

    pub(crate) fn interest(&self) -> Option<&Interest> {
        self.interest.get()?.as_ref()
    }

    /// The gaps of every state that was read for this call.
    pub(crate) fn gaps(&self) -> Vec<Gap> {
        self.gaps.lock().clone()
    }

    pub(crate) fn note_gap(&self, gap: Gap) {
        let mut gaps = self.gaps.lock();
        if !gaps.iter().any(|known| known.is_same(&gap)) {
            gaps.push(gap);
        }
    }

    /// Who pays for the shared resources that it uses.
    pub fn account(&self) -> Account {
        self.account
    }

    /// Who calls, as a key for rate limits and caches.
    pub(crate) fn caller_key(&self) -> CallerKey {
        self.caller_key
    }

    /// Who calls.
    pub fn caller(&self) -> &Caller {
        &self.peer.caller
    }

    /// True for partners: sealed tokens, no revisions, agreements, no local reads.
    pub fn is_partner(&self) -> bool {
        self.caller().role == Role::Partner
    }

    /// When the call, or its group, arrived.
    pub(crate) fn arrived(&self) -> Deadline {
        self.arrival.as_ref().map_or(self.came, |arrival| arrival.at)
    }

    /// Makes a retry of this change have one effect: the request id with a hash of the method and of what was asked.
    /// Nothing for calls that are keyed by their content.
    pub(crate) fn request_key(&self) -> Option<RequestKey> {
        if !self.operation.needs_request_id() {
            return None;
        }
        let (session, sequence) = self.context.request?;
        let mut hasher = blake3::Hasher::new();
        hasher.update(self.operation.method.as_bytes());
        hasher.update(&[0]);
        hasher.update(&self.asked);
        let content_hash = *hasher.finalize().as_bytes().first_chunk().expect("a BLAKE3 hash is longer than 16 bytes");
        Some(RequestKey { session, sequence, content_hash })
    }

    /// True the first time: each answer or refusal has one attempt in the audit log.
    pub(crate) fn begin_audit(&self) -> bool {
        !self.audited.swap(true, Ordering::Relaxed)
    }

    /// True the first time: however many states are read for it, it counts once under its agreement.
    pub(crate) fn begin_count(&self) -> bool {
        !self.counted.swap(true, Ordering::Relaxed)
    }

    /// Formatting a span costs a good part of an exact search. These calls get one only to log a rejection.
    pub(crate) fn defers_span(&self) -> bool {
        let is_in_group = self.quota_time.is_some();
        is_in_group || self.operation.name == pb::SearchRequest::OPERATION.name && self.trace.context().is_none()
    }

    /// For logs: no personal data.
    pub(crate) fn span(&self) -> Span {
        tracing::info_span!(
            "call",
            operation = self.operation.name,
            caller = %self.caller(),
            search_id = %self.context.search_id,
            traceparent = self.trace.context().map(tracing::field::display),
        )
    }
}

/// Who is at the other end of the connection that `request` came over.
pub fn peer_of<T>(request: &Request<T>) -> ApiResult<ForwardedCaller> {
    let peer = request.extensions().get::<Peer>().ok_or_else(|| ApiError::plain(ErrorCode::Unauthenticated))?;
    Ok(ForwardedCaller { caller: peer.0.caller.clone(), certificate_serial: peer.0.certificate_serial.clone() })
}
