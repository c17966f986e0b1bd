//! Administers the daily quota of an agreement for the whole cluster.

use alert_core::{
    pb,
    state::{ClusterQuota, command::Command},
};

use super::named_agreement;
use crate::{
    errors::ApiResult,
    pipeline::{api::Api, call::Call, unary::Operate},
};

impl Operate for pb::PutClusterQuotaRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let here = api.reading(call, None).await?;
        let agreement = named_agreement(&here, &self.agreement_id)?.id;
        let command = Command::PutClusterQuota { agreement, per_day: self.per_day };
        let done = api.propose(call, here.handle.meta.rules_revision, command).await?;
        let quota = ClusterQuota::read(&*api.applied_here(call).await?, &self.agreement_id, here.now_ms)?;
        Ok(response(quota, api.written(call, &done).await?))
    }
}

impl Operate for pb::GetClusterQuotaRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let agreement = named_agreement(&reading, &self.agreement_id)?;
        let quota = ClusterQuota::read(&*reading.handle.view, &agreement.id, reading.now_ms)?;
        Ok(response(quota, api.disclose(call, &reading, Vec::new()).await?))
    }
}

fn response(quota: ClusterQuota, answer: pb::AnswerContext) -> pb::ClusterQuotaResponse {
    pb::ClusterQuotaResponse { answer: Some(answer), per_day: quota.per_day, reserved_today: quota.reserved }
}
