//! `alert-quality`: measures the recall and false-positive rate of person search with the default search profile.
//!
//! The store holds any number of generated persons, optionally with the FEBRL sets or your own pairs. Baseline methods
//! can be measured on the same data.
//!
//! ```text
//! cargo run --release -p alert-quality -- --persons 100000
//! cargo run --release -p alert-quality -- --persons 2000000 --febrl febrl --baseline exact
//! cargo run --release -p alert-quality -- --speed 100000,1000000
//! ```
//!
//! * `population`: the stored persons and the queries
//! * `linked`, `febrl`: labelled records and queries
//! * `store`: sorted arrays or RocksDB
//! * `evaluate`, `documents`: searches by name and by document number
//! * `tally`, `report`: counts and tables
//! * `baseline`: methods to compare with
//! * `speed`: throughput and latency of each kind of search, by store size

mod baseline;
mod documents;
mod evaluate;
mod febrl;
mod linked;
mod policy;
mod population;
mod report;
mod speed;
mod store;
mod tally;

use std::{path::PathBuf, sync::Arc, time::Instant};

use alert_core::{
    alert::RuleSet,
    pb,
    search::{NORMALISER_VERSION, normalise::variants},
    state::{View, family::LAYOUT_VERSION},
};
use alert_synth::kinds::{Kind, Stored};
use anyhow::Result;
use clap::Parser;

use crate::{
    linked::Linked,
    population::Population,
    store::{Database, Packer},
};

/// As in a node.
#[cfg(not(debug_assertions))]
#[global_allocator]
static MEMORY: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

#[derive(Parser)]
#[command(about = "Measures the recall, false-positive rate and speed of person search")]
struct Arguments {
    /// Generated persons in the store.
    #[arg(long, default_value_t = 100_000)]
    persons: u64,
    /// Generated objects in the store.
    #[arg(long, default_value_t = 0)]
    objects: u64,
    /// Queries per series. Non-matching series get four times as many, except with `--speed`.
    #[arg(long, default_value_t = 1_000)]
    queries: u64,
    /// Extra queries per name origin, each with a date of birth and one error. They improve the estimates for rare
    /// origins in the table by origin.
    #[arg(long, default_value_t = 0)]
    each_origin: u64,
    /// Seed of the generated persons.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Seed of the errors injected into queries.
    #[arg(long, default_value_t = 9)]
    fault_seed: u64,
    /// Directory with the FEBRL sets (dataset1.csv ... dataset4b.csv).
    #[arg(long)]
    febrl: Option<PathBuf>,
    /// File of your own records and queries. Each line has five tab-separated fields: set, stored name, stored date of
    /// birth, query name and query date of birth. A date is 1975-03-21, 1975 or empty. An empty stored name makes a
    /// non-matching query.
    #[arg(long)]
    pairs: Option<PathBuf>,
    /// Baseline method to compare with. May be repeated.
    #[arg(long, value_enum)]
    baseline: Vec<baseline::Kind>,
    /// Print this many false negatives and false positives per series.
    #[arg(long, default_value_t = 0)]
    examples: usize,
    /// Print this many of the slowest searches. With `--speed`, they replace the table, and each time is the median of
    /// several rounds.
    #[arg(long, default_value_t = 0)]
    slowest: usize,
    /// Run only the series whose names contain one of these comma-separated strings. In a series name, "stranger" means
    /// a non-matching query, "fault" an injected error, and "zone" an MRZ.
    #[arg(long, value_delimiter = ',')]
    only: Vec<String>,
    /// Also measure with this `coincidence_ppm_max`, the threshold for suppressing likely namesakes. May be repeated.
    #[arg(long)]
    coincidence_ppm: Vec<u32>,
    /// Write the result of each search to this file, one per line, for comparing two builds.
    #[arg(long)]
    answers: Option<PathBuf>,
    /// Search in RocksDB with a node's options, instead of sorted arrays in memory. The results are the same, and the
    /// times match those of the search inside a node.
    #[arg(long)]
    on_rocksdb: bool,
    /// Size of the RocksDB block cache, in MiB.
    #[arg(long, default_value_t = 4096)]
    cache_mib: usize,
    /// Measure only the baselines.
    #[arg(long)]
    only_baselines: bool,
    /// Keep each RocksDB database in this directory and reuse it, because loading takes far longer than searching.
    /// Databases are identified by size, seed and normaliser version. Empty the directory after changing the generator
    /// or the RocksDB table options.
    #[arg(long, conflicts_with_all = ["febrl", "pairs"])]
    keep: Option<PathBuf>,
    /// Measure speed on RocksDB instead of quality, at these comma-separated store sizes (PERSONS or PERSONS+OBJECTS).
    /// `--only` selects the kinds of search.
    #[arg(long, value_delimiter = ',', conflicts_with_all = ["persons", "objects", "febrl", "pairs", "baseline"])]
    speed: Vec<Stored>,
    /// With `--speed`, repeat each measurement while writing this many persons per second. 0 skips the repeat.
    #[arg(long, default_value_t = 2_000)]
    writing: u32,
}

impl Arguments {
    /// `--only` lets a series or a kind of this name pass.
    fn asks_for(&self, name: &str) -> bool {
        self.only.is_empty() || self.only.iter().any(|part| name.contains(part.as_str()))
    }

    fn database(&self, population: &Population) -> Result<Database> {
        let (persons, objects) = (population.len(), population.alerts() - population.len());
        let name =
            format!("{persons}+{objects}-seed-{}-layout-{LAYOUT_VERSION}-normaliser-{NORMALISER_VERSION}", self.seed);
        let kept = self.keep.as_ref().map(|folder| folder.join(name));
        Database::of(population, kept.as_deref(), self.cache_mib << 20)
    }
}

fn measure_speed(arguments: &Arguments) -> Result<()> {
    let kinds: Vec<Kind> = Kind::ALL.into_iter().filter(|kind| arguments.asks_for(kind.name())).collect();
    if arguments.slowest == 0 {
        speed::print_head();
    }
    for stored in &arguments.speed {
        let population = Population::new(arguments.seed, stored.persons, Arc::default()).with_objects(stored.objects);
        let database = arguments.database(&population)?;
        match arguments.slowest {
            0 => speed::measure(database, &population, &kinds, arguments.queries, arguments.writing)?,
            count => speed::print_slowest(&database, &population, &kinds, arguments.queries, count)?,
        }
    }
    Ok(())
}

fn main() -> Result<()> {
    let arguments = Arguments::parse();
    // As a node does before it serves.
    variants::groups("");
    if !arguments.speed.is_empty() {
        return measure_speed(&arguments);
    }
    let mut linked = arguments.febrl.as_deref().map(febrl::read).transpose()?.unwrap_or_default();
    if let Some(path) = &arguments.pairs {
        linked.read_pairs(path)?;
    }
    let linked: Arc<Linked> = linked.into();
    let population =
        Population::new(arguments.seed, arguments.persons, Arc::clone(&linked)).with_objects(arguments.objects);
    let mut tasks =
        evaluate::tasks(&population, &linked, arguments.queries, arguments.each_origin, arguments.fault_seed);
    tasks.retain(|task| arguments.asks_for(&task.series.name()));
    println!("{} persons ({} labelled), {} searches", population.len(), linked.stored.len(), tasks.len());
    if !arguments.only_baselines {
        let rules = RuleSet::defaults();
        let started = Instant::now();
        let database = arguments.on_rocksdb.then(|| arguments.database(&population)).transpose()?;
        let view: Box<dyn View> = match &database {
            Some(database) => Box::new(database.view()?),
            None => {
                let mut packer = Packer::default();
                store::fill(&population, &mut packer)?;
                Box::new(packer.finish()?)
            }
        };
        let view = &*view;
        eprintln!("the store was ready after {:.1} s", started.elapsed().as_secs_f64());
        let shipped = *rules.search_profile();
        let outcome = evaluate::evaluate(view, &population, &tasks, &shipped)?;
        if let Some(path) = &arguments.answers {
            std::fs::write(path, outcome.answers.concat())?;
        }
        report::print(&outcome);
        report::print_reasons(&outcome);
        report::print_cuts(&outcome);
        report::print_second_looks(&outcome);
        policy::print(&outcome);
        report::print_slowest(&outcome, arguments.slowest);
        if arguments.asks_for("document") {
            documents::measure(view, &population, arguments.queries, arguments.fault_seed, &shipped)?;
        }
        report::print_examples(&outcome, arguments.examples);
        report::print_curve_head();
        report::print_curve(shipped.coincidence_ppm_max, &outcome);
        for coincidence_ppm_max in &arguments.coincidence_ppm {
            let profile = pb::SearchProfile { coincidence_ppm_max: *coincidence_ppm_max, ..shipped };
            report::print_curve(*coincidence_ppm_max, &evaluate::evaluate(view, &population, &tasks, &profile)?);
        }
    }
    for kind in &arguments.baseline {
        let Some(outcome) = baseline::run(*kind, &population, &tasks)? else { continue };
        report::print_baseline(kind.name(), &outcome);
        report::print_examples(&outcome, arguments.examples);
    }
    Ok(())
}
