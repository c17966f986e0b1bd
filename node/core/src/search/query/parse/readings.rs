//! Adds the further readings of a query's names and numbers, and a gap for text that stands for no value.

use alert_base::{
    doubts::{self, Doubt, Field},
    readings,
};

use super::Parser;
use crate::{
    limits::QUERY_TOKENS_MAX,
    search::{
        normalise::{
            date::Date,
            parts::{self, PARTS_MAX},
            text, variants,
        },
        query::{Gap, Leg, NumberQuery, PersonQuery},
    },
};

/// Each reading of a name costs a search.
const NAMES_MAX: usize = 12;
/// Scanners read the filler of an MRZ as one of these.
const MISREAD_FILLERS: [char; 6] = ['K', 'C', 'L', 'S', 'E', 'X'];

impl Parser {
    /// Adds `whole`, which was read from `text`, and each number within that text.
    pub(super) fn add_number(&mut self, whole: NumberQuery, text: &str) {
        let mut parts = parts::of(text, whole.normaliser);
        let is_craft = whole.leg == Leg::Any
            || whole.leg == Leg::Object && matches!(&*whole.object_class, "" | "boat" | "aircraft");
        if is_craft && !readings::is_plain(text) && !text.chars().all(char::is_alphanumeric) {
            for number in readings::craft_names(text).iter().map(|name| whole.normaliser.plain(name)) {
                if number != whole.number && parts.iter().all(|part| part.number != number) {
                    parts.push(parts::Part { number, is_cut: true });
                }
            }
        }
        if parts.len() > PARTS_MAX {
            self.parsed.gaps.push(Gap::always("give fewer numbers in one field"));
        }
        let is_registered = whole.leg == Leg::Vehicle || whole.leg == Leg::Person && !whole.kinds.is_empty();
        let field = match whole.leg {
            Leg::Document => Field::Document(Some(&*whole.document_type).filter(|kind| !kind.is_empty())),
            _ if is_registered => Field::Registered,
            _ => Field::Mark,
        };
        self.parsed.gaps.extend(doubts::of(field, text).map(|doubt| match doubt {
            // An alert with the same placeholder says nothing about the document.
            Doubt::Placeholder if whole.leg == Leg::Document => Gap::always(doubt.advice()),
            _ => Gap::unless_found(doubt.advice()),
        }));
        let parts = Vec::from_iter(parts.into_iter().take(PARTS_MAX).map(|part| whole.for_part(part)));
        self.parsed.numbers.reserve_exact(1 + parts.len());
        self.parsed.numbers.push(whole);
        self.parsed.numbers.extend(parts);
    }

    /// Adds `plain`, which was read from `texts`, and its other readings.
    pub(super) fn add_names(&mut self, plain: &PersonQuery, texts: &[&str]) {
        let words: Vec<String> = texts.iter().flat_map(|it| text::words(it)).collect();
        let mut others = readings::names(texts);
        let certain = others.len();
        others.extend(without_titles(&words, plain.birth_date));
        if others.len() > NAMES_MAX || words.len() > QUERY_TOKENS_MAX {
            self.parsed.gaps.push(Gap::always("give fewer names in one query"));
        }
        self.parsed.has_guessed_name |= self.add_person(plain.clone(), texts) > 1;
        for (at, name) in others.iter().enumerate().take(NAMES_MAX) {
            self.parsed.has_guessed_name |= self.add_reading(plain, name) > usize::from(at < certain);
        }
    }

    /// Returns the number of new sub-queries.
    pub(super) fn add_reading(&mut self, plain: &PersonQuery, name: &str) -> usize {
        self.add_person(PersonQuery { tokens: self.parsed.normaliser.tokens(&[name]), ..plain.clone() }, &[name])
    }

    /// Adds the readings of an MRZ's name in which letters are misread fillers.
    pub(super) fn add_without_fillers(&mut self, plain: &PersonQuery, primary: &[String], secondary: &[String]) {
        let field = [primary, secondary].concat().join(" ");
        let tail = field.trim_end_matches(|last| last == ' ' || MISREAD_FILLERS.contains(&last)).len();
        let starts_fillers = |at: &usize| match field.as_bytes()[*at..] {
            [first, second, third, ..] if first == second && second == third => true,
            [b'K' | b' ', _, _, _, _, ..] | [b' ', b'K', b'K', ..] => true,
            _ => false,
        };
        let name = &field[..(tail..field.len()).find(starts_fillers).unwrap_or(field.len())];
        let lacks_separator = secondary.is_empty() && (name.contains("KK") || name.len() < field.len());
        if name.len() == field.len() && !lacks_separator {
            // One filler of the separator may be misread.
            if secondary.is_empty() && name.contains('K') {
                for pair in [" K", "K "] {
                    self.add_reading(plain, &name.replacen(pair, " ", 1));
                }
            }
            return;
        }
        // The name itself may end with such a letter.
        let cut = PersonQuery { names_may_be_cut: true, ..plain.clone() };
        let filler = field[name.len()..].trim_start().get(..1).unwrap_or("K");
        for name in [name.to_owned(), name.replacen(&filler.repeat(2), " ", 1), name.replace(filler, " ")] {
            self.add_reading(&cut, &name);
        }
        if name.contains(filler) && (filler == "K" || lacks_separator) {
            self.parsed.gaps.push(Gap::unless_found("scan the MRZ again, because its fillers were read as letters"));
        }
    }
}

/// The name with one word freed of what may be a title. A listed name, such as ADAMS, is cut only beside a full date.
fn without_titles(words: &[String], born: Date) -> Vec<String> {
    let is_name = |word: &str| !variants::groups(word).is_empty();
    let mut found = Vec::new();
    for (at, word) in words.iter().enumerate().filter(|(_, word)| word.is_ascii()) {
        // Most abbreviations have no vowel.
        let consonants = word.len() - word.trim_end_matches(|last| !"AEIOUY".contains(last)).len();
        let unlisted = (3..=consonants.min(4)).map(|count| &word[..word.len() - count]);
        let unlisted = unlisted.filter(|rest| rest.len() > 2 && is_name(rest) && !is_name(word));
        let listed = readings::untitled(word).filter(|rest| !is_name(word) || born.is_full() && is_name(rest));
        // An initial with a title may be a name too: AMR.
        let initial = word.split_at_checked(1).filter(|it| born.is_full() && readings::is_title(it.1)).map(|it| it.0);
        for rest in listed.chain(unlisted).chain(initial) {
            found.push([&words[..at], &[rest.to_owned()], &words[at + 1..]].concat().join(" "));
        }
    }
    found
}
