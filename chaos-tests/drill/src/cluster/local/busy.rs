//! Keeps every core much too busy.

use std::{sync::Arc, thread};

/// The threads end when it is dropped.
pub struct BusyCores(#[expect(dead_code, reason = "the threads watch its count")] Arc<()>);

impl BusyCores {
    pub fn start(threads_per_core: u32) -> std::io::Result<Self> {
        let running = Arc::new(());
        for _ in 0..threads_per_core as usize * thread::available_parallelism()?.get() {
            let running = Arc::downgrade(&running);
            thread::Builder::new().spawn(move || while running.strong_count() > 0 {})?;
        }
        Ok(Self(running))
    }
}
