//! Stores the persons in RocksDB with a node's options, to measure the cost of a search.

use std::{
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard},
};

use alert_core::{
    pb,
    search::names::NameIndex,
    state::{Cursor, View, ViewError, Write, family::Family},
};
use alert_storage::{
    engine::{
        Access, Change, Engine, EngineCursor, EngineError, EngineSnapshot, Engines, WriteBatch,
        rocks::{RocksEngines, RocksSettings},
    },
    state::{family_index, spec},
};
use anyhow::{Context, Result};

use super::{Fill, fill, load_names, writes};
use crate::population::Population;

/// A filled database. What is written to it is gone with this.
pub struct Database {
    engine: Arc<dyn Engine>,
    /// The state after the last write.
    newest: Mutex<OnRocks>,
    path: PathBuf,
    cache_bytes: usize,
    directory: tempfile::TempDir,
}

fn open(path: &Path, settings: RocksSettings) -> Result<Arc<dyn Engine>> {
    Ok(RocksEngines::new(settings).open(path, &spec(), Access::ReadWrite)?)
}

impl Database {
    /// The population, merged as in a node that has had time for it, with an empty cache of `cache_bytes`. It is filled in the
    /// system's folder for temporary files, or once for all runs in `kept`.
    pub fn of(population: &Population, kept: Option<&Path>, cache_bytes: usize) -> Result<Self> {
        let parent = kept.and_then(Path::parent).map_or_else(std::env::temp_dir, Path::to_path_buf);
        std::fs::create_dir_all(&parent).with_context(|| format!("failed to create {}", parent.display()))?;
        let directory = tempfile::tempdir_in(&parent)?;
        // No log's fsyncs wait behind it here, and all is merged at the end.
        let for_filling = || RocksSettings { background_bytes_per_second: 0, is_merged: false, ..Default::default() };
        let mut filled = directory.path().join("filled");
        if !kept.is_some_and(Path::exists) {
            let mut engine = open(&filled, for_filling())?;
            fill(population, &mut engine)?;
            // The first alert once more: tables that do not overlap would be moved instead of merged, and rewritten beside the searches.
            engine.add(writes(0, &population.alert(0)))?;
            (0..spec().families.len()).try_for_each(|family| engine.compact(family, None, None))?;
            drop(engine);
            // Under its name only when it is whole.
            kept.map(|kept| std::fs::rename(&filled, kept)).transpose()?;
        }
        if let Some(kept) = kept {
            filled = directory.path().join("linked");
            open(kept, for_filling())?.checkpoint(&filled)?;
        }
        Self::at(filled, cache_bytes, directory, None)
    }

    fn at(
        path: PathBuf,
        cache_bytes: usize,
        directory: tempfile::TempDir,
        names: Option<Arc<NameIndex>>,
    ) -> Result<Self> {
        let engine = open(&path, RocksSettings { block_cache_bytes: cache_bytes, ..Default::default() })?;
        let mut newest = OnRocks { snapshot: engine.snapshot()?, names: Arc::default() };
        newest.names = names.map_or_else(|| load_names(&newest), Ok)?;
        Ok(Self { engine, newest: newest.into(), path, cache_bytes, directory })
    }

    /// Opened anew: RocksDB's cache is empty. The operating system keeps what it has read.
    pub fn with_empty_cache(self) -> Result<Self> {
        let names = self.view()?.names;
        drop((self.newest, self.engine));
        Self::at(self.path, self.cache_bytes, self.directory, Some(names))
    }

    /// As of its last write.
    pub fn view(&self) -> Result<OnRocks> {
        Ok(self.newest()?.clone())
    }

    fn newest(&self) -> Result<MutexGuard<'_, OnRocks>> {
        self.newest.lock().ok().context("the writer thread panicked")
    }

    /// One more alert, in one batch with its index entries.
    pub fn put(&self, number: u64, alert: &pb::Alert) -> Result<()> {
        let all = writes(number, alert);
        let mut names = self.view()?.names.after(&all)?;
        names.merges(false).into_iter().for_each(|merge| Arc::make_mut(&mut names).install(&merge.run()));
        Arc::clone(&self.engine).add(all)?;
        *self.newest()? = OnRocks { snapshot: self.engine.snapshot()?, names };
        Ok(())
    }

    /// Of its tables.
    pub fn bytes_on_disk(&self) -> u64 {
        self.engine.figures().disk_bytes
    }
}

impl Fill for Arc<dyn Engine> {
    fn add(&mut self, writes: Vec<Write>) -> Result<()> {
        let changes = writes.into_iter().map(|(family, key, value)| match value {
            Some(value) => Change::Put(family_index(family), key, value),
            None => Change::Delete(family_index(family), key),
        });
        Ok(self.write(WriteBatch { changes: changes.collect() })?)
    }
}

/// A [`Database`] at one moment.
#[derive(Clone)]
pub struct OnRocks {
    names: Arc<NameIndex>,
    snapshot: Arc<dyn EngineSnapshot>,
}

impl View for OnRocks {
    fn names(&self) -> Result<&NameIndex, ViewError> {
        Ok(&self.names)
    }

    fn get(&self, family: Family, key: &[u8]) -> Result<Option<Vec<u8>>, ViewError> {
        self.snapshot.get(family_index(family), key).map_err(view_error)
    }

    fn cursor(&self, family: Family) -> Box<dyn Cursor + '_> {
        Box::new(RocksCursor(self.snapshot.cursor(family_index(family), 0)))
    }
}

struct RocksCursor<'a>(Box<dyn EngineCursor + 'a>);

impl Cursor for RocksCursor<'_> {
    fn seek(&mut self, key: &[u8], prefix: &[u8]) -> Result<(), ViewError> {
        self.0.seek(key, prefix).map_err(view_error)
    }

    fn entry(&self) -> Option<(&[u8], &[u8])> {
        self.0.entry()
    }

    fn next(&mut self) -> Result<(), ViewError> {
        self.0.next().map_err(view_error)
    }
}

fn view_error(error: EngineError) -> ViewError {
    ViewError(error.to_string())
}
