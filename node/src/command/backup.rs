//! `alertd backup`: an unencrypted backup on a node's machine. docs/backup.md gives the procedure.

use std::path::{Path, PathBuf};

use alert_cluster_config::NodeConfig;
use alert_core::alert::time::iso_text;
use alert_runtime::seam::Host;
use alert_storage::{
    Stopped, backup,
    backup::{BackupError, Taken},
    data_directory::DirectoryOptions,
    engine::EngineError,
};

use super::{guard, restore::Restore};
use crate::{
    maintenance::staging,
    server::{data_directories, rocks_engines},
};

/// Copies the newest snapshot of a running node, or everything that a stopped one holds, to the directory `to`. With
/// `erasures_only` it writes just the erasure list to the file `to`. Says in one sentence what that holds.
///
/// # Errors
/// One sentence.
pub fn back_up(config: &NodeConfig, to: &Path, erasures_only: bool) -> Result<String, String> {
    let (host, node) = (Host::real(), data_directories(config));
    let engines = rocks_engines(config);
    let take = if erasures_only { backup::take_erasures } else { backup::take };
    let take =
        |node: &DirectoryOptions| take(&*host.files, &*engines, node, to).map(|it| summary(it, to, erasures_only));
    let copy = async {
        if matches!(engines.lock(&node.log.join("log")), Err(EngineError::InUse(_))) {
            eprintln!("alertd: the node is running, so writes after its last snapshot are not included");
            return Ok(take(&node)?);
        }
        let stopped = Stopped::open(&host, &engines, &node)?;
        let copy = DirectoryOptions {
            state: to.components().collect::<PathBuf>().with_added_extension("alertd-tmp"),
            ..node.clone()
        };
        let salvaged = backup::salvage(&stopped, &copy.state).await.map(|log_problem| (take(&copy), log_problem));
        host.files.remove_directory(&copy.state)?;
        match salvaged? {
            (said, None) => Ok(said?),
            (said, Some(problem)) => anyhow::bail!("{}; later writes may be missing from it: {problem}", said?),
        }
    };
    guard::run(async {
        anyhow::ensure!(!to.exists(), BackupError::Exists(to.into()));
        if erasures_only {
            copy.await
        } else {
            super::record::recorded(config, "plaintext-backup", format!("to {}", to.display()), copy).await
        }
    })
}

fn summary(taken: Taken, to: &Path, erasures_only: bool) -> String {
    let (at, erasures) = (iso_text(taken.at_ms), taken.erasures);
    if erasures_only {
        return format!("{}: {erasures} erasures, complete up to {at}", to.display());
    }
    format!(
        "{}: state as of {at}, revision {}, log index {}, {} alerts, {erasures} erasures, {} bytes",
        to.display(),
        taken.revision,
        taken.log_index,
        taken.alerts,
        taken.size_bytes
    )
}

/// Like [`restore`], from an encrypted backup in the store `from`. The erasure lists of newer backups are applied too.
///
/// # Errors
/// One sentence.
pub fn restore_encrypted(
    config: &NodeConfig,
    from: &Path,
    options: &staging::Options,
    erasures: Vec<PathBuf>,
    erased_may_come_back: bool,
) -> Result<String, String> {
    Restore { from: from.into(), encrypted: options.clone(), erasures, erased_may_come_back, ..Restore::default() }
        .run(config)
}

/// Makes a new cluster of the node of `config` alone out of the backup `from`, without what `erasures` know to be erased
/// since; and tells in one sentence what it begins with.
///
/// # Errors
/// One sentence.
pub fn restore(config: &NodeConfig, from: PathBuf, erasures: Vec<PathBuf>) -> Result<String, String> {
    Restore { from, erasures, ..Restore::default() }.run(config)
}
