//! The log prefix that a new leader has in common with each voter, as the votes show it.
//!
//! openraft finds that prefix by binary search over the retained log. Each step costs a round trip and resends up to
//! 2 MiB, and nothing commits meanwhile. A granted vote names the voter's last entry and is synced after it. If that
//! entry has the term of the candidate's last entry, both logs are equal up to the shorter one's end (Raft's log
//! matching property). Those entries are not sent. A commit still needs real replies for an entry of the new term.

use std::collections::BTreeMap;

use openraft::raft::{AppendEntriesRequest, VoteRequest, VoteResponse};
use parking_lot::Mutex;

use crate::storage::types::{NodeId, TypeConfig};

#[derive(Clone, Copy)]
struct Prefix {
    /// The term of the election. The prefix says nothing about any other term.
    term: u64,
    last_index: u64,
}

#[derive(Default)]
pub(super) struct CommonPrefixes(Mutex<BTreeMap<NodeId, Prefix>>);

impl CommonPrefixes {
    pub fn note_vote(&self, voter: NodeId, request: &VoteRequest<TypeConfig>, reply: &VoteResponse<TypeConfig>) {
        if let (true, Some(own), Some(other)) = (reply.vote_granted, request.last_log_id, reply.last_log_id)
            && own.leader_id == other.leader_id
        {
            let prefix = Prefix { term: request.vote.leader_id.term, last_index: own.index.min(other.index) };
            self.0.lock().insert(voter, prefix);
        }
    }

    /// Removes the entries that `voter` has. Returns true if that leaves none to send.
    pub fn trim(&self, voter: NodeId, request: &mut AppendEntriesRequest<TypeConfig>) -> bool {
        let prefix = self.0.lock().get(&voter).copied();
        let Some(prefix) = prefix.filter(|prefix| prefix.term == request.vote.leader_id.term) else { return false };
        let common = request.entries.partition_point(|entry| entry.log_id.index <= prefix.last_index);
        let Some(last) = request.entries.drain(..common).next_back() else { return false };
        request.prev_log_id = Some(last.log_id);
        request.entries.is_empty()
    }

    /// For a voter that reports a conflict, and so does not have the log that it voted with.
    pub fn forget(&self, voter: NodeId) {
        self.0.lock().remove(&voter);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::types::{Entry, Payload, Vote, log_id};

    /// A candidate for term 5 ends at entry 8 of term 3. Returns the entries among 1 to 8 that it sends in `term`.
    fn sent(term: u64, granted: bool, (last_term, last_index): (u64, u64)) -> Vec<u64> {
        let (prefixes, vote) = (CommonPrefixes::default(), Vote::new(5, 1));
        let reply = VoteResponse::new(vote, Some(log_id(last_term, last_index)), granted);
        prefixes.note_vote(2, &VoteRequest::new(vote, Some(log_id(3, 8))), &reply);
        let mut request = AppendEntriesRequest {
            vote: Vote::new_committed(term, 1),
            prev_log_id: Some(log_id(3, 0)),
            entries: (1..=8).map(|index| Entry { log_id: log_id(3, index), payload: Payload::Blank }).collect(),
            leader_commit: None,
        };
        assert_eq!(prefixes.trim(2, &mut request), request.entries.is_empty());
        assert_eq!(request.prev_log_id, Some(log_id(3, 8 - request.entries.len() as u64)));
        request.entries.iter().map(|entry| entry.log_id.index).collect()
    }

    #[test]
    fn only_entries_that_a_granted_vote_proves_are_left_out() {
        assert_eq!(sent(5, true, (3, 6)), [7, 8]);
        assert_eq!(sent(5, true, (3, 8)).len(), 0);
        assert_eq!(sent(5, true, (2, 6)).len(), 8, "the logs may have diverged");
        assert_eq!(sent(5, false, (3, 6)).len(), 8, "another leader may truncate the voter's log");
        assert_eq!(sent(7, true, (3, 6)).len(), 8, "the vote belongs to an earlier election");
    }
}
