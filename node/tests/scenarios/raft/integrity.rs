//! A node whose state differs from the others', or from its own hash, stops serving.

use std::time::Duration;

use alert_core::{
    mutants::Mutant,
    state::{View, family::Family},
};
use alert_runtime::{
    backend::{AdminBackend, Level, ReadError, Store},
    health::Condition,
};
use alert_storage::{
    backup, backup::BackupError, data_directory::DirectoryOptions, engine::memory::MemoryEngines, types::NodeId,
};
use alert_test_support::proposals::{alert_id, creation};
use tokio::time::sleep;

use super::world::{World, soon};

/// Longer than the interval of hash comparisons.
const ROUND: Duration = Duration::from_secs(70);

fn damaged(world: &World) -> Vec<NodeId> {
    world.running().into_iter().filter(|id| world.health(*id).reason(Condition::StateDamaged).is_some()).collect()
}

async fn assert_does_not_serve(world: &World, id: NodeId, reason: &str) {
    let read = world.node(id).read(Level::Local, soon(1)).await.map(drop);
    assert!(matches!(&read, Err(ReadError::NotReady { reason }) if reason.contains("damaged")), "{read:?}");
    world
        .until_status(id, "its status says why", |status| {
            !status.ready && status.checks.iter().any(|it| it.name == "state" && !it.ok && it.detail.contains(reason))
        })
        .await;
}

/// Creates an alert that node 2 applies differently.
async fn diverge(world: &World) {
    Mutant::plant(Some(Mutant::ApplyDiverges));
    sleep(Duration::from_secs(1)).await;
    world.node(world.leader().await).propose(creation(1), soon(5)).await.unwrap().unwrap();
    sleep(Duration::from_secs(1)).await;
    Mutant::plant(None);
}

#[cfg_attr(not(debug_assertions), ignore = "needs the planted bugs")]
#[tokio::test(start_paused = true)]
async fn a_diverged_node_stops_serving_also_as_leader_and_after_a_restart() {
    use alert_runtime::backend::AdminBackend;
    for leader in [1, 2] {
        let mut world = World::of(3).await;
        if leader != 1 {
            world.admin(1).transfer_leader(leader, soon(5)).await.unwrap();
        }
        sleep(ROUND).await;
        assert_eq!(damaged(&world), [0; 0]);
        diverge(&world).await;
        sleep(ROUND).await;
        assert_eq!(damaged(&world), [2], "the majority is right, whoever leads");
        assert_does_not_serve(&world, 2, "diverged").await;
        let leader = world.leader().await;
        assert_ne!(leader, 2);
        world.write(leader, 7, 1).await.unwrap().unwrap();
        world.admin(2).trigger_snapshot(soon(10)).await.unwrap();
        let (files, disk) = (world.host(2).files, world.disk(2));
        let node = DirectoryOptions {
            log: disk.join("log"),
            state: disk.join("state"),
            cluster_id: "test".into(),
            node_id: 2,
        };
        let taken = backup::take(&*files, &MemoryEngines::new(files.clone()), &node, &disk.join("backup"));
        assert!(matches!(taken, Err(BackupError::Diverged)), "{taken:?}");
        world.kill(2).await;
        world.start(2).await;
        sleep(Duration::from_secs(5)).await;
        assert_does_not_serve(&world, 2, "diverged").await;
    }
}

#[cfg_attr(not(debug_assertions), ignore = "needs the planted bugs")]
#[tokio::test(start_paused = true)]
async fn without_a_majority_for_one_hash_the_leader_reports_and_no_node_stops() {
    let mut world = World::of(3).await;
    world.kill(3).await;
    diverge(&world).await;
    sleep(ROUND).await;
    assert_eq!(damaged(&world), [0; 0]);
    assert!(
        world.health(1).reason(Condition::HashesDiffer).is_some_and(|reason| reason.contains("none has a majority"))
    );
    for (from, to) in [(1, 2), (2, 1)] {
        world.admin(from).transfer_leader(to, soon(5)).await.unwrap();
        sleep(Duration::from_secs(1)).await;
    }
    assert!(world.health(1).is_raised(Condition::HashesDiffer), "the finding outlasts an election");
    assert!([1, 2].iter().all(|id| world.health(*id).is_raised(Condition::StateInDoubt)));
    world.start(3).await;
    sleep(2 * ROUND).await;
    assert_eq!((damaged(&world), world.health(1).reason(Condition::HashesDiffer)), (vec![2], None));
    assert!([1, 3].iter().all(|id| !world.health(*id).is_raised(Condition::StateInDoubt)));
}

#[tokio::test(start_paused = true)]
async fn a_scrub_finds_a_lost_record_and_a_restart_serves_again_only_after_a_clean_scrub() {
    let mut world = World::of(3).await;
    world.node(1).propose(creation(1), soon(5)).await.unwrap().unwrap();
    sleep(Duration::from_secs(1)).await;
    let id = alert_id(1);
    let record = world.storage(3).state.read().unwrap().get(Family::Alerts, id.as_bytes()).unwrap().unwrap();
    world.storage(3).state.tamper(Family::Alerts, id.as_bytes(), None);
    sleep(Duration::from_secs(610)).await;
    assert_eq!(damaged(&world), [3]);

    world.kill(3).await;
    world.start(3).await;
    sleep(Duration::from_secs(5)).await;
    assert_does_not_serve(&world, 3, "corrupt").await;

    world.storage(3).state.tamper(Family::Alerts, id.as_bytes(), Some(&record));
    world.kill(3).await;
    world.start(3).await;
    world.until_ready(3).await;
    assert_eq!(damaged(&world), [0; 0]);
}
