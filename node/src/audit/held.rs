//! The logs that a node holds: the one that it writes to, and those that a rejoin or a restore has set aside.

use std::{io, path::Path, sync::Arc, time::Duration};

use alert_audit::{LogFile, Members, NOT_COMPARED, OPEN_ENDED, ROLLED_BACK, completeness::Gap};
use alert_core::audit::LOG_ID_FILE;
use alert_runtime::seam::{FileSystem, Host};
use alert_storage::{
    data_directory::{IDENTITY, Identity, replace_file},
    set_aside::FOLDER,
};

use super::{AuditOptions, SeamDisk, files, sealing::Sealing};

/// How long a query waits for the first comparison with the archive.
const COMPARISON_TIMEOUT: Duration = Duration::from_secs(3);
/// Later than this after the start, the archive is taken to be unreachable, and no query waits.
const COMPARISON_DUE_MS: u64 = 10_000;

/// Only its archive can show that a log was rolled back while the node was stopped.
#[derive(Clone, Copy, PartialEq, Eq)]
#[cfg_attr(not(feature = "backup"), allow(dead_code))]
pub(super) enum Comparison {
    /// There is no archive, or the result is on disk.
    Settled,
    Pending {
        since_ms: u64,
    },
    /// It was rolled back, but the mark is not on disk.
    Unmarked {
        until_ms: u64,
    },
}

/// Waits briefly until no comparison is pending.
pub(super) async fn await_comparisons(logs: &[Held], now_ms: u64) {
    let is_due =
        |it: &Comparison| matches!(it, Comparison::Pending { since_ms } if now_ms < since_ms + COMPARISON_DUE_MS);
    let all = async {
        for log in logs {
            let _ = log.sealing.comparison.subscribe().wait_for(|it| !is_due(it)).await;
        }
    };
    let _ = tokio::time::timeout(COMPARISON_TIMEOUT, all).await;
}

/// One log.
#[derive(Clone)]
pub struct Held {
    /// Whose it was; `None` for the current log.
    pub former: Option<Identity>,
    pub log_id: String,
    /// The sequence of its closing record. A damaged log has none.
    pub closed_at: Option<u64>,
    pub members: Members,
    pub sealing: Arc<Sealing>,
}

/// Finds the logs that were set aside, and closes them. Queries report one that cannot be read as missing. Blocks.
pub(super) fn former(host: &Host, options: &AuditOptions) -> Vec<Held> {
    let files = &*host.files;
    let open = |path: &Path| {
        let identity = serde_json::from_slice(&files.read(&path.join(IDENTITY)).ok()?).ok()?;
        let log_id = String::from_utf8(files.read(&path.join(LOG_ID_FILE)).ok()?).ok()?.trim().to_owned();
        let tail = files::open(files, path, options).map_err(io::Error::other);
        if tail.as_ref().is_ok_and(|it| it.file.is_none()) {
            return None;
        }
        let closed =
            if files.exists(&path.join(OPEN_ENDED)) { Err(io::Error::other("its disk was rolled back")) } else { tail };
        let closed = closed
            .and_then(|_| alert_audit::close(&SeamDisk(files), path, "set aside", host.clock.wall_ms()))
            .inspect_err(|error| tracing::warn!(path = %path.display(), %error, "failed to close a former audit log"));
        let members = Members::read(&SeamDisk(files), path);
        Some(Held {
            former: Some(identity),
            log_id,
            closed_at: closed.ok().filter(|_| members.is_ok()),
            members: members.unwrap_or_default(),
            sealing: Arc::new(Sealing::new(path, None)),
        })
    };
    files.list(&options.directory.join(FOLDER)).unwrap_or_default().iter().filter_map(|it| open(&it.path)).collect()
}

#[cfg_attr(not(feature = "backup"), allow(dead_code))]
impl Held {
    /// Makes every answer about the time before `now_ms` incomplete, until the log is compared with its archive.
    pub(crate) fn require_comparison(&self, now_ms: u64) {
        self.sealing.comparison.send_replace(Comparison::Pending { since_ms: now_ms });
    }

    /// Tells the readers of a copy of the directory that the comparison is pending. Blocks.
    pub(crate) fn mark_pending(&self, files: &dyn FileSystem) {
        let (comparison, path) = (*self.sealing.comparison.borrow(), self.sealing.path.join(NOT_COMPARED));
        if let Comparison::Pending { since_ms } = comparison
            && let mark = since_ms.to_string().into_bytes()
            && !files.read(&path).is_ok_and(|it| it == mark)
            && let Err(error) = replace_file(files, &path, &mark)
        {
            tracing::warn!(%error, "failed to mark an audit log as not compared");
        }
    }

    /// Blocks.
    pub(crate) fn settle_comparison(&self, files: &dyn FileSystem) {
        // It may be absent. If it stays, a copy counts as incomplete.
        let _ = files.remove_file(&self.sealing.path.join(NOT_COMPARED));
        self.sealing.comparison.send_replace(Comparison::Settled);
    }

    /// Makes every answer about the time before `until_ms` incomplete, even if it fails. Blocks.
    pub(crate) fn note_rollback(&self, files: &dyn FileSystem, until_ms: u64) -> io::Result<()> {
        self.sealing.comparison.send_replace(Comparison::Unmarked { until_ms });
        replace_file(files, &self.sealing.path.join(ROLLED_BACK), until_ms.to_string().as_bytes())?;
        self.settle_comparison(files);
        Ok(())
    }

    pub(crate) fn is_settled(&self) -> bool {
        *self.sealing.comparison.borrow() == Comparison::Settled
    }

    /// The records that a rollback has removed, or may have. Blocks.
    pub(super) fn rollback(&self, files: &dyn FileSystem) -> Option<Gap> {
        let comparison = *self.sealing.comparison.borrow();
        Some(self.own(match comparison {
            Comparison::Settled => {
                let path = Some(self.sealing.path.join(ROLLED_BACK)).filter(|it| files.exists(it))?;
                Gap::of_mark(ROLLED_BACK, &files.read(&path).unwrap_or_default())
            }
            Comparison::Unmarked { until_ms } => Gap::of_mark(ROLLED_BACK, until_ms.to_string().as_bytes()),
            Comparison::Pending { since_ms } => Gap::of_mark(NOT_COMPARED, since_ms.to_string().as_bytes()),
        }))
    }

    /// Blocks.
    pub(super) fn list_former(&self, files: &dyn FileSystem) -> io::Result<Vec<LogFile>> {
        let mut listed = self.sealing.directory.list(&SeamDisk(files))?;
        listed.retain(|file| file.size_bytes > 0);
        let last = listed.last().ok_or(io::ErrorKind::NotFound)?;
        if self.closed_at.is_some() {
            self.sealing.open(&SeamDisk(files), last, &Default::default())?;
            if self.sealing.span(last).map(|it| it.last_sequence) != self.closed_at {
                return Err(io::Error::other("its closing record is gone"));
            }
        }
        Ok(listed)
    }

    /// Names this log's former id in a gap, which ends when the log was set aside at the latest.
    pub(super) fn own(&self, gap: Gap) -> Gap {
        let Some(former) = &self.former else { return gap };
        let ended_ms = self.sealing.path.file_name().and_then(|it| it.to_str()?.parse().ok());
        Gap { node_id: former.node_id, until_ms: gap.until_ms.or(ended_ms), ..gap }
    }

    pub(super) fn unreadable(&self, error: &io::Error) -> Gap {
        self.own(Gap::unreadable_log(&self.log_id, error))
    }
}
