//! Which node leads, and which may stop.

use std::time::Duration;

use alert_core::pb;
use alert_runtime::{backend::AdminBackend, health::Condition, seam::Lane};
use tokio::time::{sleep, timeout};

use super::world::{World, soon};

const SECOND: Duration = Duration::from_secs(1);

async fn settled() -> World {
    let world = World::of(3).await;
    sleep(SECOND).await;
    world
}

#[tokio::test(start_paused = true)]
async fn no_kind_of_transfer_chooses_a_voter_with_a_nearly_full_disk() {
    let world = settled().await;
    world.health(2).pin(Condition::DiskLow);
    let refusal = world.admin(1).transfer_leader(2, soon(5)).await.unwrap_err().to_string();
    assert!(refusal.contains("node 2 is not fit to lead"), "{refusal}");
    assert_eq!(world.admin(1).transfer_leader(0, soon(5)).await.unwrap().leader_id, 3);
    sleep(SECOND).await;
    world.health(3).raise(Condition::CertificateInvalid, "expired");
    sleep(SECOND).await;
    assert_eq!(world.leader().await, 1);
    world.health(3).clear(Condition::CertificateInvalid);
    sleep(SECOND).await;
    world.assembly(1).begin_drain().await;
    assert_eq!(world.leader().await, 3);
}

#[tokio::test(start_paused = true)]
async fn a_transfer_to_a_voter_that_has_just_paused_fails_and_names_the_leader() {
    let world = World::new();
    world.pipes.shape(1, 2, Duration::ZERO, None);
    let world = world.formed(3).await;
    world.pipes.shape(1, 2, 100 * SECOND, None);
    let refusal = world.admin(1).transfer_leader(2, soon(10)).await.unwrap_err().to_string();
    assert!(refusal.ends_with("node 1 stays the leader"), "{refusal}");
    assert_eq!(world.leader().await, 1);
}

#[tokio::test(start_paused = true)]
async fn a_leader_with_fast_disks_and_links_hands_over_if_its_answers_are_slow() {
    for (slow, transfers) in [(&[1][..], 1), (&[1, 2, 3], 2)] {
        let world = settled().await;
        let term = world.node(1).metrics().current_term;
        for value in 1..=150 {
            slow.iter().for_each(|id| world.hold(*id, Lane::Apply));
            let apply = async {
                sleep(SECOND / 2).await;
                slow.iter().for_each(|id| world.release(*id, Lane::Apply));
            };
            // A write may fail during a transfer.
            let _ = tokio::join!(world.write(world.leader().await, 7, value), apply);
        }
        assert_eq!(world.node(1).metrics().current_term, term + transfers, "each slow node is tried once");
        assert_ne!(world.leader().await, 1);
    }
}

#[tokio::test(start_paused = true)]
async fn a_joining_voter_is_ready_only_once_another_may_stop() {
    let mut world = World::of(2).await;
    world.start(3).await;
    let request = pb::JoinRequest { raft_address: "node-3:1".into(), ..Default::default() };
    world.admin(1).join(request, soon(5)).await.unwrap();
    world.until_ready(3).await;
    sleep(SECOND).await;
    assert!(!world.health(3).ready().0 && !world.admin(1).may_stop(2).await.unwrap().may_stop);
    world.health(3).watch_ready().wait_for(|is_ready| *is_ready).await.unwrap();
    assert!(world.admin(1).may_stop(2).await.unwrap().may_stop);
}

#[tokio::test(start_paused = true)]
async fn a_needed_voter_waits_to_stop_until_the_missing_one_is_back() {
    let mut world = settled().await;
    world.kill(2).await;
    let answer = world.admin(1).may_stop(3).await.unwrap();
    assert!(!answer.may_stop && answer.reason.ends_with("node 2 is not ready"), "{answer:?}");
    assert!(world.admin(1).may_stop(2).await.unwrap().may_stop);
    let admin = world.admin(3);
    let mut waiting = tokio::spawn(async move { admin.wait_to_stop().await });
    timeout(60 * SECOND, &mut waiting).await.unwrap_err();
    assert!(world.health(3).ready().0);
    world.start(2).await;
    timeout(5 * SECOND, waiting).await.unwrap().unwrap();
}

#[tokio::test(start_paused = true)]
async fn of_two_voters_that_are_told_to_stop_only_one_does_but_a_whole_cluster_can() {
    let mut world = settled().await;
    let mut waiting = tokio::task::JoinSet::new();
    let wait = async |admin: alert_node::cluster::Admin| {
        admin.wait_to_stop().await;
        admin.node().id()
    };
    waiting.spawn(wait(world.admin(2)));
    waiting.spawn(wait(world.admin(3)));
    let first = timeout(5 * SECOND, waiting.join_next()).await.unwrap().unwrap().unwrap();
    timeout(30 * SECOND, waiting.join_next()).await.unwrap_err();
    world.kill(first).await;
    waiting.spawn(wait(world.admin(1)));
    timeout(15 * SECOND, waiting.join_all()).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_draining_learner_is_not_promoted() {
    let mut world = World::of(1).await;
    world.start(2).await;
    let request = pb::JoinRequest { raft_address: "node-2:1".into(), ..Default::default() };
    world.admin(1).join(request, soon(5)).await.unwrap();
    world.assembly(2).begin_drain().await;
    let voters = || world.node(1).view().membership().voter_ids().count();
    sleep(20 * SECOND).await;
    assert_eq!(voters(), 1);
    world.health(2).clear(Condition::Stopping);
    sleep(20 * SECOND).await;
    assert_eq!(voters(), 2);
}

#[tokio::test(start_paused = true)]
async fn a_stopping_leader_takes_the_second_best_voter_if_the_best_does_not_catch_up() {
    let world = World::new();
    world.pipes.shape(1, 2, Duration::ZERO, None);
    let world = world.formed(3).await;
    world.health(3).pin(Condition::FilesExhausted);
    sleep(SECOND).await;
    world.pipes.shape(1, 2, 100 * SECOND, None);
    world.write(1, 7, 1).await.unwrap().unwrap();
    world.assembly(1).begin_drain().await;
    assert_eq!(world.node(1).view().leader_id(), Some(3));
}
