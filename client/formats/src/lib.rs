//! Readers for the files that users bring. The format is detected from the content, never from the file name, and every
//! reader stays within the [`limits`].
//!
//! - [`Input`] unpacks gzip, decodes text and detects the format.
//! - [`json`] splits NDJSON, JSON arrays and pretty-printed JSON into records.
//! - [`table`] reads the rows of CSV files and Excel workbooks. It knows nothing about alerts.
//! - [`Layout`] describes a sender's form to every reader of tables.
//! - [`alerts`] turns rows into alerts on persons, documents and vehicles.
//! - [`lists`] reads published watch lists, and turns their entries into alerts.
//! - [`manifest`] reads passenger and crew lists.

#![warn(missing_docs)]

pub mod alerts;
mod decode;
mod encoding;
mod error;
pub mod field;
mod input;
pub mod json;
mod layout;
pub mod limits;
pub mod lists;
pub mod manifest;
mod numbers;
mod place;
mod signature;
pub mod table;

pub use encoding::Encoding;
pub use error::Error;
pub use input::{Input, read_text};
pub use layout::Layout;
pub use place::Place;
