//! `alertd rehearse`: restores a store's newest backup and log into a temporary directory, checks it, and deletes it.

use std::{
    fs::{self, File},
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
    time::Instant,
};

use alert_backup::{SigningKey, Store, limits::PIECE_BYTES};
use alert_cluster_config::{Config, NodeConfig, node::BackupSection, tls::read_token_keys};
use alert_core::alert::time::iso_text;
use alert_runtime::seam::{FileSystem, Host, RealFiles, lower_priority};
use alert_storage::{
    Storage,
    backup::{Inspection, RestoreOptions, derived_id},
};
use anyhow::{Context, anyhow};

use super::{
    guard::{self, Problems},
    restore::{options_of, restore_node},
};
use crate::{
    maintenance::{s3_options, selection::Selection, staging},
    server::rocks_engines,
};

/// The name is fixed, so that the next rehearsal removes what a killed one left.
const DIRECTORY: &str = "alertd-rehearsal.tmp";

/// The arguments of `rehearse`.
#[derive(clap::Args)]
pub struct Rehearse {
    /// The store of encrypted backups: a directory, s3://... or azure://....
    #[arg(long, value_name = "STORE")]
    from: String,
    /// A file with the age secret key of the backups. May be repeated.
    #[arg(long, value_name = "FILE", required = true)]
    identity: Vec<PathBuf>,
    /// A directory on an encrypted disk. It holds the decrypted alerts until the command ends.
    #[arg(long, value_name = "DIRECTORY")]
    work_directory: PathBuf,
    /// The cluster's token key. Without it, signatures are not checked.
    #[arg(long, value_name = "FILE")]
    token_key: Option<PathBuf>,
    /// Go on if the store may lack erasures, as 'restore' does with this option.
    #[arg(long)]
    erased_may_come_back: bool,
    /// The URL of the S3 service.
    #[arg(long, value_name = "URL")]
    s3_endpoint: Option<String>,
    /// The S3 region; default: us-east-1.
    #[arg(long, value_name = "REGION")]
    s3_region: Option<String>,
    /// A file that sets aws_access_key_id and aws_secret_access_key.
    #[arg(long, value_name = "FILE")]
    s3_credentials_file: Option<PathBuf>,
    /// Use the pod's identity, or else the machine's, instead of a file.
    #[arg(long)]
    s3_instance_credentials: bool,
    /// The CAs of the S3 service (PEM); default: those of the operating system.
    #[arg(long, value_name = "FILE")]
    s3_ca_file: Option<PathBuf>,
}

impl Rehearse {
    /// Returns the report. It writes nothing to the store, and calls no node.
    ///
    /// # Errors
    /// Why a restore would fail, or why the decrypted data is still there.
    pub fn run(&self) -> Result<String, String> {
        // It may share the cores with a serving node.
        lower_priority();
        guard::run(async {
            let (parent, root) = (self.work_directory.display(), self.work_directory.join(DIRECTORY));
            let lock = File::open(&self.work_directory).map_err(|error| anyhow!("{parent}: {error}"))?;
            lock.try_lock().map_err(|error| anyhow!("failed to lock {parent} against another rehearsal: {error}"))?;
            let remove = || {
                let failed = |error| anyhow!("failed to delete the decrypted data in {}: {error}", root.display());
                RealFiles.remove_directory(&root).map_err(failed)
            };
            remove()?;
            fs::DirBuilder::new().mode(0o700).create(&root).map_err(|error| anyhow!("{}: {error}", root.display()))?;
            let mut problems = Problems::default();
            let report = problems.note(self.rehearse(&root).await);
            problems.note(remove());
            problems.finish().map(|()| report.unwrap_or_default())
        })
    }

    /// That of a node which has its directories in `root`, and is never started.
    async fn config(&self, root: &Path) -> anyhow::Result<NodeConfig> {
        let mut config = NodeConfig::sample();
        config.backup = BackupSection {
            s3_endpoint: self.s3_endpoint.clone(),
            s3_region: self.s3_region.clone(),
            s3_credentials_file: self.s3_credentials_file.clone(),
            s3_instance_credentials: self.s3_instance_credentials.then_some(true),
            s3_ca_file: self.s3_ca_file.clone(),
            ..Default::default()
        };
        let storage = &mut config.storage;
        [storage.log_directory, storage.state_directory, storage.audit_directory] =
            ["log", "state", "audit"].map(|it| root.join(it));
        let catalogue = Store::open(&self.from, &s3_options(&config.backup))?.catalogue().await?;
        config.node.cluster_id.clone_from(&catalogue.select(None)?.cluster_id);
        Ok(config)
    }

    async fn rehearse(&self, root: &Path) -> anyhow::Result<String> {
        let began = Instant::now();
        let keys = self.token_key.as_deref().map(read_token_keys).transpose()?;
        let key = keys.map(|keys| SigningKey::derive(&keys[0]).accepting(&keys[1..]));
        let (mut config, mut found) = (self.config(root).await?, Vec::new());
        let options = staging::Options {
            identity: self.identity.clone(),
            work_directory: Some(root.into()),
            is_work_directory_temporary: true,
            ..Default::default()
        };
        let selection = Selection::survey(&config, &self.from, &options, key, &mut found).await?;
        Problems(found.iter().map(ToString::to_string).collect()).finish()?;
        let highest_id = selection.members().await?.last().map_or(0, |(id, _)| *id);
        config.node.id = derived_id(config.node.id, highest_id);
        let staged = staging::stage(&config, selection, &options, false, self.erased_may_come_back).await?;
        let download_s = began.elapsed().as_secs_f64();

        let (from, erasures, replay) = (staged.backup.clone(), staged.erasures.clone(), staged.replay.clone());
        let mut options = RestoreOptions { from, erasures, replay, is_drill: true, ..options_of(&config) };
        let (restored, cautions) = restore_node(&config, &mut options, true).await?;
        let (host, engines) = (Host::real(), rocks_engines(&config));
        let storage = Storage::open(&host, &engines, &options.directories)?;
        let total_s = began.elapsed().as_secs_f64();

        let checkpoint = storage.checkpoints.newest().context("the restored state has no snapshot")?;
        Inspection::open(&*engines, checkpoint)?.verify(&*host.files, PIECE_BYTES as usize)?;
        storage.close().await?;
        let signatures = if self.token_key.is_some() { "checked" } else { "NOT CHECKED; pass --token-key" };
        Ok(format!(
            "cluster     {}\n\
             backup      {}, and {} later log entries\n\
             restored    {} alerts, with every write before {}\n\
             state       verified\n\
             signatures  {signatures}\n\
             time        {total_s:.1} s until a node could start, of which {download_s:.1} s to download{cautions}",
            config.node.cluster_id,
            staged.id,
            restored.replayed_entries,
            restored.alerts,
            iso_text(restored.loss.from_ms),
        ))
    }
}
