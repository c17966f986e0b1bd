//! Transcodes JSON into protobuf's wire format, guided by the message's descriptor.
//!
//! `prost-reflect` converts most scalar values. This module walks the structure itself, because it must name the field
//! of an error, refuse repeated keys, accept [plain strings](super::plain) and bound the memory that lists take.

use std::{collections::BTreeSet, fmt};

use prost::{
    Message,
    encoding::{self, WireType},
};
use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, MessageDescriptor};
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use serde_json::{Value, error::Category, json};

use super::{Cause, Invalid, Values, plain};

/// Characters of a key or value that an error quotes.
const QUOTED_CHARACTERS_MAX: usize = 40;
/// Longest string that can be a number, an enum name or a time.
const SCALAR_BYTES_MAX: usize = 256;
/// A nested message's length is written once it is known, into a varint of this fixed size.
const LENGTH_BYTES: usize = 5;
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// Returns the encoded message. Each entry of a list or map is subtracted from `entries_left`.
///
/// # Errors
/// The text is not JSON, does not match the message type, or has more than `entries_left` entries.
pub fn transcode(
    descriptor: &MessageDescriptor,
    text: &[u8],
    entries_left: &mut usize,
    values: Values,
) -> Result<Vec<u8>, Invalid> {
    let mut writer = Writer {
        bytes: Vec::with_capacity(text.len()),
        path: Vec::new(),
        entries_left: *entries_left,
        values,
        cause: None,
    };
    let mut deserializer = serde_json::Deserializer::from_slice(text.strip_prefix(BYTE_ORDER_MARK).unwrap_or(text));
    let read = deserializer.deserialize_any(Root(&mut writer, descriptor)).and_then(|()| deserializer.end());
    *entries_left = writer.entries_left;
    let Err(error) = read else { return Ok(writer.bytes) };
    let message = error.to_string();
    let message =
        message.strip_suffix(&format!(" at line {} column {}", error.line(), error.column())).unwrap_or(&message);
    let message = match (error.classify(), writer.cause) {
        // serde's own error for a bare number quotes it.
        (Category::Data, None) => "expected one JSON object".to_owned(),
        (Category::Data, Some(_)) => message.to_owned(),
        _ => format!("invalid JSON: {message}"),
    };
    let cause = writer.cause.unwrap_or(Cause::Malformed);
    Err(Invalid { cause, field_path: writer.path_text(), message, line: error.line(), column: error.column() })
}

impl Values {
    /// A string of the input, for an error.
    pub(super) fn string(self, text: &str) -> String {
        if self == Self::Withheld {
            return "this string".to_owned();
        }
        let start: String = text.chars().take(QUOTED_CHARACTERS_MAX).collect();
        format!("'{start}{}'", if start.len() < text.len() { "..." } else { "" })
    }
}

enum Step {
    Field(FieldDescriptor),
    Index(usize),
    Unknown(String),
}

struct Writer {
    bytes: Vec<u8>,
    /// The way to the current value. An error leaves it as it is.
    path: Vec<Step>,
    entries_left: usize,
    values: Values,
    /// Set by the first error of this module.
    cause: Option<Cause>,
}

impl Writer {
    /// As the node writes field paths: `identities.identities[0].birth_dates`.
    fn path_text(&self) -> String {
        let step = |step: &Step| match step {
            Step::Field(field) => format!(".{}", field.name()),
            Step::Index(index) => format!("[{index}]"),
            Step::Unknown(key) => format!(".{key}"),
        };
        self.path.iter().map(step).collect::<String>().trim_start_matches('.').to_owned()
    }

    fn fail<E: Error>(&mut self, cause: Cause, message: impl fmt::Display) -> E {
        self.cause = Some(cause);
        E::custom(message)
    }

    fn count_entry<E: Error>(&mut self) -> Result<(), E> {
        self.entries_left = self
            .entries_left
            .checked_sub(1)
            .ok_or_else(|| self.fail(Cause::TooMany, "too many list entries in total"))?;
        Ok(())
    }

    fn nested<E>(&mut self, number: u32, write: impl FnOnce(&mut Self) -> Result<(), E>) -> Result<(), E> {
        encoding::encode_key(number, WireType::LengthDelimited, &mut self.bytes);
        let at = self.bytes.len();
        self.bytes.extend([0; LENGTH_BYTES]);
        write(self)?;
        let length = (self.bytes.len() - at - LENGTH_BYTES) as u64;
        for (index, byte) in self.bytes[at..at + LENGTH_BYTES].iter_mut().enumerate() {
            let continues = if index + 1 < LENGTH_BYTES { 0x80 } else { 0 };
            *byte = (length >> (7 * index)) as u8 & 0x7f | continues;
        }
        Ok(())
    }

    fn fields<'de, A: MapAccess<'de>>(&mut self, message: &MessageDescriptor, mut map: A) -> Result<(), A::Error> {
        // The fields so far, and whether each has a value other than null.
        let mut seen: Vec<(FieldDescriptor, bool)> = Vec::new();
        while let Some(field) = map.next_key_seed(Key(self, message))? {
            self.path.push(Step::Field(field.clone()));
            if seen.iter().any(|(other, _)| other.number() == field.number()) {
                return Err(self.fail(Cause::Duplicate, format!("key '{}' appears twice", field.json_name())));
            }
            let length = self.bytes.len();
            map.next_value_seed(Slot { writer: self, field: &field, is_entry: false })?;
            let has_value = self.bytes.len() > length;
            if let Some(oneof) = field.containing_oneof().filter(|_| has_value)
                && let Some((other, _)) = seen
                    .iter()
                    .find(|(other, has_value)| *has_value && other.containing_oneof().as_ref() == Some(&oneof))
            {
                return Err(
                    self.fail(Cause::Duplicate, format!("cannot be given together with '{}'", other.json_name()))
                );
            }
            seen.push((field, has_value));
            self.path.pop();
        }
        Ok(())
    }

    fn map_entries<'de, A: MapAccess<'de>>(
        &mut self,
        number: u32,
        entry: &MessageDescriptor,
        mut map: A,
    ) -> Result<(), A::Error> {
        let mut keys = BTreeSet::new();
        while let Some(key) = map.next_key::<String>()? {
            self.count_entry()?;
            if keys.contains(&key) {
                let key = match self.values {
                    Values::Quoted => format!("key {}", self.values.string(&key)),
                    Values::Withheld => "a key".to_owned(),
                };
                return Err(self.fail(Cause::Duplicate, format!("{key} appears twice")));
            }
            self.nested(number, |writer| {
                Slot { writer, field: &entry.map_entry_key_field(), is_entry: false }.visit_str(&key)?;
                map.next_value_seed(Slot { writer, field: &entry.map_entry_value_field(), is_entry: false })
            })?;
            keys.insert(key);
        }
        Ok(())
    }
}

/// The outermost object.
struct Root<'a>(&'a mut Writer, &'a MessageDescriptor);

impl<'de> Visitor<'de> for Root<'_> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str("one JSON object")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<(), E> {
        let found = match self.0.values {
            Values::Quoted => format!("the string {}", self.0.values.string(text)),
            Values::Withheld => "a string".to_owned(),
        };
        Err(self.0.fail(Cause::Malformed, format!("expected one JSON object, found {found}")))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, _: A) -> Result<(), A::Error> {
        Err(self.0.fail(Cause::Malformed, "expected one JSON object, found an array"))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<(), A::Error> {
        self.0.fields(self.1, map)
    }
}

/// A key, which must name a field of the message.
struct Key<'a>(&'a mut Writer, &'a MessageDescriptor);

impl<'de> DeserializeSeed<'de> for Key<'_> {
    type Value = FieldDescriptor;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<FieldDescriptor, D::Error> {
        deserializer.deserialize_str(self)
    }
}

impl Visitor<'_> for Key<'_> {
    type Value = FieldDescriptor;

    fn expecting(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str("a field name")
    }

    fn visit_str<E: Error>(self, key: &str) -> Result<FieldDescriptor, E> {
        let Self(writer, message) = self;
        let field = message.get_field_by_json_name(key).or_else(|| message.get_field_by_name(key));
        field.or_else(|| plain::field_by_alias(message, key)).ok_or_else(|| {
            let names: Vec<_> = message.fields().map(|field| field.json_name().to_owned()).collect();
            let unknown = if writer.values == Values::Quoted {
                format!("unknown field {}", writer.values.string(key))
            } else {
                let printable = key.chars().filter(|character| !character.is_control());
                writer.path.push(Step::Unknown(printable.take(QUOTED_CHARACTERS_MAX).collect()));
                "unknown field".to_owned()
            };
            writer.fail(Cause::UnknownField, format!("{unknown}; the fields are {}", names.join(", ")))
        })
    }
}

/// The value of a field, or one entry of its list.
struct Slot<'a> {
    writer: &'a mut Writer,
    field: &'a FieldDescriptor,
    is_entry: bool,
}

impl Slot<'_> {
    fn is_list(&self) -> bool {
        self.field.is_list() && !self.is_entry
    }

    fn mismatch<E: Error>(self, found: &str) -> E {
        let expected = if self.is_list() { "a list".to_owned() } else { plain::expected(&self.field.kind()) };
        let message = match self.writer.values {
            Values::Quoted => format!("expected {expected}, found {found}"),
            Values::Withheld => format!("expected {expected}"),
        };
        self.writer.fail(Cause::Malformed, message)
    }

    fn number<E: Error>(self, number: Value) -> Result<(), E> {
        match self.field.kind() {
            // A year, or a code such as 1.
            Kind::Message(message) if plain::is_plain(&message) && number.is_u64() => {
                self.visit_str(&number.to_string())
            }
            _ => self.scalar(&format!("the number {number}"), number),
        }
    }

    fn scalar<E: Error>(self, found: &str, value: Value) -> Result<(), E> {
        if self.is_list() {
            return Err(self.mismatch(found));
        }
        let value = if self.is_entry { Value::Array(vec![value]) } else { value };
        let alone = Value::Object([(self.field.name().to_owned(), value)].into_iter().collect());
        let message = DynamicMessage::deserialize(self.field.parent_message().clone(), alone);
        let Ok(message) = message else { return Err(self.mismatch(found)) };
        message.encode(&mut self.writer.bytes).map_err(|error| self.writer.fail(Cause::Malformed, error))
    }
}

impl<'de> DeserializeSeed<'de> for Slot<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        if self.is_entry {
            self.writer.count_entry()?;
        }
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Slot<'_> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str(&plain::expected(&self.field.kind()))
    }

    fn visit_unit<E: Error>(self) -> Result<(), E> {
        if self.is_entry { Err(self.mismatch("null")) } else { Ok(()) }
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<(), E> {
        self.scalar(&value.to_string(), json!(value))
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<(), E> {
        self.number(json!(number))
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<(), E> {
        if let (Kind::Uint32 | Kind::Uint64, Ok(small @ 1..), false) =
            (self.field.kind(), u32::try_from(number), self.is_list())
        {
            encoding::uint32::encode(self.field.number(), &small, &mut self.writer.bytes);
            return Ok(());
        }
        self.number(json!(number))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<(), E> {
        self.number(json!(number))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<(), E> {
        let (number, kind, values) = (self.field.number(), self.field.kind(), self.writer.values);
        match &kind {
            Kind::String if !self.is_list() => self.writer.nested(number, |writer| {
                writer.bytes.extend(text.as_bytes());
                Ok(())
            }),
            Kind::Enum(all)
                if !self.is_list()
                    && let Some(value @ 1..) = all.get_value_by_name(text).map(|it| it.number()) =>
            {
                encoding::int32::encode(number, &value, &mut self.writer.bytes);
                Ok(())
            }
            Kind::Uint64
                if !self.is_list()
                    && let Ok(value @ 1..) = text.parse::<u64>() =>
            {
                encoding::uint64::encode(number, &value, &mut self.writer.bytes);
                Ok(())
            }
            Kind::Bytes => self.scalar(&values.string(text), json!(text)),
            _ if text.len() > SCALAR_BYTES_MAX => Err(self.mismatch(&values.string(text))),
            // One plain string may also stand for a list of one.
            Kind::Message(message) if plain::is_plain(message) => {
                plain::encode(self.field, message, text, values, &mut self.writer.bytes)
                    .map_err(|error| self.writer.fail(Cause::Malformed, error))
            }
            _ => match plain::canonical(&kind, text, values) {
                Ok(canonical) => self.scalar(&values.string(text), json!(canonical)),
                Err(error) => Err(self.writer.fail(Cause::Malformed, error)),
            },
        }
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<(), A::Error> {
        if !self.is_list() {
            return Err(self.mismatch("a list"));
        }
        for index in 0.. {
            self.writer.path.push(Step::Index(index));
            let entry = list.next_element_seed(Slot { writer: self.writer, field: self.field, is_entry: true })?;
            self.writer.path.pop();
            if entry.is_none() {
                break;
            }
        }
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<(), A::Error> {
        match self.field.kind() {
            Kind::Message(entry) if self.field.is_map() => self.writer.map_entries(self.field.number(), &entry, map),
            Kind::Message(message) if !self.is_list() && message.package_name() != "google.protobuf" => {
                self.writer.nested(self.field.number(), |writer| writer.fields(&message, map))
            }
            _ => Err(self.mismatch("an object")),
        }
    }
}
