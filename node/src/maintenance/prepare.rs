//! Builds and verifies a snapshot for a backup, and encrypts its pieces. No plaintext leaves this module.

use std::{fmt::Display, sync::Arc, time::Duration};

use alert_backup::{Index, IndexFile, Recipients, Signed, SigningKey, Source, limits::PIECE_BYTES};
use alert_core::alert::time::iso_text;
use alert_runtime::{
    backend::{AdminBackend, AdminError, BoxFuture, Deadline, Store},
    net::Transport,
    seam::Host,
};
use alert_storage::{
    backup::{Export, Inspection},
    engine::Engines,
};

use super::Setup;
use crate::cluster::Admin;

/// How long building a snapshot may take. It computes the checksums of all new files.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(3600);

/// Prepares the backups of one node.
pub struct Preparer {
    admin: Admin,
    engines: Arc<dyn Engines>,
    transport: Arc<Transport>,
    host: Host,
    recipients: Recipients,
    /// The fields that all indexes of this node share.
    template: Index,
    /// Only one verification runs at a time, so that backups use at most one core for it.
    verifying: tokio::sync::Mutex<()>,
}

/// A verified snapshot and its index.
pub struct Prepared {
    pub index: Index,
    export: Arc<Export>,
    host: Host,
    recipients: Recipients,
}

/// Stops the verification when its task is cancelled.
struct AbortOnDrop(Arc<Inspection>);

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}

impl Preparer {
    pub fn new(Setup { config, transport, engines, .. }: &Setup, admin: Admin, recipients: Recipients) -> Self {
        let template = Index {
            format: Index::FORMAT,
            cluster_id: config.node.cluster_id.clone(),
            node_id: config.node.id,
            retention_days: config.backup.days_kept(),
            recipients: recipients.texts(),
            ..Index::default()
        };
        let (host, transport, engines) = (admin.node.host().clone(), transport.clone(), engines.clone());
        Self { admin, engines, transport, host, recipients, template, verifying: tokio::sync::Mutex::default() }
    }

    /// Builds a snapshot with every acknowledged write, and verifies it. Without a quorum it fails if `needs_quorum`,
    /// and otherwise marks the backup.
    pub async fn prepare(&self, needs_quorum: bool) -> Result<Prepared, String> {
        let _verifying = self.verifying.lock().await;
        if let Some(reason) = self.admin.node.health().refusal() {
            return Err(format!("this node takes no backup, because {reason}"));
        }
        let taken_ms = self.host.clock.wall_ms();
        let built = self.admin.trigger_snapshot(Deadline::now() + SNAPSHOT_TIMEOUT).await;
        let without_quorum = built.map_err(|error| error.to_string())?.answer.is_some_and(|it| it.without_quorum);
        if without_quorum && needs_quorum {
            return Err("no quorum confirms that this node's state is current".into());
        }
        let checkpoint = self.admin.node.storage().checkpoints.newest().ok_or("this node has no snapshot")?;
        let engines = self.engines.clone();
        let guard = AbortOnDrop(Arc::new(blocking(&self.host, move || Inspection::open(&*engines, checkpoint)).await?));
        let (inspection, files) = (Arc::clone(&guard.0), Arc::clone(&self.host.files));
        let export = blocking(&self.host, move || inspection.verify(&*files, PIECE_BYTES as usize)).await?;

        let time: String = iso_text(taken_ms).chars().take(19).filter(char::is_ascii_alphanumeric).collect();
        let mut index = Index {
            id: format!("{time}Z-{}-{}", self.template.node_id, self.host.random_hex(3)),
            epoch: export.epoch,
            log_index: export.taken.log_index,
            revision: export.taken.revision,
            alerts: export.taken.alerts,
            taken_ms,
            state_ms: export.taken.at_ms,
            without_quorum,
            lineage: self.admin.node.topology().lineage,
            last_erasure_ms: Some(export.last_erasure_ms),
            ..self.template.clone()
        };
        for file in &export.files {
            let id = index.file_id(&file.checksum);
            index.files.push(IndexFile { name: file.name.clone(), size_bytes: file.size_bytes, id });
        }
        let index = index.signed(&SigningKey::derive(&self.transport.token_key(&self.template.cluster_id)));
        Ok(Prepared { index, export: Arc::new(export), host: self.host.clone(), recipients: self.recipients.clone() })
    }
}

impl Prepared {
    /// Reads a piece and encrypts it to the node's recipients.
    pub async fn encrypted_piece(&self, file: u32, piece: u32) -> Result<Vec<u8>, AdminError> {
        let (export, files, keys) = (Arc::clone(&self.export), Arc::clone(&self.host.files), self.recipients.clone());
        let read = move || {
            let plaintext = export.read(&*files, file as usize, piece as usize);
            plaintext.map(|found| found.map(|bytes| keys.encrypt(&bytes)))
        };
        let found = blocking(&self.host, read).await.map_err(AdminError::Failed)?;
        found.ok_or_else(|| AdminError::Invalid(format!("the backup has no piece {piece} of file {file}")))
    }
}

impl Source for Prepared {
    fn piece(&self, file: u32, piece: u32) -> BoxFuture<'_, Result<Vec<u8>, alert_backup::Error>> {
        Box::pin(async move {
            self.encrypted_piece(file, piece).await.map_err(|error| alert_backup::Error::Io(error.to_string()))
        })
    }
}

/// Runs `work` on a blocking thread.
async fn blocking<T: Send + 'static, E: Display + Send + 'static>(
    host: &Host,
    work: impl FnOnce() -> Result<T, E> + Send + 'static,
) -> Result<T, String> {
    host.run_low_priority(work).await.map_err(|error| error.to_string())
}
