//! The sealed form of a log file: blocks of records, compressed without the hashes that can be computed again.
//!
//! ```text
//! file:  "ALRTAUD1" | bytes of the log file: u64 | blocks
//! block: compressed bytes: u32 | expanded bytes: u32 | first sequence: u64 | previous hash | zstd frame | last hash
//! ```
//!
//! Integers are little endian. The frame has each record without its fields 1 and 2, after its length as a varint.

use std::{io, ops::Range, path::Path};

use alert_core::audit::{Chain, RECORD_BYTES_MAX, read_frame, record_count};
use prost::encoding::{decode_varint, encode_varint};

use crate::{Disk, damaged, disk::read_exact};

const MAGIC: &[u8; 8] = b"ALRTAUD1";
const FILE_HEADER_BYTES: usize = 16;
const BLOCK_HEADER_BYTES: usize = 48;
pub const HASH_BYTES: usize = 32;
/// Of a frame of the log.
pub const CHECKSUM_BYTES: usize = 16;
const BLOCK_BYTES_MAX: usize = 2 * RECORD_BYTES_MAX;
/// Far above the size at which a node starts a new file.
pub const FILE_BYTES_MAX: u64 = 512 << 20;
const LEVEL: i32 = 1;

pub fn header(log_bytes: u64) -> Vec<u8> {
    [*MAGIC, log_bytes.to_le_bytes()].concat()
}

/// The size of the log file that it expands to.
pub fn log_bytes(disk: &dyn Disk, path: &Path) -> io::Result<u64> {
    let header = read_exact(disk, path, 0, FILE_HEADER_BYTES)?;
    let size = header.strip_prefix(MAGIC).and_then(|size| size.try_into().ok()).map(u64::from_le_bytes);
    size.filter(|size| (1..=FILE_BYTES_MAX).contains(size))
        .ok_or_else(|| damaged(path, "not a sealed audit file, or one of a newer release"))
}

/// Appends the fields `sequence` and `previous_hash`, with which every record starts.
fn put_link(sequence: u64, previous: &[u8; HASH_BYTES], out: &mut Vec<u8>) {
    prost::encoding::uint64::encode(1, &sequence, out);
    out.extend([0x12, HASH_BYTES as u8]);
    out.extend(previous);
}

/// The block for the frames of an unbroken chain.
pub fn compress(frames: &[u8]) -> Option<Vec<u8>> {
    let first = read_frame(frames).ok()?.records.swap_remove(0);
    let (mut rest, mut stripped, mut sequence) = (frames, Vec::with_capacity(frames.len()), first.sequence);
    let mut last = frames;
    while let Some((length, after)) = rest.split_first_chunk() {
        let length = u32::from_le_bytes(*length) as usize;
        let record = after.get(prost::encoding::uint64::encoded_len(1, &sequence) + 2 + HASH_BYTES..length)?;
        encode_varint(record.len() as u64, &mut stripped);
        stripped.extend(record);
        last = &after[..length];
        (rest, sequence) = (after.get(length + CHECKSUM_BYTES..)?, sequence.checked_add(record_count(record)?)?);
    }
    let compressed = zstd::bulk::compress(&stripped, LEVEL).ok()?;
    let sizes = [compressed.len(), frames.len()].map(|size| (size as u32).to_le_bytes()).concat();
    Some(
        [&sizes[..], &first.sequence.to_le_bytes(), &first.previous_hash, &compressed, blake3::hash(last).as_bytes()]
            .concat(),
    )
}

/// The bytes of a block in the sealed file and in the log file.
fn sizes(block: &[u8]) -> Option<(usize, usize)> {
    let size = |at: usize| {
        Some(u32::from_le_bytes(*block.get(at..)?.first_chunk()?) as usize)
            .filter(|it| (1..=BLOCK_BYTES_MAX).contains(it))
    };
    Some((BLOCK_HEADER_BYTES + size(0)? + HASH_BYTES, size(4)?))
}

/// The frames of a block; `None` unless their chain ends with the block's last hash.
fn expand(block: &[u8]) -> Option<Vec<u8>> {
    let (_, size) = sizes(block)?;
    let (header, rest) = block.split_first_chunk::<BLOCK_HEADER_BYTES>()?;
    let (compressed, last) = rest.split_last_chunk()?;
    let mut chain =
        Chain { next_sequence: u64::from_le_bytes(*header[8..].first_chunk()?), head: *header.last_chunk()? };
    let stripped = zstd::bulk::decompress(compressed, size).ok()?;
    let (mut rest, mut frames, mut record) = (&stripped[..], Vec::with_capacity(size), Vec::new());
    while !rest.is_empty() && frames.len() <= size {
        let length = usize::try_from(decode_varint(&mut rest).ok()?).ok()?;
        record.clear();
        put_link(chain.next_sequence, &chain.head, &mut record);
        record.extend(rest.split_off(..length)?);
        let next_sequence = chain.next_sequence.checked_add(record_count(&record)?)?;
        chain = Chain { next_sequence, head: blake3::hash(&record).into() };
        frames.extend((record.len() as u32).to_le_bytes());
        frames.extend(&record);
        frames.extend(&chain.head[..CHECKSUM_BYTES]);
    }
    (frames.len() == size && chain.head == *last).then_some(frames)
}

fn altered(path: &Path, offset: u64) -> io::Error {
    damaged(path, format_args!("the block at byte {offset} was altered"))
}

/// The frames of the block at `place`.
pub fn read_block(disk: &dyn Disk, path: &Path, place: &Range<u64>) -> io::Result<Vec<u8>> {
    let length = place.end.saturating_sub(place.start).min(BLOCK_BYTES_MAX as u64);
    expand(&read_exact(disk, path, place.start, length as usize)?).ok_or_else(|| altered(path, place.start))
}

/// The places of the blocks that start before the log file's byte `until`: in the sealed file, and in the log file.
pub fn places(disk: &dyn Disk, path: &Path, until: u64) -> io::Result<Vec<[Range<u64>; 2]>> {
    let (size, mut places) = (log_bytes(disk, path)?, Vec::new());
    let (mut stored, mut logged) = (FILE_HEADER_BYTES as u64, 0);
    while logged < size.min(until) {
        let sizes = sizes(&read_exact(disk, path, stored, 8)?).ok_or_else(|| altered(path, stored))?;
        let next = (stored + sizes.0 as u64, logged + sizes.1 as u64);
        places.push([stored..next.0, logged..next.1]);
        (stored, logged) = next;
    }
    if logged > size || logged == size && !disk.read_at(path, stored, 1)?.is_empty() {
        return Err(damaged(path, "the file is longer than its header says"));
    }
    Ok(places)
}

/// A range of the log file; shorter only at its end.
pub fn read(disk: &dyn Disk, path: &Path, range: Range<u64>) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    for [stored, logged] in places(disk, path, range.end)?.iter().filter(|[_, logged]| logged.end > range.start) {
        let [from, until] =
            [range.start, range.end].map(|at| (at.clamp(logged.start, logged.end) - logged.start) as usize);
        bytes.extend(read_block(disk, path, stored)?.get(from..until).ok_or_else(|| altered(path, stored.start))?);
    }
    Ok(bytes)
}
