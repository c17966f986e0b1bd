//! Validates restrictions, links and ownership transfers.

use super::{
    checker::{
        Checker,
        Need::{Optional, Required},
    },
    core,
};
use crate::{
    alert::{AlertId, RuleSet, fault, party, rules::codes::lists},
    limits::LIST_ITEMS_MAX,
    pb,
};

/// All faults of a restriction as it is asked for. Its number and its lifting are the store's.
pub fn validate_restriction(restriction: &pb::Restriction, rules: &RuleSet, now_ms: u64) -> Vec<pb::Fault> {
    let mut check = Checker::new(rules, now_ms);
    let walk = &mut check;
    let kind = walk.enumeration::<pb::RestrictionKind>("kind", restriction.kind, Required);
    walk.parties("territories", &restriction.territories);
    for (index, territory) in restriction.territories.iter().enumerate().take(LIST_ITEMS_MAX) {
        walk.within(&format!("territories[{index}]"), |walk| {
            walk.misleading_party(territory);
            // A partner's feed is for its whole country, so it would ignore the restriction.
            if let Some(part) =
                party::lookup(&territory.code).filter(|it| it.code.contains('-') && it.state != rules.home())
            {
                let message = format!("a part of another country cannot be restricted; use {}", part.state);
                walk.fault_at("code", fault::INCONSISTENT, &message);
            }
        });
    }
    let flagged = kind == Some(pb::RestrictionKind::Flagged);
    let need = if flagged { Required } else { Optional };
    walk.code("substitute_action", &restriction.substitute_action, lists::ACTION, need);
    if !flagged && restriction.substitute_action.is_some() {
        walk.fault_at("substitute_action", fault::INCONSISTENT, "only a flag can have a substitute action");
    }
    if flagged && restriction.whole_person() {
        walk.fault_at("whole_person", fault::INCONSISTENT, "a flag's action suits only one category; flag each alert");
    }
    if kind == Some(pb::RestrictionKind::Blocked) && !restriction.territories.is_empty() {
        walk.warn_at("territories", fault::INCONSISTENT, "has no effect: a block applies everywhere");
    }
    walk.text("requested_by", &restriction.requested_by, Required);
    walk.long_text("decision", &restriction.decision, Required);
    let from = walk.time("from", &restriction.from);
    let until = walk.time("until", &restriction.until);
    if matches!((from, until), (Some(from), Some(until)) if until <= from) {
        walk.fault_at("until", fault::INCONSISTENT, "must be later than the start of the restriction");
    }
    if until.is_some_and(|until| until <= now_ms) {
        walk.fault_at("until", fault::OUT_OF_RANGE, "must be in the future");
    }
    check.finish()
}

/// All faults of a link as it is asked for. Its id, owner and time are the store's.
pub fn validate_link(link: &pb::Link, rules: &RuleSet) -> Vec<pb::Fault> {
    let mut check = Checker::new(rules, 0);
    let walk = &mut check;
    let (a, b) = (link.alert_a.parse::<AlertId>(), link.alert_b.parse::<AlertId>());
    for (field, id) in [("alert_a", &a), ("alert_b", &b)] {
        if id.is_err() {
            walk.fault_at(field, fault::BAD_FORMAT, "must be a hyphenated UUID");
        }
    }
    if a.is_ok() && a == b {
        walk.fault_at("alert_b", fault::INCONSISTENT, "an alert cannot be linked with itself");
    }
    walk.code("kind", &link.kind, "link-kind", Required);
    walk.long_text("note", &link.note, Optional);
    check.finish()
}

/// All faults of an owner that an alert is to be handed to.
pub fn validate_owner(owner: &pb::Owner, rules: &RuleSet) -> Vec<pb::Fault> {
    let mut check = Checker::new(rules, 0);
    core::owner(&mut check, owner);
    let party = owner.party.as_ref().map_or("", |party| party.code.as_str());
    let authority = owner.authority.as_ref().map_or("", |code| code.value.as_str());
    let is_listed = || rules.list(lists::AUTHORITY).is_some_and(|list| list.entry(authority).is_some());
    // Nobody could change or cancel an alert of an authority that there is not.
    if party::canonical(party) == rules.home() && !authority.is_empty() && !is_listed() {
        check.fault_at("authority", fault::UNKNOWN_CODE, "must be a national authority in list \"authority\"");
    }
    check.finish()
}
