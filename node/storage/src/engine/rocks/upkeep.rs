//! Background work that keeps index seeks cheap. After opening, and whenever the prefix filter is full, a scan fills a
//! new filter and the block cache. Large memtables are flushed when writes pause, because an SST file is faster to
//! seek.

use std::{
    sync::{
        Arc,
        mpsc::{
            RecvTimeoutError, TryRecvError, {self},
        },
    },
    thread::{
        JoinHandle, {self},
    },
    time::Duration,
};

use rocksdb::{FlushOptions, properties};

use super::{Core, PrefixFilter, snapshot::RocksSnapshot};
use crate::engine::{FamilyIndex, Tuning};

const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// A smaller memtable is quick to seek, and not worth the compaction that follows a flush.
const FLUSH_ENTRIES_MIN: u64 = 20_000;
/// A memtable is idle if it gained fewer entries between two polls.
const IDLE_ENTRIES_MAX: u64 = 200;
/// No memtable is flushed early while level 0 has this many files.
const LEVEL_0_FILES_MAX: u64 = 8;
/// The scan checks whether to stop after this many keys.
const KEYS_PER_CHECK: usize = 4096;

/// The background thread. Dropping this stops it and waits for it, so that the database can be opened again.
pub(super) struct Upkeep {
    stop: Option<mpsc::Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl Upkeep {
    /// Call this before the first write. `None` if the database has no index, or no thread can be started.
    pub fn start(core: &Arc<Core>, cache_bytes: usize) -> Option<Self> {
        let is_index = |family: &FamilyIndex| core.families[*family].tuning == Tuning::Index;
        let mut indexes: Vec<_> = (0..core.families.len()).filter(is_index).collect();
        if indexes.is_empty() {
            return None;
        }
        // Small ones first: the most families then fit.
        indexes.sort_by_cached_key(|family| core.property(*family, properties::ESTIMATE_NUM_KEYS));
        let (stop, stopped) = mpsc::channel();
        // Snapshots get the first filter at once. It excludes nothing until it is complete.
        let ((filter, opened), core) = (begin_filter(core, &indexes, 0), core.clone());
        *core.filter.write() = filter.clone();
        let work = move || {
            let fill = |filter: Arc<PrefixFilter>, snapshot| {
                warm_up(&core, &filter, snapshot, &indexes, cache_bytes as u64, &stopped);
                let mut next = core.next_filter.lock();
                (*core.filter.write(), *next) = (filter.clone(), None);
                filter.prefixes()
            };
            let mut prefixes = fill(filter, opened);
            let mut entries = vec![0; indexes.len()];
            core.drop_idle_iterators();
            while stopped.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                indexes.iter().zip(&mut entries).for_each(|(family, before)| flush_if_idle(&core, *family, before));
                core.drop_idle_iterators();
                if core.filter.read().is_full() {
                    let (filter, snapshot) = begin_filter(&core, &indexes, prefixes);
                    prefixes = fill(filter, snapshot);
                }
            }
        };
        let thread = thread::Builder::new().name("alert-upkeep".into()).spawn(work);
        let thread = thread.inspect_err(|error| tracing::warn!(%error, "failed to start the index warm-up")).ok()?;
        Some(Self { stop: Some(stop), thread: Some(thread) })
    }
}

impl Drop for Upkeep {
    fn drop(&mut self) {
        drop(self.stop.take());
        if self.thread.take().is_some_and(|thread| thread.join().is_err()) {
            tracing::error!("the index upkeep thread panicked");
        }
    }
}

/// A new filter that gets all later keys, and a snapshot with all earlier ones. RocksDB's estimate of their number can
/// be too low after deletions, so the filter has room for `keys_min` at least.
fn begin_filter(core: &Arc<Core>, indexes: &[FamilyIndex], keys_min: u64) -> (Arc<PrefixFilter>, RocksSnapshot) {
    let keys: u64 = indexes.iter().map(|family| core.property(*family, properties::ESTIMATE_NUM_KEYS)).sum();
    let filter = Arc::new(PrefixFilter::for_keys(&core.families, keys.max(keys_min)));
    *core.next_filter.lock() = Some(filter.clone());
    (filter, RocksSnapshot::new(core.clone()))
}

/// Scans each index into the filter, and into the cache if it fits in half of that.
fn warm_up(
    core: &Core,
    filter: &PrefixFilter,
    opened: RocksSnapshot,
    indexes: &[FamilyIndex],
    cache_bytes: u64,
    stopped: &mpsc::Receiver<()>,
) {
    let (mut keys, mut bytes) = (0, 0);
    for &family in indexes {
        keys += core.property(family, properties::ESTIMATE_NUM_KEYS);
        bytes += core.property(family, properties::LIVE_SST_FILES_SIZE);
        let fills_cache = bytes <= cache_bytes / 2;

        let mut scan = opened.scan(family, fills_cache);
        for scanned in 0.. {
            if scanned % KEYS_PER_CHECK == 0 && stopped.try_recv() != Err(TryRecvError::Empty) {
                return;
            }
            let Some(key) = scan.key() else { break };
            filter.add(family, key);
            scan.next();
        }
        match scan.status() {
            Ok(()) => filter.complete(family),
            // Searches then seek every list, and report the error if they meet it.
            Err(error) => tracing::warn!(%error, index = core.families[family].name, "failed to scan an index"),
        }
    }
    tracing::debug!(keys, bytes, "index warm-up finished");
}

/// `before` is the size of the family's memtable at the last poll, in entries.
fn flush_if_idle(core: &Core, family: FamilyIndex, before: &mut u64) {
    let entries = core.property(family, properties::NUM_ENTRIES_ACTIVE_MEM_TABLE);
    // Stalled writes look idle too, and a flush would then block until compaction catches up.
    let is_behind = || {
        core.property(family, properties::NUM_IMMUTABLE_MEM_TABLE) > 0
            || core.property(family, &properties::num_files_at_level(0)) >= LEVEL_0_FILES_MAX
    };
    if entries >= FLUSH_ENTRIES_MIN && entries.abs_diff(*before) < IDLE_ENTRIES_MAX && !is_behind() {
        let mut options = FlushOptions::default();
        options.set_wait(false);
        if let Err(error) = core.db.flush_cf_opt(core.family(family), &options) {
            tracing::warn!(%error, index = core.families[family].name, "failed to flush an idle memtable");
        }
    }
    *before = entries;
}

#[cfg(test)]
pub(super) mod tests {
    use std::time::Instant;

    use super::{
        super::{RocksEngines, RocksSettings},
        *,
    };
    use crate::engine::{Access, Engine, EngineSpec, Engines, FamilySpec, Recovery, WriteBatch};

    fn spec() -> EngineSpec {
        let index = FamilySpec { name: "index", prefix_length: Some(4), tuning: Tuning::Index, personal_data: false };
        EngineSpec {
            name: "test",
            retired: &[],
            families: vec![index],
            recovery: Recovery::KeepPrefix,
            wal_in_memory: false,
        }
    }

    fn put(engine: &dyn Engine, lists: std::ops::Range<u32>) {
        let mut batch = WriteBatch::default();
        lists.for_each(|list| batch.put(0, [&list.to_be_bytes()[..], b"entry"].concat(), []));
        engine.write(batch).unwrap();
    }

    pub fn wait_until(condition: impl Fn() -> bool) {
        let began = Instant::now();
        while !condition() {
            assert!(began.elapsed() < Duration::from_secs(120), "the condition never held");
            thread::sleep(Duration::from_millis(10));
        }
    }

    #[test]
    fn lists_from_before_and_after_a_restart_pass_the_filter_in_every_snapshot() {
        let root = tempfile::tempdir().unwrap();
        let engines = RocksEngines::new(RocksSettings::default());
        put(&*engines.open(root.path(), &spec(), Access::ReadWrite).unwrap(), 0..10_000);
        let engine = engines.open_rocks(root.path(), &spec(), Access::ReadWrite).unwrap();
        let old = engine.snapshot().unwrap();
        let mut batch = WriteBatch::default();
        batch.delete_range(0, 0_u32.to_be_bytes(), 5000_u32.to_be_bytes());
        engine.write(batch).unwrap();
        put(&engine, 10_000..12_000);
        wait_until(|| (20_000..20_010_u32).any(|list| engine.core.filter.read().excludes(0, &list.to_be_bytes())));
        for (snapshot, expected) in [(old, 0..10_000), (engine.snapshot().unwrap(), 5000..12_000)] {
            // A cursor for each seek, so that they pass their iterator on.
            let has = |list: &u32| {
                let mut cursor = snapshot.cursor(0, 0);
                assert!(cursor.entry().is_none());
                cursor.seek(&list.to_be_bytes(), &list.to_be_bytes()).unwrap();
                cursor.entry().is_some()
            };
            assert!((0..15_000).filter(has).eq(expected));
        }
    }

    #[test]
    fn a_full_filter_grows_during_writes_and_loses_no_key() {
        let root = tempfile::tempdir().unwrap();
        let engine =
            RocksEngines::new(RocksSettings::default()).open_rocks(root.path(), &spec(), Access::ReadWrite).unwrap();
        put(&engine, 0..100_000);
        let (old, end) = (engine.snapshot().unwrap(), std::cell::Cell::new(100_000_u32));
        engine.write(WriteBatch { changes: vec![crate::engine::Change::Delete(0, b"\0\0\0\0entry".into())] }).unwrap();
        let is_excluded = |list: &u32| engine.core.filter.read().excludes(0, &list.to_be_bytes());
        wait_until(|| {
            put(&engine, end.replace(end.get() + 10)..end.get());
            (u32::MAX - 1000..u32::MAX).filter(is_excluded).count() > 950
        });
        assert_eq!((1..end.get()).filter(is_excluded).count(), 0);
        assert!(old.get(0, b"\0\0\0\0entry").unwrap().is_some());
    }

    #[test]
    fn an_idle_memtable_is_flushed_and_a_restart_fills_the_cache() {
        let root = tempfile::tempdir().unwrap();
        let open = || RocksEngines::new(RocksSettings::default()).open_rocks(root.path(), &spec(), Access::ReadWrite);
        let engine = open().unwrap();
        put(&engine, 0..100_000);
        wait_until(|| engine.figures().disk_bytes > 0);
        let stored_bytes = engine.figures().disk_bytes;
        drop(engine);
        let engine = open().unwrap();
        wait_until(|| engine.core.property(0, properties::BLOCK_CACHE_USAGE) > stored_bytes);
    }
}
