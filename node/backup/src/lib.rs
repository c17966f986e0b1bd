//! Encrypted backups and audit archives in a directory, an S3 bucket or an Azure container. `alertd` and `alertctl`
//! share this crate.
//!
//! docs/backup.md lists the objects.
//!
//! Every `.age` object is a complete age file. A file's id derives from its content and the recipients, so backups
//! share unchanged files, and an interrupted backup resumes. Writing, retention and checksums need no secret key.

mod audit;
mod azure;
#[cfg(test)]
mod bucket_tests;
mod error;
mod http;
mod index;
mod keys;
pub mod limits;
mod log;
mod owner;
mod plan;
mod read;
mod register;
mod repair;
mod retention;
mod s3;
mod safety;
mod signature;
mod store;
#[cfg(test)]
mod tests;
mod versions;
mod write;

pub use audit::{ArchivedLog, AuditHead, AuditReader, AuditWriter, Span};
pub use error::Error;
pub use index::{ERASURES, Index, IndexFile};
pub use keys::{Identities, Recipients, generate_identity};
pub use log::{Position, Segment};
pub use owner::Owner;
pub use plan::Plan;
pub use read::{Catalogue, ColdBackup};
pub use register::Register;
pub use retention::Pruned;
pub use s3::S3Options;
pub use safety::Safety;
pub use signature::{Signed, SigningKey};
pub use store::Store;
pub use versions::Deletion;
pub use write::{Source, Written};
