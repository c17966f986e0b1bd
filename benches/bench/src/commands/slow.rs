//! Measures availability under slow links and slow disks, for the store and for etcd. Both have default timeouts.

use std::{
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use alert_cluster_config::identity::roles;
use alert_harness::{
    process::{Ailment, Links, LocalCluster, SickDisk},
    traffic::{self, Stream, longest_gap, percentile},
};
use alert_peers::Etcd;
use anyhow::Context;
use futures::future::try_join_all;
use tokio::time::sleep;

use super::failover::etcd_load;
use crate::{
    report::{Report, Table},
    row,
};

const CALL_INTERVAL: Duration = Duration::from_millis(50);
/// Long enough that a slow response is not counted as a failure.
const DEADLINE: Duration = Duration::from_secs(5);
const FAULT_TIME: Duration = Duration::from_secs(15);
const WARM_UP_CALLS: usize = 40;

#[derive(Clone, Copy)]
enum Fault {
    /// The added round trip of the leader's links.
    LeaderLinks(Duration),
    AllLinks(Duration),
    DeafLeader,
    /// The added time of each fsync of the Raft log.
    FollowerDisks(Duration),
    LeaderDisk(Duration),
}

const FAULTS: [(&str, Fault); 5] = [
    ("leader's links 300 ms", Fault::LeaderLinks(Duration::from_millis(300))),
    ("all links 300 ms", Fault::AllLinks(Duration::from_millis(300))),
    ("leader cannot receive", Fault::DeafLeader),
    ("followers' fsync 300 ms", Fault::FollowerDisks(Duration::from_millis(300))),
    ("leader's fsync 2 s", Fault::LeaderDisk(Duration::from_secs(2))),
];

/// A cluster under load.
struct Subject {
    name: &'static str,
    links: Links,
    leader: u64,
    /// The process and the Raft log of nodes 1 to 3.
    logs: Vec<(u32, PathBuf)>,
    /// Writes and reads.
    streams: [Stream; 2],
}

impl Subject {
    /// Disks stay slow until the result is dropped.
    async fn inject(&self, fault: Fault) -> anyhow::Result<Vec<SickDisk>> {
        let mut disks = Vec::new();
        for (node, (pid, log)) in (1..).zip(&self.logs) {
            match (fault, node == self.leader) {
                (Fault::AllLinks(round_trip), _) | (Fault::LeaderLinks(round_trip), true) => {
                    for other in 1..=3 {
                        self.links.delay(node, other, round_trip / 2);
                        self.links.delay(other, node, round_trip / 2);
                    }
                }
                (Fault::DeafLeader, false) => self.links.cut(node, self.leader),
                (Fault::FollowerDisks(fsync), false) | (Fault::LeaderDisk(fsync), true) => {
                    disks.push(SickDisk::inject(*pid, log, Ailment::Slow(fsync)).await?);
                }
                _ => {}
            }
        }
        Ok(disks)
    }

    async fn measure(self, (fault_name, fault): (&str, Fault), table: &mut Table) -> anyhow::Result<()> {
        eprintln!("{}: {fault_name}", self.name);
        try_join_all(self.streams.iter().map(|stream| stream.more(WARM_UP_CALLS, FAULT_TIME))).await?;
        let _disks = self.inject(fault).await?;
        let began = Instant::now();
        sleep(FAULT_TIME).await;
        let ended = Instant::now();
        let mut cells = row![fault_name, self.name];
        for answers in try_join_all(self.streams.map(Stream::stop)).await? {
            let [first, last] = [began, ended].map(|time| answers.good.partition_point(|at| *at < time));
            let latencies = &answers.latencies[first..];
            let succeeded = 100.0 * latencies.len() as f64 / (latencies.len() + answers.failed.len()) as f64;
            let times = [percentile(latencies, 50), longest_gap(&answers.good[first..last], began, ended)];
            let [median_ms, gap_ms] = times.map(|time| time.as_secs_f64() * 1000.0);
            cells.extend(row![succeeded, median_ms, gap_ms]);
        }
        table.push(cells);
        Ok(())
    }
}

async fn store(cluster: &LocalCluster) -> anyhow::Result<Subject> {
    let links = Links::of(cluster).await?;
    cluster.bring_up().await?;
    let mut logs = Vec::new();
    for node in cluster.nodes() {
        logs.push((node.pid().context("a node has stopped")?, node.raft_log_file()?));
    }
    let client = |role| anyhow::Ok(cluster.client(role)?.with_deadline(DEADLINE));
    let streams = [
        traffic::writes(client(roles::BUREAU)?, "slow", CALL_INTERVAL),
        traffic::searches(client(roles::SEARCH)?, CALL_INTERVAL),
    ];
    Ok(Subject { name: "alert store", links, leader: cluster.wait_leader().await?, logs, streams })
}

async fn etcd(etcd: &Etcd, links: Links) -> anyhow::Result<Subject> {
    let leader = etcd.leader().await?;
    let logs = etcd.pids().into_iter().enumerate().map(|(member, pid)| (pid, etcd.log_file(member))).collect();
    let streams = etcd_load(etcd, leader, CALL_INTERVAL, DEADLINE).await?;
    Ok(Subject { name: "etcd", links, leader: leader as u64 + 1, logs, streams })
}

/// Runs each fault on a new cluster of each system.
///
/// # Errors
/// A cluster does not start, or a fault cannot be injected.
pub async fn run(data: &Path) -> anyhow::Result<Report> {
    let mut report = Report::begin("slow", "Slow links and disks");
    let columns = ["fault", "system", "writes ok %", "p50 ms", "gap ms", "reads ok %", "p50 ms", "gap ms"];
    let mut table = Table::new(format!("{FAULT_TIME:?} of each fault; deadline {DEADLINE:?}"), &columns);
    for fault in FAULTS {
        if let (Fault::FollowerDisks(_) | Fault::LeaderDisk(_), Some(reason)) = (fault.1, SickDisk::missing()) {
            report.note(format!("{} was skipped: {reason}", fault.0));
            continue;
        }
        let directory = tempfile::tempdir_in(data)?;
        let cluster = LocalCluster::builder().nodes(3).directory(directory.path()).write()?;
        store(&cluster).await?.measure(fault, &mut table).await?;
        drop(cluster);
        let mut links = Links::default();
        match Etcd::start_behind(data, &mut links).await {
            Err(error) if error.is_not_installed() => report.note(format!("etcd was skipped: {error}")),
            started => etcd(&started?, links).await?.measure(fault, &mut table).await?,
        }
    }
    report.table(table);
    report.note("Reads are bounded searches in the store, and linearizable gets in etcd, which has no bounded reads.");
    report.note("The store's client retries within the deadline. Calls to etcd go to its first followers, once each.");
    Ok(report)
}
