//! One call to a live source: admitted, audited, sent with a minimal context, and bounded in time.

use std::time::Duration;

use alert_core::{alert::rules::lists, codec, pb};

use super::{
    limits::{DEADLINE_DEFAULT, LOCAL_RESERVE},
    link::{Failure, Lane, Link, Outgoing},
    purpose,
};
use crate::{
    api::{
        errors::ApiResult,
        pipeline::{read::Reading, unary::Api},
        request::call::Call,
        services::search::SOURCE,
    },
    backend::{AuditEntry, Deadline},
    limits::WORK_STALENESS_MAX,
    ops::metric,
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
        let link = self.api.links_to_sources().to(self.source, self.reading.rules.live_sources());
        let allowed = match self.source.deadline_ms {
            0 => DEADLINE_DEFAULT,
            ms => Duration::from_millis(ms.into()),
        };
        let left = self.call.deadline.saturating_duration_since(Deadline::now());
        let latest = self.call.deadline - LOCAL_RESERVE.min(left / 4);
        let Some(_slot) = link.slot(lane, latest - allowed.min(left / 2)).await else {
            return Ok(self.count(Err(Failure::Busy)));
        };
        if !link.breaker.lock().admit(self.api.host().clock.boot()) {
            return Ok(self.count(Err(Failure::Skipped)));
        }
        self.audit(message.clone()).await?;
        message.set_context(self.context());

        let began = Deadline::now();
        let until = latest.min(began + allowed);
        let result = link.call(&message, until).await;
        metrics::histogram!(metric::LIVE_SOURCE_DURATION, "source" => self.source.name.clone()).record(began.elapsed());
        // A caller with a short deadline must not get the source skipped for everyone else.
        let had_enough_time = until.saturating_duration_since(began) >= allowed.min(DEADLINE_DEFAULT);
        match result {
            Err(Failure::TimedOut) if !had_enough_time => {}
            Err(failure @ (Failure::TimedOut | Failure::Unreachable)) => self.note_failure(&link, failure),
            // A refusal is quick, and may concern only this purpose or this query.
            _ => self.note_response(&link),
        }
        Ok(self.count(result.and_then(accept)))
    }

    /// Makes the disclosure durable. The record has the caller's full context, and the request as it will be sent.
    async fn audit<M: Outgoing>(self, mut message: M) -> ApiResult<()> {
        message.name_source(&self.source.name);
        let disclosure = pb::AuditDisclosure { alert_id: self.source.name.clone(), version: 0, what: "query".into() };
        let entry = AuditEntry {
            operation: M::OPERATION,
            asked: message.for_audit().unwrap_or_else(|| message.encode_to_vec()),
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
            officer_ref: SOURCE.into(),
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
    pub(in crate::api) async fn newer_after_wait(
        &self,
        call: &Call,
        reading: &Reading,
        options: Option<&pb::ReadOptions>,
    ) -> ApiResult<Option<Reading>> {
        let is_fresh = reading.handle.age_at(self.host().clock.boot()).is_some_and(|age| age <= WORK_STALENESS_MAX);
        if is_fresh || reading.level == pb::ReadLevel::Local || reading.handle.without_quorum {
            return Ok(None);
        }
        // This call has no frame, whose shared snapshot would be just as stale.
        let alone = call.about(&pb::SearchRequest::default());
        let mut newer = self.reading_on(&alone, options).await?;
        if !newer.handle.without_quorum {
            // A later state of this node satisfies the level that the earlier one did.
            newer.level = reading.level;
        }
        Ok(Some(newer))
    }
}
