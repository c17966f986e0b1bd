//! Candidates for a query with a date of birth. Few postings have a high enough score estimate, and most of those are
//! chance matches.

use std::{cell::RefCell, rc::Rc};

use foldhash::HashMap;
use smallvec::SmallVec;

use super::{Candidates, Possible, Rank, form_of, name_frequency, plan_for, read};
use crate::{
    alert::AlertId,
    pb,
    search::{
        index::{form::KnownNames, key::Tail, lexicon::Word, signature::NameView},
        leg::person::{
            estimate::{Estimator, Promise},
            lists, plan,
        },
        normalise::{
            date::Date,
            name::{Token, effective},
        },
        query::PersonQuery,
        score::{
            FULL, coincidence,
            date::DateMatch,
            name::{NameScore, Naming},
            person::Scorer,
        },
        session::Session,
    },
    state::{ViewError, family::Family},
};

/// What a name promises at least in which nothing is missing on either side: a part takes 500.
pub const WHOLE_NAME: u32 = 9_600;

/// An alert with all that its postings promise.
pub struct Promised {
    /// The end of its keys.
    pub tail: Tail,
    /// Each once, with how many others' names promise as much, whatever their dates.
    pub promises: SmallVec<[(Promise, u32); 2]>,
}

impl Promised {
    fn estimate(&self) -> u32 {
        self.promises.iter().map(|(promise, _)| promise.estimate).max().unwrap_or(0)
    }

    fn rank(&self) -> Rank {
        Rank::new(self.estimate(), self.tail)
    }

    /// How many others bear the name that goes with a date that agrees like this.
    fn bearers(&self, date: DateMatch) -> u32 {
        let of_date = self.promises.iter().filter(|(promise, _)| promise.date == date);
        let any = self.promises.iter().map(|(_, bearers)| *bearers).min();
        of_date.map(|(_, bearers)| *bearers).min().or(any).unwrap_or(0)
    }

    /// No name of it is believed, as far as postings tell.
    fn is_coincidence(&self, profile: &pb::SearchProfile) -> bool {
        self.promises.iter().all(|(promise, bearers)| {
            let naming = if promise.name >= WHOLE_NAME { Naming::Same } else { Naming::Near };
            coincidence::is_likely(promise.date, naming, *bearers, profile)
        })
    }
}

/// Alerts whose postings promise enough.
pub struct Dated {
    /// The best promise first.
    alerts: Vec<Promised>,
    /// So many of them were given.
    given: usize,
    /// How many names the query has.
    names: usize,
}

impl Dated {
    /// Goes through the lists of `query`.
    pub fn gather(session: &mut Session<'_>, query: &PersonQuery, scorer: &Scorer<'_>) -> Result<Self, ViewError> {
        let (mut alerts, mut places) = (Vec::<Promised>::new(), HashMap::<AlertId, usize>::default());
        let planned = plan::plan(query);
        // Whoever was born on the day is judged in the list of the day, and passed over in the others.
        let is_by_day = !lists::are_of_neighbours(query, &planned);
        let known = Rc::clone(&session.names);
        let mut estimators = Vec::new();
        for head in session.heads() {
            let plan = plan_for(session, head, query, &planned)?;
            let estimator = Estimator::new(query, &plan, session.profile);
            for list in lists::lists(head, query, &plan, session.profile) {
                let promise = |signature: NameView<'_>| match list.family {
                    Family::Born => on_the_day(query, signature, &estimator, scorer, &known),
                    _ if is_by_day && is_born_on(query.birth_date, signature) => None,
                    _ if may_have_the_date(query, signature) => {
                        on_the_day(query, signature, &estimator, scorer, &known)
                    }
                    _ => estimator.promise(signature, None),
                };
                read(session, &list, |tail, value| {
                    let Some(promise) = NameView::new(value).and_then(promise) else { return };
                    let place = *places.entry(tail.id).or_insert_with(|| {
                        alerts.push(Promised { tail, promises: SmallVec::new() });
                        alerts.len() - 1
                    });
                    let promises = &mut alerts[place].promises;
                    if !promises.contains(&(promise, 0)) {
                        promises.push((promise, 0));
                    }
                })?;
            }
            estimators.push((head, estimator));
        }
        if !query.with_coincidences {
            name_frequency::count(session, &planned, &estimators, &mut alerts)?;
        }
        alerts.sort_by_cached_key(Promised::rank);
        Ok(Self { alerts, given: 0, names: planned.tokens.len() })
    }
}

impl Candidates for Dated {
    fn next(&mut self, session: &mut Session<'_>, last: Option<Rank>) -> Result<Option<Possible>, ViewError> {
        let next = self.alerts.get(self.given).filter(|alert| last.is_none_or(|last| alert.rank() <= last));
        self.given += usize::from(next.is_some());
        Ok(next.map(|alert| Possible {
            tail: alert.tail,
            estimate: alert.estimate(),
            is_coincidence: alert.is_coincidence(session.profile),
        }))
    }

    fn believes(
        &self,
        session: &mut Session<'_>,
        date: DateMatch,
        score: &NameScore,
        name: &[Token],
    ) -> Result<bool, ViewError> {
        let profile = session.profile;
        let is_likely = |bearers| coincidence::is_likely(date, score.naming, bearers, profile);
        match date {
            // An organisation: nobody was counted.
            DateMatch::NotAsked => Ok(true),
            _ if is_likely(self.alerts[self.given - 1].bearers(date)) => Ok(false),
            DateMatch::Unknown => {
                let parts = self.names.min(effective(name).count());
                Ok(!is_likely(coincidence::expected_others(rarest_part(session, name)?, parts, score.naming)))
            }
            _ => Ok(true),
        }
    }
}

/// The posting has this date of birth and no other.
fn is_born_on(day: Date, signature: NameView<'_>) -> bool {
    let Some(mut dates) = signature.dates() else { return false };
    dates.next().is_some_and(|birth| birth.date == day) && dates.next().is_none()
}

/// The query's date is whole, and the posting has it in either century, or does not say all of its own, as an organisation's.
fn may_have_the_date(query: &PersonQuery, signature: NameView<'_>) -> bool {
    let is_asked = |date: Date| date.is_full() && [query.birth_date, query.other_birth_date].contains(&date);
    query.birth_date.is_full() && signature.dates().is_none_or(|mut dates| dates.any(|birth| is_asked(birth.date)))
}

/// What a posting with the very date promises. The names that it spells are compared in full, as in the record: a few for most searches, and some
/// hundreds for a common name on the first of January.
fn on_the_day(
    query: &PersonQuery,
    signature: NameView<'_>,
    estimator: &Estimator<'_>,
    scorer: &Scorer<'_>,
    known: &RefCell<KnownNames>,
) -> Option<Promise> {
    let by_signs = || estimator.names.is_led_to(signature).then(|| estimator.promise(signature, None)).flatten();
    if !estimator.names.is_worth_comparing(signature) {
        by_signs()?;
    }
    let score = |tokens| scorer.score(&form_of(tokens, query, signature));
    // The record tells what a name is worth that is not spelt here, or cannot be read.
    let best = signature.spelt().map(|name| known.borrow_mut().spelt(name).map_or(FULL, score)).max();
    match best {
        Some(score) => estimator.promise_of(score, signature),
        None => by_signs().or_else(|| estimator.promise_of(scorer.profile().threshold, signature)),
    }
}

/// In how many visible alerts the rarest of a name's parts stands.
fn rarest_part(session: &mut Session<'_>, name: &[Token]) -> Result<u64, ViewError> {
    let mut rarest = u64::MAX;
    for token in effective(name) {
        rarest = rarest.min(session.alerts_with(Word::of(token))?);
    }
    Ok(rarest)
}
