//! Counts in-flight requests. Above the limit, only callers below their fair share are admitted, so the caller that
//! causes the overload is the one rejected.

use std::{collections::HashMap, sync::Arc, time::Duration};

use parking_lot::Mutex;

use super::{CallerKey, Class, overloaded};
use crate::{api::errors::ApiResult, backend::Deadline, ops::metric};

struct Counts {
    all: usize,
    /// Calls under way of each caller that has any.
    by_caller: HashMap<CallerKey, usize>,
    /// How long a call is under way, smoothed, in seconds.
    stay_s: f64,
    /// Shows `all`. Kept here, so that a call does not look it up twice.
    gauge: metrics::Gauge,
}

/// How many calls of one class are under way.
#[derive(Clone)]
pub(in crate::api) struct Share {
    class: Class,
    most: usize,
    counts: Arc<Mutex<Counts>>,
}

/// One call under way.
#[derive(Debug)]
pub(in crate::api) struct Ticket {
    share: Share,
    caller: CallerKey,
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
        let counts = Counts { all: 0, by_caller: HashMap::new(), stay_s: 0.0, gauge };
        Self { class, most, counts: Arc::new(Mutex::new(counts)) }
    }

    pub fn under_way(&self) -> usize {
        self.counts.lock().all
    }

    /// One more, until the ticket is dropped.
    ///
    /// # Errors
    /// `OVERLOADED`.
    pub fn enter(&self, caller: CallerKey) -> ApiResult<Ticket> {
        self.enter_weighted(caller, 1)
    }

    /// [`Share::enter`] for a request that counts as `weight`, which is at least 1.
    pub fn enter_weighted(&self, caller: CallerKey, weight: usize) -> ApiResult<Ticket> {
        let mut counts = self.counts.lock();
        let own = counts.by_caller.get(&caller).copied().unwrap_or(0);
        if counts.all >= self.most {
            let callers = counts.by_caller.len() + usize::from(own == 0);
            let fair = (self.most / callers.max(1)).max(1);
            // Even so not without end: at most as many again.
            if own >= fair || counts.all >= 2 * self.most {
                let stay = Duration::from_secs_f64(counts.stay_s);
                drop(counts);
                return Err(overloaded(self.class, stay));
            }
        }
        counts.all += weight;
        *counts.by_caller.entry(caller).or_default() += weight;
        counts.gauge.set(counts.all as f64);
        Ok(Ticket { share: self.clone(), caller, weight, since: Deadline::now() })
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let stayed = self.since.elapsed().as_secs_f64();
        let mut counts = self.share.counts.lock();
        counts.all -= self.weight;
        counts.stay_s += (stayed - counts.stay_s) / 16.0;
        if let Some(own) = counts.by_caller.get_mut(&self.caller) {
            *own -= self.weight;
            if *own == 0 {
                counts.by_caller.remove(&self.caller);
            }
        }
        counts.gauge.set(counts.all as f64);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whoever_fills_the_node_is_refused_and_the_others_are_let_in() {
        let share = Share::new(Class::Search, 10);
        let (greedy, modest) = (CallerKey(1), CallerKey(2));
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
        assert_eq!(share.counts.lock().all, 0);
        assert!(share.counts.lock().by_caller.is_empty());
    }

    #[test]
    fn many_callers_with_one_call_each_do_not_pass_twice_the_limit() {
        let share = Share::new(Class::Feed, 4);
        let held: Vec<_> = (0..100).filter_map(|caller| share.enter(CallerKey(caller)).ok()).collect();
        assert_eq!(held.len(), 8);
    }
}
