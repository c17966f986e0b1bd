//! Upgrades a three-node cluster one node at a time, under reads and writes.

use std::{process::Command, time::Duration};

use alert_client::{AlertClient, pb};
use alert_synth::known;
use anyhow::{Context, ensure};

use super::{Release, manager, succeed};
use crate::{
    process::{Binaries, LocalCluster, wait_until},
    traffic,
};

const LIMIT: Duration = Duration::from_secs(120);
const CALL_EVERY: Duration = Duration::from_millis(25);
/// Calls of each kind between two steps.
const CALLS: usize = 80;
/// A well-formed id that no alert has.
const UNKNOWN_ALERT: &str = "01890000-0000-7000-8000-000000000000";

/// Prints each step.
///
/// # Errors
/// A call failed, a write was lost, the nodes' states differ, or the old `alertctl` does not work.
pub async fn run(old: &Release) -> anyhow::Result<()> {
    let new = Binaries::find()?.alertd;
    let cluster = old.start(3).await?;
    let bureau = manager(&cluster, "bureau")?;
    let mut van = known::stolen_van().alert;
    van.core.get_or_insert_default().owner.get_or_insert_default().authority = Some(pb::Code::new("authority", "nca"));
    let van = traffic::create(&bureau, van).await?.alert_id;
    let writes = traffic::writes(bureau.clone(), "upgrade", CALL_EVERY);
    let searches = traffic::searches(cluster.client("search")?, CALL_EVERY);
    let operator = cluster.client("operator")?;
    println!("Three nodes of the old build are running.");

    for node in cluster.nodes() {
        writes.more(CALLS, LIMIT).await?;
        searches.more(CALLS, LIMIT).await?;
        node.terminate(LIMIT).await?;
        node.set_program(&new);
        node.start()?;
        node.wait_ready().await?;
        old_alertctl_works(old, &cluster, &node.client_address()?, &van).await?;
        // The new build leads old followers. At the next step an old node may lead new ones.
        if cluster.wait_leader().await? != node.id() {
            operator.admin().transfer_leader(node.id()).await?;
        }
        let is_last = node.id() == 3;
        ensure!(is_last || !has_new_commands(&operator).await?, "a new command was accepted while an old node ran");
        println!("Node {} runs the new build, and the old alertctl works against it.", node.id());
    }
    wait_until("the new cluster feature version", LIMIT, || async {
        Ok(has_new_commands(&operator).await?.then_some(()))
    })
    .await?;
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

    let node = cluster.node(1)?;
    node.terminate(LIMIT).await?;
    node.set_program(&old.program("alertd"));
    node.start()?;
    ensure!(!node.wait_ended(LIMIT).await?.success(), "the old build started on upgraded data");
    println!("The old build refuses the upgraded data: {}", node.log_tail(1).trim());
    Ok(())
}

/// `SetTime` needs cluster feature version 1. With correct clocks it changes nothing.
async fn has_new_commands(operator: &AlertClient) -> anyhow::Result<bool> {
    match operator.admin().set_time().await {
        Ok(_) => Ok(true),
        Err(error) if error.message.contains("finish the upgrade") => Ok(false),
        Err(error) => Err(error.into()),
    }
}

async fn old_alertctl_works(old: &Release, cluster: &LocalCluster, node: &str, alert_id: &str) -> anyhow::Result<()> {
    let alertctl = async |client: &str, arguments: &[&str]| {
        let mut command = Command::new(old.program("alertctl"));
        command.env("ALERTCTL_CONFIG", cluster.client_config_path(client)?).args(arguments).args(["--node", node]);
        anyhow::Ok(tokio::task::spawn_blocking(move || command.output()).await??)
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
