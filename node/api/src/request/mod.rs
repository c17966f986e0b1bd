//! An incoming request: its operation, caller, context, deadline and metrics.

pub(super) mod call;
pub(super) mod context;
pub(super) mod deadline;
pub(super) mod observe;
pub(super) mod officer;
pub mod operations;
pub(super) mod outcome;
pub(super) mod peer;
