//! The values by which a decision recognises an alert's content. They are hashes, because they outlast an erasure.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::entry;
use crate::{
    alert::{Label, RuleSet, Viewer, rules::lists, time::field_ms},
    pb,
    search::subject_keys::{SubjectKey, SubjectKeys, hash, sounds},
    state::{
        View, ViewError,
        context::owner_of,
        restrictions::entry::{Scope, category_of},
    },
};

pub(super) type Key = [u8; 16];

/// A decision reaches only the alerts of one owner.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Owner {
    pub party: String,
    /// Empty for a foreign owner, because the gateway bureau keeps the alerts of all its authorities.
    pub authority: String,
}

impl Owner {
    pub fn of(alert: &pb::Alert, rules: &RuleSet) -> Self {
        let (party, authority) = owner_of(alert);
        Self::new(party, authority, rules)
    }

    pub fn of_label(label: &Label, rules: &RuleSet) -> Self {
        Self::new(label.owner_party.clone(), &label.owner_authority, rules)
    }

    fn new(party: String, authority: &str, rules: &RuleSet) -> Self {
        Self { authority: if party == rules.home() { authority.into() } else { String::new() }, party }
    }

    pub fn is_kept_by(&self, viewer: &Viewer) -> bool {
        viewer.keeps(&self.party, &self.authority)
    }

    /// The index key of a subject or an order.
    pub fn key(&self, of: &Key) -> Key {
        hash((self, of))
    }
}

/// The keyword in which `alertctl sync` stores the digest of an alert's entry.
pub(in crate::state) fn digest(alert: &pb::Alert) -> Option<&String> {
    alert.internal.as_ref()?.keywords.iter().find(|it| it.starts_with(alert_base::SYNC_KEYWORD_PREFIX))
}

/// One version of an alert.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Form {
    /// In upper case.
    pub source: String,
    pub category: String,
    /// The reference with its owner and source. It is an index key.
    pub reference: Option<Key>,
    /// The reference alone, which a renamed source keeps.
    pub bare_reference: Option<Key>,
    /// Empty once the alert's history is gone.
    pub subjects: BTreeSet<SubjectKey>,
    /// They identify the subject only under the same reference, and go with `subjects`.
    pub sounds: BTreeSet<SubjectKey>,
    /// The warrant, or without one the dates of the decision and the start. `None` if it is not known.
    pub case: Option<Key>,
    pub has_warrant: bool,
    /// A sync wrote it.
    pub is_synchronised: bool,
}

impl Form {
    pub fn of(alert: &pb::Alert, rules: &RuleSet) -> Self {
        let (scope, core) = (Scope::of(alert, rules), alert.core.as_ref());
        let (decision, source) = (core.and_then(|it| it.decision.as_ref()), core.and_then(|it| it.source.as_ref()));
        let warrant = decision.map_or("", |it| it.reference.trim()).to_uppercase();
        let dates = [decision.map(|it| &it.decided_at), core.map(|it| &it.valid_from)].map(|it| it.and_then(field_ms));
        Self {
            category: rules.resolve(lists::CATEGORY, category_of(alert)).into(),
            reference: scope.reference_key(alert, rules),
            bare_reference: source.filter(|it| !it.reference.is_empty()).map(|it| hash(&it.reference)),
            subjects: SubjectKeys::in_any_spelling(alert),
            sounds: sounds(alert),
            case: Some(if warrant.is_empty() { hash(dates) } else { hash(&warrant) }),
            has_warrant: !warrant.is_empty(),
            is_synchronised: digest(alert).is_some(),
            source: scope.source,
        }
    }

    /// True if `new` has the same subject, category and case.
    pub fn is_like(&self, new: &Self, has_reference: bool) -> bool {
        let has_subject = new.has_subject(&self.subjects)
            || has_reference && (self.subjects.is_empty() || !self.sounds.is_disjoint(&new.sounds));
        has_subject && self.category == new.category && self.case.is_none_or(|case| Some(case) == new.case)
    }

    pub fn has_subject(&self, subjects: &BTreeSet<SubjectKey>) -> bool {
        !self.subjects.is_disjoint(subjects)
    }

    /// The index keys under which the decisions about this content are.
    pub fn keys<'a>(&'a self, owner: &'a Owner) -> impl Iterator<Item = Key> + 'a {
        self.subjects.iter().map(|it| owner.key(it)).chain(self.reference)
    }
}

/// The index keys of a new alert, as the leader derives them for a prepared command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Keys(Option<Vec<Key>>);

impl Keys {
    /// Derives none if no decision concerns the alert's owner and category.
    pub fn of(view: &dyn View, alert: &pb::Alert, rules: &RuleSet) -> Result<Self, ViewError> {
        let owner = Owner::of(alert, rules);
        let is_needed = entry::may_reach(view, &owner, category_of(alert), rules)?;
        let form = || Form {
            subjects: SubjectKeys::in_any_spelling(alert),
            reference: Scope::of(alert, rules).reference_key(alert, rules),
            ..Form::default()
        };
        Ok(Self(is_needed.then(|| form().keys(&owner).collect())))
    }

    pub(in crate::state) fn bytes_max(&self) -> usize {
        self.0.as_ref().map_or(0, |keys| size_of_val(&keys[..]))
    }

    /// False if certainly no decision reaches the alert, which has this label.
    pub(in crate::state) fn may_match(
        &self,
        view: &dyn View,
        label: &Label,
        rules: &RuleSet,
    ) -> Result<bool, ViewError> {
        match &self.0 {
            None => entry::may_reach(view, &Owner::of_label(label, rules), &label.category, rules),
            Some(keys) => Ok(!entry::look_up(view, keys.iter().copied())?.is_empty()),
        }
    }
}
