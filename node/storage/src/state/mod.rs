//! The state database: the result of applying the Raft log.
//!
//! * [`StateStore`]: applies chunks of entries, one batch each, and reports the applied position
//! * [`StateView`]: a point-in-time view for readers, with its own position; it outlives database swaps
//! * `families`: the access pattern of each column family
//!
//! Its write-ahead log is not synced, because the Raft log is the source of truth. The last applied entry is recorded
//! in the same batch as its writes, so a crash loses only a suffix, which is applied again. One batch holds the data,
//! every index, the feed and the position, so a reader of one snapshot sees exactly one applied index.

mod damage;
mod database;
mod error;
mod families;
mod migrate;
mod names;
mod release;
mod scrub;
mod store;
#[cfg(test)]
mod tests;
mod view;

pub(crate) use database::Database;
pub use error::StateError;
pub use families::{index as family_index, spec};
pub(crate) use names::require_memory_to_migrate;
pub use release::Release;
pub use scrub::Scrub;
pub use store::{StateStore, Worked};
pub use view::{Position, StateView};
