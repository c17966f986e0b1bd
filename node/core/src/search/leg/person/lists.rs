//! The posting lists that a person query scans: by date of birth, by blocking key and day, by pair of blocking keys and
//! year, and by a single blocking key.

use std::{cmp::Reverse, collections::BTreeSet, iter::once, ops::RangeInclusive};

use foldhash::HashSet;
use smallvec::SmallVec;

use super::plan::{Plan, PlannedToken, Split};
use crate::{
    pb,
    search::{
        index::{
            THREE_TOKENS_MAX,
            key::{Head, with_year},
            lexicon::Word,
        },
        normalise::{
            date::Date,
            name::{Class, Role},
            phonetic::key,
            written::{self, JOINED_MAX},
        },
        query::PersonQuery,
        score::{assign::Places, spacing::is_initials},
        session::{ListKind, Session},
    },
    state::{ViewError, family::Family},
};

/// One list to scan: the postings under `prefix`, from the first year of the window to its last.
pub(crate) struct List {
    pub family: Family,
    pub prefix: Vec<u8>,
    pub years: Window,
    /// So many of its postings say enough.
    pub postings_max: u64,
    pub kind: ListKind,
    pub purpose: Purpose,
    /// The [key](Self::key) of an earlier list. If that was read to its end, this list adds nothing.
    pub covered_by: Option<Vec<u8>>,
}

/// Why a list is read.
#[derive(PartialEq, Eq)]
pub(crate) enum Purpose {
    Search,
    /// To find a rare name with another date of birth. The postings count only if the list ends within its cap.
    RarePair,
    /// To find records whose other names match under no key that is looked up. Skipped if this token is common.
    RareToken(Word),
    /// To find records whose names are both spelt otherwise. The postings count only if the list ends within its cap.
    RareSpelling,
}

impl List {
    /// The prefix and the first year.
    pub fn key(&self) -> Vec<u8> {
        self.years.iter().fold(self.prefix.clone(), |prefix, years| with_year(prefix, *years.start()))
    }

    /// How many postings to read. Lists for rare names use only the budget that is left, and never truncate a search.
    pub fn postings_max(&self, session: &mut Session<'_>) -> Result<u64, ViewError> {
        Ok(match &self.purpose {
            Purpose::Search => self.postings_max,
            Purpose::RareToken(word) if session.alerts_with(word.clone())? > self.postings_max / POSTINGS_PER_ALERT => {
                0
            }
            _ => self.postings_max.min(session.postings_left()),
        })
    }

    /// Without a date, whoever is found by it alone has a misspelt name, or one name of several.
    pub fn is_lesser(&self) -> bool {
        self.kind == ListKind::Neighbours || self.family == Family::NameOne
    }
}

/// A pair of names with fewer postings than this is read for all dates of birth.
const RARE_PAIR_MAX: u64 = 24;
/// Without a date, all records with a query token are read if at most this many alerts have it.
const RARE_TOKEN_MAX: u64 = 200;
/// The same beside two letters that may be a name or initials: ED SMITH, AJ SMITH.
const BESIDE_INITIALS_MAX: u64 = 2_000;
/// A token's list also has its other spellings, and one posting for each year of a range.
const POSTINGS_PER_ALERT: u64 = 3;
/// The records with another spelling of a query token are scored if there are fewer than this.
const RARE_SPELLING_MAX: u64 = 32;

/// Most postings of one name and year that are read beside a date.
const DOUBTFUL_MAX: u64 = 100;
/// The same of one name without a date of birth: of these nothing but the other name tells who is meant.
const UNDATED_MAX: u64 = 1_000;

/// Most postings of two names where three and more are asked for, and no year: whoever has a third is in a list of three, and whoever
/// has not is one of many.
const PAIR_MAX: u64 = 50;

/// Most postings of BEN or ABDUL beside another name, as the first half of a joined one. Who has the second half too is in its lists: left are those
/// who have a typing error in that, besides writing the name in two.
const FIRST_HALF_MAX: u64 = 200;

/// A token with fewer splits has under seven letters, and is rarely a compound.
const COMPOUND_SPLITS_MIN: usize = 4;

/// The lists of a query, the most selective first.
pub(crate) fn lists(head: Head, query: &PersonQuery, plan: &Plan, profile: &pb::SearchProfile) -> Vec<List> {
    let is_all_asked = query.with_coincidences || profile.coincidence_ppm_max == 0 || plan.tokens.len() < 2;
    let date = query.birth_date;
    let is_by_three = !is_all_asked && !date.is_known() && has_three_names(query, plan);
    let mut of_whole_name: Vec<_> =
        if is_by_three { of_three_telling(head, plan) } else { of_namesakes(head, plan, true) };
    // Who is asked for by one name may have others.
    if let [token] = plan.tokens.as_slice() {
        of_whole_name.push(head.name_one(token.class));
    }
    let mut lists =
        Lists { head, is_all_asked, is_by_three, of_whole_name, seen: HashSet::default(), lists: Vec::new() };
    if date.is_known() {
        lists.by_date(query, plan);
        lists.by_rare_pair(plan);
    }
    if date.is_full() && plan.tokens.len() > 1 {
        lists.by_pair_beside_date(plan, &windows(date, query.other_birth_date));
    } else {
        if is_by_three {
            lists.by_three(plan);
        }
        lists.by_pair(query, plan, &windows(date, query.other_birth_date));
    }
    if let [token] = plan.tokens.as_slice() {
        // What is a particle in one script is a name in another: DU WEI is 杜伟.
        for particle in query.tokens.iter().filter(|token| token.role == Role::Particle) {
            lists.pair(token.class, particle.class(), &windows(date, query.other_birth_date), true);
        }
        let windows = consistent_years(date);
        for class in token.classes() {
            lists.windows(Family::NameOne, lists.head.name_one(class), &windows, true);
        }
        for class in &token.expansions {
            lists.windows(Family::NameOne, lists.head.name_one(*class), &windows, false);
        }
    }
    if !date.is_full() && plan.tokens.len() > 1 {
        lists.by_one_of_several(query, plan);
    }
    if (2..=3).contains(&plan.tokens.len()) {
        lists.by_alternates(date, plan);
    }
    lists.lists
}

/// Longer names have more threes than lists may be sought: they are sought by two.
const BY_THREE_MAX: usize = 8;

/// It has names that its own record has no lists of three for. Its many threes are sought with one name in another spelling at most, and none under a nickname, a
/// misspelling or a half.
fn is_long(plan: &Plan) -> bool {
    plan.tokens.len() > THREE_TOKENS_MAX
}

/// It has three names at least that few leave out, as SINGH and BEGUM are, and lists of three lead to whoever has all.
fn has_three_names(query: &PersonQuery, plan: &Plan) -> bool {
    let stated = plan.tokens.iter().filter(|token| !query.tokens[token.at].is_customary());
    // Where its record has ABDULRAHMAN and ABDULAZIZ in halves, none of its threes may be the query's.
    let has_joined = || plan.tokens.iter().flat_map(|token| &token.splits).any(|split| split.respelt.is_some());
    let is_too_long = plan.tokens.len() > BY_THREE_MAX || is_long(plan) && has_joined();
    !is_too_long && stated.count() >= 3
}

/// The lists that have everybody of the whole name, where it has three parts and more; of a long one, those who have it in the same order.
fn of_three_telling(head: Head, plan: &Plan) -> Vec<Vec<u8>> {
    let end = plan.tokens.get(THREE_TOKENS_MAX).map_or(usize::MAX, |token| token.at);
    let mut telling = plan.most_telling(plan.tokens.len());
    telling.retain(|token| token.at < end);
    let [a, b, c, ..] = telling[..] else { return Vec::new() };
    let other = |token: &PlannedToken| token.other_reading.unwrap_or(token.class);
    vec![head.name_three([a, b, c].map(|token| token.class)), head.name_three([a, b, c].map(other))]
}

/// Some lists are those of names in use one typing error from the query's. By a birthday none is: whoever was born on it is gone
/// through, whatever the name, and postings tell whose is near.
pub(crate) fn are_of_neighbours(query: &PersonQuery, plan: &Plan) -> bool {
    !query.birth_date.is_a_birthday() || plan.tokens.len() < 2
}

/// Years of birth that lists are gone through for; `None` = all of them.
type Window = Option<RangeInclusive<u16>>;

/// The pair lists with the query's namesakes. The two most selective tokens lead to everyone with the whole name.
/// Unless `is_whole`, the lists of the other pairs and of single names follow.
pub(crate) fn of_namesakes(head: Head, plan: &Plan, is_whole: bool) -> Vec<Vec<u8>> {
    let alone = |class: Class| [Class::NONE, Class::NO_NAME].map(|none| (class, none));
    let mut lists: Vec<(Class, Class)> = match plan.most_telling(2).as_slice() {
        [a, b] => {
            // KHAN KHAN is also whoever is called KHAN alone.
            let alone = alone(a.class).into_iter().filter(|_| a.class == b.class);
            [(a.class, b.class)].into_iter().chain(a.other_reading.zip(b.other_reading)).chain(alone).collect()
        }
        one => one.iter().flat_map(|only| alone(only.class)).collect(),
    };
    if !is_whole {
        lists.extend(pairs(plan).into_iter().chain(plan.tokens.iter().flat_map(|token| alone(token.class))));
    }
    let mut seen = HashSet::default();
    lists.into_iter().map(|(a, b)| head.name_pair(a, b)).filter(|prefix| seen.insert(prefix.clone())).collect()
}

/// Each two names of the query.
fn pairs(plan: &Plan) -> BTreeSet<(Class, Class)> {
    let mut pairs = BTreeSet::new();
    for (at, a) in plan.tokens.iter().enumerate() {
        for b in &plan.tokens[at + 1..] {
            pairs.insert((a.class, b.class));
            // Two tokens of another script: each under its second reading.
            pairs.extend(a.other_reading.zip(b.other_reading));
        }
    }
    pairs
}

/// The years that pairs are sought under, in the order of their keys: unknown, and near the query's.
fn windows(date: Date, other: Date) -> Vec<Window> {
    // A date that is read in two centuries may have its wrong digit in any year.
    if date.year == 0 || other.is_known() {
        return vec![None];
    }
    vec![Some(0..=0), Some(date.year - 1..=date.year + 1)]
}

/// The years of the records that allow this date: none recorded, and its own.
fn consistent_years(date: Date) -> Vec<Window> {
    if date.year == 0 { vec![None] } else { vec![Some(0..=0), Some(date.year..=date.year)] }
}

struct Lists {
    head: Head,
    /// No list is cut.
    is_all_asked: bool,
    /// Whoever has three names of the query has lists of their own.
    is_by_three: bool,
    /// Prefixes of the lists that have everybody of the whole name.
    of_whole_name: Vec<Vec<u8>>,
    /// Families and prefixes with the first year of the window; `None` = all years.
    seen: HashSet<(Family, u128, Option<u16>)>,
    lists: Vec<List>,
}

impl Lists {
    fn add(&mut self, family: Family, prefix: Vec<u8>, years: Window, planned: bool) {
        let first = years.as_ref().map(|years| *years.start());
        // The prefixes of a family have one length, below sixteen bytes.
        let list = prefix.iter().fold(0, |list, byte| list << 8 | u128::from(*byte));
        if !self.seen.contains(&(family, list, None)) && self.seen.insert((family, list, first)) {
            let kind = if !planned {
                ListKind::Neighbours
            } else if years.is_none() && self.of_whole_name.contains(&prefix) {
                ListKind::OfWholeName
            } else {
                ListKind::Planned
            };
            let covered_by = (family == Family::NamePair && years.is_some()).then(|| prefix.clone());
            let (postings_max, purpose) = (u64::MAX, Purpose::Search);
            self.lists.push(List { family, prefix, years, postings_max, kind, purpose, covered_by });
        }
    }

    /// Each pair of names, whatever the date. Most pairs are rare, so this replaces the lookups by year.
    fn by_rare_pair(&mut self, plan: &Plan) {
        self.lists.extend(pairs(plan).into_iter().map(|(a, b)| List {
            family: Family::NamePair,
            prefix: self.head.name_pair(a, b),
            years: None,
            postings_max: RARE_PAIR_MAX,
            kind: ListKind::Planned,
            purpose: Purpose::RarePair,
            covered_by: None,
        }));
    }

    /// Records with one of the query's names. No pair list has them if the other name is abbreviated, or is spelt with
    /// other consonants.
    fn by_one_of_several(&mut self, query: &PersonQuery, plan: &Plan) {
        let is_abbreviated = |token: &&PlannedToken| is_initials(&query.tokens[token.at]);
        let names = plan.tokens.len() - plan.tokens.iter().filter(is_abbreviated).count();
        // Only the list of one name leads to JEAN CLAUDE VERRIER from JC VERRIER, or from a surname that is cut.
        let is_needed = names == 1 || query.names_may_be_cut && names == 2;
        let may_be_initials = plan.tokens.len() == 2
            && query
                .tokens
                .iter()
                .any(|token| token.original.len() == 2 && token.original.is_ascii() && token.role == Role::Name);
        for token in plan.most_telling(BY_THREE_MAX).iter().filter(|token| !is_abbreviated(token)) {
            let before = self.lists.len();
            let windows = consistent_years(query.birth_date);
            self.windows(Family::NameOne, self.head.name_one(token.class), &windows, is_needed);
            for list in self.lists[before..].iter_mut().filter(|_| !is_needed) {
                list.purpose = Purpose::RareToken(Word::of(&query.tokens[token.at]));
                list.postings_max =
                    POSTINGS_PER_ALERT * if may_be_initials { BESIDE_INITIALS_MAX } else { RARE_TOKEN_MAX };
            }
        }
    }

    /// Records with another spelling of a name. Another romanisation often changes all names.
    fn by_alternates(&mut self, date: Date, plan: &Plan) {
        let windows = consistent_years(date);
        let before = self.lists.len();
        for class in plan.tokens.iter().flat_map(|token| &token.alternates) {
            self.windows(Family::NameOne, self.head.name_one(*class), &windows, false);
        }
        for list in &mut self.lists[before..] {
            (list.purpose, list.postings_max) = (Purpose::RareSpelling, RARE_SPELLING_MAX);
        }
    }

    /// Who bears one name of the query and was born in that year; 0 = who has no recorded date. Other lists lead to those whose date agrees in full, or who bear two
    /// names: left are those whose other name is merely near, and whose date agrees in part.
    fn doubtful(&mut self, class: Class, year: u16) {
        let before = self.lists.len();
        self.add(Family::NameOne, self.head.name_one(class), Some(year..=year), true);
        let most = if year == 0 { UNDATED_MAX } else { DOUBTFUL_MAX };
        for list in self.lists[before..].iter_mut().filter(|_| !self.is_all_asked) {
            list.postings_max = most;
        }
    }

    fn windows(&mut self, family: Family, prefix: Vec<u8>, windows: &[Window], planned: bool) {
        for window in windows {
            self.add(family, prefix.clone(), window.clone(), planned);
        }
    }

    fn date(&mut self, date: Date, class: Class, planned: bool) {
        self.day(class, date, Some(date.year..=date.year), planned);
    }

    /// Born on the date's day and month, in those years.
    fn day(&mut self, class: Class, date: Date, years: Window, planned: bool) {
        self.add(Family::NameDay, self.head.name_day(class, date), years, planned);
    }

    fn pair(&mut self, a: Class, b: Class, windows: &[Window], planned: bool) {
        self.windows(Family::NamePair, self.head.name_pair(a, b), windows, planned);
    }

    /// Two of several names: beyond the first, whoever has no third is a coincidence.
    fn two_of_several(&mut self, a: Class, b: Class, windows: &[Window]) {
        let before = self.lists.len();
        self.pair(a, b, windows, true);
        if self.is_by_three {
            self.lists[before..].iter_mut().for_each(|list| list.postings_max = PAIR_MAX);
        }
    }

    /// Everybody who has three names of the query, one of them perhaps in another spelling.
    fn by_three(&mut self, plan: &Plan) {
        let mut three = |names: [Class; 3], planned: bool| {
            self.add(Family::NamePair, self.head.name_three(names), None, planned);
        };
        let tokens = &plan.tokens;
        let is_long = is_long(plan);
        let classes = |token: &PlannedToken| -> SmallVec<[Class; 8]> {
            if is_long { once(token.class).chain(token.other_reading).collect() } else { token.classes().collect() }
        };
        for (at, a) in tokens.iter().enumerate() {
            for (next, b) in tokens.iter().enumerate().skip(at + 1) {
                for c in &tokens[next + 1..] {
                    for (x, y) in classes(a).into_iter().flat_map(|x| classes(b).into_iter().map(move |y| (x, y))) {
                        classes(c).into_iter().for_each(|z| three([x, y, z], true));
                    }
                    for [one, x, y] in [[a, b, c], [b, a, c], [c, a, b]] {
                        let (spellings, misspelt) =
                            if is_long { (&one.alternates, None) } else { (&one.variants, Some(&one.expansions)) };
                        spellings.iter().for_each(|class| three([*class, x.class, y.class], true));
                        misspelt.into_iter().flatten().for_each(|class| three([*class, x.class, y.class], false));
                    }
                }
            }
        }
        // Neighbours as one, and halves of one, beside two others.
        let joins = plan.joins.iter().chain(&plan.contractions).map(|(run, class)| (*class, *run));
        let halves = tokens.iter().flat_map(|token| token.splits.iter().map(|split| (token.at, split.halves)));
        let halves = halves.flat_map(|(at, halves)| halves.map(|half| (half, Places::one(at))));
        for (class, run) in joins.chain(halves.filter(|_| !is_long)) {
            let others: Vec<&PlannedToken> = tokens.iter().filter(|other| !run.has(other.at)).collect();
            for (at, x) in others.iter().enumerate() {
                others[at + 1..].iter().for_each(|y| three([class, x.class, y.class], true));
            }
        }
    }

    /// The date itself, whatever the name, or under every class that the query can mean; what is near it, under own classes alone, because a wrong
    /// date leaves no room for a wrong name.
    fn by_date(&mut self, query: &PersonQuery, plan: &Plan) {
        let date = query.birth_date;
        let telling = plan.most_telling(match plan.tokens.len() {
            // A single name has its own lists for these years, without a cap.
            1 => 0,
            // The record may lack any one of three.
            3 => 3,
            _ => 2,
        });
        if date.is_a_birthday() {
            self.add(Family::Born, self.head.born(date), None, true);
        } else {
            self.date_by_class(date, plan);
        }
        if date.is_full() {
            self.near_full_date(date, plan, &telling);
        } else {
            for token in &plan.tokens {
                for partial in date.partials() {
                    self.date(partial, token.class, true);
                }
            }
            for token in telling {
                self.doubtful(token.class, 0);
                self.doubtful(token.class, date.year);
            }
        }
    }

    fn date_by_class(&mut self, date: Date, plan: &Plan) {
        for token in &plan.tokens {
            for class in token.classes().chain(token.variants.iter().copied()) {
                self.date(date, class, true);
            }
            for class in token.splits.iter().flat_map(|split| split.halves) {
                self.date(date, class, true);
            }
            for class in &token.expansions {
                self.date(date, *class, false);
            }
        }
        for (_, class) in &plan.joins {
            self.date(date, *class, true);
        }
    }

    /// The same day in another year, day and month swapped, what a registry makes of a date that it does not know in full, one
    /// wrong digit. What lies in the same year is in one list: all of that year who bear one of the two names that say most.
    fn near_full_date(&mut self, date: Date, plan: &Plan, telling: &[&PlannedToken]) {
        let same_year: Vec<Date> = date.swapped().into_iter().chain(date.partials()).collect();
        let year_only = Date { month: 0, day: 0, ..date };
        for (_, class) in plan.joins.iter().filter(|(run, _)| run.len() == 2) {
            self.date(year_only, *class, false);
        }
        for token in &plan.tokens {
            let is_telling = telling.iter().any(|other| other.at == token.at);
            if !date.is_new_year() {
                self.day(token.class, date, None, true);
            } else {
                // Registries make that day up: too many have it to go through all years.
                let beside = [date.year - 1, date.year + 1];
                let digit =
                    || date.one_digit_variants().into_iter().map(|near| near.year).filter(|year| *year != date.year);
                let telling = (is_telling || telling.is_empty()).then(|| digit().chain([0])).into_iter().flatten();
                beside.into_iter().chain(telling).for_each(|year| self.day(token.class, date, Some(year..=year), true));
            }
            if is_telling {
                self.doubtful(token.class, 0);
                self.doubtful(token.class, date.year);
                date.swapped().into_iter().for_each(|near| self.date(near, token.class, true));
                // A record with part of the date must not be lost to the cap of that list.
                let before = self.lists.len();
                date.partials().filter(|part| part.year != 0).for_each(|part| self.date(part, token.class, true));
                let of_year = with_year(self.head.name_one(token.class), date.year);
                self.lists[before..].iter_mut().for_each(|list| list.covered_by = Some(of_year.clone()));
            } else {
                same_year.iter().for_each(|near| self.date(*near, token.class, true));
                if plan.tokens.len() == 4 {
                    self.doubtful(token.class, 0);
                }
            }
        }
    }

    /// Pairs beside a date: who has no date, or one that agrees in part only. Names must then agree well, so own classes do, and
    /// those of names that are joined on one side: ANNE MARIE is ANNEMARIE.
    fn by_pair_beside_date(&mut self, plan: &Plan, windows: &[Window]) {
        for (a, b) in pairs(plan) {
            self.pair(a, b, windows, true);
        }
        // Whoever has more names as one is found by the day, whatever the name, or by the surname.
        let joins = plan.joins.iter().filter(|(run, _)| run.len() <= JOINED_MAX);
        let joins = joins.map(|(run, class)| (*class, *run));
        let halves =
            plan.tokens.iter().flat_map(|token| token.halves.iter().map(|half| (*half, Places::one(token.at))));
        for (class, run) in joins.chain(halves) {
            let others = plan.tokens.iter().filter(|token| !run.has(token.at));
            if let Some(other) = others.max_by_key(|token| (token.signs, Reverse(token.at))) {
                self.pair(class, other.class, windows, true);
            }
        }
        // If both tokens are compounds, neither is in the record. The two parts of the shorter one lead to it.
        if let [a, b] = plan.tokens.as_slice() {
            let splits = if a.splits.len() <= b.splits.len() { &a.splits } else { &b.splits };
            for Split { halves: [first, second], .. } in splits.iter().filter(|_| splits.len() >= COMPOUND_SPLITS_MIN) {
                self.pair(*first, *second, windows, false);
            }
        }
        // Two names as one word, in either order.
        for (_, class) in plan.joins.iter().chain(&plan.contractions).filter(|_| plan.tokens.len() == 2) {
            self.pair(*class, Class::NONE, windows, false);
        }
        // The record may have more: MAC DONALD is JAMES MACDONALD.
        if let ([_, _], [(_, class), ..]) = (plan.tokens.as_slice(), plan.joins.as_slice()) {
            self.doubtful(*class, 0);
        }
    }

    fn by_pair(&mut self, query: &PersonQuery, plan: &Plan, windows: &[Window]) {
        let tokens = &plan.tokens;
        for (a, b) in pairs(plan) {
            self.two_of_several(a, b, windows);
        }
        for (at, a) in tokens.iter().enumerate() {
            for b in &tokens[at + 1..] {
                for other in b.alternates.iter().chain(&b.variants) {
                    self.two_of_several(a.class, *other, windows);
                }
                for other in a.alternates.iter().chain(&a.variants) {
                    self.two_of_several(*other, b.class, windows);
                }
            }
        }
        // Who is spelt in another language has each name in its spelling: HICHAM CHAHINE is HISHAM SHAHEEN.
        if let [a, b] = plan.most_telling(2)[..] {
            for (one, other) in a.alternates.iter().flat_map(|one| b.alternates.iter().map(move |other| (one, other))) {
                self.two_of_several(*one, *other, windows);
            }
        }
        // One name alone is enough for whoever was asked for by one, or beside a year.
        let is_alone_enough =
            query.birth_date.is_known() || written::is_mononym(tokens.iter().map(|token| token.class));
        let alone: &[Class] = if is_alone_enough { &[Class::NO_NAME, Class::NONE] } else { &[Class::NO_NAME] };
        let mut first_halves = Vec::new();
        for token in tokens {
            // Whoever has one name only, beside initials and particles: J SMITH, DAS AMIT.
            for (class, none) in token.classes().flat_map(|class| alone.iter().map(move |none| (class, *none))) {
                self.pair(class, none, windows, true);
            }
            for Split { halves: [a, b], respelt, .. } in &token.splits {
                for class in beside(plan, token) {
                    match respelt {
                        Some(_) => first_halves.push((*a, class)),
                        None => self.two_of_several(*a, class, windows),
                    }
                    respelt.iter().flatten().chain([b]).for_each(|b| self.two_of_several(*b, class, windows));
                }
            }
        }
        // No Latin word is a whole name of syllables.
        let may_be_surname = tokens.iter().all(|token| !query.tokens[token.at].script.is_syllabic());
        for (run, class) in plan.joins.iter().chain(&plan.contractions) {
            let others: Vec<&PlannedToken> = tokens.iter().filter(|other| !run.has(other.at)).collect();
            self.pair(*class, Class::NO_NAME, windows, true);
            for beside in others.iter().flat_map(|other| once(&other.class).chain(&other.in_taiwan)) {
                match others.len() {
                    1 => self.pair(*class, *beside, windows, true),
                    _ => self.two_of_several(*class, *beside, windows),
                }
            }
            if others.is_empty() {
                self.pair(*class, Class::NONE, windows, true);
                // The record may have more: MAC DONALD is JAMES MACDONALD.
                if may_be_surname {
                    self.windows(Family::NameOne, self.head.name_one(*class), windows, true);
                }
            }
        }
        // Nor does a three hold two joins: ABDUL RAHMAN ABDUL AZIZ SALEH is ABDULRAHMAN ABDULAZIZ SALEH.
        let is_of_two = |run: &Places| tokens.iter().filter(|token| run.has(token.at)).count() == 2;
        let of_two: Vec<_> = plan.joins.iter().filter(|(run, _)| self.is_by_three && is_of_two(run)).collect();
        for (run, a) in &of_two {
            let later = of_two.iter().filter(|(later, _)| later.iter().next() > run.iter().last());
            later.for_each(|(_, b)| self.pair(*a, *b, windows, true));
        }
        // One misspelt or respelt name beside one that is not. With more than three names, two others are enough.
        for token in tokens {
            let others = tokens.iter().filter(|other| other.at != token.at && (!self.is_by_three || tokens.len() == 3));
            let others: Vec<Class> = others.map(|other| other.class).chain(alone.iter().copied()).collect();
            let similar =
                if tokens.len() <= 3 { key::neighbours(query.tokens[token.at].skeleton()) } else { Vec::new() };
            for class in token.expansions.iter().copied().chain(similar.iter().map(|key| Class::of_skeleton(key))) {
                let before = self.lists.len();
                others.iter().for_each(|beside| self.pair(class, *beside, windows, false));
                if self.is_by_three {
                    self.lists[before..].iter_mut().for_each(|list| list.postings_max = PAIR_MAX);
                }
            }
        }
        // Both halves, whatever stands beside them. So many are called MOHAMMAD HOSSEIN that the budget may end here: of three names, one more is asked for.
        for (token, split) in tokens.iter().flat_map(|token| token.splits.iter().map(move |split| (token, split))) {
            let [a, b] = split.halves;
            if split.is_common && self.is_by_three && !is_long(plan) {
                beside(plan, token)
                    .for_each(|c| self.add(Family::NamePair, self.head.name_three([a, b, c]), None, true));
                self.two_of_several(a, b, windows);
            } else {
                self.pair(a, b, windows, true);
            }
        }
        // Last: a list that is there for another reason too is not cut.
        for (a, b) in first_halves {
            let before = self.lists.len();
            self.two_of_several(a, b, windows);
            for list in self.lists[before..].iter_mut().filter(|_| !self.is_all_asked) {
                list.postings_max = list.postings_max.min(FIRST_HALF_MAX);
            }
        }
    }
}

/// The classes of the names beside `token`. Korean surnames are seldom spelt as their letters read.
fn beside<'a>(plan: &'a Plan, token: &'a PlannedToken) -> impl Iterator<Item = Class> + 'a {
    let others = plan.tokens.iter().filter(|other| other.at != token.at);
    others.flat_map(|other| once(other.class).chain(other.other_reading))
}
