//! The cluster feature version. A new cluster starts at the newest one, and only an operator raises it later.
//!
//! A node announces feature version 0 in its handshake, so a leader of an older release enables nothing by itself. The
//! version that the node supports travels in a header.

use std::time::Duration;

use alert_cluster_config::build_info;
use alert_core::{
    pb,
    state::{FLOOR_LEVEL, command::Command, is_founded, read_command_level},
};
use alert_raft::{
    RaftNode,
    propose::store_proposal,
    transport::{handshake::FLOOR_ADVICE, peers::ConnectionKind},
};
use alert_runtime::{
    backend::{AdminError, Deadline},
    health::{Condition, Round},
};
use alert_storage::types::NodeId;
use futures::future::join_all;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
const CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// The feature version that each other member supports, including learners; `None` if it is unreachable.
pub(super) async fn supported_by_others(node: &RaftNode) -> Vec<(NodeId, Option<u32>)> {
    let ask = async |id| {
        let connection = node.peers().connection(id, ConnectionKind::Control, CONNECT_TIMEOUT).await;
        (id, connection.ok().map(|it| it.command_level_supported))
    };
    join_all(node.other_members().into_iter().map(ask)).await
}

/// Reminds the operator of a held upgrade.
pub async fn watch(node: RaftNode) -> Round {
    detect(&node);
    Some(CHECK_INTERVAL)
}

pub(super) fn detect(node: &RaftNode) {
    let is_founded = node.newest().is_ok_and(|it| is_founded(&*it.view).unwrap_or(false));
    let versions = versions(node).ok().filter(|_| is_founded);
    let below = versions.as_ref().filter(|it| it.feature_version < FLOOR_LEVEL).map(|it| {
        format!(
            "feature version {} is below {FLOOR_LEVEL}, which only a leader of this release enables; see {FLOOR_ADVICE}",
            it.feature_version
        )
    });
    node.health().set(Condition::BelowFloor, below);
    let held = versions.filter(|it| it.holds_feature_version).map(|it| {
        format!(
            "feature version {} of {} is held; once every node is upgraded, run 'alertctl cluster finalise-upgrade'",
            it.feature_version, it.feature_version_supported
        )
    });
    node.health().set(Condition::UpgradeHeld, held);
}

pub(super) fn versions(node: &RaftNode) -> Result<pb::Versions, AdminError> {
    let enabled = read_command_level(&*node.newest()?.view).map_err(|error| AdminError::NotReady(error.to_string()))?;
    let supported = node.storage().state.release().command_level;
    Ok(pb::Versions {
        node_id: node.id(),
        version: build_info::VERSION.into(),
        commit: build_info::commit().into(),
        feature_version: enabled,
        feature_version_supported: supported,
        holds_feature_version: enabled < supported,
        answer: None,
    })
}

pub(super) async fn finalise_upgrade(
    node: &RaftNode,
    deadline: Deadline,
) -> Result<pb::FinaliseUpgradeResponse, AdminError> {
    node.view().require_leader()?;
    let pb::Versions { feature_version: previous, feature_version_supported: level, .. } = versions(node)?;
    for (id, supported) in supported_by_others(node).await {
        let obstacle = match supported {
            Some(supported) if supported == level => continue,
            Some(supported) => format!(
                "node {id} supports feature version {supported} and the leader {level}; upgrade every node first"
            ),
            None => format!("node {id} is unreachable, so its release is unknown; start it or remove it first"),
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
