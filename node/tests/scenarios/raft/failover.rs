//! Failover is shorter than the freshness bound, and a live leader keeps its term. Times are virtual.

use std::time::Duration;

use alert_runtime::{
    backend::{AdminBackend, Level},
    health::Condition,
    limits::WORK_STALENESS_MAX,
    seam::Lane,
};
use alert_storage::types::NodeId;
use tokio::time::{Instant, sleep};

use super::world::World;

async fn terms(world: &World) -> Vec<u64> {
    let mut terms = Vec::new();
    for id in world.running() {
        terms.push(world.admin(id).status().await.unwrap().term);
    }
    terms
}

/// The time until one of `nodes` has committed a write.
async fn write_gap(world: &World, nodes: &[NodeId]) -> Duration {
    let started = Instant::now();
    let leader = |world: &World| nodes.iter().copied().find(|id| world.node(*id).view().leads());
    world.until("there is a new leader", |world| leader(world).is_some()).await;
    world.write(leader(world).unwrap(), 1, 1).await.unwrap().unwrap();
    started.elapsed()
}

/// The longest wait of a search on `node` in the next second. No search may fail.
async fn search_gap(world: &World, node: NodeId) -> Duration {
    let mut longest = Duration::ZERO;
    for _ in 0..100 {
        let started = Instant::now();
        world.read(node, Level::Bounded(WORK_STALENESS_MAX), 1).await.unwrap();
        longest = longest.max(started.elapsed());
        sleep(Duration::from_millis(10)).await;
    }
    longest
}

#[tokio::test(start_paused = true)]
async fn searches_do_not_wait_when_the_leaders_connections_close() {
    for (voters, phase_ms) in [(3, 0), (3, 170), (5, 90)] {
        let mut world = World::of(voters).await;
        sleep(Duration::from_millis(1000 + phase_ms)).await;
        world.kill(1).await;
        let survivors = world.running();
        let (writes, searches) = tokio::join!(write_gap(&world, &survivors), search_gap(&world, voters));
        assert!(writes < Duration::from_millis(300), "{voters} voters, phase {phase_ms}: {writes:?}");
        assert!(searches < Duration::from_millis(50), "{voters} voters, phase {phase_ms}: {searches:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn no_search_fails_when_the_leader_falls_silent() {
    for phase_ms in [0, 170] {
        let world = World::of(3).await;
        sleep(Duration::from_millis(1000 + phase_ms)).await;
        let term = terms(&world).await[0];
        // Its connections stay open.
        world.node(1).consensus().shutdown().await.unwrap();
        let (writes, searches) = tokio::join!(write_gap(&world, &[2, 3]), search_gap(&world, 3));
        assert_eq!(world.admin(3).status().await.unwrap().term, term + 1, "the vote was split");
        assert!((300..600).contains(&writes.as_millis()), "phase {phase_ms}: {writes:?}");
        assert!(searches < Duration::from_millis(350), "phase {phase_ms}: {searches:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_second_candidate_takes_over_if_the_first_lacks_entries() {
    let mut world = World::of(3).await;
    world.pipes.cut(1, 2);
    world.write(1, 7, 7).await.unwrap().unwrap();
    world.kill(1).await;
    let writes = write_gap(&world, &[3]).await;
    assert!(writes < Duration::from_millis(400), "{writes:?}");
}

#[tokio::test(start_paused = true)]
async fn a_slow_fsync_of_a_vote_starts_no_second_campaign() {
    let mut world = World::of(3).await;
    let term = terms(&world).await[0];
    world.hold(3, Lane::Log);
    world.kill(1).await;
    sleep(Duration::from_millis(330)).await;
    world.release(3, Lane::Log);
    write_gap(&world, &[2, 3]).await;
    assert_eq!(terms(&world).await, [term + 1; 2]);
}

#[tokio::test(start_paused = true)]
async fn followers_that_lose_the_leader_at_different_times_elect_nobody() {
    let world = World::of(3).await;
    let before = terms(&world).await;
    // They may campaign, but the leader does not transfer to them for their better links.
    [2, 3].into_iter().for_each(|id| _ = world.health(id).raise(Condition::FilesExhausted, "a test"));
    for follower in [2, 3, 2] {
        world.pipes.cut(1, follower);
        sleep(Duration::from_secs(3)).await;
        world.pipes.heal(1, follower);
        sleep(Duration::from_secs(3)).await;
    }
    assert_eq!(terms(&world).await, before);
}

#[tokio::test(start_paused = true)]
async fn disks_that_are_slower_than_the_leader_timeout_cause_no_election() {
    let world = World::of(3).await;
    let before = terms(&world).await;
    (1..=3).for_each(|id| world.hold(id, Lane::Log));
    let release = async {
        sleep(Duration::from_millis(800)).await;
        (1..=3).for_each(|id| world.release(id, Lane::Log));
    };
    let (written, ()) = tokio::join!(world.write(1, 1, 1), release);
    written.unwrap().unwrap();
    sleep(Duration::from_secs(3)).await;
    assert_eq!(terms(&world).await, before);
}
