//! The change limit. The leader enforces it for changes of policy, and the state machine for runs.

use alert_core::{
    pb,
    state::{
        command::{Command, Done},
        runs::read_change_limit,
    },
};
use alert_runtime::seam::Lane;

use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{api::Api, call::Call, read::Reading, unary::Operate, write::Judged},
};

impl Api {
    /// Proposes a change of policy, unless its preview exceeds the limit.
    pub(crate) async fn propose_policy(&self, call: &Call, mut here: Reading, mut judged: Judged) -> ApiResult<Done> {
        let limit = read_change_limit(&*here.handle.view)?;
        // Nothing may delay a suspension.
        if let Ok((command, _)) = &judged
            && limit > 0
            && !matches!(command, Command::SetAgreementState { .. })
        {
            let (api, command) = (self.clone(), command.clone());
            let work = move || (api.preview(&here, vec![command]).map(|it| it.effect), here);
            let effect;
            (effect, here) = self.host().run(Lane::Read, work).await;
            let pb::Preview { counts, withdrawn, disclosed, .. } = effect?;
            let alerts = disclosed.max(counts.unwrap_or_default().cancelled + withdrawn);
            if alerts > limit {
                let message =
                    format!("this would cancel, withdraw or disclose {alerts} alerts, but the change limit is {limit}");
                judged = Err(ApiError::new(ErrorCode::LimitReached, message));
            }
        }
        Ok(self.propose_judged(call, &here, judged).await?.0)
    }
}

impl Operate for pb::GetChangeLimitRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let alerts = read_change_limit(&*reading.handle.view)?;
        Ok(pb::ChangeLimit { answer: Some(api.disclose(call, &reading, Vec::new()).await?), alerts })
    }
}

impl Operate for pb::PutChangeLimitRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (here, alerts) = (api.here(call).await?, self.alerts);
        let done = api.propose(call, here.handle.meta.rules_revision, Command::PutChangeLimit { alerts }).await?;
        Ok(pb::ChangeLimit { answer: Some(api.written(call, &done).await?), alerts })
    }
}
