//! The checkpoint of an import, in FILE.progress. The same command then skips the records that are stored.
//!
//! It still reads them, to find repeated references. It sends the rejected ones again, so the rejects file is complete.

use std::{
    collections::BTreeSet,
    fs,
    io::{self, Write},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    time::Duration,
};

use alert_client::{AlertClient, pb};
use serde::{Deserialize, Serialize};

use crate::{App, command::undo, input, output::say};

/// A checkpoint is written after this many records.
const INTERVAL_RECORDS: u64 = 5_000;
/// A smaller file is imported again within seconds.
const FILE_BYTES_MIN: u64 = 256 * 1024;
/// With more rejected records the checkpoint stops advancing.
const REJECTED_MAX: usize = 100_000;
/// An older checkpoint is ignored, because other imports may have changed its records.
const AGE_MAX: Duration = Duration::from_hours(24);

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Checkpoint {
    /// A hash of the file's identity, the settings, and the cluster's lineage and epoch.
    input: String,
    /// The alert of the last stored record. If it is gone, others may be gone too.
    last_alert: String,
    #[serde(default)]
    run_id: String,
    /// All records up to this one, counted from 1, are stored, except the rejected ones.
    records: u64,
    rejected: BTreeSet<u64>,
}

impl Checkpoint {
    pub fn has_stored(&self, record: u64) -> bool {
        record <= self.records && !self.rejected.contains(&record)
    }
}

/// Writes the checkpoints of one run.
pub struct Resume {
    path: PathBuf,
    pub found: Checkpoint,
    next: Checkpoint,
    has_failed: bool,
}

impl Resume {
    /// `None` if this import keeps no checkpoint. `settings` is everything else that decides what a record becomes.
    pub async fn open(app: &App, file: &Path, settings: &str) -> Option<Self> {
        let it =
            file.metadata().ok().filter(|it| it.is_file() && it.len() >= FILE_BYTES_MIN && !input::is_stdin(file))?;
        let identity = (it.ino(), it.len(), it.mtime(), it.mtime_nsec(), it.ctime(), it.ctime_nsec());
        let read = || Some(pb::ReadOptions { level: pb::ReadLevel::Linearizable.into(), ..Default::default() });
        let pb::AnswerContext { cluster, epoch, lineage, .. } =
            app.client.sources(pb::ListSourcesRequest { context: None, read: read() }).await.ok()?.answer?;
        let input = blake3::hash(format!("{identity:?} {cluster} {epoch} {lineage} {settings}").as_bytes()).to_string();
        let (path, mut found) = (file.with_added_extension("progress"), Checkpoint::default());
        if path.exists() {
            let text = input::text(&path, Default::default(), 32 * REJECTED_MAX).unwrap_or_default();
            let Ok(stored) = serde_json::from_str::<Checkpoint>(&text) else {
                say(format_args!(
                    "warning: {} is no checkpoint, so this import cannot resume: move it away",
                    path.display()
                ));
                return None;
            };
            let request = pb::GetRequest { read: read(), ..pb::GetRequest::new(&stored.last_alert) };
            let age = path.metadata().and_then(|it| it.modified()).ok().and_then(|at| at.elapsed().ok());
            if age.is_some_and(|age| age > AGE_MAX) {
                say("The checkpoint is over a day old, so the import starts from the beginning.");
            } else if stored.input == input
                && app.client.get(request).await.is_ok()
                && undo::find(app, &stored.run_id).await.is_ok_and(|run| run.is_none_or(|it| it.undone == 0))
            {
                say(format_args!(
                    "Resuming after record {}. The earlier ones are not sent again, and count as unchanged.",
                    stored.records
                ));
                found = stored;
            } else {
                say("The file, the options or the store have changed, so the import starts from the beginning.");
            }
        }
        let next = Checkpoint { input, last_alert: found.last_alert.clone(), ..Checkpoint::default() };
        Some(Self { path, found, next, has_failed: false })
    }

    /// A resumed import continues its run, so that one undo reverses all of it.
    pub fn run(&mut self, client: &AlertClient) -> (AlertClient, String) {
        let earlier = client.with_run(&self.found.run_id).map(|it| (it, self.found.run_id.clone()));
        let (client, id) = earlier.unwrap_or_else(|| client.with_new_run());
        self.next.run_id.clone_from(&id);
        (client, id)
    }

    /// Takes the outcome of each record, in order.
    pub fn note(&mut self, outcome: &pb::ImportOutcome) {
        if self.has_failed || self.next.rejected.len() == REJECTED_MAX {
            return;
        }
        self.next.records += 1;
        if matches!(outcome.status(), pb::ImportStatus::Rejected | pb::ImportStatus::Unspecified) {
            self.next.rejected.insert(self.next.records);
        } else if !outcome.alert_id.is_empty() {
            self.next.last_alert.clone_from(&outcome.alert_id);
        }
        if self.next.records.is_multiple_of(INTERVAL_RECORDS)
            && self.next.records > self.found.records
            && let Err(error) = self.write()
        {
            say(format_args!(
                "warning: failed to write {} ({error}), so this import cannot resume",
                self.path.display()
            ));
            self.has_failed = true;
        }
    }

    fn write(&self) -> io::Result<()> {
        let mut file = tempfile::NamedTempFile::new_in(self.path.parent().unwrap_or(Path::new(".")))?;
        file.write_all(&serde_json::to_vec(&self.next)?)?;
        file.as_file().sync_data()?;
        Ok(file.persist(&self.path).map(drop)?)
    }

    /// For an import that has reached the end of its file.
    pub fn finish(self) {
        if let Err(error) = fs::remove_file(&self.path)
            && self.path.exists()
        {
            say(format_args!("warning: failed to delete {}: {error}", self.path.display()));
        }
    }
}
