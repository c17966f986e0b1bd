//! Candidates for a query without a date of birth. Thousands of postings may have a high enough score estimate, but
//! only a few hundred are returned.
//!
//! Best-first search. Each posting enters a heap with a cheap score estimate from its token signatures. Only the top
//! entry is refined, first by token and then by full name, so most postings are never fully scored. The typo lists are
//! scheduled in the same order.

use std::{
    cell::OnceCell,
    cmp::Reverse,
    collections::{BTreeMap, BinaryHeap, binary_heap::PeekMut},
    ops::{ControlFlow, Range},
    rc::Rc,
};

use foldhash::{HashMap, HashSet};
use smallvec::SmallVec;

use super::{Candidates, Possible, Rank, form_of, plan_for, read};
use crate::{
    alert::AlertId,
    search::{
        index::{key::Tail, signature::NameView},
        leg::person::{
            estimate::{Estimator, Promise},
            lists::{self, List},
            plan,
            words::Words,
        },
        normalise::{name::Token, scripts::Script},
        query::PersonQuery,
        score::{
            FULL, coincidence,
            date::DateMatch,
            name::{Lacks, NameScore, Naming},
            person::Scorer,
        },
        session::{ListKind, Session},
    },
    state::ViewError,
};

/// Nobody with a misspelt name is left out of an answer that is cut unless so many come before any such.
const BETTER_MIN: usize = 20;

/// Room is made for so many postings, of so many bytes each: what is not used is not touched, and growing would copy a megabyte.
const KEPT_AT_FIRST: usize = 12_000;
const VALUE_BYTES: usize = 160;

/// A posting whose signs promise enough.
struct Posting {
    tail: Tail,
    /// Where its value is kept.
    value: Range<usize>,
    /// That of its partition.
    estimator: usize,
    /// Its list was not read to its end: who has no third name of the query is one of more than were counted.
    is_of_many: bool,
    /// What its words promise.
    by_words: OnceCell<Option<Promise>>,
}

/// How closely a posting was looked at.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Look {
    Signs,
    Words,
    /// As closely as can be without its record.
    Last {
        is_coincidence: bool,
    },
}

/// Alerts whose postings promise enough.
pub struct Undated<'a> {
    postings: Postings<'a>,
    /// The best promise first; with each the place of its posting.
    waiting: BinaryHeap<Reverse<(Rank, Look, u32)>>,
    /// Lists that were not read yet, each with its estimator: see [`List::is_lesser`].
    lesser: Vec<(List, usize)>,
    /// The alert that was given last.
    given: Option<AlertId>,
    /// Those that were given to be scored: their other postings tell nothing new.
    settled: HashSet<AlertId>,
    /// So many of them have more than one misspelt name leaves.
    better: usize,
}

/// The postings that were kept, and all that tells what they are worth.
struct Postings<'a> {
    query: &'a PersonQuery,
    scorer: &'a Scorer<'a>,
    words: Words<'a>,
    estimators: Vec<Estimator<'a>>,
    /// How many names the query has.
    names: u32,
    kept: Vec<Posting>,
    values: Vec<u8>,
    /// Counted when the first who lacks a name is next: often more than can be shown come before.
    lacking: OnceCell<Lacking>,
}

/// Who lacks which of the query's names.
#[derive(Default)]
struct Lacking {
    /// Of each alert, the name that promises most, and whether some posting [is of many](Posting::is_of_many).
    alerts: HashMap<AlertId, (Promise, bool)>,
    /// How many lack the same.
    counts: BTreeMap<Lacks, u32>,
}

impl<'a> Undated<'a> {
    /// Goes through the lists of `query`.
    pub fn gather(
        session: &mut Session<'_>,
        query: &'a PersonQuery,
        scorer: &'a Scorer<'a>,
    ) -> Result<Self, ViewError> {
        let planned = plan::plan(query);
        let postings = Postings {
            query,
            scorer,
            words: Words::new(scorer, Rc::clone(&session.names)),
            estimators: Vec::new(),
            names: planned.tokens.len() as u32,
            kept: Vec::with_capacity(KEPT_AT_FIRST),
            values: Vec::with_capacity(KEPT_AT_FIRST * VALUE_BYTES),
            lacking: OnceCell::new(),
        };
        let (waiting, lesser, given, settled) = Default::default();
        let mut undated = Self { postings, waiting, lesser, given, settled, better: 0 };
        for (at, head) in session.heads().enumerate() {
            let plan = plan_for(session, head, query, &planned)?;
            undated.postings.estimators.push(Estimator::new(query, &plan, scorer.profile()));
            let lists = lists::lists(head, query, &plan, session.profile).into_iter().map(|list| (list, at));
            let (lesser, first): (Vec<_>, _) = lists.partition(|(list, _)| list.is_lesser());
            undated.lesser.extend(lesser);
            undated.read(session, first)?;
        }
        Ok(undated)
    }

    /// Keeps the postings of `lists` that promise enough.
    fn read(&mut self, session: &mut Session<'_>, lists: Vec<(List, usize)>) -> Result<(), ViewError> {
        let Postings { query, words, estimators, kept, values, lacking, .. } = &mut self.postings;
        let is_asked_in_latin = query.tokens.iter().all(|token| token.script == Script::Latin);
        let mut waiting = std::mem::take(&mut self.waiting).into_vec();
        for (list, estimator) in lists {
            let (first, has_all_names) = (kept.len(), list.kind == ListKind::OfWholeName && !list.is_lesser());
            let is_whole = read(session, &list, |tail, value| {
                let Some(name) = NameView::new(value) else { return };
                // In our letters words are looked at here: the signs of most promise too much, and few words are new.
                let words = is_asked_in_latin.then(|| words.in_latin(name)).flatten();
                let (estimate, by_words) = if words.is_none() && has_all_names {
                    // Their signs would tell no more.
                    (estimators[estimator].by_length(name), OnceCell::new())
                } else {
                    let Some(promise) = estimators[estimator].promise(name, words) else { return };
                    (promise.estimate, words.map_or_else(OnceCell::new, |_| Some(promise).into()))
                };
                let look = if words.is_some() { Look::Words } else { Look::Signs };
                waiting.push(Reverse((Rank::new(estimate, tail), look, kept.len() as u32)));
                values.extend_from_slice(value);
                let value = values.len() - value.len()..values.len();
                kept.push(Posting { tail, value, estimator, is_of_many: false, by_words });
            })?;
            if !is_whole {
                kept[first..].iter_mut().for_each(|posting| posting.is_of_many = true);
            }
        }
        lacking.take();
        self.waiting = waiting.into();
        Ok(())
    }

    /// The next of those that are waiting, down to `last`; breaks off when the budget is used up.
    fn next_waiting(&mut self, session: &mut Session<'_>, last: Option<Rank>) -> ControlFlow<(), Option<Possible>> {
        while let Some(mut first) = self.waiting.peek_mut().filter(|first| last.is_none_or(|last| first.0.0 <= last)) {
            let Reverse((rank, look, at)) = *first;
            let posting = &self.postings.kept[at as usize];
            let closer = match look {
                _ if self.settled.contains(&posting.tail.id) => None,
                Look::Signs => self.postings.by_words(posting).map(|promise| (promise.estimate, Look::Words)),
                Look::Words => self.postings.by_names(session, posting)?,
                Look::Last { is_coincidence } => {
                    PeekMut::pop(first);
                    self.given = Some(posting.tail.id);
                    self.settled.extend(self.given.filter(|_| !is_coincidence));
                    self.better += usize::from(!is_coincidence && rank.score() > self.postings.misspelt());
                    return ControlFlow::Continue(Some(Possible {
                        tail: posting.tail,
                        estimate: rank.score(),
                        is_coincidence,
                    }));
                }
            };
            match closer {
                Some((estimate, look)) => *first = Reverse((Rank::new(estimate, posting.tail), look, at)),
                None => drop(PeekMut::pop(first)),
            }
        }
        ControlFlow::Continue(None)
    }
}

impl Candidates for Undated<'_> {
    fn next(&mut self, session: &mut Session<'_>, last: Option<Rank>) -> Result<Option<Possible>, ViewError> {
        if !self.lesser.is_empty() {
            let good = Rank::last_of(FULL.saturating_sub(session.profile.typing_error_points));
            match self.next_waiting(session, Some(last.map_or(good, |last| last.min(good)))) {
                ControlFlow::Continue(None) => {}
                next => return Ok(next.continue_value().flatten()),
            }
            // More than can be shown have the name well enough: the answer is cut, and who bears another would stand far down in it.
            let is_full =
                last.is_some_and(|last| last <= good) && self.settled.len() > session.profile.max_candidates as usize;
            if is_full && self.better >= BETTER_MIN {
                return Ok(None);
            }
            let lesser = std::mem::take(&mut self.lesser);
            self.read(session, lesser)?;
        }
        Ok(self.next_waiting(session, last).continue_value().flatten())
    }

    fn believes(&self, _: &mut Session<'_>, _: DateMatch, score: &NameScore, _: &[Token]) -> Result<bool, ViewError> {
        let is_coincidence = |id| self.postings.is_coincidence(id, score.lacks);
        Ok(score.naming != Naming::SomeOfSeveral || !self.given.is_some_and(is_coincidence))
    }
}

impl Postings<'_> {
    /// The score of who has all names, one with a typing error, and the nationality that is asked for.
    fn misspelt(&self) -> u32 {
        let profile = self.scorer.profile();
        let nationality = if self.query.nationalities.is_empty() { 0 } else { profile.nationality_match_points };
        let score =
            FULL.saturating_sub(profile.typing_error_points / self.names.max(1)).saturating_add_signed(nationality);
        score.min(FULL - 1)
    }

    fn signature(&self, posting: &Posting) -> NameView<'_> {
        NameView::new(&self.values[posting.value.clone()]).expect("it was a signature when it was kept")
    }

    /// What the words of the posting promise, if that is enough.
    fn by_words(&self, posting: &Posting) -> Option<Promise> {
        *posting.by_words.get_or_init(|| {
            let signature = self.signature(posting);
            self.estimators[posting.estimator].promise(signature, Some(self.words.of(signature)))
        })
    }

    /// What the names of the posting are worth, if that is enough: half of them are not worth what their words promise, and a record is read for none
    /// of these. Breaks off when the budget is used up.
    fn by_names(&self, session: &mut Session<'_>, posting: &Posting) -> ControlFlow<(), Option<(u32, Look)>> {
        let (id, signature, scorer) = (posting.tail.id, self.signature(posting), self.scorer);
        let Some(promise) = self.by_words(posting) else { return ControlFlow::Continue(None) };
        // Where another of its postings may be believed, this one is judged too: a name may turn out to lack nothing.
        let best = || self.lacking().alerts.get(&id).map_or(promise.lacks, |(best, _)| best.lacks);
        let is_coincidence = self.is_coincidence(id, promise.lacks) && self.is_coincidence(id, best());
        if is_coincidence || signature.spelt().next().is_none() {
            return ControlFlow::Continue(Some((promise.estimate, Look::Last { is_coincidence })));
        }
        let names = signature.spelt().filter_map(|name| session.names.borrow_mut().spelt(name));
        let forms: SmallVec<[_; 2]> = names.map(|name| form_of(name, self.query, signature)).collect();
        if forms.iter().any(|form| scorer.is_very_name(form) && scorer.score(form) == FULL) {
            return ControlFlow::Continue(Some((FULL, Look::Last { is_coincidence: false })));
        }
        if !forms.iter().all(|form| scorer.has_compared(form)) && !session.may_judge() {
            return ControlFlow::Break(());
        }
        let scores = forms.iter().map(|form| (scorer.score(form), form));
        let reaching = scores.filter(|(score, _)| *score >= scorer.profile().threshold);
        let best = reaching.fold(None, |best, (score, form)| {
            let (most, are_coincidences) = best.unwrap_or((0, true));
            Some((score.max(most), are_coincidences && self.is_coincidence(id, scorer.lacks(form))))
        });
        ControlFlow::Continue(best.map(|(score, is_coincidence)| (score, Look::Last { is_coincidence })))
    }

    /// Many others lack the same as this name of the alert.
    fn is_coincidence(&self, id: AlertId, lacks: Lacks) -> bool {
        if lacks.is_nothing() || self.query.with_coincidences {
            return false;
        }
        let lacking = self.lacking();
        let has = self.names.saturating_sub(lacks.names.count_ones());
        let others = match lacking.alerts.get(&id) {
            Some((_, true)) if has <= 2 => u32::MAX,
            _ => lacking.counts.get(&lacks).map_or(0, |count| count - 1),
        };
        coincidence::is_likely(DateMatch::NotAsked, Naming::SomeOfSeveral, others, self.scorer.profile())
    }

    fn lacking(&self) -> &Lacking {
        self.lacking.get_or_init(|| self.count_lacking())
    }

    fn count_lacking(&self) -> Lacking {
        let mut lacking = Lacking::default();
        lacking.alerts.reserve(self.kept.len());
        let rank = |promise: &Promise| (promise.lacks.is_nothing(), promise.estimate);
        for posting in &self.kept {
            let Some(promise) = self.by_words(posting) else { continue };
            let (best, is_of_many) = lacking.alerts.entry(posting.tail.id).or_insert((promise, false));
            *best = std::cmp::max_by_key(*best, promise, rank);
            *is_of_many |= posting.is_of_many;
        }
        for (best, _) in lacking.alerts.values().filter(|(best, _)| !best.lacks.is_nothing()) {
            *lacking.counts.entry(best.lacks).or_default() += 1;
        }
        lacking
    }
}
