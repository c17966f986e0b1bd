//! Call histories and the sequential specification of an alert.
//!
//! Both the simulator and the tests with real processes produce a [`History`], and [`crate::validate`] checks it.

mod observed;

pub use alert_history::{
    AlertState, Call, Change, Expects, History, HistoryError, Level, Life, Operation, Outcome, accepts,
};
pub use observed::{Acknowledged, FeedItem, Followed, Question, Searched};
