//! Strong and possible candidates.

use super::store::*;
use crate::{
    alert::AlertId,
    pb,
    search::Grade::{self, Possible, Strong},
};

fn graded(store: &Store, query: &pb::Query) -> Vec<(AlertId, Grade)> {
    store.search(&officer(), query).found.iter().map(|found| (found.id, found.grade)).collect()
}

fn named(name: &str, born: Option<pb::PartialDate>) -> pb::Query {
    pb::Query { person: Some(by_name(name, born)), ..Default::default() }
}

fn add_namesakes(store: &mut Store, name: &str, count: u8) {
    (100..100 + count).for_each(|number| _ = store.add(number, person(name, Some(date(1930, 3, 20)))));
}

#[test]
fn a_common_name_needs_its_date_to_be_strong() {
    let (mut store, born) = (Store::new(), Some(date(1974, 8, 12)));
    let wanted = store.add(1, person("John Smith", born));
    assert_eq!(graded(&store, &named("John Smith", None)), [(wanted, Strong)]);
    add_namesakes(&mut store, "John Smith", 150);
    assert_eq!(graded(&store, &named("John Smith", born)), [(wanted, Strong)]);
    assert_eq!(graded(&store, &named("John Smith", Some(date(1974, 8, 13)))), [(wanted, Possible)]);
    assert_eq!(graded(&store, &named("John Smith", None))[0], (wanted, Possible));
}

#[test]
fn a_strong_name_comes_before_a_number_of_another_country() {
    let (mut store, born) = (Store::new(), Some(date(1974, 8, 12)));
    let foreign = store.add(1, passport("533190426", "FR"));
    let holder = store.add(2, person("Orla Featherstone", born));
    let stolen = store.add(3, passport("533190426", "GB"));
    let document = pb::DocumentQuery { number: "533190426".into(), issuing_country: party("GB"), ..Default::default() };
    let query = pb::Query { document: Some(document), ..named("Orla Featherstone", born) };
    assert_eq!(graded(&store, &query), [(stolen, Strong), (holder, Strong), (foreign, Possible)]);
}

#[test]
fn an_agreeing_year_never_hides_a_candidate_or_lowers_its_grade() {
    let (year, mut shown) = (Some(pb::PartialDate { year: Some(1974), ..Default::default() }), 0);
    for namesakes in [0, 3, 10, 30, 150] {
        let mut store = Store::new();
        let wanted = store.add(1, person("John Paul Smith", year));
        add_namesakes(&mut store, "John Paul Smith", namesakes);
        for name in ["John Paul Smith", "John Smith", "Jon Snith", "J Smith", "Smith", "John Paul Smith Kane"] {
            let grade = |born| graded(&store, &named(name, born)).into_iter().find(|it| it.0 == wanted).map(|it| it.1);
            let Some(undated) = grade(None) else { continue };
            shown += 1;
            for born in [year, Some(date(1974, 8, 12))] {
                assert!(grade(born).is_some_and(|dated| dated <= undated), "{name} {born:?} among {namesakes}");
            }
        }
    }
    assert!(shown >= 20, "{shown}");
}

#[test]
fn another_middle_name_is_another_person_unless_the_date_agrees() {
    for (stored, asked) in [
        ("Timur Olegovich Vardzhanoev", "Timur Stepanovich Vardzhanoev"),
        ("Edmund K Thrapstow", "Edmund R Thrapstow"),
        ("Imogen Ruth Pelloway", "Imogen Clare Pelloway"),
        ("Nasir Yusuf Dalbarani", "Nasir Khalid Dalbarani"),
    ] {
        let (mut store, born) = (Store::new(), Some(date(1974, 8, 12)));
        store.add(1, person(stored, born));
        assert_eq!([None, born].map(|born| graded(&store, &named(asked, born)).len()), [0, 1], "{asked}");
    }
}

#[test]
fn a_nickname_finds_a_record_whose_short_surname_is_mistyped() {
    let mut store = Store::new();
    store.add(1, person("William Kopf", Some(date(1974, 8, 12))));
    let year = Some(pb::PartialDate { year: Some(1974), ..Default::default() });
    assert_eq!(graded(&store, &named("Bill Kopd", year)).len(), 1);
}

#[test]
fn a_joined_name_finds_a_record_whose_short_surname_differs() {
    for (stored, asked) in [
        ("Ji-woo Lee", "Rhee Jiwoo"),
        ("Seung-hyun Lee", "Rhee Seunghyun"),
        ("Ha-eun Lim", "Im Haeun"),
        ("Tae-min Roh", "Noh Taemin"),
        ("Min-jun Kim", "Kin Minjun"),
        ("Yi Bo Wang", "Wamg Yibo"),
    ] {
        let mut store = Store::new();
        store.add(1, person(stored, Some(date(1975, 3, 14))));
        assert_eq!(graded(&store, &named(asked, None)).len(), 1, "{asked}");
    }
}

#[test]
fn a_second_surname_in_place_of_a_middle_name_is_counted() {
    let mut store = Store::new();
    store.add(1, person("Imogen Ruth Pelloway", None));
    for born in [None, Some(date(1975, 3, 14))] {
        assert_eq!(store.search(&officer(), &named("Imogen Smith-Pelloway", born)).coincidences, 1);
    }
}

#[test]
fn a_date_does_not_hide_an_undated_record_with_a_rare_surname() {
    let mut store = Store::new();
    let wanted = store.add(1, person("Erwan Bruchel", None));
    for born in [None, Some(date(1980, 5, 6))] {
        assert_eq!(graded(&store, &named("Bruchel", born)), [(wanted, Possible)]);
    }
}
