//! Mistyped codes, text that a program damaged, and oversized records.

use super::*;
use crate::{
    alert::{
        sample::{code, parties, party},
        validate::validate_restriction,
    },
    limits::{FAULTS_MAX, FAULTS_WITH_SUGGESTIONS_MAX},
};

#[test]
fn a_damaged_name_is_accepted_with_one_warning() {
    for (surname, warning) in [
        ("BjÃ¶rklund", "DOUBLE_ENCODED"),
        ("Bj&ouml;rklund", "DOUBLE_ENCODED"),
        ("Âåòðÿíñêèé", "DOUBLE_ENCODED"),
        ("Wa³êsa", "DOUBLE_ENCODED"),
        ("undefined", "UNUSUAL"),
        ("Bj?rklund", "LOST_CHARACTERS"),
        ("?????", "UNUSUAL"),
    ] {
        let faults = person_with(|alert| identity_of(alert).names[0].parts[1].text = surname.into());
        assert_eq!(warnings(&faults), [format!("identities.identities[0].names[0].parts[1].text {warning}")]);
        assert_eq!(blocking(&faults), [""; 0]);
    }
    let faults = person_with(|alert| identity_of(alert).names[0].parts[1].text = "Bj\u{fffd}rklund".into());
    assert!(!faults[0].warning && faults[0].message.contains("replacement character"), "{faults:?}");
}

#[test]
fn a_person_whose_names_have_lost_every_letter_is_rejected() {
    let lose = |name: &mut pb::NameForm| *name = pb::NameForm { full_text: "?????? ????".into(), ..Default::default() };
    let faults = person_with(|alert| identity_of(alert).names.iter_mut().for_each(lose));
    assert_eq!(blocking(&faults), ["identities.identities LOST_CHARACTERS"]);
}

#[test]
fn a_number_from_a_spreadsheet_is_accepted_with_a_warning() {
    let document = pb::IdentityDocument {
        r#type: code("document-type", "passport"),
        number: "7.12346E+08".into(),
        ..Default::default()
    };
    let faults = person_with(|alert| identity_of(alert).documents.push(document));
    assert_eq!(warnings(&faults), ["identities.identities[0].documents[0].number SPREADSHEET_NUMBER"]);
    assert_eq!(blocking(&faults), [""; 0]);
}

#[test]
fn an_unknown_code_or_party_is_reported_with_the_allowed_values() {
    let message = |change: fn(&mut pb::Alert)| person_with(change).remove(0).message;
    let gender = message(|alert| identity_of(alert).gender = code("gender", "woman"));
    assert!(gender.ends_with("allowed values: female, male, other, unknown"), "{gender}");
    let reason = message(|alert| core_of(alert).reason = code("reason", "recal-to-prison"));
    assert!(reason.contains("allowed values: recall-to-prison, "), "{reason}");
    let nationality = message(|alert| identity_of(alert).nationalities = parties(&["Portgual"]));
    assert!(nationality.contains("nearest: PT (Portugal)"), "{nationality}");
}

#[test]
fn a_territory_that_looks_like_a_part_of_the_united_kingdom_is_queried() {
    let warned = |territory: &str| {
        let restriction = pb::Restriction {
            kind: pb::RestrictionKind::Suspended as i32,
            territories: party(territory).into_iter().collect(),
            requested_by: "court".into(),
            decision: "order".into(),
            ..Default::default()
        };
        warnings(&validate_restriction(&restriction, sample::rules(), NOW_MS))
    };
    assert_eq!(warned("NI"), ["territories[0] UNUSUAL"]);
    assert_eq!([warned("NIC"), warned("GB-NIR")].concat(), [""; 0]);
}

#[test]
fn the_errors_of_an_oversized_record_are_few_and_short() {
    let identity = pb::Identity { nationalities: parties(&["Narnia"; 8]), ..Default::default() };
    let faults = person_with(|alert| alert.identities.as_mut().unwrap().identities = vec![identity; 10_000]);
    assert_eq!((faults[0].code.as_str(), faults[1].code.as_str()), ("TOO_LARGE", "TOO_MANY"));
    assert_eq!(faults.len(), FAULTS_MAX);
    assert_eq!(faults.iter().filter(|fault| fault.message.contains("nearest")).count(), FAULTS_WITH_SUGGESTIONS_MAX);
}

#[test]
fn a_name_that_a_latin_query_may_miss_gets_a_warning() {
    for (surname, given, country, warns) in [
        ("山田", "太郎", "JP", true),
        ("林", "健", "JP", true),
        ("王", "小明", "CN", false),
        ("ใจดี", "สมชาย", "TH", true),
    ] {
        let faults = person_with(|alert| {
            let identity = identity_of(alert);
            (identity.names, identity.nationalities) =
                (vec![pb::NameForm::new(given, surname)], vec![pb::Party::new(country)]);
        });
        assert_eq!(faults.iter().any(|it| it.message.contains("spelling of the passport")), warns, "{surname}");
    }
}
