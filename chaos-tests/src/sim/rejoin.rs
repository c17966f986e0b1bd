//! A node loses its data under load, and must come back by itself. It may lose power at any step of that.

use std::time::Duration;

use alert_cluster_config::identity::REJOIN_ID_STEP;
use alert_runtime::seam::FileSystem;
use alert_storage::data_directory::mark_suspect;
use rand::Rng;

use super::{
    machine::{LOG, STATE},
    net::{RAFT_PORT, address},
    world::World,
};
use crate::validate::Findings;

pub const RULE: &str = "a node that lost its data never votes as its former self";
const LIMIT: Duration = Duration::from_secs(60);

/// What happens to the disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiskLoss {
    Everything,
    State,
    Suspect,
}

impl DiskLoss {
    pub const ALL: [Self; 3] = [Self::Everything, Self::State, Self::Suspect];

    /// Checks that `victim` regains its place among the `members`.
    pub fn check(self, world: &mut World, victim: u64, members: &[u64], findings: &mut Findings) -> Result<(), String> {
        world.timeline.note("fault", format!("node {victim} loses its disk ({self:?}), and must rejoin"));
        let (machine, kind) = (world.machines[&victim].clone(), world.observer.kind_of(victim));
        world.take_down(victim, 100_000);
        match self {
            Self::Everything => machine.disk.wipe(),
            Self::State => {
                let disk = &machine.disk;
                let removed = disk.remove_file(&std::path::Path::new(STATE).join("identity.json"));
                removed.and_then(|()| disk.sync_directory(STATE.as_ref())).map_err(|error| error.to_string())?;
            }
            Self::Suspect => mark_suspect(&machine.disk, LOG.as_ref(), "an fsync failed"),
        }
        world.observer.lost_identity(victim);
        *machine.rejoins_at.lock() = members.iter().map(|id| address(*id, RAFT_PORT)).collect();
        world.step_until(LIMIT, |world| world.runs(victim))?;
        machine.disk.lose_power_after(world.random.random_range(1..200));
        let is_back = world.step_until(LIMIT, |world| {
            let seen = &world.observer;
            if seen.node(victim).ready && seen.node(victim).is_learner && kind.as_deref() == Some("voter") {
                seen.violation(
                    "a rejoining voter is not ready until it votes",
                    format!("node {victim} is a ready learner"),
                );
                return true;
            }
            seen.node(victim).ready && seen.kind_of(victim).is_none() && seen.kind_of(victim + REJOIN_ID_STEP) == kind
        })?;
        machine.disk.disarm();
        findings.checked += 1;
        if !is_back {
            findings.violation(
                "liveness",
                world.time.now_us(),
                format!("node {victim} did not rejoin within {LIMIT:?}"),
            );
        }
        Ok(())
    }
}
