//! Adds and removes members. A new node itself says who it is, and the operator's values must agree with that.

use std::collections::BTreeMap;

use alert_core::{
    pb,
    state::{
        command::Command,
        layout::{Machine, Role},
        sites::{SiteCommand, Unchecked, read_sites},
    },
};
use alert_raft::{
    RaftNode,
    membership::{BY_OPERATOR, Turn},
    transport::visit::{describe, enrol},
};
use alert_runtime::{
    backend::{AdminError, Deadline, Level, Store},
    seam::PeerTarget,
};
use alert_storage::{
    node_ids::read_used_node_ids,
    types::{Node, NodeId},
};
use openraft::ChangeMembers;

use super::layout::{self, propose};

/// Why a node is added.
#[derive(Clone, Copy)]
pub enum Cause {
    /// The machine that it replaces may not come back.
    Operator,
    /// It has asked for this reason, and gets this role.
    Rejoin(&'static str, Role),
}

impl Cause {
    fn text(self) -> &'static str {
        if let Self::Rejoin(text, _) = self { text } else { BY_OPERATOR }
    }
}

fn refused(error: impl std::fmt::Display) -> AdminError {
    AdminError::Refused(error.to_string())
}

/// Adds the empty node at an address, and returns its id. It is promoted later, unless it is a read replica.
///
/// # Errors
/// Why it was not added.
pub async fn join(
    node: &RaftNode,
    request: &pb::JoinRequest,
    cause: Cause,
    deadline: Deadline,
) -> Result<NodeId, AdminError> {
    node.changes().check_leads()?;
    alert_cluster_config::host_and_port(&request.raft_address).map_err(AdminError::Invalid)?;
    let target = PeerTarget::any_at(&request.raft_address);
    let id = describe(node.peers().connector(), target).await.map_err(refused)?.node_id;
    if ![0, id].contains(&request.node_id) {
        let (address, given) = (&request.raft_address, request.node_id);
        return Err(refused(format!("the node at {address} has id {id}, not {given}")));
    }
    add(node, &pb::JoinRequest { node_id: id, ..request.clone() }, cause, deadline).await?;
    Ok(id)
}

/// Adds an empty node as a learner, which only a promotion makes a voter.
///
/// # Errors
/// Why it was not added.
pub async fn add_learner(
    node: &RaftNode,
    request: &pb::AddLearnerRequest,
    deadline: Deadline,
) -> Result<(), AdminError> {
    node.changes().check_leads()?;
    let pb::AddLearnerRequest { node_id, name, raft_address, client_address, data_centre, .. } = request.clone();
    if node_id == 0 || raft_address.is_empty() || client_address.is_empty() || name.is_empty() {
        return Err(AdminError::Invalid("node id, name, raft address and client address are required".into()));
    }
    let learner = pb::JoinRequest { read_replica: true, ..Default::default() };
    add(
        node,
        &pb::JoinRequest { node_id, name, raft_address, client_address, data_centre, ..learner },
        Cause::Operator,
        deadline,
    )
    .await
}

/// Removes a member, or a machine that is missing. It cannot rejoin by itself.
pub async fn remove(node: &RaftNode, node_id: NodeId, deadline: Deadline) -> Result<(), AdminError> {
    let turn = node.changes().turn().await?;
    if node.view().node(node_id).is_some() {
        return remove_member(node, turn, node_id, Cause::Operator, deadline).await;
    }
    let (layout, membership) = (layout::confirmed(node, deadline).await?, node.view().membership());
    let is_missing = |it: &&Machine| it.id == node_id && membership.nodes().all(|(_, member)| member.name != it.name);
    let missing = layout.wanted().find(is_missing).cloned().ok_or(AdminError::UnknownNode(node_id))?;
    layout::set_role(node, node_id, Machine { role: Role::Removed, ..missing }, deadline).await
}

async fn remove_member(
    node: &RaftNode,
    turn: Turn,
    node_id: NodeId,
    cause: Cause,
    deadline: Deadline,
) -> Result<(), AdminError> {
    let removal = node.changes().removal(node_id, deadline).await?;
    if matches!(cause, Cause::Operator) {
        set_role(node, node_id, Role::Removed, deadline).await?;
    }
    report_unchecked(node, node_id, deadline).await?;
    node.changes().change(turn, removal, false, cause.text(), deadline).await
}

/// Makes a learner a voter, once it has kept up for long enough.
pub async fn promote(node: &RaftNode, node_id: NodeId, deadline: Deadline) -> Result<(), AdminError> {
    let turn = node.changes().turn().await?;
    let change = node.changes().promotion(node_id, deadline).await?;
    set_role(node, node_id, Role::Voter, deadline).await?;
    match change {
        Some(change) => node.changes().change(turn, change, true, BY_OPERATOR, deadline).await,
        None => Ok(()),
    }
}

/// Makes a voter a read replica.
pub async fn demote(node: &RaftNode, node_id: NodeId, deadline: Deadline) -> Result<(), AdminError> {
    let turn = node.changes().turn().await?;
    let change = node.changes().removal(node_id, deadline).await?;
    set_role(node, node_id, Role::ReadReplica, deadline).await?;
    match change {
        ChangeMembers::RemoveVoters(_) => node.changes().change(turn, change, true, BY_OPERATOR, deadline).await,
        _ => Ok(()),
    }
}

async fn set_role(node: &RaftNode, node_id: NodeId, role: Role, deadline: Deadline) -> Result<(), AdminError> {
    let member = node.view().node(node_id).ok_or(AdminError::UnknownNode(node_id))?;
    super::leases::check_vote(node, node_id, role == Role::Voter)?;
    layout::set_role(node, node_id, layout::machine(node_id, &member, role), deadline).await
}

/// Only a node itself checks its searches of older data again. So its removal is reported, unless it says that it has none.
pub(super) async fn report_unchecked(node: &RaftNode, node_id: NodeId, deadline: Deadline) -> Result<(), AdminError> {
    let member = node.view().node(node_id).ok_or(AdminError::UnknownNode(node_id))?;
    let sites = read_sites(&*node.newest()?.view).map_err(|error| AdminError::Failed(error.to_string()))?;
    if !sites.has_had_max_age(&member.data_centre) && node.peers().measured(node_id).is_none_or(|it| !it.awaits_recheck)
    {
        return Ok(());
    }
    let answers = node.pongs().await.into_iter().any(|(id, pong)| id == node_id && pong.is_some());
    if answers && node.peers().measured(node_id).is_some_and(|it| !it.awaits_recheck) {
        return Ok(());
    }
    let until_ms = node.view().time_ms();
    let reason = "the node was removed, and may have had searches of older data to check".into();
    let unchecked = Unchecked { node: member.name, searches: 0, from_ms: 0, until_ms, reason };
    propose(node, Command::Site(SiteCommand::ReportUnchecked(unchecked).into()), deadline).await
}

async fn add(node: &RaftNode, request: &pb::JoinRequest, cause: Cause, deadline: Deadline) -> Result<(), AdminError> {
    let mut turn = node.changes().turn().await?;
    let id = request.node_id;
    if request.replaces != 0 && node.view().node(request.replaces).is_none() {
        return Err(AdminError::UnknownNode(request.replaces));
    }
    let entry = admit(node, request, deadline).await?;
    let membership = node.view().membership();
    let clashes =
        membership.nodes().filter(|(_, other)| other.raft_address == entry.raft_address || other.name == entry.name);
    let clashes: Vec<NodeId> = clashes.map(|(id, _)| *id).collect();
    if let Some(other) = clashes.iter().find(|other| **other != request.replaces) {
        return Err(refused(format!(
            "another member has this name or raft address: node {other}; use 'cluster replace' to take its place"
        )));
    }
    if !clashes.is_empty() {
        remove_member(node, turn, request.replaces, cause, deadline).await?;
        turn = node.changes().turn().await?;
    }
    let role = match cause {
        // An operator may have decided since the node asked.
        Cause::Rejoin(_, role) => match layout::role_of(&layout::confirmed(node, deadline).await?, id, &entry) {
            Some(Role::Removed) => return Err(refused("an operator has removed this node")),
            stored => stored.unwrap_or(role),
        },
        Cause::Operator if request.read_replica => Role::ReadReplica,
        Cause::Operator => Role::Voter,
    };
    layout::set_role(node, id, layout::machine(id, &entry, role), deadline).await?;
    node.changes()
        .change(turn, ChangeMembers::AddNodes(BTreeMap::from([(id, entry)])), true, cause.text(), deadline)
        .await
}

/// Checks the node, tells it whether to ask for promotion, and returns its entry for the membership.
async fn admit(node: &RaftNode, request: &pb::JoinRequest, deadline: Deadline) -> Result<Node, AdminError> {
    let (id, address) = (request.node_id, &request.raft_address);
    if node.view().node(id).is_some() {
        return Err(refused(format!("node {id} is already a member")));
    }
    let read = node.read(Level::Linearizable, deadline).await?;
    let used = read_used_node_ids(&*read.view).map_err(|error| AdminError::Failed(error.to_string()))?;
    if used.contains_key(&id) {
        return Err(refused(format!(
            "node id {id} was used before; ids are never reused, so choose a new one, or empty a node that rejoins"
        )));
    }
    let hello = node.peers().interview(id, address).await.map_err(refused)?;
    if !hello.pristine {
        return Err(refused(format!(
            "node {id} at {address} already holds cluster data; a node must join with empty directories"
        )));
    }
    if used.values().any(|incarnation| *incarnation == hello.incarnation) {
        return Err(refused(format!(
            "the data directory of node {id} belonged to an earlier member; a node must join with empty directories"
        )));
    }
    let advertised = hello.advertisement.ok_or_else(|| refused(format!("node {id} does not state its addresses")))?;
    check_given(request, &advertised)?;
    // The given address may be another name for the node. The advertised one is stored, so that one must work.
    let target = PeerTarget { node_id: id, address: advertised.raft_address.clone() };
    let enrolment = pb::EnrolRequest { incarnation: hello.incarnation.clone(), wants_vote: !request.read_replica };
    let enrolled = enrol(node.peers().connector(), target, enrolment).await;
    enrolled.map_err(|error| refused(format!("node {id} cannot be added at its advertised address: {error}")))?;
    let pb::Advertisement { name, data_centre, raft_address, client_address, .. } = advertised;
    Ok(Node { raft_address, client_address, name, data_centre, incarnation: hello.incarnation })
}

fn check_given(request: &pb::JoinRequest, advertised: &pb::Advertisement) -> Result<(), AdminError> {
    for (what, given, actual, key) in [
        ("name", &request.name, &advertised.name, "node.name"),
        ("data centre", &request.data_centre, &advertised.data_centre, "node.data_centre"),
        ("client address", &request.client_address, &advertised.client_address, "advertise.client"),
    ] {
        if !given.is_empty() && !given.eq_ignore_ascii_case(actual) {
            return Err(refused(format!(
                "the {what} of node {} is {actual}, not {given}; correct the command, or set {key} on that node",
                request.node_id
            )));
        }
    }
    Ok(())
}
