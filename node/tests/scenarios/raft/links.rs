//! Leadership over links that are broken while every node is healthy.

use std::time::Duration;

use alert_core::{
    pb::ObservationRequest,
    state::command::{Command, Proposal},
};
use alert_runtime::{
    backend::{AdminBackend, Level, Store},
    health::Condition,
};
use tokio::time::{Instant, sleep};

use super::world::{World, proposal, soon};

const SECOND: Duration = Duration::from_secs(1);
const LIMIT: Duration = Duration::from_secs(10);
/// Not even small segments fit.
const PACKET_BYTES_MAX: Option<usize> = Some(700);

/// Node 1 leads, and is alone at the preferred site. Every link can be shaped.
async fn cluster(voters: u64) -> World {
    let mut world = World::new();
    (world.sites, world.preferred_sites) = ([(1, "first")].into(), vec!["first".into()]);
    pairs(voters).for_each(|(a, b)| world.pipes.shape(a, b, SECOND / 100, None));
    let world = world.formed(voters).await;
    sleep(2 * SECOND).await;
    world
}

fn pairs(nodes: u64) -> impl Iterator<Item = (u64, u64)> {
    (1..=nodes).flat_map(move |a| (a + 1..=nodes).map(move |b| (a, b)))
}

fn term(world: &World) -> u64 {
    world.running().into_iter().map(|id| world.node(id).metrics().current_term).max().unwrap()
}

async fn write_large(world: &World, bytes: usize, seconds: u64) -> bool {
    let command = Command::NoteStore { location: "large".into(), id: "x".repeat(bytes) };
    world.node(world.leader().await).propose(Proposal { command, ..proposal(0, 0) }, soon(seconds)).await.is_ok()
}

/// Waits until `nodes` all read a large write.
async fn until_served(world: &World, nodes: &[u64]) {
    let began = Instant::now();
    loop {
        let is_written = write_large(world, 3000, 1).await;
        let reads = nodes.iter().map(async |id| world.node(*id).read(Level::Linearizable, soon(1)).await.map(drop));
        if is_written && futures::future::try_join_all(reads).await.is_ok() {
            return;
        }
        assert!(began.elapsed() < LIMIT, "no service within {LIMIT:?}");
        sleep(SECOND / 10).await;
    }
}

async fn assert_steady(world: &World, seconds: u32) {
    let before = term(world);
    for _ in 0..seconds / 5 {
        assert!(write_large(world, 3000, 1).await);
        sleep(5 * SECOND).await;
    }
    let asked = ObservationRequest { events_max: 20, ..Default::default() };
    let events = world.running().into_iter().flat_map(|id| world.admin(id).observe(&asked).unwrap().events);
    let causes = events.map(|it| format!("{}: {}", it.summary, it.cause));
    assert_eq!(term(world), before, "leadership flaps: {:#?}", Vec::from_iter(causes));
}

#[tokio::test(start_paused = true)]
async fn with_any_one_link_cut_every_node_serves_and_the_preferred_site_leads_again_once_it_is_whole() {
    for (voters, (a, b)) in pairs(3).map(|pair| (3, pair)).chain([(5, (1, 4))]) {
        let world = cluster(voters).await;
        let before = term(&world);
        world.pipes.cut(a, b);
        until_served(&world, &Vec::from_iter(1..=voters)).await;
        assert_steady(&world, 100).await;
        assert_eq!(term(&world) - before, u64::from(a == 1), "{a} and {b}");
        world.pipes.heal(a, b);
        sleep(70 * SECOND).await;
        assert_eq!(world.leader().await, 1);
    }
}

#[tokio::test(start_paused = true)]
async fn a_failed_member_moves_no_leadership_and_a_read_replica_counts_as_a_member() {
    let mut world = cluster(3).await;
    world.start(4).await;
    world.join(1, 4).await.unwrap();
    let before = term(&world);
    [1, 2, 3].into_iter().for_each(|other| world.pipes.cut(4, other));
    sleep(20 * SECOND).await;
    assert_eq!(term(&world), before);
    world.pipes.heal(4, 3);
    until_served(&world, &[1, 2, 3, 4]).await;
    assert_eq!(world.leader().await, 3);
}

#[tokio::test(start_paused = true)]
async fn a_leader_whose_large_packets_are_dropped_steps_down_and_stays_out() {
    let world = cluster(3).await;
    [2, 3].into_iter().for_each(|to| world.pipes.limit_packets(1, to, PACKET_BYTES_MAX));
    until_served(&world, &[1, 2, 3]).await;
    assert_steady(&world, 100).await;
    // With equal logs it would be the first to campaign.
    let successor = world.leader().await;
    assert_ne!(successor, 1);
    (1..=3).filter(|id| *id != successor).for_each(|other| world.pipes.cut(successor, other));
    sleep(2 * SECOND).await;
    assert!(world.node(5 - successor).view().leads());
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_gets_only_small_packets_is_served_by_another_leader() {
    let world = cluster(3).await;
    world.pipes.limit_packets(1, 2, PACKET_BYTES_MAX);
    until_served(&world, &[1, 2, 3]).await;
    assert_eq!(world.leader().await, 3);
    assert_steady(&world, 100).await;
}

#[tokio::test(start_paused = true)]
async fn a_stalled_leader_stays_and_fails_a_check_if_the_others_are_no_quorum() {
    let mut world = cluster(3).await;
    world.kill(3).await;
    world.pipes.limit_packets(1, 2, PACKET_BYTES_MAX);
    let before = term(&world);
    assert!(!write_large(&world, 3000, 20).await);
    assert!(world.health(1).is_raised(Condition::CommitsStalled) && term(&world) == before);
    world.read(2, Level::Bounded(SECOND), 7).await.unwrap();
    world.pipes.limit_packets(1, 2, None);
    until_served(&world, &[1, 2]).await;
    sleep(SECOND).await;
    assert!(!world.health(1).is_raised(Condition::CommitsStalled));
}

#[tokio::test(start_paused = true)]
async fn an_entry_that_takes_long_on_thin_links_is_no_stall() {
    let world = cluster(3).await;
    pairs(3).for_each(|(a, b)| world.pipes.shape(a, b, SECOND / 100, Some(256_000)));
    let (before, began) = (term(&world), Instant::now());
    assert!(write_large(&world, 400_000, 60).await);
    assert!(began.elapsed() > LIMIT && term(&world) == before);
}

#[tokio::test(start_paused = true)]
async fn the_preferred_site_leads_again_only_once_its_large_packets_pass() {
    let world = cluster(3).await;
    [2, 3].into_iter().for_each(|to| world.pipes.limit_packets(1, to, PACKET_BYTES_MAX));
    until_served(&world, &[1, 2, 3]).await;
    assert_steady(&world, 150).await;
    assert!(world.health(1).is_raised(Condition::LargeMessagesDropped));
    [2, 3].into_iter().for_each(|to| world.pipes.limit_packets(1, to, None));
    sleep(10 * SECOND).await;
    assert!(!world.health(1).is_raised(Condition::LargeMessagesDropped));
    sleep(65 * SECOND).await;
    assert_eq!(world.leader().await, 1);
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_receives_only_small_packets_hands_over_and_every_node_serves() {
    let world = cluster(3).await;
    [2, 3].into_iter().for_each(|from| world.pipes.limit_packets(from, 1, Some(1300)));
    let began = Instant::now();
    while world.leader().await == 1 {
        for id in [2, 3] {
            world.read(id, Level::Bounded(SECOND), 7).await.expect("a stalled large message blocks no read index");
        }
        assert!(began.elapsed() < LIMIT && world.health(1).ready().0);
        sleep(SECOND / 10).await;
    }
    until_served(&world, &[1, 2, 3]).await;
    assert!(began.elapsed() < LIMIT && world.health(2).is_raised(Condition::LargeMessagesDropped));
    assert_steady(&world, 100).await;
    [2, 3].into_iter().for_each(|from| world.pipes.limit_packets(from, 1, None));
    sleep(75 * SECOND).await;
    assert_eq!(world.leader().await, 1);
}

#[tokio::test(start_paused = true)]
async fn leadership_leaves_a_link_that_loses_a_quarter_of_its_packets_but_not_one_that_loses_a_few() {
    let world = cluster(3).await;
    world.pipes.lose_packets(1, 2, 2, 1);
    assert_steady(&world, 60).await;
    world.pipes.lose_packets(1, 2, 25, 1);
    let began = Instant::now();
    world.until("node 3 leads", |world| world.node(3).view().leads()).await;
    assert!(began.elapsed() < LIMIT, "{:?}", began.elapsed());
    assert_steady(&world, 150).await;
    assert!(world.health(1).is_raised(Condition::PacketsLost));
    world.pipes.lose_packets(1, 2, 0, 1);
    sleep(110 * SECOND).await;
    assert_eq!(world.leader().await, 1);
}

#[tokio::test(start_paused = true)]
async fn leadership_leaves_a_lossy_link_in_time_whichever_packets_are_lost() {
    for seed in 1..=8 {
        let mut world = cluster(3).await;
        pairs(3).for_each(|(a, b)| world.pipes.shape(a, b, Duration::from_millis(10 * seed), None));
        world.pipes.lose_packets(1, 2, 25, seed);
        let began = Instant::now();
        world.until("node 3 leads", |world| world.node(3).view().leads()).await;
        assert!(began.elapsed() < LIMIT, "seed {seed}: {:?}", began.elapsed());
        for id in world.running() {
            world.kill(id).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn leadership_leaves_a_lossy_link_during_a_snapshot_but_only_once() {
    let mut world = cluster(3).await;
    world.kill(2).await;
    super::persons::load(&world, 1, 0..5000).await;
    sleep(SECOND).await;
    for id in [1, 3] {
        let built = world.admin(id).trigger_snapshot(soon(10)).await.unwrap();
        world.cut_log(id, built.snapshot_index).await;
    }
    world.pipes.shape(1, 2, SECOND / 100, Some(100_000));
    // On a thinner link, queues would hide the jumps below, or add enough to them to time out a keep-alive.
    let rate = Some(300_000);
    world.pipes.shape(3, 2, SECOND / 100, rate);
    world.start(2).await;
    sleep(5 * SECOND).await;
    world.pipes.lose_packets(1, 2, 15, 1);
    world.until("node 3 leads", |world| world.node(3).view().leads()).await;
    world.pipes.lose_packets(1, 2, 0, 1);
    // Round trips jump as on a full link. Real loss would break connections at times, which is a reason to move.
    let jitter = async {
        // The fast phase must outlast the slow packets in flight, which nothing overtakes.
        let phases = [(SECOND / 100, SECOND * 3 / 4), (SECOND * 7 / 10, SECOND * 3 / 2)];
        for (round_trip, lasts) in phases.into_iter().cycle() {
            world.pipes.shape(3, 2, round_trip, rate);
            sleep(lasts).await;
        }
    };
    tokio::select! {
        () = assert_steady(&world, 45) => {}
        () = jitter => unreachable!("it never ends"),
    }
    assert!(world.node(3).is_sending_first_snapshot(2));
    assert!(world.node(3).links().lossy.contains(&2));
    assert!(world.node(1).links().lossy.is_empty());
}
