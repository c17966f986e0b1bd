//! Takes backups on a schedule, and verifies what is stored. The store holds the time of the last backup, so a restart
//! does not reset the schedule. A new epoch, a new token key or a hole in the shipped log makes a backup due at once.

use std::{sync::Arc, time::Duration};

use alert_backup::{
    Deletion, Index, IndexFile, Signed, Store,
    limits::{DAY_MS, ERASURE_DELAY_MS},
};
use alert_core::alert::time::iso_text;
use alert_runtime::{
    backend::{AuditEntry, AuditSink},
    health::{Condition, Duty, Round},
};
use anyhow::{Context, anyhow};
use tokio::time::{Instant, timeout, timeout_at};

use super::{Maintenance, destination::Destination, failures, log_shipping, prepare::Preparer, sessions::LIFETIME_MAX};
use crate::audit::{AuditLog, own};

/// The pause after a failure doubles between these bounds, and never exceeds the interval.
pub const RETRY_AFTER: (Duration, Duration) = (Duration::from_secs(5), Duration::from_secs(300));
/// The time between two verifications of new log segments.
const VERIFY_INTERVAL: Duration = Duration::from_secs(30);

/// The time between two checks that no bucket rule has deleted or archived a part of the newest backup or its log.
const PRESENCE_INTERVAL: Duration = Duration::from_secs(300);
/// Such a check makes one request for each piece. So that time applies once for every this many pieces.
const PIECES_PER_PRESENCE_INTERVAL: u32 = 2000;

/// Bucket rules run about once a day.
const COLD_WARNING_TIME: Duration = Duration::from_secs(3 * 24 * 3600);

/// What a restore would start from.
#[derive(Clone, Copy)]
pub struct Base {
    /// The newest backup has every write that was acknowledged before this time.
    pub complete_ms: u64,
    /// The log after it was found intact up to here; `None` if it has a hole.
    pub intact_index: Option<u64>,
}

pub struct Schedule {
    node: Arc<Maintenance>,
    preparer: Arc<Preparer>,
    audit: Arc<AuditLog>,
    destination: Arc<Destination>,
    /// The last piece that was verified.
    cursor: String,
    present_at: Instant,
    /// Between backups: the newest one, the end of the verified log, and when the next one is due.
    verified: Option<(Index, u64, Instant)>,
}

impl Duty<()> for Schedule {
    async fn round(&mut self, (): &()) -> Round {
        // A node that was removed or cut off must not keep storing an old state, which may hold erased data.
        let _ = self.node.health.watch_ready().wait_for(|is_ready| *is_ready).await;
        if self.node.gate.is_closed() {
            return Some(VERIFY_INTERVAL);
        }
        self.step().await.inspect_err(|error| self.node.report_failure(Condition::BackupFailed, error)).ok()?;
        Some(Duration::ZERO)
    }
}

impl Schedule {
    pub fn new(
        node: Arc<Maintenance>,
        preparer: Arc<Preparer>,
        audit: Arc<AuditLog>,
        destination: Arc<Destination>,
    ) -> Self {
        ["backup", "retention", "verify"].into_iter().for_each(|job| failures(job).increment(0));
        node.health.raise(Condition::NoBackupYet, "this node has not stored or found a backup yet");
        Self { node, preparer, audit, destination, cursor: String::new(), present_at: Instant::now(), verified: None }
    }

    fn report_stored(&self) {
        self.node.report_success(Condition::BackupFailed);
        self.node.health.clear(Condition::NoBackupYet);
    }

    async fn open(&self) -> anyhow::Result<Store> {
        self.destination.for_backups(&self.node).await?.context("there is no quorum")
    }

    /// Takes a backup if one is due. Otherwise verifies the next part of the log.
    async fn step(&mut self) -> anyhow::Result<()> {
        let (node, mut position) = (self.node.clone(), self.node.position.subscribe());
        if let Some((newest, index, due)) = self.verified.take()
            && Instant::now() < due
            && newest.is_signed_by(&node.signing_key().current())
        {
            let is_cut = position.wait_for(|it| it.as_ref().is_some_and(|it| it.base_index > index));
            let _ = timeout_at(due.min(Instant::now() + VERIFY_INTERVAL), is_cut).await;
            let pieces: u32 = newest.files.iter().map(IndexFile::pieces).sum();
            if self.present_at.elapsed() >= PRESENCE_INTERVAL * pieces.div_ceil(PIECES_PER_PRESENCE_INTERVAL) {
                let store = self.open().await?;
                if !store.holds(&newest).await? || store.readable_log(newest.epoch, newest.log_index).await? < index {
                    report_loss(&newest);
                    return Ok(());
                }
                self.present_at = Instant::now();
            }
            self.verified = self.verify_log(&newest, index).await?.map(|index| (newest, index, due));
            return Ok(());
        }
        let store = self.open().await?;
        // The shipped log should begin before the first backup.
        let _ = timeout(2 * log_shipping::INTERVAL, position.wait_for(Option::is_some)).await;
        let (epoch, key) = (node.storage.state.epoch(), node.signing_key().current());
        let mut backups = store.catalogue().await?.backups;
        backups.retain(|index| index.epoch == epoch && index.is_signed_by(&key));
        // A backup from the future was taken while the clock was wrong, and must not suspend the schedule.
        let now_ms = node.host.clock.wall_ms();
        let own = backups.iter().filter(|index| index.node_id == node.config.node.id && index.taken_ms <= now_ms);
        let last_ms = own.map(|index| index.taken_ms).max();
        node.scheduled_ms.send_replace(last_ms);
        let age = Duration::from_millis(now_ms - last_ms.unwrap_or(0));
        let due = Instant::now() + node.config.backup.interval().saturating_sub(age);
        let Some(newest) = backups.pop() else {
            node.base.send_replace(None);
            return self.take().await;
        };
        if !store.holds(&newest).await? {
            report_loss(&newest);
            node.base.send_replace(None);
            return self.take().await;
        }
        self.present_at = Instant::now();
        let intact = self.verify_log(&newest, newest.log_index).await?;
        if intact.is_none() {
            failures("verify").increment(1);
            tracing::error!(after = newest.id, "the shipped log has a hole: taking a new backup");
        }
        if intact.is_none() || Instant::now() >= due {
            return self.take().await;
        }
        self.report_stored();
        self.verified = intact.map(|index| (newest, index, due));
        Ok(())
    }

    /// Verifies the shipped log after `index`, and returns its end; `None` if it has a hole.
    async fn verify_log(&self, backup: &Index, index: u64) -> anyhow::Result<Option<u64>> {
        let shipped = self.node.position.borrow().as_ref().map_or(0, |position| position.last_index);
        let reach = if shipped > index { self.open().await?.verify_log(backup.epoch, index).await? } else { index };
        let intact_index = Some(reach).filter(|reach| *reach >= shipped);
        self.node.base.send_replace(Some(Base { complete_ms: backup.complete_ms(), intact_index }));
        Ok(intact_index)
    }

    async fn take(&mut self) -> anyhow::Result<()> {
        timeout(LIFETIME_MAX, self.store_backup()).await.map_err(|_| anyhow!("it took longer than {LIFETIME_MAX:?}"))?
    }

    async fn store_backup(&mut self) -> anyhow::Result<()> {
        let backup = self.preparer.prepare(true).await.map_err(anyhow::Error::msg)?;
        let (index, store) = (backup.index.clone(), self.open().await?);
        self.audit.record(audit_entry(&self.node, &index, &self.destination.location)).await?;
        let written = store.write(&index, &backup).await?;
        if written.cold_pieces > 0 {
            let warning = format!(
                "a rule of {store} moves parts of backups to cold storage, where no restore can read them; they were \
                 uploaded again, but exempt the store from that rule"
            );
            self.node.health.raise_for(Condition::BackupsGoCold, warning, COLD_WARNING_TIME);
        }
        let corrupt = store.drop_corrupt_pieces(&index, &mut self.cursor).await?;
        if !corrupt.is_empty() {
            failures("verify").increment(1);
            tracing::error!(?corrupt, "the backup store had corrupt pieces: uploading them again");
            store.write(&index, &backup).await?;
        }
        drop(backup);
        tracing::info!(id = index.id, size_bytes = index.size_bytes(), uploaded_bytes = written.bytes, "backup stored");
        self.report_stored();
        match store.prune(&index).await {
            Ok(pruned) => {
                self.node.report_success(Condition::RetentionFailed);
                tracing::debug!(backups = pruned.backups, pieces = pruned.pieces, "deleted expired backups");
            }
            Err(error) => self.node.report_failure(Condition::RetentionFailed, &error.into()),
        }
        if !store.is_directory() {
            let problem = match store.probe_deletion(index.taken_ms).await {
                Ok(deletion) => {
                    keeps_erased_data(deletion, &index).map(|why| format!("{store} keeps erased data: {why}"))
                }
                Err(error) => Some(format!("the store may keep erased data: {error}")),
            };
            self.node.health.set(Condition::VersionsKept, problem);
        }
        Ok(())
    }
}

/// Why the store keeps data for longer than the retention of `newest` allows.
fn keeps_erased_data(deletion: Deletion, newest: &Index) -> Option<String> {
    match deletion {
        Deletion::Refused { written_ms } if written_ms + newest.retention_days * DAY_MS < newest.taken_ms => {
            Some(format!(
                "it refuses to delete objects of {}; allow deletions, or make its retention policy shorter than \
             backup.retention_days",
                iso_text(written_ms)
            ))
        }
        Deletion::Kept { deleted_ms, until_ms } if deleted_ms + ERASURE_DELAY_MS < until_ms => Some(format!(
            "objects deleted at {} stay for over three days; expire old versions, and shorten a soft delete",
            iso_text(deleted_ms)
        )),
        Deletion::Final | Deletion::Refused { .. } | Deletion::Kept { .. } => None,
    }
}

fn report_loss(backup: &Index) {
    failures("verify").increment(1);
    tracing::error!(
        id = backup.id,
        "the store has lost or archived objects of the newest backup; check its lifecycle rules"
    );
}

fn audit_entry(node: &Maintenance, index: &Index, location: &str) -> AuditEntry {
    let mut entry =
        own::entry(&node.host, &node.config, "scheduled-backup", format!("backup {} to {location}", index.id));
    (entry.context.officer_ref, entry.revision) = ("schedule".into(), index.revision);
    entry
}
