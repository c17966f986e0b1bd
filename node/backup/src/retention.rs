//! Deletes expired backups and their pieces. This is how erased data leaves a store.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
    time::Duration,
};

use crate::{
    Error, Index, Segment, Store,
    limits::{DAY_MS, ERASURE_DELAY_MS, KEPT_BACKUPS_MIN, PENDING_MS_MAX},
    log::LOG,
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
    ///
    /// The last [`KEPT_BACKUPS_MIN`] backups stay for up to twice as long, unless they may hold an erased alert. Log
    /// segments stay while an earlier backup of their epoch does.
    pub async fn prune(&self, newest: &Index) -> Result<Pruned, Error> {
        // A writer creates a pending index, then pieces, then the final index. In this order of reading, every listed
        // piece that is in use appears in one of the two lists of indexes.
        let pieces = self.pieces().await?;
        let segments = self.list(LOG).await?;
        let mut pending = self.indexes(PENDING).await?;
        let complete = self.indexes(BACKUPS).await?;
        // The pending index of a complete backup holds no personal data, and a store may refuse to delete it yet.
        let finished = pending.backups.extract_if(.., |it| complete.backups.iter().any(|done| done.id == it.id));
        let _ = self.delete(finished.map(|it| index_name(PENDING, &it.id)).collect()).await;

        // The catalogue has the oldest state first, so each node's last entry wins.
        let mut days = BTreeMap::new();
        for index in complete.backups.iter().chain([newest]) {
            days.insert(index.node_id, index.retention_days);
        }
        let retention_ms = days.into_values().fold(0, u64::max).saturating_mul(DAY_MS);
        let is_older =
            |index: &Index, age_ms: u64| index.retention_time_ms().saturating_add(age_ms) < newest.retention_time_ms();
        let is_spared = |index: &Index| {
            complete.backups.iter().rev().take(KEPT_BACKUPS_MIN).any(|last| last.id == index.id)
                && !is_older(index, retention_ms.saturating_mul(2))
                && newest.last_erasure_ms.is_some_and(|at_ms| at_ms.saturating_add(ERASURE_DELAY_MS) < index.state_ms)
        };
        let (mut ahead, mut cold, mut oldest_kept) = (None, None, BTreeMap::new());
        let (mut needed, mut expired, mut pruned) = (BTreeSet::new(), Vec::new(), Pruned::default());
        for (folder, catalogue, keep_ms) in [(PENDING, &pending, PENDING_MS_MAX), (BACKUPS, &complete, retention_ms)] {
            for it in &catalogue.cold {
                if it.taken_ms.saturating_add(keep_ms) < newest.retention_time_ms() {
                    expired.push(index_name(folder, &it.id));
                    pruned.backups += usize::from(folder == BACKUPS);
                } else {
                    cold = Some(&it.problem);
                }
            }
            for index in &catalogue.backups {
                let is_old = is_older(index, keep_ms) && !is_spared(index);
                // With a lineage, a later epoch is an abandoned fork of this cluster.
                let is_fork = index.epoch != newest.epoch && !index.lineage.is_empty();
                let is_ahead = folder == BACKUPS && !is_fork && index.position() > newest.position();
                if is_old && is_ahead {
                    ahead = Some(&index.id);
                }
                if is_old && !is_ahead {
                    expired.push(index_name(folder, &index.id));
                    pruned.backups += usize::from(folder == BACKUPS);
                } else {
                    let oldest = oldest_kept.entry(index.epoch).or_insert(index.log_index);
                    *oldest = index.log_index.min(*oldest);
                    needed.extend(index.files.iter().map(|file| file.id.as_str()));
                }
            }
        }
        // A refusal must not keep the data that the store does let go.
        let deleted = self.delete(expired).await;
        if let Some(reason) = pending.unreadable.first().or(complete.unreadable.first()) {
            return Err(Error::Corrupt(format!("retention deletes no data until this index is removed: {reason}")));
        }
        if let Some(problem) = cold {
            return Err(Error::Cold(format!("retention deletes no data until this index expires: {problem}")));
        }
        let mut unused = Vec::new();
        for ((file_id, _), names) in pieces {
            if !needed.contains(file_id.as_str()) {
                unused.extend(names);
            }
        }
        pruned.pieces = unused.len();
        let is_unused = |segment: &Segment| oldest_kept.get(&segment.epoch).is_none_or(|it| segment.last_index <= *it);
        unused.extend(segments.into_iter().filter_map(Segment::parse).filter(is_unused).map(|segment| segment.name));
        let deleted = deleted.and(self.delete(unused).await);
        if let Some(directory) = self.directory.clone() {
            let remove = move || {
                let epochs = fs::read_dir(directory.join(LOG)).into_iter().flatten().flatten().map(|it| it.path());
                epochs
                    .filter(|it| it.is_dir())
                    .chain([directory.join(PIECES)])
                    .try_for_each(|it| remove_partial_files(&it))
            };
            let removed = tokio::task::spawn_blocking(remove).await;
            removed.map_err(|error| Error::Io(error.to_string()))??;
        }
        if let Some(id) = ahead {
            return Err(Error::Invalid(format!(
                "the expired backup {id} is kept, because it has a later state than the new backup {}: if this \
                 cluster was formed empty after a loss, stop it and restore (docs/recovery.md)",
                newest.id
            )));
        }
        deleted.map(|()| pruned)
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
