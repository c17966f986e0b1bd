//! The base of a node, which the API, consensus and storage share. Each module imports only those listed after it.
//!
//! * [`backend`]: the traits that the API calls
//! * [`net`]: TLS connections
//! * [`ops`]: logs, metrics and the ops port
//! * [`health`]: conditions and their effects, and the supervisor of tasks
//! * [`seam`]: time, files, threads and connections behind traits; [`limits`]: constants

pub mod backend;
pub mod health;
pub mod limits;
pub mod net;
pub mod ops;
pub mod seam;
