//! Samples how long the node waits for its disks, for the CPU and for its writes.

use std::{collections::VecDeque, time::Duration};

use alert_raft::{RaftNode, transport::link::median};
use alert_runtime::{
    health::{Condition, Duty, Round},
    limits::SERVED_STALENESS_MAX,
    ops::metric,
};
use alert_storage::DiskWork;
use tokio::time::Instant;

use crate::cluster::{Admin, placement::Delays};

const INTERVAL: Duration = Duration::from_millis(200);
/// Three seconds.
const DISK_SAMPLES: usize = 15;
/// Ten seconds, for the delays that are noisy.
const LONG_SAMPLES: usize = 50;
/// A write waits for the CPU about this often.
const WAKE_UPS_PER_WRITE: u32 = 8;

pub struct Speed {
    disks: [(&'static str, DiskWork); 3],
    fsync_ages: VecDeque<Duration>,
    lateness: VecDeque<Duration>,
    writes: VecDeque<Duration>,
    due: Instant,
}

impl Speed {
    pub fn new(node: &RaftNode, audit: DiskWork) -> Self {
        let disks =
            [("log", node.storage().log.disk_work()), ("state", node.storage().state.disk_work()), ("audit", audit)];
        let [fsync_ages, lateness, writes] =
            [DISK_SAMPLES, LONG_SAMPLES, LONG_SAMPLES].map(|count| vec![Duration::ZERO; count].into());
        Self { disks, fsync_ages, lateness, writes, due: Instant::now() }
    }
}

fn add(samples: &mut VecDeque<Duration>, sample: Duration) -> &VecDeque<Duration> {
    samples.pop_back();
    samples.push_front(sample);
    samples
}

impl Duty<Admin> for Speed {
    async fn round(&mut self, admin: &Admin) -> Round {
        let (node, health) = (&admin.node, admin.node.health());
        let ages = self.disks.each_ref().map(|(name, work)| (*name, work.age()));
        for (name, age) in ages {
            metrics::gauge!(metric::DISK_WAIT, "log" => name).set(age.as_secs_f64());
        }
        let [log, state, audit] = ages.map(|(_, age)| age);
        // On a busy disk the median age of an fsync is half its duration. Unlike that, the age is known while it runs.
        let disk = 2 * median(add(&mut self.fsync_ages, log.max(audit)));
        let lateness = add(&mut self.lateness, self.due.elapsed()).iter().sum::<Duration>() / LONG_SAMPLES as u32;
        let round_trip = admin.placement.round_trip().unwrap_or_default();
        let writes = median(add(&mut self.writes, node.proposer().latency().saturating_sub(round_trip)));
        *admin.placement.delays.lock() =
            Delays { disk, disk_now: log.max(state).max(audit), scheduling: lateness * WAKE_UPS_PER_WRITE, writes };

        // A stalled disk returns no error, and heartbeats go on.
        let stalled = ages.into_iter().find(|(_, age)| *age >= node.options().timings.no_progress);
        let stall =
            stalled.map(|(name, age)| format!("the disk of the {name} directory has stalled for {} s", age.as_secs()));
        health.check(Condition::DiskStalled, stall, "responding");
        // A response would be stale before its audit record is durable, or the state before it is applied.
        let is_slow = disk > SERVED_STALENESS_MAX;
        health.set(Condition::DiskSlow, is_slow.then(|| format!("an fsync takes about {} ms", disk.as_millis())));
        self.due = Instant::now() + INTERVAL;
        Some(INTERVAL)
    }
}
