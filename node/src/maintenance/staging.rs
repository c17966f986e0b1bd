//! `alertd restore --identity`: decrypts a backup from a store into a temporary directory, and restores from there.

use std::{
    collections::BTreeSet,
    fs, io,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use alert_backup::{Catalogue, ERASURES, Error, Identities, Index, Store};
use alert_cluster_config::NodeConfig;
use tokio::signal::unix::{Signal, SignalKind, signal};

use super::s3_options;
use crate::{
    seam::Host,
    storage::data_directory::{DirectoryError, is_empty},
};

/// The name of the temporary directory. It is fixed, so that the next restore removes what a killed one left.
const STAGING: &str = "alertd-restore.tmp";

/// The options of a restore from a store.
#[derive(clap::Args)]
#[group(skip)]
pub struct Options {
    /// A file with the age secret key of an encrypted backup; --from then names a store. May be repeated.
    #[arg(long, value_name = "FILE")]
    pub identity: Vec<PathBuf>,
    /// The id of the backup in the store; default: the newest.
    #[arg(long, value_name = "ID", requires = "identity")]
    pub backup: Option<String>,
    /// Where the decrypted backup is kept during the restore, on an encrypted disk; default: the parent of the state
    /// directory, if that is on the same file system.
    #[arg(long, value_name = "DIRECTORY", requires = "identity")]
    pub work_directory: Option<PathBuf>,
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
            if let Err(error) = remove(&root) {
                eprintln!("alertd: delete the decrypted backup by hand: {error}");
            }
            eprintln!("alertd: the restore was interrupted; empty the node's directories and try again");
            // SAFETY: `_exit` has no preconditions.
            unsafe { libc::_exit(1) }
        });
        Ok(())
    }
}

/// Downloads and decrypts a backup and the newest erasure lists. `has_erasures` says that the operator gave a list.
/// For the rest of the process, SIGINT and SIGTERM delete the decrypted files before it exits.
pub async fn stage(
    config: &NodeConfig,
    location: &str,
    options: &Options,
    has_erasures: bool,
    erased_may_come_back: bool,
) -> Result<Staged, Error> {
    let failed = |error: io::Error| Error::Io(format!("failed to install a signal handler: {error}"));
    let mut stop = Stop::listen().map_err(failed)?;
    // Dropping the download deletes its files.
    let staged = tokio::select! {
        staged = download(config, location, options, has_erasures, erased_may_come_back) => staged?,
        () = stop.requested() => return Err(Error::Unavailable("the restore was interrupted".into())),
    };
    stop.exit_when_requested(staged.root.clone()).map_err(failed)?;
    Ok(staged)
}

async fn download(
    config: &NodeConfig,
    location: &str,
    options: &Options,
    has_erasures: bool,
    erased_may_come_back: bool,
) -> Result<Staged, Error> {
    let identities = Identities::read(&options.identity)?;
    let store = Store::open(location, &s3_options(&config.backup))?;
    let catalogue = store.catalogue().await?;
    let index = catalogue.select(options.backup.as_deref())?;
    if index.cluster_id != config.node.cluster_id {
        let (found, wanted) = (&index.cluster_id, &config.node.cluster_id);
        let message = format!("{store} belongs to cluster '{found}', but the configuration says '{wanted}'");
        return Err(Error::Invalid(message));
    }
    let root = staging_directory(config, options)?;
    remove(&root)?;
    let mut staged = Staged { id: index.id.clone(), backup: root.join("backup"), erasures: Vec::new(), root };

    let mut problems = catalogue.unreadable.clone();
    let mut epochs = BTreeSet::new();
    // A list contains all earlier lists of its epoch, so the newest readable one of each epoch is enough.
    for newer in newer_than(&catalogue, index) {
        if !epochs.contains(&newer.epoch) {
            let directory = staged.root.join("erasures").join(&newer.id);
            match store.extract(newer, &identities, &directory, |name| name == ERASURES).await {
                Ok(()) => {
                    epochs.insert(newer.epoch);
                    staged.erasures.push(directory);
                }
                Err(Error::Corrupt(problem) | Error::Invalid(problem)) => problems.push(problem),
                Err(error) => return Err(error),
            }
        }
    }
    if !erased_may_come_back {
        let advice = "alerts erased since would come back; pass --erased-may-come-back to accept that";
        if let Some(problem) = problems.first() {
            return Err(Error::Corrupt(format!("a newer erasure list cannot be read ({problem}): {advice}")));
        }
        if staged.erasures.is_empty() && !has_erasures {
            return Err(Error::Invalid(format!("no erasure list is newer than backup {}: {advice}", index.id)));
        }
    }
    store.extract(index, &identities, &staged.backup, |_| true).await?;
    Ok(staged)
}

/// The backups with a later state than `index`, newest first.
fn newer_than<'a>(catalogue: &'a Catalogue, index: &'a Index) -> impl Iterator<Item = &'a Index> {
    catalogue.backups.iter().rev().filter(|other| other.state_ms > index.state_ms)
}

/// Checks the node's directories before a long download, and returns the path of the temporary one.
fn staging_directory(config: &NodeConfig, options: &Options) -> Result<PathBuf, Error> {
    let (storage, host) = (&config.storage, Host::real());
    let parent = options.work_directory.as_deref().or(storage.state_directory.parent());
    let root = parent.unwrap_or(Path::new(".")).join(STAGING);
    for directory in [&storage.log_directory, &storage.state_directory, &storage.audit_directory] {
        if root.starts_with(directory) || directory.starts_with(&root) {
            return Err(Error::Invalid(format!("--work-directory must be outside {}", directory.display())));
        }
        if matches!(is_empty(&*host.files, directory), Ok(false)) {
            return Err(Error::Invalid(DirectoryError::NotEmpty(directory.clone()).to_string()));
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

/// False if one is missing: a state directory is then created on the file system of its parent.
fn on_different_devices(one: &Path, other: &Path) -> bool {
    let device = |path: &Path| fs::metadata(path).ok().map(|facts| facts.dev());
    device(one).zip(device(other)).is_some_and(|(one, other)| one != other)
}

fn remove(directory: &Path) -> Result<(), Error> {
    match fs::remove_dir_all(directory) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(Error::io(directory)(error)),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
