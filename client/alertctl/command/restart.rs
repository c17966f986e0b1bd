//! `alertctl cluster restart`: runs the operator's command for one node after another.

use std::{collections::BTreeSet, process::Stdio, time::Duration};

use alert_client::{pb, present};
use clap::Args;
use futures::future::join_all;
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::{
    cluster::{STATUS_PATIENCE, leader_status},
    drain::{self, Terms},
};
use crate::{
    App,
    exit::{Exit, Failure},
    output::say,
};

const POLL: Duration = Duration::from_millis(250);
/// A lease outlasts the waits by this much, which is the time for the command, and for a look at a failed node.
const LEASE_SPARE_S: u32 = 3600;
/// The first feature version with leases for nodes.
const LEASES_FROM: u32 = 6;

/// Arguments of `cluster restart`.
#[derive(Args)]
pub struct Restart {
    /// Begin with this node, to resume. The nodes are taken in the order of their names.
    #[arg(long, value_name = "NODE")]
    from: Option<String>,
    /// How long a node may take to become healthy.
    #[arg(long, value_name = "TIME", default_value = "10m", value_parser = drain::duration_s)]
    wait: u32,
    /// What the work is. Other operators see it.
    #[arg(long, default_value = "rolling restart")]
    reason: String,
    /// The program that restarts or upgrades one node, and its arguments. {node}, {host} and {site} are replaced.
    #[arg(last = true, required = true, value_name = "COMMAND")]
    command: Vec<String>,
}

pub async fn run(app: &App, arguments: Restart) -> Result<Exit, Failure> {
    if app.client.defaults().only_node.is_some() {
        return Err(Failure::usage("this command calls every node; leave --node out"));
    }
    if !arguments.command.iter().any(|it| ["{node}", "{host}", "{site}"].iter().any(|name| it.contains(name))) {
        return Err(Failure::usage("the command needs {node}, {host} or {site}, to know which node to restart"));
    }
    let mut members = leader_status(app).await?.members;
    members.sort_by(|a, b| a.name.cmp(&b.name));
    if let Some(from) = &arguments.from {
        let first = members.iter().position(|it| it.name == *from);
        members.drain(..first.ok_or_else(|| Failure::usage(format!("no member is named '{from}'")))?);
    }
    let names = Vec::from_iter(members.iter().map(|it| &*it.name));
    app.confirm(&format!("This runs '{}' for {}, in turn.", arguments.command.join(" "), names.join(", ")))?;
    for (position, member) in members.iter().enumerate() {
        let is_resumed = position == 0 && arguments.from.is_some();
        restart(app, &arguments, member, is_resumed).await.map_err(|failure| Failure {
            exit: Exit::Failed,
            message: format!(
                "stopped at {0}: {failure}\nIf its lease was taken, that stays. To resume, run the same command with --from {0}.",
                member.name
            ),
        })?;
    }
    app.output.value(&json!({ "restarted": names }), || format!("restarted {}", names.join(", ")))?;
    Ok(Exit::Ok)
}

/// `is_resumed`: the node itself may be down, because an earlier run failed there.
async fn restart(app: &App, arguments: &Restart, member: &pb::MemberStatus, is_resumed: bool) -> Result<(), Failure> {
    let (name, wait) = (&member.name, Duration::from_secs(arguments.wait.into()));
    let before = until(wait, async || {
        let nodes = Survey::take(app).await?;
        nodes.check_ready(|it| it != name || !is_resumed).map(|()| nodes)
    })
    .await?;
    let lease = pb::DrainSiteRequest { node: name.clone(), ..Default::default() };
    let has_leases = app.client.admin().versions().await?.feature_version >= LEASES_FROM;
    let leases = leader_status(app).await?.leases;
    // The same holder would renew it, and then end it.
    if let Some(other) = leases.iter().find(|it| it.node == *name && it.reason != arguments.reason) {
        return Err(Failure::failed(format!("{}; end that first", present::one_line(&other.describe()))));
    }
    if has_leases {
        let duration_s = arguments.wait.saturating_mul(2).saturating_add(LEASE_SPARE_S);
        if drain::begin(app, lease.clone(), Terms { reason: arguments.reason.clone(), duration_s }).await?.1 != Exit::Ok
        {
            return Err(Failure::failed("it still leads"));
        }
    }
    let id = before.nodes.iter().find(|(it, _)| it.name == *name).map_or(member.node_id, |(it, _)| it.node_id);
    until(wait, async || {
        let answer = app.client.admin().may_stop(id).await.map_err(|error| error.to_string())?;
        answer.may_stop.then_some(()).ok_or_else(|| app.with_names(&format!("it must not stop: {}", answer.reason)))
    })
    .await?;

    say(format_args!("restarting {name}"));
    run_command(&arguments.command, member).await?;
    let (started_at, known_failures) = (before.status(name).and_then(|it| it.started_at), before.failing_checks());
    until(wait, async || {
        let nodes = Survey::take(app).await?;
        nodes.check_ready(|_| true)?;
        if before.status(name).is_some() && nodes.status(name).and_then(|it| it.started_at) == started_at {
            // That release states no time, so only its upgrade shows.
            let or_old = if started_at.is_none() { ", or it still runs release 0.5.0" } else { "" };
            return Err(format!("the command has not restarted it{or_old}"));
        }
        let new = nodes.failing_checks().into_iter().find(|it| !known_failures.contains(it));
        new.map_or(Ok(()), |check| Err(format!("the check '{check}' no longer passes; see 'alertctl status'")))
    })
    .await?;
    if has_leases {
        drain::end(app, lease).await?;
    }
    say(format_args!("{name} is healthy"));
    Ok(())
}

async fn run_command(template: &[String], member: &pb::MemberStatus) -> Result<(), Failure> {
    let (host, _) = alert_cluster_config::host_and_port(&member.raft_address).map_err(Failure::failed)?;
    let fill =
        |it: &String| it.replace("{node}", &member.name).replace("{host}", host).replace("{site}", &member.data_centre);
    let mut command = std::process::Command::new(fill(&template[0]));
    // Standard output is for the result.
    command.args(template[1..].iter().map(fill)).stdout(Stdio::from(std::io::stderr()));
    match tokio::task::spawn_blocking(move || command.status()).await.expect("waiting for a process does not panic") {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => Err(Failure::failed(format!("the command failed ({status})"))),
        Err(error) => Err(Failure::failed(format!("failed to run '{}': {error}", template[0]))),
    }
}

/// Repeats `attempt` for at most `wait`. It says once what it waits for, if that takes long.
async fn until<T>(wait: Duration, attempt: impl AsyncFn() -> Result<T, String>) -> Result<T, Failure> {
    let (began, mut has_said) = (Instant::now(), false);
    loop {
        match attempt().await {
            Ok(done) => return Ok(done),
            Err(why) if began.elapsed() >= wait => return Err(Failure::failed(why)),
            Err(why) if !has_said && began.elapsed() >= 5 * STATUS_PATIENCE => {
                say(format_args!("waiting: {why}"));
                has_said = true;
            }
            Err(_) => {}
        }
        sleep(POLL).await;
    }
}

/// Every member, with its status if it gave one.
struct Survey {
    nodes: Vec<(pb::TopologyNode, Option<pb::StatusResponse>)>,
}

impl Survey {
    async fn take(app: &App) -> Result<Self, String> {
        let admin = app.client.with_deadline(app.client.defaults().deadline.unwrap_or(STATUS_PATIENCE)).admin();
        let members = admin.topology().await.map_err(|error| error.to_string())?.nodes;
        let statuses = join_all(members.iter().map(async |it| admin.status_of(it).await.ok())).await;
        if members.is_empty() {
            Err("no member answers".into())
        } else {
            Ok(Self { nodes: members.into_iter().zip(statuses).collect() })
        }
    }

    fn status(&self, name: &str) -> Option<&pb::StatusResponse> {
        self.nodes.iter().find(|(it, _)| it.name == name)?.1.as_ref()
    }

    fn check_ready(&self, counts: impl Fn(&String) -> bool) -> Result<(), String> {
        match self.nodes.iter().find(|(it, status)| counts(&it.name) && !status.as_ref().is_some_and(|it| it.ready)) {
            Some((node, None)) => Err(format!("{} gives no status", node.name)),
            Some((node, Some(_))) => Err(format!("{} is not ready; see 'alertctl status'", node.name)),
            None => Ok(()),
        }
    }

    /// A restart may be the remedy for a failing check, so only a new one stops it. The other nodes notice last that
    /// a voter is back, and warn of their tolerance until then.
    fn failing_checks(&self) -> BTreeSet<String> {
        let checks = self.nodes.iter().flat_map(|(_, status)| status).flat_map(|it| &it.checks);
        checks
            .filter(|it| !it.ok || it.name == "tolerance" && it.warning().is_some())
            .map(|it| it.name.clone())
            .collect()
    }
}
