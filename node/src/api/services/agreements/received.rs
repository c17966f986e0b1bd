//! The received sources that a search could not use in full: their agreement is not in force, or their feed is behind.

use alert_core::{
    alert::{ReceivedState, time::from_ms},
    pb,
    state::exchange::shortfalls,
};

use crate::api::{
    errors::ApiResult,
    pipeline::{read::Reading, unary::Api},
};

impl Api {
    /// One answer for each withheld source that has, or once had, an active alert that the caller would see. The source
    /// of an ended agreement is no longer part of the store, so it gets none.
    pub(in crate::api::services) fn withheld_sources(&self, reading: &Reading) -> ApiResult<Vec<pb::SourceAnswer>> {
        let (viewer, labels) = (&reading.viewer, self.labels(reading));
        let mut answers = Vec::new();
        for source in viewer.hidden_sources().iter().filter(|source| source.state == ReceivedState::Withheld) {
            for id in 0..reading.handle.meta.next_label {
                if viewer.misses(source, &*labels.get(id)?) {
                    answers.push(pb::SourceAnswer {
                        source: source.system.clone(),
                        as_of: Some(from_ms(reading.as_of_ms)),
                        status: pb::SourceStatus::Unavailable as i32,
                        // A partner learns nothing about the agreements of others.
                        reason: match reading.agreement {
                            Some(_) => "its alerts are withheld".into(),
                            None => format!("agreement {} is not in force", source.agreement),
                        },
                        ..Default::default()
                    });
                    break;
                }
            }
        }
        // Followed alerts are never passed on.
        if reading.agreement.is_none() {
            for (state, reason) in shortfalls(&*reading.handle.view, &reading.rules, reading.now_ms)? {
                answers.retain(|answer| !answer.source.eq_ignore_ascii_case(&state.name));
                let is_hidden = viewer.hidden_sources().iter().any(|it| it.system.eq_ignore_ascii_case(&state.name));
                let is_stale = !is_hidden && state.is_stale(&reading.rules, reading.now_ms);
                let status = if is_stale { pb::SourceStatus::Stale } else { pb::SourceStatus::Unavailable } as i32;
                let as_of = (state.progress.as_of_ms > 0).then(|| from_ms(state.progress.as_of_ms));
                answers.push(pb::SourceAnswer { source: state.name, as_of, status, reason, ..Default::default() });
            }
        }
        Ok(answers)
    }
}
