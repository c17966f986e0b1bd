//! `Get` and hits on the alert of a live source. A hit is stored here, and the leader delivers it.

use alert_core::{
    alert::{Partition, Passage, canonicalise, is_urgent, rules::lists, validate::validate_hit},
    pb,
    state::exchange::{Delivery, ExchangeCommand},
};
use alert_runtime::backend::Level;
use prost::Message;

use super::{Access, RemoteId, entitled, has_ended, passage, purpose, relay::Relay};
use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    outbound::link::{Failure, Lane},
    pipeline::{api::Api, call::Call, read::Reading, write::NO_ID},
    services::hits::{complete, naming_officer},
};

impl Api {
    pub(crate) async fn get_remote(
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

    pub(crate) async fn report_remote_hit(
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
            traveller: told.traveller.clone(),
            ..Default::default()
        };
        canonicalise(&mut hit, &reading.rules);
        complete(&mut hit, &reading)?;
        ApiError::unless_valid(ErrorCode::RequestInvalid, "hit", validate_hit(&hit, &reading.rules, reading.now_ms))?;
        let receipt = self.receipt_from(call, "hit.receipt", &told.receipt)?.0;
        let judged = for_outbox(relay, alert, pb::Hit { receipt, conversation: naming_officer(call), ..hit }).await;
        self.change_hit(call, reading.clone(), judged.map(|it| (it.into(), Vec::new()))).await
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
            Some(source) if has_ended(reading, source) => {
                ApiError::new(ErrorCode::NotPermitted, format!("our agreement with {} has ended", source.name))
            }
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
        let relay = self.relay_to(call, reading, field, id)?;
        if passage(reading, relay.source) != Passage::Open {
            return Err(error(relay, Failure::NotInForce, field));
        }
        self.disclose(call, reading, vec![disclosed]).await
    }
}

/// Fetches a record. One that the caller may not see is not found.
async fn visible_record(relay: Relay<'_>, alert: RemoteId<'_>) -> ApiResult<pb::AlertRecord> {
    match relay.fetch(alert.id, Lane::Single).await?.map_err(|failure| error(relay, failure, "alert"))? {
        (record, Access::Shown) => Ok(record),
        _ => Err(ApiError::not_found("alert")),
    }
}

/// The command that stores a valid report. It needs no response from the source: without the record, the hit counts
/// as urgent, and as covert if its reporter may know of such alerts.
async fn for_outbox(relay: Relay<'_>, alert: RemoteId<'_>, hit: pb::Hit) -> ApiResult<ExchangeCommand> {
    let (caller, rules) = (relay.call.caller(), &relay.reading.rules);
    let sees_covert = caller.role.sees_covert();
    let record = match relay.fetch(alert.id, Lane::Single).await? {
        Ok((record, Access::Shown)) => record.alert,
        Ok(_) => return Err(ApiError::not_found("alert")),
        // The alert may have been cancelled since. An open desk must not tell that from a covert one.
        Err(Failure::NotFound) if !sees_covert => return Err(ApiError::not_found("alert")),
        Err(_) => None,
    };
    let category = record.as_ref().and_then(|it| it.core.as_ref()?.category.clone()).unwrap_or_default().value;
    let delivery = Delivery {
        source: relay.source.name.clone(),
        alert_id: alert.id.into(),
        version: hit.version_seen,
        purpose: Some(purpose(relay.call, relay.reading).into()),
        is_covert: sees_covert && rules.partition(&category) == Partition::Covert,
        unchecked: (!sees_covert && record.is_none()).then(|| caller.clone()),
        ..Delivery::default()
    };
    let hit = pb::Hit {
        alert_id: format!("{}:{}", delivery.source, alert.id),
        reported_by: Some(pb::Party::new(rules.home())),
        reporting_authority: Some(pb::Code::new(lists::AUTHORITY, &caller.authority)),
        ..hit
    };
    let (id, is_urgent) = (relay.api.new_id(), record.is_none_or(|record| is_urgent(&record, rules)));
    Ok(ExchangeCommand::ReportRemoteHit { id, hit: hit.encode_to_vec(), is_urgent, category, delivery })
}

fn given(alert_id: &str, version: u64) -> pb::AuditDisclosure {
    pb::AuditDisclosure { alert_id: alert_id.into(), version, what: "record".into() }
}

/// `subject` is "alert" or "hit".
fn error(relay: Relay<'_>, failure: Failure, subject: &str) -> Box<ApiError> {
    let code = match failure {
        Failure::NotFound => return ApiError::not_found(subject),
        Failure::Refused(_) | Failure::Unsupported | Failure::Throttled(_) => ErrorCode::SourceRefused,
        _ => ErrorCode::SourceUnavailable,
    };
    ApiError::new(code, format!("the call to live source {} failed: {failure}", relay.source.name))
}
