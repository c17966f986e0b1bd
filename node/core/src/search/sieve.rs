//! Finds the queries of a list that a changed alert may answer, without running each of them.
//!
//! It reverses retrieval: a [`Sieve`] maps the keys that the queries would look up to those queries, and an alert brings
//! the keys under which it is indexed. Both come from the code of the ordinary search.

use std::collections::BTreeSet;

use super::{
    Normaliser, SearchAnswer, SearchLimits,
    held::{self, SeesAll},
    index::key::{HEAD_BYTES, Head},
    leg::{number, person::Plan},
    names::{segment::Day, tables::HashTable},
    query::ParsedQuery,
    run,
    score::person::Scorer,
};
use crate::{
    alert::{AlertId, Partition, RuleSet, StoredAlert, Viewer},
    pb,
    state::{MemoryView, View, ViewError, family::Family},
};

/// Bounds the memory of one sieve to about 10 MB. Further queries are run against every changed alert.
const KEYS_MAX: usize = 500_000;

/// One version of an alert, in an index of its own.
pub struct SingleIndex {
    view: MemoryView,
    /// Of its numbers and its dates of birth. Each of them alone leads a query to it.
    keys: Vec<u64>,
    /// Of the words of its names. They lead a query to it only under one of `days`.
    word_keys: Vec<u64>,
    days: Vec<Day>,
}

impl SingleIndex {
    pub fn new(id: AlertId, stored: &StoredAlert, normaliser: Normaliser) -> Result<Self, ViewError> {
        let mut view = MemoryView::default();
        view.write(held::indexed(id, stored, &stored.to_alert()?, normaliser));
        let layers = view.names()?.layers(Head { normaliser: normaliser.version(), partition: Partition::Open });
        let days = Vec::from_iter(layers.iter().flat_map(|it| it.segment.days()));
        let word_keys = layers.iter().flat_map(|it| it.segment.keys.entries()).map(|(key, _)| *key).collect();
        let numbers = view.entries(Family::Number).filter_map(|(key, _)| key[HEAD_BYTES..].first_chunk().copied());
        let keys = numbers.map(u64::from_be_bytes).chain(days.iter().map(|day| day.hashed())).collect();
        Ok(Self { view, keys, word_keys, days })
    }

    /// The ordinary search, without visibility and without namesakes. `labels` is the state that has the alert.
    pub fn search(
        &self,
        labels: &dyn View,
        query: &ParsedQuery,
        viewer: &Viewer,
        rules: &RuleSet,
    ) -> Result<SearchAnswer, ViewError> {
        run(&self.view, query, viewer, &SeesAll(labels), rules.search_profile(), SearchLimits::default())
    }
}

/// The keys of a list of queries.
pub struct Sieve {
    /// The positions of the queries that look up each key.
    queries: HashTable<u32>,
    /// For each query, the first and last day of each range in which a word leads to a name.
    near_days: Vec<Box<[(Day, Day)]>>,
    unfiltered: Vec<usize>,
}

impl Sieve {
    /// `None` is a query that is not valid, and so finds nothing.
    pub fn new(queries: impl Iterator<Item = Option<ParsedQuery>>, profile: &pb::SearchProfile) -> Self {
        let (mut entries, mut near_days, mut unfiltered) = (Vec::new(), Vec::new(), Vec::new());
        for (position, query) in queries.map(Option::unwrap_or_default).enumerate() {
            let mut keys = Vec::from_iter(query.numbers.iter().flat_map(number::hashes).map(u64::from_be_bytes));
            let mut near = Vec::new();
            for person in &query.persons {
                let scorer = Scorer::new(person, profile);
                let plan = Plan::new(&scorer);
                keys.extend(plan.leading_keys().chain(plan.exact_days().iter().map(|day| day.hashed())));
                near.extend(plan.days_shown(&scorer).iter().map(|days| (*days.start(), *days.end())));
            }
            keys.sort_unstable();
            keys.dedup();
            if entries.len() + keys.len() <= KEYS_MAX {
                entries.extend(keys.into_iter().map(|key| (key, position as u32)));
            } else {
                unfiltered.push(position);
            }
            near_days.push(near.into());
        }
        Self { queries: HashTable::new(entries.iter().copied()), near_days, unfiltered }
    }

    /// The positions of all queries that have `alert` as a candidate, and of a few others.
    pub fn queries_for(&self, alert: &SingleIndex) -> BTreeSet<usize> {
        let with = |keys: &[u64]| {
            self.queries.prefetch(keys.iter().copied());
            BTreeSet::from_iter(keys.iter().flat_map(|key| self.queries.get(*key)).map(|it| it as usize))
        };
        let is_near = |position: &usize| {
            let mut ranges = self.near_days[*position].iter();
            ranges.any(|(first, last)| alert.days.iter().any(|day| (first..=last).contains(&day)))
        };
        let mut positions = with(&alert.keys);
        positions.extend(with(&alert.word_keys).into_iter().filter(is_near).chain(self.unfiltered.iter().copied()));
        positions
    }
}
