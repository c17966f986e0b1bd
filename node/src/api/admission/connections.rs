//! Connection slots of the client port. They are counted per authenticated caller, so no caller can take them all.

use std::{collections::HashMap, sync::Arc};

use parking_lot::Mutex;
use thiserror::Error;

use super::CallerKey;
use crate::limits::{CALLER_CONNECTIONS_MIN, CALLER_CONNECTIONS_PART};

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

#[derive(Default)]
struct Taken {
    all: usize,
    /// Of each caller that has any.
    by_caller: HashMap<CallerKey, usize>,
}

/// All places of the port.
pub struct Places {
    most: usize,
    taken: Arc<Mutex<Taken>>,
}

/// Keeps the place of one connection until it is dropped.
pub struct Permit {
    taken: Arc<Mutex<Taken>>,
    caller: CallerKey,
}

impl Places {
    pub fn new(most: usize) -> Self {
        Self { most, taken: Arc::default() }
    }

    /// A place for one more connection of `caller`. While half of them are free nobody is kept out.
    ///
    /// # Errors
    /// All places are taken, or all that this caller may have.
    pub fn take(&self, caller: CallerKey) -> Result<Permit, NoPlace> {
        let callers_most = (self.most / CALLER_CONNECTIONS_PART).max(CALLER_CONNECTIONS_MIN);
        let mut taken = self.taken.lock();
        if taken.all >= self.most {
            return Err(NoPlace::Port);
        }
        let is_half_free = taken.all < self.most / 2;
        if !is_half_free && taken.by_caller.get(&caller).is_some_and(|own| *own >= callers_most) {
            return Err(NoPlace::Caller);
        }
        taken.all += 1;
        *taken.by_caller.entry(caller).or_default() += 1;
        Ok(Permit { taken: Arc::clone(&self.taken), caller })
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let mut taken = self.taken.lock();
        taken.all -= 1;
        if let Some(own) = taken.by_caller.get_mut(&self.caller) {
            *own -= 1;
            if *own == 0 {
                taken.by_caller.remove(&self.caller);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::tests::{nca, partner};

    #[test]
    fn nobody_is_kept_out_while_half_of_the_places_are_free_and_then_a_caller_has_a_quarter() {
        let places = Places::new(400);
        let (greedy, other) = (CallerKey::from(&nca()), CallerKey::from(&partner()));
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
        assert!(taken.all == 0 && taken.by_caller.is_empty());
    }

    #[test]
    fn a_small_port_still_takes_a_whole_client_and_no_more_than_its_limit() {
        let places = Places::new(CALLER_CONNECTIONS_MIN);
        let caller = CallerKey::from(&nca());
        let held: Vec<_> = (0..CALLER_CONNECTIONS_MIN).map(|_| places.take(caller).expect("one client")).collect();
        assert_eq!(places.take(CallerKey::from(&partner())).err(), Some(NoPlace::Port));
        drop(held);
    }
}
