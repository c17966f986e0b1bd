//! Long links, thin links and slow disks.

use std::{convert::Infallible, time::Duration};

use alert_raft::read::confirm;
use alert_runtime::{
    backend::{AdminBackend, Leadership, Level, Store},
    health::Condition,
    limits::SERVED_STALENESS_MAX,
    seam::Lane,
};
use alert_storage::types::NodeId;
use futures::{StreamExt, future::join_all, stream};
use tokio::time::{Instant, sleep};

use super::world::{World, soon};

const NEAR: Duration = Duration::from_millis(2);
const FAR: Duration = Duration::from_millis(300);
const SECOND: Duration = Duration::from_secs(1);

/// Node 1 is the leader. The timings are the defaults.
async fn cluster(voters: u64, round_trip: Duration) -> World {
    let world = World::new();
    for (a, b) in (1..=voters).flat_map(|a| (1..a).map(move |b| (a, b))) {
        world.pipes.shape(a, b, round_trip, None);
    }
    let world = world.formed(voters).await;
    sleep(3 * SECOND).await;
    world
}

/// The highest term with a leader, and that leader.
fn leader(world: &World) -> Option<(u64, NodeId)> {
    let leads = |id| match *world.node(id).leadership().borrow() {
        Leadership::Me { term } => Some((term, id)),
        _ => None,
    };
    world.running().into_iter().filter_map(leads).max()
}

/// Runs `test` while up to 50 writes a second go to the leader.
async fn under_writes<T>(world: &World, test: impl Future<Output = T>) -> T {
    let values = stream::iter(1..).then(async |value| {
        sleep(SECOND / 50).await;
        value
    });
    let writes = values.for_each_concurrent(64, async |value| {
        if let Some((_, id)) = leader(world) {
            // A write may fail during a transfer.
            let _ = world.write(id, 7, value).await;
        }
    });
    tokio::select! {
        result = test => result,
        () = writes => unreachable!(),
    }
}

/// Reads on every node for `time`, at the level of a search. Each state must be fresh enough to be served.
async fn assert_searches_work(world: &World, time: Duration) {
    assert_searches_work_on(world, world.running(), time).await;
}

async fn assert_searches_work_on(world: &World, nodes: Vec<NodeId>, time: Duration) {
    let until = Instant::now() + time;
    join_all(nodes.into_iter().map(async |id| {
        while Instant::now() < until {
            let state = world.node(id).read(Level::Bounded(SERVED_STALENESS_MAX), soon(1)).await;
            let state = state.unwrap_or_else(|error| panic!("node {id}: {error}"));
            let age = state.age_at(world.host(id).clock.boot()).unwrap();
            assert!(age <= SERVED_STALENESS_MAX && !state.without_quorum, "node {id}: {age:?}");
            sleep(Duration::from_millis(37)).await;
        }
    }))
    .await;
}

/// Makes each write of these nodes' Raft logs take up to `fsync`.
async fn slow_logs(world: &World, nodes: &[NodeId], fsync: Duration) -> Infallible {
    loop {
        nodes.iter().for_each(|id| world.hold(*id, Lane::Log));
        sleep(fsync).await;
        nodes.iter().for_each(|id| world.release(*id, Lane::Log));
    }
}

async fn with_slow_logs(world: &World, nodes: &[NodeId], fsync: Duration, test: impl Future<Output = ()>) {
    tokio::select! {
        () = under_writes(world, test) => {}
        never = slow_logs(world, nodes, fsync) => match never {},
    }
}

async fn assert_hands_over_once(world: &World) {
    let (term, _) = leader(world).unwrap();
    sleep(5 * SECOND).await;
    let next = leader(world).unwrap();
    assert!(next.0 == term + 1 && next.1 != 1, "{next:?} after term {term}");
    sleep(20 * SECOND).await;
    assert_eq!(leader(world), Some(next));
}

#[tokio::test(start_paused = true)]
async fn a_distant_successor_of_a_silent_leader_serves_soon_however_long_the_log() {
    let mut world = World::new();
    let links = || (1..=5).flat_map(|a| (1..a).map(move |b| (a, b)));
    links().for_each(|(a, b)| world.pipes.shape(a, b, NEAR, None));
    world = world.formed(5).await;
    for value in 0..3000 {
        world.write(1, 7, value).await.unwrap().unwrap();
    }
    links().for_each(|(a, b)| world.pipes.shape(a, b, FAR, Some(1_000_000)));
    sleep(10 * SECOND).await;
    let (term, old) = leader(&world).unwrap();
    let others: Vec<_> = (1..=5).filter(|id| *id != old).collect();
    others.iter().for_each(|id| world.pipes.shape(old, *id, 100 * SECOND, None));
    world.until("a new leader", |world| leader(world).is_some_and(|(next, _)| next > term)).await;
    sleep(4 * FAR).await;
    assert_searches_work_on(&world, others, 2 * SECOND).await;
}

#[tokio::test(start_paused = true)]
async fn distant_voters_serve_searches_keep_their_leader_and_replace_a_dead_one() {
    for voters in [3, 5] {
        let mut world = cluster(voters, FAR).await;
        let before = leader(&world);
        under_writes(&world, assert_searches_work(&world, 10 * SECOND)).await;
        assert_eq!(leader(&world), before);
        world.write(1, 8, 1).await.unwrap().unwrap();
        assert_eq!(world.read(3, Level::Linearizable, 8).await, Ok(Some(1)));

        world.kill(1).await;
        sleep(3 * SECOND).await;
        assert_searches_work(&world, 2 * SECOND).await;
    }
}

/// The first node of a site is a port until it is promoted, and learns that while it connects.
#[tokio::test(start_paused = true)]
async fn voters_that_joined_at_new_sites_measure_their_links_as_often_as_others() {
    let mut world = World::new();
    world.sites.extend([(2, "b"), (3, "c")]);
    let links = [(1, 2), (1, 3), (2, 3)];
    links.into_iter().for_each(|(a, b)| world.pipes.shape(a, b, NEAR, None));
    let world = world.formed(3).await;
    sleep(10 * SECOND).await;
    links.into_iter().for_each(|(a, b)| world.pipes.shape(a, b, FAR, None));
    sleep(2 * SECOND).await;
    for (from, to) in links.into_iter().flat_map(|(a, b)| [(a, b), (b, a)]) {
        assert!(world.node(from).peers().round_trip(to) >= FAR, "from node {from} to node {to}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_leader_stays_when_all_links_change_alike() {
    let world = cluster(3, NEAR).await;
    let before = leader(&world);
    under_writes(&world, async {
        // The uneven periods meet the pings, and the leader's window of write times, at different points.
        for period_ms in [12_000, 6100, 4700, 3300, 2900, 5200, 2450] {
            for round_trip in [FAR, NEAR] {
                [(1, 2), (1, 3), (2, 3)].into_iter().for_each(|(a, b)| world.pipes.shape(a, b, round_trip, None));
                sleep(Duration::from_millis(period_ms)).await;
                assert_eq!(leader(&world), before, "{period_ms} ms after a change to {round_trip:?}");
            }
        }
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_follower_confirms_the_leader_only_if_the_two_are_a_quorum() {
    let world = cluster(3, FAR).await;
    let began = Instant::now();
    world.read(2, Level::Linearizable, 7).await.unwrap();
    assert!(began.elapsed() < FAR * 3 / 2, "one round trip");

    // The leader's lease is still valid when the read arrives.
    let world = cluster(5, NEAR).await;
    [1, 2].into_iter().for_each(|minority| (3..=5).for_each(|other| world.pipes.cut(minority, other)));
    assert!(world.read(2, Level::Linearizable, 7).await.is_err());
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_has_voted_in_a_later_term_does_not_confirm_the_leader() {
    let world = cluster(3, NEAR).await;
    let (leader, follower) = (&world.node(1).consensus().clone(), &world.node(2).consensus().clone());
    let confirms = async || {
        let mut headers = Default::default();
        confirm::add_term(follower, &mut headers).await;
        confirm::by_follower(leader, 2, &headers).await.is_some()
    };
    assert!(confirms().await);
    [2, 3].into_iter().for_each(|other| world.pipes.cut(1, other));
    follower.trigger().elect(false).await.unwrap();
    assert!(!confirms().await);
    assert!(confirm::Unconfirmed::read(leader).await.is_ok(), "the leader's lease alone would have allowed the read");
}

#[tokio::test(start_paused = true)]
async fn a_new_leader_finds_the_end_of_a_lagging_voters_log_in_one_round_trip() {
    let mut world = cluster(3, NEAR).await;
    for value in 0..3000 {
        if value == 2980 {
            world.pipes.cut(1, 3);
        }
        world.write(1, 7, value).await.unwrap().unwrap();
    }
    world.pipes.shape(2, 3, FAR, Some(1_000_000));
    world.kill(1).await;
    world.until("a new leader", |world| leader(world).is_some()).await;
    let began = Instant::now();
    world.write(2, 8, 1).await.unwrap().unwrap();
    assert!(began.elapsed() < 4 * FAR, "a conflict, the missing entries and the write took {:?}", began.elapsed());
}

#[tokio::test(start_paused = true)]
async fn leadership_is_transferred_under_load_over_long_links() {
    let world = cluster(3, FAR).await;
    under_writes(&world, async {
        for to in [2, 3, 1, 3, 2, 1] {
            sleep(2 * SECOND).await;
            let admin = world.admin(world.leader().await);
            assert_eq!(admin.transfer_leader(to, soon(10)).await.unwrap().leader_id, to);
        }
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_leader_does_not_campaign_against_a_distant_successor() {
    let world = cluster(2, 2 * FAR).await;
    for to in [2, 1].repeat(5) {
        let (term, from) = leader(&world).unwrap();
        world.admin(from).transfer_leader(to, soon(10)).await.unwrap();
        sleep(3 * SECOND).await;
        assert_eq!(leader(&world), Some((term + 1, to)));
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_with_long_links_hands_over_while_its_followers_serve_searches() {
    let world = cluster(3, NEAR).await;
    [2, 3].into_iter().for_each(|other| world.pipes.shape(1, other, FAR, None));
    let test = async {
        tokio::join!(
            assert_hands_over_once(&world),
            assert_searches_work(&world, 2 * SECOND),
            assert_searches_work_on(&world, vec![2, 3], 10 * SECOND)
        );
        // Node 1 learns of its successor only after a round trip.
        assert_searches_work(&world, 5 * SECOND).await;
    };
    under_writes(&world, test).await;
}

#[tokio::test(start_paused = true)]
async fn a_leader_with_a_slow_log_hands_over() {
    let world = cluster(3, NEAR).await;
    with_slow_logs(&world, &[1], 2 * SECOND, assert_hands_over_once(&world)).await;
    assert!(world.health(1).is_raised(Condition::DiskSlow), "so it is not ready");
}

#[tokio::test(start_paused = true)]
async fn slow_followers_or_equally_slow_nodes_serve_searches_and_keep_their_leader() {
    for (slow, fsync) in [(&[2, 3][..], FAR), (&[1, 2, 3], FAR), (&[2, 3], 2 * SECOND), (&[1, 2, 3], 2 * SECOND)] {
        let world = cluster(3, NEAR).await;
        let before = leader(&world);
        with_slow_logs(&world, slow, fsync, assert_searches_work(&world, 15 * SECOND)).await;
        assert_eq!(leader(&world), before);
    }
}

#[tokio::test(start_paused = true)]
async fn audit_disks_that_are_slow_only_under_a_leader_do_not_make_leadership_circle() {
    let world = cluster(3, NEAR).await;
    let disks = [1, 2, 3].map(|id| (id, world.assembly(id).audit.disk_work()));
    let (first_term, _) = leader(&world).unwrap();
    for _ in 0..30 {
        let leads = world.leader().await;
        disks.iter().for_each(|(id, disk)| if *id == leads { disk.begin() } else { disk.end() });
        sleep(2 * SECOND).await;
    }
    assert_eq!(leader(&world).unwrap().0, first_term + 2, "each node is tried once");
}

#[tokio::test(start_paused = true)]
async fn a_follower_catches_up_at_one_megabit_by_log_and_by_snapshot() {
    for by_snapshot in [false, true] {
        let mut world = cluster(3, NEAR).await;
        world.kill(3).await;
        super::persons::load(&world, 1, 0..2000).await;
        if by_snapshot {
            let built = world.admin(1).trigger_snapshot(soon(10)).await.unwrap();
            world.cut_log(1, built.snapshot_index).await;
        }
        let (before, applied) = (leader(&world), world.node(1).applied().borrow().index);
        world.pipes.shape(1, 3, FAR, Some(1_000_000));
        world.start(3).await;
        let (began, mut progress) = (Instant::now(), world.node(3).applied());
        tokio::time::timeout(600 * SECOND, progress.wait_for(|now| now.index >= applied)).await.unwrap().unwrap();
        // A connection that was given up no longer counts, so this shows that nothing was sent twice.
        let sending = Duration::from_micros(8 * world.pipes.sent(1, 3).iter().sum::<u64>());
        assert!(sending > 8 * SECOND && began.elapsed() < sending + 8 * SECOND, "{sending:?} of {:?}", began.elapsed());
        assert_eq!(leader(&world), before);
    }
}

#[tokio::test(start_paused = true)]
async fn voters_with_slow_logs_replace_a_dead_leader() {
    for (round_trip, fsync) in [(NEAR, FAR), (FAR, FAR), (NEAR, 2 * FAR)] {
        let mut world = cluster(3, round_trip).await;
        world.kill(1).await;
        let test = async {
            sleep(8 * SECOND).await;
            assert_searches_work(&world, 5 * SECOND).await;
        };
        with_slow_logs(&world, &[2, 3], fsync, test).await;
    }
}

#[tokio::test(start_paused = true)]
async fn replies_from_before_a_read_do_not_confirm_the_leader() {
    let world = cluster(3, FAR).await;
    under_writes(&world, async {
        sleep(SECOND).await;
        // The replies that are on their way still arrive.
        for follower in [2, 3] {
            world.node(follower).consensus().shutdown().await.unwrap();
        }
        assert!(world.read(1, Level::Linearizable, 7).await.is_err());
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_distant_leader_hands_over_before_it_stops() {
    let world = cluster(3, FAR).await;
    under_writes(&world, async {
        sleep(SECOND).await;
        world.assembly(1).begin_drain().await;
        assert!(matches!(*world.node(1).leadership().borrow(), Leadership::Other(_)));
    })
    .await;
}
