//! Formats and limits that nodes and clients must agree on. `alert-core` re-exports them; the client depends on this crate
//! so that it does not compile the search engine.
//!
//! * [`attachment`]: content hashes and chunk sizes
//! * [`audit`]: the audit log's format and its verifier
//! * [`fault`], [`limits`], [`text`]: validation error codes, size limits and forbidden characters
//! * [`fields`]: field names in agreements
//! * [`operations`], [`role`]: the table of the API's operations, and the roles that may call them
//! * [`party`]: codes and names of countries and organisations
//! * [`readings`]: the names and numbers within the text of one field
//! * [`spelling`]: case-insensitive comparison, and suggestions for unknown values
//! * [`spreadsheet`]: numbers that a spreadsheet has reformatted
//! * [`time`]: timestamps and calendar dates
//! * [`mutants`]: deliberate bugs that the simulator must detect

pub mod attachment;
pub mod audit;
pub mod doubts;
pub mod fault;
pub mod fields;
pub mod lapse;
pub mod limits;
pub mod mangled;
pub mod mutants;
pub mod operations;
pub mod party;
pub mod readings;
pub mod role;
pub mod spelling;
pub mod spreadsheet;
pub mod text;
pub mod time;

use alert_proto::v1 as pb;

/// Starts the keyword in which a sync stores the digest of an alert's entry.
pub const SYNC_KEYWORD_PREFIX: &str = "sync:";
