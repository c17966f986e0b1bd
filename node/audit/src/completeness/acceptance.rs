//! Which gaps an auditor can accept, and which later gaps an acceptance covers.

use alert_core::alert::time::iso_text;

use super::{Gap, GapKind};

impl Gap {
    /// Only a loss that has ended can be accepted. Otherwise the acceptance would cover records that are not yet written.
    ///
    /// # Errors
    /// Why it cannot be accepted.
    pub fn check_acceptable(&self, now_ms: u64) -> Result<(), String> {
        use GapKind::*;
        match (self.kind, self.until_ms) {
            (Unreachable | NoQuorum | NotCompared | EarlierId | Unknown, _) => {
                Err("its records are not known to be lost".into())
            }
            // The node may still write to it. Once it is moved away, its records are a gap with an end.
            (UnreadableFile, _) => Err("its file is in the log's directory".into()),
            (_, Some(until_ms)) if until_ms > now_ms => Err(format!("it may grow until {}", iso_text(until_ms))),
            // Its sequence numbers bound it.
            (Deleted | ArchiveHole, _) => Ok(()),
            (_, None) => Err("it has no known end".into()),
            _ => Ok(()),
        }
    }

    /// True if accepting this gap accepts `other` too, because `other` is the same loss and no wider.
    pub(super) fn includes(&self, other: &Self) -> bool {
        let is_in_period = self.from_ms <= other.from_ms
            && self.until_ms.is_none_or(|until_ms| other.until_ms.is_some_and(|it| it <= until_ms));
        let is_same_loss = (self.kind, &self.log_id) == (other.kind, &other.log_id)
            && self.first_sequence <= other.first_sequence
            && match other.kind {
                // Its last sequence only repeats its first.
                GapKind::OpenEnd => true,
                // Each rollback is a loss of its own, and only its reason and end tell them apart.
                GapKind::Overwritten => self == other,
                // A wider range would cover records that were not lost, or not written, when it was accepted.
                GapKind::Deleted | GapKind::ArchiveHole => other.last_sequence == self.last_sequence,
                _ => other.last_sequence <= self.last_sequence,
            };
        // With an archive, a query lacks only parts of a log that it would otherwise lack whole.
        let is_part = matches!(other.kind, GapKind::ArchiveHole | GapKind::OpenEnd)
            && (matches!(self.kind, GapKind::Removed | GapKind::Forgotten)
                || self.is_whole_log() && self.log_id == other.log_id);
        self.check_acceptable(u64::MAX).is_ok()
            && self.node_id == other.node_id
            && is_in_period
            && (is_same_loss || is_part)
    }
}
