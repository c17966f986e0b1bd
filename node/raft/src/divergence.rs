//! The log divergence check: whether this node's state can have come from the leader's log.
//!
//! Raft guarantees that a leader has every committed entry. A rolled-back disk breaks this: its node and another that
//! lacks the same entries can elect a leader without them, and new entries reuse their indexes. openraft assumes that
//! logs match up to the last committed entry and does not check. A node that had applied the old entries would keep a
//! different state for ever. A node that installs a snapshot has the cluster's state again.

use alert_storage::records::LogIdRecord;

use super::transport::wire::AppendRequest;

/// The entry of the leader's log that does not go with this node's, which is committed up to `committed`.
pub fn contradiction(request: &AppendRequest, committed: LogIdRecord) -> Option<LogIdRecord> {
    let ids = request.entries.iter().map(|entry| entry.log_id);
    let mut ids = ids.chain(request.previous).chain(request.leader_commit);
    // In one log a place has one entry, and terms never fall.
    ids.find(|id| id.cmp(&committed) != id.index.cmp(&committed.index))
}

#[cfg(test)]
mod tests {
    use alert_storage::records::VoteRecord;

    use super::*;
    use crate::transport::wire::{WireEntry, WirePayload};

    fn id((term, index): (u64, u64)) -> LogIdRecord {
        LogIdRecord { term, index }
    }

    /// What is found by a node whose log is committed up to entry 20 of term 2.
    fn found(
        previous: Option<(u64, u64)>,
        entries: &[(u64, u64)],
        leader_commit: Option<(u64, u64)>,
    ) -> Option<LogIdRecord> {
        let entry = |at: &(u64, u64)| WireEntry { log_id: id(*at), payload: WirePayload::Blank };
        let request = AppendRequest {
            vote: VoteRecord { term: 3, node_id: 1, committed: true },
            previous: previous.map(id),
            entries: entries.iter().map(entry).collect(),
            leader_commit: leader_commit.map(id),
        };
        contradiction(&request, id((2, 20)))
    }

    #[test]
    fn a_leader_that_lacks_what_is_committed_here_is_found_out_and_no_other_one() {
        assert_eq!(found(None, &[], None), None);
        assert_eq!(found(Some((2, 20)), &[(2, 21), (3, 22)], Some((2, 20))), None);
        assert_eq!(found(Some((1, 10)), &[(2, 11), (2, 12)], Some((3, 30))), None, "sent again");
        assert_eq!(found(Some((2, 25)), &[(3, 26)], Some((2, 19))), None);

        let lacks = [
            (found(None, &[], Some((3, 12))), (3, 12)),
            (found(Some((1, 10)), &[(3, 11)], None), (3, 11)),
            (found(Some((3, 20)), &[(3, 21)], None), (3, 20)),
            (found(Some((1, 20)), &[(3, 21)], None), (1, 20)),
            (found(Some((1, 25)), &[(3, 26)], None), (1, 25)),
        ];
        for (found, wanted) in lacks {
            assert_eq!(found, Some(id(wanted)));
        }
    }
}
