//! `alertd restore`: a new cluster from a backup, after the loss of all nodes. docs/recovery.md has the procedure.

use std::{
    collections::BTreeSet,
    fs::{File, TryLockError},
    path::PathBuf,
};

use alert_cluster_config::NodeConfig;
use alert_core::alert::time::iso_text;
use alert_runtime::{
    net::Transport,
    seam::{Host, RealFiles},
};
use alert_storage::{
    backup,
    backup::{BackupError, Replay, RestoreOptions, Restored, derived_id},
    data_directory::check_free,
};
use anyhow::ensure;

use super::{
    guard::{self, Members, Problems},
    record::recorded,
};
use crate::{
    maintenance::{selection::Selection, signing_key, staging},
    server::{audit_options, data_directories, raft_options, rocks_engines},
};

const DRILL_ADVICE: &str =
    "To test a backup, run 'alertd rehearse'. For a copy beside a running cluster, pass --drill.";

/// The arguments of `restore`.
#[derive(Default, clap::Args)]
pub struct Restore {
    /// The backup directory. With --identity, a store of encrypted backups: a directory, s3://... or azure://....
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
    #[command(flatten)]
    pub(super) choices: backup::Choices,
    /// Make a separate copy that may run beside the real cluster. It calls no member, partner or store.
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
            alert_runtime::seam::lower_priority();
        }
        guard::run(async {
            let audit_lock = File::open(&config.storage.audit_directory).ok();
            let (selection, members) = self.check(config, audit_lock.as_ref()).await?;
            let mut options = RestoreOptions {
                from: self.from.clone(),
                erasures: self.erasures.clone(),
                is_drill: self.drill,
                ..options_of(config)
            };
            if let Some((highest, _)) = members.last().filter(|_| members.iter().any(|(id, _)| *id == config.node.id)) {
                options.directories.node_id = derived_id(config.node.id, *highest);
            }
            let Some(selection) = selection else { return self.recorded(config, options, "").await };
            let has_erasures = !self.erasures.is_empty();
            let staged =
                staging::stage(config, selection, &self.encrypted, has_erasures, self.erased_may_come_back).await?;
            (options.from, options.replay) =
                (staged.backup.clone(), Replay { choices: self.choices.clone(), ..staged.replay.clone() });
            options.erasures.extend(staged.erasures.iter().cloned());
            Ok(format!("backup {}: {}", staged.id, self.recorded(config, options, &staged.id).await?))
        })
    }

    /// `id` is that of a backup in a store, or empty.
    async fn recorded(&self, config: &NodeConfig, options: RestoreOptions, id: &str) -> anyhow::Result<String> {
        let operation = if self.drill { "restore-drill" } else { "restore" };
        recorded(
            config,
            operation,
            format!("from {} {id}", self.from.display()),
            restore(config, options, !id.is_empty()),
        )
        .await
    }

    /// Reports everything that is wrong and can be found before the download. Returns the chosen backup of a store, and
    /// the ids and Raft addresses of the members.
    async fn check(
        &self,
        config: &NodeConfig,
        audit_lock: Option<&File>,
    ) -> anyhow::Result<(Option<Selection>, BTreeSet<(u64, String)>)> {
        let (mut problems, storage, mut selection) = (Problems::default(), &config.storage, None);
        problems.note(guard::check_user(config));
        for directory in [&storage.log_directory, &storage.state_directory] {
            problems.note(check_free(&RealFiles, directory));
        }
        problems.note(crate::server::disks(config).check_audit_for_restore(&RealFiles, self.drill));
        if let Some(Err(TryLockError::WouldBlock)) = audit_lock.map(File::try_lock) {
            problems.0.push(format!("another process is using {}: stop it first", storage.audit_directory.display()));
        }
        if !self.choices.reopen.is_empty() && self.encrypted.until.is_none() && self.encrypted.backup.is_none() {
            problems.0.push("--reopen skips only commands after a chosen point: pass --until or --backup".into());
        }
        let members = if self.encrypted.identity.is_empty() {
            problems.note(self.local_members(config))
        } else {
            problems.note(staging::staging_directory(config, &self.encrypted));
            let key = problems.note(Transport::open(config)).map(|it| signing_key(&it, &config.node.cluster_id));
            let (location, mut found) = (self.from.to_string_lossy(), Vec::new());
            selection = problems.note(Selection::survey(config, &location, &self.encrypted, key, &mut found).await);
            problems.0.extend(found.iter().map(ToString::to_string));
            match &selection {
                Some(selection) => problems.note(selection.members().await),
                None => None,
            }
        };
        let (members, advise) = (members.unwrap_or_default(), |error: String| format!("{error}. {DRILL_ADVICE}"));
        let (own, mut addresses) = (config.raft_address(), members.iter().map(|(_, address)| address.clone()));
        if self.drill {
            problems.0.extend(
                addresses
                    .any(|it| it == own)
                    .then(|| format!("{own} is a member's address: give the drill addresses of its own")),
            );
        } else {
            let running = problems.note(self.members.ask(config, addresses).await).map_or(Ok(()), |it| it.check_none());
            if let (Some(()), Some(selection)) = (problems.note(running.map_err(advise)), &selection) {
                problems.note(selection.check_silence().await.map_err(|error| advise(error.to_string())));
            }
        }
        if let Some(selection) = selection.as_ref().filter(|_| self.erasures.is_empty() && !self.erased_may_come_back) {
            problems.note(selection.check_erasures());
        }
        problems.finish().map(|()| (selection, members))
    }

    fn local_members(&self, config: &NodeConfig) -> anyhow::Result<BTreeSet<(u64, String)>> {
        let is_store = self.from.to_string_lossy().contains("://") || self.from.join("pieces").is_dir();
        ensure!(
            !is_store,
            "{} is a store of encrypted backups: pass the secret key with --identity",
            self.from.display()
        );
        let manifest = backup::read_manifest(&RealFiles, &self.from)?;
        manifest.check_origin(&config.node.cluster_id, Default::default())?;
        Ok(manifest.membership.membership.nodes.into_iter().map(|node| (node.id, node.raft_address)).collect())
    }
}

/// For the node of `config`, and no backup yet.
pub(super) fn options_of(config: &NodeConfig) -> RestoreOptions {
    RestoreOptions {
        directories: data_directories(config),
        audit_directory: audit_options(config).directory,
        node: raft_options(config).node,
        from: PathBuf::new(),
        erasures: Vec::new(),
        replay: Replay::default(),
        is_drill: false,
    }
}

/// Also returns the report on the later log. `options` gets an unused node id if it needs one.
pub(super) async fn restore_node(
    config: &NodeConfig,
    options: &mut RestoreOptions,
    is_temporary: bool,
) -> Result<(Restored, String), BackupError> {
    let (host, engines) = (Host::real(), rocks_engines(config));
    loop {
        match backup::restore_as(&host, &engines, options, Default::default(), is_temporary).await {
            // Only the decrypted data names the members that were removed.
            Err(BackupError::UsedNode { node_id, highest }) if derived_id(node_id, highest) > highest => {
                options.directories.node_id = derived_id(node_id, highest);
            }
            result => return result,
        }
    }
}

async fn restore(config: &NodeConfig, mut options: RestoreOptions, is_temporary: bool) -> anyhow::Result<String> {
    let (restored, report) = restore_node(config, &mut options, is_temporary).await?;
    let next = if options.is_drill {
        "and call it with 'alertctl --node'. It is a drill, and cannot become the real cluster".into()
    } else {
        format!(
            "then add others with 'alertctl cluster add', unless they rejoin\n{}",
            guard::loss_advice(restored.loss)
        )
    };
    Ok(format!(
        "cluster '{}' restored as of {}, in epoch {}: {} alerts, {} erased again, {} log entries replayed; start node '{}', {next}{report}",
        config.node.cluster_id,
        iso_text(restored.backup_ms),
        restored.epoch,
        restored.alerts,
        restored.erased_again,
        restored.replayed_entries,
        config.node.name
    ))
}
