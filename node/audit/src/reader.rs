//! Reads one file through its index. Without a usable index, it builds one from the records.

use std::{
    collections::BTreeMap,
    io,
    path::{Path, PathBuf},
    sync::{Mutex, MutexGuard, PoisonError},
};

use alert_core::{
    audit::{End, Frame, FrameError, RECORD_BYTES_MAX, read_frame, receipt},
    pb,
};

use crate::{
    Block, Disk, Filter, LogFile, damaged,
    disk::{if_present, read_exact},
    index::{self, Contents, Index},
    sealed::{self, CHECKSUM_BYTES, HASH_BYTES},
};

/// Indexes of the newest unsealed files that stay in memory.
const KEPT_MAX: usize = 2;
const CHUNK_BYTES: u64 = 2 * RECORD_BYTES_MAX as u64;

/// Keeps the index of the file that is being written, so that a query reads only its new records.
#[derive(Default)]
pub struct Indexes(Mutex<BTreeMap<PathBuf, Index>>);

/// One file, opened for one filter.
pub struct FileReader {
    file: LogFile,
    contents: Contents,
    has_terms: Vec<bool>,
    is_sealed: bool,
    /// The log's bytes, if the file was sealed after it was opened.
    expanded: Option<Vec<u8>>,
    /// Why the index file of a sealed file was not used. The answer is complete all the same.
    pub index_error: Option<io::Error>,
}

/// Brings the index of an unsealed file up to the file's listed size.
pub(crate) fn extend(disk: &dyn Disk, file: &LogFile, index: &mut Index, end: End) -> io::Result<()> {
    let indexed = index.contents.end();
    let last = disk.read_at(&file.path, indexed.saturating_sub(CHECKSUM_BYTES as u64), CHECKSUM_BYTES)?;
    if indexed > file.size_bytes || last != index.contents.head[..CHECKSUM_BYTES] {
        *index = Index::default();
    }
    while let left @ 1.. = file.size_bytes - index.contents.end() {
        match index.add(&read_exact(disk, &file.path, index.contents.end(), left.min(CHUNK_BYTES) as usize)?) {
            Ok(()) => {}
            Err(FrameError::Short) if left > CHUNK_BYTES => {}
            Err(FrameError::Short) if end == End::MayBeCut => break,
            Err(error) => return Err(damaged(&file.path, format_args!("at byte {}: {error}", index.contents.end()))),
        }
    }
    Ok(())
}

/// Builds the index of a sealed file.
pub(crate) fn rebuild(disk: &dyn Disk, path: &Path, is_version_2: bool) -> io::Result<Index> {
    let (places, mut index) = (sealed::places(disk, path, u64::MAX)?, Index::default());
    index.is_version_2 = is_version_2;
    for [stored, _] in &places {
        index.add(&sealed::read_block(disk, path, stored)?).map_err(|error| damaged(path, error))?;
    }
    if !index.contents.blocks.iter().map(|block| &block.place).eq(places.iter().map(|[_, logged]| logged)) {
        return Err(damaged(path, "its blocks were rearranged"));
    }
    index.contents.blocks.iter_mut().zip(places).for_each(|(block, [stored, _])| block.place = stored);
    Ok(index)
}

/// An index belongs to the sealed file that ends where it says, with the hash that it says.
pub(crate) fn find_stored(disk: &dyn Disk, file: &LogFile, filter: &Filter) -> io::Result<(Contents, Vec<bool>)> {
    let (contents, found) = index::find_stored(disk, &file.index_path(), filter)?;
    let last = disk.read_at(&file.sealed_path(), contents.end().saturating_sub(HASH_BYTES as u64), HASH_BYTES + 1)?;
    if last == contents.head {
        Ok((contents, found))
    } else {
        Err(damaged(&file.index_path(), "it is of another file"))
    }
}

impl Indexes {
    fn kept(&self) -> MutexGuard<'_, BTreeMap<PathBuf, Index>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Finds the blocks of `file` that may have the terms of `filter`.
    pub fn open(&self, disk: &dyn Disk, file: LogFile, filter: &Filter, end: End) -> io::Result<FileReader> {
        let (keys, mut index_error) = (filter.keys(), None);
        let mut index = self.kept().remove(&file.path).unwrap_or_default();
        let is_sealed = if_present(extend(disk, &file, &mut index, end))?.is_none();
        let find = |index: &Index| (index.contents.clone(), index.find(&keys));
        let (contents, has_terms) = if is_sealed {
            find_stored(disk, &file, filter).or_else(|error| {
                index_error = Some(error);
                rebuild(disk, &file.sealed_path(), false).map(|index| find(&index))
            })?
        } else {
            let (found, mut kept) = (find(&index), self.kept());
            kept.insert(file.path.clone(), index);
            if kept.len() > KEPT_MAX {
                kept.pop_first();
            }
            found
        };
        Ok(FileReader { file, contents, has_terms, is_sealed, expanded: None, index_error })
    }
}

impl FileReader {
    /// Every block in order, and whether it may have the filter's terms.
    pub fn blocks(&self) -> Vec<(Block, bool)> {
        self.contents.blocks.iter().cloned().zip(self.has_terms.iter().copied()).collect()
    }

    /// The hash that its first record follows, and that of its last record.
    pub fn links(&self) -> (&[u8], [u8; 32]) {
        (&self.contents.previous, self.contents.head)
    }

    /// Reads a sealed block without expanding it, for a disk that keeps what it has fetched.
    pub fn prefetch(&self, disk: &dyn Disk, block: &Block) -> io::Result<()> {
        if self.is_sealed {
            disk.read_at(&self.file.sealed_path(), block.place.start, (block.place.end - block.place.start) as usize)?;
        }
        Ok(())
    }

    /// Its last record.
    pub fn last_record(&mut self, disk: &dyn Disk) -> io::Result<Option<pb::AuditRecord>> {
        self.contents.blocks.last().cloned().map_or(Ok(None), |block| Ok(self.records(disk, &block)?.pop()))
    }

    /// The records of one of its blocks, with their receipts and the times of their calls.
    pub fn records(&mut self, disk: &dyn Disk, block: &Block) -> io::Result<Vec<pb::AuditRecord>> {
        let bytes = self.frames(disk, block)?;
        let (mut rest, mut records) = (&bytes[..], Vec::new());
        while !rest.is_empty() {
            let Frame { records: framed, hash, length } =
                read_frame(rest).map_err(|error| damaged(&self.file.path, error))?;
            records.extend(framed.into_iter().map(|record| match record.attempts.first() {
                Some(committed) => pb::AuditRecord { at: committed.at, ..record },
                None => pb::AuditRecord { receipt: receipt(&record.node, record.sequence, &hash), ..record },
            }));
            rest = &rest[length..];
        }
        if !records.iter().map(|record| record.sequence).eq(block.first_sequence..=block.last_sequence) {
            return Err(damaged(&self.file.path, "its records have changed since they were indexed"));
        }
        Ok(records)
    }

    fn frames(&mut self, disk: &dyn Disk, block: &Block) -> io::Result<Vec<u8>> {
        if self.is_sealed {
            return sealed::read_block(disk, &self.file.sealed_path(), &block.place);
        }
        let place = block.place.start as usize..block.place.end as usize;
        if self.expanded.is_none() {
            if let Some(bytes) = if_present(read_exact(disk, &self.file.path, block.place.start, place.len()))? {
                return Ok(bytes);
            }
            self.expanded = Some(self.file.read(disk, 0..self.file.size_bytes)?);
        }
        Ok(self.expanded.as_ref().and_then(|bytes| bytes.get(place)).unwrap_or_default().to_vec())
    }
}
