//! Published watch lists.

use std::io::Cursor;

use alert_base::time::CivilDate;
use alert_formats::{
    Error,
    lists::{Destination, Entry, Format, Item, Listing, NameKind, Reader, Subject, Summary},
};
use alert_proto::v1 as pb;
use proptest::{prelude::*, test_runner::RngSeed};
use serde_json::{Value, json};

use crate::{
    damage::{damage, damaged},
    files::{assert_has, encodings, gzip},
};

pub const TODAY: CivilDate = CivilDate { year: 2026, month: 8, day: 4 };

pub fn sample(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/tests/samples/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

pub fn expected(name: &str) -> Value {
    serde_json::from_slice(&sample(name)).unwrap()
}

/// An object without its nulls and empty lists, as in the expected results.
pub fn compact(mut value: Value) -> Value {
    value.as_object_mut().unwrap().retain(|_, field| !field.is_null() && *field != json!([]) && *field != "");
    value
}

pub fn read(files: &[Vec<u8>]) -> Result<(Vec<Item>, Summary), Error> {
    let (mut reader, mut items) = (Reader::new(TODAY), Vec::new());
    let mut visit = |item| {
        items.push(item);
        Ok(())
    };
    for file in files {
        if reader.read(Cursor::new(file.clone()), &mut visit)?.is_some() {
            return Err(Error::Unsupported("not a published list".into()));
        }
    }
    let summary = reader.finish(&mut visit)?;
    Ok((items, summary))
}

pub fn entries(file: Vec<u8>) -> Vec<Entry> {
    let entry = |item| match item {
        Item::Entry(entry) => *entry,
        other => panic!("{other:?}"),
    };
    read(&[file]).unwrap().0.into_iter().map(entry).collect()
}

fn refusal(file: impl Into<Vec<u8>>) -> String {
    read(&[file.into()]).unwrap_err().to_string()
}

/// The alert under rules that know no code for lists.
pub fn alert(entry: &Entry) -> pb::Alert {
    let (code_lists, minimum_fields) = Default::default();
    Destination { source: "LIST".into(), authority: "nca".into(), code_lists, minimum_fields, today: TODAY }
        .alert(entry)
}

fn as_json(entry: &Entry) -> Value {
    let date = |date: &pb::BirthDate| {
        let qualifier = date.qualifier.as_ref().map(|code| &code.value);
        let (year, month, day, to) = (date.year, date.month, date.day, date.year_to);
        compact(json!({
            "year": year, "month": month, "day": day, "qualifier": qualifier, "year_to": to, "as_given": date.as_given,
        }))
    };
    let names = entry.names.iter().map(|name| {
        let kind = match name.kind {
            NameKind::OriginalScript => "original-script".to_owned(),
            NameKind::WeakAlias => "alias-low".to_owned(),
            NameKind::Alias if entry.listing == Listing::UnSanctions => "alias-good".to_owned(),
            other => format!("{other:?}").to_lowercase(),
        };
        compact(json!({ "text": name.text(), "kind": kind, "birth_date": name.birth_date.as_ref().map(date) }))
    });
    let documents = entry.documents.iter().map(|document| {
        let kind = document.kind.map(|kind| kind.replace("identity-card", "national-id"));
        compact(json!({ "type": kind, "number": document.number, "country": document.country }))
    });
    let is_ship = entry.subject == Subject::Ship;
    compact(json!({
        "ref": entry.reference, "kind": format!("{:?}", entry.subject).to_lowercase(), "names": Vec::from_iter(names),
        "birth_dates": Vec::from_iter(entry.birth_dates.iter().map(date)), "gender": entry.gender,
        "nationalities": (!is_ship).then_some(&entry.countries), "flag": entry.countries.first().filter(|_| is_ship),
        "documents": Vec::from_iter(documents), "imo": entry.numbers.first(), "height_cm": entry.height_cm,
        "measures": entry.measures, "former_refs": entry.former_references,
        "travel_ban": (!entry.measures.is_empty()).then_some(entry.listing == Listing::TravelBan),
    }))
}

pub const SAMPLES: [&str; 8] = [
    "uk-sanctions/day1.xml",
    "uk-sanctions/day1.csv",
    "un-consolidated/list.xml",
    "interpol/red-details.ndjson",
    "interpol/red-list-cut.json",
    "interpol/yellow-detail.json",
    "interpol/un-person-detail.json",
    "ftm/entities.ftm.json",
];

#[test]
fn every_sample_gives_its_expected_entries() {
    for name in SAMPLES {
        let expected = expected(&format!("{}.expected.json", name.split('.').next().unwrap()));
        let (read, summary) = (entries(sample(name)), read(&[sample(name)]).unwrap().1);
        assert_eq!(summary.partial.is_some(), expected["complete"] == false, "{name}");
        if expected["generated"].is_string() {
            assert_has(&summary.date.unwrap().to_string(), "2026-08-04T");
        }
        assert_eq!(read.len(), expected["entries"].as_array().unwrap().len(), "{name}");
        for (entry, expected) in read.iter().zip(expected["entries"].as_array().unwrap()) {
            let mut expected = expected.clone();
            let mut take = |key: &str| expected.as_object_mut().unwrap().remove(key).unwrap_or_default();
            let notes = entry.notes.join("\n");
            take("un_reference").as_str().into_iter().for_each(|reference| assert_has(&notes, reference));
            take("missing")["place"].as_str().into_iter().for_each(|place| assert_has(&notes, place));
            take("listed").as_str().into_iter().for_each(|date| assert_eq!(entry.listed, date.parse().ok()));
            take("updated");
            assert_eq!(entry.flaws.iter().any(|flaw| flaw.flag == "unknown-country"), take("warnings").is_array());
            for (index, warrant) in take("warrants").as_array().into_iter().flatten().enumerate() {
                assert_eq!(entry.charges[index].country, warrant["country"].as_str());
                assert_has(&entry.charges[index].text, warrant["charge"].as_str().unwrap());
            }
            assert_eq!(as_json(entry), expected, "{name}");
        }
    }
}

#[test]
fn a_list_keeps_its_time_of_day() {
    let time = |name| read(&[sample(name)]).unwrap().1.date.unwrap().to_string();
    assert_eq!(time("uk-sanctions/day1.xml"), "2026-08-04T00:00:00Z");
    assert_eq!(time("un-consolidated/list.xml"), "2026-08-04T00:00:09.554Z");
    assert_eq!(time("ftm/entities.ftm.json"), "2026-08-04T08:00:01Z");
}

#[test]
fn encodings_and_gzip_give_the_same_entries() {
    for name in SAMPLES {
        let text = String::from_utf8(sample(name)).unwrap();
        for file in encodings(&text).into_iter().chain([gzip(text.as_bytes())]) {
            assert_eq!(entries(file), entries(sample(name)), "{name}");
        }
    }
}

#[test]
fn only_a_travel_ban_refuses_entry() {
    let actions =
        |name| Vec::from_iter(entries(sample(name)).iter().map(|it| alert(it).action.unwrap().action.unwrap().value));
    assert_eq!(actions(SAMPLES[0]), ["refuse-entry", "report-presence", "refer-to-border-force", "report-presence"]);
    assert!(SAMPLES[2..].iter().flat_map(|name| actions(name)).all(|action| action != "refuse-entry"));
}

#[test]
fn an_entry_beyond_the_limits_of_the_store_keeps_its_names_and_dates() {
    let names: String = (0..144).map(|number| format!("<Name><Name6>Alias{number}</Name6></Name>")).collect();
    let dates: String = (1950..1970).map(|year| format!("<DOB>dd/mm/{year}</DOB>")).collect();
    let file = format!(
        "<Designations><Designation><UniqueID>A1</UniqueID><IndividualEntityShip>Individual</IndividualEntityShip>\
         <Names><Name><Name6>{}</Name6><NameType>Primary name</NameType></Name>{names}</Names>\
         <IndividualDetails><Individual><DOBs>{dates}<DOB>31/02/1971</DOB></DOBs></Individual></IndividualDetails>\
         </Designation></Designations>",
        "Тарвеников ".repeat(20)
    );
    let entry = &entries(file.into())[0];
    assert_eq!(Vec::from_iter(entry.flaws.iter().map(|flaw| flaw.flag)), ["shortened", "unreadable-field"]);
    let identities = alert(entry).identities.unwrap().identities;
    assert!(identities.iter().all(|identity| identity.names.len() <= 32 && identity.birth_dates.len() <= 16));
    assert!(identities[0].names[0].full_text.len() <= 256);
    assert!(identities.iter().flat_map(|identity| &identity.names).any(|name| name.full_text == "Alias143"));
    assert!(identities.iter().flat_map(|identity| &identity.birth_dates).any(|date| date.year == Some(1971)));
}

#[test]
fn a_delta_names_deletions_renames_and_documents_of_other_entries() {
    let orphan =
        r#"{"op":"ADD","entity":{"id":"d","schema":"Passport","properties":{"holder":["p9"],"number":["X1"]}}}"#;
    let (items, summary) = read(&[[sample("ftm/entities.delta.json"), format!("\n{orphan}").into()].concat()]).unwrap();
    assert_eq!(summary.format, Some(Format::FollowTheMoneyDelta));
    let [Item::Deleted(deleted), Item::Entry(person), Item::Entry(ship), Item::Documents(holder, _)] = &items[..]
    else {
        panic!("{items:?}")
    };
    assert_eq!((&**deleted, &*person.former_references[0], &**holder), ("inv-p1", "inv-p1", "p9"));
    assert_eq!((person.documents.len(), &ship.countries[..]), (1, &["KM"][..]));
}

#[test]
fn details_replace_the_summaries_of_pages() {
    let (items, summary) = read(&[sample(SAMPLES[4]), sample(SAMPLES[3])]).unwrap();
    assert_eq!(items, read(&[sample(SAMPLES[3])]).unwrap().0);
    assert_eq!(summary.partial.unwrap(), "the files hold 3 of 412 notices");
}

#[test]
fn entities_deep_nesting_and_huge_entries_are_refused() {
    assert_has(&refusal("<!DOCTYPE d [<!ENTITY a \"aaaa\">]><Designations>&a;</Designations>"), "DOCTYPE");
    assert_has(&refusal("<Designations>&a;</Designations>"), "is not defined");
    assert_has(&refusal(format!("<Designations>{}", "<a>".repeat(40))), "nested");
    assert_has(&refusal(format!("<Designations><Designation>{}", "<a/>".repeat(70_000))), "elements");
    assert_has(&refusal(format!("<Designations><Designation>{}", "a".repeat(5 << 20))), "larger than 4 MiB");
    assert_has(&refusal(sample("interpol/refusal.html")), "HTML page");
    assert_has(&refusal(sample("uk-sanctions/cut-off.xml")), "truncated");
    let deep = format!("{{\"entity_id\":{}{}}}", "[".repeat(200), "]".repeat(200));
    assert!(matches!(read(&[deep.into()]).unwrap().0[..], [Item::Unreadable { reference: None, .. }]));
}

/// A cut at the end of a line of NDJSON or CSV leaves a valid file, which only the limit on removals can catch.
#[test]
fn a_truncated_file_is_never_a_shorter_list() {
    for name in SAMPLES {
        let (file, whole) = (sample(name), entries(sample(name)).len());
        let is_within_line = |end: &usize| !file[end - 1..=*end].iter().any(|byte| b"\r\n".contains(byte));
        for end in (1..file.len()).step_by(97).filter(|end| name.ends_with("xml") || is_within_line(end)) {
            let Ok((items, _)) = read(&[file[..end].to_vec()]) else { continue };
            let is_noticed = items.iter().any(|item| matches!(item, Item::Unreadable { reference: None, .. }));
            assert!(is_noticed || items.len() == whole, "{name} cut at {end}");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 48,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_damaged_list_gives_storable_names_or_a_one_line_error(damage in damage()) {
        for name in SAMPLES.into_iter().chain(["ftm/entities.delta.json"]) {
            match read(&[damaged(sample(name), &damage)]) {
                Err(error) => prop_assert_eq!(error.to_string().lines().count(), 1),
                Ok((items, _)) => for item in items {
                    let Item::Entry(entry) = item else { continue };
                    prop_assert!(!alert(&entry).core.unwrap().source.unwrap().reference.is_empty());
                    let mut characters = entry.names.iter().flat_map(|name| name.last.chars());
                    prop_assert!(!characters.any(|next| alert_base::text::is_forbidden(next, false)));
                },
            }
        }
    }
}
