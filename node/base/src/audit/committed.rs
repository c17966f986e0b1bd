//! Committed records: those that travel in the Raft entry of their change, and that every node copies to its own log.
//!
//! A copy differs from other records in two ways. It stores its receipt, which is the same in every log. And it stores
//! one attempt of sequence 0, with the node that took the call and the time of the call.

use crate::{pb, time::field_ms};

/// No log reaches a sequence of this many digits, so the receipts of a node named "change" stay distinct.
const TIME_DIGITS: usize = 13;

/// The receipt of the committed record with these bytes: `change-<time in milliseconds>-<start of their hash>`.
pub fn change_receipt(at_ms: u64, record: &[u8]) -> String {
    format!("change-{at_ms:0TIME_DIGITS$}-{}", &blake3::hash(record).to_hex()[..2 * super::RECEIPT_HASH_BYTES])
}

/// The time in a [`change_receipt`]; `None` for any other receipt.
pub fn change_receipt_ms(receipt: &str) -> Option<u64> {
    let (at_ms, _) = receipt.strip_prefix("change-")?.split_once('-')?;
    at_ms.parse().ok().filter(|_| at_ms.len() >= TIME_DIGITS)
}

/// The time of a stored record's call. A copy may have been written much later.
pub fn called_at_ms(record: &pb::AuditRecord) -> u64 {
    field_ms(record.attempts.first().map_or(&record.at, |attempt| &attempt.at)).unwrap_or(0)
}

/// Makes one attempt of the copies of a committed record, and of the direct record of the same call.
pub(super) fn unite(attempts: &mut Vec<pb::AuditAttempt>) {
    for copy in Vec::from_iter(attempts.extract_if(.., |attempt| attempt.sequence == 0)) {
        // Attempt 0 means that the node also logs its response.
        let is_same_call = |other: &&mut pb::AuditAttempt| {
            other.node == copy.node
                && match other.sequence {
                    0 => other.at == copy.at,
                    _ => copy.attempt == 0 && (other.outcome == "Ok" || copy.outcome == super::PROPOSED),
                }
        };
        let Some(same) = attempts.iter_mut().find(is_same_call) else {
            attempts.push(copy);
            continue;
        };
        // The lines of an import commit in several entries.
        same.revision = same.revision.max(copy.revision);
        for changed in copy.disclosed {
            if same.disclosed.iter().all(|known| known.alert_id != changed.alert_id) {
                same.disclosed.push(changed);
            }
        }
    }
}

/// Orders the records of one request. The first has the receipt that the caller most likely holds.
pub(super) fn rank(record: &pb::AuditRecord) -> (bool, Option<u64>, bool) {
    let copy = record.attempts.first().filter(|attempt| attempt.sequence == 0);
    (copy.is_some_and(|it| it.attempt == 0), field_ms(&record.at), copy.is_some_and(|it| it.node != record.node))
}
