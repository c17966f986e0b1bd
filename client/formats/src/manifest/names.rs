//! The readings of a traveller's name, and names that stand for nobody.

use std::collections::HashSet;

use super::Traveller;
use crate::numbers::compact;

/// Booking systems attach these to a given name.
const TITLES: [&str; 11] = ["MR", "MRS", "MS", "MISS", "MSTR", "MASTER", "DR", "PROF", "MME", "CHD", "INF"];
/// Words that stand between two names of one cell.
const LINKS: [&str; 7] = ["AND", "OR", "AKA", "ALIAS", "NEE", "NÉE", "FORMERLY"];
const PLACEHOLDERS: [&str; 12] = [
    "TBA",
    "TBC",
    "TBD",
    "TBN",
    "TOBEADVISED",
    "TOBECONFIRMED",
    "UNKNOWN",
    "NONAME",
    "DITTO",
    "ASABOVE",
    "INFANT",
    "PASSENGER",
];
/// Real names too, unless the traveller has no other.
const ROLES: [&str; 8] = ["PAX", "GUEST", "CHILD", "BABY", "CREW", "DRIVER", "NAME", "NONE"];

/// True if a surname or given name stands in for the real one.
pub(super) fn is_placeholder(name: &str) -> bool {
    let key = compact(name);
    let is_ditto = key.is_empty() && name.contains(['"', '\'', '〃', '”', '“', '^', '*']);
    is_ditto
        || name == "same"
        || name.eq_ignore_ascii_case("-do-")
        || PLACEHOLDERS.contains(&&*key)
        || key.len() > 1 && key.bytes().all(|byte| byte == b'X')
}

/// True if a whole name has a word that can identify somebody.
pub(super) fn identifies(name: &str) -> bool {
    name.split([' ', '/']).map(compact).any(|word| {
        let is_listed = [&TITLES[..], &PLACEHOLDERS, &ROLES].iter().any(|list| list.contains(&&*word));
        word.len() > 1 && word.contains(char::is_alphabetic) && !is_listed
    })
}

/// The name without a title at its start or end, for each title that fits.
fn untitled(name: &str) -> Vec<String> {
    let name = name.trim_end_matches('.').to_uppercase();
    let rests = TITLES.iter().flat_map(|title| [name.strip_suffix(title), name.strip_prefix(title)]).flatten();
    rests.map(|rest| rest.trim_matches([' ', '.']).to_owned()).filter(|rest| rest.len() > 1).collect()
}

/// The names in "Brown (née Quenneby)" or "John & Mary"; none if there is only one.
fn alternatives(name: &str) -> Vec<String> {
    let spaced = name.replace(['(', ')', '/', '&', '+', ';'], " OR ");
    let words: Vec<_> = spaced.split_whitespace().collect();
    let runs = words.split(|word| LINKS.contains(&&*compact(word))).map(|run| run.join(" "));
    Some(Vec::from_iter(runs.filter(|name| identifies(name)))).filter(|names| names.len() > 1).unwrap_or_default()
}

/// The names in a remark: each run of capitalised words, and the words after a link such as "aka".
pub(super) fn in_remark(text: &str) -> Vec<String> {
    let words: Vec<_> = text.split_whitespace().collect();
    let runs = words.split(|word| !word.starts_with(char::is_uppercase) || word.contains(char::is_numeric));
    let linked =
        words.split(|word| LINKS[2..].contains(&&*compact(word))).skip(1).map(|rest| &rest[..rest.len().min(3)]);
    let names = runs.filter(|run| (2..=5).contains(&run.len())).chain(linked).map(|run| run.join(" "));
    names.filter(|name| identifies(name)).collect()
}

impl Traveller {
    /// The names to search, each in its parts: as written, without a title, and with each of `other_names`.
    pub fn name_readings(&self, other_names: &[String]) -> Vec<Vec<String>> {
        let (given, surname) = (self.given.join(" "), &self.surname);
        let written: Vec<_> = self.given.iter().chain([surname]).cloned().collect();
        let (mut readings, mut others) = (vec![written.clone()], other_names.to_vec());
        for (index, part) in written.iter().enumerate().take(self.given.len().max(1)) {
            for name in untitled(part) {
                readings.push([&written[..index], &[name], &written[index + 1..]].concat());
            }
        }
        let (first, last) = if given.is_empty() {
            // In a whole name, a slash divides the surname from the given names.
            let names = alternatives(&surname.replace('/', " "));
            let whole = names.iter().find(|name| name.contains(' ')).unwrap_or(surname);
            let (first, last) = whole
                .split_once(", ")
                .map(|(last, first)| (first, last))
                .or(whole.rsplit_once(' '))
                .unwrap_or(("", whole));
            others.extend(names.iter().cloned());
            (first.to_owned(), last.to_owned())
        } else {
            readings.extend(alternatives(&given).into_iter().map(|name| vec![name, surname.clone()]));
            readings.extend(alternatives(surname).into_iter().map(|name| vec![given.clone(), name]));
            (given, surname.clone())
        };
        for other in others {
            readings.push(vec![first.clone(), other.clone()]);
            readings.push(if other.contains(' ') { vec![other] } else { vec![other, last.clone()] });
        }
        let mut seen = HashSet::new();
        readings.retain_mut(|reading| {
            reading.retain(|part| !part.is_empty());
            !reading.is_empty() && seen.insert(reading.join(" ").to_uppercase())
        });
        readings
    }
}
