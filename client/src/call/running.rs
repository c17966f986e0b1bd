//! The attempts of a call that are in flight.

use std::{
    future::poll_fn,
    pin::Pin,
    task::{Context, Poll},
};

use futures::FutureExt;

/// Futures in the order of their start. Most calls have only one, which needs no allocation.
pub(super) struct Running<'a, F> {
    /// It started before all `others`.
    oldest: Pin<&'a mut Option<F>>,
    others: Vec<Pin<Box<F>>>,
}

impl<'a, F: Future> Running<'a, F> {
    /// `slot` is the caller's room for one future.
    pub fn new(slot: Pin<&'a mut Option<F>>) -> Self {
        Self { oldest: slot, others: Vec::new() }
    }

    pub fn len(&self) -> usize {
        usize::from(self.oldest.is_some()) + self.others.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub fn push(&mut self, future: F) {
        if self.is_empty() {
            self.oldest.set(Some(future));
        } else {
            self.others.push(Box::pin(future));
        }
    }

    /// Removes the next future that ends. It waits for ever if there is none.
    pub fn next(&mut self) -> impl Future<Output = F::Output> {
        poll_fn(|context| {
            if let Some(Poll::Ready(output)) = self.oldest.as_mut().as_pin_mut().map(|it| it.poll(context)) {
                self.oldest.set(None);
                return Poll::Ready(output);
            }
            poll_any(&mut self.others, context)
        })
    }
}

/// Removes the first future that has ended. It polls all of them, which is cheapest for the few that a call has.
pub(super) fn poll_any<F: Future + Unpin>(futures: &mut Vec<F>, context: &mut Context<'_>) -> Poll<F::Output> {
    for at in 0..futures.len() {
        if let Poll::Ready(output) = futures[at].poll_unpin(context) {
            drop(futures.remove(at));
            return Poll::Ready(output);
        }
    }
    Poll::Pending
}

#[cfg(test)]
mod tests {
    use std::{future::ready, pin::pin};

    use super::*;

    #[tokio::test]
    async fn futures_that_end_together_are_returned_in_the_order_of_their_start() {
        let slot = pin!(None);
        let mut running = Running::new(slot);
        running.push(ready(1));
        running.push(ready(2));
        assert_eq!((running.next().await, running.len()), (1, 1));
        running.push(ready(3));
        assert_eq!([running.next().await, running.next().await], [2, 3]);
        assert!(running.is_empty() && running.next().now_or_never().is_none());
    }
}
