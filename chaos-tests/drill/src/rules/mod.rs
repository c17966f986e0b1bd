//! Replays a drill's metrics through the shipped alert rules.
//!
//! The rules wait for minutes, and a fault lasts seconds. Speeding up the clock would turn every election into an
//! outage, and shortening the waits would test other rules. So the unchanged rules first see the recording in real
//! time. Then they see each settled state of the drill as if it had lasted: see [`Metrics::extended`].

mod metrics;
mod promtool;
mod scrape;

use std::ops::Range;

use anyhow::Context;
use serde::Serialize;

pub(crate) use self::scrape::Scraper;
pub use self::{metrics::Metrics, promtool::Input, scrape::Targets};
use crate::{progress::seconds, recording::Recording};

const RULES: &str = include_str!("../../../../cluster-config/deploy/prometheus-rules.yml");
/// A soak has hundreds of faults, and each replay takes a second.
const FAULTS_EXTENDED_MAX: usize = 10;

const METHOD: &str = "promtool ran the shipped rules, unchanged. They wait for minutes, so an extended replay is a \
    projection:\nit continues a state for 10 minutes, with its gauges and rates, and assumes that \
    nothing else changes.";

/// Which alert rules fired. This has no effect on the verdict.
#[derive(Debug, Default, Serialize)]
pub struct RuleReport {
    pub checked: bool,
    /// How the rules were checked, or why they were not.
    pub note: String,
    pub replays: Vec<Replay>,
}

/// One run of the rules.
#[derive(Debug, Serialize)]
pub struct Replay {
    pub name: String,
    /// False for the recording in real time.
    pub extended: bool,
    pub pages: Vec<Fired>,
    pub tickets: Vec<Fired>,
}

/// A rule that fired.
#[derive(Debug, Serialize)]
pub struct Fired {
    pub rule: String,
    /// From the start of the replay.
    pub after_s: f64,
    /// The number of alerts, for example one for each node.
    pub alerts: u32,
}

pub fn replay(recording: &Recording) -> RuleReport {
    try_replay(recording).unwrap_or_else(|error| RuleReport {
        note: format!("The alert rules were not checked: {error:#}."),
        ..RuleReport::default()
    })
}

fn try_replay(recording: &Recording) -> anyhow::Result<RuleReport> {
    let metrics = recording.metrics.as_ref().context("no metrics were recorded; give each node's `ops` address")?;
    metrics.check_every_target_answered()?;
    let mut replays = vec![run("as recorded".to_owned(), false, &metrics.recorded())?];
    let mut note = METHOD.to_owned();
    let mut too_short = Vec::new();
    for (name, period_us) in states(recording) {
        match metrics.extended(period_us) {
            Some(input) => replays.push(run(format!("{name}, extended"), true, &input)?),
            None => too_short.push(name),
        }
    }
    if !too_short.is_empty() {
        note += &format!("\nToo short to extend: {}.", too_short.join("; "));
    }
    if recording.faults.len() > FAULTS_EXTENDED_MAX {
        note += &format!("\nOnly the first {FAULTS_EXTENDED_MAX} faults were considered for that.");
    }
    Ok(RuleReport { checked: true, note, replays })
}

/// The periods in which the drill changed nothing. A watch has none, because it does not cause its faults.
fn states(recording: &Recording) -> Vec<(String, Range<u64>)> {
    let Some(first) = recording.faults.first() else { return Vec::new() };
    let faults = recording.faults.iter().take(FAULTS_EXTENDED_MAX).filter(|it| !it.failed);
    let faults =
        faults.map(|it| (format!("{} at {:.0} s", it.fault, seconds(it.started_us)), it.injected_us..it.healing_us));
    let healthy = ("healthy".to_owned(), recording.measured_from_us..first.started_us);
    std::iter::once(healthy).chain(faults).collect()
}

fn run(name: String, extended: bool, input: &Input) -> anyhow::Result<Replay> {
    // A subquery's range may exclude its start.
    let (step_ms, range_ms) = (input.step_ms, input.end_ms + input.step_ms);
    let firing = format!(r#"min_over_time(timestamp(ALERTS{{alertstate="firing"}})[{range_ms}ms:{step_ms}ms])"#);
    let [first, count] = ["min", "count"].map(|how| format!("{how} by (alertname, severity) ({firing})"));
    let [first, count] = input.query(&[first, count])?.try_into().expect("each query has a result");
    let mut replay = Replay { name, extended, pages: Vec::new(), tickets: Vec::new() };
    for (labels, after_s) in first {
        let label = |name| labels.get(name).with_context(|| format!("promtool printed an alert without its {name}"));
        let alerts = count.get(&labels).map_or(1, |count| *count as u32);
        let list = if label("severity")? == "page" { &mut replay.pages } else { &mut replay.tickets };
        list.push(Fired { rule: label("alertname")?.clone(), after_s, alerts });
    }
    Ok(replay)
}
