//! The lineage of a cluster: fingerprints of the data directories of its past and present members.
//!
//! Two clusters may have the same id and epoch, for example after `alertd init` on two nodes. They never share a data
//! directory, so clients tell them apart by lineage. It needs no stored value of its own, so clusters that release
//! 0.1.0 formed have one too.

use std::sync::Arc;

use alert_audit::fingerprint;
use alert_storage::{node_ids::read_used_node_ids, types::LogId};
use arc_swap::ArcSwap;

use super::Inner;

/// Past members that a lineage lists, lowest ids first.
const PAST_MEMBERS_MAX: usize = 32;

/// The lineage, cached for the membership entry that it was computed at.
#[derive(Default)]
pub(super) struct Lineage(ArcSwap<(Option<LogId>, Arc<[u64]>)>);

impl Inner {
    /// In the order of node ids; empty outside a cluster.
    pub(super) fn lineage(&self) -> Arc<[u64]> {
        let membership = self.cluster.membership();
        let cached = self.lineage.0.load();
        if cached.0 == *membership.log_id() {
            return cached.1.clone();
        }
        let applied = self.storage.state.position().borrow().applied_index();
        let used = self.storage.state.read().ok().and_then(|view| read_used_node_ids(&view).ok());
        let is_complete = used.is_some() && applied >= membership.log_id().map(|id| id.index);
        let mut nodes = used.unwrap_or_default();
        while nodes.len() > PAST_MEMBERS_MAX {
            nodes.pop_last();
        }
        nodes.extend(membership.nodes().map(|(id, node)| (*id, node.incarnation.clone())));
        let lineage: Arc<[u64]> = nodes.values().map(|incarnation| fingerprint(incarnation)).collect();
        if is_complete {
            self.lineage.0.store(Arc::new((*membership.log_id(), lineage.clone())));
        }
        lineage
    }
}
