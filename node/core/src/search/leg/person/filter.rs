//! A cheap test of whether a posting is worth scoring.
//!
//! Long lists guarantee little: everyone born on one day, or everyone with a common name. The filter rejects their
//! postings by token signatures alone. It only asks whether enough tokens could match, and predicts no score.

use std::sync::LazyLock;

use foldhash::HashSet;
use smallvec::SmallVec;

use super::plan::Plan;
use crate::search::{
    index::signature::{NameTokens, NameView, TokenSign},
    normalise::{
        name::{CUSTOMARY, Class, Role, Token},
        phonetic::{fingerprint::Sketch, key},
        variants, written,
    },
    query::PersonQuery,
    score::{
        assign::Places, date::DateMatch, name::is_optional, sounds_like, spacing::INITIALS_MAX,
        token::TWO_ERRORS_LETTERS_MIN, word_groups::TITLES,
    },
};

/// Two spellings of one name differ in at most this many letters if their first sounds can agree. Longer names
/// may differ in more.
const LETTERS_APART_MAX: u32 = 7;
/// The same if their first sounds differ, because of an article or a silent H.
const LETTERS_APART_ANY_START_MAX: u32 = 4;

/// Three exact matches outweigh one conflict at the default threshold.
const MATCHES_PER_CONFLICT: usize = 3;

/// The fingerprints of the words that conflict with nothing.
static OPTIONAL: LazyLock<HashSet<Sketch>> =
    LazyLock::new(|| TITLES.words().chain(CUSTOMARY).map(|word| Token::new(word).sketch()).collect());

/// The filter of one query.
pub struct Filter {
    tokens: Vec<QueryToken>,
    /// The positions in `tokens` of those that conflict if they match nothing.
    required: Places,
    /// One matching token is enough.
    is_single: bool,
}

/// A name or an initial of the query.
struct QueryToken {
    /// The blocking keys of its readings, sorted.
    classes: Vec<u16>,
    /// The blocking keys of its nicknames and halves, sorted. Many unrelated words share them.
    related: Vec<u16>,
    /// The blocking keys that differ from its own by one sound, sorted.
    similar: Vec<u16>,
    /// The blocking keys of both halves, for each place where it may be split.
    halves: Vec<[u16; 2]>,
    /// Its nicknames.
    listed: Vec<Sketch>,
    /// The blocking keys of the compounds that contain it, sorted.
    compounds: Vec<u16>,
    word: Sketch,
    first_letter: u8,
    /// A bit for each of its letters, from A on.
    alphabet: u32,
    /// Any token with its first letter may match: it is an initial, very short, or cut.
    is_abbreviation: bool,
    letters: usize,
}

impl Filter {
    pub fn new(query: &PersonQuery, plan: &Plan) -> Self {
        let sorted = |classes: &mut dyn Iterator<Item = Class>| {
            let mut keys: Vec<u16> = classes.map(Class::short).collect();
            keys.sort_unstable();
            keys
        };
        let places = || (0..query.tokens.len()).filter(|at| query.tokens[*at].role != Role::Particle);
        let token = |at: usize| {
            let (token, planned) = (&query.tokens[at], plan.tokens.iter().find(|planned| planned.at == at));
            let letters = token.letters().chars().count();
            let classes = planned.iter().flat_map(|planned| planned.classes().chain(planned.in_taiwan.iter().copied()));
            let splits = || planned.iter().flat_map(|planned| &planned.splits);
            let halves = splits().flat_map(|split| split.halves.iter().chain(split.respelt.iter().flatten()));
            let variants = planned.iter().flat_map(|planned| &planned.variants);
            let joins = plan.joins.iter().chain(&plan.contractions).filter(|(parts, _)| parts.has(at));
            QueryToken {
                classes: sorted(&mut classes.chain([token.class()])),
                related: sorted(&mut halves.chain(variants).copied()),
                similar: sorted(&mut key::neighbours(token.skeleton()).iter().map(|key| Class::of_skeleton(key))),
                halves: splits().map(|split| split.halves.map(Class::short)).collect(),
                listed: variants::words(&variants::key(token, false)).collect(),
                compounds: sorted(&mut joins.map(|(_, class)| *class)),
                word: token.sketch(),
                first_letter: token.first_letter(),
                alphabet: token
                    .base
                    .bytes()
                    .filter(u8::is_ascii_uppercase)
                    .fold(0, |all, letter| all | 1 << (letter - b'A')),
                is_abbreviation: query.names_may_be_cut
                    || token.original.len() <= INITIALS_MAX && token.original.is_ascii()
                    || token.may_be_initial(),
                letters,
            }
        };
        let required = places().enumerate().filter(|(_, at)| !is_optional(&query.tokens, *at));
        let is_single = written::is_mononym(required.clone().map(|(_, at)| &query.tokens[at].base));
        Self { tokens: places().map(token).collect(), required: required.map(|(place, _)| place).collect(), is_single }
    }

    /// False if no name of the posting can reach the threshold with this date match.
    pub fn admits(&self, signature: NameView<'_>, date: DateMatch) -> bool {
        let admits = |name: NameTokens<'_>| match date {
            DateMatch::Exact => {
                let is_single = name.iter().filter(|sign| sign.identifies()).count() == 1;
                let matches = if is_single { QueryToken::may_match } else { QueryToken::has_key_of };
                name.iter().any(|sign| self.tokens.iter().any(|token| matches(token, sign)))
                    || self.has_enough(name, QueryToken::may_match)
            }
            _ if signature.spelt().next().is_some() => self.has_enough(name, QueryToken::may_match),
            // Scoring this posting reads its record. Distant spellings are left to the lists that spell names.
            _ => self.has_enough(name, |token, sign| token.is_close_to(sign, name, date.is_consistent())),
        };
        // A posting with too many names keeps none. Signatures do not show the second reading of a mixed-script name.
        signature.names().next().is_none() || signature.names().any(admits) || signature.spelt().any(is_mixed_script)
    }

    /// True if two query tokens match two words or one compound, and few enough tokens conflict.
    fn has_enough(&self, name: NameTokens<'_>, matches: impl Fn(&QueryToken, TokenSign) -> bool) -> bool {
        let mut found = SmallVec::<[(usize, TokenSign); 8]>::new();
        for (at, token) in self.tokens.iter().enumerate() {
            found.extend(name.iter().filter(|sign| matches(token, *sign)).map(|sign| (at, sign)));
        }
        let are_two = |(at, sign): &(usize, TokenSign)| {
            let is_compound = self.tokens[*at].compounds.binary_search(&sign.class).is_ok();
            let is_repeated = || name.iter().filter(|other| other == sign).count() > 1;
            found
                .iter()
                .any(|(other_at, other)| other_at != at && (is_compound || other.word != sign.word || is_repeated()))
        };
        if found.is_empty() || !self.is_single && !found.iter().any(are_two) {
            return false;
        }
        let matched: Places = found.iter().map(|(at, _)| *at).collect();
        let is_left = |sign: &TokenSign| {
            sign.identifies()
                && !found.iter().any(|(_, other)| other.word == sign.word)
                && !OPTIONAL.contains(&sign.word)
        };
        let conflicts = self.required.without(matched).len().min(name.iter().filter(is_left).count());
        conflicts * MATCHES_PER_CONFLICT <= matched.len()
    }
}

impl QueryToken {
    fn has_key_of(&self, sign: TokenSign) -> bool {
        [&self.classes, &self.related, &self.compounds].iter().any(|keys| keys.binary_search(&sign.class).is_ok())
    }

    fn may_be_initial_of(&self, sign: TokenSign) -> bool {
        sign.first_letter() == self.first_letter && (self.is_abbreviation || sign.word.may_be_initials())
    }

    /// True for a reading, a nickname, a part of a compound or a typo; with `or_similar` also for another sound.
    fn is_close_to(&self, sign: TokenSign, name: NameTokens<'_>, or_similar: bool) -> bool {
        let has = |keys: &[u16]| keys.binary_search(&sign.class).is_ok();
        let is_half = |halves: &[u16; 2]| {
            halves.contains(&sign.class) && halves.iter().all(|half| name.iter().any(|sign| sign.class == *half))
        };
        has(&self.classes)
            || has(&self.compounds)
            || or_similar && has(&self.similar)
            || has(&self.related) && (self.listed.contains(&sign.word) || self.halves.iter().any(is_half))
            || self.word.is_near(sign.word)
            || self.may_be_initial_of(sign)
    }

    fn may_match(&self, sign: TokenSign) -> bool {
        let begin_alike = || sounds_like::may_begin_alike(self.first_letter, sign.first_letter());
        let may_sound_alike = || match self.word.respelt(sign.word) {
            // Scripts without vowels differ from Latin spellings in most letters.
            _ if !self.word.is_word() || !sign.word.is_word() => {
                sign.word.has_firm_letters_of(self.alphabet) && begin_alike()
            }
            Some(apart) => {
                apart <= LETTERS_APART_ANY_START_MAX
                    || apart <= LETTERS_APART_MAX.max(self.letters as u32) && begin_alike()
            }
            None => false,
        };
        self.has_key_of(sign)
            || self.word.is_near(sign.word)
            || self.may_be_initial_of(sign)
            || self.similar.binary_search(&sign.class).is_ok()
            || sign.identifies()
                && (self.letters >= TWO_ERRORS_LETTERS_MIN && self.word.letters_apart(sign.word) <= 4
                    || may_sound_alike())
    }
}

/// True if a spelt name has both Latin letters and the UTF-8 lead bytes of Greek or Cyrillic.
fn is_mixed_script(spelt: &[u8]) -> bool {
    spelt.iter().any(|byte| (0xce..=0xd3).contains(byte)) && spelt.iter().any(u8::is_ascii_uppercase)
}
