//! Validates RocksDB's write-ahead log before RocksDB reads it.
//!
//! RocksDB treats a record that extends past the end of its file as a torn write, and drops it with the rest of its
//! block. One flipped bit in the length of a synced record looks the same, so acknowledged data would be lost silently.
//! This check is stricter: an incomplete record is a torn tail only if no other length makes it a valid record, and no
//! other record begins after it.
//!
//! In another case RocksDB is too strict. A file system may record a file's new length before it writes the new blocks.
//! After a power cut, the last record then has its full length but only zeros from a block boundary on. RocksDB reports
//! a checksum error and does not open the database. So this module truncates the torn tail. RocksDB's MANIFEST has the
//! same format and can end in the same way.
//!
//! Format: blocks of 32 KiB. A record is [masked CRC32C of type and content, 4 bytes][length, 2 bytes][type, 1 byte]
//! and the content. No record crosses a block boundary. Trailing bytes of a block that cannot hold a header are zero.

use std::io::{self, Read};

const BLOCK_BYTES: usize = 32 * 1024;
const HEADER_BYTES: usize = 4 + 2 + 1;
/// The least that a disk or a file system writes as a whole.
const SECTOR_BYTES: usize = 512;

/// A whole record, or the first part of one.
const BEGINNINGS: [u8; 2] = [1, 2];
/// Those, middle and last part, and the records about the log itself. Records of recycled files (5 to 8) are not among
/// them: our logs are never recycled.
const KNOWN_TYPES: [u8; 7] = [1, 2, 3, 4, 9, 10, 130];

const RECYCLED_TYPES: [u8; 6] = [5, 6, 7, 8, 11, 131];

/// Where a log is damaged, and how.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Damage {
    pub at: usize,
    pub what: &'static str,
}

/// Checks one file: whole records, and at most one incomplete one at the end. Returns where the whole ones end, in bytes.
pub(super) fn whole_bytes(bytes: &[u8]) -> Result<usize, Damage> {
    let written = bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1);
    let lost_from = written.next_multiple_of(SECTOR_BYTES);
    let mut at = 0;
    while at < bytes.len() {
        let left_in_block = BLOCK_BYTES - at % BLOCK_BYTES;
        if left_in_block < HEADER_BYTES {
            at += left_in_block;
            continue;
        }
        let Some(header) = Header::read(bytes, at) else { return check_torn(bytes, at) };
        if header.is_zero() {
            return check_torn(bytes, at);
        }
        let content = at + HEADER_BYTES;
        let end = content + header.length;
        if HEADER_BYTES + header.length > left_in_block || end > bytes.len() {
            return if bytes.len() - at <= left_in_block {
                check_torn(bytes, at)
            } else {
                Err(Damage { at, what: "a record extends beyond its block" })
            };
        }
        if crc32c::crc32c(&bytes[at + 6..end]) != header.crc {
            if lost_from < end {
                return check_torn(bytes, at);
            }
            return Err(Damage { at, what: "a record's checksum does not match" });
        }
        if !KNOWN_TYPES.contains(&header.kind) {
            return Err(Damage { at, what: "a record of unknown type" });
        }
        at = end;
    }
    Ok(bytes.len())
}

/// Finds a record whose type has changed to that of a recycled file. RocksDB's reader never gets past one.
pub(super) fn check_types(mut file: impl Read) -> io::Result<Result<(), Damage>> {
    let mut block = Vec::with_capacity(BLOCK_BYTES);
    for number in 0.. {
        block.clear();
        if file.by_ref().take(BLOCK_BYTES as u64).read_to_end(&mut block)? == 0 {
            break;
        }
        let mut at = 0;
        while let Some(header) = Header::read(&block, at) {
            if RECYCLED_TYPES.contains(&header.kind) {
                return Ok(Err(Damage { at: number * BLOCK_BYTES + at, what: "a record of unknown type" }));
            }
            let end = at + HEADER_BYTES + header.length;
            // After any other invalid record, RocksDB skips the rest of the block.
            at = if block.get(at + 6..end).map(crc32c::crc32c) == Some(header.crc) { end } else { BLOCK_BYTES };
        }
    }
    Ok(Ok(()))
}

/// `at` begins what could be the torn tail; returned if it does.
fn check_torn(bytes: &[u8], at: usize) -> Result<usize, Damage> {
    let block_end = (at - at % BLOCK_BYTES + BLOCK_BYTES).min(bytes.len());
    if let Some(header) = Header::read(bytes, at).filter(|header| !header.is_zero()) {
        let mut crc = crc32c::crc32c(&bytes[at + 6..at + HEADER_BYTES]);
        let mut complete = crc == header.crc;
        for byte in &bytes[at + HEADER_BYTES..block_end] {
            crc = crc32c::crc32c_append(crc, &[*byte]);
            complete |= crc == header.crc;
        }
        if complete {
            return Err(Damage { at, what: "the length of a complete record was changed" });
        }
    }
    for later in at + 1..bytes.len().saturating_sub(HEADER_BYTES) {
        let left_in_block = BLOCK_BYTES - later % BLOCK_BYTES;
        let begins_record = Header::read(bytes, later).is_some_and(|header| {
            let end = later + HEADER_BYTES + header.length;
            BEGINNINGS.contains(&header.kind)
                && header.length > 0
                && HEADER_BYTES + header.length <= left_in_block
                && bytes.get(later + 6..end).is_some_and(|covered| crc32c::crc32c(covered) == header.crc)
        });
        if begins_record {
            return Err(Damage { at, what: "an unreadable record is followed by a valid one" });
        }
    }
    Ok(at)
}

struct Header {
    crc: u32,
    length: usize,
    kind: u8,
    masked: u32,
}

impl Header {
    fn read(bytes: &[u8], at: usize) -> Option<Self> {
        let bytes = bytes.get(at..at + HEADER_BYTES)?;
        let masked = u32::from_le_bytes(bytes[..4].try_into().ok()?);
        Some(Self {
            crc: masked.wrapping_sub(0xa282_ead8).rotate_left(15),
            length: usize::from(u16::from_le_bytes([bytes[4], bytes[5]])),
            kind: bytes[6],
            masked,
        })
    }

    /// Space that was allocated and never written.
    fn is_zero(&self) -> bool {
        self.masked == 0 && self.length == 0 && self.kind == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(kind: u8, content: &[u8]) -> Vec<u8> {
        let crc = crc32c::crc32c(&[&[kind], content].concat());
        let masked = crc.rotate_right(15).wrapping_add(0xa282_ead8);
        let length = u16::try_from(content.len()).unwrap();
        [&masked.to_le_bytes()[..], &length.to_le_bytes(), &[kind], content].concat()
    }

    fn three() -> Vec<u8> {
        [record(1, b"first record"), record(1, b"second"), record(1, b"third and last")].concat()
    }

    #[test]
    fn a_log_torn_at_any_byte_is_accepted() {
        let log = three();
        let boundaries = [0, 19, 32, log.len()];
        for length in 0..=log.len() {
            let whole = boundaries.into_iter().filter(|boundary| *boundary <= length).max().unwrap();
            assert_eq!(whole_bytes(&log[..length]), Ok(whole), "{length}");
            let zero_filled = [&log[..length], &[0; 100]].concat();
            let found = whole_bytes(&zero_filled);
            assert!(found == Ok(whole) || whole != length, "{length}: space that was never written");
        }
    }

    #[test]
    fn a_record_whose_last_blocks_were_never_written_is_the_torn_tail() {
        let whole = [record(1, &[7; 300]), record(1, &[8; 500])].concat();
        let log = [whole.clone(), record(2, &[9; 5000])].concat();
        for lost_from in (whole.len().next_multiple_of(SECTOR_BYTES)..log.len()).step_by(SECTOR_BYTES) {
            let mut torn = log.clone();
            torn[lost_from..].fill(0);
            assert_eq!(whole_bytes(&torn), Ok(whole.len()), "{lost_from}");
            torn[whole.len() - 1] ^= 1;
            assert!(whole_bytes(&torn).is_err(), "{lost_from}: a synced record before it");
        }
    }

    #[test]
    fn a_flip_of_any_bit_is_noticed() {
        let log = three();
        for bit in 0..log.len() * 8 {
            let mut flipped = log.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            assert!(whole_bytes(&flipped).is_err(), "bit {bit}");
        }
    }

    #[test]
    fn a_flip_in_a_last_byte_of_ones_is_noticed_where_it_begins_a_sector() {
        let content = [vec![7; SECTOR_BYTES - HEADER_BYTES], vec![0xff]].concat();
        let log = record(1, &content);
        assert_eq!((log.len(), whole_bytes(&log)), (SECTOR_BYTES + 1, Ok(log.len())));
        for bit in 0..8 {
            let mut flipped = log.clone();
            flipped[SECTOR_BYTES] ^= 1 << bit;
            assert!(whole_bytes(&flipped).is_err(), "bit {bit}");
        }
    }

    #[test]
    fn a_header_wiped_in_the_middle_is_noticed() {
        let mut log = three();
        let second = record(1, b"first record").len();
        log[second..second + HEADER_BYTES].fill(0);
        assert_eq!(whole_bytes(&log).unwrap_err().what, "an unreadable record is followed by a valid one");
    }

    #[test]
    fn blocks_end_with_room_for_no_header() {
        let filler = vec![7; BLOCK_BYTES - 3 - HEADER_BYTES];
        let mut log = record(1, &filler);
        log.extend_from_slice(&[0; 3]);
        log.extend_from_slice(&record(2, b"next block"));
        assert_eq!(whole_bytes(&log), Ok(log.len()));
        log[10] ^= 1;
        assert!(whole_bytes(&log).is_err());
        let mut reaching = log.clone();
        reaching[4..6].copy_from_slice(&u16::MAX.to_le_bytes());
        assert_eq!(whole_bytes(&reaching), Err(Damage { at: 0, what: "a record extends beyond its block" }));
    }
}
