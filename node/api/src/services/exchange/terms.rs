//! The terms on which a partner may hold a copy.

use alert_core::{
    alert::{Partition, validate::DESCRIPTIVE_LISTS},
    pb,
    state::exchange::may_hold_copy,
};
use alert_runtime::backend::Level;

use crate::{
    errors::ApiResult,
    pipeline::{api::Api, call::Call, read::Reading, unary::Operate},
    services::agreements::purge::own_agreement,
};

async fn terms(api: &Api, call: &Call, reading: &Reading) -> ApiResult<pb::Terms> {
    let (agreement, rules) = (own_agreement(reading)?, &reading.rules);
    let is_in_force = reading.viewer.agreement().is_some_and(|terms| terms.in_force(reading.now_ms));
    let categories = agreement.categories.iter().filter(|_| is_in_force).map(|code| code.value.clone());
    Ok(pb::Terms {
        home: Some(pb::Party::new(rules.home())),
        is_in_force,
        is_purge_ordered: !may_hold_copy(call.caller(), agreement, rules),
        covert_categories: categories.filter(|category| rules.partition(category) == Partition::Covert).collect(),
        answer: Some(api.disclose(call, reading, Vec::new()).await?),
    })
}

impl Operate for pb::GetTermsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        terms(api, call, &api.reading_at(call, Level::Linearizable).await?).await
    }
}

impl Operate for pb::GetFollowTermsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading_at(call, Level::Linearizable).await?;
        let (terms, mut purposes, mut labels) = (terms(api, call, &reading).await?, Vec::new(), Vec::new());
        if terms.is_in_force {
            purposes.extend(own_agreement(&reading)?.purposes.iter().map(|code| code.value.clone()));
            for list in DESCRIPTIVE_LISTS {
                for (value, entry) in reading.rules.list(list).into_iter().flat_map(|list| list.entries()) {
                    let code = Some(pb::Code::new(*list, value));
                    labels.extend(entry.label("en").map(|label| pb::CodeLabel { code, label: label.into() }));
                }
            }
        }
        let (answer, lineage) = (terms.answer.clone(), api.store().topology().lineage);
        Ok(pb::FollowTerms { answer, terms: Some(terms), purposes, labels, lineage })
    }
}
