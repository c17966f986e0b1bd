//! Names as a row of letters, wherever their spaces stand: what word by word cannot be seen.

use super::{
    FULL,
    assign::{Pairing, Pairings},
    distance,
    join::JOINED,
};
use crate::{
    pb,
    search::{explain, normalise::name::Token},
};

/// A name of syllables of which one is wrong, lacking, too many or in its neighbour's place: enough beside a whole date alone. Brothers and
/// sisters differ so.
const SYLLABLE_OFF: u32 = 7_200;
/// So many syllables the longer name has at least.
const SYLLABLES_MIN: usize = 3;

/// Runs of words that have the same letters and other spaces: IVANGEORGIEV and IVAN GEORGIEV. In their own script too, for ΜΠ is a B at the beginning
/// of a word alone. A space in another place, as in LET HI and LE THI, is a typing error, and none where it parts other characters: 林安 and 李楠.
pub fn respaced(query: &[Token], record: &[Token], profile: &pb::SearchProfile) -> Pairings {
    let starts = (0..query.len()).flat_map(|q| (0..record.len()).map(move |r| (q, r)));
    let respaced = |(q, r): (usize, usize)| {
        let (asked, known) = (&query[q..], &record[r..]);
        let is_join = |(asked, known): &(usize, usize)| *asked == 1 || *known == 1;
        let as_written = || same_letters(asked, known, |word| &word.original);
        let words = same_letters(asked, known, Token::letters).filter(is_join).or_else(as_written)?;
        let mistyped = (FULL.saturating_sub(profile.typing_error_points), explain::TYPING_ERROR);
        let (points, how) = if is_join(&words) { (JOINED, explain::JOINED) } else { mistyped };
        Some(Pairing { points, how, query: q..q + words.0, record: r..r + words.1 })
    };
    starts.filter_map(respaced).collect()
}

/// How many words of each, from the first on, have the same letters; `None` where none do, or the first ones alone.
fn same_letters(one: &[Token], other: &[Token], letters: impl Fn(&Token) -> &str) -> Option<(usize, usize)> {
    let (mut left, mut their_left) = (letters(one.first()?).as_bytes(), letters(other.first()?).as_bytes());
    let mut words = (1, 1);
    // Most end here.
    if left.first() != their_left.first() || left.len() == their_left.len() {
        return None;
    }
    while left != their_left {
        if let Some(rest) = left.strip_prefix(their_left) {
            (left, their_left) = (rest, letters(other.get(words.1)?).as_bytes());
            words.1 += 1;
        } else {
            (their_left, left) = (their_left.strip_prefix(left)?, letters(one.get(words.0)?).as_bytes());
            words.0 += 1;
        }
    }
    Some(words)
}

/// Two whole names in Han, or in Hangul, one typing error apart: 项蕾倩 and 项倩蕾. In our letters that is several, and it moves the place where a
/// name without spaces is divided. Who has another in place of the first is of another family.
pub fn a_syllable_off(query: &[Token], record: &[Token]) -> Option<Pairing> {
    let script = query.first().map(|word| word.script).filter(|script| script.is_syllabic())?;
    if query.iter().chain(record).any(|word| word.script != script) {
        return None;
    }
    let [asked, known] = [query, record].map(|name| name.iter().map(|word| word.original.as_str()).collect::<String>());
    let is_long = asked.chars().count().max(known.chars().count()) >= SYLLABLES_MIN;
    let is_another_family = asked.chars().skip(1).eq(known.chars().skip(1));
    let (query, record) = (0..query.len(), 0..record.len());
    let pairing = Pairing { points: SYLLABLE_OFF, how: explain::TYPING_ERROR, query, record };
    (is_long && !is_another_family && distance::within_one(&asked, &known)).then_some(pairing)
}
