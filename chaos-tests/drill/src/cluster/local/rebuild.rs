//! Faults that destroy nodes, and the operator's procedures that heal them: replacement and restore.

use std::{ffi::OsStr, fs, sync::Arc};

use alert_cluster_config::identity::first_id;
use alert_harness::process::NodeProcess;
use anyhow::{Context, ensure};

use super::Local;
use crate::plan::Member;

/// The backup store and its secret key, in the cluster's directory.
pub(super) const STORE: &str = "backups";
pub(super) const KEY: &str = "backup.key";

/// Kills nodes and deletes their data.
pub(super) fn destroy(nodes: &[Arc<NodeProcess>]) -> anyhow::Result<()> {
    nodes.iter().try_for_each(|node| node.kill())?;
    nodes.iter().try_for_each(|node| node.wipe())
}

impl Local {
    /// Removes each lost member, and adds a new node in its site.
    pub(super) async fn replace(&mut self, lost: &[Member]) -> anyhow::Result<()> {
        for member in lost {
            self.cluster.remove(member.id).await?;
            self.add_voter(&member.site).await?;
        }
        Ok(())
    }

    /// Gives a node that is not yet started the cluster's backup store.
    pub(super) fn configure_backups(&self, node: &NodeProcess) -> anyhow::Result<()> {
        let (identity, recipient) = &self.backup_keys;
        fs::write(self.cluster.directory().join(KEY), identity)?;
        let store = self.cluster.directory().join(STORE).display().to_string();
        node.configure(|config| {
            config.backup.audit_store = Some(store.clone());
            (config.backup.store, config.backup.recipients) = (Some(store), Some(vec![recipient.clone()]))
        })
    }

    /// Restores the newest backup and its log on a new node, and adds empty nodes until the cluster has its old size.
    pub(super) async fn restore(&mut self, lost: &[Member]) -> anyhow::Result<()> {
        let first = self.cluster.write_node()?;
        // Clients know only the old addresses, so it takes one over. Its certificate fixes the IP address.
        let ip = first.config()?.listen.client.ip();
        let old = self.processes(lost)?.iter().map(|node| node.config()).collect::<Result<Vec<_>, _>>()?;
        // The proxies of the lost nodes still accept connections.
        let proxies: Vec<_> = old.iter().filter(|_| self.network.is_some()).map(|old| old.raft_address()).collect();
        let old = old.into_iter().find(|old| old.listen.client.ip() == ip).context("no lost node had its address")?;
        first.configure(|config| config.listen = old.listen)?;
        self.prepare(&first, &old.node.data_centre).await?;
        let [store, key] = [STORE, KEY].map(|name| self.cluster.directory().join(name).display().to_string());
        let mut arguments = vec!["restore", "--from", &store, "--identity", &key];
        arguments.extend(proxies.iter().flat_map(|address| ["--ignore-address", address]));
        self.start_new_epoch(&first, &arguments).await?;
        for member in lost.iter().filter(|member| first_id(member.id) != old.node.id) {
            self.add_voter(&member.site).await?;
        }
        self.remove_missing().await
    }

    /// Removes the machines that a new epoch has left behind from its layout.
    pub(super) async fn remove_missing(&self) -> anyhow::Result<()> {
        let leader = self.cluster.node(self.cluster.wait_leader().await?)?;
        let admin = self.cluster.client("operator")?.admin().at(leader.client_address()?);
        let status = admin.status().await?;
        for machine in status.layout.iter().filter(|it| status.members.iter().all(|member| member.name != it.name)) {
            admin.remove(machine.node_id).await?;
        }
        Ok(())
    }

    /// Runs a restore or a recovery on a stopped node, starts it, and accepts the possible loss.
    pub(super) async fn start_new_epoch(
        &self,
        node: &NodeProcess,
        arguments: &[impl AsRef<OsStr>],
    ) -> anyhow::Result<()> {
        let output = tokio::task::block_in_place(|| node.run_verb(arguments))?;
        let (verb, error) = (arguments[0].as_ref().display(), String::from_utf8_lossy(&output.stderr));
        ensure!(output.status.success(), "alertd {verb} failed: {}", error.trim());
        node.start()?;
        node.wait_ready().await?;
        let admin = self.cluster.client("operator")?.admin().at(node.client_address()?);
        let loss = admin.status().await?.checks.into_iter().find(|check| check.name == "loss");
        admin.accept_loss(&loss.context("the node reports no possible loss")?.detail).await?;
        Ok(())
    }

    pub(super) async fn add_voter(&mut self, site: &str) -> anyhow::Result<()> {
        let node = self.cluster.write_node()?;
        self.prepare(&node, site).await?;
        node.start()?;
        node.wait_live().await?;
        self.cluster.join(&node).await
    }

    async fn prepare(&mut self, node: &Arc<NodeProcess>, site: &str) -> anyhow::Result<()> {
        node.configure(|config| config.node.data_centre = site.to_owned())?;
        self.equip(node)?;
        match &mut self.network {
            Some(network) => network.add(node).await,
            None => Ok(()),
        }
    }
}
