//! Snapshots requested by operators, and snapshots sent by a leader.

use std::time::Duration;

use alert_runtime::{backend::AdminBackend, seam::Lane};
use tokio::time::sleep;

use super::world::{World, soon};

#[tokio::test(start_paused = true)]
async fn a_snapshot_of_a_node_that_lags_holds_all_that_was_acknowledged_before_it_was_asked_for() {
    let world = World::of(3).await;
    world.hold(3, Lane::Apply);
    for value in 1..=20 {
        world.write(1, 7, value).await.unwrap().unwrap();
    }
    let acknowledged = world.admin(1).status().await.unwrap().applied_index;
    let admin = world.admin(3);
    let building = tokio::spawn(async move { admin.trigger_snapshot(soon(60)).await });
    sleep(Duration::from_secs(5)).await;
    assert!(!building.is_finished(), "it has not applied all of it");
    world.release(3, Lane::Apply);
    let built = building.await.unwrap().unwrap();
    assert!(built.snapshot_index >= acknowledged && built.answer.is_none(), "{built:?}, not {acknowledged}");

    // Cut off, it holds what the node has, and the answer says so.
    [1, 2].into_iter().for_each(|other| world.pipes.cut(3, other));
    world.write(1, 7, 21).await.unwrap().unwrap();
    let alone = world.admin(3).trigger_snapshot(soon(60)).await.unwrap();
    assert!(alone.answer.is_some_and(|answer| answer.without_quorum));
}

#[tokio::test(start_paused = true)]
async fn a_member_that_is_gone_and_needs_a_snapshot_keeps_no_log() {
    let mut world = World::of(3).await;
    world.kill(3).await;
    for value in 1..=50 {
        world.write(1, 7, value).await.unwrap().unwrap();
    }
    let built = world.admin(1).trigger_snapshot(soon(10)).await.unwrap();
    world.cut_log(1, built.snapshot_index).await;
    // The leader tries to send it again and again meanwhile.
    for _ in 0..200 {
        sleep(Duration::from_millis(50)).await;
        assert_eq!(world.storage(1).checkpoints.oldest_pinned(), None);
    }
    world.start(3).await;
    world.until_status(3, "it is given one", |status| status.snapshot_index >= built.snapshot_index).await;
}
