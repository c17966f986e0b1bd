//! The numbers within the text of a number, for queries and stored values alike.

use alert_base::readings;

use crate::{
    alert::{check_digit::icao_9303, party},
    search::Normaliser,
};

/// The parts of one text that are indexed or searched.
pub const PARTS_MAX: usize = 64;
/// The characters of a document number in an MRZ.
const MRZ_CHARS: usize = 9;
/// A shorter rest of a number matches by chance.
const REST_MIN: usize = 7;

/// A number within a text, in plain form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Part {
    pub number: String,
    /// See [`readings::Number::is_cut`].
    pub is_cut: bool,
}

/// Each part once; the cut ones last.
pub fn of(text: &str, normaliser: Normaliser) -> Vec<Part> {
    let part = |it: readings::Number| Part { number: normaliser.plain(&it.text), is_cut: it.is_cut };
    let mut parts = Vec::from_iter(readings::numbers(text).into_iter().map(part));
    if text.len() > MRZ_CHARS || text.len() == MRZ_CHARS && text.ends_with(char::is_alphabetic) {
        let plain = normaliser.plain(text);
        let whole = parts.iter().filter(|part| !part.is_cut).map(|part| &part.number).chain([&plain]);
        for number in Vec::from_iter(whole.flat_map(|it| unattached(it)).map(str::to_owned)) {
            if parts.iter().all(|part| part.number != number) {
                parts.push(Part { number, is_cut: true });
            }
        }
    }
    parts
}

/// A plain number without the check digit, the country or the word that is attached to it.
fn unattached(number: &str) -> Vec<&str> {
    // A label in another script.
    let start = number.trim_start_matches(|first: char| !first.is_ascii());
    let mut found = Vec::from_iter((start.len() < number.len()).then_some(start));
    let (number, length) = (start, start.len());
    let Some(letters) = number.find(char::is_numeric).filter(|_| length >= MRZ_CHARS && number.is_ascii()) else {
        found.retain(|rest| rest.len() > REST_MIN);
        return found;
    };
    let is_country = |code: &str| code == "UK" || !code.contains(char::is_numeric) && party::lookup(code).is_some();
    let (start, rest) = number.split_at(MRZ_CHARS);
    let has_check_digit = || icao_9303(start).is_some_and(|digit| rest.starts_with(char::from(b'0' + digit)));
    found.extend(((rest.len() == 1 || rest.get(1..4).is_some_and(is_country)) && has_check_digit()).then_some(start));
    for code in (2..=3).filter(|code| length <= MRZ_CHARS + code) {
        found.extend(
            (is_country(&number[..code])
                && (length > MRZ_CHARS || letters > code && number.ends_with(char::is_alphabetic)))
            .then(|| &number[code..]),
        );
        found.extend(is_country(&number[length - code..]).then(|| &number[..length - code]));
    }
    let unsuffixed = number.trim_end_matches(char::is_alphabetic);
    found.extend((length - unsuffixed.len() > 2).then_some(unsuffixed));
    if length > MRZ_CHARS && length - letters >= 6 && number[letters..].bytes().all(|byte| byte.is_ascii_digit()) {
        let rests = (0..letters.min(3)).map(|series| &number[letters - series..]);
        found.extend(rests.filter(|rest| letters > 4 || rest.len() == MRZ_CHARS));
    }
    found.retain(|rest| rest.len() >= REST_MIN);
    found
}
