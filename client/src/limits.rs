//! All limits and timeouts of the client.

use std::time::Duration;

/// Default deadline of a read.
pub const READ_DEADLINE: Duration = Duration::from_secs(5);
/// Default deadline of a write. It is long enough to outlast an election.
pub const WRITE_DEADLINE: Duration = Duration::from_secs(15);
/// Default deadline of a call that transfers an attachment, reads an audit log or counts all alerts.
pub const LARGE_DEADLINE: Duration = Duration::from_secs(60);
/// Default deadline of an administrative change.
pub const ADMIN_DEADLINE: Duration = Duration::from_secs(60);
/// Upper bound on any deadline or backoff from a caller or a node. It prevents clock overflow.
pub const WAIT_MAX: Duration = Duration::from_secs(24 * 60 * 60);
/// How long the client waits beyond the timeout that it sends to the node. The node's own deadline error is more
/// informative than silence.
pub const ATTEMPT_GRACE: Duration = Duration::from_millis(50);
/// Timeout of a read's first attempt, capped at a third of the deadline. It doubles with each further attempt.
pub const READ_ATTEMPT: Duration = Duration::from_millis(1000);
/// Timeout of a write's first attempt, capped at half of the deadline. A write waits for the disks of a quorum.
pub const WRITE_ATTEMPT: Duration = Duration::from_millis(2000);
/// After a leader change, how long a write in flight waits for the old leader before it is retried on the new one.
pub const LEADER_MOVED_GRACE: Duration = Duration::from_millis(200);
/// Retry budget, as a share of the calls made. It covers retries of calls that a node may have worked on. A retry
/// beyond the budget waits, at most until its deadline. A read is exempt when it leaves a node after an internal error,
/// or for the first time after a broken connection.
pub const RETRIES_PER_CALL: f64 = 0.2;
/// Retries per second that are always allowed, for clients that make few calls.
pub const RETRIES_PER_SECOND: f64 = 10.0;
/// Capacity of the retry budget.
pub const RETRIES_SAVED_MAX: f64 = 100.0;
/// How often a waiting retry checks the budget.
pub const RETRY_BUDGET_POLL: Duration = Duration::from_millis(100);
/// Hedge budget, as a share of the reads made.
pub const HEDGES_PER_READ: f64 = 0.1;
/// Hedges per second that are always allowed.
pub const HEDGES_PER_SECOND: f64 = 1.0;
/// Capacity of the hedge budget.
pub const HEDGES_SAVED_MAX: f64 = 20.0;
/// A read is hedged once it has waited for its round trip, and then for this quantile of its method's time on a node.
pub const HEDGE_QUANTILE: f64 = 0.95;
/// Caps the hedge delay at this multiple of the method's median latency.
pub const HEDGE_MEDIANS_MAX: u32 = 4;
/// Minimum hedge delay.
pub const HEDGE_AFTER_MIN: Duration = Duration::from_millis(1);
/// Maximum hedge delay.
pub const HEDGE_AFTER_MAX: Duration = Duration::from_millis(500);
/// Hedge delay while a method's latency is still unknown.
pub const HEDGE_AFTER_UNKNOWN: Duration = Duration::from_millis(100);
/// Samples needed to estimate a method's latency.
pub const LATENCY_SAMPLES_MIN: u32 = 20;
/// When a latency histogram holds this many samples, its counts are halved.
pub const LATENCY_SAMPLES_MAX: u32 = 1024;
/// Weight of one response in a node's pace, the moving average of its relative latency.
pub const PACE_WEIGHT: f64 = 0.2;
/// Half-life with which a node's relative latency decays towards 1 without new samples.
pub const PACE_HALF_LIFE: Duration = Duration::from_secs(5);
/// A node this many times slower than the others is ejected, provided that it also reaches [`SLOW_LATENCY_MIN`].
pub const SLOW_FACTOR: f64 = 5.0;
/// A node with a lower latency than this is never ejected as slow.
pub const SLOW_LATENCY_MIN: Duration = Duration::from_millis(5);
/// Minimum relative latency recorded for an attempt that lost to a hedge. Its true latency is unknown.
pub const OVERTAKEN_RATIO: f64 = 10.0;
/// Factor on the leader's queue in its routing cost. The leader also handles the writes, so it gives way first.
pub const LEADER_COST: f64 = 2.0;
/// By default, a stream with pending work fails after this long without progress.
pub const STREAM_STALL: Duration = Duration::from_secs(60);
/// A stream moves to another node after this long without progress, or after a third of its stall timeout if that is
/// shorter.
pub const STREAM_ATTEMPT_STALL: Duration = Duration::from_secs(10);
/// A feed or watch that is silent for this long moves to another node, even if its node serves other calls. An idle one
/// reports progress every 2 s.
pub const WATCH_SILENCE_MAX: Duration = Duration::from_secs(10);
/// Initial backoff between attempts. It doubles, with jitter, up to [`BACKOFF_MAX`].
pub const BACKOFF_MIN: Duration = Duration::from_millis(25);
/// Maximum backoff, unless the node asks for longer.
pub const BACKOFF_MAX: Duration = Duration::from_secs(1);
/// Leader hints that one call follows immediately. Further hints are followed with backoff.
pub const HINTS_AT_ONCE: u32 = 3;
/// Initial ejection time of a failed node. It doubles with each consecutive ejection, up to [`EJECTION_MAX`].
pub const EJECTION_MIN: Duration = Duration::from_millis(500);
/// Maximum ejection time.
pub const EJECTION_MAX: Duration = Duration::from_secs(10);
/// How long a half-open node is reserved for its single trial call.
pub const TRIAL: Duration = Duration::from_secs(1);
/// While the client is busy, a node that has been silent for this long gets a health check.
pub const LOOK_INTERVAL: Duration = Duration::from_millis(200);
/// No timeout for a node is shorter than this many of its measured round trips. A call on a new connection takes four.
pub const TIMEOUT_ROUND_TRIPS: u32 = 5;
/// Cap on the measured round trip, because a node that was paused responds very late once.
pub const ROUND_TRIP_MAX: Duration = Duration::from_secs(1);
/// The response to an overdue health check still counts for this long.
pub const LOOK_LATE_MAX: Duration = Duration::from_secs(5);
/// Shortest health check timeout. A node that misses it, and sends no data either, is ejected.
pub const LOOK_TIMEOUT: Duration = Duration::from_millis(400);
/// With this many calls in flight on a node, health checks use a separate connection. A node runs 256 calls per
/// connection at once and queues the rest.
pub const LOOK_ALONE_FROM: usize = 128;
/// After this many consecutive missed health checks, the node's calls in flight are abandoned and retried elsewhere,
/// provided that another node responds.
pub const MISSES_UNTIL_LOST: u32 = 2;
/// Consecutive internal errors on reads that eject a node. Fewer could be caused by one bad request.
pub const FAULTS_UNTIL_OUT: u32 = 5;
/// The client counts as busy, and runs frequent health checks, for this long after its last call.
pub const BUSY_FOR: Duration = Duration::from_secs(2);
/// A node that reports more staleness than this gets no reads while another node is healthy.
pub const STALENESS_MAX: Duration = Duration::from_secs(1);
/// How often the certificate files are checked for changes.
pub const CERTIFICATE_INTERVAL: Duration = Duration::from_secs(60);
/// Interval between topology refreshes when nothing has failed.
pub const TOPOLOGY_INTERVAL: Duration = Duration::from_secs(5);
/// Minimum interval between topology refreshes.
pub const TOPOLOGY_INTERVAL_MIN: Duration = Duration::from_millis(100);
/// How long a call waits for the first topology before it uses any seed.
pub const TOPOLOGY_FIRST_WAIT: Duration = Duration::from_millis(1000);
/// If the leader has not confirmed the topology for this long, a topology from any node in the same term replaces it.
pub const TOPOLOGY_STALE: Duration = Duration::from_secs(15);
/// Timeout for opening a connection, including the handshake.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(4);
/// A keepalive ping is sent after a connection has been idle for this long.
pub const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(5);
/// The connection is closed if a keepalive ping gets no reply within this time. A ping may wait behind a full
/// window, which takes 17 s at 512 kbit/s. Health checks detect a dead node much sooner.
pub const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(20);
/// Maximum connections to one node.
pub const CONNECTIONS_PER_NODE_MAX: usize = 32;
/// HTTP/2 flow-control window of one stream. A full import message or its response fits in it.
pub const STREAM_WINDOW_BYTES: u32 = 1024 * 1024;
/// HTTP/2 flow-control window of one connection. It holds the windows of all streams, so that unread ones block no other.
pub const CONNECTION_WINDOW_BYTES: u32 = 2047 * STREAM_WINDOW_BYTES;
/// Maximum size of response headers, which carry the validation errors of a rejection.
pub const HEADERS_BYTES_MAX: u32 = 64 * 1024;
/// Maximum size of a response message. A full page of records fits in it.
pub const MESSAGE_BYTES_MAX: usize = 64 * 1024 * 1024;
/// A larger request goes as a unary call. On the multiplexed stream it would delay the calls behind it.
pub const FRAMED_REQUEST_BYTES_MAX: usize = 64 * 1024;
/// A frame of the multiplexed stream is closed once its requests have this many bytes. The node accepts 1 MiB.
pub const CALL_FRAME_BYTES: usize = 256 * 1024;
/// After the multiplexed stream failed to open, calls are unary for at least this long.
pub const MULTIPLEX_REOPEN_PAUSE: Duration = Duration::from_secs(1);
/// A new write waits while the oldest write in flight is this many ids behind. This keeps a slow retry inside the
/// deduplication table, which holds a session's newest 4096 responses.
pub const REQUEST_WINDOW: u64 = 3072;
/// Maximum import lines in flight.
pub const IMPORT_WINDOW_LINES: usize = 2048;
/// Maximum lines in one import message.
pub const IMPORT_MESSAGE_LINES: usize = 128;
/// Maximum total size of the lines in one import message.
pub const IMPORT_MESSAGE_BYTES: usize = 512 * 1024;
/// Each timeout cuts the messages of an import or batch to a quarter, down to this size.
pub const SHRUNK_MESSAGE_BYTES_MIN: usize = 16 * 1024;
/// Maximum queries of a batch search in flight.
pub const BATCH_WINDOW_QUERIES: usize = 512;
/// Maximum queries with a name in one batch search message.
pub const BATCH_MESSAGE_QUERIES: usize = 16;
/// The same for queries that have only numbers. The node accepts 100.
pub const BATCH_MESSAGE_NUMBERS: usize = 96;
/// Maximum queries of one stream that keeps a list under watch. The node accepts no more.
pub const WATCH_QUERIES_MAX: usize = 2000;
/// Their total size. The node accepts 1 MiB, which includes the context and the token.
pub const WATCH_QUERY_BYTES: usize = 512 * 1024;
/// Items read ahead from a blocking caller's iterator.
pub const ITERATOR_READ_AHEAD: usize = 64;
/// Size of one attachment chunk.
pub const ATTACHMENT_CHUNK_BYTES: usize = 256 * 1024;
/// Maximum attachment size that the store accepts and the client reads into memory.
pub const ATTACHMENT_BYTES_MAX: usize = 16 * 1024 * 1024;

/// Items per page in [`AlertClient::collect_pages`](crate::AlertClient::collect_pages), unless the request sets a size.
pub const PAGE_ITEMS: u32 = 100;
/// A node whose state no quorum has confirmed for this long no longer keeps the client from a later epoch.
pub(crate) const QUORUM_SILENCE_MAX: Duration = Duration::from_secs(10);

/// A search that accepts older data looks for fresh data for this long, or for a third of its deadline.
pub(crate) const FRESH_WAIT: Duration = Duration::from_secs(1);
/// Then it asks a node with older data this often, while its other attempts get no response.
pub(crate) const OLDER_POLL: Duration = Duration::from_millis(500);

/// A search at the default level has every write that was acknowledged this long before it. The margin is for a clock
/// that runs faster than the node's.
pub(crate) const SEARCH_STALENESS_MAX: Duration = Duration::from_millis(1010);
