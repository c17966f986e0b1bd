//! Drains the audit outbox. Every node copies it, and the leader trims the items that enough nodes have copied.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_core::{
    mutants::Mutant,
    state::{
        command::Command,
        outbox::{Positions, Queues, read_queues},
    },
};
use alert_raft::RaftNode;
use alert_runtime::{
    backend::AuditBackend,
    health::{Duty, Round},
};
use alert_storage::state::Position;
use tokio::sync::watch;

/// No response waits for a copy, so many share one fsync.
const COPY_INTERVAL: Duration = Duration::from_millis(200);
const TRIM_INTERVAL: Duration = Duration::from_secs(5);
/// Bounds the work of one command, for each queue.
const TRIM_ITEMS_MAX: u64 = 2000;

/// Copies the outbox whenever the state has changed.
pub struct CopyOutbox {
    pub log: Arc<dyn AuditBackend>,
    pub copied: Option<Position>,
}

impl Duty<RaftNode> for CopyOutbox {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let view = node.storage().state.read().ok()?;
        let position = Some(view.position());
        if position != self.copied {
            let copied = self.log.copy_outbox(Arc::new(view)).await;
            copied
                .inspect_err(|error| tracing::warn!(%error, "failed to copy the audit records of applied writes"))
                .ok()?;
            self.copied = position;
        }
        Some(COPY_INTERVAL)
    }
}

/// Holds this node's own positions.
pub struct TrimOutbox(pub watch::Receiver<Positions>);

impl Duty<RaftNode> for TrimOutbox {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let read = async || node.inspect("the audit outbox", read_queues).await;
        if read().await?.values().all(|queue| queue.is_empty()) {
            return Some(TRIM_INTERVAL);
        }
        let (copied, membership) = (self.copied(node).await, node.view().membership());
        let voters = Vec::from_iter(membership.voter_ids());
        loop {
            let before = trimmable(&read().await?, &copied, &voters);
            if before.is_empty() {
                return Some(TRIM_INTERVAL);
            }
            node.commit("a trim of the audit outbox", Command::TrimOutbox { before }).await?;
        }
    }
}

impl TrimOutbox {
    /// The positions of every member. One that does not answer has none.
    async fn copied(&self, node: &RaftNode) -> BTreeMap<u64, Positions> {
        let others = node.pongs().await.into_iter().map(|(id, pong)| {
            (id, pong.into_iter().flat_map(|pong| pong.copied).map(|it| (it.node_id, it.next)).collect())
        });
        others.chain([(node.id(), self.0.borrow().clone())]).collect()
    }
}

/// An item may go once a majority of the voters has it, and so has the node that took the call, if it is a member.
fn trimmable(queues: &Queues, members: &BTreeMap<u64, Positions>, voters: &[u64]) -> Positions {
    let mut before = Positions::new();
    for (origin, queue) in queues {
        let copied_by = |member: &u64| Some(members.get(member)?.get(origin).copied().unwrap_or(0));
        let mut copied = Vec::from_iter(voters.iter().map(|voter| copied_by(voter).unwrap_or(0)));
        copied.sort_unstable();
        let by_majority = copied.iter().nth_back(voters.len() / 2).copied().unwrap_or(0);
        let mut next = by_majority.min(copied_by(origin).unwrap_or(u64::MAX));
        if Mutant::OutboxTrimmedEarly.is_planted() {
            next = queue.end;
        }
        next = next.min(queue.end).min(queue.start + TRIM_ITEMS_MAX);
        before.extend((next > queue.start).then_some((*origin, next)));
    }
    before
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_outbox_keeps_a_record_until_a_majority_and_the_node_that_took_the_call_have_it() {
        let trimmed = |copied: &[(u64, u64)], voters: &[u64]| {
            let members = copied.iter().map(|(id, next)| (*id, Positions::from([(1, *next)]))).collect();
            trimmable(&[(1, 3..10)].into(), &members, voters).get(&1).copied()
        };
        assert_eq!(trimmed(&[(1, 9), (2, 7), (3, 0)], &[1, 2, 3]), Some(7));
        assert_eq!(trimmed(&[(1, 0), (2, 9), (3, 9)], &[1, 2, 3]), None, "the origin is down");
        assert_eq!(trimmed(&[(2, 9), (3, 8)], &[2, 3]), Some(8), "the origin was removed");
        assert_eq!(trimmed(&[(1, 9), (2, 0), (3, 3), (4, 9)], &[1, 2, 3]), None, "a learner does not count");
    }
}
