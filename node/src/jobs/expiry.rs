//! Proposes time-driven transitions: activation, expiry, restrictions and the start of agreements. Each is an ordinary
//! command, proposed only when a majority of the voters' clocks have reached its time. This task also proposes the
//! first leader's built-in rules to a cluster that has none.

use std::time::Duration;

use alert_core::state::{command::Command, founding_for, is_founded, next_due_ms, urgent_items};

use crate::{
    health::{Duty, Round},
    raft::RaftNode,
};

/// Longest time between two looks.
pub const LOOK_INTERVAL: Duration = Duration::from_millis(250);

/// Founds the cluster, then proposes `Due`.
#[derive(Default)]
pub struct Due {
    founded: bool,
    /// The backlog has no urgent item before this key.
    scanned: Vec<u8>,
}

impl Duty<RaftNode> for Due {
    async fn round(&mut self, node: &RaftNode) -> Round {
        // The rules go through the log, because nodes of different releases ship different ones.
        if !self.founded && !node.inspect("the rules", is_founded).await? {
            let home = node.options().home;
            node.commit("the initial rules", founding_for(home)).await?;
            tracing::info!(home, "installed the cluster's initial rules");
        }
        self.founded = true;
        let (due_ms, now_ms) =
            (node.inspect("the next due time", next_due_ms).await?.unwrap_or(u64::MAX), node.view().time_ms());
        if due_ms > now_ms {
            self.scanned.clear();
            return Some(Duration::from_millis(due_ms - now_ms).min(LOOK_INTERVAL));
        }
        node.commit("due state transitions", Command::Due).await?;
        let from = std::mem::take(&mut self.scanned);
        let (keys, next) = node.inspect("the overdue transitions", move |view| urgent_items(view, from)).await?;
        if !keys.is_empty() {
            node.commit("overdue starts and restrictions", Command::DueFirst { keys }).await?;
        }
        self.scanned = next;
        // At once: one command handles only so many items.
        Some(Duration::ZERO)
    }
}
