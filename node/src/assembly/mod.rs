//! Assembles a node from its seams, starts all of its tasks, and stops them in order. The caller supplies the machine
//! and the ports: `server` the real ones, and the simulator and the tests their own.

mod damage;
mod peer_calls;

use std::{future::pending, io, sync::Arc, time::Duration};

use alert_api::{Api, ApiOptions, ApiParts, TokenSealer};
use alert_cluster_config::node::LiveSettings;
use alert_core::{
    search::normalise::{scripts::wade_giles, variants},
    state::read_command_level,
};
use alert_raft::{RaftNode, RaftOptions, StartError};
use alert_runtime::{
    backend::{AuditBackend, BoxFuture, Store},
    health::{Condition, Duty, Effect, Phase},
    seam::{Blocking, Connector, Host, Lane, Listener, run},
};
use alert_storage::{
    OpenError, Storage, data_directory::DirectoryOptions, drill::Gate, engine::Engines, set_aside::Disks,
    state::Release,
};
use thiserror::Error;
use tokio::time::timeout;

use crate::{
    audit,
    audit::{AuditLog, AuditOptions},
    cluster,
    cluster::Admin,
    jobs, monitor, older,
    recovery::{fork_guard::ForkWatch, loss, outages::Outages, readmit::Readmission, rejoin::Rejoin},
};

/// The longest wait of one step of a shutdown.
const STOP_STEP_TIMEOUT: Duration = Duration::from_secs(12);

/// What a node is made of.
pub struct Blueprint {
    pub host: Host,
    pub engines: Arc<dyn Engines>,
    pub directories: DirectoryOptions,
    pub audit: AuditOptions,
    pub raft: RaftOptions,
    pub connector: Arc<dyn Connector>,
    pub sealer: TokenSealer,
    pub options: ApiOptions,
}

type WrapStore = Box<dyn FnOnce(Arc<dyn Store>) -> Arc<dyn Store> + Send>;

/// The optional parts of a node.
#[derive(Default)]
#[non_exhaustive]
pub struct Extras {
    pub monitor: monitor::Settings,
    /// The limits and the policy in the node's file, which an applied description is compared with.
    pub configured: LiveSettings,
    pub rejoin: Option<Rejoin>,
    #[cfg(feature = "backup")]
    pub backups: Option<crate::maintenance::Setup>,
    /// Wraps the store that the services use. The test kit injects faults there.
    pub wrap_store: Option<WrapStore>,
    /// Tests play other releases.
    pub release: Release,
}

/// A node that is open and takes part in consensus; it serves what its owner hands it ports for.
#[derive(Clone)]
pub struct Assembly {
    pub node: RaftNode,
    pub api: Api,
    pub storage: Storage,
    pub audit: Arc<AuditLog>,
    pub admin: Admin,
    peer_calls: Arc<peer_calls::PeerCalls>,
}

/// Why a node does not open. Each is one sentence that an operator can act on.
#[derive(Debug, Error)]
pub enum AssemblyError {
    #[error(transparent)]
    Storage(#[from] OpenError),
    #[error(transparent)]
    Audit(#[from] audit::OpenError),
    #[error(transparent)]
    Raft(#[from] StartError),
}

impl Assembly {
    /// Opens the directories and starts consensus and services on them.
    ///
    /// # Errors
    /// [`AssemblyError`]: directories that are refused, storage that cannot be read, options that contradict each other.
    pub fn open(blueprint: Blueprint, extras: Extras) -> BoxFuture<'static, Result<Self, AssemblyError>> {
        // Boxed, or the simulator, the test kit and the tests would each compile the node's tasks again.
        Box::pin(Self::assemble(blueprint, extras))
    }

    async fn assemble(blueprint: Blueprint, extras: Extras) -> Result<Self, AssemblyError> {
        let Blueprint { host, engines, directories, audit, raft, connector, sealer, options } = blueprint;
        let options = ApiOptions { has_audit_archive: raft.has_audit_store, ..options };
        let (health, disks) =
            (raft.health.clone(), Disks { data: directories.clone(), audit: audit.directory.clone() });
        health.raise(Condition::Starting, "opening the data directories");
        health
            .set(Condition::StoreUnchecked, raft.has_backup_store.then_some("it has not yet checked its backup store"));
        let storage = {
            let (host, audit) = (host.clone(), audit.directory.clone());
            run(&*host.blocking.clone(), Lane::Snapshot, move || {
                let storage = Storage::open_as(&host, &engines, &directories, extras.release)?;
                storage.directory.claim_audit(&*host.files, &audit)?;
                Ok::<_, OpenError>(storage)
            })
            .await?
        };
        let audit = Arc::new(AuditLog::open(host.clone(), audit, &health).await?);
        let writes_waiting_max = raft.proposals.queue_commands;
        let gate = Gate::start(&storage.state, &health);
        let connector = gate.peers(connector, raft.cluster.addresses().cloned().collect());
        let node = RaftNode::start(raft, host.clone(), storage.clone(), connector).await?;
        node.set_serves_without_quorum(options.local_without_quorum);
        // Before any job proposes a time. The enforcer reports a failure.
        cluster::settings::applied(&node).iter().flatten().for_each(|it| node.set_settings(it));
        let outages = Outages::start(&node);
        // First, because it keeps a fork from proposing anything.
        let forks = ForkWatch::start(&node, outages.clone());
        let divergence = health.task("log divergence", Phase::Jobs).finishing(Phase::Jobs, STOP_STEP_TIMEOUT);
        divergence.spawn(loss::leave_when_diverged(node.clone()));
        if let Some(rejoin) = extras.rejoin.filter(|_| !gate.is_closed()) {
            health.job("rejoin").repeat(&node, rejoin);
        }
        let admin = cluster::start(&node, extras.configured);
        jobs::start(&node, &audit);
        let older = older::start(&node, &audit).await;
        let awaits_load = extras.monitor.awaits_load;
        monitor::start(&admin, &audit, disks, extras.monitor).await;
        let wrap_store = extras.wrap_store.unwrap_or_else(|| Box::new(|store| store));
        let parts = ApiParts {
            store: wrap_store(Arc::new(node.clone())),
            audit: Arc::clone(&audit) as _,
            audit_log: Arc::clone(&audit) as _,
            admin: Arc::new(admin.clone()),
            host,
            sealer,
            options,
        };
        let api = Api::with_health(parts, health, writes_waiting_max);
        let mut settings = cluster::settings::Enforcer { api: api.clone(), in_force: None };
        settings.round(&node).await;
        node.health().job("settings").repeat(&node, settings);
        api.older_states().get_or_init(|| older);
        api.set_gate(Box::new(gate.clone()));
        monitor::quotas::start(&node, api.clone());
        if awaits_load {
            api.await_load();
        }
        #[cfg(feature = "backup")]
        if let Some(setup) = extras.backups {
            api.maintenance()
                .get_or_init(|| crate::maintenance::Maintenance::start(&admin, &audit, setup, gate, outages));
        }
        let readmission = Readmission::new(&admin);
        let peer_calls = Arc::new(peer_calls::PeerCalls {
            api: api.clone(),
            admin: admin.clone(),
            audit: audit.clone(),
            forks,
            readmission,
        });
        Ok(Self { node, api, storage, audit, admin, peer_calls })
    }

    /// Serves the Raft port.
    pub fn serve_peers(&self, port: Box<dyn Listener>) {
        let (node, calls) = (self.node.clone(), self.peer_calls.clone());
        self.serve(
            "raft port",
            Phase::Consensus,
            async move { node.serve(port, calls).await.map_err(io::Error::other) },
        );
    }

    /// Serves the HTTP port.
    pub fn serve_http(&self, port: Box<dyn Listener>) {
        self.serve("HTTP port", Phase::Calls, alert_api::http::serve(self.api.clone(), port));
    }

    /// Serves the client port, and begins the exchange with partners. This completes the start.
    pub fn serve_callers(&self, port: Box<dyn Listener>) {
        let health = self.node.health();
        self.serve(
            "client port",
            Phase::Calls,
            alert_api::serve(self.api.clone(), port, health.watch_ready(), pending()),
        );
        self.api.start_exchange();
        self.admin.detect();
        health.report(Condition::Starting, false, "data directories are open and ports are bound");
    }

    fn serve(&self, name: &'static str, phase: Phase, served: impl Future<Output = io::Result<()>> + Send + 'static) {
        let health = self.node.health().clone();
        health.task(name, phase).finishing(phase, STOP_STEP_TIMEOUT).spawn(async move {
            let error = served.await.err().unwrap_or_else(|| io::Error::other("its listener has closed"));
            if !health.stopping(phase).is_cancelled() {
                health.raise(Condition::TaskFailed, format!("the {name} failed: {error}"));
            }
        });
    }

    /// Returns the reason once the process must exit.
    pub async fn failed(&self) -> String {
        self.node.health().wait_for(Effect::Exit).await
    }

    /// Fails readiness, sends callers away and hands leadership over. The node still answers every call.
    pub async fn begin_drain(&self) {
        self.node.health().raise(Condition::Stopping, "stopping");
        // A transfer that waits for a stalled disk may be running.
        let _ = timeout(STOP_STEP_TIMEOUT, self.admin.placement.resign()).await;
    }

    /// Stops all tasks and closes the storage. Every step has a time limit.
    pub async fn stop(&self) {
        let health = self.node.health();
        health.raise(Condition::Stopping, "stopping");
        // Calls in flight may still need the other nodes, so consensus stops after them.
        health.stop_tasks(Phase::Calls).await;
        health.stop_tasks(Phase::Jobs).await;
        let was_removed = self.node.was_removed();
        stop_step("consensus", self.node.stop()).await;
        if let Ok(view) = self.storage.state.read() {
            // Records that are not copied now stay in the outbox.
            stop_step("the copy of the audit outbox", self.audit.copy_outbox(Arc::new(view))).await;
        }
        if was_removed {
            let level = self.storage.state.read().ok().and_then(|view| read_command_level(&view).ok()).unwrap_or(0);
            stop_step("the closing record", self.audit.close(self.node.options().home, level)).await;
        }
        health.stop_tasks(Phase::Shipping).await;
        stop_step("the audit log", self.audit.flush()).await;
        if let Some(Err(error)) = stop_step("the storage", self.storage.close()).await {
            tracing::warn!(%error, "storage did not close cleanly");
        }
    }
}

async fn stop_step<T>(what: &str, step: impl Future<Output = T>) -> Option<T> {
    let done = timeout(STOP_STEP_TIMEOUT, step).await;
    done.inspect_err(|_| tracing::warn!("{what} did not finish within {STOP_STEP_TIMEOUT:?} of the shutdown")).ok()
}

/// Reads what searches keep for the life of the process, which takes longer than a caller may wait.
pub async fn read_tables(blocking: Arc<dyn Blocking>) {
    let read = || {
        variants::groups("");
        wade_giles::in_pinyin([""]);
    };
    run(&*blocking, Lane::Read, read).await;
}
