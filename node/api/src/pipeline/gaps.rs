//! The gaps of a read: why it may lack alerts. Every [`Reading`] has them, and the pipeline adds them to the response.

use alert_core::{
    alert::{
        Label, ReceivedState, Role, Sight, SourceRecord,
        time::{from_ms, iso_text},
    },
    pb::{
        self,
        SourceStatus::{Stale, Unavailable},
    },
    state::{exchange::shortfalls, read_loss},
};
use alert_proto::Gap;

use super::{read::Reading, unary::Api};
use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    request::operations::GapScope,
};

/// A gap in the replicated state. Every node finds the same ones.
#[derive(Clone)]
pub(crate) struct StateGap {
    pub gap: Gap,
    status: pb::SourceStatus,
    /// The time until which the source is complete.
    pub as_of_ms: Option<u64>,
}

impl StateGap {
    fn new(code: &str, source: &str, reason: &str, status: pb::SourceStatus, as_of_ms: Option<u64>) -> Self {
        Self { gap: Gap::new(code, source, reason), status, as_of_ms }
    }

    /// The gap as a result of a search.
    pub fn to_source(&self) -> pb::SourceAnswer {
        let Gap { source, reason, .. } = self.gap.clone();
        let (status, as_of) = (self.status.into(), self.as_of_ms.map(from_ms));
        pb::SourceAnswer { source, reason, status, as_of, ..Default::default() }
    }
}

impl Reading {
    /// Without a lost quorum, which each message of a stream reports for itself.
    pub(crate) fn state_gaps(&self) -> Vec<Gap> {
        self.gaps.iter().map(|it| it.gap.clone()).collect()
    }

    fn keeps(&self, record: &SourceRecord) -> bool {
        let caller = self.viewer.caller();
        caller.role == Role::Bureau && caller.authority == record.authority
    }

    /// A stream names its gaps once, in its headers. So it must be opened again when they change.
    pub(crate) fn check_gaps_are(&self, announced: &[Gap]) -> ApiResult<()> {
        if self.gaps.len() == announced.len() && self.gaps.iter().zip(announced).all(|(now, was)| now.gap.is_same(was))
        {
            return Ok(());
        }
        Err(ApiError::new(ErrorCode::Behind, "the gaps in this stream's headers are out of date; resume the stream"))
    }
}

impl Api {
    /// A caller learns only of sources whose alerts it may see.
    pub(super) fn gaps(&self, scope: GapScope, reading: &Reading) -> ApiResult<Vec<StateGap>> {
        let (mut gaps, own) = (Vec::new(), reading.rules.own_source());
        if scope == GapScope::None {
            return Ok(gaps);
        }
        if let Some(loss) = read_loss(&*reading.handle.view)? {
            gaps.push(StateGap::new(Gap::POSSIBLE_LOSS, own, &loss.to_string(), Stale, Some(loss.from_ms)));
        }
        if self.awaits_load() && !reading.rules.sources().iter().any(SourceRecord::declares_loaded) {
            gaps.push(StateGap::new(Gap::NOT_LOADED, own, "the store has not been declared loaded", Unavailable, None));
        }
        if scope == GapScope::All {
            gaps.extend(self.gaps_of_received(reading)?);
            gaps.extend(self.gaps_of_lists(reading)?);
        }
        Ok(gaps)
    }

    /// The source of an ended agreement is no longer part of the store, so it has no gap.
    fn gaps_of_received(&self, reading: &Reading) -> ApiResult<Vec<StateGap>> {
        let (viewer, mut gaps) = (&reading.viewer, Vec::new());
        for source in viewer.hidden_sources().iter().filter(|source| source.state == ReceivedState::Withheld) {
            if self.has_label(reading, |label| viewer.misses(source, label))? {
                // A partner learns nothing about the agreements of others.
                let reason = match reading.agreement {
                    Some(_) => "its alerts are withheld".into(),
                    None => format!("agreement {} is not in force", source.agreement),
                };
                let as_of_ms = Some(reading.as_of_ms);
                gaps.push(StateGap::new(Gap::SOURCE_WITHHELD, &source.system, &reason, Unavailable, as_of_ms));
            }
        }
        // Followed alerts are never passed on.
        if reading.agreement.is_none() {
            for (state, reason) in shortfalls(&*reading.handle.view, &reading.rules, reading.sources_at_ms())? {
                gaps.retain(|it| !it.gap.source.eq_ignore_ascii_case(&state.name));
                let is_hidden = viewer.hidden_sources().iter().any(|it| it.system.eq_ignore_ascii_case(&state.name));
                let code = if is_hidden { Gap::SOURCE_WITHHELD } else { Gap::SOURCE_BEHIND };
                let status = if !is_hidden && state.is_stale(&reading.rules, reading.sources_at_ms()) {
                    Stale
                } else {
                    Unavailable
                };
                let as_of_ms = Some(state.progress.as_of_ms).filter(|at_ms| *at_ms > 0);
                gaps.push(StateGap::new(code, &state.name, &reason, status, as_of_ms));
            }
        }
        Ok(gaps)
    }

    fn gaps_of_lists(&self, reading: &Reading) -> ApiResult<Vec<StateGap>> {
        let mut gaps = Vec::new();
        for record in reading.rules.sources() {
            let (source, as_of_ms) = (&record.system, record.complete_at_ms());
            if record.is_stale(reading.sources_at_ms()) && self.relies_on(reading, record)? {
                let reason = format!("its last complete sync was at {}", iso_text(record.synced_at_ms));
                gaps.push(StateGap::new(Gap::LIST_STALE, source, &reason, Stale, as_of_ms));
            } else if record.sync.rejected > 0 {
                let role = reading.viewer.caller().role;
                let lacks = |entry| reading.viewer.lacks(source, entry, &reading.rules);
                // Other roles read totals over all alerts. Entries without a description may be anything.
                if reading.keeps(record)
                    || !matches!(role, Role::Bureau | Role::Search | Role::SearchOpen | Role::Partner)
                    || record.missing.iter().map(Option::as_ref).any(lacks)
                    || record.missing.is_empty() && lacks(None)
                {
                    // The name of a list may be covert.
                    let source =
                        if reading.keeps(record) || self.relies_on(reading, record)? { source } else { "a list" };
                    let reason = if reading.keeps(record) && record.missing.is_empty() {
                        "some of its entries could not be stored; sync the whole list with release 0.4.0 or later"
                    } else {
                        "some of its entries could not be stored"
                    };
                    gaps.push(StateGap::new(Gap::ENTRIES_REJECTED, source, reason, Unavailable, as_of_ms));
                }
            }
        }
        Ok(gaps)
    }

    /// True if the source has, or once had, an active alert with a label that the caller may see. For any other caller
    /// the source does not exist.
    pub(crate) fn relies_on(&self, reading: &Reading, record: &SourceRecord) -> ApiResult<bool> {
        self.has_label(reading, |label| {
            record.covers(label, &reading.rules) && reading.viewer.sight(label) != Sight::Hidden
        })
    }

    fn has_label(&self, reading: &Reading, is_wanted: impl Fn(&Label) -> bool) -> ApiResult<bool> {
        let labels = self.labels(reading);
        for id in 0..reading.handle.meta.next_label {
            if is_wanted(&*labels.get(id)?) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
