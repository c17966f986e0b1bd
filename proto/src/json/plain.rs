//! Plain strings in place of codes, countries, dates, times and enum names: `"category": "missing"`.

use std::{borrow::Cow, collections::HashMap, sync::LazyLock};

use prost::encoding::message;
use prost_reflect::{EnumDescriptor, FieldDescriptor, Kind, MessageDescriptor};

use super::{CONTRACT, Values};
use crate::v1 as pb;

const TIMESTAMP: &str = "google.protobuf.Timestamp";

/// The code list of each `Code` field, by the field's full name. The contract states it in the field's comment, as
/// `List "category"`.
static CODE_LISTS: LazyLock<HashMap<String, String>> = LazyLock::new(|| {
    let mut lists = HashMap::new();
    for file in CONTRACT.files() {
        let locations = file.file_descriptor_proto().source_code_info.iter().flat_map(|info| &info.location);
        let named: HashMap<_, _> = locations
            .filter_map(|location| Some((&location.path[..], list_in(location.leading_comments())?)))
            .collect();
        for message in file.messages() {
            let list =
                |field: FieldDescriptor| Some((field.full_name().to_owned(), named.get(field.path())?.to_string()));
            lists.extend(message.fields().filter_map(list));
        }
    }
    lists
});

fn list_in(comment: &str) -> Option<&str> {
    let (_, rest) = comment.split_once("List \"").or_else(|| comment.split_once("list \""))?;
    rest.split_once('"').map(|(list, _)| list)
}

/// True if a string can stand for the message.
pub(super) fn is_plain(message: &MessageDescriptor) -> bool {
    matches!(message.name(), "Code" | "Party" | "PartialDate" | "BirthDate")
}

/// Most persons have one date of birth, so `birthDate` stands for `birthDates`.
pub(super) fn field_by_alias(message: &MessageDescriptor, key: &str) -> Option<FieldDescriptor> {
    message.get_field_by_name("birth_dates").filter(|_| matches!(key, "birthDate" | "birth_date"))
}

/// Appends the field, whose type [`is_plain`]. An empty string means that the field is absent.
pub(super) fn encode(
    field: &FieldDescriptor,
    kind: &MessageDescriptor,
    text: &str,
    shown: Values,
    bytes: &mut Vec<u8>,
) -> Result<(), String> {
    let (number, text) = (field.number(), text.trim());
    let date = || parse_date(text, shown);
    match kind.name() {
        // In a list of recipients or handling codes, an entry that vanished would widen the audience.
        _ if text.is_empty() && field.is_list() && kind.name() != "BirthDate" => return Err("is empty".to_owned()),
        _ if text.is_empty() => {}
        "Code" => {
            let unnamed = r#"this field takes codes of several lists: write {"list": "...", "value": "..."}"#;
            message::encode(number, &pb::Code::new(CODE_LISTS.get(field.full_name()).ok_or(unnamed)?, text), bytes);
        }
        "Party" => message::encode(number, &pb::Party::new(text), bytes),
        "BirthDate" => message::encode(number, &pb::BirthDate::from(date()?), bytes),
        _ => message::encode(number, &date()?, bytes),
    }
    Ok(())
}

/// The canonical JSON string for a time given as a date, or an enum value given by its short name.
pub(super) fn canonical<'a>(kind: &Kind, text: &'a str, shown: Values) -> Result<Cow<'a, str>, String> {
    Ok(match kind {
        Kind::Enum(values) if values.get_value_by_name(text).is_none() => {
            let found = values.values().find(|value| {
                let names = [value.name().to_owned(), short_name(values, value.name())];
                names.iter().any(|name| name.replace('_', "-").eq_ignore_ascii_case(&text.replace(['_', ' '], "-")))
            });
            found.map_or(text.into(), |value| value.name().to_owned().into())
        }
        Kind::Message(message) if message.full_name() == TIMESTAMP && !text.contains(':') => {
            let date = parse_date(text, shown)?;
            let start = date
                .start_of_day()
                .ok_or_else(|| format!("{} needs a real day, a month and a year", shown.string(text)));
            start?.to_string().into()
        }
        _ => text.into(),
    })
}

fn parse_date(text: &str, shown: Values) -> Result<pb::PartialDate, String> {
    text.parse::<pb::PartialDate>().map_err(|error| match shown {
        Values::Quoted => error.to_string(),
        Values::Withheld => format!("invalid date: {}", error.advice()),
    })
}

/// "pending-review" for `ALERT_STATE_PENDING_REVIEW`.
fn short_name(values: &EnumDescriptor, name: &str) -> String {
    let unspecified = values.default_value();
    let prefix = unspecified.name().strip_suffix("UNSPECIFIED").unwrap_or_default();
    name.strip_prefix(prefix).unwrap_or(name).replace('_', "-").to_lowercase()
}

/// The accepted form of a value, for an error.
pub(super) fn expected(kind: &Kind) -> String {
    let form = match kind {
        Kind::Enum(values) => {
            let names: Vec<_> = values.values().skip(1).map(|value| short_name(values, value.name())).collect();
            return format!("one of {}", names.join(", "));
        }
        Kind::Message(message) => match message.name() {
            "Code" => "a code as a string",
            "Party" => r#"a country such as "GB""#,
            "PartialDate" | "BirthDate" => r#"a date such as "1990-05-17""#,
            "Timestamp" => r#"a date, or a time with its zone such as "2026-03-04T05:06:07Z""#,
            "Duration" => r#"a duration such as "1.5s""#,
            _ => "an object",
        },
        Kind::String => "a string in quotes",
        Kind::Bytes => "a base64 string",
        Kind::Bool => "true or false",
        Kind::Double | Kind::Float => "a number",
        Kind::Uint32 | Kind::Fixed32 => "a whole number from 0 to 4294967295",
        Kind::Uint64 | Kind::Fixed64 => "a whole number from 0",
        _ => "a whole number",
    };
    form.to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_code_in_a_file_or_request_that_users_write_has_a_list() {
        let find = |name| CONTRACT.get_message_by_name(&format!("alertstore.v1.{name}")).unwrap();
        let mut messages = Vec::from(["Alert", "Agreement", "HitReport"].map(find));
        let http = ["SearchService", "AlertService", "HitService"];
        for service in CONTRACT.services().filter(|service| http.contains(&service.name())) {
            messages.extend(service.methods().map(|method| method.input()));
        }
        let mut codes = 0;
        while let Some(message) = messages.pop() {
            for field in message.fields() {
                let Kind::Message(inner) = field.kind() else { continue };
                // The list of a make depends on the class of the object.
                if inner.name() == "Code" && field.full_name() != "alertstore.v1.ObjectQuery.make" {
                    assert!(
                        CODE_LISTS.contains_key(field.full_name()),
                        "the comment of {} names no list",
                        field.full_name()
                    );
                    codes += 1;
                }
                messages.push(inner);
            }
        }
        assert!(codes > 60, "{codes}");
        assert_eq!(CODE_LISTS["alertstore.v1.Vehicle.make"], "vehicle-make");
        assert_eq!(CODE_LISTS["alertstore.v1.Agreement.categories"], "category");
    }
}
