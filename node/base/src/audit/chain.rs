//! Writing and reading single frames.

use prost::Message;
use thiserror::Error;

use super::{GroupEntry, RECORD_BYTES_MAX, group};
use crate::pb;

const LENGTH_BYTES: usize = 4;
const SEAL_BYTES: usize = 16;

/// The end of a log: what its next record has to follow on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Chain {
    /// Sequence of the next record; the first is 1.
    pub next_sequence: u64,
    /// Hash of the last record.
    pub head: [u8; 32],
}

/// One frame of a file.
#[derive(Debug, Clone, PartialEq)]
pub struct Frame {
    /// One record, or those of a group. Never empty.
    pub records: Vec<pb::AuditRecord>,
    /// BLAKE3 of the encoded record or group.
    pub hash: [u8; 32],
    /// Bytes of the whole frame.
    pub length: usize,
}

impl Frame {
    /// Its first record.
    pub fn first(&self) -> &pb::AuditRecord {
        &self.records[0]
    }

    /// The sequence of its last record.
    pub fn last_sequence(&self) -> u64 {
        self.records[self.records.len() - 1].sequence
    }
}

/// Why bytes are no frame.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum FrameError {
    /// The bytes end before the frame does: the end of a file that was being written.
    #[error("the record is truncated")]
    Short,
    /// The seal does not fit the record.
    #[error("the record was altered: its checksum does not match")]
    Seal,
    /// The record does not decode.
    #[error("the record cannot be decoded")]
    Malformed,
}

impl Chain {
    /// An empty log of the node that is known as `node` in cluster `cluster`.
    pub fn new(cluster: &str, node: &str) -> Self {
        Self { next_sequence: 1, head: Self::first_link(cluster, node) }
    }

    /// What the first record of a log follows on.
    pub fn first_link(cluster: &str, node: &str) -> [u8; 32] {
        *blake3::hash(format!("alert store audit log\n{cluster}\n{node}").as_bytes()).as_bytes()
    }

    /// Gives `record` its place in the chain and appends its frame to `out`.
    pub fn append(&mut self, record: &mut pb::AuditRecord, out: &mut Vec<u8>) {
        self.append_group(record, &[], out);
    }

    /// Appends one frame with a record for each entry, or with `common` alone if there is no entry.
    pub fn append_group(&mut self, common: &mut pb::AuditRecord, entries: &[GroupEntry], out: &mut Vec<u8>) {
        common.sequence = self.next_sequence;
        common.previous_hash = self.head.to_vec();
        let start = out.len() + LENGTH_BYTES;
        out.resize(start, 0);
        common.encode_raw(out);
        group::encode(entries, out);
        let length = out.len() - start;
        assert!(length <= RECORD_BYTES_MAX, "the audit record exceeds RECORD_BYTES_MAX and could not be read back");
        out[start - LENGTH_BYTES..start].copy_from_slice(&(length as u32).to_le_bytes());
        let hash = blake3::hash(&out[start..]);
        out.extend_from_slice(&hash.as_bytes()[..SEAL_BYTES]);
        self.next_sequence += entries.len().max(1) as u64;
        self.head = *hash.as_bytes();
    }

    /// Goes on past a frame that was read; false when it does not follow on this chain.
    pub fn follow(&mut self, frame: &Frame) -> bool {
        let follows = frame.first().sequence == self.next_sequence && frame.first().previous_hash == self.head;
        self.next_sequence = frame.last_sequence() + 1;
        self.head = frame.hash;
        follows
    }
}

/// The frame at the front of `bytes`.
pub fn read_frame(bytes: &[u8]) -> Result<Frame, FrameError> {
    let (length, rest) = bytes.split_first_chunk::<LENGTH_BYTES>().ok_or(FrameError::Short)?;
    let length = u32::from_le_bytes(*length) as usize;
    if length == 0 || length > RECORD_BYTES_MAX {
        return Err(FrameError::Malformed);
    }
    if rest.len() < length + SEAL_BYTES {
        return Err(FrameError::Short);
    }
    let (record, seal) = (&rest[..length], &rest[length..length + SEAL_BYTES]);
    let hash = blake3::hash(record);
    if &hash.as_bytes()[..SEAL_BYTES] != seal {
        return Err(FrameError::Seal);
    }
    let records = group::expand(record).ok_or(FrameError::Malformed)?;
    Ok(Frame { records, hash: *hash.as_bytes(), length: LENGTH_BYTES + length + SEAL_BYTES })
}
