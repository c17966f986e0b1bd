//! `alert-bench compare`: runs the same workload on the store and on other systems, in alternating rounds.
//!
//! * [`rounds`]: alternates the systems and reports medians and ranges
//! * `etcd`: etcd's workloads
//! * `reads`: exact searches compared with etcd's gets
//! * `sustained`: one long round of searches and of writes, with the work that they defer
//! * `persons`, `recall`: person search compared with trigrams and double metaphone
//! * `border`: the border mix
//! * `replicas`: one client's searches on three and five nodes, in each set-up
//! * [`builds`]: this build compared with another
//! * `headline`: the summary
//! * `copying`: import compared with `COPY`
//!
//! Each rate is shown next to a hardware baseline. Durability is on in every system. The store runs with audit and
//! mutual TLS; etcd runs with neither.

mod border;
pub mod builds;
mod copying;
mod etcd;
mod headline;
mod persons;
mod reads;
mod recall;
mod replicas;
mod rounds;
mod sustained;

use std::{path::Path, time::Duration};

use alert_peers::{Etcd, PeerError};
use clap::ValueEnum;

use crate::{
    cpu,
    floor::{self, Floor, Floors},
    mix::{Subjects, Write},
    report::Report,
    target::{Records, Target},
};
use etcd::Puts;
use headline::Headline;
use rounds::{Contender, Rounds};

/// Of each floor.
const FLOOR_TIME: Duration = Duration::from_secs(1);

/// What is compared.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Against {
    /// Durable writes against etcd's puts.
    Writes,
    /// Exact searches against etcd's gets, empty calls and plain RocksDB.
    Reads,
    /// Exact searches and then object writes, each for one round, until sealing and compaction have ended.
    Sustained,
    /// Person search against PostgreSQL's trigrams and double metaphone, with recall.
    Persons,
    /// Import against PostgreSQL's COPY into the same indexes.
    Import,
    /// The border mix on three nodes.
    Border,
    /// One client's searches on three and five nodes with equal CPU quotas, in each set-up.
    Replicas,
}

/// How.
#[derive(Debug, Clone)]
pub struct CompareOptions {
    pub against: Vec<Against>,
    /// Clients of the durable writes.
    pub clients: Vec<usize>,
    /// Clients of the exact searches.
    pub readers: usize,
    /// Connections, the same on both sides.
    pub connections: usize,
    pub rounds: usize,
    /// Of one round of one contender.
    pub time: Duration,
    /// Persons that are searched among.
    pub persons: u64,
    /// Objects stored before writes and reads, with a tenth as many persons.
    pub objects: u64,
}

/// Compares and reports.
///
/// # Errors
/// Our own cluster fails; a peer that is not installed is skipped.
pub async fn run(directory: &Path, options: &CompareOptions) -> anyhow::Result<Report> {
    let mut report = Report::begin("compare", "Comparison with other systems");
    let records = Records::new(1);
    let mut headline = Headline::default();
    let floors = floor::measure(directory, FLOOR_TIME).await?;
    report.table(floor::table(&floors));
    if [Against::Writes, Against::Reads, Against::Sustained].iter().any(|it| options.against.contains(it)) {
        let target = Target::start(3, Some(directory)).await?;
        target.import(futures::stream::iter(records.mixed(0..options.objects / 10, 0..options.objects))).await?;
        let etcd = match Etcd::start(directory).await {
            Ok(etcd) => {
                report.note(format!("etcd {} runs without TLS or an audit log.", etcd.version().await?));
                Some(etcd)
            }
            Err(error) => {
                skip(&mut report, error)?;
                None
            }
        };
        let mut servers = target.pids();
        servers.extend(etcd.iter().flat_map(Etcd::pids));
        let _sides = part("Writes and reads", &servers, &mut report);
        // Reads first: after the writes, both systems would still be compacting.
        if options.against.contains(&Against::Reads) {
            reads::compare(directory, &target, etcd.as_ref(), &records, options, &mut report, &mut headline).await?;
        }
        if options.against.contains(&Against::Writes) {
            writes(&target, etcd.as_ref(), &records, options, &floors, &mut report, &mut headline).await?;
        }
        if options.against.contains(&Against::Sustained) {
            report.table(sustained::compare(&target, etcd.as_ref(), &records, options).await?);
        }
    }
    if options.against.contains(&Against::Persons) {
        persons::compare(directory, &records, options, &floors, &mut report, &mut headline).await?;
    }
    if options.against.contains(&Against::Border) {
        border::measure(directory, &records, options, &floors, &mut report, &mut headline).await?;
    }
    if options.against.contains(&Against::Import) {
        copying::compare(directory, &records, options, &floors, &mut report).await?;
    }
    if options.against.contains(&Against::Replicas) {
        replicas::compare(directory, &records, options, &mut report).await?;
    }
    if !headline.0.rows.is_empty() {
        report.table(headline.0);
    }
    Ok(report)
}

/// Notes a peer that is not there; any other failure ends the comparison.
fn skip(report: &mut Report, error: PeerError) -> anyhow::Result<()> {
    if !error.is_not_installed() {
        return Err(error.into());
    }
    report.note(format!("Skipped: {error}"));
    Ok(())
}

/// Control groups for client and servers, until they are dropped; notes whether there are any.
fn part(what: &str, servers: &[u32], report: &mut Report) -> Option<cpu::Groups> {
    let sides = cpu::Groups::part(servers);
    let how = match sides {
        Some(_) => "client and servers are in separate control groups",
        None => "client and servers share the CPUs: no permission to create control groups",
    };
    report.note(format!("{what}: {how}."));
    sides
}

/// Objects and persons apart, each beside puts of as many bytes.
async fn writes(
    target: &Target,
    etcd: Option<&Etcd>,
    records: &Records,
    options: &CompareOptions,
    floors: &Floors,
    report: &mut Report,
    headline: &mut Headline,
) -> anyhow::Result<()> {
    for &clients in &options.clients {
        let connections = options.connections.min(clients);
        for (what, subjects) in [("object alerts", Subjects::Objects), ("person alerts", Subjects::Persons)] {
            let alerts = Write::new(target, records, subjects, connections)?;
            let bytes = alerts.mean_bytes();
            let mut contenders = vec![Contender::new(what, alerts.work(), target.pids())];
            if let Some(etcd) = etcd {
                let puts = Puts::to_leader(etcd, connections, bytes).await?;
                contenders.push(Contender::new("etcd puts", puts.work(), etcd.pids()));
            }
            let title =
                format!("Durable writes of {bytes} B, 3 nodes, {clients} clients over {connections} connections");
            let rounds = Rounds { clients, rounds: options.rounds, time: options.time };
            let results = rounds.run(contenders).await?;
            report.table(results.table(&title, etcd.map(|_| 1), Floor::of_writes(floors, clients)));
            headline.add(&results, 0, 1);
        }
    }
    Ok(())
}
