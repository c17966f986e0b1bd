//! The alerts that rows become.

use alert_formats::alerts::{self, Column, Options};
use alert_proto::v1::{self as pb, object::Detail};

use crate::files::{Rows, assert_has, options};

/// A file of one row.
fn row(cells: &[(&str, &str)]) -> Rows {
    let (names, values): (Vec<_>, Vec<_>) = [("Reference", "R/1")].iter().chain(cells).copied().unzip();
    Rows::of(format!("{}\n{}\n", names.join("\t"), values.join("\t")))
}

fn names_of(alert: pb::Alert) -> Vec<String> {
    let text =
        |name: &pb::NameForm| name.parts.iter().map(|part| &*part.text).collect::<Vec<_>>().join(" ") + &name.full_text;
    alert.identities.unwrap().identities[0].names.iter().map(text).collect()
}

fn core(category: &str) -> pb::Core {
    let owner = pb::Owner { contact: None, ..pb::Owner::new("GB", "kent", pb::Contact::default()) };
    pb::Core { reason: None, ..pb::Core::new(owner, pb::Source::new("UK", "R/1"), category, "") }
}

#[test]
fn a_person_carries_the_document_and_vehicle_of_the_row() {
    let read = row(&[
        ("Category", "Arrest"),
        ("Action", "arrest local"),
        ("Surname", "O'Dwyer"),
        ("Forenames", "Colm\u{a0} Peter"),
        ("Aliases", "Col Dwyer; Pete Ward"),
        ("Date of birth", "14 May 1990; 1991"),
        ("Sex", "m"),
        ("Nationality", "IE/GB; Korea, Republic of"),
        ("Place of birth", "n/a"),
        ("Warning markers", "Violent, Suicide risk"),
        ("Passport no.", "=\"012345678\""),
        ("Issuing country", "IE"),
        ("Expiry date", "2031-04-30"),
        ("VRM", "AB12 CDE"),
        ("Make", "Land Rover"),
        ("Warrant number", "W/9"),
        ("Decision date", "02/01/1970"),
        ("Offence", "fraud"),
        ("Source version", "3.0"),
    ]);
    let passport = pb::IdentityDocument {
        expires: Some(pb::PartialDate::ymd(2031, 4, 30)),
        ..pb::IdentityDocument::new("passport", "IE", "012345678")
    };
    let identity = pb::Identity {
        nationalities: ["IE", "GB", "Korea, Republic of"].map(pb::Party::new).into(),
        documents: vec![passport],
        ..pb::Identity::new("confirmed", pb::NameForm::new("Colm Peter", "O'Dwyer"))
    };
    let identity =
        identity.born(pb::PartialDate::ymd(1990, 5, 14)).born(pb::PartialDate::in_year(1991)).with_gender("male");
    let decided_at = pb::PartialDate::ymd(1970, 1, 2).start_of_day();
    let core = pb::Core {
        source: Some(pb::Source { source_version: 3, ..pb::Source::new("UK", "R/1") }),
        decision: Some(pb::DecisionReference { reference: "W/9".into(), decided_at, ..Default::default() }),
        offences: vec![pb::Offence { offence: Some(pb::Code::new("offence", "fraud")), ..Default::default() }],
        ..core("arrest")
    };
    let mut expected = pb::Alert::person(core, identity, "arrest-local");
    let section = expected.identities.as_mut().unwrap();
    section
        .identities
        .extend(["Col Dwyer", "Pete Ward"].map(|name| pb::Identity::new("alias-good", pb::NameForm::full(name))));
    let marker = |value| pb::Marker { marker: Some(pb::Code::new("warning-marker", value)), ..Default::default() };
    section.markers = ["violent", "suicide-risk"].map(marker).into();
    let plate = Some(pb::NumberPlate { number: "AB12 CDE".into(), country: None });
    let vehicle = pb::Vehicle { plate, make: Some(pb::Code::new("vehicle-make", "land-rover")), ..Default::default() };
    expected.objects =
        Some(pb::ObjectSection { objects: vec![pb::Object::new("vehicle", "sought", Detail::Vehicle(vehicle))] });
    assert_eq!(read.alerts(), [expected]);
    assert_eq!(read.rows[0].1.faults, []);
}

#[test]
fn a_row_without_a_name_is_an_alert_on_its_document_or_vehicle() {
    let read = row(&[
        ("Category", "document-invalid"),
        ("Document type", "Identity card"),
        ("Document number", "880,692,310"),
        ("Country", "FR"),
        ("Status", "Lost"),
        ("VIN", "unknown"),
    ]);
    let document = Detail::Document(pb::IdentityDocument::new("identity-card", "FR", "880692310"));
    let object = pb::Object::new("document-issued", "lost", document);
    assert_eq!(read.alerts(), [pb::Alert::object(core("document-invalid"), object, "secure-and-report")]);

    let read = row(&[("Category", "object-seizure"), ("Plate", "12E45"), ("Country", "NA"), ("Status", "stolen")]);
    let plate = Some(pb::NumberPlate { number: "12E45".into(), country: Some(pb::Party::new("NA")) });
    let object = pb::Object::new("vehicle", "stolen", Detail::Vehicle(pb::Vehicle { plate, ..Default::default() }));
    assert_eq!(read.alerts(), [pb::Alert::object(core("object-seizure"), object, "secure-and-report")]);
}

#[test]
fn an_assumed_value_is_stated_and_a_possible_child_is_a_child() {
    for (born, case) in [("15/06/2008", "adult-other"), ("16/06/2008", "child-other"), ("2008", "child-other")] {
        let read = row(&[("Category", "missing"), ("Surname", "Null"), ("DOB", born)]);
        assert_eq!(read.alerts()[0].core.clone().unwrap().missing_person_case.unwrap().value, case, "{born}");
        let assumed: Vec<_> = read.rows[0].1.faults.iter().map(|fault| (&*fault.field_path, &*fault.code)).collect();
        assert_eq!(assumed, [("Missing person case", "ASSUMED"), ("Action", "ASSUMED")]);
    }
    assert_has(&row(&[("Category", "missing"), ("Surname", "Ash")]).faults(0), "error Missing person case");
}

#[test]
fn a_value_that_cannot_be_stored_rejects_its_row() {
    for (cell, fault) in [
        (("Passport number", "5.33191E+08"), "Passport number: '5.33191E+08' was rounded"),
        (("VIN", "1,2E+16"), "VIN: '1,2E+16' was rounded"),
        (("Passport number", "1981-02-03"), "Passport number: '1981-02-03' was turned into a date"),
        (("Decision reference", "1981-02-03T10:30:00"), "was turned into a date"),
        (("Source", "INTERPOL-NOMINAL"), "Owner country: is required if Source is not UK"),
        (("Action", "None"), "Action: is required, but the row has 'None'"),
        (("Owner country", "unknown"), "Owner country: is required, but"),
        (("Authority", "?"), "Authority: is required, but"),
        (("Source", "unknown"), "Source: is required"),
        (("Date of birth", "03/02/81"), "Date of birth: invalid date '03/02/81'"),
        (("Date of birth", "########"), "spreadsheet error"),
        (("Valid from", "May 2030"), "Valid from: needs a real day"),
        (("Expiry date", "01/01/2030"), "Expiry date: '01/01/2030' cannot be stored"),
        (("Country", "FR"), "Country: 'FR' is ambiguous"),
        (("Owner country", "FR"), "Source: is required"),
        (("Aliases", &"a;".repeat(1000)), "Aliases: has more than 512 items"),
    ] {
        let read = row(&[("Category", "locate"), ("Surname", "Ash"), cell]);
        assert_has(&read.faults(0), fault);
        assert_eq!(read.rows[0].1.alert, None);
        assert_eq!(alerts::convert(&read.rows[0].1.cells, &options()).alert, None, "uncorrected: {fault}");
    }
}

#[test]
fn a_number_in_the_form_of_a_date_is_accepted_with_a_text_mark() {
    for (cell, reference) in [("'2024-01-15", "2024-01-15"), ("2024-77-15", "2024-77-15")] {
        let alert = row(&[("Category", "locate"), ("Surname", "Ash"), ("Warrant number", cell)]).alerts().remove(0);
        assert_eq!(alert.core.unwrap().decision.unwrap().reference, reference);
    }
}

#[test]
fn no_coercive_action_is_assumed() {
    for category in
        ["arrest", "child-at-risk", "vulnerable-person", "refusal-of-entry", "inquiry-check", "specific-check"]
    {
        let read = row(&[("Category", category), ("Surname", "Ash")]);
        assert_has(&read.faults(0), "error Action: is required for the category");
        assert_eq!(read.rows[0].1.alert, None);
    }
    for category in ["object-seizure", "object-evidence", "document-invalid"] {
        let read = row(&[("Category", category), ("Passport", "533190426")]);
        assert_eq!(read.alerts().remove(0).action.unwrap().action.unwrap().value, "secure-and-report");
        assert_eq!(read.rows[0].1.faults[0].code, alerts::ASSUMED);
    }
}

#[test]
fn a_missing_adult_to_be_protected_gets_the_case_that_needs_protection() {
    for (born, case) in [("1980", "adult-protection"), ("2015", "child-other")] {
        let read = row(&[("Category", "missing"), ("Surname", "Ash"), ("DOB", born), ("Action", "Protect")]);
        assert_eq!(read.alerts().remove(0).core.unwrap().missing_person_case.unwrap().value, case);
    }
}

#[test]
fn no_default_replaces_none_or_unknown() {
    let defaults =
        [(Column::Nationality, "GB"), (Column::WarningMarkers, "violent"), (Column::IdentityKind, "confirmed")];
    let options = Options { defaults: defaults.map(|(column, value)| (column, value.into())).into(), ..options() };
    let file = "Reference,Category,Surname,Nationality,Markers,Identity kind\n1,locate,Ash,Unknown,None,not known\n";
    let read = Rows::read(file, &options).unwrap();
    let section = read.alerts().remove(0).identities.unwrap();
    assert!(section.markers.is_empty() && section.identities[0].nationalities.is_empty(), "{section:?}");
    assert_eq!(section.identities[0].kind, Some(pb::Code::new("identity-kind", "unconfirmed")));
    assert_eq!(alerts::convert(&read.rows[0].1.cells, &options), read.rows[0].1);

    let read = row(&[("Category", "missing"), ("Surname", "Ash"), ("DOB", "1980"), ("Missing person case", "?")]);
    assert_has(&read.faults(0), "error Missing person case: is required, but the row has '?'");
}

#[test]
fn name_is_merged_with_the_other_parts_if_forenames_or_surname_is_empty() {
    for (cells, expected) in [
        ([("Name", "John"), ("Middle name", "Paul"), ("Surname", "Smith")], &["John Paul Smith"][..]),
        ([("Name", "Smith"), ("Middle name", "Paul"), ("Forename", "John")], &["John Paul Smith"]),
        ([("Name", "Jack Ward"), ("Forename", "John"), ("Surname", "Smith")], &["John Smith", "Jack Ward"]),
    ] {
        let alert = row(&[&[("Category", "locate")], &cells[..]].concat()).alerts().remove(0);
        assert_eq!(names_of(alert), expected);
    }
}

#[test]
fn name_beside_surname_is_searchable_as_forename_or_as_whole_name() {
    let names = |name| names_of(row(&[("Category", "locate"), ("Name", name), ("Surname", "Ash")]).alerts().remove(0));
    assert_eq!(names("Ann"), ["Ann Ash"]);
    assert_eq!(names("Natasha"), ["Natasha Ash"]);
    assert_eq!(names("Ann ASH"), ["Ash", "Ann ASH"]);
}

#[test]
fn defaults_fill_empty_cells_and_go_with_the_row_into_the_rejects() {
    let defaults = [(Column::Category, "locate"), (Column::Make, "ford")].map(|(column, value)| (column, value.into()));
    let file = "Reference,Surname,Category\n1,Ash,\n2,Elm,discreet-check\n";
    let read = Rows::read(file, &Options { defaults: defaults.into(), ..options() }).unwrap();
    assert_eq!(read.alerts(), Rows::of(file.replace("Ash,", "Ash,locate")).alerts());
    let first = &read.rows[0].1;
    assert_eq!(first.unused_defaults, [(Column::Make, "ford".to_owned())]);
    let options = Options { defaults: first.unused_defaults.clone(), ..options() };
    assert_eq!(alerts::convert(&first.cells, &options), *first);
}

#[test]
fn the_guide_names_every_column_and_each_name_has_one_meaning() {
    let guide = include_str!("../../../../docs/importing.md");
    for column in Column::ALL {
        assert!(guide.contains(&format!("`{column}`")), "docs/importing.md lacks {column}");
        for name in column.names() {
            assert_eq!(Column::find(name), Some(*column));
        }
    }
}

#[test]
fn a_salvaged_row_has_no_assumed_owner_or_object() {
    use alert_formats::alerts::{Options, salvage};
    let options = Options { owner: Some(("GB".into(), "nca".into())), ..Options::new(alert_base::time::civil_date(0)) };
    for (country, owner) in [("DE", Some("DE")), ("unknown", None), ("", None)] {
        let cells = [
            ("Reference", "1"),
            ("Source", "LIST"),
            ("Surname", "Orlend"),
            ("Registration", "none"),
            ("Owner country", country),
        ];
        let alert = salvage(&cells.map(|(name, text)| (name.into(), text.into())), &options).unwrap();
        assert_eq!((alert.core.unwrap().owner.unwrap().party, alert.objects), (owner.map(pb::Party::new), None));
    }
}
