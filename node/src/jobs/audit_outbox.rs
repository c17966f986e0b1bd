//! Drains the audit outbox. Every node copies it, and the leader trims the items that enough nodes have copied.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_core::{
    mutants::NamedMutant,
    state::{
        command::Command,
        outbox::{Positions, Queues, read_queues},
    },
};
use tokio::time::sleep;

use super::{Duty, Leader};
use crate::{backend::AuditBackend, raft::node::Inner, storage::state::StateStore};

/// No response waits for a copy, so many share one fsync.
const COPY_INTERVAL: Duration = Duration::from_millis(200);
const TRIM_INTERVAL: Duration = Duration::from_secs(5);
/// Bounds the work of one command, for each queue.
const TRIM_ITEMS_MAX: u64 = 2000;

/// Copies the outbox whenever the state has changed.
pub async fn copy(state: StateStore, log: Arc<dyn AuditBackend>) {
    let mut position = state.position();
    position.mark_changed();
    while position.changed().await.is_ok() {
        let copied = match state.read() {
            Ok(view) => log.copy_outbox(Arc::new(view)).await.map_err(|error| error.to_string()),
            Err(error) => Err(error.to_string()),
        };
        if let Err(error) = copied {
            tracing::warn!(error, "failed to copy the audit records of applied writes");
            position.mark_changed();
        }
        sleep(COPY_INTERVAL).await;
    }
}

pub(in crate::raft) struct TrimOutbox(pub Arc<Inner>);

impl Duty for TrimOutbox {
    async fn look(&mut self, leader: &Leader) -> Duration {
        let read = async || leader.read("the audit outbox", read_queues).await.unwrap_or_default();
        if read().await.values().all(|queue| queue.is_empty()) {
            return TRIM_INTERVAL;
        }
        let (copied, membership) = (self.copied().await, leader.cluster.membership());
        let voters = Vec::from_iter(membership.voter_ids());
        loop {
            let before = trimmable(&read().await, &copied, &voters);
            if before.is_empty()
                || !matches!(
                    leader.propose("a trim of the audit outbox", Command::TrimOutbox { before }).await,
                    Ok(Ok(_))
                )
            {
                return TRIM_INTERVAL;
            }
        }
    }
}

impl TrimOutbox {
    /// The positions of every member. One that does not answer has none.
    async fn copied(&self) -> BTreeMap<u64, Positions> {
        let others = self.0.pongs().await.into_iter().map(|(id, pong)| {
            (id, pong.into_iter().flat_map(|pong| pong.copied).map(|it| (it.node_id, it.next)).collect())
        });
        let own = self.0.profile.copied.get().map(|copied| copied.borrow().clone()).unwrap_or_default();
        others.chain([(self.0.options.node_id, own)]).collect()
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
        if NamedMutant::OUTBOX_TRIMMED_EARLY.is_planted() {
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
