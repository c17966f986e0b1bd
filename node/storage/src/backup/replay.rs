//! Applies shipped log segments to a restored state.

use std::path::{Path, PathBuf};

use alert_core::{codec, state::Erasure};
use alert_runtime::seam::FileSystem;

use super::{BackupError, LogSegment};
use crate::{log::entry::proposed_at_ms, recover::next_to_apply, state::StateStore, types::Entry};

/// The decrypted log after a backup.
#[derive(Debug, Clone, Default)]
pub struct Replay {
    /// Files of the backup's epoch, by their first index. They may overlap. The replay ends at the first hole.
    pub segments: Vec<PathBuf>,
    /// Files of the backup's epoch that are repeated, after which the content of alerts returns to the backup.
    pub later_segments: Vec<PathBuf>,
    /// The same for each other epoch.
    pub other_epochs: Vec<Vec<PathBuf>>,
    /// True if the files hold every later entry that the store knows of.
    pub is_complete: bool,
    pub choices: super::Choices,
    /// The replay ends before the first entry after this time, in milliseconds since 1970.
    pub until_ms: Option<u64>,
    /// The replayed state has every write that was acknowledged before this time; 0 if unknown.
    pub complete_ms: u64,
    /// The highest epoch in the store.
    pub highest_epoch: u64,
}

impl Replay {
    /// Returns the erasures of the segments that it applies whole, and the remaining segments.
    pub(super) async fn run(
        &self,
        files: &dyn FileSystem,
        state: &StateStore,
    ) -> Result<(Vec<Erasure>, &[PathBuf]), BackupError> {
        let mut erasures = Vec::new();
        for (number, path) in self.segments.iter().enumerate() {
            let (segment, next) = (read(files, path)?, next_to_apply(state));
            let mut entries = segment.entries().map_err(|error| invalid(path, error))?;
            entries.retain(|entry| entry.log_id.index >= next);
            let is_due = |(index, entry): &(u64, &Entry)| {
                entry.log_id.index == *index && proposed_at_ms(entry) <= self.until_ms.or(Some(u64::MAX))
            };
            let count = (next..).zip(&entries).take_while(is_due).count();
            state.apply(entries.drain(..count).collect()).await?;
            // The log's hash comparisons check the replay.
            if state.damage().is_some() {
                return Err(invalid(path, "its entries do not give the state that the cluster had"));
            }
            if !entries.is_empty() {
                return Ok((erasures, &self.segments[number..]));
            }
            erasures.extend(segment.erasures);
        }
        Ok((erasures, &[]))
    }
}

pub(super) fn read(files: &dyn FileSystem, path: &Path) -> Result<LogSegment, BackupError> {
    codec::decode(&files.read(path).map_err(BackupError::io(path))?).map_err(|error| invalid(path, error))
}

fn invalid(path: &Path, reason: impl ToString) -> BackupError {
    BackupError::NotWhole { path: path.into(), reason: reason.to_string() }
}
