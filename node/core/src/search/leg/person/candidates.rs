//! Best-first search over the postings of a person query.
//!
//! Each posting enters a heap with an estimate from the length of its name. When it reaches the top, the scorer compares
//! the name that it spells. The estimate only orders the work, and never drops a posting. The search stops early only
//! when the result is full, and then reports truncation.

use std::{
    cmp::Reverse,
    collections::BinaryHeap,
    ops::{ControlFlow, Range},
};

use foldhash::{HashMap, HashSet};
use smallvec::SmallVec;

use super::{
    Possible, Rank, estimate,
    filter::Filter,
    forms_of,
    lists::{self, List, Purpose},
    name_frequency::{self, Asked, Namesakes},
    plan::{self, Plan},
    plan_for,
};
use crate::{
    alert::AlertId,
    search::{
        index::{form::NameForm, key::Tail, signature::NameView},
        normalise::name::effective,
        query::PersonQuery,
        score::{
            FULL, coincidence,
            date::{self, DateMatch},
            name::{Lacks, Naming},
            person::{Match, Ruling, Scorer, combine},
        },
        session::Session,
    },
    state::{ViewError, family::Family},
};

/// Skip the typo lists only if the result is full and at least this many candidates outscore any one-typo match.
const SKIP_TYPO_LISTS_AFTER: usize = 20;

/// A pair list of at most this many postings is scored without the filter.
const SHORT_LIST_MAX: u64 = 16;

struct Posting {
    tail: Tail,
    /// Its position in [`Candidates::values`].
    value: Range<usize>,
    /// Its list was capped, so more records lack the same names than were counted.
    is_of_many: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Estimated,
    Scored,
}

type Matches = SmallVec<[(Match, NameForm); 1]>;

/// The alerts that may match one person query.
pub struct Candidates<'a> {
    query: &'a PersonQuery,
    scorer: &'a Scorer<'a>,
    plan: Plan,
    filter: Filter,
    postings: Vec<Posting>,
    values: Vec<u8>,
    /// Positions in `postings`, best first.
    waiting: BinaryHeap<Reverse<(Rank, Stage, u32)>>,
    /// Lists of an undated query that are read only when no better posting waits.
    deferred: Vec<List>,
    /// Alerts that were returned for scoring. Their other postings add nothing.
    settled: HashSet<AlertId>,
    /// How many of them outscore any one-typo match.
    better: usize,
    /// Alerts that were suppressed.
    counted: HashSet<AlertId>,
    namesakes: Namesakes,
    /// Counted when the first record that lacks a query name is ruled on.
    lacking: Option<Lacking>,
}

/// How many alerts lack which names of an undated query.
#[derive(Default)]
struct Lacking {
    counts: HashMap<Lacks, u32>,
    of_many: HashSet<AlertId>,
}

impl<'a> Candidates<'a> {
    /// Reads the posting lists of `query`.
    pub fn gather(
        session: &mut Session<'_>,
        query: &'a PersonQuery,
        scorer: &'a Scorer<'a>,
    ) -> Result<Self, ViewError> {
        let plan = plan::plan(query);
        let filter = Filter::new(query, &plan);
        let (postings, values, waiting, deferred, settled, better, counted, namesakes, lacking) = Default::default();
        let mut this = Self {
            query,
            scorer,
            plan,
            filter,
            postings,
            values,
            waiting,
            deferred,
            settled,
            better,
            counted,
            namesakes,
            lacking,
        };
        for head in session.heads() {
            let lists = lists::lists(head, query, &*plan_for(session, head, query, &this.plan)?, session.profile);
            let (deferred, first): (Vec<_>, _) =
                lists.into_iter().partition(|list| list.is_lesser() && !query.birth_date.is_known());
            this.deferred.extend(deferred);
            this.read(session, first)?;
        }
        // Last, because they use whatever budget is left.
        this.deferred.sort_by_key(|list| list.purpose != Purpose::Search);
        Ok(this)
    }

    fn read(&mut self, session: &mut Session<'_>, lists: Vec<List>) -> Result<(), ViewError> {
        let mut complete = HashSet::default();
        for list in lists {
            let mut left = list.postings_max(session)?;
            if left == 0 || list.covered_by.as_ref().is_some_and(|other| complete.contains(other)) {
                continue;
            }
            let (most, mut kept) = (left, Vec::new());
            session.scan(list.family, &list.prefix, list.years.clone(), list.kind, &mut |tail, value| {
                // The first postings of a pair list are kept until it is known to be long.
                let may_be_short = list.family == Family::NamePair && most - left < SHORT_LIST_MAX;
                if let Some((estimate, is_admitted)) =
                    NameView::new(value).and_then(|signature| self.assess(&list, signature))
                    && (is_admitted || may_be_short)
                {
                    self.values.extend_from_slice(value);
                    let value = self.values.len() - value.len()..self.values.len();
                    kept.push((Rank::new(estimate, tail), is_admitted, Posting { tail, value, is_of_many: false }));
                }
                left -= 1;
                if left == 0 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
            })?;
            if left == 0 && matches!(list.purpose, Purpose::RarePair | Purpose::RareSpelling) {
                continue;
            }
            complete.extend((left > 0 && list.postings_max < u64::MAX).then(|| list.key()));
            let is_of_many = left == 0 && list.purpose == Purpose::Search;
            for (rank, _, posting) in
                kept.into_iter().filter(|(_, is_admitted, _)| *is_admitted || most - left <= SHORT_LIST_MAX)
            {
                self.waiting.push(Reverse((rank, Stage::Estimated, self.postings.len() as u32)));
                self.postings.push(Posting { is_of_many, ..posting });
            }
        }
        self.lacking = None;
        Ok(())
    }

    /// The estimate of a posting whose date may match, and whether the filter admits it.
    fn assess(&self, list: &List, signature: NameView<'_>) -> Option<(u32, bool)> {
        let (query, profile) = (self.query, self.scorer.profile());
        let date = match signature.dates() {
            _ if !query.birth_date.is_known() => DateMatch::NotAsked,
            Some(dates) => date::best(query.birth_date, query.other_birth_date, dates),
            None => DateMatch::Exact,
        };
        let best = combine(FULL, date, profile).saturating_add_signed(profile.nationality_match_points.max(0));
        if best < profile.threshold && !date.is_consistent() && list.purpose != Purpose::RarePair {
            return None;
        }
        // The list of the day has the same name, and spells it.
        let is_repeated = list.family == Family::NameDay
            && !lists::are_of_neighbours(query, &self.plan)
            && signature.dates().is_some_and(|dates| dates.map(|born| born.date).eq([query.birth_date]));
        // Postings that need their record come last, when a spelt one may have settled the alert.
        let is_last = signature.spelt().next().is_none() && !matches!(date, DateMatch::Exact | DateMatch::NotAsked);
        let estimate = if is_last { 0 } else { estimate(query, signature, date, profile) };
        (!is_repeated).then(|| (estimate, self.filter.admits(signature, date)))
    }

    /// The next alert, unless it ranks behind `last`. A suppressed alert may come again, by another of its postings.
    pub fn next(&mut self, session: &mut Session<'_>, last: Option<Rank>) -> Result<Option<Possible>, ViewError> {
        let good = Rank::last_of(FULL.saturating_sub(session.profile.typing_error_points));
        loop {
            let top = self.waiting.peek().map(|top| top.0).filter(|(rank, ..)| last.is_none_or(|last| *rank <= last));
            if !self.deferred.is_empty() && top.is_none_or(|(rank, ..)| rank > good) {
                let deferred = std::mem::take(&mut self.deferred);
                let is_full = last.is_some_and(|last| last <= good)
                    && self.settled.len() > session.profile.max_candidates as usize;
                if !is_full || self.better < SKIP_TYPO_LISTS_AFTER {
                    self.read(session, deferred)?;
                }
                continue;
            }
            let Some((rank, stage, at)) = top else { return Ok(None) };
            self.waiting.pop();
            let tail = self.postings[at as usize].tail;
            if self.settled.contains(&tail.id) {
                continue;
            }
            let ruling = match (self.matches(session, at as usize), stage) {
                (None, _) if rank.score() == 0 && self.counted.contains(&tail.id) => continue,
                // Only the record has the name.
                (None, _) => Ruling::Show,
                (Some(matches), Stage::Estimated) => {
                    let score = matches.iter().map(|(found, _)| found.score).max();
                    self.waiting.extend(score.map(|score| Reverse((Rank::new(score, tail), Stage::Scored, at))));
                    continue;
                }
                (Some(matches), Stage::Scored) => matches.iter().try_fold(Ruling::Drop, |best, (found, form)| {
                    Ok::<_, ViewError>(best.min(self.rule(session, tail.id, found, form)?))
                })?,
            };
            if ruling == Ruling::Show {
                self.settled.insert(tail.id);
                self.better += usize::from(rank.score() > self.one_typo_score());
            }
            self.counted.extend((ruling == Ruling::Count).then_some(tail.id));
            if ruling != Ruling::Drop {
                return Ok(Some(Possible { tail, is_coincidence: ruling == Ruling::Count }));
            }
        }
    }

    /// The posting's names that reach the threshold, as far as the budget goes. `None` if it does not spell its names.
    fn matches(&self, session: &mut Session<'_>, at: usize) -> Option<Matches> {
        let signature = NameView::new(&self.values[self.postings[at].value.clone()])?;
        let forms = forms_of(signature, self.query, &session.names)?;
        let forms = forms.into_iter().filter(|form| self.scorer.has_compared(form) || session.may_judge());
        Some(forms.filter_map(|form| Some((self.scorer.matches(&form)?, form))).collect())
    }

    /// The score of a record with one typo and the query's nationality.
    fn one_typo_score(&self) -> u32 {
        let profile = self.scorer.profile();
        let nationality = if self.query.nationalities.is_empty() { 0 } else { profile.nationality_match_points };
        let lost = profile.typing_error_points / self.plan.tokens.len().max(1) as u32;
        FULL.saturating_sub(lost).saturating_add_signed(nationality).min(FULL - 1)
    }

    /// Decides by name frequency whether a matching name of alert `id` is shown.
    pub fn rule(
        &mut self,
        session: &mut Session<'_>,
        id: AlertId,
        found: &Match,
        form: &NameForm,
    ) -> Result<Ruling, ViewError> {
        let (profile, name) = (session.profile, &*found.name);
        let is_common = found.needs_rare_name
            && name_frequency::of_rarest(session, name.matched.of(&form.tokens))? > coincidence::RARE_ALERTS_MAX;
        if is_common && !found.may_be_true {
            return Ok(Ruling::Drop);
        }
        if self.query.with_coincidences || profile.coincidence_ppm_max == 0 {
            return Ok(Ruling::Show);
        }
        if let Some(most) =
            coincidence::anchor_alerts_max(found.date).filter(|_| name.is_distant || found.needs_rare_name)
            && name_frequency::of_anchor(session, name, &form.tokens)? > most
        {
            return Ok(Ruling::Count);
        }
        let is_counted = match coincidence::bearers_max(found.date, name.naming, profile) {
            _ if found.needs_rare_name => is_common || !found.may_be_true,
            None => false,
            // An organisation.
            Some(_) if found.date == DateMatch::NotAsked && self.query.birth_date.is_known() => false,
            Some(most) if found.date == DateMatch::NotAsked => self.others_lacking(session, id, name.lacks) > most,
            Some(most) => {
                // Having no namesake in the store proves little for an undated record whose tokens are all common.
                let is_expected = found.date == DateMatch::Unknown && {
                    let parts = self.plan.tokens.len().min(effective(&form.tokens).count());
                    coincidence::expected_others(
                        name_frequency::of_rarest(session, form.tokens.iter())?,
                        parts,
                        name.naming,
                    ) > most
                };
                let asked = Asked { query: self.query, plan: &self.plan, scorer: self.scorer };
                is_expected || self.namesakes.exceed(session, asked, (id, form, found), most)?
            }
        };
        Ok(if is_counted { Ruling::Count } else { Ruling::Show })
    }

    /// The number of other alerts that lack the same query names.
    fn others_lacking(&mut self, session: &mut Session<'_>, id: AlertId, lacks: Lacks) -> u32 {
        let lacking = self.lacking.take().unwrap_or_else(|| self.count_lacking(session));
        let lacking = self.lacking.insert(lacking);
        if lacking.of_many.contains(&id) && self.plan.tokens.len() <= lacks.names.len() + 2 {
            return u32::MAX;
        }
        lacking.counts.get(&lacks).map_or(0, |count| count - 1)
    }

    fn count_lacking(&self, session: &mut Session<'_>) -> Lacking {
        let mut lacking = Lacking::default();
        let mut best: HashMap<AlertId, ((bool, u32), Lacks)> = HashMap::default();
        for (at, posting) in self.postings.iter().enumerate() {
            lacking.of_many.extend(posting.is_of_many.then_some(posting.tail.id));
            for (found, _) in self.matches(session, at).iter().flatten().filter(|(found, _)| !found.needs_rare_name) {
                let name = ((found.name.naming != Naming::SomeOfSeveral, found.score), found.name.lacks);
                let known = best.entry(posting.tail.id).or_insert(name);
                *known = std::cmp::max_by_key(*known, name, |(rank, _)| *rank);
            }
        }
        best.into_values().for_each(|(_, lacks)| *lacking.counts.entry(lacks).or_default() += 1);
        lacking
    }
}
