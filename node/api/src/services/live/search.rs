//! A search that asks live sources in parallel with the local store.

use std::sync::Arc;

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
    services::{
        find::{Asked, Results},
        search::{left_out_warning, parsed, today},
    },
};

impl Api {
    /// [`Api::find_hits`] with live sources. If they took so long that the local results are stale, the store is searched
    /// again.
    pub(crate) async fn find_with_live_sources(
        &self,
        call: &Call,
        reading: Reading,
        asked: &[Arc<Asked>],
        lane: Lane,
    ) -> ApiResult<(Reading, Results)> {
        let remote = try_join_all(asked.iter().map(|search| self.ask_live_sources(call, &reading, search, lane)));
        let (_, mut local) = try_join(remote, self.find_here(call, reading.clone(), asked, lane)).await?;
        let options = asked.first().and_then(|search| search.request.read.as_ref());
        if let Some(newer) = self.newer_after_wait(call, &local.0, options).await? {
            local = self.find_here(call, newer, asked, lane).await?;
        }
        let (reading, mut results) = local;
        for (search, result) in asked.iter().zip(&mut results) {
            let (Some(Ok(found)), Some(query)) = (result, &search.request.query) else { continue };
            let mut remote = search.remote.get().cloned().unwrap_or_default();
            withdraw_unentitled(call, &reading, &mut remote);
            found.disclosed.extend(disclosures(&remote));
            // The local search reports every other name in the request as "not entitled".
            found.sources.retain(|source| {
                source.status() != pb::SourceStatus::NotEntitled
                    || !remote.iter().any(|asked| asked.source.eq_ignore_ascii_case(&source.source))
            });
            weigh_left_out(&remote, &mut found.warnings);
            found.sources.extend(remote);
            found.warnings.extend(not_asked::sources(call, &reading, query, &search.request.sources));
        }
        Ok((reading, results))
    }

    /// How many queries of a batch the quotas of the caller's sources have room for now.
    pub(crate) fn room_at_live_sources(&self, call: &Call, reading: &Reading, asked: &[Arc<Asked>]) -> usize {
        let is_asked =
            |source| asked.iter().flat_map(|it| &it.request.query).any(|it| query::for_source(it, source).is_some());
        let open = entitled(call, reading)
            .into_iter()
            .filter(|source| passage(reading, source) == Passage::Open && is_asked(*source));
        let links = open.map(|source| Relay { api: self, call, reading, source }.link());
        links.map(|link| link.pacer.lock().room(Deadline::now())).min().unwrap_or(usize::MAX)
    }

    /// Sets [`Asked::remote`] to one result for each source that the caller may ask and the request does not exclude. An
    /// invalid query does not leave the node.
    async fn ask_live_sources(&self, call: &Call, reading: &Reading, search: &Asked, lane: Lane) -> ApiResult<()> {
        let pb::SearchRequest { query, sources: named, max_candidates, .. } = &search.request;
        let is_due = |query: &&pb::Query| search.remote.get().is_none() && parsed(reading, Some(query)).is_ok();
        let Some(query) = query.as_ref().filter(is_due) else { return Ok(()) };
        let max_candidates = match *max_candidates {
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
        let results = try_join_all(asking).await?;
        search.remote.get_or_init(|| results);
        Ok(())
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
fn withdraw_unentitled(call: &Call, reading: &Reading, answers: &mut [pb::SourceAnswer]) {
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
fn weigh_left_out(remote: &[pb::SourceAnswer], warnings: &mut Vec<pb::Fault>) {
    if remote.iter().any(|source| source.coincidences > 0) {
        warnings.retain(|it| ![Findings::SECOND_LOOK, Findings::CHANCE_NAMESAKES].contains(&it.code.as_str()));
        warnings.push(left_out_warning(true));
    }
}

/// The candidates of these results, for the audit log.
fn disclosures(answers: &[pb::SourceAnswer]) -> impl Iterator<Item = pb::AuditDisclosure> {
    answers.iter().flat_map(|answer| &answer.candidates).map(|candidate| pb::AuditDisclosure {
        alert_id: candidate.alert_id.clone(),
        version: candidate.version,
        what: "candidate".into(),
    })
}
