//! Properties of person search over generated names of every culture and script.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::LazyLock,
};

use alert_synth::{
    Generator,
    perturb::{Fault, Perturb},
    query::name_parts,
};

use super::store::*;
use crate::{
    alert::{AlertId, StoredAlert},
    pb,
    search::{
        SearchAnswer,
        normalise::scripts::Script,
        sieve::{Sieve, SingleIndex},
    },
    state::{View, family::Family},
};

const SEED: u64 = 39;
const PERSONS: u64 = 600;
const YEAR_BORN: u32 = 1961;

/// A stored name, and another way to ask for it.
pub struct Pair {
    pub stored: String,
    pub asked: String,
}

/// Each generated person under one name form, asked for by another form, with one error in three cases of four.
pub static PAIRS: LazyLock<Vec<Pair>> = LazyLock::new(|| {
    let (generator, perturb) = (Generator::new(SEED), Perturb::new(SEED));
    // The rarest cultures get as many persons as the commonest.
    let mut by_culture: BTreeMap<&str, Vec<u64>> = BTreeMap::new();
    (0..20_000).for_each(|number| by_culture.entry(generator.culture(number)).or_default().push(number));
    let each = PERSONS as usize / by_culture.len();
    let faults = [Fault::TypingError, Fault::Transliteration, Fault::DroppedPart, Fault::JoinedPart, Fault::Initial];
    let pair = |(at, number): (usize, u64)| {
        let names = generator
            .person(number)
            .identities?
            .identities
            .into_iter()
            .next()
            .filter(|identity| !identity.names.is_empty())?
            .names;
        let plain = pb::PersonQuery { names: name_parts(&names[at / 2 % names.len()]), ..Default::default() };
        let asked = (at % 4 > 0).then(|| perturb.apply(faults[at % faults.len()], number, &plain)).flatten();
        Some(Pair {
            stored: name_parts(&names[at % names.len()]).join(" "),
            asked: asked.unwrap_or(plain).names.join(" "),
        })
    };
    let mut pairs: Vec<Pair> =
        by_culture.into_values().flat_map(|all| all.into_iter().take(each)).enumerate().filter_map(pair).collect();
    pairs.retain(|pair| !pair.stored.trim().is_empty() && !pair.asked.trim().is_empty());
    let scripts: BTreeSet<Script> = pairs.iter().map(|pair| Script::of(&pair.stored)).collect();
    assert!(scripts.len() >= 7, "{scripts:?}");
    pairs
});

fn number(at: usize) -> AlertId {
    AlertId::from_time_and_random(at as u64, [0; 10])
}

/// All stored names, each with this date of birth.
fn store_of(born: &[pb::BirthDate]) -> Store {
    let mut store = Store::new();
    for (at, pair) in PAIRS.iter().enumerate() {
        let mut identity = identity("confirmed", &pair.stored, None);
        identity.birth_dates = born.to_vec();
        store.put(number(at), Some(open(person_alert(vec![identity]))));
    }
    store
}

fn query(name: &str, born: Option<pb::PartialDate>, with_coincidences: bool) -> pb::Query {
    pb::Query { person: Some(pb::PersonQuery { with_coincidences, ..by_name(name, born) }), ..Default::default() }
}

fn score_of(answer: &SearchAnswer, id: AlertId) -> Option<u32> {
    answer.found.iter().find(|found| found.id == id).map(|found| found.score)
}

fn year(from: u32, to: Option<u32>) -> pb::BirthDate {
    pb::BirthDate { year: Some(from), year_to: to, ..Default::default() }
}

#[test]
fn a_date_inside_the_recorded_years_costs_no_more_than_an_unrecorded_date_or_none() {
    let unrecorded = store_of(&[]);
    let month = pb::BirthDate { month: Some(5), ..year(YEAR_BORN, None) };
    let stores = [year(YEAR_BORN, None), year(YEAR_BORN - 3, Some(YEAR_BORN + 1)), month].map(|born| store_of(&[born]));
    let born = Some(date(YEAR_BORN, 5, 17));
    let mut found = 0;
    for (at, Pair { stored, asked }) in PAIRS.iter().enumerate() {
        let (store, id) = (&stores[at % stores.len()], number(at));
        let score = |store: &Store, born| score_of(&store.search(&officer(), &query(asked, born, false)), id);
        let dated = score(store, born);
        assert!(dated >= score(&unrecorded, born), "seed {SEED}: {stored} by {asked}");
        assert!(dated.is_some() || score(store, None).is_none(), "seed {SEED}: {stored} by {asked}");
        found += usize::from(dated.is_some());
    }
    assert!(found * 10 > PAIRS.len() * 9, "{found} of {}", PAIRS.len());
}

#[test]
fn the_index_finds_what_a_scan_with_the_scorer_finds() {
    let full = pb::BirthDate { month: Some(5), day: Some(17), ..year(YEAR_BORN, None) };
    let born = Some(date(YEAR_BORN, 5, 17));
    let year_only = Some(pb::PartialDate { year: Some(YEAR_BORN), ..Default::default() });
    let stores = [store_of(&[full]), store_of(&[year(YEAR_BORN, None)]), store_of(&[])];
    let dates = [(0, born), (0, None), (0, year_only), (1, born), (2, born)];
    let (mut accepted, mut own_missed, mut missed) = (0, 0, Vec::new());
    for (at, Pair { asked, .. }) in PAIRS.iter().enumerate() {
        for (store, born) in [dates[at % dates.len()], dates[1]] {
            let (store, query) = (&stores[store], query(asked, born, true));
            let answer = store.search(&officer(), &query);
            for (id, score) in
                store.scan(&parse(&query).unwrap(), false).into_iter().filter(|_| answer.truncation.is_none())
            {
                accepted += 1;
                match score_of(&answer, id) {
                    Some(found) => assert_eq!(found, score, "seed {SEED}: {asked}"),
                    None => {
                        let other =
                            &store.alerts[&id].alert.identities.as_ref().unwrap().identities[0].names[0].full_text;
                        assert!(score <= 9_000, "seed {SEED}: {other} by {asked} scores {score}");
                        own_missed += usize::from(id == number(at));
                        missed.push(format!("{other} by {asked}, {:?}, scores {score}", born.map(|born| born.day)));
                    }
                }
            }
        }
    }
    // Nearly all misses are other persons whose names sound alike by chance. docs/search-quality.md has the rates.
    println!("seed {SEED}: {} of {accepted} missed, {own_missed} of them the person sought", missed.len());
    assert!(
        accepted > 1_000 && missed.len() * 50 <= accepted && own_missed * 400 <= accepted,
        "{} of {accepted}: {missed:#?}",
        missed.len()
    );
}

#[test]
fn a_sieve_passes_every_query_that_finds_an_alert_and_few_others() {
    let full = pb::BirthDate { month: Some(5), day: Some(17), ..year(YEAR_BORN, None) };
    let year_only = Some(pb::PartialDate { year: Some(YEAR_BORN), ..Default::default() });
    let dates = [Some(date(YEAR_BORN, 5, 17)), Some(date(YEAR_BORN, 5, 11)), Some(date(1930, 2, 2)), year_only, None];
    let queries = PAIRS.iter().enumerate().map(|(at, it)| query(&it.asked, dates[at % dates.len()], at % 3 == 0));
    let queries = Vec::from_iter(queries.map(|it| parse(&it).ok()));
    let rules = crate::alert::sample::rules();
    let sieve = Sieve::new(queries.iter().cloned(), rules.search_profile());
    let (mut found, mut passed) = (0, 0);
    for born in [std::slice::from_ref(&full), &[year(YEAR_BORN - 1, Some(YEAR_BORN + 2))], &[]] {
        let store = store_of(born);
        let sifted = BTreeMap::from_iter(store.alerts.keys().map(|id| {
            let stored = StoredAlert::decode(&store.view.get(Family::Alerts, id.as_bytes()).unwrap().unwrap()).unwrap();
            let alone = SingleIndex::new(*id, &stored, Default::default()).unwrap();
            (*id, sieve.queries_for(&alone, (&store.view, &store), &officer(), rules.search_profile()).unwrap())
        }));
        passed += if born.first() == Some(&full) { 0 } else { sifted.values().map(BTreeSet::len).sum() };
        for (at, query) in queries.iter().enumerate().filter_map(|(at, it)| Some((at, it.as_ref()?))) {
            let answer = store.search_parsed(&officer(), query, rules.search_profile());
            let passing = sifted.values().filter(|it| it.contains(&at)).count();
            assert!(passing >= answer.found.len() + answer.coincidences as usize, "seed {SEED}: {}", PAIRS[at].asked);
            for candidate in answer.found {
                assert!(sifted[&candidate.id].contains(&at), "seed {SEED}: {} by {}", candidate.title, PAIRS[at].asked);
                found += 1;
            }
        }
    }
    assert!(found > 2 * PAIRS.len() && passed * 10 < 2 * PAIRS.len().pow(2), "{found} found, {passed} passed");
}
