//! Validation. All errors in a message are reported at once. Each has a field path, a stable code (see `fault`) and a
//! text that quotes no personal data. Warnings never block a request.
//!
//! * `checker`: walks a message and collects errors
//! * `parts`, `date`: checks that several sections share
//! * `core`, `person`, `object`, `rest`: the sections of an alert
//! * `minimum`: minimum fields by category and source, and quality flags
//! * `agreement`, `hit`, `rules`, `live_sources`, `restriction`: the other stored messages

mod agreement;
mod checker;
mod core;
mod date;
mod exchange;
mod hit;
mod live_sources;
mod minimum;
mod object;
mod parts;
mod person;
mod rest;
mod restriction;
mod rules;
mod spelling;

pub use agreement::validate_agreement;
pub use alert_base::{
    fields::{CANDIDATE_FIELDS, RECORD_FIELDS},
    spreadsheet::is_spreadsheet_number,
    text::is_forbidden,
};
use checker::Checker;
pub use checker::bad_character;
pub use exchange::validate_exchange_rules;
pub use hit::{validate_hit, validate_relayed_hit};
pub use live_sources::{is_live_source_name, split_remote_id};
pub use minimum::{minimum_field_paths, quality_flags};
use parts::{mrz, number, place, place_fields};
use prost::Message;
pub use restriction::{validate_link, validate_owner, validate_restriction};
pub(crate) use rules::rule_document_faults;
pub use rules::validate_rules;

use super::{AlertId, RuleSet, fault};
use crate::{limits::RECORD_BYTES_MAX, pb};

/// All faults of a new alert as its owner sends it. The life cycle section and the data key are the store's own and are
/// not looked at.
pub fn validate(alert: &pb::Alert, rules: &RuleSet, now_ms: u64) -> Vec<pb::Fault> {
    let mut check = Checker::new(rules, now_ms);
    walk(&mut check, alert);
    check.finish()
}

/// All faults of new content for an alert that exists: as [`validate`], but withdrawn codes that the alert had before
/// may stay.
pub fn validate_update(old: &pb::Alert, new: &pb::Alert, rules: &RuleSet, now_ms: u64) -> Vec<pb::Fault> {
    let mut before = Checker::new(rules, now_ms);
    walk(&mut before, old);
    let mut check = Checker::new(rules, now_ms);
    check.kept_codes = before.withdrawn_codes;
    walk(&mut check, new);
    check.finish()
}

/// Closed lists whose values only describe, so a followed alert may have one that we lack.
pub const DESCRIPTIVE_LISTS: &[&str] = &[
    "assertion",
    "attachment-kind",
    "colour",
    "decision-kind",
    "firearm-kind",
    "information-assessment",
    "missing-person-case",
    "object-status",
    "payment-means",
    "physical-mark",
    "source-evaluation",
    "subject-role",
    "urgency",
    "vehicle-type",
    "warning-marker",
];
/// The same for lists whose values are only compared with those of a request.
const COMPARED_LISTS: &[&str] = &["document-type", "number-kind", "purpose"];

/// As [`validate`], but accepts withdrawn codes, and unknown ones that no rule depends on.
pub fn validate_followed(alert: &pb::Alert, rules: &RuleSet, now_ms: u64) -> Vec<pb::Fault> {
    let mut check = Checker::new(rules, now_ms);
    check.foreign_lists = [DESCRIPTIVE_LISTS, COMPARED_LISTS].concat();
    walk(&mut check, alert);
    check.finish()
}

fn walk(check: &mut Checker, alert: &pb::Alert) {
    check.is_lenient = minimum::rule(alert, check.rules).is_some_and(|rule| rule.accept_with_flags);
    let bytes = alert.encoded_len();
    if bytes > RECORD_BYTES_MAX {
        check.fault(fault::TOO_LARGE, &format!("{bytes} bytes; at most {RECORD_BYTES_MAX} are allowed"));
    }
    if !alert.id.is_empty() && alert.id.parse::<AlertId>().is_err() {
        check.fault_at("id", fault::BAD_FORMAT, "must be a hyphenated UUID");
    }
    let mut kind = pb::SubjectKind::Unspecified;
    match &alert.core {
        Some(section) => {
            check.within("core", |check| core::core(check, &alert.id, section));
            kind = pb::SubjectKind::try_from(section.subject_kind).unwrap_or_default();
        }
        None => check.fault_at("core", fault::REQUIRED, "an alert needs its core section"),
    }
    if let Some(section) = &alert.identities {
        check.within("identities", |check| person::identities(check, section));
    }
    if let Some(section) = &alert.victims {
        check.within("victims", |check| rest::victims(check, alert, section));
    }
    if let Some(section) = &alert.objects {
        check.within("objects", |check| object::objects(check, section));
    }
    if let Some(section) = &alert.action {
        check.within("action", |check| rest::action(check, alert, section));
    }
    if let Some(section) = &alert.internal {
        check.within("internal", |check| rest::internal(check, section));
    }
    if let Some(section) = &alert.attachments {
        check.within("attachments", |check| rest::attachments(check, section));
    }
    person::subject(check, alert, kind);
    object::subject(check, alert, kind);
    minimum::minimum_fields(check, alert);
}

#[cfg(test)]
mod tests;
