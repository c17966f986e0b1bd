//! Normaliser versions: the rules that turn names and numbers into index keys, and the versions that a release
//! supports.
//!
//! Every index key starts with the version. Each version defines how to split names into words, normalise numbers and
//! parse MRZs. A change to the number rules affects `apply`, so it needs a new [`Normaliser`] in [`SHIPPED`]. A shipped
//! version is never removed. All code that builds or compares tokens or numbers takes the normaliser as a parameter. One
//! process can therefore write and serve two versions, and a test can supply its own.
//!
//! All versions share the rest: phonetic keys, dates, countries, look-alikes, VIN suffixes, ranges, and the layout of
//! keys and values. A change there needs a new storage layout that rebuilds the index (`state::Migration`), and must not
//! change the result of `apply`.

use std::fmt;

use super::{
    mrz::{self, Mrz, NoZone},
    normalise::{
        country::Country,
        name::{self, Token},
        number::{self, NumberKind},
        number_forms,
    },
};
use crate::limits::NORMALISER_VERSION_MAX;

/// One version of the rules.
#[derive(Clone, Copy)]
pub struct Normaliser {
    version: u32,
    tokens: Tokens,
    numbers: NumberRules,
}

/// The tokens of one name, given in parts.
pub type Tokens = fn(&[&str]) -> Vec<Token>;

/// How one version reads numbers; each field names the function that the newest one has.
#[derive(Clone, Copy)]
pub struct NumberRules {
    /// The one written form, which stays as it is when it is read again: [`number::plain`].
    pub plain: fn(&str) -> String,
    /// What the kind asks for, on top of `plain`: [`number::refine`].
    pub refine: fn(NumberKind, String) -> String,
    /// Other ways to write what `refine` gives: [`number_forms::forms`].
    pub forms: fn(NumberKind, &str, Country) -> Vec<String>,
    /// Reads the zone of a record: [`mrz::parse`].
    pub zone: fn(&str, u32) -> Result<Mrz, NoZone>,
    /// Reads the zone of a query: [`mrz::parse_query`].
    pub asked_zone: fn(&str, u32) -> Result<Mrz, NoZone>,
}

impl NumberRules {
    /// Those of the newest version.
    pub const NEWEST: Self = Self {
        plain: number::plain,
        refine: number::refine,
        forms: number_forms::forms,
        zone: mrz::parse,
        asked_zone: mrz::parse_query,
    };
}

impl Normaliser {
    /// A version, how it reads the parts of one name, and how numbers. `version` is 1 to 65535: keys have two bytes for it.
    pub const fn new(version: u32, tokens: Tokens, numbers: NumberRules) -> Self {
        assert!(version > 0 && version <= NORMALISER_VERSION_MAX, "keys have two bytes for the version");
        Self { version, tokens, numbers }
    }

    /// The number at the front of its keys.
    pub const fn version(self) -> u32 {
        self.version
    }

    /// The tokens of one name, given in parts.
    pub fn tokens(self, parts: &[&str]) -> Vec<Token> {
        (self.tokens)(parts)
    }

    /// The written form of a number of any kind.
    pub fn plain(self, text: &str) -> String {
        (self.numbers.plain)(text)
    }

    /// What the kind asks for, on top of [`Normaliser::plain`].
    pub fn refine(self, kind: NumberKind, number: String) -> String {
        (self.numbers.refine)(kind, number)
    }

    /// [`Normaliser::plain`], then what its kind asks for: a number as it is indexed.
    pub fn number(self, kind: NumberKind, text: &str) -> String {
        self.refine(kind, self.plain(text))
    }

    /// Other ways to write `number`, as [`Normaliser::refine`] gives it.
    pub fn number_forms(self, kind: NumberKind, number: &str, country: Country) -> Vec<String> {
        (self.numbers.forms)(kind, number, country)
    }

    /// The machine-readable zone of a record's document.
    pub fn zone(self, text: &str) -> Result<Mrz, NoZone> {
        // No key holds a date of it.
        (self.numbers.zone)(text, 0)
    }

    /// The machine-readable zone of a query. `reference_year` is the present year.
    pub fn asked_zone(self, text: &str, reference_year: u32) -> Result<Mrz, NoZone> {
        (self.numbers.asked_zone)(text, reference_year)
    }
}

impl Default for Normaliser {
    /// What a new store begins with.
    fn default() -> Self {
        SHIPPED[SHIPPED.len() - 1]
    }
}

impl PartialEq for Normaliser {
    fn eq(&self, other: &Self) -> bool {
        self.version == other.version
    }
}

impl Eq for Normaliser {}

impl fmt::Debug for Normaliser {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "normaliser {}", self.version)
    }
}

/// The versions of this release, oldest first.
pub const SHIPPED: &[Normaliser] = &[Normaliser::new(super::NORMALISER_VERSION, name::tokens_of, NumberRules::NEWEST)];

/// The versions that one node has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Normalisers(&'static [Normaliser]);

impl Normalisers {
    /// These, each once.
    pub const fn new(normalisers: &'static [Normaliser]) -> Self {
        Self(normalisers)
    }

    /// One version, if this node has it.
    pub fn get(self, version: u32) -> Option<Normaliser> {
        self.0.iter().find(|normaliser| normaliser.version == version).copied()
    }

    /// One version, or one sentence for the operator.
    ///
    /// # Errors
    /// This node does not have it.
    pub fn require(self, version: u32) -> Result<Normaliser, UnknownNormaliser> {
        self.get(version).ok_or_else(|| UnknownNormaliser { wanted: version, known: self.versions().collect() })
    }

    /// All versions, in order.
    pub fn versions(self) -> impl Iterator<Item = u32> {
        self.0.iter().map(|normaliser| normaliser.version)
    }
}

impl Default for Normalisers {
    fn default() -> Self {
        Self(SHIPPED)
    }
}

/// The store works by a normaliser that this node does not have.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "the store's index uses normaliser {wanted}, which this release does not have (it has {known:?}): start this \
     node with the release that the other nodes run; see docs/search-rules.md for how to change the normaliser"
)]
pub struct UnknownNormaliser {
    /// The version asked for.
    pub wanted: u32,
    /// Those that are here.
    pub known: Vec<u32>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_told_apart_and_an_unknown_one_is_refused_with_the_way_out() {
        let shipped = Normalisers::default();
        assert_eq!(shipped.get(crate::search::NORMALISER_VERSION), Some(Normaliser::default()));
        let refused = shipped.require(999).unwrap_err().to_string();
        assert!(refused.contains("normaliser 999") && refused.contains("release"), "{refused}");
        let mut versions: Vec<u32> = shipped.versions().collect();
        versions.dedup();
        assert!(versions.is_sorted() && versions.len() == SHIPPED.len());
    }
}
