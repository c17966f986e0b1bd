//! The catalogue: secondary indexes and counters, with which a list or a count reads only what it returns.
//!
//! Every entry is a function of one stored alert or hit, and is written in the same batch. A label decides visibility,
//! so a reader selects labels first.
//!
//! | Key | Value |
//! |---|---|
//! | `a`, label, alert id | time of creation; time of its expiry or end |
//! | `c`, label | number of alerts |
//! | `d`, day, event, label, first bytes of the id | number of alerts created or ended |
//! | `e` (`f` for a record from a partner's feed), label, time of expiry, alert id | |
//! | `h`, party, authority, hit id | |
//! | `r`, hash of the owner's reference or id, alert id | |
//! | `t`, time, event, hit id | |

mod alerts;
mod aliases;
mod counts;
mod hits;
mod merge;

pub use alerts::{Selection, scan_alerts, scan_expiries};
pub(super) use alerts::{note_alert, note_mirrored, note_new_alert};
pub use aliases::read_aliased;
pub use counts::{AlertEvent, count_alerts, count_events};
pub use hits::{HitEvent, scan_hit_events};
pub(super) use hits::{hit_lists, hits_of_party, note_hit};
pub(super) use merge::Merged;

use super::ViewError;

fn corrupt() -> ViewError {
    ViewError("an entry of column family 'catalogue' is corrupt".into())
}

/// The `N` bytes of a key or value that start at `at`.
fn field<const N: usize>(bytes: &[u8], at: usize) -> Result<[u8; N], ViewError> {
    bytes.get(at..).and_then(<[u8]>::first_chunk).copied().ok_or_else(corrupt)
}

/// The first key after `key`.
fn successor(key: &[u8]) -> Vec<u8> {
    [key, &[0]].concat()
}
