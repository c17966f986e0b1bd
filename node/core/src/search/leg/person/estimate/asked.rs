//! Compares one query token with one token signature of a posting.

use super::classes::Classes;
use crate::{
    pb,
    search::{
        index::{
            lexicon,
            signature::{self, TokenSign},
        },
        leg::person::{
            lists,
            plan::{Plan, Split},
            words::Spelt,
        },
        normalise::{
            name::{Class, Role},
            phonetic::{fingerprint::Sketch, key},
            scripts::{Script, vietnamese},
        },
        query::PersonQuery,
        score::{
            FULL, sounds_like,
            token::{self, TWO_ERRORS_LETTERS_MIN, TYPING_LETTERS_MIN},
        },
    },
};

/// What a token may still earn that sounds the same and is another word.
const OTHER_WORD_POINTS: u32 = 9_700;
/// What a token may still earn when only its first letter agrees: two typing errors in a long name.
pub const FIRST_LETTER_POINTS: u32 = 7_600;
/// Two spellings of one name differ in so many letters, at most.
const HEARD_LETTERS_APART_MAX: u32 = 7;
/// The same for two that begin otherwise, with an article or an H that is not heard.
const HEARD_ANYHOW_MAX: u32 = 4;
/// A word of another script and its like in ours differ in so many letters, at most.
const OTHERWISE_LETTERS_APART_MAX: u32 = 6;

/// One token of the query.
#[derive(Clone)]
pub struct Asked {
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
    pub word: Sketch,
    /// Words one typing error from its own may answer it, under whatever class; else those among `words` alone.
    pub nears: bool,
    /// It has letters enough for two typing errors.
    is_long: bool,
    /// It is too short for any, and for the lists of other spellings.
    is_short: bool,
    /// Its script is not ours, and has letters for sounds.
    is_spelt_otherwise: bool,
    /// It is in our letters.
    is_latin: bool,
    /// It is a syllable of a Vietnamese name: too short for three.
    is_vietnamese: bool,
    /// Of itself and its neighbours as one word: one name of the record then answers them all.
    pub joined: Classes,
    /// Of its two halves, for each place where it may be two names of the record.
    halves: Vec<(u16, u16)>,
    pub letter: u8,
    pub role: Role,
    /// It may be the beginning of a name.
    may_be_cut: bool,
    /// What a name earns that it is the initial of.
    initial_points: u32,
}

/// How closely a name of the record is bound to the query's, each including those before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bond {
    /// It has the same class.
    Sound,
    /// It is another reading, another spelling, a nickname.
    Reading,
    /// It is one typing error away.
    Near,
}

/// The closest first.
pub const BONDS: [Bond; 3] = [Bond::Sound, Bond::Reading, Bond::Near];

/// Which of the query's tokens has each name of the record.
pub type Taken = [Option<usize>; signature::TOKENS_MAX];

impl Asked {
    /// All tokens of a query, by a plan with its expansions filled in, where it has any.
    pub fn all(query: &PersonQuery, plan: &Plan, profile: &pb::SearchProfile) -> Vec<Self> {
        let mut asked: Vec<Asked> = query
            .tokens
            .iter()
            .map(|token| {
                // The record may hold no more than the first letter.
                let initial: String = token.base.chars().take(1).collect();
                let (mut classes, class) = (Classes::NONE, token.class());
                classes.add([class, Class::of_skeleton(&key::skeleton(&initial))]);
                let role = if token.may_be_initial() { Role::Initial } else { token.role };
                let letter = token.first_letter();
                let [others, misspelt, joined] = [Classes::NONE; 3];
                let (words, halves) = (Vec::new(), Vec::new());
                let word = token.sketch();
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
                    is_latin: token.script == Script::Latin,
                    is_vietnamese: vietnamese::is_word_of(&query.tokens, token),
                    joined,
                    halves,
                    letter,
                    role,
                    may_be_cut: query.names_may_be_cut,
                    initial_points: FULL.saturating_sub(profile.initial_points),
                }
            })
            .collect();
        let nears = !lists::are_of_neighbours(query, plan);
        for token in &plan.tokens {
            let asked = &mut asked[token.at];
            asked.classes.add(token.alternates.iter().copied());
            for Split { halves: [first, second], respelt, .. } in &token.splits {
                asked
                    .halves
                    .extend(respelt.iter().flatten().chain([second]).map(|second| (first.short(), second.short())));
            }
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
        asked
    }

    /// The same without what its letters are merely near.
    pub fn by_class(&self) -> Self {
        Self { nears: false, ..self.clone() }
    }

    /// Every class that may answer it, or a part of it.
    pub fn classes(&self) -> impl Iterator<Item = u16> {
        let lists = [&self.classes, &self.others, &self.misspelt, &self.joined].into_iter().flat_map(Classes::iter);
        lists.chain(self.halves.iter().flat_map(|(first, second)| [*first, *second]))
    }

    /// A name of the record may be this token. Of a nickname's class, or a misspelt name's, only the word itself: others
    /// merely sound like it.
    pub fn answers(&self, token: TokenSign) -> bool {
        self.bond(token).is_some()
    }

    pub fn bond(&self, token: TokenSign) -> Option<Bond> {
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

    pub fn has_half(&self, class: u16) -> bool {
        self.halves.iter().any(|(first, second)| *first == class || *second == class)
    }

    /// Where its two halves stand, if no other token has either: ANNAMARIA as ANNA and MARIA. The first may be several names itself, of
    /// which one begins as the whole does: DELACRUZ as DE LA CRUZ, NOURELDIN as NOUR EL DIN.
    pub fn both_halves(
        &self,
        known: &[TokenSign],
        taken: &Taken,
        at: usize,
        words: Option<Spelt<'_>>,
    ) -> Option<(usize, usize)> {
        let find = |is_half: &dyn Fn(&TokenSign) -> bool, but: Option<usize>| {
            let is_free = |place: usize| taken[place].is_none_or(|holder| holder == at);
            (0..known.len()).find(|place| is_half(&known[*place]) && Some(*place) != but && is_free(*place))
        };
        // NGUYEN, which has its very word, does not take the YEN of somebody else.
        if known.iter().zip(taken).any(|(token, holder)| *holder == Some(at) && token.word == self.word) {
            return None;
        }
        self.halves.iter().find_map(|(first, second)| {
            let second = find(&|token| token.class == *second, None)?;
            let begins = |token: &TokenSign| {
                let has_letter = self.letter != 0 && token.first_letter() == self.letter;
                has_letter && !self.is_vietnamese && words.and_then(|words| words.begins(at, *token)) != Some(false)
            };
            Some((find(&|token| token.class == *first || begins(token), Some(second))?, second))
        })
    }

    /// What the name of the record is worth that the token got.
    pub fn own_points(&self, token: TokenSign) -> u32 {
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
    pub fn may_be_heard_as(&self, token: TokenSign) -> bool {
        let begin_alike = || sounds_like::may_begin_alike(self.letter, token.first_letter());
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

    /// The word has its class or another of its readings, or is it and its neighbours as one. In another script than ours, where a typing error moves the
    /// place at which a name is divided, a half of it will do.
    pub fn agrees_with(&self, token: TokenSign) -> bool {
        let is_bound = || self.bond(token).is_some_and(|bond| bond != Bond::Near);
        self.joined.has(token.class)
            || self.role == Role::Name && (is_bound() || !self.is_latin && self.has_half(token.class))
    }

    /// What one name of the record is worth to a token that did not get it: to particles and initials
    /// whatever else it answers; by its first letter while no other token has it.
    pub fn points(&self, token: TokenSign, is_taken: bool) -> u32 {
        let shares = self.role != Role::Name;
        if shares && self.answers(token) {
            return FULL;
        }
        let letter = token.first_letter();
        if letter == 0 || letter != self.letter || is_taken && !shares {
            return 0;
        }
        match self.role {
            Role::Name if self.may_be_cut => FULL,
            Role::Name if !token.is_particle() && self.may_be_another_word(token) => FIRST_LETTER_POINTS,
            Role::Name => 0,
            Role::Initial => self.initial_points,
            Role::Particle => 0,
        }
    }
}
