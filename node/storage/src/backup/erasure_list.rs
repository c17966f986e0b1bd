//! The erasure list: the erasures recorded by a state that is newer than the backup.

use std::{collections::BTreeMap, path::Path, sync::Arc};

use alert_core::state::{Erasure, read_erasures};
use alert_runtime::seam::FileSystem;
use serde::{Deserialize, Serialize};

use super::{BackupError, ERASURES};
use crate::{
    node_ids::read_used_node_ids,
    records::{seal, unseal},
    state::{Database, StateError},
    types::NodeId,
};

/// The erasure list of a state, and what says whose it is and how new. Small: it holds nothing of what was erased.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErasureList {
    pub cluster_id: String,
    pub epoch: u64,
    /// Replicated time of the state, milliseconds since 1970: what was erased later is not in it.
    pub until_ms: u64,
    /// Every node that ever was a member, with the incarnation of its data directory: a restore uses no id again.
    pub used_nodes: BTreeMap<NodeId, String>,
    /// Oldest first.
    pub erasures: Vec<Erasure>,
}

impl ErasureList {
    /// That of an open state. Blocks.
    pub(super) fn of(cluster_id: &str, database: &Arc<Database>) -> Result<Self, StateError> {
        let view = database.view()?;
        Ok(Self {
            cluster_id: cluster_id.into(),
            epoch: database.epoch(),
            until_ms: view.meta().time_ms,
            used_nodes: read_used_node_ids(&view)?,
            erasures: read_erasures(&view)?,
        })
    }

    /// Reads one: a file of its own, or that of the backup in a directory. Blocks.
    ///
    /// # Errors
    /// It is not there, damaged, or of another cluster.
    pub fn read(files: &dyn FileSystem, path: &Path, cluster_id: &str) -> Result<Self, BackupError> {
        let inside = path.join(ERASURES);
        let file: &Path = if files.exists(&inside) { &inside } else { path };
        let bytes = files.read(file).map_err(BackupError::io(file))?;
        let list: Self = unseal(&bytes).map_err(|reason| BackupError::NotWhole { path: file.to_path_buf(), reason })?;
        if list.cluster_id != cluster_id {
            let (found, wanted) = (list.cluster_id, cluster_id.to_owned());
            return Err(BackupError::OtherCluster { path: path.to_path_buf(), found, wanted });
        }
        Ok(list)
    }

    /// Writes it, durable but for its name. Blocks.
    pub(super) fn write(&self, files: &dyn FileSystem, path: &Path) -> Result<(), BackupError> {
        files.write(path, &seal(self)).and_then(|()| files.sync_file(path)).map_err(BackupError::io(path))
    }
}
