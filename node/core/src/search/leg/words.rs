//! What words of records are worth to the query's, letter by letter.
//!
//! Postings tell a word by its sign, which only spellings of one name share. The first posting that has a sign spells its word too, and
//! what that is worth is kept for all of them: most words of candidates are the same few.

use std::cell::RefCell;

use foldhash::HashMap;

use crate::search::{
    index::{
        form::KnownNames,
        signature::{self, NameView, TokenSign},
    },
    score::person::Scorer,
};

/// Words that one query has met in postings.
pub struct Words<'a> {
    scorer: &'a Scorer<'a>,
    known: &'a RefCell<KnownNames>,
    /// By the query's token; `None` where no posting spelt the word.
    points: RefCell<HashMap<(usize, TokenSign), Option<u32>>>,
}

impl<'a> Words<'a> {
    /// For one query.
    pub fn new(scorer: &'a Scorer<'a>, known: &'a RefCell<KnownNames>) -> Self {
        Self { scorer, known, points: RefCell::default() }
    }

    /// What the word of `sign` is worth to the query's token `at`: 0 to 10000. `None` where the posting does not spell it.
    pub fn points(&self, at: usize, sign: TokenSign, posting: NameView<'_>) -> Option<u32> {
        if let Some(known) = self.points.borrow().get(&(at, sign)) {
            return *known;
        }
        let mut words = posting.spelt().flat_map(signature::words);
        let points = words.find_map(|word| self.points_of_word(at, sign, word));
        self.points.borrow_mut().insert((at, sign), points);
        points
    }

    /// The same, if `sign` stands for `word`.
    fn points_of_word(&self, at: usize, sign: TokenSign, word: &str) -> Option<u32> {
        if word.is_ascii() && word.as_bytes().first() != Some(&sign.first_letter()) {
            return None;
        }
        let token = self.known.borrow_mut().token(word);
        TokenSign::of(&token).any(|own| own.is_of(sign)).then(|| self.scorer.likeness(at, &token))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use alert_synth::Generator;

    use super::*;
    use crate::{
        alert::RuleSet,
        search::{
            normalise::name::{self, Token},
            score::name::AskedName,
        },
    };

    /// Or the first word of a sign would hide whoever bears another.
    #[test]
    fn words_with_one_sign_are_worth_nearly_as_much_as_each_other() {
        let (generator, rules) = (Generator::new(801), RuleSet::defaults());
        let persons = (0..40_000).filter_map(|number| generator.person(number).identities);
        let names = persons.flat_map(|section| section.identities).flat_map(|identity| identity.names);
        let words: BTreeSet<String> = names
            .flat_map(|name| name::tokens([name.full_text.as_str()]))
            .map(|token| token.original.clone())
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
