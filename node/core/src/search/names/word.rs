//! A dictionary word, and the keys that lead to it.

use std::hash::BuildHasher;

use compact_str::CompactString;
use foldhash::quality::FixedState;

use super::features::{Features, Reading, readings};
use crate::{
    search::{
        index::name_entry,
        normalise::{name::Token, phonetic::key, scripts::Script, variants},
        score::{
            token::TYPING_LETTERS_MIN,
            word_groups::{ONE_LETTER_NAMES, SHORT_SURNAMES},
        },
    },
    state::ViewError,
};

/// A property that a query token and a stored word can share. The hashes are never stored.
#[derive(Hash)]
pub enum Key<'a> {
    /// [`Word::text`].
    Text(&'a str),
    /// One of its spellings.
    Letters(&'a str),
    /// Its spelling in a script without short vowels, and whether the stored word is in such a script.
    LongVowels(&'a str, bool),
    Phonetic(&'a str),
    /// A group in the table of variants.
    Variants(u32),
    /// It is among the listed surnames of one or two letters.
    Short,
    /// It has this many letters, and starts or ends like this.
    Start(usize, &'a str),
    End(usize, &'a str),
}

impl Key<'_> {
    pub fn hashed(&self) -> u64 {
        FixedState::default().hash_one(self)
    }

    /// The ends of `letters`, as a word of `length` letters has them. One typo leaves at least one of them intact.
    pub fn ends(letters: &str, length: usize, mut emit: impl FnMut(Key<'_>)) {
        if length >= TYPING_LETTERS_MIN {
            let start = letters.char_indices().nth(length / 2).map_or(letters.len(), |(at, _)| at);
            let end = letters.char_indices().nth_back((length - 1) / 2 - 1).map_or(0, |(at, _)| at);
            emit(Key::Start(length, &letters[..start]));
            emit(Key::End(length, &letters[end..]));
        }
    }

    /// The keys that are derived in the same way for a stored word and a query token.
    pub fn shared(token: &Token, mut emit: impl FnMut(Key<'_>)) {
        let spellings = [&token.base, token.loose(), token.expanded(), token.letters(), &token.original];
        for (at, letters) in spellings.into_iter().enumerate() {
            if !spellings[..at].contains(&letters) {
                emit(Key::Letters(letters));
            }
        }
        let first_half = key::first_half(&token.base).map(key::loose);
        token.wade_giles().into_iter().chain(first_half.as_deref()).for_each(|letters| emit(Key::Letters(letters)));
        token.skeletons().for_each(|skeleton| emit(Key::Phonetic(skeleton)));
        if SHORT_SURNAMES.has(token.letters()) || ONE_LETTER_NAMES.has(&token.original) {
            emit(Key::Short);
        }
    }
}

/// The key under which the alerts with this token are counted.
pub fn frequency_key(token: &Token) -> u64 {
    Key::Letters(token.letters()).hashed()
}

/// A stored word in one role, with all that a search needs of it. Segments share it.
pub struct Word {
    /// As a [`name_entry`] has it.
    pub text: CompactString,
    pub token: Token,
    pub features: Features,
    /// Its readings after the one in `features`.
    pub other_readings: Box<[Reading]>,
    pub keys: Box<[u64]>,
    pub frequency_key: u64,
}

impl Word {
    pub fn new(text: &str) -> Result<Self, ViewError> {
        let token = name_entry::token(text)?;
        token.precompute();
        let mut keys = Vec::with_capacity(16);
        let mut add = |key: Key<'_>| keys.push(key.hashed());
        add(Key::Text(text));
        for token in [&token].into_iter().chain(token.spoken()) {
            Key::shared(token, &mut add);
            add(Key::LongVowels(&key::with_long_vowels(token.letters()), token.script.is_voiceless()));
            let listed = [&*token.base].into_iter().chain((token.script != Script::Han).then(|| token.loose()));
            listed.flat_map(variants::groups).for_each(|(_, group)| add(Key::Variants(*group)));
        }
        Key::ends(token.letters(), token.letters().chars().count(), add);
        keys.sort_unstable();
        keys.dedup();
        let readings = readings(&token);
        Ok(Self {
            text: text.into(),
            features: Features::new(&token, &readings),
            other_readings: readings[1..].into(),
            keys: keys.into(),
            frequency_key: frequency_key(&token),
            token,
        })
    }
}
