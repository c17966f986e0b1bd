//! Monitors the data directories for low free space and for stalls.

use std::{path::PathBuf, sync::Arc, time::Duration};

use alert_cluster_config::node::StorageSection;
use metrics::gauge;

use crate::{
    backend::Store,
    limits::SERVED_STALENESS_MAX,
    ops::{
        Health, metric,
        resources::{DiskUsage, disk_usage},
    },
    raft::RaftNode,
    seam::{Blocking, Lane, run},
    storage::DiskWork,
};

const INTERVAL: Duration = Duration::from_millis(500);
const MIB: u64 = 1 << 20;
/// The default reserve is a tenth of the file system, and at most this.
const DEFAULT_RESERVE_BYTES_MAX: u64 = 2048 * MIB;
/// A file system with fewer free inodes is nearly full too.
const RESERVE_INODES: u64 = 256;

/// Compares the free space of each data directory with the reserve.
pub struct DiskSpace {
    node: RaftNode,
    health: Health,
    blocking: Arc<dyn Blocking>,
    directories: [(&'static str, PathBuf); 3],
    reserve_mib: Option<u64>,
    /// By directory: the description of its shortage.
    shortages: [Option<String>; 3],
}

impl DiskSpace {
    pub fn new(node: RaftNode, health: Health, blocking: Arc<dyn Blocking>, storage: &StorageSection) -> Self {
        let directories = [
            ("log", storage.log_directory.clone()),
            ("state", storage.state_directory.clone()),
            ("audit", storage.audit_directory.clone()),
        ];
        let reserve_mib = storage.disk_reserve_mib;
        Self { node, health, blocking, directories, reserve_mib, shortages: Default::default() }
    }

    /// Measures again and again.
    pub async fn watch(mut self) {
        loop {
            tokio::time::sleep(INTERVAL).await;
            self.measure().await;
        }
    }

    /// Measures once, and tells the node, the health checks and the metrics.
    pub async fn measure(&mut self) {
        let paths = self.directories.clone();
        let usages = run(&*self.blocking, Lane::Read, move || paths.map(|(_, path)| disk_usage(&path))).await;
        for (((name, path), usage), shortage) in self.directories.iter().zip(usages).zip(&mut self.shortages) {
            let usage = match usage {
                Ok(usage) => usage,
                Err(error) => {
                    tracing::warn!(path = %path.display(), %error, "failed to read the free disk space");
                    continue;
                }
            };
            let reserve_bytes = reserve_bytes(self.reserve_mib, usage.size_bytes);
            let now = shortage_of(usage, reserve_bytes, shortage.is_some());
            let now = now.map(|figures| format!("the {name} directory is nearly full: {figures}"));
            match (&*shortage, &now) {
                (None, Some(now)) => tracing::error!(path = %path.display(), "{now}; free space or enlarge the disk"),
                (Some(_), None) => tracing::info!("the {name} directory has enough free space again"),
                _ => {}
            }
            *shortage = now;
            gauge!(metric::DISK_FREE, "directory" => *name).set(usage.free_bytes as f64);
            gauge!(metric::DISK_RESERVE, "directory" => *name).set(reserve_bytes as f64);
            gauge!(metric::DISK_LOW, "directory" => *name).set(f64::from(u8::from(shortage.is_some())));
            if let Some(free) = usage.free_inodes {
                gauge!(metric::DISK_FREE_INODES, "directory" => *name).set(free as f64);
            }
        }
        let own = self.shortages.iter().flatten().next().cloned();
        self.node.set_low_disk(own.clone());
        let refusal = self.node.disk_shortage();
        gauge!(metric::NEW_ALERTS_REFUSED).set(f64::from(u8::from(refusal.is_some())));
        // The node stays ready, because searches and cancellations go on.
        let problem = own.or(refusal);
        self.health.set_advisory("space", problem.is_none(), problem.as_deref().unwrap_or("above the reserve"));
    }
}

fn reserve_bytes(configured_mib: Option<u64>, size_bytes: u64) -> u64 {
    configured_mib.map_or((size_bytes / 10).min(DEFAULT_RESERVE_BYTES_MAX), |mib| mib * MIB)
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

/// Fails readiness while a disk has been busy with one operation for `limit`. Calls that need the disk hang meanwhile.
pub async fn watch_stalls(node: RaftNode, disks: [(&'static str, DiskWork); 3], limit: Duration, health: Health) {
    loop {
        match disks.iter().map(|(name, work)| (name, work.age())).find(|(_, age)| *age >= limit) {
            Some((name, age)) => {
                let detail = format!("the disk of the {name} directory has stalled for {} s", age.as_secs());
                health.set_ready("disks", false, detail);
            }
            // A response would be stale before its audit record is durable, or the state before it is applied.
            None if node.disk_latency() > SERVED_STALENESS_MAX => {
                health.set_ready(
                    "disks",
                    false,
                    format!("an fsync takes about {} ms", node.disk_latency().as_millis()),
                );
            }
            None => health.set_ready("disks", true, "responding"),
        }
        tokio::time::sleep(INTERVAL).await;
    }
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
