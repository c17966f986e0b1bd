//! Guesses at the names and numbers in text that the reader does not understand.

use alert_base::{
    party,
    readings::{self, compact},
};

use super::{
    List,
    row::{is_date, is_trivial},
};
use crate::field;

/// Shorter numbers match by chance. A call sign has five characters.
const NUMBER_MIN: usize = 5;
const NUMBER_MAX: usize = 32;
/// The groups of one number.
const NUMBER_WORDS_MAX: usize = 4;

const WORD_BYTES_MAX: usize = 100;

/// Something that a text may name. A guess must not be sent to a live source.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Guess {
    /// A number of any kind, or the name of a ship.
    Number(String),
    /// The name of a person whose date of birth is not known.
    Name(String),
    /// Another name of the traveller, who has this index in the manifest.
    OwnName(String, usize),
}

impl List {
    /// A text outside the table that only a guess searches, and that may name a person or a number.
    pub fn text_outside_table(&self) -> Option<&str> {
        self.texts.difference(&self.craft).map(String::as_str).find(|text| in_text(text).next().is_some())
    }

    /// The guesses, each with the index of its traveller, or with `None` if it concerns the whole list.
    pub fn guesses(&self) -> impl Iterator<Item = (Option<usize>, Guess)> {
        let of_list = self
            .texts
            .union(&self.asides)
            .flat_map(|text| in_text(text).chain(ships(text, 1)))
            .map(|guess| (None, guess));
        of_list.chain(self.extras.iter().flat_map(|(index, extras)| {
            let texts = || extras.texts.iter().chain(&extras.unrecognised);
            let others = Vec::from_iter(
                extras.unrecognised.iter().filter(|text| is_name(text) && !readings::is_title(&compact(text))).cloned(),
            );
            let own = self.manifest.travellers.get(*index).into_iter().flat_map(move |it| it.with_other_names(&others));
            let own = own.map(|name| Guess::OwnName(name.join(" "), *index));
            let guesses = texts().flat_map(|text| in_text(text)).chain(own).map(|guess| (Some(*index), guess));
            // A column may repeat the ship in each row. One word among others is more likely a person or a place.
            let singles = extras.unrecognised.iter().filter(|text| !text.contains(' ')).flat_map(|text| ships(text, 1));
            let craft = singles.chain(texts().flat_map(|text| ships(text, 2)));
            guesses.chain(craft.map(|guess| (None, guess)))
        }))
    }
}

/// True for a tick, a date, a time, or a country.
pub(super) fn is_understood(text: &str) -> bool {
    let is_time = |word: &str| word.contains(':') && word.bytes().all(|it| it.is_ascii_digit() || it == b':');
    let text = text.split_once(' ').filter(|(_, time)| is_time(time)).map_or(text, |(date, _)| date);
    // Two or three letters may also be a name.
    let is_country =
        || (text.len() > 3 || text == text.to_uppercase() && text.len() == 3) && party::resolve(text).is_some();
    // The reader of dates ignores whatever follows an ISO date.
    let date = text.split_once('T').filter(|(_, time)| is_time(time)).map_or(text, |(date, _)| date);
    let is_day = date.split(['/', '-', '.', ' ']).count() == 3
        && (date.len() <= 10 || date.as_bytes()[4] != b'-')
        && is_date(date);
    is_trivial(text) || is_time(text) || is_day || is_country()
}

fn is_name(text: &str) -> bool {
    text.len() <= WORD_BYTES_MAX
        && text.split(' ').count() <= 3
        && !text.contains(|it: char| it.is_numeric() || "@:".contains(it))
}

/// Two neighbouring cells as one name. One of them may read as a country, as Jordan does.
pub(super) fn joined(left: &str, right: &str) -> Option<String> {
    let is_part = |text| is_name(text) && !is_trivial(text);
    (is_part(left) && is_part(right) && !(is_understood(left) && is_understood(right)))
        .then(|| format!("{left} {right}"))
}

fn words(text: &str) -> Vec<String> {
    let text = field::line(text).replace(['\'', '’'], "").to_uppercase();
    let words = text
        .split(|next: char| next.is_whitespace() || next.is_ascii_punctuation() || "–—“”‘«»…•，、：".contains(next));
    words
        .filter(|word| word.contains(char::is_alphanumeric) && word.len() <= WORD_BYTES_MAX)
        .map(str::to_owned)
        .collect()
}

/// Every two or three neighbouring words as a name, and every run of groups as a number.
fn in_text(text: &str) -> impl Iterator<Item = Guess> + use<> {
    let (words, mut found) = (words(text), Vec::new());
    // An email address may have a number after the name.
    let bare = Vec::from_iter(
        words.iter().map(|word| word.trim_end_matches(|last: char| last.is_numeric() && text.contains('@'))),
    );
    for run in bare.split(|word| word.contains(char::is_numeric)) {
        let run = Vec::from_iter(run.iter().copied().filter(|word| word.len() > 1));
        found.extend((2..=3).flat_map(|count| run.windows(count)).map(|name| Guess::Name(name.join(" "))));
        // Chinese and Korean names have no space.
        found.extend(
            run.iter().filter(|word| word.starts_with(|it| it >= '\u{3040}')).map(|word| Guess::Name((*word).into())),
        );
    }
    // A person with one name.
    if let [word] = &words[..]
        && word.len() >= NUMBER_MIN
        && word.chars().all(char::is_alphabetic)
    {
        found.push(Guess::Name(word.clone()));
    }
    let is_group = |word: &String| word.chars().count() <= 3 || word.contains(char::is_numeric);
    let runs =
        words.split(|word| !is_group(word)).flat_map(|run| (1..=NUMBER_WORDS_MAX).flat_map(|count| run.windows(count)));
    // The groups of a telephone number or a date are no numbers of their own.
    let mixed = runs.map(<[_]>::concat).filter(|run| run.contains(char::is_alphabetic));
    let read = readings::numbers(text).into_iter().map(|number| compact(&number.text));
    let whole = (words.len() <= NUMBER_WORDS_MAX && words.iter().filter(|it| !is_group(it)).all(|it| it.len() <= 5))
        .then(|| compact(text));
    let is_number = |text: &String| {
        let least = NUMBER_MIN + usize::from(!text.contains(char::is_alphabetic));
        (least..=NUMBER_MAX).contains(&text.len()) && text.contains(char::is_numeric)
    };
    found.extend(mixed.chain(read).chain(whole).filter(is_number).map(Guess::Number));
    // A short plate that fills its cell.
    let key = compact(text);
    let is_plate = words.len() == 2 && key.len() < NUMBER_MIN && key.contains(char::is_numeric);
    found.extend(is_plate.then_some(Guess::Number(key)));
    let marks =
        text.split_whitespace().filter(|word| word.find('-').is_some_and(|at| (1..=2).contains(&at))).map(compact);
    found.extend(marks.filter(|mark| (NUMBER_MIN..=NUMBER_MIN + 1).contains(&mark.len())).map(Guess::Number));
    found.into_iter()
}

fn ships(text: &str, words_min: usize) -> impl Iterator<Item = Guess> + use<> {
    let names = readings::craft_names(text).into_iter().filter(move |name| name.split(' ').count() >= words_min);
    names.map(|name| compact(&name)).filter(|name| name.len() <= NUMBER_MAX).map(Guess::Number)
}
