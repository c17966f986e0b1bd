//! Checks ports, directories and resource limits before a node opens anything. Operating system errors give a cause but
//! no remedy, so these errors add one.

use std::{
    io::{self, ErrorKind},
    net::SocketAddr,
    path::PathBuf,
};

use alert_cluster_config::{NodeConfig, node::StorageSection};
use alert_runtime::{ops::resources, seam::FileSystem};
use alert_storage::data_directory::make_directory;
use thiserror::Error;

/// File descriptors that a node needs beside its clients' connections: data files, handshakes and peers.
const OTHER_FILES: u64 = 2048;
/// Memory that a node needs beside the block cache and the write buffers, in MiB.
const OTHER_MEMORY_MIB: u64 = 256;

/// Why the machine does not let a node start. Each is one sentence that names the key of the configuration.
#[derive(Debug, Error)]
pub enum Obstacle {
    #[error("cannot listen on {address} (listen.{field}): {}", of_address(error))]
    Listen { field: &'static str, address: SocketAddr, error: io::Error },
    #[error("cannot write to {} (storage.{field}): {}", path.display(), of_path(error))]
    Directory { field: &'static str, path: PathBuf, error: io::Error },
}

/// Makes the directories that are not there, and writes to each. All of them before any is used: a node that cannot
/// keep its audit log shall not first join its cluster. Blocks.
///
/// # Errors
/// The first that cannot be written.
pub fn check_directories(files: &dyn FileSystem, storage: &StorageSection) -> Result<(), Obstacle> {
    let directories = [
        ("log_directory", &storage.log_directory),
        ("state_directory", &storage.state_directory),
        ("audit_directory", &storage.audit_directory),
    ];
    for (field, path) in directories {
        make_directory(files, path).map_err(|error| Obstacle::Directory { field, path: path.clone(), error })?;
    }
    Ok(())
}

/// Compares devices, because systemd's sandbox makes a mount point of every writable directory.
#[cfg(feature = "rocksdb")]
pub(crate) fn check_mount(path: &std::path::Path) -> Result<(), String> {
    use std::os::unix::fs::MetadataExt;
    let problem = match path.metadata().and_then(|it| Ok(it.dev() != path.join("..").metadata()?.dev())) {
        Ok(true) => return Ok(()),
        Ok(false) => "no file system is mounted there".to_owned(),
        Err(error) => error.to_string(),
    };
    Err(format!("{} (--require-mounts): {problem}; mount the node's disk, or a new one if it is lost", path.display()))
}

/// The operating system's limits that this configuration can reach, each with its remedy. They are warnings, because a
/// small store may never reach them.
pub fn limit_warnings(config: &NodeConfig) -> Vec<String> {
    let mut warnings = Vec::new();
    let files = config.limits.connections_max + OTHER_FILES;
    if let Some(max) = resources::open_files_max().filter(|max| *max < files) {
        warnings.push(format!(
            "the process may open {max} files, but needs up to {files}; raise the limit (LimitNOFILE, ulimit -n) or \
             lower limits.connections_max"
        ));
    }
    let memory_mib = config.storage.block_cache_mib + config.storage.write_buffer_mib + OTHER_MEMORY_MIB;
    if let Some(max_mib) = resources::memory_bytes_max().map(|bytes| bytes >> 20).filter(|max| *max < memory_mib) {
        warnings.push(format!(
            "the process can get {max_mib} MiB of memory, but needs {memory_mib} MiB once its cache is full; add \
             memory or lower storage.block_cache_mib"
        ));
    }
    if let Some(bytes) = resources::file_bytes_max() {
        warnings.push(format!(
            "the node stops when a file reaches {bytes} bytes; remove the file size limit (LimitFSIZE, ulimit -f)"
        ));
    }
    warnings
}

fn of_address(error: &io::Error) -> String {
    match error.kind() {
        ErrorKind::AddrInUse => "the address is already in use; check whether this node is already running".to_owned(),
        ErrorKind::AddrNotAvailable => "this machine has no such address".to_owned(),
        ErrorKind::PermissionDenied => "permission denied; ports below 1024 need root".to_owned(),
        _ => error.to_string(),
    }
}

fn of_path(error: &io::Error) -> String {
    match error.kind() {
        ErrorKind::AlreadyExists | ErrorKind::NotADirectory => {
            "a file exists where a directory is needed; move it, or configure another directory".to_owned()
        }
        ErrorKind::PermissionDenied => {
            "permission denied; create the directory and make the user that runs alertd its owner".to_owned()
        }
        ErrorKind::ReadOnlyFilesystem => {
            "the file system is read-only; mount it read-write, or add it to ReadWritePaths in the systemd unit"
                .to_owned()
        }
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded => "no space is left".to_owned(),
        _ => error.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use alert_runtime::seam::Host;

    use super::*;

    #[test]
    fn a_file_in_the_place_of_a_directory_is_named_with_its_key() {
        let root = tempfile::tempdir().unwrap();
        let storage = StorageSection {
            log_directory: root.path().join("log"),
            state_directory: root.path().join("state"),
            audit_directory: root.path().join("file"),
            ..StorageSection::default()
        };
        std::fs::write(&storage.audit_directory, "").unwrap();
        let refused = check_directories(&*Host::real().files, &storage).unwrap_err().to_string();
        let begins =
            format!("cannot write to {} (storage.audit_directory): a file exists", root.path().join("file").display());
        assert!(refused.starts_with(&begins), "{refused}");

        std::fs::remove_file(&storage.audit_directory).unwrap();
        check_directories(&*Host::real().files, &storage).unwrap();
        assert_eq!(std::fs::read_dir(&storage.audit_directory).unwrap().count(), 0, "nothing is left of the try");
    }

    #[test]
    fn an_address_in_use_is_told_in_words() {
        let error = io::Error::from(ErrorKind::AddrInUse);
        let refused = Obstacle::Listen { field: "raft", address: ([127, 0, 0, 1], 7101).into(), error }.to_string();
        assert_eq!(
            refused,
            "cannot listen on 127.0.0.1:7101 (listen.raft): the address is already in use; check whether this node is \
             already running"
        );
    }
}
