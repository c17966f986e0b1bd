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
    state::View,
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
#[global_allocator]
static MEMORY: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

#[derive(Parser)]
#[command(about = "Measures how well and how fast persons are found")]
struct Arguments {
    /// Generated persons in the store.
    #[arg(long, default_value_t = 100_000)]
    persons: u64,
    /// Generated objects beside them.
    #[arg(long, default_value_t = 0)]
    objects: u64,
    /// Searches of each kind; four times as many for strangers, but with `--speed`.
    #[arg(long, default_value_t = 1_000)]
    queries: u64,
    /// Beside them so many dated searches with one fault for each origin of names, in the table by origin alone: it says as
    /// much of the rare origins as of the common ones.
    #[arg(long, default_value_t = 0)]
    each_origin: u64,
    /// Seed of the persons.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Seed of the faults.
    #[arg(long, default_value_t = 9)]
    fault_seed: u64,
    /// Folder with the FEBRL sets (dataset1.csv ... dataset4b.csv).
    #[arg(long)]
    febrl: Option<PathBuf>,
    /// File of your own records and questions, one a line: SET, NAME STORED, BORN, NAME ASKED, BORN between tabs, dates
    /// as 1975-03-21, 1975 or empty; no stored name asks about nobody.
    #[arg(long)]
    pairs: Option<PathBuf>,
    /// What to compare with; may be given several times.
    #[arg(long, value_enum)]
    baseline: Vec<baseline::Kind>,
    /// Print so many missed and wrongly shown persons of each kind.
    #[arg(long, default_value_t = 0)]
    examples: usize,
    /// Print so many of the searches that took longest; with `--speed` instead of the table, each by the median of several rounds.
    #[arg(long, default_value_t = 0)]
    slowest: usize,
    /// Only the series whose names contain one of these, separated by commas.
    #[arg(long, value_delimiter = ',')]
    only: Vec<String>,
    /// Also with another `coincidence_ppm_max`, one line each; may be given several times.
    #[arg(long)]
    coincidence_ppm: Vec<u32>,
    /// Write what each search answers into this file, a line each: two builds that answer alike write the same.
    #[arg(long)]
    answers: Option<PathBuf>,
    /// Search in RocksDB, with the options of a node, instead of sorted arrays in memory: the answers are the same, and
    /// times are what a node takes.
    #[arg(long)]
    on_rocksdb: bool,
    /// The block cache of RocksDB.
    #[arg(long, default_value_t = 4096)]
    cache_mib: usize,
    /// Leave out the store itself.
    #[arg(long)]
    only_baselines: bool,
    /// Keep each database of RocksDB in this folder, and take it from there in later runs: filling takes far longer than asking.
    /// They are known by size, seed and normaliser: empty the folder when the generator or the options of tables have changed.
    #[arg(long, conflicts_with_all = ["febrl", "pairs"])]
    keep: Option<PathBuf>,
    /// Instead of how well: how fast each kind of search is in RocksDB, at these sizes (PERSONS or PERSONS+OBJECTS, separated
    /// by commas). `--only` chooses among the kinds.
    #[arg(long, value_delimiter = ',', conflicts_with_all = ["persons", "objects", "febrl", "pairs", "baseline"])]
    speed: Vec<Stored>,
    /// With `--speed`: persons a second that are written while each kind is measured once more; 0 = it is not.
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
        let name = format!("{persons}+{objects}-seed-{}-normaliser-{NORMALISER_VERSION}", self.seed);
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
    println!("{} persons ({} linked), {} searches", population.len(), linked.stored.len(), tasks.len());
    if !arguments.only_baselines {
        let rules = RuleSet::defaults();
        let started = Instant::now();
        let database = arguments.on_rocksdb.then(|| arguments.database(&population)).transpose()?;
        let view: Box<dyn View> = match &database {
            Some(database) => Box::new(database.view()?),
            None => {
                let mut packer = Packer::default();
                store::fill(&population, &mut packer)?;
                Box::new(packer.finish())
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
