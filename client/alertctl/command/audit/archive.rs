//! Copies of audit directories.

use std::{
    io,
    path::{Path, PathBuf},
    vec,
};

use alert_audit::{Block, Directory, FileReader, Indexes, LogFile, RealDisk, Selector};
use alert_base::{
    audit::{End, LOG_ID_FILE},
    time::from_ms,
};
use alert_client::pb;

use crate::{
    exit::{Exit, Failure},
    input, limits,
    output::{Output, say},
};

/// What one directory holds.
pub struct Archive {
    /// 0 if the copy lacks `identity.json`.
    pub node_id: u64,
    node: String,
    /// Empty if the copy lacks the file.
    pub log_id: String,
    runs: Vec<Run>,
}

/// Records with an unbroken hash chain.
struct Run {
    first_sequence: u64,
    first_ms: u64,
    last_sequence: u64,
    last_ms: u64,
}

/// One pass of a query over an archive.
pub struct Scan {
    /// Complete once the scan has ended.
    pub archive: Archive,
    selector: Selector,
    files: vec::IntoIter<LogFile>,
    open: Option<(FileReader, vec::IntoIter<(Block, bool)>)>,
}

impl Scan {
    pub fn new(directory: &Path, selector: Selector) -> Result<Self, Failure> {
        let text = |name: &str| {
            let bytes = input::bytes(&directory.join(name), limits::SETTINGS_BYTES_MAX);
            String::from_utf8(bytes.unwrap_or_default()).unwrap_or_default()
        };
        let identity: serde_json::Value = serde_json::from_str(&text("identity.json")).unwrap_or_default();
        let archive = Archive {
            node_id: identity["node_id"].as_u64().unwrap_or(0),
            node: String::new(),
            log_id: text(LOG_ID_FILE).trim().to_owned(),
            runs: Vec::new(),
        };
        let files = list(directory)?;
        if files.is_empty() && archive.node_id == 0 {
            return Err(no_files(directory));
        }
        Ok(Self { archive, selector, files: files.into_iter(), open: None })
    }

    /// The selected records of the next block that is read; `None` at the end.
    pub fn next_block(&mut self) -> Result<Option<Vec<pb::AuditRecord>>, Failure> {
        let failed = |error: io::Error| Failure::failed(error.to_string());
        loop {
            let (node, selector) = (&mut self.archive.node, &mut self.selector);
            if let Some((reader, blocks)) = &mut self.open
                && let Some((block, _)) =
                    blocks.find(|(block, has_terms)| node.is_empty() || selector.needs(block, *has_terms))
            {
                let mut records = reader.records(&RealDisk, &block).map_err(failed)?;
                records.first().into_iter().for_each(|first| node.clone_from(&first.node));
                records.retain(|record| selector.takes(record, true));
                return Ok(Some(records));
            }
            let Some(file) = self.files.next() else { return Ok(None) };
            self.open(file).map_err(failed)?;
        }
    }

    fn open(&mut self, file: LogFile) -> io::Result<()> {
        // The copy may have been taken during a write.
        let end = if self.files.len() == 0 { End::MayBeCut } else { End::Whole };
        let reader = Indexes::default().open(&RealDisk, file, self.selector.filter(), end)?;
        if let Some(error) = &reader.index_error {
            say(format_args!("warning: {error}; the whole file was read instead. `audit seal` rebuilds the index"));
        }
        let mut blocks = reader.blocks();
        let Some((first, _)) = blocks.first_mut() else { return Ok(()) };
        first.follows = self.open.as_ref().is_some_and(|(before, _)| before.links().1 == reader.links().0);
        for &(Block { follows, first_sequence, first_ms, last_sequence, last_ms, .. }, _) in &blocks {
            match self.archive.runs.last_mut().filter(|run| follows && run.last_sequence + 1 == first_sequence) {
                Some(run) => (run.last_sequence, run.last_ms) = (last_sequence, last_ms),
                None => self.archive.runs.push(Run { first_sequence, first_ms, last_sequence, last_ms }),
            }
        }
        self.open = Some((reader, blocks.into_iter()));
        Ok(())
    }
}

impl Archive {
    /// True if it has the records of `gap`, as far as they are from `needed_ms` or later.
    pub fn fills(&self, gap: &pb::AuditGap, needed_ms: u64) -> bool {
        let is_same_log = match (self.log_id.as_str(), gap.log_id.as_str()) {
            // A whole log of another directory is known by its id alone.
            ("", id) if !id.is_empty() && gap.first_sequence == 0 => false,
            ("", _) | (_, "") => self.node_id != 0 && self.node_id == gap.node_id,
            (own, wanted) => own == wanted,
        };
        let begins = |run: &Run| run.first_sequence <= gap.first_sequence.max(1) || run.first_ms <= needed_ms;
        let has_all = |run: &Run| begins(run) && run.last_sequence >= gap.last_sequence;
        is_same_log
            && match gap.first_sequence {
                // The gap lasts to the end of its log, which may be empty.
                0 => self.runs.last().map_or(gap.last_sequence == 0 && gap.log_id.is_empty(), has_all),
                _ => self.runs.iter().any(has_all),
            }
    }

    /// The records that its node may have written after the copy was taken.
    pub fn gap_at_end(&self) -> Option<pb::AuditGap> {
        self.runs.last().map(|run| pb::AuditGap {
            node_id: self.node_id,
            reason: "the archive ends before --until".into(),
            from: Some(from_ms(run.last_ms)),
            until: None,
            log_id: self.log_id.clone(),
            first_sequence: run.last_sequence + 1,
            last_sequence: run.last_sequence + 1,
        })
    }

    /// Its period, and the records that it lacks up to its end.
    pub fn coverage(&self) -> pb::AuditCoverage {
        let before = [None].into_iter().chain(self.runs.iter().map(Some));
        let gaps = before.zip(&self.runs).filter(|(before, run)| before.is_some() || run.first_sequence > 1);
        let gap = |(before, run): (Option<&Run>, &Run)| pb::AuditGap {
            node_id: self.node_id,
            reason: format!("the archive's hash chain is broken before record {}", run.first_sequence),
            from: before.map(|before| from_ms(before.last_ms)),
            until: Some(from_ms(run.first_ms)),
            log_id: self.log_id.clone(),
            first_sequence: before.map_or(1, |before| before.last_sequence + 1),
            last_sequence: run.first_sequence.saturating_sub(1),
        };
        pb::AuditCoverage {
            node_id: self.node_id,
            node: format!("{} (archive)", self.node),
            from: self.runs.first().map(|run| from_ms(run.first_ms)),
            until: self.runs.last().map(|run| from_ms(run.last_ms)),
            missing: gaps.map(gap).collect(),
            ..Default::default()
        }
    }
}

pub fn list(directory: &Path) -> Result<Vec<LogFile>, Failure> {
    Directory::new(directory)
        .list_archive(&RealDisk)
        .map_err(|error| Failure::usage(format!("{}: {error}", directory.display())))
}

fn no_files(directory: &Path) -> Failure {
    Failure::usage(format!("{} has no audit log files", directory.display()))
}

/// The plain or sealed log files in `directory`, oldest first.
pub fn log_files(directory: &Path) -> Result<Vec<PathBuf>, Failure> {
    Ok(list(directory)?
        .into_iter()
        .map(|file| if file.path.exists() { file.path } else { file.sealed_path() })
        .collect())
}

/// `audit seal`. A file that fails does not stop the others.
pub fn seal(directory: &Path, output: Output) -> Result<Exit, Failure> {
    let (files, mut sealed, mut failed) = (list(directory)?, 0, 0);
    if files.is_empty() {
        return Err(no_files(directory));
    }
    let sealed_last = files.last().filter(|last| !last.path.exists()).cloned();
    for file in Directory::closed(files).into_iter().chain(sealed_last) {
        match Directory::new(directory).seal(&RealDisk, &file) {
            Ok(()) => sealed += 1,
            Err(error) => {
                say(format_args!("{} was not sealed: {error}", file.path.display()));
                failed += 1;
            }
        }
    }
    output.value(&serde_json::json!({ "sealed": sealed, "failed": failed }), || {
        format!("files sealed and indexed: {sealed}")
    })?;
    Ok(if failed == 0 { Exit::Ok } else { Exit::Failed })
}
