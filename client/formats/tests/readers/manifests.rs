//! Passenger and crew lists.

use std::io::Cursor;

use alert_formats::manifest::{Manifest, Reader, Traveller};
use alert_proto::v1 as pb;
use proptest::{prelude::*, test_runner::RngSeed};
use serde_json::{Value, json};

use crate::{
    damage::{damage, damaged},
    files::{assert_has, sheet, workbook},
    lists::{TODAY, compact, expected, sample},
    planted,
};

const TABLE: &str = "Flight ZZ417\nLast name;First name;DOB;Passport no;Visa number;Seat;Meal\n\
                     Voskrellin;Odmar;09/03/1981;ZX0000552;ZV0000019;12A;fish\nThawzelin;FNU;11-May-24;;;12B;\n";
const ZONES: &str = "P<SWEVOSKRELLIN<<ODMAR<TEVIL<<<<<<<<<<<<<<<<\nZX00005520SWE8103090M3103080<<<<<<<<<<<<<<00\n\n\
                     I<IRLZX00007330<<<<<<<<<<<<<<<\n3802280F2901010IRL<<<<<<<<<<<0\nHALVERIDGE<<ISOLT<<<<<<<<<<<<<\n";

fn read_all(files: impl IntoIterator<Item = Vec<u8>>) -> Vec<Manifest> {
    let mut reader = Reader::new(TODAY);
    files.into_iter().for_each(|file| reader.read("file", Cursor::new(file)));
    reader.into_lists().into_iter().map(|list| list.manifest).collect()
}

fn read(file: impl Into<Vec<u8>>) -> Manifest {
    let [list] = read_all([file.into()]).try_into().unwrap();
    list
}

fn text(name: &str) -> String {
    String::from_utf8(sample(&format!("paxlst/{name}.edi"))).unwrap()
}

fn is_whole(list: &Manifest) -> bool {
    list.problems.is_empty() && list.travellers.iter().all(|traveller| traveller.problems.is_empty())
}

fn as_json(traveller: &Traveller) -> Value {
    let documents = traveller.documents.iter();
    let documents = documents.map(|it| compact(json!({ "type": it.kind, "number": it.number, "country": it.country })));
    compact(json!({
        "role": traveller.role.name(), "surname": traveller.surname, "given": traveller.given,
        "birth_date": traveller.birth_date.map(|it| json!({ "year": it.year, "month": it.month, "day": it.day })),
        "gender": traveller.gender, "nationality": traveller.nationalities.first(),
        "documents": Vec::from_iter(documents),
        "booking": traveller.booking, "seat": traveller.seat, "other_birth_year": traveller.other_birth_year,
        "row": Some(traveller.line).filter(|line| *line > 0),
    }))
}

fn check(list: &Manifest, mut expected: Value) {
    assert_eq!(list.flight, *expected.get("flight").unwrap_or(&expected["aircraft"]));
    assert_eq!(
        json!([list.from, list.to, list.departs]),
        json!([expected["from"], expected["to"], expected["departs"]])
    );
    assert_eq!(list.declared, expected["declared"].as_u64());
    assert_eq!(is_whole(list), expected["complete"] != false, "{list:?}");
    for traveller in expected["travellers"].as_array_mut().unwrap() {
        traveller.as_object_mut().unwrap().retain(|key, _| key != "passenger_ref" && key != "warnings");
    }
    assert_eq!(Value::from_iter(list.travellers.iter().map(as_json)), expected["travellers"]);
}

#[test]
fn every_sample_gives_its_expected_travellers() {
    for name in ["plain-05b", "teletype-02b", "crew-15b-no-una", "hyphen-separator", "cut-off"] {
        check(&read(text(name)), expected(&format!("paxlst/{name}.expected.json")));
    }
    check(&read(sample("gar/report.xlsx")), expected("gar/report.expected.json"));
    for case in expected("paxlst/parts/expected.json").as_array().unwrap() {
        let names = case["files"].as_array().unwrap().iter();
        let files = Vec::from_iter(names.map(|name| sample(&format!("paxlst/parts/{}", name.as_str().unwrap()))));
        let [list] = read_all(files.clone()).try_into().unwrap();
        check(&list, case.clone());
        check(&read(files.concat()), case.clone());
    }
}

#[test]
fn whatever_may_hide_a_traveller_is_a_problem() {
    let plain = text("plain-05b");
    assert_has(&read(plain.replace("CNT+42:4", "CNT+42:5")).problems[0], "declares 5 travellers, but has 4");
    assert_has(&read(text("parts/part1") + &text("parts/part2")).problems[1], "the final part is missing");
    assert_has(&read(text("parts/part2") + &text("parts/part3")).problems[1], "part 1 is missing");
    for (intact, broken) in [("ZURMAKHETI", ""), ("810309", "811309"), ("DOC+V", "DXC+V"), ("UNE+1", "UNE+2")] {
        assert!(!is_whole(&read(plain.replace(intact, broken))), "{broken}");
    }
    assert!(!is_whole(&read(plain.replace("ZURMAKHETI", &"A".repeat(5000)))));
    for file in ["", "hello", "Surname,DOB\n", "%PDF-1.7"] {
        assert!(!is_whole(&read(file)), "{file}");
    }
    assert_eq!(read(plain.to_lowercase()).travellers.len(), 4);
}

#[test]
fn a_truncated_message_is_never_whole() {
    let file = text("plain-05b");
    for end in 0..file.find("UNZ").unwrap() {
        assert!(!read_all([file[..end].into()]).iter().all(is_whole), "cut at {end}");
    }
}

#[test]
fn a_table_is_read_by_its_headers() {
    let list = read(TABLE);
    assert!(is_whole(&list), "{list:?}");
    let [first, second] = &list.travellers[..] else { panic!("{list:?}") };
    assert_eq!((first.name(), first.birth_date), ("Odmar Voskrellin".into(), Some(pb::PartialDate::ymd(1981, 3, 9))));
    assert_eq!(Vec::from_iter(first.documents.iter().map(|it| &*it.number)), ["ZX0000552", "ZV0000019"]);
    assert_eq!((second.name(), second.other_birth_year), ("Thawzelin".into(), Some(1924)));
    for (intact, broken) in [("ZX0000552", "5.33E+08"), ("09/03", "03/19"), (";;;12B;", ""), ("Thawzelin", "#REF!")] {
        assert!(!is_whole(&read(TABLE.replace(intact, broken))), "{broken}");
    }
}

#[test]
fn another_sheet_or_document_column_is_searched_or_a_problem() {
    let first = || ("One", sheet(&["Operator|Invented Air", "Surname|Forenames", "Voskrellin|Odmar"]));
    assert!(is_whole(&read(workbook(&[first(), ("Two", sheet(&[]))]))));
    for row in ["Thawzelin|Anwe", "Anwe Thawzelin", "Thawzelin|Anwe|Flight ZZ417"] {
        let lists = planted::read(workbook(&[first(), ("Two", sheet(&[row]))]));
        assert_eq!(lists[0].manifest.travellers.len(), 1);
        let searched = planted::searched(&lists);
        assert!(searched.iter().any(|it| it == "THAWZELINANWE" || it == "ANWETHAWZELIN"), "{row}");
    }
    let with = |column: &str| planted::read(format!("Surname,Forenames,{column}\nVoskrellin,Odmar,ZX0000552\n"));
    for column in ["Document ID", "Passport ID", "ID", "National ID"] {
        let list = with(column).remove(0).manifest;
        assert!(is_whole(&list), "{list:?}");
        assert_eq!(list.travellers[0].documents[0].number, "ZX0000552", "{column}");
    }
    for column in ["Passport details", "Travel doc"] {
        let list = with(column).remove(0);
        assert_has(&list.extras[&0].guessed_document(&list.manifest.travellers[0]).unwrap(), "is not recognised");
    }
    assert!(planted::searched(&with("Passport valid")).contains(&"ZX0000552".to_owned()));
    let list = read("Surname,Forenames,Passport valid\nVoskrellin,Odmar,01/02/2030\n");
    assert!(is_whole(&list) && list.travellers[0].documents.is_empty(), "{list:?}");
}

#[test]
fn a_report_needs_its_markers_and_right_totals() {
    let report = |last: &str| {
        let rows =
            ["||GENERAL AVIATION REPORT (GAR)", "", "", "", "", "TOTAL CREW|0", "PASSENGERS", "||||Thawzelin", last];
        read(workbook(&[("GAR", sheet(&rows))]))
    };
    assert!(is_whole(&report("TOTAL PASSENGERS|1")));
    assert_has(&report("TOTAL PASSENGERS|2").problems[0], "the total is 2");
    assert_has(&report("").problems[0], "TOTAL PASSENGERS is missing");
}

#[test]
fn a_report_with_moved_columns_is_read_by_its_header() {
    let (header, row) = ("|CHECKED|SURNAME|TD_NUMBER|DOB|FORENAMES", "|yes|Crew|ZX0000804|21/01/1958|Anwe");
    let rows =
        ["||GENERAL AVIATION REPORT", "", "", "", "", "|TOTAL CREW", "|PASSENGERS", header, row, "|TOTAL PASSENGERS"];
    let list = read(workbook(&[("GAR", sheet(&rows))]));
    let [traveller] = &list.travellers[..] else { panic!("{list:?}") };
    assert_eq!((traveller.name(), &*traveller.documents[0].number), ("Anwe Crew".into(), "ZX0000804"));
    assert!(is_whole(&list) && traveller.birth_date.is_some(), "{list:?}");
}

#[test]
fn a_missing_line_of_a_zone_affects_one_traveller() {
    let names = |list: &Manifest| Vec::from_iter(list.travellers.iter().map(Traveller::name));
    assert!(is_whole(&read(ZONES)));
    assert_eq!(names(&read(ZONES)), ["ODMAR TEVIL VOSKRELLIN", "ISOLT HALVERIDGE"]);
    let list = read(format!("P<SWETOLGARRICK<<WENNA<<<<<<<<<<<<<<<<<<<<<<\n{ZONES}"));
    assert_eq!(names(&list)[1..], names(&read(ZONES)));
    assert_has(&list.travellers[0].problems[0], "not part of a complete MRZ");
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 100,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_damaged_list_loses_no_counted_traveller_silently(damage in damage()) {
        for (name, count) in [("paxlst/plain-05b.edi", 4), ("paxlst/teletype-02b.edi", 2), ("gar/report.xlsx", 3)] {
            let lists = read_all([damaged(sample(name), &damage)]);
            let read: usize = lists.iter().map(|list| list.travellers.len()).sum();
            prop_assert!(read >= count || !lists.iter().all(is_whole), "{lists:?}");
        }
        // These formats declare no count.
        for file in [TABLE, ZONES] {
            let lists = read_all([damaged(file.into(), &damage)]);
            prop_assert!(!lists.is_empty() && lists.iter().all(|list| !list.travellers.is_empty() || !is_whole(list)));
        }
    }
}
