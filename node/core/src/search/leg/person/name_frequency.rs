//! Counts the namesakes of a candidate whose date of birth does not match in full.

use std::{
    collections::BTreeSet,
    ops::{ControlFlow, RangeInclusive},
};

use foldhash::HashMap;

use super::dated::{Promised, WHOLE_NAME};
use crate::{
    alert::AlertId,
    search::{
        index::{key::Head, signature::NameView},
        leg::person::{
            estimate::{Estimator, Promise},
            lists,
            plan::Plan,
        },
        normalise::date::BirthDate,
        score::coincidence,
        session::{ListKind, Session},
    },
    state::{ViewError, family::Family},
};

/// Bearers of a name are counted among so many of each list. Where that does not settle whether a candidate is a coincidence,
/// it is shown: of the many who sound like it, few are called so, or few have its gender and nationality.
const BEARERS_READ_MAX: u64 = 300;

/// Bearers are counted by their dates of birth: whoever has none may be any of the others. Those stand first in each
/// list, and of a common name nobody else would be counted.
const DATED: RangeInclusive<u16> = 1..=u16::MAX;

/// Counts for each promise how many others bear the name, as far as it decides: no more than make it a coincidence, however its
/// date agrees.
pub fn count(
    session: &mut Session<'_>,
    plan: &Plan,
    estimators: &[(Head, Estimator<'_>)],
    alerts: &mut [Promised],
) -> Result<(), ViewError> {
    let profile = session.profile;
    let mut doubts = Doubts::default();
    for (promise, _) in alerts.iter().flat_map(|alert| &alert.promises) {
        let whole = promise.name >= WHOLE_NAME;
        if let Some(enough) = coincidence::bearers_enough(promise.date, whole, profile) {
            doubts.add(promise, enough);
        }
    }
    if doubts.0.is_empty() {
        return Ok(());
    }
    let estimators: Vec<_> = estimators.iter().map(|(head, estimator)| (*head, estimator.by_class())).collect();
    let mut bearers = Bearers::default();
    let mut read = BTreeSet::new();
    let mut count = |list: lists::BearersList, estimator: &Estimator<'_>, doubts: &mut Doubts| {
        // Where the budget ends here, more are shown and nobody is missed: the search is not cut.
        let mut left = BEARERS_READ_MAX.min(session.postings_left());
        if left == 0 || !doubts.are_open(list.name_max) || !read.insert(list.prefix.clone()) {
            return Ok(());
        }
        session.scan(Family::NamePair, &list.prefix, Some(DATED), ListKind::Planned, &mut |tail, value| {
            left -= 1;
            if let Some(signature) = NameView::new(value) {
                let name = estimator.names.best(signature, None).parts;
                let bearer = Bearer { name, contradicts: estimator.contradicts(signature) };
                if bearers.count(tail.id, Subject::of(tail.id, signature), bearer) {
                    doubts.settle(&bearer);
                }
            }
            if left > 0 && doubts.are_open(list.name_max) { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })
    };
    // Whoever bears the whole name bears the two parts of it that say most.
    for (head, estimator) in &estimators {
        for list in lists::of_whole_bearers(*head, plan) {
            count(list, estimator, &mut doubts)?;
        }
    }
    doubts.settle_from(WHOLE_NAME);
    for (head, estimator) in &estimators {
        for list in lists::of_bearers(*head, plan, profile) {
            count(list, estimator, &mut doubts)?;
        }
    }
    let bearers = bearers.sorted();
    for alert in alerts {
        for (promise, others) in &mut alert.promises {
            *others = bearers.others(alert.tail.id, promise);
        }
    }
    Ok(())
}

/// What must be known of how many bear a name.
#[derive(Default)]
struct Doubts(Vec<Doubt>);

struct Doubt {
    bearer: Bearer,
    /// So many more who promise as much, the candidate itself among them, make it a coincidence.
    left: u32,
}

impl Doubts {
    fn add(&mut self, promise: &Promise, enough: u32) {
        let bearer = Bearer { name: promise.name, contradicts: promise.contradicts };
        // The candidate is among its name's bearers.
        let left = enough + 1;
        match self.0.iter_mut().find(|doubt| doubt.bearer == bearer) {
            Some(doubt) => doubt.left = doubt.left.max(left),
            None => self.0.push(Doubt { bearer, left }),
        }
    }

    /// Counts a bearer for all that it is one for.
    fn settle(&mut self, bearer: &Bearer) {
        self.0.retain_mut(|doubt| {
            doubt.left -= u32::from(bearer.is_like(&doubt.bearer));
            doubt.left > 0
        });
    }

    /// Everybody who promises so much by their name has been counted.
    fn settle_from(&mut self, name_min: u32) {
        self.0.retain(|doubt| doubt.bearer.name < name_min);
    }

    /// Something is not known yet that bearers who promise no more than `name_max` can tell.
    fn are_open(&self, name_max: u32) -> bool {
        self.0.iter().any(|doubt| doubt.bearer.name <= name_max)
    }
}

/// What one alert promises by its names alone.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Bearer {
    name: u32,
    /// Gender or nationality are others than the query's.
    contradicts: bool,
}

impl Bearer {
    /// Could be meant as well as `other`: whoever has the query's gender and nationality is confused with their like alone.
    fn is_like(&self, other: &Self) -> bool {
        self.name >= other.name && (other.contradicts || !self.contradicts)
    }
}

/// Whom an alert is about, as far as bearers of one name go: whoever is called so and was born on the same day is taken
/// for the same person. Somebody sought by three authorities would be a coincidence of himself otherwise.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Subject {
    Born(BirthDate),
    /// The posting does not say when.
    Of(AlertId),
}

impl Subject {
    fn of(id: AlertId, signature: NameView<'_>) -> Self {
        signature.dates().and_then(|mut dates| dates.next()).map_or(Self::Of(id), Self::Born)
    }
}

/// How many persons promise how much by their names alone.
#[derive(Default)]
struct Bearers {
    alerts: HashMap<AlertId, Subject>,
    persons: HashMap<Subject, Bearer>,
}

impl Bearers {
    /// `true` when the person was not counted before.
    fn count(&mut self, id: AlertId, subject: Subject, bearer: Bearer) -> bool {
        let before = self.persons.len();
        let subject = *self.alerts.entry(id).or_insert(subject);
        let best = self.persons.entry(subject).or_insert(bearer);
        best.name = best.name.max(bearer.name);
        best.contradicts &= bearer.contradicts;
        self.persons.len() > before
    }

    fn sorted(self) -> Promises {
        let sorted = |of: &dyn Fn(&Bearer) -> bool| {
            let mut promises: Vec<u32> =
                self.persons.values().filter(|bearer| of(bearer)).map(|bearer| bearer.name).collect();
            promises.sort_unstable();
            promises
        };
        Promises { all: sorted(&|_| true), agreeing: sorted(&|bearer| !bearer.contradicts), counted: self }
    }
}

/// [`Bearers`], counted.
struct Promises {
    counted: Bearers,
    all: Vec<u32>,
    /// Of those whose gender and nationality do not contradict the query.
    agreeing: Vec<u32>,
}

impl Promises {
    /// How many others promise at least as much by their names, and could be meant as well as this one.
    fn others(&self, id: AlertId, promise: &Promise) -> u32 {
        let promises = if promise.contradicts { &self.all } else { &self.agreeing };
        let at_least = promises.len() - promises.partition_point(|other| *other < promise.name);
        let bearer = Bearer { name: promise.name, contradicts: promise.contradicts };
        let itself = self.counted.alerts.get(&id).and_then(|subject| self.counted.persons.get(subject));
        at_least as u32 - u32::from(itself.is_some_and(|itself| itself.is_like(&bearer)))
    }
}
