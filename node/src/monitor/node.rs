//! Updates health checks and metrics from the node's state.

use std::{collections::BTreeSet, time::Duration};

use alert_core::pb;
use metrics::{counter, gauge};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use crate::{
    backend::{AdminBackend, Deadline, Leadership, Level, Store},
    ops::{Health, metric},
    raft::RaftNode,
};

/// How often the node is looked at.
const INTERVAL: Duration = Duration::from_millis(200);
/// A state that no quorum has confirmed for so long is that of a node that is cut off; an election takes less.
const CUT_OFF_AFTER: Duration = Duration::from_secs(5);

/// Looks at the node until it stops. `audit_head` is where its audit log ends, `audit_failure` why no more is written to
/// it. `serves_without_quorum`: policy lets it answer some callers where it is cut off. What has broken for good goes to `failed`.
pub async fn watch_node(
    node: RaftNode,
    audit_head: watch::Receiver<(u64, [u8; 32])>,
    audit_failure: watch::Receiver<Option<String>>,
    health: Health,
    serves_without_quorum: bool,
    failed: watch::Sender<Option<String>>,
    stopping: CancellationToken,
) {
    let mut exported = BTreeSet::new();
    let mut members = BTreeSet::new();
    let mut sources = super::sources::SourceGauges::default();
    loop {
        let failure = node.failure();
        let words = failure.clone().unwrap_or_else(|| "running".into());
        health.set_live("consensus", failure.is_none(), words);
        look(&node, &health, serves_without_quorum, &mut members).await;
        sources.update(&node).await;
        export_checks(&health, &mut exported);
        let unwritable = audit_failure.borrow().clone();
        health.set_ready("audit", unwritable.is_none(), unwritable.as_deref().unwrap_or("written and synced"));
        if let Some(reason) = unwritable
            && !stopping.is_cancelled()
        {
            tracing::error!(reason, "the audit log cannot be written: this node has stopped serving requests");
            failed.send_replace(Some(format!("the audit log cannot be written: {reason}")));
        }
        gauge!(metric::AUDIT_SEQUENCE).set(audit_head.borrow().0 as f64);
        if let Some(failure) = failure
            && !stopping.is_cancelled()
        {
            tracing::error!(failure, "consensus has stopped");
            failed.send_replace(Some(format!("consensus has stopped: {failure}")));
        }
        tokio::select! {
            biased;
            () = stopping.cancelled() => break,
            () = tokio::time::sleep(INTERVAL) => {}
        }
    }
    health.set_ready("started", false, "stopping");
}

/// A gauge cannot be removed, so a check that is gone reads 0.
fn export_checks(health: &Health, exported: &mut BTreeSet<String>) {
    let checks = health.ready().1;
    let names = checks.iter().map(|check| check.name.clone()).collect();
    for gone in std::mem::replace(exported, names).difference(exported) {
        gauge!(metric::CHECK, "check" => gone.clone()).set(0);
    }
    for check in checks {
        let state = if check.ok { u8::from(check.warning().is_some()) } else { 2 };
        gauge!(metric::CHECK, "check" => check.name).set(state);
    }
}

async fn look(node: &RaftNode, health: &Health, serves_without_quorum: bool, members: &mut BTreeSet<String>) {
    health.set_cluster(node.checks());
    let leadership = node.leadership().borrow().clone();
    let leader = match &leadership {
        Leadership::Unknown => "no leader is known".to_owned(),
        Leadership::Me { term } => format!("this node is the leader in term {term}"),
        Leadership::Other(hint) => format!("node {} is the leader in term {}", hint.node_id, hint.term),
    };
    health.set_ready("leader", leadership != Leadership::Unknown, leader);
    let age = node.state_age();
    let estranged = node.estranged().or_else(|| node.fences().reason());
    // A node that lost its disk may have become a cluster of its own, and be its own quorum.
    let is_confirmed = estranged.is_none()
        && (*node.ready().borrow() || node.damage().is_some())
        && age.is_some_and(|age| serves_without_quorum || age < CUT_OFF_AFTER);
    let words = match (estranged, age) {
        (Some(reason), _) => reason,
        _ if is_confirmed => "confirmed by a quorum".to_owned(),
        (None, Some(age)) => format!("no quorum has confirmed this node's state for {} s", age.as_secs()),
        (None, None) => "no quorum has confirmed this node's state yet".to_owned(),
    };
    health.set_ready("quorum", is_confirmed, words);

    let (damage, time) = (node.damage(), node.time_problem());
    health.set_ready("state", damage.is_none(), damage.as_deref().unwrap_or("no damage found"));
    // All nodes see a wrong time at once. Taking them out of service would turn it into an outage.
    health.set_advisory("time", time.is_none(), time.as_deref().unwrap_or("the replicated time follows the clocks"));
    gauge!(metric::STATE_DAMAGED).set(f64::from(u8::from(damage.is_some())));
    gauge!(metric::HASH_DISAGREEMENT).set(f64::from(u8::from(node.hash_disagreement().is_some())));
    gauge!(metric::POSSIBLE_LOSS).set(f64::from(u8::from(node.possible_loss().is_some())));
    gauge!(metric::TIME_WRONG).set(f64::from(u8::from(time.is_some())));

    if let Ok(versions) = node.admin().versions() {
        gauge!(metric::FEATURE_VERSION).set(versions.feature_version);
        gauge!(metric::FEATURE_VERSION_SUPPORTED).set(versions.feature_version_supported);
    }

    let log = node.log_figures();
    counter!(metric::LOG_SYNCS).absolute(log.syncs);
    counter!(metric::LOG_ENTRIES).absolute(log.entries);
    let applied = *node.applied().borrow();
    gauge!(metric::APPLIED_INDEX).set(applied.index as f64);
    gauge!(metric::REVISION).set(applied.revision as f64);
    gauge!(metric::STATE_AGE).set(node.state_age().map_or(f64::INFINITY, |age| age.as_secs_f64()));
    let lags = node.member_lags();
    // Who is no member any more lacks nothing.
    members.retain(|member| {
        let is_member = lags.iter().any(|(name, _)| name == member);
        if !is_member {
            gauge!(metric::MEMBER_LAG, "member" => member.clone()).set(0.0);
        }
        is_member
    });
    for (member, lag) in lags {
        members.insert(member.clone());
        gauge!(metric::MEMBER_LAG, "member" => member).set(lag as f64);
    }
    gauge!(metric::IS_LEADER).set(f64::from(u8::from(matches!(leadership, Leadership::Me { .. }))));
    gauge!(metric::READY).set(f64::from(u8::from(health.ready().0)));
    gauge!(metric::TERM).set(match leadership {
        Leadership::Unknown => 0.0,
        Leadership::Me { term } => term as f64,
        Leadership::Other(hint) => hint.term as f64,
    });
    if let Ok(handle) = node.read(Level::Local, Deadline::now() + INTERVAL).await {
        for state in 1..=pb::AlertState::Deleted as i32 {
            let name = pb::AlertState::try_from(state).map_or("", |state| state.as_str_name());
            let count = handle.meta.alerts_by_state.get(&state).copied().unwrap_or(0);
            gauge!(metric::ALERTS, "state" => name).set(count as f64);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        backend::AdminBackend,
        raft::tests::world::{World, soon},
    };

    #[tokio::test(start_paused = true)]
    async fn a_node_that_lost_its_disk_is_not_ready_as_a_cluster_of_its_own() {
        let mut world = World::of(3).await;
        world.kill(3).await;
        world.wipe(3);
        [1, 2].into_iter().for_each(|other| world.pipes.cut(3, other));
        world.start(3).await;
        // Nobody reaches it who could say that there is a cluster.
        assert!(world.node(3).admin().init(soon(10)).await.unwrap().formed_now);
        world.until_ready(3).await;
        let (node, health, mut members) = (world.node(3), Health::default(), BTreeSet::new());
        look(&node, &health, false, &mut members).await;
        assert!(health.ready().0, "{:?}", health.ready());

        [1, 2].into_iter().for_each(|other| world.pipes.heal(3, other));
        world.until("a member has called it", |_| node.estranged().is_some()).await;
        look(&node, &health, false, &mut members).await;
        let (is_ready, checks) = health.ready();
        let says_why = checks.iter().any(|check| check.detail.contains("its disk was wiped or replaced"));
        assert!(!is_ready && says_why, "{checks:?}");
    }
}
