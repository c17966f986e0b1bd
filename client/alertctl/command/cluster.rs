//! `alertctl status` and `alertctl cluster`.

use std::time::Duration;

use alert_client::{Error, json, pb};
use clap::{Args, Subcommand};
use futures::future::join_all;
use tokio::time::{Instant, sleep};

use super::{join, membership};
use crate::{
    App,
    exit::{Exit, Failure},
    output::{facts, say, table},
};

/// How long `status` waits for one node.
const STATUS_PATIENCE: Duration = Duration::from_secs(2);
/// How long a change waits for an election to end, and how often it checks.
const ELECTION_WAIT: Duration = Duration::from_secs(10);
const ELECTION_POLL: Duration = Duration::from_millis(200);
/// Before the cluster is formed.
const NO_CLUSTER: &str = "none of the contacted nodes belongs to a cluster; start every node of \
                          cluster.initial_members, or bootstrap one with 'cluster init'";

/// Arguments of `cluster`.
#[derive(Args)]
pub struct Cluster {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// Bootstrap the cluster on the node given with --node; does nothing if the cluster exists.
    Init,
    /// Add an empty node. It becomes a voter when it has caught up, unless it is a read replica.
    Add(join::Add),
    /// Replace a member with an empty node.
    Replace(join::Replace),
    /// Promote a caught-up learner to voter; does nothing if it is a voter.
    Promote {
        /// The learner's id.
        id: u64,
    },
    /// Remove a node from the cluster.
    Remove {
        /// The node's id.
        id: u64,
    },
    /// Transfer leadership.
    TransferLeader {
        /// The id of the target voter; default: the most up-to-date voter.
        #[arg(default_value_t = 0, hide_default_value = true)]
        to: u64,
    },
    /// Show the nodes of the cluster and their health.
    Status,
    /// Build a snapshot now, on the node given with --node or else on the leader.
    Snapshot,
    /// Set the replicated time to the nodes' clocks, after the check 'time' has failed.
    SetTime,
}

pub async fn run(app: &App, cluster: Cluster) -> Result<Exit, Failure> {
    let admin = app.client.admin();
    match cluster.verb {
        Verb::Status => return status(app).await,
        Verb::Init => {
            if app.client.defaults().only_node.is_none() {
                return Err(Failure::usage("specify the node to bootstrap the cluster on: --node host:port"));
            }
            let answer = admin.init().await?;
            app.output.message(&answer, |answer| {
                let done = if answer.formed_now { "initialised" } else { "is already initialised; nothing changed" };
                format!("cluster {} {done}", answer.cluster_id)
            })?;
        }
        Verb::Add(arguments) => join::add(app, arguments).await?,
        Verb::Replace(arguments) => join::replace(app, arguments).await?,
        Verb::Promote { id } => {
            let leader = leader_status(app).await?;
            if membership::is_voter(&leader, id) {
                say(format_args!("node {id} is already a voter; nothing changed"));
                members(app, &pb::MembershipResponse { members: leader.members, answer: leader.answer })?;
                return Ok(Exit::Ok);
            }
            app.confirm(&membership::promotion(&leader, id).map_err(Failure::usage)?)?;
            members(app, &admin.promote(id).await?)?;
        }
        Verb::Remove { id } => {
            let leader = leader_status(app).await?;
            app.confirm(&membership::removal(&leader, id).map_err(Failure::usage)?)?;
            members(app, &admin.remove(id).await?)?;
        }
        Verb::TransferLeader { to } => {
            let leader = leader_status(app).await?;
            app.confirm(&membership::transfer(&leader, to).map_err(Failure::usage)?)?;
            let answer = admin.transfer_leader(to).await?;
            app.output.message(&answer, |answer| {
                format!("node {} is the leader in term {}", answer.leader_id, answer.term)
            })?;
        }
        Verb::SetTime => {
            let leader = leader_status(app).await?;
            let problem = leader.checks.iter().find(|check| check.name == "time" && !check.ok);
            let now = problem.map_or("the leader reports no problem with the time", |check| &check.detail);
            app.confirm(&format!(
                "Now: {now}.\nThis sets the replicated time to the voters' clocks. Every alert that is past its expiry by \
                 then expires, which cannot be undone. Check the clocks first."
            ))?;
            app.output.message(&admin.set_time().await?, |answer| {
                let [previous, time] = [&answer.previous, &answer.time]
                    .map(|time| time.as_ref().map(alert_client::present::time).unwrap_or_default());
                format!("the replicated time is {time}; it was {previous}")
            })?;
        }
        Verb::Snapshot => {
            let answer = admin.trigger_snapshot().await?;
            app.output.message(&answer, |answer| {
                let is_alone = answer.answer.as_ref().is_some_and(|answer| answer.without_quorum);
                let caution =
                    if is_alone { "\nCAUTION: built without a quorum; newer writes may be missing." } else { "" };
                format!("snapshot at log index {}{caution}", answer.snapshot_index)
            })?;
        }
    }
    Ok(Exit::Ok)
}

/// What the leader knows of all members; with `--node`, what that node knows. Waits out an election, but fails at
/// once if there is no quorum.
pub async fn leader_status(app: &App) -> Result<pb::StatusResponse, Failure> {
    let admin = app.client.admin();
    let topology = admin.topology().await?;
    let unavailable = |message: &str| Failure { exit: Exit::Unavailable, message: message.to_owned() };
    if topology.nodes.is_empty() {
        return Err(unavailable(NO_CLUSTER));
    }
    if app.client.defaults().only_node.is_some() {
        return if topology.no_quorum.is_empty() {
            Ok(admin.status().await?)
        } else {
            Err(unavailable(&topology.no_quorum))
        };
    }
    // The first node to respond may be cut off from the others, or have just started.
    let mut topology = better_informed(app, topology).await;
    let given_up = Instant::now() + app.client.defaults().deadline.unwrap_or(ELECTION_WAIT).min(ELECTION_WAIT);
    while topology.leader_id == 0 && topology.no_quorum.is_empty() && Instant::now() < given_up {
        sleep(ELECTION_POLL).await;
        topology = better_informed(app, admin.topology().await?).await;
    }
    if !topology.no_quorum.is_empty() {
        return Err(unavailable(&topology.no_quorum));
    }
    let leader = topology.nodes.iter().find(|node| node.node_id == topology.leader_id);
    let leader = leader.ok_or_else(|| unavailable("no leader is currently known; try again"))?;
    Ok(admin.status_near(leader).await?)
}

/// `first` if it names a leader with a quorum; otherwise such a topology from another member, if there is one.
async fn better_informed(app: &App, first: pb::Topology) -> pb::Topology {
    let is_good = |topology: &pb::Topology| topology.leader_id != 0 && topology.no_quorum.is_empty();
    if is_good(&first) {
        return first;
    }
    let admin = app.client.with_deadline(STATUS_PATIENCE).admin();
    let asked = first.nodes.iter().map(async |node| admin.at(&node.client_address).topology().await);
    let others = join_all(asked).await.into_iter().flatten();
    let mut others =
        others.filter(|other| other.epoch == first.epoch && other.lineage.first() == first.lineage.first());
    others.find(is_good).unwrap_or_else(|| first.clone())
}

pub fn members(app: &App, answer: &pb::MembershipResponse) -> Result<(), Failure> {
    app.output.message(answer, |answer| member_table(&answer.members))
}

pub fn member_table(members: &[pb::MemberStatus]) -> String {
    table(
        ["NODE", "NAME", "KIND", "DATA CENTRE", "CLIENTS", "RAFT"],
        members.iter().map(|member| {
            [
                member.node_id.to_string(),
                member.name.clone(),
                member.kind.clone(),
                member.data_centre.clone(),
                member.client_address.clone(),
                member.raft_address.clone(),
            ]
        }),
    )
}

/// Every node's own words, side by side.
pub async fn status(app: &App) -> Result<Exit, Failure> {
    let admin = app.client.admin();
    if let Some(address) = app.client.defaults().only_node.clone() {
        let answer = admin.status().await?;
        app.output.message(&answer, |answer| one(&address, answer))?;
        return Ok(if is_well(&answer) { Exit::Ok } else { Exit::Partial });
    }
    let topology = admin.topology().await?;
    if topology.nodes.is_empty() {
        return Err(Failure { exit: Exit::Unavailable, message: NO_CLUSTER.to_owned() });
    }
    let admin = app.client.with_deadline(app.client.defaults().deadline.unwrap_or(STATUS_PATIENCE)).admin();
    let asked = topology.nodes.iter().map(|node| admin.status_of(node));
    let (statuses, separate) = futures::join!(join_all(asked), admin.separate_nodes(&topology));
    let value = serde_json::json!({
        "topology": json::to_value(&topology),
        "nodes": statuses.iter().zip(&topology.nodes).map(|(status, node)| match status {
            Ok(status) => json::to_value(status),
            Err(error) => serde_json::json!({ "nodeId": node.node_id.to_string(), "error": error.code, "message": error.message }),
        }).collect::<Vec<_>>(),
    });
    app.output.value(&value, || overview(&topology, &statuses))?;
    for (node, status) in topology.nodes.iter().zip(&statuses) {
        if let Err(error) = status {
            say(format_args!("node {} ({}): {error}", node.node_id, node.name));
        }
    }
    if !separate.is_empty() {
        return Err(Failure::failed(format!(
            "the nodes belong to separate clusters: {} is not part of the one above; see \
             docs/operating.md#separate-clusters",
            separate.join(", ")
        )));
    }
    let are_well = statuses.iter().all(|status| status.as_ref().is_ok_and(is_well));
    Ok(if are_well { Exit::Ok } else { Exit::Partial })
}

/// A node may serve and all the same have something that only a person mends: a damaged snapshot, a wrong clock.
fn is_well(status: &pb::StatusResponse) -> bool {
    status.ready && status.checks.iter().all(|check| check.ok)
}

fn overview(topology: &pb::Topology, statuses: &[Result<pb::StatusResponse, Error>]) -> String {
    let leader = if topology.leader_id == 0 { "none".to_owned() } else { format!("node {}", topology.leader_id) };
    let head = format!(
        "cluster {}, epoch {}, term {}, leader {leader}\n\n",
        topology.cluster_id, topology.epoch, topology.term
    );
    let rows = topology.nodes.iter().zip(statuses).map(|(node, status)| {
        let kind = if node.voter { "voter" } else { "learner" };
        let own = match status {
            Ok(status) => [
                status.role.clone(),
                if status.ready { "yes" } else { "NO" }.to_owned(),
                status.applied_index.to_string(),
                status.revision.to_string(),
                status.alerts.to_string(),
                status.state_hash.chars().take(12).collect(),
            ],
            Err(error) => [error.code.clone(), "?".into(), "?".into(), "?".into(), "?".into(), "?".into()],
        };
        let [role, ready, applied, revision, alerts, hash] = own;
        let id = node.node_id.to_string();
        [id, node.name.clone(), node.data_centre.clone(), kind.to_owned(), role, ready, applied, revision, alerts, hash]
    });
    let head_line =
        ["NODE", "NAME", "DATA CENTRE", "KIND", "ROLE", "READY", "APPLIED", "REVISION", "ALERTS", "STATE HASH"];
    let nodes = table(head_line, rows);
    let mut failing = Vec::new();
    for (node, status) in topology.nodes.iter().zip(statuses) {
        let checks = status.iter().flat_map(|status| &status.checks).filter(|check| !check.ok);
        failing.extend(checks.map(|check| [node.node_id.to_string(), check.name.clone(), check.detail.clone()]));
    }
    if failing.is_empty() {
        return format!("{head}{nodes}");
    }
    format!("{head}{nodes}\n\n{}", table(["NODE", "FAILING CHECK", "DETAIL"], failing))
}

fn one(address: &str, status: &pb::StatusResponse) -> String {
    let facts = facts([
        ("node", format!("{} at {address}", status.node_id)),
        ("cluster", status.cluster_id.clone()),
        ("epoch", status.epoch.to_string()),
        ("role", status.role.clone()),
        ("leader", status.leader_id.to_string()),
        ("term", status.term.to_string()),
        ("ready", if status.ready { "yes" } else { "NO" }.to_owned()),
        ("last log index", status.last_log_index.to_string()),
        ("committed index", status.committed_index.to_string()),
        ("applied index", status.applied_index.to_string()),
        ("snapshot index", status.snapshot_index.to_string()),
        ("purged index", status.purged_index.to_string()),
        ("revision", status.revision.to_string()),
        ("alerts", status.alerts.to_string()),
        ("state hash", status.state_hash.clone()),
        ("incarnation", status.data_directory_incarnation.clone()),
        ("version", status.version.clone()),
    ]);
    let checks = status.checks.iter().map(|check| {
        let state = if check.ok { "ok" } else { "FAILS" };
        [check.name.clone(), state.to_owned(), check.detail.clone()]
    });
    format!("{facts}\n\n{}\n\n{}", table(["CHECK", "STATE", "DETAIL"], checks), member_table(&status.members))
}
