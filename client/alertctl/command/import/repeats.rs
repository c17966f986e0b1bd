//! Finds records of one file that have the same reference. The store would take the later one for an update, and the
//! earlier subject would be lost.

use std::{
    collections::HashMap,
    io::{self, BufWriter, Read, Seek, SeekFrom, Write},
    sync::Arc,
};

use alert_base::{fault, party, spelling::fold};
use alert_client::{pb, prost::Message};
use alert_formats::Place;
use tempfile::SpooledTempFile;

use super::record::{Original, Record};
use crate::limits::REFERENCES_IN_MEMORY_BYTES;

pub const REPEATED_REFERENCE: &str = "REPEATED_REFERENCE";

/// Compares a record with the earlier ones. Rejects it, warns about it, or leaves it as it is.
///
/// A record that is already rejected takes part too, because it will be corrected and imported later.
pub fn check(seen: &mut Seen, record: &mut Record, last_wins: bool) -> io::Result<()> {
    let Some((owner, source)) = &record.origin else { return Ok(()) };
    if source.reference.is_empty() || record.repeats.is_some() {
        return Ok(());
    }
    let key = key_of(owner, source);
    let version = source.source_version;
    let this = Sighting { place: record.place.clone(), version, content: content_of(record) };
    let Some(earlier) = seen.get(key)? else { return seen.put(key, &this) };
    record.is_known_repeat = true;
    let same = format!("has the same reference as {}", earlier.place);
    let warning = if earlier.content == this.content {
        format!("is a copy of {}", earlier.place)
    } else if version < earlier.version {
        format!("{same} and a lower source version, so it is ignored")
    } else if version == earlier.version && (version > 0 || !last_wins) {
        let advice = if version > 0 { "" } else { ", or pass --last-wins" };
        record.reject_as_repeat(format!("{same}: give it its own reference or a higher source version{advice}"));
        return Ok(());
    } else {
        seen.put(key, &this)?;
        if earlier.version > 0 {
            return Ok(());
        }
        format!("{same}, and replaces it")
    };
    record.faults.push(fault::warning("core.source.reference", REPEATED_REFERENCE, warning));
    Ok(())
}

/// The store's key of an alert: owner, source system and reference. All spellings of a party or a code give one key.
fn key_of(owner: &pb::Owner, source: &pb::Source) -> Key {
    let party = owner.party.as_ref().map_or("", |party| &party.code);
    let party = party::resolve(party).map_or(party, |entry| entry.code);
    let authority = owner.authority.as_ref().map_or("", |authority| &authority.value);
    let codes = [party, authority, &source.system].map(fold).join("\0");
    hash(format!("{codes}\0{}", source.reference).as_bytes())
}

fn content_of(record: &Record) -> u64 {
    let [content, _] = match (&record.alert, &record.original) {
        (Some(alert), _) => hash(&alert.encode_to_vec()),
        (None, Original::Text(text)) => hash(text.as_bytes()),
        (None, Original::Row { cells, .. }) => hash(format!("{cells:?}").as_bytes()),
    };
    content
}

pub type Key = [u64; 2];

pub fn hash(bytes: &[u8]) -> Key {
    let hash = blake3::hash(bytes);
    let words = hash.as_bytes().as_chunks().0;
    [u64::from_le_bytes(words[0]), u64::from_le_bytes(words[1])]
}

/// The latest record with a key.
#[derive(Debug, PartialEq, Eq)]
pub struct Sighting {
    pub place: Place,
    pub version: u64,
    /// A hash of the alert, or of a rejected record's text.
    pub content: u64,
}

/// Words of one entry: link, key (two), version, content, sheet, line, position on the line.
const ENTRY_WORDS: usize = 8;
const ENTRY_BYTES: u64 = 8 * ENTRY_WORDS as u64;

/// A hash map with 10 to 20 bytes of memory per entry. Entries are appended to a temporary file. Each links to the
/// previous entry of its bucket, and memory holds only the newest entry's number for each bucket.
pub struct Seen {
    /// Entries are numbered from 1; 0 = none.
    newest: HashMap<u32, u32>,
    buckets: u32,
    /// Positioned at its end.
    entries: BufWriter<SpooledTempFile>,
    count: u32,
    sheets: Vec<Option<Arc<str>>>,
}

impl Seen {
    pub fn new() -> Self {
        Self::with_size(u32::MAX, REFERENCES_IN_MEMORY_BYTES)
    }

    fn with_size(buckets: u32, memory_bytes: usize) -> Self {
        Self {
            newest: HashMap::new(),
            buckets,
            entries: BufWriter::new(SpooledTempFile::new(memory_bytes)),
            count: 0,
            sheets: Vec::new(),
        }
    }

    fn bucket(&self, key: Key) -> u32 {
        key[0] as u32 % self.buckets
    }

    pub fn get(&mut self, key: Key) -> io::Result<Option<Sighting>> {
        let mut number = u64::from(self.newest.get(&self.bucket(key)).copied().unwrap_or(0));
        while number > 0 {
            let mut words = [[0; 8]; ENTRY_WORDS];
            self.entries.seek(SeekFrom::Start((number - 1) * ENTRY_BYTES))?;
            self.entries.get_mut().read_exact(words.as_flattened_mut())?;
            self.entries.seek(SeekFrom::End(0))?;
            let [link, low, high, version, content, sheet, line, earlier_on_line] = words.map(u64::from_le_bytes);
            if [low, high] == key {
                let place = Place { sheet: self.sheets[sheet as usize].clone(), line, earlier_on_line };
                return Ok(Some(Sighting { place, version, content }));
            }
            number = link;
        }
        Ok(None)
    }

    pub fn put(&mut self, key: Key, Sighting { place, version, content }: &Sighting) -> io::Result<()> {
        if self.sheets.last() != Some(&place.sheet) {
            self.sheets.push(place.sheet.clone());
        }
        let (bucket, sheet) = (self.bucket(key), self.sheets.len() as u64 - 1);
        let link = self.newest.get(&bucket).copied().unwrap_or(0).into();
        let words = [link, key[0], key[1], *version, *content, sheet, place.line, place.earlier_on_line];

        self.entries.write_all(words.map(u64::to_le_bytes).as_flattened()).map_err(|error| {
            io::Error::other(format!(
                "failed to write a temporary file ({error}): set TMPDIR to a directory with space"
            ))
        })?;
        self.count = self.count.checked_add(1).ok_or_else(|| io::Error::other("too many records: split the file"))?;
        self.newest.insert(bucket, self.count);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_sighting_is_found_in_shared_buckets_and_beyond_the_memory_limit() {
        let mut seen = Seen::with_size(7, 1000);
        let key = |number: u64| hash(&number.to_le_bytes());
        let sighting = |number: u64, version| {
            let place =
                Place { sheet: Some(format!("sheet {}", number / 100).into()), line: number, earlier_on_line: 3 };
            Sighting { place, version, content: number * 31 }
        };
        for number in 0..300 {
            assert_eq!(seen.get(key(number)).unwrap(), None);
            seen.put(key(number), &sighting(number, 1)).unwrap();
        }
        seen.put(key(5), &sighting(5, 2)).unwrap();
        assert!(seen.entries.get_ref().is_rolled());
        for number in 0..300 {
            assert_eq!(seen.get(key(number)).unwrap(), Some(sighting(number, if number == 5 { 2 } else { 1 })));
        }
    }
}
