//! Each field and measure of a published list is read, known to hold nothing to search, or reported.

use alert_formats::lists::{Entry, Item, UnknownKind};
use serde_json::{Value, json};

use crate::{
    files::assert_has,
    lists::{SAMPLES, alert, entries, read, sample},
};

const UK_HEADER: &str = "Unique ID,Name 6,Name 1,Name 2,Name 3,Name 4,Name 5,Name non-latin script,Designation Type,\
    Sanctions Imposed,D.O.B,Passport number,National Identifier number,IMO number";

fn entry(file: impl Into<Vec<u8>>) -> Entry {
    entries(file.into()).remove(0)
}

fn uk_csv(kind: &str, measures: &str, column: &str, value: &str) -> Entry {
    let measures = measures.replace('"', "\"\"");
    entry(format!("{UK_HEADER},{column}\nZZZ1,ORVANE STAR,,,,,,,{kind},\"{measures}\",,,,,\"{value}\"\n"))
}

fn uk_xml(kind: &str, measures: &str, more: &str) -> Entry {
    entry(format!(
        "<Designations><Designation><UniqueID>ZZZ1</UniqueID><Names><Name><Name6>ORVANE STAR</Name6></Name></Names>\
         <IndividualEntityShip>{kind}</IndividualEntityShip><SanctionsImposed>{}</SanctionsImposed>{more}\
         </Designation></Designations>",
        measures.replace('&', "&amp;")
    ))
}

fn un(more: &str) -> String {
    format!(
        "<CONSOLIDATED_LIST><INDIVIDUALS><INDIVIDUAL><REFERENCE_NUMBER>QDi.990</REFERENCE_NUMBER>\
         <FIRST_NAME>THAWZELIN</FIRST_NAME>{more}</INDIVIDUAL></INDIVIDUALS></CONSOLIDATED_LIST>"
    )
}

fn notice(path: &str, mut fields: Value) -> Entry {
    (fields["entity_id"], fields["name"]) = (json!("2099/90031"), json!("BRELMONT"));
    fields["_links"] = json!({ "self": { "href": format!("https://notices.example/v1/{path}/2099-90031") } });
    entry(fields.to_string())
}

fn ftm(mut properties: Value) -> Entry {
    properties["name"] = json!(["Odmar Voskrellin"]);
    entry(json!({ "id": "p", "schema": "Person", "properties": properties }).to_string())
}

fn action(entry: &Entry) -> String {
    alert(entry).action.unwrap().action.unwrap().value
}

fn unknown(entry: &Entry) -> Vec<(UnknownKind, &str)> {
    entry.unknown.iter().map(|unknown| (unknown.kind, &*unknown.name)).collect()
}

/// Asserts that the entry has no unknown field, and has each of `values` as a name or number.
#[track_caller]
fn assert_searched(entry: &Entry, values: &[&str]) -> Vec<String> {
    let (names, documents) = (entry.names.iter().map(|it| it.text()), entry.documents.iter().map(|it| &it.number));
    let searched: Vec<_> = names.chain(documents.chain(&entry.numbers).cloned()).collect();
    assert!(values.iter().all(|value| searched.iter().any(|it| it == value)), "{searched:?}");
    assert_eq!(unknown(entry), []);
    searched
}

#[test]
fn the_samples_have_no_gap() {
    for entry in SAMPLES.into_iter().flat_map(|name| entries(sample(name))) {
        assert!(unknown(&entry).iter().all(|it| *it == (UnknownKind::Harmless, "a_later_field")), "{entry:?}");
    }
}

#[test]
fn each_uk_measure_gives_its_action_in_both_forms() {
    let (refer, report) = ("refer-to-border-force", "report-presence");
    for (kind, measures, expected, is_known) in [
        ("Ship", "Shipping sanctions: (see 'Other information')", refer, true),
        ("Ship", "Shipping sanctions: (see \"Other information\")", refer, true),
        ("Ship", "Shipping & Trade Sanctions: see \"Other Information\"", refer, true),
        ("Ship", "Asset freeze|De-flag", report, true),
        ("Entity", "Transport sanctions: see \"Other information\"|Prohibition of port entry", report, true),
        ("Entity", "Correspondent Banking Sanctions\u{202f}and processing payments", report, true),
        ("Individual", "Asset freeze|Exclusion order", refer, false),
        ("Individual", "Asset freeze: and exclusion", refer, false),
        ("Individual", "Exclusion order|Travel Ban", "refuse-entry", false),
        ("Individual", "Travel Ban|Exclusion order", "refuse-entry", false),
        ("Individual", "", refer, false),
    ] {
        for entry in [uk_csv(kind, measures, "Title", ""), uk_xml(kind, measures, "")] {
            assert_eq!((&*action(&entry), entry.unknown.is_empty()), (expected, is_known), "{measures}");
            assert!(entry.unknown.iter().all(|unknown| unknown.kind == UnknownKind::Measure));
        }
    }
    let indicators = "<SanctionsImposedIndicators><A>false</A><B>true</B></SanctionsImposedIndicators>";
    let entry = uk_xml("Ship", "Asset freeze", indicators);
    assert_eq!((&*action(&entry), unknown(&entry)), (refer, vec![(UnknownKind::Measure, "B")]));
    assert_eq!(unknown(&ftm(json!({ "topics": ["crime", "banned"] }))), [(UnknownKind::Measure, "banned")]);
}

#[test]
fn every_reader_reports_an_unknown_field() {
    for (value, kind) in [
        ("Edda Harnwick", UnknownKind::Unsearched),
        ("19810309", UnknownKind::Unsearched),
        ("true", UnknownKind::Harmless),
        ("2026-08-04", UnknownKind::Harmless),
    ] {
        let element = format!("<Zwq>{value}</Zwq>");
        let passport = json!({ "schema": "Passport", "properties": { "number": ["X1"], "zwq": [value] } });
        for (entry, path) in [
            (uk_csv("Ship", "De-flag", "Zwq", value), "Zwq"),
            (uk_csv("Ship", "De-flag", "", value), "column 15"),
            (uk_xml("Ship", "De-flag", &element), "Zwq"),
            (uk_xml("Ship", "De-flag", &format!("<Titles zwq=\"{value}\"/>")), "Titles/zwq"),
            (uk_xml("Ship", "De-flag", &format!("<Titles><Title>{element}</Title></Titles>")), "Titles/Title/Zwq"),
            (entry(un(&format!("<INDIVIDUAL_ALIAS>{element}</INDIVIDUAL_ALIAS>"))), "INDIVIDUAL_ALIAS/Zwq"),
            (entry(un(&format!("<FIRST_NAME>{value}</FIRST_NAME>"))), "FIRST_NAME"),
            (notice("red", json!({ "zwq": [value], "qwz": null })), "zwq"),
            (notice("un/persons", json!({ "aliases": [{ "zwq": value }] })), "aliases/zwq"),
            (ftm(json!({ "zwq": [value, value] })), "properties/zwq"),
            (ftm(json!({ "alias": [{ "text": value }] })), "properties/alias/text"),
            (ftm(json!({ "identification": [passport] })), "properties/zwq"),
        ] {
            assert_eq!(unknown(&entry), [(kind, path)]);
        }
    }
    assert_eq!(unknown(&ftm(json!({ "otherBirthDate": ["1981-03-09"] })))[0].0, UnknownKind::Unsearched);
}

#[test]
fn a_field_outside_the_entries_or_in_a_rejected_one_is_named() {
    let items = |file: String| read(&[file.into()]).unwrap().0;
    let ships = un("").replace("</INDIVIDUALS>", "</INDIVIDUALS><SHIPS><NAME>KELDRA BAY</NAME></SHIPS>");
    let page = json!({ "_embedded": { "notices": [], "ships": ["KELDRA BAY"] } });
    for (file, name) in [(ships, "CONSOLIDATED_LIST/SHIPS/NAME"), (page.to_string(), "_embedded/ships")] {
        let Some(Item::Unknown(unknown)) = items(file).pop() else { panic!("{name}") };
        assert_eq!((unknown.kind, &*unknown.name), (UnknownKind::Unsearched, name));
    }
    let Item::Unreadable { cause, .. } = &items(un("").replace("FIRST_", "FULL_"))[0] else { panic!() };
    assert_has(cause, "unknown field 'FULL_NAME'");
}

#[test]
fn the_names_and_numbers_of_a_notice_on_an_entity_are_searched() {
    let fields = json!({
        "also_known_as": "Tarvenik Welfare Trust; Orzhelan Aid Society", "registration_number": "F-9917",
        "formerly_known_as": "a) Vask Fund b) Keldra Relief, Orvane Aid", "legal_form": "Company",
        "additional_informations": "Tax number 9904120001", "purposes": ["Assets freeze"],
        "administrators": [{ "name": "DRELLIS" }],
    });
    let values = ["Tarvenik Welfare Trust", "Orzhelan Aid Society", "Vask Fund", "Orvane Aid", "F-9917", "9904120001"];
    assert!(!assert_searched(&notice("un/entities", fields), &values).contains(&"DRELLIS".to_owned()));
}

#[test]
fn each_number_of_a_cell_is_searched_whatever_separates_them() {
    for mark in [" – ", " — ", " - ", "–", ": ", ":", " "] {
        for gap in ["", " ", "\n"] {
            let cell = format!("INN{mark}7799004411{gap}OGRN{mark}1999700123456");
            let entry = uk_csv("Entity", "Asset freeze", "Business registration number (s)", &cell);
            assert_searched(&entry, &["7799004411", "1999700123456"]);
        }
    }
    assert_searched(&uk_csv("Ship", "De-flag", "Hull identification number (HIN)", "ZZQ4417"), &["ZZQ4417"]);
}

#[test]
fn a_remark_gives_the_numbers_and_aliases_of_its_subject() {
    let remark = "Formerly known as Vask Shipping. Run by Anwe Drellis, also known as Tev. Company number: 09900417. \
                  Phone number: 020 7946 0100. See https://notices.example/9900555";
    let entry = uk_csv("Entity", "Asset freeze", "Other Information", remark);
    assert_eq!(assert_searched(&entry, &[]), ["ORVANE STAR", "Vask Shipping", "09900417"]);
    let notes = "<INDIVIDUAL_ALIAS><NOTE>original script: Илдрек Тарвеников</NOTE></INDIVIDUAL_ALIAS>\
                 <INDIVIDUAL_DOCUMENT><NOTE>issued under name Ildrek al-Vaski on 3 May</NOTE></INDIVIDUAL_DOCUMENT>";
    assert_searched(&self::entry(un(notes)), &["Илдрек Тарвеников", "Ildrek al-Vaski"]);
}
