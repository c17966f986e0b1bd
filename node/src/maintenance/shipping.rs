//! Copies every audit log that a node holds to a store. The local disk is then a cache: when it runs short of space,
//! the oldest files are verified in the store and deleted.

use std::{collections::BTreeMap, path::PathBuf, sync::Arc, time::Duration};

use alert_backup::{AuditWriter, Recipients};
use alert_core::state::read_retirement;
use alert_runtime::{
    backend::AuditBackend,
    health::{Condition, Duty, Phase, Round},
    limits::reserve_bytes,
    seam::Lane,
};
use anyhow::{Context, anyhow};
use tokio::time::Instant;

use super::{Maintenance, destination::Destination, failures, upload::Upload};
use crate::audit::{AuditLog, space::file_bytes};

/// After this time the archive is listed again, so that its holes are filled and superseded objects are deleted.
const LISTING_INTERVAL: Duration = Duration::from_secs(3600);
/// Between two rounds over all files, whose cost grows with their number, a round copies only the open file.
const ALL_FILES_INTERVAL: Duration = Duration::from_secs(10);
/// The pause while there is more to do at once.
const SHORT_PAUSE: Duration = Duration::from_millis(250);
/// After this time in a round, new records go before the upload of another sealed file.
const BACKLOG_TIME_MAX: Duration = Duration::from_secs(1);
/// After each failed upload of a whole file, twice as many rounds pass before the next, up to this.
const SKIPPED_ROUNDS_MAX: u32 = 2048;

/// It also deletes retired files, once they are archived.
pub struct Archiver {
    node: Arc<Maintenance>,
    audit: Arc<AuditLog>,
    destination: Destination,
    recipients: Recipients,
    /// By log id. After a failure the next round asks the store what it has.
    writers: BTreeMap<String, AuditWriter>,
    /// By log id: the last error in storing a whole file, the rounds to skip, and how many of them are left.
    backoffs: BTreeMap<String, (String, u32, u32)>,
    retired_ms: u64,
    listed_at: Instant,
    /// When a round last left nothing to do for any file, and the file that was open then.
    settled: Option<(Instant, PathBuf)>,
}

impl Duty<()> for Archiver {
    async fn round(&mut self, (): &()) -> Round {
        let node = self.node.clone();
        if node.gate.is_closed() {
            return Some(node.config.backup.audit_interval());
        }
        let began = Instant::now();
        let copy = async { anyhow::Ok(self.copy_open_file().await? || self.copy().await?) };
        let is_done = copy.await.inspect_err(|error| node.report_failure(Condition::ArchiveFailed, error)).ok()?;
        Some(if is_done { node.config.backup.audit_interval().saturating_sub(began.elapsed()) } else { SHORT_PAUSE })
    }
}

impl Archiver {
    pub fn new(node: Arc<Maintenance>, audit: Arc<AuditLog>, destination: Destination, recipients: Recipients) -> Self {
        failures("audit").increment(0);
        for log in audit.held().iter().filter(|it| !it.log_id.is_empty() && !node.gate.is_closed()) {
            log.require_comparison(node.host.clock.wall_ms());
        }
        let (writers, backoffs) = Default::default();
        Self {
            node,
            audit,
            destination,
            recipients,
            writers,
            backoffs,
            retired_ms: 0,
            listed_at: Instant::now(),
            settled: None,
        }
    }

    /// Returns false, and has stored nothing, if a round over all files is due.
    async fn copy_open_file(&mut self) -> anyhow::Result<bool> {
        let Some((settled_at, open)) = self.settled.take().filter(|it| it.0.elapsed() < ALL_FILES_INTERVAL) else {
            return Ok(false);
        };
        let (node, log) = (&*self.node, self.audit.held().into_iter().next_back().context("there is no audit log")?);
        let (begun_ms, file) = (node.host.clock.wall_ms(), self.audit.files(&log).await?.pop());
        let Some(file) = file.filter(|it| it.path == open) else { return Ok(false) };
        if self.lacks_space().await? {
            return Ok(false);
        }
        let Some(store) = self.destination.open(node).await? else { return Ok(false) };
        let Some(writer) = self.writers.remove(&log.log_id) else { return Ok(false) };
        let upload = Upload::new_records(node, &store, &self.recipients, log, vec![file], Some(writer)).await?;
        self.check_mount().await?;
        self.writers.insert(upload.log.log_id, upload.writer);
        node.shipped_ms.send_replace(Some(begun_ms));
        self.settled = Some((settled_at, open));
        Ok(true)
    }

    /// Returns false if there is more to do.
    async fn copy(&mut self) -> anyhow::Result<bool> {
        let (node, to) = (self.node.clone(), self.recipients.clone());
        let (begun_ms, retirement) = (node.host.clock.wall_ms(), read_retirement(&node.storage.state.read()?)?);
        let retired_ms = retirement.map_or(0, |it| it.before_ms);
        let mut writers = std::mem::take(&mut self.writers);
        if self.listed_at.elapsed() >= LISTING_INTERVAL || retired_ms > self.retired_ms {
            writers.clear();
            self.listed_at = Instant::now();
        }
        for log in self.audit.held().into_iter().filter(|it| !it.is_settled()).collect::<Vec<_>>() {
            let files = node.host.files.clone();
            node.host.run(Lane::Read, move || log.mark_pending(&*files)).await;
        }
        let Some(store) = self.destination.open(&node).await? else { return Ok(false) };
        let (mut uploads, mut result, mut open) = (Vec::new(), Ok(()), None);
        // The current log goes first, and the failure of one log does not stop the others.
        for log in self.audit.held().into_iter().rev().filter(|it| !it.log_id.is_empty()).collect::<Vec<_>>() {
            let files = match self.audit.files(&log).await {
                Err(error) if log.former.is_some() && error.kind() == std::io::ErrorKind::NotFound => {
                    // Queries report the whole log as missing.
                    let files = node.host.files.clone();
                    node.host.run(Lane::Read, move || log.settle_comparison(&*files)).await;
                    continue;
                }
                Err(error) => {
                    result = result.and(Err(error.into()));
                    continue;
                }
                Ok(files) => files,
            };
            if let Some(last) = files.last() {
                open = open.or(log.former.is_none().then(|| last.path.clone()));
                let known = writers.remove(&log.log_id);
                result = result
                    .and(Upload::new_records(&node, &store, &to, log, files, known).await.map(|it| uploads.push(it)));
            }
        }
        let (mut is_done, mut lost, began) = (true, None, Instant::now());
        while let Some(mut upload) = uploads.pop() {
            match self.store_files_or_back_off(&mut upload, began).await {
                Ok(has_all) => is_done &= has_all,
                Err(error) => result = result.and(Err(error)),
            }
            lost = lost.or(upload.lost(retired_ms));
            self.writers.insert(upload.log.log_id, upload.writer);
        }
        node.health.set(Condition::ArchiveIncomplete, lost);
        result?;
        self.check_mount().await.inspect_err(|_| self.writers.clear())?;
        node.report_success(Condition::ArchiveFailed);
        if is_done {
            if retired_ms > self.retired_ms {
                self.audit.retire(retired_ms).await?;
                self.retired_ms = retired_ms;
            }
            node.shipped_ms.send_replace(Some(begun_ms));
            self.settled = open.map(|path| (Instant::now(), path));
        }
        Ok(is_done)
    }

    /// A mount may drop during an upload.
    async fn check_mount(&self) -> anyhow::Result<()> {
        self.destination.open(&self.node).await?.map(drop).context("the store has lost its marker")
    }

    async fn store_files_or_back_off(&mut self, upload: &mut Upload<'_>, began: Instant) -> anyhow::Result<bool> {
        if let Some((error, _, left @ 1..)) = self.backoffs.get_mut(&upload.log.log_id) {
            *left -= 1;
            return Err(anyhow!(error.clone()));
        }
        let rounds = self.backoffs.remove(&upload.log.log_id).map_or(1, |(_, it, _)| SKIPPED_ROUNDS_MAX.min(2 * it));
        self.store_files(upload, began).await.inspect_err(|error| {
            if error.is::<alert_backup::Error>() {
                self.backoffs.insert(upload.log.log_id.clone(), (format!("{error:#}"), rounds, rounds - 1));
            }
        })
    }

    /// Frees space, and then stores sealed files. A damaged file does not stop the others.
    async fn store_files(&self, upload: &mut Upload<'_>, began: Instant) -> anyhow::Result<bool> {
        let (mut result, mut lacks_space) = (Ok(true), !self.node.health.stopping(Phase::Shipping).is_cancelled());
        for file in upload.closed_files() {
            if began.elapsed() > BACKLOG_TIME_MAX && result.is_ok() && !upload.has_sealed(&file) {
                return Ok(false);
            }
            lacks_space = lacks_space && self.lacks_space().await?;
            match upload.store_closed(&file, lacks_space).await {
                Ok(()) if lacks_space => {
                    self.check_mount().await?;
                    upload.evict(file).await?;
                }
                Ok(()) => {}
                Err(error) if error.is::<alert_backup::Error>() => return Err(error),
                Err(error) => result = Err(error),
            }
        }
        upload.merge_ranges().await.and(result)
    }

    /// Leaves room to seal a file, and to outlast a short failure of the store.
    async fn lacks_space(&self) -> anyhow::Result<bool> {
        let usage = self.audit.disk_usage().await?;
        let reserve = reserve_bytes(self.node.config.storage.disk_reserve_mib, usage.size_bytes);
        Ok(usage.free_bytes < 2 * reserve + 4 * file_bytes(usage.size_bytes))
    }
}
