//! Raises the cluster feature version once every member supports it. See `alert_core::state::level`.

use std::time::Duration;

use alert_core::state::{command::Command, read_command_level};
use futures::future::join_all;

use super::{Duty, Leader};
use crate::{
    raft::{
        leadership::ClusterView,
        transport::peers::{Connection, ConnectionKind, PeerError, Peers},
    },
    storage::types::NodeId,
};

/// Between two looks.
const LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// Patience with a member that is not connected.
const PATIENCE: Duration = Duration::from_secs(1);

/// Enables the highest level that all members know, learners too. Each says in its hello what its release knows; one that
/// cannot be reached may come back with another.
pub struct CommandLevel {
    pub peers: Peers,
    /// The level that this node announces.
    pub known: u32,
}

impl Duty for CommandLevel {
    async fn look(&mut self, leader: &Leader) -> Duration {
        let enabled = leader.read("the cluster feature version", read_command_level).await;
        if let Some(enabled) = enabled.filter(|enabled| *enabled < self.known)
            && let Some(level) = self.known_by_all(leader).await.filter(|level| *level > enabled)
        {
            tracing::info!(level, "every member supports this cluster feature version: enabling it");
            // Whatever comes of it: the next look tells.
            let _ = leader.propose("a new cluster feature version", Command::Enable { level }).await;
        }
        LOOK_INTERVAL
    }
}

impl CommandLevel {
    /// `None` while a member cannot be asked.
    async fn known_by_all(&self, leader: &Leader) -> Option<u32> {
        let others = other_members(&leader.cluster, &self.peers).await;
        let levels = others.into_iter().map(|(_, connection)| connection.ok().map(|it| it.command_level));
        levels.chain([Some(self.known)]).min().flatten()
    }
}

/// The control connection to every other member, including learners.
pub(in crate::raft) async fn other_members(
    cluster: &ClusterView,
    peers: &Peers,
) -> Vec<(NodeId, Result<Connection, PeerError>)> {
    let members = cluster.membership();
    let others: Vec<_> = members.nodes().map(|(id, _)| *id).filter(|id| *id != cluster.own_id()).collect();
    join_all(others.into_iter().map(async |id| (id, peers.connection(id, ConnectionKind::Control, PATIENCE).await)))
        .await
}
