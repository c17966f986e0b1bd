//! The two-officer rule, which the state machine enforces, and draft changes.

use std::collections::BTreeSet;

use alert_core::{
    alert::rules::lists,
    pb,
    state::{approval::read_rule, command::Command},
};

use super::content::{check_update, prepare_update};
use crate::{
    errors::ApiResult,
    pipeline::{api::Api, call::Call, redact::known, unary::Operate},
};

impl Operate for pb::DraftChangeRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (of, expected_version) = (check_update(&self.alert, self.expected_version)?, self.expected_version);
        api.change(call, |here| {
            let prepared = prepare_update(api, here, of, &self.alert)?;
            let command = Command::DraftChange { id: api.new_id(), of, expected_version, alert: prepared.content };
            Ok((command, prepared.warnings))
        })
        .await
    }
}

impl Operate for pb::GetApprovalRuleRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let categories = Vec::from_iter(read_rule(&*reading.handle.view)?);
        Ok(pb::ApprovalRule { answer: Some(api.disclose(call, &reading, Vec::new()).await?), categories })
    }
}

impl Operate for pb::PutApprovalRuleRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let here = api.here(call).await?;
        let value = |text: &String| known("categories", lists::CATEGORY, text, &here.rules).map(str::to_owned);
        let categories = self.categories.iter().map(value).collect::<ApiResult<BTreeSet<_>>>()?;
        let command = Command::PutApprovalRule { categories: categories.clone() };
        let done = api.propose(call, here.handle.meta.rules_revision, command).await?;
        Ok(pb::ApprovalRule { answer: Some(api.written(call, &done).await?), categories: Vec::from_iter(categories) })
    }
}
