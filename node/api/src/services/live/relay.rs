//! One call to a live source: admitted, audited, sent with a minimal context, and bounded in time.

use std::{sync::Arc, time::Duration};

use alert_core::{
    alert::{Gate, Passage, rules::lists},
    codec, pb,
};
use alert_runtime::{
    backend::{AuditEntry, Deadline, Level},
    limits::WORK_STALENESS_MAX,
    ops::metric,
};
use tokio::time::{sleep_until, timeout_at};

use super::{gate, passage, purpose};
use crate::{
    errors::ApiResult,
    outbound::{
        limits::{BASIC_FOR, BREAKER_WAIT_MAX, DEADLINE_DEFAULT, LOCAL_RESERVE},
        link::{Failure, Lane, Link},
        outgoing::Outgoing,
    },
    pipeline::{api::Api, call::Call, read::Reading},
};

/// A call to one source on behalf of `call`.
#[derive(Clone, Copy)]
pub struct Relay<'a> {
    pub api: &'a Api,
    pub call: &'a Call,
    pub reading: &'a Reading,
    pub source: &'a pb::LiveSource,
}

impl Relay<'_> {
    /// Sends `message`, which has no context yet, and passes the response through `accept`.
    ///
    /// # Errors
    /// The outer error: the audit record could not be made durable, so nothing was sent.
    pub async fn send<M: Outgoing, T>(
        self,
        lane: Lane,
        mut message: M,
        accept: impl FnOnce(M::Answer) -> Result<T, Failure>,
    ) -> ApiResult<Result<T, Failure>> {
        let link = self.link();
        let Some(_slot) = link.slot(lane, self.latest_start()).await else {
            return Ok(self.count(Err(Failure::Busy)));
        };
        if let Err(failure) = self.check_agreement().await {
            return Ok(self.count(Err(failure)));
        }
        if !link.breaker.lock().admit(self.api.host().clock.boot()) {
            return Ok(self.count(Err(Failure::Skipped)));
        }
        if link.basic_until.lock().is_some_and(|until| Deadline::now() < until) {
            message.downgrade();
        }
        self.audit(message.clone()).await?;
        message.set_context(self.context());
        Ok(self.count(self.attempts(&link, lane, message).await.and_then(accept)))
    }

    pub fn link(self) -> Arc<Link> {
        self.api.links_to_sources().to(self.source, self.reading.rules.connections())
    }

    /// The source's own deadline. It starts when a request leaves.
    fn allowed(self) -> Duration {
        match self.source.deadline_ms {
            0 => DEADLINE_DEFAULT,
            ms => Duration::from_millis(ms.into()),
        }
    }

    fn time_left(self) -> Duration {
        self.call.deadline.saturating_duration_since(Deadline::now())
    }

    fn latest_end(self) -> Deadline {
        self.call.deadline - LOCAL_RESERVE.min(self.time_left() / 4)
    }

    fn latest_start(self) -> Deadline {
        self.latest_end() - self.allowed().min(self.time_left() / 2)
    }

    /// Nothing leaves unless a state that is less than a second old has the agreement in force.
    async fn check_agreement(self) -> Result<(), Failure> {
        let (api, reading) = (self.api, self.reading);
        let is_open = |reading| passage(reading, self.source) == Passage::Open;
        if !gate(reading, self.source).is_some_and(Gate::is_governed) || api.is_young(&reading.handle) {
            return if is_open(reading) { Ok(()) } else { Err(Failure::NotInForce) };
        }
        let alone = self.call.about(&pb::SearchRequest::default());
        let newer = api.reading_at(&alone, Level::Bounded(WORK_STALENESS_MAX));
        match timeout_at(self.latest_start().min(Deadline::now() + self.allowed()), newer).await {
            Ok(Ok(newer)) if passage(&newer, self.source) == Passage::Open => Ok(()),
            _ => Err(Failure::NotInForce),
        }
    }

    /// Repeats the call while the source asks us to wait, or in its basic form.
    async fn attempts<M: Outgoing>(self, link: &Link, lane: Lane, mut message: M) -> Result<M::Answer, Failure> {
        let mut latest = self.latest_start();
        if lane == Lane::Single {
            latest = latest.min(Deadline::now() + self.allowed());
        }
        let mut start = Deadline::now();
        loop {
            if lane == Lane::Batch {
                start = link.pacer.lock().book(Deadline::now(), latest).ok_or(Failure::Throttled(Duration::ZERO))?;
            }
            if start > Deadline::now() {
                sleep_until(start).await;
            }
            self.check_agreement().await?;
            match self.attempt(link, &message).await {
                Err(Failure::Unsupported) if message.downgrade() => {
                    *link.basic_until.lock() = Some(Deadline::now() + BASIC_FOR);
                }
                Err(Failure::Throttled(pause)) if pause < latest.saturating_duration_since(Deadline::now()) => {
                    link.pacer.lock().note_throttle(Deadline::now(), pause);
                    start = Deadline::now() + pause;
                }
                result => {
                    link.pacer.lock().note_result(result.as_ref().ok().and_then(M::quota));
                    return result;
                }
            }
        }
    }

    async fn attempt<M: Outgoing>(self, link: &Link, message: &M) -> Result<M::Answer, Failure> {
        let began = Deadline::now();
        let until = self.latest_end().min(began + self.allowed());
        let result = link.call(message, until).await;
        metrics::histogram!(metric::LIVE_SOURCE_DURATION, "source" => self.source.name.clone()).record(began.elapsed());
        // A caller with a short deadline must not get the source skipped for everyone else.
        let had_enough_time = until.saturating_duration_since(began) >= self.allowed().min(BREAKER_WAIT_MAX);
        match result {
            Err(Failure::TimedOut) if !had_enough_time => {}
            Err(failure @ (Failure::TimedOut | Failure::Unreachable)) => self.note_failure(link, failure),
            // A refusal is quick, and may concern only this purpose or this query.
            _ => self.note_response(link),
        }
        result
    }

    /// Makes the disclosure durable. The record has the caller's full context, and the request as it will be sent.
    async fn audit<M: Outgoing>(self, mut message: M) -> ApiResult<()> {
        message.name_source(&self.source.name);
        let disclosure = pb::AuditDisclosure { alert_id: self.source.name.clone(), version: 0, what: "query".into() };
        let entry = AuditEntry {
            operation: M::OPERATION,
            asked: message.for_audit().unwrap_or_else(|| message.encoded()),
            ..self.api.audit_entry(self.call, vec![disclosure], self.reading.handle.meta.revision, tonic::Code::Ok)
        };
        self.api.audit_sink().record(entry).await?;
        Ok(())
    }

    /// The source learns the purpose and the search id, with which our auditors can find the officer and the case.
    fn context(self) -> pb::CallContext {
        // The source sees one caller, so the sessions of our callers must not be able to collide there.
        let request_id = self.call.context.request.filter(|_| self.call.operation.needs_request_id());
        let request_id = request_id.map(|(session, sequence)| {
            let hash = blake3::hash(&codec::encode(&(self.call.caller(), session)));
            pb::RequestId { session: hash.as_bytes()[..16].to_vec(), sequence }
        });
        pb::CallContext {
            search_id: self.call.context.search_id.to_string(),
            officer_ref: self.reading.rules.own_source().into(),
            purpose: Some(pb::Code::new(lists::PURPOSE, purpose(self.call, self.reading))),
            agreement_id: self.source.agreement_id.clone(),
            request_id,
            relayed: true,
            ..Default::default()
        }
    }

    fn note_failure(self, link: &Link, failure: Failure) {
        if link.breaker.lock().failed(self.api.host().clock.boot()) {
            tracing::warn!(source = self.source.name, %failure, "a live source is down and will be skipped");
        }
    }

    fn note_response(self, link: &Link) {
        if link.breaker.lock().succeeded() {
            tracing::info!(source = self.source.name, "a live source responds again");
        }
    }

    fn count<T>(self, result: Result<T, Failure>) -> Result<T, Failure> {
        let (source, outcome) = (self.source.name.clone(), result.as_ref().map_or_else(|it| it.outcome(), |_| "ok"));
        metrics::counter!(metric::LIVE_SOURCE_CALLS, "source" => source, "outcome" => outcome).increment(1);
        result
    }
}

impl Api {
    /// A newer state, if `reading` has become too stale to respond from while a source was awaited.
    pub(crate) async fn newer_after_wait(
        &self,
        call: &Call,
        reading: &Reading,
        options: Option<&pb::ReadOptions>,
    ) -> ApiResult<Option<Reading>> {
        let is_fresh = reading.handle.age_at(self.host().clock.boot()).is_some_and(|age| age <= WORK_STALENESS_MAX);
        if is_fresh || reading.level == pb::ReadLevel::Local || reading.handle.without_quorum {
            return Ok(None);
        }
        let mut newer = self.reading_on(call, options).await?;
        if !newer.handle.without_quorum {
            // A later state of this node satisfies the level that the earlier one did.
            newer.level = reading.level;
        }
        Ok(Some(newer))
    }
}
