//! Decides whether a value is usable. A search for a doubtful value proves nothing by finding nothing, and a record with
//! one may not be found.
//!
//! The node checks every query and every record with [`of`]. The readers of passenger lists call it too, so that a list
//! can be checked without a node.

mod placeholders;

pub use placeholders::{identifies, is_placeholder, is_placeholder_number};
use unicode_normalization::char::is_combining_mark;

use crate::{
    mangled, pb,
    readings::is_placeholder_date,
    time::{CivilDate, days_in_month, midnight_ms},
};

/// The earliest year of birth that the store accepts.
const BIRTH_YEAR_MIN: u32 = 1850;
/// A form's date picker starts at the day on which it is opened. Nobody travels at this age.
const RECENT_MS: u64 = 7 * 86_400_000;
/// A longer passport number has been run together with another value.
const PASSPORT_CHARACTERS_MAX: usize = 11;
/// Driving licences and tax codes of these lengths begin with letters of the holder's name.
const NAMED_NUMBER_CHARACTERS: [usize; 2] = [16, 18];
const VIN_CHARACTERS: usize = 17;
/// The punctuation that people write between the parts of a name or a number.
const SEPARATORS: &str = "-‐‑‒–—−.,:;/\\|&+@#!<'`´’‘\"“”„«»()[]（）［］·‧・･、。，،؛־׳״་°№＝゠፡፣®™";

/// What a value is meant to be.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Field<'a> {
    /// A name, or a part of one.
    Name,
    /// A document's number, with its value of the code list "document-type".
    Document(Option<&'a str>),
    /// A plate, a VIN, an engine's number or a national number.
    Registered,
    /// Any other number. It may be a mark or a name without a digit, such as G-ABCD.
    Mark,
}

/// Why a value may not be what its writer meant.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Doubt {
    /// A program has lost or changed characters.
    Damaged,
    /// It stands in for a value.
    Placeholder,
    /// A symbol hides a character of a number.
    Masked,
    /// A name has a number in it.
    NoName,
    /// It has no digit, or is a remark, or is run together with a word.
    NoNumber,
}

impl Doubt {
    /// What the writer should do.
    pub fn advice(self) -> &'static str {
        match self {
            Self::Damaged => "correct the damaged characters",
            Self::Placeholder => "give the value itself, not a placeholder",
            Self::Masked => "give the whole number, without a symbol in place of a character",
            Self::NoName => "give the name alone, without a number",
            Self::NoNumber => "give the number alone, not a remark",
        }
    }
}

/// `None` for a usable value: letters, digits and separators in the shape of its field. Pass a name through
/// [`mangled::repaired`] first.
pub fn of(field: Field<'_>, text: &str) -> Option<Doubt> {
    let is_plain = text.bytes().fold(true, |all, byte| all & (byte.is_ascii_alphanumeric() | (byte == b' ')));
    if !is_plain && is_damaged(text) {
        return Some(Doubt::Damaged);
    }
    if field == Field::Name {
        // Some systems write one underscore for a space.
        let has_symbol =
            || text.contains(|it| is_symbol(it) && it != '_') || text.contains("__") || text.ends_with('_');
        return [
            (placeholders::is_in_name(text), Doubt::Placeholder),
            (!is_plain && has_symbol() || has_row_of_x(text, 3), Doubt::Damaged),
            (has_number(text), Doubt::NoName),
        ]
        .into_iter()
        .find_map(|(is_so, doubt)| is_so.then_some(doubt));
    }
    // A VIN is often stamped between two asterisks, and some have a row of X.
    let is_vin = text.len() >= VIN_CHARACTERS
        && if is_plain {
            text.bytes().filter(|byte| *byte != b' ').count()
        } else {
            text.matches(char::is_alphanumeric).count()
        } == VIN_CHARACTERS;
    let text = if is_vin { text.trim_matches(['*', ' ']) } else { text };
    let has_row_of_marks = || ["...", "---", "###"].iter().any(|row| text.contains(row));
    let has_shape = match field {
        Field::Document(kind) => is_document_number(text, kind),
        Field::Registered => text.contains(char::is_numeric),
        Field::Name | Field::Mark => true,
    };
    if is_placeholder_number(text) {
        Some(Doubt::Placeholder)
    } else if has_row_of_x(text, 4) && !is_vin || !is_plain && (text.contains(is_symbol) || has_row_of_marks()) {
        Some(Doubt::Masked)
    } else {
        (!has_shape).then_some(Doubt::NoNumber)
    }
}

fn has_row_of_x(text: &str, length: usize) -> bool {
    text.as_bytes().windows(length).any(|run| run.iter().all(|it| it.eq_ignore_ascii_case(&b'X')))
}

/// True for a character that no name or number has. A wrong code page turns letters into such ones: "Wa³êsa".
fn is_symbol(character: char) -> bool {
    let is_invisible = matches!(character, '\u{ad}' | '\u{61c}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}');
    let is_digit = character.is_numeric() && !('\u{80}'..='ÿ').contains(&character);
    let is_letter = character.is_alphabetic() || is_combining_mark(character);
    !(is_letter || is_digit || character.is_whitespace() || is_invisible || SEPARATORS.contains(character))
}

/// True for what a spreadsheet shows in a cell that it cannot compute or display, such as `#REF!` or `#####`.
pub fn is_cell_error(text: &str) -> bool {
    text.starts_with('#') && (text.ends_with(['!', '?', '#']) || text == "#N/A")
}

fn is_damaged(text: &str) -> bool {
    text.split(' ').any(|word| word.starts_with('#') && (word.contains(['!', '?']) || word.starts_with("##")))
        || is_cell_error(text)
        || text.contains(char::REPLACEMENT_CHARACTER)
        || mangled::has_lost_characters(text)
        || mangled::has_escapes(text)
        || mangled::is_double_encoded(text)
        || mangled::is_misread_script(text)
        || mangled::repaired(text).is_some()
}

fn words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|it: char| it.is_whitespace() || it == '/' || it == ',').filter(|word| !word.is_empty())
}

/// One digit in a word is a misread letter, or part of a name such as G4S.
fn has_number(name: &str) -> bool {
    words(name).any(|word| match word.matches(char::is_numeric).count() {
        0 => false,
        1 => !word.contains(char::is_alphabetic),
        _ => true,
    })
}

fn is_document_number(number: &str, kind: Option<&str>) -> bool {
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
    // Words beside a count or a year: "see page 2".
    let digits = number.matches(char::is_numeric).count();
    let is_word = |word: &str| word.len() >= 3 + usize::from(digits > 2) && word.chars().all(char::is_alphabetic);
    // German numbers have no vowels, and older ones may have no digit.
    let is_german = number.len() == 9
        && !number.starts_with('0')
        && number.bytes().all(|it| b"0CFGHJKLMNPRTVWXYZ".contains(&it.to_ascii_uppercase()));
    if is_german {
        return true;
    }
    number.contains(|next: char| next.is_numeric() && next != '0')
        && (digits > 4 || !number.split_whitespace().any(is_word))
        && !number.split(|next: char| !next.is_alphanumeric()).any(is_joined)
}

/// True if the date exists, and somebody can have been born on it.
pub fn is_birth_date(date: &pb::PartialDate, today: CivilDate) -> bool {
    let days = date.month.map_or(Some(31), |month| days_in_month(date.year, month));
    let is_past = |year| (year, date.month.unwrap_or(0), date.day.unwrap_or(0)) <= (today.year, today.month, today.day);
    date.year.is_none_or(|year| year >= BIRTH_YEAR_MIN && is_past(year))
        && days.is_some_and(|days| date.day.is_none_or(|day| (1..=days).contains(&day)))
}

/// True for a date that a program may have filled in: the zero of its calendar in any time zone, or a recent day.
pub fn may_be_default_date(&pb::PartialDate { year, month, day }: &pb::PartialDate, today: CivilDate) -> bool {
    let full = year.zip(month).zip(day).map(|((year, month), day)| CivilDate { year, month, day });
    let is_zero = full
        .is_some_and(|it| matches!((it.year, it.month, it.day), (1904 | 1970 | 1980 | 2000, 1, 1) | (1969, 12, 31)));
    let times = full.filter(|it| it.year + 1 >= today.year).and_then(|it| midnight_ms(it).zip(midnight_ms(today)));
    is_placeholder_date(year, month, day) || is_zero || times.is_some_and(|(then, now)| then.abs_diff(now) <= RECENT_MS)
}

#[cfg(test)]
mod tests {
    use super::{Doubt::*, Field::*, *};

    #[test]
    fn real_values_are_usable() {
        let names = "Pim O'Orlend|G4S Keldra|MATÚŠ ORLEND|Лі Віктор|王小明|Orlend & Sons|Baby Orlend|Nan Orlend|Pim Null|Na Na|አበበ፡በቀለ|Orvex®|Rene\u{301}e \
            Orlend|ชัยวัฒน์ ใจดี|शर्मा प्रिया|محمد\u{200c}علي|Gal·la Mª Orlend|PIM_ORLEND|山田・タロウ";
        for name in names.split('|') {
            assert!(of(Name, name).is_none() && identifies(name), "{name}");
        }
        for number in
            ["533190426", "QK 7730415", "ORLEN753116PM9IJ", "CHXK7TWPM", "CHXKZTWPM", "75 № 9104826", "#7730415"]
        {
            assert_eq!(of(Document(None), number), None, "{number}");
        }
        for (field, text) in [(Registered, "京A·12345"), (Registered, "*WF0XXXXGCDA123456*"), (Mark, "G-ABCD")] {
            assert_eq!(of(field, text), None, "{text}");
        }
    }

    #[test]
    fn each_kind_of_doubt_is_found() {
        for (field, doubt, texts) in [
            (
                Name,
                Placeholder,
                "Orlend to be advised|ORLEND/NO NAME|XXX Orlend|TBA1|undefined|Pim null|Unbekannt|不明",
            ),
            (Name, Placeholder, "[object Object]|NaN|Nom inconnu"),
            (Name, Damaged, "Ãëåá|Wa³êsa|£ukasz|M?ller|{{surname}}|ORL__D|Orlend©|Pim Orlxxxx|рЕФТПЧ|ÕÅ"),
            (Name, NoName, "Orlend 2|PAX01"),
            (Document(None), Masked, "•••••8273|QK77●●●5|QK7_0415|....8273|77XXXX15|QK77~0415"),
            (Document(None), NoNumber, "see page 2|LOST|PASSPORT7730415"),
            (Registered, NoNumber, "OBSCURED"),
            (Mark, Placeholder, "NOREAD|undefined|000000|n/a|TBA1|NO READ 1"),
        ] {
            texts.split('|').for_each(|text| assert_eq!(of(field, text), Some(doubt), "{text}"));
        }
        assert!(!["MR J K", "P1 P2", "Pax1", "Baby", "Test Test", "N.N."].into_iter().any(identifies));
    }

    #[test]
    fn a_programs_date_is_known() {
        let today = CivilDate { year: 2027, month: 1, day: 2 };
        let is_default = |(year, month, day)| may_be_default_date(&pb::PartialDate::ymd(year, month, day), today);
        assert!([(1900, 1, 1), (1970, 1, 1), (1969, 12, 31), (2027, 1, 2), (2026, 12, 30)].into_iter().all(is_default));
        assert!(![(1970, 1, 2), (1971, 1, 1), (2026, 12, 1)].into_iter().any(is_default));
    }
}
