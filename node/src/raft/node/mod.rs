//! One Raft node: the handle that the rest of the node uses.

mod start;
mod store;
mod watchers;

use std::{
    sync::{
        Arc, Mutex, OnceLock,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use futures::FutureExt;
use tokio::{sync::watch, task::JoinHandle, time::Instant};
use tokio_util::sync::CancellationToken;

pub use self::start::StartError;
use super::{
    Consensus,
    admin::Admin,
    failure_detector::FailureDetector,
    fence::Fences,
    leadership::ClusterView,
    membership::MembershipChanges,
    options::RaftOptions,
    propose::Proposer,
    read::{Reads, read_index::ReadPump},
    report::Profile,
    server,
    service::{ForwardHandler, RaftRpc},
    snapshot::receive::SnapshotReceiver,
    tasks::{
        audit_anchor::{Anchors, AuditHead},
        audit_retention::delete_retired,
        disk_stall::StuckDisk,
        hash_check::Disagreement,
        reindex::NextIndex,
    },
    transfer::Transfers,
    transport::{clocks::VoterClocks, handshake::Hello, peers::Peers},
};
use crate::{
    backend::{Applied, AuditBackend, Deadline},
    seam::Listener,
    storage::{DiskWork, Storage, engine::EngineFigures, log::LogFigures, types::NodeId},
};

/// One node's part in the cluster: the store and its administration to the rest of the node. Cheap to clone.
#[derive(Clone)]
pub struct RaftNode(pub(super) Arc<Inner>);

pub(super) struct Inner {
    pub(super) options: RaftOptions,
    /// Its port opens right after.
    pub(super) started_at: Instant,
    pub(super) raft: Consensus,
    pub(super) storage: Storage,
    pub(super) hello: Arc<Hello>,
    pub(super) clocks: Arc<VoterClocks>,
    pub(super) cluster: Arc<ClusterView>,
    pub(super) peers: Peers,
    detector: FailureDetector,
    pub(super) pump: ReadPump,
    pub(super) reads: Reads,
    pub(super) proposer: Proposer,
    pub(super) changes: MembershipChanges,
    pub(super) profile: Profile,
    pub(super) transfers: Transfers,
    pub(super) next_index: NextIndex,
    snapshots: SnapshotReceiver,
    shipped: Arc<AtomicU64>,
    /// What is wrong with the snapshot that this node sends.
    pub(super) snapshot_damage: watch::Receiver<Option<String>>,
    pub(super) hash_disagreement: Disagreement,
    forward: Arc<OnceLock<Arc<dyn ForwardHandler>>>,
    ready: watch::Sender<bool>,
    applied: watch::Sender<Applied>,
    stopping: CancellationToken,
    tasks: Mutex<Vec<JoinHandle<()>>>,
}

impl RaftNode {
    /// How many snapshots are on their way here.
    #[cfg(test)]
    pub(crate) fn snapshots_under_way(&self) -> watch::Receiver<usize> {
        self.0.snapshots.under_way()
    }

    fn spawn(&self, work: impl Future<Output = ()> + Send + 'static) {
        self.0.tasks.lock().expect("held for this line only").push(tokio::spawn(work));
    }

    /// Serves the Raft port until the node stops.
    ///
    /// # Errors
    /// The server could not be set up.
    pub async fn serve(&self, listener: Box<dyn Listener>) -> Result<(), tonic::transport::Error> {
        let service = RaftRpc {
            admin: self.admin(),
            raft: self.0.raft.clone(),
            hello: self.0.hello.clone(),
            clocks: self.0.clocks.clone(),
            cluster: self.0.cluster.clone(),
            detector: self.0.detector.clone(),
            pump: self.0.pump.clone(),
            next_index: self.0.next_index.clone(),
            proposer: self.0.proposer.clone(),
            snapshots: self.0.snapshots.clone(),
            forward: self.0.forward.clone(),
            log_work: self.0.storage.log.disk_work(),
            no_progress: self.0.options.timings.no_progress,
            stopping: self.0.stopping.clone(),
        };
        server::serve(listener, service, self.0.options.timings.no_progress, self.0.stopping.clone()).await
    }

    /// Who handles calls that other nodes forward. Once; until then such calls are refused as retryable.
    pub fn set_forward_handler(&self, handler: Arc<dyn ForwardHandler>) {
        // A second handler would be a second home for the calls; the first stays.
        let _ = self.0.forward.set(handler);
    }

    /// Keeps the cluster's memory of this node's audit log up to date: proposes its head whenever that has moved, and
    /// not more often than once in `interval`.
    pub fn anchor_audit(&self, head: watch::Receiver<AuditHead>, interval: Duration) {
        let anchors = Anchors {
            cluster: self.0.cluster.clone(),
            peers: self.0.peers.clone(),
            proposer: self.0.proposer.clone(),
            patience: self.0.options.timings.no_progress,
        };
        self.spawn(anchors.run(head, interval, self.0.stopping.clone()));
    }

    /// Copies the audit records of applied writes to `log`.
    pub fn copy_audit_outbox(
        &self,
        log: Arc<dyn AuditBackend>,
        copied: watch::Receiver<alert_core::state::outbox::Positions>,
    ) {
        self.0.profile.copied.get_or_init(|| copied);
        let work = super::tasks::audit_outbox::copy(self.0.storage.state.clone(), log);
        self.spawn(self.0.stopping.clone().run_until_cancelled_owned(work).map(drop));
    }

    /// Deletes the files of `log` that the cluster has retired.
    pub fn retire_audit_files(&self, log: Arc<dyn AuditBackend>) {
        let work = delete_retired(self.0.storage.state.clone(), log);
        self.spawn(self.0.stopping.clone().run_until_cancelled_owned(work).map(drop));
    }

    /// Hands the lead over when the disk of one of `logs` stands still, by the name of its directory: a leader's answers
    /// wait for both.
    pub fn watch_disks(&self, logs: Vec<(&'static str, DiskWork)>) {
        self.0.profile.disks.get_or_init(|| logs.clone());
        let (cluster, transfers) = (self.0.cluster.clone(), self.0.transfers.clone());
        let watch = StuckDisk { cluster, transfers, logs, limit: self.0.options.timings.no_progress };
        self.spawn(watch.run(self.0.stopping.clone()));
    }

    /// Keeps a preferred data centre from drawing leadership to this node while its audit log cannot be written.
    pub fn watch_audit(&self, failure: watch::Receiver<Option<String>>) {
        self.0.profile.audit_failure.get_or_init(|| failure);
    }

    /// The reasons why this node must not serve.
    pub fn fences(&self) -> &Fences {
        &self.0.reads.fences
    }

    /// An index that covers every acknowledged write, also on a fenced node; `None` without a quorum.
    pub async fn read_index(&self, deadline: Deadline) -> Option<u64> {
        self.0.pump.index(deadline).await.ok()
    }

    /// Keeps the log after `index`, as far as its bounds of size and age allow.
    pub fn keep_log_after(&self, index: u64) {
        self.0.shipped.store(index, Ordering::Relaxed);
    }

    /// Administration.
    pub fn admin(&self) -> Admin {
        Admin(self.0.clone())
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

    /// The recent fsync time of the Raft log or the audit log, whichever is slower. Zero while both are mostly idle.
    pub fn disk_latency(&self) -> Duration {
        self.0.profile.disk_latency.current()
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

    /// Why consensus has stopped by itself: storage failed, an invariant broke, or it panicked. Only a restart, or an
    /// operator, can mend it.
    pub fn failure(&self) -> Option<String> {
        use openraft::async_runtime::WatchReceiver;
        // The process must live until the leader knows of the loss.
        if self.0.hello.unreported_loss.load().is_some() {
            return None;
        }
        let mut metrics = self.0.raft.metrics();
        let state = metrics.borrow_and_update().running_state.clone();
        // A panic leaves the last metrics as they are, and nobody behind them.
        let is_abandoned = matches!(metrics.changed().now_or_never(), Some(Err(_)));
        let put_back = self.0.hello.put_back().borrow().clone();
        put_back
            .or_else(|| state.err().map(|fatal| fatal.to_string()))
            .or_else(|| is_abandoned.then(|| "it panicked".to_owned()))
    }

    /// Why no member talks to this node; see [`Hello::estranged`].
    pub fn estranged(&self) -> Option<String> {
        self.0.hello.estranged(self.0.options.timings.called_within())
    }

    /// Hands the leadership over, if this node has it and another voter can take it. First of all when a node stops:
    /// the services still answer, and send what they get on to the new leader.
    pub async fn shutdown_leadership(&self) {
        if !self.0.cluster.leads() || self.0.cluster.membership().voter_ids().count() < 2 {
            return;
        }
        let patience = self.0.transfers.deadline(self.0.options.timings.election_max);
        if let Err(error) = self.0.transfers.transfer(0, patience).await {
            tracing::info!(%error, "failed to transfer leadership before shutdown");
        }
    }

    /// Ends all work. Storage may be closed afterwards.
    pub async fn stop(&self) {
        self.0.stopping.cancel();
        if let Err(error) = self.0.raft.shutdown().await {
            tracing::warn!(%error, "consensus did not shut down cleanly");
        }
        self.0.peers.close();
        let tasks = std::mem::take(&mut *self.0.tasks.lock().expect("held for this line only"));
        for task in tasks {
            // A task that panicked has said so.
            let _ = task.await;
        }
    }
}
