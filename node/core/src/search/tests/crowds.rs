//! Other persons never hide a match silently.

use alert_synth::rng::Rng;

use super::{coverage::PAIRS, store::*};
use crate::{alert::AlertId, pb, search::SearchAnswer};

const SEED: u64 = 54;

/// Adds persons whose name is `pattern` with a made-up word for its `*`. Half of them have the date `born`.
fn add_crowd(store: &mut Store, pattern: &str, born: Option<pb::PartialDate>, count: u64) {
    let first = store.alerts.len() as u64;
    for number in first..first + count {
        let mut random = Rng::new(SEED, "crowd", number);
        let word: String = (0..4).map(|_| random.pick(&["bu", "dro", "fe", "gli", "po", "qua", "tu", "zo"])).collect();
        let born = if number % 2 == 0 { born } else { Some(date(1930 + number as u32 % 70, 3, 20)) };
        // More urgent than the person sought, so that any cut would keep them first.
        let entry = Entry { priority: 0, ..open(person(&pattern.replace('*', &word), born)) };
        store.put(AlertId::from_time_and_random(number, [0; 10]), Some(entry));
    }
}

fn search(store: &Store, name: &str, born: Option<pb::PartialDate>, with_coincidences: bool) -> SearchAnswer {
    let person = pb::PersonQuery { with_coincidences, ..by_name(name, born) };
    store.search(&officer(), &pb::Query { person: Some(person), ..Default::default() })
}

fn has(answer: &SearchAnswer, id: AlertId) -> bool {
    answer.found.iter().any(|found| found.id == id)
}

#[test]
fn a_distant_spelling_is_shown_among_thousands_with_the_other_name() {
    let born = Some(date(1968, 8, 23));
    for (stored, recorded, asked, asked_date, crowd) in [
        ("Mohammed Kestravan", None, "Mohammed Kestrapan", born, "Mohammed *"),
        ("Viktor Shcherbatsky", born, "Viktor Chtcherbatzki", None, "Viktor *"),
        ("Hassan Chaouchi", born, "Hassan Shawshi", None, "Hassan *"),
        ("Maria Wolstenbury", born, "Maria Woltsenbuty", None, "Maria *"),
        ("Abdul Mahid Hassan", born, "Abdulmajid Hassan", None, "Abdul * Hassan"),
    ] {
        let mut store = Store::new();
        let wanted = store.add(1, person(stored, recorded));
        add_crowd(&mut store, crowd, recorded, 2_400);
        let answer = search(&store, asked, asked_date, false);
        assert!(has(&answer, wanted) || recorded.is_none() && answer.coincidences == 1, "{asked}");
        assert_eq!(answer.truncation, None, "{asked}");
    }
}

#[test]
fn unrelated_persons_never_turn_a_candidate_into_no_hit() {
    let (full, year) = (Some(date(1961, 5, 17)), Some(pb::PartialDate { year: Some(1961), ..Default::default() }));
    let dates = [
        (full, None),
        (None, full),
        (year, full),
        (full, year),
        (full, full),
        (full, Some(date(1961, 5, 11))),
        (Some(date(1961, 1, 1)), full),
    ];
    let mut candidates = 0;
    for (pair, (recorded, born)) in PAIRS.iter().step_by(3).zip(dates.into_iter().cycle()) {
        let mut store = Store::new();
        let wanted = store.add(1, person(&pair.stored, recorded));
        if !has(&search(&store, &pair.asked, born, true), wanted) {
            continue;
        }
        candidates += 1;
        // Each word of the name is replaced in turn.
        let words: Vec<&str> = pair.stored.split(' ').collect();
        for at in 0..words.len().min(3) {
            add_crowd(&mut store, &[&words[..at], &["*"], &words[at + 1..]].concat().join(" "), recorded, 260);
        }
        let case = format!("seed {SEED}: {} {recorded:?} by {} {born:?}", pair.stored, pair.asked);
        let [usual, all] = [false, true].map(|with_coincidences| search(&store, &pair.asked, born, with_coincidences));
        assert!(has(&usual, wanted) || usual.coincidences > 0 || usual.truncation.is_some(), "{case}");
        assert!(has(&all, wanted) || all.truncation.is_some(), "{case}");
    }
    assert!(candidates > 150, "{candidates}");
}

fn year(year: u32) -> Option<pb::PartialDate> {
    Some(pb::PartialDate { year: Some(year), ..Default::default() })
}

#[test]
fn only_a_conflicting_date_silences_what_the_name_alone_finds() {
    let full = Some(date(1961, 5, 7));
    let near = [date(1961, 5, 8), date(1961, 7, 5), date(1961, 1, 1), date(1962, 5, 7), date(1916, 5, 7)].map(Some);
    let dates = Vec::from_iter(near.into_iter().chain([year(1960), year(1961), full, None]));
    let mut checked = 0;
    for (at, pair) in PAIRS.iter().enumerate().step_by(2) {
        // The pair has one difference. A further name is the second.
        let stored = if at % 4 == 0 { pair.stored.replacen(' ', " Tarek ", 1) } else { pair.stored.clone() };
        let (recorded, mut store) = (dates[at % dates.len()], Store::new());
        let mut alert = person(&stored, recorded);
        alert.identities.as_mut().unwrap().identities[0].gender = Some(pb::Code::new("gender", "male"));
        let wanted = store.add(1, alert);
        if !has(&search(&store, &pair.asked, None, true), wanted) {
            continue;
        }
        stored.split(' ').for_each(|word| add_crowd(&mut store, &format!("{word} *"), Some(date(1950, 7, 7)), 12));
        let asked_dates = if recorded == full { &dates[..] } else { &[full] };
        for (born, gender) in asked_dates.iter().flat_map(|born| [(*born, "male"), (*born, "female")]) {
            let [usual, all] = [false, true].map(|with_coincidences| {
                let (gender, nationalities) = (Some(pb::Code::new("gender", gender)), vec![pb::Party::new("SE")]);
                let person = pb::PersonQuery { with_coincidences, gender, nationalities, ..by_name(&pair.asked, born) };
                store.search(&officer(), &pb::Query { person: Some(person), ..Default::default() })
            });
            let case = format!("{stored} {recorded:?} by {} {born:?} {gender}", pair.asked);
            assert!(has(&all, wanted) && (has(&usual, wanted) || usual.coincidences > 0), "{case}");
            checked += 1;
        }
    }
    assert!(checked > 600, "{checked}");
}

#[test]
fn a_joined_surname_is_found_beside_a_nickname_of_any_length() {
    for (stored, asked) in [
        ("Anthony Mc Alinder", "Tony McAlinder"),
        ("Christopher Mac Quillan", "Chris Macquillan"),
        ("Margaret De Lacourt", "Peggy Delacourt"),
        ("Mary Jo St Aubyn", "Maryjo Staubyn"),
        ("James Mc Tavener", "Jimmy McTavener"),
    ] {
        let mut store = Store::new();
        let wanted = store.add(1, person(stored, year(1960)));
        for born in [Some(date(1960, 5, 17)), None] {
            assert!(has(&search(&store, asked, born, false), wanted), "{asked} {born:?}");
        }
    }
}

#[test]
fn a_compound_that_sounds_alike_is_not_shown_with_another_year() {
    let mut store = Store::new();
    store.add(1, person("Miguel", year(1977)));
    assert_eq!(search(&store, "Michael Lee", Some(date(1976, 5, 5)), false).found, []);
}

#[test]
fn a_rare_name_that_is_left_out_gets_a_second_look_and_a_distant_common_one_does_not() {
    let (mut store, viewer) = (Store::new(), officer());
    store.add(1, person("Quillon Bartrevane", Some(date(1961, 4, 9))));
    store.add(2, person("John Paul Smith", None));
    ["John *", "* Smith"].iter().for_each(|pattern| add_crowd(&mut store, pattern, year(1930), 600));
    let profile = store.rules.search_profile();
    let mut batch = crate::search::Batch::new(&store.view, Default::default(), &viewer, &store, profile).unwrap();
    let looks = ["Quillon Bartrevane", "John Smith female", "Edda Harnwick"].map(|name| {
        let query = pb::Query { person: Some(by_name(name, Some(date(1974, 8, 12)))), ..Default::default() };
        batch.search(&parse(&query).unwrap(), Default::default()).unwrap();
        batch.needs_second_look()
    });
    assert_eq!(looks, [Some(true), Some(false), None]);
}
