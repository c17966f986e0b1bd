//! Runs the HTTP/2 streams of one connection. Each gets a task, except those that only pass a search to its group. These
//! run on the connection's own task, which saves a task and contention for the connection's state.

use std::{convert::Infallible, future::poll_fn, sync::Arc, task::Poll};

use alert_runtime::backend::BoxFuture;
use futures::{StreamExt, stream::FuturesUnordered};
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
            queue.kept.push(Box::pin(stream));
        } else {
            tokio::spawn(stream);
        }
    }
}
