//! The alert store's node: the library and the server `alertd`. Each module imports only those listed after it.
//!
//! * `server`, `process`, `recovery`, `lost_quorum`, [`formation`], [`preflight`]: the commands of `alertd`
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
pub mod formation;
pub mod limits;
#[cfg(feature = "rocksdb")]
pub mod lost_quorum;
#[cfg(feature = "rocksdb")]
pub mod maintenance;
pub mod monitor;
pub mod net;
pub mod ops;
pub mod preflight;
#[cfg(feature = "rocksdb")]
pub mod process;
pub mod raft;
#[cfg(feature = "rocksdb")]
pub mod recovery;
pub mod seam;
#[cfg(feature = "rocksdb")]
pub mod server;
pub mod storage;
