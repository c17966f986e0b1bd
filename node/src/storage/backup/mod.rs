//! Backup and restore: copies a checkpoint off a node, and creates a new cluster from it.
//!
//! * [`take`]: copies the latest checkpoint, while its node may be running
//! * [`Export`]: reads a checkpoint of the running node in pieces, for an encrypted backup
//! * [`restore()`]: creates the data directories of a cluster's first node from a backup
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
//! A backup does not include the Raft log. A restored cluster starts with its own entry, after the backup's last entry
//! and in a later term. It also has a new epoch, because revisions continue from the backup and would otherwise be
//! ambiguous.

mod erasure_list;
mod error;
mod export;
mod renew;
mod restore;
mod take;
#[cfg(test)]
mod tests;

pub use erasure_list::ErasureList;
pub use error::BackupError;
pub use export::{Export, ExportFile, Inspection};
#[cfg(test)]
pub(super) use restore::restore_as;
pub use restore::{RestoreOptions, Restored, restore};
pub use take::{Taken, take, take_erasures};

const MANIFEST: &str = "manifest";
const ERASURES: &str = "erasures";
const STATE: &str = "state";
