//! Archives of audit directories. Audit files only grow, so each upload adds a byte range, and nothing is overwritten.

use std::{
    collections::BTreeMap,
    io::Write,
    path::{Path, PathBuf},
};

use crate::{Error, Identities, Recipients, Store, index::is_plain, read::create_private};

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

/// Appends to the archive of one audit log.
pub struct AuditWriter {
    log: String,
    /// The bytes stored without a gap, by file name.
    stored: BTreeMap<String, u64>,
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
        Ok(Self { log: log.to_owned(), stored })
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
        let encrypted = tokio::task::spawn_blocking(move || to.encrypt(&bytes)).await;
        let encrypted = encrypted.map_err(|error| Error::Io(error.to_string()))?;
        store.put(&format!("{AUDIT}/{}/{file}/{start:012}-{end:012}.age", self.log), encrypted).await?;
        self.stored.insert(file.to_owned(), end);
        Ok(())
    }
}

/// A copy of one audit directory.
#[derive(Debug)]
pub struct FetchedLog {
    pub directory: PathBuf,
    pub bytes: u64,
    /// One message for each file that ends early, because a segment is missing or corrupt.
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
                match self.fetch_file(identities, file, &mut fetched).await {
                    Err(Error::Corrupt(problem)) => fetched.problems.push(problem),
                    other => other?,
                }
            }
            logs.push(fetched);
        }
        Ok(logs)
    }

    /// Segments may overlap: an upload that seemed to fail may have been stored.
    async fn fetch_file(&self, keys: &Identities, segments: &[Segment<'_>], log: &mut FetchedLog) -> Result<(), Error> {
        let path = log.directory.join(segments[0].file);
        let (mut output, mut length) = (None, 0);
        for &Segment { object, start, end, .. } in segments {
            if end <= length {
                continue;
            }
            if start > length {
                return Err(Error::Corrupt(format!("{}: bytes {length} to {start} are missing", path.display())));
            }
            let encrypted = self.get(object).await?.ok_or_else(|| Error::Corrupt(format!("{object} is missing")))?;
            let plaintext = keys.decrypt(object, &encrypted)?;
            if plaintext.len() as u64 != end - start {
                return Err(Error::Corrupt(format!("{object} has the wrong length")));
            }
            let file = match &mut output {
                Some(file) => file,
                None => output.insert(create_private(&path)?),
            };
            file.write_all(&plaintext[(length - start) as usize..]).map_err(Error::io(&path))?;
            log.bytes += end - length;
            length = end;
        }
        Ok(())
    }
}
