//! Moves a node's data out of the way, into `set-aside/TIME` within each of its directories. All functions block.
//!
//! The `SUSPECT` mark is written first and moved last. So no node starts on half of its data, and an interrupted move
//! is repeated.

use std::{
    io,
    path::{Path, PathBuf},
};

use alert_audit::OPEN_ENDED;
use alert_cluster_config::identity::{certifies, first_id};
use alert_core::{mutants::Mutant, state::family::LAYOUT_VERSION};
use alert_runtime::seam::{FileSystem, Host};

use super::data_directory::{
    CRL_VERSIONS, DataDirectory, DirectoryError, DirectoryOptions, IDENTITY, LOST_AND_FOUND, PROVIDER_KEYS, SUSPECT,
    check_free, make_directory, read_identity, replace_file, suspect_reason, write_identity,
};

pub const FOLDER: &str = "set-aside";
/// In the audit directory: records that are not yet in the log.
pub const PENDING: &str = "pending-records";
/// The entries that are never moved.
pub(super) const STAYING: [&str; 5] = [FOLDER, PENDING, LOST_AND_FOUND, CRL_VERSIONS, PROVIDER_KEYS];
/// Erased data may be in a running node's files for 65 hours, and must be gone after 72.
pub const KEPT_MS: u64 = 6 * 3600 * 1000;
/// The mark of a node that has nothing worth keeping.
pub const NO_DATA: &str = "it is empty, and its id was used before";

/// The mark of a disk from before the node's last rejoin.
pub const SUPERSEDED: &str = "the node has since rejoined with another disk";

/// The three directories of a node.
#[derive(Debug, Clone)]
pub struct Disks {
    pub data: DirectoryOptions,
    pub audit: PathBuf,
}

impl Disks {
    /// The Raft id of the data: the configured one, unless the node has rejoined.
    pub fn raft_id(&self, files: &dyn FileSystem) -> u64 {
        let stored = [&self.data.log, &self.data.state]
            .into_iter()
            .find_map(|path| read_identity(files, path, LAYOUT_VERSION).ok()?);
        stored
            .map(|it| it.node_id)
            .filter(|id| certifies(first_id(self.data.node_id), *id))
            .unwrap_or(self.data.node_id)
    }

    /// False if a directory belongs to another node, cluster or release: a mistake that no rejoin may cover up.
    pub fn are_own(&self, files: &dyn FileSystem) -> bool {
        [&self.data.log, &self.data.state, &self.audit].into_iter().all(|path| {
            match read_identity(files, path, LAYOUT_VERSION) {
                Ok(found) => found.is_none_or(|it| {
                    it.cluster_id == self.data.cluster_id && certifies(first_id(self.data.node_id), it.node_id)
                }),
                // A corrupt identity file is damage, but one that may not be read is not.
                Err(error) => {
                    matches!(error, DirectoryError::Unreadable { .. }) && files.read(&path.join(IDENTITY)).is_ok()
                }
            }
        })
    }

    /// True if neither the log nor the state has an identity.
    pub fn are_unclaimed(&self, files: &dyn FileSystem) -> bool {
        [&self.data.log, &self.data.state].into_iter().all(|path| !files.exists(&path.join(IDENTITY)))
    }

    /// Why the node must not start with this data.
    pub fn condemned(&self, files: &dyn FileSystem) -> Option<String> {
        suspect_reason(files, &self.data.log)
    }

    /// Keeps the node from ever starting with this data again.
    pub fn condemn(&self, files: &dyn FileSystem, reason: &str) -> io::Result<()> {
        replace_file(files, &self.data.log.join(SUSPECT), reason.as_bytes())
    }

    /// Sets all data aside, and gives the empty directories a new identity. The node must not be running.
    pub fn renew(&self, host: &Host, reason: &str, node_id: u64) -> io::Result<()> {
        let (files, name) = (&*host.files, host.clock.wall_ms().to_string());
        let former = read_identity(files, &self.data.log, LAYOUT_VERSION).ok().flatten();
        self.condemn(files, reason)?;
        if is_rollback(reason) {
            replace_file(files, &self.audit.join(OPEN_ENDED), b"")?;
        }
        for directory in [&self.audit, &self.data.state, &self.data.log] {
            let folder = directory.join(FOLDER).join(&name);
            move_all(files, directory, &folder)?;
            let is_evidence =
                *directory == self.audit && files.list(&folder)?.iter().any(|file| !file.path.ends_with(IDENTITY));
            if reason == NO_DATA && !is_evidence {
                files.remove_directory(&folder)?;
            }
        }
        if let Some(former) = former.filter(|_| Mutant::RejoinKeepsIdentity.is_planted()) {
            return write_identity(files, &self.data.log, &former).map_err(io::Error::other);
        }
        DataDirectory::open(host, &DirectoryOptions { node_id, ..self.data.clone() })
            .map(drop)
            .map_err(io::Error::other)
    }

    /// Fails unless a restore may use the audit directory. Returns true if it has this node's former log. A drill never
    /// takes that, because its node may be running.
    pub fn check_audit_for_restore(&self, files: &dyn FileSystem, is_drill: bool) -> Result<bool, DirectoryError> {
        if files.list(&self.audit).is_ok_and(|all| all.iter().all(|it| STAYING.contains(&it.name()))) {
            return Ok(false);
        }
        if !is_drill && files.exists(&self.audit.join(IDENTITY)) && self.are_own(files) {
            return Ok(true);
        }
        check_free(files, &self.audit).map(|()| false)
    }

    /// Sets only the audit log aside.
    pub(crate) fn set_audit_aside(&self, host: &Host) -> io::Result<()> {
        move_all(&*host.files, &self.audit, &self.audit.join(FOLDER).join(host.clock.wall_ms().to_string()))
    }

    /// Deletes the logs and states that were set aside [`KEPT_MS`] ago. Audit logs stay. Returns the time
    /// of the newest complete move that is left.
    pub fn expire(&self, host: &Host) -> io::Result<Option<u64>> {
        let (files, mut newest) = (&*host.files, None);
        for directory in [&self.data.state, &self.data.log].into_iter().filter(|it| files.exists(&it.join(FOLDER))) {
            for folder in files.list(&directory.join(FOLDER))? {
                let Ok(at_ms) = folder.name().parse::<u64>() else { continue };
                if at_ms.abs_diff(host.clock.wall_ms()) >= KEPT_MS {
                    files.remove_directory(&folder.path)?;
                    tracing::info!(path = %folder.path.display(), "deleted data that was set aside");
                } else if *directory == self.data.log {
                    newest = newest
                        .max(suspect_reason(files, &folder.path).filter(|reason| reason != NO_DATA).map(|_| at_ms));
                }
            }
        }
        Ok(newest)
    }
}

fn move_all(files: &dyn FileSystem, from: &Path, to: &Path) -> io::Result<()> {
    make_directory(files, to)?;
    let listed =
        files.list(from)?.into_iter().map(|it| it.path).filter(|it| !STAYING.iter().any(|name| it.ends_with(name)));
    let (mark, data): (Vec<_>, Vec<_>) = listed.partition(|path| path.ends_with(SUSPECT));
    for paths in [data, mark] {
        paths.iter().try_for_each(|path| files.rename(path, &to.join(path.file_name().unwrap_or_default())))?;
        files.sync_directory(to)?;
        files.sync_directory(from)?;
    }
    Ok(())
}

/// The mark holds only text, also that of earlier releases.
fn is_rollback(reason: &str) -> bool {
    reason.contains("rolled back") || reason == SUPERSEDED
}
