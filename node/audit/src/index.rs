//! The index of one file: its blocks with their times, and for each hashed term the blocks that have it.
//!
//! ```text
//! "ALRTIDX3" | header bytes: u32 | checksum of the header | header | buckets
//! ```
//!
//! A term's high bits choose a bucket, whose entries are the low 16 bits and a block's number. The header has each
//! bucket's checksum, so a query checks every byte that it relies on.

use std::{io, ops::Range, path::Path};

use alert_core::{
    alert::time::field_ms,
    audit::{FrameError, called_at_ms, read_frame},
    codec,
};
use serde::{Deserialize, Serialize};

use crate::{
    Disk, Filter, damaged,
    disk::read_exact,
    terms::{KEY_BITS, add_keys},
};

pub const MAGIC: &[u8; 8] = b"ALRTIDX3";
/// It differs only in the terms of names.
pub const MAGIC_2: &[u8; 8] = b"ALRTIDX2";
pub const PREFIX_BYTES: usize = 20;
const BYTES_MAX: usize = 64 << 20;
/// A block takes records until it has this many bytes of the log.
const BLOCK_BYTES: u64 = 64 * 1024;

/// Consecutive records of an unbroken hash chain. Times are milliseconds since 1970.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Block {
    /// Where it is in the file that the index is of.
    pub(crate) place: Range<u64>,
    /// True if it continues the chain of the block before it in the file.
    pub follows: bool,
    pub first_sequence: u64,
    pub last_sequence: u64,
    pub first_ms: u64,
    pub last_ms: u64,
    /// Bounds of the times of the calls.
    pub min_ms: u64,
    pub max_ms: u64,
}

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Contents {
    pub blocks: Vec<Block>,
    /// The hash that the first record follows, and that of the last record.
    pub previous: Vec<u8>,
    pub head: [u8; 32],
}

impl Contents {
    pub fn end(&self) -> u64 {
        self.blocks.last().map_or(0, |block| block.place.end)
    }

    /// For each block, whether it is in all of the lists.
    fn intersect(&self, lists: &[Vec<u32>]) -> Vec<bool> {
        (0..self.blocks.len() as u32).map(|block| lists.iter().all(|list| list.binary_search(&block).is_ok())).collect()
    }
}

/// An index in memory, which can grow with its file.
#[derive(Default)]
pub struct Index {
    pub contents: Contents,
    /// Set only to verify a stored index.
    pub is_version_2: bool,
    /// Each term with its block, in the order of the log.
    postings: Vec<(u32, u32)>,
}

/// Of each bucket: its bytes and their checksum.
type Buckets = Vec<(u32, [u8; 8])>;

fn checksum(bytes: &[u8]) -> [u8; 8] {
    *blake3::hash(bytes).as_bytes().first_chunk().expect("a hash has 32 bytes")
}

impl Index {
    /// Adds the next frames of the log, up to the first error.
    pub fn add(&mut self, mut bytes: &[u8]) -> Result<(), FrameError> {
        let (contents, mut keys) = (&mut self.contents, Vec::new());
        while !bytes.is_empty() {
            let frame = read_frame(bytes)?;
            let (record, end, last) = (frame.first(), contents.end(), contents.blocks.last());
            let at_ms = field_ms(&record.at).unwrap_or(0);
            let follows = last.is_some_and(|last| {
                last.last_sequence.checked_add(1) == Some(record.sequence) && record.previous_hash == contents.head
            });
            if last.is_none() {
                contents.previous.clone_from(&record.previous_hash);
            }
            if !follows || last.is_some_and(|last| end - last.place.start >= BLOCK_BYTES) {
                let (place, first_sequence) = (end..end, record.sequence);
                contents.blocks.push(Block {
                    place,
                    follows,
                    first_sequence,
                    first_ms: at_ms,
                    min_ms: at_ms,
                    ..Block::default()
                });
            }
            let number = contents.blocks.len() - 1;
            let block = &mut contents.blocks[number];
            (block.place.end, block.last_sequence, block.last_ms) =
                (end + frame.length as u64, frame.last_sequence(), at_ms);
            let called_ms = called_at_ms(record);
            (block.min_ms, block.max_ms) = (block.min_ms.min(called_ms), block.max_ms.max(called_ms));
            frame.records.iter().for_each(|record| add_keys(record, self.is_version_2, &mut keys));
            self.postings.extend(keys.drain(..).map(|key| (key, number as u32)));
            (contents.head, bytes) = (frame.hash, &bytes[frame.length..]);
        }
        Ok(())
    }

    /// For each block, whether it may have one key of each list.
    pub fn find(&self, keys: &[Vec<u32>]) -> Vec<bool> {
        let blocks = |any: &Vec<u32>| self.postings.iter().filter(|it| any.contains(&it.0)).map(|it| it.1).collect();
        self.contents.intersect(&Vec::from_iter(keys.iter().map(blocks)))
    }

    /// The index file; `None` for a log with too many breaks in its chain.
    pub fn encode(mut self) -> Option<Vec<u8>> {
        self.postings.sort_unstable();
        self.postings.dedup();
        let mut buckets = vec![Vec::new(); 1 << (KEY_BITS - 16)];
        for (key, block) in self.postings {
            buckets[key as usize >> 16].extend((key << 16 | u32::from(u16::try_from(block).ok()?)).to_le_bytes());
        }
        let table: Buckets = buckets.iter().map(|bucket| (bucket.len() as u32, checksum(bucket))).collect();
        let header = codec::encode(&(self.contents, table));
        let magic = if self.is_version_2 { MAGIC_2 } else { MAGIC };
        Some(
            [&magic[..], &(header.len() as u32).to_le_bytes(), &checksum(&header), &header, &buckets.concat()].concat(),
        )
    }
}

/// [`Index::find`] in an index file, of which it reads the header and one bucket for each key.
pub fn find_stored(disk: &dyn Disk, path: &Path, filter: &Filter) -> io::Result<(Contents, Vec<bool>)> {
    let read = |offset: usize, length: u32, sum: &[u8]| {
        let bytes = read_exact(disk, path, offset as u64, BYTES_MAX.min(length as usize))?;
        if checksum(&bytes) == sum { Ok(bytes) } else { Err(damaged(path, "a checksum does not match")) }
    };
    let prefix = read_exact(disk, path, 0, PREFIX_BYTES)?;
    let (length, sum) = prefix
        .strip_prefix(MAGIC)
        .or(prefix.strip_prefix(MAGIC_2).filter(|_| !filter.has_name()))
        .and_then(|rest| rest.split_first_chunk())
        .ok_or_else(|| damaged(path, "it has another version"))?;
    let header = read(PREFIX_BYTES, u32::from_le_bytes(*length), sum)?;
    let (contents, buckets): (Contents, Buckets) = codec::decode(&header).map_err(|error| damaged(path, error))?;
    let blocks_with = |key: &u32| {
        let number = *key as usize >> 16;
        let (length, sum) = buckets.get(number).ok_or_else(|| damaged(path, "a bucket is missing"))?;
        let before: usize = buckets[..number].iter().map(|(length, _)| *length as usize).sum();
        let bucket = read(PREFIX_BYTES + header.len() + before, *length, sum)?;
        let entries = bucket.as_chunks().0.iter().map(|entry| u32::from_le_bytes(*entry));
        Ok(entries.filter(|entry| entry >> 16 == key & 0xffff).map(|entry| entry & 0xffff).collect())
    };
    let mut lists = Vec::new();
    for any in filter.keys() {
        let mut list = any.iter().map(blocks_with).collect::<io::Result<Vec<Vec<u32>>>>()?.concat();
        list.sort_unstable();
        lists.push(list);
    }
    let found = contents.intersect(&lists);
    Ok((contents, found))
}
