//! The replicated time when all clocks jump, and after the whole cluster was stopped.

use std::time::Duration;

use alert_runtime::{
    backend::{AdminBackend, AdminError},
    health::Condition,
};
use tokio::time::sleep;

use super::world::{START_MS, World, soon};

const DAY_MS: i64 = 24 * 3600 * 1000;

async fn set_clocks(world: &World, days: i64) {
    (1..=3).for_each(|id| world.set_skew(id, days * DAY_MS));
    sleep(Duration::from_secs(5)).await;
}

/// Writes, and returns the replicated time in whole days since the start of the test.
async fn day(world: &World) -> u64 {
    let leader = world.leader().await;
    world.write(leader, 7, 1).await.unwrap().unwrap();
    sleep(Duration::from_secs(1)).await;
    (world.storage(leader).state.read().unwrap().meta().time_ms - START_MS) / DAY_MS as u64
}

fn assert_check(world: &World, expected: Option<&str>) {
    for id in 1..=3 {
        let problem = world.health(id).reason(Condition::TimeWrong);
        assert_eq!(problem.is_some(), expected.is_some(), "node {id}: {problem:?}");
        assert!(problem.as_deref().unwrap_or_default().contains(expected.unwrap_or_default()), "{problem:?}");
    }
}

async fn restart_after(world: &mut World, days: i64) {
    for id in 1..=3 {
        world.kill(id).await;
    }
    set_clocks(world, days).await;
    for id in 1..=3 {
        world.start(id).await;
    }
    sleep(Duration::from_secs(5)).await;
}

#[tokio::test(start_paused = true)]
async fn a_jump_of_all_clocks_is_not_followed_and_leaves_no_trace() {
    let world = World::of(3).await;
    for days in [200, 1] {
        set_clocks(&world, days).await;
        assert_eq!(day(&world).await, 0);
        assert_check(&world, Some("is held"));
        world
            .until_status(1, "the check fails", |status| status.checks.iter().any(|it| it.name == "time" && !it.ok))
            .await;
        set_clocks(&world, 0).await;
        assert_eq!(day(&world).await, 0);
        assert_check(&world, None);
    }
}

#[tokio::test(start_paused = true)]
async fn a_month_of_downtime_is_accepted_and_a_longer_one_needs_an_operator() {
    let mut world = World::of(3).await;
    restart_after(&mut world, 31).await;
    assert_eq!(day(&world).await, 31);
    assert_check(&world, None);

    restart_after(&mut world, 231).await;
    assert_eq!(day(&world).await, 31);
    assert_check(&world, Some("is held"));
    world.admin(world.leader().await).set_time(soon(5)).await.unwrap();
    assert_eq!(day(&world).await, 231);
    assert_check(&world, None);
}

#[tokio::test(start_paused = true)]
async fn an_operator_sets_back_a_time_that_is_ahead() {
    let mut world = World::of(3).await;
    set_clocks(&world, 200).await;
    world.admin(1).set_time(soon(5)).await.unwrap();
    set_clocks(&world, 0).await;
    assert_eq!(day(&world).await, 200);
    assert_check(&world, Some("is ahead"));

    world.admin(1).set_time(soon(5)).await.unwrap();
    assert_eq!(day(&world).await, 0);
    assert_check(&world, None);
    set_clocks(&world, 200).await;
    assert_eq!(day(&world).await, 0, "the guard has followed the time back");

    // One right clock and one in the past: the median is the wrong one.
    set_clocks(&world, 0).await;
    world.kill(3).await;
    world.set_skew(2, -400 * DAY_MS);
    sleep(Duration::from_secs(5)).await;
    let refused = world.admin(1).set_time(soon(5)).await;
    assert!(matches!(refused, Err(AdminError::Refused(_))), "{refused:?}");
}

#[tokio::test(start_paused = true)]
async fn the_configured_retention_retires_audit_records_by_the_guarded_time() {
    let mut world = World::new();
    world.audit_retention = Some(Duration::from_millis(10 * DAY_MS as u64));
    let mut world = world.formed(3).await;
    let retired_day = async |world: &World| {
        sleep(Duration::from_secs(130)).await;
        let retirement = alert_core::state::read_retirement(&world.storage(3).state.read().unwrap()).unwrap().unwrap();
        (retirement.before_ms as i64 - START_MS as i64).div_euclid(DAY_MS)
    };
    assert_eq!(retired_day(&world).await, -10);
    set_clocks(&world, 200).await;
    assert_eq!(retired_day(&world).await, -10, "wrong clocks delete nothing");
    restart_after(&mut world, 30).await;
    assert_eq!(retired_day(&world).await, 20);
}

#[tokio::test(start_paused = true)]
async fn restarting_one_node_does_not_make_a_jump_look_like_downtime() {
    let mut world = World::of(3).await;
    set_clocks(&world, 40).await;
    world.kill(3).await;
    world.start(3).await;
    world.until_ready(3).await;
    assert_eq!(day(&world).await, 0);
    world.admin(1).transfer_leader(3, soon(5)).await.unwrap();
    assert_eq!(day(&world).await, 0);
    assert_check(&world, Some("is held"));
}
