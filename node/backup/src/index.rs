//! The index of a backup. It is not encrypted, and holds only figures that an operator can see in a node's status.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::{Error, limits::PIECE_BYTES};

/// The name of a backup's erasure list.
pub const ERASURES: &str = "erasures";

/// Describes one backup.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Index {
    /// The version of this format: [`Index::FORMAT`].
    pub format: u32,
    /// Unique in a store.
    pub id: String,
    pub cluster_id: String,
    pub node_id: u64,
    pub epoch: u64,
    /// The last log entry in the backup.
    pub log_index: u64,
    pub revision: u64,
    pub alerts: u64,
    /// The node's clock when it took the backup, in milliseconds since 1970.
    pub taken_ms: u64,
    /// The replicated time of the state, in milliseconds since 1970.
    pub state_ms: u64,
    /// True if no quorum confirmed that the state had every acknowledged write.
    pub without_quorum: bool,
    /// How many days of backups its node wants kept. See [`crate::Store::prune`].
    pub retention_days: u64,
    /// The age public keys, sorted.
    pub recipients: Vec<String>,
    pub files: Vec<IndexFile>,
    /// See [`crate::Owner`]. Release 0.2.0 wrote neither this field nor the next two.
    #[serde(default)]
    pub lineage: Vec<u64>,
    /// The replicated time of the state's last erasure, or 0 if it has none.
    #[serde(default)]
    pub last_erasure_ms: Option<u64>,
    /// See [`crate::Signed`].
    #[serde(default)]
    pub signature: String,
}

/// One file of a backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IndexFile {
    /// Its path in the directory that `alertd restore` reads.
    pub name: String,
    pub size_bytes: u64,
    /// See [`Index::file_id`].
    pub id: String,
}

impl IndexFile {
    /// The number of pieces. An empty file has none.
    pub fn pieces(&self) -> u32 {
        u32::try_from(self.size_bytes.div_ceil(PIECE_BYTES)).unwrap_or(u32::MAX)
    }
}

impl Index {
    /// The format that this release reads and writes.
    pub const FORMAT: u32 = 1;

    /// The id of a file with this BLAKE3 checksum. It depends on the recipients, so that a backup never reuses a piece
    /// that was encrypted to other keys.
    pub fn file_id(&self, checksum: &[u8; 32]) -> String {
        let mut hasher = blake3::Hasher::new_derive_key("alertstore backup file id 1");
        hasher.update(checksum).update(self.recipients.join(",").as_bytes());
        hasher.finalize().to_hex().to_string()
    }

    /// The plaintext size of all files.
    pub fn size_bytes(&self) -> u64 {
        self.files.iter().fold(0, |sum, file| sum.saturating_add(file.size_bytes))
    }

    /// The backup has every write that was acknowledged before this time.
    pub fn complete_ms(&self) -> u64 {
        if self.without_quorum { self.state_ms } else { self.taken_ms }
    }

    /// Sorts backups by the position of their state, whatever the clocks said.
    pub(crate) fn position(&self) -> (u64, u64, u64) {
        (self.epoch, self.log_index, self.taken_ms)
    }

    /// The time for retention. It is the earlier of the two, so that one clock that is ahead deletes no backup.
    pub(crate) fn retention_time_ms(&self) -> u64 {
        self.taken_ms.min(self.state_ms)
    }

    pub fn encode(&self) -> Vec<u8> {
        serde_json::to_vec_pretty(self).expect("an index has only strings and numbers")
    }

    /// Parses and validates the index `name`. Its ids and file names become paths, so none may leave its directory.
    pub fn decode(name: &str, bytes: &[u8]) -> Result<Self, Error> {
        #[derive(Deserialize)]
        struct Version {
            format: u32,
        }
        let corrupt = |reason: String| Error::Corrupt(format!("{name} is not a valid backup index: {reason}"));
        let Version { format } = serde_json::from_slice(bytes).map_err(|error| corrupt(error.to_string()))?;
        if format != Self::FORMAT {
            return Err(Error::Corrupt(format!("{name} has backup format {format}: use a newer release")));
        }
        let index: Self = serde_json::from_slice(bytes).map_err(|error| corrupt(error.to_string()))?;
        if !is_plain(&index.id) || index.retention_days == 0 || !index.files.iter().any(|file| file.name == ERASURES) {
            return Err(corrupt("it needs an id, a retention time and an erasure list".into()));
        }
        let mut names = BTreeSet::new();
        for IndexFile { name, id, .. } in &index.files {
            if !name.split('/').all(is_plain) || !names.insert(name) || blake3::Hash::from_hex(id).is_err() {
                return Err(corrupt(format!("the entry of the file {name:?} is invalid")));
            }
        }
        Ok(index)
    }
}

/// True for a name that is safe as one part of a path and of an object key.
pub(crate) fn is_plain(name: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    !name.is_empty() && !name.starts_with('.') && name.bytes().all(is_allowed)
}
