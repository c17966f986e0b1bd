//! Lasting slow links, thin links and slow disks. Unlike under other faults, the cluster must stay available.

use std::{
    sync::{Arc, atomic::Ordering::Relaxed},
    time::Duration,
};

use alert_client::{Error, pb};
use futures::future::join_all;
use parking_lot::Mutex;
use tokio::time::sleep;

use super::{World, load::acknowledged};
use crate::{
    clients::{Client, Task, number_of},
    validate::Findings,
};

/// Connections that earlier faults have stalled are replaced within this time.
pub(super) const SETTLE: Duration = Duration::from_secs(4);
/// Earlier faults can make a link count as lossy for this long, which would be a second fault.
const LOSS_ENDS: Duration = Duration::from_secs(45);
/// A slow leader must have handed over by then.
const HAND_OVER: Duration = Duration::from_secs(5);
/// The fault goes on for this long afterwards.
const STEADY: Duration = Duration::from_secs(5);
const SEARCHES: u32 = 100;
const SEARCH_DEADLINE: Duration = Duration::from_secs(3);
const FAR: Duration = Duration::from_millis(300);
const THIN_BITS_PER_SECOND: u32 = 1_000_000;

/// A lasting fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Lasting {
    DistantLeader,
    DistantNodes,
    ThinLinks,
    SlowLeaderDisk,
    SlowFollowerDisks,
}

impl Lasting {
    pub const ALL: [Self; 5] =
        [Self::DistantLeader, Self::DistantNodes, Self::ThinLinks, Self::SlowLeaderDisk, Self::SlowFollowerDisks];

    /// Injects the fault into a healthy cluster under load, checks the cluster, and heals it.
    pub(super) fn check_availability(
        self,
        world: &mut World,
        members: &[u64],
        findings: &mut Findings,
    ) -> Result<(), String> {
        let leader = settled_leader(world, members)?;
        world.timeline.note("fault", format!("{self:?} begins; node {leader} leads"));
        apply(world, Some(self), members, leader);
        let (client, errors) = (world.client(800_000, Task::Search), Arc::new(Mutex::new(None)));
        let (name, result) = (client.name.clone(), errors.clone());
        world.start_client(&name, Task::Search, async move {
            let errors = failed_searches(&client).await;
            *result.lock() = Some(errors);
            Ok(())
        });

        world.step_until(HAND_OVER, |_| false)?;
        let (successor, terms) = (world.observer.leader(), world.observer.terms());
        let writes = acknowledged(&world.recorder.history());
        world.step_until(STEADY + SEARCH_DEADLINE * 2, |_| errors.lock().is_some())?;
        let errors = errors.lock().take().ok_or("the searches did not end")?;

        let must_move = matches!(self, Self::DistantLeader | Self::SlowLeaderDisk);
        for (holds, otherwise) in [
            (errors.is_empty(), format!("{} of {SEARCHES} searches failed: {:?}", errors.len(), errors.first())),
            (acknowledged(&world.recorder.history()) > writes, "no write was acknowledged".into()),
            (must_move != (successor == Some(leader)), format!("node {leader} led, and then {successor:?}")),
            (world.observer.terms() == terms, format!("leadership changed after more than {HAND_OVER:?}")),
        ] {
            findings.checked += 1;
            if !holds {
                findings.violation("availability", world.time.now_us(), format!("under {self:?}, {otherwise}"));
            }
        }
        apply(world, None, members, leader);
        world.timeline.note("fault", format!("{self:?} ends"));
        world.step_until(SETTLE, |_| false).map(drop)
    }
}

/// Sets every disk and link of the members for `fault`.
fn apply(world: &World, fault: Option<Lasting>, members: &[u64], leader: u64) {
    for &node in members {
        let disk_ms = match fault {
            Some(Lasting::SlowLeaderDisk) if node == leader => 2000,
            Some(Lasting::SlowFollowerDisks) if node != leader => 300,
            _ => 0,
        };
        world.machines[&node].slow_disk_ms.store(disk_ms, Relaxed);
        for &other in members {
            let (round_trip, bandwidth) = match fault {
                Some(Lasting::DistantLeader) if [node, other].contains(&leader) => (FAR, None),
                Some(Lasting::DistantNodes) => (FAR, None),
                Some(Lasting::ThinLinks) => (Duration::ZERO, Some(THIN_BITS_PER_SECOND)),
                _ => (Duration::ZERO, None),
            };
            world.directory.shape(node, other, round_trip, bandwidth);
        }
    }
}

/// Waits until earlier faults no longer affect the choice of a leader, and returns it.
pub(super) fn settled_leader(world: &mut World, members: &[u64]) -> Result<u64, String> {
    if !world.step_until(LOSS_ENDS, |world| members.iter().all(|id| !world.observer.node(*id).sees_loss))? {
        return Err("a link of the healed cluster still counts as lossy".into());
    }
    world.step_until(SETTLE, |_| false)?;
    world.observer.leader().ok_or_else(|| "the healed cluster lost its leader".into())
}

/// Searches for recent alerts at a fixed rate, with the client's own routing.
async fn failed_searches(client: &Client) -> Vec<Error> {
    let api = client.connect().with_deadline(SEARCH_DEADLINE);
    let searches = (1..=SEARCHES).map(async |turn| {
        sleep((HAND_OVER + STEADY) * turn / SEARCHES).await;
        let any_number = number_of(client.alerts.all().last().map_or(0, |alert| alert.number));
        api.search(pb::SearchRequest::new(pb::Query { any_number, ..Default::default() })).await.err()
    });
    join_all(searches).await.into_iter().flatten().collect()
}
