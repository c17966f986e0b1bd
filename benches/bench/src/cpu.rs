//! Measures the CPU time of processes, and puts clients and servers in separate control groups.
//!
//! In a shared group, the side with more threads would starve the other. With root privileges each side gets its own
//! control group, and the kernel divides the cores between the two.

use std::{
    fs,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

/// Weight of each side; the default is 1024. Above it, so that what else runs on the machine disturbs less.
const SHARES: u64 = 8192;
/// Short, so that a throttled node still sends its heartbeats in time.
const QUOTA_PERIOD_US: u64 = 20_000;
/// Clock ticks of /proc are hundredths of a second on Linux, whatever the kernel's own.
const TICK_US: u64 = 10_000;
/// Servers are idle once they use at most a fifth of a core for this long.
const IDLE_WINDOW: Duration = Duration::from_millis(250);
const IDLE_TIMEOUT: Duration = Duration::from_secs(600);

/// Processor time of processes since they began, in microseconds. A process that has ended counts nothing.
pub fn used_us(pids: &[u32]) -> u64 {
    pids.iter().filter_map(|pid| process_us(*pid)).sum()
}

/// [`used_us`] after deferred work, such as sealing and compaction, which would otherwise slow the next measurement.
pub(crate) async fn used_us_when_idle(pids: &[u32]) -> anyhow::Result<u64> {
    let began = Instant::now();
    while began.elapsed() < IDLE_TIMEOUT {
        let before_us = used_us(pids);
        tokio::time::sleep(IDLE_WINDOW).await;
        if Duration::from_micros(used_us(pids).saturating_sub(before_us)) <= IDLE_WINDOW / 5 {
            return Ok(before_us);
        }
    }
    anyhow::bail!("the servers are still busy {IDLE_TIMEOUT:?} after a round")
}

fn process_us(pid: u32) -> Option<u64> {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    // The name, in parentheses, may hold anything.
    let fields: Vec<&str> = stat.rsplit_once(')')?.1.split_whitespace().collect();
    let ticks = |at: usize| fields.get(at)?.parse::<u64>().ok();
    Some((ticks(11)? + ticks(12)?) * TICK_US)
}

/// The highest resident memory of a process since its start, in bytes.
pub fn peak_bytes(pid: u32) -> Option<u64> {
    status_bytes(pid, "VmHWM:")
}

/// The present resident memory of a process, in bytes.
pub(crate) fn resident_bytes(pid: u32) -> Option<u64> {
    status_bytes(pid, "VmRSS:")
}

fn status_bytes(pid: u32, key: &str) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let kib = status.lines().find_map(|line| line.strip_prefix(key)?.split_whitespace().next())?;
    Some(kib.parse::<u64>().ok()? * 1024)
}

/// Bytes that processes have had written to disk.
pub fn written_bytes(pids: &[u32]) -> u64 {
    let of = |pid: &u32| {
        let io = fs::read_to_string(format!("/proc/{pid}/io")).ok()?;
        io.lines().find_map(|line| line.strip_prefix("write_bytes: ")?.parse::<u64>().ok())
    };
    pids.iter().filter_map(of).sum()
}

/// Control groups, which are removed when this is dropped.
pub struct Groups {
    root: PathBuf,
    groups: Vec<PathBuf>,
}

impl Groups {
    /// Puts this process and the servers into separate groups. `None` without the permission.
    pub fn part(servers: &[u32]) -> Option<Self> {
        let mut groups = Self { root: controller()?.0, groups: Vec::new() };
        groups.add("clients", &[std::process::id()])?;
        groups.add("servers", servers)?;
        Some(groups)
    }

    /// Limits each server to `cores`. `None` without the permission.
    pub fn with_quota(servers: &[u32], cores: f64) -> Option<Self> {
        let mut groups = Self::part(&[])?;
        let quota_us = (cores * QUOTA_PERIOD_US as f64) as u64;
        for pid in servers {
            let group = groups.add(&format!("server-{pid}"), &[*pid])?;
            if group.join("cpu.max").exists() {
                fs::write(group.join("cpu.max"), format!("{quota_us} {QUOTA_PERIOD_US}")).ok()?;
            } else {
                fs::write(group.join("cpu.cfs_period_us"), QUOTA_PERIOD_US.to_string()).ok()?;
                fs::write(group.join("cpu.cfs_quota_us"), quota_us.to_string()).ok()?;
            }
        }
        Some(groups)
    }

    fn add(&mut self, name: &str, pids: &[u32]) -> Option<PathBuf> {
        let group = self.root.join(format!("alert-bench-{}-{name}", std::process::id()));
        fs::create_dir(&group).ok()?;
        self.groups.push(group.clone());
        // The weight is optional: only the division matters.
        let _ = fs::write(group.join(controller()?.1), SHARES.to_string());
        for pid in pids {
            fs::write(group.join("cgroup.procs"), pid.to_string()).ok()?;
        }
        Some(group)
    }
}

/// Where groups of the CPU controller are made (cgroup v1 or v2), and the name of the file of their weight.
fn controller() -> Option<(PathBuf, &'static str)> {
    let old = Path::new("/sys/fs/cgroup/cpu");
    if old.join("cpu.shares").exists() {
        return Some((old.to_path_buf(), "cpu.shares"));
    }
    let new = Path::new("/sys/fs/cgroup");
    let offered = fs::read_to_string(new.join("cgroup.subtree_control")).unwrap_or_default();
    offered.split_whitespace().any(|name| name == "cpu").then(|| (new.to_path_buf(), "cpu.weight"))
}

impl Drop for Groups {
    fn drop(&mut self) {
        for group in &self.groups {
            let remove = || {
                let inside = fs::read_to_string(group.join("cgroup.procs")).unwrap_or_default();
                for pid in inside.split_whitespace() {
                    // A process may have ended meanwhile.
                    let _ = fs::write(self.root.join("cgroup.procs"), pid);
                }
                fs::remove_dir(group)
            };
            // A process that is exiting cannot be moved, and keeps its group for a moment.
            let mut removed = remove();
            for _ in 0..100 {
                if removed.is_ok() {
                    break;
                }
                std::thread::sleep(Duration::from_millis(50));
                removed = remove();
            }
            if let Err(error) = removed {
                eprintln!("{}: {error}", group.display());
            }
        }
    }
}
