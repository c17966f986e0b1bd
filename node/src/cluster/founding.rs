//! Gives a new cluster its feature version and its first leader's built-in rules, and raises the feature
//! version of older data to the floor.

use std::time::Duration;

use alert_core::state::{FLOOR_LEVEL, command::Command, founding_for, is_founded, read_command_level};
use alert_raft::RaftNode;
use alert_runtime::health::Round;

use super::upgrade::supported_by_others;

const INTERVAL: Duration = Duration::from_secs(1);

/// The rules go through the log, because nodes of different releases ship different ones. They come last: nothing is
/// answered without them, and a new leader repeats the rest.
pub async fn found(node: RaftNode) -> Round {
    if node.inspect("the rules", is_founded).await? {
        // No member can be older than the floor, so none is asked.
        if node.inspect("the feature version", read_command_level).await? < FLOOR_LEVEL {
            node.commit("the lowest feature version", Command::Enable { level: FLOOR_LEVEL }).await?;
            tracing::info!(feature_version = FLOOR_LEVEL, "enabled the lowest supported feature version");
        }
        return Some(INTERVAL);
    }
    // A new leader may not have applied its whole log yet.
    node.commit("a tick before the founding", Command::Tick).await?;
    if node.inspect("the rules", is_founded).await? {
        return Some(INTERVAL);
    }
    let (options, own) = (node.options(), node.storage().state.release().command_level);
    // A member that is down does not hold the cluster up.
    let others = supported_by_others(&node).await.into_iter().filter_map(|(_, level)| level);
    let level = others.fold(own.min(options.first_feature_version_max), u32::min);
    node.commit("the first feature version", Command::Enable { level }).await?;
    if options.awaits_load && level >= Command::AwaitLoad.level() {
        node.commit("the wait for the first load", Command::AwaitLoad).await?;
    }
    node.commit("the initial rules", founding_for(options.home)).await?;
    tracing::info!(home = options.home, "installed the cluster's initial rules");
    Some(INTERVAL)
}
