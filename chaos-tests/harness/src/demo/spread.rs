//! Shows that searches are spread over the followers.

use std::collections::BTreeMap;

use alert_proto::v1 as pb;
use alert_synth::known;
use anyhow::{Context, ensure};

use super::{questions, stage::Stage};
use crate::process::LocalCluster;

const SEARCHES: usize = 300;

/// Sends searches through one client and prints how many each node answered. Fails if a follower answered none.
pub(super) async fn count_per_node(cluster: &LocalCluster, stage: &mut Stage) -> anyhow::Result<()> {
    stage.heading("Searches spread over the followers");
    stage.line(&format!("One client sends {SEARCHES} searches. It uses the leader only when the followers are slow."));
    let client = questions::searcher(cluster, "search")?;
    let mut answered = BTreeMap::<String, usize>::new();
    for _ in 0..SEARCHES {
        let answer = client.search(pb::SearchRequest::new(known::no_hit())).await.context("searching")?;
        *answered.entry(answer.answer.unwrap_or_default().node).or_default() += 1;
    }

    stage.gap();
    let leader = cluster.wait_leader().await?;
    for node in cluster.nodes() {
        let config = node.config()?.node;
        let count = answered.get(&config.name).copied().unwrap_or_default();
        let role = if node.id() == leader { "leader" } else { "follower" };
        stage.line(&format!("node {}  {}  {role:<9} answered {count:>3}", node.id(), config.data_centre));
        ensure!(count > 0 || node.id() == leader, "follower {} answered none of {SEARCHES} searches", node.id());
    }
    Ok(())
}
