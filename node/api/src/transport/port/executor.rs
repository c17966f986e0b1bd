//! Runs the HTTP/2 streams of one connection. Each gets a task, except those that only pass a search to its group. These
//! run on the connection's own task, which saves a task and contention for the connection's state.

use std::{convert::Infallible, future::poll_fn, panic::AssertUnwindSafe, sync::Arc, task::Poll};

use alert_runtime::backend::BoxFuture;
use futures::{FutureExt, StreamExt, stream::FuturesUnordered};
use parking_lot::Mutex;

#[derive(Clone, Default)]
pub(super) struct Streams(Arc<Mutex<Queue>>);

#[derive(Default)]
struct Queue {
    keeps_next: bool,
    kept: Vec<BoxFuture<'static, ()>>,
}

impl Streams {
    /// Decides where the stream of the current request runs. hyper starts it right after it has called the service.
    pub fn keep_next(&self, keeps_next: bool) {
        self.0.lock().keeps_next = keeps_next;
    }

    /// Runs the kept streams. Poll it after the connection, on the same task.
    pub async fn run(&self) -> Infallible {
        let mut running = FuturesUnordered::new();
        poll_fn(|context| {
            running.extend(self.0.lock().kept.drain(..));
            while running.poll_next_unpin(context) == Poll::Ready(Some(())) {}
            Poll::Pending
        })
        .await
    }
}

impl<F: Future<Output = ()> + Send + 'static> hyper::rt::Executor<F> for Streams {
    fn execute(&self, stream: F) {
        let mut queue = self.0.lock();
        if std::mem::take(&mut queue.keeps_next) {
            // A panic ends one stream, as on a task of its own.
            queue.kept.push(Box::pin(AssertUnwindSafe(stream).catch_unwind().map(drop)));
        } else {
            tokio::spawn(stream);
        }
    }
}

#[cfg(test)]
mod tests {
    use hyper::rt::Executor;
    use tokio::{sync::oneshot, task};

    use super::*;

    #[tokio::test]
    async fn only_the_marked_stream_is_kept_and_its_panic_ends_no_other() {
        let streams = Streams::default();
        streams.keep_next(true);
        streams.execute(async { panic!("a bug") });
        streams.keep_next(true);
        let [kept, spawned] = [(); 2].map(|()| {
            let (sender, task_id) = oneshot::channel();
            streams.execute(async { sender.send(task::try_id()).unwrap() });
            task_id
        });
        let (kept, spawned) = tokio::select! {
            never = streams.run() => match never {},
            ids = async { (kept.await.unwrap(), spawned.await.unwrap()) } => ids,
        };
        assert!(kept == task::try_id() && spawned != kept);
    }
}
