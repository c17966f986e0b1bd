//! Previews of large changes, their limit, and the undo of imports and syncs. See docs/mistakes.md.

mod limit;
mod preview;
mod undo;

pub(crate) use undo::own_run;
