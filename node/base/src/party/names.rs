//! Reads parties by name, and gives the name of a code. Index keys never depend on this module.

use std::{collections::BTreeMap, sync::LazyLock};

use super::{PartyEntry, lookup};
use crate::{limits::SHORT_TEXT_BYTES_MAX, spelling};

/// Codes that British users may take for a part of the United Kingdom: the code, an unambiguous code of the same party,
/// and the name of that part.
const MISLEADING: [(&str, &str, &str); 3] =
    [("NI", "NIC", "Northern Ireland"), ("SC", "SYC", "Scotland"), ("CYM", "KY", "Wales")];

/// Every name with its party's canonical code. A party's display name comes first.
fn names() -> impl Iterator<Item = (&'static str, &'static str)> {
    let rows = include_str!("names.txt").lines().filter(|line| !line.starts_with('#'));
    rows.filter_map(|row| row.split_once(' ')).flat_map(|(code, names)| names.split("; ").map(move |name| (name, code)))
}

static BY_NAME: LazyLock<BTreeMap<String, &'static str>> =
    LazyLock::new(|| names().map(|(name, code)| (key(name), code)).collect());

static DISPLAY_NAMES: LazyLock<BTreeMap<&'static str, &'static str>> = LazyLock::new(|| {
    let mut by_code = BTreeMap::new();
    for (name, code) in names() {
        by_code.entry(code).or_insert(name);
    }
    by_code
});

/// Ignores word order and filler words, so that "Korea, Republic of" equals "the Republic of Korea".
fn key(name: &str) -> String {
    let words = spelling::words(name);
    let words = words.iter().map(|word| if word == "st" { "saint" } else { word.as_str() });
    let mut words: Vec<&str> = words.filter(|word| !["the", "of", "and"].contains(word)).collect();
    words.sort_unstable();
    words.join(" ")
}

impl PartyEntry {
    /// The party's English name.
    pub fn name(&self) -> &'static str {
        DISPLAY_NAMES.get(self.code).copied().unwrap_or(self.code)
    }
}

/// Finds a party by any code, English name or nationality adjective, in any case and with or without diacritics.
pub fn resolve(text: &str) -> Option<PartyEntry> {
    if text.len() > SHORT_TEXT_BYTES_MAX {
        return None;
    }
    lookup(text.trim()).or_else(|| lookup(BY_NAME.get(&key(text))?))
}

/// The code to store for `text`: a code in upper case ("gbr" gives "GBR"), or the code of a name.
pub fn code_for(text: &str) -> Option<String> {
    if lookup(text.trim()).is_some() {
        return Some(text.trim().to_ascii_uppercase());
    }
    let code = resolve(text)?.code;
    let unambiguous = MISLEADING.iter().find(|(misleading, ..)| *misleading == code).map(|(_, other, _)| *other);
    Some(unambiguous.unwrap_or(code).to_owned())
}

/// A caution if `text` is a code that looks like a part of the United Kingdom, such as `NI`.
pub fn caution(text: &str) -> Option<String> {
    let (code, unambiguous, part) = MISLEADING.iter().find(|(code, ..)| code.eq_ignore_ascii_case(text.trim()))?;
    let (name, part_code) = (lookup(code)?.name(), resolve(part)?.code);
    Some(format!("{code} is {name}, not {part}: use {part_code} for {part}, or {unambiguous} for {name}"))
}

/// The error text for a party that [`resolve`] does not find, with the nearest names. It does not quote `text`.
pub fn unknown(text: &str) -> String {
    let nearest = spelling::nearest(text, names()).into_iter().filter_map(lookup);
    let nearest: Vec<String> = nearest.map(|entry| format!("{} ({})", entry.code, entry.name())).collect();
    format!("{UNKNOWN}; nearest: {}", nearest.join(", "))
}

/// [`unknown`] without suggestions.
pub const UNKNOWN: &str = "must be the English name, ISO 3166 code or ICAO 9303 code of a country or organisation";

#[cfg(test)]
mod tests {
    use super::{super::table::TABLE, *};

    #[test]
    fn every_party_has_a_name_and_every_name_one_party() {
        for (code, ..) in TABLE {
            assert!(DISPLAY_NAMES.contains_key(code), "{code} has no name");
        }
        for (name, code) in names() {
            assert_eq!(resolve(name).map(|entry| entry.code), Some(code), "{name}");
        }
    }

    #[test]
    fn names_are_read_in_any_case_order_and_spelling() {
        for (text, code) in [
            ("FRANCE", "FR"),
            (" united  kingdom\t", "GB"),
            ("British", "GB"),
            ("U.K.", "GB"),
            ("Northern Ireland", "GB-NIR"),
            ("Ireland", "IE"),
            ("Wales", "GB-EAW"),
            ("ivory coast", "CI"),
            ("Cote d'Ivoire", "CI"),
            ("CÔTE D’IVOIRE", "CI"),
            ("Turkiye", "TR"),
            ("Korea, Republic of", "KR"),
            ("the Netherlands", "NL"),
            ("St. Kitts & Nevis", "KN"),
            ("Niger", "NE"),
            ("ni", "NI"),
            ("and", "AD"),
        ] {
            assert_eq!(resolve(text).map(|entry| entry.code), Some(code), "{text}");
        }
        for ambiguous_or_unknown in ["", "the", "Korea", "Congolese", "Virgin Islands", "N.I.", "Narnia"] {
            assert_eq!(resolve(ambiguous_or_unknown), None, "{ambiguous_or_unknown}");
        }
        assert_eq!(lookup("France"), None, "index keys depend on lookup");
    }

    #[test]
    fn a_code_keeps_its_form_and_a_name_never_becomes_a_misleading_code() {
        for (text, code) in [("gbr", "GBR"), (" fr ", "FR"), ("France", "FR"), ("Nicaragua", "NIC"), ("ni", "NI")] {
            assert_eq!(code_for(text).as_deref(), Some(code), "{text}");
        }
        let told = "NI is Nicaragua, not Northern Ireland: use GB-NIR for Northern Ireland, or NIC for Nicaragua";
        assert_eq!(caution("ni").as_deref(), Some(told));
        for (code, unambiguous, _) in MISLEADING {
            assert!(caution(code).is_some() && caution(unambiguous).is_none(), "{code}");
            assert_eq!(lookup(code), lookup(unambiguous));
        }
    }

    #[test]
    fn an_unknown_name_gets_the_nearest_ones() {
        assert!(unknown("Frnace").contains("nearest: FR (France)"), "{}", unknown("Frnace"));
        let korea = unknown("Korea");
        assert!(korea.contains("KP (North Korea)") && korea.contains("KR (South Korea)"), "{korea}");
    }
}
