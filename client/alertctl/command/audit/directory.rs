//! Lists, seals and closes an audit directory.

use std::path::{Path, PathBuf};

use alert_audit::{Directory, LogFile, OPEN_ENDED, ROLLED_BACK, RealDisk};

use super::copy::{FETCHED, failure};
use crate::{
    exit::{Exit, Failure},
    output::{Output, say},
};

pub fn list(directory: &Path) -> Result<Vec<LogFile>, Failure> {
    Directory::new(directory)
        .list_archive(&RealDisk)
        .map_err(|error| Failure::usage(format!("{}: {error}", directory.display())))
}

pub fn no_files(directory: &Path) -> Failure {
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

/// `audit close`.
pub fn close(directory: &Path, by: &str, output: Output) -> Result<Exit, Failure> {
    if [ROLLED_BACK, OPEN_ENDED].iter().any(|it| directory.join(it).exists()) {
        return Err(Failure::usage("this log's disk was rolled back, so it may lack records"));
    }
    if directory.join(FETCHED).exists() {
        return Err(Failure::usage(
            "this copy is from a store, and may lack the last records; close the node's own directory",
        ));
    }
    let lock =
        std::fs::File::open(directory).map_err(|error| Failure::usage(format!("{}: {error}", directory.display())))?;
    if matches!(lock.try_lock(), Err(std::fs::TryLockError::WouldBlock)) {
        return Err(Failure::usage("a node is writing to this log; stop it for good first"));
    }
    let now_ms = jiff::Timestamp::now().as_millisecond().unsigned_abs();
    let sequence = alert_audit::close(&RealDisk, directory, by, now_ms).map_err(failure)?;
    say("Queries now take this log as complete. If it was copied before its node stopped, delete its last file again.");
    output
        .value(&serde_json::json!({ "lastSequence": sequence }), || format!("the log ends with record {sequence}"))?;
    Ok(Exit::Ok)
}
