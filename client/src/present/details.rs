//! Formats the fields of any message by reflection. A formatter takes out the fields that it lays out itself and passes
//! the rest here, so no field is left out, even one that is added later.

use std::mem::take;

use alert_proto::{
    reflect::{Field, Reflect},
    v1 as pb,
};

use super::words::{birth_date, code_words, country, date, joined, time};

/// Fields whose value explains itself within a line.
const UNLABELLED: [&str; 9] =
    ["kind", "type", "text", "number", "description", "offence", "marker", "role", "field_category"];

/// Every field of a message that is set, on one line.
pub fn summary(message: &(impl Reflect + Clone)) -> String {
    describe(&mut super::escaped(message))
}

/// The label and value of each field that is set.
pub(super) fn rows(message: &mut dyn Reflect) -> Vec<(String, String)> {
    let mut rows = Vec::new();
    message.each_field(&mut |name, field| rows.push((name.replace('_', " "), value(field).0)));
    rows.retain(|(_, value)| !value.is_empty());
    rows
}

/// The fields that are set, on one line: "tattoo, location left forearm, anchor".
pub(super) fn inline(message: &mut dyn Reflect) -> String {
    let mut parts = Vec::new();
    message.each_field(&mut |name, field| {
        let label = name.replace('_', " ");
        parts.push(match value(field) {
            (text, _) if text.is_empty() || UNLABELLED.contains(&name) => text,
            (text, true) if text.contains(", ") => format!("{label} ({text})"),
            (text, _) => format!("{label} {text}"),
        });
    });
    joined(parts, ", ")
}

/// A field's value, and whether it is a message.
fn value(field: Field<'_>) -> (String, bool) {
    match field {
        Field::Text(text) => (text.clone(), false),
        Field::Scalar(value) => (value.to_string(), false),
        Field::Enumeration(name) => (name.replace('_', " ").to_lowercase(), false),
        Field::Time(at) => (time(at), false),
        Field::Message(message) => (describe(message), true),
    }
}

/// A message on one line. Common small types have a short form. Takes the fields of that form out of `message`.
pub(super) fn describe(message: &mut dyn Reflect) -> String {
    let of = |party: Option<pb::Party>| party.map(|party| format!("of {}", country(&party))).unwrap_or_default();
    let short = if let Some(code) = message.downcast::<pb::Code>() {
        // The field implies the list.
        code.list.clear();
        code_words(&take(&mut code.value))
    } else if let Some(party) = message.downcast::<pb::Party>() {
        country(&pb::Party::new(take(&mut party.code)))
    } else if let Some(day) = message.downcast::<pb::PartialDate>() {
        date(day.year.take(), day.month.take(), day.day.take())
    } else if let Some(born) = message.downcast::<pb::BirthDate>() {
        birth_date(born)
    } else if let Some(part) = message.downcast::<pb::NamePart>() {
        joined([code_words(&part.kind.take().unwrap_or_default().value), take(&mut part.text)], " ")
    } else if let Some(plate) = message.downcast::<pb::NumberPlate>() {
        joined([take(&mut plate.number), of(plate.country.take())], " ")
    } else if let Some(document) = message.downcast::<pb::IdentityDocument>() {
        let kind = code_words(&document.r#type.take().unwrap_or_default().value);
        joined([kind, take(&mut document.number), of(document.issuing_country.take())], " ")
    } else {
        String::new()
    };
    joined([short, inline(message)], ", ")
}
