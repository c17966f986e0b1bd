//! Call histories and their checkers. The simulator, the tests with real processes and the drills all use them. This
//! crate does not link the node.
//!
//! * [`History`]: calls and their outcomes, as observed by clients
//! * [`accepts`]: the sequential specification of one alert
//! * [`check_linearizable`], [`check_levels`]: check a history, and return [`Findings`]

mod findings;
mod history;
mod levels;
mod linearizable;
mod specification;
mod wing_gong;

pub use findings::{Findings, Verdict, Violation};
pub use history::{Call, Change, Expects, History, HistoryError, Level, Operation, Outcome};
pub use levels::check_levels;
pub use linearizable::{CheckerBounds, check_linearizable};
pub use specification::{AlertState, Life, accepts};
