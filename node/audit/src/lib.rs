//! Reads, seals and indexes audit files, for nodes and for archives. `docs/audit.md` describes the formats.
//!
//! A sealed file expands to exactly the bytes of its log file, so the hash chain stays the evidence. An index only
//! says which blocks a query can skip. Every function that takes a [`Disk`] blocks.

mod closing;
pub mod completeness;
mod directory;
mod disk;
mod filter;
mod index;
mod members;
mod reader;
mod rollback;
mod sealed;
mod terms;
mod usage;

use std::{fmt::Display, io, path::Path};

pub use closing::{CLOSE, close};
pub use directory::{Directory, LogFile};
pub use disk::{Disk, RealDisk};
pub use filter::{Filter, Selector};
pub use index::Block;
pub use members::{Members, fingerprint};
pub use reader::{FileReader, Indexes};
pub use rollback::{NOT_COMPARED, OPEN_ENDED, ROLLED_BACK, rollback_gap};
pub use terms::{Subject, Word, name_words};
pub use usage::count_request;

/// An error of the kind `InvalidData`.
fn damaged(path: &Path, what: impl Display) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("{}: {what}", path.display()))
}
