//! The home party: the country that a cluster belongs to. It is fixed when the cluster is formed.

use super::{RuleSet, attributes, lists};
use crate::{
    alert::{
        EVERYWHERE, UNITED_KINGDOM,
        party::{self, PartyKind},
    },
    pb,
};

/// The canonical code of a party that can run a cluster.
///
/// # Errors
/// One sentence.
pub fn home_party(code: &str) -> Result<&'static str, String> {
    let party = party::lookup(code).filter(|party| {
        matches!(party.kind, PartyKind::Country | PartyKind::CrownDependency | PartyKind::OverseasTerritory)
    });
    party.map(|party| party.code).ok_or_else(|| format!("'{code}' is not a country code such as GB or NL"))
}

/// The source system of the home party's own alerts.
fn system_of(home: &str) -> &str {
    if home == UNITED_KINGDOM { "UK" } else { home }
}

pub(super) fn own_source_of(home: &str) -> String {
    format!("{}-alert-store", system_of(home).to_ascii_lowercase())
}

impl RuleSet {
    /// The same rules, for a cluster of this party.
    pub fn with_home(self, home: &'static str) -> Self {
        Self { home, own_source: own_source_of(home), ..self }
    }

    /// The canonical code of the home party.
    pub fn home(&self) -> &'static str {
        self.home
    }

    /// The source system of the home party's own alerts: "UK", or its country code.
    pub fn home_system(&self) -> &'static str {
        system_of(self.home)
    }

    /// The name under which a search reports this store's own result, such as "uk-alert-store".
    pub fn own_source(&self) -> &str {
        &self.own_source
    }

    /// The default documents for a cluster outside the United Kingdom. It has one jurisdiction and one gateway.
    pub fn default_rules_abroad(home: &str) -> Vec<pb::Rules> {
        let mut documents = Self::default_rules();
        for document in &mut documents {
            if let Some(pb::rules::Rules::CodeLists(content)) = &mut document.rules {
                content.lists.iter_mut().for_each(|list| adapt(list, home));
            }
        }
        documents
    }
}

fn adapt(list: &mut pb::CodeList, home: &str) {
    let entry = |value: &str, text: &str, attribute: Option<(&str, &str)>| pb::CodeEntry {
        value: value.into(),
        labels: vec![pb::LocalisedText { language: "en".into(), text: text.into() }],
        withdrawn: false,
        attributes: attribute.into_iter().map(|(name, value)| (name.into(), value.into())).collect(),
    };
    match list.name.as_str() {
        lists::SOURCE_SYSTEM => list.entries.push(entry(home, "National authorities", None)),
        lists::JURISDICTION => {
            list.entries = vec![entry("national", "The whole country", Some((attributes::TERRITORY, EVERYWHERE)))];
        }
        lists::AUTHORITY => {
            // The UK's authorities stay, as owners of foreign alerts.
            list.entries.iter_mut().for_each(|authority| authority.attributes.clear());
            list.entries.push(entry("national-bureau", "National bureau", Some((attributes::GATEWAY, "true"))));
        }
        _ => {}
    }
}
