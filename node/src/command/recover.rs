//! `alertd recover`: makes a working cluster from one stopped survivor. docs/operating.md has the procedure.

use std::{
    io::{self, IsTerminal},
    time::Duration,
};

use alert_backup::Store;
use alert_cluster_config::NodeConfig;
use alert_core::alert::time::iso_text;
use anyhow::{Error, anyhow};

use super::guard::{
    Members, {self},
};
use crate::{
    maintenance::s3_options,
    seam::Host,
    server::{data_directories, raft_options, rocks_engines},
    storage::{
        Stopped, Storage,
        backup::entry_checksum,
        recover::{self, Survey},
    },
};

/// How long a recovery waits for the backup store.
const STORE_TIMEOUT: Duration = Duration::from_secs(10);

/// The checks that the operator overrules.
#[derive(Default, clap::Args)]
pub struct Overrides {
    #[command(flatten)]
    members: Members,
    /// Recover although the backup store has later writes than this node. They are lost, and so are later erasures.
    #[arg(long)]
    ignore_store: bool,
}

/// Says what may be lost, asks unless `confirmed`, and makes the node of `config` the only member of its cluster.
///
/// # Errors
/// One sentence.
pub fn recover(config: &NodeConfig, confirmed: bool) -> Result<String, String> {
    recover_with(config, confirmed, &Overrides::default())
}

/// [`recover()`] with options.
pub fn recover_with(config: &NodeConfig, confirmed: bool, overrides: &Overrides) -> Result<String, String> {
    guard::run(async {
        guard::check_user(config)?;
        let (host, directories) = (Host::real(), data_directories(config));
        let engines = rocks_engines(config);
        let unusable = |error| anyhow!("recovery needs a stopped node with intact data: {error}");
        let stopped = Stopped::open(&host, &engines, &directories).map_err(unusable)?;
        let survey = recover::survey(&stopped).await?;
        if !recover::is_unfinished(&*host.files, &stopped.directory) {
            let others = survey.membership.nodes().filter(|(id, _)| **id != config.node.id);
            let survivors = overrides.members.ask(config, others.map(|(_, node)| node.raft_address.clone())).await?;
            survivors.check_recovery(config.node.id, &survey).map_err(Error::msg)?;
            if let Some(location) = config.backup.store.as_ref().filter(|_| !overrides.ignore_store) {
                check_store(config, location, &stopped, &survey).await?;
            }
        }
        eprintln!("{}", consequences(config, &survey));
        if !confirmed {
            confirm().map_err(Error::msg)?;
        }
        drop(stopped);
        let storage = Storage::open(&host, &engines, &directories).map_err(unusable)?;
        let recovered = recover::recover(&host, &storage, &survey, raft_options(config).node).await;
        let alerts = storage.state.read()?.meta().alerts();
        let closed = storage.close().await;
        let (epoch, loss) =
            recovered.map_err(|error| anyhow!("recovery failed; run it again before starting the node: {error}"))?;
        closed?;
        Ok(format!(
            "cluster '{}' recovered in epoch {epoch} with {alerts} alerts; start node '{}', then add new nodes with \
             'alertctl cluster add'\n{}",
            config.node.cluster_id,
            config.node.name,
            guard::loss_advice(loss)
        ))
    })
}

/// Refuses if a restore would lose less. The store may have been lost with the quorum, so its failure only warns.
async fn check_store(config: &NodeConfig, location: &str, node: &Stopped, survey: &Survey) -> anyhow::Result<()> {
    let read = async { Store::open(location, &s3_options(&config.backup))?.positions().await };
    let Ok(Ok(positions)) = tokio::time::timeout(STORE_TIMEOUT, read).await else {
        eprintln!("alertd: warning: {location} cannot be read; it may have later writes than this node");
        return Ok(());
    };
    for position in positions.range(survey.epoch..).map(|(_, position)| position) {
        let is_ahead = if position.epoch == survey.epoch {
            let both = entry_checksum(&node.log()?, position.last_index).await?.zip(position.last_checksum);
            position.last_index > survey.last_index || both.is_some_and(|(own, stored)| own != stored)
        } else {
            position.written_ms > survey.last_entry_ms
        };
        anyhow::ensure!(
            !is_ahead,
            "{location} has log entries that this node lacks, up to {}: recover another node, restore instead \
             (docs/backup.md#restore), or pass --ignore-store to lose them; nothing changed",
            iso_text(position.written_ms)
        );
    }
    Ok(())
}

fn consequences(config: &NodeConfig, survey: &Survey) -> String {
    let own_end = format!("term {}, index {}", survey.last_term, survey.last_index);
    let others = survey.membership.nodes().filter(|(id, _)| **id != config.node.id);
    let others: Vec<String> = others.map(|(id, node)| format!("node {id} ({})", node.name)).collect();
    let last_entry = iso_text(survey.last_entry_ms);
    format!(
        "This makes node {} ({}) the only member of cluster '{}'. It cannot be undone.\n\
         \x20 Removed for good: {}. Make sure that none of them runs or will start again.\n\
         \x20 This node's log ends at {own_end}, at {last_entry}.\n\
         \x20 Recover the survivor with the highest term and, among those, the highest index.\n\
         \x20 MAY BE LOST: writes acknowledged after {last_entry}. Alerts that were cancelled, restricted or erased\n\
         \x20 after that time would be in force again.\n\
         \x20 Log entries not known to be committed: {}. They are kept, even if their callers got an error.\n\
         \x20 All session tokens and feed cursors become invalid, so national copies must export again.",
        config.node.id,
        config.node.name,
        config.node.cluster_id,
        if others.is_empty() { "no other node".to_owned() } else { others.join(", ") },
        survey.unconfirmed_entries,
    )
}

fn confirm() -> Result<(), String> {
    if !io::stdin().is_terminal() {
        return Err("cannot prompt for confirmation without a terminal: pass --yes; nothing changed".into());
    }
    eprint!("Type 'yes' to continue: ");
    let mut answer = String::new();
    io::stdin().read_line(&mut answer).map_err(|error| format!("failed to read the confirmation: {error}"))?;
    if answer.trim() == "yes" { Ok(()) } else { Err("cancelled; nothing changed".into()) }
}
