//! Rules: code lists, retention, compatibility, minimum fields, the search profile, live sources. Replicated,
//! versioned data.

use alert_core::{
    alert::validate::validate_rules,
    pb,
    state::{View, command::Command, read_next_profile, read_rule_document, rule_kind},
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

/// The document of one kind that is in force.
fn document(view: &dyn View, kind: pb::RuleKind) -> ApiResult<pb::Rules> {
    if kind == pb::RuleKind::Unspecified {
        return Err(ApiError::field("kind", "REQUIRED", "the kind of rules is required"));
    }
    // Live sources have no document until the first one is written.
    let empty = pb::Rules { version: 0, rules: Some(pb::rules::Rules::LiveSources(pb::LiveSources::default())) };
    read_rule_document(view, kind)?
        .or((kind == pb::RuleKind::LiveSources).then_some(empty))
        .ok_or_else(ApiError::not_founded)
}

/// The document that is decided and waits for its index.
fn waiting(view: &dyn View, kind: pb::RuleKind) -> ApiResult<Option<pb::Rules>> {
    Ok(match kind {
        pb::RuleKind::SearchProfile => read_next_profile(view)?,
        _ => None,
    })
}

impl Judge for pb::PutRulesRequest {
    fn judge(&self, api: &Api, here: &Reading) -> Judged {
        let rules =
            self.rules.as_ref().ok_or_else(|| ApiError::field("rules", "REQUIRED", "the rules are required"))?;
        if let Some(pb::rules::Rules::SearchProfile(profile)) = &rules.rules
            && let Err(unknown) = api.store().normalisers().require(profile.normaliser_version)
        {
            let path = "rules.search_profile.normaliser_version";
            let (wanted, known) = (unknown.wanted, unknown.known);
            let message =
                format!("this release has no normaliser {wanted} (it has {known:?}); upgrade every node first");
            return Err(ApiError::field(path, "OUT_OF_RANGE", message));
        }
        let warnings = ApiError::unless_valid(ErrorCode::RecordInvalid, "rules", validate_rules(rules, &here.rules))?;
        Ok((Command::PutRules { rules: rules.encode_to_vec(), expected_version: self.expected_version }, warnings))
    }
}

impl Operate for pb::PutRulesRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let here = api.here(call).await?;
        let judged = self.judge(api, &here);
        let done = api.propose_policy(call, here, judged).await?;
        let (view, kind) = (api.applied_here(call).await?, self.rules.as_ref().map(rule_kind).unwrap_or_default());
        let (rules, next) = (document(&*view, kind)?, waiting(&*view, kind)?);
        Ok(pb::RulesResponse { answer: Some(api.written(call, &done).await?), rules: Some(rules), next })
    }
}

impl Operate for pb::GetRulesRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let rules = document(&*reading.handle.view, self.kind())?;
        let next = waiting(&*reading.handle.view, self.kind())?;
        let answer = api.disclose(call, &reading, Vec::new()).await?;
        Ok(pb::RulesResponse { answer: Some(answer), rules: Some(rules), next })
    }
}
