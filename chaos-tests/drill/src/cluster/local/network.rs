//! The network of a local cluster: the delay between sites, and network faults. It needs no root.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_client::{ClientConfig, ClientTls, Connector};
use alert_harness::process::{CLIENTS, Links, LocalCluster, NodeProcess, site_connector};
use parking_lot::Mutex;

use crate::scenario::{Fault, Kind, Shape};

/// The link id of the first site's clients. Node ids are lower.
const FIRST_SITE: u64 = 100;

/// For each group of clients and each advertised address: the proxy to connect to.
type Routes = Arc<Mutex<BTreeMap<(u64, String), String>>>;

/// Proxies on all links between nodes, and between each site's clients and the nodes.
pub(super) struct Network {
    links: Links,
    shape: Shape,
    /// The site of each node and of each site's clients. [`CLIENTS`] is the operator, who is in no site.
    sites: BTreeMap<u64, Option<String>>,
    routes: Routes,
    /// The active fault of each node.
    faults: BTreeMap<u64, Fault>,
}

impl Network {
    /// For a cluster that is not yet started.
    pub async fn of(cluster: &LocalCluster, shape: &Shape) -> anyhow::Result<Self> {
        let clients = (FIRST_SITE..).zip(shape.sites.iter().cloned().map(Some));
        let mut network = Self {
            links: Links::of(cluster).await?,
            shape: shape.clone(),
            sites: clients.chain([(CLIENTS, None)]).collect(),
            routes: Routes::default(),
            faults: BTreeMap::new(),
        };
        for node in cluster.nodes() {
            network.route_clients_to(&node).await?;
        }
        Ok(network)
    }

    /// Connects a new node that is not yet started.
    pub async fn add(&mut self, node: &Arc<NodeProcess>) -> anyhow::Result<()> {
        self.links.add(node).await?;
        self.route_clients_to(node).await
    }

    async fn route_clients_to(&mut self, node: &NodeProcess) -> anyhow::Result<()> {
        for clients in self.sites.keys().copied().filter(|id| !is_node(*id)) {
            let proxy = self.links.add_client_link(clients, node).await?;
            self.routes.lock().insert((clients, node.client_address()?), proxy.to_string());
            if let Some(kbit_per_s) = self.shape.client_kbit_per_s.filter(|_| clients != CLIENTS) {
                self.throttle(clients, node.id(), kbit_per_s);
            }
        }
        self.sites.insert(node.id(), Some(node.config()?.node.data_centre));
        self.apply();
        Ok(())
    }

    /// A connector for the clients of a site, or for those in no site.
    pub fn connector(&self, config: &ClientConfig, site: Option<&str>) -> anyhow::Result<Arc<dyn Connector>> {
        let found = self.sites.iter().find(|(id, name)| !is_node(**id) && name.as_deref() == site);
        let (clients, routes) = (found.map_or(CLIENTS, |(id, _)| *id), self.routes.clone());
        let route = move |address: &str| routes.lock().get(&(clients, address.to_owned())).cloned();
        Ok(site_connector(Arc::new(ClientTls::open(&config.tls)?), route))
    }

    /// Limits the bandwidth between a node and each other node for the rest of the drill.
    pub fn throttle_node(&self, node: u64, kbit_per_s: u32) {
        self.sites.keys().filter(|id| is_node(**id)).for_each(|other| self.throttle(node, *other, kbit_per_s));
    }

    fn throttle(&self, one: u64, other: u64, kbit_per_s: u32) {
        self.links.throttle(one, other, kbit_per_s);
        self.links.throttle(other, one, kbit_per_s);
    }

    /// Sets or, with `None`, removes the fault of these nodes.
    pub fn set_fault(&mut self, nodes: &[u64], fault: Option<&Fault>) {
        self.faults.retain(|id, _| !nodes.contains(id));
        self.faults.extend(nodes.iter().filter_map(|id| Some((*id, fault?.clone()))));
        self.apply();
    }

    /// Sets every link from the sites and all active faults, so that healing one fault leaves the others in place.
    fn apply(&self) {
        for (&from, from_site) in &self.sites {
            for (&to, to_site) in &self.sites {
                let (sender, receiver) = (self.faults.get(&from), self.faults.get(&to));
                let is_remote = from_site.is_some() && to_site.is_some() && from_site != to_site;
                let added_ms = [sender, receiver].into_iter().filter_map(|fault| fault?.delay_ms).max().unwrap_or(0);
                let sites_ms = if is_remote { self.shape.round_trip_ms } else { 0 };
                let client_ms = if from.max(to) >= FIRST_SITE { self.shape.client_round_trip_ms } else { 0 };
                let base = Duration::from_millis((sites_ms + client_ms).into()) / 2;
                self.links.delay(from, to, base + Duration::from_millis(added_ms.into()));
                let cuts = |fault: Option<&Fault>, one_way: Kind, peer: u64| {
                    fault.is_some_and(|fault| fault.kind == Kind::Isolate || (fault.kind == one_way && is_node(peer)))
                };
                // The targets of one fault still reach each other.
                if sender != receiver
                    && (cuts(sender, Kind::PartitionOutbound, to) || cuts(receiver, Kind::PartitionInbound, from))
                {
                    self.links.cut(from, to);
                } else {
                    self.links.reconnect(from, to);
                }
            }
        }
    }
}

fn is_node(id: u64) -> bool {
    id != CLIENTS && id < FIRST_SITE
}
