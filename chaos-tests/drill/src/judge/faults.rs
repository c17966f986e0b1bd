//! For each fault: its effect, and the times to detect it and to recover from it.

use serde::Serialize;

use super::{
    effect,
    service::worst_gap_ms,
    timeline::{Leadership, Outage},
};
use crate::{
    plan::ids,
    recording::{Recording, Service},
};

/// The result of one fault.
#[derive(Debug, Default, Serialize)]
pub struct FaultResult {
    pub fault: String,
    pub nodes: Vec<u64>,
    pub started_us: u64,
    /// When healing began. For a fault that someone else caused: when the node was ready again.
    pub ended_us: u64,
    pub took_effect: bool,
    pub evidence: String,
    /// From the start until a node failed a health check or began a new term. Absent if none did before healing.
    pub detect_ms: Option<f64>,
    /// From the start until a new leader was seen.
    pub new_leader_ms: Option<f64>,
    /// The longest gaps at any site, from the start of this fault to the start of the next.
    pub write_gap_ms: f64,
    pub search_gap_ms: f64,
    /// From the start of healing until all nodes were healthy. Unknown for a fault that someone else caused.
    pub recover_ms: Option<f64>,
}

pub(super) fn assess(recording: &Recording, leaders: &[Leadership], outages: &[Outage]) -> Vec<FaultResult> {
    let mut results =
        if recording.watched { observed(recording, leaders, outages) } else { injected(recording, outages) };
    let starts: Vec<u64> = results.iter().map(|result| result.started_us).collect();
    for result in &mut results {
        let next_us = starts.iter().copied().find(|start_us| *start_us >= result.ended_us.max(result.started_us + 1));
        let span = result.started_us..next_us.unwrap_or(recording.measured_until_us).max(result.started_us);
        let era_before =
            recording.statuses().filter(|(poll, _)| poll.returned_us <= span.start).map(|(_, it)| it.era()).max();
        let noticed = recording.statuses().find(|(poll, status)| {
            (span.start..=result.ended_us).contains(&poll.returned_us)
                && (!status.failing.is_empty() || Some(status.era()) > era_before)
        });
        let elected = leaders.iter().find(|leader| span.contains(&leader.from_us));
        result.detect_ms = noticed.map(|(poll, _)| between_ms(span.start, poll.returned_us));
        result.new_leader_ms = elected.map(|leader| between_ms(span.start, leader.from_us));
        result.write_gap_ms = worst_gap_ms(recording, Service::Write, &span);
        result.search_gap_ms = worst_gap_ms(recording, Service::Search, &span);
    }
    results
}

fn injected(recording: &Recording, outages: &[Outage]) -> Vec<FaultResult> {
    let results = recording.faults.iter().map(|injection| {
        let effect = effect::confirm(recording, outages, injection);
        FaultResult {
            fault: injection.fault.to_string(),
            nodes: ids(&injection.targets),
            started_us: injection.started_us,
            ended_us: injection.healing_us,
            took_effect: effect.is_ok(),
            evidence: effect.unwrap_or_else(|missing| missing),
            recover_ms: injection.recovered_us.map(|recovered_us| {
                // Overlapping faults share one recovery, which starts when the last of them is healed.
                let overlapping = recording.faults.iter().filter(|other| other.recovered_us == Some(recovered_us));
                between_ms(overlapping.map(|other| other.healing_us).fold(0, u64::max), recovered_us)
            }),
            ..FaultResult::default()
        }
    });
    results.collect()
}

/// The faults that someone else caused: outages of nodes, and changes of the leader outside them.
fn observed(recording: &Recording, leaders: &[Leadership], outages: &[Outage]) -> Vec<FaultResult> {
    let seen = |fault: &str, node, started_us, ended_us| FaultResult {
        fault: fault.to_owned(),
        nodes: vec![node],
        started_us,
        ended_us,
        took_effect: true,
        evidence: "observed, not injected".to_owned(),
        ..FaultResult::default()
    };
    let mut results: Vec<_> =
        outages.iter().map(|it| seen("node unavailable", it.node, it.from_us, it.until_us)).collect();
    for (old, new) in leaders.iter().zip(leaders.iter().skip(1)) {
        if !outages.iter().any(|outage| (outage.from_us..=outage.until_us).contains(&new.from_us)) {
            results.push(seen("leader change", old.node, old.until_us, new.from_us));
        }
    }
    results.retain(|result| result.ended_us > recording.measured_from_us);
    results.sort_by_key(|result| result.started_us);
    results
}

fn between_ms(from_us: u64, until_us: u64) -> f64 {
    until_us.saturating_sub(from_us) as f64 / 1000.0
}
