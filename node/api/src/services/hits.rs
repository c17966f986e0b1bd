//! Hits: the reported outcome of a candidate. A hit is visible to the bureau that owns the alert and to the reporter.

use std::sync::Arc;

use alert_core::{
    alert::{
        AlertId, Label, Partition, Sight, StoredAlert, canonicalise, party,
        rules::lists,
        time::civil_date,
        validate::{validate_hit, validate_relayed_hit},
    },
    limits::{LIST_ITEMS_MAX, QUERY_TEXT_BYTES_MAX},
    pb,
    state::{
        DIFFERENCES_LEVEL, HitStatus, Hits,
        command::{Command, Done},
        exchange::read_delivery,
        family::Family,
        hit_subject, read_hit, read_version, scan_hits,
    },
};
use alert_runtime::backend::{Level, Receipt};
use prost::Message;

use super::alerts::{Page, Room};
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{free_text, parse_id},
        unary::Operate,
        worker::Gone,
        write::Judged,
    },
    services::live::{RemoteId, untrusted::clean},
};

/// As many as a traveller of a passenger list can have.
const TRAVELLER_DOCUMENTS_MAX: usize = 16;

/// A hit that was given out, for the audit log.
pub(super) fn given(hit: &pb::Hit) -> pb::AuditDisclosure {
    let alert_id = hit.alert_id.parse::<AlertId>().map_or_else(|_| hit.alert_id.clone(), |id| id.to_string());
    pb::AuditDisclosure { alert_id, version: hit.version_seen, what: "record".into() }
}

/// The conversation of a hit in the command that reports it.
pub(crate) fn naming_officer(call: &Call) -> Vec<pb::HitMessage> {
    vec![pb::HitMessage { sent_by: call.context.message.officer_ref.clone(), ..Default::default() }]
}

/// What a caller is to a hit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    Owner,
    Reporter,
}

/// A hit as one caller may know it.
pub(super) struct ShownHit {
    pub hit: pb::Hit,
    pub status: HitStatus,
    pub part: Part,
}

/// Sets the fields of a new hit that need feature version 6, which an earlier release would drop. Nothing about the
/// traveller is refused, because that would lose the hit.
pub(crate) fn complete(hit: &mut pb::Hit, reading: &Reading) -> ApiResult<()> {
    let is_enabled = reading.has_level(DIFFERENCES_LEVEL)?;
    hit.purpose = reading.viewer.purpose().filter(|_| is_enabled).map(|it| pb::Code::new(lists::PURPOSE, it));
    hit.agreement_id = reading.agreement.as_ref().filter(|_| is_enabled).map(|it| it.id.clone()).unwrap_or_default();
    hit.traveller.take_if(|_| !is_enabled);
    let Some(traveller) = &mut hit.traveller else { return Ok(()) };
    if traveller.mrz.len() <= QUERY_TEXT_BYTES_MAX
        && let Ok(zone) = reading.normaliser.asked_zone(&traveller.mrz, civil_date(reading.now_ms).year)
    {
        if traveller.name.is_empty() {
            traveller.name = [zone.secondary, zone.primary].concat().join(" ");
        }
        if traveller.documents.iter().all(|it| it.number != zone.document_number) {
            let issuing_country = party::lookup(&zone.issuing_country).map(|it| pb::Party::new(it.code));
            traveller
                .documents
                .insert(0, pb::DocumentQuery { number: zone.document_number, issuing_country, r#type: None });
        }
    }
    traveller.documents.truncate(TRAVELLER_DOCUMENTS_MAX);
    clean(traveller, QUERY_TEXT_BYTES_MAX, true);
    Ok(())
}

fn is_under_own_agreement(reading: &Reading, hit: &pb::Hit) -> bool {
    reading.viewer.agreement().is_some_and(|it| it.id == hit.agreement_id)
}

/// A partner's notices were written under its terms of their time, so it keeps them when it loses covert alerts.
pub(super) fn reads_covert_notices(reading: &Reading, hit: &pb::Hit) -> bool {
    !reading.drops_notices && (reading.viewer.sees_covert() || is_under_own_agreement(reading, hit))
}

impl Api {
    /// A hit that is none of the caller's business answers as a missing one.
    pub(super) fn find_hit(&self, reading: &Reading, id: AlertId) -> ApiResult<Option<ShownHit>> {
        let Some(mut hit) = read_hit(&*reading.handle.view, id)? else { return Ok(None) };
        let mut status = HitStatus::read(&*reading.handle.view, id)?;
        let reads_all = reads_covert_notices(reading, &hit);
        status.narrow(&mut hit, reads_all);
        Ok(self.part(reading, id, &hit, &status)?.map(|part| ShownHit { hit, status, part }))
    }

    /// The owner goes by the alert as it is; a reporter by the version that the hit is about, whatever the alert has become
    /// since. Its authority may have open desks, or other agreements, that knew of no such alert. A partner keeps a hit
    /// under the agreement that it was reported under, whatever its terms have become.
    fn part(&self, reading: &Reading, id: AlertId, hit: &pb::Hit, status: &HitStatus) -> ApiResult<Option<Part>> {
        let caller = reading.viewer.caller();
        let is_reporter = hit.reported_by.as_ref().is_some_and(|by| by.code == party::canonical(&caller.country))
            && hit.reporting_authority.as_ref().is_some_and(|authority| authority.value == caller.authority);
        let is_own_agreement = is_under_own_agreement(reading, hit);
        let detached = status.detached;
        if let Some(seen) = status.remnant_of() {
            let may_know = is_own_agreement || reading.viewer.is_concerned(&*self.labels(reading).get(seen)?);
            // Its only message may be a covert notice.
            return Ok((is_reporter && may_know && !hit.conversation.is_empty()).then_some(Part::Reporter));
        }
        let Some(label) = self.label_of(reading, hit)?.filter(|_| detached.is_none()) else {
            // The alert is purged, or a live source's. A gateway bureau stands in for its owner, as for stored ones.
            let delivery = read_delivery(&*reading.handle.view, id)?;
            let is_covert = detached.map(|it| it != Partition::Open).or(delivery.map(|it| it.is_covert));
            let is_visible = is_covert.is_some_and(|is_covert| caller.role.sees_covert() || !is_covert);
            let part = reading.viewer.keeps_foreign().then_some(Part::Owner).or(is_reporter.then_some(Part::Reporter));
            return Ok(part.filter(|_| is_visible));
        };
        // An undelivered hit has nothing of the partner's in it.
        if reading.viewer.is_withheld(&label)
            && read_delivery(&*reading.handle.view, id)?.is_none_or(|it| it.delivered.is_some())
        {
            return Ok(None);
        }
        if reading.viewer.owns(&label) {
            return Ok(Some(Part::Owner));
        }
        if !is_reporter {
            return Ok(None);
        }
        let seen = self.label_seen(reading, hit)?;
        Ok(seen.is_some_and(|seen| is_own_agreement || reading.viewer.is_concerned(&seen)).then_some(Part::Reporter))
    }

    /// The label of the current version of the alert that a hit is on, seen or not.
    pub(crate) fn label_of(&self, reading: &Reading, hit: &pb::Hit) -> ApiResult<Option<Arc<Label>>> {
        let Ok(alert) = hit.alert_id.parse::<AlertId>() else { return Ok(None) };
        let Some(bytes) = reading.handle.view.get(Family::Alerts, alert.as_bytes())? else { return Ok(None) };
        Ok(Some(self.labels(reading).get(StoredAlert::decode_header(&bytes)?.label)?))
    }

    /// The label of the version that a hit is about, seen or not.
    pub(crate) fn label_seen(&self, reading: &Reading, hit: &pb::Hit) -> ApiResult<Option<Arc<Label>>> {
        let Ok(alert) = hit.alert_id.parse::<AlertId>() else { return Ok(None) };
        let Some(seen) = read_version(&*reading.handle.view, alert, hit.version_seen)? else { return Ok(None) };
        Ok(Some(self.labels(reading).get(seen.header.label)?))
    }

    /// Refuses who cannot see the version that the report names. An arrest may end the alert before it is reported, so the
    /// version counts by its own label, as in the history.
    fn check_seen(&self, reading: &Reading, alert: AlertId, version_seen: u64) -> ApiResult<()> {
        let named = read_version(&*reading.handle.view, alert, version_seen)?;
        if let Some(named) = &named
            && reading.viewer.awaits(&*self.labels(reading).get(named.header.label)?, &reading.rules)
        {
            return Ok(());
        }
        let sight = match named {
            Some(named) if reading.moment().has_started(&named)? => {
                Some(reading.viewer.sight_once_started(&*self.labels(reading).get(named.header.label)?))
            }
            named => named.map(|named| self.sight(reading, &named.header)).transpose()?,
        };
        match sight {
            None | Some(Sight::Hidden) if self.find(reading, alert)?.is_none() => Err(ApiError::not_found("alert")),
            Some(Sight::Hidden) => Err(ApiError::field("hit.version_seen", "INVALID", "the alert has no such version")),
            // Where there is none the store says the same.
            _ => Ok(()),
        }
    }

    /// The hit as this caller gets it.
    fn shown(&self, call: &Call, hit: pb::Hit) -> pb::Hit {
        pb::Hit { receipt: self.receipt_for(call, &Receipt(hit.receipt.clone())), ..hit }
    }

    /// Adds a message to a hit's conversation, or marks notices as read, or both.
    async fn add_message(
        &self,
        call: &Call,
        hit_id: &str,
        text: &str,
        answers: bool,
        notice_ids: &[u64],
    ) -> ApiResult<pb::HitResponse> {
        let (id, has_text) = (parse_id("hit_id", hit_id)?, !text.trim().is_empty());
        if !has_text && notice_ids.is_empty() {
            return Err(ApiError::field("text", "REQUIRED", "the message text is required"));
        }
        if notice_ids.len() > LIST_ITEMS_MAX {
            return Err(ApiError::field("notice_ids", "TOO_MANY", format!("at most {LIST_ITEMS_MAX} ids are allowed")));
        }
        let text = free_text("text", text)?;
        let reading = self.reading_at(call, Level::Linearizable).await?;
        if !has_text {
            reading.require_level(DIFFERENCES_LEVEL)?;
        }
        let message = pb::HitMessage {
            from: Some(pb::Party { code: party::canonical(&call.caller().country) }),
            text,
            sent_by: call.context.message.officer_ref.clone(),
            ..Default::default()
        }
        .encode_to_vec();
        let has_notice = |hit: &pb::Hit, id| hit.conversation.iter().flat_map(|it| &it.notice).any(|it| it.id == id);
        let judged = match self.find_hit(&reading, id)? {
            None => Err(ApiError::not_found("hit")),
            Some(found) if answers && found.part != Part::Owner => {
                Err(ApiError::new(ErrorCode::NotOwner, "only the bureau that owns the alert may answer a hit"))
            }
            Some(found) if let Some(unknown) = notice_ids.iter().find(|id| !has_notice(&found.hit, **id)) => {
                let message = format!("the hit has no notice {unknown}; read the hit again");
                Err(ApiError::field("notice_ids", "INVALID", message))
            }
            // At feature version 5 the message itself marks them as read.
            Some(_) if notice_ids.is_empty() || !reading.has_level(DIFFERENCES_LEVEL)? => {
                Ok(Command::HitMessage { id, message, answers })
            }
            Some(found) => Ok(Command::AcknowledgeNotices {
                id,
                reads_covert: reads_covert_notices(&reading, &found.hit),
                notice_ids: notice_ids.to_vec(),
                message: has_text.then_some(message),
            }),
        };
        self.change_hit(call, reading, judged.map(|command| (command, Vec::new()))).await
    }

    /// Proposes a change of a hit and reads it back.
    pub(crate) async fn change_hit(&self, call: &Call, reading: Reading, judged: Judged) -> ApiResult<pb::HitResponse> {
        let (done, _) = self.propose_judged(call, &reading, judged).await?;
        self.read_back_hit(call, reading, &done).await
    }

    async fn read_back_hit(&self, call: &Call, mut reading: Reading, done: &Done) -> ApiResult<pb::HitResponse> {
        reading.handle.view = self.applied_here(call).await?;
        let hit = self.find_hit(&reading, done.id)?.map(|it| it.hit);
        let changed = hit.as_ref().map(given);
        let answer = self.written_all(call, done.revision, changed.into_iter().collect()).await?;
        Ok(pb::HitResponse { answer: Some(answer), hit: hit.map(|hit| self.shown(call, hit)) })
    }
}

impl Operate for pb::ReportHitRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        // The store begins the conversation.
        let mut hit = pb::Hit { conversation: Vec::new(), ..self.hit.clone().unwrap_or_default() };
        if let Some(alert) = RemoteId::of_call(call, &hit.alert_id) {
            return Box::pin(api.report_remote_hit(call, alert, &hit)).await;
        }
        let alert = parse_id("hit.alert_id", &hit.alert_id)?;
        let reading = api.reading_at(call, Level::Linearizable).await?;
        canonicalise(&mut hit, &reading.rules);
        let seen = api.check_seen(&reading, alert, hit.version_seen);
        let is_relayed = call.is_partner() && call.context.message.relayed;
        let valid = seen.and_then(|()| {
            let validate = if is_relayed { validate_relayed_hit } else { validate_hit };
            let faults = validate(&hit, &reading.rules, reading.now_ms);
            ApiError::unless_valid(ErrorCode::RequestInvalid, "hit", faults)
        });
        let caller = call.caller();
        let relayed_id = hit.id.parse().ok().filter(|_| is_relayed);
        let receipt = api.receipt_from(call, "hit.receipt", &hit.receipt)?.0;
        complete(&mut hit, &reading)?;
        let hit = pb::Hit {
            id: String::new(),
            receipt,
            conversation: naming_officer(call),
            reported_by: Some(pb::Party { code: party::canonical(&caller.country) }),
            reporting_authority: Some(pb::Code { list: "authority".into(), value: caller.authority.clone() }),
            ..hit
        };
        // The id makes the report idempotent for as long as the hit is kept, which outlasts any request id.
        if let Some(id) = relayed_id {
            if api.find_hit(&reading, id)?.is_none() {
                valid?;
            }
            let command = Command::ReportHit { id, hit: hit.encode_to_vec() };
            let done = api.propose_unkeyed(call, reading.handle.meta.rules_revision, command).await?;
            return api.read_back_hit(call, reading, &done).await;
        }
        let judged =
            valid.map(|warnings| (Command::ReportHit { id: api.new_id(), hit: hit.encode_to_vec() }, warnings));
        api.change_hit(call, reading, judged).await
    }
}

impl Operate for pb::AnswerHitRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        api.add_message(call, &self.hit_id, &self.text, true, &[]).await
    }
}

impl Operate for pb::ConverseRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        api.add_message(call, &self.hit_id, &self.text, false, &self.notice_ids).await
    }
}

impl Operate for pb::GetHitRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let id = parse_id("hit_id", &self.hit_id)?;
        let reading = api.reading(call, self.read.as_ref()).await?;
        let hit = api.find_hit(&reading, id)?.ok_or_else(|| ApiError::not_found("hit"))?.hit;
        let answer = api.disclose(call, &reading, vec![given(&hit)]).await?;
        Ok(pb::HitResponse { answer: Some(answer), hit: Some(api.shown(call, hit)) })
    }
}

impl Operate for pb::ListHitsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        api.list_hits(call, self, None).await
    }
}

impl Api {
    /// One page of the hits whose ids come after `after`.
    pub(super) async fn list_hits(
        &self,
        call: &Call,
        request: &pb::ListHitsRequest,
        after: Option<AlertId>,
    ) -> ApiResult<pb::ListHitsResponse> {
        let alert = match request.alert_id.as_str() {
            "" => None,
            id if RemoteId::of_call(call, id).is_some() => Some(hit_subject(id)),
            id => Some(parse_id("alert_id", id)?),
        };
        let overdue = request.overdue;
        let question =
            format!("{} {}{}", request.alert_id, request.unanswered_only, if overdue { " overdue" } else { "" });
        let page = Page::open(self, call, request.page_size, &request.page_token, question.as_bytes())?;
        let reading = self.reading(call, request.read.as_ref()).await?;
        let after = page.after.as_deref().and_then(AlertId::from_slice).or(after);
        let (finder, limit, unanswered_only) = (self.clone(), page.size, request.unanswered_only || overdue);
        let work = move |state: &Reading, gone: &Gone| {
            let (mut found, mut last) = (Vec::new(), None);
            let mut room = Room::new(limit, gone);
            let hits = match alert {
                Some(alert) => Hits::Of(alert),
                None if unanswered_only => Hits::Unanswered(&state.viewer),
                None => Hits::Concerning(&state.viewer),
            };
            scan_hits(&*state.handle.view, hits, after, |id| -> ApiResult<bool> {
                if let Some(ShownHit { hit, status, .. }) = finder.find_hit(state, id)?
                    && let due_ms = status.due_ms(&hit)
                    && (!unanswered_only || due_ms.is_some_and(|due_ms| !overdue || due_ms <= state.now_ms))
                {
                    room.take(hit.encoded_len());
                    found.push(hit);
                }
                last = room.is_over().then_some(id);
                Ok(last.is_none())
            })?;
            Ok((found, last))
        };
        let (reading, (hits, last)) = self.work_on(call, Class::Batch, reading, work).await?;
        let disclosed = hits.iter().map(given);
        let next_page_token = last.map(|last| page.next(self, last.as_bytes())).unwrap_or_default();
        let answer = Some(self.disclose(call, &reading, disclosed.collect()).await?);
        let hits = hits.into_iter().map(|hit| self.shown(call, hit)).collect();
        Ok(pb::ListHitsResponse { answer, hits, next_page_token })
    }
}
