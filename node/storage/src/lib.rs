//! The node's on-disk storage. No other crate of the node uses RocksDB directly.
//!
//! * [`engine`]: the key-value engine seam, with a RocksDB and an in-memory implementation
//! * [`log`]: the Raft log: entry format, group commit and validation at startup
//! * [`state`]: the state database: one batch per chunk of entries, and owned snapshots for readers
//! * [`checkpoint`]: snapshots as hard-linked checkpoints: build, send, receive, install
//! * [`backup`]: copies a checkpoint off the node, and creates a new cluster from it
//! * [`recover`]: makes one survivor a cluster of its own; [`fork`]: where a new epoch began
//! * [`Stopped`]: reads a stopped node without changing a file
//! * [`data_directory`]: the identity of a directory, and the marker of a suspect disk
//! * [`records`]: the on-disk format of votes, log ids and memberships
//! * `types`: the consensus types; `node_ids`: the ids of past and present members
//! * [`inspect`]: read-only inspection of a store, for tests and tools

pub mod audit_disk;
pub mod backup;
pub mod checkpoint;
pub mod data_directory;
mod disk_work;
pub mod drill;
pub mod engine;
pub mod fork;
pub mod inspect;
pub mod layout;
pub(crate) mod left_behind;
pub mod limits;
pub mod log;
pub mod node_ids;
mod open;
pub mod records;
pub mod recover;
pub mod set_aside;
pub mod state;
mod stopped;
#[cfg(test)]
mod suite;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
pub mod types;

pub use disk_work::DiskWork;
pub use open::{OpenError, Storage};
pub use stopped::Stopped;
