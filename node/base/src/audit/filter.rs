//! The filters of audit queries, for nodes and for archived files.

use crate::pb;

/// True if the record gave out the alert with this id (hyphenated, lower case).
pub fn discloses(record: &pb::AuditRecord, alert_id: &str) -> bool {
    record.disclosed.iter().any(|disclosure| disclosure.alert_id == alert_id)
}

/// True if the record's caller has this country, authority, system and role. An empty text matches any.
pub fn is_by(record: &pb::AuditRecord, wanted: [&str; 4]) -> bool {
    let caller = record.caller.clone().unwrap_or_default();
    let held = [caller.country.unwrap_or_default().code, caller.authority, caller.system, caller.role];
    wanted.into_iter().zip(held).all(|(wanted, held)| wanted.is_empty() || wanted == held)
}
