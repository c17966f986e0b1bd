//! A search that asks live sources in parallel with the local store.

use alert_core::{
    alert::{Passage, time::from_ms},
    pb,
};
use alert_proto::Findings;
use alert_runtime::backend::Deadline;
use futures::future::{try_join, try_join_all};

use super::{entitled, not_asked, passage, query, relay::Relay};
use crate::{
    errors::ApiResult,
    outbound::{
        limits::{CANDIDATES_MAX, READINGS_MAX},
        link::{Failure, Lane},
    },
    pipeline::{api::Api, call::Call, read::Reading},
    services::search::{left_out_warning, parsed, today},
};

impl Api {
    /// Answers a search. If the sources took so long that the local result is stale, the store is searched again.
    pub(crate) async fn search_with_live_sources(
        &self,
        call: &Call,
        request: &pb::SearchRequest,
        reading: Reading,
    ) -> ApiResult<pb::SearchResponse> {
        let remote = async {
            // An invalid query does not leave the node.
            parsed(&reading, request.query.as_ref())?;
            let query = request.query.clone().unwrap_or_default();
            self.ask_live_sources(call, &reading, &query, &request.sources, request.max_candidates, Lane::Single).await
        };
        let (mut remote, mut local) = try_join(remote, self.search_here(call, request, reading.clone())).await?;
        if let Some(newer) = self.newer_after_wait(call, &local.reading, request.read.as_ref()).await? {
            local = self.search_here(call, request, newer).await?;
        }
        withdraw_unentitled(call, &local.reading, &mut remote);
        local.disclosed.extend(disclosures(&remote));
        // The local search reports every other name in the request as "not entitled".
        local.sources.retain(|source| {
            source.status() != pb::SourceStatus::NotEntitled
                || !remote.iter().any(|asked| asked.source.eq_ignore_ascii_case(&source.source))
        });
        weigh_left_out(&remote, &mut local.warnings);
        local.sources.extend(remote);
        local
            .warnings
            .extend(request.query.iter().flat_map(|it| not_asked::sources(call, &reading, it, &request.sources)));
        let answer = self.disclose(call, &local.reading, local.disclosed).await?;
        Ok(pb::SearchResponse {
            answer: Some(answer),
            sources: local.sources,
            warnings: local.warnings,
            ..Default::default()
        })
    }

    /// How many queries of a batch the quotas of the caller's sources have room for now.
    pub(crate) fn room_at_live_sources(&self, call: &Call, reading: &Reading, queries: &[pb::KeyedQuery]) -> usize {
        let is_asked =
            |source| queries.iter().flat_map(|it| &it.query).any(|it| query::for_source(it, source).is_some());
        let open = entitled(call, reading)
            .into_iter()
            .filter(|source| passage(reading, source) == Passage::Open && is_asked(*source));
        let links = open.map(|source| Relay { api: self, call, reading, source }.link());
        links.map(|link| link.pacer.lock().room(Deadline::now())).min().unwrap_or(usize::MAX)
    }

    /// One result for each source that the caller may ask this valid query. `named` restricts them unless it is empty.
    pub(crate) async fn ask_live_sources(
        &self,
        call: &Call,
        reading: &Reading,
        query: &pb::Query,
        named: &[String],
        max_candidates: u32,
        lane: Lane,
    ) -> ApiResult<Vec<pb::SourceAnswer>> {
        let max_candidates = match max_candidates {
            0 => reading.rules.search_profile().max_candidates,
            asked => asked,
        };
        let query = reading.canonical(query);
        let mut asking = Vec::new();
        for source in entitled(call, reading) {
            if (named.is_empty() || named.iter().any(|name| name.eq_ignore_ascii_case(&source.name)))
                && let Some(query) = query::for_source(&query, source)
            {
                let relay = Relay { api: self, call, reading, source };
                asking.push(ask_each_reading(relay, query, max_candidates.min(CANDIDATES_MAX), lane));
            }
        }
        try_join_all(asking).await
    }
}

/// The result is complete only if that of every reading is.
async fn ask_each_reading(
    relay: Relay<'_>,
    query: pb::Query,
    max_candidates: u32,
    lane: Lane,
) -> ApiResult<pb::SourceAnswer> {
    let others = query::other_readings(&query, today(relay.reading));
    let mut limit = (others.len() > READINGS_MAX).then_some("query");
    let queries = [query].into_iter().chain(others.into_iter().take(READINGS_MAX));
    let mut answers = try_join_all(queries.map(|query| ask(Relay { ..relay }, query, max_candidates, lane))).await?;
    let mut all = answers.remove(answers.iter().position(|it| it.status() != pb::SourceStatus::Complete).unwrap_or(0));
    for mut answer in answers {
        answer.candidates.retain(|new| all.candidates.iter().all(|known| known.alert_id != new.alert_id));
        all.candidates.extend(answer.candidates);
        all.candidates.sort_by_key(pb::Candidate::rank);
        all.coincidences = all.coincidences.max(answer.coincidences);
    }
    if all.candidates.len() > max_candidates as usize {
        all.candidates.truncate(max_candidates as usize);
        limit = Some("candidates");
    }
    if let Some(limit) = limit.filter(|_| all.status() == pb::SourceStatus::Complete) {
        let narrow_by = "give one name or number in each field".into();
        all.truncation = Some(pb::Truncation { limit: limit.into(), limit_value: max_candidates.into(), narrow_by });
        all.set_status(pb::SourceStatus::Truncated);
    }
    Ok(all)
}

async fn ask(relay: Relay<'_>, query: pb::Query, max_candidates: u32, lane: Lane) -> ApiResult<pb::SourceAnswer> {
    let Relay { reading, source, .. } = relay;
    Ok(relay.ask(query, max_candidates, lane).await?.unwrap_or_else(|failure| {
        let status = match failure {
            Failure::TimedOut => pb::SourceStatus::TimedOut,
            _ => pb::SourceStatus::Unavailable,
        };
        pb::SourceAnswer { reason: failure.to_string(), ..without_candidates(&source.name, status, reading) }
    }))
}

fn without_candidates(source: &str, status: pb::SourceStatus, reading: &Reading) -> pb::SourceAnswer {
    let as_of = Some(from_ms(reading.as_of_ms));
    pb::SourceAnswer { source: source.into(), as_of, status: status as i32, ..Default::default() }
}

/// Empties the results of sources that were removed or closed to the caller while they were being asked.
pub fn withdraw_unentitled(call: &Call, reading: &Reading, answers: &mut [pb::SourceAnswer]) {
    let entitled = entitled(call, reading);
    for answer in answers {
        match entitled.iter().find(|source| source.name == answer.source).map(|source| passage(reading, source)) {
            Some(Passage::Open) => {}
            Some(Passage::Closed(id)) => {
                *answer = without_candidates(&answer.source, pb::SourceStatus::Unavailable, reading);
                answer.reason = format!("agreement {id} is not in force");
            }
            _ => *answer = without_candidates(&answer.source, pb::SourceStatus::NotEntitled, reading),
        }
    }
}

/// A live source states no weights, so every person that it left out is worth a second look.
pub fn weigh_left_out(remote: &[pb::SourceAnswer], warnings: &mut Vec<pb::Fault>) {
    if remote.iter().any(|source| source.coincidences > 0) {
        warnings.retain(|it| ![Findings::SECOND_LOOK, Findings::CHANCE_NAMESAKES].contains(&it.code.as_str()));
        warnings.push(left_out_warning(true));
    }
}

/// The candidates of these results, for the audit log.
pub fn disclosures(answers: &[pb::SourceAnswer]) -> impl Iterator<Item = pb::AuditDisclosure> {
    answers.iter().flat_map(|answer| &answer.candidates).map(|candidate| pb::AuditDisclosure {
        alert_id: candidate.alert_id.clone(),
        version: candidate.version,
        what: "candidate".into(),
    })
}
