//! Measures how long the current disk operation has taken. A stalled disk returns no error, so only this reveals it.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use alert_runtime::seam::Clock;

/// The work that a log has for its disk. Clones share it.
#[derive(Clone)]
pub struct DiskWork {
    clock: Arc<dyn Clock>,
    /// Boot time in microseconds; 0 while there is no work.
    began_us: Arc<AtomicU64>,
}

impl DiskWork {
    /// None yet.
    pub fn new(clock: Arc<dyn Clock>) -> Self {
        Self { clock, began_us: Arc::default() }
    }

    /// A piece of work begins now; one before it has ended.
    pub fn begin(&self) {
        self.began_us.store(self.now_us(), Relaxed);
    }

    /// Nothing is left to do.
    pub fn end(&self) {
        self.began_us.store(0, Relaxed);
    }

    /// For how long the present piece has been under way; zero while there is none.
    pub fn age(&self) -> Duration {
        match self.began_us.load(Relaxed) {
            0 => Duration::ZERO,
            began_us => Duration::from_micros(self.now_us().saturating_sub(began_us)),
        }
    }

    fn now_us(&self) -> u64 {
        u64::try_from(self.clock.boot().as_micros()).unwrap_or(u64::MAX).max(1)
    }
}
