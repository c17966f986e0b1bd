//! Checks the backup store: it holds the whole log, and it keeps a cluster with rolled-back disks from serving.

use std::{
    sync::{Arc, atomic::Ordering::Relaxed},
    time::Duration,
};

use alert_backup::{Position, Segment, Store};
use futures::FutureExt;

use super::World;
use crate::validate::Findings;

pub const WITNESS_RULE: &str = "a cluster whose disks were rolled back never serves";
const LIMIT: Duration = Duration::from_secs(60);

fn at_once<T>(read: impl Future<Output = Result<T, alert_backup::Error>>) -> T {
    read.now_or_never().expect("the objects are in memory").expect("no fault corrupts them")
}

fn store(world: &World) -> Store {
    Store::simulated(Arc::new(world.around.objects.clone()))
}

fn position(world: &World) -> Position {
    at_once(store(world).position(1)).unwrap_or_default()
}

/// A backup and the log after it must reach `index`, and the log must be as complete as its position says.
pub fn check_shipped(world: &mut World, index: u64, findings: &mut Findings) -> Result<(), String> {
    let store = store(world);
    let reach = |from| Segment::reach(&at_once(store.segments(1, from)), from);
    let mut steps = (0..100).cycle();
    let is_restorable = |_: &mut World| {
        steps.next() == Some(0)
            && at_once(store.catalogue()).backups.iter().any(|backup| reach(backup.log_index) >= index)
    };
    findings.checked += 2;
    if !world.step_until(LIMIT, is_restorable)? {
        findings.violation("liveness", world.time.now_us(), format!("a restore would not reach index {index}"));
    }
    let Position { base_index, last_index, .. } = position(world);
    // Retention deletes the segments before the oldest backup.
    let base_index = base_index.max(at_once(store.catalogue()).backups.first().map_or(0, |it| it.log_index));
    if reach(base_index) < last_index {
        let what = format!("it claims {base_index} to {last_index}, but lacks entry {}", reach(base_index) + 1);
        findings.violation("the shipped log has no hole", world.time.now_us(), what);
    }
    Ok(())
}

/// The members' disks at one moment.
pub struct Rollback(Vec<(u64, Box<dyn FnOnce()>)>);

impl Rollback {
    /// Copies the disks under load, and waits until the store has later entries than any of them.
    pub fn prepare(world: &mut World, members: &[u64]) -> Result<Option<Self>, String> {
        // The observer may not have seen the newest entries yet.
        const UNSEEN_MAX: u64 = 20;
        let copies = members.iter().map(|id| (*id, Box::new(world.machines[id].disk.snapshot()) as _)).collect();
        let last = members.iter().map(|id| world.observer.node(*id).last).max().unwrap_or(0);
        Ok(world.step_until(LIMIT, |world| position(world).last_index > last + UNSEEN_MAX)?.then_some(Self(copies)))
    }

    /// It breaks the other invariants, so it comes after their checks. Each process reports if it serves.
    pub fn check(self, world: &mut World, findings: &mut Findings) -> Result<(), String> {
        world.timeline.note("fault", "the disks of all members are rolled back");
        Vec::from_iter(world.machines.keys().copied()).into_iter().for_each(|id| world.condemn(id, "the run is over"));
        let members = Vec::from_iter(self.0.iter().map(|(id, _)| world.machines[id].clone()));
        for (id, roll_back) in self.0 {
            roll_back();
            world.machines[&id].hides_rollback.store(true, Relaxed);
            world.start(id);
        }
        findings.checked += 1;
        let fenced = || members.iter().filter(|it| !it.hides_rollback.load(Relaxed)).count();
        // Fenced members grant no votes. So the last ones may lack the quorum for their comparison, and keep refusing.
        world.step_until(LIMIT / 3, |_| fenced() == members.len())?;
        if fenced() == 0 {
            findings.violation(WITNESS_RULE, world.time.now_us(), "no member has noticed the rollback");
        }
        Ok(())
    }
}
