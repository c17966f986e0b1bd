//! The node's environment, behind traits: time, randomness, files, threads and connections.
//!
//! The simulator runs the real node with its own implementations. So no other code in the node calls `SystemTime::now`,
//! opens a file, spawns a thread or opens a socket.

mod blocking;
mod clock;
mod files;
mod net;
mod random;
mod requeue;

use std::sync::Arc;

use alert_core::alert::AlertId;
pub use blocking::{Blocking, Lane, Threads, low_priority_runtime, lower_priority, run};
pub use clock::{Clock, SystemClock};
use data_encoding::HEXLOWER;
pub use files::{AppendFile, DiskUsage, FileInfo, FileSystem, RealFiles};
pub use net::{
    Accepted, Connector, Io, Listener, PeerIdentity, PeerTarget, Ridden, Rider, SourceConnector, SourceTarget,
};
pub use random::{OsRandom, Random};
pub use requeue::{requeue, requeued};

/// The world a node runs in.
#[derive(Clone)]
pub struct Host {
    pub clock: Arc<dyn Clock>,
    pub random: Arc<dyn Random>,
    pub files: Arc<dyn FileSystem>,
    pub blocking: Arc<dyn Blocking>,
}

impl Host {
    /// See [`Blocking::submit_low_priority`].
    pub async fn run_low_priority<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> T {
        blocking::result_of(work, |work| self.blocking.submit_low_priority(work)).await
    }

    /// This machine.
    pub fn real() -> Self {
        Self {
            clock: Arc::new(SystemClock),
            random: Arc::new(OsRandom),
            files: Arc::new(RealFiles),
            blocking: Arc::new(Threads::new()),
        }
    }

    /// `length` random bytes, as hexadecimal digits.
    pub fn random_hex(&self, length: usize) -> String {
        let mut bytes = vec![0; length];
        self.random.fill(&mut bytes);
        HEXLOWER.encode(&bytes)
    }

    /// A random id that sorts by `at_ms`.
    pub fn id_at(&self, at_ms: u64) -> AlertId {
        let mut random = [0; 10];
        self.random.fill(&mut random);
        AlertId::from_time_and_random(at_ms, random)
    }

    /// Runs `work` on `lane`. See [`run`].
    pub fn run<T: Send + 'static>(
        &self,
        lane: Lane,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> impl Future<Output = T> {
        run(&*self.blocking, lane, work)
    }
}
