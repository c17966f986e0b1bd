//! The name and dates of birth that a candidate shows, and who may see them.

use super::store::*;
use crate::{
    alert::{Agreement, Role, Viewer},
    pb,
    search::candidate::{self, CandidateScope},
};

fn holder(kind: &str, name: &str, year: u32, number: &str) -> pb::Identity {
    let mut identity = identity(kind, name, Some(date(year, 6, 7)));
    identity.documents.push(pb::IdentityDocument { number: number.into(), ..Default::default() });
    identity
}

/// A person with a misused identity, two aliases, a car and a victim's data.
fn store() -> Store {
    let mut alert = person_alert(vec![
        holder("misused", "Maud Pellingbrook", 1960, "700000001"),
        holder("alias-good", "Ines Varga", 1971, "700000002"),
        holder("alias-good", "Inès d'Orvault", 1972, "700000003"),
        holder("confirmed", "Инесса Варгина", 1973, "700000004"),
    ]);
    let generated = pb::NameOrigin::Generated as i32;
    let latin = pb::NameForm { full_text: "Inessa Wargina".into(), origin: generated, ..Default::default() };
    alert.identities.as_mut().unwrap().identities[3].names.insert(0, latin);
    alert.objects = vehicle("WVWZZZ1KZ9W000001", "KT19XQZ", "GB").objects;
    let victim = pb::Victim { identity: Some(holder("confirmed", "Maud Secret", 1961, "")), ..Default::default() };
    alert.victims = Some(pb::VictimSection { victims: vec![victim] });
    let mut store = Store::new();
    store.add(1, alert);
    store
}

/// The candidate's name and years of birth.
fn shown(store: &Store, viewer: &Viewer, query: &pb::Query) -> (String, Vec<u32>) {
    let may_have = |field: &str| viewer.agreement().is_none_or(|agreement| agreement.candidate_field(field));
    let scope = CandidateScope { viewer, rules: &store.rules, now_ms: 5_000, may_have: &may_have };
    let candidate = candidate::to_proto(&store.search(viewer, query).found[0], &scope).unwrap();
    (candidate.name, candidate.birth_dates.iter().filter_map(|date| date.year).collect())
}

fn named(name: &str) -> pb::Query {
    pb::Query { person: Some(by_name(name, None)), ..Default::default() }
}

#[test]
fn a_candidate_shows_the_identity_that_matched_as_it_was_entered() {
    let store = store();
    for (query, name, year) in [
        (any("700000001"), "Maud Pellingbrook", 1960),
        (any("700000002"), "Ines Varga", 1971),
        (any("700000003"), "Inès d'Orvault", 1972),
        (named("INES DORVAULT"), "Inès d'Orvault", 1972),
        (named("Inessa Wargina"), "Инесса Варгина", 1973),
        // The car belongs to the subject, not to the victim whose identity comes first.
        (any("KT19XQZ"), "Инесса Варгина", 1973),
    ] {
        assert_eq!(shown(&store, &officer(), &query), (name.to_owned(), vec![year]), "{query:?}");
    }
}

#[test]
fn aliases_of_one_name_show_each_date_of_birth() {
    let mut store = Store::new();
    let alias = |year, number| holder("alias-low", "Ines Varga", year, number);
    store.add(1, person_alert(vec![alias(1971, "700000001"), alias(1975, "700000002")]));
    assert_eq!(shown(&store, &officer(), &named("Ines Varga")).1, [1971, 1975]);
    assert_eq!(shown(&store, &officer(), &any("700000002")).1, [1975]);
}

#[test]
fn a_partner_gets_a_name_only_with_the_rights_to_the_title_and_the_identities() {
    let store = store();
    let rights = |fields: &[&str]| Some(pb::FieldRights { fields: fields.iter().map(|&field| field.into()).collect() });
    for (candidate_fields, record_fields, number, name) in [
        (&["title"][..], &["identities"][..], "700000004", "Инесса Варгина"),
        (&["title"], &["objects"], "700000004", ""),
        (&["title"], &["objects"], "KT19XQZ", ""),
        (&["identity_kind"], &["identities"], "700000004", ""),
        // A victim's name is never shown without the warning that the identity is misused.
        (&["title"], &["identities"], "700000001", ""),
        (&["title", "identity_kind"], &["identities"], "700000001", "Maud Pellingbrook"),
    ] {
        let agreement = pb::Agreement {
            partner: Some(pb::Party::new("FR")),
            categories: vec![pb::Code::new("category", "arrest")],
            candidate_fields: rights(candidate_fields),
            record_fields: rights(record_fields),
            ..Default::default()
        };
        let partner = Viewer::new(caller("FR", Role::Partner), Some(Agreement::new(&agreement)));
        let (shown, years) = shown(&store, &partner, &any(number));
        assert_eq!((shown.as_str(), years.is_empty()), (name, name.is_empty()), "{candidate_fields:?} {number}");
    }
}
