//! A circuit breaker. After several consecutive failures, calls are skipped except for one trial call at a time.

use std::time::Duration;

use super::limits::{FAILURES_UNTIL_SKIPPED, SKIP_MAX, SKIP_MIN};

/// Times are readings of the boot clock.
#[derive(Debug, Default)]
pub struct Breaker {
    failures: u32,
    /// While it is open: when the next trial call may start, and the pause that led to that time.
    open: Option<(Duration, Duration)>,
}

impl Breaker {
    /// True if a call may start. A trial call books the next pause at once, so its cancellation needs no clean-up.
    pub fn admit(&mut self, now: Duration) -> bool {
        match self.open {
            None => true,
            Some((trial_at, _)) if now < trial_at => false,
            Some((_, pause)) => {
                let pause = (pause * 2).min(SKIP_MAX);
                self.open = Some((now + pause, pause));
                true
            }
        }
    }

    /// Returns true if this closed the breaker.
    pub fn succeeded(&mut self) -> bool {
        self.failures = 0;
        self.open.take().is_some()
    }

    /// Returns true if this opened the breaker.
    pub fn failed(&mut self, now: Duration) -> bool {
        self.failures = self.failures.saturating_add(1);
        let opens = self.open.is_none() && self.failures >= FAILURES_UNTIL_SKIPPED;
        if opens {
            self.open = Some((now + SKIP_MIN, SKIP_MIN));
        }
        opens
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trial_calls_back_off_until_one_succeeds() {
        let (mut breaker, at) = (Breaker::default(), Duration::from_secs);
        assert!(!breaker.failed(at(0)) && !breaker.failed(at(0)) && !breaker.succeeded());
        assert_eq!([(); 4].map(|()| breaker.failed(at(0))), [false, false, true, false]);
        let trials: Vec<u64> = (0..32).flat_map(|second| [second; 2]).filter(|now| breaker.admit(at(*now))).collect();
        assert_eq!(trials, [1, 3, 7, 15, 23, 31]);
        assert!(breaker.succeeded());
        assert!(breaker.admit(at(31)) && breaker.admit(at(31)));
    }
}
