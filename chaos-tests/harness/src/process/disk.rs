//! Power loss injection: a file system in an image file, mounted through a loop device. Needs root.
//!
//! `FS_IOC_SHUTDOWN` without a log flush stops all writes at once. Synced data stays in the image, and unsynced data is
//! lost with the mount. This tests the node's real write path: its fsyncs, the file system journal and recovery.

use std::{
    fs::{self, File},
    io::{self, Write},
    os::{fd::AsRawFd, unix::fs::FileTypeExt},
    path::PathBuf,
    process::{Command, Stdio},
    time::Duration,
};

use anyhow::{Context, bail};

use super::{cleanup::Keeper, spawn::is_root, wait::wait_until};

/// `_IOR('X', 125, __u32)`: ext4's and XFS' shutdown.
const FS_IOC_SHUTDOWN: libc::c_ulong = 0x8004_587d;
/// The journal's unwritten part is dropped too.
static WITHOUT_LOG_FLUSH: u32 = 2;
/// The directory that takes the free space of a full disk.
const BALLAST: &str = "ballast";
/// A killed process may hold its files for a moment.
const UNMOUNT_LIMIT: Duration = Duration::from_secs(10);

/// A disk of its own for a node, that can lose its power. Dropping it unmounts and removes it.
#[derive(Debug)]
pub struct LoopDisk {
    directory: PathBuf,
    _keeper: Keeper,
}

impl LoopDisk {
    /// Why this machine has no such disks; `None` where it has.
    pub fn missing() -> Option<String> {
        if !is_root() {
            return Some("only root may mount".to_owned());
        }
        let control = fs::metadata("/dev/loop-control").is_ok_and(|file| file.file_type().is_char_device());
        if !control {
            return Some("there are no loop devices".to_owned());
        }
        // A container may have the device and not the right: only trying tells.
        Self::create(64).err().map(|error| format!("{error:#}"))
    }

    /// A new disk of `mib` MiB, empty, mounted. The image is sparse: what is not written takes no space.
    ///
    /// # Errors
    /// It cannot be made or mounted.
    pub fn create(mib: u64) -> anyhow::Result<Self> {
        let directory = tempfile::Builder::new().prefix("alertstore-disk-").tempdir().context("a directory")?.keep();
        let disk = Self { _keeper: Keeper::of(&directory)?, directory };
        fs::create_dir(disk.path()).context("the mount point")?;
        File::create(disk.image()).and_then(|image| image.set_len(mib << 20)).context("the image")?;
        run(Command::new("mkfs.ext4").arg("-q").arg("-F").arg(disk.image()))?;
        disk.mount()?;
        Ok(disk)
    }

    /// Where it is mounted.
    pub fn path(&self) -> PathBuf {
        self.directory.join("mount")
    }

    fn image(&self) -> PathBuf {
        self.directory.join("image")
    }

    fn mount(&self) -> anyhow::Result<()> {
        run(Command::new("mount").arg("-o").arg("loop").arg(self.image()).arg(self.path()))
    }

    /// The power goes: from now on every write fails, and what was not synced never reaches the image. A sync that is
    /// under way at this moment may be reported as done to whoever still runs; without power nobody does, so pause them.
    ///
    /// # Errors
    /// The file system does not know the call.
    #[allow(unsafe_code, reason = "no crate wraps this one ioctl")]
    pub fn cut_power(&self) -> anyhow::Result<()> {
        let root = File::open(self.path()).context("the mount point")?;
        // SAFETY: the call reads one u32, which lives until it returns, and the descriptor is open.
        let done = unsafe { libc::ioctl(root.as_raw_fd(), FS_IOC_SHUTDOWN, &raw const WITHOUT_LOG_FLUSH) };
        if done != 0 {
            return Err(io::Error::last_os_error()).context("shutting the file system down");
        }
        Ok(())
    }

    /// Takes all free space, to the last byte, until [`Self::free`].
    ///
    /// # Errors
    /// A write fails for another reason than a full disk.
    pub fn fill(&self) -> anyhow::Result<()> {
        let path = self.path().join(BALLAST);
        fs::create_dir_all(&path).context("the ballast directory")?;
        let mut rest = File::create(path.join("rest")).context("the ballast file")?;
        // Reserving is faster than writing. It fails when the disk is full, and keeps the blocks that it got.
        let length = fs::metadata(self.image()).context("the image")?.len().to_string();
        let _ = run(Command::new("fallocate").arg("-l").arg(length).arg(path.join("bulk")));
        loop {
            match rest.write_all(&[1; 1024]) {
                Ok(()) => {}
                Err(error) if error.kind() == io::ErrorKind::StorageFull => return Ok(()),
                Err(error) => return Err(error).context("filling the disk"),
            }
        }
    }

    /// Like [`Self::fill`], but leaves `free_mib`.
    ///
    /// # Errors
    /// The disk has less room.
    pub fn fill_nearly(&self, free_mib: u64) -> anyhow::Result<()> {
        let stat = Command::new("stat").args(["--file-system", "--format=%a %S"]).arg(self.path()).output()?.stdout;
        let free: u64 = String::from_utf8(stat)?.split_whitespace().map(str::parse::<u64>).product::<Result<_, _>>()?;
        let (path, length) =
            (self.path().join(BALLAST), free.checked_sub(free_mib << 20).context("the disk is too full")?);
        fs::create_dir_all(&path).context("the ballast directory")?;
        run(Command::new("fallocate").arg("-l").arg(length.to_string()).arg(path.join("bulk"))).map(drop)
    }

    /// Gives back the space that [`Self::fill`] took.
    ///
    /// # Errors
    /// The disk was not filled.
    pub fn free(&self) -> anyhow::Result<()> {
        fs::remove_dir_all(self.path().join(BALLAST)).context("removing the ballast")
    }

    /// Mounts it anew for reading only.
    ///
    /// # Errors
    /// The kernel refuses.
    pub fn make_read_only(&self) -> anyhow::Result<()> {
        run(Command::new("mount").arg("-o").arg("remount,ro").arg(self.path()))
    }

    /// Power again: the file system is mounted anew from its image, and recovers as after a crash. Nothing may use it.
    ///
    /// # Errors
    /// It is in use, or does not come back.
    pub async fn power_on(&self) -> anyhow::Result<()> {
        wait_until("the old mount to go", UNMOUNT_LIMIT, || async {
            Ok(run(Command::new("umount").arg(self.path())).ok())
        })
        .await?;
        // A mount namespace that began meanwhile keeps the dead file system, and a mount of its image would share it.
        if !Command::new("losetup").arg("--associated").arg(self.image()).output()?.stdout.is_empty() {
            let copy = self.directory.join("copy");
            run(Command::new("cp").arg("--sparse=always").arg(self.image()).arg(&copy))?;
            fs::rename(copy, self.image()).context("the copy of the image")?;
        }
        self.mount()
    }
}

fn run(command: &mut Command) -> anyhow::Result<()> {
    let name = command.get_program().to_string_lossy().into_owned();
    let output = command.stdin(Stdio::null()).output().with_context(|| name.clone())?;
    if !output.status.success() {
        bail!("{name}: {} ({})", String::from_utf8_lossy(&output.stderr).trim(), output.status);
    }
    Ok(())
}
