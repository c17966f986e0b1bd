//! The person sub-query. It scans the query's posting lists and keeps the postings that can reach the threshold.
//!
//! `dated` handles queries with a date of birth, and `undated` those without. `name_frequency` counts namesakes.

mod dated;
pub mod estimate;
mod lists;
mod name_frequency;
pub mod plan;
mod undated;
mod words;

use std::{borrow::Cow, cmp::Reverse, ops::ControlFlow, sync::Arc};

use smallvec::{SmallVec, smallvec};

use self::{dated::Dated, undated::Undated};
use crate::{
    alert::{AlertId, Sight},
    search::{
        explain,
        index::{
            form::NameForm,
            key::{Head, Tail},
            lexicon,
            signature::{NameView, Nationality},
        },
        normalise::{
            date::BirthDate,
            name::{Class, Token},
            phonetic::fingerprint::Sketch,
        },
        query::PersonQuery,
        score::{date::DateMatch, name::NameScore, person::Scorer},
        session::Session,
    },
    state::{ViewError, family::Family},
};
use lists::List;
use plan::Plan;

/// A place in an answer, the first being the least: by score, then priority, newest, id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rank(Reverse<u32>, (u8, u64, AlertId));

impl Rank {
    /// Of the alert with this tail, were this its score.
    pub fn new(score: u32, tail: Tail) -> Self {
        Self(Reverse(score), tail.order())
    }

    /// Behind all who have this score.
    fn last_of(score: u32) -> Self {
        Self(Reverse(score), (u8::MAX, u64::MAX, AlertId::from_slice(&[u8::MAX; 16]).expect("sixteen bytes are an id")))
    }

    fn score(self) -> u32 {
        self.0.0
    }
}

/// An alert that a person query may mean, by what its postings promise.
#[derive(Debug, Clone, Copy)]
pub struct Possible {
    /// The end of its key.
    pub tail: Tail,
    /// The score that is promised.
    pub estimate: u32,
    /// What is promised would not be believed: that needs no record.
    pub is_coincidence: bool,
}

/// Alerts whose postings promise enough.
pub trait Candidates {
    /// The one that promises most, unless that ranks behind `last`. An alert may come again, by another of its postings.
    fn next(&mut self, session: &mut Session<'_>, last: Option<Rank>) -> Result<Option<Possible>, ViewError>;

    /// `name` is no coincidence, which the alert that was given last has in its record, and which agrees like this.
    fn believes(
        &self,
        session: &mut Session<'_>,
        date: DateMatch,
        score: &NameScore,
        name: &[Token],
    ) -> Result<bool, ViewError>;
}

/// Gathers them.
pub fn gather<'a>(
    session: &mut Session<'_>,
    query: &'a PersonQuery,
    scorer: &'a Scorer<'a>,
) -> Result<Box<dyn Candidates + 'a>, ViewError> {
    Ok(if query.birth_date.is_known() {
        Box::new(Dated::gather(session, query, scorer)?)
    } else {
        Box::new(Undated::gather(session, query, scorer)?)
    })
}

/// Visits the postings of a list, as many as say enough; `false` where there may be more.
fn read(session: &mut Session<'_>, list: &List, mut visit: impl FnMut(Tail, &[u8])) -> Result<bool, ViewError> {
    let mut left = list.postings_max;
    session.scan(list.family, &list.prefix, list.years.clone(), list.kind, &mut |tail, value| {
        visit(tail, value);
        left -= 1;
        if left == 0 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    })?;
    Ok(left > 0)
}

/// A name that a posting spells, of somebody who was born when the query says.
fn form_of(tokens: Arc<[Token]>, query: &PersonQuery, signature: NameView<'_>) -> NameForm {
    let (date, year_to) = (query.birth_date, query.birth_date.year);
    NameForm {
        tokens,
        dates: smallvec![BirthDate { date, year_to }],
        identity_kind: Default::default(),
        gender: signature.gender(),
        nationalities: match signature.nationality() {
            Nationality::Only(known) => smallvec![known],
            several if several.agrees(&query.nationalities) == Some(true) => query.nationalities[..].into(),
            _ => SmallVec::new(),
        },
        is_organisation: false,
        is_generated: false,
    }
}

/// The plan for the lists of one partition.
fn plan_for<'p>(
    session: &mut Session<'_>,
    head: Head,
    query: &PersonQuery,
    planned: &'p Plan,
) -> Result<Cow<'p, Plan>, ViewError> {
    let mut plan = Cow::Borrowed(planned);
    if lists::are_of_neighbours(query, planned) {
        expand(session, head, query, plan.to_mut())?;
    }
    Ok(plan)
}

/// Fills in the classes of names in use one typing error away. How many spellings are tried follows from the query alone.
fn expand(session: &mut Session<'_>, head: Head, query: &PersonQuery, plan: &mut Plan) -> Result<(), ViewError> {
    let budget = u64::from(session.profile.budget_expansions);
    let mut cursor = session.cursor(Family::Lexicon);
    let mut spent = 0;
    for planned in &mut plan.tokens {
        let token = &query.tokens[planned.at];
        let letters = token.letters().chars().count();
        if letters < lexicon::LETTERS_MIN {
            continue;
        }
        spent += letters as u64 + 1;
        if spent > budget {
            session.cut(explain::LIMIT_EXPANSIONS, budget);
            break;
        }
        // Not its variants: some lists are sought under misspellings and not under these.
        let known: Vec<Class> = planned.classes().collect();
        let mut seeks = 0;
        let mut sees = |label| Ok(session.sight(label)? != Sight::Hidden);
        let near = lexicon::neighbours(cursor.as_mut(), head, token.letters(), &mut sees, &mut seeks)?;
        planned.expansions = near.iter().map(|word| word.class).filter(|class| !known.contains(class)).collect();
        planned.words.extend(near.iter().map(|word| Sketch::of(&word.letters)));
        planned.words.sort_unstable();
        session.counters.expansions += seeks;
    }
    session.keep(Family::Lexicon, cursor);
    Ok(())
}
