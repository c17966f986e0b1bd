//! The audit log: one record per request, durable before the response is sent.
//!
//! The records of all in-flight requests share one fsync (group commit). [`alert_core::audit`] defines and verifies the
//! format; this module does the I/O.

mod coverage;
mod files;
mod find;
mod history;
mod log;
#[cfg(test)]
mod tests;

pub use files::OpenError;
pub use log::{AuditLog, AuditOptions};
