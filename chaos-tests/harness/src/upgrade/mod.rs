//! Upgrades from a released build.
//!
//! * [`rolling`]: `make upgrade-test`
//! * `reversal`: its scenario, which also takes the whole cluster back
//! * [`fixture`]: data that a release wrote, and the check that a later build finds all of it
//! * [`exchange`]: the part of that data that needs a partner state
//! * `access`: the part that needs an officer policy and a second node
//! * `cases`: the part that needs feature version 5, with [`decisions`], `sign_in` and `sites`
//! * `notices`: the hits that need feature version 6
//! * [`runs`], [`trust`]: its import runs and its trust history

mod access;
mod cases;
pub mod decisions;
pub mod exchange;
pub mod fixture;
mod notices;
mod reversal;
pub mod rolling;
pub mod runs;
mod sign_in;
mod sites;
pub mod trust;

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Output},
};

use alert_client::AlertClient;
use anyhow::{Context, ensure};

use crate::process::{Binaries, ClusterBuilder, LocalCluster, NodeProcess};

/// The programs of one build.
pub struct Release {
    directory: PathBuf,
}

impl Release {
    pub fn in_directory(directory: &Path) -> anyhow::Result<Self> {
        Ok(Self { directory: directory.canonicalize().with_context(|| directory.display().to_string())? })
    }

    fn program(&self, name: &str) -> PathBuf {
        self.directory.join(name)
    }

    /// Runs this build's `alertctl` as `client`, in the cluster's directory.
    async fn alertctl(&self, cluster: &LocalCluster, client: &str, arguments: &[&str]) -> anyhow::Result<Output> {
        let mut command = tokio::process::Command::new(self.program("alertctl"));
        command.env("ALERTCTL_CONFIG", cluster.client_config_path(client)?).current_dir(cluster.directory());
        Ok(command.args(arguments).output().await?)
    }

    /// Removes the configuration keys and sections that were added since, which it would refuse.
    fn restrict_config(&self, node: &NodeProcess) -> anyhow::Result<()> {
        let sample = succeed(Command::new(self.program("alert-config")).args(["sample", "node"]).output()?)?;
        let is_known = |line: &&str| match line.split_once(" = ") {
            Some((key, _)) => sample.contains(&format!("{key} = ")),
            None => !line.starts_with('[') || sample.contains(line),
        };
        let is_known_role = |role: &String| sample.contains(role);
        node.configure(|config| config.tls.client_cas.iter_mut().for_each(|ca| ca.roles.retain(is_known_role)))?;
        let text = fs::read_to_string(node.config_path())?;
        fs::write(node.config_path(), text.lines().filter(is_known).collect::<Vec<_>>().join("\n"))?;
        Ok(())
    }

    /// Starts and bootstraps a cluster of this build.
    async fn start(&self, builder: ClusterBuilder) -> anyhow::Result<LocalCluster> {
        let binaries = Binaries { alertd: self.program("alertd") };
        let cluster = builder.development().binaries(binaries).write()?;
        cluster.nodes().iter().try_for_each(|node| self.restrict_config(node))?;
        cluster.start_all()?;
        cluster.wait_all_live().await?;
        cluster.form().await?;
        cluster.wait_all_ready().await?;
        Ok(cluster)
    }
}

/// A client that may write.
fn manager(cluster: &LocalCluster, name: &str) -> anyhow::Result<AlertClient> {
    Ok(cluster.client(name)?.with_defaults(|defaults| defaults.purpose = "alert-management".to_owned()))
}

/// The standard output of a program that must have succeeded.
fn succeed(output: Output) -> anyhow::Result<String> {
    ensure!(output.status.success(), "{}: {}", output.status, String::from_utf8_lossy(&output.stderr));
    Ok(String::from_utf8(output.stdout)?)
}
