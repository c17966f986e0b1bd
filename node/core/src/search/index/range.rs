//! Indexes a number range as prefix blocks: 1200 to 2999 is `12**`, `13**` ... `19**`, `2***`. A search looks up the
//! few blocks that contain its number.

use crate::search::normalise::number::fold_char;

/// Most digits of which a range can be open.
pub const OPEN_DIGITS_MAX: usize = 12;
/// Most blocks of one range; what would need more is indexed by its two ends alone.
pub const BLOCKS_MAX: usize = 256;

/// Letters behind the digits do not count where there are no more than so many.
const TAIL_LETTERS_MAX: usize = 2;
/// Nor where fewer digits than these stand before them: plates end like that, and are not made in ranges.
const TAIL_DIGITS_MIN: usize = 5;

/// The blocks that cover `from..=to`: numbers of one length that count up in their last digits and are equal in the rest.
/// Empty when the two are no range.
pub fn blocks(from: &str, to: &str) -> Vec<String> {
    let Some(Span { stem, low, high, width, tail }) = Span::new(from, to) else { return Vec::new() };
    let mut blocks = Vec::new();
    let mut next = low;
    while next <= high {
        let mut open = 0;
        let mut size: u64 = 1;
        while open < width && next % (size * 10) == 0 && next + (size * 10 - 1) <= high {
            open += 1;
            size *= 10;
        }
        let digits = format!("{next:0width$}");
        blocks.push(format!("{stem}{}{}{tail}", &digits[..width - open], "*".repeat(open)));
        if blocks.len() > BLOCKS_MAX {
            return Vec::new();
        }
        next += size;
    }
    blocks
}

/// Every block that can hold `number`, the closed one first; its look-alikes folded, or one among the digits would hide
/// those before it. Keys fold them as well.
pub fn blocks_of(number: &str) -> Vec<String> {
    const OPEN: [u8; OPEN_DIGITS_MAX] = [b'*'; OPEN_DIGITS_MAX];
    let stars = str::from_utf8(&OPEN).expect("asterisks are ASCII");
    let mut folded = String::with_capacity(number.len());
    folded.extend(number.chars().map(fold_char));
    let letters = number.bytes().rev().take_while(u8::is_ascii_alphabetic).count();
    let mut blocks = Vec::with_capacity(1 + OPEN_DIGITS_MAX);
    blocks.push(folded.clone());
    // Each letter at the end may stand behind the digits, or be the last of them, misread.
    for letters in 0..=letters.min(TAIL_LETTERS_MAX) {
        let (counted, tail) = folded.split_at(folded.len() - letters);
        let digits = digits_at_end(counted);
        let misread = number[counted.len() - digits..counted.len()].bytes().filter(u8::is_ascii_alphabetic).count();
        // One of the digits that a series needs may be misread; with two, plates would pass for numbers of one.
        let is_in_series = digits >= TAIL_DIGITS_MIN && digits - misread + 1 >= TAIL_DIGITS_MIN;
        if letters == 0 || is_in_series {
            let block = |open| [&counted[..counted.len() - open], &stars[..open], tail].concat();
            blocks.extend((1..=digits.min(OPEN_DIGITS_MAX)).map(block));
        }
    }
    blocks
}

/// How many of the characters of `number` have to be read as their look-alikes for it to lie in `from..=to`; `None` when it
/// does not.
pub fn look_alikes_within(from: &str, to: &str, number: &str) -> Option<usize> {
    let span = Span::new(from, to)?;
    if number.chars().count() != from.chars().count() {
        return None;
    }
    let mut look_alikes = 0;
    let read = from.chars().zip(number.chars()).map(|(known, read)| {
        let meant = if known.is_ascii_digit() { fold_char(read) } else { read };
        let meant = if fold_char(known) == fold_char(meant) { known } else { meant };
        look_alikes += usize::from(meant != read);
        meant
    });
    let read: String = read.collect();
    let counted = read.strip_prefix(span.stem)?.strip_suffix(span.tail)?;
    (span.low..=span.high).contains(&counted.parse().ok()?).then_some(look_alikes)
}

/// Numbers that count up.
struct Span<'a> {
    /// Before the digits that count.
    stem: &'a str,
    low: u64,
    high: u64,
    /// Digits that count.
    width: usize,
    /// Behind them.
    tail: &'a str,
}

impl<'a> Span<'a> {
    fn new(from: &'a str, to: &str) -> Option<Self> {
        if from.len() != to.len() || from > to {
            return None;
        }
        let ((from, tail), (to, other_tail)) = (divide(from), divide(to));
        let width = digits_at_end(from).min(digits_at_end(to)).min(OPEN_DIGITS_MAX);
        let at = from.len() - width;
        if tail != other_tail || from.get(..at)? != to.get(..at)? {
            return None;
        }
        Some(Self { stem: &from[..at], low: from[at..].parse().ok()?, high: to[at..].parse().ok()?, width, tail })
    }
}

fn digits_at_end(text: &str) -> usize {
    text.bytes().rev().take_while(u8::is_ascii_digit).count()
}

/// What counts, and the letters behind it: Italian identity cards are CA00000AA, dollar notes end in one letter.
fn divide(number: &str) -> (&str, &str) {
    let letters = number.bytes().rev().take_while(|byte| !byte.is_ascii_digit()).count();
    let (counted, tail) = number.split_at(number.len() - letters);
    if letters <= TAIL_LETTERS_MAX && digits_at_end(counted) >= TAIL_DIGITS_MIN {
        (counted, tail)
    } else {
        (number, "")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_is_covered_exactly_by_few_blocks() {
        assert_eq!(blocks("AB1200", "AB2999").len(), 9);
        assert_eq!(blocks("0000", "9999"), ["****"]);
        assert_eq!(blocks("7", "7"), ["7"]);
        assert!(blocks("AB10", "AC20").is_empty());
        assert!(blocks("20", "10").is_empty());
        for (from, to) in [(0, 0), (37, 41), (95, 1203), (999, 1000), (1, 9998)] {
            let blocks = blocks(&format!("X{from:04}"), &format!("X{to:04}"));
            for number in 0..10_000 {
                let text = format!("X{number:04}");
                let found = blocks_of(&text).iter().filter(|block| blocks.contains(block)).count();
                assert_eq!(found, usize::from((from..=to).contains(&number)), "{text} in {from}..={to}");
            }
        }
    }

    #[test]
    fn letters_behind_the_digits_stay_as_they_are_and_look_alikes_are_read_as_digits() {
        let (from, to) = ("CA00100AA", "CA00199AA");
        assert_eq!(blocks(from, to), ["CA001**AA"]);
        for read in ["CA00150AA", "CAO0150AA", "CA0015OAA"] {
            assert!(blocks_of(read).contains(&"CA001**AA".to_owned()), "{read}");
        }
        assert_eq!(look_alikes_within(from, to, "CA00150AA"), Some(0));
        assert_eq!(look_alikes_within(from, to, "CA0O1S0AA"), Some(2));
        assert!(blocks_of("CA00015O").contains(&"CA0001**".to_owned()), "the last digit misread");
        for other in ["CA00200AA", "CA00150AB", "CB00150AA", "CA0015AAA", "CA00150A"] {
            assert_eq!(look_alikes_within(from, to, other), None, "{other}");
        }
        assert!(blocks("CA00100AA", "CA00199AB").is_empty());
        for plate in ["BD51SMR", "AB12CDE", "DS229AA"] {
            assert_eq!(blocks_of(plate).len(), 1, "{plate} costs no more seeks");
        }
    }
}
