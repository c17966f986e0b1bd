//! Scores a person query against all the data that an alert has about its subject.

use std::{cell::RefCell, cmp::Reverse, rc::Rc, sync::Arc};

use foldhash::HashMap;
use smallvec::SmallVec;

use super::{
    FULL,
    date::{self, DateMatch},
    join::JOINED,
    name::{self, AskedName, NameScore, Naming},
};
use crate::{
    pb,
    search::{
        explain,
        index::form::NameForm,
        normalise::{
            name::{Token, effective},
            retyped, written,
        },
        query::PersonQuery,
    },
    state::ViewError,
};

/// What the very name is worth beside a date that agrees in part, whatever its script, marks and joins take off.
const SAME_NAME: u32 = 9_900;

/// The best agreement of a query with one name of an alert.
#[derive(Debug, Clone, PartialEq)]
pub struct PersonScore {
    /// 0 to 10000.
    pub score: u32,
    /// How the dates agree.
    pub date: DateMatch,
    /// Value of the list "identity-kind".
    pub identity_kind: String,
    /// Why.
    pub explanation: pb::Explanation,
    /// The name that matched, as words.
    pub title: String,
    /// Where that is a generated form: the closest one that the source gave.
    pub source_title: Option<String>,
}

/// The outcome for a name that reaches the threshold, best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ruling {
    /// Return it as a candidate.
    Show,
    /// Suppress it, and count it in `coincidences`.
    Count,
    /// It is no match, because it needs a rare name and has none.
    Drop,
}

/// The outcome for all names of an alert.
#[derive(Debug, Clone, PartialEq)]
pub enum Best {
    /// The best name that reaches the threshold and is shown.
    Shown(Box<PersonScore>),
    /// Names reach the threshold, but are suppressed.
    Counted,
    /// No name reaches the threshold, or a strict query excludes all.
    None,
}

/// One person query, made ready to be compared with many names.
pub struct Scorer<'a> {
    query: &'a PersonQuery,
    name: AskedName<'a>,
    profile: &'a pb::SearchProfile,
    /// Names that were compared before, by where they are kept.
    compared: RefCell<HashMap<*const Token, Compared>>,
}

/// A name of records and how it agrees. The name is held: no other can come to stand where it is kept.
struct Compared {
    _name: Arc<[Token]>,
    score: Option<Rc<NameScore>>,
}

/// Scores each name and keeps the best, without regard to name frequency. Returns `None` when no name reaches the
/// threshold, or a strict query excludes all. An added name can only raise the score.
pub fn score(query: &PersonQuery, forms: &[NameForm], profile: &pb::SearchProfile) -> Option<PersonScore> {
    let rule = |found: &Match, _: &NameForm| Ok(if found.needs_rare_name { Ruling::Drop } else { Ruling::Show });
    match Scorer::new(query, profile).best(forms.iter().cloned().map(Ok), rule) {
        Ok(Best::Shown(scored)) => Some(*scored),
        _ => None,
    }
}

impl<'a> Scorer<'a> {
    /// For one query.
    pub fn new(query: &'a PersonQuery, profile: &'a pb::SearchProfile) -> Self {
        Self { query, name: AskedName::new(&query.tokens), profile, compared: RefCell::default() }
    }

    /// The best name that `rule` shows; of equals the first. A suppressed name does not hide another name of the same
    /// alert. An exact match with the full score ends the comparison early.
    pub fn best(
        &self,
        mut forms: impl Iterator<Item = Result<NameForm, ViewError>>,
        mut rule: impl FnMut(&Match, &NameForm) -> Result<Ruling, ViewError>,
    ) -> Result<Best, ViewError> {
        let (mut read, mut first) = (SmallVec::<[NameForm; 4]>::new(), 0);
        for form in forms.by_ref() {
            let form = form?;
            let is_last = match self.is_very_name(&form).then(|| self.matches(&form)).flatten() {
                Some(points) if points.score == FULL => rule(&points, &form)? == Ruling::Show,
                _ => false,
            };
            read.push(form);
            if is_last {
                first = read.len() - 1;
                break;
            }
        }
        // Longer names are compared last: most cannot outdo a short one that agrees.
        let mut order: SmallVec<[usize; 8]> = (first..read.len()).collect();
        order.sort_by_key(|at| self.most(&read[*at]) < FULL);
        let mut reaching = SmallVec::<[(Match, usize); 4]>::new();
        for at in order {
            let is_outdone = |(points, _): &(Match, usize)| points.name.has_all && points.score > self.most(&read[at]);
            if !reaching.iter().any(is_outdone) {
                reaching.extend(self.matches(&read[at]).map(|points| (points, at)));
            }
        }
        reaching.sort_by_key(|(points, at)| (Reverse(points.score), *at));
        let mut is_counted = false;
        for (points, at) in &reaching {
            let ruling = rule(points, &read[*at])?;
            is_counted |= ruling == Ruling::Count;
            if ruling == Ruling::Show {
                let mut best = self.explain(points, &read[*at]);
                if read[*at].is_generated {
                    read.extend(forms.collect::<Result<Vec<_>, _>>()?);
                    best.source_title = Some(self.source_title(&read[*at], &read));
                }
                return Ok(Best::Shown(Box::new(best)));
            }
        }
        Ok(if is_counted { Best::Counted } else { Best::None })
    }

    /// What the name is worth at most. Without a date, one with more names than the query has words has a part more, or two that are joined.
    fn most(&self, form: &NameForm) -> u32 {
        let (query, names) = (self.query, || effective(&form.tokens).map(|token| &token.base));
        if query.birth_date.is_known() || names().count() <= query.tokens.len() || written::is_mononym(names()) {
            return FULL;
        }
        let profile = self.profile;
        let joined = (FULL - JOINED).min(profile.typing_error_points) / query.tokens.len() as u32;
        let points = (FULL - joined.min(profile.missing_part_points)).max(profile.threshold) as i32;
        adjusted(points + profile.gender_conflict_points.max(0), self.nationality_points(form).unwrap_or(0), profile)
    }

    /// What a nationality that agrees or contradicts adds or takes; `None` where one side has none.
    fn nationality_points(&self, form: &NameForm) -> Option<i32> {
        let agrees = self.has_nationality(form)?;
        Some(if agrees { self.profile.nationality_match_points } else { self.profile.nationality_conflict_points })
    }

    fn has_nationality(&self, form: &NameForm) -> Option<bool> {
        let (asked, known) = (&self.query.nationalities, &form.nationalities);
        let agrees = asked.iter().any(|asked| known.iter().any(|known| asked.is_one_with(*known)));
        (!asked.is_empty() && !known.is_empty()).then_some(agrees)
    }

    /// The name has the query's letters word by word, in any order, and no others.
    fn is_very_name(&self, form: &NameForm) -> bool {
        let has_all =
            |one: &[Token], other: &[Token]| one.iter().all(|word| other.iter().any(|same| same.base == word.base));
        let (asked, known) = (&self.query.tokens[..], &form.tokens[..]);
        asked.len() == known.len() && has_all(asked, known) && has_all(known, asked)
    }

    /// Weights and threshold.
    pub fn profile(&self) -> &'a pb::SearchProfile {
        self.profile
    }

    /// The name has come before: scoring it costs next to nothing.
    pub fn has_compared(&self, form: &NameForm) -> bool {
        self.compared.borrow().contains_key(&form.tokens.as_ptr())
    }

    /// Compares a name, as written and as retyped. The result is cached, because candidates share most names.
    pub fn compare(&self, name: &Arc<[Token]>) -> Option<Rc<NameScore>> {
        if let Some(known) = self.compared.borrow().get(&name.as_ptr()) {
            return known.score.clone();
        }
        let compare = |name: &[Token]| self.name.compare(name, self.query.names_may_be_cut, self.profile);
        let retyped = retyped::name(name, name.iter().map(|token| token.original.as_str()));
        let scores = retyped.and_then(|name| compare(&name)).into_iter().chain(compare(name));
        let score = scores.max_by_key(|score| score.points).map(Rc::new);
        let compared = Compared { _name: Arc::clone(name), score: score.clone() };
        self.compared.borrow_mut().insert(name.as_ptr(), compared);
        score
    }

    /// True if the gender or the nationality differs from the query's.
    pub fn contradicts(&self, form: &NameForm) -> bool {
        self.has_other_gender(form) || self.has_nationality(form) == Some(false)
    }

    fn has_other_gender(&self, form: &NameForm) -> bool {
        self.query.gender != 0 && form.gender != 0 && self.query.gender != form.gender
    }

    /// How one name of an alert matches, if it reaches the threshold.
    pub fn matches(&self, form: &NameForm) -> Option<Match> {
        let query = self.query;
        if query.strict && self.contradicts(form) {
            return None;
        }
        let name = self.compare(&form.tokens)?;
        if form.is_organisation {
            return self.with_date(form, name, DateMatch::NotAsked, true);
        }
        let date = date::best(query.birth_date, query.other_birth_date, form.dates.iter().copied());
        let best = self.with_date(form, Rc::clone(&name), date, date.is_consistent());
        if date.is_consistent() || best.as_ref().is_some_and(|best| !best.needs_rare_name) {
            return best;
        }
        let consistent = date::best_consistent(query.birth_date, &form.dates);
        consistent.and_then(|date| self.with_date(form, name, date, true)).or(best)
    }

    /// `may_be_true`: the record allows the query's date. Such a date never hides a record that the name alone finds.
    fn with_date(&self, form: &NameForm, name: Rc<NameScore>, date: DateMatch, may_be_true: bool) -> Option<Match> {
        let (query, profile) = (self.query, self.profile);
        let gender = self.has_other_gender(form).then_some(profile.gender_conflict_points);
        let nationality = self.nationality_points(form);
        let total = |points: i32| adjusted(points + gender.unwrap_or(0), nationality.unwrap_or(0), profile);
        // A partly matching date is one error. Another script, diacritics or a compound are not a second one.
        let is_sure = date.is_partial() && name.naming == Naming::Same;
        let mut base = combine(if is_sure { name.points.max(SAME_NAME) } else { name.points }, date, profile);
        // A query with a date of birth is about a person, so one word of an organisation's name is not enough.
        let has_all = name.has_all && !(form.is_organisation && query.birth_date.is_known());
        let least = if has_all { profile.threshold } else { 0 };
        if date.is_all_asked() {
            base = base.max(least);
        }
        // One name and a partly matching date are two weak signs, and many people have both.
        let taken = if name.is_weak && date.is_partial() { profile.missing_part_points } else { 0 };
        let score = total(base as i32 - taken as i32);
        let is_found_undated = may_be_true && total(name.points.max(least) as i32) >= profile.threshold;
        let needs_rare_name = score < profile.threshold && !is_found_undated;
        let may_be_rare = if may_be_true { name.has_extra_word } else { name.is_full_name };
        if needs_rare_name && (!may_be_rare || gender.is_some()) {
            return None;
        }
        let (raised, missing) = (profile.threshold.saturating_sub(score), name.missing_points + taken);
        Some(Match {
            score: score + raised,
            date,
            may_be_true,
            needs_rare_name,
            base: base + raised,
            missing,
            gender,
            nationality,
            name,
        })
    }

    /// The closest of the names that the source gave to the identity of a generated one.
    fn source_title(&self, generated: &NameForm, forms: &[NameForm]) -> String {
        let of_source = forms.iter().filter(|form| !form.is_generated && form.identity_kind == generated.identity_kind);
        of_source.max_by_key(|form| self.compare(&form.tokens).map(|name| name.points)).map(title).unwrap_or_default()
    }

    /// The score in words; worked out for the best name alone.
    fn explain(&self, points: &Match, form: &NameForm) -> PersonScore {
        let missing = (points.missing > 0).then_some((explain::MISSING_PART, -(points.missing as i32)));
        let gender = points.gender.map(|taken| (explain::GENDER, taken));
        let nationality = points.nationality.map(|added| (explain::NATIONALITY, added));
        let adjustments = [missing, gender, nationality]
            .into_iter()
            .flatten()
            .map(|(what, points)| pb::Adjustment { what: what.into(), points })
            .collect();
        PersonScore {
            score: points.score,
            date: points.date,
            identity_kind: form.identity_kind.to_string(),
            explanation: pb::Explanation {
                tokens: self.name.explain(&points.name, &form.tokens),
                date: points.date.how().into(),
                date_points: points.base as i32 - points.name.points as i32,
                adjustments,
                ..Default::default()
            },
            title: title(form),
            source_title: None,
        }
    }
}

fn title(form: &NameForm) -> String {
    name::text(form.tokens.iter())
}

/// How one name of an alert matches the query.
pub struct Match {
    /// At least the threshold.
    pub score: u32,
    /// How the dates agree.
    pub date: DateMatch,
    /// The record allows the query's date of birth.
    pub may_be_true: bool,
    /// How the names agree.
    pub name: Rc<NameScore>,
    /// The score was raised to the threshold despite another date or an extra word. It counts only for a rare name.
    pub needs_rare_name: bool,
    /// Name and date together.
    base: u32,
    /// What missing parts took.
    missing: u32,
    /// What a gender that contradicts takes.
    gender: Option<i32>,
    /// What a nationality that agrees or contradicts adds or takes.
    nationality: Option<i32>,
}

/// The score with what nationality adds or takes. It weighs and does not exclude: many people have two, or another than they had, so none
/// takes a score below the threshold that reached it without.
pub fn adjusted(points: i32, nationality: i32, profile: &pb::SearchProfile) -> u32 {
    let least = points.min(profile.threshold as i32);
    (points + nationality).max(least).clamp(0, FULL as i32) as u32
}

/// Name and date together, before adjustments: the name's share, the date's share, and what the date takes off. Without
/// a date in the query, the name is all.
pub fn combine(name_points: u32, date: DateMatch, profile: &pb::SearchProfile) -> u32 {
    if date == DateMatch::NotAsked {
        return name_points;
    }
    let name = u64::from(name_points) * u64::from(profile.name_weight) / u64::from(FULL);
    let total = name as i64 + i64::from(profile.date_weight) + i64::from(date.points(profile));
    total.clamp(0, i64::from(FULL)) as u32
}
