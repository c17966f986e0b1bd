//! What one search has learnt about each word of a segment.

use std::{
    cell::Cell,
    ops::{BitOr, BitOrAssign},
};

use crate::search::normalise::name::TOKENS_MAX;

const TOKENS: u32 = (1 << TOKENS_MAX) - 1;
const _: () = assert!(2 * TOKENS_MAX <= 24, "the flags of a mark follow two sets of tokens");

/// How a word relates to the query: two sets of query tokens, and flags.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Mark(u32);

impl Mark {
    /// It shares a key with a query name. If it matches, its rows are considered.
    pub const ANCHOR: Self = Self(1 << 24);
    /// It shares a key with the end of a query name. If it is part of a matching compound, its rows are considered.
    pub const HALF: Self = Self(1 << 25);
    /// It shares a spelling or the phonetic key with a query name.
    pub const CLOSE: Self = Self(1 << 26);
    /// It may match several query tokens at once. The filter sets this for every word, and the scorer may clear it.
    pub const JOINED: Self = Self(1 << 27);
    /// A word that the filter has seen has one of these flags.
    pub const FILTERED: Self = Self(Self::JOINED.0 | Self::COMPARED.0);
    /// The scorer has seen it, so [`Self::matches`] is exact.
    pub const COMPARED: Self = Self(1 << 28);
    /// It has the letters of a query token.
    pub const SAME: Self = Self(1 << 29);
    /// If it matches nothing, it conflicts with an unmatched query name.
    pub const REQUIRED: Self = Self(1 << 30);
    /// It is a part of a listed variant of a query name.
    pub const LISTED: Self = Self(1 << 31);

    pub fn new(matches: u32, parts: u32) -> Self {
        Self(matches | parts << TOKENS_MAX)
    }

    /// The query tokens that the word may match, singly or joined.
    pub fn matches(self) -> u32 {
        self.0 & TOKENS
    }

    /// The query tokens that it may match together with other words.
    pub fn parts(self) -> u32 {
        self.0 >> TOKENS_MAX & TOKENS
    }

    /// The same flags with other sets.
    pub fn with(self, matches: u32, parts: u32) -> Self {
        Self(self.0 & !Self::new(TOKENS, TOKENS).0) | Self::new(matches, parts)
    }

    /// True if it has any of these flags.
    pub fn is(self, flags: Self) -> bool {
        self.0 & flags.0 != 0
    }

    pub fn without(self, flags: Self) -> Self {
        Self(self.0 & !flags.0)
    }

    /// This mark, or an empty one.
    pub fn when(self, condition: bool) -> Self {
        Self(self.0 * u32::from(condition))
    }
}

impl BitOr for Mark {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitOrAssign for Mark {
    fn bitor_assign(&mut self, other: Self) {
        self.0 |= other.0;
    }
}

thread_local! {
    /// Empty marks. Zeroing a whole dictionary's marks would cost more than most searches.
    static SPARE: Cell<(Vec<Mark>, Vec<u32>)> = Cell::default();
}

const KEYED_BITS: usize = 1 << 16;

/// A mark for each word.
pub struct Marks {
    marks: Vec<Mark>,
    marked: Vec<u32>,
    /// A Bloom filter of the words that share a key with the query. It stays in the first-level cache.
    keyed: Box<[u64; KEYED_BITS / 64]>,
}

impl Marks {
    pub fn new(words: usize) -> Self {
        let (mut marks, marked) = SPARE.take();
        marks.resize(words.max(marks.len()), Mark::default());
        Self { marks, marked, keyed: Box::new([0; _]) }
    }

    pub fn get(&self, word: u32) -> Mark {
        self.marks[word as usize]
    }

    pub fn set(&mut self, word: u32, mark: Mark) {
        if std::mem::replace(&mut self.marks[word as usize], mark) == Mark::default() {
            self.marked.push(word);
        }
    }

    /// Adds the mark of a key.
    pub fn add_keyed(&mut self, word: u32, mark: Mark) {
        self.keyed[word as usize % KEYED_BITS / 64] |= 1 << (word % 64);
        self.set(word, self.get(word) | mark);
    }

    /// True if keys have given the word any of these flags. `word` may be any number.
    pub fn is_keyed(&self, word: u32, flags: Mark) -> bool {
        self.keyed[word as usize % KEYED_BITS / 64] >> (word % 64) & 1 == 1
            && self.marks.get(word as usize).is_some_and(|mark| mark.is(flags))
    }

    /// The words that have any of these flags.
    pub fn words(&self, flags: Mark) -> Vec<u32> {
        self.marked.iter().copied().filter(|word| self.get(*word).is(flags)).collect()
    }
}

impl Drop for Marks {
    fn drop(&mut self) {
        self.marked.drain(..).for_each(|word| self.marks[word as usize] = Mark::default());
        SPARE.set((std::mem::take(&mut self.marks), std::mem::take(&mut self.marked)));
    }
}
