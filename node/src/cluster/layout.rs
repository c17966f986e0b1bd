//! Reads and edits the layout: the machines that the cluster should have, with their roles.
//!
//! While feature version 5 is held, nothing of it is stored. It then follows from the membership and from that
//! version's records, and so knows no missing machine. The first edit at feature version 6 stores that result.

use alert_cluster_config::identity::first_id;
use alert_core::state::{
    LAYOUT_LEVEL, View, ViewError,
    command::Command,
    layout::{Layout, LayoutEdit, Machine, Role, read_layout},
    read_barred, read_command_level,
    sites::{SiteCommand, read_sites},
};
use alert_raft::{RaftNode, propose::store_proposal};
use alert_runtime::backend::{AdminError, Deadline, Level, Store};
use alert_storage::{
    node_ids::read_used_node_ids,
    types::{Node, NodeId},
};

pub fn machine(raft_id: NodeId, node: &Node, role: Role) -> Machine {
    let Node { name, data_centre: site, raft_address, .. } = node.clone();
    Machine { id: first_id(raft_id), name, site, raft_address, role }
}

pub fn role_of(layout: &Layout, raft_id: NodeId, node: &Node) -> Option<Role> {
    layout.machine(first_id(raft_id), &node.name).map(|it| it.role)
}

/// The layout with every member in it.
pub fn read(node: &RaftNode, view: &dyn View) -> Result<Layout, ViewError> {
    let (stored, membership) = (read_layout(view)?, node.view().membership());
    let (mut adopted, demoted) = (Vec::new(), read_sites(view)?.demoted);
    for (id, member) in membership.nodes() {
        let wants_vote = node.hello().advertisements.of(*id, member).is_some_and(|it| it.wants_vote);
        let votes = membership.voter_ids().any(|voter| voter == *id) || wants_vote && !demoted.contains(id);
        adopted.push(machine(*id, member, if votes { Role::Voter } else { Role::ReadReplica }));
    }
    if stored.is_none() {
        let used = read_used_node_ids(view).map_err(|error| ViewError(error.to_string()))?;
        // A bar has no effect on a member, nor on a machine that an operator has added again.
        let is_in_force = |id: &NodeId| {
            membership.get_node(id).is_none()
                && used.range(id + 1..).all(|(later, _)| first_id(*later) != first_id(*id))
        };
        let barred = read_barred(view)?.into_iter().filter(is_in_force);
        adopted.extend(barred.map(|id| machine(id, &Node::default(), Role::Removed)));
    }
    let mut layout = stored.unwrap_or_default();
    layout.edit(LayoutEdit::Adopt(adopted));
    Ok(layout)
}

fn failed(error: ViewError) -> AdminError {
    AdminError::Failed(error.to_string())
}

/// The layout in a confirmed state, which a new leader may not have applied yet.
pub async fn confirmed(node: &RaftNode, deadline: Deadline) -> Result<Layout, AdminError> {
    read(node, &*node.read(Level::Linearizable, deadline).await?.view).map_err(failed)
}

/// On the leader: stores what the members add to the layout. Returns false while feature version 5 is held.
pub async fn adopt(node: &RaftNode, deadline: Deadline) -> Result<bool, AdminError> {
    let view = node.newest()?.view;
    if read_command_level(&*view).map_err(failed)? < LAYOUT_LEVEL {
        return Ok(false);
    }
    let (stored, layout) = (read_layout(&*view).map_err(failed)?, read(node, &*view).map_err(failed)?);
    drop(view);
    if stored.as_ref() != Some(&layout) {
        let mut machines = layout.machines;
        machines.retain(|it| stored.as_ref().is_none_or(|stored| !stored.machines.contains(it)));
        propose(node, Command::Layout(LayoutEdit::Adopt(machines).into()), deadline).await?;
    }
    Ok(true)
}

/// On the leader: stores the role of a member, or of a machine that is about to be one. It goes before the change of
/// the membership, which the leader would otherwise undo.
pub async fn set_role(
    node: &RaftNode,
    raft_id: NodeId,
    machine: Machine,
    deadline: Deadline,
) -> Result<(), AdminError> {
    let command = match machine.role {
        _ if adopt(node, deadline).await? => Command::Layout(LayoutEdit::Put(machine).into()),
        Role::Removed => Command::BarRejoin { node_id: raft_id },
        Role::ReadReplica if node.view().node(raft_id).is_some() => {
            Command::Site(SiteCommand::Demote { node_id: raft_id }.into())
        }
        _ => return Ok(()),
    };
    propose(node, command, deadline).await
}

pub async fn propose(node: &RaftNode, command: Command, deadline: Deadline) -> Result<(), AdminError> {
    let answer = node.proposer().propose(store_proposal(command), deadline).await?;
    answer.map(drop).map_err(|rejection| AdminError::Failed(format!("the state refused the command: {rejection:?}")))
}
