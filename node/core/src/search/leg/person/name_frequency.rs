//! Counts a candidate's namesakes among the alerts that the caller may see.

use std::{
    collections::hash_map::Entry,
    ops::{ControlFlow, RangeInclusive},
};

use foldhash::HashMap;

use super::{forms_of, lists, plan::Plan};
use crate::{
    alert::AlertId,
    search::{
        index::{form::NameForm, lexicon::Word, signature::NameView},
        normalise::{
            date::BirthDate,
            name::{Role, Token},
        },
        query::PersonQuery,
        score::{
            date::DateMatch,
            name::{NameScore, Naming},
            person::{Match, Scorer},
        },
        session::{ListKind, Session},
    },
    state::{ViewError, family::Family},
};

/// Namesakes are counted among this many postings of each list. A candidate that this leaves undecided is shown.
const POSTINGS_MAX: u64 = 300;

/// Undated records are not counted, because each may be any of the dated persons.
const DATED: RangeInclusive<u16> = 1..=u16::MAX;

/// For an inexact candidate with no date or only one name, names that score this much less count too.
const MARGIN: u32 = 400;

/// Which persons count as a candidate's namesakes.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Like {
    /// Their name scores at least this; `None` = it is the query's name.
    points: Option<u32>,
    /// They may differ from the query in gender or nationality, because the candidate does.
    may_contradict: bool,
}

/// The namesakes that one query has counted, by kind and by the count at which counting stopped. A person is identified
/// by date of birth, or someone sought by three authorities would be their own namesake.
#[derive(Default)]
pub struct Namesakes(HashMap<(Like, u32), Vec<(AlertId, BirthDate)>>);

/// What the count needs to know of the query.
#[derive(Clone, Copy)]
pub struct Asked<'a> {
    pub query: &'a PersonQuery,
    pub plan: &'a Plan,
    pub scorer: &'a Scorer<'a>,
}

impl Namesakes {
    /// True if more than `most` other persons match the query's name at least as well as this candidate does.
    pub fn exceed(
        &mut self,
        session: &mut Session<'_>,
        asked: Asked<'_>,
        (id, form, found): (AlertId, &NameForm, &Match),
        most: u32,
    ) -> Result<bool, ViewError> {
        let margin = if matches!(found.date, DateMatch::Unknown | DateMatch::Exact) { MARGIN } else { 0 };
        let points = (!is_whole(&found.name)).then_some(found.name.points.saturating_sub(margin));
        let like = Like { points, may_contradict: asked.scorer.contradicts(form) };
        let persons = match self.0.entry((like, most)) {
            Entry::Occupied(known) => known.into_mut(),
            // The candidate may be one of them.
            Entry::Vacant(new) => new.insert(find(session, asked, like, most as usize + 2)?),
        };
        let others = persons.iter().filter(|(other, born)| *other != id && !form.dates.contains(born));
        Ok(others.count() > most as usize)
    }
}

fn is_whole(name: &NameScore) -> bool {
    name.naming == Naming::Same && name.missing_points == 0
}

/// Finds up to `count` persons. Running out of budget shows more candidates, so it does not truncate the search.
fn find(
    session: &mut Session<'_>,
    Asked { query, plan, scorer }: Asked<'_>,
    like: Like,
    count: usize,
) -> Result<Vec<(AlertId, BirthDate)>, ViewError> {
    let (mut persons, names) = (Vec::new(), session.names.clone());
    let is_like = |form: &NameForm| {
        let is_as_good = |name: &NameScore| is_whole(name) || like.points.is_some_and(|least| name.points >= least);
        (like.may_contradict || !scorer.contradicts(form))
            && scorer.compare(&form.tokens).is_some_and(|name| is_as_good(&name))
    };
    let heads = session.heads();
    for prefix in heads.flat_map(|head| lists::of_namesakes(head, plan, like.points.is_none())) {
        let mut left = POSTINGS_MAX.min(session.postings_left());
        if left == 0 || persons.len() >= count {
            break;
        }
        session.scan(Family::NamePair, &prefix, Some(DATED), ListKind::Neighbours, &mut |tail, value| {
            if let Some(signature) = NameView::new(value)
                && let Some(born) = signature.dates().and_then(|mut dates| dates.find(|born| born.date.is_known()))
                && !persons.iter().any(|(id, other)| *id == tail.id || *other == born)
                && forms_of(signature, query, &names).is_some_and(|forms| forms.iter().any(is_like))
            {
                persons.push((tail.id, born));
            }
            left -= 1;
            if left > 0 && persons.len() < count { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
    }
    Ok(persons)
}

/// The number of visible alerts that have the rarest of these names.
pub fn of_rarest<'a>(session: &mut Session<'_>, tokens: impl Iterator<Item = &'a Token>) -> Result<u64, ViewError> {
    let mut names = tokens.filter(|token| token.role == Role::Name);
    names.try_fold(u64::MAX, |rarest, token| Ok(rarest.min(session.alerts_with(Word::of(token))?)))
}

/// The number of visible alerts that have the rarest of the name's anchor tokens. Without one, it is the product for all
/// tokens that match.
pub fn of_anchor(session: &mut Session<'_>, name: &NameScore, tokens: &[Token]) -> Result<u64, ViewError> {
    if name.anchors.of(tokens).any(|token| token.role == Role::Name) {
        return of_rarest(session, name.anchors.of(tokens));
    }
    let mut names = name.matched.of(tokens).filter(|token| token.role == Role::Name);
    names.try_fold(1, |all: u64, token| Ok(all.saturating_mul(session.alerts_with(Word::of(token))?)))
}
