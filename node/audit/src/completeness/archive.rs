//! The records that a copy of a log was found to hold, and those that it lacks.

use alert_core::{alert::time::from_ms, pb};

use super::{Gap, GapKind};
use crate::{Members, fingerprint};

/// A lineage of this length may omit past members.
const LINEAGE_CUT_AT: usize = 32;

/// Where a copy of a log is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Place {
    /// A node's directory, or a copy of it.
    #[default]
    Directory,
    /// A directory that was fetched from a store.
    Fetched,
    /// A store, which lags behind the log.
    Store,
}

/// A copy of one log.
#[derive(Debug, Clone, Default)]
pub struct Archive {
    /// Its directory, or its name in the store.
    pub name: String,
    pub place: Place,
    /// 0 if it is not known. The texts are then empty.
    pub node_id: u64,
    pub log_id: String,
    pub incarnation: String,
    /// The node's name.
    pub node: String,
    /// Of the cluster that is asked; empty if it is not known.
    pub lineage: Vec<u64>,
    /// The node's disk was rolled back, and its log went on in another archive.
    pub is_abandoned: bool,
    /// When that archive was begun.
    pub abandoned_ms: Option<u64>,
    /// The store has another log of this node id.
    pub has_siblings: bool,
    /// The gaps of the marks in its directory.
    pub marks: Vec<Gap>,
    /// False if only some of its files were read.
    pub is_whole: bool,
    /// It ends with a closing record.
    pub is_closed: bool,
    /// From that record.
    pub members: Members,
    pub runs: Vec<Run>,
}

/// Records with an unbroken hash chain.
#[derive(Debug, Clone, Copy)]
pub struct Run {
    /// False if its hash shows that it does not continue the record before it.
    pub may_follow: bool,
    pub first_sequence: u64,
    pub first_ms: u64,
    pub last_sequence: u64,
    pub last_ms: u64,
}

impl Archive {
    /// Adds the next run.
    pub fn push(&mut self, next: Run) {
        match self.runs.last_mut().filter(|run| next.may_follow && run.last_sequence + 1 == next.first_sequence) {
            Some(run) => (run.last_sequence, run.last_ms) = (next.last_sequence, next.last_ms),
            None => self.runs.push(next),
        }
    }

    /// Adds runs from other files of the same copy.
    pub fn insert(&mut self, mut runs: Vec<Run>) {
        if !runs.is_empty() {
            runs.append(&mut self.runs);
            runs.sort_by_key(|run| run.first_sequence);
            runs.into_iter().for_each(|run| self.push(run));
        }
    }

    pub fn last_sequence(&self) -> u64 {
        self.runs.last().map_or(0, |run| run.last_sequence)
    }

    pub fn is_stored(&self) -> bool {
        self.place == Place::Store
    }

    fn is_outside_lineage(&self) -> bool {
        let is_known = (1..LINEAGE_CUT_AT).contains(&self.lineage.len()) && !self.incarnation.is_empty();
        is_known && !self.lineage.contains(&fingerprint(&self.incarnation))
    }

    /// True if `gap` is in the log that this is a copy of.
    pub(super) fn is_of(&self, gap: &Gap) -> bool {
        let is_in_one_log = gap.first_sequence > 0 || gap.is_whole_log() && gap.kind != GapKind::RolledBack;
        // The cluster has anchors only of logs in its lineage. Another log had the id before a restore forgot it.
        let is_namesake = gap.kind == GapKind::Removed && gap.last_sequence > 0 && self.is_outside_lineage();
        is_in_one_log
            && !is_namesake
            && !self.is_abandoned
            && match (self.log_id.as_str(), gap.log_id.as_str()) {
                // A node whose id was used again is known by its incarnation.
                (_, id) if !id.is_empty() && id == self.incarnation => true,
                // A whole log of another directory is known by its id alone.
                ("", id) if !id.is_empty() && gap.first_sequence == 0 => false,
                ("", _) | (_, "") => self.node_id != 0 && self.node_id == gap.node_id,
                (own, wanted) => own == wanted,
            }
    }

    /// True if it has the numbered records of `gap`, as far as they are from `needed_ms` or later.
    pub(super) fn fills(&self, gap: &Gap, needed_ms: u64) -> bool {
        let begins = |run: &Run| run.first_sequence <= gap.first_sequence || run.first_ms <= needed_ms;
        (1..=gap.last_sequence).contains(&gap.first_sequence)
            && self.is_of(gap)
            && self.runs.iter().any(|run| begins(run) && run.last_sequence >= gap.last_sequence)
    }

    /// True if its own gaps can stand for `gap`, which is a whole log. A copy that ends before the log's last anchor
    /// may be of another log, unless it is from the store, which lags.
    pub(super) fn accounts_for(&self, gap: &Gap) -> bool {
        if gap.kind == GapKind::RolledBack {
            return self.is_whole && self.is_abandoned && self.node_id == gap.node_id;
        }
        let may_lag = !self.is_closed && self.place != Place::Directory;
        let reaches =
            |run: &Run| (may_lag || run.last_sequence >= gap.last_sequence) && gap.from_ms <= Some(run.last_ms);
        self.is_whole
            && self.is_of(gap)
            && self.runs.last().map_or(!may_lag && gap.last_sequence == 0 && gap.log_id.is_empty(), reaches)
    }

    /// Places `gap` after the run `before`.
    fn after(&self, before: Option<&Run>, gap: Gap) -> Gap {
        let first_sequence = before.map_or(1, |before| before.last_sequence + 1);
        Gap {
            node_id: self.node_id,
            from_ms: before.map(|before| before.last_ms),
            // No other archive has the records of an abandoned one.
            log_id: if self.is_abandoned { &self.name } else { &self.log_id }.clone(),
            first_sequence,
            last_sequence: first_sequence,
            ..gap
        }
    }

    /// The records that its node may have written after the copy was taken.
    pub(super) fn open_end(&self) -> Option<Gap> {
        (!self.is_closed && (self.is_stored() || !self.runs.is_empty()))
            .then(|| self.after(self.runs.last(), Gap::new(GapKind::OpenEnd, "")))
    }

    /// The records that it lacks up to its end.
    pub(super) fn holes(&self) -> impl Iterator<Item = Gap> {
        let before = [None].into_iter().chain(self.runs.iter().map(Some));
        let hole = |(before, run): (_, &Run)| Gap {
            until_ms: Some(run.first_ms),
            last_sequence: run.first_sequence.saturating_sub(1),
            ..self.after(before, Gap::new(GapKind::ArchiveHole, run.first_sequence))
        };
        before.zip(&self.runs).filter(|(before, run)| before.is_some() || run.first_sequence > 1).map(hole)
    }

    pub fn period(&self) -> pb::AuditCoverage {
        pb::AuditCoverage {
            node_id: self.node_id,
            node: format!("{} (archive)", self.node),
            from: self.runs.first().map(|run| from_ms(run.first_ms)),
            until: self.runs.last().map(|run| from_ms(run.last_ms.max(run.first_ms))),
            ..Default::default()
        }
    }
}
