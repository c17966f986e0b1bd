//! Splits the words of a query that are run together, by the words of one stored name.
//!
//! Booking systems drop the spaces, and a passport often has more names than an alert. So OLUWASEUNBABATUNDE is read as
//! OLUWASEUN BABATUNDE beside a record with BABATUNDE. The scorer then compares the result as any other name.

use std::{borrow::Borrow, cmp::Reverse, ops::Range};

use smallvec::{SmallVec, smallvec};

use super::{assign::Places, token};
use crate::search::normalise::{
    name::{Role, TOKENS_MAX, Token},
    scripts::Script,
    variants,
};

/// A shorter word is split only beside the exact date of birth.
const JOINED_LETTERS_MIN: usize = 7;
/// A shorter rest is an ending or a typo, and a shorter word occurs in others by chance.
const PIECE_LETTERS_MIN: usize = 3;
/// A shorter piece must be a known name.
const NAME_LETTERS_MIN: usize = 4;
/// A shorter name has not been cut to the length of a field.
const CUT_LETTERS_MIN: usize = 10;
/// Another spelling of a name has at most this many letters more.
const LONGER_LETTERS_MAX: usize = 4;
/// What the loss, addition or change of a letter costs.
const VOWEL_COST: usize = 1;
const CONSONANT_COST: usize = 3;

/// A query's name with more words.
pub struct Split {
    pub tokens: Vec<Token>,
    /// A word holds one stored word, perhaps by chance: CHRISTINA holds TINA, and RICHARDSON holds RICHARD.
    pub is_doubtful: bool,
}

/// True for a word that may be several.
pub fn may_split(word: &Token) -> bool {
    word.role == Role::Name
        && word.script == Script::Latin
        && word.base.is_ascii()
        && word.base.len() > PIECE_LETTERS_MIN
}

/// True if it is also long, and no known name.
pub fn may_be_joined(word: &Token) -> bool {
    may_split(word) && word.base.len() >= JOINED_LETTERS_MIN && word.variant_groups().is_empty()
}

/// How a stored word lies in a longer one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Held {
    /// It may be there by chance, as RICHARD is in RICHARDSON.
    AmongLetters,
    /// It and the rest may each be a name.
    AmongNames,
}

/// `None` if the stored `word` is no piece of `whole`.
pub fn held(whole: &Token, word: &Token) -> Option<Held> {
    let (letters, Range { start, end }) = (&whole.base, occurrence(word, &whole.base)?.range);
    let are_names = are_names([&letters[..start], &letters[start..end], &letters[end..]]);
    (end - start < letters.len()).then_some(if are_names { Held::AmongNames } else { Held::AmongLetters })
}

fn are_names<'a>(pieces: impl IntoIterator<Item = &'a str>) -> bool {
    let is_known = |it: &str| it.len() >= PIECE_LETTERS_MIN && !variants::groups(it).is_empty();
    pieces.into_iter().all(|it| it.is_empty() || it.len() >= NAME_LETTERS_MIN || is_known(it))
}

/// True if a word of `query` may be the beginning of one of `record`, cut to the length of a field.
pub fn may_be_cut(query: &[Token], record: &[impl Borrow<Token>]) -> bool {
    let begins = |start: &Token, word: &Token| word.expanded().len() > start.base.len() && token::begins(start, word);
    query.iter().map(|word| word.base.len()).sum::<usize>() >= CUT_LETTERS_MIN
        && query.iter().any(|start| start.role != Role::Initial && record.iter().any(|it| begins(start, it.borrow())))
}

/// Some letters of one query word.
struct Piece {
    word: usize,
    range: Range<usize>,
    /// Set if it is a spelling of a stored word.
    cost: Option<usize>,
}

/// `None` if no word of `query` holds one of `record` and more.
pub fn split(query: &[Token], record: &[Token]) -> Option<Split> {
    split_at(query, record, occurrence)
}

/// The same with every spelling and variant of the stored words, as PYOTR for PETR. It costs ten times as much.
pub fn split_by_sound(query: &[Token], record: &[Token]) -> Option<Split> {
    split_at(query, record, |word, text| occurrence(word, text).or_else(|| resembling(word, text)))
}

fn split_at(
    query: &[Token],
    record: &[Token],
    occurrence: impl Fn(&Token, &str) -> Option<Occurrence>,
) -> Option<Split> {
    let occurrence = &occurrence;
    let has = |name: &[Token], word: &Token| name.iter().any(|it| it.base == word.base);
    let mut free: Places = (0..record.len()).filter(|at| !record[*at].is_mask() && !has(query, &record[*at])).collect();
    let open = query.iter().enumerate().filter(|(_, word)| may_split(word) && !has(record, word));
    let mut pieces: SmallVec<[Piece; 8]> =
        open.map(|(word, it)| Piece { word, range: 0..it.base.len(), cost: None }).collect();
    let letters = |piece: &Piece| &query[piece.word].base[piece.range.clone()];

    // The longest and closest occurrence goes first, so that ALI is not taken out of KHALID.
    loop {
        let rests = pieces.iter().enumerate().filter(|(_, piece)| piece.cost.is_none());
        let found = rests.flat_map(|(at, piece)| {
            free.iter().filter_map(move |word| Some((occurrence(&record[word], letters(piece))?, at, word)))
        });
        let best = found.min_by_key(|(it, ..)| (Reverse(it.range.len().saturating_sub(it.cost)), it.cost));
        let Some((Occurrence { range, cost }, at, word)) = best else { break };
        free = free.without(Places::one(word));
        let Piece { word, range: outer, .. } = pieces.remove(at);
        let (start, end) = (outer.start + range.start, outer.start + range.end);
        let parts = [(outer.start..start, None), (start..end, Some(cost)), (end..outer.end, None)];
        let parts = parts.into_iter().filter(|it| !it.0.is_empty());
        pieces.insert_many(at, parts.map(|(range, cost)| Piece { word, range, cost }));
    }
    // One letter after another spelling is its own last letter.
    pieces.dedup_by(|next, piece| {
        let is_last_letter = next.word == piece.word && piece.cost > Some(0) && next.range.len() == 1;
        piece.range.end += usize::from(is_last_letter);
        is_last_letter
    });

    let (mut tokens, mut is_doubtful) = (Vec::new(), false);
    for (at, word) in query.iter().enumerate() {
        let own = || pieces.iter().filter(|piece| piece.word == at);
        let is_own_word = |rest: &Piece| {
            rest.range.len() >= PIECE_LETTERS_MIN || free.of(record).any(|it| it.base.starts_with(letters(rest)))
        };
        let stored = own().filter(|it| it.cost.is_some()).count();
        if stored > 1 || stored == 1 && own().any(|it| it.cost.is_none() && is_own_word(it)) {
            is_doubtful |= stored == 1 && !(may_be_joined(word) && are_names(own().map(letters)));
            tokens.extend(own().map(|piece| Token::new(letters(piece))));
        } else {
            tokens.push(word.clone());
        }
    }
    (query.len() + 1..=TOKENS_MAX).contains(&tokens.len()).then_some(Split { tokens, is_doubtful })
}

struct Occurrence {
    range: Range<usize>,
    cost: usize,
}

/// Where `text` has `word`. Within other letters, short words and other spellings occur by chance, so they count only at
/// an end.
fn occurrence(word: &Token, text: &str) -> Option<Occurrence> {
    let exact = |letters: &str| {
        let at_end = text.strip_suffix(letters).map(str::len).or(text.starts_with(letters).then_some(0));
        let start = match letters.len() {
            0 | 1 => None,
            length if length < PIECE_LETTERS_MIN || word.role != Role::Name => at_end,
            _ => at_end.or_else(|| text.find(letters)),
        };
        start.map(|start| Occurrence { range: start..start + letters.len(), cost: 0 })
    };
    let cost_max = match word.base.len() {
        _ if word.role != Role::Name => 0,
        ..4 => 0,
        length if word.script.is_voiceless() => length + 1,
        4 => VOWEL_COST,
        5 => 2 * VOWEL_COST,
        6 | 7 => CONSONANT_COST,
        _ => CONSONANT_COST + VOWEL_COST,
    };
    exact(word.expanded())
        .or_else(|| exact(&word.base))
        .or_else(|| closest(word.base.as_bytes(), text.as_bytes(), cost_max))
}

/// The beginning or end of `text` that sounds like `word`, or is a variant of it.
fn resembling(word: &Token, text: &str) -> Option<Occurrence> {
    let longest = (word.base.len() + LONGER_LETTERS_MAX).min(text.len());
    let lengths = (PIECE_LETTERS_MIN..=longest).filter(|_| word.role == Role::Name);
    let ends = lengths.flat_map(|length| [0..length, text.len() - length..text.len()]);
    let ranks = ends.filter_map(|range| {
        let piece = Token::new(&text[range.clone()]);
        let is_listed = variants::overlap(piece.variant_groups(), word.variant_groups());
        let is_alike = is_listed || piece.skeletons().any(|own| word.skeletons().any(|it| it == own));
        is_alike.then(|| ((!is_listed, range.len().abs_diff(word.base.len()), Reverse(range.len())), range))
    });
    ranks.min_by_key(|(rank, _)| *rank).map(|(_, range)| Occurrence { range, cost: CONSONANT_COST })
}

fn is_vowel(letter: u8) -> bool {
    matches!(letter, b'A' | b'E' | b'I' | b'O' | b'U' | b'Y' | b'W' | b'H')
}

/// The cost of dropping a letter.
fn cost_of(letters: &[u8], at: usize) -> usize {
    if is_vowel(letters[at]) || at > 0 && letters[at - 1] == letters[at] { VOWEL_COST } else { CONSONANT_COST }
}

/// The beginning or end of `text` with the least weighted edit distance from `word` (Sellers' algorithm).
fn closest(word: &[u8], text: &[u8], cost_max: usize) -> Option<Occurrence> {
    let set = |letters: &[u8]| letters.iter().filter(|it| !is_vowel(**it)).fold(0_u32, |all, it| all | 1 << (it % 32));
    let is_consonant = |it: &&u8| !is_vowel(**it);
    let shares_end = || {
        word.iter().find(is_consonant) == text.iter().find(is_consonant)
            || word.iter().rfind(is_consonant) == text.iter().rfind(is_consonant)
    };
    // Most end here.
    if cost_max == 0
        || !shares_end()
        || (set(word) & !set(text)).count_ones() as usize > cost_max.min(CONSONANT_COST) / CONSONANT_COST
    {
        return None;
    }
    // For each end in `text`: the cost of the word's letters so far, and their start.
    let mut row: SmallVec<[(usize, usize); 32]> = smallvec![];
    row.extend((0..=text.len()).map(|end| (0, end)));
    for (at, letter) in word.iter().copied().enumerate() {
        let (lost, mut diagonal) = (cost_of(word, at), row[0]);
        row[0].0 += lost;
        for (end, other) in text.iter().copied().enumerate() {
            let changed = match () {
                () if letter == other => 0,
                () if is_vowel(letter) && is_vowel(other) => VOWEL_COST,
                () => CONSONANT_COST,
            };
            let plus = |(cost, start): (usize, usize), more| (cost + more, start);
            let best = plus(diagonal, changed).min(plus(row[end + 1], lost)).min(plus(row[end], cost_of(text, end)));
            diagonal = std::mem::replace(&mut row[end + 1], best);
        }
    }
    let is_at_end = |start: usize, end: usize| start < end && (start == 0 || end == text.len());
    let ends = row.into_iter().enumerate().filter(|(end, (cost, start))| *cost <= cost_max && is_at_end(*start, *end));
    let (end, (cost, start)) = ends.min_by_key(|(end, (cost, _))| (*cost, Reverse(*end)))?;
    Some(Occurrence { range: start..end, cost })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::{normalise::name::tokens, score::name::text};

    #[test]
    fn a_word_is_split_around_the_stored_words_and_their_spellings() {
        for (query, record, expected) in [
            ("ORLEND/OLUWASEUNBABATUNDE", "Babatunde Orlend", "ORLEND OLUWASEUN BABATUNDE"),
            ("ORLEND/PIMKHALEDALI", "Ali Khalid Orlend", "ORLEND PIM KHALED ALI"),
            ("DELAORLEND/JUERGENMATTH", "Jürgen Matthäus de la Orlend", "DE LA ORLEND JUERGEN MATTH"),
            ("ORLEND/MUHAMMADTARIQ", "محمد أورلند", "ORLEND MUHAMMAD TARIQ"),
            ("JOHNNY ORLEND", "John Orlend", ""),
            ("PIM HARNWICK", "Maud Orlend", ""),
        ] {
            let found = split(&tokens([query]), &tokens([record])).map(|it| text(&it.tokens));
            assert_eq!(found.unwrap_or_default(), expected, "{query}");
        }
    }
}
