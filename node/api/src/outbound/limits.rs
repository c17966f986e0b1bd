//! Fixed limits of calls to live sources. Those of the rules are in `alert_core::alert::validate`.

use std::time::Duration;

/// Deadline of a source whose rule states none.
pub const DEADLINE_DEFAULT: Duration = Duration::from_millis(500);
/// The end of a call's time is kept for the local search and its audit record: this much, or a quarter if that is less.
pub const LOCAL_RESERVE: Duration = Duration::from_millis(250);
/// Timeout for opening a connection, including the handshake. It may outlast the call that started it.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(4);

/// Most single calls in flight to one source. Each holds a search slot, of which a slow source must not take all.
pub const CALLS_IN_FLIGHT_MAX: usize = 96;
/// Most queries of batches in flight to one source. Further queries wait.
pub const BATCH_QUERIES_IN_FLIGHT_MAX: usize = 64;
/// Records of one search that are fetched at once, to check the candidates of a source that takes no scope.
pub const CHECKS_IN_FLIGHT_MAX: usize = 8;
/// How long a source that lacks the exchange service is not asked for it again.
pub const BASIC_FOR: Duration = Duration::from_secs(60);

/// A timeout after this long counts against a source, even if its deadline is longer than callers usually wait.
pub const BREAKER_WAIT_MAX: Duration = Duration::from_secs(4);
/// Consecutive failures after which a source is skipped.
pub const FAILURES_UNTIL_SKIPPED: u32 = 3;
/// How long a source is skipped at first. The time doubles with each failed trial call.
pub const SKIP_MIN: Duration = Duration::from_secs(1);
/// Longest time between trial calls.
pub const SKIP_MAX: Duration = Duration::from_secs(8);

/// Largest response of a source, in bytes.
pub const RESPONSE_BYTES_MAX: usize = 1024 * 1024;
/// Most candidates of one source for one query.
pub const CANDIDATES_MAX: u32 = 200;
/// Most bytes of those candidates.
pub const CANDIDATES_BYTES_MAX: usize = 192 * 1024;
/// Largest candidate, in bytes.
pub const CANDIDATE_BYTES_MAX: usize = 16 * 1024;
/// A longer text in a candidate is shortened to this many bytes.
pub const CANDIDATE_TEXT_BYTES_MAX: usize = 1024;
/// Longest id that a source may give a hit, in bytes. Its encrypted form must be short enough for a remote id.
pub const HIT_ID_BYTES_MAX: usize = 128;
/// Further readings of one query that a source is asked for.
pub const READINGS_MAX: usize = 4;
