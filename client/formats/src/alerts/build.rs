//! Builds an alert from the values of one row.
//!
//! A row with a name is an alert on that person, with the row's document and vehicle attached. Any other row is an
//! alert on its document or vehicle.

use alert_base::{fault, party, spelling, time::CivilDate};
use alert_proto::v1::{self as pb, object::Detail};

use super::{Column, Converted, values::Values};
use crate::numbers;

const NAMES: &[Column] = &[Column::Surname, Column::Forenames, Column::MiddleNames, Column::FullName];
const DOCUMENT_NUMBERS: &[Column] = &[Column::DocumentNumber, Column::PassportNumber];
const VEHICLE_NUMBERS: &[Column] = &[Column::Registration, Column::Vin, Column::EngineNumber];
const ADULT_YEARS: u32 = 18;

/// The source system of the United Kingdom's own alerts.
const UK_SOURCE: &str = "UK";

/// The action of a row that names none, by category. None of these actions is coercive.
const ACTIONS: &[(&str, &str)] = &[
    ("missing", "locate-and-report"),
    ("locate", "locate-and-report"),
    ("judicial-procedure", "communicate-place-of-residence"),
    ("discreet-check", "discreet-check"),
    ("information-alert", "report-presence"),
    ("object-seizure", "secure-and-report"),
    ("object-evidence", "secure-and-report"),
    ("document-invalid", "secure-and-report"),
];

/// Categories whose usual action is coercive, so the row must name its action.
const COERCIVE_CATEGORIES: &[&str] =
    &["arrest", "child-at-risk", "vulnerable-person", "refusal-of-entry", "inquiry-check", "specific-check"];

pub(super) fn alert(mut values: Values) -> Converted {
    values.mark_unknowns(DOCUMENT_NUMBERS);
    values.mark_unknowns(VEHICLE_NUMBERS);
    let has_subject = [NAMES, DOCUMENT_NUMBERS, VEHICLE_NUMBERS].iter().any(|columns| values.has_any(columns));
    if !has_subject {
        let message = "the row has no name, document number, registration, VIN or engine number";
        values.faults.push(fault::fault("", fault::REQUIRED, message));
    }
    let owner = owner(&mut values);
    let source = source(&mut values, &owner);
    let alert = has_subject.then(|| build(&mut values, owner.clone(), source.clone()));
    values.finish(alert, (owner, source))
}

/// The alert as far as its values can be read, whatever their errors.
pub(super) fn partial(mut values: Values) -> pb::Alert {
    values.mark_unknowns(DOCUMENT_NUMBERS);
    values.mark_unknowns(VEHICLE_NUMBERS);
    values.faults.clear();
    let owner = owner(&mut values);
    let source = source(&mut values, &owner);
    // After an error, the owner may be only a default.
    let owner = if fault::blocks(&values.faults) { pb::Owner::default() } else { owner };
    build(&mut values, owner, source)
}

/// `None` if the value is the default one, so that empty sections are left out.
fn unless_empty<T: Default + PartialEq>(value: T) -> Option<T> {
    (value != T::default()).then_some(value)
}

fn build(values: &mut Values, owner: pb::Owner, source: pb::Source) -> pb::Alert {
    let is_person = values.has_any(NAMES);
    let mut core = pb::Core { owner: Some(owner), source: Some(source), ..core(values, is_person) };
    let action = values.code(Column::Action, "action");
    let category = core.category.clone().unwrap_or_default().value;
    let identities = is_person.then(|| person(values));
    if let Some(section) = &identities
        && category == "missing"
        && !fault::blocks(&values.faults)
        && core.missing_person_case.is_none()
    {
        let needs_protection = action.as_ref().is_some_and(|action| action.value == "protect");
        core.missing_person_case = assumed_case(values, &section.identities[0].birth_dates, needs_protection);
    }
    let action = action.or_else(|| assumed_action(values, &category));
    let internal = pb::InternalSection {
        case_reference: values.text(Column::CaseReference),
        note: values.long_text(Column::Note),
        ..Default::default()
    };
    pb::Alert {
        core: Some(core),
        identities,
        objects: unless_empty(pb::ObjectSection { objects: objects(values, is_person) }),
        action: unless_empty(pb::ActionSection { action, ..Default::default() }),
        internal: unless_empty(internal),
        ..Default::default()
    }
}

/// The core without its owner and source.
fn core(values: &mut Values, is_person: bool) -> pb::Core {
    let decision = pb::DecisionReference {
        reference: values.identifier(Column::DecisionReference),
        authority: values.text(Column::DecisionAuthority),
        decided_at: values.time(Column::DecisionDate),
        ..Default::default()
    };
    let codes = values.codes(Column::Offence, "offence").into_iter();
    let mut offences: Vec<_> = codes.map(|code| pb::Offence { offence: Some(code), ..Default::default() }).collect();
    if let Some(description) = unless_empty(values.long_text(Column::OffenceDescription)) {
        match &mut offences[..] {
            [only] => only.description = description,
            _ => offences.push(pb::Offence { description, ..Default::default() }),
        }
    }
    pb::Core {
        subject_kind: if is_person { pb::SubjectKind::Person } else { pb::SubjectKind::Object }.into(),
        category: values.code(Column::Category, "category"),
        reason: values.code(Column::Reason, "reason"),
        decision: unless_empty(decision),
        offences,
        missing_person_case: values.code(Column::MissingPersonCase, "missing-person-case"),
        handling: values.codes(Column::Handling, "handling"),
        urgency: values.code(Column::Urgency, "urgency"),
        valid_from: values.time(Column::ValidFrom),
        requested_expiry: values.time(Column::AlertExpiry),
        ..Default::default()
    }
}

fn owner(values: &mut Values) -> pb::Owner {
    let (country, authority) = values.options.owner.clone().unzip();
    values.reject_unknown(Column::OwnerCountry, "name the country that owns the alert");
    values.reject_unknown(Column::Authority, "name the authority that owns the alert");
    let party = values.party(Column::OwnerCountry);
    // The caller's authority is no authority of another country.
    let authority = authority.filter(|_| match (&party, &country) {
        (Some(party), Some(own)) => is_same_party(&party.code, own),
        _ => true,
    });
    let contact = pb::Contact {
        name: values.text(Column::ContactName),
        phone: values.identifier(Column::ContactPhone),
        email: values.text(Column::ContactEmail),
        ..Default::default()
    };
    pb::Owner {
        party: party.or(country.map(pb::Party::new)),
        authority: values.code(Column::Authority, "authority").or(authority.map(|own| pb::Code::new("authority", own))),
        contact: unless_empty(contact),
    }
}

fn is_same_party(one: &str, other: &str) -> bool {
    party::resolve(one).is_some_and(|one| party::resolve(other) == Some(one))
}

fn source(values: &mut Values, owner: &pb::Owner) -> pb::Source {
    let home = values.options.owner.as_ref().map_or("GB".to_owned(), |(country, _)| party::canonical(country));
    let home_source = if home == "GB" { UK_SOURCE } else { &home };
    let is_national = owner.party.as_ref().is_some_and(|party| is_same_party(&party.code, &home));
    let default = (is_national && !values.is_unknown(Column::Source)).then(|| home_source.to_owned());
    let system = values.optional(Column::Source).or(default).unwrap_or_default();
    // With the caller as its owner, a foreign alert would get the legal effect of a domestic one.
    let is_foreign = !system.is_empty() && spelling::fold(&system) != spelling::fold(home_source);
    if is_foreign && !values.is_unknown(Column::OwnerCountry) && values.optional(Column::OwnerCountry).is_none() {
        let message =
            format!("is required if Source is not {home_source}: add the column, or pass --set 'Owner country=VALUE'");
        values.fault(Column::OwnerCountry, fault::REQUIRED, message);
    }
    let reference = values.identifier(Column::Reference);
    for (column, text) in [(Column::Source, &system), (Column::Reference, &reference)] {
        if text.is_empty() {
            values.fault(column, fault::REQUIRED, "is required, because it identifies the alert");
        }
    }
    pb::Source { source_version: values.whole_number(Column::SourceVersion), ..pb::Source::new(system, reference) }
}

fn assumed_action(values: &mut Values, category: &str) -> Option<pb::Code> {
    if values.reject_unknown(Column::Action, "name an action, such as locate-and-report or no-action") {
        return None;
    }
    if COERCIVE_CATEGORIES.contains(&category) {
        let message = format!("is required for the category {category}: add the column, or pass --set 'Action=VALUE'");
        values.fault(Column::Action, fault::REQUIRED, message);
    }
    let (_, action) = ACTIONS.iter().find(|(known, _)| *known == category)?;
    values.assume(Column::Action, action);
    Some(pb::Code::new("action", *action))
}

/// A person who may be under 18 counts as a child.
fn assumed_case(values: &mut Values, birth_dates: &[pb::BirthDate], needs_protection: bool) -> Option<pb::Code> {
    if values.reject_unknown(Column::MissingPersonCase, "name a case, such as adult-protection or child-other") {
        return None;
    }
    let CivilDate { year, month, day } = values.options.today;
    let latest =
        |born: &pb::BirthDate| Some((born.year? + ADULT_YEARS, born.month.unwrap_or(12), born.day.unwrap_or(31)));
    let Some(comes_of_age) = birth_dates.iter().filter_map(latest).max() else {
        let message = "is required without a year of birth: for example adult-other or child-other";
        values.fault(Column::MissingPersonCase, fault::REQUIRED, message);
        return None;
    };
    let adult_case = if needs_protection { "adult-protection" } else { "adult-other" };
    let case = if comes_of_age > (year, month, day) { "child-other" } else { adult_case };
    values.assume(Column::MissingPersonCase, case);
    Some(pb::Code::new("missing-person-case", case))
}

fn person(values: &mut Values) -> pb::IdentitySection {
    let place = |text: String| unless_empty(pb::Place { text, ..Default::default() });
    let numbers = [(Column::PncId, "gb-pnc-id"), (Column::NationalInsuranceNumber, "gb-nino")];
    let national_number = |(column, kind)| {
        let number = unless_empty(values.number(column))?;
        Some(pb::NationalNumber { kind: Some(pb::Code::new("national-number", kind)), country: None, number })
    };
    let national_numbers = numbers.into_iter().filter_map(national_number).collect();
    let default_kind = if values.is_unknown(Column::IdentityKind) { "unconfirmed" } else { "confirmed" };
    let default_kind = pb::Code::new("identity-kind", default_kind);
    let identity = pb::Identity {
        kind: Some(values.code(Column::IdentityKind, "identity-kind").unwrap_or(default_kind)),
        names: names(values),
        birth_dates: values.dates(Column::DateOfBirth).into_iter().map(Into::into).collect(),
        gender: gender(values),
        nationalities: values.parties(Column::Nationality),
        birth_places: place(values.text(Column::PlaceOfBirth)).into_iter().collect(),
        addresses: place(values.text(Column::Address)).into_iter().collect(),
        national_numbers,
        documents: documents(values, true),
        description: values.long_text(Column::Description),
        ..Default::default()
    };
    let aliases = values.list(Column::Aliases).into_iter();
    let aliases = aliases.map(|name| pb::Identity::new("alias-good", pb::NameForm::full(name)));
    let markers = values.codes(Column::WarningMarkers, "warning-marker").into_iter();
    pb::IdentitySection {
        identities: [identity].into_iter().chain(aliases).collect(),
        markers: markers.map(|marker| pb::Marker { marker: Some(marker), ..Default::default() }).collect(),
        ..Default::default()
    }
}

fn names(values: &mut Values) -> Vec<pb::NameForm> {
    let kinds = [(Column::Forenames, "forename"), (Column::MiddleNames, "middle-name"), (Column::Surname, "surname")];
    let part = |(column, kind)| {
        let text = unless_empty(values.text(column))?;
        Some(pb::NamePart { kind: Some(pb::Code::new("name-part", kind)), text })
    };
    let parts = kinds.into_iter().filter_map(part).collect();
    let full = values.text(Column::FullName);
    // "Name" beside "Surname" is the forename in one file and the whole name in another. Both must be searchable.
    let words = |text: &str| format!(" {} ", text.to_lowercase().replace(',', " "));
    let mut name = pb::NameForm { parts, ..Default::default() };
    let [has_forenames, has_surname] =
        [Column::Forenames, Column::Surname].map(|column| !values.text(column).is_empty());
    let is_complete = full.is_empty() || name.parts.is_empty() || has_forenames && has_surname;
    let is_another_part = !is_complete && !name.parts.iter().any(|part| words(&full).contains(&words(&part.text)));
    if is_another_part {
        let rest = pb::NamePart { kind: Some(pb::Code::new("name-part", "unknown")), text: full };
        name.parts.insert(if has_forenames { name.parts.len() } else { 0 }, rest);
        return vec![name];
    }
    [name, pb::NameForm::full(full)].into_iter().filter_map(unless_empty).collect()
}

fn gender(values: &mut Values) -> Option<pb::Code> {
    let code = values.code(Column::Sex, "gender")?;
    let value = match code.value.as_str() {
        "f" => "female",
        "m" => "male",
        "x" => "other",
        "u" => "unknown",
        other => other,
    };
    Some(pb::Code::new("gender", value))
}

/// The column Country is the country of a document or plate. Beside a name it could be a nationality or a residence.
fn country(values: &mut Values, column: Column, is_person: bool) -> Option<pb::Party> {
    if !is_person && !values.has_any(&[column]) && values.has_any(&[Column::Country]) {
        return values.party(Column::Country);
    }
    values.party(column).or_else(|| if is_person { None } else { values.party(Column::Country) })
}

fn documents(values: &mut Values, is_person: bool) -> Vec<pb::IdentityDocument> {
    let (column, other) = match [Column::DocumentNumber, Column::PassportNumber].map(|column| values.has_any(&[column]))
    {
        [false, false] => return Vec::new(),
        [false, true] => (Column::PassportNumber, None),
        [true, has_passport] => (Column::DocumentNumber, has_passport.then(|| values.number(Column::PassportNumber))),
    };
    let passport = || pb::Code::new("document-type", "passport");
    let kind = values.code(Column::DocumentType, "document-type");
    let first = pb::IdentityDocument {
        r#type: kind.or_else(|| (column == Column::PassportNumber).then(passport)),
        number: values.number(column),
        issuing_country: country(values, Column::IssuingCountry, is_person),
        issued: values.date(Column::IssueDate),
        expires: values.date(Column::ExpiryDate),
        ..Default::default()
    };
    let second = other.map(|number| pb::IdentityDocument { r#type: Some(passport()), number, ..Default::default() });
    [first].into_iter().chain(second).flat_map(readings).collect()
}

/// The document as written, and one for each number within a cell such as "QC3000001 / QC3777772 (FRA)".
fn readings(document: pb::IdentityDocument) -> Vec<pb::IdentityDocument> {
    let written = numbers::compact(&document.number);
    let others = numbers::among_words(&document.number).into_iter().filter(|it| numbers::compact(it) != written);
    [document.clone()]
        .into_iter()
        .chain(others.map(|number| pb::IdentityDocument { number, ..document.clone() }))
        .collect()
}

fn vehicle(values: &mut Values, is_person: bool) -> pb::Vehicle {
    let plate = unless_empty(values.number(Column::Registration))
        .map(|number| pb::NumberPlate { number, country: country(values, Column::RegistrationCountry, is_person) });
    if plate.is_none() && values.has_any(&[Column::RegistrationCountry, Column::Country]) {
        let country = country(values, Column::RegistrationCountry, is_person).map(|party| party.code);
        let message = |country| format!("'{country}' is not stored, because the row has no registration");
        values
            .faults
            .extend(country.map(|country| fault::warning("Registration country", fault::UNUSUAL, message(country))));
    }
    pb::Vehicle {
        vin: values.number(Column::Vin),
        plate,
        make: values.code(Column::Make, "vehicle-make"),
        model: values.text(Column::Model),
        colour: values.code(Column::Colour, "colour"),
        engine_number: values.number(Column::EngineNumber),
        r#type: values.code(Column::VehicleType, "vehicle-type"),
        ..Default::default()
    }
}

fn objects(values: &mut Values, is_person: bool) -> Vec<pb::Object> {
    let documents = if is_person { Vec::new() } else { documents(values, is_person) };
    let vehicle = values.has_any(VEHICLE_NUMBERS).then(|| vehicle(values, is_person));
    let details = documents.into_iter().map(Detail::Document).chain(vehicle.map(Detail::Vehicle));
    let object = |detail: Detail| {
        let is_sought = is_person && !values.is_unknown(Column::Status);
        let sought = || is_sought.then(|| pb::Code::new("object-status", "sought"));
        let status = values.code(Column::Status, "object-status").or_else(sought);
        let class = match &detail {
            Detail::Vehicle(vehicle) => match vehicle.r#type.as_ref().map(|kind| kind.value.as_str()) {
                Some("trailer" | "semi-trailer") => "trailer",
                Some("caravan") => "caravan",
                _ => "vehicle",
            },
            _ if status.as_ref().is_some_and(|status| status.value == "stolen-blank") => "document-blank",
            _ => "document-issued",
        };
        pb::Object {
            class: Some(pb::Code::new("object-class", class)),
            status,
            detail: Some(detail),
            description: if is_person { String::new() } else { values.long_text(Column::Description) },
            ..Default::default()
        }
    };
    details.map(object).collect()
}
