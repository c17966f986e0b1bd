//! Writes an encoded message in the protobuf JSON mapping, with its default values.
//!
//! A plan for each type replaces the descriptor lookups and allocations of `prost-reflect`. That crate still writes the
//! rare types with maps, floats or packed lists, and tests compare the two on every field.

use std::{fmt::Display, io::Write};

use anyhow::{Context, Result, bail};
use data_encoding::BASE64;
use prost::{
    Message,
    encoding::{WireType, decode_key, decode_varint},
};
use prost_reflect::{DynamicMessage, EnumDescriptor, FieldDescriptor, Kind, MessageDescriptor, SerializeOptions};

use crate::errors::{ApiError, ApiResult};

/// The plan for one type.
pub enum Writer {
    Bool,
    Int32,
    Uint32,
    Uint64,
    Text,
    Bytes,
    Enum(EnumDescriptor),
    Timestamp,
    Duration,
    /// Its fields, by number.
    Object(Vec<Field>),
    Reflected(MessageDescriptor),
}

pub struct Field {
    number: u32,
    /// Quoted, with its colon.
    key: String,
    writer: Writer,
    is_list: bool,
    is_optional: bool,
}

/// One value on the wire. The default is that of an absent field.
#[derive(Clone, Copy, Default)]
struct Value<'a> {
    field: u32,
    varint: u64,
    bytes: &'a [u8],
}

impl Writer {
    /// No message of the contract contains itself, so the plan is a tree.
    pub fn new(message: MessageDescriptor) -> Self {
        let fields: Option<_> = message.fields().map(|field| Field::new(&field)).collect();
        match (message.full_name(), fields) {
            ("google.protobuf.Timestamp", _) => Self::Timestamp,
            ("google.protobuf.Duration", _) => Self::Duration,
            (_, Some(fields)) => Self::Object(fields),
            (_, None) => Self::Reflected(message),
        }
    }

    /// `bytes` must come from one encoder, so that no single message is split over several values.
    pub fn encode(&self, bytes: &[u8]) -> ApiResult<Vec<u8>> {
        let mut json = Vec::with_capacity(512 + 2 * bytes.len());
        let written = self.write(Value { bytes, ..Value::default() }, &mut Vec::with_capacity(32), &mut json);
        written.map(|()| json).map_err(ApiError::internal)
    }

    /// `stack` holds the values of the enclosing messages.
    fn write<'a>(&self, value: Value<'a>, stack: &mut Vec<Value<'a>>, json: &mut Vec<u8>) -> Result<()> {
        let Value { varint, bytes, .. } = value;
        match self {
            Self::Bool => serde_json::to_writer(json, &(varint != 0))?,
            Self::Int32 => serde_json::to_writer(json, &(varint as i32))?,
            Self::Uint32 => serde_json::to_writer(json, &varint)?,
            Self::Uint64 => quote(varint, json)?,
            Self::Text => serde_json::to_writer(json, str::from_utf8(bytes)?)?,
            Self::Bytes => quote(BASE64.encode(bytes), json)?,
            Self::Enum(values) => match values.get_value(varint as i32) {
                Some(known) => serde_json::to_writer(json, known.name())?,
                None => serde_json::to_writer(json, &(varint as i32))?,
            },
            Self::Timestamp => quote(prost_types::Timestamp::decode(bytes)?, json)?,
            Self::Duration => quote(prost_types::Duration::decode(bytes)?, json)?,
            Self::Object(fields) => write_object(fields, bytes, stack, json)?,
            Self::Reflected(message) => DynamicMessage::decode(message.clone(), bytes)?.serialize_with_options(
                &mut serde_json::Serializer::new(json),
                &SerializeOptions::new().skip_default_fields(false),
            )?,
        }
        Ok(())
    }
}

impl Field {
    fn new(field: &FieldDescriptor) -> Option<Self> {
        let writer = match field.kind() {
            _ if field.is_map() || field.is_packed() => return None,
            Kind::Bool => Writer::Bool,
            Kind::Int32 => Writer::Int32,
            Kind::Uint32 => Writer::Uint32,
            Kind::Uint64 | Kind::Fixed64 => Writer::Uint64,
            Kind::String => Writer::Text,
            Kind::Bytes => Writer::Bytes,
            Kind::Enum(values) => Writer::Enum(values),
            Kind::Message(message) => Writer::new(message),
            _ => return None,
        };
        let (number, key) = (field.number(), format!("\"{}\":", field.json_name()));
        Some(Self { number, key, writer, is_list: field.is_list(), is_optional: field.supports_presence() })
    }
}

fn quote(plain: impl Display, json: &mut Vec<u8>) -> std::io::Result<()> {
    write!(json, "\"{plain}\"")
}

fn write_object<'a>(
    fields: &[Field],
    mut bytes: &'a [u8],
    stack: &mut Vec<Value<'a>>,
    json: &mut Vec<u8>,
) -> Result<()> {
    let start = stack.len();
    while !bytes.is_empty() {
        stack.push(read(&mut bytes)?);
    }
    stack[start..].sort_by_key(|value| value.field);
    json.push(b'{');
    let mut next = start;
    for field in fields {
        let first = next + stack[next..].iter().take_while(|value| value.field < field.number).count();
        next = first + stack[first..].iter().take_while(|value| value.field == field.number).count();
        if first == next && field.is_optional {
            continue;
        }
        json.extend_from_slice(field.key.as_bytes());
        if field.is_list {
            json.push(b'[');
            for at in first..next {
                field.writer.write(stack[at], stack, json)?;
                json.push(b',');
            }
            close(b']', json);
        } else {
            field.writer.write(stack[first..next].last().copied().unwrap_or_default(), stack, json)?;
        }
        json.push(b',');
    }
    close(b'}', json);
    stack.truncate(start);
    Ok(())
}

fn close(bracket: u8, json: &mut Vec<u8>) {
    json.pop_if(|last| *last == b',');
    json.push(bracket);
}

fn read<'a>(message: &mut &'a [u8]) -> Result<Value<'a>> {
    let take =
        |message: &mut &'a [u8], length: u64| message.split_off(..length as usize).context("a field is truncated");
    let (field, wire_type) = decode_key(message)?;
    let mut value = Value { field, ..Value::default() };
    match wire_type {
        WireType::Varint => value.varint = decode_varint(message)?,
        WireType::SixtyFourBit => value.varint = u64::from_le_bytes(take(message, 8)?.try_into()?),
        WireType::LengthDelimited => value.bytes = decode_varint(message).map(|length| take(message, length))??,
        other => bail!("field {field} has the wire type {other:?}"),
    }
    Ok(value)
}

#[cfg(test)]
mod tests {
    use alert_core::pb;

    use super::{super::json, *};

    #[test]
    fn a_node_without_a_quorum_never_says_no_hit() {
        let encode = |name, bytes: Vec<u8>| -> serde_json::Value {
            serde_json::from_slice(&Writer::new(json::message(name)).encode(&bytes).unwrap()).unwrap()
        };
        for (without_quorum, verdict) in [(false, "NO_HIT"), (true, "NOT_FULLY_SEARCHED")] {
            let answer = Some(pb::AnswerContext { without_quorum, ..Default::default() });
            let sources = vec![pb::SourceAnswer { status: pb::SourceStatus::Complete.into(), ..Default::default() }];
            let one = pb::SearchResponse { answer: answer.clone(), sources: sources.clone(), ..Default::default() };
            assert_eq!(encode("SearchResponse", alert_proto::encode(one))["verdict"], verdict);
            let answers = vec![pb::KeyedAnswer { sources, ..Default::default() }, pb::KeyedAnswer::default()];
            let batch = encode("SearchBatchResponse", alert_proto::encode(pb::SearchBatchResponse { answer, answers }));
            assert_eq!(batch["answers"][0]["verdict"], verdict);
            assert_eq!(batch["answers"][1]["reasons"][0], "no source was searched");
        }
    }
}
