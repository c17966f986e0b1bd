//! Sizes and timeouts.

use std::time::Duration;

/// Plaintext bytes in one piece. It is part of the format, and an encrypted piece fits in one gRPC message.
pub const PIECE_BYTES: u64 = 2 * 1024 * 1024;
/// Largest object that is read into memory.
pub const OBJECT_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// Pieces that are transferred concurrently.
pub const TRANSFERS_MAX: usize = 4;
/// One day, in milliseconds.
pub const DAY_MS: u64 = 24 * 3600 * 1000;
/// A backup that is still pending after this many milliseconds counts as abandoned.
pub const PENDING_MS_MAX: u64 = DAY_MS;
/// Retries of one S3 request.
pub const S3_RETRIES_MAX: usize = 5;
/// Timeout of one S3 request, and the time after which it is no longer retried.
pub const S3_TIMEOUT: Duration = Duration::from_secs(60);
