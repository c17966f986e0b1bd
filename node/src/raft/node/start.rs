//! Creates the parts of consensus, connects them and starts their tasks.

use std::sync::{Arc, Mutex};

use alert_core::state::command::Command;
use futures::FutureExt;
use thiserror::Error;
use tokio::{
    sync::{mpsc, watch},
    time::Instant,
};
use tokio_util::sync::CancellationToken;

use super::{Inner, RaftNode, watchers::reset_backoffs};
use crate::{
    backend::Applied,
    raft::{
        Consensus,
        failure_detector::FailureDetector,
        fence::Fence,
        fork_guard,
        leadership::ClusterView,
        membership::{MembershipChanges, PromotionRule},
        network::Network,
        options::{OptionsError, RaftOptions},
        propose::Proposer,
        read::{Reads, confirm::HeartbeatRounds, prober::RaftProber, read_index::ReadPump},
        report::{
            Profile, {self},
        },
        snapshot::{policy::SnapshotPolicy, receive::SnapshotReceiver, send::SnapshotSender},
        state_machine::StateMachine,
        tasks::{
            Leader,
            audit_outbox::TrimOutbox,
            audit_retention::AuditRetention,
            discovery,
            expiry::Due,
            feature_gate::CommandLevel,
            feed_compaction::FeedCompaction,
            hash_check::{Disagreement, HashCheck},
            member_upkeep::MemberUpkeep,
            preferred_leader::PreferredLeader,
            reindex::NextIndex,
            scrub::{Scrubber, StepDown},
            slow_leader::SlowLeader,
            tick::Tick,
        },
        time_guard::TimeGuard,
        transfer::Transfers,
        transport::{
            clocks::VoterClocks,
            handshake::{Hello, LogWitness},
            peers::Peers,
        },
    },
    seam::{Connector, Host},
    storage::{
        Storage, recover,
        types::{LogId, NodeId},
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
    /// Opens consensus on what the disk holds and starts its work. Nothing is served before [`RaftNode::serve`].
    ///
    /// # Errors
    /// Options that contradict each other, or storage that does not fit together.
    pub async fn start(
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
        let known = if options.holds_feature_version { 0 } else { storage.state.release().command_level };
        let hello = Arc::new(Hello::new(options.cluster_id.clone(), own_id, incarnation, known, clocks.clone()));
        let membership = storage.state.raft_meta().membership;
        hello.held.load(&*host.files, storage.directory.log_root());
        hello.set_members(membership.membership());
        hello.advertisements.set_own(&options.node, report::wants_vote(&*host.files, &storage.directory));
        let (came_up, peers_up) = mpsc::unbounded_channel();
        let peers = Peers::new(hello.clone(), connector, timings, came_up);
        let (damage, snapshot_damage) = watch::channel(None);
        let snapshots = SnapshotSender {
            no_progress: timings.no_progress,
            bytes_per_second: options.snapshot_bytes_per_second,
            damage: Arc::new(damage),
        };
        let network = Network { own_id, peers: peers.clone(), clocks: clocks.clone(), snapshots };
        let rounds = Arc::new(HeartbeatRounds::new(network.clone()));
        let raft = Consensus::new(own_id, config, network, storage.log.clone(), machine.clone()).await;
        let raft = raft.map_err(|error| StartError::Consensus(error.to_string()))?;
        let initialized = raft.is_initialized().await.map_err(|error| StartError::Consensus(error.to_string()))?;
        hello.set_pristine(!initialized);
        hello.set_witness(Arc::new(Holdings { raft: raft.clone(), storage: storage.clone() }));

        let stopping = CancellationToken::new();
        let time = TimeGuard::new(host.clock.clone(), options.time);
        time.observe(
            storage.state.read().map_err(|error| StartError::Consensus(error.to_string()))?.meta().time_ms,
            false,
        );
        let cluster = ClusterView::new(own_id, clocks.clone(), time, membership);
        let pump = ReadPump::new(options.reads, host.clock.clone());
        let snapshots_in = SnapshotReceiver::new(raft.clone(), storage.checkpoints.clone(), timings.no_progress * 3);
        let reads = Reads::new(
            storage.state.clone(),
            machine.installing(),
            snapshots_in.under_way(),
            pump.clone(),
            host.clock.clone(),
            options.reads,
        );
        reads.fences.set(Fence::Fork, (storage.state.epoch() > 1).then_some(fork_guard::UNCHECKED));
        reads.fences.set(Fence::Store, options.has_backup_store.then_some("it has not yet checked its backup store"));
        let state = storage.state.clone();
        let takes = Arc::new(move |command: &Command| state.takes(command));
        let proposer = Proposer::new(options.proposals, cluster.clone(), takes);
        let changes = MembershipChanges {
            raft: raft.clone(),
            cluster: cluster.clone(),
            peers: peers.clone(),
            reads: reads.clone(),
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
        let unfinished = changes.clone();
        let policy = SnapshotPolicy {
            peers: peers.clone(),
            raft: raft.clone(),
            bounds: options.log,
            shipped: Arc::new(u64::MAX.into()),
            cluster: cluster.clone(),
            marks: machine.log_marks(),
            checkpoints: storage.checkpoints.clone(),
            installing: machine.installing(),
        };
        let next_index = NextIndex::new(storage.state.clone());
        let prober = RaftProber {
            raft: raft.clone(),
            cluster: cluster.clone(),
            peers: peers.clone(),
            clocks: clocks.clone(),
            rounds,
        };
        let node = Self(Arc::new(Inner {
            snapshots: snapshots_in,
            snapshot_damage,
            shipped: policy.shipped.clone(),
            options,
            started_at: Instant::now(),
            storage,
            hello: hello.clone(),
            clocks,
            cluster: cluster.clone(),
            peers: peers.clone(),
            detector: FailureDetector::default(),
            pump: pump.clone(),
            reads: reads.clone(),
            proposer: proposer.clone(),
            changes,
            profile: Profile::new(host.clone()),
            transfers,
            next_index: next_index.clone(),
            hash_disagreement: Disagreement::default(),
            forward: Arc::default(),
            ready: watch::channel(false).0,
            applied: watch::channel(Applied::default()).0,
            stopping: stopping.clone(),
            tasks: Mutex::default(),
            raft: raft.clone(),
        }));
        node.spawn(cluster.clone().follow(raft.clone(), hello, peers.clone(), stopping.clone()));
        node.spawn(node.0.detector.clone().run(
            cluster.clone(),
            raft.clone(),
            peers.clone(),
            timings,
            stopping.clone(),
        ));
        node.spawn(pump.run(Arc::new(prober), stopping.clone()));
        node.spawn(proposer.clone().run(raft.clone(), stopping.clone()));
        node.spawn(next_index.clone().run_work(host.clone(), stopping.clone()));
        node.spawn(next_index.run_switch(cluster.clone(), peers.clone(), proposer.clone(), stopping.clone()));
        node.spawn(node.clone().mark_put_back(host.clone(), stopping.clone()));
        node.spawn(node.clone().remember_progress(host.clone(), stopping.clone()));
        node.spawn(stopping.clone().run_until_cancelled_owned(node.0.clone().guard_forks()).map(drop));
        node.spawn(node.clone().hand_over_when_damaged(stopping.clone()));
        let (state, checks) = (node.0.storage.state.clone(), node.0.options.integrity);
        node.spawn(Scrubber { state: state.clone(), host: host.clone(), checks }.run(stopping.clone()));
        let leader = Leader { cluster, reads, proposer, host };
        let hash_check = HashCheck::new(peers.clone(), checks.hash_interval, node.0.hash_disagreement.clone());
        node.spawn(leader.clone().perform(hash_check, stopping.clone()));
        node.spawn(leader.clone().perform(StepDown { state, transfers: node.0.transfers.clone() }, stopping.clone()));
        node.spawn(leader.clone().perform(Due::new(node.0.options.home), stopping.clone()));
        node.spawn(leader.clone().perform(FeedCompaction, stopping.clone()));
        node.spawn(leader.clone().perform(CommandLevel { peers: peers.clone(), known }, stopping.clone()));
        node.spawn(leader.clone().perform(unfinished, stopping.clone()));
        node.spawn(leader.clone().perform(MemberUpkeep::new(node.0.clone()), stopping.clone()));
        if !node.0.options.cluster.preferred_data_centres.is_empty() {
            node.spawn(leader.clone().perform(PreferredLeader::new(node.0.clone()), stopping.clone()));
        }
        node.spawn(stopping.clone().run_until_cancelled_owned(discovery::run(node.0.clone())).map(drop));
        if let Some(retention) = node.0.options.audit_retention {
            node.spawn(leader.clone().perform(AuditRetention(retention), stopping.clone()));
        }
        node.spawn(stopping.clone().run_until_cancelled_owned(node.0.clone().sample_disks()).map(drop));
        node.spawn(leader.clone().perform(SlowLeader::new(node.0.clone()), stopping.clone()));
        node.spawn(leader.clone().perform(TrimOutbox(node.0.clone()), stopping.clone()));
        node.spawn(leader.perform(Tick, stopping.clone()));
        node.spawn(policy.run(stopping.clone()));
        node.spawn(reset_backoffs(raft, peers_up, stopping.clone()));
        node.spawn(node.clone().publish(stopping));
        Ok(node)
    }
}
