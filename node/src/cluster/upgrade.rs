//! Reports this node's versions, and finalises an upgrade whose feature version is held.
//!
//! A node that holds announces feature version 0 in its handshake, so a leader of any release enables nothing by
//! itself. The version that the node supports travels in a header, which only a finalisation reads.

use alert_cluster_config::build_info;
use alert_core::{
    pb,
    state::{command::Command, read_command_level},
};

use super::feature_gate::connections;
use crate::{
    backend::{AdminError, Deadline},
    raft::{RaftNode, propose::store_proposal},
};

pub(super) fn versions(node: &RaftNode) -> Result<pb::Versions, AdminError> {
    let enabled = read_command_level(&*node.newest()?.view);
    Ok(pb::Versions {
        node_id: node.id(),
        version: build_info::VERSION.into(),
        commit: build_info::commit().into(),
        feature_version: enabled.map_err(|error| AdminError::NotReady(error.to_string()))?,
        feature_version_supported: node.storage().state.release().command_level,
        holds_feature_version: node.options().holds_feature_version,
        answer: None,
    })
}

pub(super) async fn finalise_upgrade(
    node: &RaftNode,
    deadline: Deadline,
) -> Result<pb::FinaliseUpgradeResponse, AdminError> {
    node.view().require_leader()?;
    let pb::Versions { feature_version: previous, feature_version_supported: level, .. } = versions(node)?;
    for (id, connection) in connections(node).await {
        let obstacle = match connection.map(|connection| connection.command_level_supported) {
            Ok(supported) if supported == level => continue,
            Ok(supported) => format!(
                "node {id} supports feature version {supported} and the leader {level}; upgrade every node first"
            ),
            Err(_) => format!("node {id} is unreachable, so its release is unknown; start it or remove it first"),
        };
        return Err(AdminError::Refused(obstacle));
    }
    match node.proposer().propose(store_proposal(Command::Enable { level }), deadline).await {
        Ok(Ok(_)) => {
            Ok(pb::FinaliseUpgradeResponse { previous_feature_version: previous, feature_version: level, answer: None })
        }
        Ok(Err(rejection)) => Err(AdminError::Refused(format!("the command was rejected: {rejection:?}"))),
        Err(error) => Err(error.into()),
    }
}
