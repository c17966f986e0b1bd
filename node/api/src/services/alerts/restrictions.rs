//! Restricts an alert, and lists the register of restrictions.

use alert_core::{
    alert::{
        AlertId, StoredAlert,
        fault::{STILL_SHOWN, warning},
        validate::validate_restriction,
    },
    pb::{self, restriction_service_server::RestrictionService},
    state::{
        RESTRICTIONS_LEVEL,
        command::Command,
        family::Family,
        restrictions::{is_migrating, scan_entries, uncovered},
    },
};
use alert_runtime::backend::Level;
use prost::Message;
use tonic::Code;

use super::{Page, Room, officer, service};
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        read::Reading,
        redact::{given, parse_id, told_of},
        unary::{Api, Operate},
        worker::Gone,
    },
    request::{call::Call, operations, operations::Operation},
    services::exchange::require_level,
};

const IDS_SHOWN_MAX: usize = 10;

service! {
    RestrictionService {
        list(ListRestrictionsRequest) -> RestrictedAlerts;
    }
}

impl Operate for pb::RestrictRequest {
    const OPERATION: &'static Operation = &operations::RESTRICT;
    type Reply = pb::WriteResponse;

    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let id = parse_id("alert_id", &self.alert_id)?;
        let mut restriction = self.restriction.clone().ok_or_else(|| {
            ApiError::field(
                "restriction",
                "REQUIRED",
                "a restriction is required: its kind (suspended, blocked or flagged), where it applies and why",
            )
        })?;
        if restriction.requested_by.is_empty() {
            restriction.requested_by = officer(call);
        }
        let successors = api.successors(call, id, &restriction).await?;
        let judge = |here: &Reading| {
            if let Some(names) = successors {
                let message = format!("the alert has ended, but others have its subject; restrict them first: {names}");
                return Err(ApiError::new(ErrorCode::WrongState, message));
            }
            let restriction = here.canonical(&restriction);
            let faults = validate_restriction(&restriction, &here.rules, here.now_ms);
            let warnings = ApiError::unless_valid(ErrorCode::RequestInvalid, "restriction", faults)?;
            let (expected_version, restriction) = (self.expected_version, restriction.encode_to_vec());
            Ok((Command::Restrict { id, expected_version, restriction }, warnings))
        };
        let mut response = api.change_and_warn(call, judge).await?;
        let missed = async { api.name_uncovered(call, api.here(call).await?, id, &restriction, Code::Ok).await };
        let message = match missed.await {
            Ok(names) => {
                names.map(|it| format!("other alerts on this subject are not restricted; restrict them too: {it}"))
            }
            Err(error) => {
                Some(format!("failed to look for other alerts on this subject; search for them: {}", error.message))
            }
        };
        response.warnings.extend(message.map(|it| warning("alert", STILL_SHOWN, it)));
        Ok(response)
    }
}

impl Api {
    /// For an ended alert, because the caller may hold the old id of an entry that its list has renumbered.
    async fn successors(&self, call: &Call, id: AlertId, restriction: &pb::Restriction) -> ApiResult<Option<String>> {
        let here = self.here(call).await?;
        let Some(bytes) = here.handle.view.get(Family::Alerts, id.as_bytes())? else { return Ok(None) };
        let header = StoredAlert::decode_header(&bytes)?;
        let has_ended = [pb::AlertState::Expired, pb::AlertState::Deleted].map(i32::from).contains(&header.state);
        if !has_ended || !here.viewer.owns(&*self.labels(&here).get(header.label)?) {
            return Ok(None);
        }
        // A refusal tells a retry that no earlier attempt was applied, so it needs the latest state.
        let latest = self.reading_at(call, Level::Linearizable).await?;
        self.name_uncovered(call, latest, id, restriction, Code::FailedPrecondition).await
    }

    /// Names the [`uncovered`] alerts for a message, and audits that. A refusal names only possible successors.
    async fn name_uncovered(
        &self,
        call: &Call,
        reading: Reading,
        id: AlertId,
        restriction: &pb::Restriction,
        outcome: Code,
    ) -> ApiResult<Option<String>> {
        let restriction = reading.canonical(restriction);
        let work = move |it: &Reading, _: &Gone| {
            Ok(uncovered(&*it.handle.view, (&it.rules, it.normaliser), &it.viewer, id, &restriction, it.now_ms)?)
        };
        let (reading, mut found) = self.work_on(call, Class::Search, reading, work).await?;
        found.retain(|it| outcome == Code::Ok || it.may_be_successor);
        let shown = Vec::from_iter(found.iter().filter(|it| !it.is_withheld).map(|it| it.id).take(IDS_SHOWN_MAX));
        if !shown.is_empty() {
            self.audit(call, shown.iter().copied().map(told_of).collect(), reading.handle.meta.revision, outcome)
                .await?;
        }
        let mut names = Vec::from_iter(shown.iter().map(AlertId::to_string));
        names.extend((found.len() > shown.len()).then(|| format!("{} not shown", found.len() - shown.len())));
        Ok((!found.is_empty()).then(|| names.join(", ")))
    }
}

impl Operate for pb::ListRestrictionsRequest {
    const OPERATION: &'static Operation = &operations::LIST_RESTRICTIONS;
    type Reply = pb::RestrictedAlerts;

    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let page = Page::open(api, call, self.page_size, &self.page_token, &[])?;
        let reading = api.reading(call, self.read.as_ref()).await?;
        require_level(&reading, RESTRICTIONS_LEVEL)?;
        if is_migrating(&*reading.handle.view)? {
            let message = "the upgrade to feature version 5 is still registering earlier restrictions; try again later";
            return Err(ApiError::new(ErrorCode::Unimplemented, message));
        }
        let (finder, after, limit) = (api.clone(), page.after.as_deref().and_then(AlertId::from_slice), page.size);
        let work = move |state: &Reading, gone: &Gone| {
            let (mut alerts, mut disclosed, mut room, mut last) =
                (Vec::new(), Vec::new(), Room::new(limit, gone), None);
            scan_entries(&*state.handle.view, after, |id, entry| -> ApiResult<bool> {
                let restrictions = Vec::from_iter(entry.standing(state.now_ms).cloned());
                if restrictions.is_empty() || !entry.is_kept_by(&state.viewer) {
                    return gone.check().map(|()| true);
                }
                let header = finder.find(state, id)?.map(|seen| seen.stored.header);
                let summary = header.as_ref().map(|it| finder.last_summary(state, id, it)).transpose()?.flatten();
                disclosed.push(summary.as_ref().map_or_else(|| told_of(id), |it| given(id, it.version)));
                let summary = summary.unwrap_or_default();
                let alert = pb::RestrictedAlert {
                    alert_id: id.to_string(),
                    state: header.map_or(0, |it| it.state),
                    source: entry.source().into(),
                    reference: summary.reference,
                    subject: summary.subject,
                    restrictions,
                };
                room.take(alert.encoded_len());
                alerts.push(alert);
                last = room.is_over().then_some(id);
                Ok(last.is_none())
            })?;
            Ok((alerts, disclosed, last))
        };
        let (reading, (alerts, disclosed, last)) = api.work_on(call, Class::Batch, reading, work).await?;
        let next_page_token = last.map(|last| page.next(api, last.as_bytes())).unwrap_or_default();
        Ok(pb::RestrictedAlerts {
            answer: Some(api.disclose(call, &reading, disclosed).await?),
            alerts,
            next_page_token,
        })
    }
}
