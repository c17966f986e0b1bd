//! Compares typed words with the values of a list, and suggests values for a word that matches none.

use unicode_normalization::{UnicodeNormalization, char::is_combining_mark};

use crate::limits::{SHORT_TEXT_BYTES_MAX, SUGGESTIONS_MAX, VALUES_LISTED_MAX};

/// The words of `text` in lower case and without diacritics. Full stops and apostrophes are dropped, and all other
/// punctuation separates words.
pub fn words(text: &str) -> Vec<String> {
    if !text.is_ascii() {
        return unicode_words(text);
    }
    let is_separator = |letter: char| !letter.is_ascii_alphanumeric() && !IGNORED.contains(&letter);
    text.split(is_separator).map(fold).filter(|word| !word.is_empty()).collect()
}

/// These are dropped, and do not end a word.
const IGNORED: [char; 4] = ['.', '\'', '’', '`'];

fn unicode_words(text: &str) -> Vec<String> {
    let kept = text.nfkd().filter(|letter| !is_combining_mark(*letter) && !IGNORED.contains(letter));
    let lower: String = kept.flat_map(char::to_lowercase).collect();
    lower.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).map(Into::into).collect()
}

/// The letters and digits of `text` in lower case and without diacritics: "Child at risk" equals "child-at-risk".
pub fn fold(text: &str) -> String {
    if text.is_ascii() {
        let mut folded = text.to_ascii_lowercase();
        folded.retain(|letter| letter.is_ascii_alphanumeric());
        return folded;
    }
    words(text).concat()
}

/// The values that are most similar to `text`, best first. `spellings` pairs each spelling with its value.
pub fn nearest<'a, T: PartialEq>(text: &str, spellings: impl Iterator<Item = (&'a str, T)>) -> Vec<T> {
    let typed = fold(&text[..text.floor_char_boundary(SHORT_TEXT_BYTES_MAX)]);
    let similarity = |spelling: &str| {
        let spelling = fold(spelling);
        // A whole part of a longer name, such as "Korea", ranks above a name that merely looks similar.
        let is_part = typed.len() > 3 && spelling.contains(&typed);
        strsim::jaro_winkler(&typed, &spelling).max(if is_part { 0.95 } else { 0.0 })
    };
    let mut ranked: Vec<_> = spellings.map(|(spelling, value)| (similarity(spelling), value)).collect();
    ranked.sort_by(|(a, _), (b, _)| b.total_cmp(a));
    let mut best = Vec::new();
    for (_, value) in ranked {
        if best.len() < SUGGESTIONS_MAX && !best.contains(&value) {
            best.push(value);
        }
    }
    best
}

/// The end of an error about the unknown value `text`: all of `values` if they are few, otherwise the nearest.
pub fn allowed(text: &str, values: &[&str]) -> String {
    if values.len() <= VALUES_LISTED_MAX {
        return format!("allowed values: {}", values.join(", "));
    }
    let nearest = nearest(text, values.iter().map(|value| (*value, *value)));
    format!("nearest of {} allowed values: {}", values.len(), nearest.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_diacritics_and_punctuation_are_ignored() {
        assert_eq!(words(" Côte d’Ivoire, U.K."), ["cote", "divoire", "uk"]);
        assert_eq!(fold("CHILD_AT risk"), fold("child-at-risk"));
    }

    #[test]
    fn ascii_text_has_the_same_words_on_both_paths() {
        for letter in '\0'..='\x7f' {
            let text = format!("{letter}Ab{letter}c {letter}{letter} 9{letter}");
            assert_eq!(words(&text), unicode_words(&text));
        }
    }

    #[test]
    fn a_short_list_is_given_in_full_and_a_long_one_by_its_nearest_values() {
        assert_eq!(allowed("x", &["female", "male"]), "allowed values: female, male");
        let mut values: Vec<String> = (0..VALUES_LISTED_MAX).map(|number| format!("value-{number}")).collect();
        values.push("volkswagen".into());
        let told = allowed("Volkswagon", &values.iter().map(String::as_str).collect::<Vec<_>>());
        assert!(told.starts_with(&format!("nearest of {} allowed values: volkswagen, ", values.len())), "{told}");
        assert_eq!(told.split(", ").count(), SUGGESTIONS_MAX);
    }
}
