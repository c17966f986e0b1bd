//! The description of the sites. `examples/sites.toml` explains its keys.

use std::path::PathBuf;

use serde::Deserialize;

pub const CLIENT_PORT: u16 = 7100;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sites {
    pub cluster_id: String,
    pub country: String,
    pub authority: String,
    pub ca: PathBuf,
    pub crl: Option<PathBuf>,
    pub load_balancer: Option<String>,
    pub officer_policy: Option<PathBuf>,
    #[serde(default)]
    pub own_keys: bool,
    pub proxy: Option<String>,
    pub no_proxy: Option<String>,
    pub callers: Vec<Caller>,
    pub added_callers: Option<Bounds>,
    pub package: Option<Package>,
    pub chart: Option<Chart>,
    #[serde(default)]
    pub settings: toml::Table,
}

/// What `alertctl caller add` may make of a certificate.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Bounds {
    pub roles: Vec<String>,
    /// Of national callers; `None` = any.
    pub authorities: Option<Vec<String>>,
}

#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Caller {
    pub name: String,
    pub role: String,
    /// Like the country, it is filled in when the description is read.
    #[serde(default)]
    pub authority: String,
    #[serde(default)]
    pub country: String,
    /// Its reads prefer the nodes there.
    pub site: Option<String>,
    pub ca: Option<PathBuf>,
    pub crl: Option<PathBuf>,
    pub deny_serials: Option<Vec<String>>,
    pub subject: Option<Vec<String>>,
}

#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Node {
    pub id: u64,
    pub site: String,
    pub host: String,
    #[serde(default)]
    pub read_replica: bool,
    /// The host of its ops port; `None` = `host`.
    pub ops_host: Option<String>,
    /// They replace those of all nodes.
    #[serde(default)]
    pub settings: toml::Table,
    #[serde(skip)]
    pub name: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Package {
    pub nodes: Vec<Node>,
    pub port: u16,
    pub data_directory: PathBuf,
    pub mounts: Option<Vec<PathBuf>>,
}

impl Default for Package {
    fn default() -> Self {
        Self { nodes: Vec::new(), port: CLIENT_PORT, data_directory: "/var/lib/alertstore".into(), mounts: None }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Chart {
    pub release: String,
    pub namespace: String,
    pub voters: u8,
    pub read_replicas: u8,
    pub cluster_domain: String,
}

impl Default for Chart {
    fn default() -> Self {
        let [release, namespace, cluster_domain] = ["store", "alerts", "cluster.local"].map(String::from);
        Self { release, namespace, voters: 3, read_replicas: 0, cluster_domain }
    }
}

pub enum Target {
    Package(Package),
    Chart(Chart),
}

impl Target {
    /// The host name of the chart's client Service.
    pub fn service(&self) -> Option<String> {
        let Self::Chart(it) = self else { return None };
        Some(format!("{}.{}.svc.{}", it.release, it.namespace, it.cluster_domain))
    }

    pub fn nodes(&self) -> Vec<Node> {
        match self {
            Self::Package(it) => {
                it.nodes.iter().map(|it| Node { name: format!("node{}", it.id), ..it.clone() }).collect()
            }
            // The names that the chart gives its pods.
            Self::Chart(Chart { release, namespace, voters, read_replicas, cluster_domain }) => {
                let pod = |id| {
                    let read_replica = id > 100;
                    let name = format!("{release}{}-{id}", if read_replica { "-replica" } else { "" });
                    let host = format!("{name}.{release}-nodes.{namespace}.svc.{cluster_domain}");
                    let (ops_host, settings) = Default::default();
                    Node { id, site: "unknown".into(), host, read_replica, ops_host, settings, name }
                };
                (1..=u64::from(*voters)).chain(101..101 + u64::from(*read_replicas)).map(pod).collect()
            }
        }
    }
}
