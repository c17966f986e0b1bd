//! Deletes files left by interrupted operations. This runs before anything is opened, because on a full disk it may
//! free enough space to start.

use std::path::Path;

use alert_runtime::seam::FileSystem;

use super::{
    CheckpointError, handle,
    install::{databases, in_use},
    store::{CHECKPOINTS, find_newest},
};
use crate::engine::Engines;

/// Removes from the state directory `root` every database but the one in use, and every checkpoint but the newest whole
/// one. What a transfer has brought so far stays: it is gone on from. Needs no space. Whoever calls this keeps other
/// processes out. Blocks.
pub(crate) fn sweep(files: &dyn FileSystem, engines: &dyn Engines, root: &Path) -> Result<(), CheckpointError> {
    // Without the pointer nobody knows which database counts.
    let Some(in_use) = in_use(files, root)? else { return Ok(()) };
    for (_, path) in databases(files, root)? {
        if path != in_use {
            files.remove_directory(&path).map_err(CheckpointError::io(&path))?;
        }
    }
    let directory = root.join(CHECKPOINTS);
    // A node may have stopped before it made the first one.
    if !files.exists(&directory) {
        return Ok(());
    }
    let newest = find_newest(files, engines, root)?.map(|(path, _)| path);
    for entry in files.list(&directory).map_err(CheckpointError::io(&directory))? {
        let kept =
            newest.as_ref().is_some_and(|newest| entry.path == *newest || entry.path == handle::manifest_path(newest));
        let removed = match (kept, entry.is_directory) {
            (true, _) => Ok(()),
            (false, true) => handle::remove(files, &entry.path),
            // A manifest goes with its directory; alone, or half written, it is of no use.
            (false, false) if files.exists(&entry.path) => files.remove_file(&entry.path),
            (false, false) => Ok(()),
        };
        removed.map_err(CheckpointError::io(&entry.path))?;
    }
    Ok(())
}
