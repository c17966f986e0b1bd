//! Requests a leadership transfer to a lagging node, with no other fault active. The leader must refuse and keep
//! serving. If it began the transfer, it would accept no writes until another node was elected.

use std::{sync::atomic::Ordering::Relaxed, time::Duration};

use super::World;
use crate::{faults::Order, validate::Findings};

/// Longer than the leader waits for a candidate.
const STALL_MS: u64 = 4000;
/// The leader waits longer for a candidate whose disk has been slow for longer.
const LAG: Duration = Duration::from_millis(700);
/// Acknowledged writes that the candidate lacks.
const LACKS: usize = 2;
const TRIES: u32 = 8;
/// The leader has led for so long.
const PEACE: Duration = Duration::from_millis(500);

/// Tries it until it comes about; inconclusive when it never does. `voters` run, and know the leader.
pub fn to_a_laggard(world: &mut World, voters: &[u64], findings: &mut Findings) -> Result<(), String> {
    for _ in 0..TRIES {
        // Orders of before may still move the leadership.
        world.step_until(Duration::from_secs(5), |world| world.observer.leader().is_some())?;
        let Some(leader) = world.observer.leader() else { continue };
        let term = world.observer.node(leader).term;
        let leads =
            move |world: &World| world.observer.leader() == Some(leader) && world.observer.node(leader).term == term;
        if world.step_until(PEACE, |world| !leads(world))? {
            continue;
        }
        let others: Vec<u64> = voters.iter().copied().filter(|id| *id != leader).collect();
        // Without the candidate the rest must still be able to commit.
        let Some(candidate) = world.pick(&others).filter(|_| others.len() >= 2) else { return Ok(()) };
        world
            .timeline
            .note("handover", format!("node {candidate} is the transfer target, but its disk stores nothing"));
        // It still answers pings, so only its log position speaks against it.
        world.machines[&candidate].slow_disk_ms.store(STALL_MS, Relaxed);
        let cut_us = world.time.now_us();
        let lags = world.step_until(LAG, |world| written_since(world, cut_us) >= LACKS)?;
        let mut done = None;
        let tried = lags && leads(world);
        if tried {
            world.operator.order(Order::Transfer(candidate));
            world.step_until(Duration::from_secs(6), |world| {
                done = done.or(world.operator.done().pop().map(|(_, done)| done));
                done.is_some()
            })?;
        }
        let still_leads = leads(world);
        world.machines[&candidate].slow_disk_ms.store(0, Relaxed);
        world.step_until(Duration::from_millis(STALL_MS), |_| false)?;
        if tried {
            findings.checked += 1;
            if done != Some(false) || !still_leads {
                let answer = if done == Some(true) { "was reported as complete" } else { "was started" };
                let what =
                    format!("the transfer from node {leader} to node {candidate}, which lacks entries, {answer}");
                findings.violation("leadership is transferred only to an up-to-date node", world.time.now_us(), what);
            }
            return Ok(());
        }
        world.step_until(Duration::from_secs(2), |_| false)?;
    }
    findings.inconclusive.push("no node lagged enough to test a leadership transfer".into());
    Ok(())
}

/// Writes that were called and acknowledged since: whoever was cut off then has none of them.
pub(super) fn written_since(world: &World, moment_us: u64) -> usize {
    let history = world.recorder.history();
    history.operations.iter().filter(|write| write.is_acknowledged() && write.called_us > moment_us).count()
}
