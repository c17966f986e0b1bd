//! One open state database and its metadata.

use std::{
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
};

use alert_core::{
    codec,
    state::{
        Meta, View,
        family::{Family, sys},
        read_layout,
    },
};

use super::{Release, StateError, StateView, damage::Damage, families, migrate::migrate};
use crate::{
    engine::{Access, Engine, Engines, require_known_families},
    layout::check_layout,
    records::RaftMeta,
};

/// An open database of the state. Readers hold it; after a swap it lives until the last of them has gone.
pub(crate) struct Database {
    engine: Arc<dyn Engine>,
    path: PathBuf,
    access: Access,
    epoch: AtomicU64,
    revoked: AtomicBool,
    damage: Damage,
}

impl Database {
    /// Opens the database at `path`, unless a newer release wrote it. For writing, `release` must also know all that the
    /// state uses, and an older layout is migrated first. Blocks.
    pub fn open(engines: &dyn Engines, path: &Path, access: Access, release: Release) -> Result<Arc<Self>, StateError> {
        let engine = engines.open(path, &families::spec(), access)?;
        let (path, revoked) = (path.to_path_buf(), AtomicBool::new(false));
        let database =
            Arc::new(Self { engine, path, access, epoch: AtomicU64::new(1), revoked, damage: Damage::default() });
        // The version first: it says how to decode everything else.
        let view = database.raw_view()?;
        check_layout(read_layout(&view)?, release.layout())
            .map_err(|error| StateError::Layout { path: database.path.clone(), error })?;
        require_known_families(database.engine(), database.path())?;
        if let Some(bytes) = view.get(Family::Sys, sys::EPOCH)? {
            let epoch =
                codec::decode(&bytes).map_err(|error| StateError::Undecodable { what: "epoch".into(), error })?;
            database.epoch.store(epoch, Ordering::Relaxed);
        }
        database.damage.load(&view)?;
        if access == Access::ReadWrite {
            release.check(&view)?;
            drop(view);
            migrate(&database, release)?;
        }
        Ok(database)
    }

    pub(super) fn access(&self) -> Access {
        self.access
    }

    pub(super) fn damage(&self) -> &Damage {
        &self.damage
    }

    /// The storage layout.
    pub fn layout(self: &Arc<Self>) -> Result<u32, StateError> {
        Ok(read_layout(&self.raw_view()?)?)
    }

    /// The state as of now, with nothing decoded: its position and counters are empty.
    pub(super) fn raw_view(self: &Arc<Self>) -> Result<StateView, StateError> {
        Ok(StateView::raw(self.clone(), self.engine.snapshot()?))
    }

    /// Grows with each restore from a backup; it does not change while the database is open.
    pub fn epoch(&self) -> u64 {
        self.epoch.load(Ordering::Relaxed)
    }

    /// The engine below.
    pub fn engine(&self) -> &dyn Engine {
        &*self.engine
    }

    /// Its directory.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The state as of now.
    pub fn view(self: &Arc<Self>) -> Result<StateView, StateError> {
        StateView::new(self.clone(), self.engine.snapshot()?)
    }

    /// What consensus keeps in it.
    pub fn raft_meta(&self) -> Result<RaftMeta, StateError> {
        let bytes = self.engine.get(families::index(Family::Sys), sys::RAFT)?;
        let decoded = bytes.map(|bytes| RaftMeta::decode(&bytes)).transpose();
        let decoded =
            decoded.map_err(|error| StateError::Undecodable { what: "position and membership".into(), error })?;
        Ok(decoded.unwrap_or_default())
    }

    /// What the state machine counts.
    pub fn meta(self: &Arc<Self>) -> Result<Meta, StateError> {
        Ok(Meta::read(&self.view()?)?)
    }

    /// Lets every later read through an old view fail: its time is over.
    pub fn revoke(&self) {
        self.revoked.store(true, Ordering::Release);
    }

    /// True once views must not be read any more.
    pub fn is_revoked(&self) -> bool {
        self.revoked.load(Ordering::Acquire)
    }
}
