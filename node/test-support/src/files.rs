//! Reads and copies the files of a running engine.

use std::path::{Path, PathBuf};

/// The file in a RocksDB directory that records how many writes were synced.
pub const SYNCED_FILE: &str = "SYNCED";

/// Whether any file below `directory` holds `bytes`.
pub fn holds_bytes(directory: &Path, bytes: &[u8]) -> bool {
    // A running engine may remove files meanwhile: what they held is gone.
    std::fs::read_dir(directory).into_iter().flatten().flatten().any(|entry| {
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            return holds_bytes(&entry.path(), bytes);
        }
        let content = std::fs::read(entry.path()).unwrap_or_default();
        content.windows(bytes.len()).any(|window| window == bytes)
    })
}

/// Copies a directory with all below it.
pub fn copy_tree(from: &Path, to: &Path) {
    // A running node may remove files and directories meanwhile.
    let vanished = |error: &std::io::Error| error.kind() == std::io::ErrorKind::NotFound;
    std::fs::create_dir_all(to).unwrap();
    let entries = match std::fs::read_dir(from) {
        Err(error) if vanished(&error) => return,
        entries => entries.unwrap(),
    };
    // The record of synced writes first, so that it is never ahead of the copied write-ahead log.
    let mut entries: Vec<_> = entries.map(Result::unwrap).collect();
    entries.sort_by_key(|entry| entry.file_name() != SYNCED_FILE);
    for entry in entries {
        let target = to.join(entry.file_name());
        if entry.file_type().unwrap().is_dir() {
            copy_tree(&entry.path(), &target);
        } else if let Err(error) = std::fs::copy(entry.path(), &target) {
            assert!(vanished(&error), "{error}");
        }
    }
}

/// The newest file with the write-ahead log of the database in `directory`.
pub fn write_ahead_log(directory: &Path) -> PathBuf {
    let mut found: Vec<_> = std::fs::read_dir(directory)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "log") || path.ends_with("changes"))
        .collect();
    found.sort();
    found.pop().expect("a database has a write-ahead log")
}

/// Ends the test process as `alertd` ends. A worker thread may still be closing a database when the test returns, and
/// would abort the process once the exit handlers have destroyed RocksDB's globals. The newest handler runs first.
#[cfg(target_env = "gnu")]
#[allow(unsafe_code, reason = "the standard library has no exit handlers")]
pub fn skip_exit_handlers() {
    use std::ffi::{c_int, c_void};
    unsafe extern "C" {
        safe fn on_exit(handler: extern "C" fn(c_int, *mut c_void), argument: *mut c_void) -> c_int;
        safe fn _exit(status: c_int) -> !;
    }
    extern "C" fn exit_now(status: c_int, _: *mut c_void) {
        _exit(status)
    }
    on_exit(exit_now, std::ptr::null_mut());
}
