//! Restricts an alert, and lists the register of restrictions.

use alert_core::{
    alert::{
        AlertId,
        fault::{ALSO_RESTRICTED, STILL_SHOWN, warning},
        validate::validate_restriction,
    },
    pb,
    state::{
        REGISTER_LEVEL,
        command::Command,
        is_registering_restrictions, register,
        register::{Reached, scan_restricted, stored_in_reach},
    },
};
use prost::Message;
use tonic::Code;

use super::{Page, Room, officer};
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{given, parse_id, told_of},
        unary::Operate,
        worker::Gone,
    },
};

const IDS_SHOWN_MAX: usize = 10;

impl Operate for pb::RestrictRequest {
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
        // `apply` looks at the alerts that change after this state.
        let here = api.here(call).await?;
        let (canonical, is_enabled) = (here.canonical(&restriction), register::is_enabled(&*here.handle.view)?);
        let work = move |it: &Reading, _: &Gone| {
            Ok(stored_in_reach(&*it.handle.view, (&it.rules, it.normaliser), &it.viewer, id, &canonical)?)
        };
        let (reading, reached) = api.work_on(call, Class::Search, here, work).await?;
        let judge = |here: &Reading| {
            if restriction.whole_person() {
                here.require_level(REGISTER_LEVEL)?;
            }
            let restriction = here.canonical(&restriction);
            let faults = validate_restriction(&restriction, &here.rules, here.now_ms);
            let warnings = ApiError::unless_valid(ErrorCode::RequestInvalid, "restriction", faults)?;
            let (expected_version, restriction) = (self.expected_version, restriction.encode_to_vec());
            let (others, as_of) = (reached.iter().map(|it| it.id).collect(), reading.handle.meta.revision);
            let command = match is_enabled {
                true => Command::RestrictAll { id, expected_version, restriction, others, as_of },
                false => Command::Restrict { id, expected_version, restriction },
            };
            Ok((command, warnings))
        };
        let mut response = api.change_and_warn(call, judge).await?;
        if let Some(names) = api.name_reached(call, &reading, &reached).await? {
            response.warnings.push(match is_enabled {
                true => warning(
                    "alert",
                    ALSO_RESTRICTED,
                    format!("it also applies to these alerts on the subject: {names}"),
                ),
                false => {
                    warning("alert", STILL_SHOWN, format!("restrict these other alerts on the subject too: {names}"))
                }
            });
        }
        Ok(response)
    }
}

impl Api {
    /// Names the alerts for a message, and audits that.
    async fn name_reached(&self, call: &Call, reading: &Reading, reached: &[Reached]) -> ApiResult<Option<String>> {
        let shown = Vec::from_iter(reached.iter().filter(|it| !it.is_withheld).map(|it| it.id).take(IDS_SHOWN_MAX));
        if !shown.is_empty() {
            self.audit(call, shown.iter().copied().map(told_of).collect(), reading.handle.meta.revision, Code::Ok)
                .await?;
        }
        let mut names = Vec::from_iter(shown.iter().map(AlertId::to_string));
        names.extend((reached.len() > shown.len()).then(|| format!("{} not shown", reached.len() - shown.len())));
        Ok((!reached.is_empty()).then(|| names.join(", ")))
    }
}

impl Operate for pb::ListRestrictionsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let page = Page::open(api, call, self.page_size, &self.page_token, &[])?;
        let reading = api.reading(call, self.read.as_ref()).await?;
        if is_registering_restrictions(&*reading.handle.view)? {
            let message = "the upgrade to feature version 5 is still registering earlier restrictions; try again later";
            return Err(ApiError::new(ErrorCode::Unimplemented, message));
        }
        let (finder, after, limit) = (api.clone(), page.after.as_deref().and_then(AlertId::from_slice), page.size);
        let work = move |state: &Reading, gone: &Gone| {
            let (mut alerts, mut disclosed, mut room, mut last) =
                (Vec::new(), Vec::new(), Room::new(limit, gone), None);
            let keeper = (&*state.viewer, state.now_ms);
            scan_restricted(&*state.handle.view, keeper, after, |id, source, restrictions| -> ApiResult<bool> {
                if restrictions.is_empty() {
                    return gone.check().map(|()| true);
                }
                let header = finder.find(state, id)?.map(|seen| seen.stored.header);
                let summary = header.as_ref().map(|it| finder.last_summary(state, id, it)).transpose()?.flatten();
                disclosed.push(summary.as_ref().map_or_else(|| told_of(id), |it| given(id, it.version)));
                let summary = summary.unwrap_or_default();
                let alert = pb::RestrictedAlert {
                    alert_id: id.to_string(),
                    state: header.map_or(0, |it| it.state),
                    source: source.into(),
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
