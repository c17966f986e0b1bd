//! `alert-sim`: simulates one cluster per seed. Run with `make sim SEEDS=1000 FIRST=1`.

mod batch;
mod entropy;
mod mutants;
mod outcome;

use std::{
    fs,
    path::{Path, PathBuf},
    process::ExitCode,
    time::Duration,
};

use alert_chaos::{
    report::page,
    sim::{Run, run},
    validate::Verdict,
};
use alert_core::mutants::Mutant;
use batch::{replay_command, report, run_seeds, simulate};
use clap::{Parser, Subcommand};
use entropy::seeded;
use outcome::{Outcome, hash_of};

/// Simulates clusters on virtual time. Exit code 0: held, 1: violated, 2: inconclusive.
#[derive(Parser)]
#[command(name = "alert-sim")]
struct Arguments {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// Runs many seeds on all cores.
    Run {
        #[arg(long, default_value_t = 1)]
        first: u64,
        #[arg(long, default_value_t = 100)]
        seeds: u64,
        /// Stop starting new seeds after this many seconds.
        #[arg(long)]
        seconds: Option<u64>,
        /// Number of seeds to run in parallel. Default: the number of cores.
        #[arg(long)]
        jobs: Option<usize>,
        /// Directory for the HTML reports of failed seeds.
        #[arg(long, default_value = "sim-report")]
        out: PathBuf,
    },
    /// Runs one seed and prints its outcome as JSON. `run` starts this command for each seed.
    #[command(hide = true)]
    One {
        #[arg(long)]
        seed: u64,
        #[arg(long)]
        plant: Option<String>,
        #[arg(long)]
        out: Option<PathBuf>,
    },
    /// Runs one seed, prints its timeline and writes an HTML report.
    Replay {
        #[arg(long)]
        seed: u64,
        /// Name of a mutant (a deliberate bug) to enable.
        #[arg(long)]
        plant: Option<String>,
        #[arg(long, default_value = "sim-report")]
        out: PathBuf,
    },
    /// Enables each mutant (a deliberate bug) in turn and counts the seeds until it is caught. Needs debug assertions.
    Mutants {
        #[arg(long, default_value_t = 1)]
        first: u64,
        #[arg(long, default_value_t = 200)]
        seeds: u64,
        #[arg(long)]
        jobs: Option<usize>,
        /// Run only the mutant with this name. May be repeated.
        #[arg(long)]
        only: Vec<String>,
    },
    /// Runs one seed twice and fails unless both runs are identical.
    Repeat {
        #[arg(long, default_value_t = 1)]
        seed: u64,
    },
}

fn main() -> ExitCode {
    // Everything that the nodes and the network say, for whoever looks for a cause: RUST_LOG=turmoil=trace.
    if std::env::var_os("RUST_LOG").is_some() {
        let filter = tracing_subscriber::EnvFilter::from_default_env();
        tracing_subscriber::fmt().with_env_filter(filter).without_time().with_writer(std::io::stderr).init();
    }
    let verdict = match Arguments::parse().verb {
        Verb::Run { first, seeds, seconds, jobs, out } => {
            let limit = seconds.map(Duration::from_secs);
            let seeds: Vec<u64> = (first..first.saturating_add(seeds)).collect();
            run_seeds(&seeds, limit, jobs_of(jobs), &out)
        }
        Verb::One { seed, plant, out } => one(seed, plant.as_deref(), out.as_deref()),
        Verb::Replay { seed, plant, out } => {
            let run = here(seed, plant.as_deref());
            print!("{}", run.trace);
            println!("hash of the run: {}", hash_of(&run));
            write_page(&run, &out);
            report(&Outcome::of(&run), &out);
            run.verdict()
        }
        Verb::Mutants { first, seeds, jobs, only } => mutants::run(first, seeds, jobs_of(jobs), &only),
        Verb::Repeat { seed } => repeat(seed),
    };
    ExitCode::from(verdict as u8)
}

fn jobs_of(asked: Option<usize>) -> usize {
    asked.or_else(|| std::thread::available_parallelism().ok().map(usize::from)).unwrap_or(1)
}

fn repeat(seed: u64) -> Verdict {
    let (one, other) = (simulate(seed, None, None), simulate(seed, None, None));
    if one.hash == other.hash && !one.hash.is_empty() {
        println!("seed {seed}: both runs are identical: {}; {:?}", one.hash, one.verdict());
        one.violations.iter().for_each(|violation| println!("  {violation}"));
        return one.verdict();
    }
    println!("seed {seed}: two runs differ: {} and {}", one.hash, other.hash);
    Verdict::Violated
}

/// One seed, in this process.
fn here(seed: u64, plant: Option<&str>) -> Run {
    let plant = plant.map(ToOwned::to_owned);
    seeded(seed, move |ended| {
        if let Some(name) = plant {
            let mutant = Mutant::ALL.iter().find(|it| it.name() == name);
            Mutant::plant(Some(*mutant.unwrap_or_else(|| panic!("this program has no mutant '{name}'"))));
        }
        run(seed, ended);
    })
}

fn one(seed: u64, plant: Option<&str>, out: Option<&Path>) -> Verdict {
    let run = here(seed, plant);
    if let Some(out) = out
        && run.verdict() != Verdict::Held
    {
        write_page(&run, out);
    }
    let told = serde_json::to_string(&Outcome::of(&run)).expect("an outcome is plain data");
    println!("{told}");
    run.verdict()
}

fn write_page(run: &Run, out: &Path) {
    let title = format!("Simulation of seed {}", run.seed);
    let file = out.join(format!("seed-{}.html", run.seed));
    let page = page(&title, &replay_command(run.seed), &run.findings, &run.notes);
    if let Err(error) = fs::create_dir_all(out).and_then(|()| fs::write(&file, page)) {
        eprintln!("failed to write the report {}: {error}", file.display());
    }
}
