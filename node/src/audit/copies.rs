//! Copies committed records from the replicated outbox to this node's log.
//!
//! The position is not stored. After a restart the node copies the whole outbox again, and readers merge the copies.

use std::sync::Arc;

use alert_core::{
    alert::time::{field_ms, from_ms},
    audit::change_receipt,
    pb,
    state::{
        View, ViewError,
        outbox::{Committed, Positions, read_item, read_queues},
    },
};
use alert_runtime::{backend::AuditError, limits::AUDIT_GROUP_RECORDS_MAX, seam::Lane};
use prost::Message;
use tokio::sync::{Mutex, watch};

use super::{AuditLog, log::Content};

/// Keeps a record far below the size limit of the log.
const CHANGES_PER_RECORD_MAX: usize = 4096;

#[derive(Default)]
pub(super) struct Copies {
    durable: watch::Sender<Positions>,
    one_at_a_time: Mutex<()>,
}

impl AuditLog {
    /// How far the outbox has been copied and synced.
    pub fn copied(&self) -> watch::Receiver<Positions> {
        self.copies.durable.subscribe()
    }

    pub(super) async fn copy_from(&self, view: Arc<dyn View + Send + Sync>) -> Result<(), AuditError> {
        let _turn = self.copies.one_at_a_time.lock().await;
        loop {
            let (view, copied) = (view.clone(), self.copies.durable.borrow().clone());
            let (node, now_ms) = (self.options.node_name.clone(), self.host.clock.wall_ms());
            let next = self.host.run(Lane::Read, move || next_copies(&*view, copied, &node, now_ms)).await;
            let (records, copied) = next.map_err(|error| AuditError::Unreadable(error.to_string()))?;
            if records.is_empty() {
                return Ok(());
            }
            self.make_durable(Content::Records(records)).await?;
            self.copies.durable.send_replace(copied);
        }
    }
}

fn next_copies(
    view: &dyn View,
    mut copied: Positions,
    node: &str,
    now_ms: u64,
) -> Result<(Vec<pb::AuditRecord>, Positions), ViewError> {
    let mut records = Vec::new();
    for (node_id, queue) in read_queues(view)? {
        let next = copied.entry(node_id).or_default();
        *next = queue.start.max(*next);
        while *next < queue.end && records.len() < AUDIT_GROUP_RECORDS_MAX {
            for mut committed in read_item(view, node_id, *next)? {
                while committed.changed.len() > CHANGES_PER_RECORD_MAX {
                    let changed = committed.changed.split_off(committed.changed.len() - CHANGES_PER_RECORD_MAX);
                    records.push(copy_of(
                        Committed { changed, record: committed.record.clone(), ..committed },
                        node,
                        now_ms,
                    )?);
                }
                records.push(copy_of(committed, node, now_ms)?);
            }
            *next += 1;
        }
    }
    Ok((records, copied))
}

/// See `alert_base::audit::committed`.
fn copy_of(
    Committed { record: bytes, changed, revision }: Committed,
    node: &str,
    now_ms: u64,
) -> Result<pb::AuditRecord, ViewError> {
    let mut record = pb::AuditRecord::decode(&bytes[..])
        .map_err(|error| ViewError(format!("failed to decode a record of the audit outbox: {error}")))?;
    let change = |(alert_id, version)| pb::AuditDisclosure { alert_id, version, what: "change".into() };
    record.disclosed.extend(changed.into_iter().map(change));
    let call = pb::AuditAttempt {
        node: record.node,
        sequence: 0,
        at: record.at,
        attempt: record.attempt,
        outcome: record.outcome.clone(),
        disclosed: record.disclosed.clone(),
        revision,
    };
    let receipt = change_receipt(field_ms(&record.at).unwrap_or(0), &bytes);
    Ok(pb::AuditRecord {
        node: node.into(),
        at: Some(from_ms(now_ms)),
        attempts: vec![call],
        receipt,
        revision,
        ..record
    })
}
