//! The replicated record of a source that is synchronised with a published list.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{Caller, Label, MissingEntry, Role, RuleSet, Viewer};
use crate::pb;

/// A complete sync, as the bureau reports it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceSync {
    /// The publisher's date of the list, in milliseconds since 1970.
    pub list_date_ms: Option<u64>,
    /// Entries in the list.
    pub entries: u64,
    /// Entries that could not be stored.
    pub rejected: u64,
}

/// The state of one source. Each bureau has its own record, so none can mark another's source as fresh or stale.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceRecord {
    /// `Source.system`; compared without case.
    pub system: String,
    /// The United Kingdom authority whose bureau synchronises the source.
    pub authority: String,
    /// The last complete sync.
    pub sync: SourceSync,
    /// Replicated time of that sync; 0 = none was complete.
    pub synced_at_ms: u64,
    /// 0 = never stale.
    pub max_age_ms: u64,
    /// The rejected entries, where `None` may be anything; empty = not described. Stored after all records.
    #[serde(skip)]
    pub missing: BTreeSet<Option<MissingEntry>>,
    /// The revision that last added to the gap. Stored with `missing`.
    #[serde(skip)]
    pub gap_revision: u64,
    /// Stored after `missing`. Feature version 6.
    #[serde(skip)]
    pub progress: SyncProgress,
}

/// What a source's syncs have announced.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SyncProgress {
    /// The sync that has begun and not ended.
    pub open: Option<OpenSync>,
    /// The revision at which the last sync of the whole list began.
    pub listed_from: u64,
    /// The time from which a source without a complete sync ages: its first load, or its last delta.
    pub loaded_at_ms: Option<u64>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenSync {
    /// Tells its list from any other.
    pub list_hash: u64,
    pub revision: u64,
    /// The entries that it had yet to write when it began.
    pub pending: BTreeSet<Option<MissingEntry>>,
}

impl SyncProgress {
    /// The revisions from the start of the last whole sync to that of the open one.
    pub fn since_last_list(&self) -> std::ops::Range<u64> {
        self.listed_from..self.open.as_ref().map_or(u64::MAX, |it| it.revision)
    }

    /// The entries that an open or interrupted sync may not have stored.
    pub fn pending(&self) -> impl Iterator<Item = &Option<MissingEntry>> {
        self.open.iter().flat_map(|it| &it.pending)
    }
}

impl SourceRecord {
    /// True if the last complete sync, or without one the load, is older than the maximum age.
    pub fn is_stale(&self, now_ms: u64) -> bool {
        let since_ms = self.complete_at_ms().or(self.progress.loaded_at_ms);
        self.max_age_ms > 0 && since_ms.is_some_and(|at_ms| now_ms.saturating_sub(at_ms) > self.max_age_ms)
    }

    /// The time of the last complete sync.
    pub fn complete_at_ms(&self) -> Option<u64> {
        Some(self.synced_at_ms).filter(|at_ms| *at_ms > 0)
    }

    /// The record of a sync that may be a delta, and therefore cannot show that earlier rejections are fixed.
    pub fn keeping_gap(&self, sync: SourceSync) -> SourceSync {
        SourceSync { rejected: sync.rejected.max(self.sync.rejected), ..sync }
    }

    /// True for the record with which a bureau declares the store loaded.
    pub fn declares_loaded(&self) -> bool {
        self.system.eq_ignore_ascii_case(alert_proto::Gap::INITIAL_LOAD)
    }

    /// True if `label` is that of an active alert which this source's bureau keeps under this source.
    pub fn covers(&self, label: &Label, rules: &RuleSet) -> bool {
        let keeper = || Caller {
            country: rules.home().into(),
            authority: self.authority.clone(),
            system: String::new(),
            role: Role::Bureau,
        };
        label.state == pb::AlertState::Active as i32
            && label.source.eq_ignore_ascii_case(&self.system)
            && Viewer::of_authority(keeper(), None, rules).owns(label)
    }
}
