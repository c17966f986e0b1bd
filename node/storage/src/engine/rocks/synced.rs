//! Detects a write-ahead log that was deleted or truncated while the database was closed.
//!
//! RocksDB does not track the length of its newest WAL file, so it takes a shorter or missing one for a shorter history.
//! The file `SYNCED` holds a sequence number that is known to be durable, and a database that opens below it is refused.
//! The number is written after the WAL's fsync and is never synced itself. After a power cut it may be too low, but never
//! too high.

use std::{
    fs::{
        File, {self},
    },
    io,
    os::unix::fs::FileExt,
    path::Path,
};

use crate::engine::{EngineError, SYNCED_FILE};

/// The open file.
pub(super) struct Synced(File);

impl Synced {
    /// Checks that the database in `directory`, which has recovered up to `sequence`, has lost nothing that was synced.
    pub fn open(directory: &Path, sequence: u64) -> Result<Self, EngineError> {
        let path = directory.join(SYNCED_FILE);
        let io = |error: io::Error| EngineError::from_io(&path, &error);
        let file = File::options().read(true).write(true).create(true).truncate(false).open(&path).map_err(io)?;
        match decode(&fs::read(&path).map_err(io)?) {
            Some(synced) if sequence < synced => Err(EngineError::Corrupt {
                what: format!(
                    "the database ends at write {sequence}, but {synced} writes were synced: its files were deleted, \
                     truncated or replaced"
                ),
                place: directory.display().to_string(),
            }),
            _ => Ok(Self(file)),
        }
    }

    /// Records that all writes up to `sequence` are durable.
    pub fn note(&self, sequence: u64) -> io::Result<()> {
        let number = sequence.to_le_bytes();
        self.0.write_all_at(&[&number[..], &crc32c::crc32c(&number).to_le_bytes()].concat(), 0)
    }
}

/// `None` for a new file, and for one that a power cut left incomplete.
fn decode(bytes: &[u8]) -> Option<u64> {
    let (number, checksum) = bytes.split_first_chunk::<8>()?;
    (checksum == crc32c::crc32c(number).to_le_bytes()).then(|| u64::from_le_bytes(*number))
}

/// True if `directory` has a file with this extension.
pub(super) fn has_file(directory: &Path, extension: &str) -> Result<bool, EngineError> {
    let mut entries = fs::read_dir(directory).map_err(|error| EngineError::from_io(directory, &error))?;
    Ok(entries.any(|entry| entry.is_ok_and(|entry| entry.path().extension().is_some_and(|found| found == extension))))
}

/// The error for a database that has been in use and has no WAL file.
pub(super) fn wal_missing(directory: &Path) -> EngineError {
    let what = "its write-ahead log files (*.log) are missing; they hold data and must never be deleted".to_owned();
    EngineError::Corrupt { what, place: directory.display().to_string() }
}
