//! The files of one log, each of which is either plain or sealed.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    ops::Range,
    path::{Path, PathBuf},
    sync::{
        Mutex, PoisonError,
        atomic::{AtomicU64, Ordering::SeqCst},
    },
};

use alert_core::audit::{End, Verifier, first_sequence};

use crate::{
    Disk, damaged,
    disk::{if_present, read_exact},
    index::{self, Index},
    reader, sealed,
};

const PLAIN: &str = "log";
const SEALED: &str = "sealed";
/// A smaller file gains too little.
const SEALED_BYTES_MIN: u64 = 1 << 20;

/// One file of a log, by the name and size of its plain form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogFile {
    pub path: PathBuf,
    pub size_bytes: u64,
    /// It was sealed and had an index file when it was listed.
    pub is_indexed: bool,
}

/// An audit directory.
pub struct Directory {
    path: PathBuf,
    /// `LogFile::size_bytes` of sealed files.
    sizes: Mutex<BTreeMap<PathBuf, u64>>,
    /// Counts the files sealed. A listing during which it changes may have missed both forms of one.
    seals: AtomicU64,
}

impl Directory {
    /// Reads nothing yet.
    pub fn new(path: &Path) -> Self {
        Self { path: path.into(), sizes: Mutex::default(), seals: AtomicU64::new(0) }
    }

    /// Its files, oldest first. Where both forms exist, the plain one counts.
    pub fn list(&self, disk: &dyn Disk) -> io::Result<Vec<LogFile>> {
        let entries = loop {
            let (seals, entries) = (self.seals.load(SeqCst), disk.list(&self.path)?);
            if seals == self.seals.load(SeqCst) {
                break entries;
            }
        };
        let names: BTreeSet<_> = entries.iter().map(|(path, _)| path.as_os_str()).collect();
        self.sizes.lock().unwrap_or_else(PoisonError::into_inner).retain(|path, _| names.contains(path.as_os_str()));
        let mut files = Vec::new();
        for (path, size_bytes) in &entries {
            let mut file = LogFile { path: path.with_extension(PLAIN), size_bytes: *size_bytes, is_indexed: false };
            if file.first_sequence().is_none() {
                continue;
            }
            if LogFile::is_sealed(path) && !names.contains(file.path.as_os_str()) {
                // A file with a damaged header stays in the list, so that reading it fails.
                file.size_bytes = self.log_bytes(disk, path).unwrap_or(sealed::FILE_BYTES_MAX);
                file.is_indexed = names.contains(file.index_path().as_os_str());
            } else if *path != file.path {
                continue;
            }
            files.push(file);
        }
        files.sort_by_cached_key(LogFile::first_sequence);
        Ok(files)
    }

    /// [`Self::list`] for a copy of a log, whose end no running node vouches for. It fails if the directory shows that
    /// records would be left out.
    pub fn list_archive(&self, disk: &dyn Disk) -> io::Result<Vec<LogFile>> {
        let files = self.list(disk)?;
        let last = files.last().and_then(LogFile::first_sequence);
        for (path, _) in disk.list(&self.path)? {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            let first = name.strip_prefix("audit-").and_then(|rest| rest.split('.').next()?.parse().ok());
            // A torn record that was set aside may have been all of its file.
            if first > last && !name.contains(".cut-at-") {
                return Err(damaged(&path, "there is no .log or .sealed file of this name; restore or unpack it"));
            }
            if LogFile::is_sealed(&path)
                && let Ok(place) = files.binary_search_by_key(&first, LogFile::first_sequence)
                && self.log_bytes(disk, &path).is_ok_and(|size| size > files[place].size_bytes)
            {
                return Err(damaged(&path, "a shorter .log file of the same name hides it; move that away"));
            }
        }
        Ok(files)
    }

    fn log_bytes(&self, disk: &dyn Disk, path: &Path) -> io::Result<u64> {
        let sizes = || self.sizes.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(size) = sizes().get(path) {
            return Ok(*size);
        }
        sealed::log_bytes(disk, path).inspect(|size| {
            sizes().insert(path.into(), *size);
        })
    }

    /// The files for [`Self::seal`]. The last file with records may still grow, so it is never among them.
    pub fn closed(mut files: Vec<LogFile>) -> Vec<LogFile> {
        files.retain(|file| file.size_bytes > 0);
        files.pop();
        files.retain(|file| (SEALED_BYTES_MIN..=sealed::FILE_BYTES_MAX).contains(&file.size_bytes));
        files
    }

    /// Seals a closed file, or builds the index of a sealed one again. The plain file is deleted last, once the sealed one
    /// is durable and has been read back. So it is safe to interrupt and to repeat.
    pub fn seal(&self, disk: &dyn Disk, file: &LogFile) -> io::Result<()> {
        let (mut index, path) = (Index::default(), file.sealed_path());
        let encode =
            |index: Index| index.encode().ok_or_else(|| damaged(&file.path, "its hash chain has too many breaks"));
        if if_present(reader::extend(disk, file, &mut index, End::Whole))?.is_none() {
            return disk.replace(&file.index_path(), &encode(reader::rebuild(disk, &path, false)?)?);
        }
        // A sealed file is replaced only by one that has all its records.
        if if_present(file.sealed_prefix(disk))? == Some(None) {
            return Err(damaged(&path, "it differs from the plain file of the same name; move one of them away"));
        }
        let mut bytes = sealed::header(file.size_bytes);
        for block in &mut index.contents.blocks {
            let (frames, start) = (file.read(disk, block.place.clone())?, bytes.len() as u64);
            bytes.extend(
                sealed::compress(&frames).ok_or_else(|| damaged(&file.path, "a record has an unknown layout"))?,
            );
            block.place = start..bytes.len() as u64;
        }
        disk.replace(&file.index_path(), &encode(index)?)?;
        disk.replace(&path, &bytes)?;
        if file.sealed_prefix(disk)? != Some(file.size_bytes)
            || !disk.read_at(&file.path, file.size_bytes, 1)?.is_empty()
        {
            return Err(damaged(&path, "it does not expand to the plain file, which is kept"));
        }
        self.sizes.lock().unwrap_or_else(PoisonError::into_inner).remove(&path);
        self.seals.fetch_add(1, SeqCst);
        disk.remove(&file.path)
    }
}

impl LogFile {
    /// True if the path names a sealed file.
    pub fn is_sealed(path: &Path) -> bool {
        path.extension().is_some_and(|extension| extension == SEALED)
    }

    /// The file whose sealed form is at `path`, whatever its size.
    pub fn of_sealed(path: &Path) -> Self {
        Self { path: path.with_extension(PLAIN), size_bytes: sealed::FILE_BYTES_MAX, is_indexed: false }
    }

    /// The sequence in its name.
    pub fn first_sequence(&self) -> Option<u64> {
        first_sequence(self.path.file_name()?.to_str()?)
    }

    /// Where its sealed form is or will be.
    pub fn sealed_path(&self) -> PathBuf {
        self.path.with_extension(SEALED)
    }

    /// Where its index is or will be.
    pub fn index_path(&self) -> PathBuf {
        self.path.with_extension("index")
    }

    /// True if it is sealed, and has an index of the current version.
    pub fn has_current_index(&self, disk: &dyn Disk) -> bool {
        self.is_indexed && disk.read_at(&self.index_path(), 0, index::MAGIC.len()).is_ok_and(|it| it == index::MAGIC)
    }

    /// A range of its plain form; shorter only at its end.
    pub fn read(&self, disk: &dyn Disk, range: Range<u64>) -> io::Result<Vec<u8>> {
        let plain = if_present(disk.read_at(&self.path, range.start, range.end.saturating_sub(range.start) as usize))?;
        plain.map_or_else(|| sealed::read(disk, &self.sealed_path(), range), Ok)
    }

    /// The size of the sealed form's records, if the plain file starts with them.
    fn sealed_prefix(&self, disk: &dyn Disk) -> io::Result<Option<u64>> {
        let (path, mut size) = (self.sealed_path(), 0);
        for [stored, logged] in sealed::places(disk, &path, u64::MAX)? {
            let frames = sealed::read_block(disk, &path, &stored)?;
            if logged.end > self.size_bytes || read_exact(disk, &self.path, logged.start, frames.len())? != frames {
                return Ok(None);
            }
            size = logged.end;
        }
        Ok(Some(size))
    }

    /// Verifies the records of its sealed form. It is also a fault if queries would accept an index that these records do
    /// not give, because that could hide some of them.
    pub fn verify_sealed(&self, disk: &dyn Disk, name: &str, verifier: &mut Verifier) -> io::Result<()> {
        let mut verify = || {
            verifier.file(name, &sealed::read(disk, &self.sealed_path(), 0..u64::MAX)?, End::Whole);
            if reader::find_stored(disk, self, &Default::default()).is_ok() {
                let stored = disk.read_at(&self.index_path(), 0, index::PREFIX_BYTES)?;
                // The checksum in the prefix covers the whole index.
                if !reader::rebuild(disk, &self.sealed_path(), stored.starts_with(index::MAGIC_2))?
                    .encode()
                    .is_some_and(|right| right.starts_with(&stored))
                {
                    return Err(damaged(
                        &self.index_path(),
                        "it was rewritten, so queries may miss records; delete it",
                    ));
                }
            }
            Ok(())
        };
        match verify() {
            Err(error) if error.kind() == io::ErrorKind::InvalidData => {
                verifier.reject(name, error.to_string());
                Ok(())
            }
            result => result,
        }
    }

    /// Deletes it in every form.
    pub fn remove(&self, disk: &dyn Disk) -> io::Result<()> {
        [self.index_path(), self.sealed_path(), self.path.clone()]
            .iter()
            .try_for_each(|path| if_present(disk.remove(path)).map(drop))
    }
}
