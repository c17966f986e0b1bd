//! Decrypts archived audit files. Every function blocks, and must run outside the async runtime.

use std::{
    collections::BTreeMap,
    io::{self, Read, Seek, SeekFrom},
    ops::Range,
    sync::Arc,
};

use alert_base::audit::read_frame;
use futures::{StreamExt, stream};
use object_store::{GetOptions, GetRange};
use tokio::runtime::Handle;

use super::ArchivedLog;
use crate::{Error, Identities, Store};

/// Concurrent requests for one plain file.
const REQUESTS_MAX: usize = 8;
/// Covers an age header and the chunk that follows it, or a read across two chunks.
const REQUEST_BYTES: u64 = 136 << 10;
/// After this many different reads of one object, it is fetched whole.
const PARTIAL_READS_MAX: usize = 8;

/// Reads the files of one log, and keeps what it has read until it is dropped.
#[derive(Clone)]
pub struct AuditReader {
    store: Store,
    keys: Arc<Identities>,
    log: Arc<ArchivedLog>,
    runtime: Handle,
    objects: BTreeMap<String, Fetched>,
}

/// Parts of one object, each with its offset.
#[derive(Clone, Default)]
struct Fetched {
    encrypted: Vec<(u64, Vec<u8>)>,
    plain: Vec<(u64, Vec<u8>)>,
    size_bytes: Option<u64>,
}

/// The rest of a part that has at least `length` bytes from `offset` on.
fn find(parts: &[(u64, Vec<u8>)], offset: u64, length: usize) -> Option<&[u8]> {
    parts
        .iter()
        .find_map(|(start, bytes)| bytes.get(offset.checked_sub(*start)? as usize..).filter(|it| it.len() >= length))
}

impl AuditReader {
    /// Call it within the runtime that is to make the requests.
    pub fn new(store: Store, keys: Arc<Identities>, log: ArchivedLog) -> Self {
        Self { store, keys, log: Arc::new(log), runtime: Handle::current(), objects: BTreeMap::new() }
    }

    /// The listing that it reads by.
    pub fn log(&self) -> &ArchivedLog {
        &self.log
    }

    async fn fetch(&self, file: &str, range: &Range<u64>) -> Result<Vec<u8>, Error> {
        let object = self.log.object(file, range);
        let gone = || Error::Unavailable(format!("{object} was deleted after it was listed; run the command again"));
        let plaintext = self.keys.decrypt(&object, &self.store.get(&object).await?.ok_or_else(gone)?)?;
        Some(plaintext)
            .filter(|it| it.len() as u64 == range.end - range.start)
            .ok_or_else(|| Error::Corrupt(format!("{object} has the wrong length")))
    }

    /// A whole plain file, whose start `content` already has. Also returns a message for each missing or corrupt range.
    pub fn read_plain(&self, file: &str, mut content: Vec<u8>) -> Result<(Vec<u8>, Vec<String>), Error> {
        let (mut ranges, mut length, mut problems) = (self.log.cover(file), content.len() as u64, Vec::new());
        ranges.retain(|it| it.end > length);
        let mut fetched =
            stream::iter(&ranges).map(async |range| (range, self.fetch(file, range).await)).buffered(REQUESTS_MAX);
        while let Some((&Range { start, end }, plaintext)) = self.runtime.block_on(fetched.next()) {
            if let Err(Error::Corrupt(problem)) = plaintext {
                problems.push(problem);
                continue;
            }
            if start > length {
                problems.push(format!("{}/{file}: bytes {length} to {start} are missing", self.log.name));
            }
            content.extend(&plaintext?[length.saturating_sub(start) as usize..]);
            length = end;
        }
        Ok((if problems.is_empty() { content } else { whole_records(&content) }, problems))
    }

    /// Up to `length` bytes of a file; fewer at its end and at a hole.
    pub fn read_at(&mut self, file: &str, offset: u64, length: usize) -> Result<Vec<u8>, Error> {
        let mut bytes = Vec::new();
        for range in self.log.cover(file) {
            let at = offset + bytes.len() as u64;
            if range.contains(&at) && bytes.len() < length {
                let length = (length - bytes.len()).min((range.end - at) as usize);
                bytes.extend(self.read_within(file, &range, at - range.start, length)?);
            }
        }
        Ok(bytes)
    }

    fn read_within(&mut self, file: &str, range: &Range<u64>, offset: u64, length: usize) -> Result<Vec<u8>, Error> {
        let object = self.log.object(file, range);
        let mut fetched = self.objects.remove(&object).unwrap_or_default();
        if find(&fetched.plain, offset, length).is_none() {
            let is_partial = fetched.plain.len() < PARTIAL_READS_MAX && range.end - range.start > 2 * REQUEST_BYTES;
            let remote = Remote { reader: self, object: &object, fetched: &mut fetched, at: 0 };
            match is_partial.then(|| self.keys.decrypt_at(remote, offset, length)) {
                Some(Ok(bytes)) => fetched.plain.push((offset, bytes)),
                // The store may not support ranges. Any other error recurs here.
                _ => fetched.plain = vec![(0, self.runtime.block_on(self.fetch(file, range))?)],
            }
        }
        let bytes = find(&fetched.plain, offset, length).expect("it was fetched above")[..length].to_vec();
        self.objects.insert(object, fetched);
        Ok(bytes)
    }
}

/// An encrypted object, read through range requests.
struct Remote<'a> {
    reader: &'a AuditReader,
    object: &'a str,
    fetched: &'a mut Fetched,
    at: u64,
}

impl Read for Remote<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if find(&self.fetched.encrypted, self.at, 1).is_none() && self.fetched.size_bytes.is_none_or(|it| self.at < it)
        {
            let options =
                GetOptions { range: Some(GetRange::Bounded(self.at..self.at + REQUEST_BYTES)), ..Default::default() };
            let found =
                self.reader.runtime.block_on(self.reader.store.objects.get_opts(&self.object.into(), options))?;
            self.fetched.size_bytes = Some(found.meta.size);
            self.fetched.encrypted.push((self.at, self.reader.runtime.block_on(found.bytes())?.into()));
        }
        let count = find(&self.fetched.encrypted, self.at, 1).unwrap_or_default().read(buffer)?;
        self.at += count as u64;
        Ok(count)
    }
}

impl Seek for Remote<'_> {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let at = match to {
            SeekFrom::Start(at) => Some(at),
            SeekFrom::Current(by) => self.at.checked_add_signed(by),
            SeekFrom::End(by) => self.fetched.size_bytes.and_then(|size| size.checked_add_signed(by)),
        };
        self.at = at.ok_or(io::ErrorKind::InvalidInput)?;
        Ok(self.at)
    }
}

/// Drops the records that a hole has cut. The broken hash chain still shows the hole to every reader.
fn whole_records(mut bytes: &[u8]) -> Vec<u8> {
    let mut whole = Vec::new();
    while !bytes.is_empty() {
        let length = read_frame(bytes).map_or(0, |frame| frame.length);
        whole.extend(&bytes[..length]);
        bytes = &bytes[length.max(1)..];
    }
    whole
}
