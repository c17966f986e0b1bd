//! Scrubs this node's state in the background, and stores the mark of any corruption that a scrub or a read finds.

use std::time::Duration;

use alert_raft::RaftNode;
use alert_runtime::{
    health::{Condition, Duty, Round},
    ops::metric,
    seam::Lane,
};
use alert_storage::state::{Scrub, StateError, StateStore};
use tokio::time::Instant;

/// Bytes of one step. Reads share its worker queue.
const STEP_BYTES: usize = 1 << 20;
/// The first scrub starts at most this long after the node, so that frequent restarts do not prevent it.
const FIRST_SCRUB_AFTER: Duration = Duration::from_secs(600);
/// How often the damage marks are polled.
const POLL: Duration = Duration::from_millis(250);

/// Takes one step in each round.
pub struct Scrubber {
    due: Instant,
    pass: Option<Scrub>,
    /// The pass tests a stored mark, whose cause may have been repaired, or may have been on another node's disk.
    tests_mark: bool,
    /// The damage that was last logged and stored.
    reported: Option<String>,
}

impl Scrubber {
    pub fn new(node: &RaftNode) -> Self {
        let due = Instant::now() + node.options().integrity.scrub_interval.min(FIRST_SCRUB_AFTER);
        Self { due, pass: None, tests_mark: false, reported: None }
    }
}

impl Duty<RaftNode> for Scrubber {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let (state, checks) = (&node.storage().state, node.options().integrity);
        let has_mark = state.take_unverified_mark();
        if has_mark || self.pass.is_none() && Instant::now() >= self.due && !state.is_corrupt() {
            (self.pass, self.tests_mark) = (Some(Scrub::new(state.read().ok()?)), has_mark);
        }
        let damage = node.health().reason(Condition::StateDamaged);
        if damage.is_some() && damage != self.reported {
            write_mark(node, StateStore::store_corruption_mark).await?;
        }
        self.reported = damage;
        let Some(mut pass) = self.pass.take() else { return Some(POLL) };
        let (step, pass) = node.host().run(Lane::Read, move || (pass.step(STEP_BYTES), pass)).await;
        match step {
            Ok(false) => {
                self.pass = Some(pass);
                let pause = Duration::from_secs_f64(STEP_BYTES as f64 / checks.scrub_bytes_per_second as f64);
                return Some(if self.tests_mark { Duration::ZERO } else { pause });
            }
            Ok(true) if self.tests_mark => {
                if write_mark(node, StateStore::clear_corruption_mark).await.is_none() {
                    self.pass = Some(Scrub::new(state.read().ok()?));
                    return None;
                }
                tracing::info!("the state was marked as corrupt, but a full scrub found no damage: serving again");
            }
            Ok(true) => metrics::counter!(metric::SCRUBS).increment(1),
            Err(error) => tracing::warn!(%error, "the scrub of the state did not complete"),
        }
        self.due = Instant::now() + checks.scrub_interval;
        Some(POLL)
    }
}

async fn write_mark(node: &RaftNode, write: fn(&StateStore) -> Result<(), StateError>) -> Option<()> {
    let state = node.storage().state.clone();
    let written = node.host().run(Lane::Read, move || write(&state)).await;
    written.inspect_err(|error| tracing::warn!(%error, "failed to write the state's corruption mark")).ok()
}
