//! Compares the scenario's objectives with the worst site and the worst fault.

use serde::Serialize;

use super::{FaultResult, Figures, Leadership, Outage, SiteService, SurgeResult, service};
use crate::{
    recording::{Recording, Service},
    scenario::Kind,
};

/// The limit on gaps in a scenario that sets none and keeps its quorum, or only slows it.
const GAP_MAX_MS_DEFAULT: u32 = 10_000;

/// One objective of the scenario.
#[derive(Debug, Serialize)]
pub struct Objective {
    /// Its key in the scenario.
    pub name: &'static str,
    pub limit: f64,
    /// `None` if nothing could be measured.
    pub measured: Option<f64>,
    pub met: Option<bool>,
}

pub(super) fn compare(
    recording: &Recording,
    services: &[SiteService],
    faults: &[FaultResult],
    surges: &[SurgeResult],
    leaders: &[Leadership],
    outages: &[Outage],
) -> Vec<Objective> {
    let wanted = recording.scenario.objectives;
    let faults_only_delay =
        recording.scenario.uses(Kind::has_delay) && !recording.scenario.uses(|kind| !kind.has_delay());
    let default_gap = (!recording.scenario.loses_quorum || faults_only_delay).then_some(GAP_MAX_MS_DEFAULT);
    let of = |service| services.iter().filter(move |site| site.service == service && site.total.calls > 0);
    let gap = |service| of(service).map(|site| site.longest_gap_ms).reduce(f64::max);
    let p99 = |service| of(service).filter_map(|site| site.p99_with_failures_ms).reduce(f64::max);
    let availability = |service| of(service).filter_map(|site| site.total.availability_percent).reduce(f64::min);
    let searches =
        |share: fn(&Figures) -> Option<f64>| of(Service::Search).filter_map(|it| share(&it.total)).reduce(f64::min);
    let measured = outages.iter().map(|it| it.until_us.saturating_sub(it.from_us.max(recording.measured_from_us)));
    let outage_s = crate::progress::seconds(measured.max().unwrap_or(0));
    let recovery_s = faults.iter().filter_map(|fault| Some(fault.recover_ms? / 1000.0)).reduce(f64::max);
    let changes = leaders.iter().skip(1).filter(|leader| leader.from_us >= recording.measured_from_us).count();
    let surge_answers = surges.iter().filter_map(|surge| surge.answers_percent).reduce(f64::min);
    let surge_dated_p99 = surges.iter().filter_map(|surge| surge.dated_p99_ms).reduce(f64::max);
    let at_most = |name, limit: Option<u32>, measured: Option<f64>| {
        let limit = f64::from(limit?);
        Some(Objective { name, limit, measured, met: measured.map(|measured| measured <= limit) })
    };
    let at_least = |name, limit: Option<f64>, measured: Option<f64>| {
        let limit = limit?;
        Some(Objective { name, limit, measured, met: measured.map(|measured| measured >= limit) })
    };
    let objectives = [
        at_most("write_gap_max_ms", wanted.write_gap_max_ms.or(default_gap), gap(Service::Write)),
        at_most("search_gap_max_ms", wanted.search_gap_max_ms.or(default_gap), gap(Service::Search)),
        at_most("write_p99_max_ms", wanted.write_p99_max_ms, p99(Service::Write)),
        at_most("search_p99_max_ms", wanted.search_p99_max_ms, p99(Service::Search)),
        at_least("write_availability_min_percent", wanted.write_availability_min_percent, availability(Service::Write)),
        at_least(
            "search_availability_min_percent",
            wanted.search_availability_min_percent,
            availability(Service::Search),
        ),
        at_least("search_complete_min_percent", wanted.search_complete_min_percent, searches(|it| it.complete_percent)),
        at_least("search_fresh_min_percent", wanted.search_fresh_min_percent, searches(|it| it.fresh_percent)),
        at_most("node_outage_max_s", wanted.node_outage_max_s, Some(outage_s)),
        at_most("search_share_max_percent", wanted.search_share_max_percent, service::largest_share_percent(recording)),
        at_least("surge_answers_min_percent", wanted.surge_answers_min_percent, surge_answers),
        at_most("surge_dated_p99_max_ms", wanted.surge_dated_p99_max_ms, surge_dated_p99),
        // A watch does not know when healing began.
        at_most("recovery_max_s", wanted.recovery_max_s.filter(|_| !recording.watched), recovery_s),
        at_most("leader_changes_max", wanted.leader_changes_max, Some(changes as f64)),
        at_least("leader_changes_min", wanted.leader_changes_min.map(f64::from), Some(changes as f64)),
    ];
    objectives.into_iter().flatten().collect()
}
