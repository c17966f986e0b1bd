//! Call histories and the sequential specification of an alert.
//!
//! Both the simulator and the tests with real processes produce a [`History`], and [`crate::validate`] checks it.

mod history;
mod observed;
mod specification;

pub use history::{Call, Change, Expects, History, HistoryError, Level, Operation, Outcome};
pub use observed::{Acknowledged, FeedItem, Followed, Question, Searched};
pub use specification::{AlertState, Life, accepts};
