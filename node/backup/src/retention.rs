//! Deletes expired backups and their pieces. This is how erased data leaves a store.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
    time::Duration,
};

use crate::{
    Error, Index, Store,
    limits::{DAY_MS, PENDING_MS_MAX},
    store::{BACKUPS, PENDING, PIECES, index_name},
};

/// What retention deleted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Pruned {
    pub backups: usize,
    pub pieces: usize,
}

impl Store {
    /// Deletes the backups of every node that are more than `retention_days` older than `newest`, which was just
    /// stored. Then deletes the pieces that no backup needs. A store therefore never loses its last backup.
    ///
    /// The longest retention among each node's newest backup applies. An expired backup with a later state than
    /// `newest` is kept and reported as an error: the writer may be an empty cluster that took the place of a lost one.
    pub async fn prune(&self, newest: &Index) -> Result<Pruned, Error> {
        // A writer creates a pending index, then pieces, then the final index. In this order of reading, every listed
        // piece that is in use appears in one of the two lists of indexes.
        let pieces = self.pieces().await?;
        let pending = self.indexes(PENDING).await?;
        let complete = self.indexes(BACKUPS).await?;

        // The catalogue has the oldest state first, so each node's last entry wins.
        let mut days = BTreeMap::new();
        for index in complete.backups.iter().chain([newest]) {
            days.insert(index.node_id, index.retention_days);
        }
        let retention_ms = days.into_values().fold(0, u64::max).saturating_mul(DAY_MS);
        let mut ahead = None;
        let (mut needed, mut expired, mut pruned) = (BTreeSet::new(), Vec::new(), Pruned::default());
        for (folder, catalogue, keep_ms) in [(PENDING, &pending, PENDING_MS_MAX), (BACKUPS, &complete, retention_ms)] {
            for index in &catalogue.backups {
                let is_old = index.retention_time_ms().saturating_add(keep_ms) < newest.retention_time_ms();
                let is_ahead = folder == BACKUPS && index.position() > newest.position();
                if is_old && is_ahead {
                    ahead = Some(&index.id);
                }
                if is_old && !is_ahead {
                    expired.push(index_name(folder, &index.id));
                    pruned.backups += usize::from(folder == BACKUPS);
                } else {
                    needed.extend(index.files.iter().map(|file| file.id.as_str()));
                }
            }
        }
        self.delete(expired).await?;
        if let Some(reason) = pending.unreadable.first().or(complete.unreadable.first()) {
            return Err(Error::Corrupt(format!("retention deletes no data until this index is removed: {reason}")));
        }
        let mut unused = Vec::new();
        for ((file_id, _), names) in pieces {
            if !needed.contains(file_id.as_str()) {
                unused.extend(names);
            }
        }
        pruned.pieces = unused.len();
        self.delete(unused).await?;
        if let Some(directory) = self.directory.as_ref().map(|root| root.join(PIECES)) {
            let removed = tokio::task::spawn_blocking(move || remove_partial_files(&directory)).await;
            removed.map_err(|error| Error::Io(error.to_string()))??;
        }
        if let Some(id) = ahead {
            return Err(Error::Invalid(format!(
                "the expired backup {id} is kept, because it has a later state than the new backup {}: if this \
                 cluster was formed empty after a loss, stop it and restore (docs/backup.md)",
                newest.id
            )));
        }
        Ok(pruned)
    }
}

/// A writer that is killed leaves `NAME.age#N` in a directory store, and listings hide such files.
fn remove_partial_files(directory: &Path) -> Result<(), Error> {
    for entry in fs::read_dir(directory).map_err(Error::io(directory))?.flatten() {
        let age = || entry.metadata().ok()?.modified().ok()?.elapsed().ok();
        if entry.file_name().to_string_lossy().contains(".age#") && age() > Some(Duration::from_millis(PENDING_MS_MAX))
        {
            fs::remove_file(entry.path()).map_err(Error::io(&entry.path()))?;
        }
    }
    Ok(())
}
