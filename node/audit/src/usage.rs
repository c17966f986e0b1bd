//! What one request of a partner adds to the report on its agreement.

use alert_core::pb;
use prost::Message;

/// These calls return the partner's own reports, and name the alert only for auditors.
const HIT_OPERATIONS: [&str; 5] = ["report-hit", "converse-hit", "get-hit", "list-hits", "list-recent-hits"];

/// `None` for a request with nothing to count. A disclosure counts only if it `was_open`.
pub fn count_request<E>(
    record: &pb::AuditRecord,
    mut was_open: impl FnMut(&pb::AuditDisclosure) -> Result<bool, E>,
) -> Result<Option<pb::RequestCount>, E> {
    let searches = match (record.outcome.as_str(), record.operation.as_str()) {
        ("Ok", "search") => 1,
        // Both requests have their queries in the same field.
        ("Ok", "search-batch" | "watch-list") => {
            pb::SearchBatchRequest::decode(&record.asked[..]).unwrap_or_default().queries.len() as u32
        }
        _ => 0,
    };
    let mut count =
        pb::RequestCount { searches, is_refused: record.outcome == "PermissionDenied", ..Default::default() };
    for disclosure in record.disclosed.iter().filter(|_| !HIT_OPERATIONS.contains(&record.operation.as_str())) {
        let counter = match disclosure.what.as_str() {
            "candidate" => &mut count.candidates,
            "record" | "attachment" => &mut count.records,
            _ => continue,
        };
        *counter += u32::from(was_open(disclosure)?);
    }
    Ok((count != pb::RequestCount::default()).then(|| pb::RequestCount { key: key(record), ..count }))
}

/// The same for all attempts of a request that had the same outcome.
fn key(record: &pb::AuditRecord) -> u64 {
    let request = pb::AuditRecord {
        search_id: record.search_id.clone(),
        caller: record.caller.clone(),
        context: record.context.clone(),
        operation: record.operation.clone(),
        asked: record.asked.clone(),
        asked_hash: record.asked_hash.clone(),
        outcome: record.outcome.clone(),
        ..Default::default()
    };
    let hash = blake3::hash(&request.encode_to_vec());
    u64::from_le_bytes(*hash.as_bytes().first_chunk().expect("a BLAKE3 hash is longer than 8 bytes"))
}
