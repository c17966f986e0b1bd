//! `alert-bench builds`: compares this build of `alertd` with another, in alternating rounds.

use std::{
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use alert_harness::process::Binaries;
use alert_proto::v1 as pb;
use alert_synth::kinds::{Kind, Stored};
use clap::{Args, ValueEnum};

use super::part;
use crate::{
    cpu,
    load::{Work, closed, connect},
    mix::{Searches, Subjects, Write},
    report::{Report, Table},
    row,
    target::{Records, Target},
};

const CONNECTIONS: usize = 8;
const STORED: Stored = Stored { persons: 100_000, objects: 10_000 };

/// Arguments of `builds`.
#[derive(Args)]
pub struct BuildsOptions {
    /// The other alertd, built with the same profile.
    baseline: PathBuf,
    #[arg(long, value_enum, value_delimiter = ',', default_value = "exact,linearizable,name,write")]
    workloads: Vec<Workload>,
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u64).range(2..))]
    rounds: u64,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Workload {
    /// Exact searches on one node, by 256 callers.
    Exact,
    /// The same in unary calls.
    Unary,
    /// The same over HTTP.
    Http,
    /// Linearizable exact searches on one follower of three nodes, by 256 callers.
    Linearizable,
    /// Searches by name and date on one node, by 8 callers.
    Name,
    /// New object alerts on three nodes, by 256 callers.
    Write,
}

/// One build under one workload.
struct Side {
    target: Target,
    work: Arc<dyn Work>,
    clients: usize,
    rates: Vec<f64>,
    requests: u64,
    cpu_us: u64,
}

impl Side {
    async fn start(build: Binaries, workload: Workload, directory: &Path) -> anyhow::Result<Self> {
        let (kind, nodes, clients) = match workload {
            Workload::Exact | Workload::Unary | Workload::Http => (Some(Kind::StrangersNumber), 1, 256),
            Workload::Linearizable => (Some(Kind::StrangersNumber), 3, 256),
            Workload::Name => (Some(Kind::StrangersNameAndDate), 1, 8),
            Workload::Write => (None, 3, 256),
        };
        let (target, records) = (Target::start_build(build, nodes, Some(directory)).await?, Records::new(1));
        let persons = if matches!(workload, Workload::Name) { STORED.persons } else { 0 };
        target.import(futures::stream::iter(records.mixed(0..persons, 0..STORED.objects))).await?;
        let level = if matches!(workload, Workload::Linearizable) {
            pb::ReadLevel::Linearizable
        } else {
            pb::ReadLevel::Bounded
        };
        let leader = target.leader().await?;
        let follower = target.addresses().iter().find(|address| **address != leader).map(String::as_str);
        let work = match kind.map(|kind| kind.queries(records.generator(), STORED)) {
            Some(queries) => {
                let searches = Searches::new(&target, queries, level, CONNECTIONS, follower)?;
                match workload {
                    Workload::Unary => searches.unary(&target, &leader)?.work(),
                    Workload::Http => searches.over_http(&target, &leader)?,
                    _ => searches.work(),
                }
            }
            None => Write::new(&target, &records, Subjects::Objects, CONNECTIONS)?.work(),
        };
        connect(&work, clients, u64::from(u32::MAX) << 32).await;
        Ok(Self { target, work, clients, rates: Vec::new(), requests: 0, cpu_us: 0 })
    }

    /// Round 0 warms up, and does not count.
    async fn measure(&mut self, round: u64, time: Duration) -> anyhow::Result<()> {
        let before_us = cpu::used_us(&self.target.pids());
        let outcome = closed(&self.work, self.clients, round << 32, Duration::ZERO, time).await;
        if let Some(error) = &outcome.first_error {
            anyhow::bail!("{} requests failed; first error: {error}", outcome.failed);
        }
        let after_us = cpu::used_us_when_idle(&self.target.pids()).await?;
        if round > 0 {
            self.rates.push(outcome.rate());
            self.requests += outcome.units;
            self.cpu_us += after_us.saturating_sub(before_us);
        }
        Ok(())
    }
}

fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}

/// The geometric mean of the rounds' ratios, and its standard error.
fn ratio(rates: &[f64], baseline: &[f64]) -> (f64, f64) {
    let logs = Vec::from_iter(rates.iter().zip(baseline).map(|(rate, base)| (rate / base).ln()));
    let centre = mean(&logs);
    let squares = Vec::from_iter(logs.iter().map(|log| (log - centre).powi(2)));
    (centre.exp(), centre.exp() * (mean(&squares) / (logs.len() - 1) as f64).sqrt())
}

/// Runs each workload on both builds, for `time` in each round.
///
/// # Errors
/// A node does not start, or a request fails.
pub async fn run(directory: &Path, options: &BuildsOptions, time: Duration) -> anyhow::Result<Report> {
    let mut report = Report::begin("builds", "Comparison with another build");
    let columns = ["workload", "per second", "baseline", "ratio", "standard error", "CPU us", "baseline CPU us"];
    let mut table = Table::new(format!("{} alternating rounds of {time:?}", options.rounds), &columns);
    for &workload in &options.workloads {
        let (name, alertd) = (format!("{workload:?}"), std::path::absolute(&options.baseline)?);
        let mut sides = [
            Side::start(Binaries { alertd }, workload, directory).await?,
            Side::start(Binaries::find()?, workload, directory).await?,
        ];
        let _groups = part(&name, &Vec::from_iter(sides.iter().flat_map(|side| side.target.pids())), &mut report);
        for round in 0..=options.rounds {
            for turn in [round, round + 1] {
                sides[turn as usize % 2].measure(round, time).await?;
            }
        }
        let [base_us, own_us] = sides.each_ref().map(|side| side.cpu_us as f64 / side.requests as f64);
        let [base, own] = sides.map(|side| side.rates);
        let (ratio, error) = ratio(&own, &base);
        table.push(row![name, mean(&own), mean(&base), ratio, error, own_us, base_us]);
    }
    report.table(table);
    report.note("CPU time is that of all nodes for one request. It includes the work that they finish after a round.");
    Ok(report)
}

#[cfg(test)]
mod tests {
    #[test]
    fn opposite_rounds_cancel_out_and_show_as_error() {
        let (ratio, error) = super::ratio(&[10.0, 40.0], &[20.0, 20.0]);
        assert!((ratio - 1.0).abs() < 1e-9 && (error - 2_f64.ln()).abs() < 1e-9, "{ratio} {error}");
    }
}
