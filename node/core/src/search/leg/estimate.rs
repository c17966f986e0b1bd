//! What a posting's signature promises: a score that the record will hardly exceed. Most candidates end here, unread.

use std::cell::RefCell;

use foldhash::HashMap;

use super::{lists, plan::Plan, words::Words};
use crate::{
    pb,
    search::{
        index::{
            lexicon,
            signature::{self, NameTokens, NameView, TokenSign},
        },
        normalise::{
            name::{Class, Role},
            skeleton,
            sketch::Sketch,
            written,
        },
        query::PersonQuery,
        score::{
            FULL,
            date::{self, DateMatch},
            hearing,
            name::{Lacks, missing_points, weak_points},
            person::{adjusted, combine},
            token::{self, TWO_ERRORS_LETTERS_MIN, TYPING_LETTERS_MIN},
        },
    },
};

/// How far an estimate may stay below the record's true score: a nationality that agrees adds to that, and signatures do not see
/// joined names in full.
const MARGIN: u32 = 300;
/// What a token may still earn that sounds the same and is another word.
const OTHER_WORD_POINTS: u32 = 9_700;
/// What a token may still earn when only its first letter agrees: two typing errors in a long name.
const FIRST_LETTER_POINTS: u32 = 7_600;
/// What a token may still earn beside a whole date that agrees: SHAHEEN is heard as CHAHINE.
const HEARD_POINTS: u32 = 9_000;
/// Two spellings of one name differ in so many letters, at most.
const HEARD_LETTERS_APART_MAX: u32 = 7;
/// The same for two that begin otherwise, with an article or an H that is not heard.
const HEARD_ANYHOW_MAX: u32 = 4;
/// A word of another script and its like in ours differ in so many letters, at most.
const OTHERWISE_LETTERS_APART_MAX: u32 = 6;

/// Classes as bits, by their last ones: whoever is not there is in none of those that were added.
#[derive(Debug, Clone)]
struct ClassBits<const WORDS: usize>([u64; WORDS]);

impl<const WORDS: usize> ClassBits<WORDS> {
    const NONE: Self = Self([0; WORDS]);

    fn place(class: u16) -> (usize, u64) {
        let bit = usize::from(class) % (64 * WORDS);
        (bit / 64, 1 << (bit % 64))
    }

    fn add(&mut self, class: u16) {
        let (at, bit) = Self::place(class);
        self.0[at] |= bit;
    }

    fn may_have(&self, class: u16) -> bool {
        let (at, bit) = Self::place(class);
        self.0[at] & bit != 0
    }
}

/// A few classes, looked up thousands of times.
#[derive(Debug, Clone)]
struct Classes {
    bits: ClassBits<4>,
    sorted: Vec<u16>,
}

impl Classes {
    const NONE: Self = Self { bits: ClassBits::NONE, sorted: Vec::new() };

    fn add(&mut self, classes: impl IntoIterator<Item = Class>) {
        for class in classes {
            self.bits.add(class.short());
            self.sorted.push(class.short());
        }
        self.sorted.sort_unstable();
    }

    fn has(&self, class: u16) -> bool {
        self.bits.may_have(class) && self.sorted.binary_search(&class).is_ok()
    }
}

/// One token of the query.
#[derive(Clone)]
struct Asked {
    /// Its own.
    class: u16,
    /// Whoever stands under these may answer it.
    classes: Classes,
    /// Under these, the words alone that it was led there by.
    others: Classes,
    /// The same of names one typing error away.
    misspelt: Classes,
    words: Vec<Sketch>,
    /// Its own.
    word: Sketch,
    /// Words one typing error from its own may answer it, under whatever class; else those among `words` alone.
    nears: bool,
    /// It has letters enough for two typing errors.
    is_long: bool,
    /// It is too short for any, and for the lists of other spellings.
    is_short: bool,
    /// Its script is not ours, and has letters for sounds.
    is_spelt_otherwise: bool,
    /// Of itself and its neighbours as one word: one name of the record then answers them all.
    joined: Classes,
    /// Of its two halves, for each place where it may be two names of the record.
    halves: Vec<(u16, u16)>,
    letter: u8,
    role: Role,
}

/// What the name of one posting promises.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NamePromise {
    /// Its parts: 0 to 10000. Bearers of a name are counted by it.
    pub parts: u32,
    /// What the score will make of it, or more.
    pub points: u32,
    /// How far the score may yet exceed that.
    margin: u32,
    /// Nothing that was asked for is missing.
    has_all: bool,
    /// Where no date is asked for, what it lacks for certain.
    lacks: Lacks,
}

impl NamePromise {
    /// Nothing of the name was asked for.
    const NOTHING: Self =
        Self { parts: 0, points: 0, margin: MARGIN, has_all: false, lacks: Lacks { names: 0, has_another: false } };

    /// Of an alert that has either name.
    fn or(self, other: Self) -> Self {
        let points = self.points.max(other.points);
        let most = (self.points + self.margin).max(other.points + other.margin);
        let has_all = self.has_all || other.has_all;
        let rank = |name: &Self| (name.lacks.is_nothing(), name.points);
        let lacks = if rank(&other) > rank(&self) { other.lacks } else { self.lacks };
        Self { parts: self.parts.max(other.parts), points, margin: most - points, has_all, lacks }
    }
}

/// What one posting promises.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Promise {
    /// The score.
    pub estimate: u32,
    /// By the name's parts alone.
    pub name: u32,
    /// How the dates agree; exact where the posting does not say all.
    pub date: DateMatch,
    /// Gender or nationality are others than the query's.
    pub contradicts: bool,
    /// Where no date is asked for, what the name lacks for certain.
    pub lacks: Lacks,
}

/// The words that a search has met and the posting that spells more; `None` where signs alone are looked at.
type Spelt<'a, 'p> = Option<(&'a Words<'a>, NameView<'p>)>;

/// Estimates postings of one person query.
pub struct Estimator<'a> {
    query: &'a PersonQuery,
    profile: &'a pb::SearchProfile,
    /// Where postings are to promise no more than their words are worth.
    words: Option<&'a Words<'a>>,
    asked: Vec<Asked>,
    ties: Ties,
    /// What names promised before: those in one list mostly differ in words alone that are nothing to the query.
    promised: RefCell<HashMap<Met, NamePromise>>,
}

/// All that decides what a name promises, where few of its words are tied to the query: their signs, and the rest in one number.
type Met = ([u64; 3], u32);

/// What a name has beside the words that are tied to the query.
#[derive(Clone, Copy, Default)]
struct Rest {
    /// Names.
    left: u8,
    /// Those of them that few leave out.
    stated: u8,
}

/// What a word of a record must have, one of them at least, to be worth anything to a query: most words end here.
#[derive(Clone)]
struct Ties {
    classes: ClassBits<64>,
    /// A bit for each first letter.
    letters: u32,
}

impl Ties {
    fn new(asked: &[Asked]) -> Self {
        let mut ties = Self { classes: ClassBits::NONE, letters: 0 };
        for asked in asked {
            let lists = [&asked.classes, &asked.others, &asked.misspelt, &asked.joined]
                .into_iter()
                .flat_map(|list| &list.sorted);
            let halves = asked.halves.iter().flat_map(|(first, second)| [first, second]);
            lists.chain(halves).for_each(|class| ties.classes.add(*class));
            ties.letters |= Self::letter(asked.letter);
        }
        ties
    }

    fn letter(letter: u8) -> u32 {
        1 << (letter % 32)
    }

    fn has_letter(&self, token: TokenSign) -> bool {
        self.letters & Self::letter(token.first_letter()) != 0
    }
}

impl<'a> Estimator<'a> {
    /// For a plan with its expansions filled in, where it has any.
    pub fn new(
        query: &'a PersonQuery,
        plan: &Plan,
        profile: &'a pb::SearchProfile,
        words: Option<&'a Words<'a>>,
    ) -> Self {
        let mut asked: Vec<Asked> = query
            .tokens
            .iter()
            .map(|token| {
                // The record may hold no more than the first letter.
                let initial: String = token.base.chars().take(1).collect();
                let (mut classes, class) = (Classes::NONE, token.class());
                classes.add([class, Class::of_skeleton(&skeleton::skeleton(&initial))]);
                let role = if token.may_be_initial() { Role::Initial } else { token.role };
                let letter = token.first_letter();
                let [others, misspelt, joined] = [Classes::NONE; 3];
                let (words, halves) = (Vec::new(), Vec::new());
                let word = signature::word(token);
                let letters = token.letters().chars().count();
                let (is_short, is_long) = (letters < TYPING_LETTERS_MIN, letters >= TWO_ERRORS_LETTERS_MIN);
                let is_spelt_otherwise = token::is_spelt_otherwise(token.script);
                Asked {
                    class: class.short(),
                    classes,
                    others,
                    misspelt,
                    words,
                    word,
                    nears: false,
                    is_short,
                    is_long,
                    is_spelt_otherwise,
                    joined,
                    halves,
                    letter,
                    role,
                }
            })
            .collect();
        let nears = !lists::are_of_neighbours(query, plan);
        for token in &plan.tokens {
            let asked = &mut asked[token.at];
            asked.classes.add(token.alternates.iter().copied());
            asked.halves.extend(token.splits.iter().map(|(a, b)| (a.short(), b.short())));
            asked.others.add(token.variants.iter().copied());
            asked.misspelt.add(token.expansions.iter().copied());
            asked.words.clone_from(&token.words);
            let letters = query.tokens[token.at].letters().chars().count();
            asked.nears = nears && letters >= lexicon::LETTERS_MIN;
        }
        for (run, class) in &plan.joins {
            for at in run.clone() {
                asked[at].joined.add([*class]);
            }
        }
        Self { query, profile, words, ties: Ties::new(&asked), asked, promised: RefCell::default() }
    }

    /// The same without what its letters are merely near: names are counted by it, for among names without vowels, or of few
    /// letters, much is near.
    pub fn by_class(&self) -> Self {
        let asked = self.asked.iter().map(|asked| Asked { nears: false, ..asked.clone() }).collect();
        Self { words: None, asked, ties: self.ties.clone(), promised: RefCell::default(), ..*self }
    }

    /// The word may answer a token of the query, or a part of one, by its class or as a typing error.
    fn may_be_asked_for(&self, token: TokenSign) -> bool {
        self.ties.classes.may_have(token.class)
            || self.asked.iter().any(|asked| asked.nears && asked.word.is_near(token.word))
    }

    /// The signs of a name that may be worth something to the query, beside what is merely heard like a word of it: a bit for each.
    fn tied(&self, name: NameTokens<'_>) -> u32 {
        let has_half = |asked: &Asked| {
            name.iter().any(|token| self.ties.classes.may_have(token.class) && asked.has_half(token.class))
        };
        let by_letter = |token: TokenSign| {
            let mut alike = self.asked.iter().filter(|asked| asked.letter == token.first_letter());
            alike.any(|asked| asked.points(token, false, self) > 0 || has_half(asked))
        };
        let is_tied = |token| self.may_be_asked_for(token) || self.ties.has_letter(token) && by_letter(token);
        let signs = name.iter().take(signature::TOKENS_MAX).enumerate();
        signs.fold(0, |all, (place, token)| all | u32::from(is_tied(token)) << place)
    }

    /// One of the names may be one of the query's, or there were too many to keep.
    pub fn is_led_to(&self, signature: NameView<'_>) -> bool {
        let mut tokens = signature.names().flat_map(NameTokens::iter).peekable();
        let leads = |asked: &Asked, token: TokenSign| {
            asked.joined.has(token.class)
                || asked.role == Role::Name && (asked.answers(token) || asked.has_half(token.class))
        };
        tokens.peek().is_none()
            || tokens.any(|token| self.may_be_asked_for(token) && self.asked.iter().any(|asked| leads(asked, token)))
    }

    /// What the posting promises; `None` when it cannot reach the threshold.
    pub fn promise(&self, signature: NameView<'_>) -> Option<Promise> {
        let contradicts = self.contradicts(signature);
        if self.query.strict && contradicts {
            return None;
        }
        let date = match signature.dates() {
            _ if !self.query.birth_date.is_known() => DateMatch::NotAsked,
            Some(dates) => date::best(self.query.birth_date, self.query.other_birth_date, dates),
            None => DateMatch::Exact,
        };
        // Some dates that a list leads to leave no room even for the whole name.
        if combine(FULL, date, self.profile) + MARGIN < self.profile.threshold {
            return None;
        }
        let promise = |words| self.promise_by(signature, date, contradicts, words);
        // Signs alone first: most postings promise too little by them.
        let promised = promise(None)?;
        if self.words.is_some() { promise(self.words) } else { Some(promised) }
    }

    fn promise_by(
        &self,
        signature: NameView<'_>,
        date: DateMatch,
        contradicts: bool,
        words: Option<&'a Words<'a>>,
    ) -> Option<Promise> {
        let name = self.name_beside(signature, date == DateMatch::Exact, words);
        let least = if name.has_all && date.is_all_asked() { self.profile.threshold } else { 0 };
        let gender = if self.has_other_gender(signature) { self.profile.gender_conflict_points } else { 0 };
        let points = combine(name.points, date, self.profile).max(least) as i32 + gender;
        let estimate = adjusted(points, self.nationality_points(signature), self.profile);
        let reaches = estimate + name.margin >= self.profile.threshold;
        reaches.then_some(Promise { estimate, name: name.parts, date, contradicts, lacks: name.lacks })
    }

    /// Both sides say which gender, or which nationality, and not the same.
    pub fn contradicts(&self, signature: NameView<'_>) -> bool {
        self.has_other_gender(signature) || signature.nationality().agrees(&self.query.nationalities) == Some(false)
    }

    fn has_other_gender(&self, signature: NameView<'_>) -> bool {
        self.query.gender != 0 && signature.gender() != 0 && self.query.gender != signature.gender()
    }

    /// What nationality will add to the score, or take; at best, where the posting has several.
    fn nationality_points(&self, signature: NameView<'_>) -> i32 {
        match signature.nationality().agrees(&self.query.nationalities) {
            Some(true) => self.profile.nationality_match_points,
            Some(false) => self.profile.nationality_conflict_points,
            None => 0,
        }
    }

    /// What the best of the names promises.
    pub fn name(&self, signature: NameView<'_>) -> NamePromise {
        self.name_beside(signature, false, None)
    }

    fn name_beside(&self, signature: NameView<'_>, is_dated: bool, words: Option<&'a Words<'a>>) -> NamePromise {
        let lacks = Lacks::default();
        let unknown = NamePromise { parts: FULL, points: FULL, margin: MARGIN, has_all: true, lacks };
        signature
            .names()
            .map(|name| self.one_name(name, is_dated, words.map(|words| (words, signature))))
            .reduce(NamePromise::or)
            .unwrap_or(unknown)
    }

    /// What a name promises.
    fn one_name(&self, name: NameTokens<'_>, is_dated: bool, words: Spelt<'a, '_>) -> NamePromise {
        let signs = || name.iter().take(signature::TOKENS_MAX);
        let tied = if is_dated { u32::MAX } else { self.tied(name) };
        if tied == 0 {
            return NamePromise::NOTHING;
        }
        let (mut known, mut count, mut rest) = ([TokenSign::NONE; signature::TOKENS_MAX], 0, Rest::default());
        for (place, token) in signs().enumerate() {
            // Two signs of one word stay together: one may be met by the other.
            let is_of_its_word = |(place, sign): (usize, TokenSign)| sign.word == token.word && tied >> place & 1 == 1;
            if tied >> place & 1 == 1 || signs().enumerate().any(is_of_its_word) {
                known[count] = token;
                count += 1;
            } else if token.identifies() {
                rest.left += 1;
                rest.stated += u8::from(!token.word.is_customary());
            }
        }
        let weigh = || self.weigh(&known[..count], rest, is_dated, words);
        let mut promise = match known.first_chunk().filter(|few| count <= few.len() && !is_dated) {
            Some(few) => {
                let rest = u32::from_be_bytes([count as u8, rest.left, rest.stated, words.is_some().into()]);
                *self.promised.borrow_mut().entry((few.map(TokenSign::to_bits), rest)).or_insert_with(weigh)
            }
            None => weigh(),
        };
        if !promise.lacks.is_nothing() {
            let mut others = name.iter().filter(|token| !known[..count].contains(token));
            if others.any(|token| self.may_be_lacking(promise.lacks.names, token, words)) {
                promise.lacks = Lacks::default();
            }
        }
        promise
    }

    /// What the word is worth to the query's token `at`, where the posting spells it and words are to be looked at.
    fn word_points(&self, at: usize, token: TokenSign, words: Spelt<'a, '_>) -> Option<u32> {
        let (words, signature) = words.filter(|_| self.asked[at].role == Role::Name && !token.is_particle())?;
        words.points(at, token, signature)
    }

    /// The word may yet be one of the `lacking` names, spelt in a way that no posting tells.
    fn may_be_lacking(&self, lacking: u32, token: TokenSign, words: Spelt<'a, '_>) -> bool {
        let mut missing = self.asked.iter().enumerate().filter(|(at, _)| lacking >> at & 1 == 1);
        missing.any(|(at, asked)| asked.may_be_heard_as(token) && self.word_points(at, token, words) != Some(0))
    }

    /// What a name promises of which `known` are tied to the query. Never less than the record's own name would earn by its classes: tokens are
    /// assigned so that as many as can be agree, or ROBERT, whose nicknames sound like BELL, would take BELL from itself.
    fn weigh(&self, known: &[TokenSign], rest: Rest, is_dated: bool, words: Spelt<'a, '_>) -> NamePromise {
        let exact = |at, token| self.word_points(at, token, words);
        let (count, mut record_left, mut record_stated) = (known.len(), u32::from(rest.left), u32::from(rest.stated));
        let mut taken = [None; signature::TOKENS_MAX];
        // Each pair is looked at once: most postings have nothing of the query.
        let mut suit = [[0_u32; BONDS.len()]; signature::TOKENS_MAX];
        for (at, (asked, suit)) in
            self.asked.iter().zip(&mut suit).enumerate().filter(|(_, (asked, _))| asked.role == Role::Name)
        {
            for (place, token) in known.iter().enumerate() {
                if let Some(bond) = asked.bond(*token).filter(|_| exact(at, *token) != Some(0)) {
                    suit[bond as usize..].iter_mut().for_each(|places| *places |= 1 << place);
                }
            }
        }
        // What sounds like a name has it before what may be read so, and that before what is merely near: of SIMON and MASON,
        // MASON is MASON.
        for bond in BONDS {
            for at in 0..self.asked.len() {
                if suit[at][bond as usize] != 0 && !taken[..count].contains(&Some(at)) {
                    assign(at, bond, &suit, &mut taken, &mut 0);
                }
            }
        }
        // One name of the query may be two of the record, where both are there and nobody else's.
        let mut is_by_parts = false;
        for (at, asked) in self.asked.iter().enumerate().filter(|(_, asked)| asked.role == Role::Name) {
            if let Some((first, second)) = asked.both_halves(known, &taken, at) {
                taken[first] = Some(at);
                taken[second] = Some(at);
                is_by_parts = true;
            }
        }
        let (mut earned, mut matched, mut query_left, mut query_stated) = (0, 0, 0, 0);
        let mut lacking = 0_u32;
        // Beside a whole date and a name that agrees, another may be spelt in a way that no posting tells.
        let mut may_be_heard = is_dated && taken.iter().any(Option::is_some);
        for (at, asked) in self.asked.iter().enumerate() {
            let points = |(place, token): (usize, &TokenSign)| match taken[place] {
                // What it answers by its halves is nothing by itself.
                Some(holder) if holder == at => {
                    let exact = exact(at, *token).filter(|points| *points > 0);
                    (exact.unwrap_or_else(|| asked.own_points(*token)), place)
                }
                None if may_be_heard && asked.may_be_heard_as(*token) => {
                    (asked.points(*token, false, self).max(HEARD_POINTS), place)
                }
                holder => match asked.points(*token, holder.is_some(), self) {
                    FIRST_LETTER_POINTS => (exact(at, *token).unwrap_or(FIRST_LETTER_POINTS), place),
                    points => (points, place),
                },
            };
            match known.iter().enumerate().map(points).max() {
                None | Some((0, _)) => {
                    let is_stated = asked.role == Role::Name && !asked.word.is_customary();
                    query_left += u32::from(asked.role == Role::Name);
                    query_stated += u32::from(is_stated);
                    lacking |= u32::from(is_stated) << at;
                }
                Some((points, place)) => {
                    may_be_heard &= taken[place].is_some() || asked.role != Role::Name;
                    taken[place].get_or_insert(at);
                    earned += points;
                    matched += 1;
                }
            }
        }
        if matched == 0 {
            return NamePromise::NOTHING;
        }
        let is_left = |(place, token): &(usize, &TokenSign)| taken[*place].is_none() && token.identifies();
        for (_, token) in known.iter().enumerate().filter(is_left) {
            record_left += 1;
            // Met by its first half or its other reading, it contradicts no name.
            let is_met = known
                .iter()
                .zip(&taken)
                .any(|(sign, holder)| holder.is_some() && !sign.identifies() && sign.word == token.word);
            record_stated += u32::from(!is_met && !token.word.is_customary());
        }
        if matched == 1 && rest.left == 0 && self.is_mononym(known) {
            (query_left, query_stated, record_left, record_stated, lacking) = (0, 0, 0, 0, 0);
        }
        let conflicts = query_stated.min(record_stated);
        let missing = query_left.max(record_left) - conflicts;
        let points = earned / (matched + conflicts);
        let parts = points.saturating_sub(missing * self.profile.missing_part_points);
        // One name alone agrees, by a word and not by halves or neighbours as one: nothing is left on one side that the
        // signature does not see.
        let is_weak = matched == 1 && missing > 0 && !is_by_parts && self.is_met_by_a_word(known);
        let taken = if is_weak {
            weak_points(points, missing, query_left > record_left, self.profile)
        } else {
            missing_points(missing, self.profile)
        };
        let margin = if is_weak { 0 } else { MARGIN };
        let is_undated = lacking != 0 && !self.query.birth_date.is_known();
        let mut left = known.iter().enumerate().filter(is_left);
        let is_certain = is_undated && !left.any(|(_, token)| self.may_be_lacking(lacking, *token, words));
        let lacks = if is_certain { Lacks::new(lacking, record_left) } else { Lacks::default() };
        NamePromise { parts, points: points.saturating_sub(taken), margin, has_all: query_left == 0, lacks }
    }

    /// The query has one name and the record has one, which either may have twice.
    fn is_mononym(&self, name: &[TokenSign]) -> bool {
        let asked = self.asked.iter().filter(|asked| asked.role != Role::Particle).map(|asked| asked.word);
        let known = name.iter().filter(|token| token.identifies()).map(|token| token.word);
        written::is_mononym(asked) && written::is_mononym(known)
    }

    /// One of the query's tokens is one of these names, and none is several as one.
    fn is_met_by_a_word(&self, known: &[TokenSign]) -> bool {
        let pairs = || self.asked.iter().flat_map(|asked| known.iter().map(move |token| (asked, token)));
        pairs().any(|(asked, token)| asked.answers(*token))
            && !pairs().any(|(asked, token)| asked.joined.has(token.class))
    }
}

/// For each token of the query and each bond, a bit for each name of the record that is bound to it so closely.
type Suit = [[u32; BONDS.len()]; signature::TOKENS_MAX];

/// Gives the query's token a name of the record, moving others to names that suit them too (an augmenting path).
/// `seen` has a bit for each name that was tried.
fn assign(at: usize, bond: Bond, suit: &Suit, taken: &mut Taken, seen: &mut u32) -> bool {
    loop {
        let left = suit[at][bond as usize] & !*seen;
        if left == 0 {
            return false;
        }
        let place = left.trailing_zeros() as usize;
        *seen |= 1 << place;
        if taken[place].is_none_or(|other| assign(other, bond, suit, taken, seen)) {
            taken[place] = Some(at);
            return true;
        }
    }
}

/// How closely a name of the record is bound to the query's, each including those before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Bond {
    /// It has the same class.
    Sound,
    /// It is another reading, another spelling, a nickname.
    Reading,
    /// It is one typing error away.
    Near,
}

/// The closest first.
const BONDS: [Bond; 3] = [Bond::Sound, Bond::Reading, Bond::Near];

/// Which of the query's tokens has each name of the record.
type Taken = [Option<usize>; signature::TOKENS_MAX];

impl Asked {
    /// A name of the record may be this token. Of a nickname's class, or a misspelt name's, only the word itself: others
    /// merely sound like it.
    fn answers(&self, token: TokenSign) -> bool {
        self.bond(token).is_some()
    }

    fn bond(&self, token: TokenSign) -> Option<Bond> {
        let is_word = token.word.is_word();
        let is_led = || !is_word || self.words.binary_search(&token.word).is_ok();
        // Without vowels nothing tells which word led there, but how many letters are others.
        let is_misspelt = || if is_word { is_led() } else { self.word.is_near(token.word) };
        let is_another = || self.others.has(token.class) && is_led() || self.misspelt.has(token.class) && is_misspelt();
        if token.class == self.class {
            Some(Bond::Sound)
        } else if self.classes.has(token.class) || !token.is_particle() && is_another() {
            Some(Bond::Reading)
        } else {
            (self.nears && !token.is_particle() && self.word.is_near(token.word)).then_some(Bond::Near)
        }
    }

    fn has_half(&self, class: u16) -> bool {
        self.halves.iter().any(|(first, second)| *first == class || *second == class)
    }

    /// Where its two halves stand, if no other token has either: ANNAMARIA as ANNA and MARIA. The first may be several names itself, of
    /// which one begins as the whole does: DELACRUZ as DE LA CRUZ, NOURELDIN as NOUR EL DIN.
    fn both_halves(&self, known: &[TokenSign], taken: &Taken, at: usize) -> Option<(usize, usize)> {
        let find = |is_half: &dyn Fn(&TokenSign) -> bool, but: Option<usize>| {
            let is_free = |place: usize| taken[place].is_none_or(|holder| holder == at);
            (0..known.len()).find(|place| is_half(&known[*place]) && Some(*place) != but && is_free(*place))
        };
        self.halves.iter().find_map(|(first, second)| {
            let second = find(&|token| token.class == *second, None)?;
            let begins = |token: &TokenSign| self.letter != 0 && token.first_letter() == self.letter;
            Some((find(&|token| token.class == *first || begins(token), Some(second))?, second))
        })
    }

    /// What the name of the record is worth that the token got.
    fn own_points(&self, token: TokenSign) -> u32 {
        let is_another = self.word.is_word() && token.word.is_word() && self.word != token.word;
        if is_another { OTHER_WORD_POINTS } else { FULL }
    }

    /// Long words may have two typing errors, words of other scripts differ from ours by more letters than were mistyped, and LI is
    /// LEE.
    fn may_be_another_word(&self, token: TokenSign) -> bool {
        // Two of scripts that leave vowels out: letters are compared with letters.
        if !self.word.is_word() && !token.word.is_word() {
            return self.is_short || self.word.is_near_twice(token.word);
        }
        self.is_spelt_otherwise && self.word.letters_apart(token.word) <= OTHERWISE_LETTERS_APART_MAX
            || self.is_short
            || self.is_long && (!token.word.is_word() || self.word.is_near_twice(token.word))
    }

    /// The two may be spellings of one name in two languages, as far as a posting tells.
    fn may_be_heard_as(&self, token: TokenSign) -> bool {
        let begin_alike = || hearing::may_begin_alike(self.letter, token.first_letter());
        let may_be = if self.word.is_word() && token.word.is_word() {
            self.word.is_near(token.word)
                || self
                    .word
                    .respelt(token.word)
                    .is_some_and(|apart| apart <= HEARD_ANYHOW_MAX || apart <= HEARD_LETTERS_APART_MAX && begin_alike())
        } else {
            begin_alike()
        };
        self.role == Role::Name && token.identifies() && may_be
    }

    /// What one name of the record is worth to a token that did not get it: to neighbours joined, particles and initials
    /// whatever else it answers; by its first letter while no other token has it.
    fn points(&self, token: TokenSign, is_taken: bool, estimator: &Estimator<'_>) -> u32 {
        let shares = self.role != Role::Name;
        if self.joined.has(token.class) || shares && self.answers(token) {
            return FULL;
        }
        let letter = token.first_letter();
        if letter == 0 || letter != self.letter || is_taken && !shares {
            return 0;
        }
        match self.role {
            Role::Name if estimator.query.names_may_be_cut => FULL,
            Role::Name if !token.is_particle() && self.may_be_another_word(token) => FIRST_LETTER_POINTS,
            Role::Name => 0,
            Role::Initial => FULL.saturating_sub(estimator.profile.initial_points),
            Role::Particle => 0,
        }
    }
}
