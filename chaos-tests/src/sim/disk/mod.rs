//! A simulated disk that tracks both the visible state and the state that would survive a power loss.
//!
//! File content becomes durable only by an fsync of the file, and a name only by an fsync of its directory. After a
//! power loss, each file keeps its durable content and a random part of later writes. A random prefix of the unsynced
//! name changes also survives. Data covered by a failed fsync is lost even if the fsync is retried, because the kernel
//! has marked the pages clean.
//!
//! * `storage`: the visible and the durable state
//! * `files`: the node's file system seam

mod files;
mod storage;
#[cfg(test)]
mod tests;

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use parking_lot::Mutex;

use storage::Disk;

/// What faults did to a disk: a fault without an effect proves nothing.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct DiskEffects {
    pub syncs_failed: u64,
    pub power_losses: u64,
}

/// A machine's disk. Clones share it; it outlives the processes that use it.
#[derive(Clone)]
pub struct SimDisk(Arc<Mutex<Disk>>);

impl SimDisk {
    /// An empty disk, but for the durable directories `mounted`.
    pub fn new(seed: u64, mounted: &[PathBuf]) -> Self {
        Self(Arc::new(Mutex::new(Disk::new(seed, mounted))))
    }

    /// The power goes: only what is durable, and a random part of the rest, is there when it comes back. False when that
    /// was everything.
    pub fn lose_power(&self) -> bool {
        self.0.lock().lose_power()
    }

    /// Lets the power go in the middle of the work: before the `changes`-th change from now.
    pub fn lose_power_after(&self, changes: u32) {
        self.0.lock().cut_after = Some(changes);
    }

    /// False between a power loss and [`SimDisk::restore_power`].
    pub fn is_powered(&self) -> bool {
        self.0.lock().powered
    }

    pub fn restore_power(&self) {
        let mut disk = self.0.lock();
        (disk.powered, disk.cut_after) = (true, None);
    }

    /// A power loss that was to come in the middle of the work does not come.
    pub fn disarm(&self) {
        self.0.lock().cut_after = None;
    }

    /// An empty disk is put in the place of this one.
    pub fn wipe(&self) {
        self.0.lock().wipe();
    }

    /// Returns a function that rolls the disk back to this moment.
    pub fn snapshot(&self) -> impl FnOnce() + use<> {
        let (disk, copy) = (self.0.clone(), self.0.lock().clone());
        move || *disk.lock() = copy
    }

    /// A copy of the disk as a power loss at this moment could leave it.
    pub(super) fn crash_image(&self, seed: u64) -> Self {
        let mut copy = self.0.lock().clone();
        copy.random = rand::SeedableRng::seed_from_u64(seed);
        copy.lose_power();
        let image = Self(Arc::new(Mutex::new(copy)));
        image.restore_power();
        image
    }

    /// Lets every fsync below `path` fail from now on; `None` heals the disk.
    pub fn fail_syncs(&self, path: Option<&Path>) {
        self.0.lock().failing = path.map(Path::to_path_buf);
    }

    /// Flips one bit of the durable content of a file below `directory`; false when there is nothing to flip.
    pub fn rot(&self, directory: &Path) -> bool {
        self.0.lock().rot(directory)
    }

    pub fn effects(&self) -> DiskEffects {
        self.0.lock().effects
    }
}
