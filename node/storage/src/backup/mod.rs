//! Backup and restore: copies a checkpoint off a node, and creates a new cluster from it.
//!
//! * [`take`]: copies the latest checkpoint, while its node may be running
//! * [`Export`]: reads a checkpoint of the running node in pieces, for an encrypted backup
//! * [`restore()`]: creates the data directories of a cluster's first node from a backup
//! * [`LogSegment`], [`Replay`]: log entries that are shipped after a backup, and applied by a restore
//! * `later`: repeats the entries after the exact replay, and returns the content of alerts to an earlier time
//! * [`salvage()`]: a checkpoint with everything that a stopped node holds
//! * `renew`: rebuilds the index of a backup from an older release
//! * [`ErasureList`]: the erasures that a restore must apply again
//!
//! A backup is a directory:
//!
//! | name | content |
//! |---|---|
//! | `manifest` | the checkpoint's manifest: every file with its checksum |
//! | `erasures` | the erasure list of this state; a restore accepts any newer one |
//! | `state/` | the files of the state database |
//!
//! The directory is renamed last. An interrupted copy is called `NAME.partial` and has no manifest.
//!
//! A backup does not include the Raft log. A restored cluster starts with its own entry, after the last restored entry
//! and in a later term. It also has a new epoch, because revisions continue from the backup and would otherwise be
//! ambiguous.

mod erasure_list;
mod error;
mod export;
mod later;
mod renew;
mod replay;
mod restore;
mod salvage;
mod segment;
mod take;
#[cfg(test)]
mod tests;

pub use erasure_list::ErasureList;
pub use error::BackupError;
pub use error::derived_id;
pub use export::{Export, ExportFile, Inspection};
pub use later::{Choices, Epoch, Later};
pub use replay::Replay;
#[cfg(any(test, feature = "rocksdb"))]
pub use restore::restore_as;
pub use restore::{RestoreOptions, Restored, read_manifest, restore};
pub use salvage::salvage;
pub use segment::{LogSegment, applied_checksum, entry_checksum};
pub use take::{Taken, take, take_erasures};

/// The name of a backup's manifest.
pub const MANIFEST: &str = "manifest";
const ERASURES: &str = "erasures";
const STATE: &str = "state";
