//! Closed-loop load: each of a fixed number of clients sends its next request when it receives a response.

use std::{
    mem,
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use futures::{StreamExt, stream};
use tokio::{task::JoinSet, time::Instant};

use super::{Outcome, Work};

/// Runs `work` with `clients` for `warm_up` without counting, and then for `time`. Numbers begin at `first`.
pub async fn closed(work: &Arc<dyn Work>, clients: usize, first: u64, warm_up: Duration, time: Duration) -> Outcome {
    let begin = Instant::now() + warm_up;
    let end = begin + time;
    // Histograms for each of a thousand clients would not fit in the CPU cache.
    let shared = Arc::new((AtomicU64::new(first), Mutex::new(Outcome { time, ..Outcome::default() })));
    let mut tasks = JoinSet::new();
    for client in 0..clients {
        let (work, shared) = (work.clone(), shared.clone());
        tasks.spawn(async move {
            let ((numbers, outcome), mut sent) = (&*shared, Instant::now());
            while sent < end {
                let done = work.once(client, numbers.fetch_add(1, Ordering::Relaxed)).await;
                let now = Instant::now();
                if now > begin {
                    let mut outcome = outcome.lock().expect("a client that panics ends the run");
                    // A late answer is a wait all the same: else whoever takes longer than `time` would look fast.
                    if now <= end {
                        outcome.count(&done);
                    }
                    outcome.note(now - sent, done);
                }
                sent = now;
            }
        });
    }
    tasks.join_all().await;
    mem::take(&mut *shared.1.lock().expect("no client has panicked"))
}

/// Opens the connections of `clients`, some at a time. A node drops handshakes that stall in a burst of hundreds, and
/// they would take longer than a warm-up. Numbers begin at `first`.
pub async fn connect(work: &Arc<dyn Work>, clients: usize, first: u64) {
    const AT_ONCE: usize = 32;
    let call = async |client| drop(work.once(client, first + (1 << 31) + client as u64).await);
    stream::iter(0..clients).for_each_concurrent(AT_ONCE, call).await;
}

#[cfg(test)]
mod tests {
    use futures::future::BoxFuture;

    use super::*;
    use crate::load::Done;

    struct Sleeps;

    impl Work for Sleeps {
        fn once(&self, client: usize, _: u64) -> BoxFuture<'_, Result<Done, String>> {
            Box::pin(async move {
                tokio::time::sleep(Duration::from_millis(10)).await;
                if client == 0 { Err("zero".into()) } else { Ok(Done::one("sleep")) }
            })
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_rate_is_what_was_answered_in_the_time_and_failures_are_not_answers() {
        let work: Arc<dyn Work> = Arc::new(Sleeps);
        let outcome = closed(&work, 4, 0, Duration::from_millis(100), Duration::from_secs(1)).await;
        assert!((295..=300).contains(&outcome.units), "{}", outcome.units);
        assert!((98..=101).contains(&outcome.failed), "{}", outcome.failed);
        assert_eq!(outcome.first_error.as_deref(), Some("zero"));
        assert!((9.9..12.0).contains(&outcome.ms(0.5)), "{}", outcome.ms(0.5));
    }

    #[tokio::test(start_paused = true)]
    async fn an_answer_after_the_end_counts_as_waiting_and_not_for_the_rate() {
        let work: Arc<dyn Work> = Arc::new(Sleeps);
        let outcome = closed(&work, 4, 0, Duration::ZERO, Duration::from_millis(5)).await;
        assert_eq!((outcome.units, outcome.latency.len(), outcome.failed), (0, 3, 1));
    }
}
