//! The identity of a data directory.
//!
//! A node has a log directory and a state directory, which may be on separate disks. Both carry the same identity,
//! generated once: cluster, node, layout and a random *incarnation*. Peers compare the incarnation with the membership,
//! so a wiped or replaced disk cannot vote under the old id. A directory of another cluster or node, or of a newer
//! layout, is rejected. So is a log without its state, or a state without its log.
//!
//! The audit directory carries the identity too. It may be emptied at any time, which starts a new audit log.
//! Audit queries then report the earlier period as missing.
//!
//! A `SUSPECT` file in a directory records why the node must not start with it again: a failed fsync, or a rolled-back
//! disk on this node or another.

use std::{
    io,
    path::{Path, PathBuf},
};

use alert_core::{mutants::Mutant, state::family::LAYOUT_VERSION};
use alert_runtime::seam::{FileSystem, Host};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    layout::{LayoutError, check_layout},
    types::NodeId,
};

pub const IDENTITY: &str = "identity.json";
/// Beside the Raft log. It is not tied to an identity, so it outlasts a rejoin.
pub const CRL_VERSIONS: &str = "crl-versions.json";
/// Beside the Raft log: the public keys of the officers' sign-in providers. It outlasts a rejoin too.
pub const PROVIDER_KEYS: &str = "provider-keys.json";
pub const RESTORING: &str = "RESTORING";
pub(super) const SUSPECT: &str = "SUSPECT";
/// A file system's own, at its root.
pub(super) const LOST_AND_FOUND: &str = "lost+found";

/// What to do with a node whose disk cannot be believed. Never: repair and go on, which could make it vote twice.
pub const WAY_OUT: &str = "remove this node from the cluster and add it again, with empty directories, under a new id";

/// Who a directory belongs to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Identity {
    pub layout_version: u32,
    pub cluster_id: String,
    pub node_id: NodeId,
    /// 32 hexadecimal digits, random, minted with the directory.
    pub incarnation: String,
}

impl Identity {
    /// The layouts may differ: an upgrade rewrites the directories one at a time, and never the audit directory.
    fn is_same_node(&self, other: &Self) -> bool {
        *self == Self { layout_version: self.layout_version, ..other.clone() }
    }
}

/// Where a node keeps its data, and who it is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DirectoryOptions {
    /// Of the Raft log.
    pub log: PathBuf,
    /// Of the state. May be on another disk.
    pub state: PathBuf,
    pub cluster_id: String,
    pub node_id: NodeId,
}

/// Why a directory is refused. Each is one sentence that says what to do.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum DirectoryError {
    #[error("{} belongs to cluster '{found}', but the configuration says '{wanted}'", path.display())]
    OtherCluster { path: PathBuf, found: String, wanted: String },
    #[error("{} belongs to node {found}, but the configuration says {wanted}", path.display())]
    OtherNode { path: PathBuf, found: NodeId, wanted: NodeId },
    #[error("{} {error}", path.display())]
    OtherLayout { path: PathBuf, error: LayoutError },
    #[error("{} and {} belong to different incarnations of the node: {WAY_OUT}", log.display(), state.display())]
    Mixed { log: PathBuf, state: PathBuf },
    #[error(
        "{} holds this node's data, but {} is empty: one of the two was lost; {WAY_OUT}",
        kept.display(), lost.display()
    )]
    Half { kept: PathBuf, lost: PathBuf },
    #[error(
        "{} contains files but no node identity: it is not a data directory of this store, or a restore into it was \
         interrupted",
        .0.display()
    )]
    Foreign(PathBuf),
    #[error("{} is not empty: a restore needs empty directories; move its contents elsewhere", .0.display())]
    NotEmpty(PathBuf),
    #[error(
        "{} is the audit directory of another node, or of this node before its data was lost (see its {IDENTITY} \
         file): keep it as evidence, and start the node with its own or an empty one",
        .0.display()
    )]
    OtherAudit(PathBuf),
    #[error("{}: {reason}", path.display())]
    Unreadable { path: PathBuf, reason: String },
    #[error("cannot write to {}: {reason}", path.display())]
    NotWritable { path: PathBuf, reason: String },
    #[error("the disk of {} is suspect ({reason}): {WAY_OUT}", path.display())]
    Suspect { path: PathBuf, reason: String },
}

/// A node's directories, checked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DataDirectory {
    identity: Identity,
    log: PathBuf,
    state: PathBuf,
}

impl DataDirectory {
    /// Checks the directories, or mints their identity when both are new. Blocks.
    pub fn open(host: &Host, options: &DirectoryOptions) -> Result<Self, DirectoryError> {
        Self::open_as(host, options, LAYOUT_VERSION)
    }

    /// The same for a release that writes `layout`.
    pub(super) fn open_as(host: &Host, options: &DirectoryOptions, layout: u32) -> Result<Self, DirectoryError> {
        let files = &*host.files;
        for path in [&options.log, &options.state] {
            make_writable(files, path)?;
        }
        let log = read_identity(files, &options.log, layout)?;
        let state = read_identity(files, &options.state, layout)?;
        let identity = match (log, state) {
            (Some(log), Some(state)) if log.is_same_node(&state) => {
                Identity { layout_version: log.layout_version.min(state.layout_version), ..log }
            }
            (Some(_), Some(_)) => {
                return Err(DirectoryError::Mixed { log: options.log.clone(), state: options.state.clone() });
            }
            // Stopped between the two files: nothing but one identity was ever written.
            (Some(identity), None) => finish(files, identity, &options.log, &options.state)?,
            (None, Some(identity)) => finish(files, identity, &options.state, &options.log)?,
            (None, None) => mint(host, options, layout)?,
        };
        check(&identity, options)?;
        let directory = Self { identity, log: options.log.clone(), state: options.state.clone() };
        directory.check_trusted(files).map(|()| directory)
    }

    /// Fails if a directory is marked as suspect.
    pub(super) fn check_trusted(&self, files: &dyn FileSystem) -> Result<(), DirectoryError> {
        for path in [&self.log, &self.state] {
            if let Some(reason) = suspect_reason(files, path) {
                return Err(DirectoryError::Suspect { path: path.clone(), reason });
            }
        }
        Ok(())
    }

    /// Reads the identity of a node's directories, of which one may be lost. Writes nothing. Blocks.
    pub(super) fn inspect(files: &dyn FileSystem, options: &DirectoryOptions) -> Result<Self, DirectoryError> {
        let (log, state) = (options.log.clone(), options.state.clone());
        let identity =
            match (read_identity(files, &log, LAYOUT_VERSION)?, read_identity(files, &state, LAYOUT_VERSION)?) {
                (Some(one), Some(other)) if !one.is_same_node(&other) => {
                    return Err(DirectoryError::Mixed { log, state });
                }
                (Some(identity), _) | (_, Some(identity)) => identity,
                (None, None) => {
                    return Err(DirectoryError::Unreadable { path: log, reason: "it holds no data".into() });
                }
            };
        check(&identity, options).map(|()| Self { identity, log, state })
    }

    /// The same node with its state in another place.
    pub(super) fn with_state_root(&self, state: PathBuf) -> Self {
        Self { state, ..self.clone() }
    }

    /// Empty directories with a new identity, which is written last, by [`DataDirectory::claim`]: no node starts on what
    /// a restore left half-way. Blocks.
    pub fn for_restore(host: &Host, options: &DirectoryOptions, layout: u32) -> Result<Self, DirectoryError> {
        for path in [&options.log, &options.state] {
            check_free(&*host.files, path)?;
        }
        for path in [&options.log, &options.state] {
            make_writable(&*host.files, path)?;
            clear_for_restore(&*host.files, path).map_err(unreadable(path))?;
        }
        let identity = new_identity(host, options, layout);
        Ok(Self { identity, log: options.log.clone(), state: options.state.clone() })
    }

    /// Writes the identity: from now on a node may start here. Blocks.
    pub fn claim(&self, files: &dyn FileSystem) -> Result<(), DirectoryError> {
        write_identity(files, &self.log, &self.identity)?;
        write_identity(files, &self.state, &self.identity)?;
        let mut markers =
            [&self.log, &self.state].map(|it| it.join(RESTORING)).into_iter().filter(|it| files.exists(it));
        markers.try_for_each(|marker| files.remove_file(&marker).map_err(unreadable(&marker)))
    }

    /// Records the newer `layout` before a migration starts, so that older releases refuse the directories. Blocks.
    pub(super) fn raise_layout(&mut self, files: &dyn FileSystem, layout: u32) -> Result<(), DirectoryError> {
        if self.identity.layout_version == layout {
            return Ok(());
        }
        self.identity.layout_version = layout;
        self.claim(files)
    }

    /// Takes a directory for this node's audit log: its own, or one that is nobody's yet. Blocks.
    pub fn claim_audit(&self, files: &dyn FileSystem, path: &Path) -> Result<(), DirectoryError> {
        make_writable(files, path)?;
        match read_identity(files, path, self.identity.layout_version) {
            Ok(None) => write_identity(files, path, &self.identity),
            Ok(Some(found)) if found.is_same_node(&self.identity) => Ok(()),
            // Data of another layout is not this node's either.
            Ok(Some(_)) | Err(DirectoryError::OtherLayout { .. }) => {
                Err(DirectoryError::OtherAudit(path.to_path_buf()))
            }
            Err(error) => Err(error),
        }
    }

    /// Who it belongs to.
    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    /// The directory that holds the log database and the node's small marker files.
    pub fn log_root(&self) -> &Path {
        &self.log
    }

    /// Where the log database lies.
    pub fn log_database(&self) -> PathBuf {
        self.log.join("log")
    }

    /// Where state databases, checkpoints and files being received lie.
    pub fn state_root(&self) -> &Path {
        &self.state
    }

    /// Marks both directories: their disk failed an fsync. The mark itself may fail to be written (the disk is broken);
    /// then the node is stopped all the same, and only the log says why.
    pub fn mark_suspect(&self, files: &dyn FileSystem, reason: &str) {
        for directory in [&self.log, &self.state] {
            mark_suspect(files, directory, reason);
        }
    }
}

/// Marks one directory, which is enough to keep the node from starting.
pub fn mark_suspect(files: &dyn FileSystem, directory: &Path, reason: &str) {
    let path = directory.join(SUSPECT);
    let marked = files
        .write(&path, reason.as_bytes())
        .and_then(|()| files.sync_file(&path))
        .and_then(|()| files.sync_directory(directory));
    if let Err(error) = marked {
        tracing::error!(path = %path.display(), %error, "cannot mark the directory as suspect");
    }
}

fn check(identity: &Identity, options: &DirectoryOptions) -> Result<(), DirectoryError> {
    let path = options.log.clone();
    if identity.cluster_id != options.cluster_id {
        let (found, wanted) = (identity.cluster_id.clone(), options.cluster_id.clone());
        return Err(DirectoryError::OtherCluster { path, found, wanted });
    }
    if identity.node_id != options.node_id {
        return Err(DirectoryError::OtherNode { path, found: identity.node_id, wanted: options.node_id });
    }
    Ok(())
}

fn make_writable(files: &dyn FileSystem, path: &Path) -> Result<(), DirectoryError> {
    make_directory(files, path)
        .map_err(|error| DirectoryError::NotWritable { path: path.to_path_buf(), reason: error.to_string() })
}

/// Makes a directory, with those above it, unless it is there; durably. Then tries to write to it. Blocks.
pub fn make_directory(files: &dyn FileSystem, path: &Path) -> io::Result<()> {
    let probe = path.join("write-test");
    let mut missing: Vec<&Path> = path.ancestors().take_while(|above| !files.exists(above)).collect();
    // A relative path ends in the empty one, which is the working directory.
    missing.retain(|above| !above.as_os_str().is_empty());
    files
        .create_directories(path)
        .and_then(|()| missing.iter().rev().try_for_each(|made| sync_parent(files, made)))
        .and_then(|()| files.write(&probe, b""))
        .and_then(|()| files.remove_file(&probe))
}

pub(super) fn read_identity(
    files: &dyn FileSystem,
    path: &Path,
    layout: u32,
) -> Result<Option<Identity>, DirectoryError> {
    let file = path.join(IDENTITY);
    if !files.exists(&file) {
        return Ok(None);
    }
    let unreadable = |reason: String| DirectoryError::Unreadable { path: file.clone(), reason };
    let bytes = files.read(&file).map_err(|error| unreadable(error.to_string()))?;
    // The version first: a newer layout may have other fields.
    #[derive(Deserialize)]
    struct Version {
        layout_version: u32,
    }
    let version: Version = serde_json::from_slice(&bytes).map_err(|error| unreadable(error.to_string()))?;
    check_layout(version.layout_version, layout)
        .map_err(|error| DirectoryError::OtherLayout { path: path.to_path_buf(), error })?;
    serde_json::from_slice(&bytes).map(Some).map_err(|error| unreadable(error.to_string()))
}

fn mint(host: &Host, options: &DirectoryOptions, layout: u32) -> Result<Identity, DirectoryError> {
    for path in [&options.log, &options.state] {
        if !holds_nothing_else(&*host.files, path)? {
            return Err(DirectoryError::Foreign(path.clone()));
        }
    }
    let identity = new_identity(host, options, layout);
    write_identity(&*host.files, &options.log, &identity)?;
    write_identity(&*host.files, &options.state, &identity)?;
    Ok(identity)
}

fn new_identity(host: &Host, options: &DirectoryOptions, layout_version: u32) -> Identity {
    Identity {
        layout_version,
        cluster_id: options.cluster_id.clone(),
        node_id: options.node_id,
        incarnation: host.random_hex(16),
    }
}

/// True when a directory holds nothing but what a file system itself puts there.
pub fn is_empty(files: &dyn FileSystem, path: &Path) -> Result<bool, DirectoryError> {
    let found = files.list(path).map_err(unreadable(path))?;
    Ok(found.iter().all(|entry| entry.path.ends_with(LOST_AND_FOUND)))
}

/// Fails unless a restore may use the directory: it is missing, empty, or holds only an unfinished restore.
pub fn check_free(files: &dyn FileSystem, path: &Path) -> Result<(), DirectoryError> {
    let is_unfinished = files.exists(&path.join(RESTORING)) && !files.exists(&path.join(IDENTITY));
    if !files.exists(path) || is_unfinished || is_empty(files, path)? {
        Ok(())
    } else {
        Err(DirectoryError::NotEmpty(path.into()))
    }
}

/// Deletes the files of a failed restore, so that their space counts as free.
#[cfg(feature = "rocksdb")]
pub fn clear_unfinished(files: &dyn FileSystem, path: &Path) -> Result<(), DirectoryError> {
    check_free(files, path)?;
    if files.exists(&path.join(RESTORING)) { clear_for_restore(files, path).map_err(unreadable(path)) } else { Ok(()) }
}

fn clear_for_restore(files: &dyn FileSystem, path: &Path) -> io::Result<()> {
    replace_file(files, &path.join(RESTORING), b"Run 'alertd restore' again.\n")?;
    let mut left =
        files.list(path)?.into_iter().filter(|it| !it.path.ends_with(LOST_AND_FOUND) && !it.path.ends_with(RESTORING));
    left.try_for_each(|it| if it.is_directory { files.remove_directory(&it.path) } else { files.remove_file(&it.path) })
}

fn unreadable(path: &Path) -> impl Fn(io::Error) -> DirectoryError {
    let path = path.to_path_buf();
    move |error| DirectoryError::Unreadable { path: path.clone(), reason: error.to_string() }
}

fn finish(files: &dyn FileSystem, identity: Identity, kept: &Path, empty: &Path) -> Result<Identity, DirectoryError> {
    if !holds_nothing_else(files, kept)? || !holds_nothing_else(files, empty)? {
        return Err(DirectoryError::Half { kept: kept.to_path_buf(), lost: empty.to_path_buf() });
    }
    write_identity(files, empty, &identity)?;
    Ok(identity)
}

/// True when a directory is empty but for an identity. The two directories may lie one inside the other.
fn holds_nothing_else(files: &dyn FileSystem, path: &Path) -> Result<bool, DirectoryError> {
    let own = |name: &str| name.starts_with(IDENTITY) || super::set_aside::STAYING.contains(&name);
    for entry in files.list(path).map_err(unreadable(path))? {
        // First of all: only root may look into a file system's own.
        if own(entry.name()) {
            continue;
        }
        let is_empty_directory = entry.is_directory
            && files.list(&entry.path).map_err(unreadable(path))?.iter().all(|inner| inner.path.ends_with(IDENTITY));
        if !is_empty_directory {
            return Ok(false);
        }
    }
    Ok(true)
}

pub(super) fn write_identity(files: &dyn FileSystem, path: &Path, identity: &Identity) -> Result<(), DirectoryError> {
    let bytes = serde_json::to_vec_pretty(identity).expect("plain values become JSON");
    replace_file(files, &path.join(IDENTITY), &bytes)
        .map_err(|error| DirectoryError::NotWritable { path: path.to_path_buf(), reason: error.to_string() })
}

pub(super) fn suspect_reason(files: &dyn FileSystem, path: &Path) -> Option<String> {
    let file = path.join(SUSPECT);
    files.exists(&file).then(|| match files.read(&file) {
        Ok(reason) => String::from_utf8_lossy(&reason).into_owned(),
        Err(error) => format!("its marker file cannot be read: {error}"),
    })
}

/// Replaces a file durably: after a crash it is the old one or the new one.
pub fn replace_file(files: &dyn FileSystem, path: &Path, bytes: &[u8]) -> io::Result<()> {
    replace_via(files, &path.with_added_extension("new"), path, bytes)?;
    if Mutant::PointerNotSynced.is_planted() {
        return Ok(());
    }
    sync_parent(files, path)
}

/// Replaces a file atomically, through the temporary file `new`. The caller makes it durable with [`sync_parent`].
pub(crate) fn replace_via(files: &dyn FileSystem, new: &Path, path: &Path, bytes: &[u8]) -> io::Result<()> {
    files.write(new, bytes)?;
    files.sync_file(new)?;
    files.rename(new, path)
}

/// Makes the name of a file or directory durable.
pub(crate) fn sync_parent(files: &dyn FileSystem, path: &Path) -> io::Result<()> {
    let parent = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    files.sync_directory(parent.unwrap_or(Path::new(".")))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::checkpoint::tests::BadDisk;

    struct Bench {
        root: tempfile::TempDir,
        host: Host,
    }

    impl Bench {
        fn new() -> Self {
            Self { root: tempfile::tempdir().unwrap(), host: Host::real() }
        }

        fn options(&self) -> DirectoryOptions {
            DirectoryOptions {
                log: self.root.path().join("log"),
                state: self.root.path().join("state"),
                cluster_id: "uk".into(),
                node_id: 1,
            }
        }

        fn open(&self) -> Result<DataDirectory, DirectoryError> {
            DataDirectory::open(&self.host, &self.options())
        }
    }

    #[test]
    fn an_identity_is_minted_once_and_kept() {
        let bench = Bench::new();
        let first = bench.open().unwrap();
        assert_eq!(first.identity().incarnation.len(), 32);
        assert_eq!(bench.open().unwrap(), first);
        assert_ne!(Bench::new().open().unwrap().identity().incarnation, first.identity().incarnation);
    }

    #[test]
    fn a_directory_of_another_cluster_node_or_layout_is_refused() {
        let bench = Bench::new();
        bench.open().unwrap();
        let refused = |change: &dyn Fn(&mut DirectoryOptions)| {
            let mut options = bench.options();
            change(&mut options);
            DataDirectory::open(&bench.host, &options).unwrap_err().to_string()
        };
        let cluster = refused(&|options| options.cluster_id = "fr".into());
        assert!(cluster.ends_with("belongs to cluster 'uk', but the configuration says 'fr'"), "{cluster}");
        let node = refused(&|options| options.node_id = 2);
        assert!(node.ends_with("belongs to node 1, but the configuration says 2"), "{node}");

        let file = bench.options().state.join(IDENTITY);
        let now = format!("\"layout_version\": {LAYOUT_VERSION}");
        let newer = String::from_utf8(bench.host.files.read(&file).unwrap())
            .unwrap()
            .replace(&now, "\"layout_version\": 99, \"more\": true");
        bench.host.files.write(&file, newer.as_bytes()).unwrap();
        let layout = refused(&|_| {});
        assert!(layout.contains("has layout version 99"), "{layout}");
    }

    #[test]
    fn half_a_node_is_refused_with_the_way_out() {
        for lost in ["log", "state"] {
            let bench = Bench::new();
            let directory = bench.open().unwrap();
            for database in [directory.log_database(), directory.state_root().join("db-1")] {
                bench.host.files.create_directories(&database).unwrap();
                bench.host.files.write(&database.join("data"), b"x").unwrap();
            }
            bench.host.files.remove_directory(&bench.root.path().join(lost)).unwrap();
            let error = bench.open().unwrap_err();
            assert!(matches!(error, DirectoryError::Half { .. }), "{error}");
            assert!(error.to_string().ends_with(WAY_OUT), "{error}");
        }
    }

    #[test]
    fn a_mixed_pair_of_disks_is_refused() {
        let bench = Bench::new();
        let other = Bench::new();
        bench.open().unwrap();
        other.open().unwrap();
        let options = DirectoryOptions { state: other.options().state, ..bench.options() };
        let error = DataDirectory::open(&bench.host, &options).unwrap_err();
        assert!(matches!(error, DirectoryError::Mixed { .. }), "{error}");
    }

    #[test]
    fn an_audit_directory_is_taken_when_it_is_the_nodes_own_or_empty() {
        let (bench, other) = (Bench::new(), Bench::new());
        let audit = bench.root.path().join("audit");
        let claim = |bench: &Bench| bench.open().unwrap().claim_audit(&*bench.host.files, &audit);
        // A log without an identity is taken as it is: there were such.
        std::fs::create_dir(&audit).unwrap();
        std::fs::write(audit.join("audit-00000000000000000001.log"), "x").unwrap();
        assert_eq!((claim(&bench), claim(&bench)), (Ok(()), Ok(())));
        // Cluster and id are the same: another node's disk, or this one's from before it lost its data.
        let refused = claim(&other).unwrap_err();
        assert_eq!(refused, DirectoryError::OtherAudit(audit.clone()));
        assert!(refused.to_string().ends_with("start the node with its own or an empty one"), "{refused}");
        std::fs::remove_dir_all(&audit).unwrap();
        assert_eq!(claim(&other), Ok(()));
        assert_eq!(claim(&bench), Err(refused));
    }

    #[test]
    fn a_mint_that_was_interrupted_is_finished() {
        let bench = Bench::new();
        let first = bench.open().unwrap();
        bench.host.files.remove_file(&bench.options().state.join(IDENTITY)).unwrap();
        assert_eq!(bench.open().unwrap(), first);
    }

    #[test]
    fn a_new_disk_is_taken_though_its_own_directory_is_closed() {
        for disk in ["log", "state"] {
            let mut bench = Bench::new();
            let closed = bench.root.path().join(disk).join(LOST_AND_FOUND);
            bench.host.files.create_directories(&closed).unwrap();
            let files = BadDisk::default();
            *files.unreadable.lock() = Some(closed);
            bench.host.files = Arc::new(files);
            bench.open().unwrap();
        }
    }

    #[test]
    fn a_directory_with_strange_files_is_not_taken() {
        let bench = Bench::new();
        bench.host.files.create_directories(&bench.options().state).unwrap();
        bench.host.files.write(&bench.options().state.join("holiday.jpg"), b"x").unwrap();
        assert_eq!(bench.open().unwrap_err(), DirectoryError::Foreign(bench.options().state));
    }

    #[test]
    fn a_path_that_cannot_be_written_is_named() {
        let bench = Bench::new();
        bench.host.files.write(&bench.options().log, b"a file, not a directory").unwrap();
        let error = bench.open().unwrap_err().to_string();
        assert!(error.starts_with("cannot write to ") && error.contains("/log: "), "{error}");
    }

    #[test]
    fn a_suspect_disk_is_refused_with_the_way_out() {
        let bench = Bench::new();
        bench.open().unwrap().mark_suspect(&*bench.host.files, "fsync failed: Input/output error");
        let error = bench.open().unwrap_err().to_string();
        assert!(error.contains("is suspect (fsync failed: Input/output error)"), "{error}");
        assert!(error.ends_with(WAY_OUT), "{error}");
    }
}
