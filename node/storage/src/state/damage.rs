//! Whether this node's state can be trusted.
//!
//! A state is *corrupt* when a read failed or a scrub found a wrong hash. It is *diverged* when its hash differs from the
//! majority's. Both marks are stored, so they survive a restart and travel with a checkpoint.

use alert_core::{
    codec,
    state::{
        View, ViewError,
        family::{Family, sys},
        read_divergence,
    },
};
use alert_runtime::health::{Condition, Health};
use parking_lot::Mutex;

use super::{StateError, StateStore, families};
use crate::{
    data_directory::WAY_OUT,
    engine::{EngineError, WriteBatch},
};

/// The marks of one open database.
#[derive(Default)]
pub(super) struct Damage(Mutex<Marks>);

#[derive(Default)]
struct Marks {
    corrupt: Option<String>,
    diverged: Option<String>,
    /// The corruption mark was read from the database, and no scrub has tested it since.
    is_unverified: bool,
    /// Set while a running node uses this database.
    health: Option<Health>,
}

impl Marks {
    fn reason(&self) -> Option<String> {
        let corrupt = self.corrupt.as_ref().map(|reason| format!("the state is corrupt ({reason}): {WAY_OUT}"));
        corrupt.or_else(|| self.diverged.as_ref().map(|reason| format!("the state has diverged ({reason}): {WAY_OUT}")))
    }
}

impl Damage {
    fn change(&self, change: impl FnOnce(&mut Marks)) {
        let mut marks = self.0.lock();
        change(&mut marks);
        if let Some(health) = &marks.health {
            health.check(Condition::StateDamaged, marks.reason(), "no damage found");
        }
    }

    /// Makes the node's condition follow the marks of `next`, and no longer these.
    pub fn pass_on(&self, next: &Self) {
        let health = self.0.lock().health.take();
        next.change(|marks| marks.health = health);
    }

    /// Reads the stored marks.
    pub fn load(&self, view: &dyn View) -> Result<(), ViewError> {
        if let Some(bytes) = view.get(Family::Sys, sys::CORRUPT)? {
            let reason = codec::decode(&bytes)?;
            self.change(|marks| (marks.corrupt, marks.is_unverified) = (Some(reason), true));
        }
        self.load_divergence(view)
    }

    /// Reads the result of the last hash comparison.
    pub fn load_divergence(&self, view: &dyn View) -> Result<(), ViewError> {
        let reason = read_divergence(view)?.map(|found| {
            format!("its hash is {:032x}, but the majority has {:032x}", found.own_hash, found.majority_hash)
        });
        self.change(|marks| marks.diverged = reason);
        Ok(())
    }

    /// Marks the state as corrupt if a read failed because of its disk.
    pub fn note_read_error(&self, error: &EngineError) {
        if matches!(error, EngineError::Corrupt { .. } | EngineError::Io { .. }) {
            self.note_corruption(error.to_string());
        }
    }

    pub fn note_corruption(&self, reason: String) {
        self.change(|marks| marks.corrupt = marks.corrupt.take().or(Some(reason)));
    }
}

impl StateStore {
    /// Why this node must not serve from its state, and what to do; `None` if the state is healthy.
    pub fn damage(&self) -> Option<String> {
        self.with_database(|database| database.damage().0.lock().reason())
    }

    /// From now on, damage raises its condition as soon as it is found.
    pub fn report_damage_to(&self, health: &Health) {
        self.database().damage().change(|marks| marks.health = Some(health.clone()));
    }

    /// True if a read has failed or a scrub has found a wrong hash.
    pub fn is_corrupt(&self) -> bool {
        self.with_database(|database| database.damage().0.lock().corrupt.is_some())
    }

    /// True once for a corruption mark from before this start, or from the sender of a snapshot.
    pub fn take_unverified_mark(&self) -> bool {
        self.with_database(|database| std::mem::take(&mut database.damage().0.lock().is_unverified))
    }

    /// Stores the corruption mark, so that it survives a restart. Blocks.
    pub fn store_corruption_mark(&self) -> Result<(), StateError> {
        let database = self.database();
        let Some(reason) = database.damage().0.lock().corrupt.clone() else { return Ok(()) };
        let mut batch = WriteBatch::default();
        batch.put(families::index(Family::Sys), sys::CORRUPT, codec::encode(&reason));
        database.engine().write(batch)?;
        Ok(database.engine().flush_wal(true)?)
    }

    /// Removes the corruption mark, after a scrub has found nothing wrong. Blocks.
    pub fn clear_corruption_mark(&self) -> Result<(), StateError> {
        let database = self.database();
        let mut batch = WriteBatch::default();
        batch.delete(families::index(Family::Sys), sys::CORRUPT);
        database.engine().write(batch)?;
        database.damage().change(|marks| marks.corrupt = None);
        Ok(())
    }

    /// Changes an entry behind the state machine's back, as a fault of the disk or of memory would.
    #[cfg(any(test, debug_assertions))]
    pub fn tamper(&self, family: Family, key: &[u8], value: Option<&[u8]>) {
        let write = (family, key.to_vec(), value.map(<[u8]>::to_vec));
        self.apply_batch(vec![write], self.raft_meta()).unwrap();
    }
}
