//! Consensus options, and the openraft configuration derived from them.

use std::{sync::Arc, time::Duration};

use alert_cluster_config::node::{ClusterSection, LimitsSection, RaftTimes, StorageSection};
use alert_storage::types::{Node, NodeId};
use openraft::{Config, SnapshotPolicy};
use thiserror::Error;

use super::{
    limits::{DIAL_PAUSE, FORM_PATIENCE, SENDING_LOG_BYTES},
    time_guard::TimeBounds,
};

/// Times of consensus. All derive from the round trip between the farthest voters; see [`RaftTimes`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timings {
    /// A leader tells its followers so often that it lives.
    pub heartbeat: Duration,
    /// Shortest random part of a follower's patience. At most a quarter of the longest: a follower waits the lease
    /// (which is the longest) plus this, so a short random part keeps the failover short.
    pub election_min: Duration,
    /// Longest random part, and the leader's lease: "the election time-out".
    pub election_max: Duration,
    /// A follower suspects a leader that is silent for this long.
    pub leader_timeout: Duration,
    /// A connection, or a stream of entries or of snapshot bytes, that makes no progress for so long is given up.
    pub no_progress: Duration,
    /// After this long, another attempt to connect to a peer starts.
    pub connect: Duration,
}

impl Timings {
    /// From the longest election time-out.
    pub fn for_election_timeout(election_max: Duration) -> Self {
        RaftTimes::for_election_timeout(election_max).into()
    }

    /// An attempt to connect is given up after this long. It takes four round trips.
    pub fn connect_max(&self) -> Duration {
        self.connect * 4
    }

    /// Every member that reaches a node calls it at least so often while it is refused, and so soon after its start: an
    /// attempt that comes to nothing, the pause after it, and the next attempt.
    pub fn called_within(&self) -> Duration {
        self.connect * 2 + DIAL_PAUSE.1
    }

    /// How long it may take to form a cluster: members that know the node's disk have time to call before.
    pub fn form_patience(&self) -> Duration {
        self.called_within() + FORM_PATIENCE
    }
}

impl From<RaftTimes> for Timings {
    fn from(times: RaftTimes) -> Self {
        let election_max = times.election_timeout_max;
        Self {
            heartbeat: times.heartbeat,
            election_min: times.election_timeout_min,
            election_max,
            leader_timeout: times.leader_timeout,
            no_progress: (election_max * 3).max(Duration::from_secs(2)),
            connect: election_max,
        }
    }
}

/// When the log is cut.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LogBounds {
    /// A snapshot is due after so many bytes of log.
    pub snapshot_after_bytes: u64,
    /// ... or so long after the last one, whatever the bytes: the log holds personal data. At most 24 hours.
    pub snapshot_after: Duration,
    /// So many bytes of log are kept for slow members, beyond the snapshot; a member further behind gets a snapshot.
    pub keep_bytes: u64,
    /// So many bytes of log are kept behind a snapshot being sent; a receiver that takes longer gets another one.
    pub sending_bytes: u64,
    /// So many entries are kept for members that were away for a moment, as far as `keep_bytes` allows.
    pub keep_entries: u64,
    /// Cutting is work for the log's database: not for fewer entries and fewer bytes than these, unless they are old.
    pub cut_entries_min: u64,
    pub cut_bytes_min: u64,
}

impl From<&StorageSection> for LogBounds {
    fn from(storage: &StorageSection) -> Self {
        Self {
            snapshot_after_bytes: storage.snapshot_log_bytes,
            snapshot_after: Duration::from_secs(storage.snapshot_age_max_s),
            keep_bytes: storage.log_keep_bytes_max,
            sending_bytes: storage.log_keep_bytes_max.max(SENDING_LOG_BYTES),
            keep_entries: 1000,
            cut_entries_min: 1000,
            cut_bytes_min: 1 << 20,
        }
    }
}

impl Default for LogBounds {
    fn default() -> Self {
        Self::from(&StorageSection::default())
    }
}

/// Bounds of the proposal queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProposalBounds {
    /// Commands that may wait; one more is answered `Overloaded`.
    pub queue_commands: usize,
    /// Bytes that may wait.
    pub queue_bytes: usize,
    /// Entries under way at once.
    pub entries_in_flight: usize,
    /// So many of them leave at once with whatever waits: one is on its way to the disks while another is applied. With
    /// as many under way, commands gather for the next.
    pub entries_overlapping: usize,
    /// No command gathers for longer.
    pub gather_max: Duration,
}

impl From<&LimitsSection> for ProposalBounds {
    fn from(limits: &LimitsSection) -> Self {
        Self {
            queue_commands: limits.writes_waiting_max as usize,
            queue_bytes: 64 << 20,
            entries_in_flight: 8,
            entries_overlapping: 2,
            gather_max: Duration::from_millis(5),
        }
    }
}

impl Default for ProposalBounds {
    fn default() -> Self {
        Self::from(&LimitsSection::default())
    }
}

/// Bounds of reading.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReadBounds {
    /// Least time between two probes while readers wait.
    pub probe_spacing: Duration,
    /// With this many in flight, probes are sent only every `slow_spacing`.
    pub probes_in_flight: usize,
    /// Between two probes while responses are slow. It adds to the staleness of a distant node.
    pub slow_spacing: Duration,
    /// A probe is overdue after this long, or after twice the latency of the last one. Its response still counts.
    pub probe_timeout: Duration,
    /// A probe is given up after this long.
    pub probe_lifetime: Duration,
    /// A probe is sent so often even when nobody waits: staleness, readiness and loss of the quorum are always known.
    pub idle_probe: Duration,
    /// Without a successful probe for so long, the node is without a quorum.
    pub quorum_lost_after: Duration,
    /// A node further behind than this answers at once that it is behind.
    pub lag_entries_max: u64,
}

impl ReadBounds {
    /// For these times of consensus.
    pub fn for_timings(timings: &Timings) -> Self {
        Self {
            probe_spacing: Duration::from_millis(2),
            probes_in_flight: 4,
            slow_spacing: Duration::from_millis(25),
            probe_lifetime: timings.no_progress,
            probe_timeout: timings.election_min.max(Duration::from_millis(100)),
            idle_probe: Duration::from_millis(250),
            quorum_lost_after: Duration::from_secs(1),
            lag_entries_max: 10_000,
        }
    }
}

/// How often the state is checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct IntegrityChecks {
    /// Between two comparisons of the nodes' state hashes.
    pub hash_interval: Duration,
    /// Between two scrubs of this node's state.
    pub scrub_interval: Duration,
    pub scrub_bytes_per_second: u64,
}

impl From<&StorageSection> for IntegrityChecks {
    fn from(storage: &StorageSection) -> Self {
        Self {
            hash_interval: Duration::from_secs(storage.hash_check_interval_s),
            scrub_interval: Duration::from_secs(storage.scrub_interval_s),
            scrub_bytes_per_second: storage.scrub_mib_per_s << 20,
        }
    }
}

impl Default for IntegrityChecks {
    fn default() -> Self {
        Self::from(&StorageSection::default())
    }
}

/// Everything consensus is told from outside.
#[derive(Debug, Clone)]
pub struct RaftOptions {
    /// The cluster's id; every peer must name the same.
    pub cluster_id: String,
    /// This node's id, as its certificate says.
    pub node_id: NodeId,
    /// This node's addresses and name; the incarnation is filled in from the data directory.
    pub node: Node,
    /// Formation and the leader's place.
    pub cluster: ClusterSection,
    pub timings: Timings,
    pub log: LogBounds,
    pub proposals: ProposalBounds,
    pub reads: ReadBounds,
    pub integrity: IntegrityChecks,
    pub time: TimeBounds,
    /// As leader, retire audit records that are older; `None` = only an operator's command retires them.
    pub audit_retention: Option<Duration>,
    /// A learner may be promoted after its lag stayed below [`RaftOptions::promote_lag_entries`] for so long.
    pub promote_after: Duration,
    /// See [`RaftOptions::promote_after`].
    pub promote_lag_entries: u64,
    /// Bytes per second of a snapshot being sent; `None` = as fast as the connection.
    pub snapshot_bytes_per_second: Option<u64>,
    /// A cluster that this node forms gives no negative result until a bureau declares it loaded.
    pub awaits_load: bool,
    /// A cluster that this node forms starts at most at this feature version.
    pub first_feature_version_max: u32,
    /// True: the node refuses calls until its log shipping has checked the backup store.
    pub has_backup_store: bool,
    /// True: the node's owner deletes retired audit files, once they are archived.
    pub has_audit_store: bool,
    /// As the leader, this node admits nodes that ask to rejoin.
    pub admits_rejoins: bool,
    /// The node's conditions and tasks.
    pub health: alert_runtime::health::Health,
    /// The home party of a cluster that this node forms.
    pub home: &'static str,
}

impl RaftOptions {
    /// The defaults for a node.
    pub fn new(cluster_id: impl Into<String>, node_id: NodeId, node: Node, timings: Timings) -> Self {
        Self {
            cluster_id: cluster_id.into(),
            node_id,
            node,
            cluster: ClusterSection::default(),
            timings,
            log: LogBounds::default(),
            proposals: ProposalBounds::default(),
            reads: ReadBounds::for_timings(&timings),
            integrity: IntegrityChecks::default(),
            time: TimeBounds::default(),
            audit_retention: None,
            promote_after: Duration::from_secs(2),
            promote_lag_entries: 200,
            snapshot_bytes_per_second: None,
            awaits_load: false,
            first_feature_version_max: u32::MAX,
            has_backup_store: false,
            has_audit_store: false,
            admits_rejoins: false,
            health: Default::default(),
            home: alert_core::alert::UNITED_KINGDOM,
        }
    }

    /// What openraft is told. The rules that keep data safe are fixed here and are no options.
    ///
    /// # Errors
    /// Times that contradict each other.
    pub fn config(&self) -> Result<Arc<Config>, OptionsError> {
        let Timings { heartbeat, election_min, election_max, .. } = self.timings;
        if election_min * 4 > election_max {
            return Err(OptionsError::RandomPart { election_min, election_max });
        }
        if heartbeat * 2 > election_min {
            return Err(OptionsError::Heartbeat { heartbeat, election_min });
        }
        if self.log.snapshot_after > Duration::from_secs(24 * 3600) {
            return Err(OptionsError::LogAge(self.log.snapshot_after));
        }
        let milliseconds = |time: Duration| time.as_millis() as u64;
        let config = Config {
            cluster_name: self.cluster_id.clone(),
            heartbeat_interval: milliseconds(heartbeat),
            election_timeout_min: milliseconds(election_min),
            election_timeout_max: milliseconds(election_max),
            // A leader that can send but not hear would be followed for ever.
            quorum_loss_probe_interval: Some(2 * milliseconds(election_max)),
            enable_pre_vote: Some(true),
            // A restarted leader would campaign without a pre-vote, and could depose its successor.
            enable_leader_restore: Some(false),
            allow_log_reversion: Some(false),
            // Only a hint to the network, which gives up when nothing moves, never after a total time.
            install_snapshot_timeout: milliseconds(self.timings.no_progress),
            snapshot_policy: SnapshotPolicy::Never,
            max_in_snapshot_log_to_keep: u64::MAX,
            max_payload_entries: 1024,
            broadcast_submitted_on_append: Some(true),
            backoff: Some("50ms".into()),
            ..Config::default()
        };
        config.validate().map(Arc::new).map_err(|error| OptionsError::Refused(error.to_string()))
    }
}

/// Why options cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum OptionsError {
    /// Failover would take too long.
    #[error("election_min {election_min:?} must be at most a quarter of election_max {election_max:?}")]
    RandomPart { election_min: Duration, election_max: Duration },
    /// One lost heartbeat would start an election.
    #[error("heartbeat {heartbeat:?} must be at most half of election_min {election_min:?}")]
    Heartbeat { heartbeat: Duration, election_min: Duration },
    /// Erased data would stay in the log.
    #[error("snapshot_after {0:?} is too long: log entries must be purged within 24 hours")]
    LogAge(Duration),
    /// openraft's own checks.
    #[error("{0}")]
    Refused(String),
}

#[cfg(test)]
mod tests {
    use super::*;

    fn options(election_max_ms: u64) -> RaftOptions {
        let timings = Timings::for_election_timeout(Duration::from_millis(election_max_ms));
        RaftOptions::new("c", 1, Node::default(), timings)
    }

    #[test]
    fn the_rules_that_keep_data_safe_are_no_options() {
        for election_max_ms in [500, 1000, 4000] {
            let config = options(election_max_ms).config().unwrap();
            assert_eq!(config.enable_leader_restore, Some(false), "a restarted leader must win a pre-vote");
            assert_eq!(config.allow_log_reversion, Some(false));
            assert_eq!(config.enable_pre_vote, Some(true));
            assert_eq!(config.quorum_loss_probe_interval, Some(2 * election_max_ms));
            assert!(config.election_timeout_min * 4 <= config.election_timeout_max);
            assert!(matches!(config.snapshot_policy, SnapshotPolicy::Never), "our own trigger alone");
            assert_eq!(config.max_in_snapshot_log_to_keep, u64::MAX, "nothing is purged but by our own policy");
        }
    }

    #[test]
    fn times_that_contradict_each_other_are_refused() {
        let mut slow = options(1000);
        slow.timings.election_min = Duration::from_millis(500);
        assert!(matches!(slow.config(), Err(OptionsError::RandomPart { .. })));
        let mut lost = options(1000);
        lost.timings.heartbeat = Duration::from_millis(200);
        assert!(matches!(lost.config(), Err(OptionsError::Heartbeat { .. })));
        let mut old = options(1000);
        old.log.snapshot_after = Duration::from_secs(25 * 3600);
        assert!(matches!(old.config(), Err(OptionsError::LogAge(_))));
    }
}
