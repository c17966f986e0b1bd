//! Keeps every core much too busy.

use std::{sync::Arc, thread};

const THREADS_PER_CORE: usize = 32;

/// The threads end when it is dropped.
pub struct BusyCores(#[expect(dead_code, reason = "the threads watch its count")] Arc<()>);

impl BusyCores {
    pub fn start() -> std::io::Result<Self> {
        let running = Arc::new(());
        for _ in 0..THREADS_PER_CORE * thread::available_parallelism()?.get() {
            let running = Arc::downgrade(&running);
            thread::Builder::new().spawn(move || while running.strong_count() > 0 {})?;
        }
        Ok(Self(running))
    }
}
