//! Each row of the table of conditions: what callers and peers see of it, and what the manual says.

use std::{collections::BTreeSet, time::Duration};

use alert_api::detail_of;
use alert_core::{alert::Role, pb};
use alert_runtime::{
    backend::{AdminBackend as _, AdminError},
    health::{Condition, Effect},
    seam::PeerIdentity,
};
use futures::FutureExt;
use hyper_util::rt::TokioIo;
use tokio::time::sleep;
use tonic::transport::Endpoint;
use tonic_health::pb::{HealthCheckRequest, health_check_response::ServingStatus, health_client::HealthClient};

use super::{caller, cluster::call, context, create, nca, search};
use crate::raft::world::World;

const SECOND: Duration = Duration::from_secs(1);

/// The gRPC health of node 1, over a connection that is never opened again.
async fn health_client(world: &World, role: Role, address: &str) -> HealthClient<tonic::transport::Channel> {
    let peer = PeerIdentity { caller: caller(role, "nca"), node_id: None, certificate_serial: "0a".into() };
    let mut stream = Some(TokioIo::new(world.connect(1, peer)));
    let connect = tower::service_fn(move |_| std::future::ready(stream.take().ok_or("sent away")));
    HealthClient::new(
        Endpoint::from_shared(format!("http://{address}")).unwrap().connect_with_connector(connect).await.unwrap(),
    )
}

/// Raises `condition` on the leader and then on all nodes, and returns the effects that calls show.
async fn observe(condition: Condition) -> BTreeSet<Effect> {
    let mut world = World::new();
    (world.rejoins, world.initial_members) = (true, (1..=3).map(|id| format!("node-{id}:1")).collect());
    for id in 1..=3 {
        world.start(id).await;
    }
    assert_eq!(world.leader().await, 1);
    sleep(SECOND).await;
    let (mut officer, mut operator) = (
        health_client(&world, Role::Search, "balancer").await,
        health_client(&world, Role::Operator, "balancer").await,
    );
    let mut seen = BTreeSet::new();
    let mut note = |effect, is_seen: bool| seen.extend(is_seen.then_some(effect));
    let code = |status| detail_of(&status).unwrap().code;
    let leader = |world: &World| world.running().into_iter().find(|id| world.node(*id).view().leads());

    match condition {
        Condition::MemberUnreachable => world.pipes.cut(2, 3),
        Condition::ClockSkew => world.set_skew(3, 2000),
        _ => world.health(1).pin(condition),
    }
    note(Effect::Exit, world.assembly(1).failed().now_or_never().is_some());
    let refusal = world.api(1).call(call(nca(), search(context()))).await.err().map(code);
    note(Effect::RefuseCalls, refusal.is_some());
    sleep(SECOND / 4).await;
    let health = operator.check(HealthCheckRequest::default()).await.unwrap().into_inner();
    note(Effect::Unready, health.status() != ServingStatus::Serving);
    note(Effect::SendAway, officer.check(HealthCheckRequest::default()).await.is_err());
    sleep(SECOND).await;
    let moved_at_once = leader(&world) != Some(1);
    note(Effect::DoNotLead, moved_at_once);
    sleep(3 * SECOND).await;
    note(Effect::AvoidLeading, !moved_at_once && leader(&world) != Some(1));
    note(Effect::Rejoin, world.health(1).reason(Condition::RejoinAgreed).is_some_and(|reason| reason != "pinned"));

    let api = world.api(if condition == Condition::MemberUnreachable { 2 } else { 1 });
    let status = api.call(call(caller(Role::Operator, "nca"), pb::StatusRequest { context: context() })).await;
    let mut checks = status.unwrap().into_inner().checks.into_iter();
    let check = checks.find(|it| it.name == condition.check().replace('N', "3")).unwrap();
    assert!(!check.ok || check.warning().is_some(), "{check:?}");
    note(Effect::Warn, check.ok);

    world.pipes.heal(2, 3);
    [2, 3].into_iter().for_each(|id| world.health(id).pin(condition));
    sleep(SECOND).await;
    let last = leader(&world).unwrap_or(1);
    let written = world.api(last).call(call(nca(), create(1, 1))).await.err().map(code);
    assert!(refusal.is_none() || written.is_some(), "{condition:?} refuses reads, but not writes");
    note(Effect::RefuseAlerts, written.as_deref() == Some("DISK_FULL"));
    note(Effect::HoldWrites, refusal.is_none() && leader(&world).is_some() && written.as_deref() == Some("NO_LEADER"));
    drop((officer, operator));
    world.kill(last).await;
    sleep(2 * SECOND).await;
    note(Effect::DoNotVote, leader(&world).is_none());
    seen
}

#[tokio::test(start_paused = true)]
async fn each_condition_has_the_effects_of_its_row_and_no_others() {
    let mut wrong = Vec::new();
    for &condition in Condition::ALL {
        let seen = observe(condition).await;
        wrong.extend((seen != condition.effects().iter().copied().collect()).then_some((condition, seen)));
    }
    assert_eq!(wrong, []);
}

#[tokio::test(start_paused = true)]
async fn without_a_load_balancer_a_write_outlasts_a_lost_quorum() {
    let world = World::of(3).await;
    sleep(SECOND).await;
    [1, 3].into_iter().for_each(|other| world.pipes.cut(2, other));
    let (api, mut request) = (world.api(2), call(nca(), create(1, 1)));
    request.set_timeout(20 * SECOND);
    let (written, ()) = tokio::join!(api.call(request), async {
        sleep(6 * SECOND).await;
        [1, 3].into_iter().for_each(|other| world.pipes.heal(2, other));
    });
    written.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_cut_off_node_behind_a_load_balancer_holds_no_write_and_gives_no_answer_on_stopping() {
    for id in [1, 2] {
        let world = World::of(3).await;
        let health = world.api(id).health().clone();
        tokio::spawn(async move {
            loop {
                health.note_poll();
                sleep(SECOND).await;
            }
        });
        sleep(SECOND).await;
        (1..=3).filter(|other| *other != id).for_each(|other| world.pipes.cut(id, other));
        for (number, limit) in [(1, 5 * SECOND), (2, 2 * SECOND)] {
            let api = world.api(id);
            let written = tokio::time::timeout(limit, api.call(call(nca(), create(number, number)))).await;
            assert!(detail_of(&written.unwrap().unwrap_err()).unwrap().retryable);
        }
        assert!(matches!(world.admin(id).may_stop(id).await, Err(AdminError::NotReady(_))));
        assert!(world.admin(3).may_stop(id).await.unwrap().may_stop);
    }
}

#[tokio::test(start_paused = true)]
async fn a_caller_that_named_the_node_itself_is_not_sent_away() {
    let world = World::of(3).await;
    world.health(1).pin(Condition::CutOff);
    let own = world.node(1).view().node(1).unwrap().client_address;
    for (address, stays) in [(&*own, true), ("balancer", false)] {
        let mut officer = health_client(&world, Role::Search, address).await;
        officer.check(HealthCheckRequest::default()).await.unwrap();
        sleep(SECOND).await;
        assert_eq!(officer.check(HealthCheckRequest::default()).await.is_ok(), stays, "{address}");
    }
}

#[test]
fn the_manual_lists_each_check_with_its_effects() {
    let manual = std::fs::read_to_string("../docs/monitoring.md").unwrap();
    let rows = manual.lines().skip_while(|line| *line != "| Check | Condition | Effects |").skip(2);
    let mut listed = BTreeSet::new();
    for row in rows.take_while(|line| !line.is_empty()) {
        let cells = Vec::from_iter(row.split('|'));
        let effects = format!("[{}]", cells[3].replace(' ', ""));
        listed.extend(cells[1].split(',').map(|check| (check.trim_matches([' ', '*']), effects.clone())));
    }
    let row = |it: &Condition| (it.check(), format!("{:?}", it.effects()).replace(' ', "").to_lowercase());
    let table = Condition::ALL.iter().map(row).collect();
    assert_eq!(listed.symmetric_difference(&table).next(), None);
}
