//! The recorded metrics of all nodes, and their two forms as input to the rules.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use anyhow::ensure;
use serde::{Deserialize, Serialize};

use super::promtool::Input;

/// Longer than the `for` of every page.
const EXTENDED_MS: u64 = 600_000;
/// A usual interval of Prometheus.
const EXTENDED_STEP_MS: u64 = 15_000;
/// promtool's mark for a series that has disappeared.
const STALE: &str = "stale";

const COUNTER_SUFFIXES: [&str; 4] = ["_total", "_bucket", "_count", "_sum"];
/// These count the seconds for which something is overdue.
const WAITS: [&str; 3] =
    ["alertstore_state_age_seconds", "alertstore_commit_wait_seconds", "alertstore_disk_wait_seconds"];
/// Syncs would go on, so the age of the last one stays.
pub(super) const LAST_SYNC: &str = "alertstore_source_synced_seconds";

/// Time is counted in ticks of `interval_ms` on the drill's clock.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Metrics {
    interval_ms: u64,
    last_tick: u64,
    /// The changes of each series, by target. A value is text, because JSON has no NaN or infinity.
    targets: BTreeMap<String, BTreeMap<String, Changes>>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct Changes(Vec<(u64, String)>);

impl Changes {
    fn at(&self, tick: u64) -> Option<f64> {
        self.0[..self.0.partition_point(|(at, _)| *at <= tick)].last()?.1.parse().ok()
    }
}

fn text(value: f64) -> String {
    value.to_string().replace("inf", "Inf")
}

impl Metrics {
    pub(super) fn new(interval_ms: u64) -> Self {
        Self { interval_ms, ..Self::default() }
    }

    /// Adds one scrape. Every other series of the target becomes stale.
    pub(super) fn add(&mut self, target: &str, tick: u64, samples: BTreeMap<String, f64>) {
        self.last_tick = self.last_tick.max(tick);
        let series = self.targets.entry(target.to_owned()).or_default();
        for name in BTreeSet::from_iter(series.keys().chain(samples.keys()).cloned()) {
            let value = samples.get(&name).map_or_else(|| STALE.to_owned(), |value| text(*value));
            let changes = &mut series.entry(name).or_default().0;
            if changes.last().is_none_or(|(_, last)| *last != value) {
                changes.push((tick, value));
            }
        }
    }

    /// A wrong address would look like a dead node.
    pub fn check_every_target_answered(&self) -> anyhow::Result<()> {
        ensure!(self.interval_ms > 0 && !self.targets.is_empty(), "no node was scraped");
        for (target, series) in &self.targets {
            ensure!(series.len() > 1, "http://{target}/metrics never gave the metrics of a node");
        }
        Ok(())
    }

    fn input(&self, values: impl Fn(&str, &Changes) -> Option<Vec<Option<f64>>>) -> Vec<(String, String)> {
        let all = self.targets.iter().flat_map(|(target, series)| series.iter().map(move |it| (target, it)));
        all.filter_map(|(target, (series, changes))| {
            let (name, labels) = series.split_once('{').unwrap_or((series, "}"));
            let values = values(name, changes)?.into_iter().map(|it| it.map_or_else(|| STALE.to_owned(), text));
            Some((
                format!(r#"{name}{{job="alertstore",instance="{target}",{labels}"#),
                Vec::from_iter(values).join(" "),
            ))
        })
        .collect()
    }

    /// The whole recording, in real time.
    pub fn recorded(&self) -> Input {
        let ticks = self.last_tick.next_multiple_of(2);
        let series = self.input(|_, changes| Some((0..=ticks).map(|tick| changes.at(tick)).collect()));
        let interval_ms = self.interval_ms;
        Input { series, interval_ms, step_ms: 2 * interval_ms, end_ms: ticks * interval_ms }
    }

    /// The state at the end of a period, as if it had lasted for ten minutes; `None` if the period is too short.
    ///
    /// Only the period's second half counts, because the first has the cluster's reaction, such as an election. A
    /// counter keeps its rate of that half, and a wait that has lasted throughout it keeps growing. Other gauges stay.
    pub fn extended(&self, period_us: Range<u64>) -> Option<Input> {
        let tick = |time_us: u64| time_us / 1000 / self.interval_ms;
        // The scrape of the last tick may have seen the end of the period.
        let (first, last) = (tick(period_us.start.midpoint(period_us.end)), tick(period_us.end).checked_sub(1)?);
        let seconds = |ticks: u64| (ticks * self.interval_ms) as f64 / 1000.0;
        let window_s = seconds(last.checked_sub(first).filter(|ticks| *ticks > 0)?);
        let series = self.input(|name, changes| {
            let value = changes.at(last)?;
            // A counter may have appeared or been reset meanwhile.
            let growth = value - changes.at(first).filter(|before| *before <= value).unwrap_or(0.0);
            let per_s = match name {
                _ if COUNTER_SUFFIXES.iter().any(|suffix| name.ends_with(suffix)) => growth / window_s,
                _ if WAITS.contains(&name) && value > window_s.max(1.0) && growth > window_s / 2.0 => 1.0,
                LAST_SYNC => 1.0,
                _ => 0.0,
            };
            // The replay's clock starts at zero.
            let value = if name == LAST_SYNC { value - seconds(last) } else { value };
            let times_s = (0..=EXTENDED_MS).step_by(EXTENDED_STEP_MS as usize).map(|ms| ms as f64 / 1000.0);
            Some(times_s.map(|time_s| Some(value + per_s * time_s)).collect())
        });
        Some(Input { series, interval_ms: EXTENDED_STEP_MS, step_ms: EXTENDED_STEP_MS, end_ms: EXTENDED_MS })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recorded(series: &[(&str, [Option<f64>; 7])]) -> Metrics {
        let mut metrics = Metrics::new(1000);
        for tick in 0..7 {
            let samples = series.iter().filter_map(|(name, values)| Some(((*name).to_owned(), values[tick]?)));
            metrics.add("node", tick as u64, samples.collect());
        }
        serde_json::from_str(&serde_json::to_string(&metrics).unwrap()).unwrap()
    }

    #[test]
    fn the_recording_keeps_every_value_and_absence() {
        let values = [None, Some(1.0), Some(1.0), None, Some(f64::NAN), Some(f64::INFINITY), Some(-0.5)];
        let input = recorded(&[(r#"a{b="c"}"#, values)]).recorded();
        let expected = (r#"a{job="alertstore",instance="node",b="c"}"#.into(), "stale 1 1 stale NaN Inf -0.5".into());
        assert_eq!((input.series, input.end_ms), (vec![expected], 6000));
    }

    #[test]
    fn an_extension_continues_the_second_half_of_its_period() {
        for (name, values, expected) in [
            ("burst_total", [0, 50, 90, 90, 90, 90, 500], "90 90 90"),
            ("steady_total", [0, 2, 4, 6, 8, 10, 500], "10 40 70"),
            ("reset_total", [70, 80, 90, 100, 2, 4, 500], "4 34 64"),
            ("gauge", [0, 1, 2, 3, 4, 5, 500], "5 5 5"),
            (WAITS[0], [0, 1, 2, 3, 4, 5, 0], "5 20 35"),
            (WAITS[0], [0, 1, 2, 3, 0, 1, 2], "1 1 1"),
            (LAST_SYNC, [1; 7], "-4 11 26"),
        ] {
            let metrics = recorded(&[(name, values.map(|it| Some(it.into()))), ("gone", [None; 7])]);
            let input = metrics.extended(0..6_200_000).unwrap();
            assert!(input.series.len() == 1 && input.series[0].1.starts_with(expected), "{name}: {:?}", input.series);
            assert!(metrics.extended(5_000_000..6_200_000).is_none());
        }
    }
}
