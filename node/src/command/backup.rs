//! `alertd backup` and `alertd restore`: disaster recovery after the loss of all nodes. Both run on a node's machine.
//! docs/backup.md gives the procedure and schedule.

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use alert_cluster_config::NodeConfig;
use alert_core::alert::time::iso_text;

use crate::{
    maintenance::staging,
    seam::Host,
    server::{audit_options, data_directories, raft_options, rocks_settings},
    storage::{
        backup::{self, RestoreOptions},
        engine::{Engines, rocks::RocksEngines},
    },
};

/// Copies the newest snapshot of the node of `config`, which may run, to the directory `to`, or with `erasures_only` its
/// erasure list alone to the file `to`; and tells in one sentence what that holds.
///
/// # Errors
/// One sentence.
pub fn back_up(config: &NodeConfig, to: &Path, erasures_only: bool) -> Result<String, String> {
    let (host, node) = (Host::real(), data_directories(config));
    let engines = RocksEngines::new(rocks_settings(config));
    let take = if erasures_only { backup::take_erasures } else { backup::take };
    let taken = take(&*host.files, &engines, &node, to).map_err(|error| error.to_string())?;
    let (at, erasures) = (iso_text(taken.at_ms), taken.erasures);
    if erasures_only {
        return Ok(format!("{}: {erasures} erasures, complete up to {at}", to.display()));
    }
    Ok(format!(
        "{}: state as of {at}, revision {}, log index {}, {} alerts, {erasures} erasures, {} bytes",
        to.display(),
        taken.revision,
        taken.log_index,
        taken.alerts,
        taken.size_bytes
    ))
}

/// Like [`restore`], from an encrypted backup in the store `from`. The erasure lists of newer backups are applied too.
///
/// # Errors
/// One sentence.
pub fn restore_encrypted(
    config: &NodeConfig,
    from: &Path,
    options: &staging::Options,
    mut erasures: Vec<PathBuf>,
    erased_may_come_back: bool,
) -> Result<String, String> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| format!("failed to start the async runtime: {error}"))?;
    let location = from.to_string_lossy();
    let staging = staging::stage(config, &location, options, !erasures.is_empty(), erased_may_come_back);
    let staged = runtime.block_on(staging).map_err(|error| error.to_string())?;
    erasures.extend(staged.erasures.iter().cloned());
    Ok(format!("backup {}: {}", staged.id, restore(config, staged.backup.clone(), erasures)?))
}

/// Makes a new cluster of the node of `config` alone out of the backup `from`, without what `erasures` know to be erased
/// since; and tells in one sentence what it begins with.
///
/// # Errors
/// One sentence.
pub fn restore(config: &NodeConfig, from: PathBuf, erasures: Vec<PathBuf>) -> Result<String, String> {
    if from.to_string_lossy().starts_with("s3://") || from.join("pieces").is_dir() {
        return Err(format!("{} is a store of encrypted backups: pass the secret key with --identity", from.display()));
    }
    let options = RestoreOptions {
        directories: data_directories(config),
        audit_directory: audit_options(config).directory,
        node: raft_options(config).node,
        from,
        erasures,
    };
    let engines: Arc<dyn Engines> = Arc::new(RocksEngines::new(rocks_settings(config)));
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let runtime = runtime.map_err(|error| format!("failed to start the async runtime: {error}"))?;
    let restored = runtime.block_on(backup::restore(&Host::real(), &engines, &options));
    let restored = restored.map_err(|error| error.to_string())?;
    Ok(format!(
        "cluster '{}' restored as of {}, in epoch {}: {} alerts, {} erased again; start node '{}', then add others with \
         'alertctl cluster add'",
        config.node.cluster_id,
        iso_text(restored.backup_ms),
        restored.epoch,
        restored.alerts,
        restored.erased_again,
        config.node.name
    ))
}
