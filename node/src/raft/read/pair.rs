//! ReadIndex in one round trip, where the leader and the asking follower are a quorum: with two or three voters.
//!
//! ReadIndex needs a quorum whose members were all still in the leader's term after the read began. The follower reads
//! its term after that moment and sends it along, and the leader reads its own when the request arrives. So no newer
//! leader was elected before the read began, and the heartbeat round is not needed. No clock is involved.

use std::time::Duration;

use openraft::raft::linearizable_read::LinearizerOption;
use tonic::metadata::MetadataMap;

use crate::{raft::Consensus, storage::types::NodeId};

/// Older releases neither send nor read this header.
const TERM_HEADER: &str = "alertstore-term";

/// Adds this node's current term to a ReadIndex request. The metrics could be older than a granted vote.
pub async fn add_term(raft: &Consensus, headers: &mut MetadataMap) {
    if let Ok(term) = raft.with_raft_state(|state| state.vote_ref().leader_id.term).await {
        headers.insert(TERM_HEADER, term.into());
    }
}

/// The read index, if this node is the leader and forms a quorum with `follower`.
pub async fn read_index(raft: &Consensus, follower: NodeId, headers: &MetadataMap) -> Option<u64> {
    let term: u64 = headers.get(TERM_HEADER)?.to_str().ok()?.parse().ok()?;
    // The lease only lets openraft return the index without a round. The check below makes it safe.
    let unconfirmed = LinearizerOption::new(None, false).with_wait_timeout(Duration::ZERO);
    let index = *raft.get_read_linearizer(unconfirmed).await.ok()?.read_log_id();
    let is_confirmed = raft.with_raft_state(move |state| {
        let leader = state.vote_ref().leader_id;
        let mut configs = state.membership_state.effective().membership().get_joint_config().iter();
        leader.term == term
            && configs.all(|voters| {
                2 * voters.iter().filter(|id| [leader.voted_for, follower].contains(id)).count() > voters.len()
            })
    });
    (index.log_id().leader_id.term == term && is_confirmed.await.ok()?).then(|| index.index())
}
