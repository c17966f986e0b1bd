//! A development cluster on one machine: certificates and node and client configuration, in one relocatable directory.
//!
//! ```text
//! ca/     cluster, uk-clients, partner-fr (.pem and .key)
//! tls/    a certificate and key for each node and client
//! node1.toml ...  client-operator.toml, client-bureau.toml, client-partner-fr.toml ...
//! haproxy.cfg
//! data/   each node's data: data/node1/{log,state,audit}
//! ```
//!
//! Each data centre has its own loopback address (127.0.0.1, 127.0.0.2 ...), so that two data centres can be
//! partitioned by address.

use std::{
    collections::BTreeSet,
    net::{IpAddr, Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
};

use crate::{
    ClientConfig, ConfigError, Fault, NodeConfig,
    client::{CallerSection, ClientTlsSection, ClusterSection},
    dev_ca::{DevCa, DevCaError, Holder, private_directory, write_public, write_token_key},
    haproxy,
    identity::{is_country, roles},
    load::Config,
    node::{
        AdvertiseSection, ClientCa, LimitsSection, ListenSection, LogSection, NodeSection, PolicySection, RaftSection,
        StorageSection, TlsSection,
    },
};

/// Ports from one node's first to the next one's.
const PORTS_PER_NODE: u16 = 10;
/// Offset of a node's HTTP port from its client port. The test harness puts proxies at 3 and 4.
const HTTP_PORT_OFFSET: u16 = 5;
/// Offset of the load balancer's ports from the first node's client port.
const BALANCER_PORT_OFFSET: u16 = 90;
/// Memory for blocks of a node's state, in MiB: several nodes share the machine.
const BLOCK_CACHE_MIB: u64 = 64;
/// Memory for a node's unwritten state, in MiB.
const WRITE_BUFFER_MIB: u64 = 32;
/// Who runs the development cluster.
pub(crate) const RUN_BY: &str = "home-office";
/// The key that seals tokens, relative to the cluster's directory.
const TOKEN_KEY: &str = "tls/token.key";
/// The line of an options file with which a development cluster answers "no hit" from its start.
pub const LOADED: &str = "--await-load=false\n";

/// Why a cluster could not be written.
#[derive(Debug, thiserror::Error)]
pub enum DevClusterError {
    /// A certificate or a file.
    #[error(transparent)]
    Ca(#[from] DevCaError),
    /// What was asked for cannot be configured.
    #[error(transparent)]
    Config(#[from] ConfigError),
}

/// A node of the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DevNode {
    /// From 1.
    pub id: u64,
    /// Its site.
    pub data_centre: String,
    /// For clients.
    pub client: SocketAddr,
    /// For other nodes.
    pub raft: SocketAddr,
    /// Health and metrics.
    pub ops: SocketAddr,
}

impl DevNode {
    /// `node1`, `node2`...
    pub fn name(&self) -> String {
        format!("node{}", self.id)
    }

    /// The names that its certificate needs, with those of the load balancer.
    pub(crate) fn hosts(&self) -> Vec<String> {
        let addresses = [self.client, self.raft, self.ops].map(|address| address.ip().to_string());
        BTreeSet::from_iter(addresses.into_iter().chain(["localhost", "127.0.0.1"].map(String::from)))
            .into_iter()
            .collect()
    }
}

/// A client of the cluster.
pub(crate) struct DevClient<'a> {
    pub name: String,
    pub role: &'static str,
    pub country: &'a str,
    pub authority: &'static str,
}

/// A cluster to write.
#[derive(Debug, Clone)]
pub struct DevCluster {
    /// The directory, created if absent. CAs in it are kept, and everything else is rewritten.
    pub directory: PathBuf,
    /// The cluster's name.
    pub cluster_id: String,
    /// Its nodes, and the seeds of its clients.
    pub nodes: Vec<DevNode>,
    /// The setting `cluster.initial_members` of every node.
    pub initial_members: Vec<String>,
    /// Countries of partners; each gets a CA and a client.
    pub partners: Vec<String>,
    /// True: each node also serves the HTTP/JSON API, five ports above its client port.
    pub http: bool,
    /// Longest round trip between nodes, in milliseconds.
    pub round_trip_ms: u64,
    /// What the nodes log.
    pub log_filter: String,
}

/// What was written.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DevFiles {
    /// A configuration file per node, in the order of the nodes.
    pub nodes: Vec<PathBuf>,
    /// A configuration file per client: its name ("operator", "bureau", "search", "search-open", "auditor", "policy",
    /// "partner-fr") and path.
    pub clients: Vec<(String, PathBuf)>,
}

impl DevFiles {
    /// The configuration of a client by its name.
    pub fn client(&self, name: &str) -> Option<&Path> {
        self.clients.iter().find(|(known, _)| known == name).map(|(_, path)| path.as_path())
    }
}

impl DevCluster {
    /// Nodes 1 to `nodes`, spread over `data_centres` in turn, with ports from `base_port` on: `base_port`, +1 and +2
    /// for clients, nodes and health of node 1, +10 for each node after it.
    pub fn on_loopback(directory: &Path, nodes: u64, data_centres: &[String], base_port: u16) -> Self {
        let nodes = (1..=nodes)
            .map(|id| {
                let centre = usize::try_from(id - 1).unwrap_or(usize::MAX) % data_centres.len().max(1);
                let ip = loopback_of(centre);
                let first =
                    base_port.saturating_add(PORTS_PER_NODE.saturating_mul(u16::try_from(id - 1).unwrap_or(u16::MAX)));
                DevNode {
                    id,
                    data_centre: data_centres.get(centre).cloned().unwrap_or_else(|| "lon".to_owned()),
                    client: SocketAddr::new(ip, first),
                    raft: SocketAddr::new(ip, first.saturating_add(1)),
                    ops: SocketAddr::new(ip, first.saturating_add(2)),
                }
            })
            .collect();
        Self::of(directory, nodes)
    }

    /// A cluster of these nodes, with one partner, France.
    pub fn of(directory: &Path, nodes: Vec<DevNode>) -> Self {
        Self {
            directory: directory.to_owned(),
            cluster_id: "dev".to_owned(),
            nodes,
            initial_members: Vec::new(),
            partners: vec!["FR".to_owned()],
            http: false,
            round_trip_ms: 10,
            log_filter: "info".to_owned(),
        }
    }

    /// Writes all of it.
    pub fn write(&self) -> Result<DevFiles, DevClusterError> {
        self.write_for(roles::HOME_COUNTRY)
    }

    /// Writes all of it, as a cluster of the country `home`.
    pub fn write_for(&self, home: &str) -> Result<DevFiles, DevClusterError> {
        self.prepare(home)?;
        let nodes = self.nodes.iter().map(|node| self.write_node_for(home, node)).collect::<Result<_, _>>()?;
        let clients = self.clients(home).iter().map(|client| self.write_client(client)).collect::<Result<_, _>>()?;
        Ok(DevFiles { nodes, clients })
    }

    fn balancer_config(&self) -> String {
        let ports = |at: SocketAddr, http_offset| {
            let http = SocketAddr::new(at.ip(), at.port().saturating_add(http_offset));
            haproxy::Ports { grpc: at.to_string(), http: self.http.then(|| http.to_string()) }
        };
        let server = |it: &DevNode| haproxy::Server {
            name: it.name(),
            ports: ports(it.client, HTTP_PORT_OFFSET),
            ops: it.ops.to_string(),
        };
        let port = self.nodes.first().map_or(0, |it| it.client.port()).saturating_add(BALANCER_PORT_OFFSET);
        haproxy::config(&ports((Ipv4Addr::LOCALHOST, port).into(), 1), &Vec::from_iter(self.nodes.iter().map(server)))
    }

    /// Checks the partners, and writes the directories, the load balancer's file and the token key.
    pub(crate) fn prepare(&self, home: &str) -> Result<(), DevClusterError> {
        if let Some(country) = self.partners.iter().find(|country| !is_country(country) || *country == home) {
            let message = format!("'{country}' is not the code of another country in 1 to 3 capital letters");
            let fault = Fault { path: "partners".to_owned(), line: None, message };
            return Err(ConfigError::Invalid { origin: "the cluster".to_owned(), faults: vec![fault] }.into());
        }
        private_directory(&self.directory)?;
        private_directory(&self.directory.join("ca"))?;
        private_directory(&self.directory.join("tls"))?;
        write_public(&self.directory.join(haproxy::FILE), self.balancer_config().as_bytes())?;
        Ok(write_token_key(&self.directory.join(TOKEN_KEY))?)
    }

    pub(crate) fn clients<'a>(&'a self, home: &'a str) -> Vec<DevClient<'a>> {
        let national = [
            (roles::OPERATOR, RUN_BY),
            (roles::BUREAU, if home == roles::HOME_COUNTRY { "nca" } else { "national-bureau" }),
            (roles::SEARCH, "border-force"),
            (roles::SEARCH_OPEN, "border-force"),
            (roles::AUDITOR, RUN_BY),
            (roles::POLICY, RUN_BY),
            (roles::SUBJECT_ACCESS, RUN_BY),
        ];
        let national =
            national.map(|(role, authority)| DevClient { name: role.into(), role, country: home, authority });
        let partners = self.partners.iter().map(|country| {
            let name = format!("partner-{}", country.to_lowercase());
            DevClient { name, role: roles::PARTNER, country, authority: "police" }
        });
        national.into_iter().chain(partners).collect()
    }

    /// Writes the configuration and certificate of one more node, beside those that are there. The node is not added
    /// to `nodes`, and so to no client's seeds.
    pub fn write_node(&self, node: &DevNode) -> Result<PathBuf, DevClusterError> {
        self.write_node_for(roles::HOME_COUNTRY, node)
    }

    /// [`Self::write_node`] for a cluster of the country `home`.
    pub fn write_node_for(&self, home: &str, node: &DevNode) -> Result<PathBuf, DevClusterError> {
        let (name, hosts) = (node.name(), node.hosts());
        let hosts: Vec<&str> = hosts.iter().map(String::as_str).collect();
        let holder = Holder { country: home.to_owned(), ..Holder::node(node.id, &name, RUN_BY, &hosts) };
        let issued = self.authority("cluster")?.issue(&holder)?;
        issued.write(&self.directory.join("tls"), &name)?;

        let mut client_cas = Vec::new();
        let national =
            [roles::BUREAU, roles::SEARCH, roles::SEARCH_OPEN, roles::AUDITOR, roles::POLICY, roles::SUBJECT_ACCESS];
        client_cas.push(self.client_ca(&national_ca(home), home, &national)?);
        for country in &self.partners {
            let authority = format!("partner-{}", country.to_lowercase());
            client_cas.push(self.client_ca(&authority, country, &[roles::PARTNER])?);
        }
        self.write_node_config(node, TlsSection { client_cas, ..TlsSection::default() })
    }

    /// `trust` gives the client CAs and the identity rules.
    pub(crate) fn write_node_config(&self, node: &DevNode, trust: TlsSection) -> Result<PathBuf, DevClusterError> {
        let name = node.name();
        let data = |kind: &str| PathBuf::from("data").join(&name).join(kind);
        let http = SocketAddr::new(node.client.ip(), node.client.port().saturating_add(HTTP_PORT_OFFSET));
        let config = NodeConfig {
            node: NodeSection {
                cluster_id: self.cluster_id.clone(),
                id: node.id,
                name: name.clone(),
                data_centre: node.data_centre.clone(),
            },
            listen: ListenSection {
                client: node.client,
                raft: node.raft,
                ops: node.ops.to_string(),
                http: self.http.then_some(http),
            },
            advertise: AdvertiseSection::default(),
            cluster: crate::node::ClusterSection {
                initial_members: self.initial_members.clone(),
                ..Default::default()
            },
            storage: StorageSection {
                log_directory: data("log"),
                state_directory: data("state"),
                audit_directory: data("audit"),
                block_cache_mib: BLOCK_CACHE_MIB,
                write_buffer_mib: WRITE_BUFFER_MIB,
                ..StorageSection::default()
            },
            backup: crate::node::BackupSection::default(),
            raft: RaftSection { round_trip_ms: self.round_trip_ms, ..RaftSection::default() },
            tls: TlsSection {
                certificate: Some(format!("tls/{name}.pem").into()),
                key: Some(format!("tls/{name}.key").into()),
                cluster_ca: Some("ca/cluster.pem".into()),
                token_key: Some(TOKEN_KEY.into()),
                ..trust
            },
            limits: LimitsSection::default(),
            policy: PolicySection::default(),
            log: LogSection { filter: self.log_filter.clone(), ..LogSection::default() },
        };
        self.write_config(&name, &config)
    }

    fn write_client(&self, client: &DevClient<'_>) -> Result<(String, PathBuf), DevClusterError> {
        let &DevClient { ref name, role, country, authority } = client;
        let issuer = match role {
            roles::OPERATOR => self.authority("cluster")?,
            roles::PARTNER => self.authority(name)?,
            _ => self.authority(&national_ca(country))?,
        };
        issuer.issue(&Holder::client(role, country, authority, name))?.write(&self.directory.join("tls"), name)?;
        Ok((name.clone(), self.write_client_config(client)?))
    }

    pub(crate) fn write_client_config(&self, client: &DevClient<'_>) -> Result<PathBuf, DevClusterError> {
        let &DevClient { ref name, role, country, .. } = client;
        let partner = role == roles::PARTNER;
        let purpose = if role == roles::OPERATOR { "cluster-operation" } else { "border-control" };
        let config = ClientConfig {
            cluster: ClusterSection {
                seeds: self.nodes.iter().map(|node| node.client.to_string()).collect(),
                data_centre: self.nodes.first().map(|node| node.data_centre.clone()),
                cluster_id: Some(self.cluster_id.clone()),
            },
            caller: CallerSection {
                officer: Some(format!("{name}-desk")),
                purpose: Some(purpose.to_owned()),
                agreement_id: partner.then(|| format!("agreement-{}", country.to_lowercase())),
            },
            tls: ClientTlsSection {
                certificate: Some(format!("tls/{name}.pem").into()),
                key: Some(format!("tls/{name}.key").into()),
                cluster_ca: Some("ca/cluster.pem".into()),
                ..ClientTlsSection::default()
            },
        };
        self.write_config(&format!("client-{name}"), &config)
    }

    fn client_ca(&self, name: &str, country: &str, roles: &[&str]) -> Result<ClientCa, DevClusterError> {
        self.authority(name)?;
        Ok(ClientCa {
            path: format!("ca/{name}.pem").into(),
            countries: vec![country.to_owned()],
            roles: roles.iter().map(|role| (*role).to_owned()).collect(),
            authorities: None,
            crl: None,
            deny_serials: None,
            identities: None,
        })
    }

    pub(crate) fn authority(&self, name: &str) -> Result<DevCa, DevCaError> {
        DevCa::open_or_create(&self.directory.join("ca"), name)
    }

    /// Checks a configuration, so that nothing is written that would not load, and writes it.
    fn write_config<C: Config>(&self, name: &str, config: &C) -> Result<PathBuf, DevClusterError> {
        let path = self.directory.join(format!("{name}.toml"));
        let faults = config.validate();
        if !faults.is_empty() {
            return Err(ConfigError::Invalid { origin: path.display().to_string(), faults }.into());
        }
        let text = format!("# Written by `alert-config dev-cluster`: for development only.\n\n{}", config.to_toml());
        write_public(&path, text.as_bytes())?;
        Ok(path)
    }
}

fn national_ca(home: &str) -> String {
    if home == roles::HOME_COUNTRY { "uk-clients".to_owned() } else { format!("{}-clients", home.to_lowercase()) }
}

/// The loopback address of the data centre with this index.
pub fn loopback_of(data_centre: usize) -> IpAddr {
    // 127.0.0.1 to 127.0.0.254; a cluster of more sites on one machine shares addresses.
    let last = u8::try_from(data_centre % 254).expect("a remainder of 254 fits") + 1;
    IpAddr::V4(Ipv4Addr::new(127, 0, 0, last))
}
