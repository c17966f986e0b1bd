//! Creates a new single-node cluster from a backup.
//!
//! The new cluster is isolated from the old one:
//!
//! * *Old nodes* cannot connect. The only member is this node, with a new id and a new data directory. Every old node
//!   counts as removed (`raft::transport::handshake`). A node that joined after the backup and is in no list expects
//!   data directories that do not exist here.
//! * *Old tokens and cursors* belong to another epoch. The epoch comes from the clock, so no two restores share one,
//!   even from the same backup.
//! * *Later commands and erasures* are applied again before any node starts (`later`).
//!
//! If the backup is from an older release whose index this one cannot maintain, `renew` rebuilds the index.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    path::{Path, PathBuf},
    sync::Arc,
};

use alert_audit::Members;
use alert_core::{
    codec,
    state::{
        Loss, View,
        family::{Family, sys},
    },
};
use alert_runtime::seam::{FileSystem, Host};

use super::{BackupError, Epoch, ErasureList, Later, MANIFEST, Replay, STATE, renew::renew_index};
use crate::{
    audit_disk::SeamDisk,
    checkpoint::{CheckpointError, CheckpointStore, Manifest, begin_with, check_space},
    data_directory::{DataDirectory, DirectoryOptions},
    engine::Engines,
    fork::Fork,
    log::LogStore,
    node_ids::used_node_ids,
    records::{MembershipRecord, RaftMeta},
    recover::next_to_apply,
    set_aside::Disks,
    state::{Release, StateError, StateStore},
    types::{Membership, Node, NodeId, StoredMembership, log_id},
};

/// What is restored, and where.
#[derive(Debug, Clone)]
pub struct RestoreOptions {
    /// The new node's directories. All have to be empty.
    pub directories: DirectoryOptions,
    pub audit_directory: PathBuf,
    /// How the membership names it; the incarnation is filled in.
    pub node: Node,
    /// The backup.
    pub from: PathBuf,
    /// Newer backups, or erasure lists.
    pub erasures: Vec<PathBuf>,
    pub replay: Replay,
    /// The result shares no lineage with the real cluster, so neither clients nor a store take it for that.
    pub is_drill: bool,
}

/// What came of it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Restored {
    pub epoch: u64,
    /// Replicated time of the last restored entry, milliseconds since 1970.
    pub backup_ms: u64,
    pub alerts: u64,
    /// Alerts of the backup that were erased again.
    pub erased_again: u64,
    pub replayed_entries: u64,
    pub loss: Loss,
}

/// Makes a node's directories out of a backup, on which it starts as a cluster of its own.
///
/// # Errors
/// One sentence. The directories may hold a part of the backup then; no node starts on them.
pub async fn restore(
    host: &Host,
    engines: &Arc<dyn Engines>,
    options: &RestoreOptions,
) -> Result<Restored, BackupError> {
    restore_as(host, engines, options, Release::default(), false).await.map(|it| it.0)
}

/// The same as `release` would. `is_temporary` says that the backup is deleted next, so the node may take its files.
/// Also returns the report on the later log.
pub async fn restore_as(
    host: &Host,
    engines: &Arc<dyn Engines>,
    options: &RestoreOptions,
    release: Release,
    is_temporary: bool,
) -> Result<(Restored, String), BackupError> {
    let files = &*host.files;
    let RestoreOptions { directories, from, .. } = options;
    let manifest = read_manifest(files, from)?;
    manifest.check_origin(&directories.cluster_id, release)?;
    let backup = ErasureList::read(files, from, &directories.cluster_id)?;
    let newer = read_newer(files, options, &backup)?;
    let disks = Disks { data: directories.clone(), audit: options.audit_directory.clone() };
    let has_audit_log = disks.check_audit_for_restore(files, options.is_drill)?;
    // If this list is damaged, the node leaves that log open-ended.
    let seen = Members::read(&SeamDisk(files), &disks.audit).unwrap_or_default();
    used_nodes(options, &backup, &newer, &seen)?;
    let directory = DataDirectory::for_restore(host, directories, release.layout())?;
    check_space(files, directory.state_root(), if is_temporary { 0 } else { manifest.size_bytes() })?;
    begin_with(files, &**engines, &manifest, &from.join(STATE), is_temporary, directory.state_root(), release)?;

    let release = Release { renews_index: true, ..release };
    let (state, checkpoints) = CheckpointStore::open(host, engines, &directory, release)?;
    let (erasures, rest) = options.replay.run(files, &state).await?;
    let backup = ErasureList::of(&directories.cluster_id, &state.database())?;
    let used = used_nodes(options, &backup, &newer, &seen)?;
    let (meta, parent, is_drill) = (state.read()?.meta().clone(), state.raft_meta(), options.is_drill);
    let fork = Fork {
        parent_epoch: backup.epoch,
        log_index: parent.last_applied.map_or(0, |id| id.index),
        revision: meta.revision,
        at_ms: host.clock.wall_ms(),
        former_members: if is_drill {
            Vec::new()
        } else {
            MembershipRecord::from(parent.membership.membership()).nodes
        },
        is_drill,
    };
    let mut later = Later::new(&options.replay.choices, options.replay.is_complete);
    later.erasures = newer.iter().flat_map(|list| list.erasures.clone()).chain(erasures).collect();
    let erased_again = repeat_later(files, &state, &options.replay, rest, &mut later).map_err(BackupError::LaterLog)?;
    let loss = Loss { from_ms: meta.time_ms.max(options.replay.complete_ms), to_ms: fork.at_ms };
    let loss = loss.joined(&state.read()?).map_err(StateError::from)?;
    let node = Node { incarnation: directory.identity().incarnation.clone(), ..options.node.clone() };
    let raft = alone(&parent, directories.node_id, node)?;
    let highest = newer.iter().map(|list| list.epoch).fold(backup.epoch.max(options.replay.highest_epoch), u64::max);
    let epoch = (highest + 1).max(host.clock.wall_ms() / 1000);
    let mut writes = fork.writes(epoch, loss);
    writes.extend(
        used.iter().map(|(id, data)| (Family::Sys, sys::used_node_id(*id), (!is_drill).then(|| codec::encode(data)))),
    );
    writes.extend(used_node_ids(raft.membership.membership()));
    state.apply_batch(writes, raft.clone())?;
    if !is_drill {
        let was_member = |id: &NodeId| fork.former_members.iter().any(|it| it.id == *id);
        later
            .left_behind
            .members
            .extend(used.into_iter().filter(|(id, _)| was_member(id) || !backup.used_nodes.contains_key(id)));
        later.left_behind.store(&state, fork.at_ms).map_err(BackupError::LaterLog)?;
    }
    fork.note_doubts(&state)?;
    let alerts = state.read()?.meta().alerts();
    // It makes all of this durable, and is what the next nodes join by.
    checkpoints.build().await?;
    state.close().await?;

    let last = raft.last_applied.expect("it was made a few lines above");
    let mut log = LogStore::open(host, &**engines, &directory)?;
    log.begin_behind(last, directories.node_id).await.map_err(BackupError::io(&directory.log_database()))?;
    log.close().await?;
    if has_audit_log {
        disks.set_audit_aside(host).map_err(BackupError::io(&disks.audit))?;
    }
    directory.claim(files)?;
    let replayed_entries = fork.log_index - manifest.last_applied.map_or(0, |id| id.index);
    Ok((Restored { epoch, backup_ms: backup.until_ms, alerts, erased_again, replayed_entries, loss }, later.report()))
}

/// Applies everything after the exact replay, whose remaining segments are `rest`. Returns the number of replayed alerts
/// that are erased now.
fn repeat_later(
    files: &dyn FileSystem,
    state: &StateStore,
    replay: &Replay,
    rest: &[PathBuf],
    later: &mut Later,
) -> io::Result<u64> {
    let (replayed, read) = (state.read()?, |path: &PathBuf| super::replay::read(files, path).map_err(io::Error::other));
    renew_index(state)?;
    let is_exact = state.read()?.meta() == replayed.meta();
    let until_ms = if replay.later_segments.is_empty() { replay.until_ms } else { Some(0) };
    let own = rest.iter().chain(&replay.later_segments).map(read);
    later.add(state, Epoch::Own { is_exact, until_ms }, next_to_apply(state), own)?;
    replay.other_epochs.iter().try_for_each(|paths| later.add(state, Epoch::Other, 0, paths.iter().map(read)))?;
    later.erase(state)?;
    later.rewind(state)?;
    later.check_names()?;
    BTreeSet::from_iter(later.erasures.iter().map(|it| it.id)).into_iter().try_fold(0, |count, id| {
        Ok(count + u64::from(replayed.get(Family::Alerts, id.as_bytes()).map_err(io::Error::other)?.is_some()))
    })
}

/// The manifest of the backup in the directory `from`.
pub fn read_manifest(files: &dyn FileSystem, from: &Path) -> Result<Manifest, BackupError> {
    let path = from.join(MANIFEST);
    if !files.exists(&path) {
        return Err(BackupError::NotWhole { path: from.to_path_buf(), reason: "it has no manifest".into() });
    }
    Ok(Manifest::decode(&files.read(&path).map_err(BackupError::io(&path))?)?)
}

/// The lists that the operator has. One that is not newer than the backup knows nothing that the backup does not.
fn read_newer(
    files: &dyn FileSystem,
    options: &RestoreOptions,
    backup: &ErasureList,
) -> Result<Vec<ErasureList>, BackupError> {
    let read = |path: &PathBuf| {
        let list = ErasureList::read(files, path, &options.directories.cluster_id)?;
        if list.until_ms <= backup.until_ms {
            let (until_ms, backup_ms) = (list.until_ms, backup.until_ms);
            return Err(BackupError::OldErasures { path: path.clone(), until_ms, backup_ms });
        }
        Ok(list)
    };
    options.erasures.iter().map(read).collect()
}

/// Every node that is known to have been a member; the new one must not be among them.
fn used_nodes(
    options: &RestoreOptions,
    backup: &ErasureList,
    newer: &[ErasureList],
    seen: &Members,
) -> Result<BTreeMap<NodeId, String>, BackupError> {
    let node_id = options.directories.node_id;
    let lists = [backup].into_iter().chain(newer);
    let seen = seen.until(0).map(|(id, data, _)| (id, data.to_owned()));
    let used = BTreeMap::from_iter(seen.chain(lists.flat_map(|list| list.used_nodes.clone())));
    match used.last_key_value() {
        Some((highest, _)) if used.contains_key(&node_id) => Err(BackupError::UsedNode { node_id, highest: *highest }),
        _ => Ok(used),
    }
}

/// This node alone, from an entry on that no log holds: the one behind the backup's last, in a later term.
fn alone(parent: &RaftMeta, id: NodeId, node: Node) -> Result<RaftMeta, CheckpointError> {
    let last = parent.last_applied.map_or(log_id(1, 1), |last| log_id(last.leader_id.term + 1, last.index + 1));
    let membership = Membership::new(vec![BTreeSet::from([id])], BTreeMap::from([(id, node)]));
    let membership = membership.map_err(|error| CheckpointError::Manifest(error.to_string()))?;
    Ok(RaftMeta { last_applied: Some(last), membership: StoredMembership::new(Some(last), membership) })
}
