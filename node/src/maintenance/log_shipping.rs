//! Copies committed log entries to the backup store, for point-in-time restores.
//!
//! Any node can ship, so neither an election nor a leader without a store interrupts it. The node that wrote the
//! store's position goes on, and another takes over when that position falls behind. Two writers only cause overlap.

use std::{collections::VecDeque, ops::ControlFlow, sync::Arc, time::Duration};

use alert_backup::{Error, Position, Recipients, Register, Signed, Store};
use alert_core::mutants::Mutant;
use alert_runtime::health::{Condition, Duty, Effect, Phase, Round};
use alert_storage::backup::{LogSegment, applied_checksum};
use anyhow::{Context, anyhow};
use tokio::time::{Instant, timeout};

use super::{Maintenance, destination::Destination, failures};
use crate::recovery::witness::{Comparison, Witness};

/// The time between two rounds.
pub const INTERVAL: Duration = Duration::from_millis(1500);
/// Without new entries, the position is written this often. A restore can then tell that the cluster is running.
pub const HEARTBEAT: Duration = Duration::from_millis(4500);
/// Without new entries, the position is read this often.
const IDLE_READ_INTERVAL: Duration = Duration::from_secs(30);
/// The time between two rounds until the node serves.
const STARTING_INTERVAL: Duration = Duration::from_millis(250);
/// A node takes over when the store lacks what it had applied this many rounds ago.
const TAKEOVER_ROUNDS: usize = 2;
/// A node that has purged the next entry leaves the others this many rounds to ship it.
const HOLE_ROUNDS: u32 = 4;
/// A starting node waits no longer for its store.
const WITNESS_TIMEOUT: Duration = Duration::from_secs(5);
/// A round that takes longer counts as a failure, but goes on: an abandoned one would leave its thread behind.
const SLOW_AFTER: Duration = Duration::from_secs(90);

pub struct Shipper {
    node: Arc<Maintenance>,
    destination: Arc<Destination>,
    is_rolled_back: bool,
    recipients: Recipients,
    /// The applied index in the last rounds.
    seen: VecDeque<u64>,
    /// By its epoch.
    register: (u64, Register),
    /// The position after the last complete round.
    known: Option<Position>,
    read_at: Instant,
    /// The last `written_ms` that was read or written, and when it was new.
    beat: (u64, Instant),
    /// A write of the position has failed. Until one succeeds, more segments would only be uploaded again.
    owes_position: bool,
    rounds_at_hole: u32,
    /// False at the start and after a failure, when another epoch may have begun unseen.
    has_checked_epochs: bool,
}

impl Duty<()> for Shipper {
    async fn round(&mut self, (): &()) -> Round {
        let (node, begun) = (self.node.clone(), Instant::now());
        let (health, witness) = (&node.health, Witness(&node.node));
        if self.is_rolled_back {
            if !health.is_raised(Condition::RolledBack) {
                witness.fence_rolled_back().await;
            }
            return Some(INTERVAL);
        }
        // A failing store stops no member. Only an empty node keeps waiting for it.
        let serve_unchecked = || {
            if node.has_state() {
                health.clear(Condition::StoreUnchecked);
            }
        };
        let mut round = Box::pin(self.compare_and_ship(health.stopping(Phase::Shipping).is_cancelled()));
        let outcome = loop {
            match timeout(WITNESS_TIMEOUT, &mut round).await {
                Ok(outcome) => break outcome,
                Err(_) if begun.elapsed() < SLOW_AFTER => {}
                Err(_) => node
                    .report_failure(Condition::ShippingFailed, &anyhow!("the store is too slow, or does not respond")),
            }
            serve_unchecked();
        };
        drop(round);
        self.has_checked_epochs &= outcome.is_ok() && begun.elapsed() < SLOW_AFTER;
        let outcome = outcome.inspect_err(|error| {
            serve_unchecked();
            node.report_failure(Condition::ShippingFailed, error);
        });
        self.is_rolled_back = outcome.ok()?.is_break();
        node.report_success(Condition::ShippingFailed);
        if self.is_rolled_back {
            witness.fence_rolled_back().await;
        }
        let interval = if health.is_raised(Condition::StoreUnchecked) { STARTING_INTERVAL } else { INTERVAL };
        Some(interval.saturating_sub(begun.elapsed()))
    }
}

impl Shipper {
    pub fn new(node: Arc<Maintenance>, destination: Arc<Destination>, recipients: Recipients) -> Self {
        failures("log").increment(0);
        let is_rolled_back = Witness(&node.node).was_rolled_back();
        Self {
            node,
            destination,
            is_rolled_back,
            recipients,
            seen: VecDeque::new(),
            register: (0, Position::register(0)),
            known: None,
            read_at: Instant::now(),
            beat: (0, Instant::now()),
            owes_position: false,
            rounds_at_hole: 0,
            has_checked_epochs: false,
        }
    }

    /// Breaks if the store proves that the cluster was rolled back.
    async fn compare_and_ship(&mut self, is_last: bool) -> anyhow::Result<ControlFlow<()>> {
        const NEXT: anyhow::Result<ControlFlow<()>> = Ok(ControlFlow::Continue(()));
        let node = &self.node.clone();
        let (health, witness) = (&node.health, Witness(&node.node));
        if !node.has_state() {
            witness.guard_formation(self.destination.is_used().await?);
            return NEXT;
        }
        if node.gate.is_closed() {
            health.clear(Condition::StoreUnchecked);
            return NEXT;
        }
        let Some(store) = self.destination.for_backups(node).await? else { return NEXT };
        let epoch = node.storage.state.epoch();
        if self.register.0 != epoch {
            (self.register, self.known) = ((epoch, Position::register(epoch)), None);
        }
        let mut stored = self.known.take().filter(|it| !is_last && self.is_idle(it));
        let is_read = stored.is_none();
        if is_read {
            self.read_at = Instant::now();
            stored = match self.register.1.read(&store).await {
                Err(Error::Corrupt(_) | Error::Cold(_)) => None,
                stored => stored?,
            };
        }
        let asked_ms = node.host.clock.wall_ms();
        let confirmed = node.read_index().await;
        if let Some(position) = &stored {
            match witness.compare(position, confirmed).await? {
                Comparison::Agrees => {}
                _ if Mutant::WitnessIgnored.is_planted() => {}
                Comparison::Undecided => return NEXT,
                Comparison::Contradicts if position.is_signed_by(&node.signing_key()) => {
                    return Ok(ControlFlow::Break(()));
                }
                // Write access to the store must not be enough to stop the cluster.
                Comparison::Contradicts => stored = None,
            }
        }
        if let Some(position) = stored.as_ref().filter(|_| !self.has_checked_epochs)
            && !witness.check_later_epochs(&store, position, &node.signing_key(), &node.outages).await?
        {
            return NEXT;
        }
        self.has_checked_epochs = true;
        health.clear(Condition::StoreUnchecked);
        if health.has(Effect::RefuseCalls) {
            // The other members ship.
            if stored.is_some() {
                node.position.send_replace(stored);
            }
            return NEXT;
        }
        let mut position = match (stored, confirmed) {
            (Some(position), _) => position,
            (None, Some(_)) => self.first_position(&store).await?,
            (None, None) => return NEXT,
        };
        if self.is_on_duty(&position, is_read) || is_last {
            let is_current = if let Some(index) = confirmed { witness.reaches(index).await } else { false };
            self.ship(&store, &mut position, is_current.then_some(asked_ms)).await?;
        }
        node.node.keep_log_after(position.last_index);
        self.known = Some(position.clone());
        if confirmed.is_some_and(|index| index <= position.last_index) {
            position.complete_ms = asked_ms;
        }
        node.position.send_replace(Some(position));
        NEXT
    }

    /// The log continues the epoch's newest backup, or else begins now.
    async fn first_position(&self, store: &Store) -> anyhow::Result<Position> {
        let (epoch, applied) = (self.node.storage.state.epoch(), self.node.applied_index());
        let backup = store.catalogue().await?.backups.into_iter().rfind(|index| index.epoch == epoch);
        let last_index = backup.map_or(applied, |index| index.log_index.min(applied));
        let (node_id, began_ms) = (self.node.config.node.id, self.node.host.clock.wall_ms());
        Ok(Position { epoch, began_ms, node_id, base_index: last_index, last_index, ..Position::default() })
    }

    /// True if reading the position again could change nothing: it has every entry, and its writer was alive.
    fn is_idle(&self, position: &Position) -> bool {
        let is_own = position.node_id == self.node.config.node.id;
        let applied = if is_own { self.node.applied_index() } else { self.seen.back().copied().unwrap_or(0) };
        let age = Duration::from_millis(self.node.host.clock.wall_ms().saturating_sub(position.written_ms));
        self.has_checked_epochs
            && (is_own || self.node.node.peers().reachable(position.node_id))
            && applied <= position.last_index
            && self.read_at.elapsed() < IDLE_READ_INTERVAL
            && age < self.read_at.elapsed() + HEARTBEAT + INTERVAL
    }

    fn is_on_duty(&mut self, position: &Position, is_read: bool) -> bool {
        self.seen.push_back(self.node.applied_index());
        let earlier = if self.seen.len() > TAKEOVER_ROUNDS { self.seen.pop_front() } else { None };
        if self.beat.0 != position.written_ms {
            self.beat = (position.written_ms, Instant::now());
        }
        let silence_max = if self.node.node.peers().reachable(position.node_id) { HEARTBEAT } else { Duration::ZERO };
        position.node_id == self.node.config.node.id
            || earlier.is_some_and(|applied| position.last_index < applied)
            || is_read && self.beat.1.elapsed() > silence_max + INTERVAL / 2
    }

    /// Ships what this node has applied. That includes every write acknowledged before `complete_ms`.
    async fn ship(&mut self, store: &Store, position: &mut Position, complete_ms: Option<u64>) -> anyhow::Result<()> {
        let (node, view) = (&self.node, self.node.storage.state.read()?);
        let applied = view.position().applied_index().context("the state is empty")?;
        let is_recent = position.written_ms > 0
            && position.node_id == node.config.node.id
            && self.beat.1.elapsed() < HEARTBEAT - INTERVAL / 2
            && !node.health.stopping(Phase::Shipping).is_cancelled();
        if (complete_ms.is_none() || is_recent) && position.last_index >= applied
            || node.health.has(Effect::RefuseCalls)
        {
            return Ok(());
        }
        let membership = node.storage.state.raft_meta().membership;
        position.members = membership.nodes().map(|(id, member)| (*id, member.raft_address.clone())).collect();
        loop {
            if position.last_index < applied && !self.owes_position {
                match LogSegment::read(&node.storage.log, &view, position.last_index, position.revision).await? {
                    Some(segment) => {
                        let keys = (self.recipients.clone(), node.signing_key());
                        let stored = store.put_segment(position.epoch, segment.indexes(), segment.encode(), keys).await;
                        if !Mutant::ShippingIgnoresFailure.is_planted() {
                            stored?;
                        }
                        (position.last_index, position.revision) = (*segment.indexes().end(), view.meta().revision);
                    }
                    None if self.rounds_at_hole < HOLE_ROUNDS => {
                        self.rounds_at_hole += 1;
                        return Ok(());
                    }
                    // The schedule sees the new base, and takes a backup.
                    None => (position.base_index, position.last_index) = (applied, applied),
                }
            }
            self.rounds_at_hole = 0;
            let is_done = position.last_index >= applied;
            position.complete_ms = complete_ms.filter(|_| is_done).unwrap_or(position.complete_ms);
            position.last_checksum = applied_checksum(&node.storage.log, &view, position.last_index).await?;
            (position.node_id, position.written_ms) = (node.config.node.id, node.host.clock.wall_ms());
            let (register, signed) = (&mut self.register.1, position.clone().signed(&node.signing_key()));
            self.owes_position = true;
            register.write(store, &signed).await?;
            (self.owes_position, self.beat) = (false, (position.written_ms, Instant::now()));
            if is_done {
                return Ok(());
            }
        }
    }
}
