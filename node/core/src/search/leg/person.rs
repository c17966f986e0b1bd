//! Persons: goes through the lists of a query, and keeps what can reach the threshold.

use std::{
    cell::RefCell,
    cmp::{Ordering, Reverse},
    collections::{BTreeMap, BTreeSet, BinaryHeap},
    ops::{ControlFlow, RangeInclusive},
    rc::Rc,
    sync::Arc,
};

use foldhash::HashMap;

use super::{
    estimate::{Estimator, Promise},
    lists,
    plan::{self, Plan},
    words::Words,
};
use crate::{
    alert::{AlertId, Sight},
    pb,
    search::{
        explain,
        index::{
            form::{KnownNames, NameForm},
            key::{Head, Tail},
            lexicon::{self, Word},
            signature::{NameView, Nationality},
        },
        normalise::{
            date::{BirthDate, Date},
            name::{Class, Token, effective},
            sketch::Sketch,
        },
        query::PersonQuery,
        score::{
            coincidence,
            date::DateMatch,
            name::{Lacks, Naming},
            person::Scorer,
        },
        session::{ListKind, Session},
    },
    state::{ViewError, family::Family},
};

/// What a name promises at least in which nothing is missing on either side: a part takes 500.
const WHOLE_NAME: u32 = 9_600;
/// Bearers of a name are counted among so many of each list. Where that does not settle whether a candidate is a coincidence,
/// it is shown: of the many who sound like it, few are called so, or few have its gender and nationality.
const BEARERS_READ_MAX: u32 = 300;

/// Bearers are counted by their dates of birth: whoever has none may be any of the others. Those stand first in each
/// list, and of a common name nobody else would be counted.
const DATED: RangeInclusive<u16> = 1..=u16::MAX;

/// An alert that a person query may mean, by what its postings promise.
#[derive(Debug, Clone)]
pub struct Possible {
    /// The end of its key.
    pub tail: Tail,
    /// What its best posting promises.
    pub estimate: u32,
    /// Each thing that its postings promise, once, with how many others' names promise as much, whatever their dates.
    promises: Vec<(Promise, u32)>,
    /// It was met in a list of two names that was not read to its end: who has no third name of the query is one of more than were
    /// counted.
    pub is_of_many: bool,
    /// The names that promise so much, where postings spell them all and they are still to be judged.
    spelt: Option<Vec<SpeltName>>,
}

/// A name in a posting with what that says of the person.
#[derive(Debug, Clone, PartialEq, Eq)]
struct SpeltName {
    name: Vec<u8>,
    gender: u8,
    nationality: Nationality,
}

impl Possible {
    /// Adds the names of a posting.
    fn spell(&mut self, signature: NameView<'_>) {
        let Some(known) = &mut self.spelt else { return };
        if signature.spelt().next().is_none() {
            self.spelt = None;
            return;
        }
        for name in signature.spelt() {
            let (gender, nationality) = (signature.gender(), signature.nationality());
            if !known.iter().any(|known| (&*known.name, known.gender, known.nationality) == (name, gender, nationality))
            {
                known.push(SpeltName { name: name.to_vec(), gender, nationality });
            }
        }
    }

    /// How many others bear the name that goes with a date that agrees like this.
    pub fn bearers(&self, date: DateMatch) -> u32 {
        let of_date = self.promises.iter().filter(|(promise, _)| promise.date == date);
        let any = self.promises.iter().map(|(_, bearers)| *bearers).min();
        of_date.map(|(_, bearers)| *bearers).min().or(any).unwrap_or(0)
    }

    /// Some name of it may be believed, as far as postings tell: `false` needs no record.
    pub fn may_be_believed(&self, profile: &pb::SearchProfile) -> bool {
        self.promises.iter().any(|(promise, bearers)| {
            let naming = match promise {
                _ if !promise.lacks.is_nothing() => Naming::SomeOfSeveral,
                Promise { name: WHOLE_NAME.., .. } => Naming::Same,
                _ => Naming::Near,
            };
            !coincidence::is_likely(promise.date, naming, *bearers, profile)
        })
    }
}

/// Who is to be read first is the greatest: by what it promises, then as postings are ordered.
struct Turn(Possible);

impl Turn {
    fn key(&self) -> (u32, Reverse<(u8, u64, AlertId)>) {
        (self.0.estimate, Reverse(self.0.tail.order()))
    }
}

impl Ord for Turn {
    fn cmp(&self, other: &Self) -> Ordering {
        self.key().cmp(&other.key())
    }
}

impl PartialOrd for Turn {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Turn {
    fn eq(&self, other: &Self) -> bool {
        self.key() == other.key()
    }
}

impl Eq for Turn {}

/// Alerts whose postings promise enough.
pub struct Candidates {
    /// Best promise first, then priority, newest, id.
    waiting: BinaryHeap<Turn>,
    /// How many lack the same of the query's names.
    lacking: BTreeMap<Lacks, u32>,
    /// How many names the query has.
    names: u32,
}

impl Candidates {
    /// The one that promises most. Names that postings spell are judged before: half of them are not worth what they
    /// promise, and a record is read for none of these.
    pub fn next(&mut self, session: &mut Session<'_>, query: &PersonQuery, scorer: &Scorer<'_>) -> Option<Possible> {
        while let Some(Turn(mut first)) = self.waiting.pop() {
            if first.spelt.is_none() || !first.may_be_believed(session.profile) {
                return Some(first);
            }
            if !session.may_judge() {
                return None;
            }
            self.judge(&mut first, session, query, scorer);
            if first.estimate >= scorer.threshold() {
                self.waiting.push(Turn(first));
            }
        }
        None
    }

    /// Puts what the spelt names are worth in the place of what they promised.
    fn judge(&self, possible: &mut Possible, session: &mut Session<'_>, query: &PersonQuery, scorer: &Scorer<'_>) {
        let names = possible.spelt.take().unwrap_or_default();
        let is_of_many = possible.is_of_many;
        let forms = names.iter().filter_map(|name| {
            let tokens = session.names.borrow_mut().spelt(&name.name)?;
            Some(form_of(tokens, query, name.gender, name.nationality))
        });
        let judge = |form: NameForm| {
            let (estimate, lacks) = (scorer.score(&form), scorer.lacks(&form));
            let promise = Promise { estimate, name: estimate, date: DateMatch::NotAsked, contradicts: false, lacks };
            (promise, self.others_lacking(is_of_many, lacks))
        };
        let reaches = |promise: &(Promise, u32)| promise.0.estimate >= scorer.threshold();
        possible.promises = forms.map(judge).filter(reaches).collect();
        possible.estimate = possible.promises.iter().map(|(promise, _)| promise.estimate).max().unwrap_or(0);
    }

    /// Counts who lacks what, each by the name that promises most.
    fn count_lacking(&mut self, possible: &mut [Possible]) {
        for possible in possible.iter() {
            let promises = possible.promises.iter().map(|(promise, _)| promise);
            let best = promises.max_by_key(|promise| (promise.lacks.is_nothing(), promise.estimate));
            if let Some(best) = best.filter(|best| !best.lacks.is_nothing()) {
                *self.lacking.entry(best.lacks).or_default() += 1;
            }
        }
        for possible in possible {
            for (promise, others) in possible.promises.iter_mut().filter(|(promise, _)| !promise.lacks.is_nothing()) {
                *others = self.others_lacking(possible.is_of_many, promise.lacks);
            }
        }
    }

    /// How many others lack the same. `is_of_many`: see [`Possible`].
    pub fn others_lacking(&self, is_of_many: bool, lacks: Lacks) -> u32 {
        let has = self.names.saturating_sub(lacks.names.count_ones());
        match self.lacking.get(&lacks) {
            _ if is_of_many && !lacks.is_nothing() && has <= 2 => u32::MAX,
            count => count.map_or(0, |count| count.saturating_sub(1)),
        }
    }
}

/// Gathers them.
pub fn gather(session: &mut Session<'_>, query: &PersonQuery, scorer: &Scorer<'_>) -> Result<Candidates, ViewError> {
    let (mut found, mut places) = (Vec::<Possible>::new(), HashMap::<AlertId, usize>::default());
    let planned = plan::plan(query);
    // Whoever was born on the day is judged in the list of the day, and passed over in the others.
    let is_by_day = !lists::are_of_neighbours(query, &planned);
    let known = Rc::clone(&session.names);
    let words = Words::new(scorer, &known);
    let mut estimators = Vec::new();
    for head in session.heads() {
        let mut plan = planned.clone();
        if lists::are_of_neighbours(query, &plan) {
            expand(session, head, query, &mut plan)?;
        }
        let words = Some(&words).filter(|_| !query.birth_date.is_known());
        let estimator = Estimator::new(query, &plan, session.profile, words);
        for list in lists::lists(head, query, &plan, session.profile) {
            let mut left = list.postings_max;
            let mut met = Vec::new();
            session.scan(list.family, &list.prefix, list.years, list.kind, &mut |tail, value| {
                let promise = |signature| {
                    let is_passed_over = match list.family {
                        Family::Born => !estimator.is_led_to(signature),
                        _ => is_by_day && is_born_on(query.birth_date, signature),
                    };
                    let promise = if is_passed_over { None } else { estimator.promise(signature) }?;
                    // A posting that does not say all dates, as an organisation's, promises an exact one beside any.
                    let is_of_the_day = promise.date == DateMatch::Exact && query.birth_date.is_full();
                    (!is_of_the_day || keeps_its_promise(query, signature, scorer, &known)).then_some(promise)
                };
                if let Some((signature, promise)) = NameView::new(value).and_then(|name| Some((name, promise(name)?))) {
                    let place = *places.entry(tail.id).or_insert_with(|| {
                        let spelt = (!query.birth_date.is_known()).then(Vec::new);
                        found.push(Possible { tail, estimate: 0, promises: Vec::new(), is_of_many: false, spelt });
                        found.len() - 1
                    });
                    let possible = &mut found[place];
                    met.push(place);
                    possible.spell(signature);
                    possible.estimate = possible.estimate.max(promise.estimate);
                    if !possible.promises.iter().any(|(known, _)| *known == promise) {
                        possible.promises.push((promise, 0));
                    }
                }
                left -= 1;
                if left == 0 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
            })?;
            if left == 0 {
                met.into_iter().for_each(|place| found[place].is_of_many = true);
            }
        }
        estimators.push((head, estimator.by_class()));
    }
    let names = planned.tokens.len() as u32;
    let mut candidates = Candidates { waiting: BinaryHeap::new(), lacking: BTreeMap::new(), names };
    if !query.with_coincidences {
        count_bearers(session, &planned, &estimators, &mut found)?;
        candidates.count_lacking(&mut found);
    }
    candidates.waiting = found.into_iter().map(Turn).collect();
    Ok(candidates)
}

/// The posting has this date of birth and no other.
fn is_born_on(day: Date, signature: NameView<'_>) -> bool {
    let Some(mut dates) = signature.dates() else { return false };
    dates.next().is_some_and(|birth| birth.date == day) && dates.next().is_none()
}

/// Whether one of the names that go with the very date is worth what it promises, where the posting spells them: the many who merely might
/// be heard alike are not read.
fn keeps_its_promise(
    query: &PersonQuery,
    signature: NameView<'_>,
    scorer: &Scorer<'_>,
    known: &RefCell<KnownNames>,
) -> bool {
    let reaches = |tokens| {
        scorer.score(&form_of(tokens, query, signature.gender(), signature.nationality())) >= scorer.threshold()
    };
    let mut names = signature.spelt().peekable();
    names.peek().is_none() || names.any(|name| known.borrow_mut().spelt(name).is_none_or(reaches))
}

/// A name of somebody who was born when the query says.
fn form_of(tokens: Arc<[Token]>, query: &PersonQuery, gender: u8, nationality: Nationality) -> NameForm {
    let (date, year_to) = (query.birth_date, query.birth_date.year);
    NameForm {
        tokens,
        dates: vec![BirthDate { date, year_to }],
        identity_kind: String::new(),
        gender,
        nationalities: match nationality {
            Nationality::Only(known) => vec![known],
            _ if nationality.agrees(&query.nationalities) == Some(true) => query.nationalities.clone(),
            _ => Vec::new(),
        },
        is_organisation: false,
        is_generated: false,
    }
}

/// Counts for each promise how many others bear the name, as far as it decides: no more than make it a coincidence, however its
/// date agrees.
fn count_bearers(
    session: &mut Session<'_>,
    plan: &Plan,
    estimators: &[(Head, Estimator<'_>)],
    possible: &mut [Possible],
) -> Result<(), ViewError> {
    let profile = session.profile;
    let mut doubts = Doubts::default();
    for (promise, _) in possible.iter().flat_map(|possible| &possible.promises) {
        let whole = promise.name >= WHOLE_NAME;
        if let Some(enough) = coincidence::bearers_enough(promise.date, whole, profile) {
            doubts.add(promise, enough);
        }
    }
    let mut bearers = Bearers::default();
    let mut read = BTreeSet::new();
    let mut count = |list: lists::BearersList, estimator: &Estimator<'_>, doubts: &mut Doubts| {
        if !doubts.are_open(list.name_max) || !read.insert(list.prefix.clone()) {
            return Ok(());
        }
        let mut left = BEARERS_READ_MAX;
        session.scan(Family::NamePair, &list.prefix, Some(DATED), ListKind::Planned, &mut |tail, value| {
            left -= 1;
            let Some(signature) = NameView::new(value) else { return ControlFlow::Continue(()) };
            let name = estimator.name(signature).parts;
            let bearer = Bearer { name, contradicts: estimator.contradicts(signature) };
            if bearers.count(tail.id, Subject::of(tail.id, signature), bearer) {
                doubts.settle(&bearer);
            }
            if left > 0 && doubts.are_open(list.name_max) { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })
    };
    // Whoever bears the whole name bears the two parts of it that say most.
    for (head, estimator) in estimators {
        for list in lists::of_whole_bearers(*head, plan) {
            count(list, estimator, &mut doubts)?;
        }
    }
    doubts.settle_from(WHOLE_NAME);
    for (head, estimator) in estimators {
        for list in lists::of_bearers(*head, plan, profile) {
            count(list, estimator, &mut doubts)?;
        }
    }
    let bearers = bearers.sorted();
    for possible in possible {
        for (promise, others) in &mut possible.promises {
            *others = bearers.others(possible.tail.id, promise);
        }
    }
    Ok(())
}

/// What must be known of how many bear a name.
#[derive(Default)]
struct Doubts(Vec<Doubt>);

struct Doubt {
    bearer: Bearer,
    /// So many more who promise as much, the candidate itself among them, make it a coincidence.
    left: u32,
}

impl Doubts {
    fn add(&mut self, promise: &Promise, enough: u32) {
        let bearer = Bearer { name: promise.name, contradicts: promise.contradicts };
        // The candidate is among its name's bearers.
        let left = enough + 1;
        match self.0.iter_mut().find(|doubt| doubt.bearer == bearer) {
            Some(doubt) => doubt.left = doubt.left.max(left),
            None => self.0.push(Doubt { bearer, left }),
        }
    }

    /// Counts a bearer for all that it is one for.
    fn settle(&mut self, bearer: &Bearer) {
        self.0.retain_mut(|doubt| {
            doubt.left -= u32::from(bearer.is_like(&doubt.bearer));
            doubt.left > 0
        });
    }

    /// Everybody who promises so much by their name has been counted.
    fn settle_from(&mut self, name_min: u32) {
        self.0.retain(|doubt| doubt.bearer.name < name_min);
    }

    /// Something is not known yet that bearers who promise no more than `name_max` can tell.
    fn are_open(&self, name_max: u32) -> bool {
        self.0.iter().any(|doubt| doubt.bearer.name <= name_max)
    }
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

/// In how many visible alerts the rarest of a name's parts stands.
pub fn rarest_part(session: &mut Session<'_>, name: &[Token]) -> Result<u64, ViewError> {
    let mut rarest = u64::MAX;
    for token in effective(name) {
        rarest = rarest.min(session.alerts_with(Word::of(token))?);
    }
    Ok(rarest)
}

/// What one alert promises by its names alone.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Bearer {
    name: u32,
    /// Gender or nationality are others than the query's.
    contradicts: bool,
}

impl Bearer {
    /// Could be meant as well as `other`: whoever has the query's gender and nationality is confused with their like alone.
    fn is_like(&self, other: &Self) -> bool {
        self.name >= other.name && (other.contradicts || !self.contradicts)
    }
}

/// Whom an alert is about, as far as bearers of one name go: whoever is called so and was born on the same day is taken
/// for the same person. Somebody sought by three authorities would be a coincidence of himself otherwise.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Subject {
    Born(BirthDate),
    /// The posting does not say when.
    Of(AlertId),
}

impl Subject {
    fn of(id: AlertId, signature: NameView<'_>) -> Self {
        signature.dates().and_then(|mut dates| dates.next()).map_or(Self::Of(id), Self::Born)
    }
}

/// How many persons promise how much by their names alone.
#[derive(Default)]
struct Bearers {
    alerts: HashMap<AlertId, Subject>,
    persons: HashMap<Subject, Bearer>,
}

impl Bearers {
    /// `true` when the person was not counted before.
    fn count(&mut self, id: AlertId, subject: Subject, bearer: Bearer) -> bool {
        let before = self.persons.len();
        let subject = *self.alerts.entry(id).or_insert(subject);
        let best = self.persons.entry(subject).or_insert(bearer);
        best.name = best.name.max(bearer.name);
        best.contradicts &= bearer.contradicts;
        self.persons.len() > before
    }

    fn sorted(self) -> Promises {
        let sorted = |of: &dyn Fn(&Bearer) -> bool| {
            let mut promises: Vec<u32> =
                self.persons.values().filter(|bearer| of(bearer)).map(|bearer| bearer.name).collect();
            promises.sort_unstable();
            promises
        };
        Promises { all: sorted(&|_| true), agreeing: sorted(&|bearer| !bearer.contradicts), counted: self }
    }
}

/// [`Bearers`], counted.
struct Promises {
    counted: Bearers,
    all: Vec<u32>,
    /// Of those whose gender and nationality do not contradict the query.
    agreeing: Vec<u32>,
}

impl Promises {
    /// How many others promise at least as much by their names, and could be meant as well as this one.
    fn others(&self, id: AlertId, promise: &Promise) -> u32 {
        let promises = if promise.contradicts { &self.all } else { &self.agreeing };
        let at_least = promises.len() - promises.partition_point(|other| *other < promise.name);
        let bearer = Bearer { name: promise.name, contradicts: promise.contradicts };
        let itself = self.counted.alerts.get(&id).and_then(|subject| self.counted.persons.get(subject));
        at_least as u32 - u32::from(itself.is_some_and(|itself| itself.is_like(&bearer)))
    }
}
