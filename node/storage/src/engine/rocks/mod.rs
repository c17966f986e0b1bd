//! The RocksDB engine. Only the `rocks*` modules use the RocksDB crate.

#[cfg(test)]
mod loss_tests;
mod options;
mod snapshot;
mod synced;
mod upkeep;
mod wal;

use std::{
    fs::{File, TryLockError},
    path::{Path, PathBuf},
    sync::{
        Arc, Weak,
        atomic::{AtomicBool, Ordering},
    },
};

use parking_lot::{Mutex, RwLock};
use rocksdb::{
    ColumnFamily, ColumnFamilyDescriptor, DB, ErrorKind, Options, WriteOptions, checkpoint::Checkpoint, properties,
};

pub use self::options::RocksSettings;
use self::{
    snapshot::{IdleIterators, RocksSnapshot},
    synced::Synced,
    upkeep::Upkeep,
};
use super::{
    Access, Change, Engine, EngineError, EngineFigures, EngineSnapshot, EngineSpec, Engines, FamilyIndex, FamilySpec,
    Recovery, SYNCED_FILE, WriteBatch, prefix_filter::PrefixFilter,
};

/// RocksDB's own family: it always exists, and nothing of ours is in it.
const DEFAULT_FAMILY: &str = "default";

/// Opens RocksDB databases that share one block cache and one bound on write buffers.
pub struct RocksEngines {
    shared: options::Shared,
}

impl RocksEngines {
    /// With what the machine grants.
    pub fn new(settings: RocksSettings) -> Self {
        Self { shared: options::Shared::new(settings) }
    }

    fn open_rocks(&self, path: &Path, spec: &EngineSpec, access: Access) -> Result<RocksEngine, EngineError> {
        let mut options = options::database(spec, access, &self.shared);
        // RocksDB's own lock comes too late: the files that are repaired here may be another process's.
        let lock = match access {
            Access::ReadWrite => {
                std::fs::create_dir_all(path).map_err(|error| EngineError::from_io(path, &error))?;
                Some(lock_directory(path)?)
            }
            Access::ReadOnly if !path.join("CURRENT").exists() => return Err(EngineError::NotFound(path.into())),
            Access::ReadOnly => None,
        };
        check_log_files(path, spec.recovery, access)?;
        // Fails where there is no database yet, or a corrupt one, which opening reports.
        let found = DB::list_cf(&options, path).unwrap_or_default();
        let is_known = |name: &str| name == DEFAULT_FAMILY || spec.families.iter().any(|family| family.name == name);
        let unknown_families: Vec<String> = found.iter().filter(|name| !is_known(name)).cloned().collect();
        let is_opened = |family: &&FamilySpec| {
            access == Access::ReadWrite || found.is_empty() || found.iter().any(|name| name == family.name)
        };
        let families = || {
            spec.families
                .iter()
                .filter(&is_opened)
                .map(|family| ColumnFamilyDescriptor::new(family.name, options::family(family, access, &self.shared)))
                .chain(unknown_families.iter().map(|name| ColumnFamilyDescriptor::new(name, options::unknown_family())))
                .chain([ColumnFamilyDescriptor::new(DEFAULT_FAMILY, Options::default())])
        };
        let opened = match access {
            Access::ReadWrite => {
                if path.join("CURRENT").exists() && !synced::has_file(path, "log")? {
                    // Before RocksDB changes anything, so that putting the files back still helps.
                    let is_log = spec.recovery == Recovery::RefuseDamage;
                    if path.join(SYNCED_FILE).exists() || is_log && synced::has_file(path, "sst")? {
                        return Err(synced::wal_missing(path));
                    }
                    // A checkpoint may have no WAL file. The check for holes needs one, and opening creates it.
                    DB::open_cf_descriptors(&options, path, families()).map_err(|error| open_error(path, &error))?;
                }
                if spec.recovery == Recovery::KeepPrefix {
                    options = options::stopping_at_holes(options);
                }
                DB::open_cf_descriptors(&options, path, families())
            }
            Access::ReadOnly => DB::open_cf_descriptors_read_only(&options, path, families(), false),
        };
        let mut db = opened.map_err(|error| open_error(path, &error))?;
        let (retired, unknown_families): (Vec<_>, _) =
            unknown_families.into_iter().partition(|name| spec.retired.contains(&name.as_str()));
        if access == Access::ReadWrite {
            retired.iter().try_for_each(|name| db.drop_cf(name)).map_err(|error| open_error(path, &error))?;
        }
        let synced = (access == Access::ReadWrite).then(|| Synced::open(path, db.latest_sequence_number()));
        let is_filtered =
            access == Access::ReadWrite && spec.families.iter().any(|family| family.prefix_length.is_some());
        let core = Arc::new(Core {
            filter: RwLock::new(PrefixFilter::new(&spec.families, 0).into()),
            next_filter: Mutex::default(),
            cache_bytes: (self.shared.settings.block_cache_bytes + self.shared.settings.write_buffer_bytes) as u64,
            idle_iterators: Mutex::default(),
            synced: synced.transpose()?,
            db,
            name: spec.name,
            path: path.to_path_buf(),
            families: spec.families.clone(),
            unknown_families,
            access,
            closed: AtomicBool::new(false),
            _lock: lock,
        });
        let upkeep = is_filtered.then(|| Upkeep::start(&core, self.shared.settings.block_cache_bytes)).flatten();
        Ok(RocksEngine { upkeep: Mutex::new(upkeep), core })
    }
}

impl Engines for RocksEngines {
    fn open(&self, path: &Path, spec: &EngineSpec, access: Access) -> Result<Arc<dyn Engine>, EngineError> {
        let engine = self.open_rocks(path, spec, access)?;
        #[cfg(all(test, target_env = "gnu"))]
        crate::testing::skip_exit_handlers();
        Ok(Arc::new(engine))
    }

    fn lock(&self, path: &Path) -> Result<Box<dyn Send>, EngineError> {
        Ok(Box::new(lock_directory(path)?))
    }

    fn is_immutable(&self, file_name: &str) -> bool {
        file_name.ends_with(".sst") || file_name.ends_with(".blob")
    }

    fn is_content(&self, file_name: &str) -> bool {
        file_name != "LOCK" && file_name != SYNCED_FILE && !file_name.starts_with("LOG")
    }
}

struct Core {
    cache_bytes: u64,
    pub db: DB,
    /// Locked while a snapshot is taken, so that the snapshot's filter has all its keys.
    filter: RwLock<Arc<PrefixFilter>>,
    /// The filter that is being filled. Locked during each write.
    next_filter: Mutex<Option<Arc<PrefixFilter>>>,
    /// The snapshots that have idle iterators. `None` until the upkeep thread is ready to drop them.
    idle_iterators: Mutex<Option<Vec<Weak<IdleIterators>>>>,
    name: &'static str,
    path: PathBuf,
    pub families: Vec<FamilySpec>,
    unknown_families: Vec<String>,
    access: Access,
    /// `None` in a read-only database.
    synced: Option<Synced>,
    closed: AtomicBool,
    /// Given up after the database is closed: fields are dropped in their order.
    _lock: Option<File>,
}

impl Core {
    pub fn family(&self, index: FamilyIndex) -> &ColumnFamily {
        // A read-only database of an older layout may lack the family. The default family is always empty.
        let handle = self.db.cf_handle(self.families[index].name).or_else(|| self.db.cf_handle(DEFAULT_FAMILY));
        handle.expect("the default family is always opened")
    }

    pub fn error(&self, error: &rocksdb::Error) -> EngineError {
        let place = format!("{} database {}", self.name, self.path.display());
        let reason = error.to_string();
        if let Some(shortage) = EngineError::of_shortage(&place, &reason) {
            return shortage;
        }
        match error.kind() {
            ErrorKind::Corruption => EngineError::Corrupt { what: reason, place },
            ErrorKind::ShutdownInProgress => EngineError::Closed(place),
            ErrorKind::Busy | ErrorKind::TryAgain | ErrorKind::Incomplete | ErrorKind::TimedOut => {
                EngineError::Busy(reason)
            }
            _ => EngineError::Io { place, reason },
        }
    }

    fn sync(&self) -> Result<(), EngineError> {
        let sequence = self.db.latest_sequence_number();
        self.db.flush_wal(true).map_err(|error| self.error(&error))?;
        // The data is durable whether or not the mark can be written.
        if let Some(Err(error)) = self.synced.as_ref().map(|synced| synced.note(sequence)) {
            tracing::warn!(path = %self.path.display(), %error, "failed to record the last synced write");
        }
        Ok(())
    }

    /// 0 if RocksDB cannot report it.
    pub fn property(&self, family: FamilyIndex, name: &properties::PropName) -> u64 {
        self.db.property_int_value_cf(self.family(family), name).ok().flatten().unwrap_or(0)
    }

    fn number(&self, name: &properties::PropName) -> u64 {
        (0..self.families.len()).map(|family| self.property(family, name)).sum()
    }

    /// Registers `idle` for the next [`Self::drop_idle_iterators`]. False if nothing calls that yet.
    pub fn expire_later(&self, idle: &Arc<IdleIterators>) -> bool {
        self.idle_iterators.lock().as_mut().map(|all| all.push(Arc::downgrade(idle))).is_some()
    }

    /// An iterator pins the memtables and SST files that it began with, including erased data.
    pub fn drop_idle_iterators(&self) {
        let all = self.idle_iterators.lock().replace(Vec::new());
        for idle in all.iter().flatten().filter_map(Weak::upgrade) {
            *idle.lock() = Vec::new();
        }
    }
}

struct RocksEngine {
    upkeep: Mutex<Option<Upkeep>>,
    pub core: Arc<Core>,
}

impl RocksEngine {
    fn core(&self) -> Result<&Core, EngineError> {
        if self.core.closed.load(Ordering::Acquire) {
            return Err(EngineError::Closed(self.core.path.display().to_string()));
        }
        Ok(&self.core)
    }

    fn writable(&self) -> Result<&Core, EngineError> {
        match self.core.access {
            Access::ReadWrite => self.core(),
            Access::ReadOnly => Err(EngineError::Closed(self.core.path.display().to_string())),
        }
    }
}

impl Engine for RocksEngine {
    fn write(&self, batch: WriteBatch) -> Result<(), EngineError> {
        let core = self.writable()?;
        let families: Vec<_> = (0..core.families.len()).map(|index| core.family(index)).collect();
        let mut native = rocksdb::WriteBatch::with_capacity_bytes(batch.size_bytes());
        let next_filter = core.next_filter.lock();
        let filter = core.filter.read().clone();
        for change in &batch.changes {
            match change {
                Change::Put(family, key, value) => {
                    next_filter.iter().chain([&filter]).for_each(|filter| filter.add(*family, key));
                    native.put_cf(families[*family], key, value);
                }
                Change::Delete(family, key) => native.delete_cf(families[*family], key),
                Change::DeleteRange(family, from, to) => native.delete_range_cf(families[*family], from, to),
            }
        }
        core.db.write_opt(native, &WriteOptions::default()).map_err(|error| core.error(&error))
    }

    fn cache_bytes(&self) -> u64 {
        self.core.cache_bytes
    }

    fn flush_wal(&self, sync: bool) -> Result<(), EngineError> {
        let core = self.writable()?;
        if sync { core.sync() } else { core.db.flush_wal(false).map_err(|error| core.error(&error)) }
    }

    fn get(&self, family: FamilyIndex, key: &[u8]) -> Result<Option<Vec<u8>>, EngineError> {
        let core = self.core()?;
        core.db.get_cf(core.family(family), key).map_err(|error| core.error(&error))
    }

    fn snapshot(&self) -> Result<Arc<dyn EngineSnapshot>, EngineError> {
        self.core()?;
        Ok(Arc::new(RocksSnapshot::new(self.core.clone())))
    }

    fn checkpoint(&self, path: &Path) -> Result<(), EngineError> {
        let core = self.writable()?;
        Checkpoint::new(&core.db)
            .and_then(|checkpoint| checkpoint.create_checkpoint(path))
            .map_err(|error| core.error(&error))
    }

    fn compact(&self, family: FamilyIndex, from: Option<&[u8]>, to: Option<&[u8]>) -> Result<(), EngineError> {
        let core = self.writable()?;
        core.db.compact_range_cf(core.family(family), from, to);
        Ok(())
    }

    fn unknown_families(&self) -> Vec<String> {
        self.core.unknown_families.clone()
    }

    fn figures(&self) -> EngineFigures {
        let core = &self.core;
        EngineFigures {
            disk_bytes: core.number(properties::TOTAL_SST_FILES_SIZE),
            compaction_pending_bytes: core.number(properties::ESTIMATE_PENDING_COMPACTION_BYTES),
            background_errors: core.db.property_int_value(properties::BACKGROUND_ERRORS).ok().flatten().unwrap_or(0),
        }
    }

    fn close(&self) -> Result<(), EngineError> {
        if self.core.closed.swap(true, Ordering::AcqRel) {
            return Ok(());
        }
        let flushed = match self.core.access {
            Access::ReadWrite => self.core.sync(),
            Access::ReadOnly => Ok(()),
        };
        self.core.db.cancel_all_background_work(true);
        // After the cancellation, which wakes the thread if it waits to flush.
        drop(self.upkeep.lock().take());
        flushed
    }
}

/// Keeps others from opening `path` for writing, in this process too, as long as the handle lives.
fn lock_directory(path: &Path) -> Result<File, EngineError> {
    let directory = File::open(path).map_err(|error| EngineError::from_io(path, &error))?;
    match directory.try_lock() {
        Ok(()) => Ok(directory),
        Err(TryLockError::WouldBlock) => Err(EngineError::InUse(path.to_path_buf())),
        Err(TryLockError::Error(error)) => Err(EngineError::from_io(path, &error)),
    }
}

/// Checks the write-ahead log and the MANIFEST before RocksDB reads them, and truncates a tail that was never synced.
fn check_log_files(path: &Path, recovery: Recovery, access: Access) -> Result<(), EngineError> {
    let io = |error: std::io::Error| EngineError::from_io(path, &error);
    let manifest = std::fs::read_to_string(path.join("CURRENT")).ok().map(|name| path.join(name.trim_end()));
    for entry in std::fs::read_dir(path).map_err(io)? {
        let file = entry.map_err(io)?.path();
        let is_manifest = manifest.as_ref() == Some(&file);
        if !is_manifest && file.extension().is_none_or(|extension| extension != "log") {
            continue;
        }
        let corrupt = |wal::Damage { at, what }| EngineError::Corrupt {
            what: format!("{what} at byte {at}"),
            place: file.display().to_string(),
        };
        let opened = match File::open(&file) {
            // Another process has the database open, and has deleted the file.
            Err(error) if access == Access::ReadOnly && error.kind() == std::io::ErrorKind::NotFound => continue,
            opened => opened.map_err(io)?,
        };
        wal::check_types(opened).map_err(io)?.map_err(corrupt)?;
        if access == Access::ReadOnly || !is_manifest && recovery != Recovery::RefuseDamage {
            continue;
        }
        let bytes = std::fs::read(&file).map_err(io)?;
        let whole = match wal::whole_bytes(&bytes) {
            // RocksDB refuses other damage in a MANIFEST.
            Err(_) if is_manifest => continue,
            whole => whole.map_err(corrupt)?,
        };
        if whole < bytes.len() {
            tracing::warn!(
                file = %file.display(),
                at = whole,
                bytes = bytes.len() - whole,
                "truncated an incomplete write at the end of a RocksDB log file"
            );
            let open = File::options().write(true).open(&file).map_err(io)?;
            open.set_len(whole as u64).and_then(|()| open.sync_all()).map_err(io)?;
        }
    }
    Ok(())
}

fn open_error(path: &Path, error: &rocksdb::Error) -> EngineError {
    let reason = error.to_string();
    let place = path.display().to_string();
    if let Some(shortage) = EngineError::of_shortage(&place, &reason) {
        return shortage;
    }
    match error.kind() {
        _ if reason.contains("While lock file") || reason.contains("lock hold by current process") => {
            EngineError::InUse(path.to_path_buf())
        }
        _ if ["Permission denied", "Read-only file system", "Not a directory"]
            .iter()
            .any(|text| reason.contains(text)) =>
        {
            EngineError::NotWritable { path: path.to_path_buf(), reason }
        }
        // It is there, and a file that it names is not.
        _ if reason.contains("No such file or directory") => EngineError::Corrupt { what: reason, place },
        ErrorKind::Corruption => EngineError::Corrupt { what: reason, place },
        ErrorKind::InvalidArgument => EngineError::OtherVersion { path: path.to_path_buf(), reason },
        _ => EngineError::Io { place, reason },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{engine::Tuning, log, state};

    /// The options that RocksDB itself says it runs with.
    fn options_on_disk(spec: &EngineSpec) -> String {
        let root = tempfile::tempdir().unwrap();
        let engines = RocksEngines::new(RocksSettings::default());
        drop(engines.open(root.path(), spec, Access::ReadWrite).unwrap());
        let mut files: Vec<_> = std::fs::read_dir(root.path()).unwrap().map(|entry| entry.unwrap().path()).collect();
        files.sort();
        files.retain(|path| path.file_name().unwrap().to_str().unwrap().starts_with("OPTIONS-"));
        std::fs::read_to_string(files.pop().unwrap()).unwrap()
    }

    fn family<'a>(options: &'a str, name: &str) -> &'a str {
        let begin = options.find(&format!("[CFOptions \"{name}\"]")).unwrap();
        let rest = &options[begin..];
        &rest[..rest[1..].find("[CFOptions").unwrap_or(rest.len() - 1)]
    }

    #[test]
    fn the_log_never_forgives_damage_and_is_synced_in_groups() {
        let options = options_on_disk(&log::spec());
        for line in [
            "wal_recovery_mode=kTolerateCorruptedTailRecords",
            "manual_wal_flush=true",
            "track_and_verify_wals_in_manifest=true",
            // What a killed process had not synced is synced before it counts: by the flush that ends the recovery.
            "avoid_flush_during_recovery=false",
        ] {
            assert!(options.contains(line), "{line}");
        }
        assert!(family(&options, "entries").contains("periodic_compaction_seconds=86400"));
    }

    /// What ext4 leaves when the power goes while a record is written: its length, its first block, and zeros.
    fn lose_the_end_of(file: &Path, bytes: usize) {
        let mut content = std::fs::read(file).unwrap();
        let lost_from = (content.len() - bytes).next_multiple_of(512);
        assert!(lost_from < content.len(), "{}", file.display());
        content[lost_from..].fill(0);
        std::fs::write(file, content).unwrap();
    }

    #[test]
    fn a_log_whose_last_write_has_its_length_and_not_its_content_opens_without_it() {
        let root = tempfile::tempdir().unwrap();
        let open = || RocksEngines::new(RocksSettings::default()).open(root.path(), &log::spec(), Access::ReadWrite);
        let engine = open().unwrap();
        for (key, length, is_synced) in [(b"1", 100, true), (b"2", 5000, false)] {
            let mut batch = WriteBatch::default();
            batch.put(0, *key, vec![7; length]);
            engine.write(batch).unwrap();
            engine.flush_wal(is_synced).unwrap();
        }
        drop(engine);
        let newest = |is: &dyn Fn(&str) -> bool| {
            let files = std::fs::read_dir(root.path()).unwrap().map(|entry| entry.unwrap().path());
            files.filter(|path| is(path.file_name().unwrap().to_str().unwrap())).max().unwrap()
        };
        lose_the_end_of(&newest(&|name| name.ends_with(".log")), 4500);
        let manifest = newest(&|name| name.starts_with("MANIFEST-"));
        let mut longer = std::fs::read(&manifest).unwrap();
        // A record of 3,000 bytes, with any checksum.
        longer.extend([&[1, 2, 3, 4, 0xb8, 0x0b, 1], &[9; 3000][..]].concat());
        std::fs::write(&manifest, longer).unwrap();
        lose_the_end_of(&manifest, 2000);
        let engine = open().unwrap();
        let view = engine.snapshot().unwrap();
        assert_eq!(view.get(0, b"1").unwrap().map(|value| value.len()), Some(100));
        assert!(view.get(0, b"2").unwrap().is_none());
    }

    #[test]
    fn a_log_that_is_being_written_to_is_not_mended_by_whoever_comes_second() {
        let root = tempfile::tempdir().unwrap();
        let open = || RocksEngines::new(RocksSettings::default()).open(root.path(), &log::spec(), Access::ReadWrite);
        let first = open().unwrap();
        // A write of the first that is half in its file.
        let half = root.path().join("999999.log");
        std::fs::write(&half, [9, 9, 9, 9, 100, 0, 1, 7]).unwrap();
        assert!(matches!(open(), Err(EngineError::InUse(_))));
        assert_eq!(std::fs::metadata(&half).unwrap().len(), 8);
        std::fs::remove_file(half).unwrap();
        drop(first);
        open().unwrap();
    }

    #[test]
    fn the_state_spares_the_logs_disk_and_forgets_within_a_day() {
        let spec = state::spec();
        let options = options_on_disk(&spec);
        for line in [
            "manual_wal_flush=false",
            "wal_bytes_per_sync=524288",
            "bytes_per_sync=524288",
            "max_manifest_file_size=4096",
            "max_manifest_space_amp_pct=0",
        ] {
            assert!(options.contains(line), "{line}");
        }
        for FamilySpec { name, prefix_length, personal_data, tuning } in &spec.families {
            let options = family(&options, name);
            assert!(options.contains("compression=kLZ4Compression"), "{name}");
            // What searches read by the dozen is to be opened fast.
            let at_the_bottom = if matches!(tuning, Tuning::Index | Tuning::Sorted | Tuning::Queue) {
                "kLZ4Compression"
            } else {
                "kZSTD"
            };
            assert!(options.contains(&format!("bottommost_compression={at_the_bottom}")), "{name}");
            let is_kept_in_cache = options.contains("prepopulate_block_cache=kFlushAndCompaction");
            assert_eq!(is_kept_in_cache, *tuning == Tuning::Index, "{name}");
            // The other options of its tables stay.
            assert_eq!(
                options.contains("block_size=8192"),
                matches!(tuning, Tuning::Index | Tuning::Sorted | Tuning::Queue),
                "{name}"
            );
            assert!(options.contains("cache_index_and_filter_blocks=false"), "{name}");

            assert_eq!(options.contains("CompactOnDeletion"), ["changes", "expiry"].contains(name), "{name}");
            assert_eq!(options.contains("ttl=86400"), *personal_data, "{name}");
            let extractor = prefix_length.map(|length| format!("prefix_extractor=rocksdb.FixedPrefix.{length}"));
            assert!(options.contains(extractor.as_deref().unwrap_or("prefix_extractor=nullptr")), "{name}");
        }
    }

    #[test]
    fn a_deleted_value_leaves_the_disk_by_age_and_files_without_a_change_stay() {
        let (root, family) =
            (tempfile::tempdir().unwrap(), state::family_index(alert_core::state::family::Family::Alerts));
        let engines = RocksEngines::new(RocksSettings { is_compressed: false, ..RocksSettings::default() });
        let engine = engines.open_rocks(root.path(), &state::spec(), Access::ReadWrite).unwrap();
        let (db, handle) = (&engine.core.db, engine.core.family(family));
        let write = |change| {
            engine.write(WriteBatch { changes: vec![change] }).unwrap();
            db.flush_cf(handle).unwrap();
        };
        for key in [&b"kept"[..], b"secret-key"] {
            write(Change::Put(family, key.into(), [key, b"'s value"].concat()));
            engine.compact(family, Some(key), Some(key)).unwrap();
        }
        let kept =
            || db.live_files().unwrap().into_iter().find(|it| it.end_key.as_deref() == Some(b"kept")).unwrap().name;
        let (before, is_on_disk) = (kept(), || crate::testing::holds_bytes(root.path(), b"secret-key"));
        write(Change::Delete(family, b"secret-key".into()));
        assert!(is_on_disk());
        upkeep::tests::wait_until(|| {
            db.set_options_cf(handle, &[("ttl", "1")]).unwrap();
            // As the hourly tick does, this changes the manifest.
            db.put(b"tick", b"").and_then(|()| db.flush()).unwrap();
            !is_on_disk()
        });
        assert_eq!(kept(), before);
    }

    #[test]
    fn background_writes_are_limited_unless_the_limit_is_zero() {
        // RocksDB's log says with what it was opened.
        let limiter = |background_bytes_per_second| {
            let root = tempfile::tempdir().unwrap();
            let engines = RocksEngines::new(RocksSettings { background_bytes_per_second, ..RocksSettings::default() });
            drop(engines.open(root.path(), &state::spec(), Access::ReadWrite).unwrap());
            let log = std::fs::read_to_string(root.path().join("LOG")).unwrap();
            log.lines().find_map(|line| line.split_once("Options.rate_limiter: ")).unwrap().1.to_owned()
        };
        assert_eq!(limiter(0), "(nil)");
        assert!(limiter(1024 * 1024).starts_with("0x"));
    }
}
