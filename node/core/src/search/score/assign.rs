//! Assigns query tokens to record tokens one to one, best match first.

use std::{cmp::Reverse, ops::Range};

use smallvec::SmallVec;

use super::token::Likeness;
use crate::search::normalise::name::Token;

/// A set of token positions in one name.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Places(pub u32);

impl Places {
    /// Adjacent positions.
    pub fn run(run: Range<usize>) -> Self {
        Self(((1 << run.len()) - 1) << run.start)
    }

    /// One position.
    pub fn one(at: usize) -> Self {
        Self(1 << at)
    }

    /// The number of positions.
    pub fn len(self) -> usize {
        self.0.count_ones() as usize
    }

    /// True if there is no position.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// True if `at` is in the set.
    pub fn has(self, at: usize) -> bool {
        self.0 >> at & 1 == 1
    }

    /// True if all of `other` is in the set.
    pub fn covers(self, other: Self) -> bool {
        other.0 & !self.0 == 0
    }

    /// The set without `other`.
    pub fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// The positions in ascending order.
    pub fn iter(self) -> impl Iterator<Item = usize> + Clone {
        let mut left = self.0;
        std::iter::from_fn(move || {
            let at = (left != 0).then_some(left.trailing_zeros() as usize);
            left &= left.wrapping_sub(1);
            at
        })
    }

    /// The tokens at these positions.
    pub fn of(self, name: &[Token]) -> impl Iterator<Item = &Token> {
        self.iter().map(move |at| &name[at])
    }
}

impl FromIterator<usize> for Places {
    fn from_iter<T: IntoIterator<Item = usize>>(places: T) -> Self {
        Self(places.into_iter().fold(0, |all, at| all | 1 << at))
    }
}

/// One possible match of query tokens with record tokens.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pairing {
    pub points: u32,
    pub how: &'static str,
    pub query: Places,
    pub record: Places,
}

/// Most names have few pairings.
pub type Pairings = SmallVec<[Pairing; 4]>;

/// The chosen pairings, and the tokens that are still free.
pub struct Assignment {
    pub query_free: Places,
    pub record_free: Places,
    pub chosen: Pairings,
    /// Pairings whose tokens were already taken.
    passed_over: Pairings,
}

impl Assignment {
    pub fn new(query: usize, record: usize) -> Self {
        let (chosen, passed_over) = Default::default();
        Self { query_free: Places::run(0..query), record_free: Places::run(0..record), chosen, passed_over }
    }

    /// Both sides have tokens left.
    pub fn is_open(&self) -> bool {
        !self.query_free.is_empty() && !self.record_free.is_empty()
    }

    /// Every pair of free tokens that match.
    pub fn alike(&self, likeness: impl Fn(usize, usize) -> Option<Likeness>) -> Pairings {
        let mut pairings = Pairings::new();
        for query in self.query_free.iter() {
            for record in self.record_free.iter() {
                pairings.extend(likeness(query, record).map(|alike| Pairing::one_to_one(alike, query, record)));
            }
        }
        pairings
    }

    /// Takes the pairings whose tokens are free, best first. Ties go to compounds before single tokens, then to the
    /// shorter compound (in عبد الله الزهراني, ALZAHRANI is the last two words and not three), then to the earlier token.
    pub fn take(&mut self, mut pairings: Pairings) {
        pairings.sort_by_key(|pairing| {
            let covers = pairing.query.len() + pairing.record.len();
            (Reverse(pairing.points), covers == 2, covers, pairing.query.iter().next(), pairing.record.iter().next())
        });
        for pairing in pairings {
            if self.query_free.covers(pairing.query) && self.record_free.covers(pairing.record) {
                self.query_free = self.query_free.without(pairing.query);
                self.record_free = self.record_free.without(pairing.record);
                self.chosen.push(pairing);
            } else {
                self.passed_over.push(pairing);
            }
        }
    }

    /// Pairings that lost to a compound or are one, and that have a token which is still free.
    pub fn rivals_of_joins(&self) -> Pairings {
        let has_join = self.chosen.iter().any(Pairing::is_join);
        let is_rival = |pairing: &&Pairing| {
            let has_free = pairing.query.without(self.query_free) != pairing.query
                || pairing.record.without(self.record_free) != pairing.record;
            (has_join || pairing.is_join()) && has_free
        };
        self.passed_over.iter().filter(is_rival).copied().collect()
    }
}

impl Pairing {
    fn is_join(&self) -> bool {
        self.query.len() + self.record.len() > 2
    }

    pub fn one_to_one(likeness: Likeness, query: usize, record: usize) -> Self {
        let Likeness { points, how } = likeness;
        Self { points, how, query: Places::one(query), record: Places::one(record) }
    }

    /// The pairing with query and record exchanged.
    pub fn mirrored(self) -> Self {
        Self { query: self.record, record: self.query, ..self }
    }
}
