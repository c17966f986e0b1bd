//! Removes the fields that the store rejects from an alert, so that a bad field does not cost the subject.
//!
//! Only descriptions of the subject are touched. A bad handling code or distribution still rejects the alert, because
//! dropping it would widen who sees the alert.

use alert_base::{
    fault,
    limits::{LONG_TEXT_BYTES_MAX, SHORT_TEXT_BYTES_MAX},
};
use alert_client::{json, pb};
use alert_formats::{field, lists::Destination};
use serde_json::Value;

/// True for the JSON name of a field that finds the subject, or decides what an officer does. Every other field of an
/// identity or an object is descriptive.
fn is_essential(name: &str) -> bool {
    let others = ["text", "fullText", "name", "vin", "mrz", "registration", "class", "status", "markers", "grading"];
    name.to_lowercase().contains("number") || others.contains(&name)
}

/// The number of steps to the outermost field that holds nothing essential.
fn descriptive(alert: &mut Value, steps: &[String]) -> Option<usize> {
    fn holds_essential(value: &Value) -> bool {
        match value {
            Value::Array(items) => items.iter().any(holds_essential),
            // The text of a place or a mark finds nobody.
            Value::Object(fields) => fields
                .iter()
                .any(|(name, it)| name != "text" && is_essential(name) || name == "parts" || holds_essential(it)),
            _ => false,
        }
    }
    for count in 2..=steps.len() {
        let (name, value) = (&steps[count - 1], at(alert, &steps[..count]));
        let is_list = value.as_ref().is_some_and(|it| it.is_array());
        let is_subject = count <= 3 && name != "markers" || name == "parts" || name.parse::<usize>().is_ok();
        if !is_subject && !value.is_some_and(|it| name != "markers" && holds_essential(it)) {
            // The kind of an identity may be "misused".
            let is_kept = is_essential(name) || name == "kind" && count == 4;
            return (!is_kept).then_some(count + usize::from(is_list && count < steps.len()));
        }
    }
    None
}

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
    let mut original = value.clone();
    for error in errors {
        let steps = steps(&error.field_path);
        if let [_, offences, _, name, ..] = &steps[..]
            && offences == "offences"
            && name == "offence"
        {
            let offence = at(&mut value, &steps[..3])?;
            let code = offence["offence"].take();
            let texts = [&code["value"], &offence["description"]].map(|it| it.as_str().unwrap_or_default());
            offence["description"] = texts.join(" ").trim().into();
            flags.push("unreadable-field");
            continue;
        }
        let is_subject = ["identities", "objects"].contains(&steps.first()?.as_str());
        let is_remark =
            steps[0] == "internal" || steps.iter().any(|it| ["offences", "decision", "contact"].contains(&it.as_str()));
        if !is_subject && !is_remark {
            return None;
        }
        if [fault::TOO_LONG, fault::BAD_CHARACTER].contains(&&*error.code)
            && let Some(Value::String(text)) = at(&mut value, &steps)
        {
            // Only the store knows which limit a field has, so a text is cut further if it is rejected again.
            let line = field::line(text);
            let is_short = error.code == fault::TOO_LONG && text.len() <= LONG_TEXT_BYTES_MAX;
            *text =
                field::shortened(&line, if is_short { SHORT_TEXT_BYTES_MAX } else { LONG_TEXT_BYTES_MAX }).to_owned();
            flags.push(if error.code == fault::TOO_LONG { "shortened" } else { "unreadable-field" });
            continue;
        }
        // "---" is no number. A national number or a plate goes with its text.
        let text = at(&mut original, &steps).and_then(|it| it.as_str());
        let count = match text.filter(|text| !text.contains(char::is_alphanumeric)) {
            Some(_) => steps.len() - usize::from(steps.last()? == "number"),
            None if is_subject => descriptive(&mut original, &steps)?,
            None => return None,
        };
        let steps = &steps[..count];
        let (name, parent) = steps.split_last()?;
        let list = at(&mut original, steps)
            .and_then(|code| code.get("list")?.as_str())
            .or((name == "type").then_some("document-type"));
        // A document needs a type, and a number a kind.
        let list = list.filter(|_| name == "type" || name == "kind").unwrap_or_default();
        match ["other", "unknown"].into_iter().find(|it| destination.code(list, it).is_some()) {
            Some(other) => {
                at(&mut value, parent)?
                    .as_object_mut()?
                    .insert(name.clone(), serde_json::json!({ "list": list, "value": other }));
            }
            None => *at(&mut value, steps)? = Value::Null,
        }
        flags.push(if error.code == fault::UNKNOWN_PARTY { "unknown-country" } else { "unreadable-field" });
    }
    sweep(&mut value);
    let mut alert: pb::Alert = json::from_str(&value.to_string()).ok().filter(|_| !flags.is_empty())?;
    flags.into_iter().for_each(|flag| destination.flag(&mut alert, flag));
    Some(alert)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bad_character_does_not_shorten_a_long_text() {
        let (source, authority, code_lists, minimum_fields) = Default::default();
        let destination =
            Destination { source, authority, code_lists, minimum_fields, today: alert_base::time::civil_date(0) };
        let internal =
            Some(pb::InternalSection { note: format!("{}\u{7} end", "word ".repeat(200)), ..Default::default() });
        let errors = [fault::fault("internal.note", fault::BAD_CHARACTER, "")];
        let note = repair(&pb::Alert { internal, ..Default::default() }, &errors, &destination)
            .unwrap()
            .internal
            .unwrap()
            .note;
        assert!(note.ends_with("end") && !note.contains('\u{7}'), "{note}");
    }
}
