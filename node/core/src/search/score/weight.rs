//! Weighs a match against chance, after Fellegi and Sunter. The weight grades a candidate, and decides whether it is
//! suppressed as a likely namesake.
//!
//! A weight of `w` bits means that about 2^-w stored persons match the query this well by chance. Weights are integers,
//! in quarters of a bit.

use alert_proto::Grade;
use smallvec::SmallVec;

use super::{
    assign::Places,
    date::DateMatch,
    name::{CLOSE, NameScore, Naming},
    person::Match,
    token::SAME_LOOSELY,
};
use crate::{
    pb,
    search::{
        explain,
        normalise::name::{Role, Token},
    },
};

const BIT: i32 = 4;

/// The least weight of a strong candidate.
const STRONG: i32 = 6 * BIT;
/// With this `coincidence_ppm_max`, candidates are shown from a weight of zero. Each doubling takes one bit off.
const PPM_AT_ZERO: u64 = 8_000;
/// The least weight, in bits, with which a person who was left out is worth a second look.
pub(crate) const SECOND_LOOK_BITS: i32 = -8;
/// For a second look, each loss of this many points in the spelling of the matching words costs a bit.
const POINTS_PER_BIT: u32 = 500;
/// The cost of a date, a gender or a word that takes the score below the threshold.
const FURTHER_DIFFERENCE_BITS: i32 = 2;
/// The cost of any difference between the names.
const OTHER_NAME_BITS: i32 = 2;
/// Names come in cultures, so each name after the rarest says less than its frequency suggests.
const DEPENDENCE: i32 = 3 * BIT;
/// Added to the number of alerts. In a nearly empty store every name would otherwise look common.
const PRIOR_ALERTS: u64 = 1_000;
/// In letters.
const LONG_WORD: usize = 8;
/// A name is rare if one of its tokens is in at most this many alerts.
pub const RARE_ALERTS_MAX: u64 = 10;

/// The tokens of a name, and the number of visible alerts that have each.
pub type Counted<'a> = (&'a [Token], &'a [u64]);

/// The evidence of a matching name.
#[derive(Debug, Clone, Copy)]
pub struct NameWeight {
    weight: i32,
    is_rare: bool,
}

/// The outcome for a name that reaches the threshold, best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ruling {
    /// Return it as a candidate.
    Show(Grade),
    /// Suppress it, and count it in `coincidences`.
    Count,
}

impl NameWeight {
    /// `alerts` is the number of visible alerts with a name.
    pub fn new(name: &NameScore, query: Counted<'_>, record: Counted<'_>, alerts: u64) -> Self {
        let all = log2(alerts + PRIOR_ALERTS);
        let (mut rarities, mut weight) = (SmallVec::<[i32; 8]>::new(), -all);
        let names = |(tokens, counts): Counted<'_>, places: Places| -> SmallVec<[u64; 4]> {
            places.iter().filter(|at| tokens[*at].role == Role::Name).map(|at| counts[at]).collect()
        };
        for pairing in &name.pairings {
            let (asked, known) = (names(query, pairing.query), names(record, pairing.record));
            if pairing.how == explain::INITIAL {
                weight += 2 * BIT;
                continue;
            }
            // A rare spelling of a common name is a common name, and so is a compound of common names.
            let counts = match (&asked[..], &known[..]) {
                ([asked], [known]) => SmallVec::from_slice(&[*asked.max(known)]),
                _ if asked.len() > known.len() => asked,
                _ => known,
            };
            let letters: usize = pairing.record.of(record.0).map(|token| token.letters().len()).sum();
            // Other spellings would have matched as well. A long word has fewer neighbours.
            let mut spread = match pairing.points {
                SAME_LOOSELY.. => 0,
                points if points >= CLOSE || letters >= LONG_WORD => 2 * BIT,
                _ => 5 * BIT,
            };
            rarities.extend(counts.into_iter().map(|count| all - log2(count) - std::mem::take(&mut spread)));
        }
        rarities.sort_unstable();
        weight += rarities.pop().unwrap_or(0);
        weight += rarities.iter().map(|rarity| (rarity - DEPENDENCE).max(0)).sum::<i32>();
        let unmatched = match name.naming {
            Naming::OneOfSeveral => 7,
            Naming::SomeOfSeveral => 4 + 3 * name.conflicts,
            Naming::Same | Naming::Near => 3 * (name.missing.min(1) + name.conflicts),
        };
        weight -= unmatched as i32 * BIT;
        Self { weight, is_rare: names(record, name.matched).iter().any(|count| *count <= RARE_ALERTS_MAX) }
    }

    /// `None` if it is no match: a common name with a conflicting date of birth.
    pub fn rule(self, found: &Match, profile: &pb::SearchProfile) -> Option<Ruling> {
        if found.needs_rare_name && found.date == DateMatch::Conflict {
            return self.is_rare.then_some(Ruling::Count);
        }
        // Probably another person, but IMOGEN SMITH-PELLOWAY may be IMOGEN RUTH PELLOWAY.
        if found.needs_rare_name && (!found.may_be_true || found.gender.is_some() || found.name.has_other_middle_name) {
            return Some(Ruling::Count);
        }
        let weight = self.total(found);
        if weight >= STRONG && !found.needs_rare_name {
            return Some(Ruling::Show(Grade::Strong));
        }
        let is_enough = weight + self.benefit(found) >= log2(PPM_AT_ZERO) - log2(profile.coincidence_ppm_max.into());
        let is_shown =
            if found.needs_rare_name { self.is_rare && is_enough } else { is_enough || has_all_asked(found) };
        Some(if is_shown { Ruling::Show(Grade::Possible) } else { Ruling::Count })
    }

    /// The weight of the whole match in whole bits, less a cost for its differences. Namesakes have them more often than
    /// the person sought. A missing or conflicting word costs little, because it is common in a true alias.
    pub(crate) fn bits(self, found: &Match) -> i32 {
        let pairings = &found.name.pairings;
        let lost: u32 = pairings.iter().map(|pairing| super::FULL.saturating_sub(pairing.points)).sum();
        let of_spelling = lost / pairings.len().max(1) as u32 / POINTS_PER_BIT;
        let of_name = of_spelling as i32 + if found.name.naming == Naming::Same { 0 } else { OTHER_NAME_BITS };
        let has_dated_conflict = found.name.conflicts > 0 && found.date != DateMatch::NotAsked;
        let further = if found.needs_rare_name { FURTHER_DIFFERENCE_BITS + i32::from(has_dated_conflict) } else { 0 };
        self.total(found).div_euclid(BIT) - of_name - further
    }

    fn total(self, found: &Match) -> i32 {
        let gender = if found.gender.is_some() { -3 * BIT } else { 0 };
        self.weight + of_date(found.date) + gender + found.nationality.map_or(0, i32::signum) * BIT
    }

    /// Lowers the limit for a possible candidate.
    fn benefit(self, found: &Match) -> i32 {
        match found.date {
            // The year may well agree. More than that would let a true year hide a candidate.
            DateMatch::NotAsked => of_date(DateMatch::Within),
            // Few of the persons with a name are recorded by that name alone.
            DateMatch::Exact => 3 * BIT,
            // A date that the record allows does not hide a rare name.
            date if found.may_be_true && found.name.has_all && self.is_rare => {
                (of_date(DateMatch::Within) - of_date(date)).max(0)
            }
            _ => 0,
        }
    }
}

/// True if the record agrees with the whole query, apart from one slip. It is shown however common the name is.
fn has_all_asked(found: &Match) -> bool {
    match found.date {
        DateMatch::Exact => found.name.naming != Naming::OneOfSeveral,
        DateMatch::NotAsked | DateMatch::AsAsked | DateMatch::Within => {
            matches!(found.name.naming, Naming::Same | Naming::Near) && !found.name.is_distant
        }
        DateMatch::Swapped | DateMatch::Digit => found.name.naming == Naming::Same,
        _ => false,
    }
}

/// How much more often one person's two dates agree in this way than those of two persons.
fn of_date(date: DateMatch) -> i32 {
    BIT * match date {
        DateMatch::Exact => 14,
        DateMatch::Swapped => 7,
        DateMatch::AsAsked | DateMatch::Within => 5,
        DateMatch::Digit => 4,
        DateMatch::Year => 2,
        DateMatch::Unknown | DateMatch::NotAsked => 0,
        DateMatch::YearNear => -1,
        DateMatch::Conflict => -7,
    }
}

/// In quarters of a bit, rounded down.
fn log2(count: u64) -> i32 {
    u128::from(count.clamp(1, u32::MAX.into())).pow(BIT as u32).ilog2() as i32
}
