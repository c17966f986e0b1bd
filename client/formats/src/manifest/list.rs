//! A list with everything to search, including the values for which [`Manifest`] and [`Traveller`] have no field.

use std::collections::{BTreeMap, BTreeSet};

use alert_base::readings;

use super::{Manifest, Traveller, guess::is_understood, row::Account};
use crate::{
    Error, Place,
    error::quoted,
    field,
    limits::{NOTES_MAX, TRAVELLER_VALUES_MAX},
    numbers,
};

/// The PAXLST reader puts free text into warnings that start so. [`List::from`] takes it out.
pub(super) const FREE_TEXT: &str = "free text: ";

/// Further values of one traveller.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Extras {
    /// Maiden names and aliases: whole names or single ones.
    pub other_names: Vec<String>,
    /// Each reading of the plates and VINs.
    pub vehicles: BTreeSet<String>,
    /// Remarks, addresses and other free text.
    pub(super) texts: Vec<String>,
    pub(super) has_number_in_remark: bool,
    /// The values of unrecognised columns.
    pub(super) unrecognised: Vec<String>,
}

impl Extras {
    pub(super) fn add_text(&mut self, text: &str) {
        self.texts.extend((!is_understood(text)).then(|| field::line(text)));
    }

    /// True if a text that only a guess searches may be the traveller's own name or document.
    pub fn may_identify(&self, traveller: &Traveller) -> bool {
        !self.unrecognised.is_empty()
            || only_document(traveller, &self.texts).is_some()
            || self.has_number_in_remark && traveller.documents.is_empty() && traveller.mrz.is_empty()
    }

    /// The problem of a traveller whose only document may be in an unrecognised column. It applies wherever guesses are
    /// not searched.
    pub fn guessed_document(&self, traveller: &Traveller) -> Option<String> {
        let text = only_document(traveller, &self.unrecognised)?;
        Some(format!("{} may be a document number, but its column is not recognised: name or ignore it", quoted(text)))
    }
}

/// The first text that may hold a document number, if the traveller has no document.
fn only_document<'a>(traveller: &Traveller, texts: &'a [String]) -> Option<&'a String> {
    let has_none = traveller.documents.is_empty() && traveller.mrz.is_empty();
    let is_number = |text: &&String| numbers::among_words(text).iter().any(|it| numbers::compact(it).len() <= 10);
    texts.iter().filter(|_| has_none).find(is_number)
}

/// Each plausible reading of a text that names a vehicle, an aircraft or a ship.
pub(super) fn transport_readings(text: &str) -> BTreeSet<String> {
    if field::is_placeholder(text) || numbers::compact(text).len() < 2 {
        return BTreeSet::new();
    }
    readings::numbers(text)
        .into_iter()
        .map(|number| number.text)
        .filter(|it| it.len() > 4)
        .chain([field::line(text)])
        .collect()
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
    /// For a table whose header was not recognised: the text of a layout file to fill in.
    pub starter_layout: Option<String>,
    /// The free text outside the travellers' rows.
    pub(super) texts: BTreeSet<String>,
    /// Unrecognised headers, the names of sheets, and the text of sheets that explain the form.
    pub(super) asides: BTreeSet<String>,
}

impl From<Manifest> for List {
    fn from(mut manifest: Manifest) -> Self {
        let take = |warnings: &mut Vec<String>| {
            let texts = warnings.extract_if(.., |it| it.starts_with(FREE_TEXT));
            Vec::from_iter(texts.map(|it| it[FREE_TEXT.len()..].to_owned()))
        };
        let extras = manifest.travellers.iter_mut();
        let extras = extras.map(|traveller| Extras { texts: take(&mut traveller.warnings), ..Extras::default() });
        let extras = extras.enumerate().filter(|(_, extras)| *extras != Extras::default()).collect();
        let texts = take(&mut manifest.warnings).into_iter().collect();
        Self { manifest, extras, texts, ..Self::default() }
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

    pub(super) fn add_text(&mut self, text: &str) {
        self.texts.extend((!is_understood(text)).then(|| field::line(text)));
    }

    pub(super) fn add_aside(&mut self, text: &str) {
        self.asides.extend((!is_understood(text)).then(|| field::line(text)));
    }

    /// An unrecognised header, which may be a value if it has a number.
    pub(super) fn add_header(&mut self, text: &str) {
        if numbers::among_words(text).is_empty() { self.add_aside(text) } else { self.add_text(text) }
    }

    pub(super) fn add_craft(&mut self, text: &str) {
        self.add_text(text);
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
}
