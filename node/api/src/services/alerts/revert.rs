//! Returns one alert to an earlier version, and finds the version from before an import or sync.

use alert_core::{
    alert::{
        AlertId, Sight,
        fault::{NOT_RESTORED, warning},
    },
    pb,
    state::{
        command::Command,
        register,
        runs::{read_lacking_parts, version_before},
    },
};

use super::{content::refuse, prepare};
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{given, parse_id},
        unary::Operate,
        worker::Gone,
        write::{Judge, Judged},
    },
    services::changes::own_run,
};

const IDS_MAX: usize = 100;

impl Judge for pb::RevertRequest {
    fn judge(&self, api: &Api, here: &Reading) -> Judged {
        let id = parse_id("alert_id", &self.alert_id)?;
        let current = api.find_or_refuse(here, id)?;
        if current.sight != Sight::Owner {
            return Err(ApiError::plain(ErrorCode::NotOwner));
        }
        let earlier =
            api.own_version(here, id, self.to_version)?.filter(|_| self.to_version < current.stored.header.version);
        let earlier = earlier.ok_or_else(|| {
            let message =
                format!("the alert's history has no earlier version {} with content of yours", self.to_version);
            ApiError::field("to_version", "INVALID", message)
        })?;
        // Today's rules apply, but it may keep the codes that were withdrawn since.
        let prepared = prepare(&earlier, Some(&earlier), here).map_err(refuse)?;
        let (expected_version, alert) = (self.expected_version, prepared.content);
        let command = match self.revive && register::is_enabled(&*here.handle.view)? {
            true => Command::Revive { id, expected_version, alert },
            false => Command::Revert { id, expected_version, alert },
        };
        Ok((command, prepared.warnings))
    }
}

impl Operate for pb::RevertRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let id = parse_id("alert_id", &self.alert_id)?;
        if self.expected_version == 0 {
            return Err(ApiError::field("expected_version", "REQUIRED", "the alert's current version is required"));
        }
        let mut response = api.change_and_warn(call, |here| self.judge(api, here)).await?;
        let lacking = read_lacking_parts(&*api.applied_here(call).await?, id)?;
        response.warnings.extend(lacking.iter().map(|part| warning("alert", NOT_RESTORED, format!("it lacks {part}"))));
        Ok(response)
    }
}

impl Operate for pb::BeforeRunRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        if self.alert_ids.len() > IDS_MAX {
            return Err(ApiError::field("alert_ids", "TOO_MANY", format!("at most {IDS_MAX} ids are allowed")));
        }
        let ids: Vec<AlertId> = self.alert_ids.iter().map(|id| parse_id("alert_ids", id)).collect::<ApiResult<_>>()?;
        let (run, finder) = (parse_id("run_id", &self.run_id)?, api.clone());
        let work = move |state: &Reading, _: &Gone| {
            let (run, mut alerts, mut disclosed) = (own_run(state, run)?, Vec::new(), Vec::new());
            for &id in &ids {
                if let Some(seen) = finder.find(state, id)?
                    && let header = seen.stored.header.clone()
                    && let Some(last) = finder.last_summary(state, id, &header)?
                    && let Some(version_before) = version_before(&*state.handle.view, &run, id, seen.stored)?
                {
                    let before = finder.summary(state, id, version_before)?;
                    disclosed.extend(before.iter().chain([&last]).map(|it| given(id, it.version)));
                    alerts.push(pb::AlertBeforeRun {
                        alert_id: id.to_string(),
                        reference: last.reference,
                        version_before,
                        subject_before: before.unwrap_or_default().subject,
                        version: header.version,
                        subject: last.subject,
                        state: header.state,
                    });
                }
            }
            Ok((alerts, disclosed))
        };
        let reading = api.reading(call, self.read.as_ref()).await?;
        let (reading, (alerts, disclosed)) = api.work_on(call, Class::Batch, reading, work).await?;
        Ok(pb::AlertsBeforeRun { answer: Some(api.disclose(call, &reading, disclosed).await?), alerts })
    }
}
