//! Monitors free disk space and certificate expiry. Either can stop an unattended node.

use std::{path::PathBuf, sync::Arc, time::Duration};

use metrics::gauge;
use tokio_util::sync::CancellationToken;

use crate::{
    net::Transport,
    ops::metric,
    raft::RaftNode,
    seam::{Host, Lane, run},
};

/// How often it is looked at.
const INTERVAL: Duration = Duration::from_secs(10);

/// Keeps the metrics of disks and certificates up to date until the node stops. `directories`: what each is for, and
/// where it is.
pub async fn watch_machine(
    node: RaftNode,
    transport: Arc<Transport>,
    host: Host,
    directories: [(&'static str, PathBuf); 3],
    stopping: CancellationToken,
) {
    let directories = Arc::new(directories);
    loop {
        if let Some(expires_s) = transport.certificate_expires_s() {
            gauge!(metric::CERTIFICATE_EXPIRES).set(expires_s as f64);
        }
        let (node, files, directories) = (node.clone(), Arc::clone(&host.files), Arc::clone(&directories));
        let look = move || {
            let state = node.state_figures();
            gauge!(metric::STATE_BYTES).set(state.disk_bytes as f64);
            gauge!(metric::COMPACTION_PENDING).set(state.compaction_pending_bytes as f64);
            for (purpose, path) in &*directories {
                match files.free_bytes(path) {
                    Ok(free) => gauge!(metric::DISK_FREE, "directory" => *purpose).set(free as f64),
                    Err(error) => tracing::warn!(path = %path.display(), %error, "failed to read the free disk space"),
                }
            }
        };
        run(&*host.blocking, Lane::Read, look).await;
        tokio::select! {
            biased;
            () = stopping.cancelled() => return,
            () = tokio::time::sleep(INTERVAL) => {}
        }
    }
}
