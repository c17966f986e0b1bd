//! Scores a record against a query. A score is an integer from 0 to 10000, explained token by token. Scoring uses no
//! floating point and depends on no order other than the record's own.

pub mod assign;
pub mod bound;
pub mod date;
pub mod distance;
pub mod join;
pub mod name;
pub mod person;
pub mod sounds_like;
pub mod spacing;
pub mod split;
pub mod token;
pub mod weight;
pub mod word_groups;

/// The best score there is, and the best a single token or date can earn.
pub const FULL: u32 = 10_000;
