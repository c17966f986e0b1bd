//! The conditions under which an alert is shared, each with the reason that its owner reads.

use std::collections::BTreeSet;

use super::{Agreement, EVERYWHERE, Sight, Viewer, is_named};
use crate::{
    alert::{Caller, Label, Partition, Role, RuleSet},
    pb,
};

/// Why the alert is hidden from a country, under any agreement.
pub(super) fn in_alert(label: &Label, country: &str, territories: &BTreeSet<String>) -> Option<&'static str> {
    Some(match () {
        () if label.state != pb::AlertState::Active as i32 => "the alert is not active",
        () if label.blocked => "the alert is blocked",
        () if label.suspended_in.contains(EVERYWHERE) || !label.suspended_in.is_disjoint(territories) => {
            "the alert is suspended there"
        }
        () if label.deny.contains(country) || !label.allow.is_empty() && !label.allow.contains(country) => {
            "the alert's distribution excludes this partner"
        }
        () => return None,
    })
}

/// The first of the agreement's fields that lacks a value of the alert, and that value.
pub(super) fn in_agreement<'a>(terms: &Agreement, label: &'a Label, home: &str) -> Option<(&'static str, &'a str)> {
    let one_of = |values: &'a BTreeSet<String>, granted| values.first().filter(|_| values.is_disjoint(granted));
    let all_of =
        |values: &'a BTreeSet<String>, granted: &BTreeSet<String>| values.iter().find(|it| !granted.contains(*it));
    let has_owner = terms.owners.contains(&label.owner_party) || terms.owners.is_empty() && label.owner_party == home;
    let lacking = [
        ("the category", Some(&label.category).filter(|it| !terms.categories.contains(*it))),
        ("the source", Some(&label.source).filter(|it| !is_named(&terms.sources, it))),
        ("the owner", Some(&label.owner_party).filter(|_| !has_owner)),
        (
            "the object class",
            all_of(&label.object_classes, &terms.object_classes).filter(|_| !terms.object_classes.is_empty()),
        ),
        ("the handling code", all_of(&label.handling, &terms.handling)),
        ("the purpose", one_of(&label.purposes, &terms.purposes)),
        (
            "the jurisdiction",
            one_of(&label.jurisdictions, &terms.jurisdictions).filter(|_| !terms.jurisdictions.is_empty()),
        ),
        (
            "the right to the covert category",
            Some(&label.category).filter(|_| label.partition != Partition::Open && !terms.covert),
        ),
    ];
    lacking.into_iter().find_map(|(field, value)| Some((field, value?.as_str())))
}

impl Agreement {
    /// Why its partner does not get an alert; `None` if it does.
    pub fn obstacle(self, label: &Label, rules: &RuleSet, now_ms: u64) -> Option<String> {
        if !self.in_force(now_ms) {
            return Some("the agreement is not in force".into());
        }
        let (country, authority) = (self.partner.clone(), self.authorities.first().cloned().unwrap_or_default());
        let caller = Caller { country, authority, system: String::new(), role: Role::Partner };
        let viewer = Viewer::of_authority(caller, Some(self), rules);
        (viewer.sight(label) == Sight::Hidden).then(|| {
            match viewer.agreement().and_then(|terms| in_agreement(terms, label, rules.home())) {
                Some((field, value)) => format!("the agreement lacks {field} '{value}'"),
                None => {
                    in_alert(label, &viewer.country, &viewer.territories).unwrap_or("its source is withheld").into()
                }
            }
        })
    }
}
