//! Keeps a connection to each member through a load balancer.
//!
//! A *path* is one connection to a gateway, with its own health and cost. The balancer chooses its member. So the client
//! opens paths until every member has one, and then closes the others.

use std::{collections::BTreeMap, sync::Arc};

use tokio::time::Instant;

use super::{Node, Routing, node::Said};
use crate::limits;

/// The client keeps up to this many times the paths that it wants, while some member has none. A balancer that counts
/// connections would otherwise choose the same member again and again.
const SURPLUS_FACTOR: usize = 2;

#[derive(Default)]
pub(super) struct Paths {
    open: Vec<Arc<Node>>,
    /// How many were ever opened.
    count: usize,
    /// When paths were last closed to try for a missing member.
    replaced_at: Option<Instant>,
}

impl Routing {
    pub(super) fn paths(&self) -> Vec<Arc<Node>> {
        self.paths.lock().open.clone()
    }

    /// Only the watcher calls this. Calls in flight keep a closed path to their end.
    pub(super) fn tend_paths(&self, now: Instant) {
        let (view, mut open) = (self.view(), self.paths());
        let is_untried = |node: &Arc<Node>| matches!(node.said(), Said::NotTried);
        let mut gateways = self.other_seeds(&view);
        if gateways.is_empty()
            || view.members().len() < 2
            || self.direct(&view).iter().any(|it| it.node.responds() || is_untried(&it.node))
        {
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
        let missing: usize = wanted.values().sum();
        let open_max = SURPLUS_FACTOR * each * view.members().len();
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
