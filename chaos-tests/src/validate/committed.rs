//! Checks that every change of a caller has its audit record in the outbox, or in enough audit logs.

use std::collections::{BTreeMap, BTreeSet};

use alert_core::{
    audit::read_frame,
    pb,
    state::{
        OUTBOX_LEVEL, View,
        command::{Answer, Batch},
        outbox::{read_item, read_queues},
        read_command_level,
    },
};
use prost::Message;

use super::{AuditLog, Findings};

/// The session and sequence of a request id, and the revision of its change.
type Change = (Vec<u8>, u64, u64);

/// The changes of the replayed log, each with the time at which it was applied.
#[derive(Default)]
pub(super) struct Changes {
    applied_us: BTreeMap<Change, u64>,
    /// When feature version 3 was first seen.
    enabled_us: Option<u64>,
}

/// A write that began before feature version 3 has only an intent record. It is applied within this time.
const UPGRADE_US: u64 = 2_000_000;

fn change_of(record: &pb::AuditRecord, revision: u64) -> Option<Change> {
    let id = record.context.as_ref()?.request_id.as_ref()?;
    Some((id.session.clone(), id.sequence, revision))
}

impl Changes {
    /// `view` is the state before `batch`.
    pub fn note(&mut self, view: &dyn View, batch: &Batch, answers: &[Answer], at_us: u64) {
        if read_command_level(view).is_ok_and(|level| level < OUTBOX_LEVEL) {
            return;
        }
        let is_upgrading = at_us < *self.enabled_us.get_or_insert(at_us) + UPGRADE_US;
        for (proposal, answer) in batch.proposals.iter().zip(answers) {
            if let (Some(request), Ok(done)) = (&proposal.request, answer)
                && done.is_new_change()
                && !(is_upgrading && *proposal.command.bare() == proposal.command)
            {
                self.applied_us.insert((request.session.to_vec(), request.sequence, done.revision), at_us);
            }
        }
    }

    /// `view` is the last state. `lost_logs` audit logs did not outlive the run.
    pub fn check(mut self, view: &dyn View, logs: &[AuditLog], lost_logs: usize, findings: &mut Findings) {
        findings.checked += self.applied_us.len() as u64;
        for (node_id, queue) in read_queues(view).unwrap_or_default() {
            for committed in queue.flat_map(|number| read_item(view, node_id, number).unwrap_or_default()) {
                let record = pb::AuditRecord::decode(&committed.record[..]).unwrap_or_default();
                self.applied_us.remove(&change_of(&record, committed.revision).unwrap_or_default());
            }
        }
        let mut copies: BTreeMap<Change, BTreeSet<&str>> = BTreeMap::new();
        for (node, mut rest) in logs.iter().flat_map(|log| log.files.iter().map(|(_, bytes)| (&log.node, &bytes[..]))) {
            while let Ok(frame) = read_frame(rest) {
                rest = &rest[frame.length..];
                if let Some(change) = change_of(frame.first(), frame.first().revision) {
                    copies.entry(change).or_default().insert(node);
                }
            }
        }
        // Every simulated cluster has at least two voters, and so a majority of two.
        let copies_of = |change: &Change| copies.get(change).map_or(0, BTreeSet::len);
        if let Some((change, at_us)) = self.applied_us.iter().find(|(change, _)| copies_of(change) + lost_logs < 2) {
            let what = format!(
                "the change of revision {} has its record in {} audit logs, and not in the outbox",
                change.2,
                copies_of(change)
            );
            findings.violation("a change's audit record survives the loss of a node", *at_us, what);
        }
    }
}
