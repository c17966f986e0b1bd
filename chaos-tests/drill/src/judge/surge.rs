//! The figures of a surge: its goodput, and the latency of the dated searches beside it.

use std::{iter::repeat_n, time::Duration};

use alert_harness::traffic::percentile;
use serde::Serialize;

use super::service::milliseconds;
use crate::{
    recording::{Recording, Tally},
    scenario::SURGE_DEADLINE_MS,
};

/// The result of one surge.
#[derive(Debug, Serialize)]
pub struct SurgeResult {
    /// When the open loop began.
    pub started_us: u64,
    pub usual_per_s: f64,
    pub offered_per_s: f64,
    pub answers_per_s: f64,
    /// The rate of answers against the usual rate. `None` if no search of the closed loop was answered.
    pub answers_percent: Option<f64>,
    /// The client reports the attempts of a call only with an error.
    pub attempts_per_failed_search: Option<f64>,
    pub dated: usize,
    pub dated_failed: usize,
    /// A failed search counts as lasting until the deadline.
    pub dated_p99_ms: Option<f64>,
}

pub(super) fn measure(recording: &Recording) -> Vec<SurgeResult> {
    let results = recording.faults.iter().filter_map(|injection| {
        let surge = injection.surge.as_ref()?;
        let (usual_per_s, undated) = (surge.usual.answers_per_s(), surge.undated);
        let failed = repeat_n(Duration::from_millis(SURGE_DEADLINE_MS.into()), surge.dated_errors.len());
        let dated = Vec::from_iter(surge.dated_us.iter().copied().map(Duration::from_micros).chain(failed));
        Some(SurgeResult {
            started_us: injection.injected_us,
            usual_per_s,
            offered_per_s: undated.per_s(undated.sent),
            answers_per_s: undated.answers_per_s(),
            answers_percent: (usual_per_s > 0.0).then(|| 100.0 * undated.answers_per_s() / usual_per_s),
            attempts_per_failed_search: (undated.failed > 0)
                .then(|| undated.attempts_of_failed as f64 / undated.failed as f64),
            dated: dated.len(),
            dated_failed: surge.dated_errors.len(),
            dated_p99_ms: (!dated.is_empty()).then(|| milliseconds(percentile(&dated, 99))),
        })
    });
    results.collect()
}

/// The cluster was overloaded if at least a quarter of the searches failed. Timeouts count, because a node that
/// collapses may refuse nothing.
pub(super) fn effect(Tally { sent, failed, refused, .. }: Tally) -> Result<String, String> {
    let evidence = format!("{failed} of {sent} undated searches failed, {refused} of them refused");
    if failed > 0 && 4 * failed >= sent { Ok(evidence) } else { Err(format!("only {evidence}")) }
}
