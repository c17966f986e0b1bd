//! `alertd restore --identity`: decrypts a backup from a store into a temporary directory, and restores from there.

use std::{
    collections::BTreeSet,
    fs, io,
    os::unix::fs::{DirBuilderExt, MetadataExt},
    path::{Path, PathBuf},
};

use alert_backup::{ERASURES, Error, Plan, Segment, limits::TRANSFERS_MAX};
use alert_cluster_config::NodeConfig;
use alert_runtime::seam::{FileSystem, RealFiles};
use alert_storage::{backup::Replay, data_directory::clear_unfinished, limits::DISK_RESERVE_BYTES};
use futures::{StreamExt, stream};
use tokio::signal::unix::{Signal, SignalKind, signal};

use super::selection::{MAY_COME_BACK, Selection, Signatures, Until};

/// The name of the temporary directory. It is fixed, so that the next restore removes what a killed one left.
const STAGING: &str = "alertd-restore.tmp";
/// The directory beside it for encrypted downloads. It outlives a failed download, so that the next one resumes.
const CACHE: &str = "alertd-restore.cache";
/// How often an interrupted restore tries to delete its decrypted files.
const REMOVALS_MAX: usize = 100;

/// The options of a restore from a store.
#[derive(Clone, Default, clap::Args)]
#[group(skip)]
pub struct Options {
    /// A file with the age secret key of an encrypted backup; --from then names a store. May be repeated.
    #[arg(long, value_name = "FILE")]
    pub identity: Vec<PathBuf>,
    /// The id of the backup in the store; default: the newest. Without --until, alerts get its content.
    #[arg(long, value_name = "ID", requires = "identity")]
    pub backup: Option<String>,
    /// Return the content of alerts to this time, such as 2026-08-04T09:30:00Z, or replay the log to its 'end'. All
    /// other later changes still apply.
    #[arg(long, value_name = "TIME", requires = "identity")]
    pub until: Option<Until>,
    /// Which backups to trust.
    #[arg(long, value_enum, default_value_t, requires = "identity")]
    pub signatures: Signatures,
    /// Where the decrypted backup is kept during the restore, on an encrypted disk; default: the parent of the state
    /// directory, if that is on the same file system.
    #[arg(long, value_name = "DIRECTORY", requires = "identity")]
    pub work_directory: Option<PathBuf>,
    /// A signal deletes the whole work directory.
    #[arg(skip)]
    pub is_work_directory_temporary: bool,
}

/// A decrypted backup. Its files are deleted when this value is dropped.
pub struct Staged {
    root: PathBuf,
    /// The backup's id.
    pub id: String,
    /// The backup directory.
    pub backup: PathBuf,
    /// The erasure lists of newer backups.
    pub erasures: Vec<PathBuf>,
    pub replay: Replay,
}

impl Drop for Staged {
    fn drop(&mut self) {
        if let Err(error) = remove(&self.root) {
            eprintln!("alertd: delete the decrypted backup by hand: {error}");
        }
    }
}

/// Listens for SIGINT and SIGTERM.
struct Stop {
    interrupt: Signal,
    terminate: Signal,
}

impl Stop {
    fn listen() -> io::Result<Self> {
        Ok(Self { interrupt: signal(SignalKind::interrupt())?, terminate: signal(SignalKind::terminate())? })
    }

    async fn requested(&mut self) {
        tokio::select! {
            _ = self.interrupt.recv() => {}
            _ = self.terminate.recv() => {}
        }
    }

    /// From now on, a signal deletes `root` and ends the process. It needs a thread, because the restore blocks.
    #[allow(unsafe_code, reason = "`process::exit` would run RocksDB's static destructors under its running threads")]
    fn exit_when_requested(mut self, root: PathBuf) -> io::Result<()> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        std::thread::spawn(move || {
            runtime.block_on(self.requested());
            eprintln!("alertd: the restore was interrupted; run it again");
            // A rehearsal goes on creating files in `root` meanwhile.
            if let Err(error) = (1..REMOVALS_MAX).fold(remove(&root), |last, _| last.or_else(|_| remove(&root))) {
                eprintln!("alertd: delete the decrypted backup by hand: {error}");
            }
            // SAFETY: `_exit` has no preconditions.
            unsafe { libc::_exit(1) }
        });
        Ok(())
    }
}

/// Downloads and decrypts a backup, its log and the newest erasure lists. `has_erasures` says that the operator gave a list.
/// For the rest of the process, SIGINT and SIGTERM delete the decrypted files before it exits.
pub async fn stage(
    config: &NodeConfig,
    selection: Selection,
    options: &Options,
    has_erasures: bool,
    erased_may_come_back: bool,
) -> Result<Staged, Error> {
    let failed = |error: io::Error| Error::Io(format!("failed to install a signal handler: {error}"));
    let mut stop = Stop::listen().map_err(failed)?;
    // Dropping the download deletes its files.
    let staged = tokio::select! {
        staged = download(config, selection, options, has_erasures, erased_may_come_back) => staged?,
        () = stop.requested() => return Err(Error::Unavailable("the restore was interrupted".into())),
    };
    let temporary = options.work_directory.as_ref().filter(|_| options.is_work_directory_temporary);
    stop.exit_when_requested(temporary.unwrap_or(&staged.root).clone()).map_err(failed)?;
    Ok(staged)
}

async fn download(
    config: &NodeConfig,
    mut from: Selection,
    options: &Options,
    has_erasures: bool,
    erased_may_come_back: bool,
) -> Result<Staged, Error> {
    if !has_erasures && !erased_may_come_back {
        from.check_erasures()?;
    }
    let root = staging_directory(config, options)?;
    let cache = root.with_file_name(CACHE);
    from.store = from.store.with_cache(cache.clone());
    remove(&root)?;
    fs::DirBuilder::new().recursive(true).mode(0o700).create(&root).map_err(Error::io(&root))?;
    let id = from.index.id.clone();
    let mut staged = Staged { id, backup: root.join("backup"), erasures: Vec::new(), replay: Replay::default(), root };
    let cached = from.store.is_cached().then_some(cache.as_path());
    check_space(from.index.size_bytes(), &staged.root, cached, &config.storage.state_directory)?;
    let mut problems = from.catalogue.unreadable.clone();
    let newer_cold = from.catalogue.cold.iter().filter(|it| it.taken_ms >= from.index.taken_ms);
    problems.extend(newer_cold.map(|it| it.problem.clone()));
    problems.extend(staged.add_erasure_lists(&from).await?);
    problems.extend(staged.add_log(&from).await?);
    if let Some(problem) = problems.first().filter(|_| !erased_may_come_back) {
        return Err(Error::Corrupt(format!("a newer erasure list cannot be read ({problem}): {MAY_COME_BACK}")));
    }
    from.store.extract(&from.index, &from.identities, &staged.backup, |_| true).await.map_err(|error| match error {
        Error::Corrupt(problem) => Error::Corrupt(format!(
            "{problem}; restore an older backup of the same epoch with '--backup ID --until end'"
        )),
        other => other,
    })?;
    remove(&cache).map(|()| staged)
}

impl Staged {
    /// Decrypts the lists of newer backups, and returns why any cannot be read.
    async fn add_erasure_lists(&mut self, from: &Selection) -> Result<Vec<String>, Error> {
        let (mut epochs, mut problems) = (BTreeSet::new(), Vec::new());
        // A list contains all earlier lists of its epoch, so the newest readable one of each epoch is enough.
        for newer in from.catalogue.backups.iter().rev().filter(|other| other.state_ms > from.index.state_ms) {
            if epochs.contains(&newer.epoch) {
                continue;
            }
            let directory = self.root.join("erasures").join(&newer.id);
            let extracted = from.store.extract(newer, &from.identities, &directory, |name| name == ERASURES).await;
            match from.check_signature(newer).and(extracted) {
                Ok(()) => {
                    epochs.insert(newer.epoch);
                    self.erasures.push(directory);
                }
                Err(Error::Corrupt(problem) | Error::Invalid(problem)) => problems.push(problem),
                Err(error) => return Err(error),
            }
        }
        Ok(problems)
    }

    /// Decrypts the log after the backup, and that of every epoch that ran later. Returns the holes that hide erasures.
    async fn add_log(&mut self, from: &Selection) -> Result<Vec<String>, Error> {
        let (index, mut holes) = (&from.index, Vec::new());
        let Plan { segments, shipped, complete_ms, .. } = from.store.plan(index, from.position(index.epoch)).await?;
        let mut check = |epoch: u64, intact: &[Segment], base_index: u64, shipped: u64| {
            let newest = from.catalogue.backups.iter().rfind(|other| other.epoch == epoch);
            let reach = Segment::reach(intact, newest.map_or(base_index, |newest| newest.log_index));
            holes.extend((reach < shipped).then(|| format!("the log of epoch {epoch} has a hole after entry {reach}")));
        };
        let (intact, files) = self.decrypt(from, segments).await?;
        check(index.epoch, &intact, index.log_index, shipped);
        let reach = Segment::reach(&intact, index.log_index);
        self.replay.is_complete = reach >= shipped && from.position(index.epoch).is_some();
        self.replay.complete_ms =
            if reach >= shipped && from.until.is_some() { complete_ms } else { index.complete_ms() };
        match from.until {
            Some(_) => self.replay.segments = files,
            None => self.replay.later_segments = files,
        }
        if let Some(Until::Time(until_ms)) = from.until {
            (self.replay.until_ms, self.replay.complete_ms) = (Some(until_ms), self.replay.complete_ms.min(until_ms));
        }
        if reach < shipped && from.until.is_some() {
            eprintln!("alertd: warning: the log has a hole, so entries {} to {shipped} cannot be replayed", reach + 1);
        }
        for other in from.positions.values().filter(|it| it.epoch != index.epoch && it.written_ms > index.taken_ms) {
            let (intact, files) = self.decrypt(from, from.store.segments(other.epoch, 0).await?).await?;
            check(other.epoch, &intact, other.base_index, other.last_index);
            self.replay.is_complete &= Segment::reach(&intact, other.base_index) >= other.last_index;
            self.replay.other_epochs.push(files);
        }
        let backups = from.catalogue.backups.iter().map(|index| index.epoch);
        self.replay.highest_epoch = backups.chain(from.positions.keys().copied()).fold(0, u64::max);
        Ok(holes)
    }

    /// Returns the segments that are not corrupt, and their files.
    async fn decrypt(&self, from: &Selection, segments: Vec<Segment>) -> Result<(Vec<Segment>, Vec<PathBuf>), Error> {
        let read = async |it: Segment| (from.store.read_segment(&it, &from.identities, from.key.as_ref()).await, it);
        let (mut reads, mut intact) = (stream::iter(segments).map(read).buffered(4 * TRANSFERS_MAX), Vec::new());
        while let Some((content, segment)) = reads.next().await {
            if let Err(Error::Corrupt(problem)) = &content {
                eprintln!("alertd: warning: {problem}");
                continue;
            }
            let path = self.root.join(segment.name.replace('/', "-")).with_extension("");
            fs::write(&path, content?).map_err(Error::io(&path))?;
            intact.push((segment, path));
        }
        Ok(intact.into_iter().unzip())
    }
}

/// The path of the temporary directory.
pub(crate) fn staging_directory(config: &NodeConfig, options: &Options) -> Result<PathBuf, Error> {
    let storage = &config.storage;
    let parent = options.work_directory.as_deref().or(storage.state_directory.parent());
    let root = parent.unwrap_or(Path::new(".")).join(STAGING);
    for directory in [&storage.log_directory, &storage.state_directory, &storage.audit_directory] {
        if root.starts_with(directory) || directory.starts_with(&root) {
            return Err(Error::Invalid(format!("--work-directory must be outside {}", directory.display())));
        }
    }
    let state = &storage.state_directory;
    if options.work_directory.is_none() && parent.is_some_and(|parent| on_different_devices(parent, state)) {
        return Err(Error::Invalid(format!(
            "the parent of {} is on another file system, which may not be encrypted: pass --work-directory with a \
             directory on an encrypted disk",
            state.display()
        )));
    }
    Ok(root)
}

/// Fails unless a backup of `size_bytes` fits in each directory. `work` and `state` share files on one file system.
fn check_space(size_bytes: u64, work: &Path, cache: Option<&Path>, state: &Path) -> Result<(), Error> {
    let held = |cache| RealFiles.list(cache).unwrap_or_default().iter().map(|file| file.size_bytes).sum();
    let to_cache = cache.map_or(0, |cache| size_bytes.saturating_sub(held(cache)));
    clear_unfinished(&RealFiles, state).map_err(|error| Error::Invalid(error.to_string()))?;
    let state = state.ancestors().find(|path| path.exists()).unwrap_or(Path::new("."));
    for (directory, bytes) in [(work, size_bytes + to_cache), (state, size_bytes)] {
        let (needed, free) =
            (bytes + DISK_RESERVE_BYTES, RealFiles.free_bytes(directory).map_err(Error::io(directory))?);
        if free < needed {
            let (directory, needed, free) = (directory.display(), needed >> 20, free >> 20);
            return Err(Error::Io(format!("the restore needs {needed} MiB in {directory}, which has {free} MiB free")));
        }
    }
    Ok(())
}

/// False if one is missing: a state directory is then created on the file system of its parent.
fn on_different_devices(one: &Path, other: &Path) -> bool {
    let device = |path: &Path| fs::metadata(path).ok().map(|facts| facts.dev());
    device(one).zip(device(other)).is_some_and(|(one, other)| one != other)
}

fn remove(directory: &Path) -> Result<(), Error> {
    RealFiles.remove_directory(directory).map_err(Error::io(directory))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_needs_its_size_once_and_once_more_for_a_download() {
        let directory = tempfile::tempdir().unwrap();
        let (work, absent) = (directory.path(), directory.path().join("absent"));
        let size_bytes = RealFiles.free_bytes(work).unwrap() / 10 * 7;
        check_space(size_bytes, work, None, &absent).unwrap();
        assert!(check_space(size_bytes, work, Some(&absent), &absent).unwrap_err().to_string().contains("MiB free"));
        assert!(check_space(1, work, None, Path::new("/proc/absent")).is_err());
    }

    #[test]
    fn only_the_files_of_a_failed_restore_are_deleted_to_make_space() {
        let directory = tempfile::tempdir().unwrap();
        let (state, file) = (directory.path(), directory.path().join("1.sst"));
        fs::write(&file, "data").unwrap();
        assert!(check_space(1, state, None, state).is_err() && file.exists());
        fs::write(state.join(alert_storage::data_directory::RESTORING), "").unwrap();
        assert!(check_space(1, state, None, state).is_ok() && !file.exists());
    }

    #[test]
    fn a_mount_point_is_on_another_device_than_its_parent() {
        assert!(on_different_devices(Path::new("/"), Path::new("/proc")));
        let parent = tempfile::tempdir().unwrap();
        let state = parent.path().join("state");
        assert!(!on_different_devices(parent.path(), &state));
        fs::create_dir(&state).unwrap();
        assert!(!on_different_devices(parent.path(), &state));
    }
}
