//! A list with everything to search, including the values for which [`Manifest`] and [`Traveller`] have no field.

use std::collections::{BTreeMap, BTreeSet};

use super::{Manifest, Traveller, row::Account};
use crate::{
    Error, Place,
    error::quoted,
    field,
    limits::{NOTES_MAX, TRAVELLER_VALUES_MAX},
    numbers, table,
};

/// Further values of one traveller.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Extras {
    /// Maiden names and aliases: whole names or single ones.
    pub other_names: Vec<String>,
    /// Each reading of the plates and VINs.
    pub vehicles: BTreeSet<String>,
}

/// Each plausible reading of a text that names a vehicle, an aircraft or a ship.
pub(super) fn transport_readings(text: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    let is_given = |text: &str| !field::is_placeholder(text) && numbers::compact(text).len() > 1;
    let parts = text.split([';', '|', '/', ',', '+', '&', '(', ')', '\n']).map(field::line);
    for part in parts.filter(|part| is_given(text) && is_given(part)) {
        let words: Vec<_> = part.split([' ', '-']).collect();
        // A plate has up to three groups, and may stand beside a country or a make.
        let runs = (1..=3).flat_map(|length| words.windows(length)).map(|run| run.join(" "));
        found.extend(
            runs.filter(|run| (6..=10).contains(&numbers::compact(run).len()) && run.contains(char::is_numeric)),
        );
        found.extend(part.split(' ').filter(|word| is_aircraft_mark(word)).map(str::to_owned));
        // "MV Keldra Bay".
        let prefixed = part.split_once(' ').filter(|(prefix, rest)| {
            numbers::compact(prefix).len() <= 3 && rest.len() > 3 && !rest.contains(char::is_numeric)
        });
        found.extend(prefixed.map(|(_, rest)| rest.to_owned()));
        found.insert(part);
    }
    found
}

/// The readings that may be plates, in a text that need not hold one.
pub(super) fn plates_among(text: &str) -> impl Iterator<Item = String> {
    transport_readings(text).into_iter().filter(|reading| {
        let is_group = |word: &str| word.len() <= 3 || word.contains(char::is_numeric);
        let count = |is_kind: fn(char) -> bool| reading.matches(is_kind).count();
        reading.split(' ').all(is_group)
            && count(char::is_alphabetic) >= 3
            && (2..=4).contains(&count(char::is_numeric))
    })
}

/// True for a registration such as G-ABCD or ZZ-QXV.
pub(super) fn is_aircraft_mark(word: &str) -> bool {
    word.split_once('-').is_some_and(|(state, mark)| {
        (1..=2).contains(&state.len())
            && (3..=4).contains(&mark.len())
            && mark.bytes().all(|it| it.is_ascii_uppercase())
    })
}

/// One flight or file.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct List {
    /// The travellers and the problems.
    pub manifest: Manifest,
    /// By the traveller's index in the manifest.
    pub extras: BTreeMap<usize, Extras>,
    /// Names and numbers of the aircraft, ship or coach, beside [`Manifest::flight`].
    pub craft: BTreeSet<String>,
}

impl From<Manifest> for List {
    fn from(manifest: Manifest) -> Self {
        Self { manifest, ..Self::default() }
    }
}

/// Each value that a manifest cannot hold becomes a problem.
impl From<List> for Manifest {
    fn from(List { mut manifest, extras, craft }: List) -> Self {
        let problem = |what: &str| format!("its {what} can only be searched by `screen_lists`");
        for (_, traveller) in manifest.travellers.iter_mut().enumerate().filter(|(index, _)| extras.contains_key(index))
        {
            traveller.problem(problem("other names and vehicles"));
        }
        manifest.problems.extend((!craft.is_empty()).then(|| problem("aircraft or ship")));
        manifest
    }
}

impl List {
    pub(super) fn add(&mut self, mut traveller: Traveller, mut extras: Extras) -> Result<(), Error> {
        if extras.other_names.len().max(extras.vehicles.len()) > TRAVELLER_VALUES_MAX {
            traveller.problem(format!("it has more than {TRAVELLER_VALUES_MAX} other names or vehicles"));
            extras.other_names.truncate(TRAVELLER_VALUES_MAX);
            extras.vehicles = extras.vehicles.into_iter().take(TRAVELLER_VALUES_MAX).collect();
        }
        self.manifest.add(traveller)?;
        if extras != Extras::default() {
            self.extras.insert(self.manifest.travellers.len() - 1, extras);
        }
        Ok(())
    }

    /// Each reading of the names and numbers of the aircraft, ship or coach, including the manifest's flight.
    pub fn craft_readings(&self) -> BTreeSet<String> {
        self.craft.iter().chain([&self.manifest.flight]).flat_map(|text| transport_readings(text)).collect()
    }

    pub(super) fn add_craft(&mut self, text: &str) {
        let readings = transport_readings(text).len();
        if readings <= TRAVELLER_VALUES_MAX {
            self.craft.extend((readings > 0).then(|| text.to_owned()));
        } else if self.manifest.problems.len() < NOTES_MAX {
            self.manifest.problems.push(format!("{} names too many aircraft or ships to search", quoted(text)));
        }
    }

    pub(super) fn note(&mut self, place: &Place, account: Account) {
        if let Account::Doubt(doubt) = account
            && self.manifest.problems.len() < NOTES_MAX
        {
            self.manifest.problems.push(format!("{place}: {doubt}"));
        }
    }

    /// Marks each traveller with a searched value that another encoding would read differently.
    pub(super) fn doubt_encoding(&mut self, encoding: &str) {
        for (index, traveller) in self.manifest.travellers.iter_mut().enumerate() {
            let extras = self.extras.get(&index).into_iter().flat_map(|it| it.other_names.iter().chain(&it.vehicles));
            let numbers = traveller.documents.iter().map(|document| &document.number);
            if !traveller.name().is_ascii() || extras.chain(numbers).any(|text| !text.is_ascii()) {
                traveller.problem(table::guessed(encoding));
            }
        }
        if self.craft.iter().any(|text| !text.is_ascii()) {
            self.manifest.problems.push(table::guessed(encoding));
        }
    }
}
