//! What the modules above consensus may ask of it. They never hold openraft's handle.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_core::{
    pb,
    state::{View, ViewError, command::Command},
};
use futures::future::join_all;
use openraft::{
    RaftMetrics,
    async_runtime::WatchReceiver,
    errors::{InitializeError, RaftError},
};

use super::RaftNode;
use crate::{
    backend::{Deadline, ReadError, ReadHandle, Store},
    health::Health,
    raft::{
        RaftOptions,
        leadership::ClusterView,
        membership::MembershipChanges,
        propose::{Proposer, store_proposal},
        transfer::Transfers,
        transport::{handshake::Hello, peers::Peers},
    },
    seam::{Host, Lane},
    storage::{
        Storage,
        types::{Node, NodeId, TypeConfig},
    },
};

/// The timeout of a background task's proposal.
const PROPOSAL_TIMEOUT: Duration = Duration::from_secs(5);

impl RaftNode {
    /// The node's conditions.
    pub fn health(&self) -> &Health {
        &self.0.options.health
    }

    pub(crate) fn id(&self) -> NodeId {
        self.0.options.node_id
    }

    pub(crate) fn options(&self) -> &RaftOptions {
        &self.0.options
    }

    pub(crate) fn host(&self) -> &Host {
        &self.0.host
    }

    pub(crate) fn storage(&self) -> &Storage {
        &self.0.storage
    }

    pub(crate) fn view(&self) -> &Arc<ClusterView> {
        &self.0.cluster
    }

    pub(crate) fn peers(&self) -> &Peers {
        &self.0.peers
    }

    pub(crate) fn hello(&self) -> &Hello {
        &self.0.hello
    }

    pub(crate) fn changes(&self) -> &MembershipChanges {
        &self.0.changes
    }

    pub(crate) fn transfers(&self) -> &Transfers {
        &self.0.transfers
    }

    pub(crate) fn proposer(&self) -> &Proposer {
        &self.0.proposer
    }

    pub(crate) fn metrics(&self) -> RaftMetrics<TypeConfig> {
        self.0.raft.metrics().borrow_watched().clone()
    }

    /// The newest state, even if the node does not serve it.
    pub(crate) fn newest(&self) -> Result<ReadHandle, ReadError> {
        self.0.reads.newest()
    }

    /// The newest state, if the node serves reads.
    pub(crate) fn served(&self) -> Result<ReadHandle, ReadError> {
        self.0.reads.check_ready()?;
        self.newest()
    }

    /// True while the node has no vote and no log.
    pub(crate) async fn is_empty(&self) -> bool {
        matches!(self.0.raft.is_initialized().await, Ok(false))
    }

    /// Writes the first membership. Returns false if the node is not empty.
    pub(crate) async fn bootstrap(&self, members: BTreeMap<NodeId, Node>) -> Result<bool, String> {
        match self.0.raft.initialize(members).await {
            Ok(()) => self.0.hello.set_pristine(false),
            Err(RaftError::APIError(InitializeError::NotAllowed(_))) => return Ok(false),
            Err(error) => return Err(error.to_string()),
        }
        Ok(true)
    }

    /// Has no effect while a snapshot is being built.
    pub(crate) async fn request_snapshot(&self) -> Result<(), String> {
        self.0.raft.trigger().snapshot().await.map_err(|error| error.to_string())
    }

    /// Stops voting and replicating. The connections to the peers stay open.
    pub(crate) async fn leave_consensus(&self) {
        if let Err(error) = self.0.raft.shutdown().await {
            tracing::warn!(%error, "consensus did not shut down cleanly");
        }
    }

    /// The ids of the other members, including learners.
    pub(crate) fn other_members(&self) -> Vec<NodeId> {
        self.view().membership().nodes().map(|(id, _)| *id).filter(|id| *id != self.id()).collect()
    }

    /// Pings every other member now; `None` for one that does not answer.
    pub(crate) async fn pongs(&self) -> Vec<(NodeId, Option<pb::PeerPong>)> {
        let limit = |id| self.options().timings.election_max + 2 * self.peers().round_trip(id);
        join_all(self.other_members().into_iter().map(async |id| (id, self.peers().ping(id, limit(id)).await))).await
    }

    /// Reads `what` from the newest state for a background task, and logs a failure.
    pub(crate) async fn inspect<T: Send + 'static>(
        &self,
        what: &'static str,
        read: impl FnOnce(&dyn View) -> Result<T, ViewError> + Send + 'static,
    ) -> Option<T> {
        let handle = self.newest().ok()?;
        let read = self.0.host.run(Lane::Read, move || read(&*handle.view)).await;
        read.inspect_err(|error| tracing::error!(%error, what, "a background task failed to read the state")).ok()
    }

    /// Proposes `what` for a background task. Returns `None` unless it is known to be applied, and logs why.
    pub(crate) async fn commit(&self, what: &'static str, command: Command) -> Option<()> {
        match self.propose(store_proposal(command), Deadline::now() + PROPOSAL_TIMEOUT).await {
            Ok(Ok(_)) => return Some(()),
            Ok(Err(rejection)) => tracing::error!(what, ?rejection, "the state machine rejected an internal command"),
            Err(error) => tracing::debug!(what, %error, "failed to propose an internal command"),
        }
        None
    }
}
