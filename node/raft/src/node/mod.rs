//! One Raft node: the handle that the rest of the node uses.

mod conditions;
mod handle;
#[cfg(debug_assertions)]
mod hooks;
mod lineage;
mod start;
mod store;
mod watchers;

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_runtime::{
    backend::{Applied, Deadline},
    health::{Effect, Phase},
    seam::{Host, Listener},
};
use alert_storage::{Storage, engine::EngineFigures, log::LogFigures, types::NodeId};
use futures::future::BoxFuture;
use tokio::sync::watch;

pub use self::start::StartError;
use super::{
    Consensus,
    delivery::Delivery,
    failure_detector::FailureDetector,
    leadership::ClusterView,
    membership::MembershipChanges,
    options::RaftOptions,
    propose::Proposer,
    read::{Reads, read_index::ReadPump},
    server,
    service::{PeerHandler, RaftRpc},
    snapshot::receive::SnapshotReceiver,
    transfer::Transfers,
    transport::{clocks::VoterClocks, handshake::Hello, peers::Peers},
};

/// One node's part in the cluster. Cheap to clone.
#[derive(Clone)]
pub struct RaftNode(pub(super) Arc<Inner>);

pub(super) struct Inner {
    pub(super) options: RaftOptions,
    pub(super) raft: Consensus,
    pub(super) storage: Storage,
    pub(super) hello: Arc<Hello>,
    pub(super) clocks: Arc<VoterClocks>,
    pub(super) cluster: Arc<ClusterView>,
    pub(super) peers: Peers,
    pub(super) detector: FailureDetector,
    pub(super) delivery: Delivery,
    pub(super) pump: ReadPump,
    pub(super) reads: Reads,
    pub(super) proposer: Proposer,
    pub(super) changes: MembershipChanges,
    host: Host,
    lineage: lineage::Lineage,
    pub(super) transfers: Transfers,
    pub(super) snapshots: SnapshotReceiver,
    shipped: Arc<AtomicU64>,
    serves_without_quorum: std::sync::atomic::AtomicBool,
    ready: watch::Sender<bool>,
    applied: watch::Sender<Applied>,
}

impl RaftNode {
    /// Serves the Raft port until the node stops.
    ///
    /// # Errors
    /// The server could not be set up.
    pub fn serve(
        &self,
        listener: Box<dyn Listener>,
        handler: Arc<dyn PeerHandler>,
    ) -> BoxFuture<'static, Result<(), tonic::transport::Error>> {
        let service = RaftRpc { handler, node: self.0.clone() };
        // Boxed, or the calling crate would compile the server.
        Box::pin(server::serve(
            listener,
            service,
            self.0.options.timings.no_progress,
            self.health().stopping(Phase::Consensus),
        ))
    }

    /// An index that covers every acknowledged write, also on a fenced node; `None` without a quorum.
    pub async fn read_index(&self, deadline: Deadline) -> Option<u64> {
        self.0.pump.index(deadline).await.ok()
    }

    /// Keeps the log after `index`, as far as its bounds of size and age allow.
    pub fn keep_log_after(&self, index: u64) {
        self.0.shipped.store(index, Ordering::Relaxed);
    }

    /// Puts other limits and another policy into force.
    pub fn set_settings(&self, settings: &alert_cluster_config::node::LiveSettings) {
        self.0.proposer.set_queue_limit(settings.limits.writes_waiting_max as usize);
        self.0.cluster.time_guard().set_bounds((&settings.policy).into());
        self.set_serves_without_quorum(settings.policy.local_without_quorum);
    }

    /// True if the policy lets a cut-off node answer some callers.
    pub fn serves_without_quorum(&self) -> bool {
        self.0.serves_without_quorum.load(Ordering::Relaxed)
    }

    pub fn set_serves_without_quorum(&self, serves: bool) {
        self.0.serves_without_quorum.store(serves, Ordering::Relaxed);
    }

    /// Counters of the log.
    pub fn log_figures(&self) -> LogFigures {
        self.0.storage.log.figures()
    }

    /// Counters of the state's database.
    pub fn state_figures(&self) -> EngineFigures {
        self.0.storage.state.figures()
    }

    /// An estimate of the name index's memory.
    pub fn name_index_bytes(&self) -> usize {
        self.0.storage.state.name_index_bytes()
    }

    /// How old this node's state may be; `None` = no quorum has proved anything of it.
    pub fn state_age(&self) -> Option<Duration> {
        self.0.reads.age()
    }

    /// Every other member's name with the log entries that it lacks, as the leader knows; 0 on a node that does not lead.
    pub fn member_lags(&self) -> Vec<(String, u64)> {
        use openraft::async_runtime::WatchReceiver;
        let membership = self.0.cluster.membership();
        let metrics = self.0.raft.data_metrics();
        let now = metrics.borrow_watched();
        let last = now.last_log.map_or(0, |id| id.index);
        let lag = |id: &NodeId| {
            let matched = now.replication.as_ref()?.get(id).copied()?;
            Some(last.saturating_sub(matched.map_or(0, |id| id.index)))
        };
        let others = membership.nodes().filter(|(id, _)| **id != self.0.options.node_id);
        others.map(|(id, node)| (node.name.clone(), lag(id).unwrap_or(0))).collect()
    }

    /// Why the process must exit.
    pub fn failure(&self) -> Option<String> {
        self.health().cause(Effect::Exit)
    }

    /// Ends consensus. Storage may be closed afterwards.
    pub async fn stop(&self) {
        self.health().stopping(Phase::Consensus).cancel();
        self.leave_consensus().await;
        self.0.peers.close();
        self.health().stop_tasks(Phase::Consensus).await;
    }
}
