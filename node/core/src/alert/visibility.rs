//! The single function that decides visibility. Search, get, list, history, feed and export all call it.

pub(super) mod missing;
mod narrowing;
mod obstacle;

use std::collections::BTreeSet;

use super::{
    Caller, Label, Partition, ReceivedSource, Role, RuleSet, party,
    rules::codes::{attributes, lists},
    time,
};
use crate::pb;

/// The territory that stands for everywhere in `Label::suspended_in`.
pub const EVERYWHERE: &str = "*";
/// The United Kingdom's party code, which is the default home party.
pub const UNITED_KINGDOM: &str = "GB";

/// An agreement as visibility needs it: sets instead of lists.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Agreement {
    /// Its id.
    pub id: String,
    /// Its version.
    pub version: u64,
    sources: BTreeSet<String>,
    owners: BTreeSet<String>,
    categories: BTreeSet<String>,
    object_classes: BTreeSet<String>,
    handling: BTreeSet<String>,
    jurisdictions: BTreeSet<String>,
    covert: bool,
    territory: String,
    partner: String,
    authorities: BTreeSet<String>,
    purposes: BTreeSet<String>,
    candidate_fields: BTreeSet<String>,
    record_fields: BTreeSet<String>,
    active: bool,
    valid_from_ms: u64,
    valid_until_ms: Option<u64>,
}

impl Agreement {
    /// True if it has every field and purpose of `other`.
    pub(crate) fn has_fields_of(&self, other: &Self) -> bool {
        self.candidate_fields.is_superset(&other.candidate_fields)
            && self.record_fields.is_superset(&other.record_fields)
            && self.purposes.is_superset(&other.purposes)
    }

    /// From the stored agreement. Unset owners mean the home party's alerts only (the third-party rule).
    pub fn new(agreement: &pb::Agreement) -> Self {
        let values = |codes: &[pb::Code]| codes.iter().map(|code| code.value.clone()).collect();
        let fields = |rights: &Option<pb::FieldRights>| {
            rights.as_ref().map(|rights| rights.fields.iter().cloned().collect()).unwrap_or_default()
        };
        let partner = agreement.partner.as_ref().map(|party| party::canonical(&party.code)).unwrap_or_default();
        let owners: BTreeSet<String> = agreement.owners.iter().map(|party| party::canonical(&party.code)).collect();
        Self {
            id: agreement.id.clone(),
            version: agreement.version,
            sources: agreement.sources.iter().cloned().collect(),
            owners,
            categories: values(&agreement.categories),
            object_classes: values(&agreement.object_classes),
            handling: values(&agreement.handling),
            jurisdictions: values(&agreement.jurisdictions),
            covert: agreement.covert,
            territory: agreement
                .territory
                .as_ref()
                .map_or_else(|| partner.clone(), |party| party::canonical(&party.code)),
            partner,
            authorities: values(&agreement.authorities),
            purposes: values(&agreement.purposes),
            candidate_fields: fields(&agreement.candidate_fields),
            record_fields: fields(&agreement.record_fields),
            active: agreement.state == pb::AgreementState::Active as i32,
            valid_from_ms: time::field_ms(&agreement.valid_from).unwrap_or(0),
            valid_until_ms: time::field_ms(&agreement.valid_until),
        }
    }

    /// The same with its jurisdictions as the rules mean them: what is for the whole of the United Kingdom has effect in each.
    fn ruled_by(mut self, rules: &RuleSet) -> Self {
        let Some(list) = rules.list(lists::JURISDICTION) else { return self };
        let everywhere: BTreeSet<String> = list
            .entries()
            .filter(|(_, entry)| entry.attribute(attributes::TERRITORY) == Some(EVERYWHERE))
            .map(|(value, _)| value.to_owned())
            .collect();
        if !self.jurisdictions.is_disjoint(&everywhere) {
            self.jurisdictions.clear();
        } else if !self.jurisdictions.is_empty() {
            self.jurisdictions.extend(everywhere);
        }
        self
    }

    /// True while it is active and within its validity.
    pub fn in_force(&self, now_ms: u64) -> bool {
        self.active && self.valid_from_ms <= now_ms && self.valid_until_ms.is_none_or(|until| now_ms < until)
    }

    /// True when the caller is of the partner, and of one of its authorities where the agreement names them.
    pub fn is_for(&self, caller: &Caller) -> bool {
        party::canonical(&caller.country) == self.partner && is_named(&self.authorities, &caller.authority)
    }

    /// True when a call may be made for this purpose (value of list "purpose"). No purposes = none.
    pub fn allows_purpose(&self, purpose: &str) -> bool {
        self.purposes.contains(purpose)
    }

    /// True when candidates may carry this field (a field name of `pb::Candidate`).
    pub fn candidate_field(&self, name: &str) -> bool {
        self.candidate_fields.contains(name)
    }

    /// True when full records may carry this section: "identities", "objects", "action" or "attachments".
    pub fn record_field(&self, section: &str) -> bool {
        self.record_fields.contains(section)
    }

    /// True when full records may carry this attachment: the right is to all of them by "attachments", or to one kind by
    /// "attachments.photo", and the agreement names its handling code.
    pub fn gives(&self, attachment: &pb::AttachmentReference) -> bool {
        let kind = attachment.kind.as_ref().map_or("", |kind| kind.value.as_str());
        (self.record_field("attachments") || self.record_fields.contains(&format!("attachments.{kind}")))
            && attachment.handling.as_ref().is_none_or(|handling| self.handling.contains(&handling.value))
    }

    /// False if it covers no foreign-owned alert of this source, whatever the alert's other attributes.
    fn may_cover(&self, source: &ReceivedSource, home: &str) -> bool {
        is_named(&self.sources, &source.system) && self.owners.iter().any(|owner| owner != home)
    }

    fn lets_in(&self, label: &Label, home: &str) -> bool {
        obstacle::in_agreement(self, label, home).is_none()
    }
}

/// True if `names` is empty or holds `name` in any case. For open lists, whose stored values may have any spelling.
fn is_named(names: &BTreeSet<String>, name: &str) -> bool {
    names.is_empty() || names.iter().any(|named| named.eq_ignore_ascii_case(name))
}

/// A caller as visibility sees it: who, where, under which agreement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Viewer {
    caller: Caller,
    /// The cluster's home party.
    home: &'static str,
    /// The caller's country, canonical.
    country: String,
    /// Present for partners.
    agreement: Option<Agreement>,
    /// Countries and jurisdictions the caller stands in, for suspensions and flags.
    territories: BTreeSet<String>,
    /// [`Self::is_gateway`].
    is_gateway: bool,
    /// Handling codes of alerts that are for other authorities of the United Kingdom.
    barred_handling: BTreeSet<String>,
    /// [`Self::hidden_sources`].
    hidden_sources: Vec<ReceivedSource>,
    narrowing: narrowing::Narrowing,
}

/// What a viewer may see of an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sight {
    /// It does not exist for this viewer.
    Hidden,
    /// Under the agreement's field rights; never internal notes, victims' data or unknown fields.
    Partner,
    /// All that the United Kingdom's callers see: not the internal section, not victims' data.
    Domestic,
    /// The owner's bureau: everything, in every state.
    Owner,
}

impl Viewer {
    /// A viewer at a UK cluster.
    /// Partners need `agreement`; without it, or with somebody else's, they see nothing. Whether it is in force
    /// is for the caller of this function to check ([`Agreement::in_force`]): this one knows no time.
    pub fn new(caller: Caller, agreement: Option<Agreement>) -> Self {
        let agreement = agreement.filter(|agreement| agreement.is_for(&caller));
        let country = party::canonical(&caller.country);
        let territory = agreement.as_ref().map_or_else(|| country.clone(), |agreement| agreement.territory.clone());
        let territories = BTreeSet::from([territory]);
        let (barred_handling, hidden_sources) = Default::default();
        Self {
            home: UNITED_KINGDOM,
            narrowing: Default::default(),
            territories,
            caller,
            country,
            agreement,
            is_gateway: false,
            barred_handling,
            hidden_sources,
        }
    }

    /// A viewer who is also what the rules say of its authority: a Scottish force stands in Scotland, and the national bureau
    /// keeps the alerts that come from abroad. The agreement's jurisdictions count as the rules mean them.
    pub fn of_authority(caller: Caller, agreement: Option<Agreement>, rules: &RuleSet) -> Self {
        let mut viewer = Self::new(caller, agreement.map(|agreement| agreement.ruled_by(rules)));
        viewer.home = rules.home();
        let matters = |source: &&ReceivedSource| {
            source.is_hidden()
                && viewer.agreement.as_ref().is_none_or(|agreement| agreement.may_cover(source, rules.home()))
        };
        viewer.hidden_sources = rules.received().iter().filter(matters).cloned().collect();
        // A foreign authority may have the name of a national one.
        if viewer.country != viewer.home {
            return viewer;
        }
        let attribute = |name| rules.attribute(lists::AUTHORITY, &viewer.caller.authority, name);
        let territory = attribute(attributes::TERRITORY).map(str::to_owned);
        let handling = rules.list(lists::HANDLING).into_iter().flat_map(|list| list.entries());
        let for_others = handling.filter(|(_, entry)| {
            let authorities = entry.attribute(attributes::AUTHORITIES);
            authorities.is_some_and(|named| named.split_whitespace().all(|name| name != viewer.caller.authority))
        });
        let barred_handling = for_others.map(|(value, _)| value.to_owned()).collect();
        let viewer = Self { is_gateway: attribute(attributes::GATEWAY) == Some("true"), barred_handling, ..viewer };
        match territory {
            Some(territory) => viewer.in_territory(territory),
            None => viewer,
        }
    }

    /// Adds a jurisdiction of the United Kingdom the caller works in, for example "GB-SCT".
    #[must_use]
    pub fn in_territory(mut self, territory: impl AsRef<str>) -> Self {
        self.territories.insert(party::canonical(territory.as_ref()));
        self
    }

    /// Who it is.
    pub fn caller(&self) -> &Caller {
        &self.caller
    }

    /// The agreement it calls under.
    pub fn agreement(&self) -> Option<&Agreement> {
        self.agreement.as_ref()
    }

    /// Countries and jurisdictions it stands in.
    pub fn territories(&self) -> &BTreeSet<String> {
        &self.territories
    }

    /// It keeps alerts from abroad on behalf of their owners, and sees them as these do.
    pub fn is_gateway(&self) -> bool {
        self.is_gateway
    }

    /// The index partitions a search for this viewer seeks in. A covert list is never sought without the right.
    pub fn partitions(&self) -> &'static [Partition] {
        let covert = match self.caller.role {
            Role::Partner => self.agreement.as_ref().is_some_and(|agreement| agreement.covert),
            role => role.sees_covert(),
        };
        if covert { &[Partition::Open, Partition::Covert] } else { &[Partition::Open] }
    }

    /// True if it has the right to covert alerts.
    pub fn sees_covert(&self) -> bool {
        self.partitions().contains(&Partition::Covert)
    }

    /// The received sources whose agreement is not in force. A partner's list leaves out the sources that its own
    /// agreement cannot cover, so that their suspension does not restart its feed.
    pub fn hidden_sources(&self) -> &[ReceivedSource] {
        &self.hidden_sources
    }

    /// The same viewer, were every agreement for received sources in force.
    #[must_use]
    pub(crate) fn with_every_source(self) -> Self {
        Self { hidden_sources: Vec::new(), ..self }
    }

    /// True if the alert was received under an agreement that is not in force. Not even its keeper sees it.
    pub fn is_withheld(&self, label: &Label) -> bool {
        self.hidden_sources.iter().any(|source| source.governs(&label.source, &label.owner_party, self.home))
    }

    /// True if a search would return alerts with this label, were the agreement of `source` in force.
    pub fn misses(&self, source: &ReceivedSource, label: &Label) -> bool {
        source.governs(&label.source, &label.owner_party, self.home)
            && label.state == pb::AlertState::Active as i32
            && self.sight_by_label(label) != Sight::Hidden
    }

    /// True if the alert is followed, and only a suspension hides it. A hit on it can still be stored for its owner.
    pub fn awaits(&self, label: &Label, rules: &RuleSet) -> bool {
        rules.followed(&label.source).is_some()
            && self.hidden_sources.iter().any(|source| !source.has_ended() && self.misses(source, label))
    }

    /// **The** visibility decision.
    pub fn sight(&self, label: &Label) -> Sight {
        if self.is_withheld(label) { Sight::Hidden } else { self.sight_by_label(label) }
    }

    fn sight_by_label(&self, label: &Label) -> Sight {
        let domestic = self.country == self.home;
        if self.owns(label) {
            return Sight::Owner;
        }
        if !is_shown(label, &self.country, &self.territories)
            || !label.handling.is_disjoint(&self.barred_handling)
            || self.narrowing.hides(label)
        {
            return Sight::Hidden;
        }
        match self.caller.role {
            Role::Bureau | Role::Search if domestic => Sight::Domestic,
            Role::SearchOpen if domestic && label.partition == Partition::Open => Sight::Domestic,
            Role::Partner => match &self.agreement {
                Some(agreement) if agreement.lets_in(label, self.home) => Sight::Partner,
                _ => Sight::Hidden,
            },
            _ => Sight::Hidden,
        }
    }

    /// Alerts like this are the viewer's business, whatever state this one is in: what was reported on it stays known to it.
    pub fn is_concerned(&self, label: &Label) -> bool {
        self.partitions().contains(&label.partition)
            && label.handling.is_disjoint(&self.barred_handling)
            && self.agreement.as_ref().is_none_or(|agreement| agreement.lets_in(label, self.home))
    }

    /// True for the bureau of the authority that owns the alert, or keeps it for an owner abroad.
    pub fn owns(&self, label: &Label) -> bool {
        self.keeps(&label.owner_party, &label.owner_authority)
    }

    /// The same for an owner by its canonical party and its authority.
    pub fn keeps(&self, party: &str, authority: &str) -> bool {
        let is_own = self.country == party && self.caller.authority == authority;
        self.caller.role == Role::Bureau && (is_own || self.is_gateway && party != self.home)
    }
}

/// In force where the viewer stands, and distributed to its country.
fn is_shown(label: &Label, country: &str, territories: &BTreeSet<String>) -> bool {
    obstacle::in_alert(label, country, territories).is_none()
}

/// True when `lower` may be made to wait for `higher`: whoever is shown the one is shown the other too. Else somebody would lose
/// sight of an alert to one that they may not see, and could tell that it is there. What agreements leave out by category is for
/// the compatibility rules to mind. One that is not shown at home is in nobody's way there and need not wait.
pub fn may_stand_for(higher: &Label, lower: &Label, rules: &RuleSet) -> bool {
    let has_effect_everywhere = |label: &Label| {
        let territory = |value: &String| rules.attribute(lists::JURISDICTION, value, attributes::TERRITORY);
        label.jurisdictions.is_empty() || label.jurisdictions.iter().any(|value| territory(value) == Some(EVERYWHERE))
    };
    is_shown(lower, rules.home(), &BTreeSet::from([rules.home().to_owned()]))
        && !higher.blocked
        && higher.suspended_in.is_subset(&lower.suspended_in)
        && higher.deny.is_subset(&lower.deny)
        && (higher.allow.is_empty() || !lower.allow.is_empty() && lower.allow.is_subset(&higher.allow))
        && higher.handling.is_subset(&lower.handling)
&& (higher.purposes.is_empty() || !lower.purposes.is_empty() && lower.purposes.is_subset(&higher.purposes))
        && higher.object_classes.is_subset(&lower.object_classes)
        && (has_effect_everywhere(higher)
            || !has_effect_everywhere(lower) && lower.jurisdictions.is_subset(&higher.jurisdictions))
        // An agreement may name the source or the owner of the one alone, today or later.
        && higher.source == lower.source
        && higher.owner_party == lower.owner_party
        && (higher.partition == Partition::Open || lower.partition == Partition::Covert)
}

#[cfg(test)]
mod tests;
