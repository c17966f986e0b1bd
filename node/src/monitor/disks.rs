//! Monitors the data directories for low free space .

use std::{path::PathBuf, time::Duration};

use alert_raft::RaftNode;
use alert_runtime::{
    health::{Condition, Duty, Round},
    limits::reserve_bytes,
    ops::metric,
    seam::{DiskUsage, Lane},
};
use alert_storage::set_aside::Disks;
use metrics::gauge;

const INTERVAL: Duration = Duration::from_millis(500);
const MIB: u64 = 1 << 20;

/// A file system with fewer free inodes is nearly full too.
const RESERVE_INODES: u64 = 256;

/// Compares the free space of each data directory with the reserve.
pub struct DiskSpace {
    directories: [(&'static str, PathBuf); 3],
    reserve_mib: Option<u64>,
    /// By directory: the description of its shortage.
    shortages: [Option<String>; 3],
}

impl DiskSpace {
    pub fn new(disks: &Disks, reserve_mib: Option<u64>) -> Self {
        let directories =
            [("log", disks.data.log.clone()), ("state", disks.data.state.clone()), ("audit", disks.audit.clone())];
        Self { directories, reserve_mib, shortages: Default::default() }
    }
}

impl Duty<RaftNode> for DiskSpace {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let (paths, files) = (self.directories.clone(), node.host().files.clone());
        let usages = node.host().run(Lane::Read, move || paths.map(|(_, path)| files.usage(&path))).await;
        let is_complete = usages.iter().all(Result::is_ok);
        for (((name, path), usage), shortage) in self.directories.iter().zip(usages).zip(&mut self.shortages) {
            let failed =
                |error: &_| tracing::warn!(path = %path.display(), %error, "failed to read the free disk space");
            let Ok(usage) = usage.inspect_err(failed) else { continue };
            let reserve_bytes = reserve_bytes(self.reserve_mib, usage.size_bytes);
            let now = shortage_of(usage, reserve_bytes, shortage.is_some());
            let now = now.map(|figures| format!("the {name} directory is nearly full: {figures}"));
            *shortage = now;
            gauge!(metric::DISK_FREE, "directory" => *name).set(usage.free_bytes as f64);
            gauge!(metric::DISK_RESERVE, "directory" => *name).set(reserve_bytes as f64);
            gauge!(metric::DISK_LOW, "directory" => *name).set(f64::from(u8::from(shortage.is_some())));
            if let Some(free) = usage.free_inodes {
                gauge!(metric::DISK_FREE_INODES, "directory" => *name).set(free as f64);
            }
        }
        node.health().check(Condition::DiskLow, self.shortages.iter().flatten().next().cloned(), "above the reserve");
        is_complete.then_some(INTERVAL)
    }
}

/// The figures of a nearly full file system. It needs a tenth more to recover, so that the result does not flap.
fn shortage_of(usage: DiskUsage, reserve_bytes: u64, was_low: bool) -> Option<String> {
    let needed = |reserve: u64| if was_low { reserve + reserve / 10 } else { reserve };
    if usage.free_bytes < needed(reserve_bytes) {
        let (free, needed) = (usage.free_bytes / MIB, needed(reserve_bytes).div_ceil(MIB));
        return Some(format!("{free} MiB are free and {needed} MiB are needed (storage.disk_reserve_mib)"));
    }
    let inodes = usage.free_inodes.filter(|free| reserve_bytes > 0 && *free < needed(RESERVE_INODES))?;
    Some(format!("{inodes} inodes are free"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_is_low_below_its_reserve_and_recovers_a_little_above_it() {
        assert_eq!(reserve_bytes(None, 500 * MIB), 50 * MIB);
        assert_eq!(reserve_bytes(None, 1_000_000 * MIB), 2048 * MIB);
        let usage = |free_mib, free_inodes| DiskUsage { size_bytes: 0, free_bytes: free_mib * MIB, free_inodes };
        for (free_mib, was_low, is_low) in
            [(100, false, false), (99, false, true), (109, true, true), (110, true, false)]
        {
            assert_eq!(shortage_of(usage(free_mib, None), 100 * MIB, was_low).is_some(), is_low, "{free_mib}");
        }
        assert_eq!(shortage_of(usage(500, Some(7)), 100 * MIB, false).unwrap(), "7 inodes are free");
        assert_eq!(shortage_of(usage(0, Some(0)), reserve_bytes(Some(0), 500 * MIB), true), None);
    }
}
