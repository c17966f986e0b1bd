//! Background tasks. A leader task polls the state and proposes internal commands.

#[path = "../../jobs/audit_anchor.rs"]
pub mod audit_anchor;
#[path = "../../jobs/audit_outbox.rs"]
pub(super) mod audit_outbox;
#[path = "../../jobs/audit_retention.rs"]
pub mod audit_retention;
#[path = "../../cluster/discovery.rs"]
pub(super) mod discovery;
pub mod disk_stall;
#[path = "../../jobs/expiry.rs"]
pub mod expiry;
#[path = "../../cluster/feature_gate.rs"]
pub mod feature_gate;
#[path = "../../jobs/feed_compaction.rs"]
pub mod feed_compaction;
#[path = "../../jobs/hash_check.rs"]
pub mod hash_check;
#[path = "../../cluster/member_upkeep.rs"]
pub(super) mod member_upkeep;
pub(super) mod preferred_leader;
#[path = "../../jobs/reindex.rs"]
pub mod reindex;
#[path = "../../jobs/scrub.rs"]
pub mod scrub;
pub(super) mod slow_leader;
#[path = "../../jobs/tick.rs"]
pub mod tick;

use std::{future::Future, sync::Arc, time::Duration};

use alert_core::state::{
    View, ViewError,
    command::{Answer, Command, Proposal},
};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

use super::{leadership::ClusterView, propose::Proposer, read::Reads};
use crate::{
    backend::{Leadership, ProposeError},
    seam::{Host, Lane, run},
};

/// Patience with one such command.
const PATIENCE: Duration = Duration::from_secs(5);

/// Something that the leader does by itself.
pub trait Duty: Send {
    /// One look, and what comes of it; gives the pause until another is worth while.
    fn look(&mut self, leader: &Leader) -> impl Future<Output = Duration> + Send;
}

/// A node while it leads, as its duties see it.
#[derive(Clone)]
pub struct Leader {
    pub(super) cluster: Arc<ClusterView>,
    pub(super) reads: Reads,
    pub(super) proposer: Proposer,
    pub(super) host: Host,
}

/// A command of the store's own.
pub fn store_proposal(command: Command) -> Proposal {
    Proposal { caller: None, request: None, rules_revision: 0, command }
}

impl Leader {
    /// Does a duty for as long as this node leads, whenever it does; ends with `stopping`.
    pub async fn perform(self, mut duty: impl Duty, stopping: CancellationToken) {
        let mut leadership = self.cluster.leadership();
        loop {
            let leads = matches!(*leadership.borrow_and_update(), Leadership::Me { .. });
            let pause = if leads { duty.look(&self).await } else { Duration::MAX };
            tokio::select! {
                biased;
                () = stopping.cancelled() => return,
                changed = leadership.changed(), if !leads => if changed.is_err() { return },
                () = sleep(pause), if leads => {}
            }
        }
    }

    /// The term that this node leads in.
    pub fn term(&self) -> Option<u64> {
        match *self.cluster.leadership().borrow() {
            Leadership::Me { term } => Some(term),
            Leadership::Other(_) | Leadership::Unknown => None,
        }
    }

    /// What the median of the voters' clocks says: one wrong clock makes nothing due.
    pub fn now_ms(&self) -> u64 {
        self.cluster.time_ms()
    }

    /// Reads the newest state; `None` where there is none to read. `what` is what cannot be read then.
    pub async fn read<T: Send + 'static>(
        &self,
        what: &'static str,
        read: impl FnOnce(&dyn View) -> Result<T, ViewError> + Send + 'static,
    ) -> Option<T> {
        let handle = self.reads.newest().ok()?;
        match run(&*self.host.blocking, Lane::Read, move || read(&*handle.view)).await {
            Ok(value) => Some(value),
            Err(error) => {
                tracing::error!(%error, what, "a leader background task failed to read the state");
                None
            }
        }
    }

    /// Proposes a command of the store's own; `what` names it in the logs.
    ///
    /// # Errors
    /// It was not applied, or nobody knows; another look will tell.
    pub async fn propose(&self, what: &'static str, command: Command) -> Result<Answer, ProposeError> {
        if self.reads.fences.reason().is_some() {
            return Err(ProposeError::NoLeader);
        }
        let proposed = self.proposer.propose(store_proposal(command), Instant::now() + PATIENCE).await;
        match &proposed {
            Ok(Ok(_)) => {}
            Ok(Err(rejection)) => tracing::error!(what, ?rejection, "the state machine rejected an internal command"),
            Err(error) => tracing::debug!(what, %error, "failed to propose an internal command"),
        }
        proposed
    }
}
