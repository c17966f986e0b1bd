//! Monitors the size of the state, and the process's use of open files and memory.

use std::time::Duration;

use alert_raft::RaftNode;
use alert_runtime::{
    health::{Condition, Round},
    ops::{metric, resources},
    seam::{Lane, run},
};
use metrics::gauge;

const INTERVAL: Duration = Duration::from_secs(5);
/// A node with fewer spare file descriptors is about to fail to accept connections and to open data files.
const SPARE_FILES_MIN: u64 = 16;

/// Keeps the check `files` and the metrics of the machine up to date.
pub async fn watch(node: RaftNode) -> Round {
    run(&*node.host().blocking.clone(), Lane::Read, move || measure(&node)).await;
    Some(INTERVAL)
}

fn measure(node: &RaftNode) {
    if let Some((open, max)) = resources::open_files().zip(resources::open_files_max()) {
        gauge!(metric::OPEN_FILES).set(open as f64);
        gauge!(metric::OPEN_FILES_MAX).set(max as f64);
        node.health().report(
            Condition::FilesExhausted,
            open + SPARE_FILES_MIN > max,
            format!("{open} of {max} file descriptors are in use"),
        );
    }
    if let Some((used, max)) = resources::memory_bytes().zip(resources::memory_bytes_max()) {
        gauge!(metric::MEMORY).set(used as f64);
        gauge!(metric::MEMORY_MAX).set(max as f64);
    }
    gauge!(metric::NAME_INDEX_BYTES).set(node.name_index_bytes() as f64);
    let state = node.state_figures();
    gauge!(metric::STATE_BYTES).set(state.disk_bytes as f64);
    gauge!(metric::COMPACTION_PENDING).set(state.compaction_pending_bytes as f64);
}
