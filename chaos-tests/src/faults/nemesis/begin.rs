//! Selects the target of a fault and starts the fault.

use rand::Rng;

use super::{MS, Nemesis};
use crate::{faults::Kind, sim::World};

/// What every fault may go by.
pub(super) struct Aim {
    pub victim: u64,
    /// Members that run.
    pub members: Vec<u64>,
    pub now_us: u64,
    /// How long a fault lasts that heals by itself.
    pub short_us: u64,
}

impl Aim {
    pub fn members_but(&self, one: impl Into<Option<u64>>) -> Vec<u64> {
        let one = one.into();
        self.members.iter().copied().filter(|id| Some(*id) != one).collect()
    }
}

impl Nemesis {
    /// Begins a fault. `Some(true)`: it took effect; `Some(false)`: nothing came of it, or that shows later; `None`: it was
    /// not possible now. The functions of the kinds say the same.
    pub(super) fn begin(&mut self, world: &mut World, kind: Kind) -> Option<bool> {
        let mut members = world.running();
        members.retain(|id| world.recorder.nodes().contains(id));
        // Half of the time it is the leader that is hit.
        let leader = world.observer.leader().filter(|id| members.contains(id));
        let victim = match leader {
            Some(leader) if world.random.random_bool(0.4) => leader,
            _ => world.pick(&members)?,
        };
        let short_us = world.random.random_range(300 * MS..2500 * MS);
        let aim = Aim { victim, members, now_us: world.time.now_us(), short_us };
        match kind {
            Kind::Crash => self.crash(world, &aim),
            Kind::PowerLoss => self.power_loss(world, &aim),
            Kind::TornWrite => self.torn_write(world, &aim),
            Kind::AllLosePower => self.all_lose_power(world),
            Kind::VotedThenPowerLoss => self.voted_then_power_loss(world, &aim),
            Kind::ClockJump => self.clock_jump(world, &aim),
            Kind::ClockDrift => self.clock_drift(world, &aim),
            Kind::SlowDisk => self.slow_disk(world, &aim),
            Kind::FailingSync => self.failing_sync(world, &aim),
            Kind::BitRot => self.bit_rot(world, &aim),
            Kind::Wiped => self.wiped(world, &aim),
            Kind::CutOff => self.cut_off(world, &aim),
            Kind::OneWay => self.one_way(world, &aim),
            Kind::Partial => self.partial(world, &aim),
            Kind::Delay => self.delay(world, &aim),
            Kind::Loss => self.loss(world, &aim),
            Kind::Pause => self.pause(world, &aim),
            Kind::Join => self.join(world),
            Kind::Remove | Kind::Replace => self.remove_or_replace(world, &aim, kind),
            Kind::Snapshot => self.snapshot(world, &aim),
            Kind::Install => self.install(world, &aim),
            Kind::Transfer => self.transfer(world, &aim),
            // The clients' own.
            Kind::HangUp | Kind::Repeat => None,
        }
    }
}
