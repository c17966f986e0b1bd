//! In-process clusters: consensus over pipes, on virtual time, with the in-memory engine.

mod command_level;
#[cfg(feature = "rocksdb")]
mod erasure;
mod every_field;
mod failover;
mod forks;
mod formation;
mod integrity;
mod leaders;
mod links;
mod network;
mod normaliser;
mod persons;
pub(crate) mod pipes;
mod placement;
mod put_back;
mod readiness;
mod reading;
mod same_answers;
mod set_aside;
mod shaping;
mod slow;
mod snapshots;
mod time;
pub(crate) mod world;
