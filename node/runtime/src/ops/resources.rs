//! The operating system's limits on this process, and how much of them it uses.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

pub use crate::seam::DiskUsage;
use crate::seam::{FileSystem, RealFiles};

/// Measures the file system that holds `path`. Blocks.
pub fn disk_usage(path: &Path) -> io::Result<DiskUsage> {
    RealFiles.usage(path)
}

/// The soft and hard limit of a resource; `None` if it cannot be read.
#[allow(unsafe_code, reason = "the standard library has no getrlimit")]
fn limit(resource: u32) -> Option<libc::rlimit> {
    let mut limit = libc::rlimit { rlim_cur: 0, rlim_max: 0 };
    // SAFETY: `limit` is valid for writing. The type of `resource` differs between C libraries.
    (unsafe { libc::getrlimit(resource as _, &raw mut limit) } == 0).then_some(limit)
}

/// Most files that the process may have open now.
pub fn open_files_max() -> Option<u64> {
    limit(libc::RLIMIT_NOFILE as _).map(|limit| limit.rlim_cur)
}

/// Raises the soft limit on open files, often 1,024, to the hard limit.
#[allow(unsafe_code, reason = "the standard library has no setrlimit")]
pub fn raise_open_files_max() {
    if let Some(limit) = limit(libc::RLIMIT_NOFILE as _) {
        let raised = libc::rlimit { rlim_cur: limit.rlim_max, ..limit };
        // SAFETY: `raised` is valid for reading. After a failure the old limit applies, and is reported if too low.
        unsafe { libc::setrlimit(libc::RLIMIT_NOFILE, &raw const raised) };
    }
}

/// The largest file that the process may write, in bytes; `None` if there is no limit.
pub fn file_bytes_max() -> Option<u64> {
    limit(libc::RLIMIT_FSIZE as _).map(|limit| limit.rlim_cur).filter(|bytes| *bytes != libc::RLIM_INFINITY)
}

/// The number of open files.
pub fn open_files() -> Option<u64> {
    match fs::read_dir("/proc/self/fd") {
        Ok(files) => Some(files.count() as u64),
        Err(error) if error.raw_os_error() == Some(libc::EMFILE) => open_files_max(),
        Err(_) => None,
    }
}

/// The resident memory of the process, in bytes.
pub fn memory_bytes() -> Option<u64> {
    kib_field("/proc/self/status", "VmRSS:")
}

/// The memory that the process can get, in bytes: the machine's, or the lowest limit of its control groups.
pub fn memory_bytes_max() -> Option<u64> {
    memory_limit_bytes().or_else(|| kib_field("/proc/meminfo", "MemTotal:"))
}

/// The lowest memory limit of the process's control groups, if it is below the machine's memory.
pub fn memory_limit_bytes() -> Option<u64> {
    let machine = kib_field("/proc/meminfo", "MemTotal:").unwrap_or(u64::MAX);
    let groups = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    let limits = cgroup_limit_files(&groups).into_iter().filter_map(|file| fs::read_to_string(file).ok());
    limits.filter_map(|text| text.trim().parse().ok()).filter(|limit| *limit < machine).min()
}

/// The files with the memory limits of the process's control groups and of their parents, in cgroup v2 and v1.
fn cgroup_limit_files(groups: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for line in groups.lines() {
        let (root, name, group) = match line.splitn(3, ':').collect::<Vec<_>>()[..] {
            [_, "", group] => ("/sys/fs/cgroup", "memory.max", group),
            [_, "memory", group] => ("/sys/fs/cgroup/memory", "memory.limit_in_bytes", group),
            _ => continue,
        };
        let parents = Path::new(group.trim_start_matches('/')).ancestors();
        files.extend(parents.map(|group| Path::new(root).join(group).join(name)));
    }
    files
}

fn kib_field(file: &str, name: &str) -> Option<u64> {
    let text = fs::read_to_string(file).ok()?;
    let value = text.lines().find_map(|line| line.strip_prefix(name))?;
    Some(value.split_whitespace().next()?.parse::<u64>().ok()? * 1024)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limits_of_all_parent_control_groups_count() {
        let expected = [
            "/sys/fs/cgroup/memory/memory.limit_in_bytes",
            "/sys/fs/cgroup/system.slice/alertd.service/memory.max",
            "/sys/fs/cgroup/system.slice/memory.max",
            "/sys/fs/cgroup/memory.max",
        ];
        let groups = "5:cpu:/other\n4:memory:/\n0::/system.slice/alertd.service\n";
        assert_eq!(cgroup_limit_files(groups), expected.map(PathBuf::from));
    }
}
