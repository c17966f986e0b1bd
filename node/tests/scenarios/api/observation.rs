//! The events that nodes report, and the acknowledgement of warnings.

use std::time::Duration;

use alert_core::{alert::Role, pb, pb::NodeEventKind};
use alert_runtime::{backend::AdminBackend, health::Condition};
use tokio::time::sleep;

use super::{caller, change, cluster::call, refusal, refusal_code};
use crate::raft::world::{World, soon};

const SECOND: Duration = Duration::from_secs(1);

fn observe(world: &World, id: u64, with_brief_events: bool) -> pb::Observation {
    world.admin(id).observe(&pb::ObservationRequest { context: None, events_max: 1000, with_brief_events }).unwrap()
}

fn events(world: &World, id: u64, kind: NodeEventKind) -> Vec<String> {
    let all = observe(world, id, false).events.into_iter();
    all.filter(|it| it.kind() == kind).map(|it| format!("{}: {}", it.summary, it.cause)).collect()
}

fn last(world: &World, id: u64, kind: NodeEventKind) -> String {
    events(world, id, kind).pop().unwrap()
}

#[tokio::test(start_paused = true)]
async fn each_change_of_leader_membership_and_readiness_is_one_event_with_its_cause() {
    let mut world = World::of(3).await;
    let promoted = "node-3 became a voter: an operator asked for it";
    assert_eq!(last(&world, 1, NodeEventKind::Membership), promoted);
    let own = events(&world, 3, NodeEventKind::Membership);
    assert!(own.len() == 2 && own.iter().all(|it| it.starts_with("node-3 ")), "no replayed history: {own:?}");

    sleep(5 * SECOND).await;
    let count = |world: &World| observe(world, 1, true).events.len();
    let before = count(&world);
    sleep(60 * SECOND).await;
    assert_eq!(count(&world), before, "a healthy cluster is quiet");

    let conditions = events(&world, 3, NodeEventKind::Condition);
    assert!(conditions.iter().all(|it| !it.contains("fails")), "the failures of the start were brief: {conditions:?}");
    let told = observe(&world, 1, false);
    assert!(told.brief_events > 0 && told.brief_events as usize + told.events.len() == before);

    let term = world.admin(1).transfer_leader(2, soon(5)).await.unwrap().term;
    sleep(SECOND).await;
    let leads = format!("node-2 is the leader in term {term}");
    assert_eq!(last(&world, 1, NodeEventKind::Leader), format!("{leads}: an operator asked for it"));
    assert_eq!(last(&world, 3, NodeEventKind::Leader), format!("{leads}: node-1 transferred leadership"));

    world.kill(1).await;
    sleep(SECOND).await;
    world.start(1).await;
    sleep(10 * SECOND).await;
    let told = events(&world, 3, NodeEventKind::Condition);
    assert!(told.iter().any(|it| it.starts_with("check 'node-1' fails")), "a short crash is no brief event: {told:?}");

    world.kill(2).await;
    sleep(5 * SECOND).await;
    assert!(last(&world, 3, NodeEventKind::Leader).ends_with(": node-2 became unreachable"));
    let links = observe(&world, 3, false).links;
    let states = Vec::from_iter(links.iter().map(|it| (it.node_id, it.round_trip.is_some(), it.problem.is_empty())));
    assert_eq!(states, [(1, true, true), (2, false, false)]);

    world.kill(1).await;
    sleep(60 * SECOND).await;
    assert!(last(&world, 3, NodeEventKind::Readiness).starts_with("not ready: no "));
    let aged = events(&world, 3, NodeEventKind::Condition).into_iter().filter(|it| it.contains("state for"));
    assert_eq!(aged.count(), 1, "a growing age is no new cause");
    world.start(1).await;
    world.until_ready(3).await;
    sleep(SECOND).await;
    assert!(last(&world, 3, NodeEventKind::Readiness).starts_with("ready: check '"));
    assert!(events(&world, 3, NodeEventKind::Condition).contains(&"check 'node-1' passes again: ".into()));
}

#[tokio::test(start_paused = true)]
async fn an_acknowledgement_covers_one_text_on_every_node_until_it_ends() {
    let world = World::of(3).await;
    let acknowledge = async |sequence, role, check: &str, texts: &[&str], days| {
        let (check, texts) = (check.into(), texts.iter().map(|it| (*it).into()).collect());
        let reason = if days == 0 { "" } else { "the third site opens in May" }.into();
        let request = pb::AcknowledgeWarningsRequest { context: change(sequence), check, texts, days, reason };
        let answer = world.api(2).call(call(caller(role, "nca"), request)).await;
        sleep(SECOND).await;
        answer
    };
    let state = |id| {
        let check = world.health(id).ready().1.into_iter().find(|it| it.name == "trust").unwrap();
        (check.ok, check.warning().is_some())
    };
    let (passes, warns, fails) = ((true, false), (true, true), (false, false));
    for (id, text) in [(1, "known"), (2, "known"), (3, "new")] {
        world.health(id).raise(Condition::DeltaCrls, text);
    }
    assert_eq!(refusal_code(acknowledge(1, Role::Policy, "trust", &["known"], 1).await), "NOT_PERMITTED");
    assert!(refusal(acknowledge(1, Role::Operator, "quorum", &["known"], 1).await).2.contains("gives warnings"));
    assert!(refusal(acknowledge(2, Role::Operator, "trust", &["known"], 0).await).2.contains("from 1 to 366"));
    acknowledge(3, Role::Operator, "trust", &["known"], 1).await.unwrap();
    world.health(2).raise(Condition::TrustProblem, "known");
    assert_eq!([1, 2, 3].map(state), [passes, fails, warns]);

    assert!(refusal(acknowledge(4, Role::Operator, "trust", &[], 1).await).2.contains("give the texts"));
    acknowledge(5, Role::Operator, "trust", &[], 0).await.unwrap();
    assert_eq!(state(1), warns);
    let told = events(&world, 1, NodeEventKind::Condition);
    let acknowledged = "a warning of check 'trust' is acknowledged: the third site opens in May";
    assert!(
        told.ends_with(&[acknowledged.into(), "the acknowledgement of check 'trust' has ended: ".into()]),
        "{told:?}"
    );
    acknowledge(6, Role::Operator, "trust", &["known"], 1).await.unwrap();
    assert_eq!(state(1), passes);
    world.set_skew(1, 2 * 86_400_000);
    sleep(SECOND).await;
    assert_eq!(state(1), warns);
}
