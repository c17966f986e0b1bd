//! Measures the gaps in writes and reads when the leader fails, for the store and for etcd.

use std::{
    path::Path,
    time::{Duration, Instant},
};

use alert_client::AlertClient;
use alert_cluster_config::identity::roles;
use alert_harness::{
    demo::partner_name,
    process::LocalCluster,
    traffic::{self, Stream, longest_gap, percentile},
};
use alert_peers::Etcd;
use anyhow::Context;
use tokio::time::{sleep, timeout};

use crate::{
    report::{Report, Table},
    row,
    target::Target,
};

/// The interval between writes, and between reads. It limits the precision of a gap.
const CALL_INTERVAL: Duration = Duration::from_millis(10);
/// The shortest load before a fault. Rounds add a varying part, so that the fault meets the timers in every phase.
const WARM_UP: Duration = Duration::from_millis(400);
/// Responses within this time after the fault may have been in flight, and do not show recovery.
const IN_FLIGHT: Duration = Duration::from_millis(600);
const RECOVERY_LIMIT: Duration = Duration::from_secs(30);
/// etcd drops a request that it forwarded to a failed leader, and reports that only after seconds.
const ETCD_CALL_TIMEOUT: Duration = Duration::from_secs(1);
/// etcd requires five heartbeats in an election timeout.
const ETCD_SAME_TIMEOUT: [&str; 2] = ["--election-timeout=400", "--heartbeat-interval=80"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fault {
    Kill,
    Pause,
}

/// A cluster whose leader can be failed.
trait Subject {
    /// Finds the leader, and starts a stream of writes and a stream of reads.
    async fn start_load(&mut self, round: u32) -> anyhow::Result<[Stream; 2]>;
    fn fail_leader(&self, fault: Fault) -> anyhow::Result<()>;
    /// Restarts the failed node, and waits until it serves.
    async fn repair(&mut self) -> anyhow::Result<()>;
}

struct Store<'a> {
    cluster: &'a LocalCluster,
    bureau: AlertClient,
    partner: AlertClient,
    leader: u64,
}

impl Subject for Store<'_> {
    async fn start_load(&mut self, round: u32) -> anyhow::Result<[Stream; 2]> {
        self.leader = self.cluster.wait_leader().await?;
        let run = format!("failover-{}-{round}", jiff::Timestamp::now().as_millisecond());
        let writes = traffic::writes(self.bureau.clone(), &run, CALL_INTERVAL);
        Ok([writes, traffic::searches(self.partner.clone(), CALL_INTERVAL)])
    }

    fn fail_leader(&self, fault: Fault) -> anyhow::Result<()> {
        let leader = self.cluster.node(self.leader)?;
        if fault == Fault::Kill { leader.kill() } else { leader.pause() }
    }

    async fn repair(&mut self) -> anyhow::Result<()> {
        self.cluster.node(self.leader)?.restart()?;
        self.cluster.wait_all_ready().await
    }
}

/// Streams of puts and of linearizable gets to the members other than `leader`.
pub(super) async fn etcd_load(
    etcd: &Etcd,
    leader: usize,
    interval: Duration,
    deadline: Duration,
) -> anyhow::Result<[Stream; 2]> {
    let mut survivors = Vec::new();
    for member in (0..etcd.members()).filter(|member| *member != leader) {
        survivors.push(etcd.client(member).await?);
    }
    Ok([true, false].map(|writes| {
        let survivors = survivors.clone();
        Stream::start(interval, move |number| {
            let client = survivors[number as usize % survivors.len()].clone();
            let key = number.to_be_bytes().to_vec();
            let call = async move {
                if writes { client.put(key, vec![7; 512]).await } else { client.get(key, false).await.map(drop) }
            };
            async move {
                timeout(deadline, call).await??;
                anyhow::Ok(None)
            }
        })
    }))
}

struct EtcdSubject {
    etcd: Etcd,
    leader: usize,
}

impl Subject for EtcdSubject {
    /// Calls go only to the members that will survive. That spares etcd the time that a client needs to reconnect.
    async fn start_load(&mut self, _round: u32) -> anyhow::Result<[Stream; 2]> {
        self.leader = self.etcd.leader().await?;
        etcd_load(&self.etcd, self.leader, CALL_INTERVAL, ETCD_CALL_TIMEOUT).await
    }

    fn fail_leader(&self, fault: Fault) -> anyhow::Result<()> {
        let signal = if fault == Fault::Kill { libc::SIGKILL } else { libc::SIGSTOP };
        Ok(self.etcd.signal(self.leader, signal)?)
    }

    async fn repair(&mut self) -> anyhow::Result<()> {
        Ok(self.etcd.restart(self.leader).await?)
    }
}

/// The longest gap of each round, and the failed calls of all rounds.
#[derive(Default)]
struct Outcome {
    gaps: Vec<Duration>,
    failed: u64,
}

/// Adds one row for each kind of fault.
async fn measure(name: &str, subject: &mut impl Subject, rounds: u32, table: &mut Table) -> anyhow::Result<()> {
    for fault in [Fault::Kill, Fault::Pause] {
        eprintln!("{name}: {rounds} failovers ({fault:?})");
        let mut outcomes = [Outcome::default(), Outcome::default()];
        for round in 0..rounds {
            let streams = subject.start_load(round).await?;
            for stream in &streams {
                stream.more(5, RECOVERY_LIMIT).await?;
            }
            sleep(WARM_UP + Duration::from_millis(u64::from(round) * 37 % 250)).await;
            let failed_at = Instant::now();
            subject.fail_leader(fault)?;
            for stream in &streams {
                stream.answered_after(failed_at + IN_FLIGHT, RECOVERY_LIMIT).await?;
            }
            let ended = Instant::now();
            let stopped = futures::future::try_join_all(streams.map(Stream::stop)).await?;
            for (mut answers, outcome) in stopped.into_iter().zip(&mut outcomes) {
                answers.good.retain(|at| (failed_at..ended).contains(at));
                outcome.gaps.push(longest_gap(&answers.good, failed_at, ended));
                outcome.failed += answers.failed.len() as u64;
            }
            subject.repair().await?;
        }
        let mut cells = row![name, format!("{fault:?}").to_lowercase()];
        for Outcome { gaps, failed } in outcomes {
            let ms = |percent| percentile(&gaps, percent).as_secs_f64() * 1000.0;
            cells.extend(row![ms(50), ms(100), failed]);
        }
        table.push(cells);
    }
    Ok(())
}

/// Runs `rounds` failovers for each system and kind of fault.
///
/// # Errors
/// A cluster does not start, or does not recover.
pub async fn run(data: &Path, rounds: u32) -> anyhow::Result<Report> {
    let mut report = Report::begin("failover", "Failover");
    let columns = ["system", "fault", "write gap p50", "max", "failed writes", "read gap p50", "max", "failed reads"];
    let mut table = Table::new(format!("Longest gap in each of {rounds} failovers, in ms"), &columns);
    let target = Target::start(3, Some(data)).await?;
    target.agree().await?;
    let (bureau, partner) = (target.client(roles::BUREAU, 1)?, target.client(&partner_name(), 1)?);
    let cluster = target.cluster().context("the cluster was not started here")?;
    measure("alert store", &mut Store { cluster, bureau, partner, leader: 0 }, rounds, &mut table).await?;
    drop(target);
    for (name, flags) in [("etcd, defaults", &[][..]), ("etcd, 400 ms timeout", &ETCD_SAME_TIMEOUT)] {
        match Etcd::start_with(data, flags).await {
            Err(error) if error.is_not_installed() => report.note(format!("{name} was skipped: {error}")),
            etcd => measure(name, &mut EtcdSubject { etcd: etcd?, leader: 0 }, rounds, &mut table).await?,
        }
    }
    report.table(table);
    report.note("Reads are partner searches in the store, and linearizable gets in etcd, which has no bounded reads.");
    report.note("The store's client retries. Calls to etcd are not retried, so their failures are not comparable.");
    Ok(report)
}
