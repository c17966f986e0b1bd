//! Section 3: persons and organisations.

use alert_base::{
    doubts::{self, Doubt, Field},
    mangled,
};

use super::{
    checker::{
        Checker,
        Need::{self, Optional, Required},
    },
    date::{self, When},
    number, spelling,
};
use crate::{
    alert::{
        fault,
        rules::codes::{attributes, lists},
    },
    limits::{DOCUMENTS_MAX, IDENTITIES_MAX, LIST_ITEMS_MAX, NAME_FORMS_MAX, NAME_PARTS_MAX},
    pb,
    search::mrz,
};

/// Heights outside this are worth a second look.
const HEIGHT_CM_USUAL: std::ops::RangeInclusive<u32> = 40..=240;

pub(super) fn identities(check: &mut Checker, section: &pb::IdentitySection) {
    check.each("identities", &section.identities, IDENTITIES_MAX, |check, identity| {
        check.code("kind", &identity.kind, lists::IDENTITY_KIND, Required);
        self::identity(check, identity);
    });
    check.each("markers", &section.markers, LIST_ITEMS_MAX, |check, marker| {
        check.code("marker", &marker.marker, "warning-marker", Required);
        grading(check, &marker.grading);
        check.long_text("note", &marker.note, Optional);
    });
    check.each("roles", &section.roles, LIST_ITEMS_MAX, |check, role| {
        check.code("role", &role.role, "subject-role", Required);
        grading(check, &role.grading);
    });
    check.each("organisations", &section.organisations, IDENTITIES_MAX, organisation);
    let forms = section.identities.iter().flat_map(|it| &it.names);
    let mut texts = forms.flat_map(|form| form.parts.iter().map(|it| &it.text).chain([&form.full_text]));
    // Fewer question marks stand for a name that is not known.
    if texts.clone().any(|it| it.chars().count() > 3 && mangled::has_lost_characters(it))
        && !texts.any(|it| it.chars().any(char::is_alphabetic))
    {
        let message =
            "every name has lost all its letters, so no search finds it; export it again as UTF-8, or omit it";
        check.fault_at("identities", fault::LOST_CHARACTERS, message);
    }
    if spelling::lacks_latin_form(section) {
        let message = "a search in Latin letters may miss a name in this script; add the spelling of the passport";
        check.warn_at("identities", fault::UNUSUAL, message);
    }
}

/// An identity apart from its kind; also of a victim.
pub(super) fn identity(check: &mut Checker, identity: &pb::Identity) {
    if is_empty(identity) {
        check.fault(fault::REQUIRED, "the identity is empty; omit it");
    }
    check.each("names", &identity.names, NAME_FORMS_MAX, name_form);
    check.each("birth_dates", &identity.birth_dates, LIST_ITEMS_MAX, date::birth_date);
    check.code("gender", &identity.gender, "gender", Optional);
    check.parties("nationalities", &identity.nationalities);
    check.each("birth_places", &identity.birth_places, LIST_ITEMS_MAX, super::place_fields);
    check.each("physical_marks", &identity.physical_marks, LIST_ITEMS_MAX, |check, mark| {
        check.code("kind", &mark.kind, "physical-mark", Required);
        check.text("location", &mark.location, Optional);
        check.long_text("description", &mark.description, Optional);
        grading(check, &mark.grading);
    });
    check.each("national_numbers", &identity.national_numbers, LIST_ITEMS_MAX, |check, national| {
        check.code("kind", &national.kind, "national-number", Required);
        check.party("country", &national.country, Optional);
        number(check, "number", &national.number, Required);
    });
    check.each("documents", &identity.documents, DOCUMENTS_MAX, document);
    grading(check, &identity.grading);
    if identity.height_cm.is_some_and(|height| !HEIGHT_CM_USUAL.contains(&height)) {
        check.warn_at("height_cm", fault::UNUSUAL, "is an unusual height; the unit is centimetres");
    }
    check.long_text("description", &identity.description, Optional);
    check.each("addresses", &identity.addresses, LIST_ITEMS_MAX, super::place_fields);
}

/// True when an identity says nothing but its kind.
fn is_empty(identity: &pb::Identity) -> bool {
    let bare = pb::Identity { kind: identity.kind.clone(), grading: identity.grading.clone(), ..Default::default() };
    *identity == bare
}

fn organisation(check: &mut Checker, organisation: &pb::OrganisationIdentity) {
    check.code("kind", &organisation.kind, lists::IDENTITY_KIND, Required);
    if organisation.names.is_empty() && organisation.registration_numbers.is_empty() {
        check.fault(fault::REQUIRED, "an organisation needs a name or a registration number");
    }
    check.each("names", &organisation.names, NAME_FORMS_MAX, |check, name| {
        name_texts(check, name);
    });
    check.each("registration_numbers", &organisation.registration_numbers, LIST_ITEMS_MAX, |check, registration| {
        check.code("kind", &registration.kind, "registration-number", Required);
        check.party("country", &registration.country, Optional);
        number(check, "number", &registration.number, Required);
    });
    check.each("addresses", &organisation.addresses, LIST_ITEMS_MAX, super::place_fields);
    grading(check, &organisation.grading);
}

fn name_form(check: &mut Checker, name: &pb::NameForm) {
    name_texts(check, name);
    if name.parts.is_empty() && !name.full_text.is_empty() {
        check.warn("NAME_UNDIVIDED", "split the name into its parts so that searches find it more reliably");
    }
}

fn name_texts(check: &mut Checker, name: &pb::NameForm) {
    if name.parts.is_empty() && name.full_text.is_empty() {
        check.fault(fault::REQUIRED, "the name needs parts or full_text");
    }
    check.each("parts", &name.parts, NAME_PARTS_MAX, |check, part| {
        check.code("kind", &part.kind, "name-part", Required);
        name_text(check, "text", &part.text, Required);
    });
    name_text(check, "full_text", &name.full_text, Optional);
    let script = name.script.as_bytes();
    let is_script =
        script.len() == 4 && script[0].is_ascii_uppercase() && script[1..].iter().all(u8::is_ascii_lowercase);
    if !script.is_empty() && !is_script {
        check.fault_at("script", fault::BAD_FORMAT, "must be an ISO 15924 code, such as \"Latn\" or \"Arab\"");
    }
    check.language("language", &name.language, Optional);
    let origin = check.enumeration::<pb::NameOrigin>("origin", name.origin, Optional);
    check.token("scheme", &name.scheme, if origin == Some(pb::NameOrigin::Generated) { Required } else { Optional });
}

fn name_text(check: &mut Checker, field: &str, text: &str, need: Need) {
    check.text(field, text, need);
    let has_no_letter = !text.trim().is_empty() && !text.chars().any(char::is_alphabetic);
    if mangled::has_lost_characters(text) {
        let what = if has_no_letter { "contains no letter, only" } else { "contains" };
        let message =
            format!("the name {what} question marks or boxes; if letters were lost, export it again as UTF-8");
        check.warn_at(field, if has_no_letter { fault::UNUSUAL } else { fault::LOST_CHARACTERS }, &message);
    } else if has_no_letter {
        check.warn_at(field, fault::UNUSUAL, "the name contains no letter");
    } else if let Some(doubt) = doubts::of(Field::Name, text).filter(|it| *it != Doubt::NoName)
        // Every text has that warning.
        && !mangled::is_double_encoded(text)
    {
        let (code, cause) = match doubt {
            Doubt::Damaged => (fault::DOUBLE_ENCODED, "looks double-encoded, or read in a wrong code page"),
            _ => (fault::UNUSUAL, "looks like no name"),
        };
        check.warn_at(field, code, &format!("{cause}, so searches may miss it: {}", doubt.advice()));
    }
}

/// An identity document of a person, or as an object.
pub(super) fn document(check: &mut Checker, document: &pb::IdentityDocument) {
    check.code("type", &document.r#type, "document-type", Required);
    let issuer = check.party("issuing_country", &document.issuing_country, Optional);
    if issuer.is_some_and(|issuer| issuer.kind == crate::alert::party::PartyKind::Jurisdiction) {
        check.fault_at(
            "issuing_country",
            fault::INCONSISTENT,
            "must not be a jurisdiction: jurisdictions do not issue documents",
        );
    }
    if document.number.is_empty() && document.mrz.is_empty() {
        check.fault(fault::REQUIRED, "a document needs a number or an MRZ");
    } else if document.number.is_empty() && !has_number(&document.mrz) {
        let message = "is required when the number cannot be read from the MRZ";
        check.shortfall_at("number", fault::REQUIRED, message);
    }
    number(check, "number", &document.number, Optional);
    date::partial_date(check, "issued", &document.issued, When::Past);
    date::partial_date(check, "expires", &document.expires, When::Any);
    if let (Some(issued), Some(expires)) = (&document.issued, &document.expires)
        && date::is_after(issued, expires)
    {
        check.fault_at("expires", fault::INCONSISTENT, "the document expires before it was issued");
    }
    check.text("issuing_authority", &document.issuing_authority, Optional);
    super::mrz(check, "mrz", &document.mrz);
}

/// A search finds the document by its zone.
fn has_number(zone: &str) -> bool {
    mrz::parse(zone, 0).is_ok_and(|zone| !zone.document_number.is_empty())
}

pub(super) fn grading(check: &mut Checker, grading: &Option<pb::Grading>) {
    let Some(grading) = grading else { return };
    check.within("grading", |check| {
        check.code("assertion", &grading.assertion, "assertion", Optional);
        check.code("source_evaluation", &grading.source_evaluation, "source-evaluation", Optional);
        check.code("information_assessment", &grading.information_assessment, "information-assessment", Optional);
        check.code("handling_condition", &grading.handling_condition, "handling-condition", Optional);
    });
}

/// What the section must hold for the kind of subject it is about.
pub(super) fn subject(check: &mut Checker, alert: &pb::Alert, kind: pb::SubjectKind) {
    let empty = pb::IdentitySection::default();
    let section = alert.identities.as_ref().unwrap_or(&empty);
    match kind {
        pb::SubjectKind::Person => {
            if section.identities.is_empty() {
                check.fault_at(
                    "identities.identities",
                    fault::REQUIRED,
                    "an alert about a person needs at least one identity",
                );
            } else if section.identities.iter().all(|identity| identity.names.is_empty())
                && !may_be_nameless(check, alert)
            {
                let message = "an alert about a person needs a name in at least one identity";
                check.shortfall_at("identities.identities[0].names", fault::REQUIRED, message);
            }
            if !section.identities.is_empty() && section.identities.iter().all(|identity| is_misused(check, identity)) {
                let message = "all identities are misused: add the subject's own identity, even if it is unknown";
                check.warn_at("identities.identities", fault::INCONSISTENT, message);
            }
            if !section.organisations.is_empty() {
                check.fault_at(
                    "identities.organisations",
                    fault::INCONSISTENT,
                    "must be empty in an alert about a person",
                );
            }
        }
        pb::SubjectKind::Organisation => {
            if section.organisations.is_empty() {
                check.fault_at(
                    "identities.organisations",
                    fault::REQUIRED,
                    "an alert about an organisation needs at least one organisation",
                );
            }
            if !section.identities.is_empty() {
                check.fault_at(
                    "identities.identities",
                    fault::INCONSISTENT,
                    "must be empty in an alert about an organisation",
                );
            }
        }
        pb::SubjectKind::Object => {
            if *section != empty {
                check.fault_at("identities", fault::INCONSISTENT, "must be empty in an alert about an object");
            }
        }
        pb::SubjectKind::Unspecified => {}
    }
}

/// An identity that belongs to somebody else, by the attribute of its kind.
pub(super) fn is_misused(check: &Checker, identity: &pb::Identity) -> bool {
    let kind = identity.kind.as_ref();
    kind.is_some_and(|kind| {
        check.rules.attribute(lists::IDENTITY_KIND, &kind.value, attributes::MISUSED) == Some("true")
    })
}

/// A category whose subjects have no known name, by its attribute.
fn may_be_nameless(check: &Checker, alert: &pb::Alert) -> bool {
    let category = alert.core.as_ref().and_then(|core| core.category.as_ref());
    category
        .is_some_and(|code| check.rules.attribute(lists::CATEGORY, &code.value, attributes::NAMELESS) == Some("true"))
}
