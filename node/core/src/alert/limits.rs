//! The fields of an alert that limit its audience, and how two sets of them combine.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{
    EVERYWHERE, Partition, RuleSet, party,
    rules::{attributes, lists},
};
use crate::pb;

type Values = BTreeSet<String>;

/// The default limits nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Limits {
    deny: Values,
    handling: Values,
    /// This and the next two permit everything if they are empty.
    allow: Values,
    purposes: Values,
    jurisdictions: Values,
    no_onward: bool,
    covert: Option<Covert>,
}

/// A covert category with its action. The action of an open category could warn the subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Covert {
    category: String,
    action: String,
}

/// The limits and the alert permit no common value of this field of `pb::Core`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Disjoint(pub &'static str);

fn value(code: &Option<pb::Code>) -> String {
    code.as_ref().map(|it| it.value.clone()).unwrap_or_default()
}

/// The values that both permit; `None` if there are none.
fn common(one: &Values, other: &Values) -> Option<Values> {
    if one.is_empty() || other.is_empty() { Some(one | other) } else { Some(one & other).filter(|it| !it.is_empty()) }
}

impl Limits {
    /// All that `alert` has.
    pub fn of(alert: &pb::Alert, rules: &RuleSet) -> Self {
        let Some(core) = &alert.core else { return Self::default() };
        let values = |codes: &[pb::Code]| Values::from_iter(codes.iter().map(|it| it.value.clone()));
        let parties = |all: Vec<pb::Party>| all.iter().map(|it| party::canonical(&it.code)).collect();
        let is_everywhere =
            |it: &pb::Code| rules.attribute(lists::JURISDICTION, &it.value, attributes::TERRITORY) == Some(EVERYWHERE);
        let pb::Distribution { allow, deny, no_onward } = core.distribution.clone().unwrap_or_default();
        let category = value(&core.category);
        let action = || alert.action.as_ref().map(|it| value(&it.action)).unwrap_or_default();
        Self {
            deny: parties(deny),
            handling: values(&core.handling),
            allow: parties(allow),
            purposes: values(&core.purposes),
            jurisdictions: values(if core.jurisdictions.iter().any(is_everywhere) { &[] } else { &core.jurisdictions }),
            no_onward,
            covert: (rules.partition(&category) == Partition::Covert).then(|| Covert { category, action: action() }),
        }
    }

    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    pub fn is_covert(&self) -> bool {
        self.covert.is_some()
    }

    /// Follows an edit from the limits `before` to `after`: adds those that it set, and removes those that it removed.
    /// The party that is the `owner` needs no place on the allow list.
    pub fn follow_edit(&mut self, before: &Self, after: &Self, owner: &str) {
        let Self { deny, handling, allow, purposes, jurisdictions, no_onward, covert } = self;
        for (own, before, after) in [(deny, &before.deny, &after.deny), (handling, &before.handling, &after.handling)] {
            *own = &(&*own & after) | &(after - before);
        }
        for (own, before, after) in [
            (allow, &before.allow, &after.allow),
            (purposes, &before.purposes, &after.purposes),
            (jurisdictions, &before.jurisdictions, &after.jurisdictions),
        ] {
            let narrows = !after.is_empty() && (before.is_empty() || before.difference(after).any(|it| it != owner));
            if narrows || before != after && !own.is_empty() {
                own.clone_from(after);
            }
        }
        *no_onward = after.no_onward && (*no_onward || !before.no_onward);
        let [old, new] = [before, after].map(|it| it.covert.as_ref().map(|it| &it.category));
        if covert.is_some() || old != new {
            covert.clone_from(&after.covert);
        }
    }

    /// The limits of both. If they allow no common party, they allow only the `owner`.
    pub fn and(&self, other: &Self, owner: &str) -> Result<Self, Disjoint> {
        Ok(Self {
            deny: &self.deny | &other.deny,
            handling: &self.handling | &other.handling,
            allow: common(&self.allow, &other.allow).unwrap_or_else(|| [owner.to_owned()].into()),
            purposes: common(&self.purposes, &other.purposes).ok_or(Disjoint("purposes"))?,
            jurisdictions: common(&self.jurisdictions, &other.jurisdictions).ok_or(Disjoint("jurisdictions"))?,
            no_onward: self.no_onward || other.no_onward,
            covert: self.covert.clone().or_else(|| other.covert.clone()),
        })
    }

    /// Adds these limits to those of `alert`, and returns true if that changed it. A covert action gets the texts that
    /// it has in `current`.
    pub fn impose(
        &self,
        alert: &mut pb::Alert,
        current: Option<&pb::Alert>,
        rules: &RuleSet,
    ) -> Result<bool, Disjoint> {
        let own = Self::of(alert, rules);
        let core = alert.core.get_or_insert_default();
        let owner = core.owner.as_ref().and_then(|it| it.party.as_ref()).map_or("", |it| &it.code);
        let owner = party::canonical(owner);
        let mut both = self.and(&own, &owner)?;
        if both == own {
            return Ok(false);
        }
        // A record that allows and denies one party is invalid.
        if !both.allow.is_empty() {
            both.allow = Some(&both.allow - &both.deny).filter(|it| !it.is_empty()).unwrap_or_else(|| [owner].into());
        }
        let parties = |all: &Values| Vec::from_iter(all.iter().map(|it| pb::Party::new(it.as_str())));
        let distribution =
            pb::Distribution { allow: parties(&both.allow), deny: parties(&both.deny), no_onward: both.no_onward };
        core.distribution = Some(distribution).filter(|it| *it != pb::Distribution::default());
        for (codes, list, old, new) in [
            (&mut core.handling, lists::HANDLING, &own.handling, &both.handling),
            (&mut core.purposes, lists::PURPOSE, &own.purposes, &both.purposes),
            (&mut core.jurisdictions, lists::JURISDICTION, &own.jurisdictions, &both.jurisdictions),
        ] {
            if old != new {
                *codes = new.iter().map(|it| pb::Code::new(list, it.as_str())).collect();
            }
        }
        if let Some(Covert { category, action }) = both.covert.filter(|it| Some(it) != own.covert.as_ref()) {
            core.category = Some(pb::Code::new(lists::CATEGORY, category));
            let kept = current.and_then(|it| it.action.as_ref()).filter(|it| value(&it.action) == action);
            let section = alert.action.get_or_insert_default();
            section.texts = kept.map(|it| it.texts.clone()).unwrap_or_default();
            section.action = (!action.is_empty()).then(|| pb::Code::new(lists::ACTION, action));
        }
        Ok(true)
    }
}
