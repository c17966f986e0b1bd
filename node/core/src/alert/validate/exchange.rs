//! Validates the exchange rules.

use super::live_sources::{Check, is_live_source_name};
use crate::{
    alert::{
        Role, RuleSet, fault, party,
        rules::{CodeStatus, connection_of, lists},
    },
    limits::{CODE_BYTES_MAX, LIST_ITEMS_MAX},
    pb,
};

const FOLLOWED_MAX: usize = 32;
/// An idle feed reports its progress every two seconds.
const MAX_AGE_MIN_S: i64 = 5;
const DURATION_MAX_S: i64 = 30 * 24 * 60 * 60;

/// All faults of the document. Their paths start with "rules".
pub fn validate_exchange_rules(document: &pb::ExchangeRules, rules: &RuleSet) -> Vec<pb::Fault> {
    let mut found = Vec::new();
    let mut check = Check { path: "rules".into(), found: &mut found };
    duration(&mut check, "urgent_hit_deadline", document.urgent_hit_deadline, 1);
    duration(&mut check, "hit_deadline", document.hit_deadline, 1);
    if let Some(rule) = &document.bulk_copies {
        check.list("bulk_copies.allowed", &rule.allowed, (0, LIST_ITEMS_MAX), pattern);
    }
    check.list("followed", &document.followed, (0, FOLLOWED_MAX), |_| None);
    for (index, source) in document.followed.iter().enumerate().take(FOLLOWED_MAX) {
        check.path = format!("rules.followed[{index}]");
        if let Some((code, message)) = name(&source.name, &document.followed[..index], rules) {
            check.fault("name", code, message);
        }
        check.connection(&connection_of(source));
        duration(&mut check, "max_age", source.max_age, MAX_AGE_MIN_S);
        if source.agreement_id.is_empty() {
            check.fault("agreement_id", fault::REQUIRED, "the id of the agreement in the partner's store is required");
        }
        if !matches!(rules.code(lists::PURPOSE, &source.purpose), CodeStatus::Known(_)) {
            check.fault("purpose", fault::UNKNOWN_CODE, "must be a current value of the list 'purpose'");
        }
    }
    found
}

fn name(name: &str, earlier: &[pb::FollowedSource], rules: &RuleSet) -> Option<(&'static str, &'static str)> {
    let is_same = |other: &str| other.eq_ignore_ascii_case(name);
    let is_received = rules.received().iter().any(|source| is_same(&source.system) && !source.has_ended());
    if !is_live_source_name(name) {
        Some((fault::BAD_FORMAT, "must be 1 to 32 letters, digits or - _ ."))
    } else if earlier.iter().any(|it| is_same(&it.name)) || rules.live_sources().iter().any(|it| is_same(&it.name)) {
        Some((fault::DUPLICATE, "another followed or live source has this name"))
    } else if !is_received && rules.followed(name).is_none() {
        Some((fault::INCONSISTENT, "first add it to received.sources of the agreement with this partner"))
    } else {
        None
    }
}

fn duration(check: &mut Check<'_>, field: &str, duration: Option<prost_types::Duration>, least_s: i64) {
    if duration.is_some_and(|it| !(least_s..=DURATION_MAX_S).contains(&it.seconds) || it.nanos < 0) {
        check.fault(field, fault::OUT_OF_RANGE, format!("must be from {least_s} s to 30 days"));
    }
}

fn pattern(pattern: &pb::CallerPattern) -> Option<(&'static str, String)> {
    let is_name = |name: &&String| {
        name.len() <= CODE_BYTES_MAX && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
    };
    if !matches!(pattern.role.parse(), Ok(Role::Bureau | Role::Search | Role::SearchOpen | Role::Partner)) {
        Some((fault::UNKNOWN_CODE, "the role must be bureau, search, search-open or partner".into()))
    } else if !pattern.country.is_empty() && party::normalise(&pattern.country).is_none() {
        Some((fault::UNKNOWN_PARTY, "the country must be a code such as NL".into()))
    } else if ![&pattern.authority, &pattern.system].iter().all(is_name) {
        Some((fault::BAD_FORMAT, "give the authority and system as in the certificate, or leave them out".into()))
    } else {
        None
    }
}
