//! Transfers leadership when a follower would be a much faster leader.
//!
//! Each node estimates the latency of a write under its own leadership: its round trip to a quorum plus its fsync time.
//! Peers learn the estimate from their pings. Equally slow nodes have equal estimates, so the leader then stays.

use std::{collections::VecDeque, sync::Arc, time::Duration};

use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use super::{Duty, Leader};
use crate::{
    raft::{node::Inner, transport::link::median},
    storage::types::NodeId,
};

const INTERVAL: Duration = Duration::from_millis(200);
/// Three seconds of samples.
const DISK_SAMPLES: usize = 15;
/// A node is much slower than another if its latency exceeds twice the other's by this much.
const MARGIN: Duration = Duration::from_millis(200);
/// The leader must be much slower for this long. The followers' estimates arrive later than its own.
const CONFIRM_FOR: Duration = Duration::from_millis(1400);
/// The pause after a failed transfer, during which writes waited.
const RETRY_AFTER: Duration = Duration::from_secs(10);
/// A follower's audit disk may be idle and look fast, so a former leader reports its last fsync time for this long.
const REMEMBER_FOR: Duration = Duration::from_secs(600);

/// The fsync time of this node's Raft log and audit log.
#[derive(Default)]
pub(in crate::raft) struct DiskLatency {
    current: Mutex<Duration>,
    at_last_transfer: Mutex<Option<(Instant, Duration)>>,
}

impl DiskLatency {
    pub fn current(&self) -> Duration {
        *self.current.lock()
    }

    fn remembered(&self) -> Duration {
        let last = self.at_last_transfer.lock().filter(|(at, _)| at.elapsed() < REMEMBER_FOR);
        self.current().max(last.map_or(Duration::ZERO, |(_, latency)| latency))
    }
}

impl Inner {
    /// Samples the age of the current fsync, whose median on a busy disk is half the fsync time. Unlike the durations
    /// of finished fsyncs, it shows a slow one while it runs.
    pub(in crate::raft) async fn sample_disks(self: Arc<Self>) {
        let mut ages = VecDeque::from([Duration::ZERO; DISK_SAMPLES]);
        loop {
            sleep(INTERVAL).await;
            let logs = self.profile.disks.get().into_iter().flatten().filter(|(name, _)| *name != "state");
            ages.pop_back();
            ages.push_front(logs.map(|(_, work)| work.age()).max().unwrap_or_default());
            *self.profile.disk_latency.current.lock() = median(&ages) * 2;
        }
    }

    fn leader_latency(&self, disk: Duration) -> Option<Duration> {
        Some(self.peers.quorum_round_trip(self.cluster.membership().voter_ids())? + disk)
    }

    /// The estimate for peers; `None` if this node should not lead.
    pub(in crate::raft) fn offered_latency(&self) -> Option<Duration> {
        self.leader_latency(self.profile.disk_latency.remembered()).filter(|_| self.is_healthy())
    }

    /// True if this node would give leadership away again.
    pub(in crate::raft) fn is_slow(&self) -> bool {
        self.much_faster_voter(self.profile.disk_latency.remembered()).is_some()
    }

    fn much_faster_voter(&self, own_disk: Duration) -> Option<NodeId> {
        let membership = self.cluster.membership();
        let offers = membership.voter_ids().filter_map(|id| Some((self.peers.measured(id)?.leader_latency?, id)));
        let (best, id) = offers.min()?;
        (self.leader_latency(own_disk)? > best * 2 + MARGIN).then_some(id)
    }
}

pub(in crate::raft) struct SlowLeader {
    node: Arc<Inner>,
    /// The term in which this leader became much slower, and the time.
    slow_since: Option<(u64, Instant)>,
}

impl SlowLeader {
    pub fn new(node: Arc<Inner>) -> Self {
        Self { node, slow_since: None }
    }
}

impl Duty for SlowLeader {
    async fn look(&mut self, leader: &Leader) -> Duration {
        let (node, before) = (&self.node, self.slow_since.take());
        let disk = node.profile.disk_latency.current();
        let Some((term, to)) = leader.term().zip(node.much_faster_voter(disk)) else { return INTERVAL };
        let since = before.filter(|before| before.0 == term).map_or_else(Instant::now, |(_, since)| since);
        if since.elapsed() < CONFIRM_FOR || !node.changes.is_idle() {
            self.slow_since = Some((term, since));
            return INTERVAL;
        }
        let latency = node.leader_latency(disk).unwrap_or_default();
        tracing::warn!(to, ?latency, ?disk, "this leader is much slower than a follower: transferring leadership");
        *node.profile.disk_latency.at_last_transfer.lock() = Some((Instant::now(), disk));
        let transferred =
            node.transfers.transfer(to, node.transfers.deadline(node.options.timings.no_progress + disk)).await;
        let Err(error) = transferred else { return INTERVAL };
        tracing::warn!(%error, to, "failed to transfer leadership to a faster node");
        RETRY_AFTER
    }
}
