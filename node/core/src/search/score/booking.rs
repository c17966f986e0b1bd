//! Matches a name as booking systems write it: its words run together, and cut to the length of a field.

use std::borrow::Borrow;

use super::{
    assign::{Pairing, Places},
    spacing::A_LETTER_OFF,
};
use crate::search::{
    explain,
    normalise::name::{Role, Token},
};

/// A shorter name is not cut.
const LETTERS_MIN: usize = 10;
/// The cut may fall within an attached title.
const TITLES: [&str; 4] = ["MRS", "MISS", "MSTR", "DR"];

/// The record words that one query word spells.
#[derive(Clone, Copy)]
struct Spelt {
    words: Places,
    is_cut: bool,
}

/// Pairs the whole names if each query word spells record words, of which the last may be cut: VALDERRANOQUISTES
/// MARCELOIGN. Some word must be joined, or cut beside a whole one. The points are enough only beside the exact date of
/// birth.
pub fn joined_and_cut(query: &[Token], record: &[impl Borrow<Token>]) -> Option<Pairing> {
    if query.iter().map(|word| word.base.len()).sum::<usize>() < LETTERS_MIN {
        return None;
    }
    let all = Places::run(0..record.len());
    let (mut free, mut has_joined, mut has_cut, mut has_whole) = (all, false, false, false);
    for word in query.iter().filter(|word| word.role != Role::Particle) {
        let Spelt { words, is_cut } = spell(&word.base, record, free)?;
        free = free.without(words);
        has_joined |= words.len() > 1;
        has_cut |= is_cut;
        has_whole |= !is_cut;
    }
    let query = Places::run(0..query.len());
    let pairing = Pairing { points: A_LETTER_OFF, how: explain::PREFIX, query, record: all };
    (has_joined || has_cut && has_whole).then_some(pairing)
}

/// Takes the longest `free` word that `letters` begin with, again and again. Bookings change the order of the words.
fn spell(mut letters: &str, record: &[impl Borrow<Token>], free: Places) -> Option<Spelt> {
    let mut words = Places::default();
    loop {
        let spellings = free.without(words).iter().flat_map(|at| {
            let word: &Token = record[at].borrow();
            [(at, &*word.base), (at, word.expanded())]
        });
        let with = |at| Places(words.0 | Places::one(at).0);
        if let Some((at, last)) =
            spellings.clone().filter(|(_, it)| it.starts_with(letters)).min_by_key(|it| it.1.len())
        {
            return Some(Spelt { words: with(at), is_cut: last.len() > letters.len() });
        }
        let Some((at, next)) = spellings.filter(|(_, it)| letters.starts_with(it)).max_by_key(|it| it.1.len()) else {
            let ends_in_title = !words.is_empty() && TITLES.iter().any(|title| title.starts_with(letters));
            return ends_in_title.then_some(Spelt { words, is_cut: true });
        };
        (letters, words) = (&letters[next.len()..], with(at));
    }
}
