//! The alert store's node: the library and the server `alertd`. Each module imports only those listed after it.
//!
//! * [`command`]: the commands of `alertd`; `server`, [`preflight`]: a node built from its configuration
//! * [`assembly`]: a node put together over any seams, with all of its tasks
//! * `maintenance`: encrypted backups, the audit archive and diagnostics; [`monitor`]: detectors and metrics
//! * [`recovery`]: guards against lost disks, restores and rollbacks
//! * [`cluster`]: members, leader placement and administration; `jobs`: background jobs on the state
//! * `officers`: the officer policy, and OpenID Connect tokens
//! * [`api`]: gRPC services; [`raft`]: consensus; [`audit`]: the audit log
//! * [`backend`]: the traits that `api` calls
//! * [`storage`]: the engine, the Raft log, the state, checkpoints and backups
//! * [`net`]: TLS connections
//! * [`ops`]: logs, metrics and the ops port
//! * [`health`]: conditions and their effects, and the supervisor of tasks
//! * [`seam`]: time, files, threads and connections behind traits; [`limits`]: constants

pub mod api;
pub mod assembly;
pub mod audit;
pub mod backend;
pub mod cluster;
pub mod command;
pub mod health;
mod jobs;
pub mod limits;
#[cfg(feature = "backup")]
pub mod maintenance;
pub mod monitor;
pub mod net;
#[cfg(feature = "rocksdb")]
mod officers;
pub mod ops;
pub mod preflight;
pub mod raft;
pub mod recovery;
pub mod seam;
#[cfg(feature = "rocksdb")]
pub mod server;
pub mod storage;

// The paths of earlier releases.
pub use command::init as formation;
#[cfg(feature = "rocksdb")]
pub use command::{recover as lost_quorum, serve as process};
pub use recovery::rejoin;
