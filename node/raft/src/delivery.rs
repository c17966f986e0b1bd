//! Judges a leader by the entries that it delivers. Heartbeats prove little: a faulty VPN may pass only small packets.
//!
//! A leader whose commits have stalled cannot transfer leadership, because no voter has caught up. It *resigns*
//! instead: it sends nothing for a while, so that the others elect a successor. Its log is the longest, so it would win
//! that election, and stays out of it. If nobody is elected, it goes on as the leader.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use alert_core::{mutants::Mutant, pb::RaftFrame};
use alert_runtime::{
    health::{Duty, Round},
    seam::PeerTarget,
};
use alert_storage::types::NodeId;
use parking_lot::Mutex;
use tokio::time::{Instant, timeout};

use crate::{
    RaftNode,
    transport::{
        link::{Fitness, Links},
        visit,
    },
};

const INTERVAL: Duration = Duration::from_millis(200);
/// A leader that has resigned leaves elections to the others for this long.
const STAY_OUT_FOR: Duration = Duration::from_secs(600);
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// A probe takes over a second of a port's link.
const PORT_PROBE_ROUNDS: u64 = 10;
/// More than a jumbo frame.
const PROBE_BYTES: usize = 16 * 1024;
/// More than an Ethernet frame.
const CANARY_BYTES: usize = 1600;

/// The findings of [`Watch`]. Clones share them.
#[derive(Clone, Default)]
pub(crate) struct Delivery(Arc<Mutex<Findings>>);

#[derive(Default)]
struct Findings {
    /// While commits are stalled: the time of the last one.
    stalled_since: Option<Instant>,
    /// The members that get heartbeats from this leader, but no entries.
    starved: BTreeSet<NodeId>,
    /// The members that are being sent a snapshot, and get no entries meanwhile.
    snapshots: BTreeSet<NodeId>,
    silent_term: Option<u64>,
    resigned_at: Option<Instant>,
}

impl Delivery {
    /// True while this node must send nothing as the leader of `term`.
    pub fn is_silent(&self, term: u64) -> bool {
        self.0.lock().silent_term == Some(term)
    }

    /// True if this node should leave an election to the others.
    pub fn has_resigned(&self) -> bool {
        self.0.lock().resigned_at.is_some_and(|at| at.elapsed() < STAY_OUT_FOR)
            && !Mutant::ResignedLeaderCampaigns.is_planted()
    }

    /// Notes that a member is being sent a snapshot, until the result is dropped.
    pub fn sends_snapshot(&self, id: NodeId) -> impl Drop + '_ {
        self.0.lock().snapshots.insert(id);
        Undo(move || _ = self.0.lock().snapshots.remove(&id))
    }

    /// True while this node leads, and the member gets no entries.
    pub fn starves(&self, id: NodeId) -> bool {
        self.0.lock().starved.contains(&id)
    }
}

/// Runs when it is dropped, so also if its task is cancelled.
struct Undo<F: FnMut()>(F);

impl<F: FnMut()> Drop for Undo<F> {
    fn drop(&mut self) {
        self.0();
    }
}

impl RaftNode {
    /// On the leader: for how long nothing has committed, if that is because no quorum receives entries.
    pub fn commits_stalled_for(&self) -> Option<Duration> {
        self.0.delivery.0.lock().stalled_since.map(|at| at.elapsed())
    }

    /// True while this node sends a snapshot to a member that has not followed its log in this term.
    pub fn is_sending_first_snapshot(&self, id: NodeId) -> bool {
        let is_sending = self.0.delivery.0.lock().snapshots.contains(&id);
        is_sending && self.metrics().replication.is_some_and(|it| it.get(&id).is_none_or(Option::is_none))
    }

    /// The members with which this node's link is broken.
    pub fn links(&self) -> Links {
        self.0.links()
    }

    /// Lets the other voters elect a leader. Returns it, or `None` if they did not in time.
    pub async fn resign(&self) -> Option<NodeId> {
        let (_hold, _silence) = (self.view().hold(), Undo(|| self.0.delivery.0.lock().silent_term = None));
        {
            let mut findings = self.0.delivery.0.lock();
            (findings.silent_term, findings.resigned_at) = (Some(self.metrics().current_term), Some(Instant::now()));
        }
        // A member that was not yet found starved would look like a better leader than the successor.
        self.other_members().into_iter().for_each(|id| self.peers().set_blocked(id, true));
        timeout(self.options().timings.no_progress, self.view().successor_of(self.id())).await.ok()
    }
}

impl crate::node::Inner {
    pub(crate) fn links(&self) -> Links {
        let membership = self.cluster.membership();
        let others =
            Vec::from_iter(membership.nodes().map(|(id, _)| *id).filter(|id| *id != self.options.node_id)).into_iter();
        Links {
            disconnected: others.clone().filter(|id| !self.peers.is_linked(*id)).collect(),
            starved: self.peers.blocked(),
            lossy: others.filter(|id| self.peers.is_lossy(*id)).collect(),
        }
    }
}

/// An index, and since when it has been waiting to grow.
#[derive(Clone, Copy)]
struct Mark {
    index: u64,
    since: Instant,
}

impl Mark {
    /// Starts again if the index has moved, or has nothing to wait for.
    fn after(before: Option<Self>, index: u64, is_waiting: bool) -> Self {
        before.filter(|it| it.index == index && is_waiting).unwrap_or_else(|| Self { index, since: Instant::now() })
    }
}

/// The task that follows the members' progress while this node leads.
#[derive(Default)]
pub(crate) struct Watch {
    term: u64,
    committed: Option<Mark>,
    matched: BTreeMap<NodeId, Mark>,
}

impl Duty<RaftNode> for Watch {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let (peers, limit) = (node.peers(), node.options().timings.no_progress);
        let metrics = node.metrics();
        let term = metrics.current_term;
        let mut findings = node.0.delivery.0.lock();
        let were_starved = std::mem::take(&mut findings.starved);
        findings.stalled_since = None;
        let before = std::mem::replace(self, Self { term, ..Self::default() });
        let before = if before.term == term { before } else { Self::default() };
        let Some(replication) = metrics.replication.filter(|_| metrics.state.is_leader()) else {
            return Some(INTERVAL);
        };
        let last = metrics.last_log_index.unwrap_or(0);
        let mut receiving = BTreeSet::from([node.id()]);
        for (id, matched) in replication.into_iter().filter(|(id, _)| *id != node.id() && peers.reachable(*id)) {
            let (index, known) = (matched.map_or(0, |it| it.index), before.matched.get(&id).copied());
            let mark = Mark::after(known, index, index < last);
            self.matched.insert(id, mark);
            // One message may take long on a thin link.
            let limit = peers.timings(id).no_progress;
            if mark.since.elapsed() < limit || peers.bytes_arrived_within(id, limit) {
                receiving.insert(id);
            } else if (matched.is_none() || matched >= metrics.purged)
                && !findings.snapshots.contains(&id)
                && peers.measured(id).and_then(|it| it.offer).is_some_and(|it| it.fitness == Fitness::Fit)
            {
                findings.starved.insert(id);
                if !were_starved.contains(&id) {
                    peers.set_blocked(id, true);
                }
            }
        }
        let committed = metrics.local_committed.map_or(0, |it| it.index);
        let committed = *self.committed.insert(Mark::after(before.committed, committed, committed < last));
        let is_quorum = |voters: &BTreeSet<NodeId>| 2 * voters.intersection(&receiving).count() > voters.len();
        if committed.since.elapsed() >= limit
            && !metrics.membership_config.membership().get_joint_config().iter().all(is_quorum)
        {
            findings.stalled_since = Some(committed.since);
        }
        Some(INTERVAL)
    }
}

/// The task that tests whether large messages pass. So leadership leaves only a path that is broken, and returns only
/// to one that is whole.
#[derive(Default)]
pub(crate) struct Probe {
    rounds: u64,
}

impl Duty<RaftNode> for Probe {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let (peers, blocked) = (node.peers(), node.peers().blocked());
        self.rounds += 1;
        let is_due = |id: &&NodeId| !peers.is_port_link(**id) || self.rounds.is_multiple_of(PORT_PROBE_ROUNDS);
        let probes = blocked.iter().filter(is_due).map(async |&node_id| {
            let target = PeerTarget { node_id, address: node.view().node(node_id)?.raft_address };
            visit::probe(peers.connector(), target, PROBE_BYTES).await.ok().map(|()| peers.set_blocked(node_id, false))
        });
        // Entries test the way from the leader. This tests the way to it, which callers' writes take too. If it stalls,
        // the connection times out, and that marks the leader as blocked. The leader ignores the payload.
        let canary = async {
            let leader = node.view().leader_id().filter(|id| !blocked.contains(id) && !peers.is_port_link(*id))?;
            let mut client = peers.client(leader, Duration::ZERO).await.ok()?;
            timeout(PROBE_INTERVAL, client.hash_mark(RaftFrame { payload: vec![0; CANARY_BYTES].into() })).await.ok()
        };
        let _ = futures::join!(futures::future::join_all(probes), canary);
        Some(PROBE_INTERVAL)
    }
}
