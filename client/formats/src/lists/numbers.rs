//! Finds document numbers in free text, such as "passport no. X123456 (expired 14 Jan. 2015)".

use alert_base::{limits::SHORT_TEXT_BYTES_MAX, spreadsheet::is_rounded};

use crate::field;

/// Among words, a shorter number is more likely a day or a count.
const CHARACTERS_MIN: usize = 4;
/// Longest run of capitals that counts as a number's series, as in "AB 123456".
const SERIES_LETTERS_MAX: usize = 3;

/// The numbers in one line of text. Remarks in brackets count only if there is no number outside them.
pub(super) fn find(text: &str) -> Vec<String> {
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
    let found = in_clauses(&outside);
    if found.is_empty() { in_clauses(&text.replace(['(', ')'], " ")) } else { found }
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
    let is_date = |text: &str| {
        (text.len() == 4 || text.contains(['/', '.', '-', ' ']))
            && field::date(text).is_some_and(|date| date.year.is_some_and(|year| (1900..2100).contains(&year)))
    };
    let is_number = |text: &String| has_digit(text) && (is_alone || text.len() >= CHARACTERS_MIN && !is_date(text));
    runs.into_iter().map(|run| run.join(" ").trim().to_owned()).filter(is_number).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn numbers_are_found_among_words_and_dates_are_not() {
        for (text, numbers) in [
            ("Z 000471", &["Z 000471"][..]),
            ("123 (Expired 14 Jan. 2015)", &["123"]),
            ("diplomatic passport no.ZX0000417 issued on 14 Jan. 2015", &["ZX0000417"]),
            ("OR 123456 expires 01/02/2020", &["OR 123456"]),
            ("A1234, B5678 and C9012", &["A1234", "B5678", "C9012"]),
            ("K123456(7)", &["K123456(7)"]),
            ("old passport (X99887)", &["X99887"]),
            ("19810309", &["19810309"]),
            ("not available", &[]),
            ("5.33191E+08", &[]),
        ] {
            assert_eq!(super::find(text), numbers, "{text}");
        }
    }
}
