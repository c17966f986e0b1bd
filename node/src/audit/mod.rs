//! The audit log: one record per request, durable before the response is sent.
//!
//! The records of all in-flight requests share one fsync (group commit). [`alert_core::audit`] defines and verifies the
//! format; this module does the I/O.

mod copies;
mod coverage;
mod disk;
mod files;
mod find;
mod history;
mod log;
mod sealing;
#[cfg(test)]
mod tests;

pub use disk::SeamDisk;
pub use files::OpenError;
pub use log::{AuditLog, AuditOptions};
