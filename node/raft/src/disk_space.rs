//! Decides whether the cluster has disk space for new alerts.
//!
//! New alerts are refused when the quorum depends on a node with a nearly full disk. A minority does not count, whether
//! or not it includes the leader: the cluster outlives it, and a refused alert is a missed hit.
//!
//! A follower with a nearly full disk marks its ReadIndex requests, which it sends several times a second. The mark is
//! a gRPC header, so the wire format is unchanged. A node of an older release never sets it.

use std::{collections::BTreeMap, time::Duration};

use alert_runtime::health::{Effect, Health};
use alert_storage::types::NodeId;
use parking_lot::Mutex;
use tokio::time::Instant;
use tonic::{Request, metadata::MetadataValue};

const HEADER: &str = "alertstore-disk-low";
/// A report counts for this long. A node that has stopped needs no more space.
const REPORT_AGE_MAX: Duration = Duration::from_secs(3);

/// The nodes that are known to have a nearly full disk.
#[derive(Default)]
pub struct LowDisks {
    health: Health,
    /// When each peer last reported one.
    peers: Mutex<BTreeMap<NodeId, Instant>>,
}

impl LowDisks {
    pub(super) fn new(health: Health) -> Self {
        Self { health, peers: Mutex::default() }
    }

    /// A request to the leader, marked if this node has a nearly full disk.
    pub fn request<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        if self.health.has(Effect::RefuseAlerts) {
            request.metadata_mut().insert(HEADER, MetadataValue::from_static("1"));
        }
        request
    }

    /// Notes whether `peer` has marked its request.
    pub fn note<T>(&self, peer: NodeId, request: &Request<T>) {
        let mut peers = self.peers.lock();
        if request.metadata().contains_key(HEADER) {
            peers.insert(peer, Instant::now());
        } else {
            peers.remove(&peer);
        }
    }

    /// Why the leader `own_id` accepts no new alerts: the reachable voters with enough space are no majority.
    pub(super) fn shortage(
        &self,
        own_id: NodeId,
        voters: impl Iterator<Item = NodeId>,
        is_reachable: impl Fn(NodeId) -> bool,
    ) -> Option<String> {
        let mut low: Vec<NodeId> =
            self.peers.lock().iter().filter(|(_, at)| at.elapsed() <= REPORT_AGE_MAX).map(|(id, _)| *id).collect();
        low.extend(self.health.has(Effect::RefuseAlerts).then_some(own_id));
        if low.is_empty() {
            return None;
        }
        let (low, others): (Vec<NodeId>, Vec<NodeId>) = voters.partition(|id| low.contains(id));
        let with_space = others.iter().filter(|id| **id == own_id || is_reachable(**id)).count();
        (!low.is_empty() && 2 * with_space <= low.len() + others.len()).then(|| {
            let low: Vec<String> = low.iter().map(|id| format!("node {id}")).collect();
            format!("the quorum depends on a nearly full disk ({})", low.join(", "))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_low_disk_counts_only_while_the_quorum_needs_it_and_its_report_is_recent() {
        let (leader, low) = (LowDisks::default(), LowDisks::default());
        low.health.raise(alert_runtime::health::Condition::DiskLow, "low");
        let all = |_| true;
        assert!(low.shortage(1, 1..=1, all).is_some());
        assert_eq!(low.shortage(1, 1..=3, all), None, "the leader alone is a minority");
        for id in [2, 9] {
            leader.note(id, &low.request(()));
        }
        assert_eq!(leader.shortage(1, 1..=3, all), None, "one follower and a learner");
        assert!(leader.shortage(1, 1..=3, |id| id != 3).is_some(), "the other follower is down");
        leader.note(3, &low.request(()));
        let expected = "the quorum depends on a nearly full disk (node 2, node 3)";
        assert_eq!(leader.shortage(1, 1..=3, all).unwrap(), expected);
        assert_eq!(leader.shortage(1, 1..=5, all), None);
        leader.note(3, &Request::new(()));
        assert_eq!(leader.shortage(1, 1..=3, all), None);
        assert!(leader.shortage(1, 1..=2, all).is_some());
        tokio::time::advance(REPORT_AGE_MAX * 2).await;
        assert_eq!(leader.shortage(1, 1..=2, all), None);
    }
}
