//! The filters of audit queries, for nodes and for archived files.

use crate::{party, pb};

/// True if the record gave out the alert with this id (hyphenated, lower case).
pub fn discloses(record: &pb::AuditRecord, alert_id: &str) -> bool {
    // In "SOURCE:ID", the name of the live source may be in any case, as in `Get`.
    let remote = alert_id.split_once(':');
    record.disclosed.iter().any(|disclosure| match remote.zip(disclosure.alert_id.split_once(':')) {
        Some((wanted, given)) => wanted.0.eq_ignore_ascii_case(given.0) && wanted.1 == given.1,
        None => disclosure.alert_id == alert_id,
    })
}

/// True if the record's caller has this country, authority, system and role. An empty text matches any. Case is
/// ignored, and all codes of one country are equal.
pub fn is_by(record: &pb::AuditRecord, [country, authority, system, role]: [&str; 4]) -> bool {
    let caller = record.caller.clone().unwrap_or_default();
    let held_country = caller.country.unwrap_or_default().code;
    let country = party::normalise(country).unwrap_or(country);
    let held_country = party::normalise(&held_country).unwrap_or(&held_country);
    [(country, held_country), (authority, &caller.authority), (system, &caller.system), (role, &caller.role)]
        .into_iter()
        .all(|(wanted, held)| wanted.is_empty() || wanted.eq_ignore_ascii_case(held))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_caller_is_found_in_any_case_and_by_any_code_of_its_country() {
        let country = Some(pb::Party::new("GB"));
        let caller = pb::AuditCaller { country, authority: "met".into(), ..Default::default() };
        let record = pb::AuditRecord { caller: Some(caller), ..Default::default() };
        assert!(is_by(&record, ["gbr", "MET", "", ""]) && is_by(&record, ["", "met", "", ""]));
        assert!(!is_by(&record, ["FR", "met", "", ""]) && !is_by(&record, ["GB", "nca", "", ""]));
    }
}
