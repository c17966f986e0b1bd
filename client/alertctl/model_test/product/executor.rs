//! Runs the node, the client and `alertctl` on one thread, on virtual time.

use std::{
    pin::pin,
    sync::Arc,
    task::{Context, Poll, Wake, Waker},
};

use tokio::{runtime::Builder, sync::Notify};

struct Signal(Notify);

impl Wake for Signal {
    fn wake(self: Arc<Self>) {
        self.0.notify_one();
    }
}

/// Polls `future` outside the runtime, because a sync calls `block_in_place`, which panics inside a runtime with one
/// thread. The runtime runs the spawned tasks while the future waits.
pub fn block_on<T>(future: impl Future<Output = T>) -> T {
    let runtime = Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
    let _context = runtime.enter();
    let signal = Arc::new(Signal(Notify::new()));
    let (waker, mut future) = (Waker::from(signal.clone()), pin!(future));
    loop {
        if let Poll::Ready(value) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
            return value;
        }
        runtime.block_on(signal.0.notified());
    }
}
