//! Takes a backup. The node may be running, and may delete a checkpoint when it has a newer one.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
    sync::Arc,
};

use alert_core::state::read_divergence;
use alert_runtime::seam::FileSystem;

use super::{BackupError, ERASURES, ErasureList, MANIFEST, STATE};
use crate::{
    checkpoint::{CheckpointError, Manifest, ManifestFile, check_all, check_content, copy_checked, find_newest},
    data_directory::{DirectoryOptions, replace_file, sync_parent},
    engine::{Access, Engines},
    state::{Database, Release, StateError},
};

/// What a backup holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Taken {
    /// Revision of the state machine.
    pub revision: u64,
    /// Index of the last log entry in it.
    pub log_index: u64,
    /// Replicated time, milliseconds since 1970.
    pub at_ms: u64,
    /// Records of any state.
    pub alerts: u64,
    pub size_bytes: u64,
    /// Entries of its erasure list.
    pub erasures: usize,
}

/// Copies the newest checkpoint of a node to `to`, which must not be there. Every file is checked against the manifest,
/// and every entry of the copy is read once. Blocks.
///
/// # Errors
/// One sentence; nothing is left under the name `to`.
pub fn take(
    files: &dyn FileSystem,
    engines: &dyn Engines,
    node: &DirectoryOptions,
    to: &Path,
) -> Result<Taken, BackupError> {
    into_place(files, to, |partial| {
        // What an attempt left that was broken off.
        files.remove_directory(partial).map_err(BackupError::io(partial))?;
        let state = partial.join(STATE);
        files.create_directories(&state).map_err(BackupError::io(&state))?;
        let manifest = copy_newest(files, engines, &node.state, &state)?;
        manifest.check_origin(&node.cluster_id, Release::default())?;
        let (taken, erasures) = look_at(engines, &manifest, &state, check_all)?;
        // What an older checkpoint had is no part of it.
        let known: BTreeSet<&str> = manifest.files.iter().map(|file| file.name.as_str()).collect();
        for entry in files.list(&state).map_err(BackupError::io(&state))? {
            if !known.contains(entry.name()) {
                files.remove_file(&entry.path).map_err(BackupError::io(&entry.path))?;
            }
        }
        files.sync_directory(&state).map_err(BackupError::io(&state))?;
        erasures.write(files, &partial.join(ERASURES))?;
        let path = partial.join(MANIFEST);
        replace_file(files, &path, &manifest.encode()).map_err(BackupError::io(&path))?;
        Ok(taken)
    })
}

/// Writes the erasure list of a node's newest checkpoint to the file `to`, which must not be there. Blocks.
///
/// # Errors
/// One sentence; nothing is left under the name `to`.
pub fn take_erasures(
    files: &dyn FileSystem,
    engines: &dyn Engines,
    node: &DirectoryOptions,
    to: &Path,
) -> Result<Taken, BackupError> {
    into_place(files, to, |partial| {
        let list = with_newest(files, engines, &node.state, |path, manifest| {
            manifest.check_origin(&node.cluster_id, Release::default())?;
            look_at(engines, manifest, path, check_content)
        });
        let (taken, erasures) = list?;
        erasures.write(files, partial)?;
        Ok(taken)
    })
}

/// Lets `make` make something under another name, and gives it its own when it is whole.
fn into_place<T>(
    files: &dyn FileSystem,
    to: &Path,
    make: impl FnOnce(&Path) -> Result<T, BackupError>,
) -> Result<T, BackupError> {
    // What is added to the name would come behind a slash that ends it.
    let to = &to.components().collect::<PathBuf>();
    if files.exists(to) {
        return Err(BackupError::Exists(to.clone()));
    }
    let mut partial = to.as_os_str().to_owned();
    partial.push(".partial");
    let partial = PathBuf::from(partial);
    let parent = to.parent().filter(|parent| !parent.as_os_str().is_empty());
    if let Some(parent) = parent {
        files.create_directories(parent).map_err(BackupError::io(parent))?;
    }
    let made = make(&partial)?;
    files.rename(&partial, to).and_then(|()| sync_parent(files, to)).map_err(BackupError::io(to))?;
    Ok(made)
}

/// Copies the files of the newest checkpoint below `root` into `to`.
fn copy_newest(files: &dyn FileSystem, engines: &dyn Engines, root: &Path, to: &Path) -> Result<Manifest, BackupError> {
    // Most files of a checkpoint are also in the next one: what was copied before the node removed it is not copied again.
    let mut copied: BTreeSet<ManifestFile> = BTreeSet::new();
    with_newest(files, engines, root, |path, manifest| {
        for file in &manifest.files {
            if !copied.contains(file) {
                copied.retain(|other| other.name != file.name);
                copy_checked(files, file, path, to)?;
                copied.insert(file.clone());
            }
        }
        Ok(manifest.clone())
    })
}

/// Does `work` with the newest checkpoint below `root`; again with the next one, when the node removed it meanwhile.
pub(super) fn with_newest<T>(
    files: &dyn FileSystem,
    engines: &dyn Engines,
    root: &Path,
    mut work: impl FnMut(&Path, &Manifest) -> Result<T, BackupError>,
) -> Result<T, BackupError> {
    let newest = || match find_newest(files, engines, root) {
        Ok(found) => found.ok_or_else(|| BackupError::NoSnapshot(root.to_path_buf())),
        Err(CheckpointError::Io { error, .. }) if error.kind() == std::io::ErrorKind::NotFound => {
            Err(BackupError::NoSnapshot(root.to_path_buf()))
        }
        Err(error) => Err(error.into()),
    };
    let mut found = newest()?;
    loop {
        let failed = match work(&found.0, &found.1) {
            Ok(done) => return Ok(done),
            Err(error) => error,
        };
        let next = newest()?;
        if next == found {
            return Err(failed);
        }
        found = next;
    }
}

/// Opens the database in `path`, checks it against the manifest, and says what it holds.
fn look_at(
    engines: &dyn Engines,
    manifest: &Manifest,
    path: &Path,
    check: impl FnOnce(&Arc<Database>, &Manifest) -> Result<(), CheckpointError>,
) -> Result<(Taken, ErasureList), BackupError> {
    let database = Database::open(engines, path, Access::ReadOnly, Release::default())?;
    check(&database, manifest)?;
    summarise(&database, manifest)
}

/// Says what a checked database holds, and closes it.
pub(super) fn summarise(database: &Arc<Database>, manifest: &Manifest) -> Result<(Taken, ErasureList), BackupError> {
    if read_divergence(&database.view()?).map_err(StateError::from)?.is_some() {
        return Err(BackupError::Diverged);
    }
    let meta = database.meta()?;
    let erasures = ErasureList::of(&manifest.cluster_id, database)?;
    database.engine().close().map_err(CheckpointError::from)?;
    let taken = Taken {
        revision: meta.revision,
        log_index: manifest.last_applied.map_or(0, |id| id.index),
        at_ms: meta.time_ms,
        alerts: meta.alerts(),
        size_bytes: manifest.size_bytes(),
        erasures: erasures.erasures.len(),
    };
    Ok((taken, erasures))
}
