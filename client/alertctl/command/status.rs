//! `alertctl status`.

use std::collections::BTreeMap;

use alert_client::{Error, json, pb, present};
use futures::future::join_all;

use super::cluster::{NO_CLUSTER, STATUS_PATIENCE, member_table};
use crate::{
    App,
    exit::{Exit, Failure},
    output::{facts, say, table},
};

/// Arguments of `status`.
#[derive(clap::Args)]
pub struct Status {
    /// Also exit with 5 for a warning, such as no backups or most voters in one site.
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
    let (statuses, versions, separate, reports) =
        futures::join!(join_all(asked), join_all(versions), admin.separate_nodes(&topology), join_all(reports));
    let value = serde_json::json!({
        "topology": json::to_value(&topology),
        "nodes": statuses.iter().zip(&topology.nodes).zip(&versions).map(|((status, node), versions)| match status {
            Ok(status) => node_json(status, versions.as_ref()),
            Err(error) => serde_json::json!({ "nodeId": node.node_id.to_string(), "error": error.code, "message": error.message }),
        }).collect::<Vec<_>>(),
    });
    app.output.value(&value, || overview(&topology, &statuses, &versions))?;
    for (node, status) in topology.nodes.iter().zip(&statuses) {
        if let Err(error) = status {
            say(format_args!("node {} ({}): {error}", node.node_id, node.name));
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

/// The fault tolerance as the best informed node sees it, and each warning once.
pub fn notes(statuses: &[&pb::StatusResponse]) -> Vec<String> {
    let best = statuses.iter().max_by_key(|status| (status.ready, status.term, status.role == "leader"));
    let tolerance = best.and_then(|status| status.checks.iter().find(|check| check.name == "tolerance"));
    let mut warnings = BTreeMap::<_, Vec<_>>::new();
    for status in statuses {
        for warning in
            status.checks.iter().filter(|it| it.name != "tolerance").filter_map(|it| Some((&it.name, it.warning()?)))
        {
            warnings.entry(warning).or_default().push(status.node_id.to_string());
        }
    }
    let warnings = warnings.into_iter().map(|((name, risk), nodes)| {
        let place =
            if nodes.len() == statuses.len() { String::new() } else { format!(" on node {}", nodes.join(", ")) };
        format!("warning: {name}{place}: {risk}")
    });
    let space = statuses.iter().flat_map(|it| &it.checks).filter(|it| it.name == "audit space");
    // The texts differ only in their number, so this is the node with the fewest days.
    let space = space
        .min_by_key(|it| (it.warning().is_none(), it.detail.len(), &it.detail))
        .filter(|it| it.warning().is_none());
    tolerance.into_iter().chain(space).map(|check| check.detail.clone()).chain(warnings).collect()
}

fn overview(
    topology: &pb::Topology,
    statuses: &[Result<pb::StatusResponse, Error>],
    versions: &[Option<pb::Versions>],
) -> String {
    let leader = if topology.leader_id == 0 { "none".to_owned() } else { format!("node {}", topology.leader_id) };
    let head = format!(
        "cluster {}, epoch {}, term {}, leader {leader}\n\n",
        topology.cluster_id, topology.epoch, topology.term
    );
    let rows = topology.nodes.iter().zip(statuses).zip(versions).map(|((node, status), versions)| {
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
        let version = status.as_ref().map_or("?", |status| &status.version).to_owned();
        let [commit, features] = build(versions.as_ref());
        let id = node.node_id.to_string();
        [
            id,
            node.name.clone(),
            node.data_centre.clone(),
            kind.to_owned(),
            role,
            ready,
            applied,
            revision,
            alerts,
            hash,
            version,
            commit,
            features,
        ]
    });
    let head_line = [
        "NODE",
        "NAME",
        "DATA CENTRE",
        "KIND",
        "ROLE",
        "READY",
        "APPLIED",
        "REVISION",
        "ALERTS",
        "STATE HASH",
        "VERSION",
        "COMMIT",
        "FEATURE VERSION",
    ];
    let answers = Vec::from_iter(statuses.iter().flatten());
    let notes: String = notes(&answers).iter().map(|note| format!("\n{}", present::one_line(note))).collect();
    let nodes = format!("{}\n{notes}", table(head_line, rows)).trim_end().to_owned();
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

fn one(address: &str, status: &pb::StatusResponse, versions: Option<&pb::Versions>) -> String {
    let [commit, features] = build(versions);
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
        ("commit", commit),
        ("feature version", features),
    ]);
    let checks = status.checks.iter().map(|check| {
        let state = if check.ok { "ok" } else { "FAILS" };
        [check.name.clone(), state.to_owned(), check.detail.clone()]
    });
    format!("{facts}\n\n{}\n\n{}", table(["CHECK", "STATE", "DETAIL"], checks), member_table(&status.members))
}

/// The commit and the feature version. Releases before 0.3.0 report neither.
fn build(versions: Option<&pb::Versions>) -> [String; 2] {
    let Some(versions) = versions else { return ["?".into(), "?".into()] };
    let (enabled, supported) = (versions.feature_version, versions.feature_version_supported);
    let of = if enabled < supported { format!(" of {supported}") } else { String::new() };
    let held = if versions.holds_feature_version { ", held" } else { "" };
    [versions.commit.clone(), format!("{enabled}{of}{held}")]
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
