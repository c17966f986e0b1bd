//! Compacts the feed by age, according to the retention rules. The leader uses the median of the voters' clocks, so one
//! wrong clock drops nothing. A lagging copy does not delay compaction, because an absent partner must not make the
//! feed grow without bound. Such a partner is told to start again with an export.

use std::time::Duration;

use alert_core::state::{Meta, RuleCache, View, ViewError, command::Command, compactable_before};
use alert_raft::RaftNode;
use alert_runtime::health::Round;

/// Time between two looks when nothing is old.
const LOOK_INTERVAL: Duration = Duration::from_secs(60);

/// Proposes `CompactFeed`.
pub async fn compact(node: RaftNode) -> Round {
    let now_ms = node.view().time_ms();
    let old = node.inspect("the oldest feed entries", move |view| old_before(view, now_ms)).await;
    let Some(before_revision) = old? else { return Some(LOOK_INTERVAL) };
    node.commit("feed compaction", Command::CompactFeed { before_revision }).await?;
    tracing::info!(before_revision, "compacted the feed");
    // At once: one command drops only so many.
    Some(Duration::ZERO)
}

fn old_before(view: &dyn View, now_ms: u64) -> Result<Option<u64>, ViewError> {
    // Before the rules of a new cluster are in, there is nothing to compact.
    let Some(rules) = RuleCache::default().get(view, &Meta::read(view)?)? else { return Ok(None) };
    compactable_before(view, now_ms.saturating_sub(rules.feed_retention_ms()))
}
