//! Upgrades a three-node cluster one node at a time, under reads and writes, as `docs/upgrading.md` describes.

use std::time::Duration;

use alert_client::pb;
use alert_synth::known;
use anyhow::{Context, ensure};

use super::{Release, manager, succeed};
use crate::{
    process::{Binaries, LocalCluster, NodeProcess, wait_until},
    traffic,
};

const LIMIT: Duration = Duration::from_secs(120);
const CALL_EVERY: Duration = Duration::from_millis(25);
/// Calls of each kind between two steps.
const CALLS: usize = 80;
const MISTYPED_SOURCE: [&str; 3] = ["audit", "who-saw", "ABRAOD:17"];
/// A well-formed id that no alert has.
const UNKNOWN_ALERT: &str = "01890000-0000-7000-8000-000000000000";

/// Prints each step.
///
/// # Errors
/// A call failed, a write was lost, the nodes' states differ, or the old `alertctl` does not work.
pub async fn run(old: &Release) -> anyhow::Result<()> {
    let new = Binaries::find()?.alertd;
    let cluster = old.start(LocalCluster::builder().nodes(3)).await?;
    let bureau = manager(&cluster, "bureau")?;
    let mut van = known::stolen_van().alert;
    van.core.get_or_insert_default().owner.get_or_insert_default().authority = Some(pb::Code::new("authority", "nca"));
    let van = traffic::create(&bureau, van).await?.alert_id;
    let writes = traffic::writes(bureau.clone(), "upgrade", CALL_EVERY);
    let searches = traffic::searches(cluster.client("search")?, CALL_EVERY);
    let operator = cluster.client("operator")?;
    println!("Three nodes of the old build are running.");

    let switch = async |node: &NodeProcess| {
        writes.more(CALLS, LIMIT).await?;
        searches.more(CALLS, LIMIT).await?;
        node.terminate(LIMIT).await?;
        node.set_program(&new);
        node.set_environment("ALERTD_HOLD_FEATURE_VERSION", "true");
        node.start()?;
        node.wait_ready().await?;
        old_alertctl_works(old, &cluster, &node.client_address()?, &van).await?;
        transfer_between_all(&cluster).await?;
        // The new build leads followers of the old one.
        if cluster.wait_leader().await? != node.id() {
            operator.admin().transfer_leader(node.id()).await?;
        }
        operator.admin().at(node.client_address()?).trigger_snapshot().await?;
        anyhow::Ok(())
    };
    let (first, previous) = (cluster.node(1)?, old.program("alertd"));
    let current = Release::in_directory(&new.with_file_name("."))?;
    let version = succeed(old.alertctl(&cluster, "auditor", &["--version"]).await?)?;
    // Releases 0.1.0 and 0.2.0 both report this version.
    let is_before_0_3_0 = version.contains(" 0.1.0");
    let [when_old, when_mixed] = if !is_before_0_3_0 {
        [(1, "not a live source"); 2]
    } else if old.alertctl(&cluster, "auditor", &MISTYPED_SOURCE).await?.status.success() {
        [(0, "cannot be checked"), (1, "not a live source")]
    } else {
        // Nodes of release 0.1.0 have no live sources, and refuse every SOURCE:ID.
        [(1, "not a hyphenated UUID"), (5, "MISSING")]
    };
    mistyped_source_gives(&current, &cluster, when_old).await?;
    switch(&first).await?;
    mistyped_source_gives(&current, &cluster, when_mixed).await?;
    let before = operator.admin().at(first.client_address()?).versions().await?;
    let has_new_features = before.feature_version < before.feature_version_supported;
    ensure!(!has_new_features || operator.admin().finalise_upgrade().await.is_err(), "finalised beside an old node");
    first.terminate(LIMIT).await?;
    first.set_program(&previous);
    first.start()?;
    ensure!(!first.wait_ended(LIMIT).await?.success(), "the old build started on upgraded data");
    println!("The old build refuses the upgraded data: {}", first.log_tail(1).trim());
    cluster.remove(first.id()).await?;
    let replacement = cluster.write_node()?;
    old.restrict_config(&replacement)?;
    replacement.start()?;
    replacement.wait_live().await?;
    cluster.join(&replacement).await?;
    replacement.wait_ready().await?;
    println!("Node 1 was upgraded, led the cluster, and was replaced by a node of the old build.");

    for node in cluster.nodes().into_iter().skip(1) {
        switch(&node).await?;
        println!("Node {} runs the new build, and the old alertctl works against it.", node.id());
        // Without node 3, a majority needs node 2, which is upgraded first, and node 4, which is upgraded last.
        let middle = cluster.node(3)?;
        if cluster.wait_leader().await? != middle.id() {
            operator.admin().transfer_leader(middle.id()).await?;
        }
        middle.kill()?;
        writes.more(CALLS, LIMIT).await?;
        println!("The leader was killed, and node {} was elected.", cluster.wait_leader().await?);
        middle.start()?;
        middle.wait_ready().await?;
    }
    let finalised = operator.admin().finalise_upgrade().await?;
    ensure!(finalised.previous_feature_version == before.feature_version, "the feature version was not held");
    println!("The upgrade is finalised at feature version {}.", finalised.feature_version);
    writes.more(CALLS, LIMIT).await?;

    let (writes, searches) = (writes.stop().await?, searches.stop().await?);
    ensure!(
        writes.failed.is_empty() && searches.failed.is_empty(),
        "calls failed: {:?} {:?}",
        writes.failed,
        searches.failed
    );
    let (index, hash) = cluster.wait_same_state().await?;
    traffic::held_by_every_node(&cluster, &bureau, &writes.acknowledged).await?;
    println!(
        "{} writes and {} searches, none failed. Every node has every write, and state hash {hash} at log index {index}.",
        writes.acknowledged.len(),
        searches.good.len()
    );
    Ok(())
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

async fn mistyped_source_gives(
    build: &Release,
    cluster: &LocalCluster,
    (code, message): (i32, &str),
) -> anyhow::Result<()> {
    let output = build.alertctl(cluster, "auditor", &MISTYPED_SOURCE).await?;
    let is_expected = output.status.code() == Some(code) && String::from_utf8_lossy(&output.stderr).contains(message);
    ensure!(is_expected, "who-saw should exit with {code} and say '{message}': {output:?}");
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
