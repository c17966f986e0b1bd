//! `alertd restore`: a new cluster from a backup, after the loss of all nodes. docs/backup.md has the procedure.

use std::{collections::BTreeSet, path::PathBuf};

use alert_backup::SigningKey;
use alert_cluster_config::NodeConfig;
use alert_core::alert::time::iso_text;
use anyhow::{anyhow, ensure};

use super::guard::{self, Members};
use crate::{
    maintenance::{selection::Selection, staging},
    net::Transport,
    seam::Host,
    server::{audit_options, data_directories, raft_options, rocks_engines},
    storage::backup::{self, BackupError, Replay, RestoreOptions},
};

const DRILL_ADVICE: &str = "To test a backup beside a running cluster, pass --drill.";

/// The arguments of `restore`.
#[derive(Default, clap::Args)]
pub struct Restore {
    /// The backup directory. With --identity, a store of encrypted backups: a directory or s3://BUCKET/PREFIX.
    #[arg(long, value_name = "DIRECTORY")]
    pub(super) from: PathBuf,
    #[command(flatten)]
    pub(super) encrypted: staging::Options,
    /// The erasures made since the backup: a newer backup, or a list from 'backup --erasures-only'. May be repeated.
    #[arg(long, value_name = "PATH", required_unless_present_any = ["erased_may_come_back", "identity"])]
    pub(super) erasures: Vec<PathBuf>,
    /// Restore without an erasure list. Data erased after the backup will be served again.
    #[arg(long, conflicts_with = "erasures")]
    pub(super) erased_may_come_back: bool,
    /// Make a separate copy that may run beside the real cluster. It contacts no member and writes to no store.
    #[arg(long)]
    pub(super) drill: bool,
    #[command(flatten)]
    pub(super) members: Members,
}

impl Restore {
    /// Makes the node of `config` a cluster of its own, and says what it holds.
    ///
    /// # Errors
    /// One sentence.
    pub fn run(&self, config: &NodeConfig) -> Result<String, String> {
        if self.drill {
            // It may share the cores with a serving node.
            crate::seam::lower_priority();
        }
        guard::run(async {
            guard::check_user(config)?;
            let options = RestoreOptions {
                directories: data_directories(config),
                audit_directory: audit_options(config).directory,
                node: raft_options(config).node,
                from: self.from.clone(),
                erasures: self.erasures.clone(),
                replay: Replay::default(),
                is_drill: self.drill,
            };
            if self.encrypted.identity.is_empty() {
                self.local(config, options).await
            } else {
                self.stored(config, options).await
            }
        })
    }

    async fn local(&self, config: &NodeConfig, options: RestoreOptions) -> anyhow::Result<String> {
        let is_store = self.from.to_string_lossy().starts_with("s3://") || self.from.join("pieces").is_dir();
        ensure!(
            !is_store,
            "{} is a store of encrypted backups: pass the secret key with --identity",
            self.from.display()
        );
        let nodes = backup::read_manifest(&*Host::real().files, &self.from)?.membership.membership.nodes;
        self.check_members(config, nodes.into_iter().map(|node| (node.id, node.raft_address)).collect()).await?;
        restore(config, &options, false).await
    }

    async fn stored(&self, config: &NodeConfig, mut options: RestoreOptions) -> anyhow::Result<String> {
        let key = SigningKey::derive(&Transport::open(config)?.token_key(&config.node.cluster_id));
        let selection = Selection::read(config, &self.from.to_string_lossy(), &self.encrypted, key).await?;
        self.check_members(config, selection.members().await?).await?;
        if !self.drill {
            selection.check_silence().await.map_err(|error| anyhow!("{error}. {DRILL_ADVICE}"))?;
        }
        let has_erasures = !self.erasures.is_empty();
        let staged =
            staging::stage(config, selection, &self.encrypted, has_erasures, self.erased_may_come_back).await?;
        (options.from, options.replay) = (staged.backup.clone(), staged.replay.clone());
        options.erasures.extend(staged.erasures.iter().cloned());
        Ok(format!("backup {}: {}", staged.id, restore(config, &options, true).await?))
    }

    async fn check_members(&self, config: &NodeConfig, members: BTreeSet<(u64, String)>) -> anyhow::Result<()> {
        let (node_id, mut addresses) = (config.node.id, members.iter().map(|(_, address)| address.clone()));
        if self.drill {
            let own = config.raft_address();
            ensure!(addresses.all(|it| it != own), "{own} is a member's address: give the drill addresses of its own");
        } else {
            self.members
                .ask(config, addresses)
                .await?
                .check_none()
                .map_err(|error| anyhow!("{error}. {DRILL_ADVICE}"))?;
        }
        let highest = members.last().map_or(0, |(id, _)| *id);
        ensure!(members.iter().all(|(id, _)| *id != node_id), BackupError::UsedNode { node_id, highest });
        Ok(())
    }
}

async fn restore(config: &NodeConfig, options: &RestoreOptions, is_temporary: bool) -> anyhow::Result<String> {
    let engines = rocks_engines(config);
    let restored = backup::restore_as(&Host::real(), &engines, options, Default::default(), is_temporary).await?;
    let next = if options.is_drill {
        "and call it with 'alertctl --node'. It is a drill, and cannot become the real cluster".into()
    } else {
        format!("then add others with 'alertctl cluster add'\n{}", guard::loss_advice(restored.loss))
    };
    Ok(format!(
        "cluster '{}' restored as of {}, in epoch {}: {} alerts, {} erased again, {} log entries replayed; start node '{}', {next}",
        config.node.cluster_id,
        iso_text(restored.backup_ms),
        restored.epoch,
        restored.alerts,
        restored.erased_again,
        restored.replayed_entries,
        config.node.name
    ))
}
