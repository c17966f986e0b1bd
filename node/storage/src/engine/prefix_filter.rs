//! An in-memory Bloom filter of the key prefixes in a database. It answers a seek into an empty posting list with one
//! memory access, where RocksDB would ask the memtable and each level.
//!
//! Prefixes are only added, so a filter holds for every later snapshot. A full filter is replaced by a larger one,
//! which also lacks the deleted prefixes.

use std::{
    hash::BuildHasher,
    sync::atomic::{AtomicBool, AtomicU64, Ordering},
};

use foldhash::quality::RandomState;

use super::{FamilyIndex, FamilySpec};

/// Bits set for each prefix, all in one word.
const BITS_PER_PREFIX: u32 = 4;
/// The last bytes of a prefix choose its cache line. A search asks for one hash in every partition, and those prefixes
/// differ only at the start, so they cost one cache miss together.
const LINE_KEY_BYTES: usize = 8;
const LINE_WORDS: usize = 8;
/// A new filter has this much room for each key. It is full at half of it, where about 1 % of empty lists pass.
const BYTES_PER_KEY: u64 = 3;
const BYTES_MIN: u64 = if cfg!(test) { 16 << 10 } else { 1 << 20 };

#[derive(Default)]
#[repr(align(64))]
struct Line([AtomicU64; LINE_WORDS]);

pub(super) struct PrefixFilter {
    lines: Box<[Line]>,
    hasher: RandomState,
    prefixes: AtomicU64,
    families: Vec<Family>,
}

struct Family {
    prefix_length: Option<usize>,
    /// Set once the keys that were stored before the database was opened have been added.
    is_complete: AtomicBool,
}

impl PrefixFilter {
    /// An empty filter of about `bytes`, which excludes nothing until a family is complete.
    pub fn new(families: &[FamilySpec], bytes: usize) -> Self {
        let family = |spec: &FamilySpec| Family { prefix_length: spec.prefix_length, is_complete: false.into() };
        Self {
            lines: (0..(bytes / size_of::<Line>()).max(1)).map(|_| Line::default()).collect(),
            hasher: RandomState::default(),
            prefixes: 0.into(),
            families: families.iter().map(family).collect(),
        }
    }

    /// An empty filter with room for twice as many keys.
    pub fn for_keys(families: &[FamilySpec], keys: u64) -> Self {
        Self::new(families, (keys * BYTES_PER_KEY).max(BYTES_MIN) as usize)
    }

    /// About the number of distinct prefixes that were added.
    pub fn prefixes(&self) -> u64 {
        self.prefixes.load(Ordering::Relaxed)
    }

    pub fn is_full(&self) -> bool {
        self.prefixes() * BYTES_PER_KEY > 2 * size_of_val(&*self.lines) as u64
    }

    /// Adds the prefix of `key`. Call it before the key is written: publishing the write then publishes these bits.
    pub fn add(&self, family: FamilyIndex, key: &[u8]) {
        if let Some((word, mask)) = self.locate(family, key)
            && word.load(Ordering::Relaxed) & mask != mask
        {
            word.fetch_or(mask, Ordering::Relaxed);
            self.prefixes.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Declares that every key of `family` has been added.
    pub fn complete(&self, family: FamilyIndex) {
        self.families[family].is_complete.store(true, Ordering::Release);
    }

    /// True if no key of `family` starts with `prefix`, or ever did since the database was opened.
    pub fn excludes(&self, family: FamilyIndex, prefix: &[u8]) -> bool {
        self.families[family].is_complete.load(Ordering::Acquire)
            && self.locate(family, prefix).is_some_and(|(word, mask)| word.load(Ordering::Relaxed) & mask != mask)
    }

    /// `None` if the family has no prefixes, or `key` is shorter than they are.
    fn locate(&self, family: FamilyIndex, key: &[u8]) -> Option<(&AtomicU64, u64)> {
        let prefix = key.get(..self.families[family].prefix_length?)?;
        let hash = self.hasher.hash_one((family, prefix));
        let (head, line_key) = prefix.split_at(prefix.len().saturating_sub(LINE_KEY_BYTES));
        let line_hash = self.hasher.hash_one(line_key);
        // The head ends with the partition. Each has its own word, so that a covert entry cannot cause a false
        // positive, and thus a slower answer, for the same number in the open partition.
        let word = usize::from(line_hash as u8 ^ head.last().unwrap_or(&0)) % LINE_WORDS;
        let line = ((line_hash >> 32) * self.lines.len() as u64) >> 32;
        let mask = (0..BITS_PER_PREFIX).fold(0, |mask, bit| mask | 1 << (hash >> (6 * bit) & 63));
        Some((&self.lines[line as usize].0[word], mask))
    }
}

#[cfg(test)]
mod tests {
    use alert_core::{
        alert::Partition::{Covert, Open},
        search::index::key::{HEAD_BYTES, Head},
    };

    use super::{super::Tuning, *};

    #[test]
    fn the_partitions_of_a_number_share_a_line_but_never_a_word() {
        let spec =
            FamilySpec { name: "f", prefix_length: Some(HEAD_BYTES + 8), tuning: Tuning::Index, personal_data: false };
        let filter = PrefixFilter::new(&[spec], 16 * 1024);
        let key = |partition, number: u64| Head { normaliser: 14, partition }.number(number.to_be_bytes());
        (0..10_000).for_each(|number| filter.add(0, &key(Covert, number)));
        filter.complete(0);
        let excluded = |partition| (0..10_000).filter(|number| filter.excludes(0, &key(partition, *number))).count();
        assert_eq!(excluded(Covert), 0);
        assert!(excluded(Open) > 9000);
        for number in 0..1000 {
            let address = |partition| std::ptr::from_ref(filter.locate(0, &key(partition, number)).unwrap().0).addr();
            assert_ne!(address(Open), address(Covert));
            assert_eq!(address(Open) / size_of::<Line>(), address(Covert) / size_of::<Line>());
        }
    }

    #[test]
    fn a_prefix_that_was_added_is_never_excluded_and_most_others_are() {
        let spec = |prefix_length| FamilySpec { name: "f", prefix_length, tuning: Tuning::Index, personal_data: false };
        let filter = PrefixFilter::new(&[spec(Some(4)), spec(None)], 16 * 1024);
        (0..10_000_u32).for_each(|number| filter.add(0, &[&number.to_be_bytes()[..], b"tail"].concat()));
        let excluded =
            |from: u32| (from..from + 10_000).filter(|number| filter.excludes(0, &number.to_be_bytes())).count();
        assert_eq!(excluded(10_000), 0, "stored keys may still be missing");
        (0..2).for_each(|family| filter.complete(family));
        assert_eq!(excluded(0), 0);
        assert!(excluded(10_000) > 9000);
        assert!(!filter.excludes(0, b"abc") && !filter.excludes(1, b"abcd"));
    }
}
