//! Finds document numbers in free text, such as "passport no. X123456 (expired 14 Jan. 2015)".

use std::collections::{HashMap, HashSet};

pub(crate) use alert_base::readings::compact;
use alert_base::{limits::SHORT_TEXT_BYTES_MAX, readings, spreadsheet::is_rounded};

use crate::field;

/// Among words, a shorter number is more likely a day or a count.
const CHARACTERS_MIN: usize = 4;
/// Longest run of capitals that counts as a number's series, as in "AB 123456".
const SERIES_LETTERS_MAX: usize = 3;

/// With fewer letters and digits, a part of a text does not stand for a number of its own.
const WHOLE_CHARACTERS_MIN: usize = 6;
/// A number this long is complete without the series before it.
const LONG_CHARACTERS_MIN: usize = 8;
/// The words after "passport" in which a remark names its number.
const REMARK_WORDS_MAX: usize = 8;

/// Every plausible reading of the numbers in a field for numbers. Each number comes first as it is written.
pub(crate) fn find(text: &str) -> Vec<String> {
    let mut seen = HashSet::new();
    // A label may stand between a series and its number: "75 No. 9104826".
    let mut with_series = HashMap::new();
    for reading in readings::numbers(text).into_iter().filter(|it| !it.is_cut) {
        let key = compact(&reading.text);
        let rests = key.char_indices().skip(1).take(CHARACTERS_MIN).map(|(at, _)| key[at..].to_owned());
        with_series.extend(rests.map(|rest| (rest, reading.text.clone())));
    }
    let all = written(text).into_iter().flat_map(|number| {
        let (parts, longer) = (parts(&number), with_series.get(&compact(&number)).cloned());
        [number].into_iter().chain(parts).chain(longer)
    });
    all.filter(|number| seen.insert(compact(number))).collect()
}

/// As [`find`], for text that need not hold a number. Dates, seats and flight numbers do not count.
pub(crate) fn among_words(text: &str) -> Vec<String> {
    if digits(text) < CHARACTERS_MIN {
        return Vec::new();
    }
    find(&field::line(text)).into_iter().filter(|number| is_like_a_document(number)).collect()
}

/// As [`among_words`], also where a lost line break joins a number to the next label: "7799004411OGRN".
pub(crate) fn among_labels(text: &str) -> Vec<String> {
    let separated = |word: &str| {
        let stem = word.trim_end_matches(|last: char| !last.is_alphanumeric());
        let number = stem.trim_end_matches(char::is_alphabetic);
        let (digits, label) = (number.chars().rev().take_while(char::is_ascii_digit).count(), &word[number.len()..]);
        let is_joined = digits >= WHOLE_CHARACTERS_MIN && length(label) >= SERIES_LETTERS_MAX;
        if is_joined { format!("{number}; {label}") } else { word.to_owned() }
    };
    let text: String = text.replace(['–', '—'], "-").split_inclusive([' ', ':', '-']).map(separated).collect();
    let found = among_words(&text).into_iter().filter(|number| !is_prose(number));
    found.map(|number| number.trim_matches([' ', '-']).to_owned()).collect()
}

/// True for "as of mid 2013", or for a report's "S/2019/171".
fn is_prose(text: &str) -> bool {
    let groups = || text.split(|next: char| !next.is_alphanumeric());
    groups().any(|group| digits(group) == 0 && group.contains(char::is_lowercase))
        || groups().any(|group| group.len() == 4 && is_date(group)) && groups().all(|group| digits(group) <= 4)
}

/// The numbers in a remark that may identify its subject. Links, telephone numbers, amounts and tax offices do not.
pub(crate) fn in_remark(remark: &str) -> Vec<String> {
    let mut is_excluded = false;
    let words = remark.split_whitespace().map(|word| {
        let key = compact(word);
        if key.contains(char::is_alphabetic) && !matches!(&*key, "NUMBER" | "NUMBERS" | "NO" | "AND") {
            is_excluded = is_phone_or_currency(&key) || key == "KPP";
        }
        is_excluded |= word.starts_with(['+', '$', '£', '€']);
        if is_excluded || word.contains("://") || word.contains("www.") || word.contains('@') { ";" } else { word }
    });
    among_labels(&words.collect::<Vec<_>>().join(" "))
}

fn is_phone_or_currency(key: &str) -> bool {
    matches!(key, "PHONE" | "TELEPHONE" | "TEL" | "FAX" | "FACSIMILE" | "USD" | "EUR" | "GBP")
}

/// The numbers that a remark gives as those of passports.
pub(crate) fn passports(remark: &str) -> Vec<String> {
    let words: Vec<_> = remark.split_whitespace().collect();
    let starts = (0..words.len()).filter(|at| {
        field::document_kind(words[*at]) == Some("passport") || words[*at].eq_ignore_ascii_case("document")
    });
    let clause = |start: usize| {
        // A list of numbers may be of any length. A full stop after more than an abbreviation ends it.
        let (mut plain, mut has_ended) = (0, false);
        let is_within = |word: &&str| {
            has_ended |= is_phone_or_currency(&compact(word));
            plain += usize::from(digits(word) == 0);
            !std::mem::replace(&mut has_ended, word.ends_with('.') && word.len() > 5) && plain <= REMARK_WORDS_MAX
        };
        // "QB2000005 (French passport)".
        let bracket = (start.saturating_sub(2)..=start).find(|at| words[*at].starts_with('('));
        let start = bracket.map_or(start, |at| at.saturating_sub(1));
        words[start..].iter().copied().take(8 * REMARK_WORDS_MAX).take_while(is_within).collect::<Vec<_>>().join(" ")
    };
    starts.flat_map(|start| among_words(&clause(start))).collect()
}

fn digits(text: &str) -> usize {
    text.chars().filter(|next| next.is_numeric()).count()
}

fn length(text: &str) -> usize {
    text.chars().filter(|next| next.is_alphanumeric()).count()
}

fn is_like_a_document(text: &str) -> bool {
    let is_short_date = text.split(['/', '.', '-', ' ']).all(|part| part.len() <= 3) && length(text) <= 7;
    // "2015-2025", or a decree's "1234/2019".
    let is_dated = text
        .split_once(['-', '/'])
        .is_some_and(|(start, year)| start.len() <= 4 && digits(start) == start.len() && is_date(year));
    let digits_min = if length(text) >= LONG_CHARACTERS_MIN { CHARACTERS_MIN } else { CHARACTERS_MIN + 1 };
    length(text) >= WHOLE_CHARACTERS_MIN && digits(text) >= digits_min && !is_date(text) && !is_short_date && !is_dated
}

fn is_date(text: &str) -> bool {
    (text.len() == 4 || digits(text) < text.len())
        && field::date(text).is_some_and(|date| date.year.is_some_and(|year| (1900..2100).contains(&year)))
}

/// The node's readings of `run`, except for short guesses.
fn parts(run: &str) -> Vec<String> {
    let is_likely = |it: &readings::Number| !it.is_cut || length(&it.text) >= LONG_CHARACTERS_MIN;
    readings::numbers(run).into_iter().filter(is_likely).map(|it| it.text).collect()
}

/// The runs of digits and series in one line. Beside a number, only a likely document counts within brackets.
fn written(text: &str) -> Vec<String> {
    if is_rounded(text) {
        return Vec::new();
    }
    let mut depth = 0_usize;
    let mut is_outside = |next: char| {
        depth += usize::from(next == '(');
        let is_outside = depth == 0;
        depth = depth.saturating_sub(usize::from(next == ')'));
        is_outside
    };
    // The check digit of "A123456(7)" is part of the number.
    let has_remark = text.contains(" (") || text.starts_with('(');
    let outside: String = text.chars().map(|next| if is_outside(next) || !has_remark { next } else { ' ' }).collect();
    let mut found = in_clauses(&outside);
    if found.is_empty() {
        return in_clauses(&text.replace(['(', ')'], " "));
    }
    if has_remark {
        found.extend(in_clauses(&text.replace(['(', ')'], ";")).into_iter().filter(|it| is_like_a_document(it)));
    }
    found
}

fn in_clauses(text: &str) -> Vec<String> {
    let text = text.replace(", ", ";").replace(" / ", ";");
    let numbers = text.split(';').flat_map(in_clause);
    numbers.filter(|number| number.len() <= SHORT_TEXT_BYTES_MAX).collect()
}

fn in_clause(clause: &str) -> Vec<String> {
    let clause =
        ["no.", "No.", "NO.", "№", "#", ":"].iter().fold(clause.to_owned(), |text, mark| text.replace(mark, " ; "));
    let words: Vec<&str> = clause.split_whitespace().map(|word| word.trim_matches(['.', ',', '\'', '"'])).collect();
    let has_digit = |text: &str| text.contains(char::is_numeric);
    let is_series = |word: &str| {
        word.chars().count() <= SERIES_LETTERS_MAX
            && word != "ID"
            && word.chars().all(|next| next.is_uppercase() || next == '-')
    };
    let runs: Vec<_> = words.split(|word| !has_digit(word) && !is_series(word)).collect();
    let is_alone = runs.len() == 1;
    let is_number = |text: &String| has_digit(text) && (is_alone || text.len() >= CHARACTERS_MIN && !is_date(text));
    runs.into_iter().map(|run| run.join(" ").trim().to_owned()).filter(is_number).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_remark_gives_only_the_numbers_beside_the_word_passport() {
        let remark = "File 7700123. Holds passport no. Q604417 since 14/01/2019. Phone 02079460100";
        assert_eq!(super::passports(remark), ["Q604417"]);
        assert_eq!(
            super::passports("Holds QB2000005 (French passport) valid 2015-2025, phone 07700900456"),
            ["QB2000005"]
        );
    }

    #[test]
    fn numbers_are_found_among_words_and_dates_are_not() {
        for (text, numbers) in [
            ("Z 000471", &["Z 000471"][..]),
            ("123 (Expired 14 Jan. 2015)", &["123"]),
            ("diplomatic passport no.ZX0000417 issued on 14 Jan. 2015", &["ZX0000417"]),
            ("OR 123456 expires 01/02/2020", &["OR 123456"]),
            ("A1234, B5678 and C9012", &["A1234", "B5678", "C9012"]),
            ("K123456(7)", &["K123456(7)", "K123456"]),
            ("QD1843007/QD5600441", &["QD1843007/QD5600441", "QD1843007", "QD5600441"]),
            ("0417702 1288190", &["0417702 1288190", "0417702", "1288190"]),
            ("NR 79 1100492", &["NR 79 1100492", "79 1100492"]),
            ("FRA ZX4410927", &["FRA ZX4410927", "ZX4410927"]),
            ("AB1234567 (old: ZX4410927)", &["AB1234567", "ZX4410927"]),
            ("old passport (X99887)", &["X99887"]),
            ("9912 No. 305577", &["9912", "305577", "9912 305577"]),
            ("series 75, No. 9104826", &["9104826", "75 9104826"]),
            ("19810309", &["19810309"]),
            ("not available", &[]),
            ("5.33191E+08", &[]),
        ] {
            assert_eq!(super::find(text), numbers, "{text}");
        }
    }
}
