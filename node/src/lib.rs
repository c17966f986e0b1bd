//! The alert store's node: the library and the server `alertd`. Each module imports only those listed after it.
//!
//! * [`command`]: the commands of `alertd`; `server`, [`preflight`]: a node built from its configuration
//! * `maintenance`: encrypted backups, the audit archive and diagnostics
//! * [`assembly`]: a node put together over any seams; [`monitor`]: health checks and metrics of a running node
//! * [`api`]: gRPC services; [`raft`]: consensus; [`audit`]: the audit log
//! * [`backend`]: the traits that `api` calls and that `raft` and `audit` implement
//! * [`storage`]: the engine, the Raft log, the state, checkpoints and backups
//! * [`net`]: TLS connections; [`ops`]: logs, metrics and the ops port
//! * [`seam`]: time, files, threads and connections behind traits; [`limits`]: constants

pub mod api;
pub mod assembly;
pub mod audit;
pub mod backend;
pub mod command;
pub mod limits;
#[cfg(feature = "rocksdb")]
pub mod maintenance;
pub mod monitor;
pub mod net;
pub mod ops;
pub mod preflight;
pub mod raft;
pub mod rejoin;
pub mod seam;
#[cfg(feature = "rocksdb")]
pub mod server;
pub mod storage;

// The paths of release 0.2.0.
pub use command::init as formation;
#[cfg(feature = "rocksdb")]
pub use command::{backup as recovery, recover as lost_quorum, serve as process};
