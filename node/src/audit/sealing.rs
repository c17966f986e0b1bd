//! Seals and indexes closed audit files in the background.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use alert_audit::{Directory, Disk, FileReader, Filter, Indexes, LogFile};
use alert_core::audit::End;
use alert_runtime::{
    health::{Duty, Round},
    seam::{FileSystem, Host, Lane},
};
use parking_lot::Mutex;
use tokio::{
    sync::{Notify, watch},
    time::{Instant, timeout_at},
};

use super::{SeamDisk, files::Beginnings, held::Comparison};

/// A file that could not be sealed is tried again this often.
const RETRY_INTERVAL: Duration = Duration::from_secs(3600);

/// The end of a file, and the bounds of the times of its calls.
#[derive(Clone, Copy)]
pub struct Span {
    size_bytes: u64,
    pub last_sequence: u64,
    pub min_ms: u64,
    pub max_ms: u64,
}

/// What the writer, the queries and the sealing task of one log share.
pub struct Sealing {
    pub path: PathBuf,
    pub directory: Directory,
    pub(super) beginnings: Beginnings,
    pub(super) comparison: watch::Sender<Comparison>,
    indexes: Indexes,
    /// The file that the writer appends to. It changes only on the writer's lane.
    pub last_file: Mutex<Option<PathBuf>>,
    /// Of each file that was opened.
    spans: Mutex<BTreeMap<PathBuf, Span>>,
    /// A file was closed, or has lost its index.
    work: Notify,
    /// Held while a file is sealed or retired, so that sealing never brings a retired file back.
    changing: Mutex<()>,
}

impl Sealing {
    pub fn new(path: &Path, last_file: Option<PathBuf>) -> Self {
        Self {
            last_file: Mutex::new(last_file),
            path: path.into(),
            directory: Directory::new(path),
            indexes: Indexes::default(),
            beginnings: Beginnings::default(),
            comparison: watch::Sender::new(Comparison::Settled),
            spans: Mutex::default(),
            work: Notify::new(),
            changing: Mutex::new(()),
        }
    }

    /// Wakes the sealing task if the writer has started another file.
    pub fn note_last_file(&self, path: &Option<PathBuf>) {
        let mut last = self.last_file.lock();
        if *last != *path {
            last.clone_from(path);
            self.work.notify_one();
        }
    }

    /// Opens a file for a query, and has an unusable index rebuilt. Blocks.
    pub fn open(&self, disk: &dyn Disk, file: &LogFile, filter: &Filter) -> io::Result<FileReader> {
        let reader = self.indexes.open(disk, file.clone(), filter, End::Whole)?;
        if let Some(error) = &reader.index_error {
            tracing::warn!(file = %file.index_path().display(), %error, "an audit index is unusable and will be rebuilt");
            // It may be missing.
            let _ = disk.remove(&file.index_path());
            self.work.notify_one();
        }
        let blocks = reader.blocks();
        let span = Span {
            size_bytes: file.size_bytes,
            last_sequence: blocks.last().map_or(0, |(block, _)| block.last_sequence),
            min_ms: blocks.iter().map(|(block, _)| block.min_ms).min().unwrap_or(0),
            max_ms: blocks.iter().map(|(block, _)| block.max_ms).max().unwrap_or(u64::MAX),
        };
        self.spans.lock().insert(file.path.clone(), span);
        Ok(reader)
    }

    /// `None` unless the file was opened at its present size.
    pub fn span(&self, file: &LogFile) -> Option<Span> {
        self.spans.lock().get(&file.path).copied().filter(|span| span.size_bytes == file.size_bytes)
    }

    /// Deletes a closed file. Blocks.
    pub fn remove(&self, files: &dyn FileSystem, file: &LogFile) -> io::Result<()> {
        let _changing = self.changing.lock();
        file.remove(&SeamDisk(files))?;
        self.spans.lock().remove(&file.path);
        self.beginnings.forget(file);
        files.sync_directory(&self.path)
    }

    fn seal(&self, files: &dyn FileSystem, file: &LogFile) -> io::Result<()> {
        let _changing = self.changing.lock();
        if files.free_bytes(&self.path)? < 2 * file.size_bytes {
            return Err(io::ErrorKind::StorageFull.into());
        }
        let is_retired = !files.exists(&file.path) && !files.exists(&file.sealed_path());
        if is_retired { Ok(()) } else { self.directory.seal(&SeamDisk(files), file) }
    }
}

/// Seals one file in each round.
pub(super) struct Sealer {
    pub sealing: Arc<Sealing>,
    /// The newest file comes last and is sealed first, because queries are mostly about it.
    pub queue: Vec<LogFile>,
    pub failed: BTreeSet<PathBuf>,
    pub retry_at: Instant,
}

impl Duty<Host> for Sealer {
    async fn round(&mut self, host: &Host) -> Round {
        let (sealing, files) = (self.sealing.clone(), host.files.clone());
        if let Some(file) = self.queue.pop() {
            let path = file.path.clone();
            if let Err(error) = host.run(Lane::Idle, move || sealing.seal(&*files, &file)).await {
                tracing::error!(file = %path.display(), %error, "failed to seal an audit file");
                self.failed.insert(path);
            }
            return Some(Duration::ZERO);
        }
        if timeout_at(self.retry_at, sealing.work.notified()).await.is_err() {
            (self.failed, self.retry_at) = (BTreeSet::new(), Instant::now() + RETRY_INTERVAL);
        }
        let list = move || {
            let mut closed = Directory::closed(sealing.directory.list(&SeamDisk(&*files))?);
            closed.retain(|file| !file.has_current_index(&SeamDisk(&*files)));
            io::Result::Ok(closed)
        };
        let listed = host.run(Lane::Read, list).await;
        let listed = listed.inspect_err(|error| {
            tracing::warn!(%error, "failed to list the audit files to seal");
            self.sealing.work.notify_one();
        });
        self.queue = listed.ok()?;
        self.queue.retain(|file| !self.failed.contains(&file.path));
        Some(Duration::ZERO)
    }
}
