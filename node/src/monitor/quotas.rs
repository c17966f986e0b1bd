//! Warns before a partner exhausts a daily quota, because its searches then fail until midnight.

use std::time::Duration;

use alert_api::Api;
use alert_core::state::{View, ViewError, read_agreements};
use alert_raft::RaftNode;
use alert_runtime::{
    health::{Condition, Round},
    ops::metric,
    seam::Lane,
};
use metrics::gauge;

const INTERVAL: Duration = Duration::from_secs(5);

pub(crate) fn start(node: &RaftNode, api: Api) {
    node.health().job("quotas").repeat(node, move |node| watch(node, api.clone()));
}

async fn watch(node: RaftNode, api: Api) -> Round {
    let Ok(handle) = node.served() else { return Some(INTERVAL) };
    let now_ms = node.host().clock.wall_ms();
    let measured = node.host().run(Lane::Read, move || measure(&*handle.view, &api, now_ms)).await;
    let warnings = measured.inspect_err(|error| tracing::warn!(%error, "failed to read the quotas")).ok()?;
    node.health().set(Condition::QuotaLow, (!warnings.is_empty()).then(|| warnings.join(". ")));
    Some(INTERVAL)
}

/// Sets the metric, and returns the warnings.
fn measure(view: &dyn View, api: &Api, now_ms: u64) -> Result<Vec<String>, ViewError> {
    let mut warnings = Vec::new();
    for agreement in read_agreements(view)? {
        let usage = api.quota_usage(view, &agreement, now_ms)?;
        gauge!(metric::QUOTA_USED, "agreement" => agreement.id).set(usage.ratio);
        warnings.extend(usage.warning);
    }
    Ok(warnings)
}
