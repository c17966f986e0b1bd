//! The addresses that calls can use, and the explanation when the cluster has no quorum.
//!
//! Behind a load balancer or tunnel, the members' own addresses are unreachable. A seed that is not a member's address
//! but leads to the cluster is a *gateway*. Gateways take the calls while no member is healthy at its own address.

use std::sync::Arc;

use alert_proto::v1 as pb;

use super::{Node, Routing, TopologyView};
use crate::error::Error;

impl Routing {
    /// The members and the seeds.
    pub fn known_nodes(&self) -> Vec<Arc<Node>> {
        let view = self.view();
        let seeds = &self.cluster.seeds;
        let mut addresses: Vec<&str> = view.addresses(seeds).into_iter().map(|(address, _)| address).collect();
        addresses.extend(seeds.iter().map(String::as_str));
        addresses.sort_unstable();
        addresses.dedup();
        addresses.into_iter().map(|address| self.node(address)).collect()
    }

    /// What `node` last said, if it still responds and belongs to this cluster.
    fn said_by(&self, node: &Node) -> Option<Arc<pb::Topology>> {
        node.said().topology().filter(|said| node.responds() && !self.is_foreign_topology(said))
    }

    /// Each gateway, with the id of the member that last responded through it.
    fn gateways(&self, view: &TopologyView) -> Vec<(Arc<Node>, u64)> {
        let Some(topology) = view.topology() else { return Vec::new() };
        let is_member = |seed: &String| topology.nodes.iter().any(|member| member.client_address == *seed);
        let others = self.cluster.seeds.iter().filter(|seed| !is_member(seed)).map(|seed| self.node(seed));
        others.filter_map(|node| self.said_by(&node).map(|said| (node, said.answered_by))).collect()
    }

    /// The nodes that a call may go to, each with its data centre where that is known. Empty only if every member's
    /// address now leads to another cluster.
    pub(super) fn usable<'a>(&'a self, view: &'a TopologyView) -> Vec<(Arc<Node>, Option<&'a str>)> {
        let members = view.addresses(&self.cluster.seeds).into_iter().map(|(address, site)| (self.node(address), site));
        let mut usable: Vec<_> = members.filter(|(node, _)| !self.is_foreign_node(node)).collect();
        if usable.iter().any(|(node, _)| node.responds() && node.trouble().is_none()) {
            return usable;
        }
        let gateways = self.gateways(view);
        if !gateways.is_empty() {
            usable.retain(|(node, _)| node.responds());
            usable.extend(gateways.into_iter().map(|(node, _)| (node, None)));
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
        if self.gateways(&self.view()).iter().any(|(gateway, _)| gateway.address() == node.address()) {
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
