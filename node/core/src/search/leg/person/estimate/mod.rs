//! Estimates a record's score from the posting's signature. The true score rarely exceeds the estimate by much. Most
//! candidates are dropped here, without reading their records.
//!
//! This module combines the name estimate with date of birth, gender and nationality. `names` estimates the name, and
//! `asked` each query token.

mod asked;
mod classes;
mod names;

pub use names::Names;

use super::{plan::Plan, words::Spelt};
use crate::{
    pb,
    search::{
        index::signature::NameView,
        query::PersonQuery,
        score::{
            FULL,
            date::{self, DateMatch},
            name::{Lacks, missing_points},
            person::{adjusted, combine},
        },
    },
};

/// How far an estimate may stay below the record's true score: a nationality that agrees adds to that, and signatures do not see
/// joined names in full.
const MARGIN: u32 = 300;

/// What one posting promises.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Promise {
    /// The score.
    pub estimate: u32,
    /// By the name's parts alone.
    pub name: u32,
    /// How the dates agree; exact where the posting does not say all.
    pub date: DateMatch,
    /// Gender or nationality are others than the query's.
    pub contradicts: bool,
    /// Where no date is asked for, what the name lacks for certain.
    pub lacks: Lacks,
}

/// Estimates postings of one person query.
pub struct Estimator<'a> {
    query: &'a PersonQuery,
    profile: &'a pb::SearchProfile,
    /// What the names of postings promise by themselves.
    pub names: Names<'a>,
}

impl<'a> Estimator<'a> {
    /// For a plan with its expansions filled in, where it has any.
    pub fn new(query: &'a PersonQuery, plan: &Plan, profile: &'a pb::SearchProfile) -> Self {
        Self { query, profile, names: Names::new(query, plan, profile) }
    }

    /// The same with [`Names::by_class`].
    pub fn by_class(&self) -> Self {
        Self { names: self.names.by_class(), ..*self }
    }

    /// What the posting promises by its signs, and with `words` by those that it spells; `None` when it cannot reach the threshold.
    pub fn promise(&self, signature: NameView<'_>, words: Option<Spelt<'_>>) -> Option<Promise> {
        let contradicts = self.contradicts(signature);
        if self.query.strict && contradicts {
            return None;
        }
        let date = match signature.dates() {
            _ if !self.query.birth_date.is_known() => DateMatch::NotAsked,
            Some(dates) => date::best(self.query.birth_date, self.query.other_birth_date, dates),
            None => DateMatch::Exact,
        };
        // Some dates that a list leads to leave no room even for the whole name.
        if combine(FULL, date, self.profile) + MARGIN < self.profile.threshold {
            return None;
        }
        let name = self.names.best(signature, words);
        let least = if name.has_all && date.is_all_asked() { self.profile.threshold } else { 0 };
        let gender = if self.has_other_gender(signature) { self.profile.gender_conflict_points } else { 0 };
        let points = combine(name.points, date, self.profile).max(least) as i32 + gender;
        let estimate = adjusted(points, self.nationality_points(signature), self.profile);
        let reaches = estimate + name.margin >= self.profile.threshold;
        reaches.then_some(Promise { estimate, name: name.parts, date, contradicts, lacks: name.lacks })
    }

    /// The same of a posting that has the very date, and whose names were compared in full and earned `score`.
    pub fn promise_of(&self, score: u32, signature: NameView<'_>) -> Option<Promise> {
        (score >= self.profile.threshold).then(|| Promise {
            estimate: score,
            name: self.names.best(signature, None).parts,
            date: DateMatch::Exact,
            contradicts: self.contradicts(signature),
            lacks: Lacks::default(),
        })
    }

    /// What the posting promises without a date if it has every name of the query, by the names that it has beside them.
    pub fn by_length(&self, signature: NameView<'_>) -> u32 {
        let names = signature.names().map(|name| name.iter().filter(|token| token.identifies()).count()).min();
        let more = names.unwrap_or(0).saturating_sub(self.query.tokens.len());
        let points = FULL.saturating_sub(missing_points(more as u32, self.profile));
        adjusted(points as i32, self.nationality_points(signature), self.profile)
    }

    /// Both sides say which gender, or which nationality, and not the same.
    pub fn contradicts(&self, signature: NameView<'_>) -> bool {
        self.has_other_gender(signature) || signature.nationality().agrees(&self.query.nationalities) == Some(false)
    }

    fn has_other_gender(&self, signature: NameView<'_>) -> bool {
        self.query.gender != 0 && signature.gender() != 0 && self.query.gender != signature.gender()
    }

    /// What nationality will add to the score, or take; at best, where the posting has several.
    fn nationality_points(&self, signature: NameView<'_>) -> i32 {
        match signature.nationality().agrees(&self.query.nationalities) {
            Some(true) => self.profile.nationality_match_points,
            Some(false) => self.profile.nationality_conflict_points,
            None => 0,
        }
    }
}
