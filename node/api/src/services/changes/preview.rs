//! Previews: each request is validated as its write is, and then applied to an overlay.

use alert_core::{
    pb::{self, preview_policy_request::Change},
    state::{
        command::Command,
        preview::{Preview, preview},
    },
};
use alert_runtime::limits::IMPORT_LINES_PER_MESSAGE_MAX;

use crate::{
    admission::Class,
    errors::{ApiError, ApiResult},
    pipeline::{api::Api, call::Call, read::Reading, redact::given, unary::Operate, worker::Gone, write::Judge},
    services::alerts::{cancellation, officer, outcome_of, warnings_of},
};

impl Api {
    pub(super) fn preview<'a>(&self, state: &'a Reading, commands: Vec<Command>) -> ApiResult<Preview<'a>> {
        Ok(preview(&*state.handle.view, self.store().normalisers(), &state.viewer, state.now_ms, commands)?)
    }

    fn preview_writes(
        &self,
        state: &Reading,
        request: &pb::PreviewAlertsRequest,
        by: &str,
    ) -> ApiResult<pb::AlertsPreview> {
        let lines = request.lines.iter().map(|it| (it.line, it.judge(self, state)));
        let creations = request.creations.iter().map(|it| (0, it.judge(self, state)));
        let updates = request.updates.iter().map(|it| (0, it.judge(self, state)));
        let cancellations = request.cancellations.iter().map(|it| (0, cancellation(it, state, by.into())));
        let judged = Vec::from_iter(lines.chain(creations).chain(updates).chain(cancellations));
        let found = self.preview(state, judged.iter().flat_map(|it| &it.1).map(|it| it.0.clone()).collect())?;
        let (mut answers, mut outcomes) = (found.answers.into_iter(), Vec::new());
        for (line, judged) in judged {
            let mut outcome = match judged {
                Ok((_, mut warnings)) => {
                    let answer = answers.next().expect("each command has one");
                    if let Ok(done) = &answer {
                        warnings.extend(warnings_of(&found.after, done)?);
                    }
                    outcome_of(line, answer.map_err(Into::into), warnings)
                }
                Err(error) if error.faults.is_empty() => return Err(error),
                Err(error) => outcome_of(line, Err(error), Vec::new()),
            };
            if outcome.status() == pb::ImportStatus::Created {
                outcome.alert_id.clear();
            }
            outcomes.push(outcome);
        }
        Ok(pb::AlertsPreview { answer: None, preview: Some(found.effect), outcomes })
    }
}

/// The names of changed subjects come from stored alerts.
pub(super) fn disclosures(preview: &Option<pb::Preview>) -> Vec<pb::AuditDisclosure> {
    let subjects = preview.iter().flat_map(|it| &it.subjects);
    subjects.filter_map(|it| Some(given(it.alert_id.parse().ok()?, it.version))).collect()
}

impl Operate for pb::PreviewAlertsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        if self.lines.len() + self.creations.len() + self.updates.len() + self.cancellations.len()
            > IMPORT_LINES_PER_MESSAGE_MAX
        {
            let message = format!("a request may hold at most {IMPORT_LINES_PER_MESSAGE_MAX} writes");
            return Err(ApiError::field("lines", "TOO_MANY", message));
        }
        let reading = api.reading(call, self.read.as_ref()).await?;
        let (worker, request, by) = (api.clone(), self.clone(), officer(call));
        let work = move |state: &Reading, _: &Gone| worker.preview_writes(state, &request, &by);
        let (reading, found) = api.work_on(call, Class::Batch, reading, work).await?;
        Ok(pb::AlertsPreview {
            answer: Some(api.disclose(call, &reading, disclosures(&found.preview)).await?),
            ..found
        })
    }
}

impl Operate for pb::PreviewPolicyRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (reading, worker) = (api.reading(call, self.read.as_ref()).await?, api.clone());
        let command = match &self.change {
            Some(Change::Agreement(it)) => it.judge(api, &reading)?.0,
            Some(Change::Rules(it)) => it.judge(api, &reading)?.0,
            Some(Change::ExchangeRules(it)) => it.judge(api, &reading)?.0,
            Some(Change::EndedAgreement(id)) => Command::SetAgreementState {
                id: id.clone(),
                state: pb::AgreementState::Ended as i32,
                purge_proof: None,
            },
            None => return Err(ApiError::field("change", "REQUIRED", "a change is required")),
        };
        let work = move |state: &Reading, _: &Gone| {
            let mut found = worker.preview(state, vec![command])?;
            found.answers.remove(0)?;
            Ok(Some(found.effect))
        };
        let (reading, preview) = api.work_on(call, Class::Batch, reading, work).await?;
        Ok(pb::PolicyPreview { answer: Some(api.disclose(call, &reading, Vec::new()).await?), preview })
    }
}
