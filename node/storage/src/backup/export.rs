//! Reads a checkpoint of the running node in pieces, as the files of a backup directory.

use std::{path::PathBuf, sync::Arc};

use alert_runtime::seam::FileSystem;

use super::{BackupError, ERASURES, MANIFEST, STATE, Taken, take::summarise};
use crate::{
    checkpoint::{Checkpoint, CheckpointError, check_all},
    engine::{Access, Engines},
    records::seal,
    state::{Database, Release},
};

/// A checkpoint that is open for verification.
pub struct Inspection {
    checkpoint: Checkpoint,
    database: Arc<Database>,
}

/// A verified checkpoint. Its files stay on disk while this value exists.
pub struct Export {
    _checkpoint: Checkpoint,
    piece_bytes: usize,
    pub taken: Taken,
    pub epoch: u64,
    /// The replicated time of the last erasure, or 0.
    pub last_erasure_ms: u64,
    pub files: Vec<ExportFile>,
}

/// One file of a backup directory.
pub struct ExportFile {
    pub name: String,
    pub size_bytes: u64,
    /// BLAKE3 of the whole file.
    pub checksum: [u8; 32],
    content: Content,
}

enum Content {
    Memory(Vec<u8>),
    /// The checksum of each piece detects corruption that occurs after the verification.
    Disk(PathBuf, Vec<blake3::Hash>),
}

impl Inspection {
    /// Opens the checkpoint's database. Blocks.
    pub fn open(engines: &dyn Engines, checkpoint: Checkpoint) -> Result<Self, BackupError> {
        let database = Database::open(engines, checkpoint.path(), Access::ReadOnly, Release::default())?;
        Ok(Self { checkpoint, database })
    }

    /// Makes a running [`Inspection::verify`] fail soon.
    pub fn abort(&self) {
        self.database.revoke();
    }

    /// Verifies every file and every entry, which takes minutes for gigabytes. Blocks.
    pub fn verify(&self, files: &dyn FileSystem, piece_bytes: usize) -> Result<Export, BackupError> {
        let manifest = self.checkpoint.manifest();
        let mut listed = Vec::new();
        for file in &manifest.files {
            let path = self.checkpoint.path().join(&file.name);
            let (mut whole, mut pieces) = (blake3::Hasher::new(), Vec::new());
            for offset in (0..file.size_bytes).step_by(piece_bytes) {
                if self.database.is_revoked() {
                    return Err(BackupError::Aborted);
                }
                let piece = files.read_at(&path, offset, piece_bytes).map_err(BackupError::io(&path))?;
                whole.update(&piece);
                pieces.push(blake3::hash(&piece));
            }
            if whole.finalize() != file.checksum {
                return Err(CheckpointError::Damaged(file.name.clone()).into());
            }
            let (name, content) = (format!("{STATE}/{}", file.name), Content::Disk(path, pieces));
            listed.push(ExportFile { name, size_bytes: file.size_bytes, checksum: file.checksum, content });
        }
        check_all(&self.database, manifest)?;
        let (taken, erasures) = summarise(&self.database, manifest)?;
        for (name, bytes) in [(ERASURES, seal(&erasures)), (MANIFEST, manifest.encode())] {
            let (size_bytes, checksum) = (bytes.len() as u64, blake3::hash(&bytes).into());
            listed.push(ExportFile { name: name.into(), size_bytes, checksum, content: Content::Memory(bytes) });
        }
        let last_erasure_ms = erasures.erasures.iter().map(|erasure| erasure.at_ms).fold(0, u64::max);
        Ok(Export {
            last_erasure_ms,
            _checkpoint: self.checkpoint.clone(),
            piece_bytes,
            taken,
            epoch: erasures.epoch,
            files: listed,
        })
    }
}

impl Export {
    /// Reads one piece of a file. Returns `None` if there is no such piece. Blocks.
    pub fn read(&self, files: &dyn FileSystem, file: usize, piece: usize) -> Result<Option<Vec<u8>>, BackupError> {
        let Some(file) = self.files.get(file) else { return Ok(None) };
        match &file.content {
            Content::Memory(bytes) => Ok(bytes.chunks(self.piece_bytes).nth(piece).map(<[u8]>::to_vec)),
            Content::Disk(path, checksums) => {
                let Some(checksum) = checksums.get(piece) else { return Ok(None) };
                let offset = piece as u64 * self.piece_bytes as u64;
                let bytes = files.read_at(path, offset, self.piece_bytes).map_err(BackupError::io(path))?;
                if blake3::hash(&bytes) != *checksum {
                    return Err(CheckpointError::Damaged(file.name.clone()).into());
                }
                Ok(Some(bytes))
            }
        }
    }
}
