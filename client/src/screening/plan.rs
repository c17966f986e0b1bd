//! The steps of a screening: make the queries of the lists, add their results, search the guesses, and sort.

use std::collections::BTreeSet;

use prost::Message;

use super::{
    List, Manifest, Namesakes, Screened, Screening, Traveller,
    guesses::{Guesses, Results},
    queries,
};
use crate::{AlertClient, BatchAnswer, BatchOptions, pb};

/// A screening in progress. The key of a query is its index.
pub(super) struct Plan {
    /// In the order of the lists, until [`Plan::finish`].
    pub travellers: Vec<Screened>,
    /// For each query, the index of its traveller. A traveller's queries are adjacent.
    pub owners: Vec<usize>,
    unanswered: BTreeSet<usize>,
    manifests: Vec<Manifest>,
    guesses: Vec<Guesses>,
    namesakes: Namesakes,
    /// The name of the store that answers.
    store: Option<String>,
}

impl Plan {
    /// Returns the plan and its queries.
    pub fn new(lists: Vec<List>, namesakes: Namesakes) -> (Self, impl Iterator<Item = pb::KeyedQuery> + Send) {
        let (mut guesses, mut first) = (Vec::new(), 0);
        let (mut manifests, mut travellers, mut batch, mut owners) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        let mut add = |list, number, traveller: Traveller, queries: Vec<pb::Query>| {
            let (mut reasons, warnings) = (traveller.problems.clone(), traveller.warnings.clone());
            if queries.is_empty() && reasons.is_empty() {
                reasons.push("it has neither a name nor a document".to_owned());
            }
            // An encoded query takes less memory.
            batch.extend(queries.iter().map(Message::encode_to_vec));
            owners.resize(batch.len(), travellers.len());
            travellers.push(Screened { list, number, traveller, reasons, warnings, ..Screened::default() });
        };
        for (list, mut read) in lists.into_iter().enumerate() {
            let craft = read.craft_readings();
            guesses.push(Guesses::of(&mut read, first));
            first += read.manifest.travellers.len() + craft.len();
            let List { mut manifest, mut extras, .. } = read;
            for (index, traveller) in std::mem::take(&mut manifest.travellers).into_iter().enumerate() {
                let extras = extras.remove(&index).unwrap_or_default();
                let queries = queries::of_traveller(&traveller, &extras, namesakes == Namesakes::Show);
                add(list, index + 1, traveller, queries);
            }
            for name in craft {
                add(list, 0, Traveller { surname: name.clone(), ..Traveller::default() }, queries::of_craft(&name));
            }
            manifests.push(manifest);
        }
        let keyed = |(key, query): (usize, Vec<u8>)| pb::KeyedQuery {
            key: key.to_string(),
            query: pb::Query::decode(&query[..]).ok(),
        };
        let unanswered = (0..owners.len()).collect();
        let plan = Self { travellers, owners, unanswered, manifests, guesses, namesakes, store: None };
        (plan, batch.into_iter().enumerate().map(keyed))
    }

    /// True once every query has a result.
    pub fn is_answered(&self) -> bool {
        self.unanswered.is_empty()
    }

    /// The index of the query with this key, if it has no result yet.
    pub fn awaited(&self, key: &str) -> Option<usize> {
        key.parse().ok().filter(|index| self.unanswered.contains(index))
    }

    /// Adds a result, unless its query has one.
    pub fn add(&mut self, found: BatchAnswer) {
        let Some(index) = self.awaited(&found.answer.key) else { return };
        self.unanswered.remove(&index);
        self.store = self.store.take().or_else(|| found.answer.sources.first().map(|own| own.source.clone()));
        self.travellers[self.owners[index]].add(found);
    }

    /// Call it after the last result.
    pub async fn search_guesses(&mut self, client: &AlertClient, options: &BatchOptions) {
        for index in std::mem::take(&mut self.unanswered) {
            self.travellers[self.owners[index]].reasons.push("a search got no response".to_owned());
        }
        // Without the store's name no traveller was searched, so nobody is clear.
        let Some(store) = &self.store else { return };
        for (list, (guesses, manifest)) in
            std::mem::take(&mut self.guesses).into_iter().zip(&mut self.manifests).enumerate()
        {
            let results = Results { list, manifest, travellers: &mut self.travellers, store };
            guesses.search(client, options, self.namesakes, results).await;
        }
    }

    pub fn finish(self) -> Screening {
        let Self { mut travellers, mut manifests, .. } = self;
        let mut seen = BTreeSet::new();
        // Several readings of a craft find the same alert.
        for craft in travellers.iter_mut().filter(|found| found.is_craft()) {
            craft.candidates.retain(|it| seen.insert((craft.list, it.alert_id.clone())));
        }
        for craft in travellers.extract_if(.., |it| it.is_craft() && it.candidates.is_empty() && it.coincidences == 0) {
            let problem = |reason| format!("the search for {} was incomplete: {reason}", craft.traveller.surname);
            manifests[craft.list].problems.extend(craft.reasons.iter().map(problem));
        }
        travellers.sort_by_cached_key(|found| (found.outcome(), found.candidates.first().map(pb::Candidate::rank)));
        Screening { lists: manifests, travellers }
    }
}
