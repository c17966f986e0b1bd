//! `alertd recover`: makes a working cluster from one stopped survivor. docs/operating.md has the procedure.

use std::{
    fmt::Display,
    io::{self, IsTerminal},
    sync::Arc,
};

use alert_cluster_config::NodeConfig;
use alert_core::{alert::time::iso_text, pb::NodeReport};
use futures::future::join_all;

use crate::{
    net::{TcpConnector, Transport},
    raft::{
        LogEnd,
        transport::visit::{VisitError, describe},
    },
    seam::{Host, PeerTarget},
    server::{data_directories, raft_options, rocks_settings},
    storage::{
        Storage,
        engine::{Engines, rocks::RocksEngines},
        recover::{self, Survey},
    },
};

/// Says what may be lost, asks unless `confirmed`, and makes the node of `config` the only member of its cluster.
///
/// # Errors
/// One sentence.
pub fn recover(config: &NodeConfig, confirmed: bool) -> Result<String, String> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let runtime = runtime.map_err(|error| format!("failed to start the async runtime: {error}"))?;
    runtime.block_on(async {
        let (host, directories) = (Host::real(), data_directories(config));
        // Opening would create the directories of a new node.
        if host.files.list(&directories.log).is_ok_and(|found| found.is_empty()) || !host.files.exists(&directories.log)
        {
            return Err(format!("{} holds no data; recover a node that was a member", directories.log.display()));
        }
        let engines: Arc<dyn Engines> = Arc::new(RocksEngines::new(rocks_settings(config)));
        let storage = Storage::open(&host, &engines, &directories);
        let storage = storage.map_err(|error| format!("recovery needs a stopped node with intact data: {error}"))?;
        let recovered = recover_open(config, &host, &storage, confirmed).await;
        let closed = storage.close().await.map_err(text);
        recovered.and_then(|said| closed.map(|()| said))
    })
}

async fn recover_open(config: &NodeConfig, host: &Host, storage: &Storage, confirmed: bool) -> Result<String, String> {
    let survey = recover::survey(storage).await.map_err(text)?;
    let own_end = LogEnd::of(storage).await.map_err(text)?;
    if !recover::is_unfinished(&*host.files, &storage.directory) {
        check_other_members(config, &survey, own_end).await?;
    }
    eprintln!("{}", consequences(config, &survey, own_end));
    if !confirmed {
        confirm()?;
    }
    let epoch = recover::recover(host, storage, &survey, raft_options(config).node).await;
    let epoch = epoch.map_err(|error| format!("recovery failed; run it again before starting the node: {error}"))?;
    Ok(format!(
        "cluster '{}' recovered in epoch {epoch} with {} alerts; start node '{}', then add new nodes with 'alertctl \
         cluster add'",
        config.node.cluster_id,
        storage.state.read().map_err(text)?.meta().alerts(),
        config.node.name
    ))
}

/// Refuses if the members that still respond show that recovery is needless, or that this is the wrong node for it.
async fn check_other_members(config: &NodeConfig, survey: &Survey, own_end: LogEnd) -> Result<(), String> {
    let own_id = config.node.id;
    let connector = TcpConnector::new(Arc::new(Transport::open(config).map_err(text)?));
    let others: Vec<_> = survey.membership.nodes().filter(|(id, _)| **id != own_id).collect();
    let targets = others.iter().map(|(id, node)| PeerTarget { node_id: **id, address: node.raft_address.clone() });
    let reports = join_all(targets.map(|target| describe(&connector, target))).await;
    let (mut running, mut responses) = (vec![own_id], Vec::new());
    for ((id, member), report) in others.into_iter().zip(reports) {
        match report {
            Ok(report) if report.incarnation != member.incarnation => {}
            Ok(report) if report.epoch > survey.epoch => {
                return Err(format!("node {id} was already recovered; empty this node and add it under a new id"));
            }
            Ok(report) => {
                running.push(*id);
                responses.push(report);
            }
            Err(VisitError::OlderRelease(_)) => running.push(*id),
            Err(VisitError::Failed { .. }) => {}
        }
    }
    let mut voter_sets = survey.membership.get_joint_config().iter();
    if voter_sets.all(|voters| 2 * running.iter().filter(|id| voters.contains(id)).count() > voters.len()) {
        return Err(format!("the quorum is not lost: nodes {running:?} make one; start this node instead"));
    }
    check_latest(own_end, &responses)
}

/// Refuses if another node has a later log.
fn check_latest(own_end: LogEnd, reports: &[NodeReport]) -> Result<(), String> {
    let ends = reports.iter().map(|one| (LogEnd { term: one.last_log_term, index: one.last_log_index }, one.node_id));
    match ends.max() {
        Some((end, id)) if end > own_end => Err(format!(
            "the log of node {id} ends at {end}, but this node's at {own_end}; recover node {id} instead, or stop it"
        )),
        _ => Ok(()),
    }
}

fn consequences(config: &NodeConfig, survey: &Survey, own_end: LogEnd) -> String {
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

fn text(error: impl Display) -> String {
    error.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_term_beats_the_longer_log_of_a_deposed_leader() {
        let against = |last_log_term, last_log_index| {
            let other = NodeReport { node_id: 2, last_log_term, last_log_index, ..Default::default() };
            check_latest(LogEnd { term: 3, index: 50 }, &[other])
        };
        assert_eq!(against(2, 90), Ok(()));
        assert_eq!(against(3, 50), Ok(()));
        assert!(against(3, 51).is_err());
        assert!(against(4, 40).unwrap_err().contains("node 2 ends at term 4, index 40"));
    }
}
