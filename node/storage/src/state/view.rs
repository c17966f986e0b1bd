//! A point-in-time view of the state, for readers.

use std::sync::{Arc, OnceLock};

use alert_core::{
    codec,
    search::names::NameIndex,
    state::{
        Cursor, Meta, View, ViewError,
        family::{Family, sys},
    },
};

use super::{Database, StateError, damage::Damage, families};
use crate::{
    engine::{EngineCursor, EngineError, EngineSnapshot},
    limits,
    records::LogIdRecord,
    types::LogId,
};

/// Keys of `sys` that every search or every proposal reads.
const CACHED: [&[u8]; 2] = [sys::LOSS, sys::COMMAND_LEVEL];

/// How far a state is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Position {
    /// The last log entry in it; `None` in an empty state.
    pub applied: Option<LogId>,
    /// Revision of the state machine.
    pub revision: u64,
}

impl Position {
    /// Index of the last entry; `None` in an empty state.
    pub fn applied_index(&self) -> Option<u64> {
        self.applied.map(|id| id.index)
    }
}

/// The state at one applied index. It owns what it reads, so it may be kept over an await and handed to a lane; but not
/// for ever: an install closes the old database after [`crate::limits::VIEW_LIFE_MS`], and reads then fail.
/// Clones share the snapshot.
#[derive(Clone)]
pub struct StateView {
    snapshot: Arc<dyn EngineSnapshot>,
    database: Arc<Database>,
    position: Position,
    meta: Arc<Meta>,
    cached: Arc<[OnceLock<Option<Vec<u8>>>; CACHED.len()]>,
    /// The name index of the snapshot. Only the views that a running store publishes have one.
    pub(super) names: Option<Arc<NameIndex>>,
    /// Of its cursors.
    read_ahead_bytes: usize,
}

impl StateView {
    /// Decodes nothing, so it works on any layout. Its position and counters are empty.
    pub(super) fn raw(database: Arc<Database>, snapshot: Arc<dyn EngineSnapshot>) -> Self {
        Self {
            snapshot,
            database,
            position: Position::default(),
            meta: Arc::default(),
            cached: Arc::default(),
            names: None,
            read_ahead_bytes: 0,
        }
    }

    pub(super) fn new(database: Arc<Database>, snapshot: Arc<dyn EngineSnapshot>) -> Result<Self, StateError> {
        let mut view = Self::raw(database, snapshot);
        // Both from the snapshot itself: whatever is published elsewhere may be of another moment.
        view.meta = Arc::new(Meta::read(&view)?);
        view.position = Position { applied: view.read_applied()?, revision: view.meta.revision };
        Ok(view)
    }

    pub(super) fn with_names(self, names: Option<Arc<NameIndex>>) -> Self {
        Self { names, ..self }
    }

    /// The same for whoever reads all of it: its cursors read ahead and leave the cache to others. It
    /// gives up the name index, whose replaced segments it would keep in memory.
    pub(crate) fn for_long_scans(self) -> Self {
        Self { read_ahead_bytes: limits::SCAN_READ_AHEAD_BYTES, names: None, ..self }
    }

    /// How far it is, as the snapshot itself says.
    pub fn position(&self) -> Position {
        self.position
    }

    /// The state machine's counters in it.
    pub fn meta(&self) -> &Arc<Meta> {
        &self.meta
    }

    /// The position alone: it stands at the front, and a membership need not be decoded for every read.
    fn read_applied(&self) -> Result<Option<LogId>, StateError> {
        let Some(bytes) = self.get(Family::Sys, sys::RAFT)? else { return Ok(None) };
        let (applied, _): (Option<LogIdRecord>, _) =
            codec::decode_prefix(&bytes).map_err(|error| StateError::Undecodable { what: "position".into(), error })?;
        Ok(applied.map(Into::into))
    }

    pub(super) fn damage(&self) -> &Damage {
        self.database.damage()
    }

    fn read_error(&self, error: &EngineError) -> ViewError {
        self.damage().note_read_error(error);
        ViewError(error.to_string())
    }

    fn check(&self) -> Result<(), ViewError> {
        if self.database.is_revoked() {
            return Err(ViewError("a snapshot replaced the state, and this reader's grace period has ended".into()));
        }
        Ok(())
    }
}

impl View for StateView {
    fn get(&self, family: Family, key: &[u8]) -> Result<Option<Vec<u8>>, ViewError> {
        self.check()?;
        let read = || self.snapshot.get(families::index(family), key).map_err(|error| self.read_error(&error));
        let Some(at) = CACHED.iter().position(|it| family == Family::Sys && *it == key) else { return read() };
        match self.cached[at].get() {
            Some(cached) => Ok(cached.clone()),
            None => read().map(|value| self.cached[at].get_or_init(|| value).clone()),
        }
    }

    fn names(&self) -> Result<&NameIndex, ViewError> {
        self.check()?;
        self.names.as_deref().ok_or_else(|| ViewError("this view has no name index".into()))
    }

    fn may_contain(&self, family: Family, key: &[u8]) -> Result<bool, ViewError> {
        self.check()?;
        self.snapshot.may_contain(families::index(family), key).map_err(|error| self.read_error(&error))
    }

    fn cursor(&self, family: Family) -> Box<dyn Cursor + '_> {
        let inner = self.snapshot.cursor(families::index(family), self.read_ahead_bytes);
        Box::new(StateCursor { view: self, inner })
    }
}

struct StateCursor<'a> {
    view: &'a StateView,
    inner: Box<dyn EngineCursor + 'a>,
}

impl Cursor for StateCursor<'_> {
    fn seek(&mut self, key: &[u8], prefix: &[u8]) -> Result<(), ViewError> {
        self.view.check()?;
        self.inner.seek(key, prefix).map_err(|error| self.view.read_error(&error))
    }

    fn entry(&self) -> Option<(&[u8], &[u8])> {
        self.inner.entry()
    }

    fn next(&mut self) -> Result<(), ViewError> {
        self.inner.next().map_err(|error| self.view.read_error(&error))
    }
}
