//! Keeps the replicated time from following a jump of all clocks.
//!
//! The median protects against a minority of wrong clocks. If most are wrong, a jump forward would expire alerts for good.
//! So a leader proposes the clocks' time only if it is plausible:
//!
//! * it is at most [`TimeBounds::step_max`] ahead of the replicated time plus the time that this process has run since, or
//! * the cluster has been idle since this process started, the wall clock has not jumped since, and the time is at most
//!   [`TimeBounds::downtime_max`] ahead.
//!
//! Otherwise the replicated time is *held*: it advances at the speed of the monotonic clock. That ends when the clocks are
//! corrected, or when an operator accepts their time.

use std::{sync::Arc, time::Duration};

use alert_cluster_config::node::PolicySection;
use alert_core::alert::time::iso_text;
use alert_runtime::seam::Clock;
use parking_lot::Mutex;

/// The guard is updated at least once a second. A longer gap means that the machine was suspended, and counts as downtime.
const GAP_MAX_MS: i64 = 60_000;
/// The replicated time may be this far ahead of a node's clock before its check fails.
const AHEAD_MAX_MS: i64 = 60_000;

/// How far the replicated time may move forward without an operator's consent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TimeBounds {
    /// While nodes run.
    pub step_max: Duration,
    /// After all nodes were stopped.
    pub downtime_max: Duration,
}

impl From<&PolicySection> for TimeBounds {
    fn from(policy: &PolicySection) -> Self {
        Self {
            step_max: Duration::from_secs(policy.time_step_max_s),
            downtime_max: Duration::from_secs(policy.downtime_max_days * 24 * 3600),
        }
    }
}

impl Default for TimeBounds {
    fn default() -> Self {
        Self::from(&PolicySection::default())
    }
}

/// One node's view of the plausible time.
pub struct TimeGuard {
    clock: Arc<dyn Clock>,
    bounds: Mutex<TimeBounds>,
    known: Mutex<Known>,
}

/// All in milliseconds.
#[derive(Clone, Copy)]
struct Known {
    /// The monotonic clock at the last update.
    boot: i64,
    /// The replicated time at the last update; 0 before the first entry.
    replicated: i64,
    /// The replicated time plus the time that this process has run since.
    expected: i64,
    /// The smallest difference between the wall clock and the monotonic clock so far. Jumps forward do not change it.
    wall_offset: i64,
    /// The node has had all committed entries, so later ones were proposed while it ran.
    is_caught_up: bool,
    /// It has applied such an entry, which proves that the cluster is not coming back from a downtime.
    has_seen_cluster_run: bool,
}

impl TimeGuard {
    pub fn new(clock: Arc<dyn Clock>, bounds: TimeBounds) -> Self {
        let known = Known {
            boot: clock.boot().as_millis() as i64,
            replicated: 0,
            expected: 0,
            wall_offset: i64::MAX,
            is_caught_up: false,
            has_seen_cluster_run: false,
        };
        Self { clock, bounds: Mutex::new(bounds), known: Mutex::new(known) }
    }

    pub(crate) fn set_bounds(&self, bounds: TimeBounds) {
        *self.bounds.lock() = bounds;
    }

    /// Notes the replicated time of the newest applied state.
    pub fn observe(&self, replicated_ms: u64, is_caught_up: bool) {
        self.update(Some(replicated_ms as i64));
        self.known.lock().is_caught_up |= is_caught_up;
    }

    /// The time to propose when the clocks say `wall_ms`.
    pub fn limit(&self, wall_ms: u64) -> u64 {
        let Known { boot, replicated, expected, wall_offset, has_seen_cluster_run, .. } = self.update(None);
        let bounds = *self.bounds.lock();
        let (wall, step) = (wall_ms as i64, bounds.step_max.as_millis() as i64);
        let is_downtime = !has_seen_cluster_run
            && wall <= boot + wall_offset + step
            && wall <= expected + bounds.downtime_max.as_millis() as i64;
        if replicated == 0 || wall <= expected + step || is_downtime { wall_ms } else { expected as u64 }
    }

    /// What is wrong between the replicated time and this node's clock, and what to do; `None` if they agree.
    pub fn problem(&self) -> Option<String> {
        let wall_ms = self.clock.wall_ms();
        let replicated = self.update(None).replicated;
        let (state, time_ms) = match self.limit(wall_ms) {
            held_ms if held_ms != wall_ms => ("is held at", held_ms),
            _ if replicated > wall_ms as i64 + AHEAD_MAX_MS => ("is ahead, at", replicated as u64),
            _ => return None,
        };
        Some(format!(
            "the replicated time {state} {}, and this node's clock says {}: correct the clocks or, if they are right, \
             run 'alertctl cluster set-time'",
            iso_text(time_ms),
            iso_text(wall_ms)
        ))
    }

    fn update(&self, replicated: Option<i64>) -> Known {
        let mut known = self.known.lock();
        // The wall clock first: a pause between the two readings then errs on the cautious side.
        let (wall, boot) = (self.clock.wall_ms() as i64, self.clock.boot().as_millis() as i64);
        known.expected += (boot - known.boot).clamp(0, GAP_MAX_MS);
        known.boot = boot;
        known.wall_offset = known.wall_offset.min(wall - boot);
        if let Some(replicated) = replicated {
            known.has_seen_cluster_run |= known.is_caught_up && replicated != known.replicated;
            let was_set_back = replicated < known.replicated;
            known.expected = if was_set_back { replicated } else { known.expected.max(replicated) };
            known.replicated = replicated;
        }
        *known
    }
}
