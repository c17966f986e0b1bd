//! `alertctl cluster add` and `alertctl cluster replace`.

use std::time::Duration;

use alert_client::{Error, pb};
use alert_proto::NodeNames;
use clap::Args;

use super::{
    cluster::{leader_status, member_table, members},
    membership,
};
use crate::{App, exit::Failure, output::say};

/// How long to wait for a response from an address that may be the new node's client port.
const CLIENT_PORT_TIMEOUT: Duration = Duration::from_secs(3);

/// Arguments of `cluster add`.
#[derive(Args)]
pub struct Add {
    /// The new node's Raft or client address (host:port). The node supplies the other values; any that are given must
    /// match. Without ADDRESS, all five values are required, and the node stays a learner until 'cluster promote'.
    address: Option<String>,
    /// Keep the node a learner, which serves reads and does not vote.
    #[arg(long)]
    read_replica: bool,
    /// The new node's id; ids are never reused.
    #[arg(long, required_unless_present = "address", value_parser = clap::value_parser!(u64).range(1..))]
    id: Option<u64>,
    /// The new node's name.
    #[arg(long, required_unless_present = "address")]
    name: Option<String>,
    /// Its address for other nodes (host:port), instead of ADDRESS.
    #[arg(long, required_unless_present = "address", conflicts_with = "address")]
    raft_address: Option<String>,
    /// Its address for clients (host:port).
    #[arg(long, required_unless_present = "address")]
    client_address: Option<String>,
    /// Its data centre.
    #[arg(long, required_unless_present = "address")]
    data_centre: Option<String>,
}

/// Arguments of `cluster replace`.
#[derive(Args)]
pub struct Replace {
    /// The name or id of the member to remove.
    old: String,
    /// The new node's Raft or client address (host:port). It becomes a voter if the old node is one.
    address: String,
}

pub async fn add(app: &App, add: Add) -> Result<(), Failure> {
    let admin = app.client.admin();
    // A cluster that was not formed yet has no leader to wait for.
    leader_status(app).await?;
    let (node_id, read_replica) = (add.id.unwrap_or(0), add.read_replica);
    let [name, client_address, data_centre] =
        [add.name, add.client_address, add.data_centre].map(Option::unwrap_or_default);
    let Some(address) = add.address else {
        let raft_address = add.raft_address.unwrap_or_default();
        let node = pb::AddLearnerRequest { node_id, name, raft_address, client_address, data_centre, context: None };
        return members(app, &admin.add_learner(node).await?);
    };
    let raft_address = raft_address(app, address).await?;
    let node = pb::JoinRequest {
        raft_address,
        node_id,
        name,
        client_address,
        data_centre,
        read_replica,
        ..Default::default()
    };
    let joined = admin.join(node).await?;
    let role = if read_replica { "it stays a read replica" } else { "it becomes a voter when it has caught up" };
    say(format_args!("added {}; {role}", membership::names(&joined.members).of(joined.node_id)));
    app.output.message(&joined, |joined| member_table(&joined.members))
}

pub async fn replace(app: &App, Replace { old, address }: Replace) -> Result<(), Failure> {
    let before = leader_status(app).await?;
    let old = membership::node_id(&before, &old).map_err(Failure::usage)?;
    app.confirm(&membership::replacement(&before, old, &address).map_err(Failure::usage)?)?;
    let votes = membership::is_voter(&before, old);
    let raft_address = raft_address(app, address).await?;
    // With --rejoin, the new node may have joined by itself.
    let learner = before.members.iter().find(|it| it.raft_address == raft_address).map(|it| it.node_id);
    let node = pb::JoinRequest { raft_address, read_replica: !votes, replaces: old, ..Default::default() };
    let joined = match learner.filter(|id| *id != old && !membership::is_voter(&before, *id)) {
        Some(node_id) => pb::JoinResponse { node_id, members: before.members.clone(), answer: None },
        None => app.client.admin().join(node).await?,
    };
    let new = joined.node_id;
    let members_seen = before.members.iter().chain(&joined.members);
    let names = NodeNames::from_iter(members_seen.map(|it| (it.node_id, &*it.name)));
    let (new_name, old_name) = (names.of(new), names.of(old));
    let old_is_member = joined.members.iter().any(|member| member.node_id == old);
    let unfinished = |error: Error| {
        let promote = votes.then(|| format!("'cluster promote {new}'"));
        let remove = old_is_member.then(|| format!("'cluster remove {old}'"));
        let steps: Vec<String> = promote.into_iter().chain(remove).collect();
        let mut failure = Failure::from(error);
        failure.message += &format!("\n{new_name} was added; finish with {}", steps.join(" and "));
        failure
    };
    let mut now = pb::MembershipResponse { members: joined.members, answer: joined.answer };
    if votes {
        say(format_args!("added {new_name}; waiting until it has caught up"));
        now = app.client.admin().promote(new).await.map_err(unfinished)?;
    }
    if old_is_member {
        now = remove(app, old).await.map_err(unfinished)?;
    }
    say(format_args!("{new_name} has replaced {old_name}; stop {old_name} for good and archive its audit log"));
    members(app, &now)
}

/// Removes a member, after taking leadership from it.
async fn remove(app: &App, id: u64) -> Result<pb::MembershipResponse, Error> {
    let admin = app.client.admin();
    if admin.status().await?.leader_id == id {
        admin.transfer_leader(0).await?;
    }
    admin.remove(id).await
}

/// The Raft address of the node whose client port is at `address`; `address` itself if no client port responds there.
async fn raft_address(app: &App, address: String) -> Result<String, Failure> {
    alert_cluster_config::host_and_port(&address).map_err(Failure::usage)?;
    match app.client.with_deadline(CLIENT_PORT_TIMEOUT).admin().at(&address).status().await {
        Ok(status) => Ok(status.raft_address),
        Err(_) => Ok(address),
    }
}
