//! Snapshots: when to build them and purge the log, and how to send and receive them.

pub mod policy;
pub mod receive;
pub mod send;
