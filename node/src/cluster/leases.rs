//! The maintenance leases, as they bear on the members.

use std::collections::BTreeSet;

use alert_core::state::leases::{Lease, read_leases};
use alert_raft::RaftNode;
use alert_runtime::backend::AdminError;
use alert_storage::types::NodeId;

use super::convergence::NEEDS_LEASED_NODE;

/// The open leases; `None` if the state cannot be read.
pub fn open(node: &RaftNode) -> Option<Vec<Lease>> {
    let view = node.storage().state.read().ok()?;
    // The replicated time stands still in an idle cluster.
    read_leases(&view, view.meta().time_ms.max(node.host().clock.wall_ms())).ok()
}

/// The members that may stop at any time. A drain of feature version 5 has no end, and may stand for good.
pub fn members(node: &RaftNode, leases: &[Lease]) -> BTreeSet<NodeId> {
    let (membership, leases) = (node.view().membership(), leases.iter().filter(|it| it.until_ms < u64::MAX));
    let leased =
        membership.nodes().filter(|(_, it)| leases.clone().any(|lease| lease.target.covers(&it.name, &it.data_centre)));
    leased.map(|(id, _)| *id).collect()
}

/// Refuses to give or take a vote if the voters outside the leases would then no longer be a quorum.
pub fn check_vote(node: &RaftNode, id: NodeId, votes: bool) -> Result<(), AdminError> {
    let leases = open(node).ok_or_else(|| AdminError::NotReady("this node cannot read its state".into()))?;
    let (leased, before) = (members(node, &leases), BTreeSet::from_iter(node.view().membership().voter_ids()));
    let after = before.iter().copied().filter(|voter| *voter != id).chain(votes.then_some(id)).collect();
    let is_quorum = |voters: &BTreeSet<NodeId>| 2 * voters.difference(&leased).count() > voters.len();
    match leases.iter().rfind(|it| it.has_voters).or(leases.last()) {
        Some(lease) if is_quorum(&before) && !is_quorum(&after) => Err(AdminError::Refused(format!(
            "{NEEDS_LEASED_NODE}; wait, or have its holder run 'alertctl cluster undrain {}'",
            lease.target.name()
        ))),
        _ => Ok(()),
    }
}
