//! A cluster on one machine with the generator's certificates, identity rules and options.
//!
//! It has the addresses and file names of a development cluster, so it may have fewer than three nodes, and several at
//! one address. Its CAs are development CAs, but no certificate states a role.

use std::path::PathBuf;

use toml::toml;

use super::{
    Result, package,
    plan::{CALLER_CA_PREFIX, Plan},
    requests::holders,
    write,
};
use crate::{
    NodeConfig,
    dev_ca::DevCa,
    dev_cluster::{DevCluster, DevFiles, DevNode, LOADED, RUN_BY},
    identity::roles,
};

/// The rules name at least this many nodes, so that one can be added without a change of the others.
const NODES_MIN: u64 = 10;
const CLUSTER_CA: &str = "ca/cluster.pem";

/// The generator's options that the nodes get.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Options {
    /// The nodes then need `cluster.initial_members`, and a bureau must declare the store loaded.
    All,
    /// Only the one that lets operators add callers. The store counts as loaded.
    CallerRoles,
}

/// Writes the files of `cluster`.
pub struct Rehearsal<'a> {
    cluster: &'a DevCluster,
    home: &'a str,
    options: Options,
    plan: Plan,
}

impl<'a> Rehearsal<'a> {
    /// Creates the CAs, and plans a cluster of the country `home`.
    pub fn new(cluster: &'a DevCluster, home: &'a str, options: Options) -> Result<Self> {
        cluster.prepare(home)?;
        cluster.authority("cluster")?;
        let mut callers = Vec::new();
        for client in cluster.clients(home) {
            let (name, role, country, authority) = (&*client.name, client.role, client.country, client.authority);
            let mut caller = toml! { name = name role = role country = country authority = authority };
            if role == roles::PARTNER {
                cluster.authority(name)?;
                caller.insert("ca".into(), format!("ca/{name}.pem").into());
            }
            callers.push(caller);
        }
        let nodes = (1..=NODES_MIN.max(cluster.nodes.len() as u64) as i64).map(|id| {
            let host = format!("node{id}.localhost");
            toml! { id = id site = "lon" host = host }
        });
        let (nodes, cluster_id) = (Vec::from_iter(nodes), &*cluster.cluster_id);
        let added_roles = Vec::from_iter(roles::KNOWN.iter().copied().filter(|it| *it != roles::NODE));
        // Only the trust settings of this description are used, and not its addresses or its store.
        let description = toml! {
            cluster_id = cluster_id
            country = home
            authority = RUN_BY
            ca = CLUSTER_CA
            callers = callers
            added_callers = { roles = added_roles }
            package = { nodes = nodes }
            settings = { backup = { store = "/backups", recipients = ["age1"] } }
        };
        let plan = Plan::parse(description.to_string().as_bytes(), cluster.directory.clone())?;
        Ok(Self { cluster, home, options, plan })
    }

    /// Writes every node and client.
    pub fn write(&self) -> Result<DevFiles> {
        let nodes = self.cluster.nodes.iter().map(|node| self.write_node(node)).collect::<Result<_>>()?;
        let mut clients = Vec::new();
        for client in self.cluster.clients(self.home) {
            self.issue(&client.name, Vec::new())?;
            clients.push((client.name.clone(), self.cluster.write_client_config(&client)?));
        }
        Ok(DevFiles { nodes, clients })
    }

    /// Writes one node, which need not be among the cluster's.
    pub fn write_node(&self, node: &DevNode) -> Result<PathBuf> {
        let planned = self.plan.nodes.iter().find(|it| it.id == node.id).ok_or("the rules do not name this node")?;
        let mut tls = self.plan.node_config(planned)?.try_into::<NodeConfig>()?.tls;
        for entry in &mut tls.client_cas {
            let partner = entry.path.file_name().and_then(|it| it.to_str()?.strip_prefix(CALLER_CA_PREFIX));
            entry.path = partner.map_or(CLUSTER_CA.into(), |file| format!("ca/{file}").into());
        }
        // As in a development cluster. None of these CAs is above another, so the order has no effect.
        tls.client_cas.sort_by_key(|entry| !entry.is_national());
        self.issue(&node.name(), node.hosts())?;
        let path = self.cluster.write_node_config(node, tls)?;
        let mut options = package::options(&self.plan);
        if self.options == Options::CallerRoles {
            options.retain(|it| it.starts_with("--caller-roles"));
            options.push(LOADED.into());
        }
        write(&path.with_extension("options"), options.concat())?;
        Ok(path)
    }

    /// Signs the holder's request as its CA would, with `more_hosts`.
    fn issue(&self, name: &str, more_hosts: Vec<String>) -> Result<()> {
        let mut holder = holders(&self.plan).into_iter().find(|it| it.name == name).ok_or("it is not in the plan")?;
        holder.wanted.hosts.extend(more_hosts);
        let ca = holder.ca.file_stem().unwrap_or_default().to_string_lossy();
        let issued = DevCa::open_or_create(&self.cluster.directory.join("ca"), &ca)?.sign(holder.to_sign()?)?;
        Ok(issued.write(&self.cluster.directory.join("tls"), name).map(drop)?)
    }
}
