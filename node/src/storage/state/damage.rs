//! Whether this node's state can be trusted.
//!
//! A state is *corrupt* when a read failed or a scrub found a wrong hash. It is *diverged* when its hash differs from the
//! majority's. Both marks are stored, so they survive a restart and travel with a checkpoint.

use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};

use alert_core::{
    codec,
    state::{
        View, ViewError,
        family::{Family, sys},
        read_divergence,
    },
};
use arc_swap::ArcSwapOption;

use super::{StateError, StateStore, families};
use crate::storage::{
    data_directory::WAY_OUT,
    engine::{EngineError, WriteBatch},
};

/// The marks of one open database.
#[derive(Default)]
pub(super) struct Damage {
    corrupt: ArcSwapOption<String>,
    diverged: ArcSwapOption<String>,
    /// The corruption mark was read from the database, and no scrub has tested it since.
    is_unverified: AtomicBool,
}

impl Damage {
    /// Reads the stored marks.
    pub fn load(&self, view: &dyn View) -> Result<(), ViewError> {
        if let Some(bytes) = view.get(Family::Sys, sys::CORRUPT)? {
            self.corrupt.store(Some(Arc::new(codec::decode(&bytes)?)));
            self.is_unverified.store(true, Ordering::Relaxed);
        }
        self.load_divergence(view)
    }

    /// Reads the result of the last hash comparison.
    pub fn load_divergence(&self, view: &dyn View) -> Result<(), ViewError> {
        let reason = read_divergence(view)?.map(|found| {
            format!("its hash is {:032x}, but the majority has {:032x}", found.own_hash, found.majority_hash)
        });
        self.diverged.store(reason.map(Arc::new));
        Ok(())
    }

    /// Marks the state as corrupt if a read failed because of its disk.
    pub fn note_read_error(&self, error: &EngineError) {
        if matches!(error, EngineError::Corrupt { .. } | EngineError::Io { .. }) {
            self.note_corruption(error.to_string());
        }
    }

    pub fn note_corruption(&self, reason: String) {
        self.corrupt.rcu(|first| first.clone().or_else(|| Some(Arc::new(reason.clone()))));
    }
}

impl StateStore {
    /// Why this node must not serve from its state, and what to do; `None` if the state is healthy.
    pub fn damage(&self) -> Option<String> {
        self.with_database(|database| {
            let Damage { corrupt, diverged, .. } = database.damage();
            let corrupt = corrupt.load().as_ref().map(|reason| format!("the state is corrupt ({reason}): {WAY_OUT}"));
            corrupt.or_else(|| {
                diverged.load().as_ref().map(|reason| format!("the state has diverged ({reason}): {WAY_OUT}"))
            })
        })
    }

    /// True if a read has failed or a scrub has found a wrong hash.
    pub fn is_corrupt(&self) -> bool {
        self.with_database(|database| database.damage().corrupt.load().is_some())
    }

    /// True once for a corruption mark from before this start, or from the sender of a snapshot.
    pub fn take_unverified_mark(&self) -> bool {
        self.with_database(|database| database.damage().is_unverified.swap(false, Ordering::Relaxed))
    }

    /// Stores the corruption mark, so that it survives a restart. Blocks.
    pub fn store_corruption_mark(&self) -> Result<(), StateError> {
        let database = self.database();
        let Some(reason) = database.damage().corrupt.load_full() else { return Ok(()) };
        let mut batch = WriteBatch::default();
        batch.put(families::index(Family::Sys), sys::CORRUPT, codec::encode(&*reason));
        database.engine().write(batch)?;
        Ok(database.engine().flush_wal(true)?)
    }

    /// Removes the corruption mark, after a scrub has found nothing wrong. Blocks.
    pub fn clear_corruption_mark(&self) -> Result<(), StateError> {
        let database = self.database();
        let mut batch = WriteBatch::default();
        batch.delete(families::index(Family::Sys), sys::CORRUPT);
        database.engine().write(batch)?;
        database.damage().corrupt.store(None);
        Ok(())
    }

    /// Changes an entry behind the state machine's back, as a fault of the disk or of memory would.
    #[cfg(test)]
    pub(crate) fn tamper(&self, family: Family, key: &[u8], value: Option<&[u8]>) {
        let write = (family, key.to_vec(), value.map(<[u8]>::to_vec));
        self.apply_batch(vec![write], self.raft_meta()).unwrap();
    }
}
