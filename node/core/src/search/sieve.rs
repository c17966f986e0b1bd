//! Finds the queries of a list that a changed alert may answer, without running each of them.
//!
//! It reverses retrieval: a [`Sieve`] maps the keys that the queries would look up to those queries, and an alert brings
//! the keys under which it is indexed. Both come from the code of the ordinary search.

use std::{collections::BTreeSet, sync::Arc};

use super::{
    LabelSource, Normaliser, SearchAnswer, SearchLimits,
    held::{self, SeesAll},
    index::key::{HEAD_BYTES, Head},
    leg::{number, person::Plan},
    names::{segment::Day, tables::HashTable, word::Word},
    query::ParsedQuery,
    run,
    score::{person::Scorer, weight::RARE_ALERTS_MAX},
    session::Session,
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
    /// Those of its names. A word leads a query to it only under one of `days`, or if the word is rare.
    words: Vec<Arc<Word>>,
    days: Vec<Day>,
    normaliser: Normaliser,
}

impl SingleIndex {
    pub fn new(id: AlertId, stored: &StoredAlert, normaliser: Normaliser) -> Result<Self, ViewError> {
        let mut view = MemoryView::default();
        view.write(held::indexed(id, stored, &stored.to_alert()?, normaliser));
        let layers = view.names()?.layers(Head { normaliser: normaliser.version(), partition: Partition::Open });
        let days = Vec::from_iter(layers.iter().flat_map(|it| it.segment.days()));
        let words = layers.iter().flat_map(|it| &it.segment.words).cloned().collect();
        let numbers = view.entries(Family::Number).filter_map(|(key, _)| key[HEAD_BYTES..].first_chunk().copied());
        let keys = numbers.map(u64::from_be_bytes).chain(days.iter().map(|day| day.hashed())).collect();
        Ok(Self { view, keys, words, days, normaliser })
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

    /// About its size in memory.
    pub fn bytes(&self) -> usize {
        self.queries.bytes() + self.near_days.iter().map(|it| size_of_val(it) + size_of_val(&**it)).sum::<usize>()
    }

    /// The positions of all queries that have `alert` as a candidate or leave it out, and of a few others. `view` is the
    /// state that has the alert.
    pub fn queries_for(
        &self,
        alert: &SingleIndex,
        (view, labels): (&dyn View, &dyn LabelSource),
        viewer: &Viewer,
        profile: &pb::SearchProfile,
    ) -> Result<BTreeSet<usize>, ViewError> {
        let with = |keys: &[u64]| {
            self.queries.prefetch(keys.iter().copied());
            BTreeSet::from_iter(keys.iter().flat_map(|key| self.queries.get(*key)).map(|it| it as usize))
        };
        let is_near = |position: &usize| {
            let mut ranges = self.near_days[*position].iter();
            ranges.any(|(first, last)| alert.days.iter().any(|day| (first..=last).contains(&day)))
        };
        let (mut positions, mut session) =
            (with(&alert.keys), Session::new(view, alert.normaliser, viewer, labels, profile)?);
        positions.extend(&self.unfiltered);
        for word in &alert.words {
            let (near, far): (Vec<_>, Vec<_>) = with(&word.keys).into_iter().partition(is_near);
            positions.extend(near);
            if !far.is_empty() && session.alerts_with(word.frequency_key)? <= RARE_ALERTS_MAX {
                positions.extend(far);
            }
        }
        Ok(positions)
    }
}
