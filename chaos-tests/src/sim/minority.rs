//! Cuts the leader and one follower off from the other voters, with no other fault active. The leader's lease outlasts
//! the election of a successor, so the two must not confirm a read between themselves.

use std::{
    sync::{Arc, OnceLock},
    time::Duration,
};

use alert_client::pb;

use super::{
    World,
    net::{CLIENT_PORT, address, node_name},
    process::ELECTION,
};
use crate::{
    clients::{Task, number_of},
    model::Level,
    validate::Findings,
};

/// With fewer voters, the leader and one follower are a quorum.
pub const VOTERS_MIN: usize = 4;
/// The cluster gets this long to recover from the partition.
const SETTLE: Duration = Duration::from_secs(4);

/// `voters` run, and know the leader.
pub fn check_read(world: &mut World, voters: &[u64], findings: &mut Findings) -> Result<(), String> {
    let leader = world.observer.leader().ok_or("the healed cluster lost its leader")?;
    let mut others: Vec<u64> = voters.iter().copied().filter(|id| *id != leader).collect();
    let follower = others.pop().ok_or("the cluster has no follower")?;
    let links_of = |id| others.iter().map(move |other| (node_name(id), node_name(*other)));
    let links: Vec<_> = links_of(leader).chain(links_of(follower)).collect();
    world.timeline.note("fault", format!("leader {leader} and node {follower} are cut off from {others:?}"));
    for (a, b) in &links {
        world.take_way(a, b);
        world.sim.partition(a.as_str(), b.as_str());
        world.note_cut(a, b);
    }

    let (client, is_served) = (world.client(810_000, Task::Search), Arc::new(OnceLock::new()));
    let (name, result) = (client.name.clone(), is_served.clone());
    world.start_client(&name, Task::Search, async move {
        let query = pb::Query { any_number: number_of(0), ..Default::default() };
        let request =
            pb::SearchRequest { read: Some(Level::Linearizable.read_options()), ..pb::SearchRequest::new(query) };
        let api = client.connect().at_node(address(follower, CLIENT_PORT)).with_deadline(ELECTION);
        let is_served = api.search(request).await.is_ok();
        result.get_or_init(|| is_served);
        Ok(())
    });
    world.step_until(2 * ELECTION, |_| is_served.get().is_some())?;
    findings.checked += 1;
    if *is_served.get().ok_or("the search did not end")? {
        let what = format!("node {follower} served a linearizable search while it reached only leader {leader}");
        findings.violation("a quorum confirms each read index", world.time.now_us(), what);
    }

    for (a, b) in &links {
        world.sim.repair(a.as_str(), b.as_str());
        world.free_way(a, b);
    }
    world.step_until(SETTLE, |_| false).map(drop)
}
