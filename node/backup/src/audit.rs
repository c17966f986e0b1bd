//! Archives of audit directories. Audit files only grow, so each upload adds a byte range, and nothing is overwritten.

use std::{
    collections::BTreeMap,
    io::Write,
    path::{Path, PathBuf},
};

use alert_base::audit::{first_sequence, read_frame};
use serde::{Deserialize, Serialize};

use crate::{Error, Identities, Recipients, Store, index::is_plain, read::create_private, store::checksum};

const AUDIT: &str = "audit";

/// One stored byte range of a file.
struct Segment<'a> {
    object: &'a str,
    log: &'a str,
    file: &'a str,
    start: u64,
    end: u64,
}

impl<'a> Segment<'a> {
    fn parse(object: &'a str) -> Option<Self> {
        let [AUDIT, log, file, range] = object.split('/').collect::<Vec<_>>()[..] else { return None };
        let (start, end) = range.strip_suffix(".age")?.split_once('-')?;
        let (start, end) = (start.parse().ok()?, end.parse().ok()?);
        (is_plain(log) && is_plain(file) && start < end).then_some(Self { object, log, file, start, end })
    }
}

/// The newest byte range of an archive. A node cannot decrypt the archive, so it compares its own log with this.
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

/// Appends to the archive of one audit log.
pub struct AuditWriter {
    log: String,
    /// The bytes stored without a gap, by file name.
    stored: BTreeMap<String, u64>,
    head: Option<AuditHead>,
}

impl AuditWriter {
    /// Finds out how much of the log `log` the store already has.
    pub async fn resume(store: &Store, log: &str) -> Result<Self, Error> {
        if !is_plain(log) {
            return Err(Error::Invalid(format!("{log:?} is not a valid name for an audit log")));
        }
        let mut stored = BTreeMap::new();
        for segment in store.list(&format!("{AUDIT}/{log}")).await?.iter().filter_map(|name| Segment::parse(name)) {
            let end: &mut u64 = stored.entry(segment.file.to_owned()).or_default();
            if segment.start <= *end {
                *end = segment.end.max(*end);
            }
        }
        let head = match store.get_json(&head_name(log)).await {
            Err(Error::Corrupt(_)) => None,
            head => head?,
        };
        Ok(Self { log: log.to_owned(), stored, head })
    }

    /// `None` for an empty archive, and for one of release 0.2.0.
    pub fn head(&self) -> Option<&AuditHead> {
        self.head.as_ref()
    }

    /// False if the store has lost this writer's last upload, or is no longer the same store.
    pub async fn is_current(&self, store: &Store) -> Result<bool, Error> {
        Ok(store.get_json(&head_name(&self.log)).await? == self.head)
    }

    /// The name of the log.
    pub fn log(&self) -> &str {
        &self.log
    }

    /// The offset in `file` at which the next upload starts.
    pub fn stored_bytes(&self, file: &str) -> u64 {
        self.stored.get(file).copied().unwrap_or(0)
    }

    /// Encrypts and stores the next bytes of `file`.
    pub async fn append(&mut self, store: &Store, to: &Recipients, file: &str, bytes: Vec<u8>) -> Result<(), Error> {
        let (start, to) = (self.stored_bytes(file), to.clone());
        let end = start + bytes.len() as u64;
        if first_sequence(file).is_some() && self.head.as_ref().is_none_or(|head| (&*head.file, head.end) < (file, end))
        {
            // First, so that no stored byte is ever beyond the head.
            let head = AuditHead { file: file.to_owned(), start, end, checksum: checksum(&bytes) };
            store.put_json(&head_name(&self.log), &head).await?;
            self.head = Some(head);
        }
        let encrypted = store.compute(move || to.encrypt(&bytes)).await?;
        store.put(&format!("{AUDIT}/{}/{file}/{start:012}-{end:012}.age", self.log), encrypted).await?;
        self.stored.insert(file.to_owned(), end);
        Ok(())
    }
}

fn head_name(log: &str) -> String {
    format!("{AUDIT}/{log}/head.json")
}

/// A copy of one audit directory.
#[derive(Debug)]
pub struct FetchedLog {
    pub directory: PathBuf,
    pub bytes: u64,
    /// One message for each byte range that is missing or corrupt.
    pub problems: Vec<String>,
}

impl Store {
    /// Decrypts the archived logs, or those of one node, into one new directory each below `to`.
    pub async fn fetch_audit(
        &self,
        identities: &Identities,
        node_id: Option<u64>,
        to: &Path,
    ) -> Result<Vec<FetchedLog>, Error> {
        let names = self.list(AUDIT).await?;
        let prefix = node_id.map(|id| format!("{id}-")).unwrap_or_default();
        let segments = names.iter().filter_map(|name| Segment::parse(name));
        let segments: Vec<_> = segments.filter(|segment| segment.log.starts_with(&prefix)).collect();
        let mut logs = Vec::new();
        for log in segments.chunk_by(|one, next| one.log == next.log) {
            let mut fetched = FetchedLog { directory: to.join(log[0].log), bytes: 0, problems: Vec::new() };
            for file in log.chunk_by(|one, next| one.file == next.file) {
                self.fetch_file(identities, file, &mut fetched).await?;
            }
            logs.push(fetched);
        }
        Ok(logs)
    }

    /// Segments may overlap: an upload that seemed to fail may have been stored.
    async fn fetch_file(&self, keys: &Identities, segments: &[Segment<'_>], log: &mut FetchedLog) -> Result<(), Error> {
        let path = log.directory.join(segments[0].file);
        let (mut content, mut length, problems_before) = (Vec::new(), 0, log.problems.len());
        for segment in segments {
            let Segment { start, end, .. } = *segment;
            if end <= length {
                continue;
            }
            let plaintext = match self.read_range(keys, segment).await {
                Err(Error::Corrupt(problem)) => {
                    log.problems.push(problem);
                    continue;
                }
                plaintext => plaintext?,
            };
            if start > length {
                log.problems.push(format!("{}: bytes {length} to {start} are missing", path.display()));
            }
            content.extend(&plaintext[length.saturating_sub(start) as usize..]);
            length = end;
        }
        if log.problems.len() > problems_before {
            content = whole_records(&content);
        }
        log.bytes += content.len() as u64;
        create_private(&path)?.write_all(&content).map_err(Error::io(&path))
    }

    async fn read_range(
        &self,
        keys: &Identities,
        &Segment { object, start, end, .. }: &Segment<'_>,
    ) -> Result<Vec<u8>, Error> {
        let encrypted = self.get(object).await?.ok_or_else(|| Error::Corrupt(format!("{object} is missing")))?;
        let plaintext = Some(keys.decrypt(object, &encrypted)?).filter(|it| it.len() as u64 == end - start);
        plaintext.ok_or_else(|| Error::Corrupt(format!("{object} has the wrong length")))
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
