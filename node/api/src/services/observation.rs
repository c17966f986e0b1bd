//! What a node has seen, and the acknowledgement of its warnings.

use alert_core::{
    alert::time::from_ms,
    pb,
    state::{
        command::Command,
        warnings::{Acknowledgement, read_acknowledgements},
    },
};
use alert_runtime::health::{Condition, Effect};

use crate::{
    errors::{ApiError, ApiResult},
    pipeline::{api::Api, call::Call, unary::Operate},
};

/// Someone looks at a risk again at least once a year.
const DAYS_MAX: u32 = 366;
const DAY_MS: u64 = 86_400_000;
const REASON_CHARACTERS_MAX: usize = 200;
/// Every node reads the acknowledgements several times a second.
const TEXTS_BYTES_MAX: usize = 8192;

/// `None` ends the check's acknowledgement.
fn validate(asked: &pb::AcknowledgeWarningsRequest, now_ms: u64) -> ApiResult<Option<Acknowledgement>> {
    if !Condition::ALL.iter().any(|it| it.check() == asked.check && it.effects().contains(&Effect::Warn)) {
        return Err(ApiError::field("check", "INVALID", "no check of this name gives warnings"));
    }
    if asked.texts.is_empty() {
        let is_meant = asked.days == 0 && asked.reason.is_empty();
        let advice = "give the texts of the warnings; to end an acknowledgement, give only the check";
        return if is_meant { Ok(None) } else { Err(ApiError::field("texts", "REQUIRED", advice)) };
    }
    if asked.texts.iter().map(|it| it.len() + 1).sum::<usize>() > TEXTS_BYTES_MAX {
        return Err(ApiError::field("texts", "OUT_OF_RANGE", format!("must have at most {TEXTS_BYTES_MAX} bytes")));
    }
    if !(1..=DAYS_MAX).contains(&asked.days) {
        return Err(ApiError::field("days", "OUT_OF_RANGE", format!("must be from 1 to {DAYS_MAX}")));
    }
    let reason = asked.reason.trim();
    if !(1..=REASON_CHARACTERS_MAX).contains(&reason.chars().count()) || reason.contains(char::is_control) {
        let rule = format!("must be one line of 1 to {REASON_CHARACTERS_MAX} characters");
        return Err(ApiError::field("reason", "INVALID", rule));
    }
    let (texts, until_ms) = (asked.texts.iter().cloned().collect(), now_ms + u64::from(asked.days) * DAY_MS);
    Ok(Some(Acknowledgement { texts, until_ms, reason: reason.into() }))
}

impl Operate for pb::AcknowledgeWarningsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let here = api.here(call).await?;
        let judged = validate(self, api.host().clock.wall_ms()).map(|acknowledgement| {
            (Command::AcknowledgeWarnings { check: self.check.clone(), acknowledgement }, vec![])
        });
        let (done, _) = api.propose_judged(call, &here, judged).await?;
        let stored = read_acknowledgements(&*api.applied_here(call).await?)?.remove(&self.check);
        let until = stored.map(|it| from_ms(it.until_ms));
        Ok(pb::AcknowledgedWarnings { answer: Some(api.written(call, &done).await?), until })
    }
}
