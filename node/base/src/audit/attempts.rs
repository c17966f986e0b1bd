//! Merges the audit records of a request's attempts (retries and hedges, on one node or several) into one record when
//! the log is read.

use std::collections::{BTreeMap, HashSet};

use prost::Message;

use super::{committed, intent::remove_completed};
use crate::{pb, time::field_ms};

/// What makes two records attempts of one question: who asked what, for whom and why, under which id. The messages of a stream
/// have one id, and each asks for something else. An attempt changes nothing of the call's context, a change's request id included.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Question {
    search_id: String,
    operation: String,
    caller: Vec<u8>,
    /// Hash of for whom and why it was asked.
    context: [u8; 32],
    /// Hash of what was asked.
    asked: Vec<u8>,
}

impl Question {
    /// A hash that is equal for equal questions, in every release.
    pub fn key(&self) -> [u8; 16] {
        let mut hasher = blake3::Hasher::new();
        for part in [self.search_id.as_bytes(), self.operation.as_bytes(), &self.caller, &self.context, &self.asked] {
            hasher.update(&(part.len() as u64).to_le_bytes()).update(part);
        }
        *hasher.finalize().as_bytes().first_chunk().expect("a hash has 32 bytes")
    }

    /// The question that a record is about.
    pub fn of(record: &pb::AuditRecord) -> Self {
        let context = record.context.as_ref().map(Message::encode_to_vec).unwrap_or_default();
        // A watch asks the same again after each change, perhaps hours later.
        let revision = (record.operation == "watch-list").then(|| record.revision.to_le_bytes());
        Self {
            search_id: record.search_id.clone(),
            operation: record.operation.clone(),
            caller: record.caller.as_ref().map(Message::encode_to_vec).unwrap_or_default(),
            context: *blake3::Hasher::new()
                .update(&context)
                .update(record.officer_verified_by.as_bytes())
                .update(revision.as_slice().as_flattened())
                .finalize()
                .as_bytes(),
            asked: match record.asked_hash.as_slice() {
                [] => blake3::hash(&record.asked).as_bytes().to_vec(),
                kept => kept.to_vec(),
            },
        }
    }
}

/// Puts records together that are attempts of one question. In the order of their earliest attempts.
pub fn merge_attempts(records: impl IntoIterator<Item = pb::AuditRecord>) -> Vec<pb::AuditRecord> {
    let mut questions: BTreeMap<Question, Vec<pb::AuditRecord>> = BTreeMap::new();
    for record in records {
        questions.entry(Question::of(&record)).or_default().push(record);
    }
    let mut merged: Vec<_> = questions.into_values().filter_map(merge).collect();
    merged.sort_by_key(|record| (field_ms(&record.at), record.node.clone(), record.sequence));
    merged
}

fn merge(mut records: Vec<pb::AuditRecord>) -> Option<pb::AuditRecord> {
    let mut attempts: Vec<pb::AuditAttempt> = records.iter().flat_map(attempts_of).collect();
    let order = |attempt: &pb::AuditAttempt| (field_ms(&attempt.at), attempt.node.clone(), attempt.sequence);
    attempts.sort_by_key(order);
    attempts.dedup_by(|a, b| a.sequence > 0 && (&a.node, a.sequence) == (&b.node, b.sequence));
    committed::unite(&mut attempts);
    remove_completed(&mut attempts);
    attempts.sort_by_key(order);
    let whole = records.iter_mut().find(|record| record.asked_hash.is_empty());
    let whole = whole.map(|record| std::mem::take(&mut record.asked));
    records.sort_by_key(|record| (committed::rank(record), record.node.clone(), record.sequence));
    // The receipt of a failed attempt would contradict the outcome.
    let receipt = records.iter().find(|record| record.outcome == "Ok").or(records.first())?.receipt.clone();
    let mut record = pb::AuditRecord { receipt, ..records.swap_remove(0) };
    // What the caller learned is what any of them gave.
    let mut seen = HashSet::new();
    let disclosed = attempts.iter().flat_map(|attempt| &attempt.disclosed);
    record.disclosed = disclosed.filter(|disclosure| seen.insert(disclosure.encode_to_vec())).cloned().collect();
    let answered = attempts.iter().find(|attempt| attempt.outcome == "Ok").or(attempts.last())?;
    (record.outcome, record.revision) = (answered.outcome.clone(), answered.revision);
    record.attempt = record.attempt.max(attempts[0].attempt);
    record.attempts = attempts;
    // Of a long question the attempts that were refused have the hash alone.
    if let Some(asked) = whole {
        (record.asked, record.asked_hash, record.asked_bytes) = (asked, Vec::new(), 0);
    }
    Some(record)
}

/// The attempts of a record: those put together before, or itself.
fn attempts_of(record: &pb::AuditRecord) -> Vec<pb::AuditAttempt> {
    if !record.attempts.is_empty() {
        return record.attempts.clone();
    }
    vec![pb::AuditAttempt {
        node: record.node.clone(),
        sequence: record.sequence,
        at: record.at,
        attempt: record.attempt,
        outcome: record.outcome.clone(),
        disclosed: record.disclosed.clone(),
        revision: record.revision,
    }]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::from_ms;

    fn record(node: &str, sequence: u64, search_id: &str, outcome: &str, shown: &[&str]) -> pb::AuditRecord {
        let disclosed = shown.iter().map(|id| pb::AuditDisclosure { alert_id: (*id).into(), ..Default::default() });
        pb::AuditRecord {
            node: node.into(),
            sequence,
            search_id: search_id.into(),
            at: Some(from_ms(sequence * 1000)),
            operation: "search".into(),
            outcome: outcome.into(),
            disclosed: disclosed.collect(),
            ..Default::default()
        }
    }

    #[test]
    fn the_searches_of_a_watch_are_one_record_only_if_they_read_the_same_state() {
        let watched = |sequence, revision| pb::AuditRecord {
            operation: "watch-list".into(),
            revision,
            ..record("lon-1", sequence, "a", "Ok", &[])
        };
        let merged = merge_attempts([watched(1, 7), watched(2, 7), watched(3, 9)]);
        assert_eq!(Vec::from_iter(merged.iter().map(|it| (it.sequence, it.attempts.len()))), [(1, 2), (3, 1)]);
    }

    #[test]
    fn a_retry_and_a_hedge_are_one_record_with_what_all_of_them_gave() {
        let merged = merge_attempts([
            record("man-1", 2, "a", "Ok", &["x", "y"]),
            record("lon-1", 1, "a", "Unavailable", &[]),
            record("edi-1", 3, "a", "Ok", &["y"]),
            record("lon-1", 4, "b", "Ok", &[]),
        ]);
        assert_eq!(merged.iter().map(|record| record.search_id.as_str()).collect::<Vec<_>>(), ["a", "b"]);
        let first = &merged[0];
        assert_eq!((first.node.as_str(), first.sequence, first.outcome.as_str()), ("lon-1", 1, "Ok"));
        assert_eq!(first.disclosed.iter().map(|one| one.alert_id.as_str()).collect::<Vec<_>>(), ["x", "y"]);
        let nodes: Vec<_> = first.attempts.iter().map(|attempt| attempt.node.as_str()).collect();
        assert_eq!(nodes, ["lon-1", "man-1", "edi-1"]);
        // Each node puts its own together first; putting those together gives the same.
        let by_node = merge_attempts([record("man-1", 2, "a", "Ok", &["x", "y"]), record("man-1", 9, "a", "Ok", &[])]);
        let again = merge_attempts(by_node.clone().into_iter().chain([record("lon-1", 1, "a", "Unavailable", &[])]));
        assert_eq!(again[0].attempts.len(), 3);
        assert_eq!(merge_attempts([by_node.clone(), by_node.clone()].concat()), by_node, "told twice, counted once");
    }

    #[test]
    fn a_question_is_told_whole_though_its_first_attempt_kept_the_hash_alone() {
        let asked = b"a long question".to_vec();
        let answered = pb::AuditRecord { asked: asked.clone(), ..record("lon-1", 2, "a", "Ok", &[]) };
        let refused = pb::AuditRecord {
            asked_hash: blake3::hash(&asked).as_bytes().to_vec(),
            asked_bytes: asked.len() as u64,
            ..record("man-1", 1, "a", "Unavailable", &[])
        };
        let merged = merge_attempts([refused, answered]).remove(0);
        assert_eq!((merged.node.as_str(), merged.attempts.len()), ("man-1", 2));
        assert_eq!((merged.asked, merged.asked_hash.len(), merged.asked_bytes), (asked, 0, 0));
    }

    #[test]
    fn the_same_id_of_another_caller_officer_or_operation_is_another_question() {
        let mut other = record("lon-1", 2, "a", "Ok", &[]);
        other.caller = Some(pb::AuditCaller { system: "other".into(), ..Default::default() });
        let mut colleague = record("lon-1", 5, "a", "Ok", &[]);
        colleague.context = Some(pb::CallContext { officer_ref: "officer-8".into(), ..Default::default() });
        let mut get = record("lon-1", 3, "a", "Ok", &[]);
        get.operation = "get".into();
        let mut next = record("lon-1", 4, "a", "Ok", &[]);
        next.asked = b"the next message of a stream".to_vec();
        assert_eq!(merge_attempts([record("lon-1", 1, "a", "Ok", &[]), other, colleague, get, next]).len(), 5);
    }
}
