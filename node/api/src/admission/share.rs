//! Counts in-flight requests. Above the limit, only callers below their fair share are admitted, so the caller that
//! causes the overload is the one rejected. Partners have a separate pool of twice the size,
//! so one agreement alone gets as much as one national caller.

use std::{sync::Arc, time::Duration};

use alert_runtime::{backend::Deadline, ops::metric};
use parking_lot::Mutex;

use super::{Account, Class, account::Ledger, overloaded};
use crate::errors::ApiResult;

struct Counts {
    most: usize,
    ledger: Ledger,
    /// How long a call is under way, smoothed, in seconds.
    stay_s: f64,
    /// Shows the total. Kept here, so that a call does not look it up twice.
    gauge: metrics::Gauge,
}

/// How many calls of one class are under way.
#[derive(Clone)]
pub(crate) struct Share {
    class: Class,
    counts: Arc<Mutex<Counts>>,
}

/// One call under way.
#[derive(Debug)]
pub struct Ticket {
    share: Share,
    caller: Account,
    weight: usize,
    since: Deadline,
}

impl std::fmt::Debug for Share {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("Share").field("class", &self.class).finish_non_exhaustive()
    }
}

impl Share {
    pub fn new(class: Class, most: usize) -> Self {
        let gauge = match class {
            Class::RequestBytes => metrics::gauge!(metric::REQUEST_BYTES),
            _ => metrics::gauge!(metric::UNDER_WAY, "class" => class.name()),
        };
        let counts = Counts { most, ledger: Ledger::default(), stay_s: 0.0, gauge };
        Self { class, counts: Arc::new(Mutex::new(counts)) }
    }

    /// Calls in flight above a lower limit go on.
    pub fn set_limit(&self, most: usize) {
        self.counts.lock().most = most;
    }

    pub fn under_way(&self) -> usize {
        self.counts.lock().ledger.total()
    }

    pub fn national(&self) -> usize {
        self.counts.lock().ledger.national
    }

    pub fn should_yield(&self, caller: Account) -> bool {
        let counts = self.counts.lock();
        counts.ledger.should_yield(caller, counts.most)
    }

    /// One more, until the ticket is dropped.
    ///
    /// # Errors
    /// `OVERLOADED`.
    pub fn enter(&self, caller: Account) -> ApiResult<Ticket> {
        self.enter_weighted(caller, 1)
    }

    /// [`Share::enter`] for a request that counts as `weight`, which is at least 1.
    pub fn enter_weighted(&self, caller: Account, weight: usize) -> ApiResult<Ticket> {
        let mut counts = self.counts.lock();
        let (ledger, most) = (&counts.ledger, counts.most);
        let has_share = if caller.is_partner() {
            ledger.admits_partner(caller, 2 * most)
        } else {
            ledger.national < most
                || ledger.national < 2 * most && {
                    let own = ledger.held(caller);
                    own < (most / (ledger.national_callers() + usize::from(own == 0))).max(1)
                }
        };
        if !has_share {
            let stay = Duration::from_secs_f64(counts.stay_s);
            drop(counts);
            return Err(overloaded(self.class, stay));
        }
        counts.ledger.add(caller, weight as isize);
        counts.gauge.set(counts.ledger.total() as f64);
        Ok(Ticket { share: self.clone(), caller, weight, since: Deadline::now() })
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let stayed = self.since.elapsed().as_secs_f64();
        let mut counts = self.share.counts.lock();
        counts.ledger.add(self.caller, -(self.weight as isize));
        counts.stay_s += (stayed - counts.stay_s) / 16.0;
        counts.gauge.set(counts.ledger.total() as f64);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whoever_fills_the_node_is_refused_and_the_others_are_let_in() {
        let share = Share::new(Class::Search, 10);
        let (greedy, modest) = (Account::National(1), Account::National(2));
        let held: Vec<_> = (0..10).map(|_| share.enter(greedy).unwrap()).collect();
        let refused = share.enter(greedy).unwrap_err();
        assert_eq!(refused.detail().code, "OVERLOADED");
        assert!(refused.retry_after.is_some());
        // Half of the ten are the other caller's, and no more.
        let others: Vec<_> = (0..5).map(|_| share.enter(modest).unwrap()).collect();
        assert!(share.enter(modest).is_err());
        drop(held);
        share.enter(greedy).unwrap();
        drop(others);
        assert_eq!(share.under_way(), 0);
        assert_eq!(share.counts.lock().ledger.national_callers(), 0);
    }

    #[test]
    fn many_callers_with_one_call_each_do_not_pass_twice_the_limit() {
        let share = Share::new(Class::Feed, 4);
        let held: Vec<_> = (0..100).filter_map(|caller| share.enter(Account::National(caller)).ok()).collect();
        assert_eq!(held.len(), 8);
    }
}
