//! Snapshots: checkpoints of the state database. They are made of hard links and never copied into memory.
//!
//! * [`Manifest`]: a checkpoint's position, membership, state hash, and files with checksums
//! * [`Checkpoint`]: a checkpoint on this node's disk; its files are kept while a handle exists
//! * [`CheckpointStore`]: builds, receives and installs checkpoints; tracks the latest one and those being sent
//! * [`Receiver`]: receives the files of another node's checkpoint
//!
//! In the state directory:
//!
//! | name | content |
//! |---|---|
//! | `CURRENT` | the name of the database in use; replaced by a rename |
//! | `db-N/` | databases; all but the current one are deleted at startup, before anything is opened |
//! | `checkpoints/NAME/`, `NAME.manifest` | a checkpoint; valid once its manifest exists |
//! | `staging/ID/` | files being received; `ID` is derived from lineage and manifest, so that a transfer can resume |
//! | `received/ID-N/` | complete and verified, waiting to be installed |
//!
//! After a crash at any point, a restart finds either the complete old state or the complete new one. A restart uses a
//! received checkpoint only after `install` has made the log durable: the state must never be ahead of a log that
//! contradicts it.

mod error;
mod files;
mod handle;
mod install;
mod manifest;
mod receive;
mod store;
mod sweep;
#[cfg(test)]
pub(super) mod tests;

pub use error::CheckpointError;
pub(crate) use files::{check_space, copy_checked};
pub use handle::{Checkpoint, Pin};
pub use install::{Step, is_in_use};
pub(crate) use install::{begin_with, begin_with_copy, check_all, check_content, in_use};
pub use manifest::{Manifest, ManifestFile};
pub use receive::{MissingPart, Receiver};
pub use store::CheckpointStore;
pub(crate) use store::find_newest;
pub(crate) use sweep::sweep;
