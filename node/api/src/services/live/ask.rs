//! Asks one source, and checks each candidate against the caller's rights.
//!
//! A store of this release applies the caller's scope and states each candidate's limits. Any other source states only
//! the category, so the node fetches each candidate's record for the rest.

use alert_core::pb;
use futures::{StreamExt, TryStreamExt, stream};

use super::{Access, RemoteId, relay::Relay, untrusted};
use crate::{
    errors::ApiResult,
    outbound::{
        limits::{CANDIDATES_MAX, CHECKS_IN_FLIGHT_MAX},
        link::{Failure, Lane},
    },
};

impl Relay<'_> {
    /// The source's result as the caller may see it.
    pub async fn ask(
        self,
        query: pb::Query,
        max_candidates: u32,
        lane: Lane,
    ) -> ApiResult<Result<pb::SourceAnswer, Failure>> {
        let mut response = match self.search(query.clone(), max_candidates, lane).await? {
            Ok(response) => response,
            Err(failure) => return Ok(Err(failure)),
        };
        let mut found = take_candidates(&mut response);
        let mut left_out = response.sources.iter().fold(0, |sum: u32, it| sum.saturating_add(it.coincidences));
        let mut withheld = Vec::new();
        if left_out > 0 && !response.is_scoped && !self.reading.viewer.keeps_foreign() {
            withheld = self.namesakes(query, &found, lane).await?;
            left_out = withheld.iter().filter(|access| **access == Access::Shown).count() as u32;
        }
        let access = self.check_all(&response, &found, lane).await?;
        let mut each = access.iter();
        found.retain(|_| each.next() == Some(&Access::Shown));
        let gap = access.iter().chain(&withheld).find_map(|access| match access {
            Access::Shown | Access::Hidden => None,
            Access::UnknownCode => Some("a match has an unknown category or handling; ask the gateway bureau"),
            Access::Unchecked => Some("the limits on a match could not be checked"),
        });
        let answer = untrusted::search(response, found, gap, self.source, self.reading, max_candidates);
        Ok(Ok(pb::SourceAnswer { coincidences: left_out, ..answer }))
    }

    async fn search(
        self,
        query: pb::Query,
        max_candidates: u32,
        lane: Lane,
    ) -> ApiResult<Result<pb::ScopedSearchResponse, Failure>> {
        let search = Some(pb::SearchRequest { query: Some(query), max_candidates, ..Default::default() });
        let scope = Some(self.reading.viewer.scope(&self.reading.rules));
        let accept =
            |it: pb::ScopedSearchResponse| if it.sources.is_empty() { Err(Failure::Malformed) } else { Ok(it) };
        self.send(lane, pb::ScopedSearchRequest { context: None, search, scope }, accept).await
    }

    /// The persons that an unscoped source left out. Its own count may include hidden ones.
    async fn namesakes(self, mut query: pb::Query, shown: &[pb::Candidate], lane: Lane) -> ApiResult<Vec<Access>> {
        query.mrz_with_coincidences = !query.mrz.is_empty();
        query.person.iter_mut().for_each(|person| person.with_coincidences = true);
        let mut response = self.search(query, CANDIDATES_MAX, lane).await?.unwrap_or_default();
        let mut others = take_candidates(&mut response);
        others.retain(|other| shown.iter().all(|it| it.alert_id != other.alert_id));
        if others.is_empty() { Ok(vec![Access::Unchecked]) } else { self.check_all(&response, &others, lane).await }
    }

    async fn check_all(
        self,
        response: &pb::ScopedSearchResponse,
        found: &[pb::Candidate],
        lane: Lane,
    ) -> ApiResult<Vec<Access>> {
        let checks: Vec<_> = (0..).zip(found).map(|(rank, it)| self.check(response, it, rank, lane)).collect();
        stream::iter(checks).buffered(CHECKS_IN_FLIGHT_MAX).try_collect().await
    }

    async fn check(
        self,
        response: &pb::ScopedSearchResponse,
        candidate: &pb::Candidate,
        rank: u32,
        lane: Lane,
    ) -> ApiResult<Access> {
        let (viewer, rules, id) = (&self.reading.viewer, &self.reading.rules, &candidate.alert_id);
        let stated = response.limits.iter().find(|limits| limits.alert_id == *id);
        let access = Access::of_candidate(viewer, rules, self.source, candidate, stated.unwrap_or(&Default::default()));
        if stated.is_some() || access != Access::Shown || viewer.keeps_foreign() {
            return Ok(access);
        }
        if rank >= CANDIDATES_MAX || RemoteId::qualify(self.source, id).is_none() {
            return Ok(Access::Unchecked);
        }
        Ok(match Box::pin(self.fetch(id, lane)).await? {
            Ok((_, access)) => access,
            // A source without records has no limits beyond the category.
            Err(Failure::Unsupported) => access,
            Err(_) => Access::Unchecked,
        })
    }

    /// Fetches a record, and decides whether the caller may see it.
    pub async fn fetch(self, id: &str, lane: Lane) -> ApiResult<Result<(pb::AlertRecord, Access), Failure>> {
        let Self { source, reading, .. } = self;
        let accept = |response| untrusted::record(response, source, id, &reading.viewer, &reading.rules);
        self.send(lane, pb::GetRequest::new(id), accept).await
    }
}

/// The best first.
fn take_candidates(response: &mut pb::ScopedSearchResponse) -> Vec<pb::Candidate> {
    let mut found: Vec<_> = response.sources.iter_mut().flat_map(|it| std::mem::take(&mut it.candidates)).collect();
    found.sort_by_key(pb::Candidate::rank);
    found
}
