//! Scores a person query against all the data that an alert has about its subject.

use std::rc::Rc;

use super::{
    FULL,
    assign::{Pairings, Places},
    date::{self, DateMatch},
    join::Join,
    name::{AskedName, NameScore, Naming},
};
use crate::{
    pb,
    search::{
        explain,
        index::{form::NameForm, name_entry::Traits},
        normalise::{date::BirthDate, name::Token, retyped},
        query::PersonQuery,
    },
};

/// What the very name is worth beside a date that agrees in part, whatever its script, marks and joins take off.
const SAME_NAME: u32 = 9_900;

/// One person query, made ready to be compared with many names.
pub struct Scorer<'a> {
    pub query: &'a PersonQuery,
    pub profile: &'a pb::SearchProfile,
    name: AskedName<'a>,
}

/// The best score of these names, without the index and without regard to name frequency. Returns `None` when no name
/// reaches the threshold, or a strict query excludes all.
pub fn score(query: &PersonQuery, forms: &[NameForm], profile: &pb::SearchProfile) -> Option<u32> {
    let scorer = Scorer::new(query, profile);
    let matches = forms.iter().flat_map(|form| scorer.matches_of(form));
    matches.filter(|found| !found.needs_rare_name).map(|found| found.score).max()
}

impl<'a> Scorer<'a> {
    /// For one query.
    pub fn new(query: &'a PersonQuery, profile: &'a pb::SearchProfile) -> Self {
        Self { query, name: AskedName::new(&query.tokens), profile }
    }

    /// What a nationality that agrees or contradicts adds or takes; `None` where one side has none.
    fn nationality_points(&self, traits: &Traits) -> Option<i32> {
        let agrees = self.has_nationality(traits)?;
        Some(if agrees { self.profile.nationality_match_points } else { self.profile.nationality_conflict_points })
    }

    fn has_nationality(&self, traits: &Traits) -> Option<bool> {
        let (asked, known) = (&self.query.nationalities, &traits.nationalities);
        let agrees = asked.iter().any(|asked| known.iter().any(|known| asked.is_one_with(*known)));
        (!asked.is_empty() && !known.is_empty()).then_some(agrees)
    }

    /// The query's adjacent tokens as compounds.
    pub fn joins(&self) -> &[Join] {
        self.name.joins()
    }

    /// Every way in which one record word matches the query tokens `among`.
    pub fn pairings_of(&self, word: &Token, among: Places) -> Pairings {
        self.name.pairings_of(word, among, self.query.names_may_be_cut, self.profile)
    }

    /// Every way in which several of the record's `words` together match the query tokens `among`.
    pub fn compounds_of(&self, record: &[Token], words: Places, among: Places) -> Pairings {
        self.name.compounds_of(record, words, among, self.profile)
    }

    /// The fewest points with which a name can reach the threshold, given this date match.
    pub fn points_needed(&self, date: DateMatch) -> u32 {
        let profile = self.profile;
        let bonus = if self.query.nationalities.is_empty() { 0 } else { profile.nationality_match_points.max(0) };
        let undated = profile.threshold.saturating_add_signed(-bonus);
        let share = undated.saturating_add_signed(-date.points(profile)).saturating_sub(profile.date_weight);
        if date == DateMatch::NotAsked { undated } else { undated.min(share * FULL / profile.name_weight.max(1)) }
    }

    /// Compares a record's name. `None` when no token matches.
    pub fn compare(&self, name: &[Token]) -> Option<Rc<NameScore>> {
        self.name.compare(name, self.query.names_may_be_cut, self.profile).map(Rc::new)
    }

    /// The matches of a name, as written and as retyped.
    pub fn matches_of(&self, name: &NameForm) -> impl Iterator<Item = Match> {
        let retyped = retyped::name(&name.tokens, name.tokens.iter().map(|token| token.original.as_str()));
        let matches = |tokens: &[Token]| self.matches(tokens, self.compare(tokens), &name.traits, &name.dates);
        matches(&name.tokens).into_iter().chain(retyped.and_then(|name| matches(&name)))
    }

    /// How one name of an alert matches, if it reaches the threshold. `score` is the result of [`Self::compare`].
    pub fn matches(
        &self,
        tokens: &[Token],
        score: Option<Rc<NameScore>>,
        traits: &Traits,
        dates: &[BirthDate],
    ) -> Option<Match> {
        let found = score.and_then(|score| self.with_best_date(score, traits, dates));
        let date = || date::best(self.query.birth_date, self.query.other_birth_date, dates.iter().copied());
        if found.is_some() || traits.is_organisation || date() != DateMatch::Exact {
            return found;
        }
        self.with_best_date(self.name.compare_closer(tokens, self.profile)?.into(), traits, dates)
    }

    /// True if the gender or the nationality differs from the query's.
    fn contradicts(&self, traits: &Traits) -> bool {
        self.has_other_gender(traits) || self.has_nationality(traits) == Some(false)
    }

    fn has_other_gender(&self, traits: &Traits) -> bool {
        self.query.gender != 0 && traits.gender != 0 && self.query.gender != traits.gender
    }

    fn with_best_date(&self, name: Rc<NameScore>, traits: &Traits, dates: &[BirthDate]) -> Option<Match> {
        let query = self.query;
        if query.strict && self.contradicts(traits) {
            return None;
        }
        if traits.is_organisation {
            return self.with_date(traits, name, DateMatch::NotAsked, true);
        }
        let date = date::best(query.birth_date, query.other_birth_date, dates.iter().copied());
        let best = self.with_date(traits, Rc::clone(&name), date, date.is_consistent());
        if date.is_consistent() || best.as_ref().is_some_and(|best| !best.needs_rare_name) {
            return best;
        }
        let consistent = date::best_consistent(query.birth_date, dates);
        consistent.and_then(|date| self.with_date(traits, name, date, true)).or(best)
    }

    /// `may_be_true`: the record allows the query's date. Such a date never hides a record that the name alone finds.
    fn with_date(&self, traits: &Traits, name: Rc<NameScore>, date: DateMatch, may_be_true: bool) -> Option<Match> {
        let (query, profile) = (self.query, self.profile);
        let gender = self.has_other_gender(traits).then_some(profile.gender_conflict_points);
        let nationality = self.nationality_points(traits);
        let total = |points: i32| adjusted(points + gender.unwrap_or(0), nationality.unwrap_or(0), profile);
        // A partly matching date is one error. Another script, diacritics or a compound are not a second one.
        let is_sure = date.is_partial() && name.naming == Naming::Same;
        let mut base = combine(if is_sure { name.points.max(SAME_NAME) } else { name.points }, date, profile);
        // A query with a date of birth is about a person, so one word of an organisation's name is not enough.
        let has_all = name.has_all && !(traits.is_organisation && query.birth_date.is_known());
        // An officer asks by radio for a surname and a date, and may mishear the name.
        let is_forgiven = name.has_only_name && date == DateMatch::Exact;
        let least = if has_all || is_forgiven { profile.threshold } else { 0 };
        if date.is_all_asked() || is_forgiven {
            base = base.max(least);
        }
        // One name and a partly matching date are two weak signs, and many people have both.
        let taken = if name.is_weak && date.is_partial() { profile.missing_part_points } else { 0 };
        let score = total(base as i32 - taken as i32);
        let is_found_undated = may_be_true && total(name.points.max(least) as i32) >= profile.threshold;
        let needs_rare_name = score < profile.threshold && !is_found_undated;
        // Only a conflicting date may silence what the name alone finds.
        let is_counted = match date {
            DateMatch::Conflict => name.is_full_name && gender.is_none(),
            _ => name.points.max(least) >= profile.threshold || name.has_extra_word,
        };
        if needs_rare_name && !is_counted {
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

    /// The match of the record's name `tokens` in words.
    pub fn explain(&self, points: &Match, tokens: &[Token]) -> pb::Explanation {
        let missing = (points.missing > 0).then_some((explain::MISSING_PART, -(points.missing as i32)));
        let gender = points.gender.map(|taken| (explain::GENDER, taken));
        let nationality = points.nationality.map(|added| (explain::NATIONALITY, added));
        let adjustments = [missing, gender, nationality]
            .into_iter()
            .flatten()
            .map(|(what, points)| pb::Adjustment { what: what.into(), points })
            .collect();
        pb::Explanation {
            tokens: self.name.explain(&points.name, tokens),
            date: points.date.how().into(),
            date_points: points.base as i32 - points.name.points as i32,
            adjustments,
            notes: self.query.notes.clone(),
            ..Default::default()
        }
    }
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
    /// The score was raised to the threshold despite another date, another gender or an extra word.
    pub needs_rare_name: bool,
    /// Name and date together.
    base: u32,
    /// What missing parts took.
    missing: u32,
    /// What a gender that contradicts takes.
    pub gender: Option<i32>,
    /// What a nationality that agrees or contradicts adds or takes.
    pub nationality: Option<i32>,
}

/// The score with what nationality adds or takes. It weighs and does not exclude: many people have two, or another than they had, so none
/// takes a score below the threshold that reached it without.
fn adjusted(points: i32, nationality: i32, profile: &pb::SearchProfile) -> u32 {
    let least = points.min(profile.threshold as i32);
    (points + nationality).max(least).clamp(0, FULL as i32) as u32
}

/// Name and date together, before adjustments: the name's share, the date's share, and what the date takes off. Without
/// a date in the query, the name is all.
fn combine(name_points: u32, date: DateMatch, profile: &pb::SearchProfile) -> u32 {
    if date == DateMatch::NotAsked {
        return name_points;
    }
    let name = u64::from(name_points) * u64::from(profile.name_weight) / u64::from(FULL);
    let total = name as i64 + i64::from(profile.date_weight) + i64::from(date.points(profile));
    total.clamp(0, i64::from(FULL)) as u32
}
