//! An entry of a rejects file: one JSON object with `line`, `faults`, and the record as `alert`, `text` or `row`. A row
//! also has `set`, the `--set` values that it has not used.
//!
//! The record is copied as text in both directions. Parsing it into a JSON value would drop a repeated key.

use std::fmt::{Display, Write};

use alert_client::json;
use alert_formats::alerts::Column;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::{Deserializer, Value, json};

use super::record::{Original, Record};
use crate::limits::{REJECT_DEPTH_MAX, REJECT_KEYS_MAX};

const KEYS: [&str; 8] = ["line", "sheet", "faults", "repeats", "alert", "text", "row", "set"];

/// The parts of an entry that matter when it is imported.
pub struct Envelope {
    pub original: Original,
    /// The reference that the record shared with an earlier one.
    pub repeats: Option<String>,
}

impl Envelope {
    /// The entry for a rejected record, on one line.
    pub fn write(record: &Record) -> String {
        let mut entry = format!("{{\"line\":{}", record.place.line);
        let mut add = |key: &str, value: &dyn Display| {
            write!(entry, ",\"{key}\":{value}").expect("writing to a string cannot fail");
        };
        if let Some(sheet) = &record.place.sheet {
            add("sheet", &json!(**sheet));
        }
        add("faults", &record.faults.iter().map(json::to_value).collect::<Value>());
        if let Some(reference) = &record.repeats {
            add("repeats", &json!(reference));
        }
        match &record.original {
            // Valid JSON has line breaks only between its tokens.
            Original::Text(text) if is_shallow_json(text) => {
                add("alert", &text.split(['\n', '\r']).map(str::trim_ascii).collect::<String>());
            }
            Original::Text(text) => add("text", &json!(text)),
            Original::Row { cells, defaults } => {
                add("row", &object(cells.iter().map(|(name, text)| (name, json!(text)))));
                if !defaults.is_empty() {
                    add("set", &object(defaults.iter().map(|(column, text)| (column.name(), json!(text)))));
                }
            }
        }
        entry + "}"
    }

    /// `None` if the text is no entry of a rejects file.
    pub fn open(text: &str) -> Option<Result<Self, String>> {
        // No field of an alert has one of the keys, so an alert is recognised by its first key.
        let (first, _, _) = next_value::<String>(text.strip_prefix('{')?)?;
        let members = KEYS.contains(&first.as_str()).then(|| members(text))??;
        let is_entry = members.iter().all(|(key, _)| KEYS.contains(&key.as_str()))
            && members.iter().any(|(key, _)| key == "line" || key == "faults");
        is_entry.then(|| Self::from_members(&members))
    }

    fn from_members(all: &[(String, &str)]) -> Result<Self, String> {
        let mut records = all.iter().filter(|(key, _)| matches!(key.as_str(), "alert" | "text" | "row"));
        let (Some((key, value)), None) = (records.next(), records.next()) else {
            return Err("an entry of a rejects file needs exactly one of the keys alert, text and row".to_owned());
        };
        let original = match key.as_str() {
            "row" => {
                let row = cells(value).ok_or("row: expected an object with a string for each column")?;
                let set = all.iter().filter(|(key, _)| key == "set").map(|(_, value)| defaults(value));
                Original::Row { cells: row, defaults: set.collect::<Result<Vec<_>, _>>()?.concat() }
            }
            _ => Original::Text(string(value).unwrap_or_else(|| (*value).to_owned())),
        };
        let repeats = all.iter().find(|(key, _)| key == "repeats").and_then(|(_, value)| string(value));
        Ok(Self { original, repeats })
    }
}

fn string(value: &str) -> Option<String> {
    serde_json::from_str(value).ok()
}

fn cells(text: &str) -> Option<Vec<(String, String)>> {
    let cell = |(name, value): (String, &str)| match value.as_bytes() {
        [b'0'..=b'9', ..] => Some((name, value.to_owned())),
        b"null" => Some((name, String::new())),
        _ => Some((name, string(value)?)),
    };
    members(text)?.into_iter().map(cell).collect()
}

fn defaults(text: &str) -> Result<Vec<(Column, String)>, String> {
    let cells = cells(text).ok_or("set: expected an object with a string for each column")?;
    cells.into_iter().map(|(name, value)| Ok((name.parse()?, value))).collect()
}

/// A JSON object of keys and the JSON text of their values, in order and with repeats.
pub fn object(members: impl IntoIterator<Item = (impl AsRef<str>, impl Display)>) -> String {
    let members: Vec<_> = members.into_iter().map(|(key, value)| format!("{}:{value}", json!(key.as_ref()))).collect();
    format!("{{{}}}", members.join(","))
}

/// The JSON text of the first value that `key` has in the object `text`.
pub fn member<'a>(text: &'a str, key: &str) -> Option<&'a str> {
    members(text)?.into_iter().find(|(other, _)| other == key).map(|(_, value)| value)
}

/// Parses the JSON value at the start of `text`. Returns it, its own text, and the text after it.
fn next_value<T: DeserializeOwned>(text: &str) -> Option<(T, &str, &str)> {
    let mut values = Deserializer::from_str(text).into_iter::<T>();
    let value = values.next()?.ok()?;
    let (own, rest) = text.split_at(values.byte_offset());
    Some((value, own.trim_ascii(), rest.trim_ascii_start()))
}

/// The keys of a JSON object with the text of their values, in order and with repeats.
fn members(text: &str) -> Option<Vec<(String, &str)>> {
    let mut members = Vec::new();
    let mut rest = text.strip_prefix('{')?;
    while members.len() < REJECT_KEYS_MAX {
        let (key, _, after_key) = next_value::<String>(rest)?;
        let (IgnoredAny, value, after_value) = next_value(after_key.strip_prefix(':')?)?;
        members.push((key, value));
        match after_value.strip_prefix(',') {
            Some(more) => rest = more,
            None => return (after_value == "}").then_some(members),
        }
    }
    None
}

fn is_shallow_json(text: &str) -> bool {
    let mut depth = 0_usize;
    let is_shallow = |byte| {
        depth = match byte {
            b'{' | b'[' => depth + 1,
            b'}' | b']' => depth.saturating_sub(1),
            _ => depth,
        };
        depth <= REJECT_DEPTH_MAX
    };
    text.bytes().all(is_shallow) && serde_json::from_str::<IgnoredAny>(text).is_ok()
}
