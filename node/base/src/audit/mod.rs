//! The audit log format: a hash chain that reveals any altered, removed or reordered record.
//!
//! A frame is `[length: u32 little endian][record: protobuf][checksum: first 16 bytes of BLAKE3(record)]`. The code
//! calls the checksum the seal. Each record holds its sequence number and the full BLAKE3 hash of the previous record.
//! The first record holds [`Chain::first_link`], which identifies the node that owns the log. Each file is named after
//! the sequence number of its first record, and there are no gaps between files. One frame can hold the
//! records of a group of searches: see [`GroupEntry`].
//!
//! A hash chain alone cannot reveal that its end was truncated. Chain heads anchored through Raft detect that.

mod attempts;
mod chain;
mod committed;
mod filter;
mod group;
mod intent;
mod verify;

pub use attempts::{Question, merge_attempts};
pub use chain::{Chain, Frame, FrameError, read_frame};
pub use committed::{called_at_ms, change_receipt, change_receipt_ms};
pub use filter::{discloses, is_by};
pub use group::{GroupEntry, record_count};
pub use intent::{PROPOSED, Selection};
use serde::{Deserialize, Serialize};
pub use verify::{End, Fault, Report, Verifier};

/// Where a log ended at some time, as the cluster remembers it: no node can alter it alone.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Anchor {
    /// Of the log's last record then.
    pub sequence: u64,
    /// BLAKE3 of that record.
    pub head: [u8; 32],
    /// Replicated time, milliseconds since 1970.
    pub at_ms: u64,
}

/// The file in an audit directory that holds the random id of its log.
pub const LOG_ID_FILE: &str = "log-id";

/// Largest record, in bytes: a longer one is damage.
pub const RECORD_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Longest question that is kept, in bytes; of a longer one its hash is. With what one answer discloses it stays far below
/// [`RECORD_BYTES_MAX`].
pub const ASKED_BYTES_MAX: usize = 1024 * 1024;
/// The same for a call that was not answered and can have changed nothing: nobody fills the disk with what is refused.
pub const ASKED_IN_VAIN_BYTES_MAX: usize = 4 * 1024;

/// Name of the file whose first record has this sequence.
pub fn file_name(first_sequence: u64) -> String {
    format!("audit-{first_sequence:020}.log")
}

/// Bytes of the record's hash in a receipt.
pub const RECEIPT_HASH_BYTES: usize = 4;

/// The receipt of the record whose frame has this hash, at this position in the log of `node`.
pub fn receipt(node: &str, sequence: u64, hash: &[u8; 32]) -> String {
    let start: [u8; RECEIPT_HASH_BYTES] = *hash.first_chunk().expect("a hash has 32 bytes");
    format!("{node}-{sequence}-{:08x}", u32::from_be_bytes(start))
}

/// The sequence in a file's name; `None` for other files.
pub fn first_sequence(file_name: &str) -> Option<u64> {
    file_name.strip_prefix("audit-")?.strip_suffix(".log")?.parse().ok()
}
