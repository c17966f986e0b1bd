//! Fixed limits of the node's services. Configurable limits and their defaults are in
//! `alert_cluster_config::node::LimitsSection`. Limits on records, entries and queries are in `alert_core::limits`.

use std::time::Duration;

/// Deadline of a call that names none.
pub const CALL_DEADLINE_DEFAULT: Duration = Duration::from_secs(10);
/// Longest deadline of an operator's call and of one that another node sends on; of others the configuration says it.
pub const CALL_DEADLINE_MAX: Duration = Duration::from_secs(300);
/// Largest message in either direction, in bytes.
pub const MESSAGE_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Records of one answer message stop at this many bytes, to stay below [`MESSAGE_BYTES_MAX`].
pub const ANSWER_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Most bytes of the faults in a refusal: they travel in headers, and many clients take no more than 8 KiB of these.
pub const REFUSAL_FAULTS_BYTES_MAX: usize = 4 * 1024;
/// Bytes of requests that one caller may have in memory. Other callers still get their fair share, up to twice as much
/// in total.
pub const REQUEST_BYTES_MAX: usize = 64 * 1024 * 1024;
/// A request of up to this size does not count: the limit on calls per connection bounds those.
pub const SMALL_REQUEST_BYTES_MAX: usize = 4 * 1024;
/// HTTP/2 receive window of a connection, in bytes.
pub const CONNECTION_WINDOW_BYTES: u32 = 4 * 1024 * 1024;
/// HTTP/2 receive window of a call, in bytes.
pub const STREAM_WINDOW_BYTES: u32 = 1024 * 1024;
/// How often a quiet connection is pinged.
pub const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(20);
/// How long a ping may take before the connection is closed. It may wait behind a full window: 17 s at 512 kbit/s.
pub const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long calls under way may go on after the node was told to stop.
pub const SHUTDOWN_GRACE: Duration = Duration::from_secs(10);

/// Largest body of an HTTP request, in bytes.
pub const HTTP_BODY_BYTES_MAX: usize = MESSAGE_BYTES_MAX;
/// A larger body is read and discarded up to this size, because many clients read no response until they have sent it.
pub const HTTP_DRAINED_BYTES_MAX: usize = 4 * HTTP_BODY_BYTES_MAX;
/// Largest header section of an HTTP request, in bytes. It leaves room beside the longest token of an officer.
pub const HTTP_HEADER_BYTES_MAX: u32 = 32 * 1024;
/// Each byte that is transferred extends an HTTP timeout by this much, so a link of 256 kbit/s never times out.
pub const HTTP_TIME_PER_BYTE: Duration = Duration::from_micros(32);
/// Time within which the body of an HTTP request must arrive, plus [`HTTP_TIME_PER_BYTE`].
pub const HTTP_BODY_TIMEOUT: Duration = Duration::from_secs(30);
/// Time for which a batch search over HTTP waits for its caller to read a part, plus [`HTTP_TIME_PER_BYTE`].
pub const HTTP_PART_TIMEOUT: Duration = Duration::from_secs(5);
/// Time within which the headers of a connection's first request must arrive, and on HTTP/1.1 those of each next one.
pub const HTTP_IDLE_TIMEOUT: Duration = Duration::from_secs(75);
/// Most list entries in a JSON request. It bounds the memory of decoding, which is several hundred bytes per object.
pub const JSON_ENTRIES_MAX: usize = 100_000;
/// Largest message that is converted from or to JSON on the async runtime, in bytes. Larger ones go to a thread.
pub const JSON_INLINE_BYTES_MAX: usize = 16 * 1024;

/// Once half of the client port's connections are taken, one caller may have one in so many of all.
pub const CALLER_CONNECTIONS_PART: usize = 4;
/// Connections that one caller may have however few the port takes: more than the 32 and a spare one that one process of
/// the client crate opens.
pub const CALLER_CONNECTIONS_MIN: usize = 64;

/// Longest bound that may be asked for; served as [`SERVED_STALENESS_MAX`].
pub const BOUND_MAX: Duration = Duration::from_secs(3600);
/// What was cancelled, suspended or ended is served no longer than this after its acknowledgement. No answer under this
/// promise leaves the node when the state behind it is older, and a node that cannot prove its state younger serves no
/// partner.
pub const SERVED_STALENESS_MAX: Duration = Duration::from_secs(1);

/// A node whose state is this stale has served no search for a second. An election takes less.
pub const CUT_OFF_AFTER: Duration = Duration::from_secs(2);

/// Largest frame that a client may send on a multiplexed stream, in bytes.
pub const CALL_FRAME_BYTES_MAX: usize = 1024 * 1024;
/// Largest request on a multiplexed stream, in bytes. A larger one would delay the calls behind it.
pub const FRAMED_REQUEST_BYTES_MAX: usize = 64 * 1024;
/// A frame of results is closed once it has this many bytes.
pub const RESULT_FRAME_BYTES: usize = 256 * 1024;
/// Most searches in one group. A larger frame is split, so that it can use all cores. The limit is a count, because a
/// split by time would show a partner how long its searches took.
pub const GROUP_SEARCHES_MAX: usize = 64;
/// A group's number searches let other tasks run after this time.
pub const GROUP_WORK_TIME_MAX: Duration = Duration::from_millis(1);
/// The other calls of a frame share a task until they have this many bytes. Validating more would delay the first.
pub const FRAME_GROUP_BYTES: usize = 16 * 1024;
/// Most waiting frames that are handled as one.
pub const FRAMES_MERGED_MAX: usize = 64;
/// Most pairs of caller and agreement whose viewers are cached.
pub const VIEWERS_CACHED_MAX: usize = 1024;

/// The writes that one agreement may have in flight. All partners together get twice as many.
pub const PARTNER_WRITES_MAX: usize = 256;
/// A partner's write counts once more for each so many bytes.
pub const PARTNER_WRITE_BYTES: usize = 32 * 1024;
/// A batch search without a query for this long is idle.
pub const BATCH_IDLE_TIMEOUT: Duration = Duration::from_secs(30);
/// Callers and agreements whose calls are counted.
pub const QUOTAS_KEPT_MAX: usize = 65_536;
/// Shortest time that a refused caller is told to wait.
pub const RETRY_AFTER_MIN: Duration = Duration::from_millis(20);
/// Longest time that a node with too much to do tells a caller to wait.
pub const RETRY_AFTER_MAX: Duration = Duration::from_secs(5);

/// What takes a while (pages of an export, stretches of the feed) begins from a state proven younger than this.
pub const WORK_STALENESS_MAX: Duration = Duration::from_millis(500);

/// While there is no leader, a held change looks again at least this often.
pub const LEADER_POLL: Duration = Duration::from_millis(50);
/// A call gives up this long before its caller does, so that its typed error still arrives.
pub const ANSWER_MARGIN: Duration = Duration::from_millis(20);

/// Answers to partners, and by policy all, go to the audit log and then out so long after their call came, or twice, three times as long.
/// An open alert that a caller may not see costs its search some 40 us more (`hidden_timing`), which a search that ends within a step does not show.
pub const ANSWER_STEP: Duration = Duration::from_millis(5);

/// Longest text of a field of the call's context, in bytes.
pub const CONTEXT_TEXT_BYTES_MAX: usize = 1024;

/// Records of a page whose size is not given.
pub const PAGE_RECORDS_DEFAULT: usize = 100;
/// A page, or a message of a watch, that is not full after this long is given as it is, with the token to go on. Well below
/// [`SERVED_STALENESS_MAX`]: what is found first is not yet old when the page leaves.
pub const PAGE_SCAN_TIME_MAX: Duration = Duration::from_millis(400);
/// Entries looked at between two checks of the time and of the caller's presence.
pub const SCAN_ENTRIES_PER_CHECK: usize = 512;

/// Most lines in one message of an import.
pub const IMPORT_LINES_PER_MESSAGE_MAX: usize = 1000;
/// Most lines of one message of an import that wait for their answers at once.
pub const IMPORT_LINES_IN_FLIGHT: usize = 256;
/// Most messages of an import that are worked on at once; more wait in the connection's window.
pub const IMPORT_MESSAGES_IN_FLIGHT: usize = 4;
/// Records in one message of an export.
pub const EXPORT_RECORDS_PER_MESSAGE: usize = 250;
/// Queries of a batch that are answered in one turn, if they have names or go to live sources.
pub const BATCH_SLICE_QUERIES: usize = 16;
/// The same for queries that have only numbers.
pub const BATCH_SLICE_NUMBERS: usize = 128;
/// Messages of a batch search that are worked on at once. A node with more cores takes more.
pub const BATCH_MESSAGES_IN_FLIGHT: usize = 4;
/// Events in one message of a watch.
pub const WATCH_EVENTS_PER_MESSAGE: usize = 250;
/// A watch without events says how far it is at least this often.
pub const WATCH_PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// Audit records that may wait to become durable.
pub const AUDIT_QUEUE_RECORDS_MAX: usize = 65_536;
/// Audit records that share one write and one fsync.
pub const AUDIT_GROUP_RECORDS_MAX: usize = 1024;
/// Longest request that a Raft entry carries in its audit record, in bytes. A longer one is carried as a hash.
pub const AUDIT_CARRIED_BYTES_MAX: usize = 4 * 1024;
/// Size at which the next audit file is begun, in bytes.
pub const AUDIT_FILE_BYTES: u64 = 64 * 1024 * 1024;
/// Questions of which the attempts are counted.
pub const AUDIT_RECENT_QUESTIONS: usize = 65_536;
/// Most bytes of audit records behind one page of an agreement's usage. Their counts take less than a tenth of that.
pub const AUDIT_USAGE_BYTES_MAX: usize = 8 * 1024 * 1024;
/// The head of the audit log goes through Raft at most so often.
pub const AUDIT_ANCHOR_INTERVAL: Duration = Duration::from_secs(15);
/// An auditor's page, or a part of a check, is given as it is when reading the log has taken so long: the next one goes
/// on there.
pub const AUDIT_FIND_TIME_MAX: Duration = Duration::from_secs(2);
/// Attempts of one question that are further apart count as two questions when the log is read.
pub const AUDIT_ATTEMPTS_WITHIN: Duration = Duration::from_secs(600);
/// Largest record, in encoded bytes, that is copied for canonicalisation before its size limits are checked.
pub const RECORD_BYTES_COPIED_UNCHECKED_MAX: usize = 16 * 1024;

/// The free space below which a disk is nearly full. The default is a tenth of the file system, and at most 2 GiB.
pub fn reserve_bytes(configured_mib: Option<u64>, size_bytes: u64) -> u64 {
    configured_mib.map_or((size_bytes / 10).min(2048 << 20), |mib| mib << 20)
}
