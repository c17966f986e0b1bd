//! Keeps the node's events over a restart.

use std::{io::ErrorKind, path::PathBuf, time::Duration};

use alert_core::state::{SAVED_EVENTS_LEVEL, read_command_level};
use alert_raft::RaftNode;
use alert_runtime::{
    health::{Duty, Phase, Round},
    seam::Lane,
};
use alert_storage::{
    data_directory::replace_file,
    records::{seal, unseal},
};

/// In the log directory.
const FILE: &str = "events";
/// A crash loses the events of this time, which are then only in the log.
const INTERVAL: Duration = Duration::from_secs(1);
const LAST_SAVE_TIMEOUT: Duration = Duration::from_secs(2);

fn path(node: &RaftNode) -> PathBuf {
    node.storage().directory.log_root().join(FILE)
}

/// Loads the earlier events. A file that cannot be read is replaced, because the log has its events too.
pub(super) async fn start(node: &RaftNode) {
    let (files, path) = (node.host().files.clone(), path(node));
    match node.host().run(Lane::Read, move || files.read(&path)).await {
        Err(error) if error.kind() == ErrorKind::NotFound => {}
        read => match read.map_err(|error| error.to_string()).and_then(|bytes| unseal(&bytes)) {
            Ok(saved) => node.health().load_events(saved),
            Err(error) => tracing::warn!(%error, "failed to read the events from before the start"),
        },
    }
    // After the leadership has been transferred, so that those events are saved too.
    node.health().job("events").finishing(Phase::Shipping, LAST_SAVE_TIMEOUT).repeat(node, Saver::default());
}

#[derive(Default)]
struct Saver {
    is_enabled: bool,
    saved_count: u64,
}

impl Duty<RaftNode> for Saver {
    async fn round(&mut self, node: &RaftNode) -> Round {
        if !self.is_enabled {
            let level = node.inspect("the feature version", |view| read_command_level(view)).await;
            self.is_enabled = level >= Some(SAVED_EVENTS_LEVEL);
        }
        if self.is_enabled
            && let Some((count, events)) = node.health().save_events(node.host().clock.wall_ms(), self.saved_count)
        {
            let (files, path) = (node.host().files.clone(), path(node));
            match node.host().run(Lane::Read, move || replace_file(&*files, &path, &seal(&events))).await {
                Ok(()) => self.saved_count = count,
                // A full or failing disk has a check of its own.
                Err(error) => tracing::warn!(%error, "failed to save the events"),
            }
        }
        Some(INTERVAL)
    }
}
