//! The marks beside a log whose disk was rolled back.

use alert_core::pb;

use crate::completeness::Gap;

/// The node's other disks were rolled back, so the log may lack its end. It is never closed.
pub const OPEN_ENDED: &str = "open-ended";
/// The archive has records that the log lacks. The file holds the time by which they were lost, in milliseconds.
/// Also the `log_id` of that gap.
pub const ROLLED_BACK: &str = "rolled-back";
/// The same for a log that its node has not compared with the archive since it started.
pub const NOT_COMPARED: &str = "not-compared";

/// The gap for the mark [`ROLLED_BACK`] or [`NOT_COMPARED`]. With unreadable content, it has no end.
pub fn rollback_gap(name: &str, content: &[u8]) -> pb::AuditGap {
    Gap::of_mark(name, content).into()
}
