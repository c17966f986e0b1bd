//! A response does not depend on how the name index is divided into segments, or on when they were merged.

use std::sync::Arc;

use alert_synth::{Generator, query_for, rng::Rng};

use super::store::*;
use crate::{
    alert::{AlertId, Partition},
    pb,
    search::{
        NORMALISER_VERSION, SearchAnswer, SearchLimits,
        index::key::Head,
        names::{Merge, NameIndex},
        run,
    },
    state::{Cursor, MemoryView, View, ViewError, family::Family},
};

const SEED: u64 = 8;
/// Fewer persons than alerts, so that names repeat.
const PERSONS: u64 = 500;
const ALERTS: u64 = 2_500;

struct Indexed<'a>(&'a MemoryView, &'a NameIndex);

impl View for Indexed<'_> {
    fn get(&self, family: Family, key: &[u8]) -> Result<Option<Vec<u8>>, ViewError> {
        self.0.get(family, key)
    }

    fn cursor(&self, family: Family) -> Box<dyn Cursor + '_> {
        self.0.cursor(family)
    }

    fn names(&self) -> Result<&NameIndex, ViewError> {
        Ok(self.1)
    }
}

/// With and without a date, with another date, and within a budget that truncates.
fn answers(store: &Store, view: &Indexed<'_>, first: u64) -> Vec<SearchAnswer> {
    let (generator, usual) = (Generator::new(SEED), *store.rules.search_profile());
    let (tight, mut answers) = (pb::SearchProfile { budget_scores: 1, ..usual }, Vec::new());
    for asked in (first..first + 40).filter_map(|number| query_for(&generator.person(number % PERSONS))?.person) {
        let dated = |birth_date| pb::PersonQuery { birth_date, ..asked.clone() };
        let cases = [
            (asked.clone(), usual),
            (dated(None), usual),
            (dated(Some(date(1985, 1, 1))), usual),
            (by_name(&asked.names[0], None), tight),
        ];
        for (person, profile) in cases {
            let Ok(query) = parse(&pb::Query { person: Some(person), ..Default::default() }) else { continue };
            answers.push(run(view, &query, &officer(), store, &profile, SearchLimits::default()).unwrap());
        }
    }
    assert!(answers.iter().filter(|answer| !answer.found.is_empty()).count() > 40);
    answers
}

#[test]
fn an_index_that_was_written_and_merged_answers_like_one_that_was_loaded() {
    let (generator, mut random) = (Generator::new(SEED), Rng::new(SEED, "changes", 0));
    let (mut store, mut names, mut merges, mut installed) = (Store::new(), Arc::<NameIndex>::default(), Vec::new(), 0);
    let mut snapshot = None;
    for step in 1..=2_000 {
        let mut writes = Vec::new();
        for _ in 0..=random.below(6) {
            let partition = if random.below(6) == 0 { Partition::Covert } else { Partition::Open };
            let entry =
                (random.below(5) > 0).then(|| Entry { partition, ..open(generator.person(random.below(PERSONS))) });
            writes.extend(store.change(AlertId::from_time_and_random(random.below(ALERTS), [0; 10]), entry));
        }
        names = names.after(&writes).unwrap();
        if random.below(40) == 0 {
            // They began some writes ago.
            for merge in std::mem::take(&mut merges) {
                Arc::make_mut(&mut names).install(&Merge::run(merge));
                installed += 1;
            }
            merges = names.merges(random.below(4) == 0);
        }
        if step % 250 == 0 {
            let expected = answers(&store, &Indexed(&store.view, &NameIndex::load(&store.view).unwrap()), step / 5);
            assert!(answers(&store, &Indexed(&store.view, &names), step / 5) == expected, "seed {SEED}, step {step}");
            if let Some((view, names, first, expected)) =
                snapshot.replace((store.view.clone(), names.clone(), step / 5, expected))
            {
                assert!(
                    answers(&store, &Indexed(&view, &names), first) == expected,
                    "a snapshot changed by step {step}"
                );
            }
        }
    }
    assert!(installed > 20, "{installed}");
}

#[test]
fn a_purge_takes_removed_names_out_of_memory() {
    let mut store = Store::new();
    for (number, name) in (1..).zip(["Orla Featherstone", "John Smith", "Anna Maria Eriksson", "Li Wei"]) {
        store.add(number, person(name, None));
    }
    let mut names = Arc::new(NameIndex::load(&store.view).unwrap()).after(&store.change(id(1), None)).unwrap();
    let head = Head { normaliser: NORMALISER_VERSION, partition: Partition::Open };
    let has = |names: &NameIndex, text| {
        names.layers(head).iter().flat_map(|layer| &layer.segment.words).any(|word| word.token.original == text)
    };
    assert!(has(&names, "FEATHERSTONE"));
    names.merges(true).into_iter().for_each(|merge| Arc::make_mut(&mut names).install(&merge.run()));
    assert!(!has(&names, "FEATHERSTONE") && has(&names, "SMITH"));
    assert!(names.merges(true).is_empty());
}
