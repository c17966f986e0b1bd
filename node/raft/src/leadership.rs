//! This node's view of the leader and the membership, and the pause of proposals during a leadership transfer.

use std::{
    collections::BTreeSet,
    sync::{
        Arc, Mutex,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use alert_core::pb;
use alert_runtime::{
    backend::{AdminError, Leadership},
    health::Health,
};
use alert_storage::types::{Membership, Node, NodeId, StoredMembership};
use arc_swap::ArcSwap;
use openraft::{ServerState, async_runtime::WatchReceiver};
use tokio::{sync::watch, time::sleep};
use tokio_util::sync::CancellationToken;

use super::{
    Consensus,
    changes_seen::ChangesSeen,
    read::confirm::Unconfirmed,
    time_guard::TimeGuard,
    transport::{clocks::VoterClocks, handshake::Hello, peers::Peers},
};

/// Between two looks at whether a new leader has its quorum.
const QUORUM_RETRY: Duration = Duration::from_millis(2);

/// The cluster as this node sees it. Kept up to date by [`ClusterView::follow`].
pub struct ClusterView {
    own_id: NodeId,
    clocks: Arc<VoterClocks>,
    time: TimeGuard,
    health: Health,
    pub(super) seen: ChangesSeen,
    pub(super) low_disks: super::disk_space::LowDisks,
    membership: ArcSwap<StoredMembership>,
    voters: ArcSwap<BTreeSet<NodeId>>,
    /// What is so, without regard to holds.
    known: Mutex<Leadership>,
    holds: AtomicUsize,
    published: watch::Sender<Leadership>,
}

/// While it lives, this node takes no proposals: it looks as if there were no leader.
pub struct Hold(Arc<ClusterView>);

impl Drop for Hold {
    fn drop(&mut self) {
        self.0.holds.fetch_sub(1, Ordering::SeqCst);
        self.0.publish();
    }
}

impl ClusterView {
    /// Nothing known but what the state holds.
    pub fn new(
        own_id: NodeId,
        clocks: Arc<VoterClocks>,
        time: TimeGuard,
        membership: StoredMembership,
        health: Health,
    ) -> Arc<Self> {
        let view = Self {
            own_id,
            clocks,
            time,
            low_disks: super::disk_space::LowDisks::new(health.clone()),
            health,
            seen: ChangesSeen::default(),
            membership: ArcSwap::default(),
            voters: ArcSwap::default(),
            known: Mutex::default(),
            holds: AtomicUsize::new(0),
            published: watch::channel(Leadership::Unknown).0,
        };
        view.set_membership(Arc::new(membership));
        Arc::new(view)
    }

    /// Who leads. `Me` only once a quorum has confirmed it, and not while proposals are held.
    pub fn leadership(&self) -> watch::Receiver<Leadership> {
        self.published.subscribe()
    }

    /// The membership in effect, committed or not.
    pub fn membership(&self) -> Arc<StoredMembership> {
        self.membership.load_full()
    }

    /// One member.
    pub fn node(&self, node_id: NodeId) -> Option<Node> {
        self.membership.load().membership().get_node(&node_id).cloned()
    }

    /// This node's id.
    pub fn own_id(&self) -> NodeId {
        self.own_id
    }

    /// True when this node leads and a quorum has confirmed it, whether or not proposals are held.
    pub fn leads(&self) -> bool {
        matches!(*self.known.lock().expect("held for this line only"), Leadership::Me { .. })
    }

    /// Fails with a hint to the leader, unless this node leads.
    pub fn require_leader(&self) -> Result<(), AdminError> {
        if self.leads() { Ok(()) } else { Err(AdminError::NotLeader { hint: self.hint() }) }
    }

    /// The leader, this node included.
    pub fn leader_id(&self) -> Option<NodeId> {
        match &*self.known.lock().expect("held for these lines only") {
            Leadership::Unknown => None,
            Leadership::Me { .. } => Some(self.own_id),
            Leadership::Other(hint) => Some(hint.node_id),
        }
    }

    /// Waits until a node other than `leader` is known to lead, and returns it.
    pub async fn successor_of(&self, leader: NodeId) -> NodeId {
        let mut changes = self.published.subscribe();
        loop {
            if let Some(successor) = self.leader_id().filter(|id| *id != leader) {
                return successor;
            }
            changes.changed().await.expect("this view holds the sender");
        }
    }

    /// Where to go with what only the leader does.
    pub fn hint(&self) -> Option<pb::LeaderHint> {
        match &*self.known.lock().expect("held for these lines only") {
            Leadership::Other(hint) => Some(hint.clone()),
            Leadership::Unknown | Leadership::Me { .. } => None,
        }
    }

    /// The latest time that a majority of the voters' wall clocks have reached, milliseconds since 1970.
    pub fn median_time_ms(&self) -> u64 {
        self.clocks.median_ms(self.voters.load().iter().copied(), self.own_id)
    }

    /// The time that a leader proposes: the median, unless that is implausibly far ahead.
    pub fn time_ms(&self) -> u64 {
        self.time.limit(self.median_time_ms())
    }

    /// True if the clocks of a majority of the voters are within a few seconds of `time_ms`.
    pub fn clocks_agree_on(&self, time_ms: u64) -> bool {
        const TOLERANCE_MS: u64 = 10_000;
        let voters = self.voters.load();
        let agrees = |id: &&NodeId| self.clocks.median_ms([**id], self.own_id).abs_diff(time_ms) <= TOLERANCE_MS;
        time_ms > 0 && 2 * voters.iter().filter(agrees).count() > voters.len()
    }

    pub fn time_guard(&self) -> &TimeGuard {
        &self.time
    }

    /// Takes no proposals until the hold is dropped.
    pub fn hold(self: &Arc<Self>) -> Hold {
        self.holds.fetch_add(1, Ordering::SeqCst);
        self.publish();
        Hold(self.clone())
    }

    /// True while a [`Hold`] exists.
    pub fn holds_proposals(&self) -> bool {
        self.holds.load(Ordering::SeqCst) > 0
    }

    /// Gives the cause of a change of leader that is about to happen.
    pub fn explain_next_leader(&self, cause: impl Into<String>) {
        self.seen.explain_next_leader(cause.into());
    }

    fn set_membership(&self, membership: Arc<StoredMembership>) {
        self.health.set_names(membership.nodes().map(|(id, node)| (*id, &*node.name)).collect());
        self.voters.store(Arc::new(membership.voter_ids().collect()));
        self.membership.store(membership);
    }

    fn set_known(&self, leadership: Leadership) {
        let before = std::mem::replace(&mut *self.known.lock().expect("held for this line only"), leadership.clone());
        if before != leadership {
            if before != Leadership::Unknown {
                self.seen.leader_ended();
            }
            match leadership {
                Leadership::Me { term } => self.seen.leader(&self.health, self.own_id, term, true),
                // A node that joins learns the leader's name and address a moment after its id.
                Leadership::Other(hint) if !hint.address.is_empty() => {
                    self.seen.leader(&self.health, hint.node_id, hint.term, false);
                }
                Leadership::Other(_) | Leadership::Unknown => {}
            }
            self.publish();
        }
    }

    fn publish(&self) {
        // The lock is held until after publishing, so that two callers cannot publish in the wrong order.
        let known = self.known.lock().expect("held in this function only");
        let shown = match &*known {
            Leadership::Me { .. } if self.holds_proposals() => Leadership::Unknown,
            other => other.clone(),
        };
        self.health.set_leading(matches!(shown, Leadership::Me { .. }));
        self.published.send_if_modified(|published| {
            let changed = *published != shown;
            *published = shown;
            changed
        });
    }

    /// Keeps this view, the hello and the pool of connections at what consensus knows; until `stopping`.
    pub async fn follow(
        self: Arc<Self>,
        raft: Consensus,
        hello: Arc<Hello>,
        peers: Peers,
        stopping: CancellationToken,
    ) {
        let mut changes = raft.server_metrics();
        loop {
            let now = changes.borrow_watched().clone();
            if **self.membership.load() != *now.membership_config {
                let (before, after) = (self.membership(), &now.membership_config);
                self.seen.membership(&self.health, self.own_id, before.membership(), after.membership());
                self.set_membership(after.clone());
            }
            let membership: &Membership = now.membership_config.membership();
            hello.set_members(membership);
            peers.set_members(&hello.members());
            let term = now.vote.leader_id.term;
            let mut confirm = false;
            match (now.state, now.current_leader) {
                (ServerState::Shutdown, _) | (_, None) => self.set_known(Leadership::Unknown),
                (ServerState::Leader, _) => {
                    let confirmed = *self.known.lock().expect("held for this line only") == Leadership::Me { term };
                    confirm = !confirmed;
                    if confirm {
                        self.set_known(Leadership::Unknown);
                    }
                }
                (_, Some(leader)) if leader == self.own_id => self.set_known(Leadership::Unknown),
                (_, Some(leader)) => {
                    let address = membership.get_node(&leader).map(|node| node.client_address.clone());
                    let hint = pb::LeaderHint { node_id: leader, address: address.unwrap_or_default(), term };
                    self.set_known(Leadership::Other(hint));
                }
            }
            let changed = tokio::select! {
                biased;
                () = stopping.cancelled() => return self.set_known(Leadership::Unknown),
                changed = changes.changed() => changed,
                () = quorum_confirms(&raft), if confirm => {
                    self.set_known(Leadership::Me { term });
                    continue;
                }
            };
            if changed.is_err() {
                self.set_known(Leadership::Unknown);
                return;
            }
        }
    }
}

/// Comes back when a quorum has confirmed that this node leads.
async fn quorum_confirms(raft: &Consensus) {
    while Unconfirmed::read(raft).await.is_err() {
        sleep(QUORUM_RETRY).await;
    }
}
