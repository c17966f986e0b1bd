//! Connection slots of the client port. They are counted per authenticated caller, so no caller can take them all.
//! A quarter of them is reserved for national callers.

use std::sync::{
    Arc,
    atomic::{AtomicUsize, Ordering::Relaxed},
};

use alert_runtime::limits::{CALLER_CONNECTIONS_MIN, CALLER_CONNECTIONS_PART};
use parking_lot::Mutex;
use thiserror::Error;

use super::{Account, account::Ledger};

/// Why a connection is not taken.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum NoPlace {
    #[error("there are too many connections")]
    Port,
    #[error("this caller has reached the connection limit per caller")]
    Caller,
}

impl NoPlace {
    /// In metrics.
    pub fn class(self) -> &'static str {
        match self {
            NoPlace::Port => "connection",
            NoPlace::Caller => "caller-connection",
        }
    }
}

/// All places of the port.
pub struct Places {
    most: AtomicUsize,
    taken: Arc<Mutex<Ledger>>,
}

/// Keeps the place of one connection until it is dropped.
pub struct Permit {
    taken: Arc<Mutex<Ledger>>,
    caller: Account,
}

impl Places {
    pub fn new(most: usize) -> Self {
        Self { most: most.into(), taken: Arc::default() }
    }

    /// Connections above a lower limit stay open.
    pub fn set_limit(&self, most: usize) {
        self.most.store(most, Relaxed);
    }

    /// A place for one more connection of `caller`. While half of them are free, nobody is kept out.
    ///
    /// # Errors
    /// All places are taken, or all that this caller may have.
    pub fn take(&self, caller: Account) -> Result<Permit, NoPlace> {
        let most = self.most.load(Relaxed);
        let callers_most = (most / CALLER_CONNECTIONS_PART).max(CALLER_CONNECTIONS_MIN);
        let mut taken = self.taken.lock();
        if taken.total() >= most {
            return Err(NoPlace::Port);
        }
        let has_share = taken.total() < most / 2
            || match caller {
                Account::National(_) => taken.held(caller) < callers_most,
                Account::Partner { .. } => taken.admits_partner(caller, most - most / CALLER_CONNECTIONS_PART),
            };
        if !has_share {
            return Err(NoPlace::Caller);
        }
        taken.add(caller, 1);
        Ok(Permit { taken: Arc::clone(&self.taken), caller })
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        self.taken.lock().add(self.caller, -1);
    }
}

#[cfg(test)]
mod tests {
    use alert_test_support::requests::{nca, partner};

    use super::*;

    #[test]
    fn nobody_is_kept_out_while_half_of_the_places_are_free_and_then_a_caller_has_a_quarter() {
        let places = Places::new(400);
        let (greedy, other) = (Account::from(&nca()), Account::National(2));
        let mut held: Vec<_> = (0..200).map(|_| places.take(greedy).expect("half of them are free")).collect();
        assert_eq!(places.take(greedy).err(), Some(NoPlace::Caller));
        let others: Vec<_> = (0..100).map(|_| places.take(other).expect("a quarter")).collect();
        assert_eq!(places.take(other).err(), Some(NoPlace::Caller));
        held.truncate(100);
        assert_eq!(places.take(greedy).err(), Some(NoPlace::Caller));
        held.pop();
        held.push(places.take(greedy).expect("the place that was given back"));
        drop((held, others));
        let taken = places.taken.lock();
        assert!(taken.total() == 0 && taken.national_callers() == 0);
    }

    #[test]
    fn all_partners_together_leave_a_quarter_of_the_connections() {
        let places = Places::new(400);
        let partners =
            Vec::from_iter((0..400).filter_map(|country| places.take(Account::Partner { country, agreement: 0 }).ok()));
        let national = Vec::from_iter((0..400).filter_map(|caller| places.take(Account::National(caller)).ok()));
        assert_eq!((partners.len(), national.len()), (300, 100));
    }

    #[test]
    fn a_partner_alone_gets_half_of_the_connections_and_leaves_some_for_the_next() {
        let places = Places::new(400);
        let all_of = |country| {
            Vec::from_iter(std::iter::from_fn(|| places.take(Account::Partner { country, agreement: 0 }).ok()))
        };
        assert_eq!([1, 2, 3].map(all_of).map(|held| held.len()), [200, 50, 25]);
    }

    #[test]
    fn a_small_port_still_takes_a_whole_client_and_no_more_than_its_limit() {
        let places = Places::new(CALLER_CONNECTIONS_MIN);
        let caller = Account::from(&nca());
        let held: Vec<_> = (0..CALLER_CONNECTIONS_MIN).map(|_| places.take(caller).expect("one client")).collect();
        assert_eq!(places.take(Account::from(&partner())).err(), Some(NoPlace::Port));
        drop(held);
    }
}
