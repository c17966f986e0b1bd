//! Upgrades a three-node cluster one node at a time, under reads and writes, as `docs/upgrading.md` describes.

use std::time::Duration;

use alert_client::pb;
use alert_synth::known;
use anyhow::{Context, ensure};

use super::{Release, manager, reversal, succeed};
use crate::{
    process::{Binaries, LocalCluster, NodeProcess, wait_until},
    traffic::{self, Acknowledged, Stream},
};

pub(super) const LIMIT: Duration = Duration::from_secs(120);
const CALL_EVERY: Duration = Duration::from_millis(25);
/// Calls of each kind between two steps.
const CALLS: usize = 80;
/// A well-formed id that no alert has.
const UNKNOWN_ALERT: &str = "01890000-0000-7000-8000-000000000000";

/// Prints each step.
///
/// # Errors
/// A call failed, a write was lost, the nodes' states differ, the old `alertctl` does not work, or the cluster cannot
/// go back.
pub async fn run(old: &Release) -> anyhow::Result<()> {
    let new = Release::in_directory(&Binaries::find()?.alertd.with_file_name("."))?;
    reversal::run(old, &new).await
}

/// Streams of writes and searches, none of which may fail.
pub(super) struct Load {
    writes: Stream,
    searches: Stream,
}

impl Load {
    /// `name` must be new to the cluster, because the alerts' references have it.
    pub(super) fn start(cluster: &LocalCluster, name: &str) -> anyhow::Result<Self> {
        let writes = traffic::writes(manager(cluster, "bureau")?, name, CALL_EVERY);
        Ok(Self { writes, searches: traffic::searches(cluster.client("search")?, CALL_EVERY) })
    }

    /// Waits for [`CALLS`] more responses of each kind.
    pub(super) async fn more(&self) -> anyhow::Result<()> {
        self.writes.more(CALLS, LIMIT).await?;
        self.searches.more(CALLS, LIMIT).await
    }

    /// Stops, and adds its writes to `acknowledged`. Checks that no call failed, and that every node has all of them.
    pub(super) async fn finish(
        self,
        cluster: &LocalCluster,
        acknowledged: &mut Vec<Acknowledged>,
    ) -> anyhow::Result<()> {
        let (writes, searches) = (self.writes.stop().await?, self.searches.stop().await?);
        ensure!(
            writes.failed.is_empty() && searches.failed.is_empty(),
            "calls failed: {:?} {:?}",
            writes.failed,
            searches.failed
        );
        println!("{} writes and {} searches, none failed.", writes.acknowledged.len(), searches.good.len());
        acknowledged.extend(writes.acknowledged);
        let (index, hash) = cluster.wait_same_state().await?;
        traffic::held_by_every_node(cluster, &manager(cluster, "bureau")?, acknowledged).await?;
        println!("Every node has all {} writes, and state hash {hash} at log index {index}.", acknowledged.len());
        Ok(())
    }
}

/// Creates the alert that the old `alertctl` reads, and returns its id.
pub(super) async fn create_van(cluster: &LocalCluster) -> anyhow::Result<String> {
    let mut van = known::stolen_van().alert;
    van.core.get_or_insert_default().owner.get_or_insert_default().authority = Some(pb::Code::new("authority", "nca"));
    Ok(traffic::create(&manager(cluster, "bureau")?, van).await?.alert_id)
}

/// Starts the stopped `node` with `build`, holding the feature version. It then serves the `alertctl` of `old`, follows
/// each other node, leads them, and takes a snapshot.
pub(super) async fn start_as(
    build: &Release,
    old: &Release,
    cluster: &LocalCluster,
    node: &NodeProcess,
    van: &str,
) -> anyhow::Result<()> {
    node.set_program(&build.program("alertd"));
    node.start()?;
    node.wait_ready().await?;
    old_alertctl_works(old, cluster, &node.client_address()?, van).await?;
    transfer_between_all(cluster).await?;
    let operator = cluster.client("operator")?;
    if cluster.wait_leader().await? != node.id() {
        operator.admin().transfer_leader(node.id()).await?;
    }
    operator.admin().at(node.client_address()?).trigger_snapshot().await?;
    Ok(())
}

/// Kills node 3 as the leader, and restarts it once the others have taken writes.
pub(super) async fn kill_leader(cluster: &LocalCluster, load: &Load) -> anyhow::Result<()> {
    let node = cluster.node(3)?;
    if cluster.wait_leader().await? != node.id() {
        cluster.client("operator")?.admin().transfer_leader(node.id()).await?;
    }
    node.kill()?;
    load.writes.more(CALLS, LIMIT).await?;
    println!("The leader was killed, and node {} was elected.", cluster.wait_leader().await?);
    node.start()?;
    node.wait_ready().await
}

/// Transfers leadership from each running node to each other one. A transfer must take one election.
async fn transfer_between_all(cluster: &LocalCluster) -> anyhow::Result<()> {
    let operator = cluster.client("operator")?;
    let ids: Vec<_> = cluster.nodes().iter().filter(|node| node.pid().is_some()).map(|node| node.id()).collect();
    let mut term = None;
    for to in [0, 1, 2, 0, 2, 1, 0].map(|index| ids[index]) {
        if cluster.wait_leader().await? != to {
            let done = operator.admin().transfer_leader(to).await?;
            let is_next_term = term.replace(done.term).is_none_or(|before| done.term == before + 1);
            ensure!(done.leader_id == to && is_next_term, "the transfer to node {to} ended with {done:?}");
        }
    }
    Ok(())
}

async fn old_alertctl_works(old: &Release, cluster: &LocalCluster, node: &str, alert_id: &str) -> anyhow::Result<()> {
    let alertctl = async |client: &str, arguments: &[&str]| {
        old.alertctl(cluster, client, &[arguments, &["--node", node]].concat()).await
    };
    for (client, arguments, expected) in [
        ("search", &["search", "vehicle", "--plate", known::PLATE][..], alert_id),
        ("bureau", &["get", alert_id], alert_id),
        ("auditor", &["audit", "verify"], "intact"),
    ] {
        let output = succeed(alertctl(client, arguments).await?).with_context(|| format!("alertctl {arguments:?}"))?;
        ensure!(output.contains(expected), "alertctl {arguments:?} printed {output}");
    }
    // It exits 3 only if it can decode the error's details.
    let missing = alertctl("bureau", &["get", UNKNOWN_ALERT]).await?;
    ensure!(missing.status.code() == Some(3), "a typed error was lost: {missing:?}");
    wait_until("a healthy status", LIMIT, || async {
        Ok(alertctl("operator", &["status"]).await?.status.success().then_some(()))
    })
    .await
}
