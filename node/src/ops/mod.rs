//! Observability: logs, metrics, liveness and readiness. None of them contains personal data.

mod health;
mod logging;
pub mod metric;
mod server;

pub use health::{Check, Health};
pub use logging::{init_logging, log_filter};
pub use server::{OpsServer, install_recorder};
