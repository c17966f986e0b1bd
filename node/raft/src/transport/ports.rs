//! The links of ports: read replicas at a site without voters.
//!
//! Such a link may carry only 128 kbit/s. The heartbeats and pings that voters need would fill it, and their timeouts would
//! then start more handshakes than it can finish. No failover depends on a port, so its links are quiet and patient.

use std::{collections::BTreeSet, time::Duration};

use alert_storage::types::{Membership, NodeId};
use tokio::sync::watch;

use crate::options::Timings;

/// A port's timeouts are this many times those of a voter, and so are the pauses between its pings and reports.
pub(crate) const PATIENCE: u32 = 5;
pub(crate) const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(500);
/// For each ReadIndex request in flight, the next one waits this long. So they get rarer as the link fills.
pub(crate) const PROBE_SPACING: Duration = Duration::from_millis(50);

/// The members whose link with this node has a port at either end.
#[derive(Default)]
pub(crate) struct PortLinks(watch::Sender<BTreeSet<NodeId>>);

impl PortLinks {
    pub fn set_members(&self, own_id: NodeId, membership: &Membership) {
        let voters = membership.voter_ids().filter_map(|id| membership.get_node(&id));
        let sites = BTreeSet::from_iter(voters.map(|node| &node.data_centre));
        let is_port = |id| membership.get_node(&id).is_some_and(|node| !sites.contains(&node.data_centre));
        let ids = membership.nodes().map(|(id, _)| *id).filter(|id| is_port(own_id) || is_port(*id)).collect();
        self.0.send_replace(ids);
    }

    /// For this node's own id: true if it is a port.
    pub fn has(&self, id: NodeId) -> bool {
        self.0.borrow().contains(&id)
    }

    pub async fn until_not(&self, id: NodeId) {
        let _ = self.0.subscribe().wait_for(|ids| !ids.contains(&id)).await;
    }

    /// `timings` for the link with this member.
    pub fn timings(&self, id: NodeId, timings: Timings) -> Timings {
        match self.has(id) {
            true => Timings {
                no_progress: timings.no_progress * PATIENCE,
                leader_timeout: timings.no_progress,
                connect: timings.no_progress,
                ..timings
            },
            false => timings,
        }
    }
}
