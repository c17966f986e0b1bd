//! Who serves when a recovered node runs beside members of the epoch before.

use std::time::Duration;

use alert_runtime::backend::{AdminBackend, Level, Store};
use alert_test_support::proposals::creation;
use tokio::time::sleep;

use super::world::{World, soon};

async fn with_one_write() -> World {
    let world = World::of(3).await;
    world.write(1, 7, 1).await.unwrap().unwrap();
    sleep(Duration::from_secs(3)).await;
    world
}

/// What each node reads after a minute; `None` if it refuses.
async fn served(world: &World) -> Vec<Option<u64>> {
    sleep(Duration::from_secs(60)).await;
    futures::future::join_all((1..=3).map(async |id| world.read(id, Level::Local, 7).await.ok().flatten())).await
}

#[tokio::test(start_paused = true)]
async fn old_members_that_come_back_serve_only_if_they_have_later_changes() {
    for (is_ahead, expected) in [(false, [None, None, Some(1)]), (true, [Some(2), Some(2), None])] {
        let mut world = with_one_write().await;
        world.recover(3).await;
        if is_ahead {
            sleep(Duration::from_secs(1)).await;
            world.node(1).propose(creation(1), soon(5)).await.unwrap().unwrap();
            world.write(1, 7, 2).await.unwrap().unwrap();
        }
        world.kill(1).await;
        world.kill(2).await;
        world.start(3).await;
        world.until_ready(3).await;
        let loss = world.node(3).possible_loss().unwrap();
        world.admin(3).accept_loss("another period".into(), soon(5)).await.unwrap_err();
        assert!(world.admin(3).accept_loss(loss, soon(5)).await.unwrap().accepted_now);
        world.node(3).propose(creation(2), soon(5)).await.unwrap().unwrap();
        world.start(1).await;
        world.start(2).await;
        assert_eq!(served(&world).await, expected);
        assert_eq!([1, 3].map(|id| world.node(id).possible_loss().is_some()), [is_ahead; 2]);
        assert_eq!(world.write(1, 8, 1).await.or(world.write(2, 8, 1).await).is_ok(), is_ahead);
        assert_eq!(world.write(3, 8, 1).await.is_ok(), !is_ahead);
    }
}

#[tokio::test(start_paused = true)]
async fn an_idle_quorum_keeps_serving_beside_a_fork_and_across_restarts() {
    let mut world = with_one_write().await;
    world.recover(3).await;
    world.start(3).await;
    for restarted in [1, 2, 3] {
        assert_eq!(served(&world).await, [Some(1), Some(1), None]);
        world.kill(restarted).await;
        world.start(restarted).await;
    }
    assert_eq!(served(&world).await, [Some(1), Some(1), None]);
}
