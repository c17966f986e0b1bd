//! A rolling upgrade to a release with a new command: the command is enabled only by an operator, and only when
//! every member supports it.

use std::time::Duration;

use alert_core::state::{
    command::{Answer, Command, Rejection},
    read_command_level,
};
use alert_raft::propose::store_proposal;
use alert_runtime::backend::{AdminBackend, Store};
use alert_storage::{state::Release, types::NodeId};
use tokio::time::sleep;

use super::world::{World, soon};

/// `Due` plays the new command: it comes with level 6.
fn release(command_level: u32) -> Release {
    let level_of = |command: &Command| 6 * u32::from(matches!(command, Command::Due));
    Release { command_level, level_of, ..Release::default() }
}

async fn restart_as(world: &mut World, id: NodeId, command_level: u32) {
    world.kill(id).await;
    world.releases.insert(id, release(command_level));
    world.start(id).await;
    world.until_ready(id).await;
}

async fn propose_new(world: &World) -> Answer {
    let leader = world.leader().await;
    world.node(leader).propose(store_proposal(Command::Due), soon(5)).await.unwrap()
}

fn levels(world: &World) -> Vec<u32> {
    let level = |id| read_command_level(&world.storage(id).state.read().unwrap()).unwrap();
    world.running().into_iter().map(level).collect()
}

#[tokio::test(start_paused = true)]
async fn a_new_command_waits_until_every_member_knows_it_and_then_an_older_release_stays_out() {
    let mut world = World::new();
    world.releases = (1..=5).map(|id| (id, release(5))).collect();
    let mut world = world.formed(2).await;
    world.start(3).await;
    world.join(1, 3).await.unwrap();
    for id in 1..=3 {
        sleep(Duration::from_secs(10)).await;
        assert_eq!(levels(&world), [5, 5, 5], "node {id} does not know it");
        let refused = propose_new(&world).await;
        assert!(
            matches!(&refused, Err(Rejection::Invalid { message, .. }) if message.contains("every node")),
            "{refused:?}"
        );
        if id > 1 {
            world.admin(world.leader().await).finalise_upgrade(soon(10)).await.unwrap_err();
        }
        restart_as(&mut world, id, 6).await;
    }
    sleep(Duration::from_secs(10)).await;
    assert_eq!(levels(&world), [5, 5, 5], "only an operator raises it");
    world.admin(world.leader().await).finalise_upgrade(soon(10)).await.unwrap();
    world.until("it is enabled, and the learner knows that", |world| levels(world) == [6, 6, 6]).await;
    propose_new(&world).await.unwrap();

    let stays_out =
        |why: &str| why.contains("feature version 6") && why.contains("with the release that the other nodes run");
    world.kill(3).await;
    world.releases.insert(3, release(5));
    let refused = world.try_start(3).await.unwrap_err().to_string();
    assert!(stays_out(&refused), "{refused}");
    // From the log, and by snapshot.
    let leader = world.leader().await;
    for id in 4..=5 {
        world.start(id).await;
        world.join(leader, id).await.unwrap();
        world.until("it has stopped", |world| world.node(id).failure().is_some_and(|why| stays_out(&why))).await;
        world.admin(leader).trigger_snapshot(soon(10)).await.unwrap();
        let applied = world.node(leader).applied().borrow().index;
        world.cut_log(leader, applied).await;
    }
}
