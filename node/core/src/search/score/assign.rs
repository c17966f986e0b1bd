//! Assigns query tokens to record tokens one to one, best match first.

use std::ops::Range;

use smallvec::{SmallVec, smallvec};

use super::token::Likeness;

/// One possible assignment: a run of the query's tokens with a run of the record's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pairing {
    pub points: u32,
    pub how: &'static str,
    pub query: Range<usize>,
    pub record: Range<usize>,
}

/// Some of them; most names have few.
pub type Pairings = SmallVec<[Pairing; 4]>;

/// Which tokens have found each other, and which are left.
pub struct Assignment {
    pub query_free: SmallVec<[bool; 16]>,
    pub record_free: SmallVec<[bool; 16]>,
    pub chosen: Pairings,
    /// Those that came too late.
    passed_over: Pairings,
}

impl Assignment {
    pub fn new(query: usize, record: usize) -> Self {
        let (chosen, passed_over) = Default::default();
        Self { query_free: smallvec![true; query], record_free: smallvec![true; record], chosen, passed_over }
    }

    /// Both sides have tokens left.
    pub fn is_open(&self) -> bool {
        self.query_free.contains(&true) && self.record_free.contains(&true)
    }

    /// Every two tokens that are left over and alike.
    pub fn alike(&self, likeness: impl Fn(usize, usize) -> Option<Likeness>) -> Pairings {
        let mut pairings = Pairings::new();
        for query in (0..self.query_free.len()).filter(|at| self.query_free[*at]) {
            for record in (0..self.record_free.len()).filter(|at| self.record_free[*at]) {
                pairings.extend(likeness(query, record).map(|alike| Pairing::one_to_one(alike, query, record)));
            }
        }
        pairings
    }

    /// Takes what is free, best first; between equals joined names before single ones, and of these the shorter (of عبد الله
    /// الزهراني, ALZAHRANI is the last two words and not three), then in the order of the names: the same on every node.
    pub fn take(&mut self, mut pairings: Pairings) {
        pairings.sort_by_key(|pairing| {
            let covers = pairing.query.len() + pairing.record.len();
            (std::cmp::Reverse(pairing.points), covers == 2, covers, pairing.query.start, pairing.record.start)
        });
        for pairing in pairings {
            let query = &mut self.query_free[pairing.query.clone()];
            let record = &mut self.record_free[pairing.record.clone()];
            if !query.contains(&false) && !record.contains(&false) {
                query.fill(false);
                record.fill(false);
                self.chosen.push(pairing);
            } else {
                self.passed_over.push(pairing);
            }
        }
    }

    /// Joins that were passed over, and what was passed over for a join, where a token of theirs has found no other.
    pub fn rivals_of_joins(&self) -> Pairings {
        let has_join = self.chosen.iter().any(Pairing::is_join);
        let is_rival = |pairing: &&Pairing| {
            let free = [&self.query_free[pairing.query.clone()], &self.record_free[pairing.record.clone()]];
            (has_join || pairing.is_join()) && free.iter().any(|free| free.contains(&true))
        };
        self.passed_over.iter().filter(is_rival).cloned().collect()
    }
}

impl Pairing {
    fn is_join(&self) -> bool {
        self.query.len() + self.record.len() > 2
    }

    pub fn one_to_one(likeness: Likeness, query: usize, record: usize) -> Self {
        let Likeness { points, how } = likeness;
        Self { points, how, query: query..query + 1, record: record..record + 1 }
    }
}
