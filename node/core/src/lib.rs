//! The pure core of the alert store: the alert model, the state machine and search.
//!
//! The crate has no clock, IO, randomness or async code. Time comes from the log entry, and data is read through
//! [`state::View`]. The simulator, the golden tests and every node therefore run the same code.
//!
//! * [`alert`]: the domain (ids, records, rules, validation, life cycle, retention, visibility)
//! * [`state`]: the state machine: `apply(view, batch) -> effects`
//! * [`search`]: normalisation, index keys, query planning and scoring
//! * [`audit`]: the audit log's format and its verifier
//! * [`codec`]: the only module that uses bincode
//! * [`mutants`]: deliberate bugs that the simulator must detect

pub mod alert;
pub mod codec;
pub mod search;
pub mod state;

pub use alert_base::{audit, limits, mutants, operations};
/// The generated contract types. A record's content *is* these messages: a second, hand-written copy of sixty message
/// types would be a conversion layer with no other purpose. Everything derived from them is a type of our own.
pub use alert_proto::v1 as pb;
