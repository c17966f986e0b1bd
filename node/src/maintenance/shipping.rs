//! Copies the durable part of the audit log to a store, so that it outlives the node.

use std::{io, path::Path, sync::Arc};

use alert_audit::LogFile;
use alert_backup::{AuditWriter, Recipients, Store, limits::PIECE_BYTES};
use alert_core::{audit::LOG_ID_FILE, state::read_retirement};
use anyhow::{anyhow, ensure};

use super::{Maintenance, destination::Destination, failures};
use crate::{
    audit::{AuditLog, SeamDisk},
    backend::AuditBackend,
    health::{Condition, Duty, Round},
    seam::Lane,
};

/// The files that identify an audit directory.
const IDENTITY_FILES: [&str; 2] = [LOG_ID_FILE, "identity.json"];
/// After this many rounds the archive is listed again, so that its holes are filled.
const ROUNDS_PER_LISTING: u32 = 360;

/// It also deletes retired files, once they are archived.
pub struct Archiver {
    node: Arc<Maintenance>,
    audit: Arc<AuditLog>,
    destination: Destination,
    recipients: Recipients,
    /// `None` after a failure: the next round then asks the store what it has.
    writer: Option<AuditWriter>,
    retired_ms: u64,
    rounds: u32,
}

impl Duty<()> for Archiver {
    async fn round(&mut self, (): &()) -> Round {
        let (node, begun_ms) = (self.node.clone(), self.node.host.clock.wall_ms());
        if !node.gate.is_closed() {
            self.rounds = (self.rounds + 1) % ROUNDS_PER_LISTING;
            self.writer.take_if(|_| self.rounds == 0);
            self.copy().await.inspect_err(|error| node.report_failure(Condition::ArchiveFailed, error)).ok()?;
            node.report_success(Condition::ArchiveFailed);
            node.shipped_ms.send_replace(Some(begun_ms));
        }
        Some(node.config.backup.audit_interval())
    }
}

fn name_of(file: &LogFile) -> String {
    file.path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

impl Archiver {
    pub fn new(node: Arc<Maintenance>, audit: Arc<AuditLog>, destination: Destination, recipients: Recipients) -> Self {
        failures("audit").increment(0);
        Self { node, audit, destination, recipients, writer: None, retired_ms: 0, rounds: 0 }
    }

    async fn copy(&mut self) -> anyhow::Result<()> {
        let retirement = read_retirement(&self.node.storage.state.read()?)?;
        let retire_ms = retirement.map(|it| it.before_ms).filter(|before_ms| *before_ms > self.retired_ms);
        let known = self.writer.take().filter(|_| retire_ms.is_none());
        let (_, written) = self.audit.written().await?;
        if written.is_empty() {
            return Ok(());
        }
        let store = self.destination.for_audit().await?;
        let log_id =
            read(&self.node, &self.node.config.storage.audit_directory.join(LOG_ID_FILE), 0, PIECE_BYTES).await?;
        let log = format!("{}-{}", self.node.config.node.id, String::from_utf8_lossy(&log_id).trim());
        let mut writer = match known.filter(|writer| writer.log().starts_with(&log)) {
            Some(writer) => {
                ensure!(writer.is_current(&store).await?, "{store} has lost the last upload; it will be repeated");
                writer
            }
            None => self.resume(&store, &log, &written).await?,
        };
        self.upload(&store, &mut writer, &written).await?;
        // A mount may have dropped meanwhile.
        self.destination.for_audit().await?;
        if let Some(before_ms) = retire_ms {
            self.audit.retire(before_ms).await?;
            self.retired_ms = before_ms;
        }
        self.writer = Some(writer);
        Ok(())
    }

    /// Finds the archive that this log continues. A log that was rolled back gets a new one, so both stay readable.
    async fn resume(&self, store: &Store, log: &str, written: &[LogFile]) -> anyhow::Result<AuditWriter> {
        let (mut writer, mut branch) = (AuditWriter::resume(store, log).await?, 1);
        while !self.continues(&writer, written).await? {
            branch += 1;
            writer = AuditWriter::resume(store, &format!("{log}-{branch}")).await?;
        }
        if branch > 1 && writer.head().is_none() {
            failures("audit").increment(1);
            tracing::error!(
                archive = writer.log(),
                "the audit log lacks records of its archive: starting a new archive"
            );
        }
        Ok(writer)
    }

    async fn continues(&self, writer: &AuditWriter, written: &[LogFile]) -> anyhow::Result<bool> {
        let Some(head) = writer.head() else {
            return Ok(written.iter().all(|file| writer.stored_bytes(&name_of(file)) <= file.size_bytes));
        };
        Ok(match written.iter().find(|file| name_of(file) == head.file) {
            Some(file) if file.size_bytes < head.end => false,
            Some(file) => {
                head.matches(&read(&self.node, &file.path, head.start, head.end.saturating_sub(head.start)).await?)
            }
            None => head.file < name_of(&written[0]),
        })
    }

    async fn upload(&self, store: &Store, writer: &mut AuditWriter, written: &[LogFile]) -> anyhow::Result<()> {
        for name in IDENTITY_FILES {
            if writer.stored_bytes(name) == 0 {
                let bytes =
                    read(&self.node, &self.node.config.storage.audit_directory.join(name), 0, PIECE_BYTES).await?;
                writer.append(store, &self.recipients, name, bytes).await?;
            }
        }
        for file in written {
            let name = name_of(file);
            while let start = writer.stored_bytes(&name)
                && start < file.size_bytes
            {
                let bytes = read(&self.node, &file.path, start, PIECE_BYTES.min(file.size_bytes - start)).await?;
                // After a failed write the file may end in a torn record, which the next start removes.
                ensure!(!self.node.health.is_raised(Condition::AuditUnwritable), "the audit log is not writable");
                writer.append(store, &self.recipients, &name, bytes).await?;
            }
        }
        let cut = written.iter().find(|file| writer.stored_bytes(&name_of(file)) > file.size_bytes).map(name_of);
        cut.map_or(Ok(()), |name| {
            Err(anyhow!("{name} is shorter than its copy in {store}: the audit log has lost records"))
        })
    }
}

/// Reads at least one byte, and at most `length`.
async fn read(node: &Maintenance, path: &Path, offset: u64, length: u64) -> anyhow::Result<Vec<u8>> {
    // The file may have been sealed since it was listed.
    let (files, file) = (Arc::clone(&node.host.files), LogFile { path: path.into(), size_bytes: 0, is_indexed: false });
    let read = move || match file.read(&SeamDisk(&*files), offset..offset + length)? {
        bytes if bytes.is_empty() => Err(io::Error::from(io::ErrorKind::UnexpectedEof)),
        bytes => Ok(bytes),
    };
    node.host.run(Lane::Read, read).await.map_err(|error| anyhow!("{}: {error}", path.display()))
}
