//! Whether searches can rely on a synchronised source.

use crate::{Gap, pb};

/// The state of a synchronised source. Searches are complete only while it is `Fresh`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Freshness {
    /// Its whole list is stored, and is recent enough.
    Fresh,
    /// Its last complete sync is too old.
    Stale,
    /// Entries were rejected, or a sync has not finished.
    Incomplete,
}

impl Freshness {
    /// `gaps` are those of [the call](crate::AlertClient::with_gaps) that returned `record`. Most callers learn of
    /// rejected entries only from them.
    pub fn of(record: &pb::SourceRecord, gaps: &[Gap]) -> Self {
        let is_partial = record.last_sync.unwrap_or_default().rejected > 0 || record.is_unfinished;
        if gaps.iter().any(|gap| gap.code == Gap::ENTRIES_REJECTED && gap.source == record.source) {
            Self::Incomplete
        } else if record.is_stale && (record.synced_at.is_some() || !is_partial) {
            Self::Stale
        } else if is_partial {
            Self::Incomplete
        } else {
            Self::Fresh
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rejected_entry_shows_also_to_a_caller_that_gets_no_counts() {
        let record = pb::SourceRecord { source: "UK".into(), ..Default::default() };
        let gap = |source| Gap::new(Gap::ENTRIES_REJECTED, source, "1 entry");
        assert_eq!(Freshness::of(&record, &[gap("OTHER")]), Freshness::Fresh);
        assert_eq!(Freshness::of(&record, &[gap("UK")]), Freshness::Incomplete);
        let stale = pb::SourceRecord { is_stale: true, ..record };
        assert_eq!(Freshness::of(&stale, &[]), Freshness::Stale);
        assert_eq!(Freshness::of(&pb::SourceRecord { is_unfinished: true, ..stale }, &[]), Freshness::Incomplete);
    }
}
