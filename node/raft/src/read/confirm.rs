//! The leader's side of ReadIndex: confirms with a quorum that no newer leader was elected before a read began.
//!
//! Each member of the quorum must have been in the leader's term at some time after the read began. The leader reads
//! its own term. A follower that asks sends its term along, which with two or three voters completes the quorum. Any
//! other voter is sent a heartbeat, and only the reply to that heartbeat counts. No clock is involved.
//!
//! openraft's own ReadIndex is not used. It allows one heartbeat in flight, so on a long link `network` gives it the
//! reply to an earlier heartbeat.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_core::mutants::Mutant;
use alert_storage::types::{NodeId, StoredMembership, Vote};
use futures::{
    FutureExt, StreamExt,
    future::{BoxFuture, Shared},
    stream::FuturesUnordered,
};
use openraft::raft::{AppendEntriesRequest, linearizable_read::LinearizerOption};
use parking_lot::Mutex;
use tokio::{sync::Semaphore, time::timeout};
use tonic::metadata::MetadataMap;

use crate::{Consensus, network::Network};

/// Older releases neither send nor read this header.
const TERM_HEADER: &str = "alertstore-term";
/// A heartbeat holds one of a voter's slots until its reply, or for [`SLOT_TIME`]. So a slow voter gets at most 50 a
/// second. Rounds that wait for a slot share one heartbeat, so no queue forms.
const SLOTS: usize = 4;
const SLOT_TIME: Duration = Duration::from_millis(80);

/// A read index that no quorum has confirmed yet.
pub struct Unconfirmed {
    index: u64,
    vote: Vote,
    membership: Arc<StoredMembership>,
}

impl Unconfirmed {
    /// Fails unless this node is the leader and has heard from a quorum within the election timeout. A leader that
    /// cannot receive thus sends no more heartbeats, and its followers elect another.
    pub async fn read(raft: &Consensus) -> Result<Self, String> {
        let leased = LinearizerOption::new(None, false).with_wait_timeout(Duration::ZERO);
        let index = raft.get_read_linearizer(leased).await.map_err(|error| error.to_string())?.read_log_id();
        let state = raft.with_raft_state(|state| (*state.vote_ref(), state.membership_state.effective().clone()));
        let (vote, membership) = state.await.map_err(|error| error.to_string())?;
        if index.log_id().leader_id.term != vote.leader_id.term {
            return Err("this node has just lost leadership".into());
        }
        Ok(Self { index: index.index(), vote, membership })
    }

    /// True if the leader and `followers` are a majority of each voter set.
    fn is_quorum(&self, followers: &[NodeId]) -> bool {
        let confirms = |id: &&NodeId| **id == self.vote.leader_id.voted_for || followers.contains(id);
        let mut configs = self.membership.membership().get_joint_config().iter();
        configs.all(|voters| 2 * voters.iter().filter(confirms).count() > voters.len())
    }
}

/// Adds this node's current term to a ReadIndex request. The metrics could be older than a granted vote.
pub async fn add_term(raft: &Consensus, headers: &mut MetadataMap) {
    if let Ok(term) = raft.with_raft_state(|state| state.vote_ref().leader_id.term).await {
        headers.insert(TERM_HEADER, term.into());
    }
}

/// The read index, if this node is the leader and forms a quorum with the asking `follower`.
pub async fn by_follower(raft: &Consensus, follower: NodeId, headers: &MetadataMap) -> Option<u64> {
    let term: u64 = headers.get(TERM_HEADER)?.to_str().ok()?.parse().ok()?;
    let read = Unconfirmed::read(raft).await.ok()?;
    let is_confirmed = read.vote.leader_id.term == term && read.is_quorum(&[follower]);
    (is_confirmed || Mutant::AnyFollowerConfirms.is_planted()).then_some(read.index)
}

/// Confirms read indexes by rounds of heartbeats, which may overlap.
pub struct HeartbeatRounds {
    network: Network,
    voters: Mutex<BTreeMap<NodeId, Arc<Voter>>>,
}

/// Yields the voter's id if it accepted the heartbeat.
type Reply = Shared<BoxFuture<'static, Option<NodeId>>>;

struct Voter {
    slots: Semaphore,
    /// The heartbeat that has not been sent yet.
    unsent: Mutex<Option<(Vote, Reply)>>,
}

impl HeartbeatRounds {
    pub fn new(network: Network) -> Self {
        Self { network, voters: Mutex::default() }
    }

    /// The read index, or the reason why there is none.
    pub async fn read_index(&self, raft: &Consensus) -> Result<u64, String> {
        let read = Unconfirmed::read(raft).await?;
        let followers = read.membership.voter_ids().filter(|id| *id != self.network.own_id);
        let mut replies: FuturesUnordered<_> = followers.map(|id| self.ask(id, read.vote)).collect();
        let mut confirmed = Vec::new();
        while !read.is_quorum(&confirmed) && !Mutant::ReplyFromBefore.is_planted() {
            confirmed.extend(replies.next().await.ok_or("no quorum confirmed this node as the leader")?);
        }
        Ok(read.index)
    }

    /// The reply to a heartbeat that is sent after this call.
    fn ask(&self, id: NodeId, vote: Vote) -> Reply {
        let new = || Arc::new(Voter { slots: Semaphore::new(SLOTS), unsent: Mutex::default() });
        let voter = self.voters.lock().entry(id).or_insert_with(new).clone();
        let mut unsent = voter.unsent.lock();
        if let Some((_, reply)) = unsent.as_ref().filter(|(other, _)| *other == vote) {
            return reply.clone();
        }
        // The call outlives a round that others complete. A peer closes a connection with many cancelled calls.
        let call = tokio::spawn(send(self.network.clone(), voter.clone(), id, vote));
        let reply = call.map(|accepted| accepted.ok().flatten()).boxed().shared();
        *unsent = Some((vote, reply.clone()));
        reply
    }
}

async fn send(network: Network, voter: Arc<Voter>, id: NodeId, vote: Vote) -> Option<NodeId> {
    let slot = voter.slots.acquire().await.ok()?;
    // A round that begins from now on needs a later heartbeat.
    voter.unsent.lock().take();
    let request = AppendEntriesRequest { vote, prev_log_id: None, entries: Vec::new(), leader_commit: None };
    let mut call = Box::pin(network.heartbeat(id, request, SLOT_TIME));
    let early = timeout(SLOT_TIME, &mut call).await;
    drop(slot);
    let reply = if let Ok(reply) = early { reply } else { call.await };
    matches!(reply, Ok(Ok(_))).then_some(id)
}
