//! Background tasks that turn the state of the node and its machine into health checks and metrics.

mod certificates;
mod deadlines;
mod disks;
#[cfg(feature = "rocksdb")]
pub(crate) mod home;
mod machine;
mod node;
mod set_aside;
mod sources;
pub mod trust;

use std::panic::AssertUnwindSafe;

pub use certificates::{trust_warnings, watch_certificates};
pub use deadlines::watch_deadlines;
pub use disks::{DiskSpace, watch_stalls};
use futures::FutureExt;
pub use machine::watch_machine;
pub use node::watch_node;
pub use set_aside::watch_set_aside;
use tokio::sync::watch;

/// Runs a monitor. If it panics the node stops, because its checks would report their last results for ever.
pub fn spawn(monitor: impl Future<Output: Send> + Send + 'static, failed: watch::Sender<Option<String>>) {
    tokio::spawn(async move {
        if AssertUnwindSafe(monitor).catch_unwind().await.is_err() {
            failed.send_replace(Some("a health monitor panicked".into()));
        }
    });
}
