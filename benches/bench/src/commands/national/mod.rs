//! `alert-bench national`: everyday work and failures at the size of a national store.
//!
//! The cluster and the results so far stay in the data directory, so a second run continues the first.

mod day;
mod drills;
mod store;
mod traffic;
mod work;

use std::{collections::BTreeMap, path::Path, time::Duration};

use alert_synth::kinds::Stored;
use anyhow::ensure;
use clap::{Args, ValueEnum};
use serde::{Deserialize, Serialize};

use self::{store::Store, traffic::Traffic};
use crate::{
    report::{Cell, Report, Table},
    row,
};

/// Arguments of `national`.
#[derive(Args)]
pub struct Options {
    /// The size, as PERSONS+OBJECTS. A larger size continues to load the same store.
    #[arg(long, default_value = "2000000+90000000")]
    stored: Stored,
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u64).range(1..=9))]
    nodes: u64,
    /// Further alerts that expire at the same time.
    #[arg(long, default_value_t = 1_000_000)]
    expiring: u64,
    /// Searches per second during the drills.
    #[arg(long, default_value_t = 500, value_parser = clap::value_parser!(u32).range(1..))]
    rate: u32,
    /// Run these steps, even if they have run. Default: each step that has not run at this size, except `day`.
    #[arg(long, value_enum, value_delimiter = ',')]
    steps: Vec<Step>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum, Serialize, Deserialize)]
enum Step {
    Load,
    /// Each kind of search, without other load.
    Searches,
    /// Sync, list, export, statistics and subject access.
    Everyday,
    Restart,
    /// Replace a node that has lost its disk. Needs three nodes.
    Replace,
    Expire,
    /// Back up, and restore a copy beside the cluster.
    Backup,
    /// The disk writes of a day's changes. It moves the nodes' clocks three days ahead, so delete the store afterwards.
    Day,
}

/// Measurements, by their names with units.
type Figures = Vec<(String, f64)>;

/// The state of a run, in `progress.json`.
#[derive(Default, Serialize, Deserialize)]
struct Progress {
    persons: u64,
    objects: u64,
    load_s: f64,
    written_bytes: u64,
    /// All nodes are voters.
    #[serde(default)]
    has_grown: bool,
    results: BTreeMap<Step, Figures>,
}

/// # Errors
/// A step fails, a planted hit is missed, or a search fails although a quorum is running.
pub async fn run(data: &Path, options: &Options, time: Duration) -> anyhow::Result<Report> {
    let mut store = Store::open(&data.join(format!("national-{}", options.nodes)), options.nodes).await?;
    store.load(options.stored).await?;
    store.grow().await?;
    let traffic = Traffic::new(&store, options.rate).await?;
    let is_due = |step: &&Step| **step != Step::Day && !store.progress.results.contains_key(step);
    let due = Vec::from_iter(Step::value_variants().iter().filter(is_due).copied());
    for &step in if options.steps.is_empty() { &due } else { &options.steps } {
        println!("{step:?}");
        let figures = match step {
            Step::Load => store.size()?,
            Step::Searches => work::searches(&store, time).await?,
            Step::Everyday => {
                work::first_sync(&store).await?;
                traffic.during(work::everyday(&store), false).await?
            }
            Step::Restart => traffic.during(drills::restart(&store), options.nodes < 3).await?,
            Step::Replace if options.nodes < 3 => continue,
            Step::Replace => traffic.during(drills::replace(&store), false).await?,
            Step::Expire => {
                let expected = drills::await_expiry(&store, options.expiring).await?;
                traffic.during(drills::expire(&store, expected), false).await?
            }
            Step::Backup => traffic.during(drills::backup_and_restore(&store), false).await?,
            Step::Day => day::run(&store).await?,
        };
        figures.iter().for_each(|(name, value)| println!("  {name}: {}", Cell::from(*value).shown()));
        ensure!(figures.iter().all(|(_, value)| value.is_finite()), "a figure could not be measured");
        store.progress.results.insert(step, figures);
        store.save()?;
    }
    let Progress { persons, objects, results, .. } = &store.progress;
    let mut report = Report::begin(format!("national-{}", options.nodes), "A national store");
    let mut table = Table::new(format!("{persons} persons and {objects} objects"), &["step", "figure", "value"]);
    for (step, figures) in results {
        figures.iter().for_each(|(name, value)| table.push(row![format!("{step:?}"), name.as_str(), *value]));
    }
    report.table(table);
    Ok(report)
}
