//! A typed gap, and its form on the wire.

use std::{fmt::Display, ops::Range};

use alert_core::{
    alert::time::{field_ms, from_ms},
    pb,
};
use prost::Message;

use crate::{NOT_COMPARED, ROLLED_BACK};

/// Why an answer lacks records. `docs/audit.md` lists the remedies.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum GapKind {
    /// A node did not answer.
    Unreachable,
    /// A node may lack the records of the latest writes.
    NoQuorum,
    /// A followed alert has records under another id too.
    EarlierId,
    /// Files were deleted or evicted.
    Deleted,
    UnreadableFile,
    /// A log that a rejoin or restore has set aside.
    UnreadableLog,
    /// The node wrote to another audit directory for a while.
    OtherDirectory,
    /// The archive has records that the log lacks.
    RolledBack,
    /// The log may have been rolled back while its node was stopped.
    NotCompared,
    /// The anchors went back, so sequence numbers were used twice.
    Overwritten,
    /// The log of a former member.
    Removed,
    /// The log of a member that a restore forgot, and whose id another node has now.
    IdReused,
    /// The log of a member that a restore forgot, and that only another log names.
    Forgotten,
    ArchiveHole,
    /// An archive has no closing record.
    OpenEnd,
    /// A later release has reported it.
    #[default]
    Unknown,
}

/// On the wire, these kinds replace the `log_id`.
const SPECIAL_LOG_IDS: [(GapKind, &str); 4] = [
    (GapKind::NoQuorum, "unconfirmed"),
    (GapKind::RolledBack, ROLLED_BACK),
    (GapKind::NotCompared, NOT_COMPARED),
    (GapKind::Overwritten, "overwritten"),
];

/// The released message has no field for the kind, so the other kinds are recognised by the start of their reason.
const OPENINGS: [(GapKind, &str); 10] = [
    (GapKind::EarlierId, "the alert had the id"),
    (GapKind::Deleted, "the files with records"),
    (GapKind::UnreadableFile, "the file that starts with record"),
    (GapKind::UnreadableLog, "the log that was set aside cannot be read:"),
    (GapKind::OtherDirectory, "the node wrote to another audit directory"),
    (GapKind::Removed, "the node was removed from the cluster"),
    (GapKind::IdReused, "another node had the id"),
    (GapKind::Forgotten, "another log names it as a member, but its own log was not read"),
    (GapKind::ArchiveHole, "the archive's hash chain is broken before record"),
    (GapKind::OpenEnd, "the archive ends without a closing record, so later records may be lost"),
];

/// Audit records that an answer lacks. The fields are those of `pb::AuditGap`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Gap {
    pub kind: GapKind,
    /// 0 if it is not known.
    pub node_id: u64,
    pub reason: String,
    pub from_ms: Option<u64>,
    pub until_ms: Option<u64>,
    /// Empty if it is not known. Never one of the special values.
    pub log_id: String,
    /// 0 if the gap is a whole log or period.
    pub first_sequence: u64,
    pub last_sequence: u64,
}

impl Gap {
    /// The reason is the kind's opening, if it has one, and then `rest`.
    pub(super) fn new(kind: GapKind, rest: impl Display) -> Self {
        let opening = OPENINGS.iter().find(|it| it.0 == kind).map_or("", |it| it.1);
        Self { kind, reason: format!("{opening} {rest}").trim().into(), ..Self::default() }
    }

    pub fn unreachable(address: &str, why: &str) -> Self {
        Self::new(GapKind::Unreachable, format_args!("{address}: {why}"))
    }

    pub fn no_quorum(from_ms: u64, error: impl Display) -> Self {
        let reason = format_args!("it may lack the records of the latest writes: {error}");
        Self { from_ms: Some(from_ms), ..Self::new(GapKind::NoQuorum, reason) }
    }

    pub fn earlier_id(id: impl Display) -> Self {
        Self::new(GapKind::EarlierId, format_args!("{id} before; ask for that id too"))
    }

    /// The records `sequences`, which are from between the two times. `None` if the range is empty.
    pub fn deleted(log_id: &str, sequences: Range<u64>, from_ms: Option<u64>, until_ms: Option<u64>) -> Option<Self> {
        let (first_sequence, last_sequence) = (sequences.start, sequences.last()?);
        let rest = format_args!("{first_sequence} to {last_sequence} were deleted or moved to an archive");
        let log_id = log_id.into();
        Some(Self { from_ms, until_ms, log_id, first_sequence, last_sequence, ..Self::new(GapKind::Deleted, rest) })
    }

    pub fn unreadable_file(log_id: String, first_sequence: u64, last_sequence: u64, error: impl Display) -> Self {
        let rest = format_args!("{first_sequence} cannot be read: {error}");
        Self { log_id, first_sequence, last_sequence, ..Self::new(GapKind::UnreadableFile, rest) }
    }

    pub fn unreadable_log(log_id: &str, error: impl Display) -> Self {
        Self { log_id: log_id.into(), ..Self::new(GapKind::UnreadableLog, error) }
    }

    /// `from_ms` is 0 if the start is not known.
    pub fn other_directory(log_id: &str, from_ms: u64, until_ms: u64) -> Self {
        let (from_ms, until_ms) = ((from_ms > 0).then_some(from_ms), Some(until_ms));
        Self { from_ms, until_ms, log_id: log_id.into(), ..Self::new(GapKind::OtherDirectory, "") }
    }

    /// The gap for the mark [`ROLLED_BACK`] or [`NOT_COMPARED`]. With unreadable content, it has no end.
    pub fn of_mark(name: &str, content: &[u8]) -> Self {
        let gap = match name {
            NOT_COMPARED => {
                Self::new(GapKind::NotCompared, "the node has not compared its log with its archive since it started")
            }
            _ => {
                Self::new(GapKind::RolledBack, "its audit disk was rolled back, and lacks records that its archive has")
            }
        };
        Self { until_ms: String::from_utf8_lossy(content).parse().ok(), ..gap }
    }

    /// Identifies this gap with exactly this extent.
    pub fn hash(&self) -> blake3::Hash {
        blake3::hash(&pb::AuditGap::from(self.clone()).encode_to_vec())
    }

    /// True if it stands for all that its node wrote to one log, so an archive of that log can replace it.
    pub(super) fn is_whole_log(&self) -> bool {
        use GapKind::{Forgotten, IdReused, OtherDirectory, Removed, RolledBack, UnreadableLog};
        matches!(self.kind, UnreadableLog | OtherDirectory | RolledBack | Removed | IdReused | Forgotten)
    }
}

impl From<Gap> for pb::AuditGap {
    fn from(gap: Gap) -> Self {
        let Gap { kind, node_id, reason, log_id, first_sequence, last_sequence, .. } = gap;
        let log_id = SPECIAL_LOG_IDS.iter().find(|it| it.0 == kind).map_or(log_id, |it| it.1.into());
        let (from, until) = (gap.from_ms.map(from_ms), gap.until_ms.map(from_ms));
        Self { node_id, reason, from, until, log_id, first_sequence, last_sequence }
    }
}

impl From<pb::AuditGap> for Gap {
    fn from(gap: pb::AuditGap) -> Self {
        let pb::AuditGap { node_id, reason, from, until, log_id, first_sequence, last_sequence } = gap;
        let (kind, log_id) = match SPECIAL_LOG_IDS.iter().find(|it| it.1 == log_id) {
            Some((kind, _)) => (*kind, String::new()),
            None => (OPENINGS.iter().find(|it| reason.starts_with(it.1)).map_or(GapKind::Unknown, |it| it.0), log_id),
        };
        let (from_ms, until_ms) = (field_ms(&from), field_ms(&until));
        Self { kind, node_id, reason, from_ms, until_ms, log_id, first_sequence, last_sequence }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Nodes of earlier releases send these texts, and acceptances store them.
    #[test]
    fn released_gaps_keep_their_kind_and_their_bytes() {
        use GapKind::*;
        for (kind, log_id, reason) in [
            (NoQuorum, "unconfirmed", "it may lack the records of the latest writes: no leader"),
            (RolledBack, "rolled-back", "its audit disk was rolled back, and lacks records that its archive has"),
            (NotCompared, "not-compared", "the node has not compared its log with its archive since it started"),
            (Overwritten, "overwritten", "the log went back from record 9 to 2: its end was lost"),
            (EarlierId, "", "the alert had the id 7 before; ask for that id too"),
            (Deleted, "a", "the files with records 1 to 4 were deleted or moved to an archive"),
            (UnreadableFile, "a", "the file that starts with record 5 cannot be read: corrupt"),
            (UnreadableLog, "a", "the log that was set aside cannot be read: corrupt"),
            (OtherDirectory, "a", "the node wrote to another audit directory"),
            (Removed, "", "the node was removed from the cluster"),
            (IdReused, "a", "another node had the id 2 before a restore, and its log may be absent"),
            (Forgotten, "", "another log names it as a member, but its own log was not read"),
            (ArchiveHole, "a", "the archive's hash chain is broken before record 5"),
            (OpenEnd, "a", "the archive ends without a closing record, so later records may be lost"),
            (Unknown, "a", "a reason of a later release"),
        ] {
            let wire = pb::AuditGap { log_id: log_id.into(), reason: reason.into(), ..Default::default() };
            let gap = Gap::from(wire.clone());
            assert_eq!((gap.kind, pb::AuditGap::from(gap)), (kind, wire));
        }
    }
}
