//! Paces the queries of batches to a source's quota, by the generic cell rate algorithm.

use std::time::Duration;

use alert_core::pb;
use alert_runtime::backend::Deadline;

/// The share of the rate and of the burst that batches use. The rest is left for single searches.
const SHARE: f64 = 0.8;
/// A slice of a batch takes no more queries than can leave within this time.
const HORIZON: Duration = Duration::from_millis(1500);
/// Without a stated quota, each response shortens the interval by this factor.
const RECOVERY: f64 = 0.99;

#[derive(Debug, Default)]
pub struct Pacer {
    /// Between two queries; `None` until the first call has ended.
    interval: Option<Duration>,
    /// How far queries may run ahead of the rate.
    burst: Duration,
    /// When the next query would leave without the burst.
    next: Option<Deadline>,
}

impl Pacer {
    fn backlog(&self, now: Deadline) -> Duration {
        self.next.map_or(Duration::ZERO, |next| next.saturating_duration_since(now))
    }

    /// Books the time at which one query may leave, unless that is after `latest`.
    pub fn book(&mut self, now: Deadline, latest: Deadline) -> Option<Deadline> {
        let backlog = self.backlog(now);
        let at = Some(now + backlog.saturating_sub(self.burst)).filter(|at| *at <= latest.max(now))?;
        self.next = Some(now + backlog + self.interval.unwrap_or_default());
        Some(at)
    }

    /// How many queries the next slice should take; at least one.
    pub fn room(&self, now: Deadline) -> usize {
        let time = (HORIZON + self.burst).saturating_sub(self.backlog(now));
        self.interval.map_or(1, |interval| (time.div_duration_f64(interval) as usize).max(1))
    }

    /// A call has ended without a request to wait.
    pub fn note_result(&mut self, quota: Option<pb::Quota>) {
        let Some(quota) = quota else {
            self.interval = Some(self.interval.unwrap_or_default().mul_f64(RECOVERY));
            return;
        };
        let interval = Duration::from_secs(1).div_f64(SHARE).checked_div(quota.per_second).unwrap_or_default();
        let burst = (f64::from(quota.burst.max(quota.per_second)) * SHARE - 1.0).max(0.0);
        (self.interval, self.burst) = (Some(interval), interval.mul_f64(burst));
    }

    /// The source has asked us to wait. The pause is at most the interval of its own rate.
    pub fn note_throttle(&mut self, now: Deadline, pause: Duration) {
        self.interval = self.interval.max(Some(pause));
        self.next = self.next.max(Some(now + pause + self.burst));
    }
}
