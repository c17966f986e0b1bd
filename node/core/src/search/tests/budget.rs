//! Search cost, measured by counters and not by time. Nearly all queries match nothing, and those must stay cheap.

use alert_synth::{Generator, query_for};

use super::store::*;
use crate::{
    alert::AlertId,
    pb,
    search::{Counters, SearchAnswer, explain},
};

const SEED: u64 = 31;
const PERSONS: u64 = 1_500;
const STRANGERS: u64 = 250;

fn crowd(generator: &Generator) -> Store {
    let mut store = Store::new();
    for number in 0..PERSONS {
        store.put(AlertId::from_time_and_random(number, [0; 10]), Some(open(generator.person(number))));
    }
    store
}

/// What searches for people who are not in the store cost.
fn strangers(store: &Store, generator: &Generator, dated: bool) -> Vec<Counters> {
    let asked = (PERSONS..PERSONS + STRANGERS).filter_map(|number| query_for(&generator.person(number))?.person);
    let cost = |mut person: pb::PersonQuery| {
        if !dated {
            person.birth_date = None;
        }
        let query = pb::Query { person: Some(person), ..Default::default() };
        store.search(&officer(), &query).counters
    };
    asked.filter(|person| person.birth_date.is_some_and(|date| date.day.is_some())).map(cost).collect()
}

fn mean(counters: &[Counters], of: fn(&Counters) -> u64) -> u64 {
    counters.iter().map(of).sum::<u64>() / counters.len() as u64
}

#[test]
fn a_search_for_a_stranger_scores_few_names_and_reads_next_to_no_record() {
    println!("seed {SEED}");
    let generator = Generator::new(SEED);
    let store = crowd(&generator);
    let dated = strangers(&store, &generator, true);
    assert!(dated.len() > 150);
    assert_eq!(mean(&dated, |counters| counters.patterns), 0, "{dated:?}");
    let read = dated.iter().map(|counters| counters.scored).sum::<u64>();
    assert!(read * 10 <= dated.len() as u64, "{read} records read for {} strangers", dated.len());
    let undated = strangers(&store, &generator, false);
    assert!(mean(&undated, |counters| counters.patterns) <= 2, "{undated:?}");
    assert!(undated.iter().all(|counters| counters.scored <= PERSONS / 10), "{undated:?}");
}

#[test]
fn of_those_born_on_new_years_day_no_record_is_read_that_merely_might_be_heard_alike() {
    let born = Some(date(1985, 1, 1));
    let mut store = Store::new();
    for (number, surname) in (0..).zip(["Shaban", "Sudan", "Safwan", "Sabuni", "Shibani", "Chahine"]) {
        store.add(number, person(&format!("Mohammed {surname}"), born));
    }
    let person = Some(by_name("Mohammed Shaheen", born));
    let answer = store.search(&officer(), &pb::Query { person, ..Default::default() });
    assert_eq!((answer.found.len(), answer.found[0].id, answer.counters.scored), (1, id(5), 1));
}

#[test]
fn each_budget_stops_a_search_by_number_and_is_named() {
    let mut store = Store::new();
    for number in 0..60 {
        store.add(number, passport("533190426", "GB"));
    }
    let shipped = *store.rules.search_profile();
    for (limit, value, profile) in [
        (explain::LIMIT_SEEKS, 3, pb::SearchProfile { budget_seeks: 3, ..shipped }),
        (explain::LIMIT_POSTINGS, 20, pb::SearchProfile { budget_postings: 20, ..shipped }),
        (explain::LIMIT_SCORES, 5, pb::SearchProfile { budget_scores: 5, ..shipped }),
        (explain::LIMIT_CANDIDATES, 50, pb::SearchProfile { max_candidates: 50, ..shipped }),
    ] {
        let answer = store.search_within(&officer(), &any("533190426"), &profile);
        let cut = answer.truncation.unwrap_or_else(|| panic!("{limit} did not cut"));
        assert_eq!((cut.limit.as_str(), cut.limit_value), (limit, value));
        let counters = answer.counters;
        assert!(counters.seeks <= u64::from(profile.budget_seeks), "{limit}: {counters:?}");
        assert!(counters.postings <= u64::from(profile.budget_postings), "{limit}: {counters:?}");
        assert!(counters.scored <= u64::from(profile.budget_scores), "{limit}: {counters:?}");
        assert!(answer.found.len() <= profile.max_candidates as usize, "{limit}");
    }
}

#[test]
fn a_name_of_many_parts_is_searched_in_full_without_a_date() {
    let mut store = Store::new();
    let wanted = store.add(1, person("James Smith", None));
    let parts = "Edward James Smith William Arthur Philip Louis George Henry Charles";
    let parts: Vec<&str> = parts.split(' ').collect();
    for count in 3..=8 {
        let asked = pb::Query { person: Some(by_name(&parts[..count].join(" "), None)), ..Default::default() };
        let answer = store.search(&officer(), &asked);
        assert_eq!(answer.truncation, None, "{count} names: {:?}", answer.counters);
        assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), [wanted], "{count} names");
    }
}

#[test]
fn of_many_who_bear_a_name_no_more_are_looked_at_closely_than_can_be_shown() {
    let mut store = Store::new();
    let second_names =
        (b'B'..=b'Z').flat_map(|first| (b'B'..=b'Z').map(move |last| format!("{}a{}o", first as char, last as char)));
    let names = second_names.map(|second| format!("John {second} Smith")).chain(vec!["John Smith".to_owned(); 400]);
    for (number, name) in (0..).zip(names) {
        store.put(AlertId::from_time_and_random(number, [0; 10]), Some(open(person(&name, None))));
    }
    let answer =
        store.search(&officer(), &pb::Query { person: Some(by_name("John Smith", None)), ..Default::default() });
    let shown = u64::from(store.rules.search_profile().max_candidates);
    assert_eq!(
        (answer.found.len() as u64, answer.truncation.unwrap().limit.as_str()),
        (shown, explain::LIMIT_CANDIDATES)
    );
    assert!(answer.found.iter().all(|found| found.title == "JOHN SMITH"));
    assert!(answer.counters.names > 1_000, "{:?}", answer.counters);
    assert_eq!(answer.counters.scored, shown + 1, "one more than is shown tells that the answer is cut");
    assert!(answer.counters.patterns < 10, "the 625 middle names are masked: {:?}", answer.counters);
}

#[test]
fn a_record_is_scored_once_however_many_of_its_names_match() {
    let mut store = Store::new();
    let aliases = [("confirmed", "John Smith", 1970), ("alias", "Jon Smith", 1975), ("alias", "Johnny Smith", 1980)];
    store.add(1, person_alert(aliases.map(|(kind, name, year)| identity(kind, name, Some(date(year, 3, 20)))).into()));
    let answer =
        store.search(&officer(), &pb::Query { person: Some(by_name("John Smith", None)), ..Default::default() });
    assert!(answer.counters.names >= 3, "{:?}", answer.counters);
    assert_eq!((answer.found.len(), answer.counters.scored, answer.coincidences), (1, 1, 0));
}

/// So many alerts, each called as `name` says by a word of its own.
fn many(store: &mut Store, count: u64, name: impl Fn(&str) -> String) {
    let first = store.alerts.len() as u64;
    for number in 0..count {
        let word: String = [400, 20, 1]
            .map(|by| format!("{}o", b"BCDFGHJKLMNPQRSTVWXZ"[(number / by % 20) as usize] as char))
            .concat();
        store.put(AlertId::from_time_and_random(first + number, [0; 10]), Some(open(person(&name(&word), None))));
    }
}

fn undated(store: &Store, name: &str) -> SearchAnswer {
    store.search(&officer(), &pb::Query { person: Some(by_name(name, None)), ..Default::default() })
}

#[test]
fn misspellings_are_shown_until_more_bear_the_very_name_than_can_be_shown() {
    let mut store = Store::new();
    let shown = u64::from(store.rules.search_profile().max_candidates);
    many(&mut store, 50, |_| "John Snith".into());
    many(&mut store, shown - 1, |_| "John Smith".into());
    let answer = undated(&store, "John Smith");
    assert_eq!(answer.found.last().unwrap().title, "JOHN SNITH");
    many(&mut store, 2, |_| "John Smith".into());
    let answer = undated(&store, "John Smith");
    assert_eq!(
        (answer.counters.scored, answer.truncation.unwrap().limit.as_str()),
        (shown + 1, explain::LIMIT_CANDIDATES)
    );
}

#[test]
fn those_with_half_of_a_joined_name_hide_nobody_who_has_it_all() {
    for (asked, known, others) in [
        ("Mohamed Benhachem", "Mohamed Ben Hachem", "Mohamed Ben"),
        ("Mohammadhossein Saeedkhani", "Mohammad Hossein Saeedkhani", "Mohammad Hossein"),
        ("Abdulmajid Hassan", "Abdul Magid Hassan", "Hassan Abdul"),
    ] {
        let mut store = Store::new();
        many(&mut store, 1_500, |word| format!("{others} {word}"));
        let wanted = store.add(1, person(known, Some(date(1990, 3, 20))));
        let profile = pb::SearchProfile { budget_scores: 10, ..*store.rules.search_profile() };
        let query = pb::Query { person: Some(by_name(asked, None)), ..Default::default() };
        let answer = store.search_within(&officer(), &query, &profile);
        assert_eq!(
            (answer.found.first().map(|found| found.id), answer.truncation.is_some()),
            (Some(wanted), false),
            "{asked}"
        );
    }
}

#[test]
fn no_record_is_read_for_having_the_consonants_of_a_whole_name_in_one_word() {
    let mut store = Store::new();
    many(&mut store, 100, |word| format!("Michael {word}"));
    many(&mut store, 100, |word| format!("Mitchell {word}"));
    let wanted = store.add(1, person("John Michaellee", None));
    let answer = undated(&store, "Michael Lee");
    assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), [wanted]);
    assert!(answer.counters.scored == 1, "{:?}", answer.counters);
}

#[test]
fn many_who_have_a_surname_alone_hide_nobody_with_the_initial_that_is_asked_for() {
    let mut store = Store::new();
    many(&mut store, 300, |_| "Khan".into());
    let wanted = store.add(1, person("Mohammed Khan", None));
    assert_eq!(undated(&store, "M Khan").found.first().map(|found| found.id), Some(wanted));
}

#[test]
fn a_misspelt_name_comes_first_however_many_have_a_nickname_and_a_name_more() {
    let mut store = Store::new();
    many(&mut store, 300, |word| format!("Bill {word} Smith"));
    let wanted = store.add(1, person("William Snith", None));
    assert_eq!(undated(&store, "William Smith").found[0].id, wanted);
}

#[test]
fn of_many_who_have_two_words_of_a_longer_name_few_are_read() {
    let mut store = Store::new();
    many(&mut store, 1_000, |_| "عبد القادر سعيد".into());
    let whole = store.add(1, person("عبد القادر محمد كريم بن مالك", Some(date(1990, 3, 20))));
    let without_two = store.add(2, person("عبد القادر محمد كريم", Some(date(1990, 3, 20))));
    let answer = undated(&store, "عبد القادر محمد كريم بن مالك");
    assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), [whole, without_two]);
    assert!(answer.counters.patterns + answer.counters.scored < 10, "{:?}", answer.counters);
    let answer = undated(&store, "عبدالقادر محمد كريم");
    assert_eq!(answer.found[0].id, without_two);
    assert!(answer.counters.patterns + answer.counters.scored < 10, "{:?}", answer.counters);
}

#[test]
fn who_lacks_a_particle_is_not_judged_before_those_who_have_it() {
    let mut store = Store::new();
    let shown = u64::from(store.rules.search_profile().max_candidates);
    // Between equals the lower ids come first.
    many(&mut store, 300, |word| format!("Jan {word} Dijk"));
    many(&mut store, shown + 1, |_| "Jan Peter van Dijk".into());
    let answer = undated(&store, "Jan van Dijk");
    assert!(answer.found.iter().all(|found| found.title == "JAN PETER VAN DIJK"));
    assert!(answer.counters.patterns < 10, "{:?}", answer.counters);
}

#[test]
fn a_syllable_of_vietnamese_is_not_taken_for_two_names() {
    let mut store = Store::new();
    many(&mut store, 100, |word| format!("Nguyễn Văn Thành {word}"));
    let wanted = store.add(1, person("Nguyễn Văn Thuận", None));
    let answer = undated(&store, "Nguyễn Văn Thuận");
    assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), [wanted]);
    assert_eq!(answer.counters.scored, 1);
}

#[test]
fn many_who_have_two_names_of_a_long_one_hide_nobody_who_has_it_written_otherwise() {
    for (asked, known) in [
        ("Abdul Rahman Abdul Aziz Saleh", "Abdulrahman Abdulaziz Saleh"),
        ("Abdul Rahman Abdul Aziz Abdul Karim Saleh", "Abdulrahman Abdulaziz Abdulkarim Saleh"),
        ("Mohammed Saleh Ahmed Tariq Abdulrahman Abdulaziz", "عبد الرحمن عبد العزيز محمد صالح أحمد طارق"),
        ("عبدالله عبدالعزيز صالح", "عبد الله عبد العزيز صالح"),
        ("Hisham Rashid Saleh Karim Sharif Tariq", "Hicham Rachid Saleh Karim Charif Tariq"),
    ] {
        let mut store = Store::new();
        // Who has no date stands first in a list.
        let names: Vec<&str> = known.split(' ').collect();
        for (at, one) in names.iter().enumerate() {
            names[at + 1..].iter().for_each(|other| many(&mut store, 60, |_| format!("{one} {other}")));
        }
        let wanted = store.add(1, person(known, Some(date(1990, 3, 20))));
        assert_eq!(undated(&store, asked).found.first().map(|found| found.id), Some(wanted), "{asked}");
    }
}

#[test]
fn no_record_is_read_for_having_the_end_of_a_name_and_a_word_with_its_first_letter() {
    let mut store = Store::new();
    many(&mut store, 100, |word| format!("Hussain Ahmed Said {word}"));
    let wanted = store.add(1, person("Arshad Hussain", None));
    let answer = undated(&store, "Arshad Hussain");
    assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), [wanted]);
    assert!(answer.counters.scored == 1, "{:?}", answer.counters);
    for (known, asked) in [("Kim Soo Jin", "Kim Sujin"), ("Anma Maria Berg", "Annamaria Berg")] {
        let wanted = store.add(2, person(known, None));
        assert_eq!(undated(&store, asked).found.first().map(|found| found.id), Some(wanted), "{asked}");
    }
}

#[test]
fn too_many_spellings_truncate_the_search_and_the_closest_are_scored() {
    let mut store = Store::new();
    for letter in b'a'..=b'z' {
        store.add(letter, person(&format!("Orla Featherston{}", letter as char), None));
    }
    let profile = pb::SearchProfile { budget_scores: 1, ..*store.rules.search_profile() };
    let query = pb::Query { person: Some(by_name("Orla Featherstonz", None)), ..Default::default() };
    let answer = store.search_within(&officer(), &query, &profile);
    assert_eq!((answer.found[0].id, answer.counters.patterns), (id(b'z'), 8));
    assert_eq!(answer.truncation.unwrap().limit, explain::LIMIT_SCORES);
}
