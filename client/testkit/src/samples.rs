//! Valid records to start a test from. Each alert gets its own reference. Change any field before storing it.

use std::sync::atomic::{AtomicU64, Ordering};

use alert_client::pb::{
    Agreement, Alert, Code, Contact, Core, FieldRights, Identity, IdentityDocument, NameForm, NumberPlate, Object,
    Owner, PartialDate, Party, Source, object::Detail,
};

fn core(category: &str, reason: &str) -> Core {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    let owner = Owner::new("GB", "nca", Contact::staffed_24h("Test desk", "+44 20 7946 0100"));
    Core::new(owner, Source::new("UK", format!("TEST/{}", NEXT.fetch_add(1, Ordering::Relaxed))), category, reason)
}

/// A missing adult, who is to be protected.
pub fn missing_person(forenames: &str, surname: &str, born: PartialDate) -> Alert {
    let missing_person_case = Some(Code::new("missing-person-case", "adult-protection"));
    let identity = Identity::new("confirmed", NameForm::new(forenames, surname)).born(born).with_gender("unknown");
    Alert::person(Core { missing_person_case, ..core("missing", "missing-report") }, identity, "protect")
}

/// A stolen passport, which is to be seized.
pub fn stolen_passport(issuing_country: &str, number: &str) -> Alert {
    let passport = Detail::Document(IdentityDocument::new("passport", issuing_country, number));
    Alert::object(core("object-seizure", "theft"), Object::new("document-issued", "stolen", passport), "seize")
}

/// A stolen number plate, which is to be seized.
pub fn stolen_plate(country: &str, number: &str) -> Alert {
    let plate = Detail::NumberPlate(NumberPlate { number: number.into(), country: Some(Party::new(country)) });
    Alert::object(core("object-seizure", "theft"), Object::new("number-plate", "stolen", plate), "seize")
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
