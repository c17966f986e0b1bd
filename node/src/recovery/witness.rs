//! Compares this node with its backup store, which has seen how far the whole cluster had come.

use std::{path::PathBuf, time::Duration};

use alert_backup::{Position, Signed, SigningKey, Store};
use alert_core::pb::PeerLoss;
use alert_raft::RaftNode;
use alert_runtime::{
    health::{Condition, Phase},
    seam::Lane,
};
use alert_storage::{backup::applied_checksum, data_directory::replace_file};
use tokio::time::timeout;

use super::{loss::report_loss, outages::Outages};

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

pub struct Witness<'a>(pub &'a RaftNode);

impl Witness<'_> {
    /// Lets an empty node form a cluster only if its store has no backups.
    pub fn guard_formation(&self, has_backups: bool) {
        let reason = "its backup store holds the backups of a cluster: add this node to that cluster, restore them \
                      (docs/backup.md#restore), or give a new cluster its own backup.store";
        self.0.health().set(Condition::StoreUnchecked, has_backups.then_some(reason));
    }

    /// `confirmed` is a read index from after `position` was read.
    pub async fn compare(&self, position: &Position, confirmed: Option<u64>) -> anyhow::Result<Comparison> {
        if confirmed.is_some_and(|index| index < position.last_index) {
            return Ok(Comparison::Contradicts);
        }
        if !self.reaches(position.last_index).await {
            return Ok(Comparison::Undecided);
        }
        let (log, view) = (&self.0.storage().log, self.0.storage().state.read()?);
        let both = applied_checksum(log, &view, position.last_index).await?.zip(position.last_checksum);
        Ok(if both.is_some_and(|(own, stored)| own != stored) { Comparison::Contradicts } else { Comparison::Agrees })
    }

    /// Fences this node if a later epoch began while it was out of service. Reports a loss if it only failed to reach
    /// the store. Returns false if the check must be repeated.
    pub async fn check_later_epochs(
        &self,
        store: &Store,
        own: &Position,
        key: &SigningKey,
        outages: &Outages,
    ) -> anyhow::Result<bool> {
        let positions = store.positions().await?;
        // The operator has abandoned the later epoch, and with it that epoch's writes.
        let mut has_loss =
            self.0.health().is_raised(Condition::UnreportedLoss) && positions.keys().all(|it| *it <= own.epoch);
        let mut later = positions.into_values().filter(|it| it.epoch > own.epoch && it.began_ms > own.written_ms);
        if let Some(later) = later.find(|it| it.is_signed_by(key)) {
            let reason = &format!(
                "this cluster was restored or recovered elsewhere while it was down, as epoch {}; see \
                 docs/operating.md#separate-clusters",
                later.epoch
            );
            // Not `StoreUnchecked`, which is cleared when a round is slow.
            self.0.health().raise(Condition::UnreportedLoss, reason);
            if outages.was_out_at(later.began_ms).is_some() {
                self.0.health().clear(Condition::StoreUnchecked);
                return Ok(false);
            }
            has_loss = true;
        }
        if has_loss && !report_loss(self.0, PeerLoss { entry: None, from_ms: own.written_ms }).await {
            return Ok(false);
        }
        self.0.health().clear(Condition::UnreportedLoss);
        Ok(true)
    }

    /// True if this node has applied `index`, or does so soon.
    pub async fn reaches(&self, index: u64) -> bool {
        let mut applied = self.0.storage().state.position();
        timeout(CATCH_UP, applied.wait_for(|it| it.applied_index() >= Some(index))).await.is_ok_and(|it| it.is_ok())
    }

    /// The verdict is stored, because the entry that proves it leaves the log in time.
    fn verdict_file(&self) -> PathBuf {
        self.0.storage().directory.log_root().join(format!("ROLLED-BACK-{}", self.0.storage().state.epoch()))
    }

    /// True if an earlier process fenced this node.
    pub fn was_rolled_back(&self) -> bool {
        self.0.host().files.exists(&self.verdict_file())
    }

    /// Fences this node for the rest of its epoch. Nodes without a store learn of it as a possible loss.
    pub async fn fence_rolled_back(&self) {
        self.0.health().raise(Condition::UnreportedLoss, ROLLED_BACK);
        self.0.health().clear(Condition::StoreUnchecked);
        let (files, path) = (self.0.host().files.clone(), self.verdict_file());
        let store = move || replace_file(&*files, &path, ROLLED_BACK.as_bytes());
        if let Err(error) = self.0.host().run(Lane::Snapshot, store).await {
            tracing::warn!(%error, "failed to record the rollback");
        }
        let stopping = self.0.health().stopping(Phase::Jobs);
        while self.0.possible_loss().is_none()
            && stopping.run_until_cancelled(report_loss(self.0, PeerLoss::default())).await == Some(false)
        {}
        // Only now, because the report needs a leader.
        self.0.health().raise(Condition::RolledBack, ROLLED_BACK);
    }
}
