//! A French cluster follows the alerts of the simulated one, and reports a hit to it. Its leader keeps losing power.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_client::{AlertClient, Error, pb};
use alert_core::alert::{Caller, Role};
use alert_synth::codes::some_code;
use futures::future::try_join_all;
use rand::Rng;

use super::{
    Observer, World,
    machine::Machine,
    net::{CLIENT_PORT, address, node_name},
    process::{self, Surroundings},
};
use crate::{
    clients::{AGREEMENT, Task, agreement, number_of},
    validate::Findings,
};

pub const NODES: [u64; 3] = [51, 52, 53];
const SOURCE: &str = "GB-ALERTS";
/// The source has this many seconds to catch up.
const TRIES: u32 = 60;
const SECOND: Duration = Duration::from_secs(1);
/// The default of a followed source.
const MAX_AGE: Duration = Duration::from_secs(30);

pub struct Partner {
    machines: BTreeMap<u64, Arc<Machine>>,
    observer: Observer,
    next_fault_us: u64,
}

pub(super) fn french(role: Role) -> Caller {
    Caller { country: "FR".into(), authority: "national-bureau".into(), system: "desk".into(), role }
}

impl Partner {
    /// Forms the cluster, and makes it follow.
    pub fn start(world: &mut World) -> Result<Self, String> {
        let observer = Observer::new(world.time.clone(), world.timeline.clone());
        let around = Surroundings { observer: observer.clone(), objects: Default::default(), ..world.around.clone() };
        let machines = NODES.map(|id| {
            let (machine, around) = (Machine::new(id, world.random.random(), world.time.clone()), around.clone());
            let own = machine.clone();
            world.sim.host(node_name(id), move || process::run(own.clone(), around.clone()));
            world.directory.add_node(id, world.sim.lookup(node_name(id)));
            (id, machine)
        });
        let addresses = Vec::from_iter(world.machines.keys().map(|id| address(*id, CLIENT_PORT)));
        follow(world, &NODES, addresses)?;
        Ok(Self { machines: machines.into(), observer, next_fault_us: 0 })
    }

    /// Now and then, the leader loses power and starts again.
    pub fn disturb(&mut self, world: &mut World) {
        let Some(id) = self.observer.leader().filter(|_| world.time.now_us() >= self.next_fault_us) else { return };
        world.timeline.note("fault", format!("node {id}, the partner's leader, loses power"));
        world.sim.crash(node_name(id));
        self.observer.gone(id);
        self.machines[&id].disk.lose_power();
        self.machines[&id].disk.restore_power();
        world.sim.bounce(node_name(id));
        self.next_fault_us = world.time.now_us() + world.random.random_range(2_000_000..6_000_000);
    }

    /// After the load: both clusters must come to show the same alerts, also after one more cancellation, and a hit must
    /// reach the owner once.
    pub fn check(mut self, world: &mut World, members: &[u64], findings: &mut Findings) -> Result<(), String> {
        world.call(Task::Policy.caller("policy"), members, async |api| {
            let asked = pb::GetAgreementRequest { agreement_id: AGREEMENT.into(), ..Default::default() };
            if api.agreement(asked).await?.agreement.unwrap_or_default().state() == pb::AgreementState::Suspended {
                api.resume_agreement(pb::ResumeAgreementRequest {
                    agreement_id: AGREEMENT.into(),
                    ..Default::default()
                })
                .await?;
            }
            Ok(())
        })?;
        readdress(world, members, findings)?;
        let shared = compare(world, members, findings)?;
        if let Some((theirs, ours)) = shared.into_iter().next() {
            let search_id = "0190b0a2-7c3d-7000-8000-000000000001".into();
            let hit = Some(pb::Hit {
                alert_id: theirs,
                version_seen: 1,
                search_id,
                outcome: some_code("hit-outcome", "not-the-subject"),
                ..Default::default()
            });
            world.call(french(Role::Search), &NODES, async |api| {
                api.report_hit(pb::ReportHitRequest { hit, ..Default::default() }).await
            })?;
            let delay = Duration::from_millis(world.random.random_range(1..400));
            world.step_until(delay, |_| false)?;
            self.next_fault_us = 0;
            self.disturb(world);
            let count = world.call(Task::Write.caller("owner"), members, async |api| {
                while api.hits(Default::default()).await?.hits.is_empty() {
                    tokio::time::sleep(SECOND / 5).await;
                }
                tokio::time::sleep(2 * SECOND).await;
                let count = api.hits(Default::default()).await?.hits.len();
                // It may have expired meanwhile.
                let _ = api
                    .cancel(pb::CancelRequest {
                        alert_id: ours,
                        reason: some_code("deletion-reason", "revoked"),
                        ..Default::default()
                    })
                    .await;
                Ok(count)
            })?;
            if count != 1 {
                findings.violation("a hit reaches its owner once", world.time.now_us(), format!("it has {count} hits"));
            }
            compare(world, members, findings)?;
        }
        findings.merge(self.observer.findings());
        NODES.into_iter().for_each(|id| world.sim.crash(node_name(id)));
        Ok(())
    }
}

/// If every node that the partner knows was replaced, its searches must say so until it gets the new addresses.
fn readdress(world: &mut World, members: &[u64], findings: &mut Findings) -> Result<(), String> {
    let addresses = Vec::from_iter(members.iter().map(|id| address(*id, CLIENT_PORT)));
    let mut rules =
        world.call(french(Role::Policy), &NODES, async |api| Ok(api.exchange(Default::default()).await?.rules))?;
    let known = &mut rules.get_or_insert_default().followed[0].addresses;
    if known.iter().any(|it| addresses.contains(it)) {
        return Ok(());
    }
    *known = addresses;
    world.step_until(MAX_AGE + SECOND, |_| false)?;
    let is_complete = world.call(french(Role::Search), &NODES, async |api| {
        let response = api.search(pb::SearchRequest::new(pb::Query::document(number_of(0)))).await?;
        Ok(alert_client::present::Verdict::from(&response).is_complete())
    })?;
    if is_complete {
        findings.violation("a source that cannot be followed goes stale", world.time.now_us(), "a search is complete");
    }
    world.call(french(Role::Policy), &NODES, async |api| {
        api.put_exchange_rules(pb::PutExchangeRulesRequest { context: None, rules }).await.map(drop)
    })
}

/// Returns the ids of each shared alert, abroad and at its owner, once searches on both sides agree.
fn compare(world: &mut World, members: &[u64], findings: &mut Findings) -> Result<Vec<(String, String)>, String> {
    let (numbers, mut differing) = (Vec::from_iter(world.alerts.all().iter().map(|alert| alert.number)), Vec::new());
    findings.checked += numbers.len() as u64;
    for _ in 0..TRIES {
        world.step_until(SECOND, |_| false)?;
        let (here, there) = (numbers.clone(), numbers.clone());
        let ours = world.call(Task::SearchPartner.caller("desk"), members, |api| {
            found(api.with_defaults(|defaults| defaults.agreement_id = AGREEMENT.into()), here)
        })?;
        let theirs = world.call(french(Role::Search), &NODES, |api| found(api, there))?;
        differing =
            (0..numbers.len()).filter(|at| ours[*at].len() != theirs[*at].len()).map(|at| numbers[at]).collect();
        if differing.is_empty() {
            return Ok(theirs.concat().into_iter().zip(ours.concat()).collect());
        }
    }
    findings.violation(
        "a followed source equals its owner's",
        world.time.now_us(),
        format!("alerts {differing:?} differ"),
    );
    Ok(Vec::new())
}

/// The ids of the candidates for each alert's passport.
async fn found(api: AlertClient, alerts: Vec<u64>) -> Result<Vec<Vec<String>>, Error> {
    try_join_all(alerts.into_iter().map(async |alert| {
        let sources = api.search(pb::SearchRequest::new(pb::Query::document(number_of(alert)))).await?.sources;
        Ok(sources.into_iter().flat_map(|source| source.candidates).map(|candidate| candidate.alert_id).collect())
    }))
    .await
}

/// Makes the French cluster of `nodes` follow the one at `addresses`.
pub(super) fn follow(world: &mut World, nodes: &[u64], addresses: Vec<String>) -> Result<(), String> {
    world.call(french(Role::Policy), nodes, async move |api| {
        while !api.exchange(Default::default()).await.is_ok_and(|exchange| exchange.is_enabled) {
            tokio::time::sleep(SECOND / 5).await;
        }
        let (partner, received) = (Some(pb::Party::new("GB")), Some(pb::ReceivedData { sources: vec![SOURCE.into()] }));
        let agreement = Some(pb::Agreement { id: "gb-1".into(), partner, received, ..agreement(false) });
        api.put_agreement(pb::PutAgreementRequest { agreement, ..Default::default() }).await?;
        let mut rules = api.exchange(Default::default()).await?.rules;
        rules.get_or_insert_default().followed = vec![pb::FollowedSource {
            name: SOURCE.into(),
            addresses,
            agreement_id: AGREEMENT.into(),
            purpose: "border-control".into(),
            ..Default::default()
        }];
        api.put_exchange_rules(pb::PutExchangeRulesRequest { context: None, rules }).await
    })?;
    Ok(())
}
