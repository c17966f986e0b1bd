//! The readiness that the monitor derives from consensus.

use alert_runtime::{backend::AdminBackend, health::Condition};

use super::world::{World, soon};

#[tokio::test(start_paused = true)]
async fn a_node_that_lost_its_disk_is_not_ready_as_a_cluster_of_its_own() {
    let mut world = World::of(3).await;
    world.kill(3).await;
    world.wipe(3);
    [1, 2].into_iter().for_each(|other| world.pipes.cut(3, other));
    world.start(3).await;
    // Nobody reaches it who could say that there is a cluster.
    assert!(world.admin(3).init(soon(10)).await.unwrap().formed_now);
    world.until_ready(3).await;
    let health = world.node(3).health().clone();
    world.until("it is ready", |_| health.ready().0).await;

    [1, 2].into_iter().for_each(|other| world.pipes.heal(3, other));
    world.until("a member has called it", |_| health.is_raised(Condition::UnknownDisk)).await;
    let (is_ready, checks) = health.ready();
    let says_why = checks.iter().any(|check| check.detail.contains("its disk was wiped or replaced"));
    assert!(!is_ready && says_why, "{checks:?}");
}
