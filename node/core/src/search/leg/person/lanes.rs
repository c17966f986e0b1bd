//! Tests one stored word against all readings and tokens of a query at once.
//!
//! Each field is an array, and the loops have no branches, so the compiler turns them into vector instructions.

use crate::search::{
    names::features::{Features, Initials, Reading},
    score::join::JOIN_LETTERS_MIN,
};

/// Four lanes fill a register on every 64-bit processor.
pub const LANES: usize = 4;

type Lanes = [u32; LANES];

fn lanes<T>(items: &[T], field: impl Fn(&T) -> u32) -> Lanes {
    std::array::from_fn(|at| items.get(at).map_or(0, &field))
}

/// All ones, or zero.
#[inline(always)]
fn mask(condition: bool) -> u32 {
    u32::from(condition).wrapping_neg()
}

/// Clears the lowest set bit if `count` is one.
#[inline(always)]
fn without(bits: u32, count: u32) -> u32 {
    bits & bits.wrapping_sub(count)
}

/// Up to [`LANES`] readings of query tokens and of their compounds.
pub struct Readings {
    tokens: Lanes,
    letters: Lanes,
    pairs: Lanes,
    firm: Lanes,
    needed: Lanes,
    offered: Lanes,
    first: Lanes,
    shortest: Lanes,
    longest: Lanes,
    second_typo: Lanes,
}

impl Readings {
    /// Each reading comes with its set of query tokens.
    pub fn new(all: &[(Reading, u32)]) -> Self {
        Self {
            tokens: lanes(all, |it| it.1),
            letters: lanes(all, |it| it.0.letters),
            pairs: lanes(all, |it| it.0.pairs),
            firm: lanes(all, |it| it.0.firm),
            needed: lanes(all, |it| it.0.consonants.needed),
            offered: lanes(all, |it| it.0.consonants.offered),
            first: lanes(all, |it| it.0.consonants.first),
            shortest: lanes(all, |it| it.0.shortest.into()),
            longest: lanes(all, |it| it.0.longest.into()),
            second_typo: lanes(all, |it| (it.0.typos - 1).into()),
        }
    }

    /// The tokens of the readings that may sound like `word`, or differ from it only by typos.
    #[inline(never)]
    pub fn matching(&self, word: &Reading) -> u32 {
        let (own, mut found) = (word.consonants, 0);
        for at in 0..LANES {
            let other_sounds =
                self.firm[at] ^ word.firm | self.needed[at] & !own.offered | own.needed & !self.offered[at];
            let sounds_alike = mask(other_sounds == 0) & mask(self.first[at] & own.first != 0);
            let second = self.second_typo[at] & u32::from(word.typos - 1);
            let forgive = |bits| without(without(bits, 1), second);
            let other_letters = forgive(self.letters[at] & !word.letters)
                | forgive(word.letters & !self.letters[at])
                | forgive(forgive(self.pairs[at] & !word.pairs));
            // The sign bit is set if either word is too long for the other.
            let slack = (self.longest[at] + 1 + second).wrapping_sub(word.shortest.into())
                | (u32::from(word.longest) + 1 + second).wrapping_sub(self.shortest[at]);
            found |= self.tokens[at] & (sounds_alike | mask(other_letters | slack >> 31 == 0));
        }
        found
    }
}

/// Up to [`LANES`] query tokens, as compounds that a stored word may be a part of.
pub struct Wholes {
    token: Lanes,
    offered: Lanes,
    letters: Lanes,
    pairs: Lanes,
    length: Lanes,
    typos: Lanes,
    /// Its letters, if it may be initials.
    initials: Lanes,
}

impl Wholes {
    /// Each token comes with its position.
    pub fn new(all: &[(usize, &Features)]) -> Self {
        Self {
            token: lanes(all, |it| 1 << it.0),
            offered: lanes(all, |it| it.1.part.offered.into()),
            letters: lanes(all, |it| it.1.part.letters),
            pairs: lanes(all, |it| it.1.reading.pairs),
            length: lanes(all, |it| it.1.part.length.into()),
            typos: lanes(all, |it| (usize::from(it.1.part.length) + 1 >= JOIN_LETTERS_MIN).into()),
            initials: lanes(all, |it| it.1.reading.letters & mask(it.1.initials != Initials::No)),
        }
    }

    /// The tokens that may match `word` together with other words.
    #[inline(never)]
    pub fn containing(&self, word: &Features) -> u32 {
        let (part, mut found) = (&word.part, 0);
        for at in 0..LANES {
            let forgive = |bits| without(bits, self.typos[at]);
            let too_long = self.length[at].wrapping_sub(part.length.into()) >> 31;
            let other_letters = forgive(part.letters & !self.letters[at])
                | forgive(forgive(word.reading.pairs & !self.pairs[at]))
                | too_long;
            let has_sounds = mask(u32::from(part.needed) & !self.offered[at] == 0);
            found |= self.token[at]
                & (has_sounds | mask(other_letters == 0) | mask(self.initials[at] & word.first_letters != 0));
        }
        found
    }
}
