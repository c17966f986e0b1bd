//! Moves leadership to the best voter of the `ranking`: by itself, for an operator, and before a shutdown.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_core::{
    mutants::Mutant,
    pb::DescribeRequest,
    state::{FLOOR_LEVEL, read_command_level},
};
use alert_raft::{
    RaftNode,
    leadership::Hold,
    transport::{
        link::{Fitness, Links, Measured, Offer},
        peers::ConnectionKind,
    },
};
use alert_runtime::{
    backend::{AdminError, Deadline},
    health::{Condition, Duty, Effect, Round},
    limits::SERVED_STALENESS_MAX,
};
use alert_storage::types::NodeId;
use parking_lot::Mutex;
use tokio::time::{Instant, timeout};

use super::ranking::{Reason, Voter, successors};

const INTERVAL: Duration = Duration::from_millis(200);
/// Over a thin link, a port connects to one voter after another.
const PORT_RETURNS_WITHIN: Duration = Duration::from_secs(20);
/// A leader must be degraded for this long. The followers' offers arrive later than its own.
const CONFIRM_FOR: Duration = Duration::from_millis(1400);
/// The least time between two transfers for one reason. Writes wait during each.
const RETRY_AFTER: Duration = Duration::from_secs(3);
/// The wait doubles at most this often.
const DOUBLINGS_MAX: u32 = 6;
/// Some delays show only under a leader's load. So a former leader keeps reporting its own for this long.
const REMEMBER_FOR: Duration = Duration::from_secs(600);

/// The recent delays on this node.
#[derive(Debug, Clone, Copy, Default)]
pub struct Delays {
    /// The usual fsync time.
    pub disk: Duration,
    /// The age of the oldest running disk operation.
    pub disk_now: Duration,
    /// How long a write would wait for the CPU.
    pub scheduling: Duration,
    /// On the leader: the usual time from a proposal to its answer, less the round trip, which can change at once.
    pub writes: Duration,
}

pub struct Placement {
    node: RaftNode,
    pub delays: Mutex<Delays>,
    /// When this node last handed over as degraded, and its latency beyond the round trip.
    remembered: Mutex<Option<(Instant, Duration)>>,
    /// Held during a transfer.
    moving: tokio::sync::Mutex<()>,
}

impl Placement {
    pub fn new(node: RaftNode) -> Self {
        Self { node, delays: Mutex::default(), remembered: Mutex::default(), moving: Default::default() }
    }

    /// This node as a successor. The estimate is cautious, so that noise on equally slow nodes moves nothing.
    pub fn offer(&self) -> Offer {
        let delays = *self.delays.lock();
        let remembered = self.remembered.lock().filter(|(at, _)| at.elapsed() < REMEMBER_FOR).map(|(_, delay)| delay);
        // That delay may have passed, and a member that the leader cannot reach answers no search.
        let remembered = remembered.filter(|_| !self.reaches_more_than_leader());
        let own = (delays.disk.max(delays.disk_now) + delays.scheduling).max(remembered.unwrap_or_default());
        let latency = self.round_trip().map(|round_trip| round_trip + own);
        Offer { fitness: if latency.is_some() { self.fitness() } else { Fitness::Unfit }, latency }
    }

    /// True if this node would keep leadership, apart from its site.
    pub fn would_stay(&self) -> bool {
        let own = Voter { offer: self.offer(), site: 0, ..self.as_leader() };
        let others = Vec::from_iter(self.others().into_iter().map(|voter| Voter { lags: false, ..voter }));
        own.offer.fitness == Fitness::Fit && successors(&own, &others).1.is_none()
    }

    /// An operator's transfer to the voter `to`, or with 0 to the best one. Returns the new leader and its term.
    pub async fn transfer(&self, to: NodeId, deadline: Deadline) -> Result<(NodeId, u64), AdminError> {
        let (_moving, node) = (self.moving.lock().await, &self.node);
        let refused = |why: String| Err(AdminError::Refused(format!("{why}; node {} stays the leader", node.id())));
        node.view().require_leader()?;
        if to == node.id() {
            return Err(AdminError::Refused(format!("node {to} is already the leader")));
        }
        if to != 0 && node.view().membership().voter_ids().all(|id| id != to) {
            return refused(format!("node {to} is not a voter"));
        }
        let answered = Vec::from_iter(node.pongs().await.into_iter().filter_map(|(id, pong)| pong.and(Some(id))));
        let mut candidates = self.others();
        candidates.retain(|voter| [0, voter.id].contains(&to) && answered.contains(&voter.id));
        let Some(&Voter { id, .. }) = candidates.first() else {
            let who = if to == 0 { "no other voter is".into() } else { format!("node {to} is not") };
            return refused(format!("{who} reachable to take over leadership"));
        };
        candidates.retain(|voter| voter.offer.fitness <= self.fitness());
        if candidates.is_empty() {
            return refused(format!("node {id} is not fit to lead: see its checks in 'alertctl status'"));
        }
        node.view().explain_next_leader("an operator asked for it");
        match node.transfers().transfer(&successors(&self.as_leader(), &candidates).0, deadline).await? {
            (leader, term) if [0, leader].contains(&to) => Ok((leader, term)),
            (leader, _) => {
                Err(AdminError::Refused(format!("node {to} did not take over; node {leader} is the leader")))
            }
        }
    }

    /// Hands leadership over before a shutdown, even to a voter that is not fit.
    pub async fn resign(&self) {
        let _moving = self.moving.lock().await;
        let (best, _) = successors(&self.as_leader(), &self.others());
        if !self.node.view().leads() || best.is_empty() {
            return;
        }
        self.node.view().explain_next_leader(format!("node {} is stopping", self.node.id()));
        if let Err(error) = self.hand_over(&best, self.node.options().timings.election_max).await {
            tracing::info!(%error, "failed to transfer leadership before shutdown");
        }
    }

    /// Hands leadership to any other voter, because a leader cannot take its own vote.
    pub async fn give_up_vote(&self, deadline: Deadline) -> Result<(), AdminError> {
        let _moving = self.moving.lock().await;
        self.node.view().explain_next_leader(format!("node {} is to lose its vote", self.node.id()));
        self.node.transfers().transfer(&successors(&self.as_leader(), &self.others()).0, deadline).await.map(drop)
    }

    /// If the `best` do not catch up, an unfit leader tries the other voters at once.
    async fn hand_over(&self, best: &[NodeId], patience: Duration) -> Result<(NodeId, u64), AdminError> {
        let transfers = self.node.transfers();
        let result = transfers.transfer(best, transfers.deadline(patience)).await;
        let rest = Vec::from_iter(self.others().into_iter().filter(|voter| !best.contains(&voter.id)));
        match (result, successors(&self.as_leader(), &rest)) {
            (Err(AdminError::Refused(_)), (next, Some(Reason::Unfit))) => {
                transfers.transfer(&next, transfers.deadline(patience)).await
            }
            (result, _) => result,
        }
    }

    fn fitness(&self) -> Fitness {
        match self.node.health() {
            health if health.has(Effect::DoNotLead) => Fitness::Unfit,
            health if health.has(Effect::RefuseCalls) => Fitness::Refusing,
            health if health.has(Effect::AvoidLeading) => Fitness::Impaired,
            _ => Fitness::Fit,
        }
    }

    pub fn round_trip(&self) -> Option<Duration> {
        self.node.peers().quorum_round_trip(self.node.view().membership().voter_ids())
    }

    /// Sites that are not listed come last.
    fn site(&self, data_centre: &str) -> usize {
        let preferred = &self.node.options().cluster.preferred_data_centres;
        preferred.iter().position(|name| name == data_centre).unwrap_or(preferred.len())
    }

    fn as_leader(&self) -> Voter {
        let (delays, site) = (*self.delays.lock(), self.site(&self.node.options().node.data_centre));
        let least =
            if self.node.health().is_raised(Condition::DiskSlow) { SERVED_STALENESS_MAX } else { Duration::ZERO };
        let latency = self.round_trip().map(|round_trip| (round_trip + delays.writes.max(delays.disk)).max(least));
        let (id, offer) = (self.node.id(), Offer { fitness: self.fitness(), latency });
        Voter { id, offer, lags: false, unreached: self.unreached(id).len(), site }
    }

    /// The members with which a voter's link is broken. A link is broken if either end says so. An old release reports none, and
    /// counts as equal to this node.
    fn unreached(&self, voter: NodeId) -> Vec<NodeId> {
        let (node, membership) = (&self.node, self.node.view().membership());
        let own = node.links();
        let links_of = |id| match id {
            _ if id == node.id() => Some(own.clone()),
            // Its last report may be old.
            _ if own.disconnected.contains(&id) && id != voter => None,
            _ => node.peers().links_of(id),
        };
        let Some(links) = links_of(voter) else { return self.unreached(node.id()) };
        // A snapshot may fill its link, and each new leader starts it again. So only the leader under which a member fell
        // behind hands over for loss or stalls.
        let is_excused = |ends: [NodeId; 2]| ends.into_iter().any(|id| node.is_sending_first_snapshot(id));
        // A leader of release 0.5.0 knows no loss, and would hand back.
        let counts_loss =
            || node.newest().is_ok_and(|it| read_command_level(&*it.view).is_ok_and(|level| level > FLOOR_LEVEL));
        let fails = |links: &Links, from, to| {
            let is_poor = links.starved.contains(&to) || links.lossy.contains(&to) && counts_loss();
            links.disconnected.contains(&to) || is_poor && !is_excused([from, to])
        };
        let is_broken =
            |id: &NodeId| fails(&links, voter, *id) || links_of(*id).is_some_and(|it| fails(&it, *id, voter));
        membership.nodes().map(|(id, _)| *id).filter(|id| *id != voter).filter(is_broken).collect()
    }

    /// True if either end finds that this node's link with a member loses packets.
    fn has_loss_with(&self, member: NodeId) -> bool {
        self.node.links().lossy.contains(&member)
            || self.node.peers().links_of(member).is_some_and(|it| it.lossy.contains(&self.node.id()))
    }

    fn reaches_more_than_leader(&self) -> bool {
        let own = self.unreached(self.node.id()).len();
        self.node.view().leader_id().is_some_and(|leader| own < self.unreached(leader).len())
    }

    /// True if some voter could be elected, and could commit, without this node.
    fn others_are_a_quorum(&self) -> bool {
        let (others, membership) = (self.others(), self.node.view().membership());
        let able = Vec::from_iter(others.iter().filter(|it| it.offer.fitness != Fitness::Unfit).map(|it| it.id));
        able.iter().any(|candidate| {
            let lost = self.node.peers().links_of(*candidate).unwrap_or_default().disconnected;
            membership.membership().get_joint_config().iter().all(|voters| {
                2 * voters.iter().filter(|id| able.contains(id) && !lost.contains(id)).count() > voters.len()
            })
        })
    }

    /// The other voters that have answered lately.
    fn others(&self) -> Vec<Voter> {
        let (node, membership) = (&self.node, self.node.view().membership());
        let voter = |id| {
            Some(Voter {
                id,
                offer: offer_of(&node.peers().measured(id)?),
                lags: !node.changes().keeps_up(id),
                unreached: self.unreached(id).len(),
                site: self.site(&membership.get_node(&id)?.data_centre),
            })
        };
        membership.voter_ids().filter(|id| node.transfers().alive(*id)).filter_map(voter).collect()
    }

    /// True if a voter has the same preferred sites, so that it would not hand back.
    async fn agrees_on_sites(&self, id: NodeId) -> bool {
        let options = self.node.options();
        let ask = async {
            let connection = self.node.peers().connection(id, ConnectionKind::Control, Duration::ZERO).await.ok()?;
            Some(connection.client().describe(DescribeRequest::default()).await.ok()?.into_inner())
        };
        let Ok(Some(report)) = timeout(options.timings.election_max, ask).await else { return false };
        report.fit_to_lead
            && report.preferred_data_centres == options.cluster.preferred_data_centres
            && report
                .advertisement
                .is_some_and(|now| self.site(&now.data_centre) < self.site(&options.node.data_centre))
    }
}

/// A peer that makes no offer is not chosen.
fn offer_of(peer: &Measured) -> Offer {
    peer.offer.unwrap_or(Offer { fitness: Fitness::Unfit, latency: None })
}

/// The task that acts on the ranking.
pub struct Mover {
    /// Since when each successor has been better without a break.
    better: BTreeMap<(Reason, NodeId), Instant>,
    /// One for each [`Reason`].
    backoffs: [Backoff; 4],
    /// For how long commits must have stalled.
    stalls: Backoff,
    /// It outlasts a transfer: with a stalled log, openraft takes this node for the leader until its vote is synced.
    hold: Option<Hold>,
}

impl Mover {
    pub fn new(node: &RaftNode) -> Self {
        let (no_progress, for_site) = (node.options().timings.no_progress, node.options().cluster.preferred_after_s);
        let backoff = |base| Backoff { base, transfers: 0, last_transfer: None };
        Self {
            better: BTreeMap::new(),
            // Each node notices a failed member at another time.
            backoffs: [Duration::ZERO, CONFIRM_FOR, no_progress, Duration::from_secs(for_site)].map(backoff),
            stalls: backoff(no_progress),
            hold: None,
        }
    }
}

impl Duty<Arc<Placement>> for Mover {
    async fn round(&mut self, placement: &Arc<Placement>) -> Round {
        let (node, before) = (&placement.node, std::mem::take(&mut self.better));
        self.hold = node.health().has(Effect::HoldWrites).then(|| node.view().hold());
        let (true, Ok(_moving)) = (node.view().leads(), placement.moving.try_lock()) else { return Some(INTERVAL) };
        if let Some(stalled_for) = node.commits_stalled_for().filter(|time| *time >= self.stalls.wait())
            && placement.others_are_a_quorum()
            && !Mutant::StalledLeaderStays.is_planted()
        {
            tracing::warn!(?stalled_for, "no quorum receives this leader's entries: stepping down");
            node.view().explain_next_leader(format!("no quorum received the entries of node {}", node.id()));
            if node.resign().await.is_none() {
                tracing::warn!("no other leader was elected in time");
            }
            self.stalls.note_transfer();
            return Some(INTERVAL);
        }
        let (own, others) = (placement.as_leader(), placement.others());
        // One slow disk operation does not restart the long wait for a preferred site.
        let steady = others.iter().filter(|voter| voter.offer.fitness == Fitness::Fit && !voter.lags);
        let steady = steady.filter(|voter| voter.unreached <= own.unreached);
        self.better.extend(steady.filter_map(|voter| before.get_key_value(&(Reason::Site, voter.id))));
        let (mut best, Some(reason)) = successors(&own, &others) else { return Some(INTERVAL) };
        let since = |id| before.get(&(reason, id)).copied().unwrap_or_else(Instant::now);
        self.better.extend(best.iter().map(|id| ((reason, *id), since(*id))));
        let backoff = &mut self.backoffs[reason as usize];
        let unreached = placement.unreached(node.id());
        let lacks_only_ports = reason == Reason::Reach && unreached.iter().all(|id| node.peers().is_port_link(*id));
        let wait = match backoff.wait() {
            wait if lacks_only_ports => wait.max(PORT_RETURNS_WITHIN),
            // Loss has lasted for seconds when it is detected.
            wait if reason == Reason::Reach && unreached.iter().any(|id| placement.has_loss_with(*id)) => wait / 4,
            wait => wait,
        };
        best.retain(|id| since(*id).elapsed() >= wait);
        if best.is_empty() || reason != Reason::Unfit && !node.changes().is_idle() {
            return Some(INTERVAL);
        }
        if reason == Reason::Site {
            let agreements = futures::future::join_all(best.iter().map(|id| placement.agrees_on_sites(*id))).await;
            best = best.into_iter().zip(agreements).filter_map(|(id, agrees)| agrees.then_some(id)).collect();
            if best.is_empty() {
                return Some(INTERVAL);
            }
        }
        self.better.clear();
        let (latency, health) = (own.offer.latency.unwrap_or_default(), node.health());
        let condition = health.cause(Effect::DoNotLead).or_else(|| health.cause(Effect::AvoidLeading));
        let cause = match (reason, condition) {
            (Reason::Site, _) => "is not at the preferred site".into(),
            (Reason::Reach, _) => {
                format!("cannot reach {}", Vec::from_iter(unreached.iter().map(|id| format!("node {id}"))).join(", "))
            }
            (_, Some(condition)) => format!("is not fit to lead: {condition}"),
            _ => format!("is much slower than a follower, with {} ms for a write", latency.as_millis()),
        };
        let cause = format!("node {} {cause}", node.id());
        node.view().explain_next_leader(&cause);
        if reason == Reason::Degraded {
            let delay = latency.saturating_sub(placement.round_trip().unwrap_or_default());
            *placement.remembered.lock() = Some((Instant::now(), delay));
        }
        if let Err(error) = placement.hand_over(&best, node.options().timings.no_progress + latency).await {
            tracing::warn!(%error, ?best, cause, "failed to transfer leadership");
        }
        backoff.note_transfer();
        Some(INTERVAL)
    }
}

/// How long a successor must be better. The time doubles while leadership keeps coming back.
struct Backoff {
    base: Duration,
    transfers: u32,
    last_transfer: Option<Instant>,
}

impl Backoff {
    fn wait(&mut self) -> Duration {
        match self.last_transfer.map(|at| at.elapsed()) {
            Some(quiet) if quiet < RETRY_AFTER => return Duration::MAX,
            Some(quiet) if quiet > REMEMBER_FOR.max(self.base * (2 << DOUBLINGS_MAX)) => self.transfers = 0,
            _ => {}
        }
        self.base * (1 << self.transfers.min(DOUBLINGS_MAX))
    }

    fn note_transfer(&mut self) {
        self.transfers = self.transfers.saturating_add(1);
        self.last_transfer = Some(Instant::now());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_wait_doubles_while_leadership_keeps_coming_back_and_resets_after_a_quiet_period() {
        let mut backoff = Backoff { base: Duration::from_secs(60), transfers: 0, last_transfer: None };
        for minutes in [1, 2, 4, 8, 16, 32, 64, 64] {
            tokio::time::advance(RETRY_AFTER).await;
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
