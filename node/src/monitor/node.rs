//! Updates health checks and metrics from the node's state.

use std::{collections::BTreeSet, time::Duration};

use alert_core::pb;
use alert_runtime::{
    backend::{AdminBackend, Leadership, Store},
    health::{Condition, Duty, Effect, Round},
    ops::{Health, metric},
};
use metrics::{counter, gauge};

use super::{members::MemberGauges, sources::SourceGauges};
use crate::cluster::Admin;

/// How often the node is looked at.
const INTERVAL: Duration = Duration::from_millis(200);

/// Keeps the conditions of consensus up to date, and exports all conditions.
#[derive(Default)]
pub struct NodeGauges {
    checks: BTreeSet<String>,
    members: BTreeSet<String>,
    links: MemberGauges,
    sources: SourceGauges,
}

impl Duty<Admin> for NodeGauges {
    async fn round(&mut self, admin: &Admin) -> Round {
        let (node, health) = (&admin.node, admin.node.health());
        health.expire();
        gauge!(metric::MAY_STOP).set(u8::from(admin.detect()));
        gauge!(metric::VOTERS).set(node.view().membership().voter_ids().count() as f64);
        for (task, at) in health.successes() {
            gauge!(metric::TASK_SUCCESS_AGE, "task" => task).set(at.elapsed());
        }
        look(admin, &mut self.members);
        self.links.update(admin);
        self.sources.update(node);
        export_checks(health, &mut self.checks);
        Some(INTERVAL)
    }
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

fn look(admin: &Admin, members: &mut BTreeSet<String>) {
    let (node, health) = (&admin.node, admin.node.health());
    let (leadership, raised) = (node.leadership().borrow().clone(), |condition| u8::from(health.is_raised(condition)));
    gauge!(metric::STATE_DAMAGED).set(raised(Condition::StateDamaged));
    gauge!(metric::HASH_DISAGREEMENT).set(raised(Condition::HashesDiffer));
    gauge!(metric::POSSIBLE_LOSS).set(raised(Condition::PossibleLoss));
    gauge!(metric::TIME_WRONG).set(raised(Condition::TimeWrong));
    gauge!(metric::NEW_ALERTS_REFUSED).set(raised(Condition::QuorumLacksSpace));
    if let Ok(versions) = admin.versions() {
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
    // A deposed leader that is cut off keeps its last writes, while the others commit without it.
    gauge!(metric::COMMIT_WAIT).set(if node.is_serving() { node.proposer().longest_wait() } else { Duration::ZERO });
    let lags = node.member_lags();
    // Who is no member any more lacks nothing.
    let names = lags.iter().map(|(name, _)| name.clone()).collect();
    for gone in std::mem::replace(members, names).difference(members) {
        gauge!(metric::MEMBER_LAG, "member" => gone.clone()).set(0.0);
    }
    for (member, lag) in lags {
        gauge!(metric::MEMBER_LAG, "member" => member).set(lag as f64);
    }
    gauge!(metric::IS_LEADER).set(f64::from(u8::from(matches!(leadership, Leadership::Me { .. }))));
    gauge!(metric::READY).set(u8::from(!health.has(Effect::Unready)));
    gauge!(metric::READINESS).set(*health.readiness().borrow() as u8);
    gauge!(metric::TERM).set(leadership.term() as f64);
    if let Ok(handle) = node.served() {
        for state in 1..=pb::AlertState::Deleted as i32 {
            let name = pb::AlertState::try_from(state).map_or("", |state| state.as_str_name());
            let count = handle.meta.alerts_by_state.get(&state).copied().unwrap_or(0);
            gauge!(metric::ALERTS, "state" => name).set(count as f64);
        }
    }
}
