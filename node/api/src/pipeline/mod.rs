//! The steps that all services share: unary and streaming calls, reads, writes, redaction and forwarding.

pub(super) mod audited;
pub(super) mod caches;
mod cluster_quota;
mod disk_space;
pub(super) mod erased;
pub(crate) mod extent;
pub(super) mod forward;
pub(super) mod frame;
mod gaps;
mod officer_names;
mod older;
pub(super) mod read;
pub(super) mod redact;
mod refusals;
mod sights;
mod slow_search;
pub(super) mod stream;
mod terms;
pub(super) mod unary;
pub(super) mod viewers;
pub(super) mod worker;
pub(super) mod write;
