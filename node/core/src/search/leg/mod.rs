//! Sub-queries (legs). Each finds postings and turns them into scored records.

pub mod number;
pub mod person;
