//! The Raft log: entries, vote, and commit and purge positions, in their own database.
//!
//! * [`LogStore`]: the write interface for consensus; all writes go through one worker queue, in order
//! * `commit`: group commit, with one batch and one fsync for everything queued
//! * [`LogReader`]: reads from the decoded tail in memory or from the database
//! * `open`: validation at startup
//! * [`entry`]: the entry format
//!
//! Invariants:
//! * An entry is readable when `append` returns. It is reported durable only after its fsync, in order, once.
//! * A new term or candidate is durable before `save_vote` returns, and so is everything queued before it.
//! * `truncate_after` returns only after fsync, so a new entry is never durable beside the one that it replaces.
//! * A disk error stops the store permanently. An fsync is never retried, because the kernel may have dropped the
//!   pages.

mod commit;
pub mod entry;
mod error;
mod marks;
mod open;
mod reader;
mod store;
#[cfg(test)]
mod tests;

pub use commit::LogFigures;
pub use error::LogError;
pub use marks::LogMarks;
pub use reader::LogReader;
pub use store::LogStore;

use super::engine::{EngineSpec, FamilyIndex, FamilySpec, Recovery, Tuning};

/// Index -> entry.
const ENTRIES: FamilyIndex = 0;
/// Vote, commit mark, purge mark.
const MARKS: FamilyIndex = 1;

const VOTE: &[u8] = b"vote";
const COMMITTED: &[u8] = b"committed";
const PURGED: &[u8] = b"purged";
/// Closes every batch; never read.
const END: &[u8] = b"end";

/// The log's database.
pub fn spec() -> EngineSpec {
    EngineSpec {
        name: "log",
        retired: &[],
        families: vec![
            FamilySpec { name: "entries", prefix_length: None, tuning: Tuning::Log, personal_data: true },
            FamilySpec { name: "marks", prefix_length: None, tuning: Tuning::Small, personal_data: false },
        ],
        recovery: Recovery::RefuseDamage,
        // Nothing counts before the group's fsync, so single writes need not reach the system.
        wal_in_memory: true,
    }
}
