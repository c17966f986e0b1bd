//! Removes the fields that the store rejects from an alert, so that a bad field does not cost the subject.
//!
//! Only descriptions of the subject are touched. A bad handling code or distribution still rejects the alert, because
//! dropping it would widen who sees the alert.

use alert_base::{fault, limits::SHORT_TEXT_BYTES_MAX};
use alert_client::{json, pb};
use alert_formats::{field, lists::Destination};
use serde_json::Value;

/// Fields of an identity or an object that a search can do without, as JSON names.
const EXPENDABLE: [&str; 16] = [
    "birthDates",
    "gender",
    "nationalities",
    "birthPlaces",
    "addresses",
    "physicalMarks",
    "heightCm",
    "country",
    "issuingCountry",
    "issued",
    "expires",
    "flag",
    "colour",
    "make",
    "script",
    "language",
];

/// The JSON pointer's steps for a path such as "identities.identities[0].birth_dates[1].day".
fn steps(path: &str) -> Vec<String> {
    let camel_case = |name: &str| {
        let mut words = name.split('_');
        let first = words.next().unwrap_or_default().to_owned();
        words.fold(first, |name, word| {
            name + &word.get(..1).unwrap_or_default().to_uppercase() + word.get(1..).unwrap_or_default()
        })
    };
    let path = path.strip_prefix("alert.").unwrap_or(path);
    path.split(['.', '[', ']']).filter(|step| !step.is_empty()).map(camel_case).collect()
}

fn at<'a>(alert: &'a mut Value, steps: &[String]) -> Option<&'a mut Value> {
    alert.pointer_mut(&format!("/{}", steps.join("/")))
}

/// Removes the values that were set to null. Doing it last keeps the indexes in all paths valid.
fn sweep(value: &mut Value) {
    match value {
        Value::Array(items) => {
            items.retain(|item| !item.is_null());
            items.iter_mut().for_each(sweep);
        }
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            fields.values_mut().for_each(sweep);
        }
        _ => {}
    }
}

/// `None` if one of the errors cannot be repaired.
pub fn repair(alert: &pb::Alert, errors: &[pb::Fault], destination: &Destination) -> Option<pb::Alert> {
    let (mut value, mut flags) = (json::to_value(alert), Vec::new());
    for error in errors {
        let steps = steps(&error.field_path);
        steps.first().filter(|section| ["identities", "objects"].contains(&section.as_str()))?;
        if [fault::TOO_LONG, fault::BAD_CHARACTER].contains(&&*error.code)
            && let Some(Value::String(text)) = at(&mut value, &steps)
        {
            *text = field::shortened(&field::line(text), SHORT_TEXT_BYTES_MAX).to_owned();
            flags.push(if error.code == fault::TOO_LONG { "shortened" } else { "unreadable-field" });
            continue;
        }
        let name = steps.iter().position(|step| EXPENDABLE.contains(&step.as_str()))?;
        let is_list = steps.get(name + 1).is_some_and(|step| step.parse::<usize>().is_ok());
        *at(&mut value, &steps[..=name + usize::from(is_list)])? = Value::Null;
        flags.push(if error.code == fault::UNKNOWN_PARTY { "unknown-country" } else { "unreadable-field" });
    }
    sweep(&mut value);
    let mut alert: pb::Alert = json::from_str(&value.to_string()).ok().filter(|_| !flags.is_empty())?;
    flags.into_iter().for_each(|flag| destination.flag(&mut alert, flag));
    Some(alert)
}
