//! Transfers leadership when the leader's disk stalls. A stalled disk returns no error and heartbeats continue, so
//! otherwise no election would start and no write would complete.

use std::{sync::Arc, time::Duration};

use metrics::gauge;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use crate::{
    ops::metric::DISK_WAIT,
    raft::{leadership::ClusterView, transfer::Transfers},
    storage::DiskWork,
};

/// Looks within the limit.
const LOOKS: u32 = 8;

/// Watches the disks that a leader's answers wait for.
pub struct StuckDisk {
    pub(crate) cluster: Arc<ClusterView>,
    pub(crate) transfers: Transfers,
    /// The work of each log, by the name of its directory.
    pub(crate) logs: Vec<(&'static str, DiskWork)>,
    /// A disk that is at one piece of work for so long stands still.
    pub(crate) limit: Duration,
}

impl StuckDisk {
    /// Looks again and again until `stopping`.
    pub async fn run(self, stopping: CancellationToken) {
        let mut pause = self.limit / LOOKS;
        // Nobody is made to wait for this disk, whatever becomes of the transfer: the vote for a successor goes to the same disk, and
        // until it is there consensus itself takes this node for the leader.
        let mut hold = None;
        loop {
            tokio::select! {
                biased;
                () = stopping.cancelled() => return,
                () = sleep(pause) => {}
            }
            pause = self.limit / LOOKS;
            for (name, work) in &self.logs {
                gauge!(DISK_WAIT, "log" => *name).set(work.age().as_secs_f64());
            }
            let stuck = self.logs.iter().find(|(_, work)| work.age() >= self.limit);
            hold = hold.filter(|_| stuck.is_some());
            if let Some((name, work)) = stuck.filter(|_| self.cluster.leads()) {
                hold.get_or_insert_with(|| self.cluster.hold());
                tracing::error!(log = name, age = ?work.age(), "the disk has stalled: transferring leadership");
                if let Err(error) = self.transfers.transfer(0, self.transfers.deadline(self.limit)).await {
                    tracing::warn!(%error, "failed to transfer leadership after a disk stall");
                }
                pause = self.limit;
            }
        }
    }
}
