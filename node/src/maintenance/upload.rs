//! Brings the archive of one audit log up to date.

use std::{io, ops::Range, path::Path};

use alert_audit::{Indexes, LogFile};
use alert_backup::{AuditWriter, Recipients, Safety, Span, Store, limits::PIECE_BYTES};
use alert_core::audit::{End, LOG_ID_FILE, first_sequence};
use alert_runtime::{health::Condition, seam::Lane};
use alert_storage::data_directory::IDENTITY;
use anyhow::{Context, ensure};

use super::{Maintenance, failures};
use crate::audit::{Held, SeamDisk};

pub struct Upload<'a> {
    node: &'a Maintenance,
    store: &'a Store,
    to: &'a Recipients,
    pub log: Held,
    /// At least one.
    files: Vec<LogFile>,
    pub writer: AuditWriter,
}

fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// Checks every record of a file. Blocks.
fn check(disk: &SeamDisk<'_>, file: &LogFile) -> io::Result<Span> {
    let blocks = Indexes::default().open(disk, file.clone(), &Default::default(), End::Whole)?.blocks();
    if file.is_indexed {
        file.read(disk, 0..file.size_bytes)?;
    }
    if blocks.first().map(|it| it.0.first_sequence) != file.first_sequence()
        || blocks.iter().skip(1).any(|it| !it.0.follows)
    {
        return Err(io::Error::other("it was renamed, or its hash chain is broken"));
    }
    let empty = Span { last_sequence: 0, min_ms: u64::MAX, max_ms: 0, size_bytes: file.size_bytes };
    Ok(blocks.iter().fold(empty, |span, (block, _)| Span {
        last_sequence: block.last_sequence,
        min_ms: span.min_ms.min(block.min_ms),
        max_ms: span.max_ms.max(block.max_ms).max(block.last_ms),
        ..span
    }))
}

impl<'a> Upload<'a> {
    /// Stores the new records of the plain files. `known` is the writer of the last round.
    pub async fn new_records(
        node: &'a Maintenance,
        store: &'a Store,
        to: &'a Recipients,
        log: Held,
        files: Vec<LogFile>,
        known: Option<AuditWriter>,
    ) -> anyhow::Result<Self> {
        let name = format!("{}-{}", log.former.as_ref().map_or(node.config.node.id, |it| it.node_id), log.log_id);
        let is_known = known.is_some();
        let writer = match known {
            Some(writer) => writer,
            None => AuditWriter::resume(store, &name).await?,
        };
        let mut this = Self { node, store, to, log, files, writer };
        if !is_known {
            this.find_branch(&name).await?;
        } else if this.files.last().is_some_and(|it| this.writer.log().stored_bytes(&name_of(&it.path)) < it.size_bytes)
        {
            ensure!(this.writer.is_current(store).await?, "{store} has lost the last upload; it will be repeated");
        }
        this.append().await?;
        // Only now and then, because a reader may have listed these objects.
        if !is_known && let Err(error) = this.writer.delete_superseded(store).await {
            tracing::warn!(%error, "failed to delete superseded objects of the audit archive");
        }
        Ok(this)
    }

    async fn on_disk<T: Send + 'static>(
        &self,
        file: &LogFile,
        work: impl FnOnce(&SeamDisk<'_>, &LogFile) -> io::Result<T> + Send + 'static,
    ) -> anyhow::Result<T> {
        let (files, own) = (self.node.host.files.clone(), file.clone());
        self.node
            .host
            .run(Lane::Read, move || work(&SeamDisk(&*files), &own))
            .await
            .with_context(|| file.path.display().to_string())
    }

    /// At least one byte of the plain form, even if the file was sealed after it was listed.
    async fn read(&self, file: &LogFile, range: Range<u64>) -> anyhow::Result<Vec<u8>> {
        self.on_disk(file, |disk, file| {
            Some(file.read(disk, range)?).filter(|it| !it.is_empty()).ok_or(io::ErrorKind::UnexpectedEof.into())
        })
        .await
    }

    /// Finds the archive that this log continues. A log that was rolled back gets a new one, so both stay readable.
    async fn find_branch(&mut self, name: &str) -> anyhow::Result<()> {
        loop {
            // Once the file of an abandoned head has left the disk, only the next branch shows that it was abandoned.
            let mut next = AuditWriter::resume(self.store, &self.writer.log().next_name()).await?;
            if next.head().is_none() && self.continues().await? {
                break;
            }
            next.inherit(self.store, self.writer.log(), &name_of(&self.files[0].path)).await?;
            self.writer = next;
        }
        let (log, files) = (self.log.clone(), self.node.host.files.clone());
        if self.writer.log().name == name {
            self.node.host.run(Lane::Read, move || log.settle_comparison(&*files)).await;
            return Ok(());
        }
        let until_ms = self.store.audit_log_begun_ms(self.writer.log()).await.unwrap_or(self.node.host.clock.wall_ms());
        // A full disk must not stop the archive that frees it. The next listing tries again.
        if let Err(error) = self.on_disk(&self.files[0], move |disk, _| log.note_rollback(disk.0, until_ms)).await {
            tracing::error!(error = format!("{error:#}"), "failed to mark an audit log as rolled back");
        }
        if self.writer.head().is_none() {
            failures("audit").increment(1);
            tracing::error!(
                archive = self.writer.log().name,
                "the audit log lacks records of its archive: starting a new archive"
            );
        }
        Ok(())
    }

    async fn continues(&self) -> anyhow::Result<bool> {
        let Some(head) = self.writer.head() else {
            return Ok(self
                .files
                .iter()
                .all(|file| self.writer.log().size_bytes(&name_of(&file.path)) <= file.size_bytes));
        };
        Ok(match self.files.iter().find(|file| name_of(&file.path) == head.file) {
            Some(file) if file.size_bytes < head.end => false,
            Some(file) => head.matches(&self.read(file, head.start..head.end).await?),
            None => head.file < name_of(&self.files[0].path),
        })
    }

    async fn append(&mut self) -> anyhow::Result<()> {
        for name in [LOG_ID_FILE, IDENTITY] {
            if self.writer.log().stored_bytes(name) == 0 {
                let file = LogFile { path: self.log.sealing.path.join(name), size_bytes: 0, is_indexed: false };
                let bytes = self.read(&file, 0..PIECE_BYTES).await?;
                self.writer.append(self.store, self.to, name, bytes).await?;
            }
        }
        for file in &self.files {
            let (name, log) = (name_of(&file.path), self.writer.log());
            if log.is_sealed(&name) || file.is_indexed && log.size_bytes(&name) == 0 && Some(file) != self.files.last()
            {
                continue;
            }
            while let start = self.writer.log().stored_bytes(&name)
                && start < file.size_bytes
            {
                let bytes = self.read(file, start..file.size_bytes.min(start + PIECE_BYTES)).await?;
                // After a failed write the file may end in a torn record, which the next start removes.
                ensure!(!self.node.health.is_raised(Condition::AuditUnwritable), "the audit log is not writable");
                self.writer.append(self.store, self.to, &name, bytes).await?;
            }
        }
        for file in &self.files {
            let name = name_of(&file.path);
            ensure!(
                self.writer.log().size_bytes(&name) <= file.size_bytes,
                "{name} is shorter than its copy in {}: the audit log has lost records",
                self.store
            );
        }
        Ok(())
    }

    /// Oldest first.
    pub fn closed_files(&self) -> Vec<LogFile> {
        self.files[..self.files.len() - 1].to_vec()
    }

    pub fn has_sealed(&self, file: &LogFile) -> bool {
        self.writer.log().is_sealed(&name_of(&file.path))
    }

    /// Stores a sealed file that the archive lacks. If the file `is_leaving`, it is stored in any form, and an existing
    /// copy is verified.
    pub async fn store_closed(&mut self, file: &LogFile, is_leaving: bool) -> anyhow::Result<()> {
        let (name, has_sealed) = (name_of(&file.path), self.has_sealed(file));
        let is_needed = match self.writer.log().span(&name) {
            Some(span) if is_leaving => {
                let stored = if has_sealed { name_of(&file.sealed_path()) } else { name.clone() };
                let safety = match span.size_bytes == file.size_bytes {
                    true => self.writer.safety(self.store, &stored, span).await?,
                    false => Safety::Lost,
                };
                // An audit archive may be meant to go to cold storage, so that is no failure.
                if safety == Safety::Lost {
                    failures("audit").increment(1);
                    tracing::error!(file = name, "the archived copy of an audit file is damaged: uploading it again");
                }
                safety != Safety::Safe
            }
            None if is_leaving => true,
            _ if has_sealed || !file.is_indexed => false,
            // An index of an earlier release is about to be rebuilt, so it waits if the records are safe.
            _ => {
                self.writer.log().stored_bytes(&name) < file.size_bytes
                    || self.on_disk(file, |disk, file| Ok(file.has_current_index(disk))).await?
            }
        };
        if !is_needed {
            return Ok(());
        }
        ensure!(file.is_indexed || !has_sealed, "the sealed copy of {name} is damaged, and the file is not sealed yet");
        let read = |disk: &SeamDisk<'_>, file: &LogFile| {
            let whole = |path: &Path| io::Result::Ok((name_of(path), disk.0.read(path)?));
            let parts = match file.is_indexed {
                true => vec![whole(&file.sealed_path())?, whole(&file.index_path())?],
                false => vec![(name_of(&file.path), file.read(disk, 0..file.size_bytes)?)],
            };
            Ok((parts, check(disk, file)?))
        };
        let (parts, span) = self.on_disk(file, read).await?;
        Ok(self.writer.put_closed(self.store, self.to, &parts, span).await?)
    }

    pub async fn evict(&self, file: LogFile) -> anyhow::Result<()> {
        let sealing = self.log.sealing.clone();
        self.on_disk(&file, move |disk, file| sealing.remove(disk.0, file)).await?;
        tracing::info!(file = %file.path.display(), "deleted an archived audit file to free space");
        Ok(())
    }

    /// Keeps the open file of a quiet node from growing by one object a round.
    pub async fn merge_ranges(&mut self) -> anyhow::Result<()> {
        let file = &self.files[self.files.len() - 1];
        let Some(range) = self.writer.fragmented(&name_of(&file.path)) else { return Ok(()) };
        let bytes = self.read(file, range.clone()).await?;
        self.on_disk(file, check).await?;
        Ok(self.writer.put_verified(self.store, self.to, &name_of(&file.path), range.start, &bytes).await.map(drop)?)
    }

    /// Names records that have left the disk and the archive, but are not retired.
    pub fn lost(&self, retired_ms: u64) -> Option<String> {
        let (log, first) = (self.writer.log(), &self.files[0]);
        let (mut next, mut next_ms) = (first.first_sequence()?, log.span(&name_of(&first.path)).map(|it| it.min_ms));
        for name in log.files().into_iter().rev().skip_while(|it| *it >= name_of(&first.path)) {
            // A file without a manifest was retired.
            let span = log.span(&name)?;
            if span.last_sequence + 1 != next {
                break;
            }
            (next, next_ms) = (first_sequence(&name)?, Some(span.min_ms));
        }
        (next > 1 && next_ms.unwrap_or(0) >= retired_ms).then(|| {
            format!(
                "the archive {} lacks records before {next} that have left the disk; check the store's expiry rules",
                log.name
            )
        })
    }
}
