//! Archives of audit directories, and the names of their objects.
//!
//! A file is stored as encrypted byte ranges. An open file grows range by range. A closed one is stored whole, and its
//! manifest is written last.

mod read;
mod write;

use std::{collections::BTreeMap, ops::Range};

use alert_base::audit::LOG_ID_FILE;
pub use read::AuditReader;
pub use write::{AuditHead, AuditWriter};

use crate::{Error, Store, index::is_plain};

const AUDIT: &str = "audit";
/// An empty object that marks [`ArchivedLog::first`].
const FIRST: &str = "first";

/// The records of a closed file. It is in the manifest's name, so a listing is enough to choose files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Span {
    pub last_sequence: u64,
    /// Bounds of the times of the records and their calls.
    pub min_ms: u64,
    pub max_ms: u64,
    /// The size of the plain form.
    pub size_bytes: u64,
}

/// The listing of one log's archive.
#[derive(Debug, Clone, Default)]
pub struct ArchivedLog {
    /// `NODE-LOG`, and `-N` after a rollback.
    pub name: String,
    /// By file name. Ranges may overlap: an upload that seemed to fail may have been stored.
    ranges: BTreeMap<String, Vec<Range<u64>>>,
    spans: BTreeMap<String, Span>,
    /// For a file from before a rollback: the name of the archive that holds it.
    inherited: BTreeMap<String, String>,
    /// After a rollback: the oldest file that the disk still had.
    first: Option<String>,
}

fn sealed_name(plain: &str) -> String {
    plain.replace(".log", ".sealed")
}

impl ArchivedLog {
    /// Ignores unknown names.
    fn add(&mut self, file: &str, object: &str) -> Option<()> {
        if object == FIRST {
            self.first.get_or_insert(file.into());
        }
        let (numbers, extension) = object.split_once('.').filter(|_| is_plain(file))?;
        match (&numbers.split('-').map(|it| it.parse().ok()).collect::<Option<Vec<u64>>>()?[..], extension) {
            (&[start, end], "age") if start < end => self.ranges.entry(file.into()).or_default().push(start..end),
            (&[last_sequence, min_ms, max_ms, size_bytes], "json") => {
                self.spans.insert(file.into(), Span { last_sequence, min_ms, max_ms, size_bytes });
            }
            _ => {}
        }
        Some(())
    }

    fn folder(&self, file: &str) -> &str {
        self.inherited.get(file).unwrap_or(&self.name)
    }

    /// The name of the archive that continues this log after a rollback.
    pub fn next_name(&self) -> String {
        let mut words = self.name.split('-');
        let (node, log) = (words.next().unwrap_or(""), words.next().unwrap_or(""));
        format!("{node}-{log}-{}", words.next().and_then(|it| it.parse().ok()).unwrap_or(1u32).saturating_add(1))
    }

    /// Adds the closed files of `earlier` that were evicted before the rollback.
    fn inherit(&mut self, earlier: &Self) {
        let first = self.first.clone();
        for plain in earlier.files().into_iter().filter(|it| Some(it) < first.as_ref() && earlier.span(it).is_some()) {
            for name in [sealed_name(&plain), plain.replace(".log", ".index"), plain] {
                self.ranges.remove(&name);
                self.ranges.extend(earlier.ranges.get(&name).map(|it| (name.clone(), it.clone())));
                self.spans.extend(earlier.spans.get(&name).map(|it| (name.clone(), *it)));
                self.inherited.insert(name.clone(), earlier.folder(&name).into());
            }
        }
    }

    fn object(&self, file: &str, range: &Range<u64>) -> String {
        format!("{AUDIT}/{}/{file}/{:012}-{:012}.age", self.folder(file), range.start, range.end)
    }

    fn manifest(&self, file: &str, Span { last_sequence, min_ms, max_ms, size_bytes }: Span) -> String {
        format!("{AUDIT}/{}/{file}/{last_sequence}-{min_ms}-{max_ms}-{size_bytes}.json", self.folder(file))
    }

    /// The ranges of `file` in order, without those that lie within another.
    fn cover(&self, file: &str) -> Vec<Range<u64>> {
        let mut ranges = self.ranges.get(file).cloned().unwrap_or_default();
        ranges.sort_by_key(|it| (it.start, u64::MAX - it.end));
        ranges.dedup_by(|next, kept| next.end <= kept.end);
        ranges
    }

    /// The bytes of `file` that are stored without a hole.
    pub fn stored_bytes(&self, file: &str) -> u64 {
        self.cover(file).iter().fold(0, |end, next| if next.start <= end { next.end } else { end })
    }

    /// The plain names of its log files, oldest first.
    pub fn files(&self) -> Vec<String> {
        let mut names = Vec::from_iter(self.ranges.keys().map(|name| name.replace(".sealed", ".log")));
        names.retain(|name| {
            alert_base::audit::first_sequence(name).is_some()
                && (self.ranges.contains_key(name) || self.is_sealed(name))
        });
        names.dedup();
        names
    }

    /// True if the sealed form of this log file is stored.
    pub fn is_sealed(&self, plain: &str) -> bool {
        let sealed = sealed_name(plain);
        sealed != plain && self.spans.contains_key(&sealed) && self.stored_bytes(&sealed) > 0
    }

    /// `None` for a log file without a manifest.
    pub fn span(&self, plain: &str) -> Option<Span> {
        self.spans.get(&if self.is_sealed(plain) { sealed_name(plain) } else { plain.into() }).copied()
    }

    /// The size of a log file's plain form, including any holes.
    pub fn size_bytes(&self, plain: &str) -> u64 {
        self.span(plain).map_or_else(|| self.cover(plain).pop().map_or(0, |it| it.end), |it| it.size_bytes)
    }
}

impl Store {
    /// Lists every archived log.
    pub async fn audit_logs(&self) -> Result<Vec<ArchivedLog>, Error> {
        let mut logs = self.audit_logs_in(AUDIT).await?;
        logs.sort_by_key(|it| it.name.len());
        for place in 1..logs.len() {
            let (before, rest) = logs.split_at_mut(place);
            if let Some(earlier) = before.iter().find(|it| it.next_name() == rest[0].name) {
                rest[0].inherit(earlier);
            }
        }
        Ok(logs)
    }

    /// When an archive was begun, by the store's clock in milliseconds.
    pub async fn audit_log_begun_ms(&self, log: &ArchivedLog) -> Option<u64> {
        let object = log.object(LOG_ID_FILE, log.cover(LOG_ID_FILE).first()?);
        let head = object_store::GetOptions { head: true, ..Default::default() };
        let found = self.objects.get_opts(&object.into(), head).await.ok()?;
        // Stores round down to seconds.
        (found.meta.last_modified.timestamp_millis() + 1000).try_into().ok()
    }

    async fn audit_logs_in(&self, folder: &str) -> Result<Vec<ArchivedLog>, Error> {
        let mut logs = BTreeMap::new();
        for name in self.list(folder).await? {
            if let [AUDIT, log, file, object] = name.split('/').collect::<Vec<_>>()[..]
                && is_plain(log)
            {
                logs.entry(log.to_owned())
                    .or_insert_with(|| ArchivedLog { name: log.into(), ..Default::default() })
                    .add(file, object);
            }
        }
        Ok(logs.into_values().collect())
    }
}
