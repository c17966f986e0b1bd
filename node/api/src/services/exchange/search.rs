//! A search on behalf of a partner's officer.

use alert_core::{alert::Partition, pb};

use crate::{
    errors::{ApiError, ApiResult},
    outbound::link::Lane,
    pipeline::{api::Api, call::Call, extent::Interest, redact::parse_id, unary::Operate},
    services::{
        find::{Asked, Found},
        search::check_size,
    },
};

impl Operate for pb::ScopedSearchRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (Some(search), Some(scope)) = (&self.search, &self.scope) else {
            return Err(ApiError::field("scope", "REQUIRED", "the search and the scope are required"));
        };
        check_size(call.asked.len(), search)?;
        call.asks_for(Interest::of_query(search.query.as_ref()));
        call.scope.get_or_init(|| Box::new(scope.clone()));
        let reading = api.reading(call, search.read.as_ref()).await?;
        let (reading, mut results) = api.find_hits(call, reading, &[Asked::new(search.clone())], Lane::Single).await?;
        let Found { sources, disclosed, .. } = results.remove(0).expect("only a batch leaves queries")?;
        let mut limits = Vec::new();
        for candidate in sources.iter().flat_map(|source| &source.candidates) {
            let seen = api.find_or_refuse(&reading, parse_id("alert_id", &candidate.alert_id)?)?;
            let label = api.labels(&reading).get(seen.stored.header.label)?;
            limits.push(pb::CandidateLimits {
                alert_id: candidate.alert_id.clone(),
                is_covert: label.partition == Partition::Covert,
                handling: label.handling.iter().cloned().collect(),
                purposes: label.purposes.iter().cloned().collect(),
            });
        }
        let quota = reading.agreement.as_ref().and_then(|agreement| agreement.quota);
        let answer = Some(api.disclose(call, &reading, disclosed).await?);
        Ok(pb::ScopedSearchResponse { answer, sources, limits, quota, is_scoped: true })
    }
}
