//! Tasks that react to changes in this node: progress and reconnected peers.

use std::time::Duration;

use alert_core::pb;
use alert_runtime::{backend::Applied, seam::Lane};
use alert_storage::{node_ids::read_removed_node_ids, types::LogId};
use openraft::async_runtime::WatchReceiver;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

use super::RaftNode;
use crate::Consensus;

/// Between two saves of the members' progress.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

impl RaftNode {
    /// Notes the members' progress while this node leads, and saves all that it knows. See `transport::held`.
    pub(super) async fn remember_progress(self, stopping: CancellationToken) {
        let (held, metrics) = (&self.0.hello.held, self.0.raft.data_metrics());
        let mut saved = held.entries();
        while !stopping.is_cancelled() {
            stopping.run_until_cancelled(tokio::time::sleep(PROGRESS_INTERVAL)).await;
            let now = metrics.borrow_watched().clone();
            held.merge(now.replication.into_iter().flatten().filter_map(|(node_id, matched)| {
                let id = matched.min(now.last_applied)?;
                Some(pb::PeerEntry { node_id, term: id.leader_id.term, index: id.index })
            }));
            let entries = held.entries();
            if entries != saved {
                let (node, files) = (self.0.clone(), self.host().files.clone());
                let save = move || node.hello.held.save(&*files, node.storage.directory.log_root());
                match self.host().run(Lane::Snapshot, save).await {
                    Ok(()) => saved = entries,
                    Err(error) => tracing::warn!(%error, "failed to save the progress of the members"),
                }
            }
        }
    }

    /// Tells the hello which nodes were removed, once the membership in effect has been applied here.
    fn note_removed(&self, applied_index: u64, known: &mut Option<LogId>) {
        let membership = self.0.cluster.membership();
        let Some(changed_at) = *membership.log_id() else { return };
        if *known == Some(changed_at) || changed_at.index > applied_index {
            return;
        }
        let view = self.0.storage.state.read().map_err(|error| error.to_string());
        let removed = view
            .and_then(|view| read_removed_node_ids(&view, membership.membership()).map_err(|error| error.to_string()));
        match removed {
            Ok(removed) => {
                self.0.hello.set_removed(removed);
                *known = Some(changed_at);
            }
            // Tried again at the next look.
            Err(error) => tracing::warn!(%error, "failed to read the ids of removed nodes"),
        }
    }

    /// Publishes readiness and progress to the services.
    pub(super) async fn publish(self, stopping: CancellationToken) {
        let mut position = self.0.storage.state.position();
        let mut members_known = None;
        loop {
            let seen = *position.borrow_and_update();
            let now = Applied { index: seen.applied_index().unwrap_or(0), revision: seen.revision };
            self.note_removed(now.index, &mut members_known);
            self.0.applied.send_if_modified(|applied| std::mem::replace(applied, now) != now);
            let ready = self.0.reads.check_ready().is_ok();
            if let Ok(view) = self.0.storage.state.read() {
                self.0.cluster.time_guard().observe(view.meta().time_ms, ready);
            }
            self.0.ready.send_if_modified(|before| std::mem::replace(before, ready) != ready);
            // Proofs do not announce themselves; until the first one the pump is looked at again soon.
            let again = if ready { Duration::from_millis(500) } else { Duration::from_millis(10) };
            tokio::select! {
                biased;
                () = stopping.cancelled() => break,
                changed = position.changed() => if changed.is_err() { break },
                () = tokio::time::sleep(again) => {}
            }
        }
        self.0.ready.send_replace(false);
    }
}

/// A peer whose entries can flow again is not left waiting for the end of a backoff.
pub(super) async fn reset_backoffs(raft: Consensus, mut up: mpsc::UnboundedReceiver<u64>) {
    while let Some(node_id) = up.recv().await {
        if raft.is_leader() && raft.trigger().reset_backoff([node_id]).await.is_err() {
            return;
        }
    }
}
