//! Canonical forms of numbers, countries, dates, and names in any script.
//!
//! Every function here depends only on its input. Index keys are built from the results, so any change to a result
//! needs a new `NORMALISER_VERSION`. A test against the golden keys in `golden_names.txt` catches unintended changes.

pub mod country;
pub mod date;
pub mod name;
pub mod number;
pub mod number_forms;
pub mod parts;
pub mod phonetic;
pub mod retyped;
pub mod scripts;
pub mod text;
pub mod variants;
pub mod written;
