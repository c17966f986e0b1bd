//! Turns a recording into a report with a verdict. It reads nothing but the recording.

mod effect;
mod faults;
mod objectives;
mod safety;
mod service;
mod surge;
#[cfg(test)]
mod tests;
mod timeline;

use std::{collections::BTreeMap, fmt};

use alert_cluster_config::identity::REJOIN_ID_STEP;
use serde::Serialize;

pub use self::{
    faults::FaultResult,
    objectives::Objective,
    safety::{Check, Safety},
    service::{Figures, Point, SiteService},
    surge::SurgeResult,
    timeline::{Leadership, Outage},
};
use crate::{
    plan::Member,
    recording::{Recording, Usage},
    rules::RuleReport,
    scenario::{Kind, Scenario},
};

/// The most violations of one check that the reasons list. The check itself keeps all.
const REASONS_PER_CHECK_MAX: usize = 3;
/// A host that sent less of the load was overloaded, and may itself have caused a missed objective.
const LOAD_SENT_MIN_PERCENT: f64 = 90.0;

/// A gap this long that misses its objective is an outage, whatever else went wrong.
const OUTAGE_MS: f64 = 5000.0;

/// The result of a drill. Its number is the program's exit code.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    Held = 0,
    Violated = 1,
    Inconclusive = 2,
    Aborted = 3,
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&format!("{self:?}").to_lowercase())
    }
}

/// The content of `report.json` and `report.html`.
#[derive(Debug, Serialize)]
pub struct Report {
    pub name: String,
    pub verdict: Verdict,
    /// Why the verdict is not "held", the most serious first.
    pub reasons: Vec<String>,
    pub started_at: String,
    pub cluster: String,
    pub repeat: String,
    pub duration_us: u64,
    /// The share of the scenario's writes and searches that this host managed to send.
    pub load_sent_percent: f64,
    pub safety: Safety,
    pub objectives: Vec<Objective>,
    pub faults: Vec<FaultResult>,
    pub surges: Vec<SurgeResult>,
    pub members: Vec<Member>,
    pub leaders: Vec<Leadership>,
    pub outages: Vec<Outage>,
    pub alerts_removed: u64,
    pub scenario: Scenario,
    pub services: Vec<SiteService>,
    /// Empty until the result of [`crate::rules::replay`] is put here.
    pub rules: RuleReport,
    /// Both are in `recording.json`.
    #[serde(skip)]
    pub incomplete: BTreeMap<String, u64>,
    #[serde(skip)]
    pub usage: Vec<Usage>,
}

pub fn judge(recording: &Recording) -> Report {
    let (leaders, outages) = (timeline::leaders(recording), timeline::outages(recording));
    let faults = faults::assess(recording, &leaders, &outages);
    let services = service::measure(recording);
    let surges = surge::measure(recording);
    let objectives = objectives::compare(recording, &services, &faults, &surges, &leaders, &outages);
    let safety = safety::check(recording);
    let load_sent_percent = service::sent_percent(recording, &services);
    let is_outage = |it: &&Objective| it.name.ends_with("gap_max_ms") && it.measured >= Some(OUTAGE_MS);
    let (long, others) = objectives.iter().partition(is_outage);
    let outages_missed = missed(long);
    let (mut missed, mut doubts) = (missed(others), doubts(recording, &safety, &faults, &objectives));
    if load_sent_percent < LOAD_SENT_MIN_PERCENT && !missed.is_empty() {
        doubts.push(format!(
            "this host was too busy to measure objectives: it sent {load_sent_percent:.0} % of the load"
        ));
        doubts.append(&mut missed);
    }
    // Objectives describe the service under the planned faults, and say nothing about a drill without them.
    if faults.iter().any(|fault| !fault.took_effect) {
        doubts.append(&mut missed);
    }
    let limit_s = recording.scenario.abort.recovery_s;
    missed.extend(recording.not_recovered.iter().map(|why| format!("no recovery within {limit_s} s: {why}")));
    // If the drill failed to inject or heal a fault, the cluster is not to blame for its service levels.
    if recording.faults.iter().any(|injection| injection.failed) {
        doubts.append(&mut missed);
    }
    // A broken guarantee counts however the drill ended.
    let grounds = [
        (Verdict::Violated, broken_guarantees(&safety)),
        (Verdict::Aborted, recording.aborted.iter().cloned().collect()),
        (Verdict::Violated, outages_missed),
        (Verdict::Violated, ready_too_early(recording)),
        (Verdict::Violated, missed),
        (Verdict::Inconclusive, doubts),
    ];
    Report {
        name: recording.name.clone(),
        verdict: grounds.iter().find(|(_, reasons)| !reasons.is_empty()).map_or(Verdict::Held, |(verdict, _)| *verdict),
        reasons: grounds.into_iter().flat_map(|(_, reasons)| reasons).collect(),
        started_at: recording.started_at.clone(),
        cluster: recording.cluster.clone(),
        repeat: recording.repeat.clone(),
        duration_us: recording.measured_until_us,
        load_sent_percent,
        safety,
        objectives,
        faults,
        surges,
        members: recording.members.clone(),
        leaders,
        outages,
        alerts_removed: recording.alerts_removed,
        scenario: recording.scenario.clone(),
        services,
        rules: RuleReport::default(),
        incomplete: recording.incomplete.clone(),
        usage: recording.usage.clone(),
    }
}

fn broken_guarantees(safety: &Safety) -> Vec<String> {
    let violations =
        safety.checks.iter().flat_map(|check| check.findings.violations.iter().take(REASONS_PER_CHECK_MAX));
    violations.map(ToString::to_string).collect()
}

/// A script that waited for this node's readiness would have stopped the next one.
fn ready_too_early(recording: &Recording) -> Vec<String> {
    let wiped = recording.faults.iter().filter(|it| it.fault.kind == Kind::Wipe).flat_map(|it| &it.targets);
    let is_early = |node: &&Member| {
        recording
            .statuses()
            .any(|(poll, status)| poll.node == node.id + REJOIN_ID_STEP && status.ready && status.is_learner)
    };
    wiped
        .filter(|node| node.voter)
        .filter(is_early)
        .map(|node| format!("node {} was ready before it voted again", node.id))
        .collect()
}

fn missed(objectives: Vec<&Objective>) -> Vec<String> {
    let missed = objectives.iter().filter(|objective| objective.met == Some(false)).map(|objective| {
        format!(
            "{} is {}, but the drill measured {:.2}",
            objective.name,
            objective.limit,
            objective.measured.unwrap_or(0.0)
        )
    });
    missed.collect()
}

fn doubts(recording: &Recording, safety: &Safety, faults: &[FaultResult], objectives: &[Objective]) -> Vec<String> {
    let mut doubts = recording.problems.clone();
    if faults.is_empty() {
        doubts.push(format!("no fault was {}", if recording.watched { "observed" } else { "injected" }));
    }
    for fault in faults.iter().filter(|fault| !fault.took_effect) {
        doubts.push(format!("the fault '{}' did not take effect: {}", fault.fault, fault.evidence));
    }
    for check in safety.checks.iter().filter(|check| check.verdict == alert_history::Verdict::Inconclusive) {
        let why = check.findings.inconclusive.first().map_or("there was nothing to check", String::as_str);
        doubts.push(format!("{}: {why}", check.name));
    }
    let unmeasured = objectives.iter().filter(|objective| objective.met.is_none());
    doubts.extend(unmeasured.map(|objective| format!("{} could not be measured", objective.name)));
    doubts
}
