//! A node process on a simulated machine: the real node code on simulated seams.

use std::{io, sync::Arc, time::Duration};

use alert_node::{
    api::{self, AdmissionLimits, ApiOptions, TokenSealer},
    assembly::{Assembly, Blueprint},
    audit::AuditOptions,
    raft::{RaftOptions, Timings, options::LogBounds},
    storage::{data_directory::DirectoryOptions, engine::memory::MemoryEngines, types::Node},
};
use tokio::time::sleep;

use super::{
    machine::{AUDIT, LOG, Machine, STATE},
    mistake::{self, Mistake},
    net::{CLIENT_PORT, Directory, RAFT_PORT, SimConnector, SimListener, address, node_name},
    observer::Observer,
};
use crate::report::Timeline;

/// The cluster's name.
pub const CLUSTER: &str = "sim";

/// What the nodes seal tokens with.
pub const TOKEN_KEY: [u8; 32] = [7; 32];

/// The longest election time-out of the simulated cluster.
pub const ELECTION: Duration = Duration::from_millis(1000);

/// A learner keeps up for so long before it may vote.
pub const PROMOTE_AFTER: Duration = Duration::from_millis(300);

/// Short, so that hash comparisons and scrubs meet the faults of a run.
const CHECK_INTERVAL: Duration = Duration::from_secs(4);

/// Cores that a node thinks it has for reads.
const READ_THREADS: usize = 4;

/// What a process needs of the simulation.
#[derive(Clone)]
pub struct Surroundings {
    pub directory: Directory,
    pub observer: Observer,
    pub timeline: Timeline,
    /// Small, so that snapshots and purges happen within a run.
    pub log: LogBounds,
}

/// Runs a node until it fails by itself, or its machine crashes.
pub async fn run(machine: Arc<Machine>, around: Surroundings) -> turmoil::Result {
    let name = node_name(machine.id);
    around.directory.forget_shapes(&name);
    let mistake = *machine.mistake.lock();
    if let Some(mistake) = mistake {
        return run_fork(mistake, &machine, &around).await;
    }
    let (blueprint, seeds) = (blueprint(&machine, &around), machine.rejoins_at.lock().clone());
    let rejoin = (!seeds.is_empty()).then(|| alert_node::rejoin::Rejoin::new(&blueprint, seeds));
    let assembly = match Assembly::open(blueprint).await {
        Ok(assembly) => assembly,
        Err(error) => {
            around.timeline.note(&name, format!("failed to start: {error}"));
            if let Some(rejoin) = rejoin
                && let Some(damage) = rejoin.damage(&error).await
            {
                around.timeline.note(&name, format!("renewed its identity: {:?}", rejoin.renew(damage).await));
            }
            return Ok(());
        }
    };
    let process = machine.processes();
    around.timeline.note(&name, format!("started (process {process})"));
    let watching = tokio::spawn(around.observer.clone().watch(machine.id, assembly.clone()));
    serve(&assembly, &around.directory).await?;
    let node = assembly.node.clone();
    let rejoining = rejoin.map(|rejoin| tokio::spawn(async move { rejoin.watch(&node).await }));
    let failure = loop {
        if rejoining.as_ref().is_some_and(|task| task.is_finished()) {
            break "it must rejoin".into();
        }
        if let Some(failure) = assembly.node.failure() {
            break failure;
        }
        if let Some(failure) = assembly.audit.failure().borrow().clone() {
            break failure;
        }
        sleep(Duration::from_millis(5)).await;
    };
    watching.abort();
    around.timeline.note(&name, format!("stopped itself: {failure}"));
    Ok(())
}

/// A fork has a log of its own, so the observer does not compare it with the cluster.
async fn run_fork(mistake: Mistake, machine: &Arc<Machine>, around: &Surroundings) -> turmoil::Result {
    let mut blueprint = blueprint(machine, around);
    mistake.make(&mut blueprint).await?;
    let assembly = Assembly::open(blueprint).await?;
    serve(&assembly, &around.directory).await?;
    *machine.mistake.lock() = None;
    alert_node::backend::Store::ready(&assembly.node).wait_for(|is_ready| *is_ready).await?;
    around.observer.violation(mistake::RULE, format!("the fork of node {} serves", machine.id));
    std::future::pending().await
}

async fn serve(assembly: &Assembly, directory: &Directory) -> io::Result<()> {
    let raft_port = SimListener::bind(directory.clone(), RAFT_PORT).await?;
    let client_port = SimListener::bind(directory.clone(), CLIENT_PORT).await?;
    let node = assembly.node.clone();
    tokio::spawn(async move { node.serve(Box::new(raft_port)).await });
    let (api, ready) = (assembly.api.clone(), alert_node::backend::Store::ready(&assembly.node));
    tokio::spawn(async move { api::serve(api, Box::new(client_port), ready, std::future::pending()).await });
    Ok(())
}

fn blueprint(machine: &Arc<Machine>, around: &Surroundings) -> Blueprint {
    let host = machine.host();
    let id = machine.id;
    let node = Node {
        raft_address: address(id, RAFT_PORT),
        client_address: address(id, CLIENT_PORT),
        name: node_name(id),
        data_centre: format!("dc-{}", id % 3),
        incarnation: String::new(),
    };
    let mut directories =
        DirectoryOptions { log: LOG.into(), state: STATE.into(), cluster_id: CLUSTER.into(), node_id: id };
    directories.node_id =
        alert_node::storage::set_aside::Disks { data: directories.clone(), audit: AUDIT.into() }.raft_id(&*host.files);
    let mut raft = RaftOptions::new(CLUSTER, directories.node_id, node, Timings::for_election_timeout(ELECTION));
    raft.log = around.log;
    raft.admits_rejoins = true;
    raft.promote_after = PROMOTE_AFTER;
    (raft.integrity.hash_interval, raft.integrity.scrub_interval) = (CHECK_INTERVAL, CHECK_INTERVAL);
    Blueprint {
        engines: Arc::new(MemoryEngines::new(host.files.clone())),
        directories,
        audit: AuditOptions {
            directory: AUDIT.into(),
            cluster_id: CLUSTER.into(),
            node_name: node_name(id),
            history_file: std::path::Path::new(LOG).join("audit-history.json"),
        },
        raft,
        connector: Arc::new(SimConnector { directory: around.directory.clone(), from: node_name(id) }),
        sealer: TokenSealer::new(TOKEN_KEY, Arc::clone(&host.random)),
        // Not as many as this machine has: a seed gives the same run everywhere.
        options: ApiOptions {
            admission: AdmissionLimits { threads: READ_THREADS, ..AdmissionLimits::default() },
            ..ApiOptions::default()
        },
        host,
    }
}
