//! Sizes and timeouts.

use std::time::Duration;

/// Plaintext bytes in one piece. It is part of the format, and an encrypted piece fits in one gRPC message.
pub const PIECE_BYTES: u64 = 2 * 1024 * 1024;
/// Largest object that is read into memory.
pub const OBJECT_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// Pieces that are transferred concurrently.
pub const TRANSFERS_MAX: usize = 4;
/// Objects whose first byte is read concurrently.
pub const PROBES_MAX: usize = 16;
/// One day, in milliseconds.
pub const DAY_MS: u64 = 24 * 3600 * 1000;
/// A backup that is still pending after this many milliseconds counts as abandoned.
pub const PENDING_MS_MAX: u64 = DAY_MS;
/// Timeout of one attempt at an S3 request.
pub const S3_TIMEOUT: Duration = Duration::from_secs(60);
/// How long an S3 request is retried after a timeout, a lost connection or a server error.
pub const S3_RETRY_TIME: Duration = Duration::from_secs(300);
/// The longest pause between two attempts.
pub const S3_BACKOFF_MAX: Duration = Duration::from_secs(3);
/// A command tells its user about a request that has taken this long.
pub const SLOW_NOTICE_AFTER: Duration = Duration::from_secs(5);
/// Retention keeps this many backups, as far as erasures allow.
pub const KEPT_BACKUPS_MIN: usize = 3;
/// Erased data may stay in a node's files for this many milliseconds.
pub const ERASURE_DELAY_MS: u64 = 3 * DAY_MS;
/// Pieces that one scheduled verification reads: 1 GiB.
pub const VERIFIED_PIECES_MAX: usize = 512;
