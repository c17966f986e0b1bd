//! The person sub-query.
//!
//! `keys`, `dates` and `filter` prepare the query. `scan` applies them to each segment of the name index, and `patterns`
//! groups the surviving names. This module scores and weighs them.

mod dates;
mod filter;
mod keys;
mod lanes;
mod marks;
mod patterns;
mod scan;
mod words;

use std::{cmp::Reverse, ops::RangeInclusive, rc::Rc};

use alert_proto::Grade;

use self::{
    dates::Days,
    filter::{ByWord, Filter},
    keys::Lookup,
    marks::Mark,
    patterns::Indexed,
};
use crate::{
    pb,
    search::{
        index::{key::Tail, name_entry::Origin},
        names::{ALL_ALERTS, segment::Day, word::frequency_key},
        normalise::name::Token,
        score::{
            date::DateMatch,
            name::text,
            person::{Match, Scorer},
            weight::{NameWeight, Ruling},
        },
        session::Session,
    },
    state::ViewError,
};

const NEAR_DATES: [DateMatch; 5] =
    [DateMatch::AsAsked, DateMatch::Within, DateMatch::Digit, DateMatch::YearNear, DateMatch::Unknown];

/// What a key is worth under a conflicting date. There a name needs a rare word with a close key, and a second word
/// with a close or half one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::search) enum Lead {
    Close,
    Half,
    #[default]
    Other,
}

/// What a search derives from its query before it reads the index.
pub struct Plan {
    lookups: Vec<Lookup>,
    /// The points that a name needs, and those that it needs with the exact date.
    points: u32,
    points_if_exact: u32,
    mask: Token,
    days: Days,
    filter: Filter,
}

impl Plan {
    pub fn new(scorer: &Scorer<'_>) -> Self {
        let filter = Filter::new(scorer);
        let dates = if scorer.query.birth_date.is_known() { &NEAR_DATES[..] } else { &[DateMatch::NotAsked] };
        Self {
            lookups: keys::lookups(scorer, filter.is_single),
            points: dates.iter().map(|date| scorer.points_needed(*date)).min().unwrap_or(0),
            points_if_exact: scorer.points_needed(DateMatch::Exact),
            mask: Token::mask(),
            days: Days::of(scorer.query),
            filter,
        }
    }

    /// The dates under which every name is considered.
    pub(in crate::search) fn exact_days(&self) -> &[Day] {
        &self.days.exact
    }

    /// Under any other date, a name is considered only if one of its words has one of these keys.
    pub(in crate::search) fn leading_keys(&self) -> impl Iterator<Item = (u64, Lead)> {
        let leads = [(Mark::CLOSE, Lead::Close), (Mark::HALF, Lead::Half), (Mark::ANCHOR, Lead::Other)];
        self.lookups.iter().filter_map(move |it| Some((it.key, leads.iter().find(|lead| it.mark.is(lead.0))?.1)))
    }

    /// The other dates that a candidate can have. A name under a conflicting date is normally only counted.
    pub(in crate::search) fn days_shown(&self, scorer: &Scorer<'_>) -> &[RangeInclusive<Day>] {
        if shows_all(scorer) { &[Day::ALL] } else { &self.days.near }
    }
}

/// True if likely namesakes are candidates too.
fn shows_all(scorer: &Scorer<'_>) -> bool {
    scorer.query.with_coincidences || scorer.profile.coincidence_ppm_max == 0
}

/// An alert that matches, with its best name.
pub struct Person<'s> {
    pub tail: Tail,
    pub ruling: Ruling,
    pub found: Match,
    /// The highest weight of its names.
    pub bits: i32,
    name: Indexed<'s>,
}

/// A match in words. The fields are those of [`Found`](crate::search::Found).
pub struct Described {
    pub explanation: pb::Explanation,
    pub identity_kind: String,
    pub title: String,
    pub source_title: Option<String>,
}

/// Every visible alert that matches, best first.
pub fn search<'s>(session: &mut Session<'s>, scorer: &Scorer<'_>) -> Result<Vec<Person<'s>>, ViewError> {
    let (query, profile) = (scorer.query, scorer.profile);
    let shows_all = shows_all(scorer);
    let (plan, mut persons) = (Plan::new(scorer), Vec::new());
    for pattern in patterns::gather(session, &plan, scorer)? {
        let tokens: ByWord<Token> =
            pattern.words.iter().map(|word| word.map_or(&plan.mask, |word| &word.token).clone()).collect();
        let (score, mut known_weight) = (scorer.compare(&tokens), None);
        for name in pattern.names {
            let (traits, dates) = (name.segment.traits(name.name()), name.segment.dates(name.name()));
            let Some(found) = scorer.matches(&tokens, score.clone(), traits, dates) else { continue };
            // A name with the exact date may have got a score of its own.
            let weight = match known_weight.take().filter(|(of, _)| Rc::ptr_eq(of, &found.name)) {
                Some((_, known)) => known,
                None => {
                    let words = found.name.split.as_deref().unwrap_or(&query.tokens);
                    let (asked, known) = (frequencies(session, words)?, frequencies(session, &tokens)?);
                    NameWeight::new(&found.name, (words, &asked), (&tokens, &known), session.alerts_with(ALL_ALERTS)?)
                }
            };
            known_weight = Some((found.name.clone(), weight));
            let Some(ruling) = weight.rule(&found, profile) else { continue };
            let ruling = if shows_all { ruling.min(Ruling::Show(Grade::Possible)) } else { ruling };
            persons.push(Person { tail: name.alert().tail, ruling, bits: weight.bits(&found), found, name });
        }
    }
    // An alert has the best grade and the best score of its shown names. Of equal names the first counts.
    persons.sort_unstable_by_key(|it| {
        (
            it.tail.id,
            it.ruling == Ruling::Count,
            Reverse(it.found.score),
            Reverse(it.found.name.points),
            it.name.position,
        )
    });
    persons.dedup_by(|next, best| {
        let is_same = next.tail.id == best.tail.id;
        if is_same {
            best.ruling = best.ruling.min(next.ruling);
            best.bits = best.bits.max(next.bits);
        }
        is_same
    });
    persons.sort_unstable_by_key(|person| (person.ruling, Reverse(person.found.score), person.tail.order()));
    Ok(persons)
}

fn frequencies(session: &mut Session<'_>, tokens: &[Token]) -> Result<ByWord<u64>, ViewError> {
    tokens.iter().map(|token| session.alerts_with(frequency_key(token))).collect()
}

impl Person<'_> {
    pub fn describe(&self, scorer: &Scorer<'_>) -> Described {
        let Indexed { segment, position } = self.name;
        let name =
            &segment.names[position.saturating_sub((self.name.name().origin == Origin::Retyped).into()) as usize];
        let (tokens, kind) = (segment.tokens(name), &segment.traits(name).kind);
        let source_title = (name.origin == Origin::Generated).then(|| {
            let names = segment.names_of(name.alert).iter();
            let given = names.filter(|other| other.origin == Origin::Source && segment.traits(other).kind == *kind);
            let given: Vec<_> = given.map(|other| segment.tokens(other)).collect();
            let points =
                |tokens: &&Vec<Token>| (given.len() > 1).then(|| scorer.compare(tokens).map(|name| name.points));
            given.iter().max_by_key(points).map(text).unwrap_or_default()
        });
        Described {
            explanation: scorer.explain(&self.found, &tokens),
            identity_kind: kind.clone(),
            title: text(&tokens),
            source_title,
        }
    }
}
