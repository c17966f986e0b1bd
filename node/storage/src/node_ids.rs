//! The ids of all nodes that were ever members. An id is never reused.

use std::collections::BTreeSet;

use alert_core::{
    codec,
    state::{
        View, ViewError, Write,
        family::{Family, sys},
    },
};
pub use alert_runtime::backend::members::read_used_node_ids;

use super::types::{Membership, NodeId};

/// Remembers each node that ever was a member, so that no id is used twice: written with each membership.
pub fn used_node_ids(membership: &Membership) -> Vec<Write> {
    let write = |(id, node): (&NodeId, &super::types::Node)| {
        (Family::Sys, sys::used_node_id(*id), Some(codec::encode(&node.incarnation)))
    };
    membership.nodes().map(write).collect()
}

/// Nodes that were members and are no longer.
///
/// # Errors
/// The state cannot be read.
pub fn read_removed_node_ids(view: &dyn View, members: &Membership) -> Result<BTreeSet<NodeId>, ViewError> {
    let used = read_used_node_ids(view)?;
    Ok(used.into_keys().filter(|id| members.get_node(id).is_none()).collect())
}
