//! The findings of second checks: who may read one, and who may close it.

use alert_core::{
    alert::{AlertId, Role, StoredAlert},
    pb,
    state::{FINDINGS_LEVEL, command::Command, family::Family, findings, sites::SiteCommand},
};
use alert_runtime::backend::Level;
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
    },
};

/// The searches of each finding in a list.
const SEARCHES_LISTED: usize = 10;

/// A finding that one caller may read, without its searches.
pub(super) struct ShownFinding {
    finding: pb::Finding,
    may_close: bool,
}

/// A doubt may show that a search at some time matched a covert alert.
pub(super) fn sees_doubts(role: Role) -> bool {
    matches!(role, Role::Bureau | Role::Policy | Role::Operator)
}

/// A finding tells that its alert exists.
fn disclosure(finding: &pb::Finding) -> Option<pb::AuditDisclosure> {
    let (alert_id, version) = (finding.alert_id.clone(), finding.version);
    (!alert_id.is_empty()).then(|| pb::AuditDisclosure { alert_id, version, what: "candidate".into() })
}

impl Api {
    pub(super) fn find_finding(&self, reading: &Reading, id: AlertId) -> ApiResult<Option<ShownFinding>> {
        let (view, viewer) = (&*reading.handle.view, &reading.viewer);
        let Some(finding) = findings::read(view, id)? else { return Ok(None) };
        let Ok(alert) = finding.alert_id.parse::<AlertId>() else {
            return Ok(sees_doubts(viewer.caller().role).then_some(ShownFinding { finding, may_close: true }));
        };
        let value = |code: &Option<pb::Code>| code.clone().unwrap_or_default().value;
        let may_close = match view.get(Family::Alerts, alert.as_bytes())? {
            Some(bytes) => viewer.owns(&*self.labels(reading).get(StoredAlert::decode_header(&bytes)?.label)?),
            None => viewer.keeps(&finding.owner.clone().unwrap_or_default().code, &value(&finding.owner_authority)),
        };
        let has_searched = matches!(viewer.caller().role, Role::Bureau | Role::Search | Role::SearchOpen)
            && viewer.caller().authority == value(&finding.authority)
            && (viewer.sees_covert() || finding.is_of_open_searches && !finding.is_covert);
        Ok((may_close || has_searched).then_some(ShownFinding { finding, may_close }))
    }

    pub(super) fn count_open_findings(&self, reading: &Reading, gone: &Gone) -> ApiResult<u64> {
        findings::ids(&*reading.handle.view, false)?.into_iter().try_fold(0, |count, id| {
            gone.check()?;
            Ok(count + u64::from(self.find_finding(reading, id)?.is_some()))
        })
    }

    /// The page's token is the bare id of its last finding.
    fn page_of_findings(
        &self,
        reading: &Reading,
        with_closed: bool,
        after: Option<AlertId>,
        mut room: Room<'_>,
    ) -> ApiResult<pb::ListFindingsResponse> {
        let (view, mut page) = (&*reading.handle.view, pb::ListFindingsResponse::default());
        for id in findings::ids(view, with_closed)?.into_iter().filter(|id| Some(*id) > after) {
            if let Some(ShownFinding { mut finding, .. }) = self.find_finding(reading, id)? {
                finding.searches = findings::read_searches(view, id, &[], SEARCHES_LISTED)?.searches;
                room.take(finding.encoded_len());
                page.findings.push(finding);
            }
            if room.is_over() {
                page.next_page_token = id.as_bytes().to_vec();
                break;
            }
        }
        Ok(page)
    }

    /// The page's token is the bare position of the next search.
    fn page_of_searches(
        &self,
        reading: &Reading,
        id: AlertId,
        from: &[u8],
        size: usize,
    ) -> ApiResult<pb::ListFindingsResponse> {
        let finding = self.find_finding(reading, id)?.ok_or_else(|| ApiError::not_found("finding"))?.finding;
        let findings::Searches { searches, next } = findings::read_searches(&*reading.handle.view, id, from, size)?;
        let findings = vec![pb::Finding { searches, ..finding }];
        Ok(pb::ListFindingsResponse { answer: None, findings, next_page_token: next.unwrap_or_default() })
    }
}

impl Operate for pb::ListFindingsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let only = (!self.finding_id.is_empty()).then(|| parse_id("finding_id", &self.finding_id)).transpose()?;
        let question = format!("{} {}", self.finding_id, self.with_closed);
        let page = Page::open(api, call, self.page_size, &self.page_token, question.as_bytes())?;
        let (reading, finder) = (api.reading(call, self.read.as_ref()).await?, api.clone());
        let (after, size, with_closed) = (page.after.clone().unwrap_or_default(), page.size, self.with_closed);
        let work = move |state: &Reading, gone: &Gone| match only {
            Some(id) => finder.page_of_searches(state, id, &after, size),
            None => finder.page_of_findings(state, with_closed, AlertId::from_slice(&after), Room::new(size, gone)),
        };
        let (reading, mut found) = api.work_on(call, Class::Batch, reading, work).await?;
        if !found.next_page_token.is_empty() {
            found.next_page_token = page.next(api, &found.next_page_token);
        }
        let disclosed = found.findings.iter().filter_map(disclosure).collect();
        Ok(pb::ListFindingsResponse { answer: Some(api.disclose(call, &reading, disclosed).await?), ..found })
    }
}

impl Operate for pb::CloseFindingRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (id, note) = (parse_id("finding_id", &self.finding_id)?, free_text("note", &self.note)?);
        if note.trim().is_empty() {
            return Err(ApiError::field("note", "REQUIRED", "a note of what was done about the finding is required"));
        }
        let reading = api.reading_at(call, Level::Linearizable).await?;
        reading.require_level(FINDINGS_LEVEL)?;
        let by = format!("{} {}", call.caller(), call.context.message.officer_ref);
        let judged = match api.find_finding(&reading, id)? {
            None => Err(ApiError::not_found("finding")),
            Some(found) if !found.may_close => {
                Err(ApiError::new(ErrorCode::NotOwner, "only the bureau that owns the alert may close this finding"))
            }
            Some(_) => Ok((Command::Site(SiteCommand::CloseFinding { id, by, note }.into()), Vec::new())),
        };
        let (done, _) = api.propose_judged(call, &reading, judged).await?;
        let finding = findings::read(&*api.applied_here(call).await?, id)?;
        Ok(pb::CloseFindingResponse { answer: Some(api.written(call, &done).await?), finding })
    }
}
