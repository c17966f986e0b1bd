//! The addresses that calls can use, and the explanation when the cluster has no quorum.
//!
//! Behind a load balancer or tunnel, the members' own addresses are unreachable. A seed that is not a member's address
//! but leads to the cluster is a *gateway*. Gateways take the calls while no member is healthy at its own address.

use std::{collections::BTreeMap, sync::Arc};

use alert_proto::v1 as pb;

use super::{Node, Routing, TopologyView};
use crate::error::Error;

/// A way to reach a member.
pub(super) struct Route<'a> {
    pub node: Arc<Node>,
    /// `None` for a seed before there is a topology.
    pub member: Option<&'a pb::TopologyNode>,
}

impl Routing {
    /// The members, the seeds and the paths through them.
    pub fn known_nodes(&self) -> Vec<Arc<Node>> {
        let view = self.view();
        let seeds = &self.cluster.seeds;
        let mut addresses: Vec<&str> = view.addresses(seeds).into_iter().map(|(address, _)| address).collect();
        addresses.extend(seeds.iter().map(String::as_str));
        addresses.sort_unstable();
        addresses.dedup();
        addresses.into_iter().map(|address| self.node(address)).chain(self.paths()).collect()
    }

    /// What `node` last said, if it still responds and belongs to this cluster.
    pub(super) fn said_by(&self, node: &Node) -> Option<Arc<pb::Topology>> {
        node.said().topology().filter(|said| node.responds() && !self.is_foreign_topology(said))
    }

    /// The seeds that are no member's address.
    pub(super) fn other_seeds(&self, view: &TopologyView) -> Vec<Arc<Node>> {
        let is_member = |seed: &String| view.members().iter().any(|member| member.client_address == *seed);
        let others = self.cluster.seeds.iter().filter(|seed| view.topology().is_some() && !is_member(seed));
        others.map(|seed| self.node(seed)).collect()
    }

    /// Each path and gateway, with the id of the member that last responded through it.
    fn gateways(&self, view: &TopologyView) -> Vec<(Arc<Node>, u64)> {
        let all = self.paths().into_iter().chain(self.other_seeds(view));
        all.filter_map(|node| self.said_by(&node).map(|said| (node, said.answered_by))).collect()
    }

    pub fn is_gateway(&self, node: &Node) -> bool {
        self.gateways(&self.view()).iter().any(|(gateway, _)| gateway.address() == node.address())
    }

    /// The members at their own addresses, or the seeds before there is a topology.
    pub(super) fn direct<'a>(&self, view: &'a TopologyView) -> Vec<Route<'a>> {
        let member_at = |address| view.members().iter().find(|it| it.client_address == address);
        let addresses = view.addresses(&self.cluster.seeds).into_iter();
        addresses.map(|(address, _)| Route { node: self.node(address), member: member_at(address) }).collect()
    }

    /// The routes that a call may take. Empty only if every member's address now leads to another cluster.
    pub(super) fn usable<'a>(&self, view: &'a TopologyView) -> Vec<Route<'a>> {
        let mut usable = self.direct(view);
        usable.retain(|it| !self.is_foreign_node(&it.node));
        if usable.iter().any(|it| it.node.responds() && it.node.trouble().is_none()) {
            return usable;
        }
        let mut gateways = self.gateways(view);
        if !gateways.is_empty() {
            usable.retain(|it| it.node.responds());
        }
        gateways.sort_by_cached_key(|(node, _)| node.trouble().is_some());
        // A member with more routes than the others would get more than its share.
        let mut counts = BTreeMap::<u64, usize>::new();
        for (node, id) in gateways {
            let count = counts.entry(id).or_default();
            *count += 1;
            if *count <= self.settings.connections_per_node {
                usable.push(Route { node, member: view.members().iter().find(|it| it.node_id == id) });
            }
        }
        usable
    }

    /// The way to the member `id` that advertises `address`; `None` if only gateways to other members are known to
    /// work.
    pub fn route_to(&self, id: u64, address: &str) -> Option<Arc<Node>> {
        let direct = self.node(address);
        if direct.responds() {
            return Some(direct);
        }
        let gateways = self.gateways(&self.view());
        if gateways.is_empty() {
            return Some(direct);
        }
        gateways.into_iter().find(|(_, member)| *member == id).map(|(node, _)| node)
    }

    /// The way to the leader of `view`.
    pub(super) fn route_to_leader(&self, view: &TopologyView) -> Option<Arc<Node>> {
        let address = view.leader_address()?;
        let mut members = view.topology().into_iter().flat_map(|topology| &topology.nodes);
        let id = members.find(|member| member.client_address == address).map_or(0, |member| member.node_id);
        self.route_to(id, address).filter(|node| !self.is_foreign_node(node))
    }

    /// Reconnects if `node` is a gateway, because the member behind it does not serve.
    pub(super) fn redial_gateway(&self, node: &Node) {
        if self.is_gateway(node) {
            node.renew_connections();
        }
    }

    /// If no connection leads to the leader, reconnects to the gateways: a load balancer may then choose the leader.
    pub(super) fn seek_leader(&self) {
        let view = self.view();
        if self.route_to_leader(&view).is_none() {
            self.gateways(&view).iter().for_each(|(node, _)| node.renew_connections());
        }
    }

    /// Names the lost quorum in `error`, if every member that responds reports it. The last attempt alone often says
    /// only that a dead node refused the connection. With `only_node`, only that node's report counts.
    pub fn explain(&self, mut error: Error, only_node: Option<&str>) -> Error {
        if !error.is_unavailable() {
            return error;
        }
        let nodes = only_node.map_or_else(|| self.known_nodes(), |address| vec![self.node(address)]);
        let reports: Vec<_> = nodes.iter().filter_map(|node| self.said_by(node)).collect();
        if let Some(first) = reports.first()
            && reports.iter().all(|report| !report.no_quorum.is_empty())
            && !error.message.contains(&first.no_quorum)
        {
            error.message = format!("{} ({})", first.no_quorum, error.message);
        }
        error
    }
}
