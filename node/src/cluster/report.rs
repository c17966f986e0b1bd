//! What this node tells others about itself, and whether it asks for promotion.

use std::{fmt, io, sync::Arc};

use alert_core::pb;
use alert_raft::{RaftNode, transport::advertisements::store_wants_vote};
use alert_runtime::{
    health::{Condition, Effect},
    seam::Lane,
};
use alert_storage::Storage;
use openraft::storage::RaftLogStorage;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::placement::Placement;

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

pub struct Reporter {
    node: RaftNode,
    placement: Arc<Placement>,
    /// The Raft port opens right after.
    pub started_at: Instant,
    /// When a member of an existing cluster last announced itself to this node.
    pub member_called_at: Mutex<Option<Instant>>,
}

impl Reporter {
    pub fn new(node: RaftNode, placement: Arc<Placement>) -> Self {
        Self { node, placement, started_at: Instant::now(), member_called_at: Mutex::default() }
    }

    /// Stores what the leader is about to add this node as.
    pub async fn enrol(&self, request: pb::EnrolRequest) -> Result<pb::NodeReport, String> {
        if request.incarnation != self.node.options().node.incarnation || !self.node.is_empty().await {
            return Err("this node is not the empty node that the leader expected".into());
        }
        let (host, directory) = (self.node.host(), self.node.storage().directory.clone());
        let files = host.files.clone();
        host.run(Lane::Snapshot, move || store_wants_vote(&*files, &directory, request.wants_vote)).await?;
        self.node.hello().advertisements.set_own(&self.node.options().node, request.wants_vote);
        Ok(self.report().await)
    }

    pub async fn report(&self) -> pb::NodeReport {
        let settings = &self.node.options().cluster;
        // A log that has failed is no candidate for a recovery.
        let log_end = LogEnd::of(self.node.storage()).await.unwrap_or_default();
        pb::NodeReport {
            cluster_id: self.node.options().cluster_id.clone(),
            node_id: self.node.id(),
            incarnation: self.node.options().node.incarnation.clone(),
            advertisement: self.node.hello().advertisements.own(),
            cannot_form_because: self.cannot_form_because().await.unwrap_or_default(),
            initial_members: settings.initial_members.clone(),
            preferred_data_centres: settings.preferred_data_centres.clone(),
            fit_to_lead: self.node.is_serving() && self.placement.would_stay(),
            epoch: self.node.storage().state.epoch(),
            last_log_index: log_end.index,
            last_log_term: log_end.term,
        }
    }

    async fn cannot_form_because(&self) -> Option<String> {
        let called_within = self.node.options().timings.called_within();
        if !self.node.is_empty().await {
            return Some("it already belongs to a cluster; add empty nodes with 'alertctl cluster add'".into());
        }
        // A wiped node looks new until a member of its old cluster has had time to call it.
        let has_just_started = self.started_at.elapsed() < called_within;
        let is_claimed = self.member_called_at.lock().is_some_and(|at| at.elapsed() <= called_within);
        let claimed = "a member of an existing cluster lists it; add it with 'alertctl cluster add'";
        self.node
            .health()
            .reason(Condition::UnknownDisk)
            .or_else(|| is_claimed.then(|| claimed.into()))
            .or_else(|| self.node.health().cause(Effect::RefuseCalls))
            .or_else(|| has_just_started.then(|| "it has only just started".into()))
    }
}
