//! The node's environment, behind traits: time, randomness, files, threads and connections.
//!
//! The simulator runs the real node with its own implementations. So no other code in the node calls `SystemTime::now`,
//! opens a file, spawns a thread or opens a socket.

mod blocking;
mod clock;
mod files;
mod net;
mod random;

use std::sync::Arc;

pub use blocking::{Blocking, Lane, Threads, run};
pub use clock::{Clock, SystemClock};
pub use files::{AppendFile, DiskUsage, FileInfo, FileSystem, RealFiles};
pub use net::{
    Accepted, Connector, Io, Listener, PeerIdentity, PeerTarget, Ridden, Rider, SourceConnector, SourceTarget,
};
pub use random::{OsRandom, Random};

/// The world a node runs in.
#[derive(Clone)]
pub struct Host {
    pub clock: Arc<dyn Clock>,
    pub random: Arc<dyn Random>,
    pub files: Arc<dyn FileSystem>,
    pub blocking: Arc<dyn Blocking>,
}

impl Host {
    /// This machine.
    pub fn real() -> Self {
        Self {
            clock: Arc::new(SystemClock),
            random: Arc::new(OsRandom),
            files: Arc::new(RealFiles),
            blocking: Arc::new(Threads::new()),
        }
    }

    /// Runs `work` on `lane`. See [`run`].
    pub(crate) fn run<T: Send + 'static>(
        &self,
        lane: Lane,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> impl Future<Output = T> {
        run(&*self.blocking, lane, work)
    }
}
