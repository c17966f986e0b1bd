//! The verbs that plan, run and conclude a drill.

use std::{
    collections::BTreeSet,
    fs,
    io::{self, IsTerminal},
    path::{Path, PathBuf},
};

use alert_drill::{
    cluster::{Clients, Existing, Local, existing},
    drill::Drill,
    judge::{Report, Verdict, judge},
    monitor,
    plan::{self, Step, Topology, names},
    progress::say,
    recording::Recording,
    report, rules,
    stop::{INTERRUPTED, Stop},
};
use alert_harness::process::Balancer;
use anyhow::{Context, ensure};

use crate::{
    cli::Options,
    job::{Job, missing, random_number},
};

/// A plan that may run. `clients` is present for an existing cluster.
struct Planned {
    steps: Vec<Step>,
    topology: Topology,
    clients: Option<Clients>,
}

pub async fn plan(job: &Job) -> anyhow::Result<Verdict> {
    Ok(show_plan(job).await?.map_or(Verdict::Inconclusive, |_| Verdict::Held))
}

/// Prints the plan, and fails if it is refused. Returns `None` if a fault cannot be injected.
async fn show_plan(job: &Job) -> anyhow::Result<Option<Planned>> {
    say(format!("Drill {} on {}.\n{}\n", job.name, job.cluster(), job.scenario.description));
    let (clients, topology) = match &job.file {
        Some(file) => existing::connect(file).await.map(|(clients, topology)| (Some(clients), topology))?,
        None => (None, Topology::of_shape(&job.scenario.cluster)),
    };
    let steps = plan::steps(&job.scenario, &topology)?;
    let kinds: BTreeSet<_> = steps.iter().map(|step| step.fault.kind).collect();
    let impossible: Vec<_> =
        kinds.into_iter().filter_map(|kind| Some((kind, missing(job.file.as_ref(), kind)?))).collect();
    for Step { fault, targets, quorum } in &steps {
        say(format!("  at {} s for {} s: {fault}, now {}; {quorum}", fault.at_s, fault.for_s, names(targets)));
        let Some(file) = job.file.as_ref().filter(|_| impossible.is_empty()) else { continue };
        for target in targets {
            let (inject, heal) = file.commands(fault, target)?;
            say(format!("      inject: {inject}\n      heal:   {heal}"));
        }
    }
    say("");
    plan::check_quorum(&job.scenario, &steps)?;
    for (kind, why) in &impossible {
        say(format!("NOT RUN: cannot inject {kind}: {why}"));
    }
    let no_balancer = (job.file.is_none() && job.scenario.cluster.balancer).then(Balancer::missing).flatten();
    no_balancer.iter().for_each(|why| say(format!("NOT RUN: {why}")));
    Ok((impossible.is_empty() && no_balancer.is_none()).then_some(Planned { steps, topology, clients }))
}

pub async fn run(job: &Job, options: &Options) -> anyhow::Result<Verdict> {
    let Some(Planned { steps, topology, clients }) = show_plan(job).await? else {
        say("Verdict: inconclusive (not run)");
        return Ok(Verdict::Inconclusive);
    };
    let Some((file, clients)) = job.file.as_ref().zip(clients) else { return run_locally(job, options, &steps).await };
    confirm(&file.cluster_id, "inject these faults and write drill alerts", options)?;
    let (stop, run) = (Stop::on_signals()?, run_id());
    let directory = report_directory(job, options)?;
    let mut cluster = Existing::take(file, &run)?;
    let recording = Drill::new(job.recording(), &run, &clients, topology, stop).run(&mut cluster, &steps).await;
    cluster.release()?;
    recording.save(&directory)?;
    conclude(&recording, &directory)
}

async fn run_locally(job: &Job, options: &Options, steps: &[Step]) -> anyhow::Result<Verdict> {
    let (stop, directory) = (Stop::on_signals()?, report_directory(job, options)?);
    say("Starting the cluster.");
    let started = stop.unless_requested(Local::start(&job.scenario)).await.context(INTERRUPTED)?;
    let mut cluster = started.context("failed to start the local cluster")?;
    let clients = cluster.clients()?;
    let topology = monitor::topology(&clients.operator).await?;
    let recording = Drill::new(job.recording(), &run_id(), &clients, topology, stop).run(&mut cluster, steps).await;
    recording.save(&directory)?;
    cluster.save_logs(&directory)?;
    drop((clients, cluster));
    conclude(&recording, &directory)
}

pub async fn watch(job: &Job, duration_s: u32, options: &Options) -> anyhow::Result<Verdict> {
    let file = job.file.as_ref().context("a watch needs a cluster file")?;
    let (clients, topology) = existing::connect(file).await?;
    say(format!("Watching {}: {}.", job.cluster(), names(&topology.members)));
    confirm(&file.cluster_id, "write drill alerts", options)?;
    let (stop, directory) = (Stop::on_signals()?, report_directory(job, options)?);
    let _running = existing::lock_for_watch(file)?;
    let recording = Drill::new(job.recording(), &run_id(), &clients, topology, stop).watch(duration_s.into()).await;
    recording.save(&directory)?;
    conclude(&recording, &directory)
}

/// Checks a recording, writes its report and prints the verdict.
pub fn conclude(recording: &Recording, directory: &Path) -> anyhow::Result<Verdict> {
    let report = Report { rules: rules::replay(recording), ..judge(recording) };
    say(report::text(&report));
    say(format!("Report: {}", report::write(&report, directory)?.display()));
    Ok(report.verdict)
}

fn confirm(cluster_id: &str, action: &str, options: &Options) -> anyhow::Result<()> {
    if options.yes {
        return Ok(());
    }
    ensure!(io::stdin().is_terminal(), "cannot ask for confirmation without a terminal: pass --yes");
    say(format!("To {action}, type the cluster's id ({cluster_id}):"));
    let answer = io::stdin().lines().next().transpose().context("failed to read the confirmation")?;
    ensure!(answer.is_some_and(|answer| answer.trim() == cluster_id), "not confirmed; nothing was changed");
    Ok(())
}

/// Distinguishes this run's drill alerts from those of other runs.
fn run_id() -> String {
    format!("{:08x}", random_number())
}

/// Creates the directory before the drill, so that a bad path does not cost its result.
fn report_directory(job: &Job, options: &Options) -> anyhow::Result<PathBuf> {
    let name = format!("{}-{}", job.name, jiff::Timestamp::now().strftime("%Y%m%dT%H%M%SZ"));
    let directory = options.out.clone().unwrap_or_else(|| Path::new("drill-reports").join(name));
    fs::create_dir_all(&directory)
        .with_context(|| format!("failed to create {}: name another directory with --out", directory.display()))?;
    Ok(directory)
}
