//! Receives the files of another node's checkpoint.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    sync::Arc,
};

use alert_runtime::{
    seam,
    seam::{AppendFile, Host, Lane},
};

use super::{Checkpoint, CheckpointError, Manifest, ManifestFile, files};
use crate::engine::Engines;

/// Characters of the name that a transfer has by its manifest. The first half tells the lineage.
const ID_CHARACTERS: usize = 32;

/// Half of such a name.
fn half_id(bytes: &[u8]) -> String {
    blake3::hash(bytes).to_hex().as_str()[..ID_CHARACTERS / 2].to_owned()
}

/// After a restart: what was complete and never installed is a transfer to resume. Blocks.
pub(super) fn revive(files: &dyn seam::FileSystem, staging: &Path, received: &Path) -> Result<(), CheckpointError> {
    for path in [staging, received] {
        files.create_directories(path).map_err(CheckpointError::io(path))?;
    }
    for entry in files.list(received).map_err(CheckpointError::io(received))? {
        let name = entry.name();
        let target = staging.join(name.get(..ID_CHARACTERS).unwrap_or(name));
        if files.exists(&target) {
            files.remove_directory(&entry.path).map_err(CheckpointError::io(&entry.path))?;
        } else {
            files.rename(&entry.path, &target).map_err(CheckpointError::io(&target))?;
        }
    }
    Ok(())
}

/// A file that is not complete yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MissingPart {
    /// Its number in the manifest.
    pub file: usize,
    /// The first byte that is missing.
    pub offset: u64,
}

/// Collects the files of one checkpoint in a directory of their own. Dropped half-way, what has arrived stays there, and
/// a receiver of the same manifest goes on from it; one of another manifest of the same lineage goes on from the files
/// that never change.
pub struct Receiver {
    host: Host,
    manifest: Manifest,
    directory: PathBuf,
    /// Where it goes when it is complete: the next transfer sweeps the staging directory.
    complete: PathBuf,
    /// Bytes there, by file.
    arrived: Vec<u64>,
    open: Option<(usize, Box<dyn AppendFile>)>,
    /// Its files are left alone for as long as it lives.
    _alive: Arc<()>,
}

impl Receiver {
    /// Prepares `staging/ID`. Files that `own` checkpoints hold are taken from there. Complete, it goes to `received`, with
    /// a number that no other has. Blocks.
    pub(super) fn begin(
        host: &Host,
        engines: &dyn Engines,
        (staging, received, number): (&Path, &Path, u64),
        manifest: Manifest,
        own: &[Checkpoint],
        alive: Arc<()>,
    ) -> Result<Self, CheckpointError> {
        let files = &*host.files;
        let lineage = half_id(manifest.lineage.as_bytes());
        let id = format!("{lineage}{}", half_id(&manifest.encode()));
        let directory = staging.join(&id);
        let complete = received.join(format!("{id}-{number}"));
        // One transfer at a time: what an earlier one left is gone on from, or of no use any more.
        for other in files.list(staging).map_err(CheckpointError::io(staging))? {
            let name = other.name();
            if name == id {
                continue;
            }
            if name.starts_with(&lineage) && !files.exists(&directory) {
                keep_shared(files, engines, &other.path, &manifest)?;
                files.rename(&other.path, &directory).map_err(CheckpointError::io(&directory))?;
            } else {
                files.remove_directory(&other.path).map_err(CheckpointError::io(&other.path))?;
            }
        }
        files.create_directories(&directory).map_err(CheckpointError::io(&directory))?;
        let held: BTreeMap<[u8; 32], PathBuf> = own
            .iter()
            .flat_map(|checkpoint| {
                let path = checkpoint.path();
                checkpoint.manifest().files.iter().map(|file| (file.checksum, path.join(&file.name)))
            })
            .collect();
        // Listed once: there may be a hundred thousand.
        let there = files.list(&directory).map_err(CheckpointError::io(&directory))?;
        let there: BTreeMap<PathBuf, u64> = there.into_iter().map(|entry| (entry.path, entry.size_bytes)).collect();
        let mut arrived = Vec::with_capacity(manifest.files.len());
        for ManifestFile { name, size_bytes, checksum } in &manifest.files {
            let target = directory.join(name);
            let mut present = there.get(&target).copied();
            if present.is_some_and(|present| present > *size_bytes) {
                files.remove_file(&target).map_err(CheckpointError::io(&target))?;
                present = None;
            }
            // What is there in part, or empty, comes from the sender: this node's own file may be the damaged one.
            if present.is_none()
                && let Some(source) = held.get(checksum)
                && take_own(files, engines.is_immutable(name), source, &target)?
            {
                present = Some(*size_bytes);
            }
            arrived.push(present.unwrap_or(0));
        }
        // Old and new state lie side by side for a while: the rest must fit beside what is there.
        files::check_space(files, staging, manifest.size_bytes().saturating_sub(arrived.iter().sum()))?;
        Ok(Self { host: host.clone(), manifest, directory, complete, arrived, open: None, _alive: alive })
    }

    /// What it will hold.
    pub fn manifest(&self) -> &Manifest {
        &self.manifest
    }

    /// What is still to be sent.
    pub fn missing(&self) -> Vec<MissingPart> {
        let incomplete = |(file, arrived): (usize, &u64)| {
            let missing = *arrived < self.manifest.files[file].size_bytes;
            missing.then_some(MissingPart { file, offset: *arrived })
        };
        self.arrived.iter().enumerate().filter_map(incomplete).collect()
    }

    /// Adds a piece. Pieces of a file come in order; files in any. Memory holds one piece at a time.
    pub async fn write(&mut self, file: usize, offset: u64, piece: Vec<u8>) -> Result<(), CheckpointError> {
        let expected = self.manifest.files.get(file);
        let expected = expected.ok_or_else(|| CheckpointError::Manifest("no such file".into()))?;
        let wanted = self.arrived[file];
        let end = offset + piece.len() as u64;
        if offset != wanted || end > expected.size_bytes {
            return Err(CheckpointError::NotNext { file, wanted, found: offset });
        }
        let path = self.directory.join(&expected.name);
        let open = self.open.take().filter(|(number, _)| *number == file).map(|(_, open)| open);
        let system = self.host.files.clone();
        let work = move || -> Result<Box<dyn AppendFile>, CheckpointError> {
            let mut target = match open {
                Some(target) => target,
                None => system.open_append(&path).map_err(CheckpointError::io(&path))?,
            };
            target.append(&piece).map_err(CheckpointError::io(&path))?;
            Ok(target)
        };
        let target = self.host.run(Lane::Snapshot, work).await?;
        self.arrived[file] = end;
        self.open = Some((file, target));
        Ok(())
    }

    /// Checks every file against its checksum and makes all durable. A damaged file is emptied, so that only it has to
    /// come again. The checkpoint counts for nothing until it is installed, and goes with its last handle.
    pub async fn finish(&mut self) -> Result<Checkpoint, CheckpointError> {
        self.open = None;
        let incomplete = self.missing().len();
        if incomplete > 0 {
            return Err(CheckpointError::Incomplete(incomplete));
        }
        // This may take minutes. If nobody waits for it any more, the files stay where the next transfer finds them.
        let (host, directory, manifest) = (self.host.clone(), self.directory.clone(), self.manifest.clone());
        let work = move || verify(&host, &directory, &manifest);
        if let Err(error) = self.host.run(Lane::Snapshot, work).await {
            if let CheckpointError::Damaged(name) = &error
                && let Some(file) = self.manifest.files.iter().position(|file| file.name == *name)
            {
                self.arrived[file] = 0;
            }
            return Err(error);
        }
        let (host, directory, manifest) = (self.host.clone(), self.directory.clone(), self.manifest.clone());
        let complete = self.complete.clone();
        // The checkpoint is made where its files are moved: a result that nobody takes removes them.
        let work = move || -> Result<Checkpoint, CheckpointError> {
            host.files.rename(&directory, &complete).map_err(CheckpointError::io(&complete))?;
            let checkpoint = Checkpoint::new(&host, complete, manifest);
            checkpoint.retire();
            Ok(checkpoint)
        };
        self.host.run(Lane::Snapshot, work).await
    }
}

/// Takes a file from one of this node's own checkpoints; false where it cannot be read or written, and has to be sent.
fn take_own(
    files: &dyn seam::FileSystem,
    is_immutable: bool,
    source: &Path,
    target: &Path,
) -> Result<bool, CheckpointError> {
    let taken = if is_immutable {
        files.hard_link(source, target).map_err(CheckpointError::io(source))
    } else {
        files::copy(files, source, target).map(drop)
    };
    let Err(error) = taken else { return Ok(true) };
    tracing::warn!(%error, "failed to reuse a file from a local snapshot: it must be transferred");
    // A part of it, or all of it after a failed fsync, would pass for what has arrived.
    if files.exists(target) {
        files.remove_file(target).map_err(CheckpointError::io(target))?;
    }
    Ok(false)
}

/// Of the files of another checkpoint of one lineage, leaves those that this manifest has too: one name is one file
/// there, unless it changes.
fn keep_shared(
    files: &dyn seam::FileSystem,
    engines: &dyn Engines,
    directory: &Path,
    manifest: &Manifest,
) -> Result<(), CheckpointError> {
    let wanted: BTreeSet<&str> = manifest.files.iter().map(|file| file.name.as_str()).collect();
    for entry in files.list(directory).map_err(CheckpointError::io(directory))? {
        let name = entry.name();
        if !engines.is_immutable(name) || !wanted.contains(name) {
            files.remove_file(&entry.path).map_err(CheckpointError::io(&entry.path))?;
        }
    }
    Ok(())
}

fn verify(host: &Host, directory: &Path, manifest: &Manifest) -> Result<(), CheckpointError> {
    let system: &Arc<dyn seam::FileSystem> = &host.files;
    for ManifestFile { name, checksum, size_bytes } in &manifest.files {
        let path = directory.join(name);
        if *size_bytes == 0 && !system.exists(&path) {
            system.write(&path, b"").map_err(CheckpointError::io(&path))?;
        }
        if !is_kept(&**system, &path, checksum)? {
            // Not cut: it may be a link to a file in use.
            let emptied = system.remove_file(&path).and_then(|()| system.write(&path, b""));
            emptied.map_err(CheckpointError::io(&path))?;
            return Err(CheckpointError::Damaged(name.clone()));
        }
    }
    system.sync_directory(directory).map_err(CheckpointError::io(directory))
}

/// Makes a file durable; false where it is not the one that was sent, or its disk does not keep it.
fn is_kept(files: &dyn seam::FileSystem, path: &Path, checksum: &[u8; 32]) -> Result<bool, CheckpointError> {
    match files::checksum(files, path) {
        Ok(found) if found != *checksum => return Ok(false),
        Ok(_) => {}
        Err(error) if error.is_unreadable() => {
            tracing::warn!(%error, "failed to read a received file");
            return Ok(false);
        }
        Err(error) => return Err(error),
    }
    // Never tried again: the system reports bytes that it could not write once, and takes them for written from then on.
    let synced = files.sync_file(path);
    if let Err(error) = &synced {
        tracing::warn!(path = %path.display(), %error, "failed to sync a received file");
    }
    Ok(synced.is_ok())
}
