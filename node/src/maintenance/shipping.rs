//! Copies the durable part of the audit log to a store, so that it outlives the node.

use std::{io, path::Path, sync::Arc};

use alert_backup::{AuditWriter, Recipients, limits::PIECE_BYTES};
use alert_core::audit::LOG_ID_FILE;

use super::{Maintenance, failures, prepare::blocking, settings::open_store};
use crate::audit::AuditLog;

/// The files that identify an audit directory.
const IDENTITY_FILES: [&str; 2] = [LOG_ID_FILE, "identity.json"];

/// Runs until the node stops, and copies once more then.
pub async fn run(node: Arc<Maintenance>, audit: Arc<AuditLog>, location: String, recipients: Recipients) {
    let (failures, mut writer) = (failures("audit"), None);
    loop {
        let (is_last, begun_ms) = (node.stopping.is_cancelled(), node.host.clock.wall_ms());
        match ship(&node, &audit, &location, &recipients, &mut writer).await {
            Ok(()) => node.shipped_ms.send_modify(|at_ms| *at_ms = Some(begun_ms)),
            Err(error) => {
                failures.increment(1);
                tracing::error!(error, "failed to copy the audit log to its store");
            }
        }
        if is_last {
            return;
        }
        node.stopping.run_until_cancelled(tokio::time::sleep(node.config.backup.audit_interval())).await;
    }
}

async fn ship(
    node: &Maintenance,
    audit: &AuditLog,
    location: &str,
    recipients: &Recipients,
    writer: &mut Option<AuditWriter>,
) -> Result<(), String> {
    let store = open_store(&node.config.backup, location).await?;
    let (_, written) = audit.written().await.map_err(|error| error.to_string())?;
    if written.is_empty() {
        return Ok(());
    }
    let directory = &node.config.storage.audit_directory;
    let log_id = read(node, &directory.join(LOG_ID_FILE), 0, PIECE_BYTES).await?;
    let log = format!("{}-{}", node.config.node.id, String::from_utf8_lossy(&log_id).trim());
    let writer = match writer {
        Some(writer) if writer.log() == log => writer,
        _ => writer.insert(AuditWriter::resume(&store, &log).await.map_err(|error| error.to_string())?),
    };
    for name in IDENTITY_FILES {
        if writer.stored_bytes(name) == 0 {
            let bytes = read(node, &directory.join(name), 0, PIECE_BYTES).await?;
            writer.append(&store, recipients, name, bytes).await.map_err(|error| error.to_string())?;
        }
    }
    let mut outcome = Ok(());
    for file in written {
        let name = file.path.file_name().unwrap_or_default().to_string_lossy();
        if writer.stored_bytes(&name) > file.size_bytes {
            outcome = Err(format!("{name} is shorter than its copy in {store}: the audit log has lost records"));
        }
        while let start = writer.stored_bytes(&name)
            && start < file.size_bytes
        {
            let bytes = read(node, &file.path, start, PIECE_BYTES.min(file.size_bytes - start)).await?;
            // After a failed write the file may end in a torn record, which the next start removes.
            if audit.failure().borrow().is_some() {
                return Err("the audit log is not writable".into());
            }
            writer.append(&store, recipients, &name, bytes).await.map_err(|error| error.to_string())?;
        }
    }
    outcome
}

/// Reads at least one byte, and at most `length`.
async fn read(node: &Maintenance, path: &Path, offset: u64, length: u64) -> Result<Vec<u8>, String> {
    let (files, owned) = (Arc::clone(&node.host.files), path.to_owned());
    let read = move || match files.read_at(&owned, offset, length as usize)? {
        bytes if bytes.is_empty() => Err(io::Error::from(io::ErrorKind::UnexpectedEof)),
        bytes => Ok(bytes),
    };
    blocking(read).await.map_err(|error| format!("{}: {error}", path.display()))
}
