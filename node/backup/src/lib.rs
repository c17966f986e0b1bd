//! Encrypted backups and audit archives in a directory or an S3 bucket. `alertd` and `alertctl` share this crate.
//!
//! | Object | Content |
//! |---|---|
//! | `owner.json` | the [`Owner`]: the only cluster that may write backups here |
//! | `positions/EPOCH.json` | the [`Position`] that the shipped log has reached |
//! | `log/EPOCH/LAST-FIRST-HASH.age` | a [`Segment`] of the Raft log |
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
mod log;
mod owner;
mod plan;
mod read;
mod repair;
mod retention;
mod s3;
mod signature;
mod store;
#[cfg(test)]
mod tests;
mod write;

pub use audit::{AuditHead, AuditWriter, FetchedLog};
pub use error::Error;
pub use index::{ERASURES, Index, IndexFile};
pub use keys::{Identities, Recipients, generate_identity};
pub use log::{Position, Segment};
pub use owner::Owner;
pub use plan::Plan;
pub use read::Catalogue;
pub use retention::Pruned;
pub use s3::S3Options;
pub use signature::{Signed, SigningKey};
pub use store::Store;
pub use write::{Source, Written};
