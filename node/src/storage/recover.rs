//! Turns one surviving node into a cluster of its own, after the quorum is lost for good.
//!
//! The whole log is applied, also the entries that the node does not know to be committed, because the leader may have
//! acknowledged them. The node then becomes the only member, in a new epoch. The other members count as removed, and
//! the handshake refuses any node from an earlier epoch. A marker file keeps the node from starting on a partial
//! result.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    path::PathBuf,
};

use alert_core::{
    codec,
    state::family::{Family, sys},
};
use openraft::{RaftLogReader, storage::RaftLogStorage};

use super::{
    Storage,
    data_directory::{DataDirectory, replace_file, sync_parent},
    log::entry::proposed_at_ms,
    node_ids::used_node_ids,
    records::RaftMeta,
    types::{Entry, Membership, Node, Payload, StoredMembership, log_id},
};
use crate::seam::{FileSystem, Host};

const MARKER: &str = "RECOVERING";
/// Bytes of log that are read and applied at once.
const CHUNK_BYTES: usize = 4 << 20;

/// What a stopped node holds.
#[derive(Debug, Clone)]
pub struct Survey {
    /// The newest membership that it knows.
    pub membership: Membership,
    pub epoch: u64,
    pub last_index: u64,
    /// Entries that it does not know to be committed.
    pub unconfirmed_entries: u64,
    /// The time of its newest entry, in milliseconds since 1970.
    pub last_entry_ms: u64,
}

fn marker(directory: &DataDirectory) -> PathBuf {
    directory.log_root().join(MARKER)
}

/// True if a recovery began and did not finish.
pub fn is_unfinished(files: &dyn FileSystem, directory: &DataDirectory) -> bool {
    files.exists(&marker(directory))
}

/// The next entries from index `from` on; none at the end of the log.
async fn entries_from(storage: &Storage, from: u64) -> io::Result<Vec<Entry>> {
    let entries = storage.log.reader().read(from, u64::MAX, CHUNK_BYTES).await?;
    if entries.first().is_some_and(|entry| entry.log_id.index != from) {
        return Err(behind_snapshot());
    }
    Ok(entries)
}

fn behind_snapshot() -> io::Error {
    io::Error::other("this node stopped while it installed a snapshot; start it, stop it, and try again")
}

fn next_to_apply(storage: &Storage) -> u64 {
    storage.state.raft_meta().last_applied.map_or(0, |id| id.index + 1)
}

/// Reads what the node holds. Changes nothing.
///
/// # Errors
/// The node cannot be recovered, or its data cannot be read.
pub async fn survey(storage: &Storage) -> io::Result<Survey> {
    if let Some(damage) = storage.state.damage() {
        return Err(io::Error::other(format!("{damage}; recover another node, or restore a backup")));
    }
    let applied = storage.state.raft_meta();
    if storage.checkpoints.newest().is_some_and(|snapshot| snapshot.last_log_id() > applied.last_applied) {
        return Err(behind_snapshot());
    }
    let committed = storage.log.clone().read_committed().await?.max(applied.last_applied);
    let mut survey = Survey {
        membership: applied.membership.membership().clone(),
        epoch: storage.state.epoch(),
        last_index: applied.last_applied.map_or(0, |id| id.index),
        unconfirmed_entries: 0,
        last_entry_ms: storage.state.read()?.meta().time_ms,
    };
    let mut entries = entries_from(storage, next_to_apply(storage)).await?;
    while !entries.is_empty() {
        for entry in entries {
            survey.last_index = entry.log_id.index;
            survey.unconfirmed_entries += u64::from(Some(entry.log_id) > committed);
            survey.last_entry_ms = survey.last_entry_ms.max(proposed_at_ms(&entry).unwrap_or(0));
            if let Payload::Membership(membership) = entry.payload {
                survey.membership = membership;
            }
        }
        entries = entries_from(storage, survey.last_index + 1).await?;
    }
    if survey.membership.nodes().next().is_none() {
        return Err(io::Error::other("this node holds no cluster data; recover a node that was a member"));
    }
    Ok(survey)
}

/// Makes `node` the only member, and returns the new epoch. After an interruption it can be run again.
///
/// # Errors
/// The data cannot be read or written.
pub async fn recover(host: &Host, storage: &Storage, survey: &Survey, node: Node) -> io::Result<u64> {
    let (files, marker) = (&*host.files, marker(&storage.directory));
    replace_file(files, &marker, b"Run 'alertd recover' again.\n")?;
    loop {
        let entries = entries_from(storage, next_to_apply(storage)).await?;
        if entries.is_empty() {
            break;
        }
        storage.state.apply(entries).await?;
    }

    let identity = storage.directory.identity();
    let (id, node) = (identity.node_id, Node { incarnation: identity.incarnation.clone(), ..node });
    let voted = storage.log.reader().read_vote().await?.map_or(0, |vote| vote.leader_id.term);
    let applied = storage.state.raft_meta().last_applied.map_or(0, |id| id.leader_id.term);
    let last = log_id(voted.max(applied) + 1, next_to_apply(storage));
    let alone = Membership::new(vec![BTreeSet::from([id])], BTreeMap::from([(id, node)])).map_err(io::Error::other)?;
    let members: Vec<u64> = survey.membership.nodes().map(|(id, _)| *id).collect();
    let epoch = own_epoch((survey.epoch + 1).max(host.clock.wall_ms() / 1000), id, &members);
    let mut writes = used_node_ids(&alone);
    writes.push((Family::Sys, sys::EPOCH.to_vec(), Some(codec::encode(&epoch))));
    let raft = RaftMeta { last_applied: Some(last), membership: StoredMembership::new(Some(last), alone) };
    storage.state.apply_batch(writes, raft)?;
    // The checkpoint makes the state durable. The log is purged, so new nodes join by snapshot and get the epoch.
    storage.checkpoints.build().await?;
    storage.log.clone().begin_behind(last, id).await?;
    files.remove_file(&marker)?;
    sync_parent(files, &marker)?;
    Ok(epoch)
}

/// The first epoch from `least` on that no other member would choose. Two survivors that are recovered in the same
/// second by mistake then still differ.
fn own_epoch(least: u64, id: u64, members: &[u64]) -> u64 {
    let (count, rank) = (members.len() as u64, members.iter().filter(|other| **other < id).count() as u64);
    least + (rank + count - least % count) % count
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::testing::{create, on_every_engine, vote};

    #[test]
    fn two_survivors_never_choose_the_same_epoch() {
        let members = [2, 5, 9];
        for (one, other) in (100..106).flat_map(|one| (100..106).map(move |other| (one, other))) {
            assert!((one..one + 3).contains(&own_epoch(one, 5, &members)));
            assert_ne!(own_epoch(one, 5, &members), own_epoch(other, 9, &members));
        }
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn entries_that_the_survivor_did_not_know_to_be_committed_are_kept() {
        on_every_engine(|bench| async move {
            let (host, storage) = (Host::real(), bench.storage("node").unwrap());
            assert!(survey(&storage).await.unwrap_err().to_string().contains("holds no cluster data"));
            vote(&storage).await;
            let nodes: BTreeMap<u64, Node> = (1..=3).map(|id| (id, Node::default())).collect();
            let three = Membership::new(vec![nodes.keys().copied().collect()], nodes).unwrap();
            let first = Entry { log_id: log_id(0, 0), payload: Payload::Membership(three) };
            let flushed = openraft::storage::IOFlushed::noop();
            storage.log.clone().append([first, create(1, 1), create(2, 2)], flushed).await.unwrap();
            storage.log.flush().await.unwrap();

            let found = survey(&storage).await.unwrap();
            assert_eq!((found.last_index, found.unconfirmed_entries, found.membership.nodes().count()), (2, 3, 3));
            let epoch = recover(&host, &storage, &found, Node::default()).await.unwrap();
            assert!(!is_unfinished(&*host.files, &storage.directory));
            storage.close().await.unwrap();
            drop(storage);

            let storage = bench.storage("node").unwrap();
            assert_eq!((storage.state.epoch(), storage.state.read().unwrap().meta().alerts()), (epoch, 2));
            assert_eq!(survey(&storage).await.unwrap().membership.nodes().count(), 1);
        })
        .await;
    }
}
