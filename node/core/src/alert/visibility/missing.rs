//! The visibility of a list's entry that could not be stored.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{Sight, Viewer};
use crate::{
    alert::{Label, Partition, RuleSet, party},
    pb,
};

/// The label that an entry would have. An empty category or owner stands for any. Without a kind of
/// subject, it says only who learns of the gap, and not which reads the gap concerns.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MissingEntry {
    label: Label,
    /// A serialised label has none.
    purposes: BTreeSet<String>,
}

impl MissingEntry {
    /// `alert` has canonical codes. An unknown value may be a misspelling of any other, so it restricts nothing.
    pub fn of(mut alert: pb::Alert, rules: &RuleSet) -> Self {
        let is_party = |code: &String| party::lookup(code).is_some();
        let is_code = |list: &str, value: &String| rules.list(list).is_some_and(|it| it.entry(value).is_some());
        let core = alert.core.get_or_insert_default();
        let stated = core.owner.take().and_then(|owner| owner.party).filter(|it| is_party(&it.code));
        let party = stated.clone().or_else(|| Some(pb::Party::new(rules.home())));
        (core.owner, core.source, alert.lifecycle) = (Some(pb::Owner { party, ..Default::default() }), None, None);

        let mut label = Label::of(&alert, pb::AlertState::Active, rules, 0);
        if stated.is_none() {
            label.owner_party.clear();
        }
        if rules.category(&label.category).is_none() {
            (label.category, label.partition) = (String::new(), Partition::Open);
        }
        let as_stated = label.clone();
        label.handling.retain(|it| is_code("handling", it));
        label.object_classes.retain(|it| is_code("object-class", it));
        label.deny.retain(|it| is_party(it) || rules.jurisdictions().contains(it.as_str()));
        if !label.allow.iter().all(is_party) {
            label.allow.clear();
        }
        for (list, values) in [("jurisdiction", &mut label.jurisdictions), ("purpose", &mut label.purposes)] {
            if !values.iter().all(|it| is_code(list, it)) {
                values.clear();
            }
        }
        // It may have another object, or be meant to be hidden from callers that now learn of it.
        if alert.objects.is_none() || label != as_stated {
            label.subject_kind = pb::SubjectKind::Unspecified.into();
        }
        Self { purposes: std::mem::take(&mut label.purposes), label }
    }

    pub fn label(&self) -> &Label {
        &self.label
    }
}

impl Viewer {
    /// True if the viewer could see this entry of `source`, were it stored. `None` is an entry that may be anything.
    pub fn lacks(&self, source: &str, entry: Option<&MissingEntry>, rules: &RuleSet) -> bool {
        let MissingEntry { label, purposes } =
            entry.cloned().unwrap_or_else(|| MissingEntry::of(pb::Alert::default(), rules));
        let mut label = Label { source: source.into(), purposes, ..label };
        let agreement = self.agreement.as_ref();
        if label.owner_party.is_empty() {
            label.owner_party = agreement.and_then(|it| it.owners.first().cloned()).unwrap_or(self.home.into());
        }
        if label.category.is_empty() {
            label.category = agreement.and_then(|it| it.categories.first().cloned()).unwrap_or_default();
        }
        self.sight_by_label(&label) != Sight::Hidden
    }
}
