//! The plaintext of a shipped log segment.

use std::{io, ops::RangeInclusive};

use alert_core::{
    codec,
    state::{Erasure, read_erasures_after},
};
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use crate::{
    log::{LogError, LogStore, entry},
    state::StateView,
    types::Entry,
};

/// A segment ends with the entry that reaches this size.
const SEGMENT_BYTES: usize = 8 << 20;

/// Consecutive committed entries; at least one.
#[derive(Clone, Serialize, Deserialize)]
pub struct LogSegment {
    first_index: u64,
    /// In the format of [`entry`], without the chain of checksums.
    entries: Vec<ByteBuf>,
    /// The erasures that took effect. An `Erase` among the entries may have been rejected.
    pub(super) erasures: Vec<Erasure>,
}

impl LogSegment {
    /// The next entries after `index` that `view` has applied, and its erasures after `revision`. Returns `None` if the
    /// log no longer has the first of them.
    pub async fn read(log: &LogStore, view: &StateView, index: u64, revision: u64) -> io::Result<Option<Self>> {
        if !leads_up_to(log, view).await? {
            return Ok(None);
        }
        let (first_index, applied) = (index + 1, view.position().applied_index().unwrap_or(0));
        let entries = log.reader().read(first_index, applied + 1, SEGMENT_BYTES).await?;
        if entries.first().is_none_or(|first| first.log_id.index != first_index) {
            return Ok(None);
        }
        Ok(Some(Self::of(&entries, read_erasures_after(view, revision).map_err(io::Error::other)?)))
    }

    pub(super) fn of(entries: &[Entry], erasures: Vec<Erasure>) -> Self {
        let first_index = entries[0].log_id.index;
        Self { first_index, entries: entries.iter().map(|it| entry::encode(it, 0).0.into()).collect(), erasures }
    }

    /// The indexes of its entries.
    pub fn indexes(&self) -> RangeInclusive<u64> {
        self.first_index..=self.first_index + self.entries.len() as u64 - 1
    }

    /// Advances `index` over its entries that `log` has too.
    pub async fn skip_shared(&self, log: &LogStore, index: &mut u64) -> io::Result<()> {
        for entry in self.entries().map_err(io::Error::other)? {
            let is_next = entry.log_id.index == *index;
            *index += u64::from(is_next && entry_checksum(log, *index).await? == Some(entry::encode(&entry, 0).1));
        }
        Ok(())
    }

    /// The bytes that are stored.
    pub fn encode(&self) -> Vec<u8> {
        codec::encode(self)
    }

    pub(super) fn entries(&self) -> Result<Vec<Entry>, entry::EntryError> {
        (self.first_index..).zip(&self.entries).map(|(index, bytes)| Ok(entry::decode(index, bytes)?.entry)).collect()
    }
}

/// The checksum of the entry at `index`, which is the same on every node; `None` if the log lacks it.
pub async fn entry_checksum(log: &LogStore, index: u64) -> Result<Option<u32>, LogError> {
    Ok(log.reader().read(index, index + 1, 1).await?.first().map(|it| entry::encode(it, 0).1))
}

/// [`entry_checksum`] for an entry that `view` has applied.
pub async fn applied_checksum(log: &LogStore, view: &StateView, index: u64) -> Result<Option<u32>, LogError> {
    if leads_up_to(log, view).await? { entry_checksum(log, index).await } else { Ok(None) }
}

/// True if the log has the last entry that `view` has applied, so that all entries before it are committed. Between
/// the install of a snapshot and the purge, a log can still hold entries that were never committed.
async fn leads_up_to(log: &LogStore, view: &StateView) -> Result<bool, LogError> {
    let Some(applied) = view.position().applied else { return Ok(false) };
    Ok(log.reader().read(applied.index, applied.index + 1, 1).await?.first().is_some_and(|it| it.log_id == applied))
}
