//! Copies committed log entries to the backup store, for point-in-time restores.
//!
//! Any node can ship, so neither an election nor a leader without a store interrupts it. The node that wrote the
//! store's position goes on, and another takes over when that position falls behind. Two writers only cause overlap.

use std::{collections::VecDeque, ops::ControlFlow, sync::Arc, time::Duration};

use alert_backup::{Error, Position, Recipients, Signed, Store};
use anyhow::{Context, anyhow};
use tokio::time::{Instant, sleep_until, timeout};

use super::{Maintenance, destination::Destination, failures, witness::Comparison};
use crate::{
    raft::fence::Fence,
    storage::backup::{LogSegment, entry_checksum},
};

/// The time between two rounds.
pub const INTERVAL: Duration = Duration::from_millis(1500);
/// The same until the node serves.
const STARTING_INTERVAL: Duration = Duration::from_millis(250);
/// A node takes over when the store lacks what it had applied this many rounds ago, or has not changed since.
const TAKEOVER_ROUNDS: usize = 2;
/// A node that has purged the next entry leaves the others this many rounds to ship it.
const HOLE_ROUNDS: u32 = 4;
/// A starting node waits no longer for its store.
const WITNESS_TIMEOUT: Duration = Duration::from_secs(5);
/// A round that takes longer counts as a failure. The next one continues after its last segment.
const ROUND_TIMEOUT: Duration = Duration::from_secs(90);

struct Shipper<'a> {
    node: &'a Maintenance,
    destination: &'a Destination,
    recipients: Recipients,
    /// The applied index and the store's `written_ms` in the last rounds.
    seen: VecDeque<(u64, u64)>,
    rounds_at_hole: u32,
    /// False at the start and after a failure, when another epoch may have begun unseen.
    has_checked_epochs: bool,
}

/// Runs until the node stops, and ships once more then.
pub async fn run(node: Arc<Maintenance>, destination: Arc<Destination>, recipients: Recipients) {
    if node.was_rolled_back() {
        return node.fence_rolled_back().await;
    }
    let mut shipper = Shipper {
        node: &node,
        destination: &destination,
        recipients,
        seen: VecDeque::new(),
        rounds_at_hole: 0,
        has_checked_epochs: false,
    };
    let (failures, fences) = (failures("log"), node.node.fences());
    // A failing store stops no member. Only an empty node keeps waiting for it.
    let serve_unchecked = || {
        if node.has_state() {
            fences.set(Fence::Store, None);
        }
    };
    loop {
        let (is_last, begun) = (node.stopping.is_cancelled(), Instant::now());
        let mut round = Box::pin(timeout(ROUND_TIMEOUT, shipper.round(is_last)));
        let outcome = loop {
            match timeout(WITNESS_TIMEOUT, &mut round).await {
                Ok(outcome) => {
                    break outcome.unwrap_or_else(|_| Err(anyhow!("the store is too slow, or does not respond")));
                }
                Err(_) => serve_unchecked(),
            }
        };
        drop(round);
        node.report("log shipping", outcome.as_ref().err());
        let interval = match outcome {
            Ok(ControlFlow::Break(())) => return node.fence_rolled_back().await,
            Ok(_) if fences.has(Fence::Store) => STARTING_INTERVAL,
            Ok(_) => INTERVAL,
            Err(error) => {
                serve_unchecked();
                shipper.has_checked_epochs = false;
                failures.increment(1);
                tracing::error!(error = format!("{error:#}"), "failed to ship the Raft log to the backup store");
                INTERVAL
            }
        };
        if is_last {
            return;
        }
        node.stopping.run_until_cancelled(sleep_until(begun + interval)).await;
    }
}

impl Shipper<'_> {
    /// Breaks if the store proves that the cluster was rolled back.
    async fn round(&mut self, is_last: bool) -> anyhow::Result<ControlFlow<()>> {
        const NEXT: anyhow::Result<ControlFlow<()>> = Ok(ControlFlow::Continue(()));
        let (node, fences) = (self.node, self.node.node.fences());
        if !node.has_state() {
            return node.guard_formation(self.destination).await.and(NEXT);
        }
        if node.is_drill() {
            fences.set(Fence::Store, None);
            return NEXT;
        }
        let Some(store) = self.destination.for_backups(node).await? else { return NEXT };
        let mut stored = match store.position(node.storage.state.epoch()).await {
            Err(Error::Corrupt(_)) => None,
            stored => stored?,
        };
        let asked_ms = node.host.clock.wall_ms();
        let confirmed = node.read_index().await;
        if let Some(position) = &stored {
            match node.compare(position, confirmed).await? {
                Comparison::Agrees => {}
                Comparison::Undecided => return NEXT,
                Comparison::Contradicts if position.is_signed_by(&node.signing_key()) => {
                    return Ok(ControlFlow::Break(()));
                }
                // Write access to the store must not be enough to stop the cluster.
                Comparison::Contradicts => stored = None,
            }
        }
        if let Some(position) = stored.as_ref().filter(|_| !self.has_checked_epochs)
            && !node.check_later_epochs(&store, position).await?
        {
            return NEXT;
        }
        self.has_checked_epochs = true;
        fences.set(Fence::Store, None);
        if fences.reason().is_some() {
            return NEXT;
        }
        let mut position = match (stored, confirmed) {
            (Some(position), _) => position,
            (None, Some(_)) => self.first_position(&store).await?,
            (None, None) => return NEXT,
        };
        if self.is_on_duty(&position) || is_last {
            let is_current = if let Some(index) = confirmed { node.reaches(index).await } else { false };
            self.ship(&store, &mut position, is_current.then_some(asked_ms)).await?;
        }
        node.node.keep_log_after(position.last_index);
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

    fn is_on_duty(&mut self, position: &Position) -> bool {
        self.seen.push_back((self.node.applied_index(), position.written_ms));
        let earlier = if self.seen.len() > TAKEOVER_ROUNDS { self.seen.pop_front() } else { None };
        position.node_id == self.node.config.node.id
            || earlier
                .is_some_and(|(applied, written_ms)| position.last_index < applied || position.written_ms == written_ms)
    }

    /// Ships what this node has applied. That includes every write acknowledged before `complete_ms`.
    async fn ship(&mut self, store: &Store, position: &mut Position, complete_ms: Option<u64>) -> anyhow::Result<()> {
        let (node, view) = (self.node, self.node.storage.state.read()?);
        let applied = view.position().applied_index().context("the state is empty")?;
        if complete_ms.is_none() && position.last_index >= applied || node.storage.state.damage().is_some() {
            return Ok(());
        }
        let membership = node.storage.state.raft_meta().membership;
        position.members = membership.nodes().map(|(id, member)| (*id, member.raft_address.clone())).collect();
        loop {
            if position.last_index < applied {
                match LogSegment::read(&node.storage.log, &view, position.last_index, position.revision).await? {
                    Some(segment) => {
                        let keys = (self.recipients.clone(), node.signing_key());
                        store.put_segment(position.epoch, segment.indexes(), segment.encode(), keys).await?;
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
            position.last_checksum = entry_checksum(&node.storage.log, position.last_index).await?;
            (position.node_id, position.written_ms) = (node.config.node.id, node.host.clock.wall_ms());
            store.put_position(&position.clone().signed(&node.signing_key())).await?;
            if is_done {
                return Ok(());
            }
        }
    }
}
