//! The audit outbox: the records of applied changes, until enough nodes have copied them to their audit logs.
//!
//! There is one queue for each node that took calls, so a stopped node holds back only its own records. A log entry
//! adds one item to a queue.

use std::{collections::BTreeMap, ops::Range};

use serde::{Deserialize, Serialize};

use super::{
    Change, View, ViewError,
    command::{Command, Done, Outcome},
    context::Applied,
    family::{Family, key, sys},
    feed::read_change,
    read_hit,
    writer::Writer,
};
use crate::{alert::AlertId, codec};

/// For each queue, by node id: the number of the first item that is not included.
pub type Positions = BTreeMap<u64, u64>;

/// For each queue, by node id: the numbers of its items.
pub type Queues = BTreeMap<u64, Range<u64>>;

/// The record of one call, with the changes that it made in one log entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Committed {
    /// As in `Command::Audited`.
    #[serde(with = "serde_bytes")]
    pub record: Vec<u8>,
    /// Ids with their new versions.
    pub changed: Vec<(String, u64)>,
    pub revision: u64,
}

/// The items of the log entry that is being applied.
#[derive(Default)]
pub(super) struct Pending(BTreeMap<u64, Vec<Committed>>);

impl Pending {
    /// Keeps the record of an audited command, unless the command had no effect. `revision` is the one before it.
    pub fn add(&mut self, view: &dyn View, command: &Command, revision: u64, done: &Done) -> Result<(), ViewError> {
        let Command::Audited { node_id, record, command } = command else { return Ok(()) };
        // A tick carries the record of an administrative action.
        if !done.is_new_change() && **command != Command::Tick {
            return Ok(());
        }
        let changed = match **command {
            Command::ReportHit { .. }
            | Command::HitMessage { .. }
            | Command::AcknowledgeNotices { .. }
            | Command::Site(_) => read_hit(view, done.id)?.map(|hit| {
                (hit.alert_id.parse::<AlertId>().map_or(hit.alert_id, |id| id.to_string()), hit.version_seen)
            }),
            _ => (*done.id.as_bytes() != [0; 16]).then(|| (done.id.to_string(), done.version)),
        };
        let mut changed = Vec::from_iter(changed);
        // One command can change other alerts too, such as the children of a cancelled one.
        for revision in (revision + 1..=done.revision).filter(|_| done.revision > revision + 1) {
            if let Some(Change::Alert { id, version, .. }) = read_change(view, revision)?
                && id != done.id
                && !changed.is_empty()
            {
                changed.push((id.to_string(), version));
            }
        }
        let item = self.0.entry(*node_id).or_default();
        let is_line = command.shares_record();
        match is_line.then(|| item.iter_mut().rfind(|earlier| earlier.record == *record)).flatten() {
            Some(earlier) => {
                earlier.changed.extend(changed);
                earlier.revision = done.revision;
            }
            None => item.push(Committed { record: record.clone(), changed, revision: done.revision }),
        }
        Ok(())
    }

    pub fn store(self, writer: &mut Writer<'_>) -> Result<(), ViewError> {
        for (node_id, item) in self.0 {
            let mut queues = read_queues(writer.view())?;
            let queue = queues.entry(node_id).or_default();
            writer.insert(Family::Sys, item_key(node_id, queue.end), codec::encode(&item));
            queue.end += 1;
            writer.set(Family::Sys, sys::OUTBOX_QUEUES.to_vec(), Some(codec::encode(&queues)))?;
        }
        Ok(())
    }
}

fn item_key(node_id: u64, number: u64) -> Vec<u8> {
    key(&[sys::OUTBOX_ITEM, &node_id.to_be_bytes(), &number.to_be_bytes()])
}

/// The queues, including empty ones.
pub fn read_queues(view: &dyn View) -> Result<Queues, ViewError> {
    Ok(view.get(Family::Sys, sys::OUTBOX_QUEUES)?.map(|bytes| codec::decode(&bytes)).transpose()?.unwrap_or_default())
}

/// An item that [`read_queues`] lists.
pub fn read_item(view: &dyn View, node_id: u64, number: u64) -> Result<Vec<Committed>, ViewError> {
    let bytes = view.get(Family::Sys, &item_key(node_id, number))?;
    Ok(codec::decode(
        &bytes.ok_or_else(|| ViewError(format!("the audit outbox lacks item {number} of node {node_id}")))?,
    )?)
}

pub(super) fn trim(writer: &mut Writer<'_>, before: &Positions) -> Applied {
    let mut queues = read_queues(writer.view())?;
    for (node_id, queue) in &mut queues {
        let start = before.get(node_id).map_or(queue.start, |before| (*before).clamp(queue.start, queue.end));
        (queue.start..start).try_for_each(|number| writer.set(Family::Sys, item_key(*node_id, number), None))?;
        queue.start = start;
    }
    writer.set(Family::Sys, sys::OUTBOX_QUEUES.to_vec(), Some(codec::encode(&queues)))?;
    Ok(writer.done_without_id(Outcome::Changed))
}
