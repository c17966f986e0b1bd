//! What this node tells others about itself, and whether it asks for promotion.

use std::{path::PathBuf, sync::OnceLock};

use alert_core::pb;
use parking_lot::Mutex;

use super::{lineage::Lineage, node::Inner};
use crate::{
    seam::{FileSystem, Host, Lane, run},
    storage::{
        DiskWork,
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
    host: Host,
    /// Every disk that a leader's responses wait for.
    pub disks: OnceLock<Vec<(&'static str, DiskWork)>>,
    /// Why the initial members have not formed the cluster yet.
    pub formation_waits: Mutex<String>,
    pub lineage: Lineage,
}

impl Profile {
    pub fn new(host: Host) -> Self {
        Self { host, disks: OnceLock::new(), formation_waits: Mutex::default(), lineage: Lineage::default() }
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
        pb::NodeReport {
            cluster_id: self.options.cluster_id.clone(),
            node_id: self.options.node_id,
            incarnation: self.options.node.incarnation.clone(),
            advertisement: self.hello.advertisements.own(),
            cannot_form_because: self.cannot_form_because().await.unwrap_or_default(),
            initial_members: settings.initial_members.clone(),
            preferred_data_centres: settings.preferred_data_centres.clone(),
            fit_to_lead: self.is_fit_to_lead(),
            epoch: self.epoch(),
            last_log_index: self.storage.log.last_index(),
        }
    }

    async fn cannot_form_because(&self) -> Option<String> {
        let called_within = self.options.timings.called_within();
        if !self.is_empty().await {
            return Some("it already belongs to a cluster; add empty nodes with 'alertctl cluster add'".into());
        }
        // A wiped node looks new until a member of its old cluster has had time to call it.
        let has_just_started = self.started_at.elapsed() < called_within;
        self.hello.estranged(called_within).or_else(|| has_just_started.then(|| "it has only just started".into()))
    }

    fn is_fit_to_lead(&self) -> bool {
        let mut disks = self.profile.disks.get().into_iter().flatten();
        self.reads.check_ready().is_ok()
            && !self.pump.without_quorum()
            && self.snapshot_damage.borrow().is_none()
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
