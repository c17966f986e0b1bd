//! A copy of one audit log, in a directory or in a store.

use std::{
    collections::{BTreeSet, VecDeque},
    io,
    path::{Path, PathBuf},
    sync::Arc,
    thread::{self, JoinHandle},
};

use alert_audit::{
    Disk, LogFile, NOT_COMPARED, ROLLED_BACK, RealDisk,
    completeness::{Archive, Gap, Place},
};
use alert_backup::{AuditReader, Identities, S3Options, Span, Store};
use alert_base::audit::LOG_ID_FILE;
use alert_cluster_config::identity::first_id;
use parking_lot::Mutex;

use super::directory;
use crate::{
    App,
    command::backup::S3,
    exit::{Exit, Failure},
    input, limits,
    output::say,
};

pub const IDENTITY: &str = "identity.json";
/// Marks a directory that `backup fetch-audit` has written.
pub const FETCHED: &str = "fetched";
/// Bounds on the files of a store that are read ahead: their number, and about their size in memory.
const AHEAD_FILES_MAX: usize = 16;
const AHEAD_BYTES_MAX: u64 = 256 << 20;

/// The copies that a command reads beside the nodes.
#[derive(clap::Args)]
#[group(skip)]
#[command(group = clap::ArgGroup::new("copies").multiple(true))]
pub struct Archives {
    /// Also read this copy of a node's audit directory; may be repeated.
    #[arg(long, value_name = "DIRECTORY", group = "copies")]
    archive: Vec<PathBuf>,
    #[command(flatten)]
    stored: Stored,
}

/// The nodes' `backup.audit_store`.
#[derive(clap::Args)]
pub struct Stored {
    /// Also read the audit archive in this store: a directory, s3://BUCKET/PREFIX or
    /// azure://ACCOUNT/CONTAINER/PREFIX?OPTIONS.
    #[arg(long, value_name = "STORE", requires = "identity", group = "copies")]
    store: Option<String>,
    /// A file with an age secret key for that archive. May be repeated.
    #[arg(long, value_name = "FILE", requires = "store")]
    identity: Vec<PathBuf>,
    #[command(flatten)]
    pub s3: S3,
}

#[derive(Clone, Default)]
pub struct LogCopy {
    /// Its directory, or its name in the store.
    pub name: String,
    /// 0 if the copy lacks `identity.json`.
    pub node_id: u64,
    /// Empty if the copy lacks the file. The same holds for the cluster.
    pub log_id: String,
    cluster_id: String,
    pub incarnation: String,
    /// Of the cluster that is asked; empty if it is unknown.
    pub lineage: Vec<u64>,
    /// Set for a copy in a store.
    pub reader: Option<AuditReader>,
    pub is_fetched: bool,
    /// The node's disk was rolled back, and its log went on in another archive.
    pub is_abandoned: bool,
    /// When that archive was begun.
    pub abandoned_ms: Option<u64>,
    /// What the marks in a directory say that it lacks, or may lack.
    pub marked: Vec<Gap>,
    /// The store has another log of this node id.
    pub has_siblings: bool,
    /// Oldest first.
    pub files: Vec<LogFile>,
}

impl Archives {
    pub async fn open(&self, app: Option<&App>) -> Result<Vec<LogCopy>, Failure> {
        let stored = self.stored.open(app).await?;
        let mut copies: Vec<_> = self
            .archive
            .iter()
            .map(|it| LogCopy::in_directory(it))
            .chain(stored.into_iter().map(Ok))
            .collect::<Result<_, _>>()?;
        if let Some(app) = app.filter(|_| !copies.is_empty()) {
            let lineage = app.client.admin().topology().await?.lineage;
            copies.iter_mut().for_each(|it| it.lineage.clone_from(&lineage));
        }
        Ok(copies)
    }
}

impl Stored {
    /// The logs of one cluster. In a shared store, only `app` can say which.
    pub async fn open(&self, app: Option<&App>) -> Result<Vec<LogCopy>, Failure> {
        let Some(location) = &self.store else { return Ok(Vec::new()) };
        let mut copies = LogCopy::in_store(location, &self.s3.options(), &self.identity, None).await?;
        if let Some(app) = app {
            let cluster_id = app.client.admin().topology().await?.cluster_id;
            copies.retain(|it| it.cluster_id.is_empty() || it.cluster_id == cluster_id);
        }
        if BTreeSet::from_iter(copies.iter().map(|it| &it.cluster_id).filter(|it| !it.is_empty())).len() > 1 {
            return Err(Failure::usage(format!(
                "{location} has the logs of several clusters; use `backup fetch-audit`"
            )));
        }
        Ok(copies)
    }
}

pub fn name_of(path: &Path) -> &str {
    path.file_name().and_then(|it| it.to_str()).unwrap_or_default()
}

impl LogCopy {
    pub fn in_directory(path: &Path) -> Result<Self, Failure> {
        let read = |name: &str| input::bytes(&path.join(name), limits::SETTINGS_BYTES_MAX).unwrap_or_default();
        let identity: serde_json::Value = serde_json::from_slice(&read(IDENTITY)).unwrap_or_default();
        let (node_id, mut files) = (identity["node_id"].as_u64().unwrap_or(0), directory::list(path)?);
        if files.is_empty() && node_id == 0 {
            return Err(directory::no_files(path));
        }
        files.retain(|file| file.size_bytes > 0);
        let (name, log_id) = (path.display().to_string(), String::from_utf8_lossy(&read(LOG_ID_FILE)).trim().into());
        let marks = [ROLLED_BACK, NOT_COMPARED].into_iter().filter(|it| path.join(it).exists());
        Ok(Self {
            name,
            node_id,
            log_id,
            incarnation: identity["incarnation"].as_str().unwrap_or("").into(),
            is_fetched: path.join(FETCHED).exists(),
            marked: marks.map(|it| Gap { node_id, ..Gap::of_mark(it, &read(it)) }).collect(),
            files,
            ..Self::default()
        })
    }

    /// Every log in a store, or those of one node. There is at least one.
    pub async fn in_store(
        location: &str,
        s3: &S3Options,
        keys: &[PathBuf],
        node_id: Option<u64>,
    ) -> Result<Vec<Self>, Failure> {
        let (keys, store) = (Arc::new(Identities::read(keys)?), Store::open(location, s3)?.with_notices(say));
        let (logs, mut copies) = (store.audit_logs().await?, Vec::new());
        for log in &logs {
            let mut words = log.name.split('-');
            let Some((Ok(id), log_id)) = words.next().map(str::parse).zip(words.next()) else { continue };
            if node_id.is_some_and(|wanted| wanted != id) {
                continue;
            }
            let next = logs.iter().find(|it| it.name == log.next_name());
            let file = |name: String| LogFile {
                size_bytes: log.size_bytes(&name),
                is_indexed: log.is_sealed(&name),
                path: Path::new(&log.name).join(name),
            };
            let copy = Self {
                name: log.name.clone(),
                node_id: id,
                log_id: log_id.into(),
                is_abandoned: next.is_some(),
                abandoned_ms: if let Some(next) = next { store.audit_log_begun_ms(next).await } else { None },
                has_siblings: logs.iter().any(|it| it.name.starts_with(&format!("{id}-")) && !it.name.contains(log_id)),
                files: log.files().into_iter().map(file).collect(),
                ..Self::default()
            };
            let reader = AuditReader::new(store.clone(), keys.clone(), log.clone());
            copies.push(tokio::task::spawn_blocking(move || {
                let identity: serde_json::Value =
                    serde_json::from_slice(&reader.read_plain(IDENTITY, Vec::new())?.0).unwrap_or_default();
                Ok(Self {
                    cluster_id: identity["cluster_id"].as_str().unwrap_or("").into(),
                    incarnation: identity["incarnation"].as_str().unwrap_or("").into(),
                    reader: Some(reader),
                    ..copy
                })
            }));
        }
        if copies.is_empty() {
            return Err(Failure { exit: Exit::NotFound, message: format!("{location} holds no matching audit log") });
        }
        futures::future::try_join_all(copies).await.expect("reading does not panic").into_iter().collect()
    }

    /// What is known of it before any record is read.
    pub fn unread(&self) -> Archive {
        let in_directory = if self.is_fetched { Place::Fetched } else { Place::Directory };
        Archive {
            name: self.name.clone(),
            place: if self.reader.is_some() { Place::Store } else { in_directory },
            node_id: self.node_id,
            log_id: self.log_id.clone(),
            incarnation: self.incarnation.clone(),
            node: format!("node {}", first_id(self.node_id)),
            lineage: self.lineage.clone(),
            is_abandoned: self.is_abandoned,
            abandoned_ms: self.abandoned_ms,
            has_siblings: self.has_siblings,
            marks: self.marked.clone(),
            ..Archive::default()
        }
    }

    /// What the store's listing says of a closed file.
    pub fn span(&self, file: &LogFile) -> Option<Span> {
        self.reader.as_ref()?.log().span(name_of(&file.path))
    }

    /// The results of `work` on each file, in order. For a store, several files are in progress at once.
    pub fn read_ahead<T: Send + 'static, F>(
        &self,
        files: Vec<LogFile>,
        work: F,
    ) -> Box<dyn Iterator<Item = Result<T, Failure>> + Send>
    where
        F: Fn(Source) -> Result<T, Failure> + Send + Sync + 'static,
    {
        let Some(reader) = self.reader.clone() else {
            return Box::new(files.into_iter().map(move |file| work(Source { file, reader: None })));
        };
        let (work, mut files, mut running) =
            (Arc::new(work), files.into_iter(), VecDeque::<(u64, JoinHandle<_>)>::new());
        Box::new(std::iter::from_fn(move || {
            while running.len() < AHEAD_FILES_MAX
                && running.iter().map(|it| it.0).sum::<u64>() < AHEAD_BYTES_MAX
                && let Some(file) = files.next()
            {
                let (work, reader) = (work.clone(), Some(reader.clone()));
                let bytes = file.size_bytes / if file.is_indexed { 4 } else { 1 };
                running.push_back((bytes, thread::spawn(move || work(Source { file, reader }))));
            }
            Some(running.pop_front()?.1.join().expect("reading does not panic"))
        }))
    }
}

/// One file of a copy.
pub struct Source {
    pub file: LogFile,
    pub reader: Option<AuditReader>,
}

/// Keeps the exit code of a store's error.
pub fn failure(error: io::Error) -> Failure {
    error.downcast::<alert_backup::Error>().map_or_else(|error| Failure::failed(error.to_string()), Failure::from)
}

impl Source {
    /// Fetches a plain file whole, and a sealed one as it is read. Blocks.
    pub fn open(self) -> Result<(Box<dyn Disk>, LogFile), Failure> {
        Ok(match self.reader {
            None => (Box::new(RealDisk), self.file),
            Some(reader) if self.file.is_indexed => (Box::new(Remote::Sealed(reader.into())), self.file),
            Some(reader) => {
                let (bytes, problems) = reader.read_plain(name_of(&self.file.path), Vec::new())?;
                problems.iter().for_each(|problem| say(format_args!("warning: {problem}")));
                let file = LogFile { size_bytes: bytes.len() as u64, ..self.file };
                (Box::new(Remote::Plain(bytes)), file)
            }
        })
    }

    /// Its plain form. Blocks.
    pub fn read(self) -> Result<Vec<u8>, Failure> {
        let (disk, file) = self.open()?;
        file.read(&*disk, 0..file.size_bytes).map_err(failure)
    }
}

enum Remote {
    Plain(Vec<u8>),
    Sealed(Mutex<AuditReader>),
}

impl Disk for Remote {
    fn read_at(&self, path: &Path, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        match (self, name_of(path).ends_with(".log")) {
            (Self::Plain(bytes), true) => {
                let rest = bytes.get(offset as usize..).unwrap_or_default();
                Ok(rest[..length.min(rest.len())].to_vec())
            }
            (Self::Sealed(reader), false) => {
                reader.lock().read_at(name_of(path), offset, length).map_err(io::Error::other)
            }
            _ => Err(io::ErrorKind::NotFound.into()),
        }
    }

    fn list(&self, _: &Path) -> io::Result<Vec<(PathBuf, u64)>> {
        Err(io::ErrorKind::Unsupported.into())
    }

    fn replace(&self, _: &Path, _: &[u8]) -> io::Result<()> {
        Err(io::ErrorKind::ReadOnlyFilesystem.into())
    }

    fn remove(&self, _: &Path) -> io::Result<()> {
        Err(io::ErrorKind::ReadOnlyFilesystem.into())
    }
}
