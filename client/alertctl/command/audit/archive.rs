//! Copies of audit directories.

use std::{
    fs,
    path::{Path, PathBuf},
};

use alert_base::{
    audit::{Chain, FrameError, LOG_ID_FILE, first_sequence, read_frame},
    time::{field_ms, from_ms},
};
use alert_client::pb;

use crate::{exit::Failure, input, limits};

/// What one directory holds.
pub struct Archive {
    /// 0 if the copy lacks `identity.json`.
    node_id: u64,
    node: String,
    /// Empty if the copy lacks the file.
    log_id: String,
    runs: Vec<Run>,
}

/// Records with an unbroken hash chain.
struct Run {
    first_sequence: u64,
    first_ms: u64,
    last_sequence: u64,
    last_ms: u64,
}

impl Archive {
    /// Reads all files of `directory` and passes each record to `visit`.
    pub fn read(directory: &Path, mut visit: impl FnMut(pb::AuditRecord)) -> Result<Self, Failure> {
        let text = |name: &str| {
            let bytes = input::bytes(&directory.join(name), limits::SETTINGS_BYTES_MAX);
            String::from_utf8(bytes.unwrap_or_default()).unwrap_or_default()
        };
        let identity: serde_json::Value = serde_json::from_str(&text("identity.json")).unwrap_or_default();
        let mut archive = Self {
            node_id: identity["node_id"].as_u64().unwrap_or(0),
            node: String::new(),
            log_id: text(LOG_ID_FILE).trim().to_owned(),
            runs: Vec::new(),
        };
        let files = log_files(directory)?;
        if files.is_empty() && archive.node_id == 0 {
            return Err(Failure::usage(format!("{} has no audit log files", directory.display())));
        }
        let mut chain = Chain { next_sequence: 0, head: [0; 32] };
        for (number, path) in files.iter().enumerate() {
            let bytes = input::bytes(path, limits::AUDIT_FILE_BYTES_MAX)?;
            let mut offset = 0;
            while offset < bytes.len() {
                let frame = match read_frame(&bytes[offset..]) {
                    Ok(frame) => frame,
                    // The copy was taken during a write.
                    Err(FrameError::Short) if number + 1 == files.len() => break,
                    Err(error) => return Err(Failure::failed(format!("{} at byte {offset}: {error}", path.display()))),
                };
                offset += frame.length;
                let (sequence, at_ms) = (frame.record.sequence, field_ms(&frame.record.at).unwrap_or(0));
                match (chain.follow(&frame), archive.runs.last_mut()) {
                    (true, Some(run)) => (run.last_sequence, run.last_ms) = (sequence, at_ms),
                    _ => archive.runs.push(Run {
                        first_sequence: sequence,
                        first_ms: at_ms,
                        last_sequence: sequence,
                        last_ms: at_ms,
                    }),
                }
                archive.node.clone_from(&frame.record.node);
                let receipt = alert_base::audit::receipt(&frame.record.node, sequence, &frame.hash);
                visit(pb::AuditRecord { receipt, ..frame.record });
            }
        }
        Ok(archive)
    }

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

/// The log files in `directory`, oldest first.
pub fn log_files(directory: &Path) -> Result<Vec<PathBuf>, Failure> {
    let wrong = |error: std::io::Error| Failure::usage(format!("{}: {error}", directory.display()));
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).map_err(wrong)? {
        let path = entry.map_err(wrong)?.path();
        if path.file_name().and_then(|name| name.to_str()).and_then(first_sequence).is_some() {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}
