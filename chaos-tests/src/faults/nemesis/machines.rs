//! Machine faults: process crashes, power loss, clock errors and disk faults.

use std::sync::atomic::Ordering::Relaxed;

use alert_raft::transport::clocks::SAMPLE_AGE_MAX;
use rand::Rng;

use super::{
    Condemned, MS, Nemesis,
    after::{Heal, Watch},
    begin::Aim,
};
use crate::sim::{World, machine::LOG};

impl Nemesis {
    pub(super) fn crash(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, short_us, .. } = *aim;
        self.note(world, format!("node {victim} is killed, for {} ms", short_us / MS));
        world.take_down(victim, short_us);
        Some(true)
    }

    pub(super) fn power_loss(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, short_us, .. } = *aim;
        self.note(world, format!("node {victim} loses power, for {} ms", short_us / MS));
        let is_lost = world.machines[&victim].disk.lose_power();
        world.take_down(victim, short_us);
        Some(is_lost)
    }

    pub(super) fn torn_write(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, now_us, .. } = *aim;
        let after = world.random.random_range(1..12);
        self.note(world, format!("node {victim} will lose power at disk change {after}"));
        let disk = &world.machines[&victim].disk;
        let losses = disk.effects().power_losses;
        disk.lose_power_after(after);
        self.watched.push((now_us + 1500 * MS, Watch::Torn { id: victim, losses }));
        Some(false)
    }

    pub(super) fn all_lose_power(&mut self, world: &mut World) -> Option<bool> {
        self.note(world, "every node loses power".into());
        let mut is_lost = false;
        for id in world.running() {
            is_lost |= world.machines[&id].disk.lose_power();
            let time = world.random.random_range(200 * MS..1200 * MS);
            world.take_down(id, time);
        }
        Some(is_lost)
    }

    pub(super) fn voted_then_power_loss(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let leader = world.observer.leader().filter(|id| aim.members.contains(id))?;
        let voter = world.pick(&aim.members_but(leader))?;
        self.note(world, format!("node {leader} is killed; node {voter} will lose power when it votes"));
        world.take_down(leader, aim.short_us);
        world.observer.look_closely(true);
        let term = world.observer.node(voter).term;
        self.watched.push((aim.now_us, Watch::Voted { id: voter, term, until_us: aim.now_us + 3000 * MS }));
        Some(false)
    }

    pub(super) fn clock_jump(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, now_us, short_us, .. } = *aim;
        // A minority of the clocks may be wrong: what a cluster does with more of them is nobody's promise.
        // A node that is gone is believed for a moment yet.
        if now_us < self.clocks_agree_us {
            return None;
        }
        let jump = world.random.random_range(-7_200_000..7_200_000);
        self.note(world, format!("the wall clock of node {victim} jumps by {jump} ms"));
        world.machines[&victim].clock_offset_ms.store(jump, Relaxed);
        self.active.push((now_us + 2 * short_us, Heal::Clock(victim)));
        self.clocks_agree_us = now_us + 2 * short_us + SAMPLE_AGE_MAX.as_micros() as u64;
        Some(true)
    }

    pub(super) fn clock_drift(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let drift = world.random.random_range(-400..=400);
        self.note(world, format!("the clocks of node {} drift by {drift} ppm", aim.victim));
        world.machines[&aim.victim].drift(drift);
        Some(true)
    }

    pub(super) fn slow_disk(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, now_us, short_us, .. } = *aim;
        let slow = world.random.random_range(20..400);
        let time = short_us / MS;
        self.note(world, format!("each disk task of node {victim} takes {slow} ms longer, for {time} ms"));
        world.machines[&victim].slow_disk_ms.store(slow, Relaxed);
        self.active.push((now_us + short_us, Heal::Disk(victim)));
        Some(true)
    }

    pub(super) fn failing_sync(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, now_us, .. } = *aim;
        self.condemn_once(victim)?;
        self.note(world, format!("fsyncs of node {victim}'s log fail from now on"));
        world.machines[&victim].disk.fail_syncs(Some(LOG.as_ref()));
        self.watched.push((now_us + 3000 * MS, Watch::MustStop { id: victim, has_failed: false }));
        Some(false)
    }

    pub(super) fn bit_rot(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, now_us, .. } = *aim;
        self.condemn_once(victim)?;
        world.take_down(victim, 200 * MS);
        let rotten = world.machines[&victim].disk.rot(LOG.as_ref());
        self.note(world, format!("a bit of node {victim}'s log flips while it is down"));
        self.watched.push((now_us + 900 * MS, Watch::Rotten { id: victim }));
        Some(rotten)
    }

    pub(super) fn wiped(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, now_us, .. } = *aim;
        self.condemn_once(victim)?;
        self.note(world, format!("node {victim} restarts with an empty disk under its old id"));
        world.take_down(victim, 300 * MS);
        world.machines[&victim].disk.wipe();
        world.observer.wiped(victim);
        self.watched.push((now_us + 3500 * MS, Watch::MustNotTakePart { id: victim }));
        Some(true)
    }

    fn condemn_once(&mut self, id: u64) -> Option<()> {
        if self.condemned != Condemned::Nobody || self.leaves {
            return None;
        }
        self.condemned = Condemned::Lacks(id);
        Some(())
    }
}
