//! The counterpart of `mistake`: the operator stops a cluster and restores it on purpose, and the old machines reboot.

use std::{cell::Cell, rc::Rc, sync::Arc, time::Duration};

use alert_client::pb;
use alert_synth::plain;
use rand::Rng;

use super::{
    World,
    machine::Machine,
    net::{CLIENT_PORT, RAFT_PORT, address, node_name},
    process::{self, Surroundings},
    restores::{Before, search},
};
use crate::{clients::Task, faults::Plan, validate::Findings};

const RULE: &str = "a reboot does not overturn a deliberate restore";
const NODES: [u64; 3] = [1, 2, 3];
const SECOND: Duration = Duration::from_secs(1);

async fn run_node(machine: Arc<Machine>, around: Surroundings, before: Before, has_store: bool) -> turmoil::Result {
    let mut node = process::blueprint(&machine, &around);
    (node.raft.has_backup_store, node.raft.has_audit_store) = (has_store, has_store);
    node.raft.cluster.initial_members = NODES.map(|id| address(id, RAFT_PORT)).into();
    before.prepare(&mut node).await?;
    let assembly =
        if has_store { process::open(node, None, &around).await? } else { process::open_plain(node).await? };
    process::serve(&assembly, &node_name(machine.id), &around.directory).await?;
    Err(assembly.failed().await.to_string().into())
}

fn put(world: &mut World, nodes: &[u64], number: u64) -> Result<(), String> {
    let request = pb::CreateRequest::new(plain::person(number, format!("R-{number}")));
    world.call(Task::Write.caller("owner"), nodes, async move |api| {
        api.with_deadline(50 * SECOND).create(request).await.map(drop)
    })
}

/// Whether the node finds an alert.
fn finds(world: &mut World, node: u64, number: u64) -> Result<bool, String> {
    world.call(Task::Write.caller("owner"), &[node], async move |api| {
        Ok(search(&api.at_node(address(node, CLIENT_PORT)).with_deadline(SECOND), number)
            .await?
            .iter()
            .any(|it| !it.candidates.is_empty()))
    })
}

fn run(world: &mut World, has_store: bool) -> Result<(), String> {
    let next = Rc::new(Cell::new(Before::Nothing));
    for id in NODES {
        let (machine, around, next) =
            (Machine::new(id, world.random.random(), world.time.clone()), world.around.clone(), next.clone());
        world.sim.host(node_name(id), move || {
            run_node(machine.clone(), around.clone(), if id == 1 { next.get() } else { Before::Nothing }, has_store)
        });
        world.directory.add_node(id, world.sim.lookup(node_name(id)));
    }
    let pause = |world: &mut World, least: u32| {
        let time = least * SECOND + Duration::from_millis(world.random.random_range(0..2000));
        world.step_until(time, |_| false).map(drop)
    };
    put(world, &NODES, 1)?;
    pause(world, 2)?;
    next.set(Before::Backup);
    world.sim.bounce(node_name(1));
    put(world, &NODES, 2)?;
    pause(world, 2)?;
    NODES.into_iter().for_each(|id| world.sim.crash(node_name(id)));
    pause(world, 1)?;
    next.set(Before::Restore);
    world.sim.bounce(node_name(1));
    put(world, &[1], 3)?;
    pause(world, 1)?;
    for _ in 0..2 {
        for id in [2, 3] {
            world.sim.bounce(node_name(id));
            pause(world, 0)?;
        }
        // A notice that was sent to a stopped machine times out first.
        pause(world, 7)?;
        let found = [finds(world, 2, 2), finds(world, 3, 2), finds(world, 1, 3)];
        if !matches!(found, [Err(_), Err(_), Ok(true)]) {
            return Err(format!("only the restored node must serve, but the old two and it find {found:?}"));
        }
    }
    Ok(())
}

pub fn check(seed: u64, plan: &Plan, findings: &mut Findings) {
    let mut world = World::new(seed, plan);
    findings.checked += 1;
    if let Err(what) = run(&mut world, seed.is_multiple_of(2)) {
        findings.violation(RULE, world.time.now_us(), what);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_old_machines_are_fenced_with_and_without_a_backup_store() {
        for seed in 0..2 {
            let mut findings = Findings::default();
            check(seed, &Plan::of(seed), &mut findings);
            assert!(findings.violations.is_empty(), "seed {seed}: {:?}", findings.violations);
        }
    }
}
