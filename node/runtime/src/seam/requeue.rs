//! Batching by scheduling. Tokio runs a woken task next, so a task that serves many others would serve one at a time.

use std::{future::poll_fn, pin::Pin, task::Poll};

/// Moves this task behind the tasks that are runnable now. Unlike `yield_now`, it does not wait for an I/O poll.
pub async fn requeue() {
    requeued(std::future::ready(())).await;
}

/// Does the same before each poll of `future`.
pub fn requeued<F: Future + Unpin>(mut future: F) -> impl Future<Output = F::Output> {
    let mut has_waited = false;
    poll_fn(move |context| {
        if std::mem::take(&mut has_waited) {
            return Pin::new(&mut future).poll(context);
        }
        has_waited = true;
        context.waker().wake_by_ref();
        Poll::Pending
    })
}
