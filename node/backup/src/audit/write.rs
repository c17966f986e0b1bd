//! Adds to the archive of one log. A node cannot decrypt it, so it verifies objects by their checksums.

use std::{collections::BTreeMap, ops::Range};

use alert_base::audit::first_sequence;
use serde::{Deserialize, Serialize};

use super::{AUDIT, ArchivedLog, Span};
use crate::{Error, Recipients, Register, Safety, Store, index::is_plain, safety::Proof, store::checksum};

/// Plaintext bytes in one object of a closed file.
const OBJECT_BYTES: usize = 8 << 20;
/// This many ranges of less than [`SMALL_BYTES`] at the end of a file are merged.
const SMALL_RANGES_MAX: usize = 32;
const SMALL_BYTES: u64 = 256 << 10;

/// The newest byte range of an archive. A node compares its own log with it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditHead {
    pub file: String,
    pub start: u64,
    pub end: u64,
    checksum: String,
}

impl AuditHead {
    /// True if `bytes` are those of the range.
    pub fn matches(&self, bytes: &[u8]) -> bool {
        self.checksum == checksum(bytes)
    }
}

/// The checksum of each object of a closed file, by its name.
type Manifest = BTreeMap<String, String>;

/// The only writer of one archive.
pub struct AuditWriter {
    log: ArchivedLog,
    heads: Register,
    head: Option<AuditHead>,
}

impl AuditWriter {
    /// Finds out how much of the log `name` the store already has.
    pub async fn resume(store: &Store, name: &str) -> Result<Self, Error> {
        if !is_plain(name) {
            return Err(Error::Invalid(format!("{name:?} is not a valid name for an audit log")));
        }
        let log = ArchivedLog {
            name: name.into(),
            ..store.audit_logs_in(&format!("{AUDIT}/{name}")).await?.pop().unwrap_or_default()
        };
        let mut writer = Self { log, heads: Register::new(&format!("{AUDIT}/{name}/heads"), "head"), head: None };
        writer.head = writer.stored_head(store).await?;
        Ok(writer)
    }

    async fn stored_head(&mut self, store: &Store) -> Result<Option<AuditHead>, Error> {
        let head = match self.heads.read(store).await {
            // As release 0.3.0 stored it.
            Ok(None) => store.get_json(&format!("{AUDIT}/{}/head.json", self.log.name)).await,
            head => head,
        };
        if matches!(head, Err(Error::Corrupt(_) | Error::Cold(_))) { Ok(None) } else { head }
    }

    /// `None` for an empty archive, and for one of release 0.2.0.
    pub fn head(&self) -> Option<&AuditHead> {
        self.head.as_ref()
    }

    /// False if the store has lost this writer's last upload, or is no longer the same store.
    pub async fn is_current(&mut self, store: &Store) -> Result<bool, Error> {
        Ok(self.stored_head(store).await? == self.head)
    }

    /// Continues the archive `earlier` after a rollback. `first` is the oldest file on the node's disk.
    pub async fn inherit(&mut self, store: &Store, earlier: &ArchivedLog, first: &str) -> Result<(), Error> {
        if self.head.is_none() && self.log.first.is_none() {
            store.put(&format!("{AUDIT}/{}/{first}/{}", self.log.name, super::FIRST), Vec::new()).await?;
            self.log.first = Some(first.into());
        }
        self.log.inherit(earlier);
        Ok(())
    }

    /// What is stored.
    pub fn log(&self) -> &ArchivedLog {
        &self.log
    }

    /// Announces plain `bytes` of a log file. Call it before their upload, so that no stored byte is beyond the head.
    async fn advance_head(&mut self, store: &Store, file: &str, start: u64, bytes: &[u8]) -> Result<(), Error> {
        let end = start + bytes.len() as u64;
        if first_sequence(file).is_some() && self.head.as_ref().is_none_or(|it| (&*it.file, it.end) < (file, end)) {
            let head = AuditHead { file: file.to_owned(), start, end, checksum: checksum(bytes) };
            self.heads.write(store, &head).await?;
            self.head = Some(head);
        }
        Ok(())
    }

    /// Encrypts and stores the next bytes of `file`.
    pub async fn append(&mut self, store: &Store, to: &Recipients, file: &str, bytes: Vec<u8>) -> Result<(), Error> {
        let start = self.log.stored_bytes(file);
        self.advance_head(store, file, start, &bytes).await?;
        self.put(store, to, file, start, bytes).await.map(drop)
    }

    /// Returns the object's name and checksum.
    async fn put(
        &mut self,
        store: &Store,
        to: &Recipients,
        file: &str,
        start: u64,
        bytes: Vec<u8>,
    ) -> Result<(String, String), Error> {
        let (range, to) = (start..start + bytes.len() as u64, to.clone());
        let encrypted = store.compute(move || to.encrypt(&bytes)).await?;
        let (object, sum) = (self.log.object(file, &range), checksum(&encrypted));
        store.put(&object, encrypted).await?;
        self.log.ranges.entry(file.into()).or_default().push(range);
        Ok((object, sum))
    }

    /// Stores bytes that may supersede other objects, and reads them back.
    pub async fn put_verified(
        &mut self,
        store: &Store,
        to: &Recipients,
        file: &str,
        start: u64,
        bytes: &[u8],
    ) -> Result<Manifest, Error> {
        let mut manifest = Manifest::new();
        for (number, bytes) in bytes.chunks(OBJECT_BYTES).enumerate() {
            let (object, sum) = self.put(store, to, file, start + (number * OBJECT_BYTES) as u64, bytes.into()).await?;
            if store.safety(&object, Proof::Checksum(&sum)).await? != Safety::Safe {
                self.log.ranges.get_mut(file).and_then(Vec::pop);
                store.delete(vec![object.clone()]).await?;
                return Err(Error::Corrupt(format!("{store} did not return {object} as it was written")));
            }
            manifest.insert(object, sum);
        }
        Ok(manifest)
    }

    /// The end of `file`, if it is stored as many small objects.
    pub fn fragmented(&self, file: &str) -> Option<Range<u64>> {
        let mut ranges = self.log.cover(file);
        let small =
            ranges.split_off(ranges.iter().rposition(|it| it.end - it.start >= SMALL_BYTES).map_or(0, |at| at + 1));
        (small.len() >= SMALL_RANGES_MAX).then(|| small[0].start..small[small.len() - 1].end)
    }

    /// Stores a closed file: its plain form, or its sealed form and then its index. Each part is a name and content.
    pub async fn put_closed(
        &mut self,
        store: &Store,
        to: &Recipients,
        parts: &[(String, Vec<u8>)],
        span: Span,
    ) -> Result<(), Error> {
        let mut manifest = Manifest::new();
        for (name, bytes) in parts {
            manifest.extend(self.put_verified(store, to, name, 0, bytes).await?);
        }
        store.put_json(&self.log.manifest(&parts[0].0, span), &manifest).await?;
        self.log.spans.insert(parts[0].0.clone(), span);
        Ok(())
    }

    /// Reads every object of a closed file. True if all are as they were written.
    pub async fn is_intact(&self, store: &Store, file: &str, span: Span) -> Result<bool, Error> {
        Ok(self.safety(store, file, span).await? == Safety::Safe)
    }

    /// Reads the objects of a closed file, up to the first that is not safe.
    pub async fn safety(&self, store: &Store, file: &str, span: Span) -> Result<Safety, Error> {
        let manifest = match store.get_json::<Manifest>(&self.log.manifest(file, span)).await {
            Ok(Some(manifest)) if !manifest.is_empty() => manifest,
            Ok(_) | Err(Error::Corrupt(_)) => return Ok(Safety::Lost),
            Err(Error::Cold(_)) => return Ok(Safety::Cold),
            Err(error) => return Err(error),
        };
        for (object, sum) in &manifest {
            let found = store.safety(object, Proof::Checksum(sum)).await?;
            if found != Safety::Safe {
                return Ok(found);
            }
        }
        Ok(Safety::Safe)
    }

    /// Deletes the plain ranges that a larger range or a sealed file has too.
    pub async fn delete_superseded(&mut self, store: &Store) -> Result<(), Error> {
        for file in self.log.files() {
            let Some(mut unused) = self.log.ranges.get(&file).cloned() else { continue };
            let is_replaced = match self.log.span(&file).filter(|_| self.log.is_sealed(&file)) {
                Some(span) => self.is_intact(store, &super::sealed_name(&file), span).await?,
                None => false,
            };
            let kept = if is_replaced { Vec::new() } else { self.log.cover(&file) };
            unused.retain(|it| !kept.contains(it));
            store.delete(unused.iter().map(|it| self.log.object(&file, it)).collect()).await?;
            if is_replaced {
                self.log.ranges.remove(&file)
            } else {
                self.log.ranges.insert(file, kept)
            };
        }
        Ok(())
    }
}
