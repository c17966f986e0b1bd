//! Applies shipped log segments to a restored state.

use std::path::{Path, PathBuf};

use alert_core::{
    codec,
    state::{
        Erasure,
        command::{Batch, Command, Proposal},
    },
};

use super::{BackupError, LogSegment};
use crate::{
    seam::FileSystem,
    storage::{inspect::batch_of, log::entry::proposed_at_ms, recover::next_to_apply, state::StateStore, types::Entry},
};

/// The decrypted log after a backup.
#[derive(Debug, Clone, Default)]
pub struct Replay {
    /// Files of the backup's epoch, by their first index. They may overlap. The replay ends at the first hole.
    pub segments: Vec<PathBuf>,
    /// Files that are read only for their erasures.
    pub later_segments: Vec<PathBuf>,
    /// The replay ends before the first entry after this time, in milliseconds since 1970.
    pub until_ms: Option<u64>,
    /// The replayed state has every write that was acknowledged before this time; 0 if unknown.
    pub complete_ms: u64,
    /// The highest epoch in the store.
    pub highest_epoch: u64,
}

/// The removals of personal data in the log, which a restore applies wherever the replay ends.
#[derive(Default)]
pub(super) struct Removals {
    pub erasures: Vec<Erasure>,
    /// Withdrawals of consent that were not replayed. Each keeps its caller, whose right is checked again.
    pub withdrawals: Vec<Proposal>,
}

impl Replay {
    pub(super) async fn run(&self, files: &dyn FileSystem, state: &StateStore) -> Result<Removals, BackupError> {
        let mut removals = Removals::default();
        for (number, path) in self.segments.iter().chain(&self.later_segments).enumerate() {
            let bytes = files.read(path).map_err(BackupError::io(path))?;
            let segment: LogSegment = codec::decode(&bytes).map_err(|error| invalid(path, error))?;
            let mut entries = segment.entries().map_err(|error| invalid(path, error))?;
            removals.erasures.extend(segment.erasures);
            if number < self.segments.len() {
                let next = next_to_apply(state);
                entries.retain(|entry| entry.log_id.index >= next);
                let is_due = |(index, entry): &(u64, &Entry)| {
                    entry.log_id.index == *index && proposed_at_ms(entry) <= self.until_ms.or(Some(u64::MAX))
                };
                let count = (next..).zip(&entries).take_while(is_due).count();
                state.apply(entries.drain(..count).collect()).await?;
            }
            for batch in entries.iter().filter_map(batch_of) {
                let batch: Batch = codec::decode(batch).map_err(|error| invalid(path, error))?;
                removals.withdrawals.extend(batch.proposals.into_iter().filter_map(withdrawal));
            }
            // The log's hash comparisons check the replay.
            if state.damage().is_some() {
                return Err(invalid(path, "its entries do not give the state that the cluster had"));
            }
        }
        Ok(removals)
    }
}

fn withdrawal(mut proposal: Proposal) -> Option<Proposal> {
    let command = match &mut proposal.command {
        Command::Audited { command, .. } => command,
        bare => bare,
    };
    let Command::WithdrawConsent { expected_version, .. } = command else { return None };
    *expected_version = 0;
    Some(Proposal { request: None, ..proposal })
}

fn invalid(path: &Path, reason: impl ToString) -> BackupError {
    BackupError::NotWhole { path: path.into(), reason: reason.to_string() }
}
