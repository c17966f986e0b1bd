//! Measures lists under watch: how soon a new alert reaches its watcher, and the CPU time that the watches cost.
//!
//! The same writes run without watches, with them, and optionally with them through a leader kill.

mod tally;
mod travellers;
mod watchers;

use std::{
    collections::HashSet,
    ops::Range,
    path::Path,
    time::{Duration, Instant},
};

use alert_client::{AlertClient, BatchOptions};
use alert_cluster_config::identity::roles;
use alert_harness::traffic::{create, percentile};
use alert_proto::v1 as pb;
use anyhow::{Context, ensure};
use clap::{Args, value_parser};
use futures::{future::try_join_all, stream};
use tokio::time::sleep;

use self::{
    tally::{Candidate, Tally, Written},
    travellers::{Travellers, Write},
    watchers::Watchers,
};
use crate::{
    cpu,
    mix::PASSENGERS,
    report::{Report, Table},
    row,
    target::{Records, Target},
};

const WRITES_PER_S: u32 = 10;
/// Each client has its own connections, as the systems of several ports have.
const FLIGHTS_PER_CLIENT: usize = 32;
const DELAY_P99_TARGET: Duration = Duration::from_secs(2);
const CORES_TARGET: f64 = 0.2;
const BYTES_PER_MIB: u64 = 1 << 20;

#[derive(Args)]
pub struct Options {
    /// Travellers under watch.
    #[arg(long, default_value_t = 100_000, value_parser = value_parser!(u64).range(1..=1_000_000))]
    travellers: u64,
    /// Travellers in each watch.
    #[arg(long, default_value_t = PASSENGERS, value_parser = value_parser!(u64).range(1..=2000))]
    flight: u64,
    /// Person alerts to store before measuring.
    #[arg(long, default_value_t = 100_000)]
    persons: u64,
    /// Duration of each phase, in seconds.
    #[arg(long, default_value_t = 60, value_parser = value_parser!(u32).range(2..=3600))]
    phase_seconds: u32,
    /// Add a phase in whose middle the leader is killed.
    #[arg(long)]
    kill_leader: bool,
}

/// The writes of one phase, and what the nodes have used.
struct Phase {
    writes: Vec<Written>,
    cores: f64,
    /// Of the largest node, at the end.
    memory_mib: u64,
}

struct Bench {
    target: Target,
    bureau: AlertClient,
    travellers: Travellers,
    duration: Duration,
    /// The number of the next write.
    next: u64,
}

impl Bench {
    async fn phase(&mut self, kills_leader: bool) -> anyhow::Result<Phase> {
        let numbers = self.next..self.next + self.duration.as_secs() * u64::from(WRITES_PER_S);
        self.next = numbers.end;
        let (began, before_us) = (Instant::now(), cpu::used_us(&self.target.pids()));
        let kill = async { if kills_leader { self.kill_leader().await } else { Ok(0) } };
        let (writes, killed_us) = tokio::try_join!(self.write(numbers), kill)?;
        let pids = self.target.pids();
        let used = Duration::from_micros((cpu::used_us(&pids) + killed_us).saturating_sub(before_us));
        let memory_mib = pids.into_iter().filter_map(cpu::resident_bytes).max().unwrap_or(0) / BYTES_PER_MIB;
        Ok(Phase { writes, cores: used.div_duration_f64(began.elapsed()), memory_mib })
    }

    /// An open loop: each write starts at its own time.
    async fn write(&self, numbers: Range<u64>) -> anyhow::Result<Vec<Written>> {
        let write = async |(slot, number): (u32, u64)| {
            sleep(Duration::from_secs(1) * slot / WRITES_PER_S).await;
            let Write { alert, traveller } = self.travellers.write(number);
            let done = create(&self.bureau, alert).await.with_context(|| format!("write {number} failed"))?;
            anyhow::Ok(Written { alert_id: done.alert_id, traveller, at: Instant::now() })
        };
        try_join_all((1..).zip(numbers).map(write)).await
    }

    /// Kills the leader in the middle of a phase. Returns the CPU time of its whole life, in microseconds.
    async fn kill_leader(&self) -> anyhow::Result<u64> {
        sleep(self.duration / 2).await;
        let cluster = self.target.cluster().context("the cluster was not started here")?;
        let leader = cluster.node(cluster.wait_leader().await?)?;
        let used_us = cpu::used_us(leader.pid().as_slice());
        leader.kill().map(|()| used_us)
    }
}

/// The candidates that an ordinary search gives for each traveller.
async fn search(client: &AlertClient, queries: Vec<pb::KeyedQuery>) -> anyhow::Result<HashSet<Candidate>> {
    let (mut found, mut answers) =
        (HashSet::new(), client.search_batch(BatchOptions::default(), stream::iter(queries)));
    while let Some(answer) = answers.next().await {
        let pb::KeyedAnswer { key, sources, error, .. } = answer?.answer;
        ensure!(error.is_none(), "the search for traveller {key} failed: {error:?}");
        let traveller = key.parse()?;
        found.extend(sources.into_iter().flat_map(|it| it.candidates).map(|it| (traveller, it.alert_id)));
    }
    Ok(found)
}

/// Runs the phases on three nodes.
///
/// # Errors
/// A write or a watch fails, or a watch misses a change or reports a false one.
pub async fn run(data: &Path, options: &Options) -> anyhow::Result<Report> {
    let (mut report, target) = (Report::begin("watch", "Lists under watch"), Target::start(3, Some(data)).await?);
    target.import(stream::iter(Records::new(1).mixed(0..options.persons, 0..0))).await?;
    let travellers = Travellers::new(options.travellers as usize);
    let queries = travellers.queries();
    let flights = Vec::from_iter(queries.chunks(options.flight as usize));
    let clients = target.clients(roles::SEARCH, flights.len().div_ceil(FLIGHTS_PER_CLIENT))?;
    let (bureau, duration) = (target.client(roles::BUREAU, 1)?, Duration::from_secs(options.phase_seconds.into()));
    let mut bench = Bench { target, bureau, travellers, duration, next: 0 };

    cpu::used_us_when_idle(&bench.target.pids()).await?;
    let base = bench.phase(false).await?;
    let began = Instant::now();
    let watchers = Watchers::open(&clients, &flights).await?;
    report.note(format!(
        "The first searches of {} watches took {:.1} s.",
        flights.len(),
        began.elapsed().as_secs_f64()
    ));
    // A bounded first search may lack the last writes, which would then arrive as changes.
    watchers.catch_up().await?;
    let mut watched = vec![("watches", bench.phase(false).await?, watchers.catch_up().await?)];
    if options.kill_leader {
        watched.push(("watches, leader killed", bench.phase(true).await?, watchers.catch_up().await?));
    }
    drop(watchers);
    let found = search(&clients[0], queries.clone()).await?;

    let title =
        format!("{} travellers, {} stored persons, {WRITES_PER_S} writes a second", queries.len(), options.persons);
    let columns =
        ["phase", "changes", "p50 ms", "p99 ms", "max ms", "missed", "false", "cores", "added cores", "MiB per node"];
    let (mut table, mut tallies, none) = (Table::new(title, &columns), Vec::new(), None::<f64>);
    table.push(row!["no watches", none, none, none, none, none, none, base.cores, none, base.memory_mib]);
    for (name, phase, told) in watched {
        let tally = Tally::of(&phase.writes, told, &found);
        let [changes, missed, wrong] =
            [tally.delays.len(), tally.missed.len(), tally.false_changes.len()].map(|it| it.to_string());
        let [p50, p99, max] = [50, 99, 100].map(|percent| percentile(&tally.delays, percent).as_secs_f64() * 1000.0);
        let added = phase.cores - base.cores;
        table.push(row![name, changes, p50, p99, max, missed, wrong, phase.cores, added, phase.memory_mib]);
        tallies.push(tally);
    }
    report.table(table);
    report.note("Cores are the CPU time of all nodes together. Memory is the resident size of the largest node.");
    report.note(format!("The targets are a p99 of {DELAY_P99_TARGET:?}, and under {CORES_TARGET} added cores."));
    for Tally { missed, false_changes, .. } in tallies {
        ensure!(missed.is_empty(), "the watches missed these travellers and alerts: {missed:?}");
        ensure!(false_changes.is_empty(), "the watches reported false changes: {false_changes:?}");
    }
    Ok(report)
}
