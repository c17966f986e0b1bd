//! Answers a group of searches as one unit.
//!
//! The searches of a part share one state, one reading of their caller's rights, one padding and one audit frame. Each
//! keeps its own officer, quota, result, error, receipt and audit record, and can be cancelled alone.

use std::{
    future::poll_fn,
    panic::AssertUnwindSafe,
    pin::pin,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    task::Poll,
    time::Duration,
};

use alert_core::{
    audit::GroupEntry,
    operations::{Declared, Operation},
    pb,
    state::{AUDIT_GROUPS_LEVEL, read_command_level},
};
use alert_runtime::{
    backend::{AuditGroup, Deadline, Receipt},
    ops::trace::Trace,
};
use bytes::Bytes;
use futures::{
    FutureExt, StreamExt,
    future::{Abortable, Pending},
    stream::FuturesUnordered,
};
use prost::Message as _;
use tonic::{Code, Status};
use tracing::{Instrument, Span};

use super::{
    find::{Asked, Found},
    live,
};
use crate::{
    admission::Ticket,
    errors::{ApiError, ApiResult},
    outbound::link::Lane,
    pipeline::{
        api::Api,
        arrival::Arrival,
        call::Call,
        erased::check_response_size,
        group::{self, Finished, GroupOrigin},
        officer::Officer,
        read::Reading,
        unary::Expiring,
    },
    request::{context::Context, deadline},
};

pub(super) const SEARCH: &Operation = pb::SearchRequest::OPERATION;

/// Searches share a part if their timeouts differ by at most this fraction. The part has the earliest deadline.
const TIMEOUT_SHARE: u32 = 64;

/// The searches of one caller that arrived together.
pub(super) struct Group<To> {
    pub api: Api,
    pub origin: GroupOrigin,
    pub access_revision: u64,
    pub deliver: Box<dyn Fn(Vec<Finished<To>>) + Send + Sync>,
}

/// A search whose role and context were checked.
pub(super) struct Search {
    pub asked: Arc<Asked>,
    /// The request, for the audit log.
    pub encoded: Vec<u8>,
    pub context: Context,
    pub officer: Officer,
    pub deadline: Deadline,
    pub trace: Trace,
    pub accepts_age: Option<Duration>,
    pub state: State,
}

#[derive(Default)]
pub(super) struct State {
    is_cancelled: AtomicBool,
    is_audited: AtomicBool,
}

/// Where the result of a search goes.
pub(super) struct Waiter<To> {
    pub to: To,
    pub cancellation: Abortable<Pending<()>>,
    pub _ticket: Ticket,
}

/// Why a search has no response.
pub(super) enum Failure {
    Undecodable(Status),
    /// It needs no further audit record.
    Recorded(Status),
    /// It keeps its place among the calls in flight until the refusal is recorded.
    Refused(Box<Call>, Box<ApiError>, Option<Ticket>),
}

/// The searches of a group that can share a state.
pub(super) struct Part<To> {
    group: Arc<Group<To>>,
    searches: Vec<Search>,
    /// One for each search, until it has its result.
    waiters: Vec<Option<Waiter<To>>>,
}

enum Answer {
    /// By position. A cancelled search has none.
    Each(Vec<Option<ApiResult<Expiring<Bytes>>>>),
    /// The searches go to live sources, each under its own context.
    Split,
}

impl Search {
    /// A name needs a worker thread, and an exported trace has the stages of one call.
    pub fn runs_alone(&self) -> bool {
        self.asked.may_have_name() || self.trace.is_recording()
    }

    /// True if both have the same rights and need the same state.
    fn fits(&self, other: &Self) -> bool {
        let (own, others) = (&self.context.message, &other.context.message);
        self.context.purpose() == other.context.purpose()
            && own.agreement_id == others.agreement_id
            && (own.relayed, own.keeps_notices) == (others.relayed, others.keeps_notices)
            && self.asked.request.read == other.asked.request.read
            && self.accepts_age == other.accepts_age
    }
}

impl<To: Send + 'static> Group<To> {
    fn call(&self, search: &Search, deadline: Deadline) -> Call {
        let GroupOrigin { peer, arrival, quota_time } = &self.origin;
        let mut call = Call::admitted(SEARCH, peer.clone(), search.context.clone(), deadline, &search.asked.request);
        // A search on a worker thread delays no other, so it must not prolong their padding.
        call.arrival = Some(if search.asked.may_have_name() { Arrival::new(arrival.at) } else { arrival.clone() });
        (call.officer, call.trace) = (search.officer.clone(), search.trace.clone());
        (call.quota_time, call.accepts_age) = (Some(*quota_time), search.accepts_age);
        call.access_revision = self.access_revision;
        call
    }

    pub fn refusal(&self, search: &Search, error: Box<ApiError>, ticket: Option<Ticket>) -> Failure {
        let call = self.call(search, search.deadline);
        if search.state.is_audited.load(Relaxed) {
            call.begin_audit();
        }
        Failure::Refused(Box::new(call), error, ticket)
    }

    fn finish(&self, finished: Vec<Finished<To>>) {
        if !finished.is_empty() {
            group::count(self.origin.arrival.at, &finished);
            (self.deliver)(finished);
        }
    }

    /// Records and delivers the failures, on a task of their own.
    pub fn fail(self: &Arc<Self>, failures: Vec<(To, Failure)>) {
        if failures.is_empty() {
            return;
        }
        let group = self.clone();
        tokio::spawn(async move {
            let most = failures.len();
            let failing: FuturesUnordered<_> = failures.into_iter().map(|(to, it)| group.conclude(to, it)).collect();
            let mut ready = failing.ready_chunks(most);
            while let Some(finished) = ready.next().await {
                group.finish(finished);
            }
        });
    }

    async fn conclude(&self, to: To, failure: Failure) -> Finished<To> {
        let (status, counts_for, is_padded) = match failure {
            Failure::Undecodable(status) => (status, None, false),
            Failure::Recorded(status) => (status, Some(SEARCH), false),
            Failure::Refused(call, error, _ticket) => {
                let status = Status::from(self.api.refuse(&call, error).await);
                let is_padded = status.code() != Code::ResourceExhausted;
                (status, Some(SEARCH), is_padded)
            }
        };
        // Otherwise its time would reveal how long the group's other searches took.
        if !is_padded && self.api.pads(&self.origin.peer.caller) {
            self.origin.arrival.pad().await;
        }
        Finished { to, outcome: Err(status), counts_for }
    }

    /// Answers `searches` from one state. `lead` stands for all of them.
    async fn answer(&self, lead: &Call, searches: &[Search], mut reading: Reading) -> ApiResult<Answer> {
        let api = &self.api;
        if searches.len() > 1 && live::applies(lead, &reading) {
            return Ok(Answer::Split);
        }
        let mut outcomes = Vec::from_iter(searches.iter().map(|_| None));
        let mut open = Vec::from_iter((0..searches.len()).filter(|at| !searches[*at].state.is_cancelled.load(Relaxed)));
        let mut charged = api.charge_each(lead, &mut reading, open.len()).await?.into_iter();
        open.retain(|at| {
            outcomes[*at] = charged.next().and_then(Result::err).map(Err);
            outcomes[*at].is_none()
        });

        let asked = Vec::from_iter(open.iter().map(|at| searches[*at].asked.clone()));
        let (reading, results) = api.find_hits(lead, reading, &asked, Lane::Single).await?;
        let mut found = Vec::with_capacity(open.len());
        for (at, result) in open.into_iter().zip(results) {
            match result.expect("only a batch leaves queries") {
                Ok(mut result) => {
                    result.disclosed.extend(reading.older_mark());
                    found.push((at, result));
                }
                Err(error) => outcomes[at] = Some(Err(error)),
            }
        }
        // Only a response that shows something must still be fresh. Older data replaces the responses of the whole part.
        let shows = |found: &Found| lead.is_partner() || !found.disclosed.is_empty();
        let disclosed = found.iter().flat_map(|(_, found)| &found.disclosed);
        let valid_in = found.iter().any(|(_, it)| shows(it)).then(|| api.valid_in(lead, &reading, disclosed));
        if let Some(Err(error)) = &valid_in {
            if lead.accepts_age.is_some() {
                return Err(error.clone());
            }
            found.extract_if(.., |(_, it)| shows(it)).for_each(|(at, _)| outcomes[at] = Some(Err(error.clone())));
        }
        if found.is_empty() {
            return Ok(Answer::Each(outcomes));
        }
        // The time so far may reveal a hidden alert. The time of the audit log does not.
        api.keep_step(lead).await;
        let receipts = self.record(lead, searches, &reading, &found).await?;
        let fresh_until = match valid_in.and_then(Result::ok).map_or(Ok(None), |it| api.fresh_until(&it)) {
            Err(error) if lead.accepts_age.is_some() => return Err(error),
            checked => checked,
        };

        let (mut context, took) = (api.context_of(lead, &reading, Receipt(String::new())), lead.arrived().elapsed());
        for ((at, found), receipt) in found.into_iter().zip(api.receipts_for(lead, receipts)) {
            let fresh_until = if shows(&found) { fresh_until.clone() } else { Ok(None) };
            let Ok(fresh_until) = fresh_until.map_err(|error| outcomes[at] = Some(Err(error))) else { continue };
            context.receipt = receipt;
            let Found { sources, warnings, .. } = found;
            let mut response = pb::SearchResponse { answer: Some(context), sources, warnings, ..Default::default() };
            alert_proto::fill_verdicts(&mut response);
            api.searches().answered(lead, &response, took);
            let gaps = api.gaps_for(lead, &reading, searches[at].asked.interest().as_ref());
            outcomes[at] = Some(Ok(Expiring { value: response.encode_to_vec().into(), fresh_until, gaps }));
            context = response.answer.expect("it was set above");
        }
        Ok(Answer::Each(outcomes))
    }

    /// Makes one audit record durable for each result.
    async fn record(
        &self,
        lead: &Call,
        searches: &[Search],
        reading: &Reading,
        found: &[(usize, Found)],
    ) -> ApiResult<Vec<Receipt>> {
        let _stage = lead.trace.stage("audit");
        let is_enabled = read_command_level(&*reading.handle.view)? >= AUDIT_GROUPS_LEVEL;
        let entry = |(at, found): &(usize, Found)| {
            let Search { encoded, context, officer, state, .. } = &searches[*at];
            state.is_audited.store(true, Relaxed);
            let entry = GroupEntry {
                context: context.for_audit().encode_to_vec(),
                asked: encoded.clone(),
                disclosed: found.disclosed.clone(),
                attempt: 0,
                officer_verified_by: officer.verified_by.clone(),
            };
            (context.search_id, entry)
        };
        let common = self.api.audit_entry(lead, Vec::new(), reading.handle.meta.revision, Code::Ok);
        let (group, sink) = (AuditGroup { common, entries: found.iter().map(entry).collect() }, self.api.audit_sink());
        Ok(if is_enabled { sink.record_group(group) } else { sink.record_all(group.into_entries()) }.await?)
    }
}

impl<To: Send + 'static> Part<To> {
    /// A part with room for `expected` searches.
    pub fn of(group: Arc<Group<To>>, search: Search, waiter: Waiter<To>, expected: usize) -> Self {
        let mut part = Self { group, searches: Vec::with_capacity(expected), waiters: Vec::with_capacity(expected) };
        part.add(search, waiter);
        part
    }

    pub fn takes(&self, search: &Search) -> bool {
        let (first, arrived) = (&self.searches[0], self.group.origin.arrival.at);
        let [timeout, other] = [first, search].map(|it| it.deadline.saturating_duration_since(arrived));
        timeout.abs_diff(other) <= timeout / TIMEOUT_SHARE && first.fits(search)
    }

    pub fn add(&mut self, search: Search, waiter: Waiter<To>) {
        self.searches.push(search);
        self.waiters.push(Some(waiter));
    }

    pub fn start(self) {
        tokio::spawn(self.run());
    }

    async fn run(mut self) {
        let Some(answer) = self.answer().await else { return };
        let Self { group, searches, waiters } = self;
        let waiting = searches.into_iter().zip(waiters);
        let outcomes = match answer {
            Ok(Answer::Each(outcomes)) => outcomes,
            Ok(Answer::Split) => {
                let alone = waiting.filter_map(|(search, waiter)| Some(Self::of(group.clone(), search, waiter?, 1)));
                return alone.for_each(Self::start);
            }
            Err(error) => (0..waiting.len()).map(|_| Some(Err(error.clone()))).collect(),
        };
        let (mut finished, mut failures) = (Vec::with_capacity(outcomes.len()), Vec::new());
        for ((search, waiter), outcome) in waiting.zip(outcomes) {
            let Some((Waiter { to, _ticket: ticket, .. }, outcome)) = waiter.zip(outcome) else { continue };
            match outcome {
                Ok(response) => {
                    let outcome = check_response_size(&response.value).map(|()| response);
                    finished.push(Finished { to, outcome, counts_for: Some(SEARCH) });
                }
                Err(error) => failures.push((to, group.refusal(&search, error, Some(ticket)))),
            }
        }
        group.finish(finished);
        group.fail(failures);
    }

    /// Returns `None` if all searches were cancelled, which stops the work.
    async fn answer(&mut self) -> Option<ApiResult<Answer>> {
        let Self { group, searches, waiters } = self;
        let (first, searches) = (&searches[0], &searches[..]);
        let lead = group.call(first, searches.iter().map(|it| it.deadline).fold(first.deadline, Deadline::min));
        // Each search is charged on its own.
        lead.begin_count();
        if searches.len() == 1 {
            lead.asks_for(first.asked.interest());
        }
        let span = if searches.len() == 1 && lead.trace.context().is_some() { lead.span() } else { Span::none() };
        let options = first.asked.request.read.as_ref();
        let work = group.api.fresh_or_older(&lead, options, |reading| group.answer(&lead, searches, reading));
        let mut work = pin!(AssertUnwindSafe(deadline::within(lead.deadline, work)).catch_unwind().instrument(span));
        poll_fn(|context| {
            let mut cancelled = Vec::new();
            for (search, slot) in searches.iter().zip(&mut *waiters) {
                if let Some(waiter) = slot.take_if(|waiter| waiter.cancellation.poll_unpin(context).is_ready()) {
                    search.state.is_cancelled.store(true, Relaxed);
                    cancelled.push((waiter.to, Failure::Recorded(group::cancelled())));
                }
            }
            group.fail(cancelled);
            if waiters.iter().all(Option::is_none) {
                return Poll::Ready(None);
            }
            let result = work.poll_unpin(context);
            result.map(|result| Some(result.unwrap_or_else(|_| Err(ApiError::internal("a search panicked")))))
        })
        .await
    }
}
