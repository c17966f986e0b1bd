//! Faults that destroy nodes, and the operator's procedures that heal them: replacement and restore.

use std::{ffi::OsStr, sync::Arc, time::Duration};

use alert_harness::process::{NodeProcess, wait_until};
use anyhow::{Context, ensure};

use super::Local;
use crate::plan::Member;

const SNAPSHOT_LIMIT: Duration = Duration::from_secs(60);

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

    pub(super) async fn back_up_and_destroy(&mut self, nodes: &[Arc<NodeProcess>]) -> anyhow::Result<()> {
        let source = nodes.last().context("there is no node to back up")?;
        let admin = self.cluster.client("operator")?.admin().at(source.client_address()?);
        // A snapshot without a quorum may lack acknowledged writes.
        wait_until("a snapshot with a quorum", SNAPSHOT_LIMIT, || async {
            let snapshot = admin.trigger_snapshot().await.context("failed to take a snapshot")?;
            Ok(snapshot.answer.filter(|answer| !answer.without_quorum))
        })
        .await?;
        let backup = self.cluster.directory().join(format!("backup-of-node{}", source.id()));
        alertd(source, &["backup".as_ref(), "--to".as_ref(), backup.as_ref()])?;
        self.backup = Some(backup);
        destroy(nodes)
    }

    /// Restores the backup on a new node, and adds empty nodes until the cluster has its old size.
    pub(super) async fn restore(&mut self, lost: &[Member]) -> anyhow::Result<()> {
        // Without a backup, the nodes were not destroyed.
        let Some(backup) = self.backup.take() else { return Ok(()) };
        let first = self.cluster.write_node()?;
        // Clients know only the old addresses, so it takes one over. Its certificate fixes the IP address.
        let ip = first.config()?.listen.client.ip();
        let old = self.processes(lost)?.iter().map(|node| node.config()).collect::<Result<Vec<_>, _>>()?;
        let old = old.into_iter().find(|old| old.listen.client.ip() == ip).context("no lost node had its address")?;
        first.configure(|config| config.listen = old.listen)?;
        self.prepare(&first, &old.node.data_centre).await?;
        // The drill erases nothing before its end, so there is no newer erasure list.
        alertd(&first, &["restore".as_ref(), "--from".as_ref(), backup.as_ref(), "--erased-may-come-back".as_ref()])?;
        first.start()?;
        first.wait_ready().await?;
        for member in lost.iter().filter(|member| member.id != old.node.id) {
            self.add_voter(&member.site).await?;
        }
        Ok(())
    }

    async fn add_voter(&mut self, site: &str) -> anyhow::Result<()> {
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

fn alertd(node: &NodeProcess, arguments: &[&OsStr]) -> anyhow::Result<()> {
    let output = node.run_verb(arguments)?;
    ensure!(output.status.success(), "alertd {arguments:?} failed: {}", String::from_utf8_lossy(&output.stderr).trim());
    Ok(())
}
