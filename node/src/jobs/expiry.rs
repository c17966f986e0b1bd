//! Proposes time-driven transitions: activation, expiry, restrictions and the start of agreements. Each is an ordinary
//! command, proposed only when a majority of the voters' clocks have reached its time. This task also proposes the
//! first leader's built-in rules to a cluster that has none.

use std::time::Duration;

use alert_core::state::{command::Command, founding_for, is_founded, next_due_ms};

use super::{Duty, Leader};

/// Longest time between two looks.
const LOOK_INTERVAL: Duration = Duration::from_millis(250);
/// Between two attempts to found the cluster.
const FOUND_INTERVAL: Duration = Duration::from_millis(20);

/// Founds the cluster, then proposes `Due`.
pub struct Due {
    home: &'static str,
    founded: bool,
}

impl Due {
    /// `home` is the party of a cluster that this node founds.
    pub fn new(home: &'static str) -> Self {
        Self { home, founded: false }
    }
}

impl Duty for Due {
    async fn look(&mut self, leader: &Leader) -> Duration {
        if self.founded {
            return look(leader).await;
        }
        self.founded = found(leader, self.home).await;
        if self.founded { Duration::ZERO } else { FOUND_INTERVAL }
    }
}

/// Sees to it that the cluster has rules; true once it has. They go through the log like everything else: the nodes may
/// be of releases that ship different ones.
async fn found(leader: &Leader, home: &str) -> bool {
    match leader.read("the rules", is_founded).await {
        Some(true) => return true,
        Some(false) => {}
        None => return false,
    }
    match leader.propose("the initial rules", founding_for(home)).await {
        Ok(Ok(done)) => {
            tracing::info!(outcome = ?done.outcome, home, "installed the cluster's initial rules");
            true
        }
        Ok(Err(_)) | Err(_) => false,
    }
}

/// One look at what is due next.
async fn look(leader: &Leader) -> Duration {
    let Some(Some(due_ms)) = leader.read("the next due time", next_due_ms).await else { return LOOK_INTERVAL };
    let now_ms = leader.now_ms();
    if due_ms > now_ms {
        return Duration::from_millis(due_ms - now_ms).min(LOOK_INTERVAL);
    }
    match leader.propose("due state transitions", Command::Due).await {
        // At once: one command handles only so many items.
        Ok(Ok(_)) => Duration::ZERO,
        Ok(Err(_)) | Err(_) => LOOK_INTERVAL,
    }
}
