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

use alert_core::state::Loss;
use alert_runtime::seam::{FileSystem, Host};
use openraft::{RaftLogReader, storage::RaftLogStorage};

use super::{
    Stopped, Storage,
    checkpoint::find_newest,
    data_directory::{DataDirectory, replace_file, sync_parent},
    fork::Fork,
    log::{LogStore, entry::proposed_at_ms},
    node_ids::used_node_ids,
    records::{MembershipRecord, RaftMeta},
    state::StateStore,
    types::{Entry, Membership, Node, Payload, StoredMembership, log_id},
};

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
    pub last_term: u64,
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
async fn entries_from(log: &LogStore, from: u64) -> io::Result<Vec<Entry>> {
    let entries = log.reader().read(from, u64::MAX, CHUNK_BYTES).await?;
    if entries.first().is_some_and(|entry| entry.log_id.index != from) {
        return Err(behind_snapshot());
    }
    Ok(entries)
}

fn behind_snapshot() -> io::Error {
    io::Error::other("this node stopped while it installed a snapshot; start it, stop it, and try again")
}

pub(super) fn next_to_apply(state: &StateStore) -> u64 {
    state.raft_meta().last_applied.map_or(0, |id| id.index + 1)
}

/// Applies every entry of `log` that `state` lacks, committed or not.
pub(super) async fn apply_rest(state: &StateStore, log: &LogStore) -> io::Result<()> {
    while let entries = entries_from(log, next_to_apply(state)).await?
        && !entries.is_empty()
    {
        state.apply(entries).await?;
    }
    Ok(())
}

/// Reads what the node holds. Changes nothing.
///
/// # Errors
/// The node cannot be recovered, or its data cannot be read.
pub async fn survey(node: &Stopped) -> io::Result<Survey> {
    let files = &*node.host.files;
    node.directory
        .check_trusted(files)
        .map_err(|error| io::Error::other(format!("{error}; to keep its data, run 'alertd backup'")))?;
    let (mut log, state) = (node.log()?, node.state()?);
    if let Some(damage) = state.damage() {
        return Err(io::Error::other(format!("{damage}; recover another node, or restore a backup")));
    }
    let applied = state.raft_meta();
    let snapshot = find_newest(files, &*node.engines, node.directory.state_root())?;
    if snapshot.is_some_and(|(_, snapshot)| snapshot.last_log_id() > applied.last_applied) {
        return Err(behind_snapshot());
    }
    let committed = log.read_committed().await?.max(applied.last_applied);
    let mut survey = Survey {
        membership: applied.membership.membership().clone(),
        epoch: state.epoch(),
        last_term: log.last_id().max(applied.last_applied).map_or(0, |id| id.leader_id.term),
        last_index: applied.last_applied.map_or(0, |id| id.index),
        unconfirmed_entries: 0,
        last_entry_ms: state.read()?.meta().time_ms,
    };
    let mut entries = entries_from(&log, next_to_apply(&state)).await?;
    while !entries.is_empty() {
        for entry in entries {
            survey.last_index = entry.log_id.index;
            survey.unconfirmed_entries += u64::from(Some(entry.log_id) > committed);
            survey.last_entry_ms = survey.last_entry_ms.max(proposed_at_ms(&entry).unwrap_or(0));
            if let Payload::Membership(membership) = entry.payload {
                survey.membership = membership;
            }
        }
        entries = entries_from(&log, survey.last_index + 1).await?;
    }
    if survey.membership.nodes().next().is_none() {
        return Err(io::Error::other("this node holds no cluster data; recover a node that was a member"));
    }
    Ok(survey)
}

/// Makes `node` the only member, and returns the new epoch and its possible loss.
/// After an interruption it can be run again.
///
/// # Errors
/// The data cannot be read or written.
pub async fn recover(host: &Host, storage: &Storage, survey: &Survey, node: Node) -> io::Result<(u64, Loss)> {
    recover_and(host, storage, survey, node, |_| Ok(())).await
}

/// [`recover`] with a change of the state after its whole log.
pub async fn recover_and(
    host: &Host,
    storage: &Storage,
    survey: &Survey,
    node: Node,
    change: impl FnOnce(&StateStore) -> io::Result<()>,
) -> io::Result<(u64, Loss)> {
    let (files, marker) = (&*host.files, marker(&storage.directory));
    replace_file(files, &marker, b"Run 'alertd recover' again.\n")?;
    apply_rest(&storage.state, &storage.log).await?;

    let identity = storage.directory.identity();
    let (id, node) = (identity.node_id, Node { incarnation: identity.incarnation.clone(), ..node });
    let voted = storage.log.reader().read_vote().await?.map_or(0, |vote| vote.leader_id.term);
    let applied = storage.state.raft_meta().last_applied.map_or(0, |id| id.leader_id.term);
    let last = log_id(voted.max(applied) + 1, next_to_apply(&storage.state));
    let alone = Membership::new(vec![BTreeSet::from([id])], BTreeMap::from([(id, node)])).map_err(io::Error::other)?;
    let members: Vec<u64> = survey.membership.nodes().map(|(id, _)| *id).collect();
    let epoch = own_epoch((survey.epoch + 1).max(host.clock.wall_ms() / 1000), id, &members);
    let (view, at_ms) = (storage.state.read()?, host.clock.wall_ms());
    let loss = Loss { from_ms: survey.last_entry_ms, to_ms: at_ms }.joined(&view).map_err(io::Error::other)?;
    let mut former_members = MembershipRecord::from(&survey.membership).nodes;
    former_members.retain(|member| member.id != id);
    let earlier = Fork::read(&view).map_err(io::Error::other)?;
    let is_drill = earlier.as_ref().is_some_and(|it| it.is_drill);
    let (parent_epoch, log_index, revision) = (survey.epoch, survey.last_index, view.meta().revision);
    // A repeated recovery must not forget the members that the first one left behind.
    let fork = earlier.filter(|_| former_members.is_empty());
    let fork = fork.unwrap_or(Fork { parent_epoch, log_index, revision, at_ms, former_members, is_drill });
    drop(view);
    change(&storage.state)?;
    fork.note_doubts(&storage.state)?;
    let mut writes = used_node_ids(&alone);
    writes.extend(fork.writes(epoch, loss));
    let raft = RaftMeta { last_applied: Some(last), membership: StoredMembership::new(Some(last), alone) };
    storage.state.apply_batch(writes, raft)?;
    // The checkpoint makes the state durable. The log is purged, so new nodes join by snapshot and get the epoch.
    storage.checkpoints.build().await?;
    storage.log.clone().begin_behind(last, id).await?;
    files.remove_file(&marker)?;
    sync_parent(files, &marker)?;
    Ok((epoch, loss))
}

/// The first epoch from `least` on that no other member would choose. Two survivors that are recovered in the same
/// second by mistake then still differ.
fn own_epoch(least: u64, id: u64, members: &[u64]) -> u64 {
    let (count, rank) = (members.len() as u64, members.iter().filter(|other| **other < id).count() as u64);
    least + (rank + count - least % count) % count
}

#[cfg(test)]
mod tests {
    use alert_core::{
        pb,
        state::{
            command::{Batch, Command, Proposal},
            exchange::{ExchangeCommand, Progress, read_following},
        },
    };
    use prost::Message;

    use super::*;
    use crate::testing::{batch, create, creation, on_every_engine, vote};

    #[test]
    fn two_survivors_never_choose_the_same_epoch() {
        let members = [2, 5, 9];
        for (one, other) in (100..106).flat_map(|one| (100..106).map(move |other| (one, other))) {
            assert!((one..one + 3).contains(&own_epoch(one, 5, &members)));
            assert_ne!(own_epoch(one, 5, &members), own_epoch(other, 9, &members));
        }
    }

    /// Makes NL a followed source that is up to date.
    fn follow(term: u64, index: u64) -> Entry {
        let followed = vec![pb::FollowedSource { name: "NL".into(), ..Default::default() }];
        let progress = Some(Progress { as_of_ms: 1, generation: 7, ..Default::default() });
        let commands = [
            Command::Enable { level: 4 },
            ExchangeCommand::PutRules { rules: pb::ExchangeRules { followed, ..Default::default() }.encode_to_vec() }
                .into(),
            ExchangeCommand::Receive { source: "NL".into(), sequence: 1, changes: Vec::new(), progress }.into(),
        ];
        let proposals = commands.map(|command| Proposal { command, ..creation(index) }).into();
        batch(term, index, &Batch { proposed_at_ms: 0, proposals })
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn entries_that_the_survivor_did_not_know_to_be_committed_are_kept() {
        on_every_engine(|bench| async move {
            let (host, storage) = (Host::real(), bench.storage("node").unwrap());
            let stop_and_survey = async |storage: Storage| {
                storage.close().await.unwrap();
                drop(storage);
                survey(&Stopped::open(&host, &bench.engines, &bench.options("node")).unwrap()).await
            };
            assert!(stop_and_survey(storage).await.unwrap_err().to_string().contains("holds no cluster data"));
            let storage = bench.storage("node").unwrap();
            vote(&storage).await;
            let nodes: BTreeMap<u64, Node> = (1..=3).map(|id| (id, Node::default())).collect();
            let three = Membership::new(vec![nodes.keys().copied().collect()], nodes).unwrap();
            let first = Entry { log_id: log_id(0, 0), payload: Payload::Membership(three) };
            let flushed = openraft::storage::IOFlushed::noop();
            storage.log.clone().append([first, create(1, 1), create(2, 2), follow(2, 3)], flushed).await.unwrap();
            storage.log.flush().await.unwrap();

            let found = stop_and_survey(storage).await.unwrap();
            let storage = bench.storage("node").unwrap();
            assert_eq!((found.last_index, found.unconfirmed_entries, found.membership.nodes().count()), (3, 4, 3));
            let (epoch, _) = recover(&host, &storage, &found, Node::default()).await.unwrap();
            assert!(!is_unfinished(&*host.files, &storage.directory));
            storage.close().await.unwrap();
            drop(storage);

            let storage = bench.storage("node").unwrap();
            assert_eq!((storage.state.epoch(), storage.state.read().unwrap().meta().alerts()), (epoch, 2));
            let progress = read_following(&storage.state.read().unwrap(), "NL").unwrap().unwrap().progress;
            assert_eq!((progress.generation, progress.as_of_ms), (7, 0), "the owner must confirm the copy again");
            assert_eq!(stop_and_survey(storage).await.unwrap().membership.nodes().count(), 1);
        })
        .await;
    }
}
