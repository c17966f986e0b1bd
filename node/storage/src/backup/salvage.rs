//! Builds a checkpoint with everything that a stopped node holds. It works on a copy, so the node's files stay evidence.

use std::{io, path::Path};

use crate::{
    Stopped,
    checkpoint::{CheckpointStore, begin_with_copy, find_newest, in_use},
    inspect::verified_fingerprint,
    log::LogStore,
    recover::{apply_rest, next_to_apply},
    state::Release,
};

/// Makes `scratch` a state directory with that checkpoint. Returns why the Raft log is not included, if it is not.
///
/// The log is applied to the node's state or, if that is damaged, to its snapshot or to an empty state.
pub async fn salvage(node: &Stopped, scratch: &Path) -> io::Result<Option<String>> {
    let (files, root, log) = (&*node.host.files, node.directory.state_root(), node.log());
    let snapshot = find_newest(files, &*node.engines, root).ok().flatten().map(|(path, _)| path);
    let bases = [in_use(files, root).ok().flatten(), snapshot].into_iter().flatten().map(Some).chain([None]);
    let mut failures = Vec::new();
    for base in bases {
        files.remove_directory(scratch)?;
        files.create_directories(scratch)?;
        match build(node, base.as_deref(), log.as_ref().ok(), scratch).await {
            Ok(()) => return Ok(log.err().map(|error| error.to_string())),
            Err(error) => failures.push(error),
        }
    }
    Err(failures.swap_remove(0))
}

async fn build(node: &Stopped, base: Option<&Path>, log: Option<&LogStore>, scratch: &Path) -> io::Result<()> {
    if let Some(base) = base {
        begin_with_copy(&*node.host.files, &*node.engines, base, scratch)?;
    }
    let directory = node.directory.with_state_root(scratch.into());
    let (state, checkpoints) = CheckpointStore::open(&node.host, &node.engines, &directory, Release::default())?;
    let built = async {
        if let Some(log) = log
            && log.purged_index()? < next_to_apply(&state).max(1)
        {
            apply_rest(&state, log).await?;
        }
        if next_to_apply(&state) <= log.map_or(0, LogStore::last_index) {
            return Err(io::Error::other("the node has no state that its log continues"));
        }
        verified_fingerprint(&state)?;
        match state.damage() {
            Some(damage) => Err(io::Error::other(damage)),
            None => Ok(checkpoints.build().await.map(drop)?),
        }
    };
    built.await.and(state.close().await.map_err(Into::into))
}
