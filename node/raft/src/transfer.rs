//! Leadership transfer. It picks a live, caught-up voter, holds proposals meanwhile, and returns only when that voter
//! is the leader. openraft only triggers the transfer, and the old leader then accepts no writes until another is
//! elected.

use std::{cmp::Reverse, sync::Arc, time::Duration};

use alert_core::mutants::Mutant;
use alert_runtime::backend::{AdminError, Deadline, Leadership};
use alert_storage::types::NodeId;
use openraft::async_runtime::WatchReceiver;
use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout_at},
};

use super::{Consensus, leadership::ClusterView, transport::peers::Peers};

/// Between two looks at how far the voters are.
const LOOK: Duration = Duration::from_millis(2);
/// A voter that answered within so long is alive.
const ALIVE_WITHIN: Duration = Duration::from_millis(1000);
/// A full window of entries may be queued behind the window that is in flight.
const DRAIN_LATENCIES: u32 = 3;
/// Up to six to drain the entries in flight, and two for the election.
const TRANSFER_ROUND_TRIPS: u32 = 8;

/// Transfers the leadership.
#[derive(Clone)]
pub struct Transfers {
    pub(super) raft: Consensus,
    pub(super) cluster: Arc<ClusterView>,
    pub(super) peers: Peers,
    pub(super) in_flight: watch::Receiver<usize>,
    /// Longest wait for the entries under way, and for the candidate to have them, beyond the measured latencies.
    pub(super) drain: Duration,
}

impl Transfers {
    /// The deadline of a transfer that starts now, and that may take `base` between nodes at one site.
    pub fn deadline(&self, base: Duration) -> Deadline {
        let round_trip = self.peers.quorum_round_trip(self.cluster.membership().voter_ids());
        Instant::now() + base + round_trip.unwrap_or_default() * TRANSFER_ROUND_TRIPS
    }

    /// Transfers leadership to the first of `candidates` that has the whole log. Returns the new leader and its term.
    ///
    /// # Errors
    /// Why it was not transferred.
    pub async fn transfer(&self, candidates: &[NodeId], deadline: Deadline) -> Result<(NodeId, u64), AdminError> {
        self.cluster.require_leader()?;
        if candidates.is_empty() {
            return Err(AdminError::Refused("no other voter is reachable to take over leadership".into()));
        }
        // From here on new proposals wait; they go to the new leader, or on here if the transfer fails.
        let _hold = self.cluster.hold();
        let measured = candidates.iter().filter_map(|id| self.peers.measured(*id));
        let latency = measured.map(|peer| peer.round_trip + peer.leader_latency.unwrap_or_default()).min();
        let prepared = Instant::now() + self.drain + latency.unwrap_or_default() * DRAIN_LATENCIES;
        let mut in_flight = self.in_flight.clone();
        // Entries that are still under way then will be answered all the same, or as `MaybeApplied`.
        let _ = timeout_at(prepared.min(deadline), in_flight.wait_for(|in_flight| *in_flight == 0)).await;
        let chosen = self.best_caught_up(candidates, prepared.min(deadline)).await?;
        tracing::debug!(to = chosen, "transferring leadership");
        let triggered = self.raft.trigger().transfer_leader(chosen).await;
        triggered.map_err(|error| AdminError::Failed(error.to_string()))?;
        self.await_new_leader(deadline).await
    }

    /// True if a member has answered lately.
    pub fn alive(&self, id: NodeId) -> bool {
        self.peers.reachable(id) && self.peers.last_contact(id).is_some_and(|last| last.elapsed() <= ALIVE_WITHIN)
    }

    /// The candidate that has most of the log; waits until one has all of it.
    async fn best_caught_up(&self, candidates: &[NodeId], until: Instant) -> Result<NodeId, AdminError> {
        let metrics = self.raft.data_metrics();
        loop {
            let best = {
                let now = metrics.borrow_watched();
                let matched = |id: &NodeId| {
                    let replication = now.replication.as_ref()?;
                    Some(replication.get(id).copied().flatten()?.index)
                };
                // Of equals the next one in the circle: two whose disks stand still do not send the lead to and fro.
                let distance = |id: NodeId| id.wrapping_sub(self.cluster.own_id());
                let best = candidates.iter().filter_map(|id| Some((matched(id)?, *id)));
                let best = best.max_by_key(|(matched, id)| (*matched, Reverse(distance(*id))));
                let caught_up = |matched| matched >= now.last_log.map_or(0, |id| id.index);
                best.filter(|(matched, _)| caught_up(*matched) || Mutant::TransferWithoutCatchUp.is_planted())
            };
            if let Some((_, id)) = best {
                return Ok(id);
            }
            if Instant::now() >= until {
                return Err(AdminError::Refused("no other voter has caught up with the log".into()));
            }
            sleep(LOOK).await;
        }
    }

    async fn await_new_leader(&self, deadline: Deadline) -> Result<(NodeId, u64), AdminError> {
        let mut leadership = self.cluster.leadership();
        let other = leadership.wait_for(|leadership| matches!(leadership, Leadership::Other(_)));
        match timeout_at(deadline, other).await {
            Ok(Ok(leadership)) => match &*leadership {
                Leadership::Other(hint) => Ok((hint.node_id, hint.term)),
                Leadership::Unknown | Leadership::Me { .. } => {
                    Err(AdminError::Failed("leadership changed again during the transfer".into()))
                }
            },
            Ok(Err(_)) => Err(AdminError::Failed("this node is stopping".into())),
            Err(_) => Err(AdminError::DeadlineExceeded),
        }
    }
}
