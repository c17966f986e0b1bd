//! The period in which the store may have lost acknowledged writes. While there is one, no search is complete.

use serde::{Deserialize, Serialize};

use super::{
    Change, FeedEntries, Meta, View, ViewError, Write,
    command::Outcome,
    context::Applied,
    family::{Family, sys},
    writer::Writer,
};
use crate::{alert::time::iso_text, codec};

/// A period, in milliseconds since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Loss {
    /// 0 if the start is unknown.
    pub from_ms: u64,
    pub to_ms: u64,
}

impl Loss {
    /// The period that covers this one and the one in `view`.
    pub fn joined(self, view: &dyn View) -> Result<Self, ViewError> {
        let open = read_loss(view)?.unwrap_or(self);
        Ok(Self { from_ms: self.from_ms.min(open.from_ms), to_ms: self.to_ms.max(open.to_ms).max(self.from_ms) })
    }

    /// The write that stores it.
    pub fn write(self) -> Write {
        (Family::Sys, sys::LOSS.to_vec(), Some(codec::encode(&self)))
    }
}

impl std::fmt::Display for Loss {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let from = if self.from_ms == 0 { "an unknown time".to_owned() } else { iso_text(self.from_ms) };
        write!(formatter, "changes from {from} to {} may be lost", iso_text(self.to_ms))
    }
}

/// The loss that no operator has accepted yet.
pub fn read_loss(view: &dyn View) -> Result<Option<Loss>, ViewError> {
    Ok(view.get(Family::Sys, sys::LOSS)?.map(|bytes| codec::decode(&bytes)).transpose()?)
}

/// True if an alert, an agreement or a rule has changed after `revision`. Audit anchors raise the revision too.
pub fn has_changed_after(view: &dyn View, revision: u64) -> Result<bool, ViewError> {
    let meta = Meta::read(view)?;
    let mut has_changed = meta.rules_revision.max(meta.agreements_revision) > revision
        || meta.feed_compacted_before.saturating_sub(1) > revision;
    let mut feed = FeedEntries::after(view, revision)?;
    while !has_changed && let Some((_, entry)) = feed.next_entry()? {
        // A restore itself reports the ports that it leaves behind.
        has_changed = !matches!(entry.change, Change::Finding { .. });
    }
    Ok(has_changed)
}

pub(super) fn report(writer: &mut Writer<'_>, loss: Loss) -> Applied {
    let (family, key, value) = loss.joined(writer.view())?.write();
    writer.set(family, key, value)?;
    Ok(writer.done_without_id(Outcome::Changed))
}

/// Changes nothing if the period has grown since the operator saw it.
pub(super) fn accept(writer: &mut Writer<'_>, loss: Loss) -> Applied {
    if read_loss(writer.view())? != Some(loss) {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    writer.set(Family::Sys, sys::LOSS.to_vec(), None)?;
    Ok(writer.done_without_id(Outcome::Changed))
}
