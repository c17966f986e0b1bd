//! Backup and restore errors. Each is one sentence for the operator.

use std::{
    io,
    path::{Path, PathBuf},
};

use alert_cluster_config::identity::{REJOIN_ID_STEP, first_id};
use alert_core::alert::time::iso_text;
use thiserror::Error;

use crate::{
    checkpoint::CheckpointError, data_directory::DirectoryError, log::LogError, state::StateError, types::NodeId,
};

/// Why a backup was not taken, or not restored.
#[derive(Debug, Error)]
pub enum BackupError {
    #[error("{} already exists: choose a new name for each backup", .0.display())]
    Exists(PathBuf),
    #[error(
        "there is no snapshot in {} yet: create one with 'alertctl cluster snapshot --node ADDRESS'",
        .0.display()
    )]
    NoSnapshot(PathBuf),
    #[error("{} is not a complete backup: {reason}", path.display())]
    NotWhole { path: PathBuf, reason: String },
    #[error("{} belongs to cluster '{found}', but the configuration says '{wanted}'", path.display())]
    OtherCluster { path: PathBuf, found: String, wanted: String },
    #[error(
        "{} lists erasures up to {}, but the backup is from {}: a newer list is needed",
        path.display(), iso_text(*until_ms), iso_text(*backup_ms)
    )]
    OldErasures { path: PathBuf, until_ms: u64, backup_ms: u64 },
    #[error(
        "node {node_id} was a member of this cluster before, and ids are never reused: set node.id to {}, which \
         the certificate of node {} also covers",
        derived_id(*node_id, *highest), first_id(*node_id)
    )]
    UsedNode { node_id: NodeId, highest: NodeId },
    #[error("this node's state has diverged from the majority's: take the backup on another node")]
    Diverged,
    #[error(transparent)]
    LaterLog(io::Error),
    #[error("the backup was cancelled")]
    Aborted,
    #[error("{}: {error}", path.display())]
    Io { path: PathBuf, error: io::Error },
    #[error(transparent)]
    Checkpoint(#[from] CheckpointError),
    #[error(transparent)]
    Directory(#[from] DirectoryError),
    #[error(transparent)]
    Log(#[from] LogError),
}

/// An id above `highest` that the certificate of `node_id` covers.
pub fn derived_id(node_id: NodeId, highest: NodeId) -> NodeId {
    (highest / REJOIN_ID_STEP + 1).saturating_mul(REJOIN_ID_STEP).saturating_add(first_id(node_id))
}

impl BackupError {
    pub(super) fn io(path: &Path) -> impl FnOnce(io::Error) -> Self + use<> {
        let path = path.to_path_buf();
        move |error| Self::Io { path, error }
    }
}

impl From<StateError> for BackupError {
    fn from(error: StateError) -> Self {
        Self::Checkpoint(error.into())
    }
}
