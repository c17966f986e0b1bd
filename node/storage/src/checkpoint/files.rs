//! File operations on checkpoints. All of them block.

use std::path::Path;

use alert_runtime::seam::FileSystem;

use super::{CheckpointError, ManifestFile};
use crate::{engine::Engines, limits};

/// BLAKE3 of a file, read piece by piece.
pub(super) fn checksum(files: &dyn FileSystem, path: &Path) -> Result<[u8; 32], CheckpointError> {
    let mut hasher = blake3::Hasher::new();
    let mut offset = 0;
    loop {
        let piece = files.read_at(path, offset, limits::CHECKPOINT_CHUNK_BYTES).map_err(CheckpointError::io(path))?;
        if piece.is_empty() {
            return Ok(*hasher.finalize().as_bytes());
        }
        hasher.update(&piece);
        offset += piece.len() as u64;
    }
}

/// Fails unless the disk of `path` has room for `bytes` and the reserve.
pub(crate) fn check_space(files: &dyn FileSystem, path: &Path, bytes: u64) -> Result<(), CheckpointError> {
    let needed_bytes = bytes + limits::DISK_RESERVE_BYTES;
    let free_bytes = files.free_bytes(path).map_err(CheckpointError::io(path))?;
    if free_bytes < needed_bytes {
        return Err(CheckpointError::NoSpace { path: path.to_path_buf(), needed_bytes, free_bytes });
    }
    Ok(())
}

/// Names and sizes of the files in `directory` that belong to the database's content, by name.
pub(super) fn content(
    files: &dyn FileSystem,
    engines: &dyn Engines,
    directory: &Path,
) -> Result<Vec<(String, u64)>, CheckpointError> {
    let mut found = Vec::new();
    for entry in files.list(directory).map_err(CheckpointError::io(directory))? {
        let name = entry.name();
        if !entry.is_directory && engines.is_content(name) {
            found.push((name.to_owned(), entry.size_bytes));
        }
    }
    found.sort();
    Ok(found)
}

/// Makes `to` a durable copy of the checkpoint at `from`: links where files never change, copies elsewhere. `to` is
/// replaced; its name in the parent is not yet durable.
pub(super) fn duplicate(
    files: &dyn FileSystem,
    engines: &dyn Engines,
    manifest: &[ManifestFile],
    from: &Path,
    to: &Path,
) -> Result<(), CheckpointError> {
    files.remove_directory(to).map_err(CheckpointError::io(to))?;
    files.create_directories(to).map_err(CheckpointError::io(to))?;
    for ManifestFile { name, .. } in manifest {
        let (source, target) = (from.join(name), to.join(name));
        if engines.is_immutable(name) {
            files.hard_link(&source, &target).map_err(CheckpointError::io(&source))?;
        } else {
            copy(files, &source, &target)?;
        }
    }
    files.sync_directory(to).map_err(CheckpointError::io(to))
}

/// A durable copy of a file of a checkpoint, from one directory to another, that is what the manifest says.
pub(crate) fn copy_checked(
    files: &dyn FileSystem,
    file: &ManifestFile,
    from: &Path,
    to: &Path,
) -> Result<(), CheckpointError> {
    let copied = copy(files, &from.join(&file.name), &to.join(&file.name))?;
    if copied != file.checksum {
        return Err(CheckpointError::Damaged(file.name.clone()));
    }
    Ok(())
}

/// Like [`copy_checked`], but makes a hard link where the file system allows it.
pub(super) fn link_checked(
    files: &dyn FileSystem,
    file: &ManifestFile,
    from: &Path,
    to: &Path,
) -> Result<(), CheckpointError> {
    let target = to.join(&file.name);
    if files.hard_link(&from.join(&file.name), &target).is_err() {
        check_space(files, to, file.size_bytes)?;
        return copy_checked(files, file, from, to);
    }
    if checksum(files, &target)? != file.checksum {
        return Err(CheckpointError::Damaged(file.name.clone()));
    }
    files.sync_file(&target).map_err(CheckpointError::io(&target))
}

/// A durable copy of one file, piece by piece. Gives the BLAKE3 of what was copied.
pub(super) fn copy(files: &dyn FileSystem, from: &Path, to: &Path) -> Result<[u8; 32], CheckpointError> {
    let mut hasher = blake3::Hasher::new();
    files.write(to, b"").map_err(CheckpointError::io(to))?;
    let mut target = files.open_append(to).map_err(CheckpointError::io(to))?;
    loop {
        let offset = target.size_bytes();
        let piece = files.read_at(from, offset, limits::CHECKPOINT_CHUNK_BYTES).map_err(CheckpointError::io(from))?;
        if piece.is_empty() {
            break;
        }
        hasher.update(&piece);
        target.append(&piece).map_err(CheckpointError::io(to))?;
    }
    target.sync().map_err(CheckpointError::io(to))?;
    Ok(*hasher.finalize().as_bytes())
}
