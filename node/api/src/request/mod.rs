//! An incoming request: its caller, context, deadline, tokens and metrics.

pub(super) mod audited;
pub(super) mod context;
pub(super) mod deadline;
pub(super) mod observe;
pub(super) mod peer;
pub(super) mod public;
pub(super) mod tokens;
