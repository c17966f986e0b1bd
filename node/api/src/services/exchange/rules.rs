//! The exchange rules, and the state of the followed sources.

use alert_core::{
    alert::{Role, time::from_ms, validate::validate_exchange_rules},
    pb,
    state::exchange::{ExchangeCommand, read_following, shortfalls},
};
use prost::Message;

use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        unary::Operate,
        write::{Judge, Judged},
    },
};

impl Operate for pb::GetExchangeRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        response(&reading, api.disclose(call, &reading, Vec::new()).await?)
    }
}

impl Judge for pb::PutExchangeRulesRequest {
    fn judge(&self, _: &Api, here: &Reading) -> Judged {
        let rules =
            self.rules.as_ref().ok_or_else(|| ApiError::field("rules", "REQUIRED", "the rules are required"))?;
        match validate_exchange_rules(rules, &here.rules) {
            faults if faults.is_empty() => {
                Ok((ExchangeCommand::PutRules { rules: rules.encode_to_vec() }.into(), faults))
            }
            faults => Err(ApiError::faulty(ErrorCode::RecordInvalid, faults)),
        }
    }
}

impl Operate for pb::PutExchangeRulesRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let here = api.here(call).await?;
        let judged = self.judge(api, &here);
        let done = api.propose_policy(call, here, judged).await?;
        let answer = api.written(call, &done).await?;
        let after = api.here(call).await.map_err(|error| Box::new(ApiError { maybe_applied: true, ..*error }))?;
        response(&after, answer)
    }
}

fn response(reading: &Reading, answer: pb::AnswerContext) -> ApiResult<pb::ExchangeResponse> {
    let (view, rules) = (&*reading.handle.view, &reading.rules);
    let shortfalls = shortfalls(view, rules, reading.now_ms)?;
    // Rejected alerts may be covert.
    let sees_rejected = reading.viewer.caller().role == Role::Policy || reading.viewer.keeps_foreign();
    let mut followed = Vec::new();
    for name in rules.followed_names() {
        let state = read_following(view, name)?.unwrap_or_default();
        let shortfall = shortfalls.iter().find(|(state, _)| state.name == *name).map(|(_, reason)| reason.clone());
        let is_purged = rules.received().iter().any(|it| it.has_ended() && it.system.eq_ignore_ascii_case(name));
        let rejected = if sees_rejected && !is_purged { state.rejected } else { 0 };
        followed.push(pb::FollowedState {
            name: state.name,
            as_of: (state.progress.as_of_ms > 0).then(|| from_ms(state.progress.as_of_ms)),
            shortfall: shortfall.unwrap_or_default(),
            problem: state.progress.problem,
            rejected,
            rejection: if rejected > 0 { state.rejection } else { String::new() },
        });
    }
    let (home, rules) = (Some(pb::Party::new(rules.home())), Some(rules.exchange().clone()));
    Ok(pb::ExchangeResponse { answer: Some(answer), home, rules, followed, is_enabled: true })
}
