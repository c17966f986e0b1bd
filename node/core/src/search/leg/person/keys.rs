//! The dictionary keys that a query looks up. They depend on the query alone.

use super::marks::Mark;
use crate::search::{
    names::{
        features::{is_two_at_most, parity},
        word::Key,
    },
    normalise::{
        name::{Role, Token, effective},
        phonetic::key,
        scripts::{Script, vietnamese, wade_giles},
        variants,
    },
    score::{person::Scorer, split},
};

/// The end of a name is looked up if it has this many letters, or this many symbols in its phonetic key.
const HALF_MIN: usize = 3;
/// A shorter name has many common names one typo away. They are looked up only if there is no other name.
const TYPO_ANCHOR_MIN: usize = 5;

/// The beginning of a word is looked up if the word has this many letters, and each other one may be joined too.
const JOINED_MIN: usize = 10;

/// A key, and the mark that its words get.
pub struct Lookup {
    pub key: u64,
    pub mark: Mark,
    /// If set, only words one typo from letters with this [`parity`] count.
    near: Option<u32>,
}

impl Lookup {
    pub fn admits(&self, parity: u32) -> bool {
        self.near.is_none_or(|own| is_two_at_most(own ^ parity))
    }
}

/// All lookups of a query. `is_single`: the query has only one name to find a record by.
pub fn lookups(scorer: &Scorer<'_>, is_single: bool) -> Vec<Lookup> {
    let (tokens, mut keys) = (&scorer.query.tokens, Keys(Vec::with_capacity(128)));
    // Then no whole name may lead to the record, and it may lack the end of each.
    let are_all_joined = effective(tokens).all(split::may_be_joined);
    for (at, token) in tokens.iter().enumerate() {
        let is_vietnamese = vietnamese::is_word_of(tokens, token);
        // Most variants and two-letter halves have long lists. Another name finds the record, unless it is too short to
        // be found in another spelling.
        let others_are_short =
            effective(tokens).all(|other| std::ptr::eq(other, token) || other.base.len() < TYPO_ANCHOR_MIN);
        for token in [token].into_iter().chain(token.spoken()) {
            keys.of_token(token, 1 << at, is_vietnamese, is_single);
            let is_anchor = token.role == Role::Name && (is_single || others_are_short);
            for (_, group) in variants::groups(&variants::key(token, is_vietnamese)) {
                keys.add(Key::Variants(*group), Mark::new(1 << at, 0) | Mark::ANCHOR.when(is_anchor));
            }
        }
        if token.role == Role::Name {
            keys.of_longer_forms(token, 1 << at);
            keys.of_halves(token, 1 << at, is_single, others_are_short);
            if are_all_joined && !is_single && token.base.len() >= JOINED_MIN {
                for (start, _) in splits(&token.base).filter(|(start, end)| start.len().min(end.len()) > HALF_MIN) {
                    keys.add(Key::Letters(start), Mark::new(0, 1 << at) | Mark::HALF);
                }
            }
        }
        for (other_at, other) in tokens.iter().enumerate().filter(|(other_at, _)| *other_at != at) {
            keys.of_pair([token, other], 1 << at | 1 << other_at, other_at == at + 1);
        }
    }
    for join in scorer.joins() {
        let mark = Mark::new(join.run.0, 0) | Mark::ANCHOR;
        keys.add(Key::Letters(join.letters()), mark | Mark::CLOSE);
        keys.add(Key::Phonetic(&key::skeleton(join.letters())), Mark::ANCHOR);
        variants::groups(join.letters()).iter().for_each(|(_, group)| keys.add(Key::Variants(*group), mark));
    }
    keys.0
}

struct Keys(Vec<Lookup>);

impl Keys {
    fn add(&mut self, key: Key<'_>, mark: Mark) {
        self.0.push(Lookup { key: key.hashed(), mark, near: None });
    }

    fn of_token(&mut self, token: &Token, place: u32, is_vietnamese: bool, is_single: bool) {
        let is_name = token.role == Role::Name;
        let mark = Mark::new(place, 0) | Mark::ANCHOR.when(is_name);
        Key::shared(token, |key| self.add(key, mark | Mark::CLOSE.when(is_name)));
        let is_voiceless = token.script.is_voiceless();
        self.add(Key::LongVowels(&key::with_long_vowels(token.letters()), !is_voiceless), mark);
        if !is_name {
            return;
        }
        let (length, near) = (token.letters().chars().count(), Some(parity(token.letters())));
        for length in (length.saturating_sub(1)..=length + 1).filter(|_| is_single || length >= TYPO_ANCHOR_MIN) {
            Key::ends(token.letters(), length, |key| {
                self.0.push(Lookup { key: key.hashed(), mark: Mark::ANCHOR, near })
            });
        }
        let mut others = if is_vietnamese { Vec::new() } else { key::alternates(&token.base) };
        others.extend(key::without_repeats(token.skeleton()));
        others.extend(is_voiceless.then(|| key::with_repeats(&token.base)).flatten());
        others.extend(wade_giles::in_pinyin([&*token.original]).iter().map(|pinyin| key::skeleton(pinyin)));
        others.iter().for_each(|other| self.add(Key::Phonetic(other), Mark::ANCHOR));
    }

    /// The record may have the token as several words. Its end is the rarer part: RAHMAN of ABDULRAHMAN.
    fn of_halves(&mut self, token: &Token, place: u32, is_single: bool, others_are_short: bool) {
        let end_min = if others_are_short { 2 } else { HALF_MIN };
        let mark = Mark::new(0, place) | Mark::HALF;
        for word in [token.letters()].into_iter().chain((token.script != Script::Latin).then_some(&*token.original)) {
            for (start, end) in splits(word) {
                if is_single || end.len() >= end_min {
                    self.add(Key::Letters(end), mark);
                }
                if is_single && start.len() >= HALF_MIN {
                    self.add(Key::Letters(start), mark);
                }
            }
        }
        for (_, end) in splits(&token.base).filter(|(start, end)| start.len() > 1 && end.len() > HALF_MIN) {
            let skeleton = key::skeleton(end);
            if is_single || skeleton.len() >= HALF_MIN {
                self.add(Key::Phonetic(&skeleton), Mark::HALF);
            }
        }
    }

    /// The record may have a listed variant of the token as two words.
    fn of_longer_forms(&mut self, token: &Token, place: u32) {
        for (start, end) in variants::longer_forms(&token.base).flat_map(splits) {
            if [start, end].iter().all(|half| half.len() > HALF_MIN) && !variants::groups(end).is_empty() {
                [start, end]
                    .into_iter()
                    .for_each(|half| self.add(Key::Letters(half), Mark::new(0, place) | Mark::LISTED));
            }
        }
    }

    /// The record may have two tokens as one word, or with the space in another place.
    fn of_pair(&mut self, pair: [&Token; 2], places: u32, are_adjacent: bool) {
        let joined = Mark::new(places, 0) | Mark::ANCHOR | Mark::CLOSE;
        if !are_adjacent {
            return self.add(Key::Letters(&pair.map(Token::letters).concat()), joined);
        }
        let written = pair.map(|token| token.original.as_str()).concat();
        self.add(Key::Letters(&written), joined);
        for (start, end) in splits(&written).filter(|(start, _)| *start != pair[0].original) {
            let is_start_longer = start.len() > pair[0].original.len();
            self.add(Key::Letters(start), Mark::new(0, places) | Mark::HALF.when(is_start_longer));
            self.add(Key::Letters(end), Mark::new(0, places) | Mark::HALF.when(!is_start_longer));
        }
    }
}

fn splits(word: &str) -> impl Iterator<Item = (&str, &str)> {
    word.char_indices().skip(1).map(|(at, _)| word.split_at(at))
}
