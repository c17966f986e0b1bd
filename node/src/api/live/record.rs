//! `Get` and hits on the alert of a live source. The source holds the alert and the hit; only audit records stay here.

use alert_core::{
    alert::{UNITED_KINGDOM, canonicalise, rules::lists, validate::validate_hit},
    pb,
};
use data_encoding::BASE32_DNSSEC;

use super::{
    RemoteId, entitled,
    link::{Failure, Lane, Outgoing},
    relay::Relay,
    untrusted,
};
use crate::{
    api::{
        errors::{ApiError, ApiResult, ErrorCode},
        pipeline::{read::Reading, redact::free_text, unary::Api, write::NO_ID},
        request::call::Call,
        tokens::TokenKind,
    },
    backend::Level,
};

/// The content of the hit id that a caller gets: the source's name, its id of the hit, the reporter's authority, and
/// whether the reporter may know of covert alerts. The source sees all our callers as one, so it cannot keep one
/// authority's hits from another.
type HitToken = (String, String, String, bool);

impl Api {
    pub(in crate::api) async fn get_remote(
        &self,
        call: &Call,
        alert: RemoteId<'_>,
        options: Option<&pb::ReadOptions>,
    ) -> ApiResult<pb::GetResponse> {
        let reading = self.reading(call, options).await?;
        let relay = self.relay_to(call, &reading, "alert_id", alert)?;
        let record = visible_record(relay, alert).await?;
        let info = record.info.clone().unwrap_or_default();
        let answer = self.disclose_remote(relay, options, "alert_id", alert, given(&info.id, info.version)).await?;
        Ok(pb::GetResponse { answer: Some(answer), record: Some(record), links: Vec::new() })
    }

    pub(in crate::api) async fn report_remote_hit(
        &self,
        call: &Call,
        alert: RemoteId<'_>,
        told: &pb::Hit,
    ) -> ApiResult<pb::HitResponse> {
        let reading = self.reading_at(call, Level::Linearizable).await?;
        let relay = self.relay_to(call, &reading, "hit.alert_id", alert)?;
        // The receipt stays here: it is a position in our audit log.
        let mut hit = pb::Hit {
            alert_id: NO_ID.to_string(),
            version_seen: told.version_seen,
            search_id: told.search_id.clone(),
            outcome: told.outcome.clone(),
            reason_not_possible: told.reason_not_possible.clone(),
            report: told.report.clone(),
            ..Default::default()
        };
        canonicalise(&mut hit, &reading.rules);
        ApiError::unless_valid(ErrorCode::RequestInvalid, "hit", validate_hit(&hit, &reading.rules, reading.now_ms))?;
        // The source sees all our callers as one, so its response to a report would confirm a covert alert to anyone.
        if !call.caller().role.sees_covert() {
            visible_record(relay, alert).await?;
        }
        let hit = Some(pb::Hit { alert_id: alert.id.into(), ..hit });
        self.change_remote_hit(relay, pb::ReportHitRequest { context: None, hit }, "alert").await
    }

    /// Adds the reporter's message to a hit.
    pub(in crate::api) async fn converse_remote(
        &self,
        call: &Call,
        hit: RemoteId<'_>,
        text: &str,
    ) -> ApiResult<pb::HitResponse> {
        if text.trim().is_empty() {
            return Err(ApiError::field("text", "REQUIRED", "the message text is required"));
        }
        let text = free_text("text", text)?;
        let reading = self.reading_at(call, Level::Linearizable).await?;
        let relay = self.relay_to(call, &reading, "hit_id", hit)?;
        let request = pb::ConverseRequest { context: None, hit_id: self.open_hit_id(relay, hit)?, text };
        self.change_remote_hit(relay, request, "hit").await
    }

    pub(in crate::api) async fn get_remote_hit(
        &self,
        call: &Call,
        id: RemoteId<'_>,
        options: Option<&pb::ReadOptions>,
    ) -> ApiResult<pb::HitResponse> {
        let reading = self.reading(call, options).await?;
        let relay = self.relay_to(call, &reading, "hit_id", id)?;
        let request = pb::GetHitRequest { hit_id: self.open_hit_id(relay, id)?, ..Default::default() };
        let hit = relay.send(Lane::Single, request, |response| untrusted::hit(response, relay.source)).await?;
        let hit = self.shown_remote(relay, hit.map_err(|failure| error(relay, failure, "hit"))?);
        let answer = self.disclose_remote(relay, options, "hit_id", id, given(&hit.alert_id, hit.version_seen)).await?;
        Ok(pb::HitResponse { answer: Some(answer), hit: Some(hit) })
    }

    /// The source applies a retry at most once, by its request id.
    async fn change_remote_hit<M: Outgoing<Answer = pb::HitResponse>>(
        &self,
        relay: Relay<'_>,
        request: M,
        subject: &str,
    ) -> ApiResult<pb::HitResponse> {
        let hit = relay.send(Lane::Single, request, |response| untrusted::hit(response, relay.source)).await?;
        let hit = hit.map_err(|failure| {
            let maybe_applied = matches!(failure, Failure::TimedOut | Failure::Unreachable | Failure::Malformed);
            Box::new(ApiError { maybe_applied, ..*error(relay, failure, subject) })
        })?;
        let disclosed = vec![given(&hit.alert_id, hit.version_seen)];
        let answer = self.written_all(relay.call, relay.reading.handle.meta.revision, disclosed).await?;
        Ok(pb::HitResponse { answer: Some(answer), hit: Some(self.shown_remote(relay, hit)) })
    }

    /// The source that `id` names, if the caller may ask it. `field` is where the request has the id.
    fn relay_to<'a>(
        &'a self,
        call: &'a Call,
        reading: &'a Reading,
        field: &str,
        id: RemoteId<'_>,
    ) -> ApiResult<Relay<'a>> {
        let is_named = |source: &&pb::LiveSource| source.name.eq_ignore_ascii_case(id.source);
        if let Some(source) = entitled(call, reading).into_iter().find(is_named) {
            return Ok(Relay { api: self, call, reading, source });
        }
        Err(match reading.rules.live_sources().iter().find(is_named) {
            Some(source) => {
                let message = format!("live source {} is not open to this role, authority or purpose", source.name);
                ApiError::new(ErrorCode::NotPermitted, message)
            }
            None => {
                ApiError::field(field, "MALFORMED", "must be a hyphenated UUID, or start with a live source's name")
            }
        })
    }

    /// Audits a read, unless the caller has lost its entitlement while the source was awaited.
    async fn disclose_remote(
        &self,
        Relay { call, reading, .. }: Relay<'_>,
        options: Option<&pb::ReadOptions>,
        field: &str,
        id: RemoteId<'_>,
        disclosed: pb::AuditDisclosure,
    ) -> ApiResult<pb::AnswerContext> {
        let newer = self.newer_after_wait(call, reading, options).await?;
        let reading = newer.as_ref().unwrap_or(reading);
        self.relay_to(call, reading, field, id)?;
        self.disclose(call, reading, vec![disclosed]).await
    }

    /// The hit with the id and the reporter that our caller knows it by.
    fn shown_remote(&self, relay: Relay<'_>, hit: pb::Hit) -> pb::Hit {
        let (source, caller) = (&relay.source.name, relay.call.caller());
        let token: HitToken = (source.clone(), hit.id, caller.authority.clone(), caller.role.sees_covert());
        let sealed = self.sealer().seal(TokenKind::RemoteHit, &self.store().cluster(), token);
        pb::Hit {
            id: format!("{source}:{}", BASE32_DNSSEC.encode(&sealed)),
            reported_by: Some(pb::Party::new(UNITED_KINGDOM)),
            reporting_authority: Some(pb::Code::new(lists::AUTHORITY, &caller.authority)),
            ..hit
        }
    }

    /// The source's own id of a hit that the caller's authority reported.
    fn open_hit_id(&self, relay: Relay<'_>, hit: RemoteId<'_>) -> ApiResult<String> {
        let caller = relay.call.caller();
        let sealed = BASE32_DNSSEC.decode(hit.id.as_bytes()).unwrap_or_default();
        match self.sealer().open::<HitToken>(TokenKind::RemoteHit, &self.store().cluster(), &sealed) {
            Ok((source, id, authority, may_be_covert))
                if source == relay.source.name
                    && authority == caller.authority
                    && (caller.role.sees_covert() || !may_be_covert) =>
            {
                Ok(id)
            }
            _ => Err(ApiError::not_found("hit")),
        }
    }
}

/// Fetches a record. One that the caller may not see is not found.
async fn visible_record(relay: Relay<'_>, alert: RemoteId<'_>) -> ApiResult<pb::AlertRecord> {
    let accept = |response| untrusted::record(response, relay.source, alert.id, relay.reading);
    let record = relay.send(Lane::Single, pb::GetRequest::new(alert.id), accept).await?;
    record.map_err(|failure| error(relay, failure, "alert"))
}

fn given(alert_id: &str, version: u64) -> pb::AuditDisclosure {
    pb::AuditDisclosure { alert_id: alert_id.into(), version, what: "record".into() }
}

/// `subject` is "alert" or "hit".
fn error(relay: Relay<'_>, failure: Failure, subject: &str) -> Box<ApiError> {
    let code = match failure {
        Failure::NotFound => return ApiError::not_found(subject),
        Failure::Refused(_) => ErrorCode::SourceRefused,
        _ => ErrorCode::SourceUnavailable,
    };
    ApiError::new(code, format!("the call to live source {} failed: {failure}", relay.source.name))
}
