//! Restricts an alert, and lists the register of restrictions.

use alert_core::{
    alert::{
        AlertId,
        fault::{STILL_SHOWN, warning},
        validate::validate_restriction,
    },
    pb::{self, restriction_service_server::RestrictionService},
    state::{
        RESTRICTIONS_LEVEL,
        command::Command,
        restrictions::{is_migrating, scan_entries, uncovered},
    },
};
use prost::Message;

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
        let here = api.here(call).await?;
        let has_ended = api.find(&here, id)?.is_some_and(|it| {
            [pb::AlertState::Expired, pb::AlertState::Deleted].map(i32::from).contains(&it.stored.header.state)
        });
        // The caller may hold the old id of an entry that its list has renumbered.
        let successors = if has_ended { api.uncovered(call, id, &restriction).await? } else { None };
        let judge = |here: &Reading| {
            let restriction = here.canonical(&restriction);
            let faults = validate_restriction(&restriction, &here.rules, here.now_ms);
            let warnings = ApiError::unless_valid(ErrorCode::RequestInvalid, "restriction", faults)?;
            if let Some(ids) = successors {
                let message = format!("the alert has ended, but others have its subject; restrict them first: {ids}");
                return Err(ApiError::new(ErrorCode::WrongState, message));
            }
            let (expected_version, restriction) = (self.expected_version, restriction.encode_to_vec());
            Ok((Command::Restrict { id, expected_version, restriction }, warnings))
        };
        let mut response = api.change_and_warn(call, judge).await?;
        let message = match api.uncovered(call, id, &restriction).await {
            Ok(ids) => {
                ids.map(|ids| format!("other alerts on this subject are not restricted; restrict them too: {ids}"))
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
    /// The ids of the [`uncovered`] alerts, for a message.
    async fn uncovered(&self, call: &Call, id: AlertId, restriction: &pb::Restriction) -> ApiResult<Option<String>> {
        let here = self.here(call).await?;
        let restriction = here.canonical(restriction);
        let work = move |it: &Reading, _: &Gone| {
            Ok(uncovered(&*it.handle.view, (&it.rules, it.normaliser), &it.viewer, id, &restriction, it.now_ms)?)
        };
        let (_, ids) = self.work_on(call, Class::Search, here, work).await?;
        let mut names = Vec::from_iter(ids.iter().take(IDS_SHOWN_MAX).map(AlertId::to_string));
        names.extend((ids.len() > IDS_SHOWN_MAX).then(|| format!("and {} more", ids.len() - IDS_SHOWN_MAX)));
        Ok((!ids.is_empty()).then(|| names.join(", ")))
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
