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
//! The layers below are crates of their own, re-exported here: [`api`], [`raft`], [`storage`], and the modules of
//! `alert-runtime`.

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
pub mod raft;
pub mod recovery;
#[cfg(feature = "rocksdb")]
pub mod server;

pub use alert_api as api;
pub use alert_runtime::{backend, health, limits, net, ops, seam};
pub use alert_storage as storage;
// The paths of earlier releases.
pub use command::init as formation;
#[cfg(feature = "rocksdb")]
pub use command::{recover as lost_quorum, serve as process};
pub use recovery::rejoin;
