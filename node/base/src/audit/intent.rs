//! Intent records. Before feature version 3 a write cannot carry its record in the Raft entry, so the leader logs an
//! intent. The write's outcome follows in an ordinary record. Readers show the pair as one attempt, and an intent alone
//! (after a crash) as an attempt with the outcome [`PROPOSED`].

use super::Question;
use crate::pb;

/// The outcome of an intent record.
pub const PROPOSED: &str = "Proposed";

/// Outcomes that say whether the write took effect. After any other, the attempt keeps the alert that its intent named.
const SETTLED: [&str; 5] = ["Ok", "Aborted", "FailedPrecondition", "AlreadyExists", "NotFound"];

/// Selects records from one log, in order, and keeps each selected intent together with its outcome.
#[derive(Default)]
pub struct Selection {
    /// Selected intents that have no outcome yet, each with its search id.
    open: Vec<(String, Question)>,
}

impl Selection {
    /// True if `record` matches the query, or is the outcome of an intent that did. A rejected write names no alert,
    /// so its outcome may not match.
    pub fn takes(&mut self, record: &pb::AuditRecord, matches: bool) -> bool {
        // A committed record is complete by itself.
        if !record.attempts.is_empty() {
            return matches;
        }
        if record.outcome == PROPOSED {
            self.open.extend(matches.then(|| (record.search_id.clone(), Question::of(record))));
            return matches;
        }
        let is_its_intent =
            |(id, question): &(String, Question)| *id == record.search_id && *question == Question::of(record);
        let intent = self.open.iter().position(is_its_intent);
        intent.map(|at| self.open.remove(at)).is_some() || matches
    }

    /// True while a selected intent lacks its outcome.
    pub fn is_open(&self) -> bool {
        !self.open.is_empty()
    }
}

/// Removes each intent whose outcome follows in the same node's log.
pub(super) fn remove_completed(attempts: &mut Vec<pb::AuditAttempt>) {
    attempts.sort_by(|a, b| (&a.node, a.sequence).cmp(&(&b.node, b.sequence)));
    let mut kept: Vec<pb::AuditAttempt> = Vec::with_capacity(attempts.len());
    for mut attempt in attempts.drain(..) {
        // Attempt 0 is an intent as it was written. One that was merged before has a number, and has no outcome.
        let is_intent =
            |other: &pb::AuditAttempt| other.node == attempt.node && other.outcome == PROPOSED && other.attempt == 0;
        if attempt.outcome != PROPOSED
            && let Some(at) = kept.iter().rposition(is_intent)
        {
            let intent = kept.remove(at);
            if !SETTLED.contains(&attempt.outcome.as_str()) {
                attempt.disclosed.extend(intent.disclosed);
            }
        }
        kept.push(attempt);
    }
    kept.iter_mut()
        .filter(|attempt| attempt.outcome == PROPOSED && attempt.sequence > 0)
        .for_each(|attempt| attempt.attempt = 1);
    *attempts = kept;
}
