//! The gaps of a read: why it may lack alerts. Every [`Reading`] has them, and the pipeline adds them to the response.

use std::collections::BTreeSet;

use alert_core::{
    alert::{
        Label, ReceivedState, Role, RuleSet, Sight, SourceRecord,
        time::{from_ms, iso_text},
    },
    operations::Operation,
    pb::{
        self,
        SourceStatus::{Stale, Unavailable},
    },
    state::{exchange::shortfalls, read_loss},
};
use alert_proto::Gap;

use super::{
    api::Api,
    extent::{Extent, Interest, Outline, Sources},
    read::Reading,
};
use crate::errors::{ApiError, ApiResult, ErrorCode};

/// The gaps that a call reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum GapScope {
    None,
    /// Those of the store as a whole.
    Store,
    /// Also those of single sources.
    All,
}

impl GapScope {
    /// A read that a bureau or a partner may make reports all gaps, unless its row says otherwise.
    pub(crate) fn of(operation: &Operation) -> Self {
        if !operation.is_read() || operation.outlives_agreement || operation.no_gaps {
            Self::None
        } else if operation.store_gaps || !operation.roles.iter().any(|it| matches!(it, Role::Bureau | Role::Partner)) {
            Self::Store
        } else {
            Self::All
        }
    }
}

/// A gap in the replicated state. Every node finds the same ones.
#[derive(Clone)]
pub(crate) struct StateGap {
    pub gap: Gap,
    status: pb::SourceStatus,
    /// The time until which the source is complete.
    pub as_of_ms: Option<u64>,
    extent: Extent,
}

impl StateGap {
    fn new(code: &str, source: &str, reason: &str, status: pb::SourceStatus, as_of_ms: Option<u64>) -> Self {
        Self { gap: Gap::new(code, source, reason), status, as_of_ms, extent: Extent::default() }
    }

    fn within(self, extent: Extent) -> Self {
        Self { extent, ..self }
    }

    /// False if the gap can hide nothing from a read with this interest. `None` asks for everything.
    pub fn concerns(&self, interest: Option<&Interest>, rules: &RuleSet) -> bool {
        interest.is_none_or(|interest| self.extent.concerns(interest, rules))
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

    /// The rejected and the unwritten entries of a list that the caller could see if they were stored.
    fn rejected_entries(&self, record: &SourceRecord) -> BTreeSet<Outline> {
        // Other roles read totals over all alerts.
        let sees_all = self.keeps(record)
            || !matches!(self.viewer.caller().role, Role::Bureau | Role::Search | Role::SearchOpen | Role::Partner);
        // Entries without a description may be anything.
        let rejected = record.missing.iter().map(Option::as_ref).chain(record.missing.is_empty().then_some(None));
        let entries =
            rejected.filter(|_| record.sync.rejected > 0).chain(record.progress.pending().map(Option::as_ref));
        let visible = entries.filter(|entry| sees_all || self.viewer.lacks(&record.system, *entry, &self.rules));
        visible.map(Outline::of_entry).collect()
    }

    /// A stream names its gaps once, in its headers. So it must be opened again when they change.
    pub(crate) fn check_gaps_are(&self, announced: &[Gap]) -> ApiResult<()> {
        // Several lists can be the same gap, "a list", which the headers name once.
        if self.gaps.iter().all(|now| announced.iter().any(|was| now.gap.is_same(was)))
            && announced.iter().all(|was| self.gaps.iter().any(|now| now.gap.is_same(was)))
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
        if self.health().is_raised(alert_runtime::health::Condition::StateInDoubt) {
            gaps.push(StateGap::new(Gap::STATE_IN_DOUBT, own, "the nodes' states differ", Unavailable, None));
        }
        if !reading.rules.sources().iter().any(SourceRecord::declares_loaded)
            && (self.awaits_load() || alert_core::state::awaits_load(&*reading.handle.view)?)
        {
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
                let gap = StateGap::new(Gap::SOURCE_WITHHELD, &source.system, &reason, Unavailable, as_of_ms);
                gaps.push(gap.within(Extent::of_source(&source.system)));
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
                gaps.push(
                    StateGap::new(code, &state.name, &reason, status, as_of_ms).within(Extent::of_source(&state.name)),
                );
            }
        }
        Ok(gaps)
    }

    fn gaps_of_lists(&self, reading: &Reading) -> ApiResult<Vec<StateGap>> {
        let mut gaps = Vec::new();
        for record in reading.rules.sources() {
            let (source, as_of_ms) = (&record.system, record.complete_at_ms());
            let mut outlines = reading.rejected_entries(record);
            if record.is_stale(reading.sources_at_ms()) && self.relies_on(reading, record)? {
                // A newer list is taken to have the kinds of subject that the list has had.
                outlines.append(&mut self.of_visible_labels(reading, |label| {
                    record.covers(label, &reading.rules).then(|| Outline::like(label))
                })?);
                let reason = as_of_ms.map_or("it has had no complete sync within its maximum age".into(), |at_ms| {
                    format!("its last complete sync was at {}", iso_text(at_ms))
                });
                let gap = StateGap::new(Gap::LIST_STALE, source, &reason, Stale, as_of_ms);
                gaps.push(gap.within(Extent { outlines, ..Extent::of_source(source) }));
            } else if !outlines.is_empty() {
                // The name of a list may be covert.
                let (name, sources) = if reading.keeps(record) || self.relies_on(reading, record)? {
                    (source.as_str(), Sources::One(source.clone()))
                } else {
                    let other =
                        |label: &Label| (!label.source.eq_ignore_ascii_case(source)).then(|| label.source.clone());
                    ("a list", Sources::AnyBut(self.of_visible_labels(reading, other)?))
                };
                let reason = if record.sync.rejected == 0 {
                    "its sync is running, or was interrupted"
                } else if reading.keeps(record) && record.missing.is_empty() {
                    "some of its entries could not be stored; sync the whole list"
                } else {
                    "some of its entries could not be stored, or its last sync was taken back"
                };
                let gap = StateGap::new(Gap::ENTRIES_REJECTED, name, reason, Unavailable, as_of_ms);
                gaps.push(gap.within(Extent { sources, outlines }));
            }
        }
        Ok(gaps)
    }

    fn of_visible_labels<T: Ord>(&self, reading: &Reading, of: impl Fn(&Label) -> Option<T>) -> ApiResult<BTreeSet<T>> {
        let (labels, mut found) = (self.labels(reading), BTreeSet::new());
        for id in 0..reading.handle.meta.next_label {
            let label = labels.get(id)?;
            found.extend(of(&label).filter(|_| reading.viewer.sight(&label) != Sight::Hidden));
        }
        Ok(found)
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
