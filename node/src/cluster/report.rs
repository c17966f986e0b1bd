//! What this node tells others about itself, and whether it asks for promotion.

use std::{fmt, io, path::PathBuf, sync::OnceLock};

use alert_core::pb;
use openraft::storage::RaftLogStorage;
use parking_lot::Mutex;
use tokio::{sync::watch, time::Instant};

use super::{fork_guard::ForkWatch, lineage::Lineage, node::Inner, tasks::slow_leader::DiskLatency};
use crate::{
    seam::{FileSystem, Host, Lane, run},
    storage::{
        DiskWork, Storage,
        data_directory::{DataDirectory, replace_file},
    },
};

/// The file beside the Raft log that says what the node was added as. Only [`VOTER`] leads to automatic promotion, so a
/// learner from release 0.1.0, which has no such file, stays a learner.
const JOINED_AS: &str = "joined-as";
const VOTER: &[u8] = b"voter\n";
const LEARNER: &[u8] = b"learner\n";

/// The facts about this node that consensus does not hold.
pub(super) struct Profile {
    pub host: Host,
    /// Every disk that a leader's responses wait for.
    pub disks: OnceLock<Vec<(&'static str, DiskWork)>>,
    pub disk_latency: DiskLatency,
    /// Why the audit log cannot be written, if so.
    pub audit_failure: OnceLock<watch::Receiver<Option<String>>>,
    /// When a member of an existing cluster last announced itself to this node.
    pub member_called_at: Mutex<Option<Instant>>,
    /// Why the initial members have not formed the cluster yet.
    pub formation_waits: Mutex<String>,
    /// How far the audit log has copied the outbox.
    pub copied: OnceLock<watch::Receiver<alert_core::state::outbox::Positions>>,
    /// What this node tells its peers, apart from its readiness.
    pub condition: Mutex<pb::PeerCondition>,
    /// The revocations in force.
    pub revoked: Mutex<alert_core::state::Revoked>,
    /// Held while the leader decides on a rejoin.
    pub rejoining: tokio::sync::Mutex<()>,
    pub lineage: Lineage,
    pub forks: ForkWatch,
}

impl Profile {
    pub fn new(host: Host) -> Self {
        Self {
            host,
            disks: OnceLock::new(),
            disk_latency: DiskLatency::default(),
            audit_failure: OnceLock::new(),
            member_called_at: Mutex::default(),
            formation_waits: Mutex::default(),
            copied: OnceLock::new(),
            condition: Mutex::default(),
            revoked: Mutex::default(),
            rejoining: Default::default(),
            lineage: Lineage::default(),
            forks: ForkWatch::default(),
        }
    }
}

/// Where a log ends. Ordered by term first, as in an election: a deposed leader may have a longer log that lacks
/// acknowledged writes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LogEnd {
    pub term: u64,
    pub index: u64,
}

impl LogEnd {
    /// The last entry that `storage` holds, in its log or its state.
    pub async fn of(storage: &Storage) -> io::Result<Self> {
        let log = storage.log.clone().get_log_state().await?;
        let last = log.last_log_id.max(log.last_purged_log_id).max(storage.state.raft_meta().last_applied);
        Ok(last.map_or_else(Self::default, |id| Self { term: id.leader_id.term, index: id.index }))
    }
}

impl fmt::Display for LogEnd {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "term {}, index {}", self.term, self.index)
    }
}

/// True if this node was added to become a voter.
pub(super) fn wants_vote(files: &dyn FileSystem, directory: &DataDirectory) -> bool {
    files.read(&directory.log_root().join(JOINED_AS)).is_ok_and(|joined_as| joined_as == VOTER)
}

impl Inner {
    fn joined_as_file(&self) -> PathBuf {
        self.storage.directory.log_root().join(JOINED_AS)
    }

    /// What this node reaches, if that is no quorum.
    pub(super) fn no_quorum(&self) -> Option<String> {
        self.changes.no_quorum().filter(|_| self.pump.without_quorum())
    }

    /// Stores what the leader is about to add this node as.
    pub(super) async fn enrol(&self, request: pb::EnrolRequest) -> Result<pb::NodeReport, String> {
        if request.incarnation != self.options.node.incarnation || !self.is_empty().await {
            return Err("this node is not the empty node that the leader expected".into());
        }
        let (host, file) = (&self.profile.host, self.joined_as_file());
        let (files, content) = (host.files.clone(), if request.wants_vote { VOTER } else { LEARNER });
        let written = run(&*host.blocking, Lane::Snapshot, move || replace_file(&*files, &file, content)).await;
        written.map_err(|error| format!("failed to write {}: {error}", self.joined_as_file().display()))?;
        self.hello.advertisements.set_own(&self.options.node, request.wants_vote);
        Ok(self.report().await)
    }

    /// True while the node has no vote and no log.
    pub(super) async fn is_empty(&self) -> bool {
        matches!(self.raft.is_initialized().await, Ok(false))
    }

    pub(super) async fn report(&self) -> pb::NodeReport {
        let settings = &self.options.cluster;
        // A log that has failed is no candidate for a recovery.
        let log_end = LogEnd::of(&self.storage).await.unwrap_or_default();
        pb::NodeReport {
            cluster_id: self.options.cluster_id.clone(),
            node_id: self.options.node_id,
            incarnation: self.options.node.incarnation.clone(),
            advertisement: self.hello.advertisements.own(),
            cannot_form_because: self.cannot_form_because().await.unwrap_or_default(),
            initial_members: settings.initial_members.clone(),
            preferred_data_centres: settings.preferred_data_centres.clone(),
            fit_to_lead: self.is_healthy() && !self.pump.without_quorum() && !self.is_slow(),
            epoch: self.epoch(),
            last_log_index: log_end.index,
            last_log_term: log_end.term,
        }
    }

    async fn cannot_form_because(&self) -> Option<String> {
        let called_within = self.options.timings.called_within();
        if !self.is_empty().await {
            return Some("it already belongs to a cluster; add empty nodes with 'alertctl cluster add'".into());
        }
        // A wiped node looks new until a member of its old cluster has had time to call it.
        let has_just_started = self.started_at.elapsed() < called_within;
        let is_claimed = self.profile.member_called_at.lock().is_some_and(|at| at.elapsed() <= called_within);
        let claimed = "a member of an existing cluster lists it; add it with 'alertctl cluster add'";
        self.hello
            .estranged(called_within)
            .or_else(|| is_claimed.then(|| claimed.into()))
            .or_else(|| self.reads.fences.reason())
            .or_else(|| has_just_started.then(|| "it has only just started".into()))
    }

    /// True if its own state and disks allow this node to lead.
    pub(super) fn is_healthy(&self) -> bool {
        let mut disks = self.profile.disks.get().into_iter().flatten();
        self.reads.check_ready().is_ok()
            && self.snapshot_damage.borrow().is_none()
            && self.profile.audit_failure.get().is_none_or(|failure| failure.borrow().is_none())
            && self.cluster.low_disks.own().is_none()
            && disks.all(|(_, work)| work.age() < self.options.timings.election_max)
    }

    /// A failing status check, if this node waits for formation or the membership has other addresses for it.
    pub(super) fn membership_check(&self) -> Option<pb::Check> {
        let failing = |name: &str, detail| Some(pb::Check { name: name.into(), ok: false, detail });
        let own = &self.options.node;
        let Some(listed) = self.cluster.node(self.options.node_id) else {
            let waits = self.profile.formation_waits.lock().clone();
            return if waits.is_empty() { None } else { failing("formation", waits) };
        };
        if (&listed.raft_address, &listed.client_address) == (&own.raft_address, &own.client_address) {
            return None;
        }
        let detail = format!(
            "this node advertises {} and {}, but the membership has {} and {}; the leader updates it once it reaches \
             the advertised Raft address",
            own.client_address, own.raft_address, listed.client_address, listed.raft_address
        );
        failing("address", detail)
    }
}
