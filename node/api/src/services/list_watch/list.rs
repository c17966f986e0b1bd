//! The queries of a watch, and which of them a change concerns.

use std::{
    collections::{BTreeSet, HashSet},
    mem::discriminant,
    sync::Arc,
};

use alert_core::{
    alert::{AlertId, RuleSet, Sight},
    codec,
    limits::{BATCH_QUERIES_PER_MESSAGE_MAX, QUERY_TEXT_BYTES_MAX},
    pb,
    search::{LabelSource, query::ParsedQuery, sieve::Sieve},
    state::{Change, FeedEntries, hit_subject},
};
use alert_runtime::limits::BATCH_SLICE_QUERIES;
use parking_lot::Mutex;
use prost::Message;

use super::position::Basis;
use crate::{
    errors::{ApiError, ApiResult},
    pipeline::{api::Api, extent::Interest, gaps::StateGap, read::Reading, worker::Gone},
    services::{alerts::Room, search::parsed},
};

const QUERIES_MAX: usize = 2_000;
const BYTES_MAX: usize = 1024 * 1024;

pub struct List {
    /// Each is an encoded `pb::KeyedQuery`, which takes far less memory.
    queries: Vec<Box<[u8]>>,
    /// One of each kind that a query has.
    interests: Vec<Option<Interest>>,
    /// Built before the first change, which it would delay.
    sieve: Mutex<Option<(Basis, Arc<Sieve>)>>,
}

/// What a part of the feed means for a list.
#[derive(Default)]
pub struct Changes {
    /// Its last revision.
    pub revision: u64,
    /// The alerts that it changed, whether or not the caller sees them.
    pub alerts: BTreeSet<AlertId>,
    /// The alerts with a changed hit that the caller may read. Such a hit can end a clearance.
    pub alerts_with_hits: BTreeSet<AlertId>,
    /// The positions of the queries that a new version of an alert may answer.
    pub queries: BTreeSet<usize>,
}

impl List {
    pub fn new(queries: Vec<pb::KeyedQuery>) -> ApiResult<Self> {
        if !(1..=QUERIES_MAX).contains(&queries.len()) {
            let message = format!("a watch has 1 to {QUERIES_MAX} queries, not {}; split a longer list", queries.len());
            return Err(ApiError::field("queries", "OUT_OF_RANGE", message));
        }
        let bytes: usize = queries.iter().map(Message::encoded_len).sum();
        if bytes > BYTES_MAX {
            let message = format!("{bytes} bytes; at most {BYTES_MAX} are allowed, so split the list");
            return Err(ApiError::field("queries", "TOO_LARGE", message));
        }
        let (mut keys, mut interests) = (HashSet::new(), Vec::<Option<Interest>>::new());
        for (position, pb::KeyedQuery { key, query }) in queries.iter().enumerate() {
            if key.len() > QUERY_TEXT_BYTES_MAX || !keys.insert(key) {
                let message = format!("must be unique in the list, and at most {QUERY_TEXT_BYTES_MAX} bytes");
                return Err(ApiError::field(&format!("queries[{position}].key"), "INVALID", message));
            }
            let interest = Interest::of_query(query.as_ref());
            if interests.iter().all(|known| known.as_ref().map(discriminant) != interest.as_ref().map(discriminant)) {
                interests.push(interest);
            }
        }
        let queries = queries.iter().map(|it| it.encode_to_vec().into()).collect();
        Ok(Self { queries, interests, sieve: Mutex::default() })
    }

    pub fn len(&self) -> usize {
        self.queries.len()
    }

    /// Adds the first `count` queries to `hasher`.
    pub fn hash(&self, count: usize, hasher: &mut blake3::Hasher) {
        for query in self.queries.iter().take(count) {
            hasher.update(&(query.len() as u64).to_le_bytes()).update(query);
        }
    }

    fn query(&self, position: usize) -> pb::KeyedQuery {
        Message::decode(&*self.queries[position]).expect("this node encoded it")
    }

    /// `None` for a query that is not valid.
    fn parsed(&self, position: usize, reading: &Reading) -> Option<ParsedQuery> {
        parsed(reading, self.query(position).query.as_ref()).ok()
    }

    /// As many of the queries at `positions` as one slice of a batch takes.
    pub fn slice(&self, positions: impl Iterator<Item = usize>) -> Vec<(usize, pb::KeyedQuery)> {
        let (mut slice, mut most) = (Vec::new(), BATCH_QUERIES_PER_MESSAGE_MAX);
        for position in positions {
            let query = self.query(position);
            if query.query.as_ref().is_some_and(pb::Query::may_have_name) {
                most = BATCH_SLICE_QUERIES;
            }
            if slice.len() >= most {
                break;
            }
            slice.push((position, query));
        }
        slice
    }

    /// True if `gap` may hide an alert from one of the queries.
    pub fn is_concerned(&self, gap: &StateGap, rules: &RuleSet) -> bool {
        self.interests.iter().any(|interest| gap.concerns(interest.as_ref(), rules))
    }

    pub fn has_sieve(&self) -> bool {
        self.sieve.lock().is_some()
    }

    fn sieve(&self, api: &Api, reading: &Reading) -> Arc<Sieve> {
        let (basis, mut known) = (Basis::of(api, reading), self.sieve.lock());
        known.take_if(|(built_for, _)| *built_for != basis);
        let build = || Sieve::new((0..self.len()).map(|it| self.parsed(it, reading)), reading.rules.search_profile());
        let fetch = || {
            let mut hasher = blake3::Hasher::new();
            self.hash(self.len(), hasher.update(&codec::encode(&basis)));
            (basis, api.caches().sieve(*hasher.finalize().as_bytes(), reading.now_ms, build))
        };
        known.get_or_insert_with(fetch).1.clone()
    }

    /// Reads the feed after a revision, for as long as one piece of work may take.
    pub fn changes(&self, api: &Api, reading: &Reading, after: u64, gone: &Gone) -> ApiResult<Changes> {
        let (view, labels, epoch) = (&*reading.handle.view, api.labels(reading), api.store().cluster().epoch);
        let (sieve, profile) = (self.sieve(api, reading), reading.rules.search_profile());
        let (mut feed, mut room) = (FeedEntries::after(view, after)?, Room::new(usize::MAX, gone));
        let mut changes = Changes { revision: reading.handle.meta.revision, ..Changes::default() };
        while let Some((revision, entry)) = feed.next_entry()? {
            if let Change::Hit { id } = entry.change {
                changes.alerts_with_hits.extend(api.find_hit(reading, id)?.map(|it| hit_subject(&it.hit.alert_id)));
            }
            if let Change::Alert { id, version, after: label, .. } = entry.change {
                changes.alerts.insert(id);
                // A hidden alert causes no search, so neither a quota nor a receipt reveals it.
                if label.map_or(Ok(Sight::Hidden), |it| labels.sight(&reading.viewer, it))? != Sight::Hidden
                    && let Some(alert) =
                        api.caches().changed_alert((epoch, revision), reading.normaliser, view, (id, version))?
                {
                    for position in sieve.queries_for(&alert, (view, &labels), &reading.viewer, profile)? {
                        if !changes.queries.contains(&position)
                            && let Some(query) = self.parsed(position, reading)
                            && let alone = alert.search(view, &query, &reading.viewer, &reading.rules)?
                            // Among more names, a rare one weighs more, so a person left out here may be shown there.
                            && (!alone.found.is_empty() || alone.coincidences > 0)
                        {
                            changes.queries.insert(position);
                        }
                    }
                }
            }
            if room.is_over() {
                return Ok(Changes { revision, ..changes });
            }
        }
        Ok(changes)
    }
}
