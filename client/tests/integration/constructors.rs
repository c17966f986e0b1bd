//! The short constructors build the same messages as the JSON form.

use alert_client::{
    json,
    pb::{self, Alert, Code, Contact, Core, Identity, NameForm, Owner, PartialDate, Query, Source},
};

fn owner() -> Owner {
    Owner::new("GB", "nca", Contact::staffed_24h("Missing persons desk", "+44 20 7946 0100"))
}

#[test]
fn the_example_alert_takes_five_statements() {
    let mut core = Core::new(owner(), Source::new("UK", "MP/2026/00417"), "missing", "missing-report");
    core.missing_person_case = Some(Code::new("missing-person-case", "adult-protection"));
    let identity = Identity::new("confirmed", NameForm::new("Anna Maria", "Eriksson"));
    let alert = Alert::person(core, identity.born(PartialDate::ymd(1974, 8, 12)).with_gender("female"), "protect");
    assert_eq!(alert, json::from_str(include_str!("../../examples/missing-person.json")).unwrap());
}

#[test]
fn an_object_alert_has_its_subject_kind_and_its_object() {
    let expected = alert_synth::known::stolen_passport().alert;
    let passport = pb::IdentityDocument::new("passport", "GB", alert_synth::known::PASSPORT_NUMBER);
    let object = pb::Object::new("document-issued", "stolen", pb::object::Detail::Document(passport));
    let alert = Alert::object(Core::new(owner(), Source::new("UK", "1"), "document-invalid", "theft"), object, "seize");
    assert_eq!(alert.objects, expected.objects);
    assert_eq!(alert.core.unwrap().subject_kind(), pb::SubjectKind::Object);
}

#[test]
fn a_name_leaves_out_an_empty_part() {
    let name = NameForm::new("", "Sukarni");
    assert_eq!(name.parts, [pb::NamePart { kind: Some(Code::new("name-part", "surname")), text: "Sukarni".into() }]);
}

#[test]
fn each_query_fills_its_own_field() {
    let born = PartialDate::in_year(1974);
    for (query, expected) in [
        (Query::person("Eriksson").born(born), r#"{"person": {"names": ["Eriksson"], "birthDate": {"year": 1974}}}"#),
        (Query::document("A1"), r#"{"document": {"number": "A1"}}"#),
        (Query::mrz("P<"), r#"{"mrz": "P<"}"#),
        (Query::vin("A1"), r#"{"vehicle": {"vin": "A1"}}"#),
        (Query::plate("A1"), r#"{"vehicle": {"plate": {"number": "A1"}}}"#),
        (Query::any_number("A1"), r#"{"anyNumber": "A1"}"#),
    ] {
        let expected: pb::SearchRequest = json::from_str(&format!(r#"{{"query": {expected}}}"#)).unwrap();
        assert_eq!(pb::SearchRequest::new(query), expected);
    }
}
