//! The procedures for two data centres: a planned switch of the majority, and the recovery from the loss of the larger one.

use alert_client::pb;
use alert_cluster_config::identity::first_id;
use alert_harness::process::wait_until;
use anyhow::{Context, ensure};

use super::{Local, STOP_LIMIT, rebuild};
use crate::{monitor, plan::Member};

impl Local {
    /// Moves one vote from the members of a site to a read replica elsewhere.
    pub(super) async fn switch_majority(&self, from: &[Member]) -> anyhow::Result<()> {
        let (operator, site) = (self.client("operator", None)?, &from[0].site);
        let members = monitor::topology(&operator).await?.members;
        let replica =
            members.iter().find(|it| !it.voter && it.site != *site).context("no other site has a read replica")?;
        let voter = from.iter().rfind(|it| it.voter).context("the site has no voter")?;
        operator.admin().promote(replica.id).await?;
        self.drain(site, false).await?;
        wait_until("a leader at another site", STOP_LIMIT, || async {
            let leader = monitor::topology(&operator).await?.leader;
            Ok(from.iter().all(|it| Some(it.id) != leader).then_some(()))
        })
        .await?;
        Ok(operator.admin().demote(voter.id).await.map(drop)?)
    }

    pub(super) async fn drain(&self, site: &str, undo: bool) -> anyhow::Result<()> {
        let request = pb::DrainSiteRequest { site: site.into(), undo, ..Default::default() };
        Ok(self.client("operator", None)?.drain_site(request).await.map(drop)?)
    }

    /// Recovers the survivor with the longest log, and adds empty voters at its site.
    pub(super) async fn recover_without(&mut self, lost: &[Member]) -> anyhow::Result<()> {
        let (nodes, mut ends) = (self.cluster.nodes(), Vec::new());
        for node in nodes.iter().filter(|node| lost.iter().all(|it| first_id(it.id) != node.id())) {
            let status = self.cluster.status(node.id()).await?;
            ensure!(!status.ready, "node {} still has a quorum, so there is nothing to recover", node.id());
            ends.push((status.last_log_index, node.clone()));
            node.kill()?;
        }
        let (_, survivor) = ends.into_iter().max_by_key(|(index, _)| *index).context("no node has survived")?;
        let key = self.cluster.directory().join(rebuild::KEY).display().to_string();
        let mut arguments = vec!["recover".to_owned(), "--yes".into(), "--identity".into(), key];
        // The proxies of stopped nodes still accept connections.
        for node in nodes.iter().filter(|node| node.id() != survivor.id() && self.network.is_some()) {
            arguments.push(format!("--ignore-address={}", node.config()?.raft_address()));
        }
        self.start_new_epoch(&survivor, &arguments).await?;
        // The layout may have it as a read replica.
        let admin = self.cluster.client("operator")?.admin().at(survivor.client_address()?);
        admin.promote(admin.status().await?.node_id).await?;
        let site = survivor.config()?.node.data_centre;
        for _ in 1..self.scenario.cluster.nodes {
            self.add_voter(&site).await?;
        }
        self.remove_missing().await
    }
}
