//! Runs person queries with one injected error each, and non-matching queries, and counts the results.

use std::{
    collections::BTreeMap,
    fmt::Write,
    hash::{DefaultHasher, Hash, Hasher},
    time::Duration,
};

use alert_core::{
    alert::{Caller, Role, Viewer},
    pb,
    search::{Batch, Normaliser, SearchAnswer, SearchLimits, explain, index::form::name_forms, query, score},
    state::View,
};
use alert_synth::{
    Origin, kinds,
    perturb::{Fault, Perturb},
    rng::Rng,
};
use anyhow::Result;

use crate::{
    linked::{self, Linked},
    policy::Policy,
    population::{Population, Question, Script, id},
    store::OneLabel,
    tally::Tally,
};

/// The present year, for two-digit years; fixed, so that a series repeats.
pub const YEAR: u32 = 2026;

/// What one series is about, in the order of the table.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Series {
    /// Asked as recorded.
    AsRecorded,
    /// One fault.
    Fault(Fault),
    /// A Latin question; the store has another script alone.
    AcrossScripts,
    /// One name with a typo, and the whole date.
    OneName,
    /// The surname and the given names, each run together, with one more given name than the record has.
    Booked,
    /// The same without a date.
    BookedUndated,
    /// The same with spaces and without a date, for comparison.
    SpacedUndated,
    /// One fault and a date, about as many persons of each origin: for the table by origin alone.
    EachOrigin,
    /// A whole date is asked; the record has the year alone, or a span of years.
    RecordedYear,
    /// A whole date is asked; the record has none.
    RecordedUndated,
    /// Somebody who is not in the store, with a date of birth.
    Stranger,
    /// Somebody who is not in the store, without one.
    StrangerUndated,
    /// One name of somebody who is not in the store, with a date of birth.
    StrangerOneName,
    /// Whoever bears one of the commonest names, with a date of birth.
    Commonest,
    /// The same without one: the worst that can be asked.
    CommonestUndated,
    /// What is asked about a set of linked records.
    Linked(&'static str),
}

impl Series {
    /// For tables.
    pub fn name(self) -> String {
        match self {
            Self::AsRecorded => "as recorded".into(),
            Self::Fault(fault) => fault.name().into(),
            Self::AcrossScripts => "other script".into(),
            Self::OneName => "one name with a typo".into(),
            Self::Booked => "run together, one more name".into(),
            Self::BookedUndated => "run together, one more name, no date".into(),
            Self::SpacedUndated => "one more name, no date".into(),
            Self::StrangerOneName => "stranger, one name".into(),
            Self::EachOrigin => "one fault, each origin".into(),
            Self::RecordedYear => "record: year only".into(),
            Self::RecordedUndated => "record: no date".into(),
            Self::Stranger => "stranger".into(),
            Self::StrangerUndated => "stranger, no date".into(),
            Self::Commonest => "stranger, commonest names".into(),
            Self::CommonestUndated => "stranger, commonest names, no date".into(),
            Self::Linked(set) => set.into(),
        }
    }

    /// A dated question with one fault, of origins as frequent as in the store: what the target speaks of.
    pub fn has_one_fault_and_a_date(self) -> bool {
        match self {
            Self::Fault(fault) => fault != Fault::DateMissing,
            Self::AcrossScripts => true,
            _ => false,
        }
    }
}

/// One search to make: the same for the store and for what it is compared with.
#[derive(Debug, Clone)]
pub struct Task {
    /// What it is part of.
    pub series: Series,
    /// What is asked.
    pub asked: pb::PersonQuery,
    /// Number of the record that must be found; `None` for strangers.
    pub wanted: Option<u64>,
    /// Of the name; `None` for linked records.
    pub origin: Option<Origin>,
    /// Of the question.
    pub script: Script,
}

impl Task {
    /// A question about person `number` of the store.
    fn about(series: Series, number: u64, question: Question) -> Self {
        Self {
            series,
            asked: question.asked,
            wanted: Some(number),
            origin: Some(question.origin),
            script: question.script,
        }
    }
}

/// All searches: `each` for every series, taken from all over the population, and `each_origin` more for every origin.
pub fn tasks(population: &Population, linked: &Linked, each: u64, each_origin: u64, seed: u64) -> Vec<Task> {
    let perturb = Perturb::new(seed);
    let mut tasks = Vec::new();
    let mut series = |series: Series, salt: u64, ask: &dyn Fn(u64) -> Option<Question>| {
        let made = everybody(population, salt).filter_map(|number| Some((number, ask(number)?))).take(each as usize);
        tasks.extend(made.map(|(number, question)| Task::about(series, number, question)));
    };
    series(Series::AsRecorded, 0, &|number| population.question(number));
    for (at, fault) in Fault::ALL.into_iter().enumerate() {
        series(Series::Fault(fault), 1 + at as u64, &|number| {
            let question = population.question(number)?;
            Some(Question { asked: perturb.apply(fault, number, &question.asked)?, ..question })
        });
    }
    series(Series::AcrossScripts, 99, &|number| population.across_scripts(number));
    series(Series::RecordedYear, 101, &|number| population.recorded_in_part(number, true));
    series(Series::RecordedUndated, 102, &|number| population.recorded_in_part(number, false));
    series(Series::OneName, 104, &|number| {
        let question = last_name_only(population.question(number)?);
        Some(Question { asked: perturb.apply(Fault::TypingError, number, &question.asked)?, ..question })
    });
    for (booked, space) in [(Series::Booked, ""), (Series::BookedUndated, ""), (Series::SpacedUndated, " ")] {
        series(booked, 105, &|number| {
            let (mut question, other) = (population.question(number)?, population.question(number + 1)?);
            let (surname, mut given) = (question.asked.names.pop()?, question.asked.names);
            given.insert((number % 2) as usize * given.len(), other.asked.names.first()?.clone());
            question.asked.names = [surname, given.join(" ")].map(|it| it.replace([' ', '-'], space)).into();
            question.asked.birth_date.take_if(|_| booked != Series::Booked);
            (given.len() > 1 && question.asked.names.iter().all(|it| it.is_ascii())).then_some(question)
        });
    }
    if each_origin > 0 {
        tasks.extend(of_each_origin(population, &perturb, each_origin, seed));
    }
    for (series, dated) in [(Series::Stranger, true), (Series::StrangerUndated, false)] {
        // Strangers are what nearly every search is about: four times as many.
        let strangers = (population.generated()..).filter_map(|number| population.question(number));
        tasks.extend(strangers.take(4 * each as usize).map(|question| Task {
            series,
            asked: pb::PersonQuery { birth_date: question.asked.birth_date.filter(|_| dated), ..question.asked },
            wanted: None,
            origin: Some(question.origin),
            script: question.script,
        }));
    }
    let strangers = (population.generated()..).filter_map(|number| population.question(number).map(last_name_only));
    tasks.extend(
        strangers.take(each as usize).map(|it| Task { wanted: None, ..Task::about(Series::StrangerOneName, 0, it) }),
    );
    let commonest = commonest_names(population, each);
    for (series, dated) in [(Series::Commonest, true), (Series::CommonestUndated, false)] {
        tasks.extend(commonest.iter().map(|question| Task {
            series,
            asked: pb::PersonQuery {
                birth_date: question.asked.birth_date.filter(|_| dated),
                ..question.asked.clone()
            },
            wanted: None,
            origin: Some(question.origin),
            script: question.script,
        }));
    }
    tasks.extend(linked.asked.iter().map(|asked| Task {
        series: Series::Linked(asked.set),
        asked: linked::question(&asked.record),
        wanted: asked.wanted.map(|place| population.generated() + place as u64),
        origin: None,
        script: Script::of(&asked.record.names),
    }));
    tasks
}

fn last_name_only(mut question: Question) -> Question {
    question.asked.names = Vec::from_iter(question.asked.names.pop());
    question
}

/// All generated persons: a step without a common divisor goes through them in an order that has nothing to do with how they
/// were made.
fn everybody(population: &Population, salt: u64) -> impl Iterator<Item = u64> {
    let (count, step) = (population.generated(), 7_919);
    (0..count).map(move |n| (n * step + salt) % count)
}

/// `each` dated questions with one fault for every origin, or as many as the store has persons for; the origins take turns,
/// for a baseline may answer the first questions alone.
fn of_each_origin(population: &Population, perturb: &Perturb, each: u64, seed: u64) -> Vec<Task> {
    let faults: Vec<Fault> =
        Fault::ALL.into_iter().filter(|fault| Series::Fault(*fault).has_one_fault_and_a_date()).collect();
    let mut made: BTreeMap<Origin, u64> = BTreeMap::new();
    let mut tasks = Vec::new();
    for number in everybody(population, 103) {
        let count = made.entry(population.origin(number)).or_default();
        if *count == each {
            continue;
        }
        let fault = Rng::new(seed, "fault", number).pick(&faults);
        let Some(question) = population.question(number) else { continue };
        let Some(asked) = perturb.apply(fault, number, &question.asked) else { continue };
        *count += 1;
        tasks.push((*count, Task::about(Series::EachOrigin, number, Question { asked, ..question })));
    }
    tasks.sort_by_key(|(turn, _)| *turn);
    tasks.into_iter().map(|(_, task)| task).collect()
}

/// The names that most persons bear, the commonest first, each as somebody asks who is not in the store.
fn commonest_names(population: &Population, count: u64) -> Vec<Question> {
    let first = population.generated();
    let strangers = (first..first + kinds::COUNTED).filter_map(|number| population.question(number));
    let mut commonest = kinds::commonest(strangers, |question| question.asked.names.join(" "));
    commonest.truncate(count as usize);
    commonest
}

/// What came out.
#[derive(Default)]
pub struct Outcome {
    pub by_series: BTreeMap<Series, Tally>,
    /// Of these the searches of strangers that show nobody: what nearly every search is.
    pub without_hit: BTreeMap<Series, Tally>,
    /// Dated questions with one fault, by origin; those of [`Series::EachOrigin`] too.
    pub by_origin: BTreeMap<Origin, Tally>,
    /// Dated questions with one fault, by script.
    pub by_script: BTreeMap<Script, Tally>,
    /// The highest weight left out, for each non-matching query and each query that left out the person sought.
    pub left_out_bits: BTreeMap<Series, Vec<i32>>,
    /// A few that were missed, and others that were shown: (series, asked, what came).
    pub missed: Vec<(Series, String, String)>,
    pub shown: Vec<(Series, String, String)>,
    /// Searches that show anybody but the person asked for, by what made the first of them be shown.
    pub reasons: BTreeMap<(Series, Reason), u64>,
    /// Searches that were cut short, by the limit and by how the name of the last candidate agrees that is shown.
    pub cuts: BTreeMap<(Series, String, &'static str), u64>,
    /// What each search took, in microseconds, and what it did.
    pub costs: Vec<(u128, String)>,
    /// Each answer as a line: what was asked, who is shown with which score, and a hash of the explanation.
    pub answers: Vec<String>,
}

/// What made a candidate be shown: how its date agrees, and the weakest agreement of its name.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reason {
    pub date: String,
    pub name: &'static str,
}

impl Reason {
    fn of(asked: &pb::PersonQuery, explanation: &pb::Explanation) -> Self {
        let has = |how: &str| explanation.tokens.iter().any(|token| token.how == how);
        let words = |text: &str| text.split([' ', '-']).filter(|word| !word.is_empty()).count();
        let answered: usize = explanation.tokens.iter().map(|token| words(&token.query)).sum();
        let asked: usize = asked.names.iter().map(|name| words(name)).sum();
        let name = if explanation.adjustments.iter().any(|taken| taken.what == explain::MISSING_PART) {
            if answered < asked { "the record lacks a part" } else { "the record has an extra part" }
        } else if answered < asked {
            "a part mismatches"
        } else if has(explain::TYPING_ERROR) {
            "a typing error"
        } else if has(explain::INITIAL) || has(explain::PREFIX) {
            "an initial"
        } else if has(explain::VARIANT) {
            "a variant"
        } else if has(explain::TRANSLITERATION) || has(explain::JOINED) {
            "transliterated or joined"
        } else {
            "exact match"
        };
        Self { date: explanation.date.clone(), name }
    }
}

impl Outcome {
    /// Files one tally entry everywhere it counts.
    pub fn file(&mut self, task: &Task, add: impl Fn(&mut Tally)) {
        add(self.by_series.entry(task.series).or_default());
        let has_one_fault = task.series.has_one_fault_and_a_date();
        if has_one_fault {
            add(self.by_script.entry(task.script).or_default());
        }
        if let Some(origin) = task.origin
            && (has_one_fault || task.series == Series::EachOrigin)
        {
            add(self.by_origin.entry(origin).or_default());
        }
    }
}

/// What this thread has used of the processor: others on the machine do not count, and neither do waits.
pub fn processor_time() -> Duration {
    let time = rustix::time::clock_gettime(rustix::time::ClockId::ThreadCPUTime);
    Duration::new(time.tv_sec as u64, time.tv_nsec as u32)
}

/// Who asks.
pub fn viewer() -> Viewer {
    let caller = Caller { country: "GB".into(), authority: "met".into(), system: "quality".into(), role: Role::Search };
    Viewer::new(caller, None)
}

/// Makes all searches in `view`.
pub fn evaluate(
    view: &dyn View,
    population: &Population,
    tasks: &[Task],
    profile: &pb::SearchProfile,
) -> Result<Outcome> {
    let mut outcome = Outcome::default();
    let labels = OneLabel::new();
    let viewer = viewer();
    for task in tasks {
        let query = pb::Query { person: Some(task.asked.clone()), ..Default::default() };
        let started = processor_time();
        let Ok(parsed) = query::parse(&query, YEAR, Normaliser::default()) else { continue };
        let mut batch = Batch::new(view, parsed.normaliser, &viewer, &labels, profile)?;
        let answer = batch.search(&parsed, SearchLimits::default())?;
        let took = processor_time() - started;
        let wanted = task.wanted.map(id);
        let policy = Policy::first_to_refer(&answer, wanted, batch.needs_second_look());
        let is_silent = answer.truncation.is_none() && answer.coincidences == 0;
        let missed = task.wanted.filter(|_| is_silent && !answer.found.iter().any(|found| Some(found.id) == wanted));
        let is_lost = missed.is_some_and(|number| {
            let forms = name_forms(&population.alert(number).identities.unwrap_or_default(), parsed.normaliser);
            parsed.persons.iter().any(|person| score::person::score(person, &forms, profile).is_some())
        });
        let has_wanted = |answer: &SearchAnswer| answer.found.iter().any(|found| Some(found.id) == wanted);
        if let Some(bits) = batch.left_out_bits().filter(|_| !has_wanted(&answer)) {
            let mut all = parsed.clone();
            all.persons.iter_mut().for_each(|person| person.with_coincidences = true);
            if wanted.is_none()
                || has_wanted(&batch.search(&all, SearchLimits { max_candidates: u32::MAX, except: None })?)
            {
                outcome.left_out_bits.entry(task.series).or_default().push(bits);
            }
        }
        outcome.file(task, |tally| {
            tally.add(&answer, wanted, took);
            tally.lost_by_index += u64::from(is_lost);
            policy.into_iter().for_each(|policy| tally.first_referred[policy as usize] += 1);
        });
        if wanted.is_none() && answer.found.is_empty() {
            outcome.without_hit.entry(task.series).or_default().add(&answer, wanted, took);
        }
        outcome.explain(population, task, &answer, is_lost);
        let counters = answer.counters;
        outcome.costs.push((took.as_micros(), format!("{}: {} {counters:?}", task.series.name(), text(&task.asked))));
        outcome.answers.push(line(task, &answer));
    }
    Ok(outcome)
}

/// An answer without what it cost.
fn line(task: &Task, answer: &SearchAnswer) -> String {
    let mut line = format!("{}: {} ->", task.series.name(), text(&task.asked));
    for found in &answer.found {
        let mut hasher = DefaultHasher::new();
        format!("{:?} {} {}", found.explanation, found.title, found.identity_kind).hash(&mut hasher);
        // Writing to a string cannot fail.
        let _ = write!(line, " {}={}/{:x}", found.id, found.score, hasher.finish());
    }
    let cut = answer.truncation.as_ref().map_or("-", |cut| cut.limit.as_str());
    line + &format!(", {} coincidences, cut by {cut}\n", answer.coincidences)
}

impl Outcome {
    fn explain(&mut self, population: &Population, task: &Task, answer: &SearchAnswer, is_lost: bool) {
        let (asked, wanted) = (text(&task.asked), task.wanted.map(id));
        if let Some(number) = task.wanted
            && !answer.found.iter().any(|found| Some(found.id) == wanted)
        {
            let known: Vec<String> = population
                .alert(number)
                .identities
                .unwrap_or_default()
                .identities
                .iter()
                .flat_map(|identity| &identity.names)
                .map(|form| alert_synth::query::name_parts(form).join(" "))
                .collect();
            let doubted = match answer.coincidences {
                0 if is_lost => " (lost by the index)",
                0 => "",
                _ => " (likely namesakes suppressed)",
            };
            let origin = task.origin.map(|origin| format!(" [{origin:?}]")).unwrap_or_default();
            self.missed.push((task.series, asked.clone(), known.join(" | ") + doubted + &origin));
        }
        if let (Some(cut), Some(last)) = (&answer.truncation, answer.found.last()) {
            let name = Reason::of(&task.asked, &last.explanation).name;
            *self.cuts.entry((task.series, cut.limit.clone(), name)).or_default() += 1;
        }
        for found in answer.found.iter().filter(|found| Some(found.id) != wanted).take(1) {
            let reason = Reason::of(&task.asked, &found.explanation);
            *self.reasons.entry((task.series, reason)).or_default() += 1;
            let how: Vec<String> = found
                .explanation
                .tokens
                .iter()
                .map(|token| format!("{}={}:{}", token.query, token.matched, token.how))
                .collect();
            let shown = format!("{} {} [{}] date {}", found.score, found.title, how.join(" "), found.explanation.date);
            self.shown.push((task.series, asked.clone(), shown));
        }
    }
}

/// Names and date of birth.
pub fn text(asked: &pb::PersonQuery) -> String {
    let date = asked.birth_date.unwrap_or_default();
    let part = |part: Option<u32>| part.map_or("-".into(), |part| part.to_string());
    format!("{} {}/{}/{}", asked.names.join(" "), part(date.year), part(date.month), part(date.day))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rare_origin_is_asked_about_as_often_as_a_common_one_and_counts_by_origin_alone() {
        let population = Population::new(1, 6_000, Default::default());
        let tasks = of_each_origin(&population, &Perturb::new(9), 10, 9);
        let mut outcome = Outcome::default();
        for task in &tasks {
            outcome.file(task, |tally| tally.add_ids(&[0], task.wanted, Duration::ZERO));
        }
        assert_eq!(outcome.by_origin[&Origin::Korean].asked, 10);
        assert!(outcome.by_origin.values().all(|tally| tally.asked == 10), "{:?}", outcome.by_origin);
        assert!(outcome.by_script.is_empty());
        let first: std::collections::BTreeSet<_> =
            tasks.iter().take(outcome.by_origin.len()).map(|task| task.origin).collect();
        assert_eq!(first.len(), outcome.by_origin.len(), "the origins take turns");
    }
}
