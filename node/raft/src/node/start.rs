//! Creates the parts of consensus, connects them and starts their tasks.

use std::sync::Arc;

use alert_core::state::command::Command;
use alert_runtime::{
    backend::Applied,
    health::{Condition, Phase},
    seam::{Connector, Host},
};
use alert_storage::{
    Storage, recover,
    types::{LogId, NodeId},
};
use futures::future::BoxFuture;
use thiserror::Error;
use tokio::sync::{mpsc, watch};

use super::{Inner, RaftNode, watchers::reset_backoffs};
use crate::{
    Consensus,
    failure_detector::FailureDetector,
    leadership::ClusterView,
    membership::{MembershipChanges, PromotionRule},
    network::Network,
    options::{OptionsError, RaftOptions},
    propose::Proposer,
    read::{Reads, confirm::HeartbeatRounds, prober::RaftProber, read_index::ReadPump},
    snapshot::{policy::SnapshotPolicy, receive::SnapshotReceiver, send::SnapshotSender},
    state_machine::StateMachine,
    time_guard::TimeGuard,
    transfer::Transfers,
    transport::{
        advertisements::wants_vote,
        clocks::VoterClocks,
        handshake::{Hello, LogWitness},
        peers::Peers,
    },
};

/// Why a node cannot take part.
#[derive(Debug, Error)]
pub enum StartError {
    #[error("invalid consensus options: {0}")]
    Options(#[from] OptionsError),
    #[error("failed to start consensus: {0}")]
    Consensus(String),
    #[error("a recovery of this node was interrupted; run 'alertd recover' again")]
    Recovering,
}

/// What this node holds, and what it knows, while it leads, of the others.
struct Holdings {
    raft: Consensus,
    storage: Storage,
}

impl LogWitness for Holdings {
    fn last_index(&self) -> u64 {
        // A snapshot may be ahead of the log.
        let applied = self.storage.state.position().borrow().applied_index().unwrap_or(0);
        self.storage.log.last_index().max(applied)
    }

    fn held_by(&self, node_id: NodeId) -> u64 {
        use openraft::async_runtime::WatchReceiver;
        let metrics = self.raft.data_metrics();
        let now = metrics.borrow_watched();
        let matched = now.replication.as_ref().and_then(|replication| replication.get(&node_id).copied().flatten());
        // What is applied is committed: nobody ever cuts it from a log.
        matched.min(now.last_applied).map_or(0, |id| id.index)
    }

    fn epoch(&self) -> u64 {
        self.storage.state.epoch()
    }

    fn last_id(&self) -> Option<LogId> {
        let snapshot = self.storage.checkpoints.newest().and_then(|snapshot| snapshot.last_log_id());
        self.storage.log.last_id().max(snapshot).max(self.storage.state.position().borrow().applied)
    }
}

impl RaftNode {
    /// Opens consensus on what the disk holds and starts its work.
    ///
    /// # Errors
    /// Options that contradict each other, or storage that does not fit together.
    pub fn start(
        options: RaftOptions,
        host: Host,
        storage: Storage,
        connector: Arc<dyn Connector>,
    ) -> BoxFuture<'static, Result<Self, StartError>> {
        // Boxed, or the calling crate would compile openraft.
        Box::pin(Self::open(options, host, storage, connector))
    }

    async fn open(
        mut options: RaftOptions,
        host: Host,
        storage: Storage,
        connector: Arc<dyn Connector>,
    ) -> Result<Self, StartError> {
        let config = options.config()?;
        if recover::is_unfinished(&*host.files, &storage.directory) {
            return Err(StartError::Recovering);
        }
        let incarnation = storage.directory.identity().incarnation.clone();
        options.node.incarnation = incarnation.clone();
        let own_id = options.node_id;
        let timings = options.timings;
        let machine = StateMachine::new(storage.clone());
        let clocks = Arc::new(VoterClocks::new(host.clock.clone()));
        let health = options.health.clone();
        health.report(Condition::ConsensusStopped, false, "running");
        storage.state.report_damage_to(&health);
        let hello = Hello::new(options.cluster_id.clone(), own_id, incarnation, clocks.clone());
        let hello = Arc::new(hello.reporting_to(health.clone(), timings.called_within()));
        let membership = storage.state.raft_meta().membership;
        hello.held.load(&*host.files, storage.directory.log_root());
        hello.set_members(membership.membership());
        hello.advertisements.set_own(&options.node, wants_vote(&*host.files, &storage.directory));
        let (came_up, peers_up) = mpsc::unbounded_channel();
        let peers = Peers::new(hello.clone(), connector, timings, came_up);
        let snapshots = SnapshotSender {
            no_progress: timings.no_progress,
            bytes_per_second: options.snapshot_bytes_per_second,
            health: health.clone(),
        };
        let network = Network::new(own_id, peers.clone(), clocks.clone(), snapshots);
        let delivery = network.delivery.clone();
        let rounds = Arc::new(HeartbeatRounds::new(network.clone()));
        let raft = Consensus::new(own_id, config, network, storage.log.clone(), machine.clone()).await;
        let raft = raft.map_err(|error| StartError::Consensus(error.to_string()))?;
        let initialized = raft.is_initialized().await.map_err(|error| StartError::Consensus(error.to_string()))?;
        hello.set_pristine(!initialized);
        hello.set_witness(Arc::new(Holdings { raft: raft.clone(), storage: storage.clone() }));

        let time = TimeGuard::new(host.clock.clone(), options.time);
        time.observe(
            storage.state.read().map_err(|error| StartError::Consensus(error.to_string()))?.meta().time_ms,
            false,
        );
        let cluster = ClusterView::new(own_id, clocks.clone(), time, membership, health.clone());
        let pump = ReadPump::new(options.reads, host.clock.clone());
        let snapshots_in = SnapshotReceiver::new(raft.clone(), storage.checkpoints.clone(), timings.no_progress * 3);
        let mut reads = Reads::new(
            storage.state.clone(),
            machine.installing(),
            snapshots_in.under_way(),
            pump.clone(),
            host.clock.clone(),
            options.reads,
        );
        reads.health = health.clone();
        let state = storage.state.clone();
        let takes = Arc::new(move |command: &Command| state.takes(command));
        let proposer = Proposer::new(options.proposals, cluster.clone(), takes);
        let changes = MembershipChanges {
            raft: raft.clone(),
            cluster: cluster.clone(),
            peers: peers.clone(),
            promotion: PromotionRule {
                lag_entries_max: options.promote_lag_entries,
                stable_for: options.promote_after,
            },
            one_at_a_time: Arc::default(),
            automatic: Arc::default(),
        };
        let transfers = Transfers {
            raft: raft.clone(),
            cluster: cluster.clone(),
            peers: peers.clone(),
            in_flight: proposer.in_flight(),
            drain: timings.election_min,
        };
        let policy = SnapshotPolicy {
            peers: peers.clone(),
            raft: raft.clone(),
            bounds: options.log,
            shipped: Arc::new(u64::MAX.into()),
            cluster: cluster.clone(),
            marks: machine.log_marks(),
            checkpoints: storage.checkpoints.clone(),
            installing: machine.installing(),
            laggards: Default::default(),
            looks: 0,
        };
        let prober = RaftProber {
            raft: raft.clone(),
            cluster: cluster.clone(),
            peers: peers.clone(),
            clocks: clocks.clone(),
            rounds,
        };
        let node = Self(Arc::new(Inner {
            snapshots: snapshots_in,
            shipped: policy.shipped.clone(),
            serves_without_quorum: false.into(),
            options,
            storage,
            hello: hello.clone(),
            clocks,
            cluster: cluster.clone(),
            peers: peers.clone(),
            detector: FailureDetector::default(),
            delivery: delivery.clone(),
            pump: pump.clone(),
            reads,
            proposer: proposer.clone(),
            changes: changes.clone(),
            host,
            lineage: Default::default(),
            transfers,
            ready: watch::channel(false).0,
            applied: watch::channel(Applied::default()).0,
            raft: raft.clone(),
        }));
        let (stopping, detector) = (health.stopping(Phase::Consensus), node.0.detector.clone());
        let task = |name| health.task(name, Phase::Consensus);
        let finishing = |name| task(name).finishing(Phase::Consensus, timings.no_progress);
        finishing("leadership").spawn(cluster.clone().follow(raft.clone(), hello, peers.clone(), stopping.clone()));
        finishing("read index").spawn(pump.run(Arc::new(prober), stopping.clone()));
        finishing("proposals").spawn(proposer.run(raft.clone(), stopping.clone()));
        finishing("member progress").spawn(node.clone().remember_progress(stopping.clone()));
        finishing("applied state").spawn(node.clone().publish(stopping));
        task("failure detector").spawn(detector.run(cluster, raft.clone(), peers, delivery, timings));
        task("delivery").repeat(&node, crate::delivery::Watch::default());
        task("large messages").repeat(&node, crate::delivery::Probe::default());
        task("reconnected peers").spawn(reset_backoffs(raft, peers_up));
        task("snapshots").repeat(&(), policy);
        task("joint consensus").while_leading().repeat(&(), changes);
        Ok(node)
    }
}
