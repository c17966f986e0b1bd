//! Metrics for the age of each synchronised source, and the check of the initial load.

use std::{collections::BTreeSet, time::Duration};

use alert_core::{
    alert::SourceRecord,
    state::{awaits_load, read_source_records},
};
use alert_raft::RaftNode;
use alert_runtime::{
    health::{Condition, Round},
    ops::metric,
};
use metrics::gauge;

pub(super) async fn watch_load(node: RaftNode, always_awaits: bool) -> Round {
    let view = node.newest().ok().map(|handle| handle.view);
    let records = view.as_ref().and_then(|view| read_source_records(&**view).ok());
    let is_loaded = records.iter().flatten().any(SourceRecord::declares_loaded)
        || !always_awaits && view.is_none_or(|view| awaits_load(&*view).is_ok_and(|it| !it));
    let problem = "no read is complete until a bureau runs 'alertctl sources loaded'";
    node.health().set(Condition::NotLoaded, (!is_loaded).then_some(problem));
    Some(Duration::from_millis(500))
}

/// The (source, authority) pairs that have gauges.
#[derive(Default)]
pub(super) struct SourceGauges(BTreeSet<(String, String)>);

impl SourceGauges {
    /// Publishes times, not ages, so that the values stay right while the node cannot read its state.
    pub fn update(&mut self, node: &RaftNode) {
        let Ok(handle) = node.served() else { return };
        let Ok(records) = read_source_records(&*handle.view) else { return };
        let mut forgotten = std::mem::take(&mut self.0);
        for record in records {
            let key = (record.system, record.authority);
            set(&key, record.synced_at_ms, record.max_age_ms);
            forgotten.remove(&key);
            self.0.insert(key);
        }
        // A gauge cannot be removed. A maximum age of 0 silences the alert rule.
        forgotten.iter().for_each(|key| set(key, 0, 0));
    }
}

fn set((source, authority): &(String, String), synced_at_ms: u64, max_age_ms: u64) {
    let labels = [("source", source.clone()), ("authority", authority.clone())];
    gauge!(metric::SOURCE_SYNCED, &labels).set(synced_at_ms as f64 / 1000.0);
    gauge!(metric::SOURCE_MAX_AGE, &labels).set(max_age_ms as f64 / 1000.0);
}
