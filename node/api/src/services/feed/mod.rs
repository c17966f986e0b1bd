//! The feed: the changes after a cursor that are visible to the caller, without gaps, duplicates or reordering.
//!
//! * `cursor`: the resume position and scope of a watch
//! * `watch`: the stream; `event`: turns a change into an event for one caller
//! * `sharing`: `Acknowledge`, and the progress of each caller's copy
//!
//! A national copy is an export plus the feed from its cursor. docs/reads.md explains how, and why it is exact.

mod cursor;
mod event;
mod sharing;
mod watch;

pub use cursor::revision_of_cursor;
pub(crate) use cursor::{Scope, feed_cursor};
pub(crate) use event::is_compacted;
