//! The fault in which a national caller offers several times the name searches that the cluster can answer.

use std::{num::NonZero, sync::Arc, thread::available_parallelism, time::Duration};

use alert_client::{AlertClient, present::Verdict};
use alert_harness::traffic::Stream;
use alert_synth::known;
use anyhow::ensure;
use parking_lot::Mutex;
use tokio::{
    task::JoinSet,
    time::{Instant, sleep},
};

use super::flood::{OVERLOAD_RUNTIME, expensive, is_rejection};
use crate::{
    recording::{SurgeRecord, Tally},
    scenario::SURGE_DEADLINE_MS,
};

/// The offered rate, as a multiple of the usual rate.
const FACTOR: f64 = 4.0;
/// The closed loop has enough callers to keep every core busy, and too few to be refused.
const USUAL_CALLERS_PER_CORE: usize = 6;
/// Long, so that no timeout lowers the usual rate.
const USUAL_DEADLINE: Duration = Duration::from_secs(10);
/// Opens the connections and fills the caches.
const WARM_UP: Duration = Duration::from_secs(1);
const USUAL_TIME: Duration = Duration::from_secs(3);
const BURST_INTERVAL: Duration = Duration::from_millis(5);
const DATED_INTERVAL: Duration = Duration::from_millis(40);

/// A running surge. Dropping it ends it.
pub(crate) struct Surge {
    usual: Tally,
    undated: Undated,
    _open_loop: JoinSet<()>,
    dated: Stream,
}

impl Surge {
    /// Measures the usual rate, which takes a few seconds, and then starts the surge.
    pub async fn start(client: &AlertClient) -> Self {
        let closed_loop = async |time| Undated::new(client.with_deadline(USUAL_DEADLINE)).closed_loop(time).await;
        closed_loop(WARM_UP).await;
        let usual = closed_loop(USUAL_TIME).await;

        let _runtime = OVERLOAD_RUNTIME.enter();
        let client = client.with_deadline(Duration::from_millis(SURGE_DEADLINE_MS.into()));
        let (undated, mut open_loop) = (Undated::new(client.clone()), JoinSet::new());
        open_loop.spawn(undated.clone().open_loop(FACTOR * usual.answers_per_s()));
        let passport = known::wanted_holder().query;
        let dated = Stream::start(DATED_INTERVAL, move |_| {
            let (client, passport) = (client.clone(), passport.clone());
            async move {
                let verdict = Verdict::from(&client.search(passport.into()).await?);
                ensure!(verdict.is_complete(), "{verdict}");
                Ok(None)
            }
        });
        Self { usual, undated, _open_loop: open_loop, dated }
    }

    /// The surge goes on until the last dated search has ended. Undated searches in flight then count as sent only.
    pub async fn stop(self) -> anyhow::Result<SurgeRecord> {
        let dated = self.dated.stop().await?;
        Ok(SurgeRecord {
            usual: self.usual,
            undated: self.undated.tally(),
            dated_us: dated.latencies.iter().map(|latency| latency.as_micros() as u64).collect(),
            dated_errors: dated.failed,
        })
    }
}

/// Sends name searches without a date of birth, and counts their results.
#[derive(Clone)]
struct Undated {
    client: AlertClient,
    since: Instant,
    tally: Arc<Mutex<Tally>>,
}

impl Undated {
    fn new(client: AlertClient) -> Self {
        Self { client, since: Instant::now(), tally: Arc::default() }
    }

    fn tally(&self) -> Tally {
        Tally { duration_us: self.since.elapsed().as_micros() as u64, ..*self.tally.lock() }
    }

    async fn search(self, number: usize) {
        self.tally.lock().sent += 1;
        let result = self.client.search(expensive(number).into()).await;
        let mut tally = self.tally.lock();
        match result {
            Ok(_) => tally.answered += 1,
            Err(error) => {
                tally.failed += 1;
                tally.refused += u64::from(is_rejection(&error));
                tally.attempts_of_failed += u64::from(error.attempts);
            }
        }
    }

    async fn closed_loop(self, time: Duration) -> Tally {
        let mut callers = JoinSet::new();
        for first in 0..USUAL_CALLERS_PER_CORE * available_parallelism().map_or(1, NonZero::get) {
            let this = self.clone();
            let caller = async move {
                for number in first.. {
                    this.clone().search(number).await;
                }
            };
            callers.spawn_on(caller, OVERLOAD_RUNTIME.handle());
        }
        sleep(time).await;
        self.tally()
    }

    /// Unlike a [`Stream`], it catches up after a delay, so that a busy host does not lower the rate.
    async fn open_loop(self, per_s: f64) {
        let (mut searches, mut started) = (JoinSet::new(), 0);
        loop {
            sleep(BURST_INTERVAL).await;
            while searches.try_join_next().is_some() {}
            let due = (per_s * self.since.elapsed().as_secs_f64()) as usize;
            for number in started..due {
                searches.spawn(self.clone().search(number));
            }
            started = due;
        }
    }
}
