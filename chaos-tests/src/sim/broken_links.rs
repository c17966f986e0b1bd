//! Links that are broken while every node is healthy, with no other fault active. Service must return, and stay.

use std::time::Duration;

use rand::{SeedableRng, rngs::SmallRng};

use super::{
    World,
    handover::written_since,
    lasting::{SETTLE, settled_leader},
    net::node_name,
};
use crate::validate::Findings;

/// Service must return within this time.
const RETURN: Duration = Duration::from_secs(10);
/// Longer than it takes to notice a broken link and to move leadership.
const STEADY: Duration = Duration::from_secs(7);
/// A leader that has stepped down leaves an election to the others for at least this long.
const STAYS_OUT: Duration = Duration::from_millis(2500);
/// Heartbeats and pings are smaller, and most entries are larger.
const PACKET_BYTES_MAX: usize = 700;
const VPN_BYTES_MAX: usize = 1300;

/// A fault of links.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BrokenLinks {
    /// Each link between the leader and two other voters is cut in turn.
    EachPair,
    /// The leader's large messages are dropped.
    LargeMessages,
    /// Large packets to the leader are dropped. Small segments pass.
    LargeMessagesToLeader,
    /// The link between the leader and one other voter loses a quarter of its packets.
    Loss,
}

impl BrokenLinks {
    pub const ALL: [Self; 4] = [Self::EachPair, Self::LargeMessages, Self::LargeMessagesToLeader, Self::Loss];

    /// The `members` are healthy and under load. At least three of them are `voters`.
    pub(super) fn check(
        self,
        world: &mut World,
        members: &[u64],
        voters: &[u64],
        findings: &mut Findings,
    ) -> Result<(), String> {
        let leader = settled_leader(world, members)?;
        let mut check = Check { world, members, findings };
        let others = Vec::from_iter(voters.iter().copied().filter(|id| *id != leader));
        let directory = check.world.directory.clone();
        match self {
            Self::EachPair => [(leader, others[0]), (leader, others[1]), (others[0], others[1])]
                .into_iter()
                .try_for_each(|(a, b)| check.cut(a, b)),
            Self::LargeMessages => check.drop_large_messages(leader),
            Self::LargeMessagesToLeader => {
                check.expect_transfer(&format!("large packets to leader {leader} are dropped"), &[leader], |is_on| {
                    members
                        .iter()
                        .for_each(|from| directory.limit_packets(*from, leader, is_on.then_some(VPN_BYTES_MAX)));
                })
            }
            Self::Loss => {
                let ends @ [a, b] = [leader, others[0]];
                let mut chance = SmallRng::from_rng(&mut check.world.random);
                check.expect_transfer(&format!("the link between nodes {a} and {b} loses packets"), &ends, |is_on| {
                    [(a, b), (b, a)]
                        .into_iter()
                        .for_each(|(from, to)| directory.lose_packets(from, to, 25 * u32::from(is_on), &mut chance));
                })
            }
        }
    }
}

struct Check<'a> {
    world: &'a mut World,
    members: &'a [u64],
    findings: &'a mut Findings,
}

impl Check<'_> {
    fn cut(&mut self, a: u64, b: u64) -> Result<(), String> {
        let fault = format!("the link between nodes {a} and {b} is cut");
        self.set_cut(a, b, true);
        self.expect_service(&fault)?;
        self.set_cut(a, b, false);
        self.world.step_until(SETTLE, |_| false).map(drop)
    }

    fn drop_large_messages(&mut self, leader: u64) -> Result<(), String> {
        let fault = format!("the large messages of leader {leader} are dropped");
        self.limit_packets(leader, Some(PACKET_BYTES_MAX));
        self.expect_service(&fault)?;
        if let Some(successor) = self.world.observer.leader().filter(|id| *id != leader) {
            self.world.timeline.note("fault", format!("its successor, node {successor}, is cut off"));
            self.members.iter().for_each(|other| self.set_cut(successor, *other, true));
            let is_back = self.world.step_until(STAYS_OUT, |world| world.observer.leader() == Some(leader))?;
            self.expect(!is_back, format!("{fault}, but it won the next election"));
            self.members.iter().for_each(|other| self.set_cut(successor, *other, false));
        }
        self.limit_packets(leader, None);
        self.world.step_until(SETTLE, |_| false).map(drop)
    }

    /// While `set_fault` has it on, leadership must leave the `unfit` nodes.
    fn expect_transfer(&mut self, fault: &str, unfit: &[u64], mut set_fault: impl FnMut(bool)) -> Result<(), String> {
        set_fault(true);
        let has_left =
            self.world.step_until(RETURN, |world| world.observer.leader().is_some_and(|id| !unfit.contains(&id)))?;
        self.expect(has_left, format!("{fault}, and leadership has not left within {RETURN:?}"));
        self.expect_service(fault)?;
        set_fault(false);
        self.world.step_until(SETTLE, |_| false).map(drop)
    }

    /// Writes go on, every member applies them, and leadership then stays where it is.
    fn expect_service(&mut self, fault: &str) -> Result<(), String> {
        self.world.timeline.note("fault", fault);
        // Messages that were under way have arrived by then.
        let margin = Duration::from_millis(500);
        self.world.step_until(margin, |_| false)?;
        let (members, since_us) = (self.members, self.world.time.now_us());
        let last = members.iter().map(|id| self.world.observer.node(*id).applied).max().unwrap_or(0);
        let is_back = self.world.step_until(RETURN - margin, |world| {
            members.iter().all(|id| world.observer.node(*id).applied > last + 10) && written_since(world, since_us) >= 5
        })?;
        self.expect(is_back, format!("{fault}, and not every node applied new writes within {RETURN:?}"));
        let terms = self.world.observer.terms();
        let has_moved = self.world.step_until(STEADY, |world| world.observer.terms() != terms)?;
        self.expect(!has_moved, format!("{fault}, and leadership changed again after service had returned"));
        Ok(())
    }

    fn expect(&mut self, holds: bool, otherwise: String) {
        self.findings.checked += 1;
        if !holds {
            self.findings.violation("availability", self.world.time.now_us(), otherwise);
        }
    }

    fn limit_packets(&self, from: u64, bytes_max: Option<usize>) {
        self.members.iter().for_each(|to| self.world.directory.limit_packets(from, *to, bytes_max));
    }

    fn set_cut(&mut self, a: u64, b: u64, is_cut: bool) {
        let (world, [a, b]) = (&mut *self.world, [a, b].map(node_name));
        if a != b && is_cut {
            world.sim.partition(a.as_str(), b.as_str());
            world.note_cut(&a, &b);
        } else if a != b {
            world.sim.repair(a.as_str(), b.as_str());
            world.free_way(&a, &b);
        }
    }
}
