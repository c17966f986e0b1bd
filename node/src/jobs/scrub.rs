//! Scrubs this node's state in the background, and makes a leader with a damaged state step down.

use std::time::Duration;

use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

use super::{Duty, Leader};
use crate::{
    ops::metric,
    raft::{options::IntegrityChecks, transfer::Transfers},
    seam::{Host, Lane, run},
    storage::state::{Scrub, StateError, StateStore},
};

/// Bytes of one step. Reads share its worker queue.
const STEP_BYTES: usize = 1 << 20;
/// The first scrub starts at most this long after the node, so that frequent restarts do not prevent it.
const FIRST_SCRUB_AFTER: Duration = Duration::from_secs(600);
/// How often the damage marks are polled.
const POLL: Duration = Duration::from_millis(250);
/// The timeout of a leadership transfer, and the pause after it: every voter may be damaged.
const TRANSFER_PAUSE: Duration = Duration::from_secs(3);

/// Runs on every node.
pub struct Scrubber {
    pub state: StateStore,
    pub host: Host,
    pub checks: IntegrityChecks,
}

impl Scrubber {
    /// Scrubs once per interval, and stores the mark of any corruption that a scrub or a read finds.
    pub async fn run(self, stopping: CancellationToken) {
        stopping.run_until_cancelled(futures::future::join(self.scrub_regularly(), self.report_damage())).await;
    }

    async fn scrub_regularly(&self) {
        let pause = Duration::from_secs_f64(STEP_BYTES as f64 / self.checks.scrub_bytes_per_second as f64);
        sleep(self.checks.scrub_interval.min(FIRST_SCRUB_AFTER)).await;
        loop {
            if !self.state.is_corrupt() && self.scrub(pause).await {
                metrics::counter!(metric::SCRUBS).increment(1);
            }
            sleep(self.checks.scrub_interval).await;
        }
    }

    async fn report_damage(&self) {
        let mut reported = None;
        loop {
            // The cause may have been repaired, may have been transient, or may have been on another node's disk.
            if self.state.take_unverified_mark() && self.scrub(Duration::ZERO).await {
                tracing::info!("the state was marked as corrupt, but a full scrub found no damage: serving again");
                self.write_mark(StateStore::clear_corruption_mark).await;
            }
            let damage = self.state.damage();
            if let Some(reason) = damage.as_ref().filter(|_| damage != reported) {
                tracing::error!(reason, "this node has stopped serving");
                self.write_mark(StateStore::store_corruption_mark).await;
            }
            reported = damage;
            sleep(POLL).await;
        }
    }

    /// One pass. True if it completed and found nothing wrong.
    async fn scrub(&self, pause: Duration) -> bool {
        let Ok(mut scrub) = self.state.read().map(Scrub::new) else { return false };
        loop {
            let step;
            (step, scrub) = run(&*self.host.blocking, Lane::Read, move || (scrub.step(STEP_BYTES), scrub)).await;
            match step {
                Ok(true) => return true,
                Ok(false) => sleep(pause).await,
                Err(error) => {
                    tracing::warn!(%error, "the scrub of the state did not complete");
                    return false;
                }
            }
        }
    }

    async fn write_mark(&self, write: fn(&StateStore) -> Result<(), StateError>) {
        let state = self.state.clone();
        if let Err(error) = run(&*self.host.blocking, Lane::Read, move || write(&state)).await {
            tracing::warn!(%error, "failed to write the state's corruption mark");
        }
    }
}

/// Transfers leadership away from a node whose state is damaged. The node goes on voting and replicating, because its
/// log is intact.
pub struct StepDown {
    pub state: StateStore,
    pub transfers: Transfers,
}

impl Duty for StepDown {
    async fn look(&mut self, _: &Leader) -> Duration {
        if self.state.damage().is_none() {
            return POLL;
        }
        if let Err(error) = self.transfers.transfer(0, Instant::now() + TRANSFER_PAUSE).await {
            tracing::warn!(%error, "this leader's state is damaged, and the leadership transfer failed");
        }
        TRANSFER_PAUSE
    }
}
