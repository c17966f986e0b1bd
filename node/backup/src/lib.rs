//! Encrypted backups and audit archives in a directory or an S3 bucket. `alertd` and `alertctl` share this crate.
//!
//! | Object | Content |
//! |---|---|
//! | `backups/ID.json` | the [`Index`] of a complete backup; written last |
//! | `pending/ID.json` | the index of a backup in progress; it protects its pieces from retention |
//! | `pieces/FILE-N-HASH.age` | piece `N` of a file; `HASH` is the checksum of the ciphertext |
//! | `audit/LOG/NAME/START-END.age` | a byte range of a file in an audit directory |
//!
//! Every `.age` object is a complete age file. A file's id derives from its content and the recipients, so backups
//! share unchanged files, and an interrupted backup resumes. Writing, retention and checksums need no secret key.

mod audit;
mod error;
mod index;
mod keys;
pub mod limits;
mod read;
mod retention;
mod s3;
mod store;
#[cfg(test)]
mod tests;
mod write;

pub use audit::{AuditWriter, FetchedLog};
pub use error::Error;
pub use index::{ERASURES, Index, IndexFile};
pub use keys::{Identities, Recipients, generate_identity};
pub use read::Catalogue;
pub use retention::Pruned;
pub use s3::S3Options;
pub use store::Store;
pub use write::{Source, Written};
