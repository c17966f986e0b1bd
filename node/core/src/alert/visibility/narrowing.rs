//! Narrows a caller's rights for one call: by its purpose, or by the scope of a partner's officer.

use std::collections::BTreeSet;

use super::Viewer;
use crate::{
    alert::{Label, Partition, RuleSet, party, rules::lists},
    pb,
};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Narrowing {
    /// `None` = any.
    purpose: Option<String>,
    /// `pb::CallerScope::territories`.
    territories: BTreeSet<String>,
    is_owned_only: bool,
}

impl Narrowing {
    /// For an alert that the viewer does not own.
    pub fn hides(&self, label: &Label) -> bool {
        self.is_owned_only
            || self.purpose.as_ref().is_some_and(|it| !label.purposes.is_empty() && !label.purposes.contains(it))
            || self.territories.iter().any(|it| label.deny.contains(it) || label.suspended_in.contains(it))
    }
}

impl Viewer {
    /// Hides the alerts of others that are not permitted for this value of list "purpose".
    #[must_use]
    pub fn for_purpose(mut self, purpose: Option<&str>) -> Self {
        self.narrowing.purpose = purpose.map(str::to_owned);
        self
    }

    /// The purpose that it is narrowed to.
    pub fn purpose(&self) -> Option<&str> {
        self.narrowing.purpose.as_deref()
    }

    /// Hides the alerts of others.
    #[must_use]
    pub fn owned_only(mut self) -> Self {
        self.narrowing.is_owned_only = true;
        self
    }

    /// The rights of this national caller, for the store of a partner. A gateway bureau sees every foreign alert.
    pub fn scope(&self, rules: &RuleSet) -> pb::CallerScope {
        let categories = rules.list(lists::CATEGORY).into_iter().flat_map(|list| list.entries());
        let barred = categories.filter(|(value, _)| !self.partitions().contains(&rules.partition(value)));
        pb::CallerScope {
            sees_covert: self.partitions().contains(&Partition::Covert),
            barred_categories: barred.map(|(value, _)| value.to_owned()).collect(),
            barred_handling: self.barred_handling.iter().filter(|_| !self.keeps_foreign()).cloned().collect(),
            territories: self.territories.iter().cloned().collect(),
        }
    }

    /// True for a gateway's bureau.
    pub fn keeps_foreign(&self) -> bool {
        self.keeps("", "")
    }

    /// This partner, with no more rights than its officer has.
    #[must_use]
    pub fn within(mut self, scope: &pb::CallerScope) -> Self {
        if let Some(agreement) = &mut self.agreement {
            agreement.covert &= scope.sees_covert;
            agreement.categories.retain(|category| !scope.barred_categories.contains(category));
        }
        self.barred_handling.extend(scope.barred_handling.iter().cloned());
        for territory in scope.territories.iter().filter_map(|code| party::lookup(code)) {
            self.narrowing.territories.insert(territory.code.into());
            // Territories also select flags and local effects, and those of other countries are not the partner's.
            if territory.state == self.country {
                self.territories.insert(territory.code.into());
            }
        }
        self
    }
}
