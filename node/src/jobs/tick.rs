//! Advances the replicated time in an idle cluster. Snapshots are rebuilt and the log is purged by the age of the
//! entries applied since. Without ticks an idle store would do neither, and the last erased data would stay in both for
//! ever.

use std::time::Duration;

use alert_core::state::{Meta, command::Command};
use alert_raft::RaftNode;
use alert_runtime::health::Round;

/// Longest time without an entry, in replicated time.
const QUIET_MAX: Duration = Duration::from_secs(3600);
/// Between two looks.
const LOOK_INTERVAL: Duration = Duration::from_secs(60);

/// Proposes `Tick` when nothing else was proposed for an hour.
pub async fn tick(node: RaftNode) -> Round {
    let meta = node.inspect("the replicated time", Meta::read).await?;
    let quiet = Duration::from_millis(node.view().time_ms().saturating_sub(meta.time_ms));
    // Founding comes first.
    if quiet >= QUIET_MAX && meta.time_ms > 0 {
        node.commit("a time tick after an hour without writes", Command::Tick).await?;
    }
    Some(LOOK_INTERVAL)
}
