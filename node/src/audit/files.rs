//! The audit log's files: crash recovery and reading.

use std::{
    collections::BTreeMap,
    io,
    path::{Path, PathBuf},
};

use alert_audit::{Directory, Disk, LogFile};
use alert_core::{
    alert::time::field_ms,
    audit::{
        Chain, End, FrameError, Verifier, read_frame, {self},
    },
};
use alert_runtime::seam::FileSystem;
use parking_lot::Mutex;
use thiserror::Error;

use super::{AuditOptions, SeamDisk};

/// Why the log cannot be opened.
#[derive(Debug, Error)]
pub enum OpenError {
    /// The directory cannot be read or written.
    #[error("audit directory {path}: {error}")]
    Io { path: PathBuf, error: io::Error },
    /// A record that was durable is damaged: the log is evidence, so nothing is cut off silently.
    #[error(
        "audit log {file} is corrupt at byte {offset}: {what}. Keep the directory as evidence, and start the node with \
         an empty audit directory"
    )]
    Damaged { file: PathBuf, offset: usize, what: FrameError },
    /// The first record follows on the node's name: under another one the whole log would count as forged.
    #[error(
        "audit log {file} was written by this node as '{found}', but node.name is '{wanted}': restore the old name, or \
         keep the directory as evidence and start the node with an empty one"
    )]
    Renamed { file: PathBuf, found: String, wanted: String },
}

/// Where a log goes on after a restart.
pub struct Tail {
    pub chain: Chain,
    /// The file to append to; `None` in a new log.
    pub file: Option<PathBuf>,
}

/// Finds the end of the log. A torn end, which no answer ever waited for, is cut; damage before it is refused, and so is
/// another name of the node.
pub fn open(files: &dyn FileSystem, directory: &Path, options: &AuditOptions) -> Result<Tail, OpenError> {
    let (cluster, node) = (&*options.cluster_id, &*options.node_name);
    let io_error = |error| OpenError::Io { path: directory.into(), error };
    files.create_directories(directory).map_err(io_error)?;
    let Some(listed) = Directory::new(directory).list(&SeamDisk(files)).map_err(io_error)?.pop() else {
        return Ok(Tail { chain: Chain::new(cluster, node), file: None });
    };
    // The listed size of a symbolic link is not that of its file, and a short read would look like a torn end.
    let bytes = match files.exists(&listed.path) {
        true => files.read(&listed.path).map_err(io_error)?,
        false => listed.read(&SeamDisk(files), 0..listed.size_bytes).map_err(io_error)?,
    };
    let (first, last) = (listed.first_sequence().unwrap_or(1), listed.path);
    let mut chain = Chain { next_sequence: first, head: [0; 32] };
    let (mut offset, mut found) = (0, String::new());
    while offset < bytes.len() {
        match read_frame(&bytes[offset..]) {
            Ok(frame) => {
                chain.follow(&frame);
                offset += frame.length;
                found.clone_from(&frame.first().node);
            }
            Err(what) if is_torn(&bytes[offset..], &what) => {
                // The audit disk may be full.
                let elsewhere = options.history_file.with_file_name(last.file_name().unwrap_or_default());
                keep_aside(files, &last, offset, &bytes[offset..])
                    .or_else(|_| keep_aside(files, &elsewhere, offset, &bytes[offset..]))
                    .map_err(io_error)?;
                break;
            }
            Err(what) => return Err(OpenError::Damaged { file: last, offset, what }),
        }
    }
    if offset == 0 {
        // Nothing in the last file: the head is in the file before it.
        files.remove_file(&last).map_err(io_error)?;
        files.sync_directory(directory).map_err(io_error)?;
        return open(files, directory, options);
    }
    if found != node {
        return Err(OpenError::Renamed { file: last, found, wanted: node.into() });
    }
    // What was read may be in memory alone: after a failed fsync the kernel takes its pages for written.
    let synced = match SeamDisk(files).replace(&last, &bytes[..offset]) {
        Err(error) if error.kind() == io::ErrorKind::StorageFull => {
            files.truncate(&last, offset as u64).and_then(|()| files.sync_file(&last))
        }
        replaced => replaced,
    };
    synced.map_err(io_error)?;
    Ok(Tail { chain, file: Some(last) })
}

/// Puts what is cut off beside the log: an interrupted write it is by all that can be told here, and evidence if not.
fn keep_aside(files: &dyn FileSystem, file: &Path, offset: usize, cut: &[u8]) -> io::Result<()> {
    let aside = file.with_added_extension(format!("cut-at-{offset}"));
    tracing::warn!(
        bytes = cut.len(),
        kept = %aside.display(),
        "truncated an incomplete record at the end of the audit log"
    );
    files.write(&aside, cut)?;
    files.sync_file(&aside)?;
    files.sync_directory(file.parent().unwrap_or(Path::new(".")))
}

/// True for what an interrupted write leaves: bytes that end too early, or a stretch that never reached the disk.
fn is_torn(rest: &[u8], what: &FrameError) -> bool {
    match what {
        FrameError::Short => true,
        FrameError::Malformed => rest.iter().all(|byte| *byte == 0),
        FrameError::Seal => {
            // The last frame of the file, or one followed by a hole.
            let length = rest.first_chunk::<4>().map_or(0, |bytes| u32::from_le_bytes(*bytes) as usize);
            rest.get(4 + length + 16..).is_none_or(|after| after.iter().all(|byte| *byte == 0))
        }
    }
}

/// Checks the next file of a log up to the length that was noted, where a record ended: more may be written meanwhile.
pub fn verify(files: &dyn FileSystem, file: &LogFile, mut verifier: Verifier) -> io::Result<Verifier> {
    let name = file.path.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
    if files.exists(&file.path) {
        verifier.file(&name, &file.read(&SeamDisk(files), 0..file.size_bytes)?, End::Whole);
    } else {
        file.verify_sealed(&SeamDisk(files), &name, &mut verifier)?;
    }
    Ok(verifier)
}

/// The place among `listed` of the file that holds the record with this sequence.
pub fn holding(listed: &[LogFile], sequence: u64) -> usize {
    let begins_by = |file: &LogFile| file.first_sequence().is_some_and(|first| first <= sequence);
    listed.partition_point(begins_by).saturating_sub(1)
}

/// When each file of a log begins, by its path. What was read once is kept: a log may have thousands of files.
#[derive(Default)]
pub struct Beginnings(Mutex<BTreeMap<PathBuf, u64>>);

impl Beginnings {
    pub fn forget(&self, file: &LogFile) {
        self.0.lock().remove(&file.path);
    }

    /// Of each of `listed`, in milliseconds since 1970; `None` where its first record cannot be read.
    pub fn of(&self, files: &dyn FileSystem, listed: &[LogFile]) -> io::Result<Vec<Option<u64>>> {
        let mut known = self.0.lock();
        for file in listed {
            if !known.contains_key(&file.path)
                && let Some(at_ms) = first_ms(files, file)?
            {
                known.insert(file.path.clone(), at_ms);
            }
        }
        Ok(listed.iter().map(|file| known.get(&file.path).copied()).collect())
    }
}

/// When the first record of a file was written; `None` where it has none that can be read.
fn first_ms(files: &dyn FileSystem, file: &LogFile) -> io::Result<Option<u64>> {
    // Longer ones are few.
    const MOST_RECORDS: usize = 16 * 1024;
    let read = |length: usize| match file.read(&SeamDisk(files), 0..length as u64) {
        Err(error) if matches!(error.kind(), io::ErrorKind::InvalidData | io::ErrorKind::NotFound) => {
            Ok(Err(FrameError::Malformed))
        }
        bytes => bytes.map(|bytes| read_frame(&bytes)),
    };
    let mut frame = read(MOST_RECORDS)?;
    if frame == Err(FrameError::Short) {
        frame = read(audit::RECORD_BYTES_MAX + MOST_RECORDS)?;
    }
    Ok(frame
        .ok()
        .filter(|frame| Some(frame.first().sequence) == file.first_sequence())
        .and_then(|frame| field_ms(&frame.first().at)))
}
