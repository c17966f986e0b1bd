//! Builds a complete node from its configuration: storage, consensus, services and ports.

use std::{collections::BTreeSet, net::SocketAddr, path::PathBuf, sync::Arc, time::Duration};

use alert_api::{ApiOptions, TokenSealer};
use alert_cluster_config::{
    NodeConfig,
    identity::roles,
    tls::{Reload, TlsError},
};
use alert_core::alert::UNITED_KINGDOM;
use alert_raft::RaftOptions;
use alert_runtime::{
    health::{Condition, Health, Readiness},
    net::{Port, TcpConnector, TcpServer, TlsSourceConnector, Transport},
    ops::otlp,
    seam::{Host, Lane},
};
use alert_storage::{
    data_directory::DirectoryOptions,
    engine::{
        Engines,
        rocks::{RocksEngines, RocksSettings},
    },
    set_aside::Disks,
    types::Node,
};
use metrics_exporter_prometheus::PrometheusHandle;
use thiserror::Error;
use tokio::time::{Instant, sleep};

use crate::{
    access::Access,
    assembly::{Assembly, AssemblyError, Blueprint, Extras, read_tables},
    audit::AuditOptions,
    cluster::settings,
    maintenance, monitor,
    monitor::{home, trust::remember_crls},
    officers::Policy,
    ops_port, preflight,
    preflight::Obstacle,
    recovery::rejoin::Rejoin,
};

const MIB: usize = 1 << 20;
/// The block cache of a backup's verification, which reads each block once.
const VERIFY_CACHE_BYTES: usize = 16 * MIB;
/// By default, HAProxy takes a node out after three failed checks, two seconds apart.
const DRAIN: Duration = Duration::from_secs(7);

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
    #[error("{0}")]
    Option(String),
    /// With `--rejoin`, the caller can have the node renew its identity.
    #[error("{damage}")]
    Damaged { damage: String, rejoin: Box<Rejoin> },
}

/// Settings from the command line or the environment. They are not in the configuration file, because an older release
/// refuses a file with unknown keys, and an operator may have to go back to it.
#[derive(Debug, Clone, Default, clap::Args)]
#[non_exhaustive]
pub struct StartOptions {
    /// The country of a cluster that this node forms. It cannot be changed later. Default: the country of the client
    /// CAs with national roles, or else GB.
    #[arg(long, env = "ALERTD_HOME_COUNTRY", value_name = "CODE")]
    pub home_country: Option<String>,
    /// Export the spans of calls to this OTLP/HTTP collector, such as http://127.0.0.1:4318.
    #[arg(long, env = "ALERTD_OTLP_ENDPOINT", value_name = "URL")]
    pub otlp_endpoint: Option<otlp::Endpoint>,
    /// With an empty or damaged disk, join the cluster at cluster.initial_members under a new Raft id. As the leader,
    /// admit such nodes. Set it on every node.
    #[arg(long, env = "ALERTD_REJOIN", value_parser = clap::builder::BoolishValueParser::new())]
    pub rejoin: bool,
    /// After SIGTERM, fail /readyz but keep serving for this long, so that load balancers notice. Default: up to 7,
    /// while /readyz is polled at least every 2.5 seconds.
    #[arg(long, env = "ALERTD_DRAIN_S", value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(..=3600))]
    pub drain_s: Option<u64>,
    /// Ask callers behind a load balancer to reconnect after about this long, so that they spread evenly again.
    /// Default: never. A generated cluster sets 120.
    #[arg(long, env = "ALERTD_CONNECTION_AGE_S", value_name = "SECONDS")]
    #[arg(value_parser = clap::value_parser!(u64).range(..=86_400))]
    pub connection_age_s: Option<u64>,
    /// After SIGTERM, keep running until the quorum can spare this node. A second signal stops it at once.
    #[arg(long, env = "ALERTD_WAIT_TO_STOP", value_parser = clap::builder::BoolishValueParser::new())]
    pub wait_to_stop: bool,
    /// Give no negative result until a bureau runs 'alertctl sources loaded'. Default: true for a new cluster, which
    /// remembers it. False has an effect only when the cluster forms, and is for development.
    #[arg(long, env = "ALERTD_AWAIT_LOAD", value_parser = clap::builder::BoolishValueParser::new())]
    #[arg(value_name = "BOOLEAN", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    pub await_load: Option<bool>,
    /// Verify officers by certificate or OpenID Connect token, as this file says. Set it on every node.
    #[arg(long, env = "ALERTD_OFFICER_POLICY", value_name = "FILE")]
    pub officer_policy: Option<PathBuf>,
    /// The roles that an operator may give with 'alertctl caller add', separated by commas. An operator who can get a
    /// certificate from a trusted CA can then take them. Default: none. Set it on every node.
    #[arg(long, env = "ALERTD_CALLER_ROLES", value_name = "ROLES", value_delimiter = ',')]
    pub caller_roles: Vec<String>,
    /// Both always apply. A node is upgraded with the options file of its former release, which may have them.
    #[arg(long = "bar-removed", alias = "hold-feature-version", hide = true, action = clap::ArgAction::Count)]
    _always_on: u8,
    /// Refused, because the callers that it named would fail without a word.
    #[arg(long = "http-omit-verdict", env = "ALERTD_HTTP_OMIT_VERDICT", hide = true, value_parser = refuse_omitted_verdicts)]
    _omit_verdict: Option<()>,
    /// Form a cluster at this feature version, as an older release would, to test an upgrade.
    #[arg(long, env = "ALERTD_FIRST_FEATURE_VERSION", hide = true)]
    first_feature_version: Option<u32>,
    /// Do not start unless a file system is mounted at each of these directories, separated by commas.
    #[arg(long, env = "ALERTD_REQUIRE_MOUNTS", value_name = "DIRECTORIES", value_delimiter = ',')]
    pub require_mounts: Vec<PathBuf>,
}

fn refuse_omitted_verdicts(callers: &str) -> Result<(), &'static str> {
    let remedy = "every search result now has 'verdict' and 'reasons'; once these callers accept them, remove this option \
                  and ALERTD_HTTP_OMIT_VERDICT";
    if callers.is_empty() { Ok(()) } else { Err(remedy) }
}

impl StartOptions {
    /// Fails if the options do not fit the configuration.
    pub fn check(&self, config: &NodeConfig) -> Result<(), ServerError> {
        self.checked_policy(config).map(drop)
    }

    /// [`Self::check`], which also returns the officer policy.
    pub(crate) fn checked_policy(&self, config: &NodeConfig) -> Result<Option<Policy>, ServerError> {
        self.check_caller_roles(config).map_err(ServerError::Option)?;
        let policy = self.check_mounts().and_then(|()| self.policy()).map_err(ServerError::Option)?;
        if self.rejoin && config.cluster.initial_members.is_empty() { Err(ServerError::NoSeeds) } else { Ok(policy) }
    }

    fn check_caller_roles(&self, config: &NodeConfig) -> Result<(), String> {
        if let Some(role) =
            self.caller_roles.iter().find(|it| *it == roles::NODE || !roles::KNOWN.contains(&it.as_str()))
        {
            return Err(format!("--caller-roles: '{role}' is not the role of a caller"));
        }
        // No command changes the files, so their operator can always undo a mistake.
        let given = || config.tls.cluster_identities.iter().flatten().filter_map(|it| it.role.as_deref());
        let lacks_operator = given().any(|it| it.starts_with("node:")) && given().all(|it| it != roles::OPERATOR);
        if lacks_operator && !self.caller_roles.is_empty() {
            return Err("--caller-roles needs a rule for at least one operator in tls.cluster_identities".into());
        }
        Ok(())
    }

    /// Fails if a required mount is missing.
    pub fn check_mounts(&self) -> Result<(), String> {
        self.require_mounts.iter().try_for_each(|it| preflight::check_mount(it))
    }

    fn policy(&self) -> Result<Option<Policy>, String> {
        self.officer_policy.as_deref().map(Policy::read).transpose()
    }

    /// The options that should be equal on all nodes. `policy` is a fingerprint.
    fn shared(&self, policy: Option<&str>) -> Vec<(String, String)> {
        let policy = ("--officer-policy".into(), policy.unwrap_or("unset").into());
        let caller_roles = Vec::from_iter(BTreeSet::from_iter(self.caller_roles.clone())).join(",");
        let caller_roles =
            ("--caller-roles".into(), if caller_roles.is_empty() { "unset".into() } else { caller_roles });
        vec![("--rejoin".into(), self.rejoin.to_string()), policy, caller_roles]
    }
}

/// A running node.
pub struct Server {
    assembly: Assembly,
    transport: Arc<Transport>,
    sealer: TokenSealer,
    options: StartOptions,
    /// As at the start.
    config: NodeConfig,
    /// The fingerprint of the officer policy in force.
    policy: Option<String>,
    /// Keeps `alertctl audit close` away, where the file system has locks.
    _audit_lock: Option<std::fs::File>,
}

impl Server {
    /// Opens everything and begins to serve. Ports are bound last, but the ops port: it tells how far the start is.
    pub async fn start(
        config: NodeConfig,
        metrics: PrometheusHandle,
        options: &StartOptions,
    ) -> Result<Self, ServerError> {
        let host = Host::real();
        let health = Health::default();
        let officers = options.checked_policy(&config)?;
        let policy = officers.as_ref().map(|it| it.fingerprint.clone());
        let home = home::configured(&config, options.home_country.as_deref()).map_err(ServerError::Home)?;
        let settings = maintenance::Settings::read(&config.backup).map_err(ServerError::Backup)?;
        for warning in &settings.warnings {
            tracing::warn!("{warning}");
        }
        let rendered = metrics.clone();
        health.raise(Condition::Starting, "opening the data directories");
        for later in [Condition::NoLeader, Condition::CutOff] {
            health.raise(later, "not checked yet");
        }
        health.set(Condition::PolicyUnmatched, officers.as_ref().and_then(|it| it.unmatched(&config.tls)));
        ops_port::open(config.listen.ops.clone(), &health, metrics).await?;

        let transport = Arc::new(Transport::open(&config)?);
        let sealer = TokenSealer::new(transport.token_key(&config.node.cluster_id), Arc::clone(&host.random));
        sealer.rotate(transport.token_key(&config.node.cluster_id), &transport.other_token_keys());
        let tables = tokio::spawn(read_tables(Arc::clone(&host.blocking)));
        let (files, directories) = (Arc::clone(&host.files), config.storage.clone());
        host.run(Lane::Snapshot, move || preflight::check_directories(&*files, &directories)).await?;
        let _audit_lock =
            std::fs::File::open(&config.storage.audit_directory).ok().filter(|it| it.try_lock_shared().is_ok());
        let blueprint = Blueprint {
            engines: rocks_engines(&config),
            directories: data_directories(&config),
            audit: audit_options(&config),
            raft: RaftOptions {
                home: home.unwrap_or(UNITED_KINGDOM),
                awaits_load: options.await_load != Some(false),
                first_feature_version_max: options.first_feature_version.unwrap_or(u32::MAX),
                admits_rejoins: options.rejoin,
                health: health.clone(),
                ..raft_options(&config)
            },
            connector: Arc::new(TcpConnector::new(Arc::clone(&transport))),
            options: ApiOptions {
                connection_age: options.connection_age_s.filter(|it| *it > 0).map(Duration::from_secs),
                ..ApiOptions::of(&config.limits, &config.policy)
            },
            host,
            sealer: sealer.clone(),
        };
        let rejoin = options.rejoin.then(|| Rejoin::new(&blueprint, config.cluster.initial_members.clone()));
        let verifying = RocksSettings { block_cache_bytes: VERIFY_CACHE_BYTES, ..RocksSettings::default() };
        let extras = Extras {
            monitor: monitor::Settings {
                home,
                disk_reserve_mib: config.storage.disk_reserve_mib,
                transport: Some(transport.clone()),
                awaits_load: options.await_load == Some(true),
            },
            configured: config.live_settings(),
            rejoin: rejoin.clone(),
            backups: Some(maintenance::Setup {
                config: config.clone(),
                settings,
                transport: transport.clone(),
                engines: Arc::new(RocksEngines::new(verifying)),
                store: None,
                shared_options: options.shared(policy.as_deref()),
                metrics: Box::new(move || rendered.render()),
            }),
            ..Default::default()
        };
        let assembly = match (Assembly::open(blueprint, extras).await, rejoin.map(Box::new)) {
            (Err(error), Some(rejoin)) => {
                return Err(rejoin
                    .damage(&error)
                    .await
                    .map_or(error.into(), |damage| ServerError::Damaged { damage, rejoin }));
            }
            (assembly, _) => assembly?,
        };
        publish_trust(&assembly, &transport, &config, policy.as_deref())?;
        Access::start(&assembly.node, &assembly.api, transport.clone(), options.caller_roles.clone(), officers).await;
        assembly.api.connect_live_sources(Arc::new(TlsSourceConnector(Arc::clone(&transport))));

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
        assembly.serve_peers(Box::new(raft_port));
        // Callers wait for them once, and not each for its first question.
        tables.await.expect("they are part of the program, and a test reads them");
        if let Some(port) = http_port {
            assembly.serve_http(Box::new(port));
        }
        assembly.serve_callers(Box::new(client_port));
        Ok(Self { assembly, transport, sealer, options: options.clone(), config, policy, _audit_lock })
    }

    /// Comes back when something has broken that only a restart, or an operator, can mend: what it was.
    pub async fn failed(&self) -> String {
        self.assembly.failed().await
    }

    /// The node's checks.
    pub fn health(&self) -> &Health {
        self.assembly.node.health()
    }

    /// Reads certificates, CAs, CRLs, deny lists, identity rules and the token key again. An error changes nothing,
    /// unless it is only in the files of partners.
    pub fn reload(&self, config: &NodeConfig) -> Result<(), TlsError> {
        let read = self.options.policy();
        self.health().set(Condition::PolicyUnmatched, read.iter().flatten().find_map(|it| it.unmatched(&config.tls)));
        let policy = match read {
            Ok(read) => (read.map(|it| it.fingerprint) != self.policy).then(|| "--officer-policy".into()),
            Err(_) => Some("--officer-policy (invalid; run alertd --check first)".into()),
        };
        let applied = settings::applied(&self.assembly.node).unwrap_or_default();
        let waiting = self.config.under(applied.clone()).awaiting_restart(&config.under(applied));
        let waiting = Vec::from_iter(waiting.into_iter().chain(policy)).join(", ");
        self.health().set(
            Condition::AwaitsRestart,
            (!waiting.is_empty()).then(|| format!("these changes need a restart: {waiting}")),
        );
        match self.transport.reload(config)? {
            Reload::Changed => {
                tracing::info!("certificates reloaded: new connections use the new ones");
                self.assembly.api.connect_live_sources(Arc::new(TlsSourceConnector(Arc::clone(&self.transport))));
                let others = self.transport.other_token_keys();
                if self.sealer.rotate(self.transport.token_key(&config.node.cluster_id), &others) {
                    tracing::info!(
                        keys = others.len() + 1,
                        "the token key changed: only tokens of the listed keys are accepted"
                    );
                }
            }
            Reload::Unchanged => tracing::info!("certificates are unchanged"),
        }
        publish_trust(&self.assembly, &self.transport, config, self.policy.as_deref())?;
        self.transport.check_partners()
    }

    /// Prepares a planned stop. The node serves until the quorum can spare it and load balancers have noticed.
    pub async fn drain(&self) {
        if self.options.wait_to_stop {
            self.assembly.admin.wait_to_stop().await;
        }
        // A stale node sends callers away already, but a balancer may still be using it.
        let stale_at = (*self.health().readiness().borrow() == Readiness::Stale).then(Instant::now);
        self.assembly.begin_drain().await;
        let since = stale_at.unwrap_or(self.health().sends_away().await);
        let until = since + self.options.drain_s.map_or(DRAIN, Duration::from_secs);
        let has_others = !self.assembly.node.other_members().is_empty();
        while Instant::now() < until && (self.options.drain_s.is_some() || has_others && self.health().is_polled()) {
            sleep(Duration::from_millis(100)).await;
        }
    }

    /// Hands over the leadership, lets calls under way end, and closes everything in order.
    pub async fn stop(&self) {
        self.assembly.begin_drain().await;
        self.assembly.stop().await;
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

fn publish_trust(
    assembly: &Assembly,
    transport: &Transport,
    config: &NodeConfig,
    policy: Option<&str>,
) -> Result<(), TlsError> {
    let Some(tls) = transport.tls() else { return Ok(()) };
    // First, because it may drop a partner's CA.
    let remembered = remember_crls(tls, assembly.storage.directory.log_root());
    assembly.admin.checks.publish_trust(&tls.current());
    if let Err(error) = monitor::trust::record_change(assembly.node.host(), config, tls, policy) {
        tracing::error!(%error, "failed to record a change of trust in the audit log; reload to try again");
    }
    remembered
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

pub(crate) fn rocks_engines(config: &NodeConfig) -> Arc<dyn Engines> {
    Arc::new(RocksEngines::new(RocksSettings {
        block_cache_bytes: config.storage.block_cache_mib as usize * MIB,
        write_buffer_bytes: config.storage.write_buffer_mib as usize * MIB,
        background_bytes_per_second: config.storage.compaction_rate_mib_per_s * MIB as u64,
        ..RocksSettings::default()
    }))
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
    options.has_backup_store = config.backup.store().is_some();
    options.has_audit_store = config.backup.audit_store().is_some();
    options.log = storage.into();
    options.audit_retention = storage.audit_retention_days.map(|days| Duration::from_secs(days * 24 * 3600));
    options.integrity = storage.into();
    options.time = (&config.policy).into();
    options.proposals = (&config.limits).into();
    options.snapshot_bytes_per_second =
        (storage.snapshot_send_mib_per_s > 0).then(|| storage.snapshot_send_mib_per_s * MIB as u64);
    options
}
