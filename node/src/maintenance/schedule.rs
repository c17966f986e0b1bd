//! Takes backups on a schedule. The store holds the time of the last one, so a restart does not reset the schedule.

use std::{sync::Arc, time::Duration};

use alert_backup::Index;
use alert_core::{
    alert::{AlertId, Caller, Role, UNITED_KINGDOM},
    pb,
};
use tokio::time::{sleep, timeout};

use super::{Maintenance, failures, prepare::Preparer, sessions::LIFETIME_MAX, settings::open_store};
use crate::{
    audit::AuditLog,
    backend::{AuditEntry, AuditSink},
};

/// The pause after a failure, unless the interval is shorter.
const RETRY_AFTER: Duration = Duration::from_secs(300);

/// Runs until it is cancelled.
pub async fn run(node: Arc<Maintenance>, preparer: Arc<Preparer>, audit: Arc<AuditLog>, location: String) {
    let interval = node.config.backup.interval();
    let (backup_failures, retention_failures) = (failures("backup"), failures("retention"));
    loop {
        let attempt = timeout(LIFETIME_MAX, take_if_due(&node, &preparer, &audit, &location, &retention_failures));
        match attempt.await.unwrap_or_else(|_| Err(format!("it took longer than {LIFETIME_MAX:?}"))) {
            Ok(pause) => sleep(pause).await,
            Err(error) => {
                backup_failures.increment(1);
                tracing::error!(error, "the scheduled backup failed");
                sleep(RETRY_AFTER.min(interval)).await;
            }
        }
    }
}

/// Returns the time until the next backup is due.
async fn take_if_due(
    node: &Maintenance,
    preparer: &Preparer,
    audit: &AuditLog,
    location: &str,
    retention_failures: &metrics::Counter,
) -> Result<Duration, String> {
    let (config, interval) = (&node.config, node.config.backup.interval());
    let store = open_store(&config.backup, location).await?;
    let catalogue = store.catalogue().await.map_err(|error| error.to_string())?;
    let now_ms = node.host.clock.wall_ms();
    let is_own = |index: &&Index| index.cluster_id == config.node.cluster_id && index.node_id == config.node.id;
    // A backup from the future was taken while the clock was wrong, and must not suspend the schedule.
    let times = catalogue.backups.iter().filter(is_own).map(|index| index.taken_ms);
    let last_ms = times.filter(|taken_ms| *taken_ms <= now_ms).max();
    node.scheduled_ms.send_replace(last_ms);
    if let Some(pause) = last_ms.and_then(|last_ms| interval.checked_sub(Duration::from_millis(now_ms - last_ms))) {
        return Ok(pause);
    }

    // A node that was removed or cut off must not keep storing an old state, which may hold erased data.
    let _ = node.health.watch_ready().wait_for(|is_ready| *is_ready).await;
    let backup = preparer.prepare(true).await?;
    let index = backup.index.clone();
    audit.record(audit_entry(node, &index, location)).await.map_err(|error| error.to_string())?;
    let written = store.write(&index, &backup).await.map_err(|error| error.to_string())?;
    drop(backup);
    node.scheduled_ms.send_replace(Some(index.taken_ms));
    tracing::info!(id = index.id, size_bytes = index.size_bytes(), uploaded_bytes = written.bytes, "backup stored");
    match store.prune(&index).await {
        Ok(pruned) => tracing::debug!(backups = pruned.backups, pieces = pruned.pieces, "deleted expired backups"),
        Err(error) => {
            retention_failures.increment(1);
            tracing::error!(%error, "failed to delete expired backups");
        }
    }
    Ok(interval.saturating_sub(Duration::from_millis(node.host.clock.wall_ms().saturating_sub(index.taken_ms))))
}

fn audit_entry(node: &Maintenance, index: &Index, location: &str) -> AuditEntry {
    let (at_ms, mut random) = (node.host.clock.wall_ms(), [0; 10]);
    node.host.random.fill(&mut random);
    let search_id = AlertId::from_time_and_random(at_ms, random);
    let (authority, system) = (index.cluster_id.clone(), node.config.node.name.clone());
    AuditEntry {
        search_id,
        at_ms,
        caller: Caller { country: UNITED_KINGDOM.into(), authority, system, role: Role::Node },
        certificate_serial: String::new(),
        context: pb::CallContext {
            search_id: search_id.to_string(),
            officer_ref: "schedule".into(),
            justification: format!("backup {} to {location}", index.id),
            ..Default::default()
        },
        operation: "scheduled-backup",
        asked: Vec::new(),
        disclosed: Vec::new(),
        revision: index.revision,
        outcome: tonic::Code::Ok,
        may_have_changed: false,
    }
}
