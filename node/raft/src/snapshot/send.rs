//! Sends a snapshot to one peer: the manifest, then the files that the peer lacks, windowed and rate-limited. A
//! transfer times out only if it stalls, however long it takes. The next attempt resumes where this one stopped.

use std::time::Duration;

use alert_core::pb::{SnapshotChunk, SnapshotManifest, SnapshotPart, SnapshotWanted};
use alert_runtime::health::{Condition, Health};
use alert_storage::{
    checkpoint::Checkpoint,
    data_directory::WAY_OUT,
    records::VoteRecord,
    types::{NodeId, Vote},
};
use tokio::{
    sync::mpsc,
    time::{Instant, sleep_until},
};
use tokio_stream::wrappers::ReceiverStream;

use crate::{
    limits::SNAPSHOT_CHUNKS_QUEUED,
    state_machine::Snapshot,
    transport::{
        link::Progress,
        peers::{ConnectionKind, Peers},
        ports, wire,
    },
};

/// A receiver reads, hashes and syncs at least so fast.
const VERIFY_BYTES_PER_SECOND_MIN: u64 = 10 << 20;

/// Sends snapshots.
#[derive(Debug, Clone)]
pub struct SnapshotSender {
    /// A transfer that stands still for so long is given up.
    pub no_progress: Duration,
    /// At most so many bytes per second, each; `None` = as fast as the connection.
    pub bytes_per_second: Option<u64>,
    pub health: Health,
}

impl SnapshotSender {
    /// Sends `snapshot`; the receiver's vote once it has taken it. Its files stay while this runs. The log after it stays
    /// from the moment that the receiver is connected: a member that is gone must not keep the log.
    ///
    /// # Errors
    /// In words. Trying again goes on where this stopped.
    pub async fn send(&self, peers: &Peers, target: NodeId, vote: Vote, snapshot: Snapshot) -> Result<Vote, String> {
        let no_progress = self.no_progress * if peers.is_port_link(target) { ports::PATIENCE } else { 1 };
        Self { no_progress, ..self.clone() }.send_to(peers, target, vote, snapshot).await
    }

    async fn send_to(&self, peers: &Peers, target: NodeId, vote: Vote, snapshot: Snapshot) -> Result<Vote, String> {
        let connection = peers.connection(target, ConnectionKind::Snapshot, self.no_progress).await;
        let connection = connection.map_err(|error| error.to_string())?;
        let (mut client, progress) = (connection.client(), &connection.progress);
        let pin = snapshot.snapshot.pin();
        let offer = SnapshotManifest {
            manifest: pin.checkpoint().manifest().encode(),
            vote: wire::encode(&VoteRecord::from(&vote)).to_vec(),
        };
        progress.note();
        let offered = progress.unless_stalled(self.no_progress * 4, client.snapshot_offer(offer)).await;
        let offered = offered.ok_or_else(|| "no response to the snapshot offer".to_owned())?;
        let SnapshotWanted { missing, transfer_id } =
            offered.map_err(|status| status.message().to_owned())?.into_inner();
        let (chunks, queue) = mpsc::channel(SNAPSHOT_CHUNKS_QUEUED);
        let feeding = self.feed(pin.checkpoint(), missing, transfer_id, chunks, progress);
        let sending = client.snapshot_files(ReceiverStream::new(queue));
        tokio::pin!(feeding, sending);
        // The feeder notices when nothing moves. A receiver that has gone does not answer the connection's pings.
        let early = tokio::select! {
            biased;
            answer = &mut sending => Some(answer),
            outcome = &mut feeding => {
                outcome?;
                None
            }
        };
        let answer = match early {
            Some(answer) => answer,
            // Everything is sent; now all of it is verified and put in place.
            None => {
                let bytes = pin.checkpoint().manifest().size_bytes();
                let patience = self.no_progress * 4 + Duration::from_secs(bytes / VERIFY_BYTES_PER_SECOND_MIN);
                progress.note();
                progress
                    .unless_stalled(patience, sending)
                    .await
                    .ok_or_else(|| format!("the snapshot was not installed within {patience:?}"))?
            }
        };
        let installed = answer.map_err(|status| status.message().to_owned())?.into_inner();
        let vote: VoteRecord = wire::decode(&installed.vote).map_err(|error| error.to_string())?;
        Ok(vote.into())
    }

    async fn feed(
        &self,
        checkpoint: &Checkpoint,
        missing: Vec<SnapshotPart>,
        transfer_id: String,
        chunks: mpsc::Sender<SnapshotChunk>,
        progress: &Progress,
    ) -> Result<(), String> {
        let mut pace = Pace { bytes_per_second: self.bytes_per_second, next: Instant::now() };
        // Names the transfer, even where every file is there already.
        let head = SnapshotChunk { transfer_id, ..SnapshotChunk::default() };
        if chunks.send(head).await.is_err() {
            // The call has ended; its answer says why.
            return Ok(());
        }
        for SnapshotPart { file, mut offset } in missing {
            // What goes on from the middle is judged by the receiver alone, which has it sent whole if it is damaged.
            let mut hasher = (offset == 0).then(blake3::Hasher::new);
            loop {
                let data = match checkpoint.read(file as usize, offset).await {
                    Ok(data) => data,
                    Err(error) if error.is_unreadable() => return Err(self.damaged(&error.to_string())),
                    Err(error) => return Err(format!("the snapshot cannot be read: {error}")),
                };
                if data.is_empty() {
                    break;
                }
                if let Some(hasher) = &mut hasher {
                    hasher.update(&data);
                }
                pace.wait_for(data.len()).await;
                let next = offset + data.len() as u64;
                let chunk = SnapshotChunk { transfer_id: String::new(), file, offset, data: data.into() };
                progress.note();
                match progress.unless_stalled(self.no_progress, chunks.send(chunk)).await {
                    Some(Ok(())) => offset = next,
                    Some(Err(_)) => return Ok(()),
                    None => return Err(format!("no progress for {:?}", self.no_progress)),
                }
            }
            let sent = &checkpoint.manifest().files[file as usize];
            if hasher.is_some_and(|hasher| hasher.finalize() != sent.checksum) {
                return Err(self.damaged(&format!("file '{}' does not match its checksum", sent.name)));
            }
        }
        Ok(())
    }

    /// Tells of damage on this node's disk, and gives the words for it.
    fn damaged(&self, what: &str) -> String {
        let reason = format!("this node's snapshot is corrupt on disk ({what}): {WAY_OUT}");
        self.health.raise(Condition::SnapshotDamaged, &reason);
        reason
    }
}

/// Keeps a rate.
struct Pace {
    bytes_per_second: Option<u64>,
    next: Instant,
}

impl Pace {
    async fn wait_for(&mut self, bytes: usize) {
        let Some(rate) = self.bytes_per_second.filter(|rate| *rate > 0) else { return };
        // Each chunk pays for itself, the first one too: a snapshot of one chunk is not free.
        self.next = self.next.max(Instant::now()) + Duration::from_secs_f64(bytes as f64 / rate as f64);
        sleep_until(self.next).await;
    }
}
