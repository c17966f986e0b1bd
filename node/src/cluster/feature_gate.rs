//! Raises the cluster feature version once every member supports it. See `alert_core::state::level`.

use std::time::Duration;

use alert_core::state::{command::Command, read_command_level};
use futures::future::join_all;

use crate::{
    health::Round,
    raft::{
        RaftNode,
        transport::peers::{Connection, ConnectionKind, PeerError},
    },
    storage::types::NodeId,
};

/// Between two looks.
const LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// Patience with a member that is not connected.
const PATIENCE: Duration = Duration::from_secs(1);

/// Enables the highest level that all members know, learners too. Each says in its hello what its release knows; one that
/// cannot be reached may come back with another.
pub async fn enable(node: RaftNode) -> Round {
    let (enabled, known) = (
        node.inspect("the cluster feature version", read_command_level).await?,
        node.storage().state.release().command_level,
    );
    if enabled < known && !node.options().holds_feature_version {
        let levels =
            connections(&node).await.into_iter().map(|(_, connection)| connection.map_or(0, |it| it.command_level));
        let level = levels.fold(known, u32::min);
        if level > enabled {
            tracing::info!(level, "every member supports this cluster feature version: enabling it");
            node.commit("a new cluster feature version", Command::Enable { level }).await?;
        }
    }
    Some(LOOK_INTERVAL)
}

/// The control connection to every other member, including learners.
pub async fn connections(node: &RaftNode) -> Vec<(NodeId, Result<Connection, PeerError>)> {
    let connect = async |id| (id, node.peers().connection(id, ConnectionKind::Control, PATIENCE).await);
    join_all(node.other_members().into_iter().map(connect)).await
}
