//! The search index on disk: entries in the state's column families, written in the batch that changes the alert.
//!
//! * [`key`]: the key layout
//! * [`signature`]: the value of a number's posting
//! * [`range`]: number ranges
//! * [`form`]: an alert's names with their dates of birth
//! * [`name_entry`]: their stored form, from which the [name index](super::names) is built
//! * [`derive()`]: all index entries of one alert

mod derive;
pub mod form;
pub mod key;
pub mod name_entry;
pub mod range;
pub mod signature;

pub use derive::{IndexInput, derive};
pub(crate) use derive::{IndexKeys, Placement};
pub use key::prefix_length;
