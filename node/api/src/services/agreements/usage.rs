//! A partner's searches and disclosures, counted from this node's audit log. The policy role gets counts only.

use alert_core::{
    alert::{AlertId, Partition, Role, time::field_ms},
    pb,
    state::{family::Family, read_version},
};
use alert_runtime::backend::{AuditPage, AuditQuestion, Level};
use prost::Message;

use super::named_agreement;
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult},
    pipeline::{api::Api, call::Call, read::Reading, unary::Operate, worker::Gone},
    services::{
        alerts::{Page, Room},
        statistics::time_range,
    },
};

const RECOGNISED_MAX: usize = 1000;

impl Operate for pb::AgreementUsageRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let span = time_range(&self.from, &self.until)?;
        let asked = Self { page_token: Vec::new(), ..self.clone() }.encode_to_vec();
        let page = Page::open(api, call, 0, &self.page_token, &asked)?;
        let after = page.after_number();
        let here = api.reading_at(call, Level::Local).await?;
        let agreement = named_agreement(&here, &self.agreement_id)?;
        let country = agreement.partner.unwrap_or_default().code;
        let question = AuditQuestion::UnderAgreement { agreement_id: agreement.id, country };
        let AuditPage { records, next, missing } =
            api.audit_log().find(question, span.start, span.end, after, usize::MAX).await?;
        let reached = records.iter().max_by_key(|record| field_ms(&record.at)).and_then(|record| record.at);

        let (mut left, mut requests) = (records.into_iter(), Vec::new());
        while !left.as_slice().is_empty() {
            let (counter, state) = (api.clone(), here.clone());
            let work = move |gone: &Gone| {
                let mut room = Room::new(usize::MAX, gone);
                for record in left.by_ref() {
                    // An erased alert may have been covert.
                    let was_open = |it: &_| counter.was_open(&state, it).map(|it| it.unwrap_or(!agreement.covert));
                    requests.extend(alert_audit::count_request(&record, was_open)?);
                    // Each disclosure costs a look-up.
                    if (0..=record.disclosed.len()).any(|_| room.is_over()) {
                        break;
                    }
                }
                Ok((left, requests))
            };
            (left, requests) = api.work(call, Class::Batch, work).await?;
        }
        let coverage = Some(api.audit_coverage(&*here.handle.view, missing, true).await?);
        let next_page_token = next.map(|last| page.next(api, &last.to_be_bytes())).unwrap_or_default();
        let answer = Some(api.disclose(call, &here, Vec::new()).await?);
        Ok(pb::AgreementUsage { answer, requests, reached, next_page_token, coverage })
    }
}

impl Api {
    /// Whether the disclosed version was of an open category; `None` if it is no longer stored.
    fn was_open(&self, reading: &Reading, disclosure: &pb::AuditDisclosure) -> ApiResult<Option<bool>> {
        let Ok(id) = disclosure.alert_id.parse() else { return Ok(None) };
        let Some(stored) = read_version(&*reading.handle.view, id, disclosure.version)? else { return Ok(None) };
        Ok(Some(self.labels(reading).get(stored.header.label)?.partition == Partition::Open))
    }
}

impl Operate for pb::RecogniseAlertsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        if self.alerts.len() > RECOGNISED_MAX {
            return Err(ApiError::field(
                "alerts",
                "TOO_MANY",
                format!("a request may hold at most {RECOGNISED_MAX} alerts"),
            ));
        }
        let (reading, worker, alerts) =
            (api.reading(call, self.read.as_ref()).await?, api.clone(), self.alerts.clone());
        let work = move |state: &Reading, _: &Gone| {
            let is_known = |it: &pb::AuditDisclosure| match it.alert_id.parse::<AlertId>() {
                Ok(id) if state.viewer.caller().role != Role::Policy => {
                    Ok(state.handle.view.get(Family::Alerts, id.as_bytes())?.is_some())
                }
                _ => Ok(worker.was_open(state, it)? == Some(true)),
            };
            alerts.iter().map(is_known).collect()
        };
        let (reading, known) = api.work_on(call, Class::Batch, reading, work).await?;
        Ok(pb::RecognisedAlerts { answer: Some(api.disclose(call, &reading, Vec::new()).await?), known })
    }
}
