//! A node process on a simulated machine: the real node code on simulated seams.

use std::{
    io,
    sync::{Arc, atomic::Ordering::Relaxed},
    time::Duration,
};

use alert_api::{AdmissionLimits, ApiOptions, TokenSealer};
use alert_cluster_config::{Config, NodeConfig};
use alert_node::{
    assembly::{Assembly, AssemblyError, Blueprint, Extras},
    audit::AuditOptions,
    maintenance::Setup,
    recovery::rejoin::Rejoin,
};
use alert_raft::{RaftOptions, Timings, options::LogBounds};
use alert_runtime::{
    backend::{Deadline, Level, Store},
    health::Condition,
    net::Transport,
};
use alert_storage::{data_directory::DirectoryOptions, engine::memory::MemoryEngines, types::Node};
use object_store::memory::InMemory;
use tokio::time::sleep;

use super::{
    bucket::Bucket,
    exchange,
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
    /// The content of the backup store, and the key that it is encrypted to.
    pub objects: InMemory,
    pub recipient: String,
}

/// Runs a node until it fails by itself, or its machine crashes.
pub async fn run(machine: Arc<Machine>, around: Surroundings) -> turmoil::Result {
    let name = node_name(machine.id);
    let mistake = *machine.mistake.lock();
    if let Some(mistake) = mistake {
        return run_fork(mistake, &machine, &around).await;
    }
    let (blueprint, seeds) = (blueprint(&machine, &around), machine.rejoins_at.lock().clone());
    let rejoin = (!seeds.is_empty()).then(|| Rejoin::new(&blueprint, seeds));
    let assembly = match open(blueprint, rejoin.clone(), &around).await {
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
    serve(&assembly, &name, &around.directory).await?;
    if machine.hides_rollback.load(Relaxed) {
        return run_rolled_back(&assembly, &machine, &around).await;
    }
    let watching = tokio::spawn(around.observer.clone().watch(machine.id, assembly.clone()));
    let failure = assembly.failed().await;
    watching.abort();
    around.timeline.note(&name, format!("stopped itself: {failure}"));
    Ok(())
}

/// A fork has a log of its own, so the observer does not compare it with the cluster.
async fn run_fork(mistake: Mistake, machine: &Arc<Machine>, around: &Surroundings) -> turmoil::Result {
    let mut blueprint = blueprint(machine, around);
    mistake.make(&mut blueprint).await?;
    let assembly = open(blueprint, None, around).await?;
    serve(&assembly, &node_name(machine.id), &around.directory).await?;
    *machine.mistake.lock() = None;
    alert_runtime::backend::Store::ready(&assembly.node).wait_for(|is_ready| *is_ready).await?;
    around.observer.violation(mistake::RULE, format!("the fork of node {} serves", machine.id));
    std::future::pending().await
}

async fn run_rolled_back(assembly: &Assembly, machine: &Machine, around: &Surroundings) -> turmoil::Result {
    while assembly.node.read(Level::Local, Deadline::now()).await.is_err() {
        if assembly.node.health().is_raised(Condition::RolledBack) {
            machine.hides_rollback.store(false, Relaxed);
        }
        sleep(Duration::from_millis(1)).await;
    }
    around.observer.violation(super::backups::WITNESS_RULE, format!("node {} serves", machine.id));
    machine.hides_rollback.store(false, Relaxed);
    std::future::pending().await
}

/// Opens the node with everything that `alertd` runs, apart from TLS and the limits of a process.
pub(super) async fn open(
    blueprint: Blueprint,
    rejoin: Option<Rejoin>,
    around: &Surroundings,
) -> Result<Assembly, AssemblyError> {
    let (mut config, raft) = (NodeConfig::sample(), &blueprint.raft);
    (config.node.cluster_id, config.node.id, config.node.name) =
        (raft.cluster_id.clone(), raft.node_id, raft.node.name.clone());
    config.storage.log_directory = blueprint.directories.log.clone();
    config.storage.audit_directory = blueprint.audit.directory.clone();
    config.backup = Default::default();
    (config.backup.store, config.backup.audit_store) = (Some("/store".into()), Some("/store".into()));
    config.backup.recipients = Some(vec![around.recipient.clone()]);
    let (transport, mut seed) = (Arc::new(Transport::Plaintext { line: String::new() }), [0; 8]);
    blueprint.host.random.fill(&mut seed);
    let mut backups = Setup::new(config, transport, blueprint.engines.clone()).expect("the settings are valid");
    backups.store =
        Some(alert_backup::Store::simulated(Arc::new(Bucket::new(around.objects.clone(), u64::from_le_bytes(seed)))));
    let mut extras = Extras::default();
    (extras.monitor.home, extras.rejoin, extras.backups) = (Some(raft.home), rejoin, Some(backups));
    Assembly::open(blueprint, extras).await
}

pub(super) async fn serve(assembly: &Assembly, name: &str, directory: &Directory) -> io::Result<()> {
    assembly.api.connect_live_sources(Arc::new(SimConnector { directory: directory.clone(), from: name.into() }));
    assembly.serve_peers(Box::new(SimListener::bind(directory.clone(), RAFT_PORT).await?));
    assembly.serve_callers(Box::new(SimListener::bind(directory.clone(), CLIENT_PORT).await?));
    Ok(())
}

pub(super) fn blueprint(machine: &Arc<Machine>, around: &Surroundings) -> Blueprint {
    around.directory.forget_shapes(&node_name(machine.id));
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
        alert_storage::set_aside::Disks { data: directories.clone(), audit: AUDIT.into() }.raft_id(&*host.files);
    let mut raft = RaftOptions::new(CLUSTER, directories.node_id, node, Timings::for_election_timeout(ELECTION));
    raft.log = around.log;
    (raft.admits_rejoins, raft.has_backup_store, raft.has_audit_store) = (true, true, true);
    if exchange::NODES.contains(&id) {
        (raft.home, raft.cluster.initial_members) = ("FR", exchange::NODES.map(|id| address(id, RAFT_PORT)).into());
    }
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

/// Opens a node without a backup store, a rejoin or a disk reserve.
pub(super) async fn open_plain(blueprint: Blueprint) -> Result<Assembly, AssemblyError> {
    let mut extras = Extras::default();
    extras.monitor.disk_reserve_mib = Some(0);
    Assembly::open(blueprint, extras).await
}
