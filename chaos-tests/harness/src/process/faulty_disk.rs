//! Disk fault injection: makes fsync and fdatasync of one file fail with EIO, stall or take longer. It uses `strace`
//! to intercept only these system calls.

use std::{
    fs,
    path::Path,
    process::{Child, Command, Stdio},
    time::Duration,
};

use anyhow::Context;

use super::{
    spawn::{is_root, spawn, threads},
    wait::wait_until,
};

/// Attaching to every thread takes a moment.
const ATTACH_LIMIT: Duration = Duration::from_secs(10);

/// What becomes of a sync.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ailment {
    /// The kernel answers EIO.
    Fails,
    /// The kernel does not answer.
    StandsStill,
    /// The kernel answers this much later.
    Slow(Duration),
}

impl Ailment {
    /// What `strace` does to the call.
    fn injected(self) -> String {
        match self {
            Self::Fails => "error=EIO".into(),
            // An hour, in microseconds: longer than any test.
            Self::StandsStill => "delay_enter=3600000000".into(),
            Self::Slow(delay) => format!("delay_enter={}", delay.as_micros()),
        }
    }
}

/// While it lives, this happens to every sync of the file in the process.
#[derive(Debug)]
pub struct SickDisk(Child);

impl SickDisk {
    /// Why this machine cannot do it; `None` where it can.
    pub fn missing() -> Option<String> {
        let strace = Command::new("strace").arg("-V").stdout(Stdio::null()).stderr(Stdio::null()).status();
        if !strace.is_ok_and(|status| status.success()) {
            return Some("strace is not installed".to_owned());
        }
        (!is_root()).then(|| "only root may hold another process".to_owned())
    }

    /// In process `pid`, for the file at `path`, from now on.
    ///
    /// # Errors
    /// The process cannot be held.
    pub async fn inject(pid: u32, path: &Path, ailment: Ailment) -> anyhow::Result<Self> {
        let mut command = Command::new("strace");
        command.args(["-f", "-qq", "-o", "/dev/null", "-e", "trace=fsync,fdatasync"]);
        command.arg("-e").arg(format!("inject=fsync,fdatasync:{}", ailment.injected()));
        command.arg("-P").arg(path).arg("-p").arg(pid.to_string());
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
        let mut disk = Self(spawn(command, false).context("starting strace")?);
        wait_until("strace to hold every thread", ATTACH_LIMIT, || {
            let ended = disk.0.try_wait().map(|status| status.is_some());
            async move {
                anyhow::ensure!(!ended?, "strace did not attach to process {pid}");
                Ok(all_held(pid).then_some(()))
            }
        })
        .await?;
        Ok(disk)
    }
}

/// Whether each thread of the process has a tracer.
fn all_held(pid: u32) -> bool {
    let mut held = threads(pid).map(|thread| {
        let status = fs::read_to_string(thread.join("status")).unwrap_or_default();
        status.lines().any(|line| line.strip_prefix("TracerPid:").is_some_and(|tracer| tracer.trim() != "0"))
    });
    // A process that has ended has no threads: whoever waits for that finds out.
    held.all(|held| held)
}

impl Drop for SickDisk {
    fn drop(&mut self) {
        // Best effort: the kernel kills it with us at the latest.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
