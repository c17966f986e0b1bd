//! The effect of a rolled-back disk on the other nodes.

use std::time::Duration;

use alert_runtime::{backend::Store, health::Condition};
use alert_storage::data_directory::WAY_OUT;
use tokio::time::sleep;

use super::world::World;

#[tokio::test(start_paused = true)]
async fn a_sound_node_does_not_follow_a_leader_that_lacks_what_it_has_applied() {
    // Fewer entries take the places of those that were lost, or more.
    for writes in [1, 40] {
        let mut world = World::of(3).await;
        sleep(Duration::from_secs(3)).await;
        let copy = world.copy_disk(1);
        world.kill(2).await;
        for value in 1..=20 {
            world.write(1, 7, value).await.unwrap().unwrap();
        }
        let written = world.node(1).applied().borrow().index;
        world.until("node 3 has applied all", |world| world.node(3).applied().borrow().index >= written).await;
        world.pipes.cut(3, 1);
        world.pipes.cut(3, 2);
        world.kill(1).await;
        world.put_back(1, copy);
        world.start(1).await;
        world.start(2).await;
        let leader = world.leader().await;
        for value in 1..=writes {
            world.write(leader, 8, value).await.unwrap().unwrap();
        }

        world.pipes.heal(3, 1);
        world.pipes.heal(3, 2);
        let why = "from a diverged log";
        world.until("it says so", |world| world.node(3).failure().is_some_and(|it| it.contains(why))).await;
        world.until_status(3, "it has stopped", |status| status.role == "shutdown").await;
        assert!(world.node(leader).possible_loss().is_some());
        world.kill(3).await;
        let refused = world.try_start(3).await.unwrap_err().to_string();
        assert!(refused.contains(why) && refused.ends_with(WAY_OUT), "{refused}");
        world.write(leader, 8, writes + 1).await.unwrap().unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn a_restarted_follower_remembers_what_a_rolled_back_member_had() {
    let mut world = World::of(3).await;
    let copy = world.copy_disk(2);
    world.write(1, 7, 1).await.unwrap().unwrap();
    sleep(Duration::from_secs(3)).await;
    for id in 1..=3 {
        world.kill(id).await;
    }
    world.put_back(2, copy);
    world.start(2).await;
    world.start(3).await;
    world.until("it says so", |world| world.node(2).failure().is_some_and(|it| it.contains("rolled back"))).await;
    sleep(Duration::from_secs(10)).await;
    assert!(!*world.node(3).ready().borrow(), "node 2 must not have voted");
}

#[tokio::test(start_paused = true)]
async fn nodes_that_the_store_found_rolled_back_elect_no_leader() {
    let mut world = World::of(3).await;
    [2, 3].into_iter().for_each(|id| world.health(id).set(Condition::RolledBack, Some("rolled back")));
    world.kill(1).await;
    sleep(Duration::from_secs(30)).await;
    assert!([2, 3].into_iter().all(|id| !world.node(id).view().leads()));
}
