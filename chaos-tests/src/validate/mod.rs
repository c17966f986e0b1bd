//! Checks histories. The checkers that need nothing of the node are in the crate `alert-history`.
//!
//! A verdict is held, violated or inconclusive. A property that was undecided or untested never counts as held.

mod audit;
mod committed;
mod expiry;
mod feed;
mod replay;
mod sight;
mod staleness;

pub use alert_history::{CheckerBounds, Findings, Verdict, Violation, check_levels, check_linearizable};
pub use audit::{AuditLog, check_audit};
pub use replay::{Applied, HeldState, Replay};
