//! Group frames: the records of searches that one caller sent together, with their common fields stored once.
//!
//! The frame's `AuditRecord` has the common fields, and each value of its field 20 has the other fields of one record.
//! The records have consecutive sequences, from that of the frame.

use prost::{
    Message,
    encoding::{DecodeContext, WireType, decode_key, decode_varint, message, skip_field},
};

use crate::pb;

const ENTRY_FIELD: u32 = 20;

/// The fields in which the records of a group differ. Their numbers are those of `AuditRecord`.
#[derive(Clone, PartialEq, Message)]
pub struct GroupEntry {
    /// An encoded `CallContext`. Its search id is the record's.
    #[prost(bytes = "vec", tag = "7")]
    pub context: Vec<u8>,
    /// The encoded request, without its context.
    #[prost(bytes = "vec", tag = "9")]
    pub asked: Vec<u8>,
    /// The alerts that its response disclosed.
    #[prost(message, repeated, tag = "10")]
    pub disclosed: Vec<pb::AuditDisclosure>,
    /// Counts the attempts of its search id on this node.
    #[prost(uint32, tag = "12")]
    pub attempt: u32,
    /// How its officer was verified.
    #[prost(string, tag = "18")]
    pub officer_verified_by: String,
}

pub(super) fn encode(entries: &[GroupEntry], out: &mut Vec<u8>) {
    entries.iter().for_each(|entry| message::encode(ENTRY_FIELD, entry, out));
}

/// The encoded entries of a frame's record. A frame that is no group has none.
fn entries(mut record: &[u8]) -> Option<Vec<&[u8]>> {
    let mut entries = Vec::new();
    while !record.is_empty() {
        match decode_key(&mut record).ok()? {
            (ENTRY_FIELD, WireType::LengthDelimited) => {
                let length = usize::try_from(decode_varint(&mut record).ok()?).ok()?;
                entries.push(record.split_off(..length)?);
            }
            (field, wire_type) => skip_field(wire_type, field, &mut record, DecodeContext::default()).ok()?,
        }
    }
    Some(entries)
}

/// The number of sequences that the frame with this encoded record takes; `None` if it is malformed.
pub fn record_count(record: &[u8]) -> Option<u64> {
    entries(record).map(|entries| entries.len().max(1) as u64)
}

/// The records of a frame: at least one. Each has the hash of the frame before it as its `previous_hash`.
pub(super) fn expand(record: &[u8]) -> Option<Vec<pb::AuditRecord>> {
    let (common, entries) = (pb::AuditRecord::decode(record).ok()?, entries(record)?);
    if entries.is_empty() {
        return Some(vec![common]);
    }
    let expand = |(offset, entry)| {
        let GroupEntry { context, asked, disclosed, attempt, officer_verified_by } = GroupEntry::decode(entry).ok()?;
        let context = pb::CallContext::decode(context.as_slice()).ok()?;
        let (sequence, search_id) = (common.sequence.checked_add(offset)?, context.search_id.to_ascii_lowercase());
        let (context, common) = (Some(context), common.clone());
        Some(pb::AuditRecord { sequence, search_id, context, asked, disclosed, attempt, officer_verified_by, ..common })
    };
    (0..).zip(entries).map(expand).collect()
}
