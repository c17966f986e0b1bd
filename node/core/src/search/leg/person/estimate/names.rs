//! Compares the query's name with the names in a posting, one token signature at a time.

use std::cell::RefCell;

use foldhash::HashMap;

use super::{
    MARGIN,
    asked::{Asked, BONDS, Bond, FIRST_LETTER_POINTS, Taken},
    classes::ClassBits,
};
use crate::{
    pb,
    search::{
        index::signature::{self, NameTokens, NameView, TokenSign},
        leg::person::{
            plan::Plan,
            words::{Spelt, Writing},
        },
        normalise::{name::Role, phonetic::fingerprint::Sketch, written},
        query::PersonQuery,
        score::{
            FULL,
            name::{Lacks, PARTICLE_POINTS, missing_points, weak_points},
        },
    },
};

/// What the name of one posting promises.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NamePromise {
    /// Its parts: 0 to 10000. Bearers of a name are counted by it.
    pub parts: u32,
    /// What the score will make of it, or more.
    pub points: u32,
    /// How far the score may yet exceed that.
    pub margin: u32,
    /// Nothing that was asked for is missing.
    pub has_all: bool,
    /// Where no date is asked for, what it lacks for certain.
    pub lacks: Lacks,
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

/// The name of one query, as postings can answer it.
pub struct Names<'a> {
    profile: &'a pb::SearchProfile,
    is_undated: bool,
    asked: Vec<Asked>,
    ties: Ties,
    /// What names promised before: those in one list mostly differ in words alone that are nothing to the query.
    promised: RefCell<HashMap<Met, NamePromise>>,
}

/// All that decides what a name promises, where few of its words are tied to the query: their signs, the rest in one number, and the
/// writing where words are looked at.
type Met = (u64, u64, u64, u32, Option<Writing>);

/// What a name has beside the words that are tied to the query.
#[derive(Clone, Copy, Default)]
struct Rest {
    /// Names.
    left: u8,
    /// Those of them that few leave out.
    stated: u8,
    particles: u8,
}

/// What a word of a record must have, one of them at least, to be worth anything to a query: most words end here.
struct Ties {
    classes: ClassBits<64>,
    /// A bit for each first letter.
    letters: u32,
    /// Words that whatever is one typing error away may answer.
    nears: Vec<Sketch>,
}

impl Ties {
    fn new(asked: &[Asked]) -> Self {
        let nears = asked.iter().filter(|asked| asked.nears).map(|asked| asked.word).collect();
        let mut ties = Self { classes: ClassBits::NONE, letters: 0, nears };
        for asked in asked {
            asked.classes().for_each(|class| ties.classes.add(class));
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

impl<'a> Names<'a> {
    /// For a plan with its expansions filled in, where it has any.
    pub fn new(query: &PersonQuery, plan: &Plan, profile: &'a pb::SearchProfile) -> Self {
        let (asked, is_undated) = (Asked::all(query, plan, profile), !query.birth_date.is_known());
        Self { profile, is_undated, ties: Ties::new(&asked), asked, promised: RefCell::default() }
    }

    /// The same without what its letters are merely near: names are counted by it, for among names without vowels, or of few
    /// letters, much is near.
    pub fn by_class(&self) -> Self {
        let asked: Vec<Asked> = self.asked.iter().map(Asked::by_class).collect();
        Self { ties: Ties::new(&asked), asked, promised: RefCell::default(), ..*self }
    }

    /// The word may answer a token of the query, or a part of one, by its class or as a typing error.
    fn may_be_asked_for(&self, token: TokenSign) -> bool {
        self.ties.classes.may_have(token.class) || self.ties.nears.iter().any(|word| word.is_near(token.word))
    }

    /// The sign may be worth something to the query, beside what is merely heard like a word of it.
    fn is_tied(&self, token: TokenSign, name: NameTokens<'_>) -> bool {
        let has_half = |asked: &Asked| {
            name.iter().any(|token| self.ties.classes.may_have(token.class) && asked.has_half(token.class))
        };
        let by_letter = || {
            let mut alike = self.asked.iter().filter(|asked| asked.letter == token.first_letter());
            alike.any(|asked| asked.points(token, false) > 0 || has_half(asked))
        };
        self.may_be_asked_for(token) || self.ties.has_letter(token) && by_letter()
    }

    /// The signs of a name that are [tied](Self::is_tied), a bit for each. Two signs of one word stay together: one may be met by the other.
    fn tied(&self, name: NameTokens<'_>) -> u32 {
        let signs = || name.iter().enumerate();
        let (mut tied, mut seconds) = (0, false);
        for (place, token) in signs() {
            tied |= u32::from(self.is_tied(token, name)) << place;
            seconds |= !token.identifies();
        }
        if seconds && tied != 0 {
            let is_of_tied =
                |token: TokenSign| signs().any(|(place, sign)| sign.word == token.word && tied >> place & 1 == 1);
            tied = signs().fold(0, |all, (place, token)| all | u32::from(is_of_tied(token)) << place);
        }
        tied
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

    /// Beside a whole date the name may be the query's, whatever its other signs say: names are spelt and mistyped in more ways than signs tell. One word
    /// agrees; or one is near and another may be heard alike; or each side has one alone.
    pub fn is_worth_comparing(&self, signature: NameView<'_>) -> bool {
        let asks_for_one = self.asked.iter().filter(|asked| asked.role == Role::Name).count() == 1;
        signature.names().any(|name| {
            let is_heard_beside = |at: usize, near: TokenSign| {
                let mut others = self.asked.iter().enumerate().filter(|(other, _)| *other != at);
                others
                    .any(|(_, asked)| name.iter().any(|token| token.word != near.word && asked.may_be_heard_as(token)))
            };
            let leads = |token: TokenSign| {
                let mut asked = self.asked.iter().enumerate();
                asked.any(|(at, asked)| asked.agrees_with(token) || asked.answers(token) && is_heard_beside(at, token))
            };
            name.iter().any(|token| self.may_be_asked_for(token) && leads(token))
                || asks_for_one && name.iter().filter(|token| token.identifies()).count() == 1
        })
    }

    /// What the best of a posting's names promises. `words`: it is to promise no more than these are worth.
    pub fn best(&self, signature: NameView<'_>, words: Option<Spelt<'_>>) -> NamePromise {
        let lacks = Lacks::default();
        let unknown = NamePromise { parts: FULL, points: FULL, margin: MARGIN, has_all: true, lacks };
        signature.names().map(|name| self.one_name(name, words)).reduce(NamePromise::or).unwrap_or(unknown)
    }

    /// What a name promises.
    fn one_name(&self, name: NameTokens<'_>, words: Option<Spelt<'_>>) -> NamePromise {
        let tied = self.tied(name);
        if tied == 0 {
            return NamePromise::NOTHING;
        }
        let (mut known, mut count, mut rest) = ([TokenSign::NONE; signature::TOKENS_MAX], 0, Rest::default());
        for (place, token) in name.iter().enumerate() {
            if tied >> place & 1 == 1 {
                known[count] = token;
                count += 1;
            } else if token.identifies() {
                rest.left += 1;
                rest.stated += u8::from(!token.word.is_customary());
            } else {
                rest.particles += u8::from(token.is_particle());
            }
        }
        let weigh = || self.weigh(&known[..count], rest, words);
        let mut promise = match known.first_chunk().filter(|few| count <= few.len()) {
            Some(few) => {
                let [first, second, third] = few.map(TokenSign::to_bits);
                let rest = u32::from_be_bytes([count as u8, rest.left, rest.stated, rest.particles]);
                let met = (first, second, third, rest, words.map(|words| words.writing));
                *self.promised.borrow_mut().entry(met).or_insert_with(weigh)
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
    fn word_points(&self, at: usize, token: TokenSign, words: Option<Spelt<'_>>) -> Option<u32> {
        words.filter(|_| self.asked[at].role == Role::Name)?.points(at, token)
    }

    /// The word may yet be one of the `lacking` names, spelt in a way that no posting tells.
    fn may_be_lacking(&self, lacking: u32, token: TokenSign, words: Option<Spelt<'_>>) -> bool {
        let mut missing = self.asked.iter().enumerate().filter(|(at, _)| lacking >> at & 1 == 1);
        missing.any(|(at, asked)| asked.may_be_heard_as(token) && self.word_points(at, token, words) != Some(0))
    }

    /// Which of the query's tokens has each of the `known` words, and whether one has two as its halves. As many agree as can: or ROBERT, whose nicknames
    /// sound like BELL, would take BELL from itself.
    fn assign(&self, known: &[TokenSign], words: Option<Spelt<'_>>) -> (Taken, bool) {
        let mut taken = [None; signature::TOKENS_MAX];
        // Each pair is looked at once: most postings have nothing of the query.
        let mut suit = [[0_u32; BONDS.len()]; signature::TOKENS_MAX];
        for (at, (asked, suit)) in
            self.asked.iter().zip(&mut suit).enumerate().filter(|(_, (asked, _))| asked.role == Role::Name)
        {
            for (place, token) in known.iter().enumerate() {
                if let Some(bond) = asked.bond(*token).filter(|_| self.word_points(at, *token, words) != Some(0)) {
                    suit[bond as usize..].iter_mut().for_each(|places| *places |= 1 << place);
                }
            }
        }
        // What sounds like a name has it before what may be read so, and that before what is merely near: of SIMON and MASON,
        // MASON is MASON.
        for bond in BONDS {
            for at in 0..self.asked.len() {
                if suit[at][bond as usize] != 0 && !taken[..known.len()].contains(&Some(at)) {
                    augment(at, bond, &suit, &mut taken, &mut 0);
                }
            }
        }
        // One name of the query may be two of the record, where both are there and nobody else's.
        let mut is_by_parts = false;
        for (at, asked) in self.asked.iter().enumerate().filter(|(_, asked)| asked.role == Role::Name) {
            if let Some((first, second)) = asked.both_halves(known, &taken, at, words) {
                taken[first] = Some(at);
                taken[second] = Some(at);
                is_by_parts = true;
            }
        }
        (taken, is_by_parts)
    }

    /// What a name promises of which `known` are tied to the query: never less than the record's own name would earn by its classes.
    fn weigh(&self, known: &[TokenSign], rest: Rest, words: Option<Spelt<'_>>) -> NamePromise {
        let exact = |at, token| self.word_points(at, token, words);
        let (count, mut record_left, mut record_stated) = (known.len(), u32::from(rest.left), u32::from(rest.stated));
        let (mut taken, is_by_parts) = self.assign(known, words);
        let (mut earned, mut matched, mut query_left, mut query_stated) = (0, 0, 0, 0);
        let mut particles = u32::from(rest.particles);
        // Which of the query's tokens are lacking; which words are several of them as one, and how many beyond the first.
        let (mut lacking, mut joins, mut joined) = (0_u32, 0_u32, 0);
        for (at, asked) in self.asked.iter().enumerate() {
            let points = |(place, token): (usize, &TokenSign)| match taken[place] {
                // What it answers by its halves is nothing by itself.
                Some(holder) if holder == at => {
                    let exact = exact(at, *token).filter(|points| *points > 0);
                    (exact.unwrap_or_else(|| asked.own_points(*token)), place)
                }
                _ if self.is_joined(at, *token, words) => (FULL, place),
                holder => match asked.points(*token, holder.is_some()) {
                    FIRST_LETTER_POINTS => (exact(at, *token).unwrap_or(FIRST_LETTER_POINTS), place),
                    points => (points, place),
                },
            };
            match known.iter().enumerate().map(points).max() {
                None | Some((0, _)) => {
                    let is_stated = asked.role == Role::Name && !asked.word.is_customary();
                    query_left += u32::from(asked.role == Role::Name);
                    query_stated += u32::from(is_stated);
                    particles += u32::from(asked.role == Role::Particle);
                    lacking |= u32::from(is_stated) << at;
                }
                // Particles agree by chance, and count for nothing.
                Some((_, place)) if asked.role == Role::Particle && known[place].is_particle() => {}
                Some((points, place)) => {
                    taken[place].get_or_insert(at);
                    let has_its_own = (0..count).any(|other| other != place && taken[other] == Some(at));
                    if !has_its_own && self.is_joined(at, known[place], words) {
                        joined += joins >> place & 1;
                        joins |= 1 << place;
                    }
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
        let mut repeated = 0;
        if matched == 1 && rest.left == 0 && self.is_mononym(known) {
            repeated = query_left + record_left;
            particles += repeated;
            (query_left, query_stated, record_left, record_stated, lacking) = (0, 0, 0, 0, 0);
        }
        let conflicts = query_stated.min(record_stated);
        let missing = query_left.max(record_left) - conflicts;
        let points = earned / (matched + conflicts);
        // Whoever is called NGUYEN alone is no bearer of NGUYEN VAN NGUYEN.
        let parts = points.saturating_sub(missing * self.profile.missing_part_points + repeated * PARTICLE_POINTS);
        // One word alone agrees, and not by its halves: nothing is left on one side that the signature does not see.
        let is_met = || joins != 0 || self.asked.iter().any(|asked| known.iter().any(|token| asked.answers(*token)));
        let is_weak = matched - joined == 1 && missing > 0 && !is_by_parts && is_met();
        // The join may be worth more than the word is to any one of its tokens.
        let points = if is_weak && joins != 0 { FULL / (1 + conflicts) } else { points };
        let taken = if is_weak {
            weak_points(points, missing, query_left > record_left, self.profile)
        } else {
            missing_points(missing, self.profile)
        };
        let margin = if is_weak { 0 } else { MARGIN };
        // Hundreds may have the score at which an answer is cut: whoever promises a particle more would be judged before all of them.
        let by_particles = if words.is_some() && !is_weak { particles * PARTICLE_POINTS } else { 0 };
        let (taken, margin) = (taken + by_particles, margin + by_particles);
        let is_undated = lacking != 0 && self.is_undated;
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

    /// The word may be the query's token `at` and its neighbours as one. MICHAEL LEE has the consonants of MICHAEL, and is not whoever
    /// is called so.
    fn is_joined(&self, at: usize, token: TokenSign, words: Option<Spelt<'_>>) -> bool {
        let is_one_of_them = |asked: &Asked| asked.word == token.word && asked.role == Role::Name;
        self.asked[at].joined.has(token.class)
            && !self.asked.iter().any(is_one_of_them)
            && words.and_then(|words| words.is_joined(at, token)) != Some(false)
    }
}

/// For each token of the query and each bond, a bit for each name of the record that is bound to it so closely.
type Suit = [[u32; BONDS.len()]; signature::TOKENS_MAX];

/// Gives the query's token a name of the record, moving others to names that suit them too (an augmenting path).
/// `seen` has a bit for each name that was tried.
fn augment(at: usize, bond: Bond, suit: &Suit, taken: &mut Taken, seen: &mut u32) -> bool {
    loop {
        let left = suit[at][bond as usize] & !*seen;
        if left == 0 {
            return false;
        }
        let place = left.trailing_zeros() as usize;
        *seen |= 1 << place;
        if taken[place].is_none_or(|other| augment(other, bond, suit, taken, seen)) {
            taken[place] = Some(at);
            return true;
        }
    }
}
