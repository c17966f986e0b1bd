//! Revalidates the result of a search that outlasted its state. A retry would take as long, and never succeed.

use alert_core::{alert::AlertId, pb, state::family::Family};

use super::{api::Api, read::Reading};
use crate::{errors::ApiResult, pipeline::call::Call};

impl Api {
    /// If `reading` is too stale for a search's response, returns the newest state, provided that the rules, agreements,
    /// gaps and candidates are the same in both. That state's age then decides whether the response may be sent.
    pub(super) fn revalidated<'a>(
        &self,
        call: &Call,
        reading: &Reading,
        candidates: impl IntoIterator<Item = &'a pb::AuditDisclosure>,
    ) -> ApiResult<Option<Reading>> {
        if !(call.operation.search || call.operation.is::<pb::CheckDuplicatesRequest>())
            || self.check_leaves(reading).is_ok()
        {
            return Ok(None);
        }
        let newer = self.renewed(call, reading.clone())?;
        let policy = |it: &Reading| (it.handle.meta.rules_revision, it.handle.meta.agreements_revision);
        if policy(&newer) != policy(reading)
            || reading.gates.iter().any(|gate| gate.passage(newer.now_ms) != gate.passage(reading.now_ms))
            || newer.check_gaps_are(&reading.state_gaps()).is_err()
        {
            return Ok(None);
        }
        // Other ids are those of live sources, whose records are not stored here.
        for id in candidates.into_iter().filter_map(|it| it.alert_id.parse::<AlertId>().ok()) {
            let record = |it: &Reading| it.handle.view.get(Family::Alerts, id.as_bytes());
            if record(&newer)? != record(reading)? {
                return Ok(None);
            }
        }
        Ok(Some(newer))
    }
}
