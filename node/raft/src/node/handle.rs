//! What the modules above consensus may ask of it. They never hold openraft's handle.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_core::{
    pb,
    state::{View, ViewError, command::Command},
};
use alert_runtime::{
    backend::{Deadline, ReadError, ReadHandle, Store},
    health::Health,
    seam::{Host, Lane},
};
use alert_storage::{
    Storage,
    types::{Node, NodeId, TypeConfig},
};
use futures::future::join_all;
use openraft::{
    RaftMetrics,
    async_runtime::WatchReceiver,
    errors::{InitializeError, RaftError},
};

use super::RaftNode;
use crate::{
    RaftOptions,
    leadership::ClusterView,
    membership::MembershipChanges,
    propose::{Proposer, store_proposal},
    transfer::Transfers,
    transport::{handshake::Hello, peers::Peers},
};

/// The timeout of a background task's proposal.
const PROPOSAL_TIMEOUT: Duration = Duration::from_secs(5);

impl RaftNode {
    /// The node's conditions.
    pub fn health(&self) -> &Health {
        &self.0.options.health
    }

    pub fn id(&self) -> NodeId {
        self.0.options.node_id
    }

    pub fn options(&self) -> &RaftOptions {
        &self.0.options
    }

    pub fn host(&self) -> &Host {
        &self.0.host
    }

    pub fn storage(&self) -> &Storage {
        &self.0.storage
    }

    pub fn view(&self) -> &Arc<ClusterView> {
        &self.0.cluster
    }

    pub fn peers(&self) -> &Peers {
        &self.0.peers
    }

    pub fn hello(&self) -> &Hello {
        &self.0.hello
    }

    pub fn changes(&self) -> &MembershipChanges {
        &self.0.changes
    }

    pub fn transfers(&self) -> &Transfers {
        &self.0.transfers
    }

    pub fn proposer(&self) -> &Proposer {
        &self.0.proposer
    }

    pub fn metrics(&self) -> RaftMetrics<TypeConfig> {
        self.0.raft.metrics().borrow_watched().clone()
    }

    /// The newest state, even if the node does not serve it.
    pub fn newest(&self) -> Result<ReadHandle, ReadError> {
        self.0.reads.newest()
    }

    /// The newest state, if the node serves reads.
    pub fn served(&self) -> Result<ReadHandle, ReadError> {
        self.0.reads.check_ready()?;
        self.newest()
    }

    /// The newest state, if the node may serve it to a caller that accepts its age.
    pub fn unconfirmed(&self) -> Result<ReadHandle, ReadError> {
        self.0.reads.unconfirmed()
    }

    /// True while the node has no vote and no log.
    pub async fn is_empty(&self) -> bool {
        matches!(self.0.raft.is_initialized().await, Ok(false))
    }

    /// Writes the first membership. Returns false if the node is not empty.
    pub async fn bootstrap(&self, members: BTreeMap<NodeId, Node>) -> Result<bool, String> {
        match self.0.raft.initialize(members).await {
            Ok(()) => self.0.hello.set_pristine(false),
            Err(RaftError::APIError(InitializeError::NotAllowed(_))) => return Ok(false),
            Err(error) => return Err(error.to_string()),
        }
        Ok(true)
    }

    /// Has no effect while a snapshot is being built.
    pub async fn request_snapshot(&self) -> Result<(), String> {
        self.0.raft.trigger().snapshot().await.map_err(|error| error.to_string())
    }

    /// Stops voting and replicating. The connections to the peers stay open.
    pub async fn leave_consensus(&self) {
        if let Err(error) = self.0.raft.shutdown().await {
            tracing::warn!(%error, "consensus did not shut down cleanly");
        }
    }

    /// The ids of the other members, including learners.
    pub fn other_members(&self) -> Vec<NodeId> {
        self.view().membership().nodes().map(|(id, _)| *id).filter(|id| *id != self.id()).collect()
    }

    /// Pings every other member now; `None` for one that does not answer.
    pub async fn pongs(&self) -> Vec<(NodeId, Option<pb::PeerPong>)> {
        let limit = |id| self.options().timings.election_max + 2 * self.peers().round_trip(id);
        join_all(self.other_members().into_iter().map(async |id| (id, self.peers().ping(id, limit(id)).await))).await
    }

    /// Reads `what` from the newest state for a background task, and logs a failure.
    pub async fn inspect<T: Send + 'static>(
        &self,
        what: &'static str,
        read: impl FnOnce(&dyn View) -> Result<T, ViewError> + Send + 'static,
    ) -> Option<T> {
        let handle = self.newest().ok()?;
        let read = self.0.host.run(Lane::Read, move || read(&*handle.view)).await;
        read.inspect_err(|error| tracing::error!(%error, what, "a background task failed to read the state")).ok()
    }

    /// Proposes `what` for a background task. Returns `None` unless it is known to be applied, and logs why.
    pub async fn commit(&self, what: &'static str, command: Command) -> Option<()> {
        match self.propose(store_proposal(command), Deadline::now() + PROPOSAL_TIMEOUT).await {
            Ok(Ok(_)) => return Some(()),
            Ok(Err(rejection)) => tracing::error!(what, ?rejection, "the state machine rejected an internal command"),
            Err(error) => tracing::debug!(what, %error, "failed to propose an internal command"),
        }
        None
    }
}
