//! The records that a copy of a log was found to hold, and those that it lacks.

use alert_base::time::from_ms;
use alert_client::pb;

use super::copy::LogCopy;

pub struct Archive {
    /// Without its files.
    pub copy: LogCopy,
    pub node: String,
    /// False if only some of its files were needed.
    pub is_whole: bool,
    /// It ends with a closing record.
    pub is_closed: bool,
    /// From that record.
    pub members: alert_audit::Members,
    pub runs: Vec<Run>,
}

/// Records with an unbroken hash chain.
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

    /// True if `gap` is in the log that this is a copy of.
    pub fn is_of(&self, gap: &pb::AuditGap) -> bool {
        !self.copy.is_abandoned
            && match (self.copy.log_id.as_str(), gap.log_id.as_str()) {
                // A node whose id was used again is known by its incarnation.
                (_, id) if !id.is_empty() && id == self.copy.incarnation => true,
                // A whole log of another directory is known by its id alone.
                ("", id) if !id.is_empty() && gap.first_sequence == 0 => false,
                ("", _) | (_, "") => self.copy.node_id != 0 && self.copy.node_id == gap.node_id,
                (own, wanted) => own == wanted,
            }
    }

    /// True if it has the numbered records of `gap`, as far as they are from `needed_ms` or later.
    pub fn fills(&self, gap: &pb::AuditGap, needed_ms: u64) -> bool {
        let begins = |run: &Run| run.first_sequence <= gap.first_sequence || run.first_ms <= needed_ms;
        (1..=gap.last_sequence).contains(&gap.first_sequence)
            && self.is_of(gap)
            && self.runs.iter().any(|run| begins(run) && run.last_sequence >= gap.last_sequence)
    }

    /// True if its own gaps can stand for `gap`, which is a whole log. A copy that ends before the log's last anchor
    /// may be of another log, unless it is from the store, which lags.
    pub fn accounts_for(&self, gap: &pb::AuditGap) -> bool {
        if gap.log_id == alert_audit::ROLLED_BACK {
            return self.is_whole && self.copy.is_abandoned && self.copy.node_id == gap.node_id;
        }
        let may_lag = !self.is_closed && (self.copy.is_fetched || self.copy.reader.is_some());
        let reaches = |run: &Run| {
            (may_lag || run.last_sequence >= gap.last_sequence)
                && alert_base::time::field_ms(&gap.from) <= Some(run.last_ms)
        };
        self.is_whole
            && self.is_of(gap)
            && self.runs.last().map_or(!may_lag && gap.last_sequence == 0 && gap.log_id.is_empty(), reaches)
    }

    fn gap(&self, reason: String, before: Option<&Run>) -> pb::AuditGap {
        let first_sequence = before.map_or(1, |before| before.last_sequence + 1);
        pb::AuditGap {
            node_id: self.copy.node_id,
            reason,
            from: before.map(|before| from_ms(before.last_ms)),
            until: None,
            // No other archive has the records of an abandoned one.
            log_id: if self.copy.is_abandoned { &self.copy.name } else { &self.copy.log_id }.clone(),
            first_sequence,
            last_sequence: first_sequence,
        }
    }

    /// The records that its node may have written after the copy was taken.
    pub fn open_end(&self) -> Option<pb::AuditGap> {
        let reason = "the archive ends without a closing record, so later records may be lost";
        (!self.is_closed && (self.copy.reader.is_some() || !self.runs.is_empty()))
            .then(|| self.gap(reason.into(), self.runs.last()))
    }

    /// The records that it lacks up to its end.
    pub fn holes(&self) -> impl Iterator<Item = pb::AuditGap> {
        let before = [None].into_iter().chain(self.runs.iter().map(Some));
        before.zip(&self.runs).filter(|(before, run)| before.is_some() || run.first_sequence > 1).map(
            |(before, run)| pb::AuditGap {
                until: Some(from_ms(run.first_ms)),
                last_sequence: run.first_sequence.saturating_sub(1),
                ..self.gap(format!("the archive's hash chain is broken before record {}", run.first_sequence), before)
            },
        )
    }

    pub fn period(&self) -> pb::AuditCoverage {
        pb::AuditCoverage {
            node_id: self.copy.node_id,
            node: format!("{} (archive)", self.node),
            from: self.runs.first().map(|run| from_ms(run.first_ms)),
            until: self.runs.last().map(|run| from_ms(run.last_ms.max(run.first_ms))),
            ..Default::default()
        }
    }
}
