//! Network faults: lost and delayed messages.

use std::{collections::BTreeSet, sync::atomic::Ordering::Relaxed, time::Duration};

use rand::{Rng, seq::SliceRandom};

use super::{
    MS, Nemesis,
    after::{Heal, Watch},
    begin::Aim,
};
use crate::sim::{World, net::node_name};

/// Of a lossy link nothing arrives at first, for so long.
const SURELY_LOST: u64 = 50 * MS;

impl Nemesis {
    pub(super) fn cut_off(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, short_us, .. } = *aim;
        let clients_too = world.random.random_bool(0.3);
        let all = ways_of(world, victim, clients_too);
        let ways = take(world, all)?;
        self.note(world, format!("node {victim} is partitioned, for {} ms", short_us / MS));
        self.cut(world, aim, ways)
    }

    pub(super) fn partial(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, short_us, .. } = *aim;
        let other = world.pick(&aim.members_but(victim))?;
        let ways = take(world, vec![(node_name(victim), node_name(other))])?;
        self.note(world, format!("nodes {victim} and {other} cannot reach each other, for {} ms", short_us / MS));
        self.cut(world, aim, ways)
    }

    fn cut(&mut self, world: &mut World, aim: &Aim, ways: Vec<(String, String)>) -> Option<bool> {
        for (a, b) in &ways {
            world.sim.partition(a.as_str(), b.as_str());
            world.note_cut(a, b);
        }
        self.active.push((aim.now_us + aim.short_us, Heal::Cut(ways)));
        Some(true)
    }

    pub(super) fn one_way(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, now_us, short_us, .. } = *aim;
        let inward = world.random.random_bool(0.5);
        let all = world.random.random_bool(0.5);
        let mut ways = ways_of(world, victim, false);
        if !all {
            ways.shuffle(&mut world.random);
            ways.truncate(1);
        }
        let ways = take(world, ways)?;
        let words = if inward { "cannot receive from" } else { "cannot send to" };
        self.note(world, format!("node {victim} {words} {} others, for {} ms", ways.len(), short_us / MS));
        for (own, other) in &ways {
            let (from, to) = if inward { (other, own) } else { (own, other) };
            world.sim.partition_oneway(from.as_str(), to.as_str());
            world.note_cut(from, to);
        }
        self.active.push((now_us + short_us, Heal::Cut(ways)));
        Some(true)
    }

    pub(super) fn delay(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, now_us, short_us, .. } = *aim;
        let most = world.random.random_range(60..500);
        // Half of the time clients reach the node as fast as ever: they see how old its state is.
        let clients_too = !world.random.random_bool(0.5);
        let all = ways_of(world, victim, clients_too);
        let ways = take(world, all)?;
        self.note(world, format!("messages of node {victim} take up to {most} ms, for {} ms", short_us / MS));
        for (a, b) in &ways {
            world.sim.set_link_max_message_latency(a.as_str(), b.as_str(), Duration::from_millis(most));
        }
        let until_us = now_us + short_us;
        self.watched.push((now_us, Watch::Delayed { ways: ways.clone(), before: BTreeSet::new(), until_us }));
        self.active.push((until_us, Heal::Slow(ways)));
        Some(false)
    }

    pub(super) fn loss(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, now_us, short_us, .. } = *aim;
        let all = ways_of(world, victim, true);
        let ways = take(world, all)?;
        self.note(world, format!("messages of node {victim} are dropped intermittently, for {} ms", short_us / MS));
        for (a, b) in &ways {
            world.sim.hold(a.as_str(), b.as_str());
            world.sim.set_link_fail_rate(a.as_str(), b.as_str(), 0.01);
        }
        // Nobody tells what chance loses. The first messages are lost for certain.
        self.active.push((now_us + SURELY_LOST, Heal::Held(ways.clone())));
        self.active.push((now_us + short_us, Heal::Lossy(ways)));
        Some(false)
    }

    /// A process that hangs neither hears nor says anything.
    pub(super) fn pause(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let Aim { victim, now_us, short_us, .. } = *aim;
        let all = ways_of(world, victim, true);
        let ways = take(world, all)?;
        self.note(world, format!("node {victim} hangs for {} ms", short_us / MS));
        for (a, b) in &ways {
            world.sim.hold(a.as_str(), b.as_str());
        }
        world.machines[&victim].paused.store(true, Relaxed);
        self.active.push((now_us + short_us, Heal::Hang(victim, ways)));
        Some(true)
    }
}

/// From a node to every other, and to the clients if these are meant too.
fn ways_of(world: &World, id: u64, clients_too: bool) -> Vec<(String, String)> {
    let name = node_name(id);
    let others = world.others(&name).into_iter().filter(|other| clients_too || other.starts_with("node-"));
    others.map(|other| (name.clone(), other)).collect()
}

/// Those of the ways that no other fault has.
fn take(world: &mut World, mut ways: Vec<(String, String)>) -> Option<Vec<(String, String)>> {
    ways.retain(|(a, b)| world.take_way(a, b));
    if ways.is_empty() { None } else { Some(ways) }
}
