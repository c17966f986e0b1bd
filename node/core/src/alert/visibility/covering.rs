//! Whether one version of an agreement or label grants everything that another does. Both name every field, so a new
//! field cannot be forgotten.

use std::collections::BTreeSet;

use super::Agreement;
use crate::alert::{Label, Partition};

/// For lists in which empty means any.
fn spans(wide: &BTreeSet<String>, narrow: &BTreeSet<String>) -> bool {
    wide.is_empty() || !narrow.is_empty() && wide.is_superset(narrow)
}

impl Agreement {
    /// True if it has every field and purpose of `other`.
    pub(crate) fn has_fields_of(&self, other: &Self) -> bool {
        self.candidate_fields.is_superset(&other.candidate_fields)
            && self.record_fields.is_superset(&other.record_fields)
            && self.purposes.is_superset(&other.purposes)
    }

    /// Compares the terms, whatever the states are.
    pub(crate) fn covers(&self, other: &Self) -> bool {
        let Self {
            id: _,
            version: _,
            active: _,
            purposes: _,
            candidate_fields: _,
            record_fields: _,
            sources,
            owners,
            categories,
            object_classes,
            handling,
            jurisdictions,
            covert,
            territory,
            partner,
            authorities,
            valid_from_ms,
            valid_until_ms,
        } = self;
        self.has_fields_of(other)
            && (partner, territory) == (&other.partner, &other.territory)
            && spans(sources, &other.sources)
            && spans(object_classes, &other.object_classes)
            && spans(jurisdictions, &other.jurisdictions)
            && spans(authorities, &other.authorities)
            && owners.is_superset(&other.owners)
            && owners.is_empty() == other.owners.is_empty()
            && categories.is_superset(&other.categories)
            && handling.is_superset(&other.handling)
            && (*covert || !other.covert)
            && *valid_from_ms <= other.valid_from_ms
            && valid_until_ms.unwrap_or(u64::MAX) >= other.valid_until_ms.unwrap_or(u64::MAX)
    }
}

impl Label {
    /// Compares the owner and the limits that it has set. The effect of the other fields depends on the agreements.
    pub(crate) fn covers(&self, other: &Self) -> bool {
        let Self {
            state: _,
            suspended_in: _,
            blocked: _,
            source: _,
            category: _,
            subject_kind: _,
            object_classes: _,
            jurisdictions: _,
            partition,
            owner_party,
            owner_authority,
            handling,
            allow,
            deny,
            purposes,
        } = self;
        (owner_party, owner_authority) == (&other.owner_party, &other.owner_authority)
            && (*partition == Partition::Open || *partition == other.partition)
            && handling.is_subset(&other.handling)
            && deny.is_subset(&other.deny)
            && spans(allow, &other.allow)
            && spans(purposes, &other.purposes)
    }
}
