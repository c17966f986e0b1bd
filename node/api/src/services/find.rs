//! Answers queries from one state. Every search goes through [`Api::find_hits`]: a group's, a batch's and a scoped one.

use std::{
    cmp::Reverse,
    sync::{Arc, OnceLock},
};

use alert_core::{
    alert::time::from_ms,
    pb,
    search::{Batch, SearchLimits, clearance, query::ParsedQuery},
};
use alert_runtime::{
    backend::Deadline,
    limits::{ANSWER_BYTES_MAX, GROUP_WORK_TIME_MAX, PAGE_SCAN_TIME_MAX},
    seam::requeue,
};
use prost::Message as _;

use super::{
    live,
    search::{left_out_warning, parsed, source_answers},
};
use crate::{
    admission::Class,
    errors::ApiResult,
    outbound::link::Lane,
    pipeline::{api::Api, call::Call, extent::Interest, read::Reading, worker::Gone},
};

/// One search.
pub(crate) struct Asked {
    /// Without its context.
    pub request: pb::SearchRequest,
    /// The results of live sources. A query that is left for a later slice is not sent to them again.
    pub remote: OnceLock<Vec<pb::SourceAnswer>>,
}

impl Asked {
    pub fn new(request: pb::SearchRequest) -> Arc<Self> {
        Arc::new(Self { request, remote: OnceLock::new() })
    }

    pub fn may_have_name(&self) -> bool {
        self.request.query.as_ref().is_some_and(pb::Query::may_have_name)
    }

    pub fn interest(&self) -> Option<Interest> {
        Interest::of_query(self.request.query.as_ref())
    }
}

/// The result of one search.
pub(crate) struct Found {
    pub sources: Vec<pb::SourceAnswer>,
    pub warnings: Vec<pb::Fault>,
    pub disclosed: Vec<pb::AuditDisclosure>,
}

/// One result for each search. It is `None` only in the batch lane, if there was no time or no room for it.
pub(crate) type Results = Vec<Option<ApiResult<Found>>>;

impl Api {
    /// Searches this store and the live sources. Returns the state that the results are from, which may be a newer one.
    pub(crate) async fn find_hits(
        &self,
        call: &Call,
        reading: Reading,
        asked: &[Arc<Asked>],
        lane: Lane,
    ) -> ApiResult<(Reading, Results)> {
        match live::applies(call, &reading) {
            true => Box::pin(self.find_with_live_sources(call, reading, asked, lane)).await,
            false => self.find_here(call, reading, asked, lane).await,
        }
    }

    pub(super) async fn find_here(
        &self,
        call: &Call,
        reading: Reading,
        asked: &[Arc<Asked>],
        lane: Lane,
    ) -> ApiResult<(Reading, Results)> {
        let (api, asked) = (self.clone(), asked.to_vec());
        if lane == Lane::Batch {
            let slice = move |state: &Reading, gone: &Gone| {
                let (until, mut work) = (Deadline::now() + PAGE_SCAN_TIME_MAX, Work::parse(state, asked));
                work.sort();
                work.run(&api, state, gone, Some(until)).map(|()| work.results)
            };
            return self.work_on(call, Class::Batch, reading, slice).await;
        }
        let mut work = Work::parse(&reading, asked);
        if let Some(class) = work.class() {
            let all = move |state: &Reading, gone: &Gone| work.run(&api, state, gone, None).map(|()| work.results);
            return self.work_on(call, class, reading, all).await;
        }
        loop {
            work.run(self, &reading, &Gone::default(), Some(Deadline::now() + GROUP_WORK_TIME_MAX))?;
            if work.waiting.is_empty() {
                return Ok((reading, work.results));
            }
            requeue().await;
        }
    }
}

/// The searches of one state in this store.
struct Work {
    asked: Vec<Arc<Asked>>,
    /// The valid queries that are not searched yet, with their positions. The next one is the last.
    waiting: Vec<(usize, ParsedQuery)>,
    results: Results,
}

impl Work {
    fn parse(reading: &Reading, asked: Vec<Arc<Asked>>) -> Self {
        let (mut waiting, mut results) = (Vec::with_capacity(asked.len()), Results::new());
        results.resize_with(asked.len(), || None);
        for (position, search) in asked.iter().enumerate().rev() {
            match parsed(reading, search.request.query.as_ref()) {
                Ok(query) => waiting.push((position, query)),
                Err(error) => results[position] = Some(Err(error)),
            }
        }
        Self { asked, waiting, results }
    }

    /// The worker queue that it needs. Numbers need none: a look-up costs less than changing threads.
    fn class(&self) -> Option<Class> {
        let mut persons = self.waiting.iter().flat_map(|(_, query)| &query.persons).peekable();
        persons.peek()?;
        let is_undated = persons.any(|person| person.birth_date == Default::default());
        Some(if is_undated { Class::UndatedSearch } else { Class::Search })
    }

    /// Puts neighbours in the index together, so that the second finds the first one's blocks in the cache.
    fn sort(&mut self) {
        // Numbers are indexed by their hashes, so those of one slice are no neighbours.
        if self.class().is_none() {
            return;
        }
        self.waiting.sort_by_cached_key(|(_, query)| Reverse(query.place_in_index()));
    }

    /// Searches all that wait. With `until`, it stops at that time or when the results fill a message, but not before
    /// its first search.
    fn run(&mut self, api: &Api, reading: &Reading, gone: &Gone, until: Option<Deadline>) -> ApiResult<()> {
        let (labels, profile, mut bytes) = (api.labels(reading), reading.rules.search_profile(), 0);
        gone.watch(&*reading.handle.view, |view| {
            let mut batch = Batch::new(view, reading.normaliser, &reading.viewer, &labels, profile)?
                .in_force(&reading.rules, reading.moment());
            while let Some((position, query)) = self.waiting.pop() {
                let result = search(api, &mut batch, reading, &self.asked[position], query);
                if let Some(found) = result.as_ref().ok().filter(|found| !found.disclosed.is_empty()) {
                    bytes += found.sources.iter().map(|source| source.encoded_len()).sum::<usize>();
                }
                self.results[position] = Some(result);
                if gone.is_gone() || until.is_some_and(|until| bytes >= ANSWER_BYTES_MAX || Deadline::now() >= until) {
                    break;
                }
            }
            Ok(())
        })
    }
}

/// One answer for each source: this store's own, and "not entitled" for those asked for that it does not hold.
fn search(api: &Api, batch: &mut Batch<'_>, reading: &Reading, asked: &Asked, query: ParsedQuery) -> ApiResult<Found> {
    let pb::SearchRequest { sources: named, max_candidates, .. } = &asked.request;
    let is_own = |source: &String| source.eq_ignore_ascii_case(reading.rules.own_source());
    let (mut sources, mut disclosed, mut second_look) = (Vec::new(), Vec::new(), None);
    if named.is_empty() || named.iter().any(is_own) {
        let found = batch.search(&query, SearchLimits { max_candidates: *max_candidates, except: None })?;
        let is_visible = |hit| api.find_hit(reading, hit).map(|it| it.is_some());
        let clearances = found.found.iter().map(|it| clearance::latest(&*reading.handle.view, &query, it, is_visible));
        let clearances = clearances.collect::<ApiResult<Vec<_>>>()?;
        sources = source_answers(reading, found, asked.interest().as_ref(), &mut disclosed)?;
        sources[0].candidates.iter_mut().zip(clearances).for_each(|(it, clearance)| it.clearance = clearance);
        second_look = batch.needs_second_look();
    }
    sources.extend(named.iter().filter(|source| !is_own(source)).map(|source| pb::SourceAnswer {
        source: source.clone(),
        as_of: Some(from_ms(reading.as_of_ms)),
        status: pb::SourceStatus::NotEntitled as i32,
        ..Default::default()
    }));
    let mut warnings = query.warnings;
    warnings.extend(second_look.map(left_out_warning));
    Ok(Found { sources, warnings, disclosed })
}
