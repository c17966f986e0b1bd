//! Writes an encoded message in the protobuf JSON mapping.
//!
//! A plan for each type replaces the descriptor lookups and allocations of `prost-reflect`. Tests compare the two on
//! every field of the contract.

use std::{
    collections::HashMap,
    sync::{LazyLock, OnceLock},
};

use data_encoding::BASE64;
use prost::{
    Message,
    encoding::{WireType, decode_key, decode_varint},
};
use prost_reflect::{EnumDescriptor, FieldDescriptor, Kind, MessageDescriptor};
use serde::{
    Serialize, Serializer,
    ser::{Error, SerializeMap},
};

use super::CONTRACT;

/// Whether fields with their default value appear in the output.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Defaults {
    /// As in HTTP responses.
    Written,
    /// As in the canonical mapping.
    Omitted,
}

/// Converts the messages of one type.
pub struct Writer(Plan);

impl Writer {
    /// The writer of a message of the package `alertstore.v1`, such as `Alert`.
    pub fn of(name: &str) -> Option<&'static Self> {
        static WRITERS: LazyLock<HashMap<String, (MessageDescriptor, OnceLock<Writer>)>> = LazyLock::new(|| {
            let name = |message: &MessageDescriptor| Some(message.full_name().strip_prefix("alertstore.v1.")?.into());
            CONTRACT.all_messages().filter_map(|message| Some((name(&message)?, (message, OnceLock::new())))).collect()
        });
        WRITERS.get(name).map(|(message, writer)| writer.get_or_init(|| Self(Plan::of_message(message))))
    }

    /// The message for any `serde_json` serializer, which fails if `bytes` is no such message.
    ///
    /// `bytes` must come from one encoder, so that no single message is split over several values.
    pub fn json<'a>(&'a self, bytes: &'a [u8], defaults: Defaults) -> impl Serialize + 'a {
        Json { plan: &self.0, value: Value { bytes, ..Value::ABSENT }, defaults }
    }
}

/// How to write one type.
enum Plan {
    Bool,
    Int32,
    Int64,
    Uint32,
    Uint64,
    Fixed64,
    Text,
    Bytes,
    Enum(EnumDescriptor),
    Timestamp,
    Duration,
    /// Its fields, by number. No message of the contract contains itself, so the plan is a tree.
    Object(Vec<Field>),
}

struct Field {
    number: u32,
    key: String,
    plan: Plan,
    form: Form,
}

#[derive(Clone, Copy, PartialEq)]
enum Form {
    /// Absent means the default value.
    Plain,
    Optional,
    List,
    /// Of strings to strings.
    Map,
}

/// One value on the wire.
#[derive(Clone, Copy)]
struct Value<'a> {
    field: u32,
    number: u64,
    bytes: &'a [u8],
}

impl Plan {
    fn of_message(message: &MessageDescriptor) -> Self {
        match message.full_name() {
            "google.protobuf.Timestamp" => Self::Timestamp,
            "google.protobuf.Duration" => Self::Duration,
            _ => Self::Object(message.fields().map(|field| Field::new(&field)).collect()),
        }
    }

    fn wire_type(&self) -> WireType {
        match self {
            Self::Bool | Self::Int32 | Self::Int64 | Self::Uint32 | Self::Uint64 | Self::Enum(_) => WireType::Varint,
            Self::Fixed64 => WireType::SixtyFourBit,
            Self::Text | Self::Bytes | Self::Timestamp | Self::Duration | Self::Object(_) => WireType::LengthDelimited,
        }
    }
}

impl Field {
    fn new(field: &FieldDescriptor) -> Self {
        let plan = match field.kind() {
            Kind::Bool => Plan::Bool,
            Kind::Int32 => Plan::Int32,
            Kind::Int64 => Plan::Int64,
            Kind::Uint32 => Plan::Uint32,
            Kind::Uint64 => Plan::Uint64,
            Kind::Fixed64 => Plan::Fixed64,
            Kind::String => Plan::Text,
            Kind::Bytes => Plan::Bytes,
            Kind::Enum(values) => Plan::Enum(values),
            Kind::Message(message) => Plan::of_message(&message),
            other => panic!("the JSON writer has no plan for {other:?}, the type of {}", field.full_name()),
        };
        let form = match field {
            _ if field.is_map() => Form::Map,
            _ if field.is_list() => Form::List,
            _ if field.supports_presence() => Form::Optional,
            _ => Form::Plain,
        };
        Self { number: field.number(), key: field.json_name().into(), plan, form }
    }
}

impl<'a> Value<'a> {
    const ABSENT: Self = Self { field: 0, number: 0, bytes: &[] };

    fn read(field: u32, wire_type: WireType, input: &mut &'a [u8]) -> Option<Self> {
        let mut value = Self { field, ..Self::ABSENT };
        match wire_type {
            WireType::Varint => value.number = decode_varint(input).ok()?,
            WireType::SixtyFourBit => value.number = u64::from_le_bytes(input.split_off(..8)?.try_into().ok()?),
            WireType::LengthDelimited => {
                let length = usize::try_from(decode_varint(input).ok()?).ok()?;
                value.bytes = input.split_off(..length)?;
            }
            _ => return None,
        }
        Some(value)
    }
}

/// The values of a message's known fields, by number. Each entry of a packed list is one value.
fn values<'a>(fields: &[Field], mut message: &'a [u8]) -> Option<Vec<Value<'a>>> {
    let mut values = Vec::with_capacity(fields.len());
    while !message.is_empty() {
        let (number, wire_type) = decode_key(&mut message).ok()?;
        let mut value = Value::read(number, wire_type, &mut message)?;
        let Ok(at) = fields.binary_search_by_key(&number, |field| field.number) else { continue };
        let expected = fields[at].plan.wire_type();
        if wire_type == expected {
            values.push(value);
        } else if wire_type == WireType::LengthDelimited && fields[at].form == Form::List {
            while !value.bytes.is_empty() {
                values.push(Value::read(number, expected, &mut value.bytes)?);
            }
        } else {
            return None;
        }
    }
    values.sort_by_key(|value| value.field);
    Some(values)
}

struct Json<'a> {
    plan: &'a Plan,
    value: Value<'a>,
    defaults: Defaults,
}

impl Serialize for Json<'_> {
    fn serialize<S: Serializer>(&self, out: S) -> Result<S::Ok, S::Error> {
        let Value { number, bytes, .. } = self.value;
        match self.plan {
            Plan::Bool => out.serialize_bool(number != 0),
            Plan::Int32 => out.serialize_i32(number as i32),
            Plan::Int64 => out.collect_str(&number.cast_signed()),
            Plan::Uint32 => out.serialize_u32(number as u32),
            Plan::Uint64 | Plan::Fixed64 => out.collect_str(&number),
            Plan::Text => out.serialize_str(str::from_utf8(bytes).map_err(Error::custom)?),
            Plan::Bytes => out.serialize_str(&BASE64.encode(bytes)),
            Plan::Enum(values) => match values.get_value(number as i32) {
                Some(known) => out.serialize_str(known.name()),
                None => out.serialize_i32(number as i32),
            },
            Plan::Timestamp => out.collect_str(&prost_types::Timestamp::decode(bytes).map_err(Error::custom)?),
            Plan::Duration => out.collect_str(&prost_types::Duration::decode(bytes).map_err(Error::custom)?),
            Plan::Object(fields) => self.object(fields, out),
        }
    }
}

impl Json<'_> {
    fn object<S: Serializer>(&self, fields: &[Field], out: S) -> Result<S::Ok, S::Error> {
        let values = values(fields, self.value.bytes).ok_or_else(|| Error::custom("the message is malformed"))?;
        let (mut rest, mut object, defaults) = (values.as_slice(), out.serialize_map(None)?, self.defaults);
        for field in fields {
            let values;
            (values, rest) = rest.split_at(rest.iter().take_while(|value| value.field == field.number).count());
            let is_written = match (field.form, values) {
                (Form::Optional, []) => false,
                (_, []) | (Form::Plain, [.., Value { number: 0, bytes: [], .. }]) => defaults == Defaults::Written,
                _ => true,
            };
            if is_written {
                object.serialize_entry(&field.key, &FieldJson { field, values, defaults })?;
            }
        }
        object.end()
    }
}

struct FieldJson<'a> {
    field: &'a Field,
    values: &'a [Value<'a>],
    defaults: Defaults,
}

impl Serialize for FieldJson<'_> {
    fn serialize<S: Serializer>(&self, out: S) -> Result<S::Ok, S::Error> {
        let Self { field, values, defaults } = *self;
        let json = |value| Json { plan: &field.plan, value, defaults };
        match field.form {
            Form::Plain | Form::Optional => json(values.last().copied().unwrap_or(Value::ABSENT)).serialize(out),
            Form::List => out.collect_seq(values.iter().copied().map(json)),
            Form::Map => {
                let entries = values.iter().map(|value| MapEntry::decode(value.bytes).map(|it| (it.key, it.value)));
                out.collect_map(entries.collect::<Result<Vec<_>, _>>().map_err(Error::custom)?)
            }
        }
    }
}

#[derive(Message)]
struct MapEntry {
    #[prost(string, tag = "1")]
    key: String,
    #[prost(string, tag = "2")]
    value: String,
}
