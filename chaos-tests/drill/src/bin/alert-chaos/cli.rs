//! The command line.

use std::path::PathBuf;

use alert_cluster_config::build_info;
use alert_drill::scenario::{Kind, Target};
use clap::{Args, Parser, Subcommand};

const EXIT_CODES: &str = "Exit codes:
  0  held
  1  violated: a guarantee was broken or an objective was missed
  2  inconclusive: a fault was not run or had no effect, or the drill itself failed
  3  aborted: interrupted, stopped by an abort condition, or refused before it started";

/// Runs failure drills against an alert store cluster, and reports whether its guarantees held.
#[derive(Debug, Parser)]
#[command(name = "alert-chaos", version = build_info::version_and_commit(), after_help = EXIT_CODES)]
pub struct Cli {
    #[command(subcommand)]
    pub verb: Verb,
}

#[derive(Debug, Subcommand)]
pub enum Verb {
    /// List the shipped scenarios, or print one as TOML
    List { scenario: Option<String> },
    /// Show a scenario's targets, commands and effect on the quorum, and change nothing
    Plan {
        /// The name of a shipped scenario, or the path of a scenario file
        scenario: String,
        #[command(flatten)]
        place: Place,
    },
    /// Run a scenario
    Run {
        /// The name of a shipped scenario, or the path of a scenario file
        scenario: String,
        #[command(flatten)]
        place: Place,
        #[command(flatten)]
        options: Options,
    },
    /// Run random faults, one at a time, for a long time
    Soak {
        #[command(flatten)]
        soak: SoakOptions,
        #[command(flatten)]
        place: Place,
        #[command(flatten)]
        options: Options,
    },
    /// Measure and check an existing cluster while someone else causes the fault
    Watch {
        /// The cluster file
        #[arg(long, value_name = "FILE")]
        cluster: PathBuf,
        /// Take the load and the objectives from this scenario
        #[arg(long)]
        scenario: Option<String>,
        /// Stop after this time, unless Ctrl-C comes first
        #[arg(long, default_value_t = 600, value_parser = clap::value_parser!(u32).range(1..=86_400))]
        duration_s: u32,
        #[command(flatten)]
        options: Options,
    },
    /// Check a saved drill again, and rewrite its report
    Check {
        /// The directory of the report
        directory: PathBuf,
    },
    /// Heal the faults that a drill left on an existing cluster, and remove all drill alerts
    Heal {
        /// The cluster file
        #[arg(long, value_name = "FILE")]
        cluster: PathBuf,
        /// For the watchdog: wait until this run's process has ended
        #[arg(long, hide = true)]
        after_run: Option<String>,
    },
    /// Show which faults this host, or a cluster file, can inject
    Doctor {
        /// The cluster file
        #[arg(long, value_name = "FILE")]
        cluster: Option<PathBuf>,
    },
}

/// The cluster that a drill runs on.
#[derive(Debug, Args)]
pub struct Place {
    /// Use the existing cluster in this file instead of starting a local one
    #[arg(long, value_name = "FILE")]
    pub cluster: Option<PathBuf>,
    /// Set the round trip between the sites of the local cluster
    #[arg(long, conflicts_with = "cluster")]
    pub round_trip_ms: Option<u32>,
}

#[derive(Debug, Args)]
pub struct Options {
    /// The directory for the report [default: drill-reports/NAME-TIME]
    #[arg(long, value_name = "DIRECTORY")]
    pub out: Option<PathBuf>,
    /// Do not ask for confirmation before using an existing cluster
    #[arg(long)]
    pub yes: bool,
}

#[derive(Debug, Args)]
pub struct SoakOptions {
    /// The length of the schedule; the waits for recovery come on top
    #[arg(long, default_value_t = 1800)]
    pub duration_s: u32,
    /// The same seed gives the same faults [default: random]
    #[arg(long)]
    pub seed: Option<u64>,
    /// The kinds of fault, separated by commas [default: the process and network faults that can be injected]
    #[arg(long, value_delimiter = ',')]
    pub faults: Vec<Kind>,
    /// The target of every fault [default: the leader or a follower, at random]
    #[arg(long)]
    pub target: Option<Target>,
    /// Take the cluster, the load, the objectives and the abort conditions from this scenario
    #[arg(long)]
    pub scenario: Option<String>,
}
