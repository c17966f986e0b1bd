//! The operator's page. It shows no alert data.

mod drawing;
mod metrics;
mod monitor;

use alert_client::{
    codes, pb,
    present::one_line,
    state::{ClusterVerdict, Evidence, Health},
};
use alert_proto::NodeNames;
use maud::{Markup, html};

pub use self::monitor::Monitor;
use self::monitor::{Node, Sample};
use crate::{
    command::{sources::age, status_text::notes},
    console::{
        Console,
        html::{
            Page, cells, count, live,
            panel::{Tone, cause, list, live_panel, tag},
            table,
        },
        limits::EVENTS_SHOWN,
    },
    observation::{self, links, timeline},
};

/// As in the alert rules `AlertStoreCertificateExpires`, `AlertStoreBackupOld` and `AlertStoreMemberBehind`.
const CERTIFICATE_WARNING_S: i64 = 14 * 86_400;
const BACKUP_WARNING_S: f64 = 26.0 * 3600.0;
const LAG_WARNING_ENTRIES: u64 = 10_000;

pub async fn page(console: &Console<'_>) -> Page {
    let content = match console.monitor.sample(&console.app.client).await {
        Err(failure) => live_panel(Tone::Failed, "The cluster could not be reached", cause(&failure.into())),
        Ok(sample) => match sample.nodes.iter().find_map(|node| node.status.as_ref().err()) {
            Some(error) if error.code == codes::NOT_PERMITTED && sample.statuses().next().is_none() => {
                // Without the script, because each refused call is audited.
                let body = live_panel(Tone::Failed, "The cluster cannot be shown", cause(&error.clone().into()));
                return Page { title: "Cluster", section: "cluster", body };
            }
            _ => overview(&sample),
        },
    };
    let body = live("cluster", &[], content);
    Page { title: "Cluster", section: "cluster", body }
}

/// A node's tone, its role and its health in words.
fn state(sample: &Sample, node: &Node) -> (Tone, &'static str, &'static str) {
    let Ok(status) = &node.status else { return (Tone::Failed, "", "Not responding") };
    let role = match status.role.as_str() {
        "leader" if sample.leader().is_some_and(|leader| leader.node_id == status.node_id) => "Leader",
        "leader" => "Former leader",
        "follower" => "Follower",
        "learner" => "Learner",
        "candidate" => "Candidate",
        _ => "Stopping",
    };
    if !status.ready {
        (Tone::Failed, role, "Not ready")
    } else if !node.failing_checks.is_empty() {
        (Tone::Caution, role, "Check failing")
    } else if sample.lag(node).is_some_and(|lag| lag > LAG_WARNING_ENTRIES) {
        (Tone::Caution, role, "Behind")
    } else {
        (Tone::Clear, role, "Ready")
    }
}

fn headline(sample: &Sample, names: &NodeNames) -> (Tone, String) {
    let lineage = |it: &pb::StatusResponse| Some((it.epoch, it.answer.as_ref()?.lineage)).filter(|it| it.1 != 0);
    let first = sample.statuses().find_map(lineage);
    let separate = sample.statuses().filter(|it| lineage(it).is_some_and(|other| Some(other) != first));
    let separate = Vec::from_iter(separate.map(|it| names.of(it.node_id)));
    let silent = sample.nodes.iter().filter(|it| it.status.is_err()).map(|it| it.member.node_id).collect();
    let evidence = Evidence { statuses: sample.statuses().collect(), silent, separate: &separate, differences: &[] };
    let unwell = sample.nodes.iter().filter(|node| state(sample, node).0 != Tone::Clear).count();
    match ClusterVerdict::of(evidence, false, names).health {
        Health::Unknown => (Tone::Failed, "No node responds".to_owned()),
        Health::Split => (Tone::Failed, "The nodes belong to separate clusters".to_owned()),
        Health::Down => (Tone::Failed, "Searches and changes fail: no responding node is ready".to_owned()),
        _ if sample.leader().is_none() => (Tone::Failed, "No leader responds".to_owned()),
        _ if unwell > 0 => {
            let verb = if unwell == 1 { "needs" } else { "need" };
            (Tone::Caution, format!("{unwell} of {} {verb} attention", count(sample.nodes.len(), "node")))
        }
        Health::Degraded => (Tone::Caution, "A check fails".to_owned()),
        Health::Healthy => (Tone::Clear, "Every node is ready".to_owned()),
    }
}

fn overview(sample: &Sample) -> Markup {
    let members = Vec::from_iter(sample.nodes.iter().map(|node| node.member.clone()));
    let names = observation::names(&members);
    let (tone, headline) = headline(sample, &names);
    let leader = sample
        .leader()
        .and_then(|leader| Some((leader, sample.nodes.iter().find(|node| node.member.node_id == leader.node_id)?)));
    let summary = html! {
        p {
            @if let Some((status, node)) = leader {
                "The leader of " (one_line(&status.cluster_id)) " is " (one_line(&node.member.name))
                ", in term " (status.term) ". "
            }
            "Sampled at " (sample.wall_time.strftime("%H:%M:%S UTC").to_string()) "."
        }
        (list(sample.nodes.iter().flat_map(problems).map(|it| names.in_text(&it))))
    };
    let rows = html! {
        @for node in &sample.nodes {
            @let (tone, role, health) = state(sample, node);
            tr {
                (cells([&names.of(node.member.node_id), &node.member.data_centre, role]))
                td { (tag(tone, health)) }
                (cells([sample.lag(node).map(|lag| lag.to_string()).unwrap_or_default()]))
                td { (certificate(sample, node)) }
                td { (backup(sample, node)) }
                (cells([node.status.as_ref().map_or("", |status| &status.version)]))
            }
        }
    };
    let head = ["Node", "Data centre", "Role", "State", "Lag", "Certificate", "Last backup", "Release"];
    let warnings = Vec::from_iter(sample.observed.iter().flat_map(|it| &it.answer).flat_map(|it| &it.warnings));
    let links = links::all(&members, &sample.observed, &names);
    html! {
        (live_panel(tone, &headline, summary))
        (list(notes(&Vec::from_iter(sample.statuses()), &warnings, &names)))
        (drawing::picture(sample))
        (table("Nodes", &head, rows))
        h2 { "Searches per second" }
        (drawing::plots(sample, "a second", |load| Some(load.per_second)))
        h2 { "Search latency, p99 in ms" }
        (drawing::plots(sample, "ms", |load| load.p99_ms))
        @if !links.is_empty() {
            (table("Links", &["Link", "Sites", "Round trip", "State"], html! { @for it in &links { tr { (cells(it.cells())) } } }))
        }
        (events(sample, &names))
    }
}

fn events(sample: &Sample, names: &NodeNames) -> Markup {
    let timeline = timeline::merge(&sample.observed, names, EVENTS_SHOWN as usize);
    let rows = html! {
        @for [time, nodes, event] in timeline.entries.iter().rev().map(timeline::Entry::cells) {
            tr { (cells([time.replace(' ', "\u{a0}"), nodes, event])) }
        }
    };
    html! {
        (table("Events, newest first", &["Time (UTC)", "Seen by", "Event"], rows))
        (list(observation::unanswered(&sample.observed, names).into_iter().chain(timeline.notes)))
    }
}

fn problems(node: &Node) -> impl Iterator<Item = String> {
    let name = &node.member.name;
    let error = node.status.as_ref().err().map(|error| error.cause.as_ref().unwrap_or(error));
    let silent = error.map(|error| format!("{name} does not respond: {}", error.message));
    let checks =
        node.failing_checks.iter().map(move |check| format!("{name} fails the check {}: {}", check.name, check.detail));
    silent.into_iter().chain(checks)
}

fn certificate(sample: &Sample, node: &Node) -> Markup {
    let expires_s = node.metrics.as_ref().and_then(|(_, metrics)| metrics.certificate_expires_s);
    match expires_s.map(|expires_s| (expires_s as i64).saturating_sub(sample.wall_time.as_second())) {
        None => html! { "Not known" },
        Some(..=0) => tag(Tone::Failed, "Expired"),
        Some(left @ ..CERTIFICATE_WARNING_S) => tag(Tone::Caution, &format!("{} left", age(left))),
        Some(left) => html! { (age(left)) " left" },
    }
}

/// One recent backup of any node is enough for the cluster.
fn backup(sample: &Sample, node: &Node) -> Markup {
    let age_s = |node: &Node| node.metrics.as_ref()?.1.backup_age_s;
    let text = match (&node.metrics, age_s(node)) {
        (None, _) => return html! { "Not known" },
        (_, None) => "None".to_owned(),
        (_, Some(seconds)) => format!("{} ago", age(seconds as i64)),
    };
    let is_covered = sample.nodes.iter().filter_map(age_s).any(|seconds| seconds <= BACKUP_WARNING_S);
    if is_covered {
        html! { (text) }
    } else {
        tag(Tone::Caution, &text)
    }
}
