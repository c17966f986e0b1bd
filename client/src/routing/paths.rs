//! Keeps a connection to each member through a load balancer.
//!
//! A *path* is one connection to a gateway, with its own health and cost. The balancer chooses its member. So the
//! client opens paths until every member has one, and then closes the others.

use std::{collections::BTreeMap, sync::Arc};

use tokio::time::Instant;

use super::{Node, Routing, TopologyView, node::Said};
use crate::limits;

#[derive(Default)]
pub(super) struct Paths {
    open: Vec<Arc<Node>>,
    /// How many were ever opened.
    count: usize,
    /// When paths were last closed to try for a missing member.
    replaced_at: Option<Instant>,
}

fn is_untried(node: &Arc<Node>) -> bool {
    matches!(node.said(), Said::NotTried)
}

impl Routing {
    pub(super) fn paths(&self) -> Vec<Arc<Node>> {
        self.paths.lock().open.clone()
    }

    /// True once every member has failed to respond at its own address.
    pub(super) fn is_behind_gateway(&self, view: &TopologyView) -> bool {
        !self.direct(view).iter().any(|it| it.node.responds() || is_untried(&it.node))
    }

    /// Only the watcher calls this. Calls in flight keep a closed path to their end.
    pub(super) fn tend_paths(&self, now: Instant) {
        let (view, mut open) = (self.view(), self.paths());
        let mut gateways = self.other_seeds(&view);
        if gateways.is_empty() || view.members().len() < 2 || !self.is_behind_gateway(&view) {
            return self.paths.lock().open.clear();
        }
        if open.iter().any(is_untried) {
            return;
        }
        let each = self.settings.connections_per_node;
        let mut wanted = BTreeMap::from_iter(view.members().iter().map(|it| (it.node_id, each)));
        let mut is_needed = |node: &Arc<Node>| {
            let left = self.said_by(node).and_then(|said| wanted.get_mut(&said.answered_by)).filter(|it| **it > 0);
            left.map(|left| *left -= 1).is_some()
        };
        let mut surplus = Vec::from_iter(open.extract_if(.., |node| !is_needed(node)));
        // A balancer usually lacks the read replicas at sites without voters.
        let expected = || view.members().iter().filter(|it| view.has_voter_in(&it.data_centre));
        let missing: usize = expected().map(|it| wanted[&it.node_id]).sum();
        // It keeps a surplus meanwhile, or a balancer that counts connections would choose the same member again.
        let open_max = open.len() + missing + each * expected().count();
        gateways.retain(|it| self.said_by(it).is_some());

        let mut paths = self.paths.lock();
        if missing == 0 {
            surplus.clear();
        } else if open.len() + surplus.len() < open_max {
            paths.replaced_at = Some(now);
        } else if paths.replaced_at.is_none_or(|at| now >= at + limits::TOPOLOGY_INTERVAL) {
            paths.replaced_at = Some(now);
            surplus.drain(..missing.min(surplus.len()));
        }
        open.append(&mut surplus);
        for _ in 0..missing.min(open_max.saturating_sub(open.len())) {
            let Some(gateway) = gateways.get(paths.count % gateways.len().max(1)) else { break };
            paths.count += 1;
            open.push(Arc::new(Node::path(gateway.address(), paths.count, &self.settings)));
        }
        paths.open = open;
    }
}
