//! Common names: which candidates are suppressed as likely namesakes, and which never are.

use super::store::*;
use crate::{
    alert::{AlertId, Role, Viewer},
    pb,
    search::{SearchAnswer, explain},
};

/// So many others are called like the wanted person.
const BEARERS: u8 = 240;
const NAME: &str = "John Smith";

/// Another day for each number, none near 1974.
fn some_day(number: u8) -> Option<pb::PartialDate> {
    let (year, month) = (1940 + u32::from(number % 25), 1 + u32::from(number % 12));
    Some(date(year, month, 20 + u32::from(number % 7)))
}

/// A store in which the name says little.
fn crowd() -> Store {
    let mut store = Store::new();
    for number in 0..BEARERS {
        store.add(number + 2, person(NAME, some_day(number)));
    }
    store
}

/// The id of an alert among more than a byte can number.
fn one_of_many(number: u32) -> AlertId {
    let mut bytes = [9; 16];
    bytes[..4].copy_from_slice(&number.to_be_bytes());
    AlertId::from_bytes(bytes)
}

fn ids(store: &Store, asked: pb::PersonQuery) -> Vec<AlertId> {
    store.ids(&pb::Query { person: Some(asked), ..Default::default() })
}

/// An answer with room for all who bear a name.
fn uncut(store: &Store, person: pb::PersonQuery) -> SearchAnswer {
    let profile = pb::SearchProfile { max_candidates: 2 * u32::from(BEARERS), ..*store.rules.search_profile() };
    store.search_within(&officer(), &pb::Query { person: Some(person), ..Default::default() }, &profile)
}

#[test]
fn the_whole_date_finds_the_bearer_of_the_commonest_name_with_any_one_mistake_in_the_name() {
    let mut store = crowd();
    let born = Some(date(1974, 8, 12));
    let wanted = store.add(1, person(NAME, born));
    for asked in [NAME, "Smith John", "Jon Smith", "John Smth", "Jhon Smith", "J Smith", "Johnsmith", "Smith", "John"] {
        assert_eq!(ids(&store, by_name(asked, born)), [wanted], "{asked}");
    }
}

#[test]
fn whoever_is_called_by_one_name_does_not_bear_that_name_twice() {
    let mut store = Store::new();
    for number in 0..BEARERS {
        store.add(number + 2, person("Nguyễn", some_day(number)));
    }
    let wanted = store.add(1, person("Nguyễn Văn Nguyên", Some(date(1974, 8, 12))));
    assert_eq!(ids(&store, by_name("Nguyễn Văn Nguyên", Some(date(1974, 8, 13)))), [wanted]);
}

#[test]
fn a_year_or_no_date_at_all_leaves_out_nobody_who_has_the_whole_name() {
    let mut store = crowd();
    let wanted = store.add(1, person(NAME, Some(date(1974, 8, 12))));
    let year = pb::PartialDate { year: Some(1974), ..Default::default() };
    assert_eq!(ids(&store, by_name(NAME, Some(year))), [wanted]);
    let profile = pb::SearchProfile { max_candidates: 1_000, ..*store.rules.search_profile() };
    let query = pb::Query { person: Some(by_name(NAME, None)), ..Default::default() };
    assert_eq!(store.search_within(&officer(), &query, &profile).found.len(), usize::from(BEARERS) + 1);
}

#[test]
fn a_date_that_agrees_in_part_is_believed_for_a_rare_name_only() {
    let mut store = crowd();
    let born = Some(date(1974, 8, 12));
    let (common, rare) = (store.add(1, person(NAME, born)), store.add(250, person("Orla Featherstone", born)));
    for near in [date(1974, 1, 1), date(1975, 1, 1)] {
        let query = pb::Query { person: Some(by_name(NAME, Some(near))), ..Default::default() };
        let answer = store.search(&officer(), &query);
        assert!(answer.found.is_empty(), "{near:?}");
        assert_eq!(answer.coincidences, 1, "who is left out is counted: {near:?}");
        let all = pb::PersonQuery { with_coincidences: true, ..by_name(NAME, Some(near)) };
        assert_eq!(ids(&store, all), [common], "and shown when asked for: {near:?}");
        assert_eq!(ids(&store, by_name("Orla Featherstone", Some(near))), [rare], "{near:?}");
    }
    for slip in [date(1974, 12, 8), date(1974, 8, 13), date(1975, 8, 12)] {
        assert_eq!(ids(&store, by_name(NAME, Some(slip))), [common], "the whole name with one slip: {slip:?}");
    }
}

#[test]
fn a_name_is_known_as_common_however_many_of_its_bearers_have_no_date() {
    let mut store = crowd();
    for number in 0..400 {
        store.put(one_of_many(number), Some(open(person(NAME, None))));
    }
    store.add(1, person(NAME, Some(date(1974, 8, 12))));
    assert_eq!(ids(&store, by_name(NAME, Some(date(1974, 1, 1)))), []);
}

#[test]
fn somebody_sought_by_many_is_no_coincidence_of_himself() {
    let mut store = Store::new();
    let asked = Some(date(1980, 3, 11));
    let undated: Vec<_> = (1..=5).map(|number| store.add(number, person("Orla Featherstone", None))).collect();
    let day = Some(date(1980, 3, 1));
    let dated: Vec<_> = (11..=15).map(|number| store.add(number, person("Mohamad Rezvanizadeh", day))).collect();
    assert_eq!(ids(&store, by_name("Orla Featherstone", asked)), undated);
    assert_eq!(ids(&store, by_name("Mohamed Rezvanizadeh", asked)), dated, "neither name nor date is quite the same");
}

#[test]
fn the_holder_of_a_zone_is_shown_among_coincidences_when_asked_for() {
    let mut store = crowd();
    let wanted = store.add(1, person(NAME, Some(date(1974, 1, 1))));
    let mrz = format!("P<GBRSMITH<<JOHN{}\nL898902C36GBR7408122M1204159ZE184226B<<<<<10", "<".repeat(28));
    let query = pb::Query { mrz, ..Default::default() };
    assert_eq!(store.ids(&query), []);
    assert_eq!(store.ids(&pb::Query { mrz_with_coincidences: true, ..query }), [wanted]);
}

#[test]
fn a_name_that_is_not_believed_does_not_hide_another_name_of_the_same_alert() {
    // The misused identity is a common name without a date; the subject's own name is
    // misspelt in the query's other half, with the whole date.
    let mut store = crowd();
    let wanted = store.add(
        1,
        person_alert(vec![
            identity("misused", NAME, None),
            identity("confirmed", "John Smythe", Some(date(1974, 8, 12))),
        ]),
    );
    let query = pb::Query { person: Some(by_name(NAME, Some(date(1974, 8, 12)))), ..Default::default() };
    let answer = store.search(&officer(), &query);
    let found: Vec<_> = answer.found.iter().map(|found| (found.id, found.identity_kind.as_str())).collect();
    assert_eq!(found, [(wanted, "confirmed")]);
}

#[test]
fn whose_number_is_in_the_alert_is_met_by_no_coincidence() {
    let mut store = crowd();
    let mut wanted = person(NAME, Some(date(1974, 8, 12)));
    wanted.identities.as_mut().unwrap().identities[0].documents.push(pb::IdentityDocument {
        r#type: code("document-type", "passport"),
        issuing_country: party("GB"),
        number: "533190426".into(),
        ..Default::default()
    });
    let wanted = store.add(1, wanted);
    let query = pb::Query {
        document: Some(pb::DocumentQuery { number: "533190426".into(), ..Default::default() }),
        person: Some(by_name(NAME, Some(date(1974, 1, 1)))),
        ..Default::default()
    };
    let answer = store.search(&officer(), &query);
    assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), [wanted]);
    let explanation = &answer.found[0].explanation;
    assert_eq!((explanation.number_kind.as_str(), explanation.date.as_str()), ("document", explain::DATE_YEAR));
    assert_eq!(explanation.tokens.len(), 2, "the name is explained beside the number");
}

#[test]
fn hidden_bearers_make_a_name_no_commoner() {
    // Only the bearers that the caller may see are counted: a foreign caller without covert rights is answered as if
    // the covert ones were not there.
    let mut store = Store::new();
    let wanted = store.add(1, person(NAME, Some(date(1974, 8, 12))));
    for number in 0..BEARERS {
        store.add_covert(number + 2, person(NAME, some_day(number)));
    }
    let query = pb::Query { person: Some(by_name(NAME, Some(date(1974, 1, 1)))), ..Default::default() };
    let ids = |viewer: &_| store.search(viewer, &query).found.iter().map(|found| found.id).collect::<Vec<_>>();
    assert_eq!(ids(&officer()), [], "whoever sees them all knows how common the name is");
    assert_eq!(ids(&Viewer::new(caller("GB", Role::SearchOpen), None)), [wanted]);
}

#[test]
fn a_record_without_a_date_is_shown_to_whoever_bears_its_whole_name() {
    let mut store = Store::new();
    let wanted = store.add(1, person("Orla Featherstone", None));
    let born = Some(date(1974, 8, 12));
    let whole = ["Orla Featherstone", "Featherstone, Orla", "ORLA FÉATHERSTONE"];
    let near = ["Orla Featherstome", "Orla Mary Featherstone"];
    for asked in whole.iter().chain(&near) {
        assert_eq!(ids(&store, by_name(asked, born)), [wanted], "{asked}: nobody else has either name");
    }
    // Each of its parts is now that of some others, who are called otherwise.
    for number in 0..15 {
        store.add(10 + number, person(&format!("Orla {}", ["Keller", "Silva"][usize::from(number % 2)]), born));
        store.add(40 + number, person(&format!("{} Featherstone", ["Martin", "Paulo"][usize::from(number % 2)]), born));
    }
    let elsewhen = Some(date(1988, 3, 1));
    for asked in whole {
        assert_eq!(ids(&store, by_name(asked, elsewhen)), [wanted], "{asked}");
    }
    // Two doubts: no date, and not quite the name.
    for asked in near {
        let query = pb::Query { person: Some(by_name(asked, elsewhen)), ..Default::default() };
        let answer = store.search(&officer(), &query);
        assert_eq!((answer.found.len(), answer.coincidences), (0, 1), "{asked}: left out, and counted");
        let all = pb::PersonQuery { with_coincidences: true, ..by_name(asked, elsewhen) };
        assert_eq!(ids(&store, all), [wanted], "{asked}: shown when asked for");
    }
    // Its rarest part is now common: somebody else of the name is to be expected, though nobody has come yet.
    for number in 100..160 {
        let other = [identity("confirmed", "Orla Brandt", born), identity("alias-good", "Inge Featherstone", born)];
        store.add(number, person_alert(other.into()));
    }
    let query = pb::Query { person: Some(by_name(whole[0], elsewhen)), ..Default::default() };
    let shipped = *store.rules.search_profile();
    for (coincidence_ppm_max, found, left_out) in [(shipped.coincidence_ppm_max, 0, 1), (500_000, 1, 0)] {
        let profile = pb::SearchProfile { coincidence_ppm_max, ..shipped };
        let answer = store.search_within(&officer(), &query, &profile);
        assert_eq!((answer.found.len(), answer.coincidences), (found, left_out), "{coincidence_ppm_max}");
    }
}

#[test]
fn a_common_name_alone_and_a_date_are_no_evidence_against_somebody_who_has_two_names() {
    let born = Some(date(1974, 8, 12));
    let mut store = Store::new();
    let wanted = store.add(1, person("Robert", born));
    let query = pb::Query { person: Some(by_name("Robert Lewis", born)), ..Default::default() };
    assert_eq!(store.ids(&query), [wanted], "few are called so and nothing else");
    for number in 0..6_000 {
        store.put(one_of_many(number), Some(open(person("Robert", some_day(number as u8)))));
    }
    let answer = store.search(&officer(), &query);
    assert_eq!((answer.found.len(), answer.coincidences), (0, 1));
    assert_eq!(ids(&store, by_name("Robert", born)), [wanted], "all that was asked for agrees");
}

#[test]
fn a_common_name_is_as_common_where_a_form_has_it_twice() {
    let mut store = Store::new();
    for number in 0..BEARERS {
        store.add(number + 2, person("Khan", some_day(number)));
    }
    store.add(1, person("Khan", Some(date(1974, 8, 12))));
    for asked in ["Khan", "Khan Khan"] {
        let person = Some(by_name(asked, Some(date(1974, 1, 1))));
        let answer = store.search(&officer(), &pb::Query { person, ..Default::default() });
        assert_eq!((answer.found.len(), answer.coincidences), (0, 1), "{asked}");
    }
}

#[test]
fn a_misspelt_rare_name_is_found_among_many_undated_bearers_of_the_other() {
    let mut store = Store::new();
    for number in 0..BEARERS {
        let surname = ["Smith", "Jones", "Taylor", "Brown"][usize::from(number % 4)];
        store.add(number + 2, person(&format!("John {surname}"), None));
    }
    // The last of the list.
    let wanted = store.add(u8::MAX, person("John Wisniewski", None));
    assert_eq!(ids(&store, by_name("John Wisniewsxi", Some(date(1974, 8, 12)))), [wanted]);
}

#[test]
fn a_misread_digit_of_a_zone_finds_whoever_was_born_on_new_years_day() {
    let mut store = Store::new();
    let wanted = store.add(1, person("Orla Featherstone", Some(date(1974, 1, 1))));
    // 740101 with its check digit 9, read as 040101.
    let mrz = format!("P<GBRFEATHERSTONE<<ORLA{}\nL898902C36GBR0401019F1204159ZE184226B<<<<<10", "<".repeat(21));
    assert_eq!(store.ids(&pb::Query { mrz, ..Default::default() }), [wanted]);
}

#[test]
fn who_lacks_a_name_is_shown_without_a_date_while_few_lack_the_same() {
    let mut store = Store::new();
    for number in 0..BEARERS {
        store.add(number + 10, person("John James", Some(date(1940 + u32::from(number % 25), 3, 20))));
    }
    let few = [store.add(1, person("James Behagan", None)), store.add(2, person("Behagan, John", None))];
    let asked = by_name("John James Behagan", None);
    let query = pb::Query { person: Some(asked.clone()), ..Default::default() };
    let answer = store.search(&officer(), &query);
    assert_eq!(answer.found.iter().map(|found| found.id).collect::<Vec<_>>(), few, "the surname is theirs");
    assert_eq!((answer.coincidences, answer.truncation), (BEARERS.into(), None), "who is left out is counted");
    let whole = store.add(3, person("John James Behagan", None));
    assert_eq!(ids(&store, asked.clone())[0], whole);
    let all = pb::PersonQuery { with_coincidences: true, ..asked };
    assert_eq!(uncut(&store, all).found.len(), usize::from(BEARERS) + few.len() + 1, "and shown when asked for");
    let two = store.search(&officer(), &pb::Query { person: Some(by_name("John James", None)), ..Default::default() });
    assert_eq!(two.coincidences, 0, "whoever has all that was asked for is none");
}

#[test]
fn whoever_has_the_initial_of_a_name_does_not_lack_it() {
    for (known, asked) in [("John R Smith", "John Robert Smith"), ("John E Smith", "John Edward Smith")] {
        let mut store = crowd();
        let wanted = store.add(1, person(known, None));
        assert_eq!(ids(&store, by_name(asked, None)), [wanted], "{asked}");
    }
}

#[test]
fn a_title_is_no_name_that_anybody_lacks() {
    let store = crowd();
    for asked in ["Miss John Smith", "SMITH JOHN MSTR", "Dr. John Smith", "Prof. John Smith"] {
        let answer = uncut(&store, by_name(asked, None));
        assert_eq!((answer.found.len(), answer.coincidences), (usize::from(BEARERS), 0), "{asked}");
    }
}

#[test]
fn who_lacks_a_name_is_shown_who_may_be_called_so_otherwise() {
    let mut store = Store::new();
    for number in 0..BEARERS {
        store.add(number + 10, person(["David Moshe Cohen", "Harpreet Gill"][usize::from(number % 2)], None));
    }
    let wanted = store.add(1, person("David Moshe Cohen Vaitzman", None));
    assert_eq!(ids(&store, by_name("David Moshe Cohen Weizman", None)), [wanted], "one name in two spellings");
    assert_eq!(ids(&store, by_name("Harpreet Kaur Gill", None)).len(), usize::from(BEARERS) / 2, "many leave KAUR out");
    let others = uncut(&store, by_name("David Moshe Cohen Levy", None));
    assert_eq!(others.coincidences, u32::from(BEARERS) / 2 + 1, "only the common names match");
}

#[test]
fn hidden_alerts_that_lack_a_name_make_nobody_a_coincidence() {
    let mut store = Store::new();
    let wanted = store.add(1, person("John James", None));
    for number in 0..BEARERS {
        store.add_covert(number + 10, person("John James", None));
    }
    let query = pb::Query { person: Some(by_name("John James Behagan", None)), ..Default::default() };
    let ids = |viewer: &_| store.search(viewer, &query).found.iter().map(|found| found.id).collect::<Vec<_>>();
    assert_eq!(ids(&officer()), []);
    assert_eq!(ids(&Viewer::new(caller("GB", Role::SearchOpen), None)), [wanted]);
}
