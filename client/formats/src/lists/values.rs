//! Tolerant access to JSON values. The parser's own limit refuses more than 128 levels of nesting.

use serde_json::Value;

use super::Item;
use crate::{
    Error,
    json::{Defect, Record},
    limits::{JSON_RECORD_VALUES_MAX, LIST_BYTES_MAX},
};

pub(super) fn too_large() -> Error {
    Error::TooLarge(format!("the list is larger than {} GiB", LIST_BYTES_MAX >> 30))
}

/// The record's object, or the cause why it has none.
pub(super) fn parse(record: &Record) -> Result<Value, String> {
    let values = || record.text.bytes().filter(|byte| b",[{".contains(byte)).count();
    let cause = match record.defect {
        Some(Defect::TooLong) => "the record is too long".to_owned(),
        None if values() > JSON_RECORD_VALUES_MAX => format!("the record has over {JSON_RECORD_VALUES_MAX} values"),
        None => match serde_json::from_str::<Value>(&record.text) {
            Ok(value) if value.is_object() => return Ok(value),
            Ok(_) => "the record is not a JSON object".to_owned(),
            Err(error) => format!("the record is truncated or not valid JSON ({error})"),
        },
    };
    Err(format!("{}: {cause}", record.place))
}

pub(super) fn unreadable(cause: String) -> Item {
    Item::Unreadable { reference: None, cause }
}

/// A string or a number as text; "" for anything else.
pub(super) fn text(value: &Value) -> String {
    match value {
        Value::String(text) => text.trim().to_owned(),
        Value::Number(number) => number.to_string(),
        _ => String::new(),
    }
}

/// The elements of an array. A single value counts as an array of one, and null as an empty one.
pub(super) fn items(value: &Value) -> &[Value] {
    match value {
        Value::Array(items) => items,
        Value::Null => &[],
        single => std::slice::from_ref(single),
    }
}
