//! Valid records to start a test from. Each alert gets its own reference. Change any field before storing it.

use std::sync::atomic::{AtomicU64, Ordering};

use alert_client::{
    pb::{Agreement, Code, FieldRights, Party},
    typed::*,
};

fn core(category: Category, reason: Reason) -> Core {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    let owner = Owner::new("GB", "nca", Contact::staffed_24h("Test desk", "+44 20 7946 0100"));
    Core::new(owner, Source::new("UK", format!("TEST/{}", NEXT.fetch_add(1, Ordering::Relaxed))), category, reason)
}

/// A missing adult, who is to be protected.
pub fn missing_person(forenames: &str, surname: &str, born: PartialDate) -> Alert {
    let core =
        core(Category::MISSING, Reason::MISSING_REPORT).with_missing_person_case(MissingPersonCase::ADULT_PROTECTION);
    let identity = Identity::new(IdentityKind::CONFIRMED, NameForm::new(forenames, surname));
    Alert::person(core, identity.born(born).with_gender(Gender::UNKNOWN), Action::PROTECT)
}

/// A stolen passport, which is to be seized.
pub fn stolen_passport(issuing_country: &str, number: &str) -> Alert {
    let passport = Detail::Document(IdentityDocument::new("passport", issuing_country, number));
    Alert::object(
        core(Category::OBJECT_SEIZURE, Reason::THEFT),
        Object::new("document-issued", "stolen", passport),
        "seize",
    )
}

/// A stolen number plate, which is to be seized.
pub fn stolen_plate(country: &str, number: &str) -> Alert {
    let plate = Detail::NumberPlate(NumberPlate::new(country.into(), number));
    Alert::object(core(Category::OBJECT_SEIZURE, Reason::THEFT), Object::new("number-plate", "stolen", plate), "seize")
}

/// An agreement that shares the other samples with the country of this code, for border control.
pub fn agreement(country: &str) -> Agreement {
    let rights = |fields: &[&str]| Some(FieldRights { fields: fields.iter().map(|&field| field.into()).collect() });
    Agreement {
        id: format!("agreement-{}", country.to_lowercase()),
        partner: Some(Party::new(country)),
        sources: vec!["UK".into()],
        categories: ["missing", "object-seizure"].map(|category| Code::new("category", category)).into(),
        purposes: vec![Code::new("purpose", "border-control")],
        candidate_fields: rights(&["title", "action", "owner"]),
        record_fields: rights(&["identities", "objects", "action"]),
        legal_regime: "Test data".into(),
        transfer_basis: "Test data".into(),
        ..Default::default()
    }
}
