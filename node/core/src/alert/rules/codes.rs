//! Code lists, and the attributes of their values that the store interprets.

use std::collections::BTreeMap;

use crate::{alert::spelling, limits::SHORT_TEXT_BYTES_MAX, pb, search::normalise::number::plain};

/// Names of the lists whose values the store itself looks at. All other lists are only checked.
pub mod lists {
    pub const ACTION: &str = "action";
    pub const AUTHORITY: &str = "authority";
    pub const CATEGORY: &str = "category";
    pub const DATE_QUALIFIER: &str = "date-qualifier";
    pub const DELETION_REASON: &str = "deletion-reason";
    pub const GENDER: &str = "gender";
    pub const HANDLING: &str = "handling";
    pub const IDENTITY_KIND: &str = "identity-kind";
    pub const JURISDICTION: &str = "jurisdiction";
    pub const MISSING_PERSON_CASE: &str = "missing-person-case";
    pub const OBJECT_CLASS: &str = "object-class";
    pub const PURPOSE: &str = "purpose";
    pub const QUALITY_FLAG: &str = "quality-flag";
    pub const HIT_OUTCOME: &str = "hit-outcome";
    pub const SOURCE_SYSTEM: &str = "source-system";
    pub const URGENCY: &str = "urgency";
}

/// Names of the attributes that mean something to the store.
pub mod attributes {
    /// On a category: "true" = covert partition.
    pub const COVERT: &str = "covert";
    /// On a category, missing-person case or urgency: 0 (most urgent) to 255.
    pub const PRIORITY: &str = "priority";
    /// On a category or missing-person case: "true" = a hit needs an answer at once.
    pub const URGENT: &str = "urgent";
    /// On a category: "true" = special care in showing it.
    pub const SENSITIVE: &str = "sensitive";
    /// On a category: which kinds of subject it takes, space-separated: person, organisation, object.
    pub const SUBJECTS: &str = "subjects";
    /// On an authority: "true" = it keeps the alerts of foreign owners on their behalf.
    pub const GATEWAY: &str = "gateway";
    /// On a handling: the authorities of the United Kingdom that alone see such alerts there, space-separated; absent = all.
    pub const AUTHORITIES: &str = "authorities";
    /// On an object class: the name of the `Object.detail` that fits.
    pub const DETAIL: &str = "detail";
    /// On a jurisdiction: its territory code; "*" = every jurisdiction of the United Kingdom. On an authority: the
    /// jurisdiction that its officers stand in; absent = several.
    pub const TERRITORY: &str = "territory";
    /// On an object class: "optional" = a description may stand in for a number.
    pub const IDENTIFIER: &str = "identifier";
    /// On a category: "true" = its subjects have no known name.
    pub const NAMELESS: &str = "nameless";
    /// On an identity kind: "true" = the identity belongs to somebody else, the victim.
    pub const MISUSED: &str = "misused";
    /// On a hit's outcome: "true" = it needs a reason.
    pub const NEEDS_REASON: &str = "needs-reason";
    /// On a hit's outcome: "true" = it needs a report.
    pub const NEEDS_REPORT: &str = "needs-report";
    /// On an action of a foreign alert: what a United Kingdom caller is shown without a local effect.
    pub const WITHOUT_LOCAL_EFFECT: &str = "without-local-effect";
}

/// One list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CodeList {
    closed: bool,
    entries: super::ByName<Entry>,
    /// Folded spelling -> value; `None` if the spelling fits several values.
    spellings: BTreeMap<String, Option<String>>,
}

/// One value of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    withdrawn: bool,
    /// Language -> text.
    labels: BTreeMap<String, String>,
    attributes: BTreeMap<String, String>,
}

/// What the lists say of a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CodeStatus<'a> {
    /// In force.
    Known(&'a Entry),
    /// For records that have it already.
    Withdrawn(&'a Entry),
    /// Not in the list. A list that is not closed takes it with a warning.
    Unknown {
        /// Whether the list refuses values outside it.
        closed: bool,
    },
    /// There is no list of that name.
    NoSuchList,
}

impl CodeList {
    pub(super) fn new(list: &pb::CodeList) -> Self {
        let entries = list.entries.iter().map(|entry| (entry.value.clone(), Entry::new(entry))).collect();
        Self { closed: list.closed, spellings: spellings(&list.name, &entries), entries: entries.into_iter().collect() }
    }

    /// The value that `text` spells or labels, ignoring case, diacritics and punctuation; `None` if there is none, or
    /// more than one.
    pub fn resolve(&self, text: &str) -> Option<&str> {
        match self.entries.get_key_value(text) {
            Some((value, _)) => Some(value),
            None if text.len() > SHORT_TEXT_BYTES_MAX => None,
            None => self.spellings.get(&spelling::fold(text))?.as_deref(),
        }
    }

    /// The end of an error about the unknown value `text`: the values in force, or the nearest of them.
    pub fn allowed(&self, text: &str) -> String {
        let in_force = self.entries().filter(|(_, entry)| !entry.withdrawn);
        spelling::allowed(text, &in_force.map(|(value, _)| value).collect::<Vec<_>>())
    }

    /// False: values outside the list are taken with a warning.
    pub fn is_closed(&self) -> bool {
        self.closed
    }

    /// One value, withdrawn or not.
    pub fn entry(&self, value: &str) -> Option<&Entry> {
        self.entries.get(value)
    }

    /// The value that somebody means by `text`: that value itself, or one that is written or labelled so but for case,
    /// spaces and marks.
    pub fn meant_by(&self, text: &str) -> Option<&str> {
        let sought = plain(text);
        let is_meant = |(value, entry): &(&String, &Entry)| {
            plain(value) == sought || entry.labels.values().any(|label| plain(label) == sought)
        };
        let found = self.entries.get_key_value(text).or_else(|| self.entries.iter().find(is_meant));
        found.map(|(value, _)| value.as_str())
    }

    /// All values, sorted.
    pub fn entries(&self) -> impl Iterator<Item = (&str, &Entry)> {
        self.entries.iter().map(|(value, entry)| (value.as_str(), entry))
    }

    pub(super) fn status(&self, value: &str) -> CodeStatus<'_> {
        match self.entries.get(value) {
            Some(entry) if entry.withdrawn => CodeStatus::Withdrawn(entry),
            Some(entry) => CodeStatus::Known(entry),
            None => CodeStatus::Unknown { closed: self.closed },
        }
    }
}

/// The folded values of a list, then its folded labels where they differ from all values. Genders are also written as
/// initials.
fn spellings(list: &str, entries: &BTreeMap<String, Entry>) -> BTreeMap<String, Option<String>> {
    let values = entries.keys().map(|value| (value.as_str(), value)).collect();
    let labels =
        entries.iter().flat_map(|(value, entry)| entry.labels.values().map(move |label| (label.as_str(), value)));
    let initials = entries.keys().filter(|_| list == lists::GENDER).filter_map(|value| Some((value.get(..1)?, value)));
    let mut all = BTreeMap::new();
    // Each group overrides the one before it.
    let groups: [Vec<(&str, &String)>; 3] = [initials.collect(), labels.collect(), values];
    for group in groups {
        let mut folded: BTreeMap<String, Option<String>> = BTreeMap::new();
        for (text, value) in group {
            let held = folded.entry(spelling::fold(text)).or_insert_with(|| Some(value.clone()));
            held.take_if(|held| held != value);
        }
        all.extend(folded);
    }
    all.remove("");
    all
}

impl Entry {
    fn new(entry: &pb::CodeEntry) -> Self {
        Self {
            withdrawn: entry.withdrawn,
            labels: entry.labels.iter().map(|label| (label.language.clone(), label.text.clone())).collect(),
            attributes: entry.attributes.iter().map(|(name, value)| (name.clone(), value.clone())).collect(),
        }
    }

    /// The words for people, in the language asked for or else in English.
    pub fn label(&self, language: &str) -> Option<&str> {
        self.labels.get(language).or_else(|| self.labels.get("en")).map(String::as_str)
    }

    /// A value with a meaning to the store.
    pub fn attribute(&self, name: &str) -> Option<&str> {
        self.attributes.get(name).map(String::as_str)
    }

    /// True when an attribute is there and says "true".
    pub fn has(&self, name: &str) -> bool {
        self.attribute(name) == Some("true")
    }
}

/// What a category means to the store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Category {
    /// Whoever may not know of it gets no hit.
    pub covert: bool,
    /// 0 = most urgent.
    pub priority: u8,
    /// A hit needs an answer at once.
    pub urgent: bool,
    /// Special care in showing it.
    pub sensitive: bool,
    /// Kinds of subject it takes.
    pub subjects: Vec<pb::SubjectKind>,
}
