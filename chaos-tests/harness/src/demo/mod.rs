//! The demo behind `make demo`. It starts three nodes, imports alerts, searches as a partner and as the United Kingdom,
//! kills the leader, and checks that no acknowledged write is lost.
//!
//! * `stage`: prints headings and elapsed time
//! * `bureaus`: one client for each authority that owns alerts
//! * `load`: generates and imports synthetic alerts
//! * `questions`: example searches; the demo fails on an unexpected result
//! * `spread`: counts the searches that each node answers
//! * `failover`: kills the leader during continuous writes and searches
//! * `proof`: reads every acknowledged write from every node
//! * `lists`: syncs a sanctions list and screens a flight
//! * `live`: searches two stand-ins for live sources
//! * `shutdown`: stops the cluster, or prints how to use it

mod bureaus;
mod exchange;
mod failover;
mod lists;
mod live;
mod load;
mod proof;
mod questions;
mod shutdown;
mod spread;
mod stage;

pub use load::{open_agreement, partner_agreement, partner_name};
pub use shutdown::instructions;

use anyhow::Context;

use crate::process::{Keep, LocalCluster};
use bureaus::Bureaus;
use shutdown::Guard;
use stage::Stage;

/// Data centres of the three nodes.
const DATA_CENTRES: [&str; 3] = ["lon", "man", "edi"];
/// Lines of each node's log that a failed demo shows.
const LOG_LINES: usize = 15;

/// Settings of a demo.
#[derive(Debug, Clone, Copy)]
pub struct Options {
    /// Person alerts to import, the known ones included.
    pub persons: u64,
    /// Object alerts to import, the known ones included.
    pub objects: u64,
    /// Names the set of synthetic alerts.
    pub seed: u64,
    /// Leave the cluster running at the end.
    pub keep: bool,
}

/// Shows everything, on standard output.
///
/// # Errors
/// The first thing that was not as promised. The nodes are stopped and their files removed, whatever happens.
pub async fn run(options: Options) -> anyhow::Result<()> {
    let mut stage = Stage::begin();
    stage.heading("Three nodes, as three data centres on this machine");
    let keep = if options.keep { Keep::Running } else { Keep::Nothing };
    let cluster = LocalCluster::builder()
        .advised()
        .nodes(3)
        .data_centres(&DATA_CENTRES)
        .partners(&[alert_synth::known::PARTNER])
        .keep(keep)
        .write()
        .context("writing certificates and configuration")?;
    let cluster = Guard::new(cluster);
    match show(&cluster, options, &mut stage).await {
        Ok(()) => shutdown::end(cluster, options.keep, &mut stage).await,
        Err(error) => {
            for node in cluster.nodes() {
                eprintln!("--- end of the log of node {} ---\n{}", node.id(), node.log_tail(LOG_LINES));
            }
            Err(error)
        }
    }
}

async fn show(cluster: &LocalCluster, options: Options, stage: &mut Stage) -> anyhow::Result<()> {
    cluster.bring_up().await?;
    let leader = cluster.wait_leader().await?;
    for node in cluster.nodes() {
        let config = node.config()?;
        let role = if node.id() == leader { "leader" } else { "follower" };
        let pid = node.pid().map_or_else(String::new, |pid| pid.to_string());
        stage.line(&format!(
            "node {}  {}  {:<9} {:<18} process {pid}",
            node.id(),
            config.node.data_centre,
            role,
            config.client_address()
        ));
    }
    stage.line(&format!(
        "Certificates, configuration and data are in {}; all connections are mutual TLS.",
        cluster.directory().display()
    ));

    let bureaus = Bureaus::new(cluster);
    cluster.wait_for_added_callers().await?;
    load::agreement(cluster, stage).await?;
    load::import(cluster, &bureaus, options, stage).await?;
    cluster.declare_loaded().await?;
    // A search may miss what was written in the second before it, and a small import takes no longer.
    cluster.wait_same_state().await?;
    questions::ask(cluster, stage).await?;
    spread::count_per_node(cluster, stage).await?;
    let run = failover::kill_the_leader(cluster, &bureaus, stage).await?;
    proof::nothing_is_lost(cluster, &bureaus, &run, stage).await?;
    lists::sync_and_screen(cluster, options.seed, stage).await?;
    live::search_abroad(cluster, stage).await
}
