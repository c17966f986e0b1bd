//! Compares this node with its backup store, which has seen how far the whole cluster had come.

use std::{path::PathBuf, time::Duration};

use alert_backup::{Position, Signed, Store};
use tokio::{task::spawn_blocking, time::timeout};

use super::{Maintenance, destination::Destination};
use crate::{
    raft::fence::Fence,
    storage::{backup::entry_checksum, data_directory::replace_file},
};

/// How long a node waits to apply the store's last entry.
const CATCH_UP: Duration = Duration::from_secs(1);
const ROLLED_BACK: &str = "its backup store has a later history, so the cluster's disks were rolled back; see \
                           docs/backup.md#rolled-back-disks";

/// The result of a comparison with the store's position.
#[derive(PartialEq, Eq)]
pub enum Comparison {
    Agrees,
    /// This node is behind, and the cluster may not be.
    Undecided,
    Contradicts,
}

impl Maintenance {
    /// Lets an empty node form a cluster only if its store has no backups.
    pub(super) async fn guard_formation(&self, store: &Destination) -> anyhow::Result<()> {
        let reason = "its backup store holds the backups of a cluster: add this node to that cluster, restore them \
                      (docs/backup.md#restore), or give a new cluster its own backup.store";
        self.node.fences().set(Fence::Store, store.is_used().await?.then_some(reason));
        Ok(())
    }

    /// `confirmed` is a read index from after `position` was read.
    pub(super) async fn compare(&self, position: &Position, confirmed: Option<u64>) -> anyhow::Result<Comparison> {
        if confirmed.is_some_and(|index| index < position.last_index) {
            return Ok(Comparison::Contradicts);
        }
        if !self.reaches(position.last_index).await {
            return Ok(Comparison::Undecided);
        }
        let both = entry_checksum(&self.storage.log, position.last_index).await?.zip(position.last_checksum);
        Ok(if both.is_some_and(|(own, stored)| own != stored) { Comparison::Contradicts } else { Comparison::Agrees })
    }

    /// Reports a loss if a later epoch began while this one was silent. Returns false if that must be tried again.
    pub(super) async fn check_later_epochs(&self, store: &Store, own: &Position) -> anyhow::Result<bool> {
        let mut later =
            store.positions().await?.into_values().filter(|it| it.epoch > own.epoch && it.began_ms > own.written_ms);
        if let Some(later) = later.find(|it| it.is_signed_by(&self.signing_key())) {
            let reason = "this cluster was restored or recovered elsewhere while it was down";
            tracing::error!(epoch = later.epoch, "{reason}");
            // A fence of its own, because `Fence::Store` is lifted when a round is slow.
            self.node.fences().set(Fence::UnreportedLoss, Some(reason));
            if !self.node.report_loss_since(own.written_ms).await {
                return Ok(false);
            }
        }
        self.node.fences().set(Fence::UnreportedLoss, None);
        Ok(true)
    }

    /// True if this node has applied `index`, or does so soon.
    pub(super) async fn reaches(&self, index: u64) -> bool {
        let mut applied = self.storage.state.position();
        timeout(CATCH_UP, applied.wait_for(|it| it.applied_index() >= Some(index))).await.is_ok_and(|it| it.is_ok())
    }

    /// The verdict is stored, because the entry that proves it leaves the log in time.
    fn verdict_file(&self) -> PathBuf {
        self.config.storage.log_directory.join(format!("ROLLED-BACK-{}", self.storage.state.epoch()))
    }

    /// True if an earlier process fenced this node.
    pub(super) fn was_rolled_back(&self) -> bool {
        self.host.files.exists(&self.verdict_file())
    }

    /// Fences this node for the rest of its epoch. Nodes without a store learn of it as a possible loss.
    pub(super) async fn fence_rolled_back(&self) {
        self.node.fences().set(Fence::Store, Some(ROLLED_BACK));
        tracing::error!("this node does not serve: {ROLLED_BACK}");
        let (files, path) = (self.host.files.clone(), self.verdict_file());
        if let Ok(Err(error)) = spawn_blocking(move || replace_file(&*files, &path, ROLLED_BACK.as_bytes())).await {
            tracing::warn!(%error, "failed to record the rollback");
        }
        while self.node.possible_loss().is_none()
            && self.stopping.run_until_cancelled(self.node.report_loss_since(0)).await == Some(false)
        {}
        // Only now, because the report needs a leader.
        self.node.fences().set(Fence::RolledBack, Some(ROLLED_BACK));
    }
}
