//! The manifest: describes the contents of a checkpoint.

use std::collections::BTreeSet;

use alert_core::{
    codec::{self, CodecError},
    state::family::LAYOUT_VERSION,
};
use serde::{Deserialize, Serialize};

use super::CheckpointError;
use crate::{
    layout::check_layout,
    records,
    records::{LogIdRecord, StoredMembershipRecord},
    state::Release,
    types::{LogId, StoredMembership},
};

/// Most files of one checkpoint: 64 MiB each, that is 6 TB.
const FILES_MAX: usize = 100_000;

/// Position, membership, hash and files of a checkpoint. All but the files was read back from the checkpoint itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// Layout of the state on disk. It must stay the first field.
    pub layout_version: u32,
    /// The cluster that it is a state of.
    pub cluster_id: String,
    /// Which database on which node it was made of. Files of one lineage with one name and size are one file.
    pub lineage: String,
    /// The last log entry in it.
    pub last_applied: Option<LogIdRecord>,
    /// The membership in force at that entry.
    pub membership: StoredMembershipRecord,
    /// Revision of the state machine.
    pub revision: u64,
    /// The additive state hash.
    pub state_hash: u128,
    /// Every file, by name.
    pub files: Vec<ManifestFile>,
}

/// One file.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ManifestFile {
    /// Plain file name.
    pub name: String,
    /// Its length.
    pub size_bytes: u64,
    /// BLAKE3 of its content.
    pub checksum: [u8; 32],
}

impl Manifest {
    /// The last log entry in it.
    pub fn last_log_id(&self) -> Option<LogId> {
        self.last_applied.map(Into::into)
    }

    /// The membership in force.
    pub fn stored_membership(&self) -> Result<StoredMembership, CheckpointError> {
        self.membership.clone().try_into().map_err(|error: CodecError| CheckpointError::Manifest(error.to_string()))
    }

    /// Bytes of all files.
    pub fn size_bytes(&self) -> u64 {
        self.files.iter().map(|file| file.size_bytes).sum()
    }

    /// As bytes, on disk and between nodes: encoded, then BLAKE3 of that.
    pub fn encode(&self) -> Vec<u8> {
        records::seal(self)
    }

    /// From bytes, with all checks that need no files.
    pub fn decode(bytes: &[u8]) -> Result<Self, CheckpointError> {
        let bad = |reason: &str| CheckpointError::Manifest(reason.to_owned());
        let encoded = records::verified(bytes).map_err(|reason| bad(&reason))?;
        let undecodable = |error: CodecError| bad(&error.to_string());
        // The version first: a newer layout may have other fields.
        let (layout_version, _) = codec::decode_prefix::<u32>(encoded).map_err(undecodable)?;
        check_layout(layout_version, LAYOUT_VERSION)?;
        let manifest: Self = codec::decode(encoded).map_err(undecodable)?;
        let mut names = BTreeSet::new();
        for ManifestFile { name, .. } in &manifest.files {
            // The names come from another node: none may leave the directory.
            let plain = !name.is_empty() && !name.starts_with('.') && !name.contains(['/', '\\', '\0']);
            if !plain || !names.insert(name) {
                return Err(bad(&format!("file name {name:?}")));
            }
        }
        if manifest.files.len() > FILES_MAX {
            return Err(bad("too many files"));
        }
        Ok(manifest)
    }

    /// Refuses a state of another cluster, or with a layout that `release` cannot migrate.
    pub fn check_origin(&self, cluster_id: &str, release: Release) -> Result<(), CheckpointError> {
        if self.cluster_id != cluster_id {
            let (found, wanted) = (format!("cluster '{}'", self.cluster_id), format!("cluster '{cluster_id}'"));
            return Err(CheckpointError::Foreign { found, wanted });
        }
        Ok(check_layout(self.layout_version, release.layout())?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample(name: &str) -> Manifest {
        Manifest {
            layout_version: LAYOUT_VERSION,
            cluster_id: "uk".into(),
            lineage: "l".into(),
            last_applied: Some(LogIdRecord { term: 2, index: 9 }),
            membership: StoredMembershipRecord::default(),
            revision: 7,
            state_hash: 5,
            files: vec![ManifestFile { name: name.into(), size_bytes: 3, checksum: [8; 32] }],
        }
    }

    #[test]
    fn bytes_of_a_manifest_do_not_change() {
        let released = Manifest { layout_version: 5, ..sample("a") };
        let bytes = released.encode();
        let (encoded, checksum) = bytes.split_at(bytes.len() - 32);
        assert_eq!(encoded[..21], *b"\x01\x05\x02uk\x01l\x01\x02\x09\0\0\0\x07\x05\x01\x01a\x03\x08\x08");
        assert_eq!(checksum, blake3::hash(encoded).as_bytes());
        assert_eq!(Manifest::decode(&bytes).unwrap(), released);
    }

    #[test]
    fn a_damaged_manifest_and_names_that_leave_the_directory_are_refused() {
        let mut bytes = sample("a").encode();
        bytes[3] ^= 1;
        assert!(Manifest::decode(&bytes).is_err());
        for name in ["", ".", "..", ".hidden", "a/b", "../a", "a\\b", "a\0"] {
            assert!(Manifest::decode(&sample(name).encode()).is_err(), "{name:?}");
        }
        let mut twice = sample("a");
        twice.files.push(twice.files[0].clone());
        assert!(Manifest::decode(&twice.encode()).is_err());
    }

    #[test]
    fn a_state_of_another_cluster_is_refused() {
        let error = sample("a").check_origin("fr", Release::default()).unwrap_err().to_string();
        assert_eq!(error, "the snapshot has cluster 'uk', but this node has cluster 'fr'");
    }
}
