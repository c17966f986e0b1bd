//! Administers the daily quota of an agreement for the whole cluster.

use alert_core::{
    pb,
    state::{ClusterQuota, View, ViewError, command::Command},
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
        let warning = api.quota_usage(&*reading.handle.view, &agreement, reading.now_ms)?.warning.unwrap_or_default();
        Ok(pb::ClusterQuotaResponse { warning, ..response(quota, api.disclose(call, &reading, Vec::new()).await?) })
    }
}

fn response(quota: ClusterQuota, answer: pb::AnswerContext) -> pb::ClusterQuotaResponse {
    let (per_day, reserved_today) = (quota.per_day, quota.reserved);
    pb::ClusterQuotaResponse { answer: Some(answer), per_day, reserved_today, ..Default::default() }
}

/// The rule `AlertStoreQuotaLow` has the same threshold.
const WARNING_RATIO: f64 = 0.8;

/// The use of an agreement's daily quota: that of the cluster or of this node, whichever is nearer its limit.
pub struct QuotaUsage {
    /// From 0 to 1.
    pub ratio: f64,
    /// Present from 80 %.
    pub warning: Option<String>,
}

impl Api {
    /// Today's use of the quotas of `agreement`.
    ///
    /// # Errors
    /// The state cannot be read.
    pub fn quota_usage(
        &self,
        view: &dyn View,
        agreement: &pb::Agreement,
        now_ms: u64,
    ) -> Result<QuotaUsage, ViewError> {
        let usage = |calls: u64, per_day: u64, scope: &str| {
            let ratio = if per_day == 0 { 0.0 } else { (calls as f64 / per_day as f64).min(1.0) };
            let warning = (ratio >= WARNING_RATIO).then(|| {
                format!(
                    "agreement {} has used {calls} of its {per_day} calls a day {scope}; at the limit, the partner's \
                     searches fail until midnight UTC unless the policy officer raises the quota",
                    agreement.id
                )
            });
            QuotaUsage { ratio, warning }
        };
        let shared = ClusterQuota::read(view, &agreement.id, now_ms)?;
        let cluster = usage(shared.reserved, shared.per_day, "for the cluster");
        let per_day = agreement.quota.unwrap_or_default().per_day;
        let local = usage(self.admission().spent_on(agreement, now_ms), per_day, "on one node");
        Ok(if local.ratio > cluster.ratio { local } else { cluster })
    }
}
