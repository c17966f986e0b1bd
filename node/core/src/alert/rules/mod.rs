//! The rules in force: code lists, retention, compatibility, minimum fields and the search profile. Each kind is a
//! replicated document with its own version. Rules are data: no category name is hard-coded here.
//!
//! * `codes`: code lists and the attributes that the store interprets
//! * `build`: builds the rule set from documents and reports all validation errors at once
//! * `defaults`: the default documents of a new cluster; `home`: its country

pub(crate) mod build;
pub(crate) mod codes;
mod defaults;
mod exchange;
mod home;

use std::collections::{BTreeMap, BTreeSet};

pub use codes::{Category, CodeList, CodeStatus, Entry, attributes, lists};
pub use exchange::{URGENT_HIT_ANSWER_MS, connection_of};
pub use home::home_party;

use super::{EVERYWHERE, Partition, ReceivedSource, SourceRecord};
use crate::{limits, pb};

/// A hash map that is filled, and therefore iterated, in key order. Each write looks up dozens of codes.
type ByName<T> = indexmap::IndexMap<String, T, foldhash::fast::RandomState>;

/// Least urgent; also that of an unknown category.
pub const PRIORITY_LOWEST: u8 = u8::MAX;

/// Versions of the rule documents; 0 = there is none.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RuleSetVersions {
    /// Of the code lists.
    pub code_lists: u64,
    /// Of the retention rules.
    pub retention: u64,
    /// Of the compatibility rules.
    pub compatibility: u64,
    /// Of the search profile.
    pub search_profile: u64,
    /// Of the minimum fields.
    pub minimum_fields: u64,
}

/// All rules in force, typed and indexed. Built once per change of rules and shared.
#[derive(Debug, Clone, PartialEq)]
pub struct RuleSet {
    home: &'static str,
    own_source: String,
    exchange: pb::ExchangeRules,
    /// [`RuleSet::connections`].
    connections: Vec<pb::LiveSource>,
    followed_names: Vec<String>,
    followed_purposes: exchange::Purposes,
    versions: RuleSetVersions,
    lists: ByName<CodeList>,
    sight_hash: [u8; 32],
    received: Vec<ReceivedSource>,
    categories: BTreeMap<String, Category>,
    feed_days: u32,
    retention: Scoped<pb::RetentionRule>,
    /// Category -> those that may stand beside it; both orders of each pair.
    compatible: BTreeMap<String, BTreeSet<String>>,
    /// Category -> rank, 0 = wins over all others.
    ranks: BTreeMap<String, usize>,
    minimum_fields: Scoped<pb::MinimumFieldRule>,
    search_profile: pb::SearchProfile,
    /// A whole document: version and profile.
    next_profile: Option<pb::Rules>,
    sources: Vec<SourceRecord>,
    /// Version and content. Version 0 = never written.
    live_sources: (u64, Vec<pb::LiveSource>),
}

impl RuleSet {
    /// The documents a new cluster starts with, one per kind, each version 1, in the order of `pb::RuleKind`.
    pub fn default_rules() -> Vec<pb::Rules> {
        defaults::documents().to_vec()
    }

    /// The rule set of [`RuleSet::default_rules`], for tests and tools.
    pub fn defaults() -> Self {
        Self::from_documents(Self::default_rules()).expect("the shipped rules are checked by a test")
    }

    /// From the documents in force: exactly one of each kind, except that live sources are optional. All faults at
    /// once; warnings are left out.
    pub fn from_documents(documents: impl IntoIterator<Item = pb::Rules>) -> Result<Self, Vec<pb::Fault>> {
        build::from_documents(documents)
    }

    /// The version of each document.
    pub fn versions(&self) -> RuleSetVersions {
        self.versions
    }

    /// A code list by name.
    pub fn list(&self, name: &str) -> Option<&CodeList> {
        self.lists.get(name)
    }

    /// Names of all code lists, sorted.
    pub fn list_names(&self) -> impl Iterator<Item = &str> {
        self.lists.keys().map(String::as_str)
    }

    /// Changes with whatever the code lists say of who sees an alert, and with which action: the jurisdictions' territories,
    /// the actions' substitutes and the authorities that alone see a handling.
    pub fn sight_hash(&self) -> &[u8; 32] {
        &self.sight_hash
    }

    /// The same rules, with the sources that agreements govern.
    pub fn with_received(mut self, received: Vec<ReceivedSource>) -> Self {
        self.received = received;
        self
    }

    /// The sources that agreements govern.
    pub fn received(&self) -> &[ReceivedSource] {
        &self.received
    }

    /// Whether a list holds a value.
    pub fn code(&self, list: &str, value: &str) -> CodeStatus<'_> {
        match self.lists.get(list) {
            None => CodeStatus::NoSuchList,
            Some(list) => list.status(value),
        }
    }

    /// The value of `list` that `text` means (see [`CodeList::resolve`]), or else `text` itself.
    pub fn resolve<'a>(&'a self, list: &str, text: &'a str) -> &'a str {
        self.lists.get(list).and_then(|list| list.resolve(text)).unwrap_or(text)
    }

    /// An attribute of a value, known or withdrawn.
    pub fn attribute(&self, list: &str, value: &str, name: &str) -> Option<&str> {
        self.lists.get(list)?.entry(value)?.attribute(name)
    }

    /// Territories of the jurisdictions that make up the United Kingdom: "GB-SCT"...
    pub fn jurisdictions(&self) -> BTreeSet<&str> {
        let entries = self.lists.get(lists::JURISDICTION).into_iter().flat_map(CodeList::entries);
        let territories = entries.filter_map(|(_, entry)| entry.attribute(attributes::TERRITORY));
        territories.filter(|territory| *territory != EVERYWHERE).collect()
    }

    /// A category with what it means to the store; withdrawn ones too, for alerts that still carry them.
    pub fn category(&self, value: &str) -> Option<&Category> {
        self.categories.get(value)
    }

    /// The index partition of a category. An unknown category is covert: the safe side.
    pub fn partition(&self, category: &str) -> Partition {
        match self.categories.get(category) {
            Some(category) if !category.covert => Partition::Open,
            _ => Partition::Covert,
        }
    }

    /// How long a change stays in the feed, in milliseconds.
    pub fn feed_retention_ms(&self) -> u64 {
        let days = if self.feed_days == 0 { limits::FEED_DAYS_DEFAULT } else { self.feed_days };
        u64::from(days) * 24 * 60 * 60 * 1000
    }

    /// The retention rule that counts: both match, else by source, else by category, else the rule for any. A source's
    /// own rule is stronger than a category's: a foreign record lives by the rules of the system it came from.
    pub fn retention(&self, category: &str, source: &str) -> &pb::RetentionRule {
        most_specific(&self.retention, category, source).expect("built only with a rule for any category and source")
    }

    /// The earliest warning of an alert's end that any retention rule asks for, in months before it.
    pub fn warn_months_max(&self) -> u32 {
        self.retention.values().flat_map(BTreeMap::values).map(|rule| rule.warn_months_before).max().unwrap_or(0)
    }

    /// The minimum fields that count, by the same order as [`RuleSet::retention`].
    pub fn minimum_fields(&self, category: &str, source: &str) -> Option<&pb::MinimumFieldRule> {
        // An agreement may withhold fields, so a followed source without a rule of its own gets that of partners.
        let has_rule = || self.minimum_fields.values().any(|rules| rules.contains_key(source));
        let source = if self.followed(source).is_some() && !has_rule() { "BILATERAL" } else { source };
        most_specific(&self.minimum_fields, category, source)
    }

    /// True when alerts of the two categories may stand beside each other on one subject.
    pub fn are_compatible(&self, a: &str, b: &str) -> bool {
        self.compatible.get(a).is_some_and(|others| others.contains(b))
    }

    /// The rank among incompatible categories: the lower one wins. A category not ranked loses to every ranked one.
    pub fn rank(&self, category: &str) -> usize {
        self.ranks.get(category).copied().unwrap_or(usize::MAX)
    }

    /// Weights, threshold and budgets of search.
    pub fn search_profile(&self) -> &pb::SearchProfile {
        &self.search_profile
    }

    /// The same rules, with the search profile that is to come into force once its index is built.
    pub fn with_next_profile(mut self, document: Option<pb::Rules>) -> Self {
        self.next_profile = document;
        self
    }

    /// The same rules, with the records of the synchronised sources.
    pub fn with_sources(mut self, sources: Vec<SourceRecord>) -> Self {
        self.sources = sources;
        self
    }

    /// The records of the synchronised sources.
    pub fn sources(&self) -> &[SourceRecord] {
        &self.sources
    }

    /// The services that searches ask beside this store.
    pub fn live_sources(&self) -> &[pb::LiveSource] {
        &self.live_sources.1
    }

    /// The version of the document that lists them; 0 = there is none.
    pub fn live_sources_version(&self) -> u64 {
        self.live_sources.0
    }

    /// The document of the search profile that waits for its index.
    pub fn next_profile(&self) -> Option<&pb::Rules> {
        self.next_profile.as_ref()
    }

    /// The normaliser of [`RuleSet::next_profile`].
    pub fn next_normaliser(&self) -> Option<u32> {
        match self.next_profile.as_ref()?.rules.as_ref()? {
            pb::rules::Rules::SearchProfile(profile) => Some(profile.normaliser_version),
            _ => None,
        }
    }
}

/// Category -> source -> rule; empty = any.
type Scoped<T> = BTreeMap<String, BTreeMap<String, T>>;

fn most_specific<'a, T>(rules: &'a Scoped<T>, category: &str, source: &str) -> Option<&'a T> {
    [(category, source), ("", source), (category, ""), ("", "")]
        .into_iter()
        .find_map(|(category, source)| rules.get(category)?.get(source))
}

#[cfg(test)]
mod tests;
