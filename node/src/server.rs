//! Builds a complete node from its configuration: storage, consensus, services and ports.

use std::{
    net::SocketAddr,
    sync::{Arc, Mutex},
    time::Duration,
};

use alert_cluster_config::{
    NodeConfig,
    tls::{Reload, TlsError},
};
use alert_core::alert::UNITED_KINGDOM;
use futures::FutureExt;
use metrics_exporter_prometheus::PrometheusHandle;
use thiserror::Error;
use tokio::{sync::watch, task::JoinHandle};
use tokio_util::sync::CancellationToken;

use crate::{
    api::{
        Api, ApiOptions, TokenSealer, {self},
    },
    assembly::{Assembly, AssemblyError, Blueprint, read_tables},
    audit::{AuditLog, AuditOptions},
    maintenance::{
        Maintenance, {self},
    },
    monitor::trust::{Enforcer, remember_crls},
    monitor::{
        DiskSpace, home, watch_certificates, watch_machine, watch_node, watch_stalls, {self},
    },
    net::{Port, TcpConnector, TcpServer, TlsSourceConnector, Transport},
    ops::{Health, OpsServer, otlp},
    preflight::{
        Obstacle, {self},
    },
    raft::{RaftNode, RaftOptions},
    rejoin::Rejoin,
    seam::{Host, Lane, run},
    storage::set_aside::Disks,
    storage::{
        Storage,
        data_directory::DirectoryOptions,
        engine::rocks::{RocksEngines, RocksSettings},
        types::Node,
    },
};

const MIB: usize = 1 << 20;

/// Why a node does not start. Each is one sentence that an operator can act on.
#[derive(Debug, Error)]
pub enum ServerError {
    #[error(transparent)]
    Tls(#[from] TlsError),
    #[error(transparent)]
    Assembly(#[from] AssemblyError),
    #[error(transparent)]
    Machine(#[from] Obstacle),
    #[error("{0}")]
    Backup(String),
    #[error("{0}")]
    Home(String),
    #[error("--rejoin needs cluster.initial_members, to find the cluster")]
    NoSeeds,
    /// With `--rejoin`, the caller can have the node renew its identity.
    #[error("{damage}")]
    Damaged { damage: String, rejoin: Box<Rejoin> },
}

/// Settings from the command line or the environment. They are not in the configuration file, because an older release
/// refuses a file with unknown keys, and an operator may have to go back to it.
#[derive(Debug, Clone, Default, clap::Args)]
#[non_exhaustive]
pub struct StartOptions {
    /// Keep the cluster's feature version until 'alertctl cluster finalise-upgrade', so that an upgrade can be undone.
    #[arg(long, env = "ALERTD_HOLD_FEATURE_VERSION", value_parser = clap::builder::BoolishValueParser::new())]
    pub hold_feature_version: bool,
    /// The country of a cluster that this node forms. It cannot be changed later. Default: the country of the client
    /// CAs with national roles, or else GB.
    #[arg(long, env = "ALERTD_HOME_COUNTRY", value_name = "CODE")]
    pub home_country: Option<String>,
    /// Omit 'verdict' and 'reasons' from the HTTP search results of these callers, whose clients were generated from
    /// release 0.2.0. Give COUNTRY/AUTHORITY/SYSTEM for each, separated by commas. Any part may be *.
    #[arg(long, env = "ALERTD_HTTP_OMIT_VERDICT", value_name = "CALLERS")]
    pub http_omit_verdict: Option<api::Callers>,
    /// Export the spans of calls to this OTLP/HTTP collector, such as http://127.0.0.1:4318.
    #[arg(long, env = "ALERTD_OTLP_ENDPOINT", value_name = "URL")]
    pub otlp_endpoint: Option<otlp::Endpoint>,
    /// With an empty or damaged disk, join the cluster at cluster.initial_members under a new Raft id. As the leader,
    /// admit such nodes. Set it on every node.
    #[arg(long, env = "ALERTD_REJOIN", value_parser = clap::builder::BoolishValueParser::new())]
    pub rejoin: bool,
}

impl StartOptions {
    /// Fails if the options do not fit the configuration.
    pub fn check(&self, config: &NodeConfig) -> Result<(), ServerError> {
        if self.rejoin && config.cluster.initial_members.is_empty() { Err(ServerError::NoSeeds) } else { Ok(()) }
    }
}

/// A running node.
pub struct Server {
    node: RaftNode,
    api: Api,
    transport: Arc<Transport>,
    sealer: TokenSealer,
    storage: Storage,
    audit: Arc<AuditLog>,
    maintenance: Arc<Maintenance>,
    health: Health,
    rejoin: Option<Rejoin>,
    stopping: CancellationToken,
    failure: watch::Receiver<Option<String>>,
    /// The client port with the HTTP port, and the raft port, until they are awaited.
    ports: Mutex<Option<(JoinHandle<()>, JoinHandle<()>)>>,
}

impl Server {
    /// Opens everything and begins to serve. Ports are bound last, but the ops port: it tells how far the start is.
    pub async fn start(config: NodeConfig, metrics: PrometheusHandle) -> Result<Self, ServerError> {
        Self::start_with(config, metrics, &StartOptions::default()).await
    }

    /// [`Server::start`] with options.
    pub async fn start_with(
        config: NodeConfig,
        metrics: PrometheusHandle,
        options: &StartOptions,
    ) -> Result<Self, ServerError> {
        let host = Host::real();
        let health = Health::default();
        options.check(&config)?;
        let home = home::configured(&config, options.home_country.as_deref()).map_err(ServerError::Home)?;
        let settings = maintenance::Settings::read(&config.backup).map_err(ServerError::Backup)?;
        for warning in &settings.warnings {
            tracing::warn!("{warning}");
        }
        if options.hold_feature_version {
            tracing::info!("holding the feature version until 'alertctl cluster finalise-upgrade'");
        }
        let rendered = metrics.clone();
        let ops = OpsServer::bind(config.listen.ops, health.clone(), metrics)
            .await
            .map_err(|error| Obstacle::Listen { field: "ops", address: config.listen.ops, error })?;
        health.set_ready("started", false, "opening the data directories");
        for later in ["leader", "quorum", "audit"] {
            health.set_ready(later, false, "not checked yet");
        }
        tokio::spawn(ops.serve());

        let transport = Arc::new(Transport::open(&config)?);
        let sealer = TokenSealer::new(transport.token_key(&config.node.cluster_id), Arc::clone(&host.random));
        let tables = tokio::spawn(read_tables(Arc::clone(&host.blocking)));
        let (files, directories) = (Arc::clone(&host.files), config.storage.clone());
        run(&*host.blocking, Lane::Snapshot, move || preflight::check_directories(&*files, &directories)).await?;
        let machine = host.clone();
        let blueprint = Blueprint {
            engines: Arc::new(RocksEngines::new(rocks_settings(&config))),
            directories: data_directories(&config),
            audit: audit_options(&config),
            raft: RaftOptions {
                home: home.unwrap_or(UNITED_KINGDOM),
                holds_feature_version: options.hold_feature_version,
                admits_rejoins: options.rejoin,
                health: health.clone(),
                ..raft_options(&config)
            },
            connector: Arc::new(TcpConnector::new(Arc::clone(&transport))),
            options: ApiOptions::of(&config.limits, &config.policy),
            host,
            sealer: sealer.clone(),
        };
        let rejoin = options.rejoin.then(|| Rejoin::new(&blueprint, config.cluster.initial_members.clone()));
        let assembly = match (Assembly::open(blueprint).await, rejoin.clone().map(Box::new)) {
            (Err(error), Some(rejoin)) => {
                return Err(rejoin
                    .damage(&error)
                    .await
                    .map_or(error.into(), |damage| ServerError::Damaged { damage, rejoin }));
            }
            (assembly, _) => assembly?,
        };
        publish_trust(&assembly.node, &assembly.storage, &transport)?;
        let mut revocations = Enforcer {
            node: assembly.node.clone(),
            state: assembly.storage.state.clone(),
            transport: transport.clone(),
            enforced: Default::default(),
        };
        revocations.update().await;
        let maintenance = Maintenance::start(maintenance::Parts {
            config: config.clone(),
            settings,
            assembly: assembly.clone(),
            host: machine.clone(),
            transport: transport.clone(),
            health: health.clone(),
            metrics: Box::new(move || rendered.render()),
        });
        let Assembly { node, api, storage, audit } = assembly;
        api.connect_live_sources(Arc::new(TlsSourceConnector(Arc::clone(&transport))));

        let stopping = CancellationToken::new();
        let (failed, failure) = watch::channel(None);
        let mut space = DiskSpace::new(node.clone(), health.clone(), Arc::clone(&machine.blocking), &config.storage);
        space.measure().await;
        let raft_port = bind(config.listen.raft, &transport, Port::Raft).await?;
        let client_port = bind(config.listen.client, &transport, Port::Client).await?;
        let http_port = match config.listen.http {
            Some(address) => Some(bind(address, &transport, Port::Http).await?),
            None => None,
        };
        tracing::info!(
            node = config.node.name,
            client = %config.listen.client,
            raft = %config.listen.raft,
            ops = %config.listen.ops,
            http = config.listen.http.map(tracing::field::display),
            "node started"
        );
        let raft_served = tokio::spawn({
            let node = node.clone();
            let failed = failed.clone();
            async move {
                if let Err(error) = node.serve(Box::new(raft_port)).await {
                    failed.send_replace(Some(format!("the raft port failed: {error}")));
                }
            }
        });
        // Callers wait for them once, and not each for its first question.
        tables.await.expect("they are part of the program, and a test reads them");
        let client_served = tokio::spawn({
            let (api, stopping, failed) = (api.clone(), stopping.clone(), failed.clone());
            let ready = health.watch_ready();
            let omit_verdict = options.http_omit_verdict.clone().unwrap_or_default();
            async move {
                let stop = async move { stopping.cancelled().await };
                let grpc = async {
                    if let Err(error) = api::serve(api.clone(), Box::new(client_port), ready, stop).await {
                        failed.send_replace(Some(format!("the client port failed: {error}")));
                    }
                };
                let http = async {
                    if let Some(port) = http_port
                        && let Err(error) = api::serve_http_with(api.clone(), Box::new(port), omit_verdict).await
                    {
                        failed.send_replace(Some(format!("the HTTP port failed: {error}")));
                    }
                };
                tokio::join!(grpc, http);
            }
        });
        let home_check = home::watch(node.clone(), home, health.clone());
        let disks =
            [("log", storage.log.disk_work()), ("state", storage.state.disk_work()), ("audit", audit.disk_work())];
        for watch in [
            space.watch().boxed(),
            home_check.boxed(),
            revocations.run().boxed(),
            monitor::watch_set_aside(self::disks(&config), machine.clone(), health.clone()).boxed(),
            api.clone().run_exchange().boxed(),
            monitor::watch_deadlines(node.clone(), machine.clone()).boxed(),
            watch_stalls(node.clone(), disks, raft_options(&config).timings.no_progress, health.clone()).boxed(),
            watch_certificates(Arc::clone(&transport), machine.clock, health.clone()).boxed(),
            watch_machine(node.clone(), machine.blocking, health.clone()).boxed(),
        ] {
            monitor::spawn(stopping.clone().run_until_cancelled_owned(watch), failed.clone());
        }
        health.set_ready("started", true, "data directories are open and ports are bound");
        let watch = watch_node(
            node.clone(),
            audit.head(),
            audit.failure(),
            health.clone(),
            config.policy.local_without_quorum,
            failed.clone(),
            stopping.clone(),
        );
        monitor::spawn(watch, failed);
        Ok(Self {
            node,
            api,
            transport,
            sealer,
            storage,
            audit,
            maintenance,
            stopping,
            failure,
            health,
            rejoin,
            ports: Mutex::new(Some((client_served, raft_served))),
        })
    }

    /// Comes back when something has broken that only a restart, or an operator, can mend: what it was.
    pub async fn failed(&self) -> String {
        let mut failure = self.failure.clone();
        match failure.wait_for(Option::is_some).await {
            Ok(failure) => failure.clone().unwrap_or_default(),
            Err(_) => "the node's monitor task ended".into(),
        }
    }

    /// Returns when the node must restart to rejoin its cluster.
    pub async fn must_rejoin(&self) -> std::io::Result<()> {
        match &self.rejoin {
            Some(rejoin) => rejoin.watch(&self.node).await,
            None => std::future::pending().await,
        }
    }

    /// The node's checks.
    pub fn health(&self) -> &Health {
        &self.health
    }

    /// Reads certificates, CAs, CRLs, deny lists, identity rules and the token key again. An error changes nothing.
    pub fn reload(&self, config: &NodeConfig) -> Result<(), TlsError> {
        match self.transport.reload(config)? {
            Reload::Changed => {
                tracing::info!("certificates reloaded: new connections use the new ones");
                self.api.connect_live_sources(Arc::new(TlsSourceConnector(Arc::clone(&self.transport))));
                if self.sealer.exchange(self.transport.token_key(&config.node.cluster_id)) {
                    tracing::info!("the token key changed: tokens issued under the old key are now rejected");
                }
            }
            Reload::Unchanged => tracing::info!("certificates are unchanged"),
        }
        publish_trust(&self.node, &self.storage, &self.transport)
    }

    /// Hands over the leadership, lets calls under way end, and closes everything in order.
    pub async fn stop(&self) {
        const PORTS_GRACE: Duration = Duration::from_secs(12);
        // Calls under way still find the leader, here or on the node that it goes to.
        self.node.shutdown_leadership().await;
        self.api.stop();
        self.stopping.cancel();
        let ports = self.ports.lock().expect("held for this line only").take();
        let Some((client_port, raft_port)) = ports else { return };
        // Calls under way may still need the other nodes, so consensus stops after them.
        if tokio::time::timeout(PORTS_GRACE, client_port).await.is_err() {
            tracing::warn!("requests were still in flight after {PORTS_GRACE:?}");
        }
        self.node.stop().await;
        if tokio::time::timeout(PORTS_GRACE, raft_port).await.is_err() {
            tracing::warn!("peer connections were still open after {PORTS_GRACE:?}");
        }
        if let Ok(view) = self.storage.state.read() {
            // Records that are not copied now stay in the outbox.
            let _ = tokio::time::timeout(
                PORTS_GRACE,
                crate::backend::AuditBackend::copy_outbox(&*self.audit, Arc::new(view)),
            )
            .await;
        }
        self.maintenance.stop().await;
        if tokio::time::timeout(PORTS_GRACE, self.audit.flush()).await.is_err() {
            tracing::warn!("audit records were still queued after {PORTS_GRACE:?}");
        }
        if let Err(error) = self.storage.close().await {
            tracing::warn!(%error, "storage did not close cleanly");
        }
    }
}

async fn bind(address: SocketAddr, transport: &Arc<Transport>, port: Port) -> Result<TcpServer, ServerError> {
    let field = match port {
        Port::Client => "client",
        Port::Http => "http",
        Port::Raft => "raft",
    };
    let bound = TcpServer::bind(address, Arc::clone(transport), port).await;
    Ok(bound.map_err(|error| Obstacle::Listen { field, address, error })?)
}

fn publish_trust(node: &RaftNode, storage: &Storage, transport: &Transport) -> Result<(), TlsError> {
    let Some(tls) = transport.tls() else { return Ok(()) };
    node.publish_trust(&tls.current());
    remember_crls(tls, storage.directory.log_root())
}

pub(crate) fn disks(config: &NodeConfig) -> Disks {
    Disks { data: data_directories(config), audit: config.storage.audit_directory.clone() }
}

pub(crate) fn data_directories(config: &NodeConfig) -> DirectoryOptions {
    DirectoryOptions {
        log: config.storage.log_directory.clone(),
        state: config.storage.state_directory.clone(),
        cluster_id: config.node.cluster_id.clone(),
        node_id: config.node.id,
    }
}

pub(crate) fn rocks_settings(config: &NodeConfig) -> RocksSettings {
    RocksSettings {
        block_cache_bytes: config.storage.block_cache_mib as usize * MIB,
        write_buffer_bytes: config.storage.write_buffer_mib as usize * MIB,
        background_bytes_per_second: config.storage.compaction_rate_mib_per_s * MIB as u64,
        ..RocksSettings::default()
    }
}

pub(crate) fn audit_options(config: &NodeConfig) -> AuditOptions {
    AuditOptions {
        directory: config.storage.audit_directory.clone(),
        cluster_id: config.node.cluster_id.clone(),
        node_name: config.node.name.clone(),
        history_file: config.storage.log_directory.join("audit-history.json"),
    }
}

pub(crate) fn raft_options(config: &NodeConfig) -> RaftOptions {
    let node = Node {
        raft_address: config.raft_address(),
        client_address: config.client_address(),
        name: config.node.name.clone(),
        data_centre: config.node.data_centre.clone(),
        incarnation: String::new(),
    };
    let storage = &config.storage;
    let mut options = RaftOptions::new(&config.node.cluster_id, config.node.id, node, config.raft_times().into());
    options.cluster = config.cluster.clone();
    options.has_backup_store = config.backup.store.is_some();
    options.has_audit_store = config.backup.audit_store.is_some();
    options.log = storage.into();
    options.audit_retention = storage.audit_retention_days.map(|days| Duration::from_secs(days * 24 * 3600));
    options.integrity = storage.into();
    options.time = (&config.policy).into();
    options.proposals = (&config.limits).into();
    options.snapshot_bytes_per_second =
        (storage.snapshot_send_mib_per_s > 0).then(|| storage.snapshot_send_mib_per_s * MIB as u64);
    options
}
