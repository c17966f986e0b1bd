//! Finds the queries of a list that a changed alert may answer, without running each of them.
//!
//! It reverses retrieval: a [`Sieve`] maps the keys that the queries would look up to those queries, and an alert brings
//! the keys under which it is indexed. Both come from the code of the ordinary search.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use super::{
    LabelSource, Normaliser, SearchAnswer, SearchLimits,
    held::{self, SeesAll},
    index::key::{HEAD_BYTES, Head},
    leg::{
        number,
        person::{Lead, Plan},
    },
    names::{segment::Day, tables::HashTable, word::Word},
    normalise::name::Token,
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
    /// The distinct words of its shortest name, up to two.
    words_needed: usize,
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
        let names = layers.iter().flat_map(|it| it.segment.names.iter().map(|name| it.segment.tokens(name)));
        let words_needed = names.map(|it| BTreeSet::from_iter(it.iter().map(Token::letters)).len()).fold(2, usize::min);
        let numbers = view.entries(Family::Number).filter_map(|(key, _)| key[HEAD_BYTES..].first_chunk().copied());
        let keys = numbers.map(u64::from_be_bytes).chain(days.iter().map(|day| day.hashed())).collect();
        Ok(Self { view, keys, words, words_needed, days, normaliser })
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
    queries: HashTable<(u32, Lead)>,
    /// For each query, the first and last day of each range in which a word leads to a name.
    near_days: Vec<Box<[(Day, Day)]>>,
    unfiltered: Vec<usize>,
}

impl Sieve {
    /// `None` is a query that is not valid, and so finds nothing.
    pub fn new(queries: impl Iterator<Item = Option<ParsedQuery>>, profile: &pb::SearchProfile) -> Self {
        let (mut entries, mut near_days, mut unfiltered) = (Vec::new(), Vec::new(), Vec::new());
        for (position, query) in queries.map(Option::unwrap_or_default).enumerate() {
            let numbers = query.numbers.iter().flat_map(number::hashes);
            let mut keys = Vec::from_iter(numbers.map(|it| (u64::from_be_bytes(it), Lead::Other)));
            let mut near = Vec::new();
            for person in &query.persons {
                let scorer = Scorer::new(person, profile);
                let plan = Plan::new(&scorer);
                keys.extend(plan.leading_keys().chain(plan.exact_days().iter().map(|day| (day.hashed(), Lead::Other))));
                near.extend(plan.days_shown(&scorer).iter().map(|days| (*days.start(), *days.end())));
            }
            keys.sort_unstable();
            keys.dedup_by_key(|it| it.0);
            if entries.len() + keys.len() <= KEYS_MAX {
                entries.extend(keys.into_iter().map(|(key, lead)| (key, (position as u32, lead))));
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
            BTreeSet::from_iter(keys.iter().flat_map(|key| self.queries.get(*key)).map(|it| (it.0 as usize, it.1)))
        };
        let is_near = |position: usize| {
            let mut ranges = self.near_days[position].iter();
            ranges.any(|(first, last)| alert.days.iter().any(|day| (first..=last).contains(&day)))
        };
        let mut positions = BTreeSet::from_iter(with(&alert.keys).into_iter().map(|it| it.0));
        positions.extend(&self.unfiltered);
        // For each query under a conflicting date: the best lead of each word.
        let mut far = BTreeMap::<usize, BTreeMap<usize, Lead>>::new();
        for (at, word) in alert.words.iter().enumerate() {
            for (position, lead) in with(&word.keys) {
                if is_near(position) {
                    positions.insert(position);
                } else if lead != Lead::Other {
                    far.entry(position).or_default().entry(at).or_insert(lead);
                }
            }
        }
        let mut session = Session::new(view, alert.normaliser, viewer, labels, profile)?;
        for (position, leads) in far.into_iter().filter(|it| it.1.len() >= alert.words_needed) {
            for (at, _) in leads.into_iter().filter(|it| it.1 == Lead::Close) {
                if session.alerts_with(alert.words[at].frequency_key)? <= RARE_ALERTS_MAX {
                    positions.insert(position);
                }
            }
        }
        Ok(positions)
    }
}
