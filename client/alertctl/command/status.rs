//! `alertctl status`.

use std::collections::BTreeMap;

use alert_client::{Error, json, pb, present};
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
        app.output.value(&node_json(&answer, versions.as_ref()), || {
            one(&address, &present::escaped(&answer), versions.as_ref())
        })?;
        return Ok(if is_well(&answer, strict) { Exit::Ok } else { Exit::Partial });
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
    app.output.value(&value, || {
        let members = topology.nodes.iter().zip(&statuses).zip(&versions);
        let members = members.map(|((node, status), versions)| Member { node, status, versions: versions.as_ref() });
        let warnings = Vec::from_iter(observed.iter().flatten().flat_map(|it| &it.warnings));
        let mut members = Vec::from_iter(members);
        members.sort_by_key(|it| &it.node.name);
        overview(&topology, &members, &warnings, !separate.is_empty(), &names)
    })?;
    for (node, status) in topology.nodes.iter().zip(&statuses) {
        if let Err(error) = status {
            say(names.in_text(&format!("node {}: {error}", node.node_id)));
        }
    }
    let mut differences = differing_settings(&topology, &reports);
    for ((node, report), _) in topology.nodes.iter().zip(&reports).zip(&statuses).filter(|(_, it)| it.is_ok()) {
        match report {
            Err(error) if error.grpc == tonic::Code::Unimplemented => {
                say(format_args!("{} runs an older release, so its settings were not compared", node.name))
            }
            Err(error) => differences.push(format!("not compared with {}: {error}", node.name)),
            Ok(_) => {}
        }
    }
    differences.iter().for_each(|it| say(format_args!("warning: settings: {}", present::one_line(it))));
    if let Some(other) = separate.first() {
        if !statuses.iter().flatten().any(|it| it.ready) {
            say(format_args!("No node above is ready. For the other cluster, run: alertctl status --node {other}"));
        }
        return Err(Failure::failed(format!(
            "the nodes belong to separate clusters: {} is not part of the one above; see \
             docs/operating.md#separate-clusters",
            separate.join(", ")
        )));
    }
    let are_well = statuses.iter().all(|status| status.as_ref().is_ok_and(|status| is_well(status, strict)));
    Ok(if are_well && (!strict || differences.is_empty()) { Exit::Ok } else { Exit::Partial })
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

/// A node may serve and all the same have something that only a person mends: a damaged snapshot, a wrong clock.
fn is_well(status: &pb::StatusResponse, strict: bool) -> bool {
    status.ready && status.checks.iter().all(|check| check.ok && !(strict && check.warning().is_some()))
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
