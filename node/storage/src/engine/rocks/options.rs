//! The options of RocksDB, each with its reason.

use rocksdb::{
    BlockBasedOptions, Cache, DBCompressionType, DBRecoveryMode, DataBlockIndexType, Env, InfoLogger, LogLevel,
    Options, SliceTransform, WriteBufferManager,
};

use crate::engine::{Access, EngineSpec, FamilySpec, Recovery, Tuning};

const MIB: usize = 1024 * 1024;

/// A change of personal data reaches the last level after this time. With log and checkpoints, erased data is gone
/// within days.
const ERASURE_SECONDS: u64 = 24 * 60 * 60;
/// A file with this many deletions among twice as many consecutive entries is compacted, because each scan skips them.
const DELETIONS_IN_A_RUN: usize = 4096;
/// Bytes after which a growing write-ahead log or table file is handed to the disk in the background, so that no
/// large writeback piles up in front of the log's fsyncs.
const BYTES_PER_SYNC: u64 = 512 * 1024;

/// A manifest names the first and the last key of every table, and keys are made of numbers and names. It is rewritten
/// at each change, without the tables that are gone.
const MANIFEST_GROWTH_PERCENT: u32 = 0;
/// Smaller than any manifest, so that the growth alone decides.
const MANIFEST_BYTES_MIN: usize = 4096;

/// A table's blocks go into the cache as it is written, and leave it when the table is gone. Otherwise each merge leaves searches
/// to read their lists from files again, one block at a time, and the cache fills with blocks of tables that are no more. Not for a
/// checkpoint, which shares its tables with the store and would take their blocks out when it is closed.
const KEPT_IN_CACHE: &str =
    "block_based_table_factory={prepopulate_block_cache=kFlushAndCompaction};uncache_aggressiveness=300";

/// What the machine grants to RocksDB, over all databases of the process.
#[derive(Debug, Clone)]
pub struct RocksSettings {
    /// Cache of uncompressed data blocks.
    pub block_cache_bytes: usize,
    /// Most memory for writes that are not in tables yet.
    pub write_buffer_bytes: usize,
    /// Most bytes a second that flushes and compactions write, so that they do not crowd out the log's fsyncs.
    /// 0 = no limit.
    pub background_bytes_per_second: u64,
    /// Threads for flushes and compactions.
    pub background_jobs: usize,
    /// Tables are compressed. Without it what they hold can be looked for in their files.
    pub is_compressed: bool,
    /// Tables are merged in the background. Without it they pile up until somebody compacts: a store that is filled in one go
    /// is written twice, and not ten times.
    pub is_merged: bool,
}

impl Default for RocksSettings {
    /// For a machine with a few cores and gigabytes.
    fn default() -> Self {
        Self {
            block_cache_bytes: 256 * MIB,
            write_buffer_bytes: 256 * MIB,
            background_bytes_per_second: 128 * MIB as u64,
            background_jobs: 2,
            is_compressed: true,
            is_merged: true,
        }
    }
}

/// No family may grow beyond this part of what is granted for writes that are not in tables yet.
const FAMILIES_SHARE: usize = 8;

/// The Raft log, the state, and the state that a snapshot has just replaced.
const DATABASES_MAX: usize = 3;

/// What all databases of a process share.
pub(super) struct Shared {
    pub settings: RocksSettings,
    pub cache: Cache,
    pub buffers: WriteBufferManager,
}

impl Shared {
    pub fn new(settings: RocksSettings) -> Self {
        // RocksDB's thread pools serve the whole process, and each database limits its own jobs. With a thread for every
        // job of every database, the Raft log never waits for the state.
        let threads = i32::try_from(DATABASES_MAX * settings.background_jobs.div_ceil(2)).unwrap_or(i32::MAX);
        let mut env = Env::new().expect("the default environment always exists");
        env.set_high_priority_background_threads(threads);
        env.set_low_priority_background_threads(threads);
        let cache = Cache::new_lru_cache(settings.block_cache_bytes);
        let buffers = WriteBufferManager::new_write_buffer_manager(settings.write_buffer_bytes, false);
        Self { settings, cache, buffers }
    }
}

/// The same with further `settings`, for which the crate has no function.
fn with(mut options: Options, settings: &str) -> Options {
    options.get_options_from_string(settings).expect("options of the release that is linked in")
}

/// Makes each WAL file record the length of the one before it. After a power cut a newer file may be on disk while the end
/// of an older one is not. Recovery then stops at that hole, and does not apply the writes behind it.
pub(super) fn stopping_at_holes(options: Options) -> Options {
    with(options, "track_and_verify_wals=true")
}

/// Options of a whole database.
pub(super) fn database(spec: &EngineSpec, access: Access, shared: &Shared) -> Options {
    let mut options = with(Options::default(), &format!("max_manifest_space_amp_pct={MANIFEST_GROWTH_PERCENT}"));
    options.set_max_manifest_file_size(MANIFEST_BYTES_MIN);
    options.create_if_missing(access == Access::ReadWrite);
    options.create_missing_column_families(access == Access::ReadWrite);
    options.set_wal_recovery_mode(match spec.recovery {
        // The default would silently drop all that follows a flipped byte. This mode rules out recycled log files
        // (RocksDB turns that option off by itself, because a recycled tail cannot be told from damage), so they are
        // preallocated, which RocksDB does by default.
        Recovery::RefuseDamage => DBRecoveryMode::TolerateCorruptedTailRecords,
        Recovery::KeepPrefix => DBRecoveryMode::PointInTime,
    });
    options.set_manual_wal_flush(spec.wal_in_memory);
    // A closed WAL file that is missing, or shorter than when it was synced, is an error and not a shorter history.
    options.set_track_and_verify_wals_in_manifest(true);
    if spec.recovery == Recovery::RefuseDamage {
        options.set_max_total_wal_size(256 * MIB as u64);
    } else {
        options.set_wal_bytes_per_sync(BYTES_PER_SYNC);
        options.set_max_total_wal_size(512 * MIB as u64);
        // Only for the state: a full buffer there must not make the Raft log flush.
        options.set_write_buffer_manager(&shared.buffers);
        // RocksDB divides by the rate.
        if shared.settings.background_bytes_per_second > 0 {
            options.set_ratelimiter(
                i64::try_from(shared.settings.background_bytes_per_second).unwrap_or(i64::MAX),
                100_000, // microseconds between refills
                10,      // one in ten: how often compaction goes before flush
            );
        }
    }
    options.set_bytes_per_sync(BYTES_PER_SYNC);
    options.set_max_background_jobs(i32::try_from(shared.settings.background_jobs).unwrap_or(i32::MAX));
    if access == Access::ReadOnly {
        // Looking at a checkpoint opens the few files it reads, not all of them.
        options.set_max_open_files(64);
        options.set_skip_stats_update_on_db_open(true);
        // Without a log file of its own: looking leaves nothing behind, be it in a backup or in what a node is removing.
        let tell = |level, text: &str| {
            // Headers, which list every option, pass whatever level is asked for.
            if matches!(level, LogLevel::Error | LogLevel::Fatal) {
                tracing::warn!(text);
            }
        };
        options.set_info_logger(InfoLogger::new_callback_logger(LogLevel::Error, tell));
    }
    options.set_log_level(LogLevel::Warn);
    options.set_keep_log_file_num(4);
    options.set_max_log_file_size(8 * MIB);
    options.set_stats_dump_period_sec(0);
    options.set_stats_persist_period_sec(0);

    options
}

/// Options of a family that this release does not know: its files are left as they are.
pub(super) fn unknown_family() -> Options {
    let mut options = Options::default();
    options.set_disable_auto_compactions(true);
    options
}

/// Options of one family.
pub(super) fn family(spec: &FamilySpec, access: Access, shared: &Shared) -> Options {
    let mut options = Options::default();
    let mut table = BlockBasedOptions::default();
    table.set_block_cache(&shared.cache);
    // The filters of a large store exceed the cache, and each lookup would then read megabytes.
    table.set_cache_index_and_filter_blocks(access == Access::ReadOnly);
    table.set_cache_index_and_filter_blocks_with_high_priority(true);
    table.set_pin_l0_filter_and_index_blocks_in_cache(true);
    table.set_format_version(6);

    options.set_level_compaction_dynamic_level_bytes(true);
    // Hashed keys make each compaction of level 0 rewrite all of the next level, so that is kept about as small.
    options.set_max_bytes_for_level_base(64 * MIB as u64);
    options.set_disable_auto_compactions(!shared.settings.is_merged);
    let compressed = |kind| if shared.settings.is_compressed { kind } else { DBCompressionType::None };
    options.set_compression_type(compressed(DBCompressionType::Lz4));
    options.set_bottommost_compression_type(compressed(DBCompressionType::Zstd));
    // Filters and arenas of a table in memory take their room by its intended size, used or not. Of a small grant they
    // would take all, and then every write would be followed by a flush.
    let write_buffer = (shared.settings.write_buffer_bytes / FAMILIES_SHARE).clamp(MIB, 32 * MIB);
    options.set_write_buffer_size(write_buffer);
    if spec.personal_data {
        // A file of the last level is rewritten only if a change overlaps it.
        options.set_ttl(ERASURE_SECONDS);
    }

    match spec.tuning {
        Tuning::Log => {
            options.set_periodic_compaction_seconds(ERASURE_SECONDS);
            // Keys only grow, so files never overlap and compaction only renames them.
            options.set_bottommost_compression_type(compressed(DBCompressionType::Lz4));
            table.set_block_size(64 * 1024);
        }
        Tuning::Records => {
            table.set_block_size(16 * 1024);
            options = with(options, "bottommost_compression_opts={level=1;enabled=true}");
            // A record is found in its block by a hash: going past each one before it would miss the processor's cache.
            table.set_block_restart_interval(1);
            table.set_data_block_index_type(DataBlockIndexType::BinaryAndHash);
            table.set_bloom_filter(10.0, false);
            options.set_memtable_whole_key_filtering(true);
            options.set_memtable_prefix_bloom_ratio(0.02);
        }
        Tuning::Index => {
            // Nearly every search finds nothing: a filter must say so, in tables and in memory. It is asked for the
            // lists of an index, never for one entry. A list has few entries, so this is 10 bits or more for each.
            table.set_block_size(8 * 1024);
            table.set_bloom_filter(10.0, false);
            table.set_whole_key_filtering(false);
            table.set_optimize_filters_for_memory(true);

            options.set_memtable_prefix_bloom_ratio(0.02);
            // Hashes and ids leave little to compress, and each search reads dozens of blocks.
            options.set_bottommost_compression_type(compressed(DBCompressionType::Lz4));
        }
        Tuning::Sorted | Tuning::Queue => {
            table.set_block_size(8 * 1024);
            options.set_write_buffer_size(write_buffer.min(16 * MIB));
            options.set_bottommost_compression_type(compressed(DBCompressionType::Lz4));
            // Elsewhere a new file overlaps all others, so each flush would rewrite the whole column family.
            if spec.tuning == Tuning::Queue {
                options.add_compact_on_deletion_collector_factory(2 * DELETIONS_IN_A_RUN, DELETIONS_IN_A_RUN, 0.0);
            }
        }
        Tuning::Small => {
            table.set_block_size(4 * 1024);
            options.set_write_buffer_size(write_buffer.min(8 * MIB));
        }
    }
    if let Some(length) = spec.prefix_length {
        options.set_prefix_extractor(SliceTransform::create_fixed_prefix(length));
    }
    options.set_block_based_table_factory(&table);
    if spec.tuning == Tuning::Index && access == Access::ReadWrite {
        options = with(options, KEPT_IN_CACHE);
    }

    options
}
