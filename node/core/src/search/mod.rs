//! Search: normalisation, index keys, query planning and scoring.
//!
//! * [`normalise`]: canonical forms of numbers, countries, dates and names
//! * [`identifier`]: the searchable numbers of an alert
//! * [`Normaliser`]: one version of the rules that index keys depend on
//! * [`index`]: index keys and values, and their updates when an alert changes
//! * [`names`]: the name index in memory
//! * [`mrz`]: machine-readable zones (MRZs)
//! * [`query`]: validates a query and splits it into sub-queries (legs)
//! * `leg`: finds the postings for each sub-query
//! * [`score`]: scores a record against a query
//! * [`run()`]: runs a search
//! * `priority`: chooses among the incompatible alerts that a search has found
//! * [`candidate`]: the result that a caller sees; [`clearance`]: an earlier report that it is another person
//! * [`difference`]: compares two answers, for notices, for [`recheck`] and for lists under watch
//! * [`sieve`]: finds the queries of a list that a changed alert may answer
//!
//! Visibility is decided before any budget, score or cap applies. Covert posting lists are not read for callers without
//! the right to them, and each posting's label is checked before the posting counts. Search uses only integers and
//! sorted orders, so every node returns the same response at the same revision.

pub mod candidate;
pub mod clearance;
pub mod difference;
pub mod duplicates;
pub mod explain;
pub mod held;
pub mod identifier;
pub mod index;
mod leg;
pub mod mrz;
pub mod names;
pub mod normalise;
mod priority;
pub mod query;
pub mod recheck;
mod run;
pub mod score;
mod session;
mod sharing;
pub mod sieve;
pub(crate) mod subject_keys;
mod version;

pub use alert_base::{doubts, readings};
pub use alert_proto::Grade;
pub use duplicates::duplicates;
pub use identifier::identifiers;
// For micro-benchmarks alone.
pub use leg::person::Plan;
pub use run::{Batch, Found, SearchAnswer, SearchLimits, run};
pub use session::{Counters, LabelSource};
pub use sharing::sharing_an_identifier;
pub use version::{Normaliser, Normalisers, NumberRules, UnknownNormaliser};

/// The version that a new store begins with: of everything that index keys depend on. It is part of each key; a change of
/// the normaliser, the skeleton, the layout, or the rules for numbers and machine-readable zones is a new version.
/// `version.rs` says which of them can be built beside the old one.
pub const NORMALISER_VERSION: u32 = 14;

#[cfg(test)]
mod tests;
