//! Opens all of a node's storage in the right order.

use std::sync::Arc;

use alert_runtime::{ops::resources::memory_bytes_max, seam::Host};
use thiserror::Error;

use super::{
    checkpoint::{self, CheckpointError, CheckpointStore},
    data_directory::{DataDirectory, DirectoryError, DirectoryOptions},
    engine::{Access, Engines},
    log::{LogError, LogStore},
    state::{Database, Release, StateError, StateStore, require_memory_to_migrate},
};

/// What a node keeps on disk, open.
#[derive(Clone)]
pub struct Storage {
    /// Who the directories belong to.
    pub directory: DataDirectory,
    /// The Raft log.
    pub log: LogStore,
    /// The state.
    pub state: StateStore,
    /// Its checkpoints.
    pub checkpoints: CheckpointStore,
}

/// Why storage could not be opened: one sentence for whoever starts the node.
#[derive(Debug, Error)]
pub enum OpenError {
    #[error(transparent)]
    Directory(#[from] DirectoryError),
    #[error(transparent)]
    Log(#[from] LogError),
    #[error(transparent)]
    State(#[from] CheckpointError),
}

impl Storage {
    /// Opens everything, as this release, once what an earlier run left half-done is removed. The log comes first: its
    /// lock keeps a second process from touching anything. Blocks.
    pub fn open(host: &Host, engines: &Arc<dyn Engines>, options: &DirectoryOptions) -> Result<Self, OpenError> {
        Self::open_as(host, engines, options, Release::default())
    }

    /// The same as another release would: how tests play a change of release.
    pub fn open_as(
        host: &Host,
        engines: &Arc<dyn Engines>,
        options: &DirectoryOptions,
        release: Release,
    ) -> Result<Self, OpenError> {
        let mut directory = DataDirectory::open_as(host, options, release.layout())?;
        let (log, state) = (directory.log_database(), directory.state_root().to_path_buf());
        let half = || DirectoryError::Half { kept: state.clone(), lost: log.clone() };
        if host.files.exists(&log) {
            // First of all: neither database opens on a full disk, and both may lie on one.
            let _lock = engines.lock(&log).map_err(LogError::from)?;
            checkpoint::sweep(&*host.files, &**engines, &state)?;
        } else if checkpoint::is_in_use(&*host.files, &state) {
            // Made anew it would be a log without its vote. The log is made, durably, before the state's pointer.
            return Err(half().into());
        }
        let log = LogStore::open(host, &**engines, &directory)?;
        if directory.identity().layout_version < release.layout()
            && let Some(path) = checkpoint::in_use(&*host.files, &state)?
        {
            // Until the layout is raised, the earlier release can still run here. Opening for writing reports other
            // errors.
            let database = Database::open(&**engines, &path, Access::ReadOnly, release);
            if let Err(error @ StateError::Memory { .. }) =
                database.and_then(|it| require_memory_to_migrate(&it, memory_bytes_max()))
            {
                return Err(CheckpointError::from(error).into());
            }
        }
        directory.raise_layout(&*host.files, release.layout())?;
        let (state, checkpoints) = CheckpointStore::open(host, engines, &directory, release)?;
        // In an emptied directory the engine makes a new log. A vote is on disk before anything is applied or installed.
        if state.raft_meta().last_applied.is_some() && !log.has_vote() {
            return Err(half().into());
        }
        Ok(Self { directory, log, state, checkpoints })
    }

    /// Makes everything durable and closes it. Consensus must have stopped.
    pub async fn close(&self) -> Result<(), OpenError> {
        let state = self.state.close().await.map_err(|error: StateError| CheckpointError::from(error));
        self.log.close().await?;
        Ok(state?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Bench, create, kinds, on_every_engine, vote};

    #[tokio::test(flavor = "multi_thread")]
    async fn a_log_that_was_lost_below_its_identity_is_not_made_anew() {
        for (_, kind) in kinds() {
            let bench = Bench::new(kind);
            let storage = bench.storage("node").unwrap();
            let log = storage.directory.log_database();
            storage.close().await.unwrap();
            drop(storage);
            std::fs::remove_dir_all(&log).unwrap();
            let refused = bench.storage("node").err();
            let lost = |error: &OpenError| matches!(error, OpenError::Directory(DirectoryError::Half { lost, .. }) if *lost == log);
            assert!(refused.as_ref().is_some_and(lost), "{refused:?}");
        }
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_log_that_was_emptied_is_not_taken_for_a_new_one() {
        on_every_engine(|bench| async move {
            let storage = bench.storage("node").unwrap();
            vote(&storage).await;
            storage.state.apply(vec![create(1, 1)]).await.unwrap();
            let log = storage.directory.log_database();
            storage.close().await.unwrap();
            drop(storage);
            std::fs::remove_dir_all(&log).unwrap();
            std::fs::create_dir(&log).unwrap();
            // Nor is what the first attempt left there.
            for _ in 0..2 {
                let refused = bench.storage("node").map(drop).unwrap_err().to_string();
                assert!(refused.contains("one of the two was lost"), "{refused}");
            }
        })
        .await;
    }
}
