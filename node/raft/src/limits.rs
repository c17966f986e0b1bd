//! Consensus limits. Limits on records, entries and commands are in `alert_core::limits`.

use std::time::Duration;

/// Largest message between nodes, in bytes. Must hold what the log store hands out for one message (2 MiB, or one
/// entry) with room for its frame; tonic's own default of 4 MiB would wedge a follower for ever.
pub const RAFT_MESSAGE_BYTES_MAX: usize = 8 << 20;
/// Bytes that may be under way on one stream of a connection between nodes.
pub const STREAM_WINDOW_BYTES: u32 = 16 << 20;
/// Bytes that may be under way on one connection between nodes.
pub const CONNECTION_WINDOW_BYTES: u32 = 32 << 20;
/// Largest HTTP/2 frame between nodes. Only whole frames count as a sign of life, so one must cross a thin link quickly.
pub const FRAME_BYTES_MAX: u32 = 32 << 10;
/// Most calls under way at once on one connection between nodes.
pub const CONNECTION_STREAMS_MAX: u32 = 4096;
/// Append requests that are under way to one follower before the next waits for a reply.
pub const APPEND_WINDOW: usize = 16;
/// Append requests of one connection that a follower works on at once.
pub const APPEND_WORK_WINDOW: usize = 64;
/// Waits between attempts to connect to a peer: doubling from the first to the second.
pub const DIAL_PAUSE: (Duration, Duration) = (Duration::from_millis(20), Duration::from_millis(500));
/// Entries that one write to the state holds at most.
pub const APPLY_CHUNK_ENTRIES: usize = 256;
/// Bytes of batches that one write to the state holds at most.
pub const APPLY_CHUNK_BYTES: usize = 4 << 20;
/// Chunks of a snapshot that wait between the disk and the connection.
pub const SNAPSHOT_CHUNKS_QUEUED: usize = 4;
/// So many bytes of log stay behind a snapshot being sent, or `log_keep_bytes_max` where that is more: its receiver
/// goes on from them. At 256 MiB/s a state of 200 GB takes less than a quarter of an hour, in which 4 GiB are 5 MiB/s
/// of changes. Without a bound a slow receiver fills the leader's disk, and then the next leader's.
pub const SENDING_LOG_BYTES: u64 = 4 << 30;
/// How long the leader tries to put the head of another node's audit log through the log.
pub const ANCHOR_PATIENCE: Duration = Duration::from_secs(5);
/// For the first election of a new cluster, and the founding of the store after it.
pub const FORM_PATIENCE: Duration = Duration::from_secs(30);
