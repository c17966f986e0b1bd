//! The network of a local cluster: the delay between sites, and network faults. It needs no root.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use alert_client::{ClientConfig, ClientTls, Connector};
use alert_harness::process::{CLIENTS, Impaired, Impairment, Links, LocalCluster, NodeProcess, site_connector};
use parking_lot::Mutex;

use crate::{
    plan::Topology,
    scenario::{Fault, Kind, Shape, Target},
};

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
    /// The active faults of the kind `link`, once for each direction.
    impaired: Vec<(Fault, Arc<Impaired>)>,
}

impl Network {
    /// For a cluster that is not yet started.
    pub async fn of(cluster: &LocalCluster, shape: &Shape) -> anyhow::Result<Self> {
        let clients = (FIRST_SITE..).zip(Topology::of_shape(shape).sites().into_iter().map(Some));
        let mut network = Self {
            links: Links::of(cluster).await?,
            shape: shape.clone(),
            sites: clients.chain([(CLIENTS, None)]).collect(),
            routes: Routes::default(),
            faults: BTreeMap::new(),
            impaired: Vec::new(),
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

    /// Injects a fault of the kind `link`. If its target is a site, the clients at both ends have the fault too.
    pub fn impair(&mut self, nodes: &[u64], fault: &Fault) {
        let of = |target: &Option<Target>| {
            let is_named = |id: u64, site: &String| match target {
                Some(Target::Site(name)) => site == name,
                Some(Target::Node(node)) => id == *node,
                _ => true,
            };
            let named = self.sites.iter().filter(|(id, site)| site.as_ref().is_some_and(|it| is_named(**id, it)));
            BTreeSet::from_iter(named.map(|(id, _)| *id))
        };
        let is_site = matches!(fault.target, Some(Target::Site(_)));
        let senders = if is_site { of(&fault.target) } else { nodes.iter().copied().collect() };
        let receivers = BTreeSet::from_iter(
            of(&fault.to).into_iter().filter(|id| !senders.contains(id) && (is_site || is_node(*id))),
        );
        let settings = Impairment {
            is_cut: fault.is_cut(),
            delay: Duration::from_millis(fault.delay_ms.unwrap_or(0).into()),
            loss_percent: fault.loss_percent.unwrap_or(0.0),
            kbit_per_s: fault.kbit_per_s,
            packet_bytes_max: fault.packet_bytes_max.map(|bytes| bytes as usize),
        };
        let back = (fault.both_ways == Some(true)).then_some((&receivers, &senders));
        for (from, to) in [(&senders, &receivers)].into_iter().chain(back) {
            let links = from.iter().flat_map(|from| to.iter().map(|to| (*from, *to))).collect();
            self.impaired.push((fault.clone(), self.links.impair(links, settings)));
        }
    }

    pub fn affected_bytes(&self, fault: &Fault) -> u64 {
        self.impaired.iter().filter(|(other, _)| other == fault).map(|(_, it)| it.affected_bytes()).sum()
    }

    pub fn repair(&mut self, fault: &Fault) {
        self.impaired.extract_if(.., |(other, _)| other == fault).for_each(|(_, it)| self.links.repair(&it));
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
