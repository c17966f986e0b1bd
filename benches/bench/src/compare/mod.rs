//! `alert-bench compare`: runs the same workload on the store and on other systems, in alternating rounds.
//!
//! * [`rounds`]: alternates the systems and reports medians and ranges
//! * `etcd`: durable writes and reads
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
mod recall;
mod replicas;
mod rounds;

use std::{path::Path, time::Duration};

use alert_cluster_config::identity::roles;
use alert_peers::{Etcd, PeerError};
use alert_proto::v1 as pb;
use clap::ValueEnum;

use crate::{
    cpu,
    floor::{self, Floor, Floors},
    mix::{Searches, Subjects, Write},
    report::Report,
    target::{Records, Target},
};
use etcd::{Gets, Puts};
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
    if options.against.contains(&Against::Writes) || options.against.contains(&Against::Reads) {
        let target = Target::start(3, Some(directory)).await?;
        target.import(futures::stream::iter(records.mixed(0..options.objects / 10, 0..options.objects))).await?;
        let etcd = match Etcd::start(directory).await {
            Ok(etcd) => Some(etcd),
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
            reads(directory, &target, etcd.as_ref(), &records, options, &mut report, &mut headline).await?;
        }
        if options.against.contains(&Against::Writes) {
            writes(&target, etcd.as_ref(), &records, options, &floors, &mut report, &mut headline).await?;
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

async fn reads(
    directory: &Path,
    target: &Target,
    etcd: Option<&Etcd>,
    records: &Records,
    options: &CompareOptions,
    report: &mut Report,
    headline: &mut Headline,
) -> anyhow::Result<()> {
    let (clients, connections) = (options.readers, options.connections);
    // A follower on both sides: most nodes are.
    let leader = target.leader().await?;
    let follower = target.addresses().iter().find(|address| **address != leader).unwrap_or(&leader).clone();
    let is_exact = |query: &pb::Query| query.vehicle.is_some() || !query.any_number.is_empty();
    let search = |level| Searches::for_strangers(target, records, level, connections, Some(&follower), is_exact);
    let partner = search(pb::ReadLevel::Bounded)?.by_partner(target, &follower).await?;
    let unary = search(pb::ReadLevel::Bounded)?.unary(target, &follower)?;
    let mut contenders = vec![
        Contender::new("exact search, bounded", search(pb::ReadLevel::Bounded)?.work(), target.pids()),
        Contender::new("exact search, linearizable", search(pb::ReadLevel::Linearizable)?.work(), target.pids()),
        Contender::new("exact search, bounded, unary calls", unary.work(), target.pids()),
        Contender::new(
            "exact search, HTTP",
            search(pb::ReadLevel::Bounded)?.over_http(target, &follower)?,
            target.pids(),
        ),
        Contender::new("empty call", floor::empty_calls(target, &follower, connections).await?, target.pids()),
        Contender::new("exact search, partner", partner.work(), target.pids()),
    ];
    if let Some(etcd) = etcd {
        let member = (etcd.leader().await? + 1) % etcd.members();
        let keys = Gets::fill(etcd, options.objects.clamp(1000, 20_000)).await?;
        for (name, serializable) in [("etcd get, serializable", true), ("etcd get, linearizable", false)] {
            let gets = Gets::of(etcd, member, connections, keys, serializable).await?;
            contenders.push(Contender::new(name, gets.work(), etcd.pids()));
        }
    }
    let title = format!("Reads from one follower, {clients} concurrent calls over {connections} connections");
    let rounds = Rounds { clients, rounds: options.rounds, time: options.time };
    let (path, time) = (directory.to_path_buf(), options.time);
    let bare = tokio::task::spawn_blocking(move || floor::bare_gets_per_second(&path, 100_000, time)).await??;
    let below = Floor { name: "bare RocksDB get, one thread", per_second: bare };
    let results = rounds.run(contenders).await?;
    report.table(results.table(&title, Some(4), below));
    for (ours, peer) in [(0, 6), (1, 7), (2, 6), (3, 6), (5, 6)] {
        headline.add(&results, ours, peer);
    }
    report.note(format!(
        "Callers are '{}' with audit and mutual TLS on; etcd runs without TLS, and its client sends unary calls.",
        roles::SEARCH
    ));
    Ok(())
}
