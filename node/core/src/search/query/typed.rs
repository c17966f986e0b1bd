//! Recognises query text that cannot be searched as it stands: wildcards, numbers that a spreadsheet changed, and
//! dates typed into a name.

use alert_base::readings;

use crate::{
    alert::validate::is_spreadsheet_number,
    search::normalise::{
        number::{self, VIN_CHARS},
        text,
    },
};

/// A spreadsheet is assumed to have dropped at most this many leading zeros.
const ZEROS_MAX: usize = 3;
/// Shorter numbers are not searched with other zeros, because they match by chance.
const DIGITS_MIN: usize = 5;

const MONTHS: &str = "JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER";

/// True if `text` has a wildcard, an ellipsis, or the mark of a character that an encoding lost.
pub fn has_wildcard(text: &str) -> bool {
    text.contains(['*', '?', '%', '…', '\u{fffd}', '＊', '？']) || text.contains("...")
}

/// The error code and message for a number that cannot be searched.
pub fn refusal_of_number(text: &str) -> Option<(&'static str, &'static str)> {
    if readings::is_plain(text) {
        return None;
    }
    // A VIN is often stamped between two asterisks.
    let text = if number::plain(text).len() == VIN_CHARS { text.trim_matches(['*', ' ']) } else { text.trim() };
    if has_wildcard(text) {
        return Some((
            "WILDCARD",
            "has a wildcard, which cannot be searched: give all its letters and digits, and nothing else",
        ));
    }
    // Zero decimals lose nothing.
    (is_spreadsheet_number(text) && without_decimals(text).is_none()).then_some((
        "BAD_FORMAT",
        "was changed by a spreadsheet: format the column as text, and enter the number again",
    ))
}

/// The digits before zero decimals: 533190426 of "533,190,426.00".
fn without_decimals(text: &str) -> Option<String> {
    let (whole, zeros) = Some(text.trim()).filter(|text| text.ends_with('0'))?.rsplit_once(['.', ','])?;
    let is_zero = !zeros.is_empty() && zeros.bytes().all(|byte| byte == b'0');
    Some(number::plain(whole)).filter(|whole| is_zero && is_digits(whole))
}

/// The numbers that differ from `text` only by leading zeros or by zero decimals. `plain` is its canonical form.
pub fn with_other_zeros(text: &str, plain: &str) -> Vec<String> {
    let whole = without_decimals(text);
    let digits = whole.as_deref().unwrap_or(plain).trim_start_matches('0');
    if !is_digits(digits) || digits.len() < DIGITS_MIN {
        return Vec::from_iter(whole);
    }
    (0..=ZEROS_MAX).map(|zeros| "0".repeat(zeros) + digits).filter(|number| number != plain).collect()
}

/// The name without its numbers and without the month of a date, or `None` if it has no number. A digit inside a word
/// is a misread letter, and stays.
pub fn without_numbers(names: &[&str]) -> Option<String> {
    let words: Vec<String> = names.iter().flat_map(|name| text::words(name)).collect();
    let is_number = |word: &str| {
        let digits = word.bytes().filter(u8::is_ascii_digit).count();
        let is_ordinal = ["ST", "ND", "RD", "TH"].iter().any(|end| word.strip_suffix(end).is_some_and(is_digits));
        is_ordinal || 2 * digits > word.len()
    };
    let kept = words.iter().enumerate().filter(|(at, word)| {
        let is_month = || word.len() >= 3 && MONTHS.split(' ').any(|month| month.starts_with(word.as_str()));
        let is_in_date = || words.get(at + 1).is_some_and(|next| is_number(next)) && *at > 1 && is_month();
        !is_number(word) && !is_in_date()
    });
    // SMITH1987, but not J0HN0.
    let letters = |word: &String| {
        let letters = word.trim_end_matches(|last: char| last.is_ascii_digit());
        if word.len() - letters.len() > 1 { letters.to_owned() } else { word.clone() }
    };
    Some(kept.map(|(_, word)| letters(word)).collect::<Vec<_>>())
        .filter(|kept| *kept != words)
        .map(|kept| kept.join(" "))
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}
