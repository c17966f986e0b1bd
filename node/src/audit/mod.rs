//! The audit log: one record per request, durable before the response is sent.
//!
//! The records of all in-flight requests share one fsync (group commit). [`alert_core::audit`] defines and verifies the
//! format; this module does the I/O.

mod copies;
mod coverage;
mod events;
mod files;
mod find;
mod held;
mod history;
mod log;
pub(crate) mod own;
mod sealing;
pub(crate) mod space;
#[cfg(test)]
mod tests;
mod writer;

pub use alert_storage::audit_disk::SeamDisk;
pub use files::OpenError;
#[cfg(feature = "backup")]
pub(crate) use held::Held;
pub use log::{AuditLog, AuditOptions};
