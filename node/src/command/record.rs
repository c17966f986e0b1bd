//! Puts a command on record in the audit log of its node.

use std::{
    fs, io,
    os::unix::fs::{MetadataExt, lchown},
    path::Path,
};

use alert_cluster_config::NodeConfig;
use alert_core::audit::PROPOSED;
use alert_runtime::seam::Host;
use alert_storage::set_aside::PENDING;

use crate::audit::own;

/// Records the intent, does the work, and records the outcome. A broken audit disk only causes a warning, because these
/// commands rescue data.
pub async fn recorded<T>(
    config: &NodeConfig,
    operation: &'static str,
    detail: String,
    work: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<T> {
    let (host, directory) = (Host::real(), &config.storage.audit_directory);
    let name = ["SUDO_USER", "USER"].into_iter().find_map(|name| std::env::var(name).ok()).unwrap_or_default();
    let user = format!("{} {name}", fs::metadata("/proc/self").map_or("unknown".into(), |it| it.uid().to_string()));
    let entry = own::entry(&host, config, operation, format!("{}, by the user {user}", detail.trim_end()));
    let leave = |outcome| {
        if let Err(error) =
            own::leave(&*host.files, directory, entry.clone(), outcome).and_then(|()| give_to_owner(directory))
        {
            eprintln!("alertd: warning: this command is NOT in the audit log: {}: {error}", directory.display());
        }
    };
    leave(PROPOSED);
    let result = work.await;
    leave(if result.is_ok() { "Ok" } else { "Internal" });
    result
}

/// The command may run as root, and the node as another user.
fn give_to_owner(directory: &Path) -> io::Result<()> {
    let (owner, folder) = (Some(directory.metadata()?.uid()).filter(|it| *it != 0), directory.join(PENDING));
    if !folder.symlink_metadata()?.is_dir() {
        return Err(io::ErrorKind::NotADirectory.into());
    }
    for path in fs::read_dir(&folder)?.flatten().map(|it| it.path()).chain([folder.clone()]) {
        // A running node may have taken it. One that cannot read it logs an error.
        let _ = lchown(path, owner, None);
    }
    Ok(())
}
