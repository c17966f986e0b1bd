//! `alertctl cluster drain` and `undrain`: maintenance leases.

use std::time::Duration;

use alert_client::{pb, present};
use clap::Args;
use tokio::time::{Instant, sleep};

use super::{cluster::leader_status, sources::max_age};
use crate::{
    App,
    exit::{Exit, Failure},
    output::say,
};

/// How long to wait for leadership to leave, and how often to check.
const WAIT: Duration = Duration::from_secs(30);
const POLL: Duration = Duration::from_millis(250);

/// The terms of a lease.
#[derive(Args)]
pub struct Terms {
    /// What the work is. Other operators see it.
    #[arg(long, default_value = "", hide_default_value = true)]
    pub reason: String,
    /// The lease ends by itself after this time, at most 30d. Run the command again to renew it.
    #[arg(long = "for", value_name = "TIME", default_value = "24h", value_parser = duration_s)]
    pub duration_s: u32,
}

pub fn duration_s(text: &str) -> Result<u32, String> {
    let seconds = max_age(text).ok().and_then(|it| u32::try_from(it.seconds).ok()).filter(|it| *it > 0);
    seconds.ok_or_else(|| "give a time such as 30m, 8h or 2d".into())
}

/// A request for the site with this name, or else for the node.
pub async fn request_for(app: &App, name: &str) -> Result<pb::DrainSiteRequest, Failure> {
    let status = leader_status(app).await?;
    let leased = status.leases.iter().map(|it| (&it.site, &it.node));
    let known = Vec::from_iter(status.members.iter().map(|it| (&it.data_centre, &it.name)).chain(leased));
    let is_id = |it: &&pb::MemberStatus| name.parse() == Ok(it.node_id);
    let name = status.members.iter().find(is_id).map_or(name, |it| &it.name).to_owned();
    match () {
        () if name.is_empty() => Err(Failure::usage("give the name of a site or a node")),
        () if known.iter().any(|(site, _)| **site == name) => {
            Ok(pb::DrainSiteRequest { site: name, ..Default::default() })
        }
        () if known.iter().any(|(_, node)| **node == name) => {
            Ok(pb::DrainSiteRequest { node: name, ..Default::default() })
        }
        () => Err(Failure::usage(format!("no site or member is named '{name}'; see 'alertctl site list'"))),
    }
}

/// Takes the lease, and waits until a node outside it leads.
pub async fn begin(app: &App, target: pb::DrainSiteRequest, terms: Terms) -> Result<(pb::Sites, Exit), Failure> {
    let request = pb::DrainSiteRequest { reason: terms.reason, duration_s: terms.duration_s, ..target };
    let sites = app.client.drain_site(request.clone()).await?;
    let is_outside = |it: &&pb::MemberStatus| it.name != request.node && it.data_centre != request.site;
    let until = Instant::now() + app.client.defaults().deadline.unwrap_or(WAIT);
    loop {
        let status = leader_status(app).await?;
        if let Some(leader) = status.members.iter().filter(is_outside).find(|it| it.node_id == status.leader_id) {
            say(format_args!("{} in {} is the leader", leader.name, leader.data_centre));
            return Ok((sites, Exit::Ok));
        }
        if Instant::now() >= until {
            let name = format!("{}{}", request.site, request.node);
            say(format_args!("{name} is drained, but still leads: no other voter is fit to; see 'alertctl status'"));
            return Ok((sites, Exit::Partial));
        }
        sleep(POLL).await;
    }
}

pub async fn end(app: &App, target: pb::DrainSiteRequest) -> Result<pb::Sites, Failure> {
    Ok(app.client.drain_site(pb::DrainSiteRequest { undo: true, ..target }).await?)
}

/// `cluster undrain`.
pub async fn run_end(app: &App, name: &str) -> Result<(), Failure> {
    let (before, target) = (app.client.sites(Default::default()).await?.leases, request_for(app, name).await?);
    match before.iter().find(|it| (&it.site, &it.node) == (&target.site, &target.node)) {
        Some(lease) => say(format_args!("ending this lease: {}", present::one_line(&lease.describe()))),
        None => say(format_args!("{name} has no lease of its own")),
    }
    app.output.message(&end(app, target).await?, text)
}

pub fn text(sites: &pb::Sites) -> String {
    match &sites.leases[..] {
        [] => "nothing is in maintenance".into(),
        leases => Vec::from_iter(leases.iter().map(pb::Lease::describe)).join("\n"),
    }
}
