//! Samples the nodes when the page is requested. Each node is asked directly, so no leader or quorum is needed.

use std::collections::{BTreeSet, VecDeque};

use alert_client::{AlertClient, Error, pb};
use futures::future::join_all;
use jiff::Timestamp;
use tokio::{sync::Mutex, time::Instant};

use super::metrics::{Load, Metrics};
use crate::{
    console::limits::{EVENTS_SHOWN, PLOT_WINDOW, PROBE_DEADLINE, PROBE_DEADLINE_MAX, SAMPLE_INTERVAL_MIN},
    exit::Failure,
    observation::{self, Observed, timeline::SPARE_EVENTS},
};

/// One member, as last sampled.
#[derive(Clone)]
pub struct Node {
    pub member: pb::TopologyNode,
    pub status: Result<pb::StatusResponse, Error>,
    pub failing_checks: Vec<pb::Check>,
    /// `None` if the last attempt to read them failed.
    pub metrics: Option<(Instant, Metrics)>,
    /// Oldest first. `None` is a gap.
    pub history: VecDeque<(Instant, Option<Load>)>,
}

/// All members, ordered by data centre.
#[derive(Clone)]
pub struct Sample {
    pub nodes: Vec<Node>,
    pub observed: Vec<Observed>,
    pub at: Instant,
    pub wall_time: Timestamp,
}

#[derive(Default)]
pub struct Monitor(Mutex<Option<Sample>>);

impl Monitor {
    /// Fails only while no node has ever named the members.
    pub async fn sample(&self, client: &AlertClient) -> Result<Sample, Failure> {
        let mut last = self.0.lock().await;
        if let Some(fresh) = last.as_ref().filter(|last| last.at.elapsed() < SAMPLE_INTERVAL_MIN) {
            return Ok(fresh.clone());
        }
        let client = client.with_deadline(client.defaults().deadline.unwrap_or(PROBE_DEADLINE).min(PROBE_DEADLINE_MAX));
        let members = match last.as_ref() {
            Some(last) => last.members(),
            None => client.admin().topology().await?.nodes,
        };
        if members.is_empty() {
            return Err(Failure::failed("no node belongs to a cluster yet"));
        }
        let ids = |members: &[pb::TopologyNode]| BTreeSet::from_iter(members.iter().map(|it| it.node_id));
        let (asked, mut sample) = (ids(&members), sample_all(&client, members, last.as_ref()).await);
        if ids(&sample.members()) != asked {
            sample = sample_all(&client, sample.members(), last.as_ref()).await;
        }
        Ok(last.insert(sample).clone())
    }
}

async fn sample_all(client: &AlertClient, mut members: Vec<pb::TopologyNode>, last: Option<&Sample>) -> Sample {
    members.sort_by(|a, b| (&a.data_centre, a.node_id).cmp(&(&b.data_centre, b.node_id)));
    let earlier = |id| last.iter().flat_map(|last| &last.nodes).find(|node| node.member.node_id == id);
    let nodes = join_all(members.iter().map(|it| sample_node(client, it.clone(), earlier(it.node_id))));
    let events = pb::ObservationRequest { events_max: EVENTS_SHOWN + SPARE_EVENTS, ..Default::default() };
    let (mut nodes, observed) = tokio::join!(nodes, observation::ask(client, &members, &events));
    // Every other node has a failing check for a node that is down. That is one fault, not several.
    let silent = nodes.iter().filter(|node| node.status.is_err());
    let silent = Vec::from_iter(silent.map(|node| format!("node {}", node.member.node_id)));
    nodes.iter_mut().for_each(|node| node.failing_checks.retain(|check| !silent.contains(&check.name)));
    Sample { nodes, observed, at: Instant::now(), wall_time: Timestamp::now() }
}

async fn sample_node(client: &AlertClient, member: pb::TopologyNode, earlier: Option<&Node>) -> Node {
    let (admin, at_node) = (client.admin(), client.at_node(&member.client_address));
    let diagnostics = async { Some((at_node.diagnostics(Default::default()).await.ok()?, Instant::now())) };
    let (status, diagnostics) = tokio::join!(admin.status_of(&member), diagnostics);
    // The address may lead to another node, which only the status reveals.
    let diagnostics = diagnostics.filter(|_| status.is_ok());
    let failing_checks = Vec::from_iter(status.iter().flat_map(|it| &it.checks).filter(|check| !check.ok).cloned());
    let metrics = diagnostics.map(|(diagnostics, at)| (at, Metrics::parse(&diagnostics.metrics)));
    let readings = metrics.as_ref().zip(earlier.and_then(|earlier| earlier.metrics.as_ref()));
    let readings = readings.filter(|((now, _), (then, _))| *now - *then < PLOT_WINDOW);
    let load = readings.and_then(|((now, new), (then, old))| new.load_since(old, (*now - *then).as_secs_f64()));
    let mut history = earlier.map(|earlier| earlier.history.clone()).unwrap_or_default();
    history.retain(|(at, _)| at.elapsed() < PLOT_WINDOW);
    history.push_back((Instant::now(), load));
    Node { member, status, failing_checks, metrics, history }
}

impl Sample {
    pub fn statuses(&self) -> impl Iterator<Item = &pb::StatusResponse> {
        self.nodes.iter().flat_map(|node| &node.status)
    }

    /// The members according to the most advanced node, or the known ones if no node names any.
    fn members(&self) -> Vec<pb::TopologyNode> {
        let informed = self.statuses().filter(|status| !status.members.is_empty());
        let Some(best) = informed.max_by_key(|status| (status.epoch, status.applied_index)) else {
            return self.nodes.iter().map(|node| node.member.clone()).collect();
        };
        let member = |member: &pb::MemberStatus| pb::TopologyNode {
            node_id: member.node_id,
            name: member.name.clone(),
            client_address: member.client_address.clone(),
            data_centre: member.data_centre.clone(),
            voter: member.kind == "voter",
        };
        best.members.iter().map(member).collect()
    }

    /// The status of the leader. A node that has lost its quorum, or whose term is over, does not count.
    pub fn leader(&self) -> Option<&pb::StatusResponse> {
        let confirmed = || self.statuses().filter(|status| has_quorum(status));
        let term = confirmed().map(|status| status.term).max()?;
        confirmed().find(|status| status.role == "leader" && status.term == term)
    }

    /// Log entries that a node has yet to apply, compared with the highest commit index of any node.
    pub fn lag(&self, node: &Node) -> Option<u64> {
        let committed = self.statuses().map(|status| status.committed_index).max()?;
        Some(committed.saturating_sub(node.status.as_ref().ok()?.applied_index))
    }
}

fn has_quorum(status: &pb::StatusResponse) -> bool {
    status.ready && status.checks.iter().any(|check| check.name == "quorum" && check.ok)
}
