//! Administers the daily quota of an agreement for the whole cluster.

use alert_core::{
    pb::{self, quota_service_server::QuotaService},
    state::{CLUSTER_QUOTA_LEVEL, ClusterQuota, command::Command, read_command_level},
};

use super::{named_agreement, service};
use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::unary::{Api, Operate},
    request::{call::Call, operations, operations::Operation},
};

service! {
    QuotaService {
        put(PutClusterQuotaRequest) -> ClusterQuotaResponse;
        get(GetClusterQuotaRequest) -> ClusterQuotaResponse;
    }
}

impl Operate for pb::PutClusterQuotaRequest {
    const OPERATION: &'static Operation = &operations::PUT_CLUSTER_QUOTA;
    type Reply = pb::ClusterQuotaResponse;

    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let here = api.reading(call, None).await?;
        if read_command_level(&*here.handle.view)? < CLUSTER_QUOTA_LEVEL {
            return Err(ApiError::new(ErrorCode::Unimplemented, "this needs feature version 4: upgrade every node"));
        }
        let agreement = named_agreement(&here, &self.agreement_id)?.id;
        let command = Command::PutClusterQuota { agreement, per_day: self.per_day };
        let done = api.propose(call, here.handle.meta.rules_revision, command).await?;
        let quota = ClusterQuota::read(&*api.applied_here(call).await?, &self.agreement_id, here.now_ms)?;
        Ok(response(quota, api.written(call, &done).await?))
    }
}

impl Operate for pb::GetClusterQuotaRequest {
    const OPERATION: &'static Operation = &operations::GET_CLUSTER_QUOTA;
    type Reply = pb::ClusterQuotaResponse;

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
