//! Proposes time-driven transitions: activation, expiry, restrictions and the start of agreements. Each is an ordinary
//! command, proposed only when a majority of the voters' clocks have reached its time.

use std::time::Duration;

use alert_core::state::{command::Command, next_due_ms, urgent_items};
use alert_raft::RaftNode;
use alert_runtime::health::{Duty, Round};
use tokio::time::Instant;

/// Longest time between two looks.
pub const LOOK_INTERVAL: Duration = Duration::from_millis(250);
/// A slower command shows that the nodes are busy. A backlog then pauses for twice the excess, so that searches go first.
const UNLOADED_COMMAND: Duration = Duration::from_millis(75);
const PAUSE_MAX: Duration = Duration::from_secs(1);

/// Proposes `Due`.
#[derive(Default)]
pub struct Due {
    /// The backlog has no urgent item before this key.
    scanned: Vec<u8>,
}

impl Duty<RaftNode> for Due {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let (due_ms, now_ms) =
            (node.inspect("the next due time", next_due_ms).await?.unwrap_or(u64::MAX), node.view().time_ms());
        if due_ms > now_ms {
            self.scanned.clear();
            return Some(Duration::from_millis(due_ms - now_ms).min(LOOK_INTERVAL));
        }
        let began = Instant::now();
        node.commit("due state transitions", Command::Due).await?;
        let pause = (2 * began.elapsed().saturating_sub(UNLOADED_COMMAND)).min(PAUSE_MAX);
        let has_backlog = node.inspect("the next due time", next_due_ms).await?.is_some_and(|at_ms| at_ms <= now_ms);
        if has_backlog {
            node.proposer().note_backlog();
        }
        Some(if has_backlog && !self.overtake(node).await? { pause } else { Duration::ZERO })
    }
}

impl Due {
    /// Proposes the next urgent items of the backlog. Returns false if it has none.
    async fn overtake(&mut self, node: &RaftNode) -> Option<bool> {
        loop {
            let from = self.scanned.clone();
            let (keys, next) = node.inspect("the overdue transitions", move |view| urgent_items(view, from)).await?;
            let has_urgent = !keys.is_empty();
            if has_urgent {
                node.commit("overdue starts and restrictions", Command::DueFirst { keys }).await?;
            }
            if std::mem::replace(&mut self.scanned, next) == self.scanned || has_urgent {
                return Some(has_urgent);
            }
        }
    }
}
