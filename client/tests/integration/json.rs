//! Reading JSON: plain strings, repeated keys, limits and the text of errors.

use alert_client::{json, pb};
use alert_synth::known;
use serde_json::Value;

fn refusal(text: &str) -> String {
    json::from_str::<pb::Alert>(text).unwrap_err().to_string()
}

/// Replaces each code, country and full date by a string.
fn shorten(value: &mut Value) {
    match value {
        Value::Object(fields) => match fields.keys().map(String::as_str).collect::<Vec<_>>()[..] {
            ["list", "value"] => *value = fields["value"].clone(),
            ["code"] => *value = fields["code"].clone(),
            ["day", "month", "year"] => {
                *value = format!("{}/{}/{}", fields["day"], fields["month"], fields["year"]).into()
            }
            _ => fields.values_mut().for_each(shorten),
        },
        Value::Array(entries) => entries.iter_mut().for_each(shorten),
        _ => {}
    }
}

#[test]
fn plain_strings_give_the_same_alerts_as_the_canonical_form() {
    let example = json::from_str(include_str!("../../examples/missing-person.json")).unwrap();
    for alert in known::records().into_iter().map(|known| known.alert).chain([example]) {
        let mut value = json::to_value(&alert);
        assert_eq!(json::from_str::<pb::Alert>(&value.to_string()).unwrap(), alert);
        shorten(&mut value);
        assert!(!value.to_string().contains("\"list\""), "{value}");
        assert_eq!(json::from_str::<pb::Alert>(&value.to_string()).unwrap(), alert);
    }
}

#[test]
fn times_enums_and_lists_of_one_have_short_forms() {
    let short = r#"{"core": {"subject_kind": "Person", "validFrom": "2 Jan 1970", "reason": "", "urgency": null},
        "identities": {"identities": [{"birth_date": "1986-06-06", "nationalities": "GB"}, {"birthDates": [1986]}]}}"#;
    let long = r#"{"core": {"subjectKind": "SUBJECT_KIND_PERSON", "validFrom": "1970-01-02T00:00:00Z"},
        "identities": {"identities": [
            {"birthDates": [{"year": 1986, "month": "6", "day": 6.0}], "nationalities": [{"code": "GB"}]},
            {"birthDates": [{"year": 1986}]}]}}"#;
    let alert = json::from_str::<pb::Alert>(short).unwrap();
    assert_eq!(alert, json::from_str(long).unwrap());
    assert_eq!(alert.core.unwrap().valid_from.unwrap().seconds, 86_400);
    assert_eq!(alert.identities.unwrap().identities[0].birth_dates, [pb::PartialDate::ymd(1986, 6, 6).into()]);
}

#[test]
fn maps_bytes_and_lists_of_scalars_survive_a_round_trip() {
    let attributes = [("a", "1"), ("b", "")].map(|(key, value)| (key.to_owned(), value.to_owned())).into();
    let entries = vec![pb::CodeEntry { attributes, withdrawn: true, ..Default::default() }];
    let lists = pb::CodeLists { lists: vec![pb::CodeList { entries, ..Default::default() }] };
    let rules = pb::Rules { version: u64::MAX, rules: Some(pb::rules::Rules::CodeLists(lists)) };
    assert_eq!(json::from_str::<pb::Rules>(&json::to_string(&rules)).unwrap(), rules);
    let twice = json::to_string(&rules).replace("\"b\"", "\"a\"");
    assert!(json::from_str::<pb::Rules>(&twice).unwrap_err().to_string().contains("attributes: key 'a' appears twice"));
    let record = pb::AlertRecord { sections_withheld: vec![String::new(), "é".repeat(200)], ..Default::default() };
    let page = pb::ListResponse { next_page_token: vec![0xfb; 400], records: vec![record], ..Default::default() };
    assert_eq!(json::from_str::<pb::ListResponse>(&json::to_string(&page)).unwrap(), page);
}

#[test]
fn an_error_names_the_field_and_the_cause() {
    for (text, error) in [
        (r#"{"identities":{},"identities":{}}"#, "identities: key 'identities' appears twice at line 1"),
        (r#"{"core":{"subjectKind":1,"subject_kind":null}}"#, "core.subject_kind: key 'subjectKind' appears twice"),
        (r#"{"identities":{"identities":[{"birthDates":[],"birthDate":"1990"}]}}"#, "'birthDates' appears twice"),
        (
            r#"{"identities":{"identities":[{},{"birthDates":["1/2/90"]}]}}"#,
            "identities[1].birth_dates[0]: invalid date",
        ),
        (r#"{"core":{"category":["missing"]}}"#, "core.category: expected a code as a string, found a list"),
        (r#"{"core":{"subjectKind":"animal"}}"#, "expected one of person, organisation, object, found 'animal'"),
        (r#"{"core":{"source":{"reference":12}}}"#, "core.source.reference: expected a string in quotes"),
        (r#"{"core":{"validFrom":"2030-01-01T10:00"}}"#, "core.valid_from: expected a date, or a time with its zone"),
        (r#"{"core":{"distribution":{"allow":[""]}}}"#, "core.distribution.allow[0]: is empty"),
        (r#"{"core":{"handling":[null]}}"#, "core.handling[0]: expected a code as a string, found null"),
        (r#"{"objects":{"objects":[{"boat":{},"vehicle":{}}]}}"#, "vehicle: cannot be given together with 'boat'"),
        (r#"{"core":{"owner":{"contry":"GB"}}}"#, "core.owner: unknown field 'contry'; the fields are party,"),
        ("[{}]", "expected one JSON object, found an array"),
        ("{\n\"core\": {,}}", "core: invalid JSON: key must be a string at line 2"),
    ] {
        assert!(refusal(text).contains(error), "{}", refusal(text));
    }
    assert!(refusal(&format!("{{\"core\":{}", "[".repeat(100_000))).starts_with("core: expected an object"));
}

#[test]
fn list_entries_are_counted_against_the_limit() {
    let text = r#"{"core":{"handling":["a"]},"identities":{"identities":[{},{"names":[{}]}]}}"#;
    let mut entries_left = 4;
    assert_eq!(json::from_str_within::<pb::Alert>(text, &mut entries_left), json::from_str(text));
    assert_eq!(entries_left, 0);
    assert!(json::from_str_within::<pb::Alert>(text, &mut 3).unwrap_err().is_too_large);
}
