//! Values that a passenger list's reader doubts. The node must search their likely reading, or say that it has not.

use std::io::Cursor;

use alert_base::time::CivilDate;
use alert_formats::manifest::Reader;
use proptest::{prelude::*, sample::select, test_runner::RngSeed};

use super::store::*;
use crate::{
    codec, pb,
    search::{Normaliser, index::name_entry::NameEntry, names::NameIndex, query::parse_on},
    state::{MemoryView, family::Family},
};

const TODAY: CivilDate = CivilDate { year: 2026, month: 8, day: 4 };

fn named(name: &str, born: Option<pb::PartialDate>) -> pb::Query {
    pb::Query { person: Some(by_name(name, born)), ..Default::default() }
}

#[test]
fn the_likely_reading_is_found() {
    let born = Some(date(1958, 3, 14));
    for (stored, asked, asked_born) in [
        ("Martin Fenwold", "Martin Fenwold", Some(date(2058, 3, 14))),
        ("Martin Fenwold", "Martin Fenwold", Some(date(1958, 14, 3))),
        ("Björn Grünböck", "BjÃ¶rn GrÃ¼nbÃ¶ck", born),
        ("Åsa Öjvind", "Ã…sa Ã–jvind", born),
        ("JÃ¶rg KÃ¤sbÃ¼hl", "Joerg Kaesbuehl", born),
        ("Ð“Ð»ÐµÐ± ÐžÑ€Ð»ÐµÐ½Ð´", "Gleb Orlend", born),
    ] {
        let mut store = Store::new();
        let wanted = store.add(1, person(stored, born));
        let answer = store.search(&officer(), &named(asked, asked_born));
        let found = Vec::from_iter(answer.found.iter().map(|it| (it.id, &*it.explanation.date)));
        assert_eq!((found, answer.truncation), (vec![(wanted, "exact")], None), "{asked}");
    }
}

#[test]
fn a_double_encoded_name_that_an_earlier_release_indexed_is_repaired_at_start() {
    let mut store = Store::new();
    let writes = store.change(id(1), Some(open(person("JÃ¶rg KÃ¤sbÃ¼hl", None))));
    let names = |is_earlier: bool| {
        let mut view = MemoryView::default();
        view.write(
            writes
                .iter()
                .cloned()
                .map(|(family, key, mut value)| {
                    if let Some(value) = value.as_mut().filter(|_| is_earlier && family == Family::Names) {
                        let mut entry: NameEntry = codec::decode(value).unwrap();
                        entry.identities[0].names.truncate(1);
                        *value = codec::encode(&entry);
                    }
                    (family, key, value)
                })
                .collect::<Vec<_>>(),
        );
        let index = NameIndex::load(&view).unwrap();
        let head = crate::search::index::key::Head {
            normaliser: Normaliser::default().version(),
            partition: crate::alert::Partition::Open,
        };
        Vec::from_iter(index.layers(head)[0].segment.words.iter().map(|word| word.token.original.to_string()))
    };
    assert!(names(true).contains(&"KÄSBÜHL".to_owned()) && names(true) == names(false), "{:?}", names(true));
}

/// A real value, or one to three odd pieces with or without it.
fn value(real: &'static str, odd: &'static [&'static str]) -> impl Strategy<Value = String> {
    let pieces = prop::collection::vec(prop_oneof![Just(real), select(odd)], 1..=3);
    prop_oneof![2 => Just(real.to_owned()), 1 => (pieces, select(&["", " "][..])).prop_map(|(it, gap)| it.join(gap))]
}

const ODD_NAMES: &[&str] = &[
    "TBA",
    "to be advised",
    "same",
    "XXX",
    "NO NAME",
    "Unknown",
    "Baby",
    "PAX",
    "MR",
    "J",
    "7",
    "0",
    "AB1234567",
    "?",
    "\u{fffd}",
    "#REF!",
    "#SPILL!",
    "Ã¼",
    "Ãëåá",
    "Ð\u{201c}Ð",
    "&uuml;",
    "□",
    "^",
    "-do-",
    "Infant",
    "FNU",
    "undefined",
    "Unbekannt",
    "£",
];
const ODD_NUMBERS: &[&str] = &[
    "TBA",
    "0000",
    "XXXX",
    "*",
    "PASSPORT",
    "SMITH",
    "see page",
    "5.33E+08",
    "?",
    "#SPILL!",
    "Ã¼",
    "1234",
    "####",
    "•••",
    "_",
];

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 3_000,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    /// gRPC, HTTP, batches and `alertctl` all reach the store through this parser.
    #[test]
    fn no_value_that_screen_doubts_is_a_plain_no_hit(
        names in (value("Maud", ODD_NAMES), value("Orlend", ODD_NAMES)),
        number in value("QK7730415", ODD_NUMBERS),
        born in prop_oneof![Just((1971, 3, 4)), (select(&[1753, 1849, 1971, 2026, 2058, 2514][..]), 1..14_u32, 1..33_u32)],
        is_joined in prop::bool::ANY,
    ) {
        let ((given, surname), (year, month, day)) = (names, born);
        let mut reader = Reader::new(TODAY);
        let row = format!("{surname},{given},{day:02}/{month:02}/{year},{number}");
        reader.read("list", Cursor::new(format!("Surname,Forenames,Date of birth,Document number\n{row}\n")));
        let is_doubted = reader.into_lists()[0].manifest.travellers.iter().any(|it| !it.problems.is_empty());

        let names = if is_joined { vec![format!("{given} {surname}")] } else { vec![given.clone(), surname.clone()] };
        let query = pb::Query {
            person: Some(pb::PersonQuery { names, birth_date: Some(date(year, month, day)), ..Default::default() }),
            document: Some(pb::DocumentQuery { number, ..Default::default() }),
            ..Default::default()
        };
        let is_plain = parse_on(&query, TODAY.year, TODAY, Normaliser::default()).is_ok_and(|parsed| {
            let store = Store::new();
            store.search_parsed(&officer(), &parsed, store.rules.search_profile()).truncation.is_none()
        });
        prop_assert!(!is_doubted || !is_plain, "{row}");
        prop_assert!(is_plain || row != "Orlend,Maud,04/03/1971,QK7730415");
    }
}

#[test]
fn a_programs_default_date_hides_nobody() {
    let real = date(1961, 10, 9);
    for (stored, asked) in [(real, date(1970, 1, 1)), (real, date(2026, 8, 4)), (date(1970, 1, 1), real)] {
        let mut store = Store::new();
        let wanted = store.add(1, person("Dennis Harlane", Some(stored)));
        let parsed = parse_on(&named("Dennis Harlane", Some(asked)), TODAY.year, TODAY, Normaliser::default()).unwrap();
        let answer = store.search_parsed(&officer(), &parsed, store.rules.search_profile());
        assert_eq!(Vec::from_iter(answer.found.iter().map(|it| it.id)), [wanted], "{stored:?} by {asked:?}");
    }
}

#[test]
fn the_zone_of_a_russian_internal_passport_is_read() {
    let mrz = "PNRUSWERBAT32V<<7RIQ<IL9I3<<<<<<<<<<<<<<<<<<\n4618305720RUS7509247M<<<<<<<9190815770064<78";
    let mut store = Store::new();
    let wanted = store.add(1, person("Юрий Ильич Щербатчёв", Some(date(1975, 9, 24))));
    assert_eq!(store.ids(&pb::Query::mrz(mrz)), [wanted]);
    let parsed = parse_on(&pb::Query::mrz(mrz), TODAY.year, TODAY, Normaliser::default()).unwrap();
    assert!(parsed.numbers.iter().any(|it| it.number == "4619830572"));
}
