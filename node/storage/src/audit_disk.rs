//! The file system seam, as the reader of audit files needs it.

use std::{
    io,
    path::{Path, PathBuf},
};

use alert_audit::Disk;
use alert_runtime::seam::FileSystem;

use crate::data_directory::{replace_via, sync_parent};

/// A [`Disk`] on a node's file system.
pub struct SeamDisk<'a>(pub &'a dyn FileSystem);

impl Disk for SeamDisk<'_> {
    fn list(&self, directory: &Path) -> io::Result<Vec<(PathBuf, u64)>> {
        Ok(self.0.list(directory)?.into_iter().map(|file| (file.path, file.size_bytes)).collect())
    }

    fn read_at(&self, path: &Path, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        self.0.read_at(path, offset, length)
    }

    fn replace(&self, path: &Path, bytes: &[u8]) -> io::Result<()> {
        let (files, new) = (self.0, path.with_extension("new"));
        // The log needs the space that a failed attempt has taken.
        replace_via(files, &new, path, bytes).inspect_err(|_| drop(files.remove_file(&new)))?;
        sync_parent(files, path)
    }

    fn remove(&self, path: &Path) -> io::Result<()> {
        self.0.remove_file(path)
    }
}
