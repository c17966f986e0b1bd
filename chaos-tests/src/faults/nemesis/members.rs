//! Badly timed operator actions: membership changes, snapshots and leadership transfers.

use rand::Rng;

use super::{Condemned, MS, Nemesis, after::Watch, begin::Aim};
use crate::{
    faults::{Kind, Order},
    sim::World,
};

/// Few writes make a log that is not worth a cut.
const CUT_TIME_MAX: u64 = 12_000 * MS;
/// A smaller cluster could not spare a node.
const VOTERS_MIN: usize = 3;
const NEW_NODES: u64 = 3;
const NEW_NODES_MAX: u64 = 8;

impl Nemesis {
    pub(super) fn join(&mut self, world: &mut World) -> Option<bool> {
        let id = self.new_node(world, Kind::Join)?;
        world.operator.order(Order::Join(id));
        Some(false)
    }

    pub(super) fn remove_or_replace(&mut self, world: &mut World, aim: &Aim, kind: Kind) -> Option<bool> {
        // Until a node that had to go is replaced, nobody else can be spared.
        if self.leaves || matches!(self.condemned, Condemned::Lacks(_)) {
            return None;
        }
        let voters = aim.members.iter().filter(|id| world.observer.is_voter(**id)).count();
        let order = if kind == Kind::Remove && voters > VOTERS_MIN {
            Order::Remove(aim.victim)
        } else {
            Order::Replace { joins: self.new_node(world, kind)?, leaves: aim.victim }
        };
        self.leaves = true;
        world.operator.order(order);
        Some(false)
    }

    pub(super) fn snapshot(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        if aim.members.len() > 2 && world.random.random_bool(0.5) {
            let late = world.pick(&aim.members_but(aim.victim))?;
            self.note(world, format!("node {late} is down while the others compact their logs"));
            world.take_down(late, 2500 * MS);
        }
        for id in &aim.members {
            if world.runs(*id) {
                world.operator.order(Order::Snapshot(*id));
            }
        }
        Some(false)
    }

    /// A node misses so much that it needs a snapshot.
    pub(super) fn install(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        // One at a time: the others have to go on writing.
        let installs = |watch: &Watch| matches!(watch, Watch::CutLogs { .. } | Watch::Installed { .. });
        let under_way = self.watched.iter().any(|(_, watch)| installs(watch));
        let followers = aim.members_but(world.observer.leader());
        let late = world.pick(&followers).filter(|_| aim.members.len() > 2 && !under_way)?;
        self.note(world, format!("node {late} is down until the others have compacted their logs past it"));
        let installs = world.observer.installs(late);
        let until_us = aim.now_us + CUT_TIME_MAX;
        world.take_down(late, CUT_TIME_MAX);
        self.watched.push((aim.now_us + 1200 * MS, Watch::CutLogs { late, installs, until_us }));
        Some(false)
    }

    pub(super) fn transfer(&mut self, world: &mut World, aim: &Aim) -> Option<bool> {
        let to = if world.random.random_bool(0.5) { 0 } else { aim.victim };
        world.operator.order(Order::Transfer(to));
        Some(false)
    }

    /// A new machine for a fault: at most [`NEW_NODES`] in a run, and more for a kind that has not happened yet.
    fn new_node(&mut self, world: &mut World, kind: Kind) -> Option<u64> {
        let most = if self.tally.effects(kind) > 0 { NEW_NODES } else { NEW_NODES_MAX };
        let taken = self.next_node - (self.plan.voters + self.plan.learners + 1);
        (taken < most).then(|| self.machine(world))
    }

    /// A new machine with an empty node.
    pub(super) fn machine(&mut self, world: &mut World) -> u64 {
        let id = self.next_node;
        self.next_node += 1;
        world.add_node(id);
        id
    }
}
