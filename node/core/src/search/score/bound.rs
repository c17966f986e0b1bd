//! An upper bound on the points of a name, from the pairings that its words allow. It mirrors `AskedName::judge`, and
//! costs a small part of a comparison.

use super::{
    assign::{Pairing, Places},
    name::{CLOSE, missing_points, weak_points},
    token::SAME_LOOSELY,
};
use crate::pb;

/// The number of assignments grows exponentially. A name with more pairings is left to the scorer.
const PAIRINGS_MAX: usize = 12;

/// What a name must reach.
pub struct Bound<'a> {
    pub points: u32,
    pub has_exact_date: bool,
    /// The tokens that conflict if they match nothing.
    pub query: Places,
    pub record: Places,
    pub profile: &'a pb::SearchProfile,
}

/// Some pairings that share no token.
#[derive(Clone, Copy, Default)]
struct Chosen {
    query: u32,
    record: u32,
    count: u32,
    earned: u32,
    has_inexact: bool,
}

impl Bound<'_> {
    /// False if no choice of these pairings makes a match.
    pub fn is_reached_by(&self, pairings: &[Pairing]) -> bool {
        pairings.len() > PAIRINGS_MAX || self.extends(Chosen::default(), pairings)
    }

    fn extends(&self, chosen: Chosen, pairings: &[Pairing]) -> bool {
        pairings.iter().enumerate().any(|(at, pairing)| {
            let more = Chosen {
                query: chosen.query | pairing.query.0,
                record: chosen.record | pairing.record.0,
                count: chosen.count + 1,
                earned: chosen.earned + pairing.points,
                has_inexact: chosen.has_inexact || pairing.points < SAME_LOOSELY,
            };
            let is_free = chosen.query & pairing.query.0 | chosen.record & pairing.record.0 == 0;
            is_free && (self.is_enough(more) || self.extends(more, &pairings[at + 1..]))
        })
    }

    fn is_enough(&self, chosen: Chosen) -> bool {
        let (asked, known) =
            ((self.query.0 & !chosen.query).count_ones(), (self.record.0 & !chosen.record).count_ones());
        let (conflicts, missing) = (asked.min(known), asked.abs_diff(known));
        let points = chosen.earned / (chosen.count + conflicts);
        let is_weak = chosen.count == 1 && missing > 0;
        let taken = if is_weak {
            weak_points(points, missing, asked > 0, self.profile)
        } else {
            missing_points(missing, self.profile)
        };
        // The scorer raises these two to the threshold.
        let may_have_all = asked == 0 && (points >= CLOSE || !is_weak || self.has_exact_date);
        let may_have_extra_word = !chosen.has_inexact && (1..chosen.count).contains(&conflicts);
        points.saturating_sub(taken) >= self.points || may_have_all || may_have_extra_word
    }
}
