//! `alertctl cluster`.

use std::time::Duration;

use alert_client::pb;
use clap::{Args, Subcommand};
use futures::future::join_all;
use tokio::time::{Instant, sleep};

use super::{apply, drain, join, membership, observe, restart, status};
use crate::{
    App,
    exit::{Exit, Failure},
    output::{say, table},
};

/// How long `status` waits for one node.
pub(super) const STATUS_PATIENCE: Duration = Duration::from_secs(2);
/// How long a change waits for an election to end, and how often it checks.
const ELECTION_WAIT: Duration = Duration::from_secs(10);
const ELECTION_POLL: Duration = Duration::from_millis(200);
/// Before the cluster is formed.
pub(super) const NO_CLUSTER: &str = "none of the contacted nodes belongs to a cluster; start every node of \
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
    /// Make the members, callers, limits and policy those of the description, after showing the difference.
    Apply(apply::Apply),
    /// Add an empty node. It becomes a voter when it has caught up, unless it is a read replica.
    Add(join::Add),
    /// Replace a member with an empty node.
    Replace(join::Replace),
    /// Promote a caught-up learner to voter; does nothing if it is a voter.
    Promote {
        /// The learner's name or id.
        member: String,
    },
    /// Make a voter a read replica. It keeps its data, and votes again after `promote`, or an `apply` that describes it as a voter.
    Demote {
        /// The voter's name or id.
        member: String,
    },
    /// Remove a node from the cluster, or a missing machine from its layout.
    Remove {
        /// The node's name or id.
        member: String,
    },
    /// Transfer leadership.
    TransferLeader {
        /// The name or id of the target voter; default: the fittest voter.
        to: Option<String>,
    },
    /// Take the maintenance lease of a site or node, and wait until another leads. Its nodes still vote and answer.
    Drain {
        /// The name of a site or a node.
        name: String,
        #[command(flatten)]
        terms: drain::Terms,
    },
    /// End the maintenance lease of a site or node.
    Undrain {
        /// The name of a site or a node.
        name: String,
    },
    /// Restart or upgrade all nodes in turn, with a command of yours. Stops at the first node that is not healthy.
    Restart(restart::Restart),
    /// Say whether a quorum of ready voters remains without these nodes and sites. Exits with 0 only if it does.
    MayStop {
        /// A node's name or id, or a site. If a name is both, it means both.
        #[arg(required = true, value_name = "MEMBER")]
        members: Vec<String>,
    },
    /// Show the nodes of the cluster and their health.
    Status(status::Status),
    /// Show the changes of checks, readiness, leader and membership of all nodes on one timeline.
    Events(observe::Events),
    /// Show the round trip of every link between two nodes. Exits with 5 if one is broken.
    Links,
    /// Accept a known warning for a time, so that `status --strict` and the alert rules pass over it.
    Acknowledge(observe::Acknowledge),
    /// List the certificates that callers have presented lately, with their expiry and refusals.
    Callers,
    /// List the certificates, CAs, CRLs and agreements by the time at which they expire.
    Expiries,
    /// Revoke a certificate on every node, and close its connections.
    Revoke(super::revoke::Revoke),
    /// List the certificates that `revoke` has revoked.
    Revocations,
    /// Build a snapshot now, on the node given with --node or else on the leader.
    Snapshot,
    /// Set the replicated time to the nodes' clocks, after the check 'time' has failed.
    SetTime,
    /// Enable the new feature version after an upgrade that held it. Older releases then refuse the data.
    #[command(alias = "finalize-upgrade")]
    FinaliseUpgrade,
    /// Accept that a restore or recovery may have lost writes. Until then, every search is "not fully searched".
    AcceptLoss,
}

pub async fn run(app: &App, cluster: Cluster) -> Result<Exit, Failure> {
    let admin = app.client.admin();
    match cluster.verb {
        Verb::Status(arguments) => return status::run(app, arguments).await,
        Verb::Revoke(arguments) => return super::revoke::run(app, arguments).await,
        Verb::Events(arguments) => return observe::events(app, arguments).await,
        Verb::Links => return observe::links(app).await,
        Verb::Acknowledge(arguments) => return observe::acknowledge(app, arguments).await,
        Verb::Callers => return super::callers::run(app).await,
        Verb::Expiries => return super::expiries::run(app).await,
        Verb::Revocations => return super::revoke::list(app).await,
        Verb::MayStop { members } => return may_stop(app, &members).await,
        Verb::Apply(arguments) => return apply::run(app, arguments).await,
        Verb::Restart(arguments) => return restart::run(app, arguments).await,
        Verb::Drain { name, terms } => {
            let (sites, exit) = drain::begin(app, drain::request_for(app, &name).await?, terms).await?;
            return app.output.message(&sites, drain::text).map(|()| exit);
        }
        Verb::Undrain { name } => drain::run_end(app, &name).await?,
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
        Verb::Promote { member } => {
            let leader = leader_status(app).await?;
            let id = membership::node_id(&leader, &member).map_err(Failure::usage)?;
            // Release 0.5.0 states no layout.
            let name = membership::names(&leader.members).of(id);
            let stands_in = !leader.layout.is_empty() && !leader.layout.iter().any(|it| it.votes && it.name == name);
            if membership::is_voter(&leader, id) && !stands_in {
                say(format_args!("{} is already a voter; nothing changed", membership::names(&leader.members).of(id)));
                members(app, &pb::MembershipResponse { members: leader.members, answer: leader.answer })?;
                return Ok(Exit::Ok);
            }
            if !membership::is_voter(&leader, id) {
                app.confirm(&membership::promotion(&leader, id).map_err(Failure::usage)?)?;
            }
            members(app, &admin.promote(id).await?)?;
        }
        Verb::Demote { member } => {
            let leader = leader_status(app).await?;
            let id = membership::node_id(&leader, &member).map_err(Failure::usage)?;
            let effect = membership::demotion(&leader, id).map_err(Failure::usage)?;
            match membership::is_voter(&leader, id) {
                true => app.confirm(&effect)?,
                false => say(format_args!(
                    "{} has no vote, and only 'cluster promote' gives it one",
                    membership::names(&leader.members).of(id)
                )),
            }
            members(app, &admin.demote(id).await?)?;
        }
        Verb::Remove { member } => {
            let leader = leader_status(app).await?;
            let (id, effect) = match membership::missing(&leader, &member) {
                Some(it) => (it.node_id, format!("This removes the missing machine {} from the layout.", it.name)),
                None => {
                    let id = membership::node_id(&leader, &member).map_err(Failure::usage)?;
                    (id, membership::removal(&leader, id).map_err(Failure::usage)?)
                }
            };
            app.confirm(&effect)?;
            members(app, &admin.remove(id).await?)?;
        }
        Verb::TransferLeader { to } => {
            let leader = leader_status(app).await?;
            let to = to.map_or(Ok(0), |it| membership::node_id(&leader, &it)).map_err(Failure::usage)?;
            app.confirm(&membership::transfer(&leader, to).map_err(Failure::usage)?)?;
            let answer = admin.transfer_leader(to).await?;
            app.output.message(&answer, |answer| {
                format!(
                    "{} is the leader in term {}",
                    membership::names(&leader.members).of(answer.leader_id),
                    answer.term
                )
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
        Verb::FinaliseUpgrade => finalise_upgrade(app).await?,
        Verb::AcceptLoss => accept_loss(app).await?,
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

async fn may_stop(app: &App, names: &[String]) -> Result<Exit, Failure> {
    let (mut sites, mut ids) = (Vec::new(), Vec::new());
    for name in names {
        match name.parse() {
            Ok(0) => return Err(Failure::usage("no node has the id 0")),
            Ok(id) => ids.push(id),
            Err(_) => {
                let status = app.client.admin().status().await?;
                let is_site = status.members.iter().any(|it| it.data_centre == *name && it.name != *name);
                sites.extend(is_site.then(|| name.clone()));
                match membership::node_id(&status, name) {
                    Ok(id) => ids.push(id),
                    Err(_) if is_site => {}
                    Err(error) => return Err(Failure::usage(format!("{error}; no site has that name either"))),
                }
            }
        }
    }
    if let (&[id], true) = (&ids[..], sites.is_empty()) {
        return may_one_stop(app, id).await;
    }
    let answer = app.client.admin().may_stop_together(&sites, &ids).await?;
    let who = names.join(" and ");
    app.output.message(&answer, |answer| match answer.may_stop {
        true => format!("{who} may stop"),
        false => app.with_names(&format!("{who} must not stop: {}", answer.reason)),
    })?;
    Ok(if answer.may_stop { Exit::Ok } else { Exit::Failed })
}

async fn may_one_stop(app: &App, id: u64) -> Result<Exit, Failure> {
    let answer = app.client.admin().may_stop(id).await?;
    app.output.message(&answer, |answer| match answer.may_stop {
        true => app.with_names(&format!("node {id} may stop")),
        false => app.with_names(&format!("node {id} must not stop: {}", answer.reason)),
    })?;
    Ok(if answer.may_stop { Exit::Ok } else { Exit::Failed })
}

async fn accept_loss(app: &App) -> Result<(), Failure> {
    let loss =
        leader_status(app).await?.checks.into_iter().find(|check| check.name == "loss").unwrap_or_default().detail;
    if let Some((period, _)) = loss.split_once(';') {
        app.confirm(&format!(
            "Now: {period}.\nThis lets searches say \"no hit\" again. First have the owners resend the alerts, \
             cancellations and erasures of that period."
        ))?;
    }
    app.output.message(&app.client.admin().accept_loss(&loss).await?, |answer| {
        if answer.accepted_now { "the loss is accepted" } else { "there is no loss to accept; nothing changed" }.into()
    })
}

async fn finalise_upgrade(app: &App) -> Result<(), Failure> {
    leader_status(app).await?;
    app.confirm(
        "This enables the feature version of the nodes' release. It cannot be undone: a release that lacks that \
         feature version then refuses the data.",
    )?;
    let answer = app.client.admin().finalise_upgrade().await?;
    app.output.message(&answer, |answer| match (answer.previous_feature_version, answer.feature_version) {
        (previous, now) if previous == now => format!("the feature version is already {now}; nothing changed"),
        (previous, now) => format!("the feature version is {now}; it was {previous}"),
    })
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
        ["NODE", "ID", "KIND", "SITE", "CLIENTS", "RAFT"],
        members.iter().map(|member| {
            [
                member.name.clone(),
                member.node_id.to_string(),
                member.kind.clone(),
                member.data_centre.clone(),
                member.client_address.clone(),
                member.raft_address.clone(),
            ]
        }),
    )
}
