//! `alert-chaos`: failure drills for SREs. See `docs/drills.md`.

mod cli;
mod inspect;
mod job;
mod run;

use std::io::{self, Write};

use alert_drill::{
    cluster::existing::{self, ClusterFile},
    judge::Verdict,
    progress,
    recording::Recording,
};
use clap::Parser;

use crate::{
    cli::{Cli, Verb},
    job::Job,
};

#[tokio::main]
async fn main() {
    alert_cluster_config::record_commit!();
    alert_cluster_config::manual::write_if_asked::<Cli>("alert-chaos");
    // Clap's own exit code for bad usage is 2, which means "inconclusive" here.
    let verdict = match Cli::try_parse() {
        Ok(cli) => {
            let result = execute(cli.verb).await;
            progress::flush();
            result.unwrap_or_else(|error| {
                let _ = writeln!(io::stderr(), "alert-chaos: {error:#}");
                Verdict::Aborted
            })
        }
        Err(error) => {
            let _ = error.print();
            if error.use_stderr() { Verdict::Aborted } else { Verdict::Held }
        }
    };
    // Unlike a return, this waits for no task or thread that is stuck.
    std::process::exit(verdict as i32)
}

async fn execute(verb: Verb) -> anyhow::Result<Verdict> {
    match verb {
        Verb::List { scenario } => inspect::list(scenario.as_deref()).map(|()| Verdict::Held),
        Verb::Doctor { cluster } => inspect::doctor(cluster.as_deref()).await.map(|()| Verdict::Held),
        Verb::Plan { scenario, place } => run::plan(&Job::of_scenario(&scenario, &place)?).await,
        Verb::Run { scenario, place, options } => run::run(&Job::of_scenario(&scenario, &place)?, &options).await,
        Verb::Soak { soak, place, options } => run::run(&Job::of_soak(soak, &place)?, &options).await,
        Verb::Watch { cluster, scenario, duration_s, options } => {
            run::watch(&Job::of_watch(cluster, scenario.as_deref(), duration_s)?, duration_s, &options).await
        }
        Verb::Check { directory } => run::conclude(&Recording::load(&directory)?, &directory),
        Verb::Heal { cluster, after_run } => {
            existing::heal(&ClusterFile::load(&cluster)?, after_run.as_deref()).await.map(|()| Verdict::Held)
        }
    }
}
