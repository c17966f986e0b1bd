//! Which audit log a node wrote to, and when.
//!
//! A node that starts without its audit mount, or with an emptied directory, begins a new log. So each log has a random
//! id, and the node lists the ids that it has used in a file beside its Raft log. Periods of other logs than the present
//! one are gaps in its audit answers.

use std::{
    io,
    path::{Path, PathBuf},
};

use alert_audit::completeness::Gap;
use alert_core::audit::LOG_ID_FILE;
use alert_runtime::seam::Host;
use alert_storage::{
    data_directory::{mark_suspect, replace_file},
    engine::CORRUPT_DATA,
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

/// The node wrote to this log from this time until the next period began.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Period {
    log_id: String,
    /// 0 = since before this list was kept.
    from_ms: u64,
}

/// The list, and the id of the present log.
pub(super) struct History {
    host: Host,
    file: PathBuf,
    id_file: PathBuf,
    known: Mutex<Known>,
}

struct Known {
    periods: Vec<Period>,
    /// Empty while the log has no record.
    log_id: String,
}

impl History {
    /// Reads the list in `file`, and adds the log in `directory` if it has records. Blocks.
    pub fn open(host: &Host, file: PathBuf, directory: &Path, has_records: bool) -> io::Result<Self> {
        let read = |path: &Path| host.files.exists(path).then(|| host.files.read(path)).transpose();
        let periods: Vec<Period> = match read(&file)? {
            Some(bytes) => serde_json::from_slice(&bytes)
                .map_err(|error| io::Error::other(format!("{CORRUPT_DATA} {}: {error}", file.display())))?,
            None => Vec::new(),
        };
        let from_ms = if periods.is_empty() { 0 } else { host.clock.wall_ms() };
        let known = Mutex::new(Known { periods, log_id: String::new() });
        let history = Self { host: host.clone(), file, id_file: directory.join(LOG_ID_FILE), known };
        match read(&history.id_file)? {
            _ if !has_records => {}
            Some(id) => history.add(String::from_utf8_lossy(&id).trim().to_owned(), from_ms)?,
            None => history.begin_log(from_ms)?,
        }
        Ok(history)
    }

    /// Gives the present log a new id. Called before its first record is written. Blocks.
    pub fn begin_log(&self, from_ms: u64) -> io::Result<()> {
        let log_id = self.host.random_hex(16);
        replace_file(&*self.host.files, &self.id_file, log_id.as_bytes())?;
        self.add(log_id, from_ms)
    }

    fn add(&self, log_id: String, from_ms: u64) -> io::Result<()> {
        let mut periods = self.known.lock().periods.clone();
        if periods.last().is_none_or(|last| last.log_id != log_id) {
            if !periods.is_empty() {
                tracing::warn!("the audit directory holds another log than before; check that it is mounted");
            }
            periods.push(Period { log_id: log_id.clone(), from_ms });
            replace_file(&*self.host.files, &self.file, &serde_json::to_vec_pretty(&periods)?).inspect_err(
                |error| {
                    // This is the Raft log's disk, and the node stops before that log can notice the fault.
                    if let (Some(libc::EIO), Some(directory)) = (error.raw_os_error(), self.file.parent()) {
                        mark_suspect(&*self.host.files, directory, &error.to_string());
                    }
                },
            )?;
        }
        *self.known.lock() = Known { periods, log_id };
        Ok(())
    }

    /// The id of the present log; empty while it has no record.
    pub fn log_id(&self) -> String {
        self.known.lock().log_id.clone()
    }

    /// The periods in which the node wrote to another log.
    pub fn gaps(&self) -> Vec<Gap> {
        let Known { periods, log_id } = &*self.known.lock();
        let ends = periods.iter().skip(1).map(|next| next.from_ms).chain([self.host.clock.wall_ms()]);
        let others = periods.iter().zip(ends).filter(|(period, _)| period.log_id != *log_id);
        others.map(|(period, until_ms)| Gap::other_directory(&period.log_id, period.from_ms, until_ms)).collect()
    }
}
