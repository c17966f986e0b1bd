//! Makes the record of a call.

use alert_core::{
    alert::{AlertId, time::from_ms},
    audit::{self, GroupEntry},
    pb,
};
use prost::Message;

use super::AuditEntry;

/// The searches of one caller that were answered from one state.
#[derive(Debug, Clone)]
pub struct AuditGroup {
    /// What all have in common. The fields of a [`GroupEntry`] are ignored.
    pub common: AuditEntry,
    /// Each with its search id.
    pub entries: Vec<(AlertId, GroupEntry)>,
}

impl AuditGroup {
    /// One entry for each search.
    pub fn into_entries(self) -> Vec<AuditEntry> {
        let entry = |(search_id, GroupEntry { context, asked, disclosed, officer_verified_by, .. })| {
            let context = pb::CallContext::decode(context.as_slice()).expect("this node encoded it");
            AuditEntry { search_id, context, asked, disclosed, officer_verified_by, ..self.common.clone() }
        };
        self.entries.into_iter().map(entry).collect()
    }
}

/// The record of a call that `node` took, without its attempt number and its place in a log.
pub fn record_of(entry: AuditEntry, node: &str) -> pb::AuditRecord {
    let is_in_vain = entry.outcome != tonic::Code::Ok && !entry.may_have_changed;
    let most = if is_in_vain { audit::ASKED_IN_VAIN_BYTES_MAX } else { audit::ASKED_BYTES_MAX };
    let mut record = pb::AuditRecord {
        search_id: entry.search_id.to_string(),
        at: Some(from_ms(entry.at_ms)),
        node: node.into(),
        caller: Some(pb::AuditCaller {
            country: Some(pb::Party { code: entry.caller.country }),
            authority: entry.caller.authority,
            system: entry.caller.system,
            role: entry.caller.role.name().into(),
            certificate_serial: entry.certificate_serial,
        }),
        context: Some(entry.context),
        officer_verified_by: entry.officer_verified_by,
        operation: entry.operation.into(),
        asked: entry.asked,
        disclosed: entry.disclosed,
        revision: entry.revision,
        members: entry.members,
        outcome: format!("{:?}", entry.outcome),
        ..Default::default()
    };
    limit_request(&mut record, most);
    record
}

/// Replaces a request of more than `bytes_max` by its hash.
pub fn limit_request(record: &mut pb::AuditRecord, bytes_max: usize) {
    if record.asked.len() > bytes_max {
        let asked = std::mem::take(&mut record.asked);
        (record.asked_hash, record.asked_bytes) = (blake3::hash(&asked).as_bytes().to_vec(), asked.len() as u64);
    }
}
