//! `alertctl status`.

use std::collections::BTreeMap;

use alert_client::{
    Error, json, pb, present,
    state::{ClusterVerdict, Evidence, Health},
};
use futures::future::join_all;

use super::{
    cluster::{NO_CLUSTER, STATUS_PATIENCE},
    status_text::{Member, one, overview},
};
use crate::{
    App,
    exit::{Exit, Failure},
    observation,
    output::say,
};

/// Arguments of `status`.
#[derive(clap::Args)]
pub struct Status {
    /// Also exit with 5 for a warning, such as no backups or most voters in one site, unless it is
    /// acknowledged.
    #[arg(long)]
    strict: bool,
}

/// Every node's own words, side by side.
pub async fn run(app: &App, Status { strict }: Status) -> Result<Exit, Failure> {
    let admin = app.client.admin();
    if let Some(address) = app.client.defaults().only_node.clone() {
        let answer = admin.status().await?;
        let versions = admin.versions().await.ok();
        let evidence = Evidence { statuses: vec![&answer], ..Evidence::default() };
        let verdict = ClusterVerdict::of(evidence, strict, &super::membership::names(&answer.members));
        app.output.value(&with_verdict(&verdict, node_json(&answer, versions.as_ref())), || {
            one(&address, &present::escaped(&answer), versions.as_ref())
        })?;
        return Ok(exit(&verdict));
    }
    let topology = admin.topology().await?;
    if topology.nodes.is_empty() {
        return Err(Failure { exit: Exit::Unavailable, message: NO_CLUSTER.to_owned() });
    }
    let admin = app.client.with_deadline(app.client.defaults().deadline.unwrap_or(STATUS_PATIENCE)).admin();
    let asked = topology.nodes.iter().map(|node| admin.status_of(node));
    let versions = topology.nodes.iter().map(async |node| admin.versions_of(node).await.ok());
    let reports = topology.nodes.iter().map(|node| admin.access_of(node, false));
    let observed = topology.nodes.iter().map(|node| admin.observation_of(node, Default::default()));
    let (statuses, versions, separate, reports, observed) = futures::join!(
        join_all(asked),
        join_all(versions),
        admin.separate_nodes(&topology),
        join_all(reports),
        join_all(observed)
    );
    let value = serde_json::json!({
        "topology": json::to_value(&topology),
        "nodes": statuses.iter().zip(&topology.nodes).zip(&versions).map(|((status, node), versions)| match status {
            Ok(status) => node_json(status, versions.as_ref()),
            Err(error) => serde_json::json!({ "nodeId": node.node_id.to_string(), "error": error.code, "message": error.message }),
        }).collect::<Vec<_>>(),
    });
    let names = observation::names(&topology.nodes);
    let mut differences = differing_settings(&topology, &reports);
    let mut silent = Vec::new();
    for ((node, status), report) in topology.nodes.iter().zip(&statuses).zip(&reports) {
        match (status, report) {
            (Err(_), _) => silent.push(node.node_id),
            (Ok(_), Err(error)) => differences.push(format!("not compared with {}: {error}", node.name)),
            (Ok(_), Ok(_)) => {}
        }
    }
    let answers = statuses.iter().flatten().collect();
    let evidence = Evidence { statuses: answers, silent, separate: &separate, differences: &differences };
    let verdict = ClusterVerdict::of(evidence, strict, &names);
    app.output.value(&with_verdict(&verdict, value), || {
        let members = topology.nodes.iter().zip(&statuses).zip(&versions);
        let members = members.map(|((node, status), versions)| Member { node, status, versions: versions.as_ref() });
        let warnings = Vec::from_iter(observed.iter().flatten().flat_map(|it| &it.warnings));
        let mut members = Vec::from_iter(members);
        members.sort_by_key(|it| &it.node.name);
        overview(&topology, &members, &warnings, &verdict, &names)
    })?;
    for (node, status) in topology.nodes.iter().zip(&statuses) {
        if let Err(error) = status {
            say(names.in_text(&format!("node {}: {error}", node.node_id)));
        }
    }
    differences.iter().for_each(|it| say(format_args!("warning: settings: {}", present::one_line(it))));
    if let Some(other) = separate.first() {
        if !statuses.iter().flatten().any(|it| it.ready) {
            say(format_args!("No node above is ready. For the other cluster, run: alertctl status --node {other}"));
        }
        let message = format!(
            "the nodes belong to separate clusters: {} is not part of the one above; see \
             docs/operating.md#separate-clusters",
            separate.join(", ")
        );
        return Err(Failure { exit: exit(&verdict), message });
    }
    Ok(exit(&verdict))
}

fn exit(verdict: &ClusterVerdict) -> Exit {
    match verdict.health {
        Health::Healthy => Exit::Ok,
        Health::Degraded | Health::Down | Health::Unknown => Exit::Partial,
        Health::Split => Exit::Failed,
    }
}

fn with_verdict(verdict: &ClusterVerdict, mut object: serde_json::Value) -> serde_json::Value {
    object["verdict"] = verdict.name().into();
    object["reasons"] = verdict.reasons.clone().into();
    object
}

fn differing_settings(topology: &pb::Topology, reports: &[Result<pb::AccessReport, Error>]) -> Vec<String> {
    let mut all = BTreeMap::<_, BTreeMap<_, Vec<&str>>>::new();
    for (node, report) in topology.nodes.iter().zip(reports) {
        for it in report.iter().flat_map(|it| &it.settings) {
            all.entry(&it.name).or_default().entry(&it.value).or_default().push(&node.name);
        }
    }
    let lines = all.into_iter().filter(|(_, values)| values.len() > 1).map(|(name, values)| {
        // A post-quantum recipient has about 2,000 characters.
        let short =
            |value: &str| Vec::from_iter(value.split(' ').map(|word| crate::output::shortened(word, 32))).join(" ");
        let values =
            Vec::from_iter(values.iter().map(|(value, nodes)| format!("{} on {}", short(value), nodes.join(", "))));
        format!("{name} differs: {}", values.join("; "))
    });
    lines.collect()
}

fn node_json(status: &pb::StatusResponse, versions: Option<&pb::Versions>) -> serde_json::Value {
    let mut value = json::to_value(status);
    if let Some(versions) = versions {
        value["commit"] = versions.commit.as_str().into();
        value["featureVersion"] = versions.feature_version.into();
        value["featureVersionSupported"] = versions.feature_version_supported.into();
        value["holdsFeatureVersion"] = versions.holds_feature_version.into();
    }
    value
}
