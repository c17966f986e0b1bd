//! Scores record tokens against query tokens letter by letter, and caches the results.
//!
//! A posting identifies a token by its signature. Within one script, only spellings of the same name share a signature.
//! The first posting with a given signature also supplies the token's spelling. Its score is cached for all tokens
//! written the same way, because most candidates share the same few tokens.

use std::{cell::RefCell, rc::Rc};

use foldhash::HashMap;

use crate::search::{
    index::{
        form::KnownNames,
        signature::{self, NameView, TokenSign},
    },
    normalise::{name::Token, scripts::Script},
    score::person::Scorer,
};

/// What beside a sign decides how much its word is worth: words of two scripts are compared more loosely than those of one, and two Chinese
/// characters with one sign may be read otherwise in Cantonese.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Writing {
    /// A bit for each script of a posting's words.
    scripts: u16,
    /// A hash of those words whose signs a Latin word may have too.
    characters: u32,
}

impl Writing {
    fn of(posting: NameView<'_>) -> Self {
        let mut writing = Self::default();
        for name in posting.spelt() {
            if is_latin(name) {
                writing.scripts |= 1 << Script::Latin as u8;
                continue;
            }
            for word in signature::words(name) {
                let script = Script::of(word);
                writing.scripts |= 1 << script as u8;
                if script != Script::Latin && !script.is_voiceless() {
                    let add = |hash: u32, character| (hash ^ u32::from(character)).wrapping_mul(0x0100_0193);
                    writing.characters = word.chars().fold(writing.characters, add);
                }
            }
        }
        writing
    }
}

/// A name that a posting spells is in our letters, by the bytes that these begin with; those of Vietnamese too.
fn is_latin(spelt: &[u8]) -> bool {
    let is_ours =
        |(at, byte): (usize, &u8)| *byte < 0xca || *byte == 0xe1 && matches!(spelt.get(at + 1), Some(0xb8..=0xbb));
    spelt.is_ascii() || spelt.iter().enumerate().all(is_ours)
}

/// What is known of words, by the query's token, their sign and writing; `None` where no posting spelt the word.
type Known<T> = RefCell<HashMap<(usize, u64, Writing), Option<T>>>;

/// Words that one query has met in postings.
pub struct Words<'a> {
    scorer: &'a Scorer<'a>,
    known: Rc<RefCell<KnownNames>>,
    /// What it is worth to the token alone.
    points: Known<u32>,
    /// Whether the token and its neighbours are the word as one.
    joined: Known<bool>,
    /// Whether the token may begin with the word.
    begins: Known<bool>,
}

/// Those of one posting.
#[derive(Clone, Copy)]
pub struct Spelt<'a> {
    words: &'a Words<'a>,
    posting: NameView<'a>,
    /// Postings with the same signs and writing promise the same.
    pub writing: Writing,
}

impl<'a> Words<'a> {
    /// For one query.
    pub fn new(scorer: &'a Scorer<'a>, known: Rc<RefCell<KnownNames>>) -> Self {
        let (points, joined, begins) = Default::default();
        Self { scorer, known, points, joined, begins }
    }

    /// Those that `posting` spells.
    pub fn of(&'a self, posting: NameView<'a>) -> Spelt<'a> {
        Spelt { words: self, posting, writing: Writing::of(posting) }
    }

    /// The same where there are some, and all in our letters.
    pub fn in_latin(&'a self, posting: NameView<'a>) -> Option<Spelt<'a>> {
        let writing = Writing { scripts: 1 << Script::Latin as u8, characters: 0 };
        let mut names = posting.spelt().peekable();
        (names.peek().is_some() && names.all(is_latin)).then_some(Spelt { words: self, posting, writing })
    }

    /// The token of `word`, if `sign` stands for it.
    fn token(&self, sign: TokenSign, word: &str) -> Option<Token> {
        if word.is_ascii() && word.as_bytes().first() != Some(&sign.first_letter()) {
            return None;
        }
        let token = self.known.borrow_mut().token(word);
        let is_it = TokenSign::of(&token).any(|own| own.is_of(sign));
        is_it.then_some(token)
    }
}

impl Spelt<'_> {
    /// What the best word of `sign` is worth to the query's token `at`: 0 to 10000. `None` where the posting does not spell it.
    pub fn points(&self, at: usize, sign: TokenSign) -> Option<u32> {
        self.best(&self.words.points, at, sign, |word| self.words.scorer.likeness(at, word))
    }

    /// Whether the query's token `at` and its neighbours are a word of `sign` as one. `None` where the posting does not spell it.
    pub fn is_joined(&self, at: usize, sign: TokenSign) -> Option<bool> {
        self.best(&self.words.joined, at, sign, |word| self.words.scorer.is_joined(at, word))
    }

    /// Whether the query's token `at` may be a word of `sign` and what follows it as one. `None` where the posting does not spell it.
    pub fn begins(&self, at: usize, sign: TokenSign) -> Option<bool> {
        self.best(&self.words.begins, at, sign, |word| self.words.scorer.may_be_first_half(at, word))
    }

    fn best<T: Ord + Copy>(
        &self,
        known: &Known<T>,
        at: usize,
        sign: TokenSign,
        worth: impl Fn(&Token) -> T,
    ) -> Option<T> {
        let words = self.posting.spelt().flat_map(signature::words);
        let best = || words.filter_map(|word| self.words.token(sign, word)).map(|word| worth(&word)).max();
        *known.borrow_mut().entry((at, sign.to_bits(), self.writing)).or_insert_with(best)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use alert_synth::Generator;

    use super::*;
    use crate::{
        alert::RuleSet,
        search::{normalise::name, score::name::AskedName},
    };

    /// Or the first word of a sign would hide whoever bears another.
    #[test]
    fn words_with_one_sign_are_worth_nearly_as_much_as_each_other() {
        let (generator, rules) = (Generator::new(801), RuleSet::defaults());
        let persons = (0..40_000).filter_map(|number| generator.person(number).identities);
        let names = persons.flat_map(|section| section.identities).flat_map(|identity| identity.names);
        let words: BTreeSet<String> = names
            .flat_map(|name| name::tokens([name.full_text.as_str()]))
            .map(|token| token.original.to_string())
            .collect();
        let mut by_sign: BTreeMap<TokenSign, Vec<Token>> = BTreeMap::new();
        for token in words.iter().map(|word| Token::new(word)) {
            TokenSign::of(&token).for_each(|sign| by_sign.entry(sign).or_default().push(token.clone()));
        }
        let mut compared = 0;
        for alike in by_sign.values().filter(|alike| alike.len() > 1) {
            for asked in alike {
                let name = AskedName::new(std::slice::from_ref(asked));
                for word in alike {
                    compared += 1;
                    let points = name.likeness(0, word, false, rules.search_profile());
                    assert!(points >= 8_500, "{} and {}: {points}", asked.original, word.original);
                }
            }
        }
        assert!(compared > 1_000, "{compared} pairs have one sign");
    }
}
