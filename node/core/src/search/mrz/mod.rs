//! Parses the machine-readable zones (MRZs) of travel documents (ICAO 9303 parts 3 to 7): TD1, TD2, TD3, MRV-A and
//! MRV-B. It also parses French identity cards from before August 2021, which have the size of a TD2 and their own
//! layout.
//!
//! MRZs are scanned by cameras or typed by hand, so errors are common: a failed check digit, a short line, an O for a
//! zero. Such errors are reported and do not stop the search. Only text that does not have the shape of an MRZ is
//! rejected.

mod fields;
mod repair;

use fields::{Layout, layout};
pub use repair::{parse_query, respaced};
use thiserror::Error;

use super::normalise::date::Date;
use crate::alert::{check_digit::icao_9303, party};

/// Longest zone that is read, in characters; the largest real one has 90.
const ZONE_CHARS_MAX: usize = 200;

/// Digits of a number that a state gives to a person, at least; shorter ones say where a document was made.
const PERSONAL_DIGITS_MIN: usize = 7;

/// The shape of a zone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// Cards: 3 lines of 30.
    Td1,
    /// 2 lines of 36.
    Td2,
    /// Passports: 2 lines of 44.
    Td3,
    /// Visas: 2 lines of 44.
    MrvA,
    /// Visas: 2 lines of 36.
    MrvB,
    /// French identity cards of before August 2021: 2 lines of 36.
    French,
}

/// What a zone says.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mrz {
    /// Its shape.
    pub format: Format,
    /// Document code, without fillers: "P", "I", "V"...
    pub document_code: String,
    /// As printed, without fillers.
    pub issuing_country: String,
    /// Without fillers; a long number is put together again.
    pub document_number: String,
    /// What may be numbers that a state gives to a person, without fillers.
    pub personal_numbers: Vec<String>,
    /// As printed, without fillers.
    pub nationality: String,
    /// Unknown parts are unknown.
    pub birth_date: Date,
    /// The same in the other century, where that may be meant: the check digit failed, or a small child has the years of who is a
    /// hundred. Else unknown.
    pub other_birth_date: Date,
    /// b'M', b'F', or 0 when not stated.
    pub gender: u8,
    /// Unknown parts are unknown; the century is the present one.
    pub expires: Date,
    /// Words of the primary identifier (surname).
    pub primary: Vec<String>,
    /// Words of the secondary identifier (forenames).
    pub secondary: Vec<String>,
    /// The name fills its field to the end: words may be cut short or left out.
    pub names_may_be_cut: bool,
    /// A letter read for a digit explains the failed check digit of the document number. Letters before the first digit
    /// do not count: they are usually a series, and each would explain one wrong digit in ten by chance.
    pub has_look_alike: bool,
    /// Fields whose check digit failed: "document_number", "birth_date", "expires", "composite"...
    pub failed_checks: Vec<&'static str>,
    /// What was repaired or is odd, as words for the officer.
    pub notes: Vec<String>,
}

impl Mrz {
    /// True if the name and the document number were read, and the search can tolerate the errors that remain.
    pub fn is_understood(&self) -> bool {
        let failed = |check| self.failed_checks.contains(&check);
        let has_number = !self.document_number.is_empty() && (!failed("document_number") || self.has_look_alike);
        // An unknown issuer suggests that the first line is shifted, and the surname with it.
        let is_aligned = party::lookup(&self.issuing_country).is_some()
            || self.issuing_country == self.nationality
            || self.issuing_country.contains(|character: char| character.is_ascii_digit());
        has_number && !self.primary.is_empty() && is_aligned && self.failed_dates() < 2
    }

    /// The number of dates whose check digit failed.
    pub fn failed_dates(&self) -> usize {
        self.failed_checks.iter().filter(|check| matches!(**check, "birth_date" | "expires")).count()
    }

    /// Orders the readings of one text, best first. Dates, countries and a name come first, because they show whether
    /// the fields are aligned. If the document number is wrong, one misaligned reading in ten satisfies its check digit.
    pub fn rank(&self) -> impl Ord + use<> {
        let unknown = [&self.issuing_country, &self.nationality].into_iter().filter(|it| party::lookup(it).is_none());
        let misplaced = self.failed_dates() + unknown.count() + usize::from(self.primary.is_empty());
        (misplaced, !self.is_understood(), self.failed_checks.len())
    }
}

/// Text that has no zone's shape.
#[derive(Debug, Error, PartialEq, Eq)]
#[error("not a valid MRZ: {0}")]
pub struct NoZone(pub &'static str);

/// Reads a zone. Lines are divided by line feeds, or run on. `reference_year` is the present year, the pivot for years of
/// birth: a later year belongs to the century before. Index keys of records follow from the number that it reads.
pub fn parse(text: &str, reference_year: u32) -> Result<Mrz, NoZone> {
    let mut notes = Vec::new();
    let lines = lines(text)?;
    let (format, lines) = recognise(lines, &mut notes)?;
    let layout = layout(format);
    let mut zone = Reader { lines, layout, failed: Vec::new(), has_look_alike: false, notes };
    let (birth, expires) = (zone.date("birth_date", layout.birth), zone.date("expires", layout.expires));
    let century = reference_year / 100 * 100;
    let (present, before) = (in_century(birth, century), in_century(birth, century.saturating_sub(100)));
    let is_before = birth[0].is_some_and(|year| year > reference_year % 100);
    let (birth_date, other) = if is_before { (before, present) } else { (present, before) };
    let is_child = birth[0].is_some_and(|year| !is_before && reference_year % 100 - year <= CHILD_YEARS_MAX);
    let other_birth_date = if is_child || zone.failed.contains(&"birth_date") { other } else { Date::UNKNOWN };
    let document_number = zone.document_number();
    zone.composite();
    let (primary, secondary, names_may_be_cut) = zone.names();
    let gender = match zone.field(layout.gender).as_str() {
        "M" => b'M',
        "F" => b'F',
        _ => 0,
    };
    Ok(Mrz {
        format,
        document_code: zone.text(layout.code),
        issuing_country: zone.text(layout.issuer),
        document_number,
        personal_numbers: zone.personal_numbers(),
        nationality: zone.text(layout.nationality),
        birth_date,
        other_birth_date,
        gender,
        expires: in_century(expires, century),
        primary,
        secondary,
        names_may_be_cut,
        has_look_alike: zone.has_look_alike,
        failed_checks: zone.failed,
        notes: zone.notes,
    })
}

/// Up to this age the other century is tried as well, in years.
const CHILD_YEARS_MAX: u32 = 12;

/// Two digits of a year, month, day; `None` where unknown.
type ShortDate = [Option<u32>; 3];

fn in_century([year, month, day]: ShortDate, century: u32) -> Date {
    Date::new(year.map(|year| century + year), month, day)
}

/// Upper case, only the zone's own characters.
fn clean(text: &str) -> String {
    text.chars()
        .map(|character| if matches!(character, '‹' | '«' | '＜' | '>') { '<' } else { character })
        .flat_map(char::to_uppercase)
        .filter(|character| character.is_ascii_uppercase() || character.is_ascii_digit() || *character == '<')
        .take(ZONE_CHARS_MAX)
        .collect()
}

/// The lines, clean.
fn lines(text: &str) -> Result<Vec<String>, NoZone> {
    let mut lines: Vec<String> = text.split(['\n', '\r']).map(clean).filter(|line| !line.is_empty()).collect();
    if let [line] = lines.as_slice() {
        let (length, count) = match line.len() {
            86..=90 if !line.starts_with(['P', 'V']) => (30, 3),
            84..=92 => (44, 2),
            68..=76 => (36, 2),
            _ => return Err(NoZone("the length of the single line matches no format")),
        };
        // The last line keeps what is too much, or nobody could tell that the date of birth may have moved.
        let (others, last) = line.split_at(length * (count - 1));
        let others = others.as_bytes().chunks(length).map(|part| String::from_utf8_lossy(part).into_owned());
        lines = others.chain([last.to_owned()]).collect();
    }
    Ok(lines)
}

/// The format by the number and length of the lines, each brought to its length.
fn recognise(mut lines: Vec<String>, notes: &mut Vec<String>) -> Result<(Format, Vec<String>), NoZone> {
    let longest = lines.iter().map(String::len).max().unwrap_or(0);
    let visa = lines.first().is_some_and(|line| line.starts_with('V'));
    let format = match (lines.len(), longest) {
        (3, 24..=34) => Format::Td1,
        (2, 40..=48) => {
            if visa {
                Format::MrvA
            } else {
                Format::Td3
            }
        }
        (2, 32..=39) => {
            if visa {
                Format::MrvB
            } else if is_french(&lines) {
                Format::French
            } else {
                Format::Td2
            }
        }
        (0 | 1, _) => return Err(NoZone("fewer than two lines")),
        (4.., _) => return Err(NoZone("more than three lines")),
        _ => return Err(NoZone("the line lengths match no format")),
    };
    let length = layout(format).line_chars;
    for (number, line) in lines.iter_mut().enumerate() {
        if line.len() != length {
            notes.push(format!("line {} has {} characters instead of {length}", number + 1, line.len()));
        }
        if line.len() > length {
            line.truncate(length);
        } else if let Some(gap) = line.find("<<<").filter(|_| line.len() < length && number + 1 < 3) {
            // Fillers are what gets miscounted: they are put back where they stand.
            line.insert_str(gap, &"<".repeat(length - line.len()));
        } else {
            line.push_str(&"<".repeat(length - line.len()));
        }
    }
    Ok((format, lines))
}

/// The first line begins with IDFRA, look-alikes folded. Where it is missing, the second has a forename where a TD2 has the
/// date of birth.
fn is_french(lines: &[String]) -> bool {
    let [first, second] = lines else { return false };
    if first.bytes().all(|byte| byte == b'<') {
        let is_name = |place: &str| {
            place.contains(|c: char| c.is_ascii_alphabetic()) && !place.contains(|c: char| c.is_ascii_digit())
        };
        return second.get(13..19).is_some_and(is_name);
    }
    first.chars().take(5).map(|c| as_digit(c).unwrap_or(c)).eq("10FRA".chars())
}

/// The check digit of a field (ICAO 9303 part 3 section 4.9).
fn check_digit(field: &str) -> char {
    icao_9303(field).map_or('?', |digit| char::from(b'0' + digit))
}

/// The digit that a letter is misread for.
fn as_digit(letter: char) -> Option<char> {
    Some(match letter {
        'O' | 'Q' | 'D' | 'U' => '0',
        'I' | 'L' => '1',
        'Z' => '2',
        'S' => '5',
        'G' => '6',
        'B' => '8',
        _ => return None,
    })
}

struct Reader {
    lines: Vec<String>,
    layout: &'static Layout,
    failed: Vec<&'static str>,
    has_look_alike: bool,
    notes: Vec<String>,
}

impl Reader {
    /// Characters of a field, fillers included.
    fn field(&self, (line, from, to): fields::Field) -> String {
        self.lines[line][from..to].to_owned()
    }

    /// A field without fillers.
    fn text(&self, field: fields::Field) -> String {
        self.field(field).replace('<', "")
    }

    /// The check character behind a field.
    fn check_of(&self, (line, _, to): fields::Field) -> char {
        self.lines[line].as_bytes().get(to).map_or('<', |byte| char::from(*byte))
    }

    fn passes(field: &str, check: char) -> bool {
        let check = if check == '<' && field.bytes().all(|byte| byte == b'<') { '0' } else { check };
        check_digit(field) == as_digit(check).unwrap_or(check)
    }

    /// Digits where digits belong: letters that look like them are read as such, and it is said so.
    fn date(&mut self, name: &'static str, field: fields::Field) -> ShortDate {
        let printed = self.field(field);
        let read: String = printed.chars().map(|c| as_digit(c).unwrap_or(c)).collect();
        if read != printed {
            self.notes.push(format!("{name}: '{printed}' read as '{read}'"));
        }
        if !Self::passes(&read, self.check_of(field)) {
            self.failed.push(name);
        }
        let part = |from: usize| read.get(from..from + 2)?.parse::<u32>().ok();
        let (year, month, day) = (part(0), part(2).filter(|month| *month != 0), part(4).filter(|day| *day != 0));
        // All zeros say nothing; a year of 00 beside a known month is 2000 or 1900.
        let year = year.filter(|year| *year != 0 || month.is_some() || day.is_some());
        [year, month, day]
    }

    fn document_number(&mut self) -> String {
        let field = self.layout.number;
        let printed = self.field(field);
        let check = self.check_of(field);
        // A number longer than its field goes on in the optional data, its check digit behind it.
        if check == '<' && !printed.ends_with('<') && self.layout.long_numbers {
            let optional = self.field(self.layout.optional);
            let rest = optional.split('<').next().unwrap_or_default();
            if let Some((tail, check)) = rest.char_indices().last().map(|(at, check)| (&rest[..at], check)) {
                let number = format!("{printed}{tail}");
                if !Self::passes(&number, check) {
                    self.failed.push("document_number");
                }
                return number.replace('<', "");
            }
        }
        if !Self::passes(&printed, check) {
            self.failed.push("document_number");
            if let Some(repaired) = repaired(&printed, check) {
                let digits = |text: &str| text.bytes().filter(u8::is_ascii_digit).count();
                let series = |text: &str| text.replace('<', "").find(|character: char| character.is_ascii_digit());
                self.has_look_alike = digits(&repaired) > digits(&printed) && series(&repaired) == series(&printed);
                self.notes.push(format!("document_number: '{repaired}' would satisfy its check digit"));
            }
        }
        printed.replace('<', "")
    }

    fn personal_numbers(&self) -> Vec<String> {
        let is_number = |text: &String| text.bytes().filter(u8::is_ascii_digit).count() >= PERSONAL_DIGITS_MIN;
        let mut numbers = Vec::new();
        for field in self.layout.personal {
            // The Netherlands print a check digit behind theirs, with fillers between; others divide one number by them.
            let parts = self.field(*field);
            let parts = parts.split('<').map(str::to_owned);
            for number in std::iter::once(self.text(*field)).chain(parts).filter(is_number) {
                if !numbers.contains(&number) {
                    numbers.push(number);
                }
            }
        }
        numbers
    }

    fn composite(&mut self) {
        let Some((parts, check)) = self.layout.composite else { return };
        let whole: String = parts.iter().map(|part| self.field(*part)).collect();
        let check = self.field(check).chars().next().unwrap_or('<');
        if !Self::passes(&whole, check) {
            self.failed.push("composite");
        }
    }

    fn names(&self) -> (Vec<String>, Vec<String>, bool) {
        let words = |part: &str| part.split('<').filter(|word| !word.is_empty()).map(str::to_owned).collect();
        // Letters only: a digit in a name is a misread letter.
        let letters = |field: fields::Field| self.field(field).chars().map(as_letter).collect::<String>();
        let field = letters(self.layout.names);
        let cut = !field.ends_with('<');
        if let Some(forenames) = self.layout.forenames.map(letters) {
            return (words(&field), words(&forenames), cut || !forenames.ends_with('<'));
        }
        match field.split_once("<<") {
            Some((primary, secondary)) => (words(primary), words(secondary), cut),
            None => (words(&field), Vec::new(), cut),
        }
    }
}

fn as_letter(character: char) -> char {
    match character {
        '0' => 'O',
        '1' => 'I',
        '2' => 'Z',
        '5' => 'S',
        '6' => 'G',
        '8' => 'B',
        other => other,
    }
}

/// The only number that differs in one look-alike and satisfies the check digit.
fn repaired(printed: &str, check: char) -> Option<String> {
    let mut found = None;
    for (at, character) in printed.char_indices() {
        let swapped =
            if character.is_ascii_digit() { as_letter(character) } else { as_digit(character).unwrap_or(character) };
        if swapped != character {
            let mut attempt = printed.to_owned();
            attempt.replace_range(at..=at, swapped.encode_utf8(&mut [0; 4]));
            if Reader::passes(&attempt, check) {
                if found.is_some() {
                    return None;
                }
                found = Some(attempt.replace('<', ""));
            }
        }
    }
    found
}

#[cfg(test)]
mod tests;
