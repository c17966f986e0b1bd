//! The heal commands of the faults that may be in place, on disk. A lock admits one drill at a time.

use std::{
    fs::{self, File, TryLockError},
    io::{ErrorKind, Write},
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, bail, ensure};

use super::command::Command;
use crate::progress::say;

/// A locked journal. The kernel releases the lock when the process ends.
pub struct Journal {
    path: PathBuf,
    pending: Vec<Command>,
    _lock: File,
}

fn lock_file(journal: &Path, extension: &str) -> anyhow::Result<File> {
    let path = journal.with_added_extension(extension);
    File::create(&path).with_context(|| {
        format!("failed to create {}: set `journal` in the cluster file to a writable path", path.display())
    })
}

impl Journal {
    /// Locks and reads the journal. With `wait`, blocks until the drill that holds the lock has ended.
    pub fn open(path: &Path, wait: bool) -> anyhow::Result<Self> {
        let lock = lock_file(path, "lock")?;
        match lock.try_lock() {
            Err(TryLockError::WouldBlock) if wait => lock.lock()?,
            Err(TryLockError::WouldBlock) => {
                bail!("another drill is using {}: stop it with Ctrl-C first", path.display())
            }
            locked => locked?,
        }
        let pending = match fs::read(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
            bytes => bytes.map_err(anyhow::Error::from).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)),
        };
        let pending = pending.with_context(|| format!("failed to read the journal {}", path.display()))?;
        Ok(Self { path: path.to_owned(), pending, _lock: lock })
    }

    /// Marks a watch as running, until the result is dropped. Watches do not exclude each other or a drill.
    pub fn lock_for_watch(path: &Path) -> anyhow::Result<File> {
        let lock = lock_file(path, "watch")?;
        lock.lock_shared()?;
        Ok(lock)
    }

    /// Keeps watches from starting, until the result is dropped. Returns `None` if one is running.
    pub fn exclude_watches(&self) -> anyhow::Result<Option<File>> {
        let lock = lock_file(&self.path, "watch")?;
        match lock.try_lock() {
            Err(TryLockError::WouldBlock) => Ok(None),
            locked => Ok(locked.map(|()| Some(lock))?),
        }
    }

    pub fn pending(&self) -> &[Command] {
        &self.pending
    }

    /// Records a heal command durably. Call it before the fault is injected.
    pub fn add(&mut self, heal: Command) -> anyhow::Result<()> {
        self.pending.push(heal);
        self.save()
    }

    /// Runs those of the commands that are pending, and forgets each that succeeds. A failure does not stop the others.
    pub async fn heal(&mut self, commands: &[Command], limit: Duration) -> anyhow::Result<()> {
        let mut errors = Vec::new();
        for command in commands {
            let Some(index) = self.pending.iter().position(|pending| pending == command) else { continue };
            say(format!("           $ {command}"));
            let healed = command.run(limit).await.and_then(|()| {
                self.pending.remove(index);
                self.save()
            });
            errors.extend(healed.err().map(|error| format!("{error:#}")));
        }
        ensure!(errors.is_empty(), "{}; fix the cause and run `alert-chaos heal`", errors.join("; "));
        Ok(())
    }

    fn save(&self) -> anyhow::Result<()> {
        let write = || -> anyhow::Result<()> {
            let new = self.path.with_added_extension("new");
            let mut file = File::create(&new)?;
            file.write_all(&serde_json::to_vec_pretty(&self.pending)?)?;
            file.sync_all()?;
            fs::rename(new, &self.path)?;
            Ok(File::open(self.path.parent().unwrap_or(Path::new(".")))?.sync_all()?)
        };
        write().with_context(|| format!("failed to write the journal {}", self.path.display()))
    }
}
