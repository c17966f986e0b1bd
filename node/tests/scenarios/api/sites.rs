//! Sites as a whole: whether one may stop, taking one out of leadership, and moving a vote.

use std::time::Duration;

use alert_core::{alert::Role, pb};
use alert_runtime::backend::AdminBackend;
use tokio::time::sleep;

use super::{caller, change, cluster::call, refusal, refusal_code};
use crate::raft::world::{World, soon};

const SECOND: Duration = Duration::from_secs(1);

/// Voters 1 and 2 are in lon, 3 and 4 in man, and 5 in edi. All have asked for their vote.
async fn cluster() -> World {
    let mut world = World::new();
    world.sites = (1..).zip(["lon", "lon", "man", "man", "edi"]).collect();
    world.form().await;
    for id in 2..=5 {
        world.start(id).await;
        let request = pb::JoinRequest { raft_address: format!("node-{id}:1"), ..Default::default() };
        world.admin(1).join(request, soon(10)).await.unwrap();
    }
    world.until("all vote", |world| voters(world).len() == 5).await;
    sleep(SECOND).await;
    world
}

fn voters(world: &World) -> Vec<u64> {
    world.node(1).view().membership().voter_ids().collect()
}

#[tokio::test(start_paused = true)]
async fn sites_and_nodes_are_asked_about_together() {
    let mut world = cluster().await;
    let ask = async |world: &World, sites: &[&str], node_ids: &[u64]| {
        let sites = sites.iter().map(|it| (*it).into()).collect();
        let request = pb::MayStopTogetherRequest { sites, node_ids: node_ids.into(), context: None };
        world.admin(3).may_stop_together(request).await.map(|it| it.may_stop).map_err(|it| it.to_string())
    };
    assert_eq!(ask(&world, &["lon"], &[2]).await, Ok(true));
    assert_eq!(ask(&world, &["lon"], &[5]).await, Ok(false));
    assert_eq!(ask(&world, &[], &[1, 3, 5]).await, Ok(false));
    assert_eq!(ask(&world, &["rome"], &[]).await, Err("no member is at the site 'rome'".into()));
    assert!(ask(&world, &[], &[]).await.is_err());
    world.kill(5).await;
    assert_eq!(ask(&world, &["lon"], &[]).await, Ok(false));
}

#[tokio::test(start_paused = true)]
async fn a_drained_site_does_not_lead() {
    let world = cluster().await;
    let drain = async |sequence, role, site: &str, undo| {
        let request = pb::DrainSiteRequest { context: change(sequence), site: site.into(), undo, ..Default::default() };
        world.api(2).call(call(caller(role, "nca"), request)).await
    };
    assert_eq!(refusal_code(drain(1, Role::Policy, "lon", false).await), "NOT_PERMITTED");
    assert!(refusal(drain(1, Role::Operator, "rome", false).await).2.ends_with("the sites are: edi, lon, man"));
    drain(3, Role::Operator, "lon", false).await.unwrap();
    sleep(4 * SECOND).await;
    let leader = world.leader().await;
    assert!(leader > 2);
    assert!(world.health(1).ready().0 && world.admin(leader).transfer_leader(1, soon(5)).await.is_err());
    drain(5, Role::Operator, "lon", true).await.unwrap();
    sleep(SECOND).await;
    world.admin(leader).transfer_leader(1, soon(5)).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_demoted_voter_stays_a_ready_read_replica_until_an_operator_promotes_it() {
    let mut world = cluster().await;
    assert!(world.admin(1).demote(1, soon(5)).await.unwrap_err().to_string().contains("transfer leadership first"));
    for _ in 0..2 {
        world.admin(1).demote(5, soon(5)).await.unwrap();
    }
    world.kill(5).await;
    world.start(5).await;
    world.admin(1).transfer_leader(3, soon(5)).await.unwrap();
    sleep(30 * SECOND).await;
    assert!(voters(&world) == [1, 2, 3, 4] && world.health(5).ready().0);
    world.admin(3).promote(5, soon(30)).await.unwrap();
    sleep(SECOND).await;
    assert_eq!(voters(&world).len(), 5);
}
