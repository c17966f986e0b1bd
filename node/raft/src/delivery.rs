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
use alert_runtime::health::{Duty, Round};
use alert_storage::types::NodeId;
use parking_lot::Mutex;
use tokio::time::{Instant, timeout};

use crate::{
    RaftNode,
    transport::{
        link::{Fitness, Links},
        peers::ConnectionKind,
    },
};

const INTERVAL: Duration = Duration::from_millis(200);
/// A leader that has resigned leaves elections to the others for this long.
const STAY_OUT_FOR: Duration = Duration::from_secs(600);
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// More than a jumbo frame.
const PROBE_BYTES: usize = 16 * 1024;

/// The findings of [`Watch`]. Clones share them.
#[derive(Clone, Default)]
pub(crate) struct Delivery(Arc<Mutex<Findings>>);

#[derive(Default)]
struct Findings {
    /// While commits are stalled: the time of the last one.
    stalled_since: Option<Instant>,
    /// The members that get heartbeats from this leader, but no entries.
    starved: BTreeSet<NodeId>,
    /// The members to which large messages may not pass. Only a leader sends those, so this outlasts its term, until a
    /// [`Probe`] passes.
    blocked: BTreeSet<NodeId>,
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

    pub fn blocked(&self) -> BTreeSet<NodeId> {
        self.0.lock().blocked.clone()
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
            // A member that was not yet found starved would look like a better leader than the successor.
            findings.blocked.extend(self.view().membership().nodes().map(|it| *it.0).filter(|id| *id != self.id()));
        }
        timeout(self.options().timings.no_progress, self.view().successor_of(self.id())).await.ok()
    }
}

impl crate::node::Inner {
    pub(crate) fn links(&self) -> Links {
        let membership = self.cluster.membership();
        let others = membership.nodes().map(|(id, _)| *id).filter(|id| *id != self.options.node_id);
        Links {
            disconnected: others.filter(|id| !self.peers.is_linked(*id)).collect(),
            starved: self.delivery.blocked(),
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
        // A member that has restarted, or whose link was down, gets a new chance.
        findings.blocked.retain(|id| peers.reachable(*id));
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
            if known.is_some_and(|it| it.index < index) {
                findings.blocked.remove(&id);
            }
            // One message may take long on a thin link.
            let limit = peers.timings(id).no_progress;
            if mark.since.elapsed() < limit || peers.bytes_arrived_within(id, limit) {
                receiving.insert(id);
            } else if (matched.is_none() || matched >= metrics.purged)
                && !findings.snapshots.contains(&id)
                && peers.measured(id).and_then(|it| it.offer).is_some_and(|it| it.fitness == Fitness::Fit)
            {
                findings.starved.insert(id);
                findings.blocked.extend((!were_starved.contains(&id)).then_some(id));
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
pub(crate) struct Probe;

impl Duty<RaftNode> for Probe {
    async fn round(&mut self, node: &RaftNode) -> Round {
        for id in node.0.delivery.blocked() {
            let limit = node.peers().timings(id).no_progress;
            // A dropped packet blocks its connection, and this one is idle. The peer ignores the payload.
            let Ok(connection) = node.peers().connection(id, ConnectionKind::Snapshot, limit).await else { continue };
            let frame = RaftFrame { payload: vec![0; PROBE_BYTES].into() };
            if timeout(limit, connection.client().hash_mark(frame)).await.is_ok_and(|response| response.is_ok()) {
                node.0.delivery.0.lock().blocked.remove(&id);
            }
        }
        Some(PROBE_INTERVAL)
    }
}
