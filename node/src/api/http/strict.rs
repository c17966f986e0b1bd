//! Validates a JSON request against its message type, before it is decoded.
//!
//! `prost-reflect` lets the last of two equal keys win, has no memory limit, and reports errors with the value but
//! without the field. This pass keeps no values, and reports the field without the value. It descends only where the
//! message type does, and no message contains itself, so the contract bounds the depth.

use std::{collections::BTreeSet, fmt};

use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, MessageDescriptor};
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use serde_json::{Value, json};

use crate::{
    api::errors::{ApiError, ApiResult},
    limits::JSON_VALUES_MAX,
};

/// Most characters of an unknown key that an error repeats.
const KEY_CHARACTERS_MAX: usize = 64;

/// Checks that `json` is one message of this type, without unknown or repeated keys.
pub fn check(descriptor: &MessageDescriptor, json: &[u8]) -> ApiResult<()> {
    let mut walk = Walk { path: String::new(), values: 0, fault: None };
    let mut parser = serde_json::Deserializer::from_slice(json);
    let root = Node { walk: &mut walk, shape: Shape::Message(descriptor.clone()), is_nullable: false };
    let Err(error) = root.deserialize(&mut parser).and_then(|_| parser.end()) else { return Ok(()) };
    // Without a fault it is a syntax error, whose text has a position and no values.
    let (code, message) = walk.fault.unwrap_or_else(|| ("MALFORMED", format!("invalid JSON: {error}")));
    Err(ApiError::field(walk.path.strip_prefix('.').unwrap_or("body"), code, message))
}

/// The state of one check. After an error, `path` is the place of the error.
struct Walk {
    path: String,
    values: usize,
    fault: Option<(&'static str, String)>,
}

impl Walk {
    fn fail<E: Error>(&mut self, code: &'static str, message: String) -> E {
        self.fault = Some((code, message));
        E::custom(code)
    }
}

/// The JSON value that is expected at one place.
enum Shape {
    Message(MessageDescriptor),
    List(FieldDescriptor),
    Map(FieldDescriptor),
    /// One value of the field that JSON writes as a string, number or boolean.
    Scalar(FieldDescriptor),
}

impl Shape {
    fn of_field(field: FieldDescriptor) -> Self {
        match field {
            _ if field.is_map() => Self::Map(field),
            _ if field.is_list() => Self::List(field),
            _ => Self::of_item(field),
        }
    }

    fn of_item(field: FieldDescriptor) -> Self {
        match field.kind() {
            Kind::Message(message) if message.package_name() != "google.protobuf" => Self::Message(message),
            _ => Self::Scalar(field),
        }
    }

    fn expected(&self) -> String {
        let kind = match self {
            Self::Message(_) | Self::Map(_) => return "an object".into(),
            Self::List(_) => return "an array".into(),
            Self::Scalar(field) => field.kind(),
        };
        match kind {
            Kind::String => "a string".into(),
            Kind::Bool => "true or false".into(),
            Kind::Bytes => "a base64 string".into(),
            Kind::Enum(values) => format!("one of {}", list(values.values().map(|value| value.name().into()))),
            Kind::Message(message) if message.name() == "Duration" => "a duration such as \"1.5s\"".into(),
            Kind::Message(_) => "an RFC 3339 time such as \"2026-01-31T12:00:00Z\"".into(),
            number => format!("a number in the range of {number:?}"),
        }
    }
}

fn list(names: impl Iterator<Item = String>) -> String {
    names.collect::<Vec<_>>().join(", ")
}

/// Checks one JSON value. Yields false for `null`, which leaves a field unset.
struct Node<'a> {
    walk: &'a mut Walk,
    shape: Shape,
    is_nullable: bool,
}

impl Node<'_> {
    fn mismatch<E: Error>(self) -> E {
        self.walk.fail("MALFORMED", format!("must be {}", self.shape.expected()))
    }

    /// Lets `prost-reflect` decode a message with this value alone, so that both passes accept the same values.
    fn scalar<E: Error>(self, value: Value) -> Result<bool, E> {
        let Shape::Scalar(field) = &self.shape else { return Err(self.mismatch()) };
        let value = if field.is_list() { json!([value]) } else { value };
        match DynamicMessage::deserialize(field.parent_message().clone(), json!({ field.json_name(): value })) {
            Ok(_) => Ok(true),
            Err(_) => Err(self.mismatch()),
        }
    }
}

impl<'de> DeserializeSeed<'de> for Node<'_> {
    type Value = bool;

    fn deserialize<D: Deserializer<'de>>(self, parser: D) -> Result<bool, D::Error> {
        self.walk.values += 1;
        if self.walk.values > JSON_VALUES_MAX {
            return Err(self.walk.fail("TOO_MANY", format!("a request may hold at most {JSON_VALUES_MAX} values")));
        }
        parser.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Node<'_> {
    type Value = bool;

    fn expecting(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str(&self.shape.expected())
    }

    fn visit_unit<E: Error>(self) -> Result<bool, E> {
        if self.is_nullable { Ok(false) } else { Err(self.mismatch()) }
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<bool, E> {
        self.scalar(value.into())
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<bool, E> {
        self.scalar(value.into())
    }

    fn visit_u64<E: Error>(self, value: u64) -> Result<bool, E> {
        self.scalar(value.into())
    }

    fn visit_f64<E: Error>(self, value: f64) -> Result<bool, E> {
        self.scalar(value.into())
    }

    fn visit_str<E: Error>(self, value: &str) -> Result<bool, E> {
        match &self.shape {
            Shape::Scalar(field) if field.kind() == Kind::String => Ok(true),
            _ => self.scalar(value.into()),
        }
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<bool, A::Error> {
        let Shape::List(field) = &self.shape else { return Err(self.mismatch()) };
        let parent = self.walk.path.len();
        for index in 0.. {
            self.walk.path += &format!("[{index}]");
            let item = Node { walk: self.walk, shape: Shape::of_item(field.clone()), is_nullable: false };
            let is_end = items.next_element_seed(item)?.is_none();
            self.walk.path.truncate(parent);
            if is_end {
                break;
            }
        }
        Ok(true)
    }

    fn visit_map<A: MapAccess<'de>>(self, entries: A) -> Result<bool, A::Error> {
        match &self.shape {
            Shape::Message(message) => check_fields(self.walk, message, entries)?,
            Shape::Map(field) => check_entries(self.walk, field, entries)?,
            Shape::List(_) | Shape::Scalar(_) => return Err(self.mismatch()),
        }
        Ok(true)
    }
}

fn check_fields<'de, A: MapAccess<'de>>(
    walk: &mut Walk,
    message: &MessageDescriptor,
    mut entries: A,
) -> Result<(), A::Error> {
    let (parent, mut numbers, mut oneofs) = (walk.path.len(), Vec::new(), Vec::new());
    while let Some(key) = entries.next_key::<String>()? {
        walk.path.push('.');
        let Some(field) = message.get_field_by_json_name(&key).or_else(|| message.get_field_by_name(&key)) else {
            walk.path.extend(key.chars().filter(|character| !character.is_control()).take(KEY_CHARACTERS_MAX));
            let known = list(message.fields().map(|field| field.json_name().into()));
            return Err(walk.fail("UNKNOWN_FIELD", format!("unknown field; {} has {known}", message.name())));
        };
        walk.path += field.name();
        // By number, because a field has two spellings.
        if numbers.contains(&field.number()) {
            return Err(walk.fail("DUPLICATE", "the field is given twice".into()));
        }
        numbers.push(field.number());
        let oneof = field.containing_oneof();
        let is_set = entries.next_value_seed(Node { walk, shape: Shape::of_field(field), is_nullable: true })?;
        if let Some(oneof) = oneof.filter(|_| is_set) {
            if oneofs.contains(&oneof) {
                let choices = list(oneof.fields().map(|field| field.json_name().into()));
                return Err(walk.fail("DUPLICATE", format!("give only one of {choices}")));
            }
            oneofs.push(oneof);
        }
        walk.path.truncate(parent);
    }
    Ok(())
}

/// The keys of a map are the caller's data, so they stay out of the path.
fn check_entries<'de, A: MapAccess<'de>>(
    walk: &mut Walk,
    field: &FieldDescriptor,
    mut entries: A,
) -> Result<(), A::Error> {
    let value = field.kind().as_message().expect("a map is a list of entries").map_entry_value_field();
    let mut keys = BTreeSet::new();
    while let Some(key) = entries.next_key::<String>()? {
        if !keys.insert(key) {
            return Err(walk.fail("DUPLICATE", "a key is given twice".into()));
        }
        entries.next_value_seed(Node { walk, shape: Shape::of_item(value.clone()), is_nullable: false })?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::http::json::{CONTRACT, message};

    /// The path and code of the validation error. Its text must not quote a value.
    fn fault(name: &str, json: &str) -> String {
        let error = check(&message(name), json.as_bytes()).unwrap_err();
        assert!(!format!("{error:?}").contains("SECRET"), "{error:?}");
        format!("{} {}", error.faults[0].field_path, error.faults[0].code)
    }

    #[test]
    fn an_error_names_the_field_and_never_the_value() {
        for (json, expected) in [
            ("", "body MALFORMED"),
            ("null", "body MALFORMED"),
            (r#""SECRET""#, "body MALFORMED"),
            ("{} {}", "body MALFORMED"),
            (r#"{"query": {"mrz": "SECRET"#, "query.mrz MALFORMED"),
            (r#"{"query": {"person": {"name": "SECRET"}}}"#, "query.person.name UNKNOWN_FIELD"),
            (r#"{"query": {"person": {"names": "SECRET"}}}"#, "query.person.names MALFORMED"),
            (r#"{"query": {"person": {"names": ["SECRET", null]}}}"#, "query.person.names[1] MALFORMED"),
            (r#"{"query": {"person": {"birthDate": {"day": "SECRET"}}}}"#, "query.person.birth_date.day MALFORMED"),
            (r#"{"query": {"anyNumber": 500000001}}"#, "query.any_number MALFORMED"),
            (r#"{"query": {"legs": ["SECRET"]}}"#, "query.legs[0] MALFORMED"),
            (r#"{"query": {"mrz": "SECRET", "mrz": ""}}"#, "query.mrz DUPLICATE"),
            (r#"{"query": {"anyNumber": "SECRET", "any_number": null}}"#, "query.any_number DUPLICATE"),
            (r#"{"maxCandidates": -1}"#, "max_candidates MALFORMED"),
            (r#"{"read": {"bound": "SECRET"}}"#, "read.bound MALFORMED"),
            (r#"{"read": {"token": "SECRET!"}}"#, "read.token MALFORMED"),
        ] {
            assert_eq!(fault("SearchRequest", json), expected, "{json}");
        }
    }

    #[test]
    fn both_spellings_nulls_and_quoted_numbers_are_accepted() {
        let json = r#"{"max_candidates": "5", "read": null, "query": {"anyNumber": "1", "legs": [1, "LEG_PERSON"]}}"#;
        check(&message("SearchRequest"), json.as_bytes()).unwrap();
    }

    #[test]
    fn a_oneof_takes_one_field_and_a_map_each_key_once() {
        assert_eq!(fault("Object", r#"{"vehicle": {}, "numberPlate": {}}"#), "number_plate DUPLICATE");
        check(&message("Object"), br#"{"vehicle": null, "numberPlate": {}}"#).unwrap();
        let map = CONTRACT.all_messages().find_map(|message| message.fields().find(FieldDescriptor::is_map)).unwrap();
        let (parent, name) = (map.parent_message(), map.name());
        check(parent, format!(r#"{{"{name}": {{"a": "", "b": ""}}}}"#).as_bytes()).unwrap();
        let twice = format!(r#"{{"{name}": {{"SECRET": "", "SECRET": ""}}}}"#);
        assert_eq!(fault(parent.name(), &twice), format!("{name} DUPLICATE"));
    }

    #[test]
    fn depth_and_number_of_values_are_bounded() {
        assert_eq!(fault("SearchRequest", &format!(r#"{{"sources": {}"#, "[".repeat(100_000))), "sources[0] MALFORMED");
        let queries = |count| format!(r#"{{"queries": [{}]}}"#, vec!["{}"; count].join(","));
        check(&message("SearchBatchRequest"), queries(JSON_VALUES_MAX - 2).as_bytes()).unwrap();
        assert!(fault("SearchBatchRequest", &queries(JSON_VALUES_MAX - 1)).ends_with("TOO_MANY"));
    }
}
