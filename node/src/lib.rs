//! The alert store's node: the library and the server `alertd`. Each module imports only those listed after it.
//!
//! * [`command`]: the commands of `alertd`; `server`, `ops_port`, [`preflight`]: a node built from its configuration
//! * [`assembly`]: a node put together over any seams, with all of its tasks
//! * `access`: puts the stored callers and officer policy into force
//! * `maintenance`: encrypted backups, the audit archive and diagnostics; [`monitor`]: detectors and metrics
//! * [`recovery`]: guards against lost disks, restores and rollbacks
//! * [`cluster`]: members, leader placement and administration; `jobs`: background jobs on the state
//! * `older`: searches of older data, and their second check
//! * `officers`: the officer policy, and OpenID Connect tokens
//! * [`audit`]: the audit log
//!
//! The layers below are crates of their own: `alert-api`, `alert-raft`, `alert-storage` and `alert-runtime`.

#[cfg(feature = "rocksdb")]
mod access;
pub mod assembly;
pub mod audit;
pub mod cluster;
pub mod command;
mod jobs;
#[cfg(feature = "backup")]
pub mod maintenance;
pub mod monitor;
#[cfg(feature = "rocksdb")]
mod officers;
mod older;
#[cfg(feature = "rocksdb")]
mod ops_port;
pub mod preflight;
pub mod recovery;
#[cfg(feature = "rocksdb")]
pub mod server;
