//! Detects a failed leader sooner than openraft's election timer.
//!
//! openraft has one setting for two purposes: the time that a follower waits for heartbeats, and the time that a leader
//! waits for acknowledgements. That setting must outlast a round trip. Heartbeats arrive at the same rate at any
//! distance, so this detector can give up on them much sooner.
//!
//! A follower suspects its leader after `leader_timeout` without a message, or after one missed heartbeat if its
//! connection to the leader is closed too. It then ends the leader's lease and starts a pre-vote. The pre-vote succeeds
//! only if a majority suspects the leader. No read relies on a lease, so a false suspicion cannot affect safety.

use std::sync::Arc;

use alert_storage::{records::VoteRecord, types::NodeId};
use openraft::{async_runtime::WatchReceiver, raft::TransferLeaderRequest};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use super::{Consensus, delivery::Delivery, leadership::ClusterView, options::Timings, transport::peers::Peers};

/// Silence is counted in ticks, not read from a clock. So a stall of this process counts as one tick.
const TICKS_PER_HEARTBEAT: u32 = 5;
/// The silence that suffices when the connection is closed. A live leader's heartbeats are at most 6 ticks apart.
const CLOSED_TICKS: u32 = 7;
/// The first candidate waits this long, so that the other voters suspect the leader too.
const CAMPAIGN_DELAY_TICKS: u32 = 1;
/// Voters campaign in turn, to avoid split votes. A turn lasts this long, or two round trips if that is longer.
const TURN_TICKS: u32 = TICKS_PER_HEARTBEAT;
/// After this many turns for each voter, only openraft's timer starts further elections.
const ROUNDS_MAX: u32 = 4;

/// The newest leader that this node has heard from.
struct Observed {
    vote: VoteRecord,
    silent_ticks: u32,
    /// The value of `silent_ticks` when the current suspicion began.
    suspected_at: Option<u32>,
    /// openraft cannot restore an ended lease within the term.
    lease_ended: bool,
}

/// The liveness of the leader, as this node sees it. Clones share it.
#[derive(Clone, Default)]
pub struct FailureDetector(Arc<Mutex<Option<Observed>>>);

impl FailureDetector {
    /// Records a heartbeat or an append from the leader that holds `vote`.
    pub fn heard(&self, vote: VoteRecord) {
        match &mut *self.0.lock() {
            Some(observed) if observed.vote == vote => (observed.silent_ticks, observed.suspected_at) = (0, None),
            Some(observed) if observed.vote.term > vote.term => {}
            other => *other = Some(Observed { vote, silent_ticks: 0, suspected_at: None, lease_ended: false }),
        }
    }

    /// True if this node ended the leader's lease, but has heard from it since. It must then reject pre-votes itself.
    /// Otherwise two false suspicions at different times would add up to an election.
    pub fn rejects_pre_votes(&self) -> bool {
        self.0.lock().as_ref().is_some_and(|observed| observed.lease_ended && observed.suspected_at.is_none())
    }

    /// Counts one tick. If `followed` is the leader's vote and the leader is suspected, returns for how many ticks.
    fn tick(&self, followed: VoteRecord, limit_ticks: u32) -> Option<u32> {
        let mut state = self.0.lock();
        let observed = state.as_mut()?;
        if observed.vote != followed {
            observed.lease_ended = false;
            return None;
        }
        observed.silent_ticks = observed.silent_ticks.saturating_add(1);
        if observed.suspected_at.is_none() && observed.silent_ticks > limit_ticks {
            (observed.suspected_at, observed.lease_ended) = (Some(observed.silent_ticks), true);
        }
        Some(observed.silent_ticks - observed.suspected_at?)
    }

    /// Watches the leader until consensus stops.
    pub(crate) async fn run(
        self,
        cluster: Arc<ClusterView>,
        raft: Consensus,
        peers: Peers,
        delivery: Delivery,
        timings: Timings,
    ) {
        let tick = timings.heartbeat / TICKS_PER_HEARTBEAT;
        let metrics = raft.server_metrics();
        let (mut turn_ticks, mut timer_runs) = (TURN_TICKS, true);
        let mut led_at = Instant::now();
        loop {
            sleep(tick).await;
            let (vote, membership, leads) = {
                let now = metrics.borrow_watched();
                (now.vote, now.membership_config.clone(), now.state.is_leader())
            };
            let leader = vote.leader_id.voted_for;
            let timeout_ticks = peers.timings(leader).leader_timeout.div_duration_f64(tick).ceil() as u32;
            let is_connected = peers.reachable(leader);
            let limit_ticks = if is_connected { timeout_ticks } else { CLOSED_TICKS.min(timeout_ticks) };
            let candidates: Vec<NodeId> = membership.voter_ids().filter(|id| *id != leader).collect();
            let campaign_ticks = turn_ticks * ROUNDS_MAX * candidates.len() as u32;
            let suspected_ticks = self.tick((&vote).into(), limit_ticks);
            if suspected_ticks.is_none() && cluster.leader_id().is_some() {
                led_at = Instant::now();
            }
            if suspected_ticks.is_some() {
                let how = if is_connected { "fell silent" } else { "became unreachable" };
                cluster.explain_next_leader(format!("node {leader} {how}"));
            }
            // The others may be unable to elect a leader without this node's log.
            let stays_out = delivery.has_resigned() && led_at.elapsed() < timings.no_progress;
            let suspected_ticks = suspected_ticks.filter(|ticks| *ticks < campaign_ticks);
            // Without the lease, openraft's timer could fire at once and out of turn, and split the vote. It
            // would also make a leader campaign against its successor, if a transfer takes long on a slow link.
            let timer_should_run = suspected_ticks.is_none() && !stays_out && !(leads && cluster.holds_proposals());
            // Each call wakes openraft's core.
            if std::mem::replace(&mut timer_runs, timer_should_run) != timer_should_run {
                raft.runtime_config().elect(timer_should_run);
            }
            let Some(suspected_ticks) = suspected_ticks else { continue };
            let result = if suspected_ticks == 0 {
                let farthest = candidates.iter().map(|id| peers.round_trip(*id)).max().unwrap_or_default();
                turn_ticks = TURN_TICKS.max((farthest * 2).div_duration_f64(tick) as u32);
                let name = membership.get_node(&leader).map(|node| &node.name);
                tracing::warn!(leader = name, is_connected, "the leader is silent");
                // A transfer to any other node ends the lease here, and has no other effect.
                raft.handle_transfer_leader(TransferLeaderRequest::new(vote, leader, None)).await.map(drop)
            } else if !stays_out && whose_turn(&candidates, suspected_ticks, turn_ticks) == Some(cluster.own_id()) {
                // The metrics lag while a vote is being synced. A campaign after that vote would depose its winner.
                match raft.with_raft_state(move |state| *state.vote_ref() == vote).await {
                    Ok(true) => raft.trigger().elect(true).await,
                    other => other.map(drop),
                }
            } else {
                continue;
            };
            if result.is_err() {
                return;
            }
        }
    }
}

/// The voter that starts a pre-vote at this tick of a suspicion, if any.
fn whose_turn(candidates: &[NodeId], suspected_ticks: u32, turn_ticks: u32) -> Option<NodeId> {
    let ticks = suspected_ticks.checked_sub(CAMPAIGN_DELAY_TICKS).filter(|ticks| ticks.is_multiple_of(turn_ticks))?;
    candidates.iter().copied().cycle().nth((ticks / turn_ticks) as usize)
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn vote(term: u64) -> VoteRecord {
        VoteRecord { term, node_id: 1, committed: true }
    }

    fn ticks(detector: &FailureDetector, term: u64, count: usize) -> Vec<Option<u32>> {
        (0..count).map(|_| detector.tick(vote(term), 2)).collect()
    }

    #[test]
    fn only_the_current_leader_ends_a_suspicion() {
        let detector = FailureDetector::default();
        assert_eq!(ticks(&detector, 2, 4), [None; 4], "no leader was heard since the start");
        detector.heard(vote(2));
        assert_eq!(ticks(&detector, 2, 4), [None, None, Some(0), Some(1)]);
        detector.heard(vote(1));
        assert_eq!(ticks(&detector, 2, 1), [Some(2)]);
        assert!(!detector.rejects_pre_votes());
        detector.heard(vote(2));
        assert!(detector.rejects_pre_votes());
        assert_eq!(ticks(&detector, 3, 4), [None; 4], "this node has left the term");
        assert!(!detector.rejects_pre_votes());
    }

    #[test]
    fn voters_campaign_one_at_a_time() {
        let turns: Vec<_> = (0..16).filter_map(|tick| Some((tick, whose_turn(&[2, 5], tick, TURN_TICKS)?))).collect();
        assert_eq!(turns, [(1, 2), (6, 5), (11, 2)]);
        assert_eq!(whose_turn(&[], 1, TURN_TICKS), None);
    }
}
