//! Warns before a partner exhausts a daily quota, because its searches then fail until midnight.

use std::time::Duration;

use alert_api::Api;
use alert_core::state::{ClusterQuota, View, ViewError, read_agreements};
use alert_raft::RaftNode;
use alert_runtime::{
    health::{Condition, Round},
    ops::metric,
    seam::Lane,
};
use metrics::gauge;

const INTERVAL: Duration = Duration::from_secs(5);
/// The rule `AlertStoreQuotaLow` has the same threshold.
const WARNING_RATIO: f64 = 0.8;

/// The use of one daily quota.
struct Usage {
    calls: u64,
    /// 0 = no limit.
    per_day: u64,
    /// Where the calls are counted.
    scope: &'static str,
}

impl Usage {
    fn ratio(&self) -> f64 {
        if self.per_day == 0 { 0.0 } else { (self.calls as f64 / self.per_day as f64).min(1.0) }
    }
}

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
        let shared = ClusterQuota::read(view, &agreement.id, now_ms)?;
        let cluster = Usage { calls: shared.reserved, per_day: shared.per_day, scope: "for the cluster" };
        let local = Usage {
            calls: api.admission().spent_on(&agreement, now_ms),
            per_day: agreement.quota.unwrap_or_default().per_day,
            scope: "on this node",
        };
        let usage = if local.ratio() > cluster.ratio() { local } else { cluster };
        gauge!(metric::QUOTA_USED, "agreement" => agreement.id.clone()).set(usage.ratio());
        if usage.ratio() >= WARNING_RATIO {
            let Usage { calls, per_day, scope } = usage;
            warnings.push(format!(
                "agreement {} has used {calls} of its {per_day} calls a day {scope}; at the limit, the partner's \
                 searches fail until midnight UTC unless the policy officer raises the quota",
                agreement.id
            ));
        }
    }
    Ok(warnings)
}
