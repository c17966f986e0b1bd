//! `alert-bench compare`: runs the same workload on the store and on other systems, in alternating rounds.
//!
//! * [`rounds`]: alternates the systems and reports medians and ranges
//! * `clusters`, `etcd`: the store beside etcd, and etcd's workloads
//! * `reads`: exact searches compared with etcd's gets
//! * `writes`: durable writes compared with etcd's puts and transactions
//! * `sustained`: one long round of searches or writes, with the work that they defer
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
mod clusters;
mod copying;
mod etcd;
mod headline;
mod persons;
mod reads;
mod recall;
mod replicas;
mod rounds;
mod sustained;
mod writes;

use std::{path::Path, time::Duration};

use alert_peers::PeerError;
use clap::ValueEnum;

use crate::{cpu, floor, mix::Subjects, report::Report, target::Records};
use clusters::Clusters;
use headline::Headline;
use reads::Reads;
use rounds::{Contender, Rounds};

pub use reads::Row;

/// What is compared.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Against {
    /// Exact searches against etcd's gets, empty calls and plain RocksDB.
    Reads,
    /// A partner's searches for one long round, during which audit files must be sealed.
    Sustained,
    /// Durable writes against etcd's puts and transactions.
    Writes,
    /// Object writes for one long round, until compaction has ended.
    SustainedWrites,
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
    pub readers: Vec<usize>,
    /// The read rows to measure. Empty means all.
    pub rows: Vec<Row>,
    /// Connections, the same on both sides.
    pub connections: usize,
    pub rounds: usize,
    /// Of one round of one contender.
    pub time: Duration,
    /// Of the sustained round of one contender.
    pub sustained_time: Duration,
    /// Persons that are searched among.
    pub persons: u64,
    /// Objects stored before writes and reads, with a tenth as many persons.
    pub objects: u64,
}

impl CompareOptions {
    fn has(&self, against: Against) -> bool {
        self.against.contains(&against)
    }
}

/// Compares and reports.
///
/// # Errors
/// Our own cluster fails, or seals no audit file under sustained searches. A peer that is not installed is skipped.
pub async fn run(directory: &Path, options: &CompareOptions) -> anyhow::Result<Report> {
    let mut report = Report::begin("compare", "Comparison with other systems");
    let records = Records::new(1);
    let mut headline = Headline::default();
    let is_read = |against: &Against| matches!(against, Against::Reads | Against::Sustained);
    if options.against.iter().any(is_read) {
        compare_reads(directory, &records, options, &mut report, &mut headline).await?;
    }
    if !options.against.iter().all(is_read) {
        compare_others(directory, &records, options, &mut report, &mut headline).await?;
    }
    if !headline.0.rows.is_empty() {
        report.table(headline.0);
    }
    Ok(report)
}

/// The exact searches, which have their own baselines.
async fn compare_reads(
    directory: &Path,
    records: &Records,
    options: &CompareOptions,
    report: &mut Report,
    headline: &mut Headline,
) -> anyhow::Result<()> {
    let clusters = Clusters::start("Reads", directory, records, options, report, headline).await?;
    let reads = Reads::prepare(&clusters, records, options).await?;
    if options.has(Against::Reads) {
        reads.compare(directory, report, headline).await?;
    }
    if options.has(Against::Sustained) {
        let (readers, time) = (highest(&options.readers), options.sustained_time);
        let contenders = reads.contenders(&[Row::Partner], readers).await?;
        let sealed = sustained::compare(&clusters.target, contenders, readers, time, report).await?;
        anyhow::ensure!(sealed > 0, "no audit file was sealed during {time:?} of searches: raise --sustained-seconds");
    }
    Ok(())
}

/// The comparisons whose rates are shown beside the hardware baselines.
async fn compare_others(
    directory: &Path,
    records: &Records,
    options: &CompareOptions,
    report: &mut Report,
    headline: &mut Headline,
) -> anyhow::Result<()> {
    let floors = floor::below(directory, report).await?;
    if options.has(Against::Writes) || options.has(Against::SustainedWrites) {
        let clusters = Clusters::start("Writes", directory, records, options, report, headline).await?;
        if options.has(Against::Writes) {
            writes::compare(&clusters, records, options, &floors, report, headline).await?;
        }
        if options.has(Against::SustainedWrites) {
            let (contenders, _) =
                writes::contenders(&clusters, records, Subjects::Objects, options.connections).await?;
            sustained::compare(&clusters.target, contenders, highest(&options.clients), options.sustained_time, report)
                .await?;
        }
    }
    if options.has(Against::Persons) {
        persons::compare(directory, records, options, &floors, report, headline).await?;
    }
    if options.has(Against::Border) {
        border::measure(directory, records, options, &floors, report, headline).await?;
    }
    if options.has(Against::Import) {
        copying::compare(directory, records, options, &floors, report).await?;
    }
    if options.has(Against::Replicas) {
        replicas::compare(directory, records, options, report).await?;
    }
    Ok(())
}

fn highest(clients: &[usize]) -> usize {
    clients.iter().copied().max().unwrap_or(1)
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
