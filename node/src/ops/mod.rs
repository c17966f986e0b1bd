//! Observability: logs, metrics, liveness and readiness. None of them contains personal data.
//! Also the process's signals and resource limits.

mod health;
mod logging;
pub mod metric;
#[cfg(feature = "rocksdb")]
pub mod otlp;
mod repeats;
pub mod resources;
mod server;
pub mod signals;
mod stderr;
pub mod systemd;
pub mod trace;

pub use health::{Health, lines as check_lines};
pub use logging::{finish_logging, init_logging, log_filter};
pub use server::{OpsServer, install_recorder};
