//! The layout of index keys. Golden tests detect any change to it.
//!
//! | column family | prefix (the part that filters see) | suffix |
//! |---|---|---|
//! | number | version, partition, hash of the number | priority, newest first, id |
//! | names | | version, partition, id |
//!
//! Numbers are hashed without their kind and country, so one lookup finds a number of any kind. The value holds the
//! kind and country, which can be checked before the record is read. Look-alike characters are folded before hashing,
//! so one entry covers every misreading of a number. The record then shows which reading matched.

use smallvec::SmallVec;

use crate::{
    alert::{AlertId, Partition},
    search::normalise::number,
    state::family::Family,
};

/// Version (2 bytes) and partition (1 byte), at the front of every key.
pub const HEAD_BYTES: usize = 3;
/// Priority (1), inverted creation time (8), id (16), at the end of a posting's key.
pub const TAIL_BYTES: usize = 25;

/// The length of the fixed prefix of a family's keys, for a prefix extractor with Bloom filters: an empty list then costs
/// a filter probe. `None` for families without posting lists.
pub const fn prefix_length(family: Family) -> Option<usize> {
    match family {
        Family::Number => Some(HEAD_BYTES + 8),
        _ => None,
    }
}

/// Version and partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Head {
    /// The normaliser that made the key.
    pub normaliser: u32,
    /// Whose list it is in.
    pub partition: Partition,
}

impl Head {
    fn bytes(self) -> [u8; HEAD_BYTES] {
        // Sixteen bits hold more versions than a store will ever see.
        let [high, low] = (self.normaliser as u16).to_be_bytes();
        [high, low, self.partition as u8]
    }

    /// The list of a number: [`Family::Number`].
    pub fn number(self, hash: [u8; 8]) -> [u8; HEAD_BYTES + 8] {
        let mut key = [0; HEAD_BYTES + 8];
        key[..HEAD_BYTES].copy_from_slice(&self.bytes());
        key[HEAD_BYTES..].copy_from_slice(&hash);
        key
    }

    /// The key of an alert in [`Family::Names`].
    pub fn names(self, id: AlertId) -> Vec<u8> {
        [&self.bytes()[..], id.as_bytes()].concat()
    }

    /// The parts of a key that [`Self::names`] made.
    pub fn of_names(key: &[u8]) -> Option<(Self, AlertId)> {
        let (head, id) = key.split_first_chunk::<HEAD_BYTES>()?;
        let partition = [Partition::Open, Partition::Covert, Partition::Held]
            .into_iter()
            .find(|partition| *partition as u8 == head[2])?;
        Some((Self { normaliser: version_of(head)?, partition }, AlertId::from_slice(id)?))
    }
}

/// The version at the front of a key.
pub fn version_of(key: &[u8]) -> Option<u32> {
    key.first_chunk::<2>().map(|version| u32::from(u16::from_be_bytes(*version)))
}

/// Where the keys of a version begin; `None` beyond the last version.
pub fn first_of_version(version: u32) -> Option<Vec<u8>> {
    u16::try_from(version).ok().map(|version| version.to_be_bytes().to_vec())
}

/// Closes a key: priority (lowest number first), newest first, id.
pub fn with_tail(prefix: &[u8], tail: Tail) -> Vec<u8> {
    [prefix, &[tail.priority], &(!tail.created_at_ms).to_be_bytes(), tail.id.as_bytes()].concat()
}

/// What every posting ends in. Sorts as postings do: what an officer should see first comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tail {
    /// Of the alert's category; 0 is the highest.
    pub priority: u8,
    /// Milliseconds since 1970.
    pub created_at_ms: u64,
    /// The alert.
    pub id: AlertId,
}

impl Tail {
    /// From a posting's key.
    pub fn of_key(key: &[u8]) -> Option<Self> {
        let tail = key.last_chunk::<TAIL_BYTES>()?;
        let created = u64::from_be_bytes(tail[1..9].try_into().ok()?);
        Some(Self { priority: tail[0], created_at_ms: !created, id: AlertId::from_slice(&tail[9..])? })
    }

    /// Ordering of postings: priority, newest, id.
    pub fn order(&self) -> (u8, u64, AlertId) {
        (self.priority, !self.created_at_ms, self.id)
    }
}

/// What the hash of a number stands for; keeps whole numbers, tails and ranges apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum NumberKey {
    /// The whole number.
    Whole = b'n',
    /// The last eight characters of a chassis number.
    VinTail = b't',
    /// A block of a range: a number whose last digits are open.
    Block = b'r',
    /// A number within the text of a field.
    Part = b'p',
}

/// The hash of a number in keys: the same for all that look alike.
pub fn number_hash(what: NumberKey, number: &str) -> [u8; 8] {
    let mut bytes = SmallVec::<[u8; 64]>::new();
    bytes.push(what as u8);
    bytes.extend_from_slice(number.as_bytes());
    // Only ASCII letters are folded, so the other bytes stay as they are.
    bytes[1..].iter_mut().for_each(|byte| *byte = number::fold_char(char::from(*byte)) as u8);
    first_eight(&blake3::hash(&bytes))
}

fn first_eight(hash: &blake3::Hash) -> [u8; 8] {
    let mut bytes = [0; 8];
    bytes.copy_from_slice(&hash.as_bytes()[..8]);
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEAD: Head = Head { normaliser: 1, partition: Partition::Open };

    #[test]
    fn the_layout_on_disk_does_not_change() {
        let tail = Tail { priority: 2, created_at_ms: 1, id: AlertId::from_bytes([7; 16]) };
        let key = with_tail(&[], tail);
        assert_eq!(key[..9], [2, 255, 255, 255, 255, 255, 255, 255, 254]);
        assert_eq!((Tail::of_key(&key), Tail::of_key(&key[1..])), (Some(tail), None));
        assert_eq!(HEAD.names(tail.id)[..4], [0, 1, b'o', 7]);
        assert_eq!(Head::of_names(&HEAD.names(tail.id)), Some((HEAD, tail.id)));
        assert_eq!(prefix_length(Family::Number), Some(HEAD.number([0; 8]).len()));
    }

    #[test]
    fn urgent_and_newer_postings_come_first() {
        let tail = |priority, created_at_ms| Tail { priority, created_at_ms, id: AlertId::from_bytes([0; 16]) };
        let keys: Vec<_> = [tail(0, 5), tail(1, 9), tail(1, 3)].map(|tail| with_tail(&[], tail)).to_vec();
        assert!(keys.is_sorted());
    }
}
