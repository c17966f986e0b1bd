//! Bit masks that describe a word. They rule out most pairs of words without comparing their letters.

use smallvec::SmallVec;

use crate::search::{
    normalise::{
        name::{Role, Token},
        phonetic::key,
        scripts::Script,
    },
    score::{
        join::JOIN_LETTERS_MIN,
        name::is_title,
        sounds_like::{Consonants, Hearing, firm},
        spacing::{INITIALS_MAX, is_initials},
        token::{self, TWO_ERRORS_LETTERS_MIN},
    },
};

/// One way to read a word.
#[derive(Debug, Clone, Copy, Default)]
pub struct Reading {
    /// A bit for each letter.
    pub letters: u32,
    /// A hashed bit for each two adjacent letters that differ, in either order. One typo takes away at most two.
    pub pairs: u32,
    /// See [`firm`].
    pub firm: u32,
    pub consonants: Consonants,
    /// Its length without doubled letters, and with them.
    pub shortest: u8,
    pub longest: u8,
    /// The number of typos that it may have: 1 or 2.
    pub typos: u8,
}

impl Reading {
    pub fn new(word: &str, script: Script) -> Self {
        let consonants = if word.is_ascii() { Hearing::of(word).summary(script) } else { Consonants::default() };
        let (shortest, longest) = (length(&key::loose(word)), length(word));
        Self {
            letters: letter_set(word),
            pairs: pair_set(word),
            firm: firm(word),
            consonants,
            shortest,
            longest,
            typos: 1,
        }
    }
}

/// Every reading in which the scorer compares `word`. The first is its plain letters.
pub fn readings(word: &Token) -> SmallVec<[Reading; 3]> {
    let mut all = SmallVec::new();
    for token in [word].into_iter().chain(word.spoken()) {
        let typos = 1 + u8::from(usize::from(length(token.letters())) >= TWO_ERRORS_LETTERS_MIN);
        let typed = |letters| Reading { typos, ..Reading::new(letters, token.script) };
        all.push(typed(token.letters()));
        all.extend(token::readings(token).skip(1).map(|(letters, _)| Reading::new(letters, token.script)));
        all.extend(token::is_spelt_otherwise(token.script).then(|| typed(&token.original)));
        if token.script == Script::Hangul && token.base.contains('R') {
            all.push(Reading::new(&token.base.replace('R', "L"), token.script));
        }
    }
    all
}

/// A word as a part of a compound, or several adjacent words.
#[derive(Debug, Clone, Copy)]
pub struct Part {
    pub letters: u32,
    /// Its [`parity`] when romanised, and as written.
    pub parity: [u32; 2],
    /// [`firm`], or [`Self::ANY`] if that depends on the reading.
    firm: u32,
    first: u32,
    pub needed: u16,
    pub offered: u16,
    /// Without doubled letters.
    pub length: u8,
    /// As written.
    pub characters: u8,
    /// It has another reading, with other letters.
    is_respelt: bool,
}

impl Part {
    const ANY: u32 = u32::MAX;

    fn new(token: &Token, plain: Reading) -> Self {
        let fold = |halves: u32| (halves | halves >> 16) as u16;
        let mut part = Self {
            // A compound is compared without the E of AE, OE and UE.
            letters: plain.letters & !letter_set("E"),
            parity: [token.letters(), &token.original].map(parity),
            firm: plain.firm,
            first: plain.consonants.first,
            needed: fold(plain.consonants.needed),
            offered: fold(plain.consonants.offered),
            length: plain.shortest,
            characters: length(&token.original),
            is_respelt: false,
        };
        let mut or_as = |letters: &str| {
            let other = Hearing::of(letters).summary(token.script);
            part.needed &= fold(other.needed);
            part.offered |= fold(other.offered);
            part.is_respelt = true;
            part.first |= other.first;
            part.firm = if firm(letters) == part.firm { part.firm } else { Self::ANY };
        };
        [token.expanded()]
            .into_iter()
            .chain(token.wade_giles())
            .filter(|other| *other != token.letters())
            .for_each(&mut or_as);
        // The Arabic article is left out, or takes the sound of the next letter.
        if token.is_article() {
            ["U", key::SUN_LETTERS].into_iter().for_each(or_as);
        } else if token.base.starts_with("ABD") && token.base.len() <= "ABDOUL".len() {
            ["ABDU", "ABDUL"].into_iter().for_each(or_as);
        } else if token.script == Script::Hangul {
            or_as(&token.base.replace('R', "L"));
        }
        part
    }

    /// This part followed by `next`.
    pub fn then(self, next: &Self) -> Self {
        let firm = match (self.firm, next.firm) {
            (Self::ANY, _) | (_, Self::ANY) => Self::ANY,
            (own, 0) => own,
            (own, theirs) => {
                let rest = theirs.ilog2() & !1;
                let own = if own & 3 == theirs >> rest { own >> 2 } else { own };
                own << 2 << rest | theirs
            }
        };
        Self {
            letters: self.letters | next.letters,
            parity: [0, 1].map(|at| self.parity[at] ^ next.parity[at]),
            firm,
            first: if self.first & Consonants::NONE == 0 { self.first } else { self.first | next.first },
            is_respelt: self.is_respelt | next.is_respelt,
            needed: self.needed | next.needed,
            offered: self.offered | next.offered,
            length: self.length.saturating_add(next.length),
            characters: self.characters.saturating_add(next.characters),
        }
    }

    /// False if these words, written as one, do not match `whole`.
    pub fn may_be(&self, whole: &Self) -> bool {
        let sounds_alike = (self.firm == whole.firm || self.firm.max(whole.firm) == Self::ANY)
            && self.needed & !whole.offered | whole.needed & !self.offered == 0
            && self.first & whole.first != 0;
        // Two parts may share a doubled letter.
        let is_typo = usize::from(self.length) >= JOIN_LETTERS_MIN
            && (whole.length.saturating_sub(1)..=whole.length + 2).contains(&self.length)
            && is_one_at_most(self.letters & !whole.letters)
            && is_one_at_most(whole.letters & !self.letters);
        sounds_alike || is_typo || self.has_letters_of(whole)
    }

    /// False if these words, written as one, are no spelling of `whole` but at most sound like it.
    pub fn may_spell(&self, whole: &Self) -> bool {
        self.letters == whole.letters || self.is_respelt || whole.is_respelt || self.has_letters_of(whole)
    }

    /// False if the two do not have the same letters in any order.
    pub fn has_letters_of(&self, other: &Self) -> bool {
        self.parity[0] == other.parity[0] && self.letters == other.letters
            || self.parity[1] == other.parity[1] && self.characters == other.characters
    }

    /// False if more than one typo lies between two whole names.
    pub fn may_be_a_letter_off(&self, other: &Self) -> bool {
        let is_near = |at: usize| is_two_at_most(self.parity[at] ^ other.parity[at]);
        self.characters.abs_diff(other.characters) <= 1 && (is_near(0) || is_near(1))
    }
}

/// What the filter knows of a word. It fills one cache line.
#[derive(Debug, Clone, Copy)]
#[repr(align(64))]
pub struct Features {
    pub reading: Reading,
    pub part: Part,
    /// A bit for the first letter of each reading.
    pub first_letters: u32,
    pub role: Role,
    pub initials: Initials,
    pub has_other_readings: bool,
    /// If it matches nothing, it conflicts with an unmatched name of the other side.
    pub is_required: bool,
}

const _: () = assert!(size_of::<Features>() == 64);

/// Whether a word may abbreviate names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Initials {
    No,
    /// ED, AJ.
    Perhaps,
    /// J, JC.
    Certainly,
}

impl Features {
    /// `readings` are the token's [`readings`].
    pub fn new(token: &Token, readings: &[Reading]) -> Self {
        let initials = if token.may_be_initial() || is_initials(token) {
            Initials::Certainly
        } else if token.role == Role::Name && token.original.len() <= INITIALS_MAX && token.original.is_ascii() {
            Initials::Perhaps
        } else {
            Initials::No
        };
        let first_letters = [&token.base, token.expanded()].into_iter().filter_map(|word| word.chars().next());
        Self {
            reading: readings[0],
            part: Part::new(token, readings[0]),
            first_letters: first_letters.fold(0, |all, letter| all | bit(letter)),
            role: token.role,
            initials,
            has_other_readings: readings.len() > 1,
            is_required: token.role != Role::Particle && !token.is_customary() && !is_title(token),
        }
    }
}

fn bit(letter: char) -> u32 {
    1 << (u32::from(letter) % 32)
}

fn letter_set(word: &str) -> u32 {
    word.chars().fold(0, |all, letter| all | bit(letter))
}

fn pair_set(word: &str) -> u32 {
    let letters = || word.chars().map(u32::from);
    let pairs = letters().zip(letters().skip(1)).filter(|(a, b)| a != b);
    pairs.fold(0, |all, (a, b)| all | 1 << ((a.min(b) << 8 ^ a.max(b)).wrapping_mul(0x9e37_79b1) >> 27))
}

/// The scorer compares no more than 64 letters.
fn length(word: &str) -> u8 {
    word.chars().count().min(64) as u8
}

fn is_one_at_most(bits: u32) -> bool {
    bits & bits.wrapping_sub(1) == 0
}

pub fn is_two_at_most(bits: u32) -> bool {
    is_one_at_most(bits & bits.wrapping_sub(1))
}

/// A bit for each letter that occurs an odd number of times. One typo changes at most two bits.
pub fn parity(word: &str) -> u32 {
    word.chars().fold(0, |odd, letter| odd ^ bit(letter))
}
