//! Configures and builds a local cluster.

use std::{
    collections::BTreeMap,
    env,
    net::IpAddr,
    path::{Path, PathBuf},
    sync::Mutex,
    time::Duration,
};

use alert_cluster_config::{
    NodeConfig,
    dev_cluster::{DevCluster, loopback_of},
};
use anyhow::{Context, bail};

use super::{
    binaries::Binaries,
    certificates::SetUp,
    cleanup::Keeper,
    cluster::LocalCluster,
    node::NodeSettings,
    ports::{PortBlock, check_address},
};

/// A node that is not live or ready by then will not be: generous, because a busy machine with two processors runs
/// three nodes and the tests.
const READY_LIMIT: Duration = Duration::from_secs(60);

/// What stays when the cluster is dropped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Keep {
    /// Nothing.
    Nothing,
    /// The directory with configuration, logs and data; the processes end.
    Files,
    /// All: the processes run on, also when ours ends.
    Running,
}

/// Changes the configuration of a node before its first start.
pub(super) type Change = Box<dyn Fn(&mut NodeConfig) + Send + Sync>;

/// Settings of a cluster; each has a default.
#[must_use]
pub struct ClusterBuilder {
    nodes: u64,
    data_centres: Vec<String>,
    home: &'static str,
    partners: Vec<String>,
    http: bool,
    directory: Option<PathBuf>,
    binaries: Option<Binaries>,
    log_filter: String,
    environment: Vec<(String, String)>,
    change: Option<Change>,
    ready_limit: Duration,
    keep: Keep,
    is_resumable: bool,
    set_up: SetUp,
}

impl Default for ClusterBuilder {
    fn default() -> Self {
        let kept = env::var_os("KEEP").is_some_and(|value| !value.is_empty() && value != "0");
        Self {
            nodes: 3,
            data_centres: ["lon", "man", "edi"].map(str::to_owned).to_vec(),
            home: "GB",
            partners: vec!["FR".to_owned()],
            http: false,
            directory: None,
            binaries: None,
            log_filter: "info".to_owned(),
            // The harness polls /readyz, which a node would take for a load balancer.
            environment: vec![("ALERTD_DRAIN_S".into(), "0".into())],
            change: None,
            is_resumable: false,
            set_up: SetUp::Generated,
            ready_limit: READY_LIMIT,
            keep: if kept { Keep::Files } else { Keep::Nothing },
        }
    }
}

impl ClusterBuilder {
    /// How many nodes, 1 to 9; default 3. Further ones can join later, up to 10 in all.
    pub fn nodes(mut self, nodes: u64) -> Self {
        self.nodes = nodes.clamp(1, 9);
        self
    }

    /// Data centres over which the nodes are spread in turn; each has a loopback address of its own. Default: lon, man,
    /// edi.
    pub fn data_centres(mut self, names: &[&str]) -> Self {
        self.data_centres = names.iter().map(|name| (*name).to_owned()).collect();
        self
    }

    /// The cluster's own country. Default: GB.
    pub fn home(mut self, country: &'static str) -> Self {
        self.home = country;
        self
    }

    /// Countries of partners, each with an authority and a client "partner-CC". Default: FR.
    pub fn partners(mut self, countries: &[&str]) -> Self {
        self.partners = countries.iter().map(|country| (*country).to_owned()).collect();
        self
    }

    /// Gives the nodes all of the generator's options. They then form the cluster by themselves, and give no negative
    /// result before [`LocalCluster::declare_loaded`]. Default: only the generator's certificates and identity rules.
    pub fn advised(self) -> Self {
        Self { set_up: SetUp::Advised, ..self }
    }

    /// Uses development certificates, which state their own roles, and no options. Every release accepts these.
    pub fn development(self) -> Self {
        Self { set_up: SetUp::Development, ..self }
    }

    /// Turns on the HTTP/JSON API of every node.
    pub fn http(mut self) -> Self {
        self.http = true;
        self
    }

    /// Where everything is written. Default: a new directory in the system's temporary one.
    pub fn directory(mut self, path: impl Into<PathBuf>) -> Self {
        self.directory = Some(path.into());
        self
    }

    /// The programs. Default: those of this build ([`Binaries::find`]).
    pub fn binaries(mut self, binaries: Binaries) -> Self {
        self.binaries = Some(binaries);
        self
    }

    /// What the nodes log. Default: "info".
    pub fn log_filter(mut self, filter: &str) -> Self {
        self.log_filter = filter.to_owned();
        self
    }

    /// Adds a variable to every node's environment.
    pub fn environment(mut self, name: &str, value: &str) -> Self {
        self.environment.push((name.to_owned(), value.to_owned()));
        self
    }

    /// Changes the configuration of every node, later ones included.
    pub fn configure(mut self, change: impl Fn(&mut NodeConfig) + Send + Sync + 'static) -> Self {
        self.change = Some(Box::new(change));
        self
    }

    /// How long waiting for a node to be live or ready may take. Default: 60 s.
    pub fn ready_limit(mut self, limit: Duration) -> Self {
        self.ready_limit = limit;
        self
    }

    /// What stays when the cluster is dropped. Default: nothing, or the files when KEEP is set in the environment.
    pub fn keep(mut self, keep: Keep) -> Self {
        self.keep = keep;
        self
    }

    /// Keeps the files, and reuses the data and ports of an earlier cluster in `directory`.
    pub fn resumable(self, directory: &Path) -> Self {
        Self { is_resumable: true, ..self.directory(directory).keep(Keep::Files) }
    }

    /// Writes everything; nothing is started.
    pub fn write(self) -> anyhow::Result<LocalCluster> {
        let binaries = self.binaries.map_or_else(Binaries::find, Ok)?;
        if !binaries.alertd.is_file() {
            bail!("there is no program {}", binaries.alertd.display());
        }
        let addresses: Vec<IpAddr> = (0..self.data_centres.len().max(1)).map(loopback_of).collect();
        for address in &addresses {
            check_address(*address)?;
        }

        let directory = match self.directory {
            Some(path) => std::path::absolute(path)?,
            // Its name only: the cluster removes it, if it is to be removed.
            None => tempfile::Builder::new().prefix("alertstore-").tempdir().context("a temporary directory")?.keep(),
        };
        let keeper = if self.keep == Keep::Nothing { Some(Keeper::of(&directory)?) } else { None };
        let logs = directory.join("logs");
        std::fs::create_dir_all(&logs).with_context(|| logs.display().to_string())?;
        let ports = if self.is_resumable {
            PortBlock::take_again(&addresses, &directory.join("first-port"))?
        } else {
            PortBlock::take(&addresses)?
        };
        let mut plan = DevCluster {
            partners: self.partners,
            http: self.http,
            log_filter: self.log_filter,
            ..DevCluster::on_loopback(&directory, self.nodes, &self.data_centres, ports.first)
        };
        if self.set_up == SetUp::Advised {
            plan.initial_members = plan.nodes.iter().map(|node| node.raft.to_string()).collect();
        }
        // A variable, because the programs may be of a release whose option takes no value.
        let loaded = (self.set_up == SetUp::Development).then(|| ("ALERTD_AWAIT_LOAD".into(), "false".into()));
        let settings = NodeSettings {
            program: binaries.alertd,
            logs,
            ready_limit: self.ready_limit,
            outlives: self.keep == Keep::Running,
            environment: loaded.into_iter().chain(self.environment).collect(),
        };
        let files = self.set_up.write(&plan, self.home)?;
        let cluster = LocalCluster {
            directory,
            home: self.home,
            set_up: self.set_up,
            plan: Mutex::new(plan),
            data_centres: self.data_centres,
            clients: files.clients.into_iter().collect(),
            settings,
            change: self.change,
            nodes: Mutex::new(BTreeMap::new()),
            keep: self.keep,
            keeper,
            ports,
        };
        for (index, path) in files.nodes.into_iter().enumerate() {
            cluster.adopt(index as u64 + 1, path)?;
        }
        Ok(cluster)
    }

    /// Writes everything, starts every node, forms the cluster with all nodes as voters, and waits until all are ready.
    pub async fn start(self) -> anyhow::Result<LocalCluster> {
        let cluster = self.write()?;
        cluster.bring_up().await?;
        Ok(cluster)
    }
}
