//! The person sub-query. `plan` and `lists` choose the posting lists, `filter` rejects unrelated postings, and
//! `candidates` scores the rest. `name_frequency` counts namesakes.

mod candidates;
mod filter;
mod lists;
mod name_frequency;
pub mod plan;

use std::{borrow::Cow, cell::RefCell, cmp::Reverse};

pub use candidates::Candidates;
use plan::Plan;
use smallvec::{SmallVec, smallvec};

use crate::{
    alert::{AlertId, Sight},
    pb,
    search::{
        explain,
        index::{
            form::{KnownNames, NameForm},
            key::{Head, Tail},
            lexicon,
            signature::{NameTokens, NameView, Nationality},
        },
        normalise::{
            date::BirthDate,
            name::{Class, Role},
        },
        query::PersonQuery,
        score::{
            FULL,
            date::DateMatch,
            name::{PARTICLE_POINTS, missing_points},
            person::{adjusted, combine},
        },
        session::Session,
    },
    state::{ViewError, family::Family},
};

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

/// An alert whose posting matches a person query.
#[derive(Debug, Clone, Copy)]
pub struct Possible {
    /// The end of its key.
    pub tail: Tail,
    /// The posting's name is suppressed, so the record need not be read.
    pub is_coincidence: bool,
}

/// The score of a posting if every name of the shorter side matched exactly.
fn estimate(query: &PersonQuery, signature: NameView<'_>, date: DateMatch, profile: &pb::SearchProfile) -> u32 {
    let particles = query.tokens.iter().filter(|token| token.role == Role::Particle).count();
    let lost = |name: NameTokens<'_>| {
        let names = name.iter().filter(|sign| sign.identifies()).count().abs_diff(query.tokens.len() - particles);
        let particles = name.iter().filter(|sign| sign.is_particle()).count().abs_diff(particles);
        missing_points(names as u32, profile) + particles as u32 * PARTICLE_POINTS
    };
    let name = FULL.saturating_sub(signature.names().map(lost).min().unwrap_or(0));
    let nationality = match signature.nationality().agrees(&query.nationalities) {
        Some(true) => profile.nationality_match_points,
        Some(false) => profile.nationality_conflict_points,
        None => 0,
    };
    adjusted(combine(name, date, profile).max(profile.threshold) as i32, nationality, profile)
}

/// The names that a posting spells, or `None` if only the record has them. Details that the posting does not hold are
/// assumed to match the query.
fn forms_of(
    signature: NameView<'_>,
    query: &PersonQuery,
    names: &RefCell<KnownNames>,
) -> Option<SmallVec<[NameForm; 1]>> {
    let asked = BirthDate { date: query.birth_date, year_to: query.birth_date.year };
    let form = |tokens| NameForm {
        tokens,
        dates: signature.dates().map_or_else(|| smallvec![asked], Iterator::collect),
        identity_kind: Default::default(),
        gender: signature.gender(),
        nationalities: match signature.nationality() {
            Nationality::Only(known) => smallvec![known],
            several if several.agrees(&query.nationalities) == Some(true) => query.nationalities[..].into(),
            _ => SmallVec::new(),
        },
        is_organisation: false,
        is_generated: false,
    };
    let forms: Option<SmallVec<_>> = signature.spelt().map(|name| names.borrow_mut().spelt(name).map(form)).collect();
    forms.filter(|forms| !forms.is_empty())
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
        session.counters.expansions += seeks;
    }
    session.keep(Family::Lexicon, cursor);
    Ok(())
}
