//! Values that may not be what their writer meant. A search for one proves nothing by finding nothing.
//!
//! The node checks every query with these functions. The readers of passenger lists call them too, so that a list can be
//! checked without a node, and against an older one.

use crate::{
    mangled, pb,
    readings::{self, compact},
    time::{CivilDate, days_in_month},
};

/// The earliest year of birth that the store accepts.
const BIRTH_YEAR_MIN: u32 = 1850;
/// Real names too, unless the person has no other.
const ROLES: [&str; 10] = ["PAX", "GUEST", "CHILD", "BABY", "CREW", "DRIVER", "NAME", "SURNAME", "FORENAME", "NONE"];
/// As in TO BE ADVISED.
const PLACEHOLDER_WORDS_MAX: usize = 3;
/// A longer passport number has been run together with another value.
const PASSPORT_CHARACTERS_MAX: usize = 11;
/// Driving licences and tax codes of these lengths begin with letters of the holder's name.
const NAMED_NUMBER_CHARACTERS: [usize; 2] = [16, 18];

/// True for what a spreadsheet shows in a cell that it cannot compute or display, such as `#REF!` or `#####`.
pub fn is_cell_error(text: &str) -> bool {
    text.starts_with('#') && (text.ends_with(['!', '?', '#']) || text == "#N/A")
}

/// True if a program has lost or changed characters. Pass a name through [`mangled::repaired`] first.
pub fn is_damaged(text: &str) -> bool {
    if text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b' ') {
        return false;
    }
    text.split(' ').any(|word| word.starts_with('#') && (word.contains(['!', '?']) || word.starts_with("##")))
        || is_cell_error(text)
        || text.contains(char::REPLACEMENT_CHARACTER)
        || mangled::has_lost_characters(text)
        || mangled::has_escapes(text)
        || mangled::is_double_encoded(text)
        || mangled::is_misread_script(text)
        || mangled::repaired(text).is_some()
}

/// True if the whole text stands in for a surname or a given name.
pub fn is_placeholder(name: &str) -> bool {
    let key = compact(name);
    readings::is_placeholder_name(name)
        || name == "same"
        || matches!(&*key, "UNKNOWN" | "NONAME")
        || key.len() > 1 && key.bytes().all(|byte| byte == b'X')
}

/// False if a name, or a part of one, holds a placeholder or a number. One digit in a word is a misread letter,
/// or part of a name such as G4S.
pub fn is_name(text: &str) -> bool {
    let words = Vec::from_iter(text.split_whitespace().flat_map(|word| word.split(['/', ','])));
    let has_number = |word: &&str| match word.matches(char::is_numeric).count() {
        0 => false,
        1 => !word.contains(char::is_alphabetic),
        _ => true,
    };
    let mut runs = (1..=PLACEHOLDER_WORDS_MAX).flat_map(|count| words.windows(count));
    !is_placeholder(text)
        && !words.iter().any(has_number)
        && !runs.any(|run| is_placeholder(&run.concat().replace(char::is_numeric, "")))
}

/// True if a whole name has a word that can identify somebody.
pub fn identifies(name: &str) -> bool {
    name.split([' ', '/']).map(compact).any(|word| {
        let letters = word.replace(char::is_numeric, "");
        let is_listed = readings::is_title(&letters) || is_placeholder(&letters) || ROLES.contains(&&*letters);
        letters.len() > 1 && !is_listed
    })
}

/// True if part of a number is hidden.
pub fn is_masked(number: &str) -> bool {
    number.contains('*') || number.as_bytes().windows(4).any(|run| run.eq_ignore_ascii_case(b"XXXX"))
}

/// False for a remark, a masked number, or one that is run together with a word. `kind` is a value of the code list
/// "document-type".
pub fn is_document_number(number: &str, kind: Option<&str>) -> bool {
    let is_joined = |word: &str| {
        let length = word.chars().count();
        let has_label = word.chars().take_while(|next| next.is_alphabetic()).count() > 3 && length > 9;
        word.contains(char::is_numeric)
            && match kind {
                Some("passport") => has_label || length > PASSPORT_CHARACTERS_MAX,
                Some(_) => false,
                None => has_label && !NAMED_NUMBER_CHARACTERS.contains(&length),
            }
    };
    number.contains(|next: char| next.is_numeric() && next != '0')
        && !is_masked(number)
        && !number.split(|next: char| !next.is_alphanumeric()).any(is_joined)
}

/// True if the date exists, and somebody can have been born on it.
pub fn is_birth_date(date: &pb::PartialDate, today: CivilDate) -> bool {
    let days = date.month.map_or(Some(31), |month| days_in_month(date.year, month));
    let is_past = |year| (year, date.month.unwrap_or(0), date.day.unwrap_or(0)) <= (today.year, today.month, today.day);
    date.year.is_none_or(|year| year >= BIRTH_YEAR_MIN && is_past(year))
        && days.is_some_and(|days| date.day.is_none_or(|day| (1..=days).contains(&day)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn real_values_are_not_doubted() {
        for name in
            ["Pim O'Orlend", "G4S Keldra", "MATÚŠ ORLEND", "Лі Віктор", "王小明", "Orlend & Sons", "Baby Orlend"]
        {
            assert!(is_name(name) && identifies(name) && !is_damaged(name), "{name}");
        }
        for number in ["533190426", "QK 7730415", "ORLEN753116PM9IJ", "CHXK7TWPM"] {
            assert!(is_document_number(number, None) && !is_damaged(number), "{number}");
        }
    }

    #[test]
    fn a_placeholder_is_found_among_other_words() {
        assert!(
            !["Orlend to be advised", "ORLEND/NO NAME", "XXX Orlend", "Orlend 2", "PAX01", "TBA1"]
                .into_iter()
                .any(is_name)
        );
        assert!(!["MR J K", "P1 P2", "Pax1", "Baby"].into_iter().any(identifies));
    }
}
