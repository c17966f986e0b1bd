//! The search index: composite keys in the state's column families, written in the batch that changes the alert.
//!
//! * [`key`]: the key layout
//! * [`signature`]: the values, which rule out most candidates without reading the record
//! * [`form`]: an alert's names with their dates of birth
//! * [`record_names`]: the same, read from a stored record
//! * [`derive()`]: all index entries of one alert
//! * [`range`]: number ranges
//! * [`lexicon`]: the name tokens in use, for correcting typing errors
//!
//! Every key starts with the normaliser version and the visibility partition. A fixed-length lookup prefix follows, and
//! then priority, recency (newest first) and id. A truncated posting list therefore keeps the most important alerts.

mod derive;
pub mod form;
pub mod key;
pub mod lexicon;
pub mod range;
pub mod record_names;
pub mod signature;

pub use derive::{IndexInput, THREE_TOKENS_MAX, derive};
pub use key::prefix_length;
