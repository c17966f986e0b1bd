//! Moves leadership to a healthy voter in a better data centre (`cluster.preferred_data_centres`).
//!
//! Three rules prevent flapping. The voter must be healthy without a break for `cluster.preferred_after_s`. That wait
//! doubles each time leadership comes back soon. The voter must have the same list, so it cannot prefer this node in
//! turn.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_core::pb::DescribeRequest;
use tokio::time::{Instant, timeout};

use super::{Duty, Leader};
use crate::{
    raft::{node::Inner, transport::peers::ConnectionKind},
    storage::types::NodeId,
};

/// Between two health checks of the better voters.
const INTERVAL: Duration = Duration::from_millis(500);
/// The wait doubles at most this often.
const DOUBLINGS_MAX: u32 = 6;

pub(in crate::raft) struct PreferredLeader {
    node: Arc<Inner>,
    /// Since when each better voter has been healthy, in this term of leadership.
    healthy: BTreeMap<NodeId, Instant>,
    term: Option<u64>,
    backoff: Backoff,
}

/// How long a voter must be healthy.
struct Backoff {
    base: Duration,
    transfers: u32,
    last_transfer: Option<Instant>,
}

impl Backoff {
    fn wait(&mut self) -> Duration {
        let forgotten_after = self.base * (2 << DOUBLINGS_MAX);
        if self.last_transfer.is_some_and(|at| at.elapsed() > forgotten_after) {
            self.transfers = 0;
        }
        self.base * (1 << self.transfers.min(DOUBLINGS_MAX))
    }

    fn note_transfer(&mut self) {
        self.transfers = self.transfers.saturating_add(1);
        self.last_transfer = Some(Instant::now());
    }
}

impl PreferredLeader {
    pub fn new(node: Arc<Inner>) -> Self {
        let base = Duration::from_secs(node.options.cluster.preferred_after_s);
        Self {
            node,
            healthy: BTreeMap::new(),
            term: None,
            backoff: Backoff { base, transfers: 0, last_transfer: None },
        }
    }

    /// Lower is better. Data centres that are not listed come last.
    fn rank(&self, data_centre: &str) -> usize {
        let preferred = &self.node.options.cluster.preferred_data_centres;
        preferred.iter().position(|name| name == data_centre).unwrap_or(preferred.len())
    }

    async fn is_healthy(&self, id: NodeId, own_rank: usize) -> bool {
        let Inner { peers, changes, options, .. } = &*self.node;
        let ask = async {
            let connection = peers.connection(id, ConnectionKind::Control, Duration::ZERO).await.ok()?;
            Some(connection.client().describe(DescribeRequest::default()).await.ok()?.into_inner())
        };
        let Ok(Some(report)) = timeout(options.timings.election_max, ask).await else { return false };
        report.fit_to_lead
            && report.preferred_data_centres == options.cluster.preferred_data_centres
            && report.advertisement.is_some_and(|now| self.rank(&now.data_centre) < own_rank)
            && changes.keeps_up(id)
    }
}

impl Duty for PreferredLeader {
    async fn look(&mut self, leader: &Leader) -> Duration {
        let term = leader.term();
        if std::mem::replace(&mut self.term, term) != term {
            self.healthy.clear();
        }
        let (own_rank, wait) = (self.rank(&self.node.options.node.data_centre), self.backoff.wait());
        let membership = leader.cluster.membership();
        let ranked =
            membership.voter_ids().filter_map(|id| Some((self.rank(&membership.get_node(&id)?.data_centre), id)));
        let better: Vec<_> = ranked.filter(|(rank, id)| *rank < own_rank && *id != leader.cluster.own_id()).collect();
        let mut healthy = Vec::new();
        for (rank, id) in better {
            if self.is_healthy(id, own_rank).await {
                healthy.push((rank, self.healthy.get(&id).copied().unwrap_or_else(Instant::now), id));
            }
        }
        self.healthy = healthy.iter().map(|(_, since, id)| (*id, *since)).collect();
        let due = healthy.into_iter().filter(|(_, since, _)| since.elapsed() >= wait).min();
        if let Some((_, _, id)) = due
            && self.node.changes.is_idle()
        {
            tracing::info!(to = id, "moving leadership to a preferred data centre");
            self.backoff.note_transfer();
            self.healthy.clear();
            let deadline = self.node.transfers.deadline(self.node.options.timings.no_progress);
            if let Err(error) = self.node.transfers.transfer(id, deadline).await {
                tracing::warn!(%error, to = id, "failed to move leadership to a preferred data centre");
            }
        }
        INTERVAL
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_wait_doubles_while_leadership_keeps_coming_back_and_resets_after_a_quiet_period() {
        let mut backoff = Backoff { base: Duration::from_secs(60), transfers: 0, last_transfer: None };
        for minutes in [1, 2, 4, 8, 16, 32, 64, 64] {
            let wait = backoff.wait();
            assert_eq!(wait, Duration::from_secs(60 * minutes));
            tokio::time::advance(wait).await;
            assert_eq!(backoff.wait(), wait, "waiting does not reset it");
            backoff.note_transfer();
        }
        tokio::time::advance(Duration::from_secs(60 * 129)).await;
        assert_eq!(backoff.wait(), Duration::from_secs(60));
    }
}
