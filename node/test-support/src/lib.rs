//! Fixtures that the tests of several of the node's crates share. No program depends on this crate.

pub mod fakes;
pub mod files;
pub mod filler;
mod listener;
pub mod proposals;
pub mod requests;

pub use listener::MemoryListener;

/// Wall clock at the start of a test, in milliseconds since 1970.
pub const START_MS: u64 = 1_790_000_000_000;
