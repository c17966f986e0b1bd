//! Scores a person query against all the data that an alert has about its subject.

use std::{cell::RefCell, cmp::Reverse, rc::Rc, sync::Arc};

use foldhash::HashMap;
use smallvec::SmallVec;

use super::{
    FULL,
    date::{self, DateMatch},
    join::{self, JOINED},
    name::{self, AskedName, Lacks, NameScore, Naming},
};
use crate::{
    pb,
    search::{
        explain,
        index::form::NameForm,
        normalise::{
            name::{Token, effective},
            written,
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

/// What the best of an alert's names is worth.
#[derive(Debug, Clone, PartialEq)]
pub enum Best {
    /// The best name that reaches the threshold and is believed.
    Believed(Box<PersonScore>),
    /// Names that reach the threshold, and are not believed.
    Doubted,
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

/// Scores each name and keeps the best; `None` when none reaches the threshold, or a strict query excludes all.
/// An added name can only raise the score.
pub fn score(query: &PersonQuery, forms: &[NameForm], profile: &pb::SearchProfile) -> Option<PersonScore> {
    match Scorer::new(query, profile).best(forms.iter().cloned().map(Ok), |_, _, _| Ok(true)) {
        Ok(Best::Believed(scored)) => Some(*scored),
        _ => None,
    }
}

impl<'a> Scorer<'a> {
    /// For one query.
    pub fn new(query: &'a PersonQuery, profile: &'a pb::SearchProfile) -> Self {
        Self { query, name: AskedName::new(&query.tokens), profile, compared: RefCell::default() }
    }

    /// The best name that is `believed`, by its date, how it agrees and its tokens; of equals the first. A name that many bear, and whose date agrees in
    /// part, must not stand before another name of the same alert that agrees with its whole date. The very name that was asked for, with the
    /// full score, comes before all: none is compared before it, nor read behind it.
    pub fn best(
        &self,
        mut forms: impl Iterator<Item = Result<NameForm, ViewError>>,
        mut believed: impl FnMut(DateMatch, &NameScore, &[Token]) -> Result<bool, ViewError>,
    ) -> Result<Best, ViewError> {
        let (mut read, mut first) = (SmallVec::<[NameForm; 4]>::new(), 0);
        for form in forms.by_ref() {
            let form = form?;
            let is_last = match self.is_very_name(&form).then(|| self.points(&form)).flatten() {
                Some(points) if points.score == FULL => believed(points.date, &points.name, &form.tokens)?,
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
        let mut reaching = SmallVec::<[(Points, usize); 4]>::new();
        for at in order {
            let is_outdone = |(points, _): &(Points, usize)| points.name.has_all && points.score > self.most(&read[at]);
            if !reaching.iter().any(is_outdone) {
                reaching.extend(
                    self.points(&read[at])
                        .filter(|points| points.score >= self.profile.threshold)
                        .map(|points| (points, at)),
                );
            }
        }
        reaching.sort_by_key(|(points, at)| (Reverse(points.score), *at));
        for (points, at) in &reaching {
            if believed(points.date, &points.name, &read[*at].tokens)? {
                let mut best = self.explain(points, &read[*at]);
                if read[*at].is_generated {
                    read.extend(forms.collect::<Result<Vec<_>, _>>()?);
                    best.source_title = Some(self.source_title(&read[*at], &read));
                }
                return Ok(Best::Believed(Box::new(best)));
            }
        }
        Ok(if reaching.is_empty() { Best::None } else { Best::Doubted })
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
    pub fn is_very_name(&self, form: &NameForm) -> bool {
        let has_all =
            |one: &[Token], other: &[Token]| one.iter().all(|word| other.iter().any(|same| same.base == word.base));
        let (asked, known) = (&self.query.tokens[..], &form.tokens[..]);
        asked.len() == known.len() && has_all(asked, known) && has_all(known, asked)
    }

    /// What the name is worth: 0 to 10000.
    pub fn score(&self, form: &NameForm) -> u32 {
        self.points(form).map_or(0, |points| points.score)
    }

    /// What a name of a record is worth to the query's token `at`; 0 for nothing.
    pub fn likeness(&self, at: usize, word: &Token) -> u32 {
        self.name.likeness(at, word, self.query.names_may_be_cut, self.profile)
    }

    /// The query's token `at` and its neighbours are this word of a record as one.
    pub fn is_joined(&self, at: usize, word: &Token) -> bool {
        self.name.is_joined(at, word, self.query.names_may_be_cut, self.profile)
    }

    /// The query's token `at` may be this word of a record and what follows it as one.
    pub fn may_be_first_half(&self, at: usize, word: &Token) -> bool {
        join::may_be_first_half(&self.query.tokens[at], word)
    }

    /// Weights and threshold.
    pub fn profile(&self) -> &'a pb::SearchProfile {
        self.profile
    }

    /// The name has come before: scoring it costs next to nothing.
    pub fn has_compared(&self, form: &NameForm) -> bool {
        self.compared.borrow().contains_key(&form.tokens.as_ptr())
    }

    /// What the name lacks of the query's.
    pub fn lacks(&self, form: &NameForm) -> Lacks {
        self.compare(&form.tokens).map_or(Lacks::default(), |name| name.lacks)
    }

    /// How a name agrees: candidates share most of theirs.
    fn compare(&self, name: &Arc<[Token]>) -> Option<Rc<NameScore>> {
        if let Some(known) = self.compared.borrow().get(&name.as_ptr()) {
            return known.score.clone();
        }
        let score = self.name.compare(name, self.query.names_may_be_cut, self.profile).map(Rc::new);
        let compared = Compared { _name: Arc::clone(name), score: score.clone() };
        self.compared.borrow_mut().insert(name.as_ptr(), compared);
        score
    }

    fn points(&self, form: &NameForm) -> Option<Points> {
        let (query, profile) = (self.query, self.profile);
        let gender_conflicts = query.gender != 0 && form.gender != 0 && query.gender != form.gender;
        if query.strict && (gender_conflicts || self.has_nationality(form) == Some(false)) {
            return None;
        }
        let name = self.compare(&form.tokens)?;
        let date = if form.is_organisation {
            DateMatch::NotAsked
        } else {
            date::best(query.birth_date, query.other_birth_date, form.dates.iter().copied())
        };
        let is_partial = matches!(date, DateMatch::Digit | DateMatch::Year | DateMatch::YearNear | DateMatch::Unknown);
        // A date that agrees in part is one doubt; another script, marks or joins of the very name are no second one.
        let is_sure = is_partial && name.naming == Naming::Same;
        let mut base = combine(if is_sure { name.points.max(SAME_NAME) } else { name.points }, date, profile);
        // Nobody asks an organisation for its date of birth.
        let is_all_asked = date.is_all_asked() && !(form.is_organisation && query.birth_date.is_known());
        if name.has_all && is_all_asked {
            base = base.max(profile.threshold);
        }
        let mut missing = name.missing_points;
        let mut taken = 0;
        // One name and a date that agrees in part are two weak signs, and many people have both.
        if name.is_weak && is_partial {
            missing += profile.missing_part_points;
            taken = profile.missing_part_points as i32;
        }
        let gender = if gender_conflicts { profile.gender_conflict_points } else { 0 };
        let nationality = self.nationality_points(form);
        let score = adjusted(base as i32 - taken + gender, nationality.unwrap_or(0), profile);
        let gender = gender_conflicts.then_some(gender);
        Some(Points { score, date, base, missing, gender, nationality, name })
    }

    /// The closest of the names that the source gave to the identity of a generated one.
    fn source_title(&self, generated: &NameForm, forms: &[NameForm]) -> String {
        let of_source = forms.iter().filter(|form| !form.is_generated && form.identity_kind == generated.identity_kind);
        of_source.max_by_key(|form| self.score(form)).map(title).unwrap_or_default()
    }

    /// The score in words; worked out for the best name alone.
    fn explain(&self, points: &Points, form: &NameForm) -> PersonScore {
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
    name::text(&form.tokens)
}

/// What one name of an alert is worth, before it is put into words.
struct Points {
    score: u32,
    date: DateMatch,
    /// Name and date together.
    base: u32,
    /// What missing parts took.
    missing: u32,
    /// What a gender that contradicts takes.
    gender: Option<i32>,
    /// What a nationality that agrees or contradicts adds or takes.
    nationality: Option<i32>,
    name: Rc<NameScore>,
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
