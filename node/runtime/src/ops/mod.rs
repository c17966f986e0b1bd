//! Observability: logs, metrics, liveness and readiness. None of them contains personal data.
//! Also the process's signals and resource limits.

#[cfg(feature = "https")]
pub mod https;
mod logging;
pub mod metric;
#[cfg(feature = "https")]
pub mod otlp;
mod recent_log;
mod repeats;
pub mod resources;
mod server;
pub mod signals;
mod stderr;
pub mod systemd;
pub mod trace;

pub use logging::{change_log_filter, finish_logging, init_logging, log_filter};
pub use recent_log::recent_log;
pub use server::{OpsServer, install_recorder};

pub use crate::health::{Health, check_lines};
