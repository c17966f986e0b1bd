//! The received sources that a search could not use because their agreement is not in force.

use alert_core::{
    alert::{ReceivedState, time::from_ms},
    pb,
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
        Ok(answers)
    }
}
