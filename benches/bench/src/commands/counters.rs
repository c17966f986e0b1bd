//! Counts that do not depend on timing noise: instructions and allocations of the hot paths, and the fsyncs, ReadIndex
//! requests and bytes written of a cluster.

use std::{collections::BTreeMap, path::Path as FilePath, process::Command, time::Duration};

use alert_harness::process::find;
use alert_proto::v1 as pb;
use anyhow::Context;

use crate::{
    cpu,
    floor::{self, Floor},
    hot::Path,
    load::closed,
    mix::{Searches, Subjects, Write},
    report::{Report, Table},
    row,
    target::{Records, Target},
};

const INSTALL_VALGRIND: &str = "apt-get install valgrind";
/// Two runs of so many times; the difference is the going alone.
const TIMES: (usize, usize) = (100, 300);

/// Instructions and allocations of every hot path.
///
/// # Errors
/// valgrind fails.
pub fn instructions() -> anyhow::Result<Report> {
    let mut report = Report::begin("instructions", "Instructions and allocations of the hot paths");
    let program = find("alert-hot", "alert-bench")?;
    let has_valgrind = Command::new("valgrind").arg("--version").output().is_ok();
    if !has_valgrind {
        report.note(format!("Instructions not counted: valgrind is not installed: `{INSTALL_VALGRIND}` installs it"));
    }
    let columns = ["path", "instructions", "allocations", "bytes allocated"];
    let mut table = Table::new("Cost per iteration, in memory", &columns);
    for path in Path::ALL {
        let counted = has_valgrind.then(|| count(&program, path)).transpose()?;
        let (allocations, bytes) = allocations(&program, path)?;
        table.push(row![path.name(), counted, allocations, bytes]);
    }
    report.table(table);
    Ok(report)
}

fn count(program: &FilePath, path: Path) -> anyhow::Result<u64> {
    let run = |times: usize| -> anyhow::Result<u64> {
        let output = Command::new("valgrind")
            .args(["--tool=callgrind", "--callgrind-out-file=/dev/null"])
            .arg(program)
            .args([path.name(), &times.to_string(), "--made-for", &TIMES.1.to_string()])
            .output()?;
        let said = String::from_utf8_lossy(&output.stderr);
        let line = said.lines().find_map(|line| line.split_once("Collected :")).map(|(_, count)| count.trim());
        let count = line.and_then(|count| count.parse().ok());
        count.with_context(|| format!("no instruction count in valgrind's output: {said}"))
    };
    let (few, many) = (run(TIMES.0)?, run(TIMES.1)?);
    Ok((many - few) / (TIMES.1 - TIMES.0) as u64)
}

/// How many allocations, and of how many bytes, going once along the path takes.
fn allocations(program: &FilePath, path: Path) -> anyhow::Result<(f64, f64)> {
    let run = |times: usize| -> anyhow::Result<(f64, f64)> {
        let output = Command::new(program)
            .args([path.name(), &times.to_string(), "--made-for", &TIMES.1.to_string()])
            .output()?;
        let said = String::from_utf8_lossy(&output.stdout);
        let figure = |name: &str| -> anyhow::Result<f64> {
            let line = said
                .lines()
                .find_map(|line| line.strip_prefix(name))
                .with_context(|| format!("unexpected output from alert-hot: {said}"))?;
            Ok(line.trim().parse()?)
        };
        Ok((figure("allocations")?, figure("bytes")?))
    };
    // Tables that are made once, at the first use, are in both.
    let (few, many) = (run(TIMES.0)?, run(TIMES.1)?);
    let each = |few: f64, many: f64| (many - few) / (TIMES.1 - TIMES.0) as f64;
    Ok((each(few.0, many.0), each(few.1, many.1)))
}

/// fsyncs for each acknowledged write, probes and allocations for each read, bytes written for each alert, on three real nodes.
///
/// # Errors
/// The cluster fails, or `alert-hot`, which counts allocations, is not built.
pub async fn counters(directory: &FilePath, time: Duration) -> anyhow::Result<Report> {
    let program = find("alert-hot", "alert-bench")?;
    let mut report = Report::begin("counters", "fsyncs, ReadIndex requests, allocations and bytes per operation");
    let floors = floor::below(directory, &mut report).await?;
    let target = Target::start(3, Some(directory)).await?;
    let records = Records::new(1);
    let mut table = Table::new(
        "Durable writes",
        &[
            "clients",
            "writes",
            "writes/s",
            "p50 ms",
            "p99 ms",
            "log fsyncs/write",
            "audit fsyncs/write",
            "entries/write",
            "disk bytes/write",
            "all nodes",
            "x baseline",
        ],
    );
    let mut first = 0;
    for clients in [1, 64, 256] {
        let work = Write::new(&target, &records, Subjects::Objects, 8.min(clients))?.work();
        let (before, written) = (Figures::read(&target).await?, cpu::written_bytes(&target.pids()));
        let outcome = closed(&work, clients, first, Duration::ZERO, time).await;
        first += 1 << 40;
        let (after, written) = (Figures::read(&target).await?, cpu::written_bytes(&target.pids()) - written);
        let each = |name: &str| after.since(&before, name) / outcome.units.max(1) as f64;
        let leader = |name: &str| after.most_since(&before, name) / outcome.units.max(1) as f64;
        table.push(row![
            clients as u64,
            outcome.units,
            outcome.rate(),
            outcome.ms(0.5),
            outcome.ms(0.99),
            leader("alertstore_log_syncs_total"),
            leader("alertstore_audit_syncs_total"),
            leader("alertstore_log_entries_total"),
            written as f64 / outcome.units.max(1) as f64 / 3.0,
            format!("{:.2} log fsyncs/write", each("alertstore_log_syncs_total")),
            outcome.rate() / Floor::of_writes(&floors, clients).per_second,
        ]);
    }
    report.table(table.with_bars("writes/s"));
    let columns =
        ["search", "reads", "reads/s", "p50 ms", "p99 ms", "ReadIndex/read", "audit fsyncs/read", "allocations/search"];
    let mut table = Table::new("Reads", &columns);
    let is_exact: fn(&pb::Query) -> bool = |query| query.vehicle.is_some();
    let is_by_name: fn(&pb::Query) -> bool = |query| query.person.is_some();
    for (name, level, is_asked, path) in [
        ("exact, linearizable", pb::ReadLevel::Linearizable, is_exact, Path::SearchExact),
        ("exact, bounded", pb::ReadLevel::Bounded, is_exact, Path::SearchExact),
        ("name and date, bounded", pb::ReadLevel::Bounded, is_by_name, Path::SearchName),
    ] {
        let work = Searches::for_strangers(&target, &records, level, 8, None, is_asked)?.work();
        let before = Figures::read(&target).await?;
        let outcome = closed(&work, 64, first, Duration::ZERO, time).await;
        first += 1 << 40;
        let after = Figures::read(&target).await?;
        let each = |metric: &str| after.since(&before, metric) / outcome.units.max(1) as f64;
        let (allocations, _) = allocations(&program, path)?;
        table.push(row![
            name,
            outcome.units,
            outcome.rate(),
            outcome.ms(0.5),
            outcome.ms(0.99),
            each("alertstore_read_probes_total"),
            each("alertstore_audit_syncs_total"),
            allocations
        ]);
    }
    report.table(table.beside("reads/s", Floor::of_calls(&floors)).with_bars("reads/s"));
    report.note("fsyncs and entries are counted on the busiest node, the leader. A follower's log has as many.");
    report.note("Allocations are for the search alone, on a small in-memory store, without the node's overhead.");
    Ok(report)
}

/// The metrics of every node.
struct Figures(Vec<BTreeMap<String, f64>>);

impl Figures {
    async fn read(target: &Target) -> anyhow::Result<Self> {
        let cluster = target.cluster().context("metrics need a cluster started by alert-bench")?;
        let mut nodes = Vec::new();
        for node in cluster.nodes() {
            let page = node.ops("/metrics").await?.body;
            let figures = page.lines().filter_map(|line| {
                let (name, value) = line.rsplit_once(' ')?;
                Some((name.to_owned(), value.parse().ok()?))
            });
            nodes.push(figures.collect());
        }
        Ok(Self(nodes))
    }

    fn each_since<'a>(&'a self, before: &'a Self, name: &'a str) -> impl Iterator<Item = f64> + 'a {
        let of = move |node: &BTreeMap<String, f64>| node.get(name).copied().unwrap_or_default();
        self.0.iter().zip(&before.0).map(move |(after, before)| of(after) - of(before))
    }

    fn since(&self, before: &Self, name: &str) -> f64 {
        self.each_since(before, name).sum()
    }

    fn most_since(&self, before: &Self, name: &str) -> f64 {
        self.each_since(before, name).fold(0.0, f64::max)
    }
}
