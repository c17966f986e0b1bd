//! Reads from RocksDB: snapshots, and cursors that skip empty lists and reuse iterators.

use std::sync::Arc;

use parking_lot::Mutex;
use rocksdb::{DB, DBRawIterator, PrefixRange, ReadOptions, Snapshot};

use super::{Core, PrefixFilter};
use crate::engine::{EngineCursor, EngineError, EngineSnapshot, FamilyIndex};

/// Prefix iterators of one snapshot that no cursor uses. Creating one costs several seeks.
pub(super) type IdleIterators = Mutex<Vec<(FamilyIndex, DBRawIterator<'static>)>>;

/// A snapshot that owns its database. Fields are dropped in order: the snapshot before what it points into.
pub(super) struct RocksSnapshot {
    idle: Arc<IdleIterators>,
    filter: Arc<PrefixFilter>,
    options: ReadOptions,
    snapshot: Snapshot<'static>,
    db: &'static DB,
    core: Arc<Core>,
}

impl RocksSnapshot {
    pub fn new(core: Arc<Core>) -> Self {
        // SAFETY: the reference points into the allocation that `core` keeps alive and that never moves. All that borrows
        // it ends before `core` is dropped: the snapshot by the order of the fields, idle iterators in `drop`, and other
        // iterators with their borrow of `self`.
        #[allow(unsafe_code)]
        let db: &'static DB = unsafe { &*std::ptr::from_ref(&core.db) };
        let (snapshot, filter) = {
            let filter = core.filter.read();
            (db.snapshot(), filter.clone())
        };
        let mut options = ReadOptions::default();
        options.set_snapshot(&snapshot);
        Self { idle: Arc::default(), filter, options, snapshot, db, core }
    }

    /// An iterator at the first key of a whole family.
    pub fn scan(&self, family: FamilyIndex, fills_cache: bool) -> DBRawIterator<'_> {
        let mut iterator = self.iterator(family, false, |options| options.fill_cache(fills_cache));
        iterator.seek_to_first();
        iterator
    }

    fn iterator(
        &self,
        family: FamilyIndex,
        within_prefix: bool,
        set: impl FnOnce(&mut ReadOptions),
    ) -> DBRawIterator<'static> {
        let mut options = ReadOptions::default();
        options.set_snapshot(&self.snapshot);
        options.set_prefix_same_as_start(within_prefix);
        options.set_total_order_seek(!within_prefix);
        set(&mut options);
        self.db.raw_iterator_cf_opt(self.core.family(family), options)
    }

    fn take_idle(&self, family: FamilyIndex) -> Option<DBRawIterator<'static>> {
        let mut idle = self.idle.lock();
        let at = idle.iter().position(|(of, _)| *of == family)?;
        Some(idle.swap_remove(at).1)
    }

    fn keep_idle(&self, family: FamilyIndex, iterator: DBRawIterator<'static>) {
        let mut idle = self.idle.lock();
        // A list without capacity is new, or was emptied by the upkeep thread.
        if idle.capacity() > 0 || self.core.expire_later(&self.idle) {
            idle.push((family, iterator));
        }
    }
}

impl Drop for RocksSnapshot {
    fn drop(&mut self) {
        // The upkeep thread may hold the list for longer.
        self.idle.lock().clear();
    }
}

impl EngineSnapshot for RocksSnapshot {
    fn get(&self, family: FamilyIndex, key: &[u8]) -> Result<Option<Vec<u8>>, EngineError> {
        if self.filter.excludes(family, key) {
            return Ok(None);
        }
        let found = self.db.get_pinned_cf_opt(self.core.family(family), key, &self.options);
        Ok(found.map_err(|error| self.core.error(&error))?.map(|value| value.to_vec()))
    }

    fn may_contain(&self, family: FamilyIndex, key: &[u8]) -> Result<bool, EngineError> {
        let is_excluded = self.filter.excludes(family, key);
        Ok(!is_excluded && self.db.key_may_exist_cf_opt(self.core.family(family), key, &self.options))
    }

    fn cursor(&self, family: FamilyIndex, read_ahead_bytes: usize) -> Box<dyn EngineCursor + '_> {
        Box::new(RocksCursor {
            snapshot: self,
            family,
            prefix_length: self.core.families[family].prefix_length,
            read_ahead_bytes,
            within_prefix: None,
            total_order: None,
            uses_prefix: false,
            prefix: Vec::new(),
            valid: false,
        })
    }
}

/// Two iterators, made when first needed: one that uses the filters, and one for a prefix that they do not cover.
struct RocksCursor<'a> {
    snapshot: &'a RocksSnapshot,
    family: FamilyIndex,
    prefix_length: Option<usize>,
    read_ahead_bytes: usize,
    within_prefix: Option<DBRawIterator<'static>>,
    total_order: Option<DBRawIterator<'static>>,
    uses_prefix: bool,
    prefix: Vec<u8>,
    valid: bool,
}

impl RocksCursor<'_> {
    fn step(&mut self, step: impl FnOnce(&mut DBRawIterator<'static>)) -> Result<(), EngineError> {
        let (snapshot, family, read_ahead) = (self.snapshot, self.family, self.read_ahead_bytes);
        let uses_prefix = self.uses_prefix;
        let slot = if uses_prefix { &mut self.within_prefix } else { &mut self.total_order };
        let iterator = slot.get_or_insert_with(|| {
            let idle = (uses_prefix && read_ahead == 0).then(|| snapshot.take_idle(family)).flatten();
            idle.unwrap_or_else(|| {
                snapshot.iterator(family, uses_prefix, |options| {
                    options.set_readahead_size(read_ahead);
                    options.fill_cache(read_ahead == 0);
                    // Without a bound, the step beyond the last entry would skip every deleted key that follows.
                    if !uses_prefix && !self.prefix.is_empty() {
                        options.set_iterate_range(PrefixRange(self.prefix.as_slice()));
                    }
                })
            })
        });
        step(iterator);
        self.valid = iterator.key().is_some_and(|key| key.starts_with(&self.prefix));
        if !self.valid
            && let Err(error) = iterator.status()
        {
            // A failed iterator is not reused.
            *slot = None;
            return Err(snapshot.core.error(&error));
        }
        Ok(())
    }
}

impl Drop for RocksCursor<'_> {
    fn drop(&mut self) {
        if let Some(iterator) = self.within_prefix.take().filter(|_| self.read_ahead_bytes == 0) {
            self.snapshot.keep_idle(self.family, iterator);
        }
    }
}

impl EngineCursor for RocksCursor<'_> {
    fn seek(&mut self, key: &[u8], prefix: &[u8]) -> Result<(), EngineError> {
        debug_assert!(key.starts_with(prefix), "the prefix of a seek is a prefix of its key");
        if self.snapshot.filter.excludes(self.family, prefix) {
            self.valid = false;
            return Ok(());
        }
        self.uses_prefix = self.prefix_length.is_some_and(|length| prefix.len() >= length);
        if self.prefix != prefix {
            self.total_order = None;
        }
        self.prefix.clear();
        self.prefix.extend_from_slice(prefix);
        self.step(|iterator| iterator.seek(key))
    }

    fn entry(&self) -> Option<(&[u8], &[u8])> {
        let active = if self.uses_prefix { &self.within_prefix } else { &self.total_order };
        if self.valid { active.as_ref()?.item() } else { None }
    }

    fn next(&mut self) -> Result<(), EngineError> {
        if self.valid { self.step(|iterator| iterator.next()) } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use alert_core::state::family::Family;
    use rocksdb::perf::{PerfContext, PerfMetric, PerfStatsLevel, set_perf_stats};

    use super::super::{RocksEngines, RocksSettings};
    use crate::{
        engine::{Access, Engines, WriteBatch},
        state,
    };

    #[test]
    fn a_scan_skips_no_deleted_key_beyond_its_prefix() {
        let (root, family) = (tempfile::tempdir().unwrap(), state::family_index(Family::History));
        let engine =
            RocksEngines::new(RocksSettings::default()).open(root.path(), &state::spec(), Access::ReadWrite).unwrap();
        let mut batch = WriteBatch::default();
        (0..100).for_each(|number| batch.delete(family, [2, number]));
        batch.put(family, [255, 1], []);
        engine.write(batch).unwrap();
        let (snapshot, mut counters) = (engine.snapshot().unwrap(), PerfContext::default());
        let mut cursor = snapshot.cursor(family, 0);
        set_perf_stats(PerfStatsLevel::EnableCount);
        for (prefix, skipped, is_found) in [(&[1][..], 0, false), (&[255], 0, true), (&[], 100, true)] {
            counters.reset();
            cursor.seek(prefix, prefix).unwrap();
            assert_eq!(
                (counters.metric(PerfMetric::InternalDeleteSkippedCount), cursor.entry().is_some()),
                (skipped, is_found)
            );
        }
    }
}
