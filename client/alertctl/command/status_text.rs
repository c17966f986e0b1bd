//! The status of a cluster or a node, as people read it.

use std::collections::{BTreeMap, BTreeSet};

use alert_client::{
    Error, pb, present,
    state::{ClusterVerdict, Health},
};
use alert_proto::NodeNames;

use super::cluster::member_table;
use crate::output::{facts, table};

/// One member's answers.
pub struct Member<'a> {
    pub node: &'a pb::TopologyNode,
    pub status: &'a Result<pb::StatusResponse, Error>,
    pub versions: Option<&'a pb::Versions>,
}

/// Groups equal findings, each with the nodes that have it.
fn grouped<T: Ord>(findings: impl IntoIterator<Item = (T, u64)>, names: &NodeNames) -> BTreeMap<T, Vec<String>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    findings.into_iter().for_each(|(finding, id)| groups.entry(finding).or_default().push(names.of(id)));
    groups
}

/// The fault tolerance as the best informed node sees it, and each warning once.
pub fn notes(statuses: &[&pb::StatusResponse], warnings: &[&pb::NodeWarning], names: &NodeNames) -> Vec<String> {
    let checks = || statuses.iter().flat_map(|status| status.checks.iter().map(|check| (check, status.node_id)));
    let best = statuses.iter().max_by_key(|status| (status.ready, status.term, status.role == "leader"));
    let tolerance = best.and_then(|status| status.checks.iter().find(|check| check.name == "tolerance"));
    let tolerance =
        tolerance.map(|it| it.warning().map_or(it.detail.clone(), |risk| format!("warning: tolerance: {risk}")));
    // The leases say all that the check 'drain' does, and name their holders.
    let leases =
        Vec::from_iter(best.iter().flat_map(|it| &it.leases).map(|it| format!("warning: drain: {}", it.describe())));
    let is_told = |it: &pb::Check| it.name == "tolerance" || it.name == "drain" && !leases.is_empty();
    let risks = checks().filter(|(it, _)| !is_told(it)).filter_map(|(it, id)| Some(((&it.name, it.warning()?), id)));
    let risks = grouped(risks, names).into_iter().map(|((name, risk), nodes)| {
        let place = if nodes.len() == statuses.len() { String::new() } else { format!(" on {}", nodes.join(", ")) };
        format!("warning: {name}{place}: {risk}")
    });
    let space = checks().map(|(it, _)| it).filter(|it| it.name == "audit space");
    // The texts differ only in their number, so this is the node with the fewest days.
    let space = space.min_by_key(|it| (it.warning().is_none(), it.detail.len(), &it.detail));
    let space = space.filter(|it| it.warning().is_none()).map(|it| it.detail.clone());
    let acknowledged = BTreeSet::from_iter(warnings.iter().filter_map(|it| {
        let until = present::time(it.acknowledged_until.as_ref()?);
        Some(format!("acknowledged until {until} ({}): {}: {}", it.reason, it.check, names.in_text(&it.text)))
    }));
    let notes = tolerance.into_iter().chain(space).chain(risks).map(|it| names.in_text(&it));
    leases.iter().cloned().chain(notes).chain(acknowledged).collect()
}

/// The verdict in two sentences.
fn summary(members: &[Member<'_>], verdict: &ClusterVerdict, names: &NodeNames) -> String {
    let answers = Vec::from_iter(members.iter().flat_map(|it| it.status));
    let ready = Vec::from_iter(answers.iter().filter(|it| it.ready));
    let silent = Vec::from_iter(members.iter().filter(|it| it.status.is_err()).map(|it| names.of(it.node.node_id)));
    let fails = answers.iter().flat_map(|it| &it.checks).any(|check| !check.ok);
    let problem = match verdict.health {
        Health::Unknown => return format!("{}: no node gave its status; the reasons follow.", verdict.name()),
        Health::Split => ", and some belong to a separate cluster".into(),
        _ if !silent.is_empty() => format!(", and there is no status from {}", silent.join(", ")),
        _ if ready.len() < members.len() => String::new(),
        _ if fails => ", but a check fails".into(),
        Health::Degraded => ", but there are warnings".into(),
        Health::Healthy | Health::Down => String::new(),
    };
    // A node that is cut off still names its last leader.
    let leader = ready.iter().max_by_key(|it| it.term).map(|it| it.leader_id);
    let leader = match members.iter().find(|it| Some(it.node.node_id) == leader) {
        Some(it) => format!("The leader is {} at {}.", names.of(it.node.node_id), it.node.data_centre),
        None => "No leader is confirmed.".into(),
    };
    format!("{}: {} of {} nodes are ready{problem}. {leader}", verdict.name(), ready.len(), members.len())
}

pub fn overview(
    topology: &pb::Topology,
    members: &[Member<'_>],
    warnings: &[&pb::NodeWarning],
    verdict: &ClusterVerdict,
    names: &NodeNames,
) -> String {
    let answers = Vec::from_iter(members.iter().flat_map(|it| it.status));
    let lines = |lines: Vec<String>| Vec::from_iter(lines.iter().map(|it| present::one_line(it))).join("\n");
    let head = [vec![summary(members, verdict, names)], notes(&answers, warnings, names)].concat();
    let rows = members.iter().map(|Member { node, status, .. }| {
        let (name, site) = (names.of(node.node_id), node.data_centre.clone());
        let Ok(it) = status else {
            let [role, unknown] = [if node.voter { "voter" } else { "learner" }, "?"].map(String::from);
            return [name, site, role, unknown.clone(), unknown.clone(), unknown.clone(), unknown.clone(), unknown];
        };
        let [applied, revision, alerts] = [it.applied_index, it.revision, it.alerts].map(|it| it.to_string());
        let (ready, hash) = (if it.ready { "yes" } else { "NO" }.into(), it.state_hash.chars().take(12).collect());
        [name, site, it.role.clone(), ready, applied, revision, alerts, hash]
    });
    let nodes = table(["NODE", "SITE", "ROLE", "READY", "APPLIED", "REVISION", "ALERTS", "STATE HASH"], rows);
    let failing = answers.iter().flat_map(|it| it.checks.iter().map(|check| (check, it.node_id)));
    let failing = grouped(failing.filter(|(it, _)| !it.ok).map(|(it, id)| ((&it.name, &it.detail), id)), names);
    let failing = (!failing.is_empty()).then(|| {
        let rows =
            failing.iter().map(|((name, why), nodes)| [names.in_text(name), nodes.join(", "), names.in_text(why)]);
        table(["FAILING CHECK", "ON", "DETAIL"], rows)
    });
    let builds = members
        .iter()
        .filter_map(|it| Some(((&it.status.as_ref().ok()?.version, build(it.versions)), it.node.node_id)));
    let builds = grouped(builds, names).into_iter().map(|((version, [commit, features]), nodes)| {
        let place = if nodes.len() == answers.len() { String::new() } else { format!(" on {}", nodes.join(", ")) };
        format!("release {version} ({commit}){place}, feature version {features}")
    });
    let cluster = format!("cluster {}, epoch {}, term {}", topology.cluster_id, topology.epoch, topology.term);
    let foot = lines([cluster].into_iter().chain(builds).collect());
    Vec::from_iter([Some(lines(head)), Some(nodes), failing, Some(foot)].into_iter().flatten()).join("\n\n")
}

pub fn one(address: &str, status: &pb::StatusResponse, versions: Option<&pb::Versions>) -> String {
    let ([commit, features], names) = (build(versions), super::membership::names(&status.members));
    let facts = facts([
        ("node", format!("{} at {address}", names.of(status.node_id))),
        ("ready", if status.ready { "yes" } else { "NO" }.to_owned()),
        ("role", status.role.clone()),
        ("leader", if status.leader_id == 0 { "none".into() } else { names.of(status.leader_id) }),
        ("cluster", status.cluster_id.clone()),
        ("Raft id", status.node_id.to_string()),
        ("epoch", status.epoch.to_string()),
        ("term", status.term.to_string()),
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
    let mut checks = Vec::from_iter(&status.checks);
    checks.sort_by_key(|check| (check.ok, check.warning().is_none()));
    let checks = checks.into_iter().map(|check| {
        let state = if !check.ok { "FAILS" } else { check.warning().map_or("ok", |_| "warns") };
        [names.in_text(&check.name), state.to_owned(), names.in_text(check.warning().unwrap_or(&check.detail))]
    });
    format!("{facts}\n\n{}\n\n{}", table(["CHECK", "STATE", "DETAIL"], checks), member_table(&status.members))
}

/// The commit and the feature version.
fn build(versions: Option<&pb::Versions>) -> [String; 2] {
    let Some(versions) = versions else { return ["?".into(), "?".into()] };
    let (enabled, supported) = (versions.feature_version, versions.feature_version_supported);
    let of = if enabled < supported { format!(" of {supported}") } else { String::new() };
    let held = if versions.holds_feature_version { ", held" } else { "" };
    [versions.commit.clone(), format!("{enabled}{of}{held}")]
}
