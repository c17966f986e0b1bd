//! The outcome of a candidate.

use std::time::SystemTime;

use super::Action;
use crate::pb;

/// What the officer found. Its time is that of the search, unless [`with_report`](Self::with_report) sets another.
#[derive(Debug, Clone, PartialEq)]
#[must_use]
pub struct Outcome(pb::Hit);

impl Outcome {
    /// Any value of the code list "hit-outcome".
    pub fn new(code: &str) -> Self {
        Self(pb::Hit { outcome: Some(pb::Code::new("hit-outcome", code)), ..Default::default() })
    }

    /// It was another person or object. Later searches with the traveller's document get a `clearance`.
    pub fn not_the_subject() -> Self {
        Self::new("not-the-subject")
    }

    /// The subject was found at `place`.
    pub fn confirmed(place: &str) -> Self {
        Self::new("confirmed").at(place)
    }

    /// The subject was found, and the officer took `action`.
    pub fn action_taken(place: &str, action: impl Into<Action>) -> Self {
        Self::new("action-taken").at(place).with_report(|it| it.action_taken = Some(action.into().into()))
    }

    /// The subject was found, but the action was not possible.
    pub fn not_possible(place: &str, reason: &str) -> Self {
        Self(pb::Hit { reason_not_possible: reason.into(), ..Self::new("not-possible").at(place).0 })
    }

    /// Sets the place. Any further detail needs one.
    pub fn at(self, place: &str) -> Self {
        self.with_report(|report| report.place.get_or_insert_default().text = place.into())
    }

    /// Sets further details, such as the circumstances.
    pub fn with_report(mut self, change: impl FnOnce(&mut pb::HitReport)) -> Self {
        change(self.0.report.get_or_insert_default());
        self
    }

    /// Says who was checked, in place of the query's name and document. An empty traveller reports nobody.
    pub fn with_traveller(mut self, traveller: pb::Traveller) -> Self {
        self.0.traveller = Some(traveller);
        self
    }

    pub(super) fn into_hit(mut self, searched_at: SystemTime, searched_for: Option<pb::Traveller>) -> pb::Hit {
        self.0.traveller = self.0.traveller.or(searched_for).filter(|it| *it != pb::Traveller::default());
        if let Some(report) = &mut self.0.report {
            report.time.get_or_insert(searched_at.into());
        }
        self.0
    }
}
