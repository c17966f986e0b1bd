//! The readings of a traveller's name.

use std::collections::HashSet;

use alert_base::{doubts::identifies, readings};

use super::Traveller;

/// The names after a word such as "aka".
pub(super) fn in_remark(text: &str) -> Vec<String> {
    let words: Vec<_> = text.split_whitespace().collect();
    let linked = words.split(|word| readings::is_link(word)).skip(1).map(|rest| rest[..rest.len().min(3)].join(" "));
    linked.filter(|name| identifies(name)).collect()
}

impl Traveller {
    /// The name with each of `others` in place of one of its parts, or of all.
    pub(super) fn with_other_names(&self, others: &[String]) -> Vec<Vec<String>> {
        let (given, whole) = (self.given.join(" "), self.surname.as_str());
        let (first, last) = if given.is_empty() {
            let reversed = whole.split_once([',', '/']).map(|(last, first)| (first.trim(), last));
            reversed.or(whole.rsplit_once(' ')).unwrap_or(("", whole))
        } else {
            (given.as_str(), whole)
        };
        let both = |other: &String| {
            let rest = (!other.contains(' ')).then(|| last.to_owned());
            [vec![first.to_owned(), other.clone()], [other.clone()].into_iter().chain(rest).collect()]
        };
        others.iter().flat_map(both).collect()
    }

    /// The names to search, each in its parts: as written, without a title, and with each of `other_names`. A live
    /// source may not find these readings itself.
    pub fn name_readings(&self, other_names: &[String]) -> Vec<Vec<String>> {
        let written: Vec<_> = self.given.iter().chain([&self.surname]).cloned().collect();
        let mut readings = vec![written.clone()];
        for (index, part) in written.iter().enumerate().take(self.given.len().max(1)) {
            for name in readings::untitled(&part.trim_end_matches('.').to_uppercase()) {
                let name = name.trim_matches([' ', '.']).to_owned();
                readings.push([&written[..index], &[name], &written[index + 1..]].concat());
            }
        }
        let parts = Vec::from_iter(written.iter().map(String::as_str));
        readings.extend(readings::names(&parts).into_iter().map(|name| vec![name]));
        readings.extend(self.with_other_names(other_names));
        let mut seen = HashSet::new();
        readings.retain_mut(|reading| {
            reading.retain(|part| !part.is_empty());
            !reading.is_empty() && seen.insert(reading.join(" ").to_uppercase())
        });
        readings
    }
}
