//! The shipped Raft log. It holds only committed entries, so segments from different nodes agree where they overlap.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
};

use serde::{Deserialize, Serialize};

use crate::{Error, Identities, Recipients, Register, SigningKey, Store, store::checksum};

pub(crate) const LOG: &str = "log";
const POSITIONS: &str = "positions";

/// How far the log of one epoch is stored. A running cluster writes it every few seconds.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    pub epoch: u64,
    /// When the epoch first wrote here. All times are milliseconds since 1970.
    pub began_ms: u64,
    /// The node that wrote this record, and when.
    pub node_id: u64,
    pub written_ms: u64,
    /// Every entry after this index, up to `last_index`, was stored.
    pub base_index: u64,
    pub last_index: u64,
    /// The checksum of the entry at `last_index`, if it is known.
    pub last_checksum: Option<u32>,
    /// The segments list every erasure up to this revision.
    pub revision: u64,
    /// Every write that was acknowledged before this time is at or before `last_index`.
    pub complete_ms: u64,
    /// The members' Raft addresses by node id.
    pub members: BTreeMap<u64, String>,
    /// See [`crate::Signed`].
    pub signature: String,
}

impl Position {
    /// Where that of `epoch` is stored. Write it after the segments that it covers.
    pub fn register(epoch: u64) -> Register {
        Register::new(POSITIONS, &epoch.to_string())
    }
}

/// One stored run of entries.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Segment {
    pub name: String,
    pub epoch: u64,
    pub first_index: u64,
    pub last_index: u64,
}

/// The last index comes first, so that a listing can start after a backup.
fn stem(epoch: u64, first_index: u64, last_index: u64) -> String {
    format!("{LOG}/{epoch}/{last_index:020}-{first_index:020}")
}

impl Segment {
    pub(crate) fn parse(name: String) -> Option<Self> {
        let [LOG, epoch, last, first, _] = name.strip_suffix(".age")?.split(['/', '-']).collect::<Vec<_>>()[..] else {
            return None;
        };
        Some(Self {
            epoch: epoch.parse().ok()?,
            first_index: first.parse().ok()?,
            last_index: last.parse().ok()?,
            name,
        })
    }

    /// The index that `segments`, in the order of [`Store::segments`], reach from `index` without a hole.
    pub fn reach(segments: &[Self], index: u64) -> u64 {
        segments
            .iter()
            .fold(index, |end, next| if next.first_index <= end + 1 { end.max(next.last_index) } else { end })
    }
}

impl Store {
    /// `None` if the epoch has shipped no log.
    pub async fn position(&self, epoch: u64) -> Result<Option<Position>, Error> {
        Position::register(epoch).read(self).await
    }

    /// The position of each epoch. One that is corrupt counts as absent, and so does a former epoch's in cold storage.
    pub async fn positions(&self) -> Result<BTreeMap<u64, Position>, Error> {
        let mut positions = BTreeMap::new();
        let epoch_of = |name: &String| name.split(['/', '_', '.']).nth(1)?.parse().ok();
        let epochs = BTreeSet::from_iter(self.list(POSITIONS).await?.iter().filter_map(epoch_of));
        for &epoch in &epochs {
            match self.position(epoch).await {
                Err(Error::Cold(_)) if Some(&epoch) < epochs.last() => {}
                Err(Error::Corrupt(_)) => {}
                found => positions.extend(found?.map(|position| (position.epoch, position))),
            }
        }
        Ok(positions)
    }

    /// Signs, encrypts and stores the entries with these `indexes`.
    pub async fn put_segment(
        &self,
        epoch: u64,
        indexes: RangeInclusive<u64>,
        mut content: Vec<u8>,
        (to, key): (Recipients, SigningKey),
    ) -> Result<(), Error> {
        let seal = move || {
            let stem = stem(epoch, *indexes.start(), *indexes.end());
            content.extend(key.sign(&stem, &content).as_bytes());
            let encrypted = to.encrypt(&content);
            (format!("{stem}-{}.age", checksum(&encrypted)), encrypted)
        };
        let (name, encrypted) = self.compute(seal).await?;
        self.put(&name, encrypted).await
    }

    /// The segments with entries after `index`, by their first index.
    pub async fn segments(&self, epoch: u64, index: u64) -> Result<Vec<Segment>, Error> {
        let names = self.list_after(&format!("{LOG}/{epoch}"), Some(&stem(epoch, u64::MAX, index))).await?;
        let mut segments: Vec<_> = names.into_iter().filter_map(Segment::parse).collect();
        segments.sort_by_key(|segment| segment.first_index);
        Ok(segments)
    }

    /// Decrypts a segment. With `key`, it also checks the signature.
    pub async fn read_segment(
        &self,
        segment: &Segment,
        identities: &Identities,
        key: Option<&SigningKey>,
    ) -> Result<Vec<u8>, Error> {
        let Segment { name, epoch, first_index, last_index } = segment;
        let encrypted = self.get_intact(name).await?.ok_or_else(|| Error::Corrupt(format!("{name} is missing")))?;
        let mut content = identities.decrypt(name, &encrypted)?;
        let signature = content.split_off(content.len().saturating_sub(blake3::OUT_LEN));
        let stem = stem(*epoch, *first_index, *last_index);
        if key.is_some_and(|key| key.accepted().all(|key| key.sign(&stem, &content) != signature[..])) {
            return Err(Error::unverified(name));
        }
        Ok(content)
    }
}
