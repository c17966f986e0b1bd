//! The marks beside a log whose disk was rolled back.

use alert_core::{alert::time::from_ms, pb};

/// The node's other disks were rolled back, so the log may lack its end. It is never closed.
pub const OPEN_ENDED: &str = "open-ended";
/// The archive has records that the log lacks. The file holds the time by which they were lost, in milliseconds.
/// Also the `log_id` of that gap.
pub const ROLLED_BACK: &str = "rolled-back";
/// The `log_id` of the gap of a log that its node has yet to compare with the archive.
pub const NOT_COMPARED: &str = "not-compared";

/// The gap for the content of a [`ROLLED_BACK`] file. With unreadable content, it has no end.
pub fn rollback_gap(mark: &[u8]) -> pb::AuditGap {
    pb::AuditGap {
        reason: "its audit disk was rolled back, and lacks records that its archive has".into(),
        until: String::from_utf8_lossy(mark).parse().ok().map(from_ms),
        log_id: ROLLED_BACK.into(),
        ..Default::default()
    }
}
