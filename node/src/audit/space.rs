//! How the audit log uses its disk.

use std::io;

use alert_runtime::{
    limits::AUDIT_FILE_BYTES,
    seam::{DiskUsage, Lane},
};

use super::AuditLog;

pub const FULL: &str = "the audit disk is full; enlarge it, retire records, or provide a working backup.audit_store";
const DAY_MS: u64 = 24 * 3600 * 1000;
/// The growth is averaged over a period between these, in milliseconds.
const GROWTH_MS: (u64, u64) = (3600 * 1000, 7 * DAY_MS);

/// The size at which a file is closed. Only a closed file can leave a disk, so a small disk gets small files. A size of
/// 0 is unknown.
pub fn file_bytes(disk_bytes: u64) -> u64 {
    if disk_bytes == 0 { AUDIT_FILE_BYTES } else { (disk_bytes / 16).clamp(64 << 10, AUDIT_FILE_BYTES) }
}

impl AuditLog {
    pub(crate) async fn disk_usage(&self) -> io::Result<DiskUsage> {
        let (files, directory) = (self.host.files.clone(), self.options.directory.clone());
        self.host.run(Lane::Read, move || files.usage(&directory)).await
    }

    /// The days of records on the disk, and the days until it is full at the recent rate.
    pub(crate) async fn days(&self) -> io::Result<(u64, u64)> {
        let (listed, starts) = self.listing(&self.held().pop().expect("the current log is the last")).await?;
        let (files, now_ms) = (self.host.files.clone(), self.host.clock.wall_ms());
        let ages_ms = Vec::from_iter(starts.times_ms().map(|it| now_ms.saturating_sub(it.unwrap_or(now_ms))));
        let first = ages_ms.iter().rposition(|age_ms| *age_ms >= GROWTH_MS.1).unwrap_or(0);
        let measure = move || {
            let paths = listed[first..].iter().flat_map(|it| [it.path.clone(), it.sealed_path(), it.index_path()]);
            paths.filter_map(|path| files.size_bytes(&path).ok()).sum::<u64>()
        };
        let (bytes, age_ms) = (self.host.run(Lane::Read, measure).await, |at| ages_ms.get(at).copied().unwrap_or(0));
        let per_day = bytes.max(1) as f64 * DAY_MS as f64 / u64::max(age_ms(first), GROWTH_MS.0) as f64;
        Ok((age_ms(0) / DAY_MS, (self.disk_usage().await?.free_bytes as f64 / per_day) as u64))
    }
}
