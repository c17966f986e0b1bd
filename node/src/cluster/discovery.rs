//! Forms the cluster from `cluster.initial_members`, and later finds members that moved to one of those addresses.
//!
//! The cluster forms only when *every* listed node responds, is empty and has the same list. A majority is not enough:
//! two wiped nodes of three would form a second cluster beside the survivor. The node with the lowest id then writes
//! the first membership, with all of them as voters.
//!
//! Members keep announcing themselves to the listed addresses. Nodes that were reinstalled there under new ids would
//! otherwise form an empty cluster beside the real one.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use alert_core::pb::NodeReport;
use alert_raft::{
    RaftNode,
    limits::DIAL_PAUSE,
    transport::{
        advertisements::moved,
        visit::{VisitError, announce, describe},
    },
};
use alert_runtime::{health::Condition, seam::PeerTarget};
use alert_storage::types::{Node, NodeId};
use futures::future::join_all;
use tokio::time::{sleep, timeout};

use super::report::Reporter;

/// Between two attempts to form the cluster.
const FORM_INTERVAL: Duration = Duration::from_millis(500);
/// Between two searches for unreachable members.
const SEARCH_INTERVAL: Duration = Duration::from_secs(2);

/// Runs until it is cancelled. Does nothing without initial members.
pub async fn run(node: RaftNode, reporter: Arc<Reporter>) {
    if node.options().cluster.initial_members.is_empty() {
        return;
    }
    while node.is_empty().await {
        node.health().set(Condition::FormationWaits, form(&node, &reporter).await.err());
        sleep(FORM_INTERVAL).await;
    }
    node.health().clear(Condition::FormationWaits);
    let listed = &node.options().cluster.initial_members;
    let announcements: Vec<_> = listed.iter().map(|address| keep_announcing(&node, address)).collect();
    futures::future::join(join_all(announcements), keep_searching(&node)).await;
}

/// Calls `address` within every `Timings::called_within`, unless a connected member is there.
async fn keep_announcing(node: &RaftNode, address: &str) {
    loop {
        let is_taken =
            node.hello().members().iter().any(|(id, member)| {
                member.raft_address == address && (*id == node.id() || node.peers().reachable(*id))
            });
        if !is_taken {
            let call = announce(node.peers().connector(), PeerTarget::any_at(address));
            // Often nothing runs there.
            let _ = timeout(node.options().timings.connect, call).await;
        }
        sleep(DIAL_PAUSE.1).await;
    }
}

async fn keep_searching(node: &RaftNode) {
    loop {
        sleep(SEARCH_INTERVAL).await;
        find_moved_members(node).await;
    }
}

async fn reports(node: &RaftNode) -> Vec<Result<NodeReport, VisitError>> {
    let ask = |address: &String| describe(node.peers().connector(), PeerTarget::any_at(address));
    join_all(node.options().cluster.initial_members.iter().map(ask)).await
}

async fn form(node: &RaftNode, reporter: &Reporter) -> Result<(), String> {
    let reports = reports(node).await;
    let members = first_members(&reporter.report().await, reports)?;
    let founder = *members.keys().next().expect("this node is one of them");
    if founder != node.id() {
        return Err(format!("waiting for node {founder}, which has the lowest id, to form the cluster"));
    }
    let voters: Vec<NodeId> = members.keys().copied().collect();
    if !node.bootstrap(members).await? {
        return Ok(());
    }
    tracing::info!(cluster_id = node.options().cluster_id, ?voters, "formed the cluster from its initial members");
    Ok(())
}

/// The first membership, from one report per address of `own.initial_members`; or why no cluster may be formed.
fn first_members(
    own: &NodeReport,
    reports: Vec<Result<NodeReport, VisitError>>,
) -> Result<BTreeMap<NodeId, Node>, String> {
    let listed: BTreeSet<&String> = own.initial_members.iter().collect();
    let mut reports: Vec<_> = own.initial_members.iter().zip(reports).collect();
    // An existing cluster is a more useful reason than a node that is down or has just started.
    reports.sort_by_key(|(_, report)| !report.as_ref().is_ok_and(|report| report.last_log_index > 0));
    let mut members: BTreeMap<NodeId, Node> = BTreeMap::new();
    for (address, report) in reports {
        let report = report.map_err(|error| format!("waiting for every initial member: {error}"))?;
        let (id, advertised) = (report.node_id, report.advertisement.unwrap_or_default());
        let obstacle = if report.cluster_id != own.cluster_id {
            format!("it is configured for cluster '{}', not '{}'", report.cluster_id, own.cluster_id)
        } else if !report.cannot_form_because.is_empty() {
            report.cannot_form_because
        } else if report.initial_members.iter().collect::<BTreeSet<_>>() != listed {
            format!("its cluster.initial_members differ: {:?}", report.initial_members)
        } else if members.iter().any(|(other, node)| *other == id || node.name == advertised.name) {
            "another initial member has the same id or name".to_owned()
        } else {
            let node = Node { name: advertised.name.clone(), incarnation: report.incarnation, ..Node::default() };
            members.insert(id, moved(&node, &advertised));
            continue;
        };
        return Err(format!("node {id} at {address}: {obstacle}"));
    }
    if members.get(&own.node_id).is_none_or(|node| node.incarnation != own.incarnation) {
        return Err("this node is not in cluster.initial_members; add it with 'alertctl cluster add'".into());
    }
    Ok(members)
}

/// When all members move at once, none can tell the others where it is.
async fn find_moved_members(node: &RaftNode) {
    let members = node.hello().members();
    if members.keys().all(|id| *id == node.id() || node.peers().reachable(*id)) {
        return;
    }
    for report in reports(node).await.into_iter().flatten() {
        if members.get(&report.node_id).is_some_and(|member| member.incarnation == report.incarnation) {
            node.hello().advertisements.note(report.node_id, &report.incarnation, report.advertisement.as_ref());
        }
    }
}

#[cfg(test)]
mod tests {
    use alert_core::pb::Advertisement;

    use super::*;

    fn report(id: NodeId) -> NodeReport {
        NodeReport {
            cluster_id: "c".into(),
            node_id: id,
            incarnation: format!("disk-{id}"),
            advertisement: Some(Advertisement { name: format!("n{id}"), ..Default::default() }),
            initial_members: vec!["a:1".into(), "b:1".into(), "c:1".into()],
            ..Default::default()
        }
    }

    #[test]
    fn a_cluster_forms_only_if_every_listed_node_is_empty_and_agrees() {
        let with = |third| first_members(&report(1), vec![Ok(report(1)), Ok(report(2)), third]);
        assert_eq!(with(Ok(report(3))).unwrap().into_keys().collect::<Vec<_>>(), [1, 2, 3]);
        for (third, reason) in [
            (Err(VisitError::OlderRelease("c:1".into())), "waiting for every initial member"),
            (Ok(NodeReport { cannot_form_because: "it has data".into(), ..report(3) }), "node 3 at c:1: it has data"),
            (Ok(NodeReport { cluster_id: "other".into(), ..report(3) }), "configured for cluster 'other'"),
            (Ok(NodeReport { initial_members: vec!["c:1".into()], ..report(3) }), "initial_members differ"),
            (Ok(report(2)), "the same id or name"),
        ] {
            let refused = with(third).unwrap_err();
            assert!(refused.contains(reason), "{refused}");
        }
        let outsider = first_members(&report(4), (1..=3).map(|id| Ok(report(id))).collect());
        assert!(outsider.unwrap_err().contains("not in cluster.initial_members"));
    }
}
